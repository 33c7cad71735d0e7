//! Mistakes with the variables and aliases of the shell.

use crate::case::Case;
use crate::finding::{Finding, closest, is_among, say};
use crate::source::{find_word, quote, replaced};
use shell::{SpawnError, is_name};

pub fn spaced_assignment(case: &Case<'_>) -> Option<Finding> {
    let is_declaration = is_among(case.program(), "export alias");
    if !is_declaration && case.run.fact::<SpawnError>().is_none() {
        return None;
    }

    let text = &case.text;
    let words = case.args.words();
    let typed = case.typed().trim_start_matches("export ");
    if let Some((name, _)) =
        typed.strip_prefix('$').and_then(|rest| rest.split_once('=')).filter(|(name, _)| is_name(name.trim()))
        && case.has_failed()
    {
        let finding = say!("`$` reads a variable. To set one, write its name without `$`.");
        return Some(case.search.offer(finding, text.replacen(&format!("${name}"), name, 1)));
    }

    let before = &text[..case.source.span.start];
    let is_spaced = match words[usize::from(is_declaration)..] {
        [name, next, ..] if is_name(name) && next.starts_with('=') => true,
        [name, next] if is_declaration && name.ends_with('=') => !next.contains('='),
        _ => before.ends_with("= "),
    };
    if is_spaced {
        let finding = say!("An assignment has no spaces around `=`. With them, the shell sees separate words.");
        let (name, value) = text.split_once('=')?;
        return Some(case.search.offer(finding, format!("{}={}", name.trim_end(), value.trim_start())));
    }

    match words[..] {
        [_, name, value] if is_declaration && case.has_failed() && is_name(name) => {
            let finding = say!("`{}` needs `=` between the name and the value.", words[0]);
            case.offer(finding, case.args.splice(1..3, &[&format!("{name}={value}")]))
        }
        [_, first, _, ..] if is_declaration && case.has_failed() && first.contains('=') => {
            let finding = say!("The value ends at the first space. Put a value with spaces in quotes.");
            case.confirm(finding, case.args.splice(1..words.len(), &[&words[1..].join(" ")]))
        }
        _ if is_declaration => None,
        _ => value_with_spaces(case, before),
    }
}

/// `id=etcdctl lease grant 60` runs `lease` with a variable.
fn value_with_spaces(case: &Case<'_>, before: &str) -> Option<Finding> {
    let (name, first) = before
        .trim()
        .split_once('=')
        .filter(|(name, value)| is_name(name) && !value.contains([' ', ';', '\'', '"', '$']))?;
    let programs = crate::programs::installed(case);
    if programs.iter().any(|program| program == first) {
        let finding = say!(
            "This sets `{name}` to the word `{first}`, and runs the rest as a command. To store the output of a \
             command, put it in `$( )`."
        );
        return Some(case.search.offer(finding, format!("{name}=$({})", case.text.split_once('=')?.1)));
    }
    if name.starts_with("ETCD")
        || name.starts_with("KUBE")
        || case.program().len() > 5 && closest(case.program(), &programs).is_some()
    {
        return None;
    }

    let finding = say!(
        "The value of `{name}` ends at the first space, and the shell runs the rest as a command. Put a value with \
         spaces in quotes."
    );
    let value = quote(&format!("{first} {}", case.typed()));
    Some(case.search.offer(finding, replaced(&case.text, 0..case.source.span.end, &format!("{name}={value}"))))
}

/// The names after each `$` of a word.
fn references(word: &str) -> impl Iterator<Item = &str> {
    word.split('$').skip(1).filter_map(|rest| match rest.strip_prefix('{') {
        Some(braced) => braced.split_once('}').map(|(name, _)| name).filter(|name| is_name(name)),
        None if rest.starts_with(|c: char| c.is_ascii_digit()) => Some(&rest[..1]),
        None => rest.split(|c: char| !c.is_ascii_alphanumeric() && c != '_').next().filter(|name| is_name(name)),
    })
}

pub fn unset(case: &Case<'_>) -> Option<Finding> {
    if !case.has_failed() && !is_among(case.program(), "etcdctl kubectl helm") {
        return None;
    }

    let text = &case.text;
    let session = case.search.evidence.session;
    let expanded = case.source.words.iter().filter(|word| word.value.is_none());
    expanded.filter(|word| !text[word.span.clone()].contains(['\'', '\\', '(', '`'])).find_map(|word| {
        let typed = &text[word.span.clone()];
        let literal = replaced(text, word.span.clone(), &quote(&typed.replace('"', "")));
        if typed.split_once("$$").is_some_and(|(_, after)| after.starts_with(char::is_alphanumeric)) {
            let finding = say!("The shell has replaced `$$` with its process ID. Single quotes keep a `$` as it is.");
            return Some(case.search.offer(finding.at_span(word.span.clone()), literal));
        }

        // The line may set the variable in a subshell or for a function.
        let is_own = |name: &str| {
            find_word(&text.replace(&format!("${name}"), "").replace(&format!("${{{name}}}"), ""), name).is_some()
                && !case.is_alone()
        };
        let is_dynamic =
            |name: &str| is_among(name, "RANDOM SECONDS HOSTNAME UID EUID PPID BASHPID LINENO EPOCHSECONDS 0 _");
        let is_optional = |name: &str| {
            case.has_succeeded() && ["FLAGS", "OPTS", "OPTIONS", "ARGS"].iter().any(|end| name.ends_with(end))
        };
        let name = references(typed).find(|name| {
            session.get(name).is_none()
                && !is_dynamic(name)
                && !is_own(name)
                && !is_optional(name)
                && !text.contains("()")
        })?;
        let is_for_container = case.args.has("exec")
            && case
                .source
                .words
                .iter()
                .any(|dash| dash.value.as_deref() == Some("--") && dash.span.end < word.span.start);

        let mut names: Vec<String> = session.env().keys().cloned().collect();
        names.extend(
            [name.to_lowercase(), name.to_uppercase()].into_iter().filter(|other| session.get(other).is_some()),
        );
        let finding = match closest(name, &names).filter(|other| name.len() > 3 || other.eq_ignore_ascii_case(name)) {
            Some(other) => say!(
                "The variable `{name}` is not set, so the shell has replaced it with nothing. You have one called \
                 `{other}`."
            ),
            None if text.starts_with(&format!("{name}=")) => say!(
                "The shell expands `${name}` before the assignment on the same line takes effect. Set the variable in \
                 a command of its own."
            ),
            None if is_for_container => say!(
                "Your own shell has replaced `${name}` with nothing before the command reached the container. Use `sh \
                 -c '…'` with single quotes."
            ),
            None => say!(
                "The variable `{name}` is not set, so the shell has replaced `${name}` with nothing. Set it first, or \
                 use single quotes if you mean a dollar sign."
            ),
        };
        Some(finding.at_span(word.span.clone()))
    })
}

pub fn single_quoted(case: &Case<'_>) -> Option<Finding> {
    if !case.has_failed() && case.program() != "etcdctl" || case.args.has("-c") {
        return None;
    }

    let text = &case.text;
    case.source.words.iter().filter(|word| text[word.span.clone()].contains('\'')).find_map(|word| {
        let name = references(word.value.as_ref()?).find(|name| case.search.evidence.session.get(name).is_some())?;
        let finding =
            say!("Single quotes keep `${name}` as it is. Use double quotes to get the value of the variable.");
        let corrected = replaced(text, word.span.clone(), &text[word.span.clone()].replace('\'', "\""));
        case.search.confirm(finding.at_span(word.span.clone()), corrected)
    })
}

pub fn not_exported(case: &Case<'_>) -> Option<Finding> {
    let names = match case.program() {
        "etcdctl" if case.has_succeeded() && has_missed_endpoints(case) => "ETCDCTL_ENDPOINTS",
        _ if case.has_succeeded() => return None,
        "etcdctl" => {
            "ETCDCTL_API ETCDCTL_ENDPOINTS ETCDCTL_CACERT ETCDCTL_CERT ETCDCTL_KEY ETCDCTL_USER ETCDCTL_PASSWORD"
        }
        "kubectl" | "helm" if case.has_failed() => "KUBECONFIG",
        _ => return None,
    };

    let session = case.search.evidence.session;
    let exported = session.env();
    let hidden: Vec<&str> =
        names.split(' ').filter(|name| session.get(name).is_some() && !exported.contains_key(*name)).collect();
    let finding =
        say!("`{}` is set in your shell, but not exported, so `{}` does not see it.", hidden.last()?, case.program());
    case.search.confirm(finding, format!("export {}; {}", hidden.join(" "), case.text))
}

/// Whether `etcdctl` has used its default endpoint, although the shell's variable names others.
fn has_missed_endpoints(case: &Case<'_>) -> bool {
    let Some(used) = case.run.fact::<cmd_etcd::facts::Connection>() else { return false };
    let Some(wanted) = case.search.evidence.session.get("ETCDCTL_ENDPOINTS") else { return false };

    let has_own =
        case.text.contains("ETCDCTL_ENDPOINTS") || case.args.0.iter().any(|arg| arg.starts_with("--endpoints"));
    let is_used = |address: &str| used.endpoints.iter().any(|endpoint| address.ends_with(endpoint));
    !has_own && !wanted.split(',').all(is_used)
}
