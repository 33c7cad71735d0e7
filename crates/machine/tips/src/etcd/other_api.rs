//! `etcdctl` with another `ETCDCTL_API` than 3.

use crate::case::Case;
use crate::finding::{Finding, closest, is_among, say};
use cmd_etcd::facts::{OtherApi, V2Command, V2Failure};
use shell::options::UnknownName;

// etcd: server/etcdserver/api/v2error/error.go
const KEY_NOT_FOUND: u64 = 100;
const NOT_A_FILE: u64 = 102;
const NOT_A_DIRECTORY: u64 = 104;
const KEY_EXISTS: u64 = 105;
const DIRECTORY_NOT_EMPTY: u64 = 108;

pub fn explain(case: &Case<'_>) -> Option<Finding> {
    let api = case.run.fact::<OtherApi>()?;
    let value = &api.value;
    let text = &case.text;
    let assignment = format!("ETCDCTL_API={value}");
    let with_version_3 = if text.contains(&assignment) {
        text.replace(&assignment, "ETCDCTL_API=3")
    } else {
        format!("export ETCDCTL_API=3; {text}")
    };

    if value != "2" {
        let finding = say!("`ETCDCTL_API` is `{value}`, but it has to be just the number `3`.");
        return Some(case.search.offer(finding, with_version_3));
    }
    if !case.has_failed() {
        return flag(case);
    }
    if api.fits_version_3
        && let Some(finding) = meant_for_version_3(case, &api, &with_version_3)
    {
        return Some(finding);
    }

    match case.run.fact::<V2Failure>().as_deref() {
        Some(V2Failure::InvalidJson | V2Failure::Status(404)) => {
            let finding = say!("`ETCDCTL_API=2` needs a member that runs with `--enable-v2`.");
            Some(case.search.offer(finding, with_version_3))
        }
        Some(V2Failure::Refused { code, cause, .. }) => flag(case).or_else(|| refusal(case, *code, cause)),
        Some(_) => flag(case),
        None => command(case).or_else(|| flag(case)).or_else(|| missing_argument(case)),
    }
}

fn meant_for_version_3(case: &Case<'_>, api: &OtherApi, corrected: &str) -> Option<Finding> {
    // Both versions have `get`, which succeeds in version 3 even if it finds nothing.
    if case.search.trial(corrected)?.job.stdout().is_empty() {
        return None;
    }

    let cause = if api.is_default { "Without `ETCDCTL_API`, etcdctl 3.3 uses" } else { "`ETCDCTL_API=2` selects" };
    let finding = say!(
        "{cause} version 2 of etcd's API, which has other commands, flags and keys. This line works with version 3."
    );
    case.search.confirm(finding, corrected.to_owned())
}

fn command(case: &Case<'_>) -> Option<Finding> {
    let unknown = case.run.fact::<UnknownName>()?;
    let word = &unknown.word;

    crate::linux::misspelled_command(case, &unknown).or_else(|| {
        Some(say!("With `ETCDCTL_API=2`, there is no command `{word}` here. `--help` lists the commands.").at(word))
    })
}

/// After the first argument, an unknown flag is no error: it counts as another argument.
fn flag(case: &Case<'_>) -> Option<Finding> {
    let command = case.run.fact::<V2Command>()?;
    let title = &command.title;
    let words = command.words.iter().take_while(|word| *word != "--");
    let mut names = words.filter_map(|word| word.strip_prefix("--")?.split('=').next());
    let name = names.find(|name| !command.flags.contains(name) && !is_among(name, "help version"))?;
    let typed = format!("--{name}");

    if command.global_flags.contains(&name) {
        return Some(say!("With `ETCDCTL_API=2`, `{typed}` has to come before the command.").at(&typed));
    }

    let lacks = format!("With `ETCDCTL_API=2`, `{title}` has no flag `{typed}`.");
    match closest(name, &command.flags) {
        Some(meant) => case.offer(
            say!("{lacks} You probably mean `--{meant}`.").at(&typed),
            case.args.replace_part(&typed, &format!("--{meant}")),
        ),
        None => Some(say!("{lacks} `{title} --help` lists the flags.").at(&typed)),
    }
}

fn missing_argument(case: &Case<'_>) -> Option<Finding> {
    let V2Command { title, arguments, words, .. } = &*case.run.fact()?;
    (words.is_empty() && arguments.starts_with('<'))
        .then(|| say!("An argument is missing. The form is `{title} {arguments}`."))
}

fn refusal(case: &Case<'_>, code: u64, key: &str) -> Option<Finding> {
    let command = case.run.fact::<V2Command>()?;
    let finding = match (code, command.title.strip_prefix("etcdctl ")?) {
        (KEY_NOT_FOUND, "update") => say!("`update` only changes a key that exists. `set` also creates one."),
        (KEY_NOT_FOUND, _) => say!("Version 2 has no key `{key}`. `etcdctl ls --recursive` lists its keys."),
        (KEY_EXISTS, "mk") => say!("`mk` only creates new keys, and `{key}` exists. `set` also overwrites one."),
        (NOT_A_FILE, "rm") | (DIRECTORY_NOT_EMPTY, _) => {
            say!("`{key}` is a directory. `rm --recursive` deletes it with all of its keys.")
        }
        (NOT_A_FILE, "set" | "update") => say!("`{key}` is a directory, which cannot have a value."),
        (NOT_A_DIRECTORY, _) => say!("`{key}` has a value, so it cannot also be a directory."),
        _ => return None,
    };
    Some(finding.at(key))
}
