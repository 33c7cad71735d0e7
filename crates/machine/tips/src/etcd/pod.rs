//! The paths that etcd's tools see when `kubectl exec` runs them in etcd's static pod.

use crate::case::Case;
use crate::finding::{Finding, say};

/// The directory that kubeadm's pod shares with its node, for its data.
const SHARED: &str = "/var/lib/etcd";

/// The words after `snapshot` in a command that runs in etcd's pod.
fn snapshot_words<'a, 'w>(words: &'a [&'w str]) -> Option<&'a [&'w str]> {
    let is_in_pod = words.contains(&"exec") && words.iter().any(|word| word.starts_with("etcd-"));
    let position = words.iter().position(|word| *word == "snapshot").filter(|_| is_in_pod)?;
    Some(&words[position + 1..])
}

/// Whether a path is in one of the volumes that the manifest on this machine mounts.
fn is_mounted(case: &Case<'_>, path: &str) -> bool {
    let manifest = crate::traps::read(&case.run, &format!("{}/etcd.yaml", machine_api::MANIFESTS));
    let pod = manifest.and_then(|text| yaml::documents(&text).ok()?.into_iter().next());
    let is_below =
        |folder: &str| path.strip_prefix(folder).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'));
    match pod {
        Some(pod) => {
            pod.at("/spec/containers/0/volumeMounts").items().iter().any(|it| is_below(it["mountPath"].text()))
        }
        None => is_below(SHARED),
    }
}

/// The snapshot or the data directory that a command has written in etcd's pod, unless it is in a volume.
pub fn written_in_container<'w>(case: &Case<'_>, words: &[&'w str]) -> Option<&'w str> {
    let path = match snapshot_words(words)? {
        ["save", file, ..] => *file,
        ["restore", ..] => {
            let position = words.iter().position(|word| word.starts_with("--data-dir"))?;
            words[position].strip_prefix("--data-dir=").or(words.get(position + 1).copied())?
        }
        _ => return None,
    };
    (!path.starts_with('-') && !is_mounted(case, path)).then_some(path)
}

/// A command that has succeeded, but has left its result in the container.
pub fn lost_result(case: &Case<'_>) -> Option<Finding> {
    let words = case.args.words();
    let path = written_in_container(case, &words)?;
    let advice =
        if words.contains(&"save") { "save it there" } else { "restore below it, or run `etcdutl` on the node" };
    let finding = say!(
        "`{path}` is inside the container, not on the node, and is lost with it. Of the node's directories, etcd's \
         pod can write to `{SHARED}`, so {advice}."
    );
    Some(finding.at(path).see("backup-and-restore"))
}

/// A command that has failed on a path which only the node has.
pub fn unseen_path(case: &Case<'_>) -> Option<Finding> {
    let words = case.args.words();
    let [verb, file, ..] = *snapshot_words(&words).filter(|_| case.has_failed())? else { return None };
    let path = if verb == "save" { shell::path::parent(file) } else { file };
    if !file.starts_with('/') || !case.exists(path) || is_mounted(case, file) {
        return None;
    }

    let finding = say!(
        "`{path}` is on the node, but etcd's container only sees the directories that its pod mounts, such as \
         `{SHARED}`. Keep the snapshot there, or run the command on the node."
    );
    let finding = finding.at(file).see("backup-and-restore");
    if verb != "save" {
        return Some(finding);
    }
    // The container has some directories of its own, so only a trial shows that this one was in the way.
    case.confirm(finding, case.args.replace(file, &[&shell::path::join(SHARED, shell::path::file_name(file))]))
}
