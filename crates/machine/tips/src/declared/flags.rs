//! Flags that are misspelled, torn apart, or have the wrong kind of value.

use super::{Call, habits};
use crate::finding::{Finding, closest, is_among, is_number, listed, only, say};
use cobra::{Flag, Kind};

pub fn explain(call: &Call<'_>) -> Option<Finding> {
    let words = call.args.words();
    let mut index = 1;
    while let Some(&word) = words.get(index) {
        let next = words.get(index + 1).copied();
        if let Some(finding) = torn(call, index, word, next).or_else(|| rejected(call, index, word, next)) {
            return Some(if finding.word.is_some() { finding } else { finding.at(word) });
        }
        if word == "--" {
            break;
        }
        index += if call.flags.spelled(word).is_some_and(|flag| flag.bare.is_none()) { 2 } else { 1 };
    }
    call.has_failed().then(|| without_hyphens(call).or_else(|| choice(call)))?
}

/// Spaces and hyphens in the wrong places. The tool may accept such a line, but reads it differently.
fn torn(call: &Call<'_>, index: usize, word: &str, next: Option<&str>) -> Option<Finding> {
    let instead = |count: usize, word: &str| call.args.splice(index..index + count, &[word]);
    let name = word.split('=').next()?;
    if name.len() > 2 && call.flags.spelled(&format!("-{name}")).is_some() && name.starts_with('-') {
        return call.offer(
            say!(
                "A long flag begins with two hyphens: `-{name}`. After one hyphen, each letter is a flag or its value."
            ),
            instead(1, &format!("-{word}")),
        );
    }

    let next = next?;
    let has_command =
        call.usage.contains("COMMAND") || call.usage.contains("exec-command") || is_among(call.verb(), "run put");
    if (word == "-" || word == "--" && !has_command)
        && call.flags.spelled(&format!("{word}{}", next.split('=').next()?)).is_some()
    {
        return call.offer(
            say!("A flag has no space after its hyphens: `{word}{next}`."),
            instead(2, &format!("{word}{next}")),
        );
    }

    let flag = call.flags.spelled(name)?;
    let finding = say!("Write `{name}` and its value without spaces around `=`.");
    match (&word[name.len()..], next) {
        ("", "=") => call.offer(finding, instead(3, &format!("{name}={}", call.args.0.get(index + 2)?))),
        ("", _) if next.starts_with('=') => call.offer(finding, instead(2, &format!("{name}{next}"))),
        ("=", _) if call.has_failed() && !next.starts_with('-') => {
            call.confirm(finding, instead(2, &format!("{word}{next}")))
        }
        ("", _)
            if flag.bare.is_some()
                && is_among(
                    next,
                    if flag.kind == Kind::Bool { "true false" } else { "client server none orphan foreground false" },
                ) =>
        {
            let finding =
                say!("`{name}` only accepts a value after `=`. With a space, `{next}` is an argument of its own.");
            call.offer(finding, instead(2, &format!("{name}={next}")))
        }
        ("", _)
            if flag.bare.is_none() && call.has_failed() && call.flags.spelled(next.split('=').next()?).is_some() =>
        {
            Some(say!("`{name}` needs a value, so it has read the next flag, `{next}`, as one."))
        }
        _ => None,
    }
}

fn rejected(call: &Call<'_>, index: usize, word: &str, next: Option<&str>) -> Option<Finding> {
    if call.is_valid || !call.has_failed() || !word.starts_with('-') || word == "--" {
        return None;
    }

    let (name, value) = word.split_once('=').map_or((word, None), |(name, value)| (name, Some(value)));
    let Some(flag) = call.flags.spelled(name) else {
        // Several letters can follow one hyphen, and so can a value.
        let is_accepted = call.flags.clone().parse(&[word.to_owned(), "0".to_owned()]).is_ok();
        return if is_accepted { None } else { unknown(call, index, name, value).map(|finding| finding.at(name)) };
    };
    if !flag.versions.contain(call.version) {
        return Some(say!(
            "`{}` {}.{} does not have `{name}`, although other releases do.",
            call.tool,
            call.version.0,
            call.version.1
        ));
    }

    match value.or(flag.bare).or(next) {
        None if name == "-f" && call.verb() == "get" => call
            .offer(say!("For `get`, `-f` names a file. `-w` follows the changes."), call.args.replace("-f", &["-w"])),
        None => Some(say!("`{name}` needs a value after it: {}.", flag.usage.trim_end_matches('.'))),
        Some(value) if call.flags.clone().set(flag.name, value).is_err() => invalid_value(call, index, flag, value),
        Some(_) => None,
    }
}

fn invalid_value(call: &Call<'_>, index: usize, flag: &Flag, value: &str) -> Option<Finding> {
    let name = flag.name;
    match flag.kind {
        Kind::Duration => {
            let finding = say!("`--{name}` needs a number with the unit `s`, `m` or `h`, such as `30s`.");
            if is_number(value) {
                call.offer(finding, call.with_flag(name, &format!("{value}s")))
            } else {
                Some(finding)
            }
        }
        Kind::Int | Kind::Uint => Some(say!("`--{name}` needs a whole number in digits, not `{value}`.")),
        Kind::Bool => {
            let finding = say!("`--{name}` is a switch, so it does not accept the value `{value}`.");
            if call.operands().is_empty() {
                call.offer(finding, call.args.splice(index..index + 1, &[value, &format!("--{name}")]))
            } else {
                Some(finding)
            }
        }
        _ => None,
    }
}

fn unknown(call: &Call<'_>, index: usize, name: &str, value: Option<&str>) -> Option<Finding> {
    let title = call.title();
    let bare = name.trim_start_matches('-');
    let lacks = format!("`{title}` has no flag `{name}`.");
    let instead = |words: &[&str]| call.args.splice(index..index + 1, words);
    let renamed = |new: &str| instead(&[&call.args.0[index].replacen(name, new, 1)]);

    if let Some(finding) = habits::flag(call, name, index) {
        return Some(finding);
    }
    if call.flag(bare).is_some() {
        return call.offer(say!("A long flag begins with exactly two hyphens."), renamed(&format!("--{bare}")));
    }
    if name.starts_with("--")
        && bare.len() <= 2
        && !bare.is_empty()
        && bare.chars().all(|letter| call.flags.spelled(&format!("-{letter}")).is_some())
    {
        return call
            .offer(say!("Flags of one letter begin with a single hyphen: `-{bare}`."), renamed(&format!("-{bare}")));
    }
    if bare.len() == 1 && call.flags.spelled(&name.to_lowercase()).is_some() {
        return call.offer(
            say!("{lacks} Flags are case-sensitive, and it has `{}`.", name.to_lowercase()),
            renamed(&name.to_lowercase()),
        );
    }
    if call.tool == "etcdctl" && call.path.is_empty() && bare == "version" {
        let finding = say!("`{name}` belongs to version 2 of etcd's API. Version 3 has the subcommand `version`.");
        return call.offer(finding, instead(&[bare]));
    }
    if call.commands.iter().any(|command| command.path.split_last() == Some((&bare, &call.path))) {
        return call.offer(say!("`{bare}` is a subcommand, so it has no hyphens."), instead(&[bare]));
    }
    if is_among(bare, "json yaml wide table")
        && let Some(short) = call.flag("output").or(call.flag("write-out")).and_then(|flag| flag.short)
    {
        return call.offer(
            say!("{lacks} You choose the format with `-{short} {bare}`."),
            instead(&[&format!("-{short}"), bare]),
        );
    }

    let names: Vec<&str> =
        call.flags.known().iter().filter(|flag| flag.versions.contain(call.version)).map(|flag| flag.name).collect();
    if let Some(joined) = call
        .args
        .0
        .get(index + 1)
        .map(|next| format!("{name}-{next}"))
        .filter(|joined| joined.split('=').next().is_some_and(|name| call.flags.spelled(name).is_some()))
    {
        return call.offer(say!("`{joined}` is one word."), call.args.splice(index..index + 2, &[&joined]));
    }
    if let Some(flag) = only(
        names
            .iter()
            .copied()
            .filter(|flag| bare.len() > 3 && flag.starts_with(&format!("{bare}-")) && closest(bare, &names).is_some()),
    )
    .or_else(|| closest(bare, &names))
    {
        return call.offer(say!("{lacks} You probably mean `--{flag}`."), renamed(&format!("--{flag}")));
    }
    if call.verb() == "put" && call.operands().len() == 1 && index + 1 == call.args.0.len() {
        return call.offer(
            say!("A value that begins with a hyphen looks like a flag. Put `--` before it."),
            call.args.splice(index..index, &["--"]),
        );
    }

    let is_operand =
        call.usage.to_lowercase().split(|c: char| !c.is_alphabetic()).any(|word| word == bare) && bare.len() > 2;
    if is_operand && let Some(finding) = as_operand(call, index, bare, value) {
        return Some(finding);
    }
    let related = names
        .iter()
        .filter(|flag| bare.len() > 2 && flag.len() > 2 && (flag.contains(bare) || bare.starts_with(**flag)));
    if let Some(finding) = only(related).and_then(|flag| {
        let glued = bare
            .strip_prefix(flag)
            .map(|rest| rest.trim_start_matches(':'))
            .filter(|rest| value.is_none() && !rest.starts_with(['-', 's']));
        let new = glued.map_or_else(|| format!("--{flag}"), |rest| format!("--{flag}={rest}"));
        call.confirm_target(say!("{lacks} You probably mean `{new}`."), renamed(&new))
    }) {
        return Some(finding);
    }

    // Kubarium's Helm and kubeadm lack some short flags of the real ones, which no list names.
    if is_among(call.tool, "helm kubeadm") && !name.starts_with("--") {
        return None;
    }
    let is_it = |flag: &&Flag| flag.name == bare || flag.short.is_some_and(|short| bare.chars().eq([short]));
    let owners: Vec<String> = call
        .commands
        .iter()
        .filter(|command| command.flags.iter().any(is_it))
        .map(|command| command.path.join(" "))
        .collect();
    if call.is_group && !owners.is_empty() && index + 1 < call.args.0.len() {
        let finding = say!("`{name}` belongs to a subcommand, so it has to come after it.");
        if let Some(finding) = call.confirm(finding, instead(&[]).add(&[&call.args.0[index]])) {
            return Some(finding);
        }
    }
    match (call.verb(), bare) {
        (_, "cacert" | "cert" | "key" | "endpoints") if call.tool == "etcdutl" => Some(say!(
            "`etcdutl` works on local files and connects to no server. Leave out the flags for endpoints and \
             certificates."
        )),
        _ if call.is_group && !owners.is_empty() => {
            Some(say!("`{name}` belongs to a subcommand, which has to come before it."))
        }
        ("describe", "o" | "output") => call.offer(
            say!("`describe` has only one format. `get` accepts `{name}`."),
            call.args.replace("describe", &["get"]),
        ),
        (_, "A" | "all-namespaces") if call.tool == "kubectl" => {
            Some(say!("{lacks} It works in one namespace, which you name with `-n`."))
        }
        _ if matches!(owners.len(), 1..=3) && bare.len() > 1 => {
            Some(say!("{lacks} That flag belongs to {}.", listed(&owners, "and")))
        }
        _ => Some(say!("{lacks} `{title} --help` lists its flags.")),
    }
}

/// `lease grant --ttl=60` and `install --name web`.
fn as_operand(call: &Call<'_>, index: usize, name: &str, value: Option<&str>) -> Option<Finding> {
    let count = if value.is_some() { 1 } else { 2 };
    let value = value.or(call.args.0.get(index + 1).map(String::as_str))?;
    let start = call.positions().get(call.path.len().checked_sub(1)?)? + 1;
    let finding = say!("`{}` has no flag `--{name}`. It expects the {name} as a plain argument.", call.title());
    call.offer(finding, call.args.splice(index..index + count, &[]).splice(start..start, &[value]))
}

/// `replicas=3` in place of `--replicas=3`.
fn without_hyphens(call: &Call<'_>) -> Option<Finding> {
    let takes_pairs = call.usage.contains("_1=") || call.flag("from-literal").is_some();
    call.operands().into_iter().skip(1).filter(|_| !takes_pairs).find_map(|word| {
        let flag = call.flag(word.split('=').next()?).filter(|flag| !call.flags.changed(flag.name))?;
        let finding = say!("`{}` is a flag, so it needs two hyphens: `--{word}`.", flag.name).at(word);
        let args = call.args.replace(word, &[&format!("--{word}")]);
        if word.contains('=') { call.confirm(finding, args) } else { call.confirm_target(finding, args) }
    })
}

/// The beginning of a command, a flag, and the values that it accepts.
const CHOICES: &[(&str, &str, &str)] = &[
    ("etcd", "write-out", "simple json table fields protobuf"),
    ("etcdctl get", "order", "ASCEND DESCEND"),
    ("etcdctl get", "sort-by", "CREATE KEY MODIFY VALUE VERSION"),
    ("etcdctl get", "consistency", "l s"),
    ("helm", "output", "table json yaml"),
    (
        "kubectl",
        "output",
        "yaml json wide name jsonpath custom-columns go-template kyaml template templatefile go-template-file \
         jsonpath-file jsonpath-as-json custom-columns-file plaintext plaintext-openapiv2",
    ),
    ("kubectl", "dry-run", "client server none"),
    ("kubectl", "restart", "Always OnFailure Never"),
    ("kubectl", "image-pull-policy", "Always IfNotPresent Never"),
    ("kubectl expose", "type", "ClusterIP NodePort LoadBalancer ExternalName"),
    ("kubectl expose", "protocol", "TCP UDP SCTP"),
    ("kubectl patch", "type", "strategic merge json"),
];

fn choice(call: &Call<'_>) -> Option<Finding> {
    let title = call.title();
    CHOICES.iter().filter(|(command, name, _)| title.starts_with(command) && call.flags.changed(name)).find_map(
        |(_, name, choices)| {
            let whole = call.flags.text(name);
            let value = whole.split('=').next().filter(|value| {
                !is_among(value, choices) && call.flag(name).is_some_and(|flag| flag.bare != Some(value))
            })?;
            let choices: Vec<&str> = choices.split(' ').collect();
            let begun = || {
                only(
                    choices
                        .iter()
                        .copied()
                        .filter(|choice| choice.starts_with(&value.to_uppercase()) || value.starts_with(choice)),
                )
            };

            match closest(value, &choices).or_else(begun) {
                // Some flags ignore the case.
                Some(choice) if choice.eq_ignore_ascii_case(value) => call.confirm(
                    say!("The value of `--{name}` is case-sensitive: write `{choice}`.").at(value),
                    call.with_flag(name, &whole.replacen(value, choice, 1)),
                ),
                Some(choice) => call.offer(
                    say!("`--{name}` does not accept `{value}`. You probably mean `{choice}`.").at(value),
                    call.with_flag(name, &whole.replacen(value, choice, 1)),
                ),
                None if *name == "output" && crate::manifest::has_extension(value) => Some(
                    say!("`-o` expects a format, not a file. To save the output, write `-o yaml > {value}`.").at(value),
                ),
                None => {
                    Some(say!("`--{name}` does not accept `{value}`. It accepts {}.", listed(&choices, "or")).at(value))
                }
            }
        },
    )
}
