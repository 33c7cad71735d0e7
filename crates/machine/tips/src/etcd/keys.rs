//! Keys, values, ranges and revisions.

use super::{is_refused, query};
use crate::declared::Call;
use crate::finding::{Finding, closest, is_number, only, say};
use cmd_etcd::facts::{Reply, V2Command};
use etcd_api::rpc::errors;

/// A kind that Kubernetes does not store under the name of its resource (`SpecialDefaultResourcePrefixes` in
/// `pkg/kubeapiserver/default_storage_factory_builder.go`).
struct Folder {
    resource: &'static str,
    stored: &'static str,
    reason: &'static str,
}

const FOLDERS: [Folder; 5] = [
    Folder { resource: "nodes", stored: "minions", reason: "nodes under their old name, `minions`" },
    Folder { resource: "services", stored: "services/specs", reason: "Services under `/registry/services/specs`" },
    Folder {
        resource: "endpoints",
        stored: "services/endpoints",
        reason: "Endpoints under `/registry/services/endpoints`",
    },
    Folder { resource: "ingresses", stored: "ingress", reason: "Ingresses under `/registry/ingress`" },
    Folder {
        resource: "replicationcontrollers",
        stored: "controllers",
        reason: "ReplicationControllers under `/registry/controllers`",
    },
];

pub fn put(call: &Call<'_>) -> Option<Finding> {
    let operands = call.operands();
    match operands[..] {
        [key, ..] if is_refused(call, errors::key_not_found()) => {
            Some(say!("`--ignore-value` and `--ignore-lease` only change a key that exists, and `{key}` does not."))
        }
        [key]
            if !call.flags.bool("ignore-value")
                && (call.waits_for_input() || call.run.code() == Some(super::BAD_ARGUMENTS)) =>
        {
            without_value(call, key)
        }
        _ if !call.has_succeeded() => None,
        [key, file]
            if file.contains('.')
                && !file.starts_with('/')
                && call.exists(file.trim_start_matches('@'))
                && !call.is_directory(file) =>
        {
            Some(
                say!(
                    "This stored the name of the file, not its content. For that, use standard input: `put {key} < \
                     {}`.",
                    file.trim_start_matches('@')
                )
                .at(file),
            )
        }
        [value, key]
            if key.starts_with('/')
                && !value.contains('/')
                && !call.exists(key)
                && keys(call, shell::path::parent(key))?.1 > 0 =>
        {
            Some(say!("The key comes first, so this stored the value `{key}` under the key `{value}`."))
        }
        [key, "=", _, ..] => call.offer(
            say!("This stored `=` as the value. Write only a space between key and value.").at("="),
            call.with_operands(&[key, &operands[2..].join(" ")]),
        ),
        [key, ..] if call.source.words.iter().any(|word| is_unquoted_json(&call.text[word.span.clone()])) => {
            let text = &call.text;
            let span = text.find("{\"")?..text.rfind('}')? + 1;
            let finding = say!(
                "The shell has removed the double quotes, so `{key}` does not hold valid JSON. Put single quotes \
                 around the whole value."
            );
            let quoted = crate::source::quote(text.get(span.clone())?);
            Some(call.search.offer(finding.at_span(span.clone()), crate::source::replaced(text, span, &quoted)))
        }
        [key, _, other, _, ..] if key.starts_with('/') && other.starts_with('/') => Some(
            say!("`put` stores one key, and has ignored everything from `{other}` on. Use one command for each key.")
                .at(other),
        ),
        [_, _, flag, ..] if flag.starts_with("lease=") || flag == "lease" => call.offer(
            say!("`lease` is a flag, so it needs two hyphens. This stored the key without a lease.").at(flag),
            call.args.replace(flag, &[&format!("--{flag}")]),
        ),
        [key, value, id] if id.len() > 14 && i64::from_str_radix(id, 16).is_ok() => call.confirm(
            say!("`put` has ignored the third argument. To attach a lease, pass its ID with `--lease`.").at(id),
            call.with_operands(&[key, value, "--lease", id]),
        ),
        [key, first, _, ..] => {
            let finding = say!(
                "This stored only `{first}`, the first word after the key. Put a value that has spaces in quotes."
            );
            call.offer(finding.at(&operands[2..].join(" ")), call.with_operands(&[key, &operands[1..].join(" ")]))
        }
        _ => None,
    }
}

fn is_unquoted_json(word: &str) -> bool {
    word.starts_with("{\"")
}

fn without_value(call: &Call<'_>, key: &str) -> Option<Finding> {
    let waiting =
        if call.waits_for_input() { " It now waits for the value on standard input: press Ctrl-C." } else { "" };
    let rest = call.text[call.source.span.end..].trim();
    if rest.starts_with('#') {
        let finding = say!("`#` begins a comment, so `put` gets no value unless you put it in quotes.{waiting}");
        return Some(call.search.offer(finding, call.text.replace(rest, &crate::source::quote(rest))));
    }

    match key.split_once(['=', ' ', ':']) {
        Some((name, value)) => call.offer(
            say!("`put` needs the key and the value as two arguments, with a space between them.{waiting}").at(key),
            call.with_operands(&[name, value]),
        ),
        None => Some(say!("`put` needs a value after the key.{waiting}").at(key)),
    }
}

pub fn explain(call: &Call<'_>) -> Option<Finding> {
    if is_refused(call, errors::future_rev()) || is_refused(call, errors::compacted()) {
        let Reply::Keys { revision, .. } = *query(call, &["get", "/"])? else { return None };
        return Some(
            match is_refused(call, errors::compacted()) {
                true => say!(
                    "A compaction has already removed the history up to this revision. The store is at revision \
                 {revision}."
                ),
                false => say!("This revision does not exist yet. The store is at revision {revision}."),
            }
            .see("watch-and-revisions"),
        );
    }
    if call.verb() == "compaction" || call.flags.dash.is_some() {
        return None;
    }

    let operands = call.operands();
    if call.has_failed() {
        return match operands[..] {
            [] if call.verb() != "del" && call.flags.bool("prefix") => call.offer(
                say!("`--prefix` still needs a key to begin with. The empty one, `\"\"`, matches all keys."),
                call.with_operands(&[""]),
            ),
            [""] if is_refused(call, errors::empty_key()) => call.offer_target(
                say!("The key is empty. It only stands for all keys together with `--prefix`."),
                call.args.add(&["--prefix"]),
            ),
            [_, _, ..] if call.flags.bool("prefix") => {
                Some(say!("`--prefix` works with one key. A second argument would be the end of a range."))
            }
            _ if call.flags.bool("prefix") && call.flags.bool("from-key") => {
                Some(say!("`--prefix` and `--from-key` describe different ranges. Use only one of them."))
            }
            _ if call.flags.bool("count-only") => {
                call.confirm(say!("`--count-only` only works with `-w fields`."), call.with_flag("write-out", "fields"))
            }
            _ => None,
        };
    }

    let is_empty = match call.run.fact::<Reply>().as_deref() {
        Some(Reply::Keys { count, .. } | Reply::Deleted(count)) => *count == 0,
        _ => call.verb() == "watch" && call.is_stuck(),
    };
    match operands[..] {
        _ if call.typed().contains('*') && !operands.iter().any(|word| word.contains('*')) => {
            Some(say!("The shell has replaced `*` with the names of files. etcd has no wildcards: use `--prefix`."))
        }
        [_, word] if call.flag(word).is_some_and(|flag| flag.bare.is_some()) => call.offer_target(
            say!("`{word}` is a flag, so it needs two hyphens. Without them, it is the end of a range.").at(word),
            call.args.replace(word, &[&format!("--{word}")]),
        ),
        [first, second, ..] if !second.is_empty() && (operands.len() > 2 || is_empty && second <= first) => Some(
            say!(
                "`{}` does not accept a list of keys: `{second}` is the end of a range that begins at `{first}`, in \
                 sorted order. Use one command for each key, or `--prefix`.",
                call.verb()
            )
            .at(second),
        ),
        [first, second] if call.is_alone() && call.verb() != "watch" => {
            let (Reply::Keys { count: 1, .. } | Reply::Deleted(1)) = *call.run.fact()? else { return None };
            let (names, _) = keys(call, "")?;
            let are_keys = names.iter().any(|name| name == second)
                && (call.verb() == "del" || names.iter().any(|name| name == first));
            are_keys.then(|| {
                say!(
                    "Two arguments are a range that ends before `{second}`, not two keys. Use one command for each \
                     key, or `--prefix`."
                )
                .at(second)
            })
        }
        [key]
            if is_empty
                && call.verb() == "get"
                && call.flags.int("rev") > 0
                && call.is_alone()
                && keys(call, key)?.0.first()? == key =>
        {
            Some(say!(
                "`{key}` did not exist at this revision. `--rev` counts the changes of the whole store, not the \
                 versions of a key; `-w json` shows its `create_revision`."
            ))
        }
        // A script often asks for a key only to get the revision.
        [key]
            if is_empty
                && call.is_alone()
                && !call.flags.changed("rev")
                && !call.flags.changed("write-out")
                && !call.flags.bool("from-key") =>
        {
            no_such_key(call, key)
        }
        _ => None,
    }
}

/// The first keys with a prefix, and the number of all of them.
fn keys(call: &Call<'_>, prefix: &str) -> Option<(Vec<String>, i64)> {
    match &*query(call, &["get", prefix, "--prefix", "--keys-only", "--limit=1000"])? {
        Reply::Keys { first, count, .. } => Some((first.clone(), *count)),
        _ => None,
    }
}

fn no_such_key(call: &Call<'_>, key: &str) -> Option<Finding> {
    let has_prefix = call.flags.bool("prefix");
    let stem = key.trim_end_matches('*');
    let (below, count) = keys(call, stem)?;
    if below.iter().any(|other| other == key) || call.verb() != "del" && call.has_removed(key) {
        return None;
    }
    if let Some(finding) = in_version_2(call, key) {
        return Some(finding);
    }
    if count > 0 && stem != key {
        let finding = say!(
            "etcd has no wildcards, so `*` is a part of the key. `--prefix` matches all keys that begin with `{stem}`."
        );
        return call.offer_target(finding.at(key), call.without(&["prefix"]).replace(key, &[stem, "--prefix"]));
    }
    if count > 0
        && !has_prefix
        && (key.ends_with('/') || count > 1 || below.iter().any(|other| other.starts_with(&format!("{key}/"))))
    {
        let others = if count == 1 { "one begins".to_owned() } else { format!("{count} begin") };
        let finding = say!(
            "No key is called `{key}`, but {others} with it. etcd has no folders: `--prefix` matches the beginning of \
             keys."
        );
        return call.offer_target(finding.at(key), call.args.add(&["--prefix"]));
    }
    if call.verb() == "watch" {
        return None;
    }

    // In an exercise, a key that you have not typed yourself may be the fault to find.
    let (mut names, _) = keys(call, "")?;
    let history = || call.search.evidence.session.history().map(|(_, line)| line);
    let is_own = |name: &str| history().any(|line| line.contains("put") && line.split(' ').any(|word| word == name));
    names.retain(|name| call.search.is_open() || is_own(name));
    if call.verb() == "get" && !names.is_empty() && matches!(key, "/" | "all" | "keys" | ".") {
        let finding = say!("No key begins with `{key}`. The empty prefix, `\"\" --prefix`, matches all keys.");
        return call.offer_target(finding.at(key), call.without(&["prefix"]).replace(key, &["", "--prefix"]));
    }
    if let Some(finding) = other_folder(call, key) {
        return Some(finding);
    }
    if has_prefix {
        let end = usize::from(key.ends_with('/'));
        names = names
            .iter()
            .flat_map(|name| name.match_indices('/').map(|(index, _)| name[..index + end].to_owned()))
            .collect();
        names.sort_unstable();
        names.dedup();
    }
    let same = only(names.iter().filter(|name| name.trim_matches('/').eq_ignore_ascii_case(key.trim_matches('/'))));
    let has_all_parts = |name: &&String| {
        let mut parts = name.split('/').map(|part| part.trim_end_matches('s'));
        let mut typed = key.split('/').filter(|part| !part.is_empty()).map(|part| part.trim_end_matches('s'));
        typed.all(|typed| parts.any(|part| part == typed)) && parts.all(str::is_empty)
    };
    let other = same
        .or_else(|| only(names.iter().filter(has_all_parts)))
        .map(String::as_str)
        .or_else(|| closest(key, &names).filter(|other| is_slip(key, other)))?;
    let finding = match has_prefix {
        true => say!("No key begins with `{key}`, but some begin with `{other}`."),
        false => say!(
            "No key is called `{key}`, but there is `{other}`. A key has to match exactly, including slashes and case."
        ),
    };
    call.offer_target(finding.at(key), call.args.replace(key, &[other]))
}

/// A key of Kubernetes under the name of its resource, which is stored elsewhere.
fn other_folder(call: &Call<'_>, key: &str) -> Option<Finding> {
    let path = key.strip_prefix("/registry/")?;
    let (resource, rest) = path.split_at(path.find('/').unwrap_or(path.len()));
    let is_in = |folder: &Folder| format!("{path}/").starts_with(&format!("{}/", folder.stored));
    let folder = FOLDERS.iter().find(|folder| folder.resource == resource).filter(|_| !FOLDERS.iter().any(is_in))?;

    let finding = say!("Kubernetes stores {}.", folder.reason).at(key);
    call.offer_target(finding, call.args.replace(key, &[&format!("/registry/{}{rest}", folder.stored)]))
}

/// A key that only version 2 of the API has.
fn in_version_2(call: &Call<'_>, key: &str) -> Option<Finding> {
    let mut runs = call.search.evidence.lines.iter().flat_map(|line| line.runs());
    if call.verb() != "get" || !runs.any(|run| run.fact::<V2Command>().is_some()) {
        return None;
    }

    let finding = say!(
        "`{key}` was written with version 2 of etcd's API. Version 3 has a separate store, so it does not see that key."
    );
    let read = call.sibling(&["get", key], &["endpoints"]).line();
    call.search.confirm(finding.at(key), format!("ETCDCTL_API=2 {read}"))
}

/// Whether two keys differ in the spelling of a word. `/jobs/1` and `/jobs/2` are simply different keys.
fn is_slip(key: &str, other: &str) -> bool {
    let mut parts = key.split(['/', '-']).zip(other.split(['/', '-'])).filter(|(one, other)| one != other);
    parts.all(|(one, other)| other.len() > 3 && !one.split("").any(is_number) && closest(one, &[other]).is_some())
}
