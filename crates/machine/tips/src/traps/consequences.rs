//! Failures that follow from an earlier trap. The usual rules would only describe what is missing.

use super::change::containers;
use super::cluster::Cluster;
use super::{access, commands, history};
use crate::case::Case;
use crate::declared::Call;
use crate::etcd::pod;
use crate::finding::{Finding, is_among, say};

pub fn explain(case: &Case<'_>) -> Option<Finding> {
    if !case.has_failed() {
        return None;
    }
    let Some(call) = Call::new(case).filter(|call| call.tool == "kubectl") else {
        return snapshot_elsewhere(case).or_else(|| appended_line_break(case)).or_else(|| only_enabled(case));
    };
    if let Some(finding) = pod::unseen_path(case) {
        return Some(finding);
    }

    let cluster = Some(Cluster::new(&call)).filter(|_| call.is_valid);
    commands::only_rehearsed(&call)
        .or_else(|| cluster.and_then(|cluster| access::of_refusal(&cluster).or_else(|| lost_file(&cluster))))
}

/// You use a snapshot or a data directory on the node that you have written in etcd's container.
fn snapshot_elsewhere(case: &Case<'_>) -> Option<Finding> {
    history::runs(case).iter().find_map(|earlier| {
        let words = earlier.words();
        let file = pod::written_in_container(case, &words).filter(|file| case.args.has(file) && !case.exists(file))?;

        let (done, verb) = if earlier.has(&["save"]) { ("saved", "Save") } else { ("restored", "Restore") };
        let finding = say!(
            "You have {done} `{file}` inside etcd's container, so it is not on the node. {verb} it under `/var/lib/etcd`, \
             which the pod shares with the node."
        );
        Some(finding.at(file).see("backup-and-restore"))
    })
}

/// You compare a file with the copy that `etcdctl get` has printed, and that is one line break longer.
fn appended_line_break(case: &Case<'_>) -> Option<Finding> {
    let ["cmp" | "diff", .., one, other] = case.args.words()[..] else { return None };
    let earlier = history::runs(case);
    let printed: Vec<String> =
        earlier.iter().filter(|it| it.has(&["--print-value-only"])).flat_map(|it| it.written_files()).collect();
    let (copy, original) =
        [(one, other), (other, one)].into_iter().find(|(copy, _)| printed.contains(&case.path(copy)))?;

    let content = |name: &str| case.run.files()?.read(&case.path(name)).ok();
    let finding = say!(
        "`{copy}` is one byte longer, because `--print-value-only` prints a line break after the value. The stored \
         value is intact, and `head -c -1` removes that byte."
    );
    (content(copy)?.strip_suffix(b"\n")? == content(original)?.as_slice())
        .then(|| finding.at(copy).see("key-value-store"))
}

fn only_enabled(case: &Case<'_>) -> Option<Finding> {
    let ["systemctl", "status" | "is-active", unit, ..] = case.args.words()[..] else { return None };
    let history = history::runs(case);
    let latest = history.first().filter(|it| it.has(&["systemctl", "enable", unit]) && !it.has(&["--now"]))?;
    let is_started = history.iter().take(3).any(|it| it.has(&["start", unit]) || it.has(&["restart", unit]));

    let finding = say!("`enable` only starts a service at the next boot. `systemctl start {unit}` starts it now.");
    (!is_started && latest.run.hostname() == case.run.hostname()).then(|| finding.see("kubelet"))
}

/// You look for a file that you have written in a pod before it was replaced.
fn lost_file(cluster: &Cluster<'_>) -> Option<Finding> {
    let inner =
        cluster.after_separator().filter(|inner| cluster.verb() == "exec" && is_among(inner.program(), "cat ls"))?;
    let path = inner
        .args
        .0
        .last()
        .filter(|path| path.starts_with('/') && cluster.run.fact::<kube_client::facts::Refusal>().is_none())?;

    let history = history::runs(cluster);
    let writes = |it: &history::Earlier| {
        let words = it.words().join(" ");
        it.has(&["exec"]) && words.contains(path.as_str()) && (words.contains('>') || it.has(&["touch"]))
    };
    let since = &history[..history.iter().position(writes)?];
    since.iter().find(|it| it.has(&["kubectl", "delete"]) || it.has(&["rollout", "restart"]))?;

    let pods = cluster.pods(&crate::kubectl::namespace(cluster))?;
    let operands = cluster.operands();
    let target = operands.first()?.rsplit('/').next()?;
    let pod = pods.iter().find(|pod| super::change::name(pod).starts_with(target))?;

    let mut mounts = containers(pod).iter().flat_map(|container| container["volumeMounts"].items());
    let mount = mounts.find(|mount| path.starts_with(mount["mountPath"].text()));
    let volume = mount.and_then(|mount| pod["spec"]["volumes"].items().iter().find(|it| it["name"] == mount["name"]));
    let place = match volume {
        None => "the container's own files",
        Some(volume) if !volume["emptyDir"].is_null() => "an `emptyDir`",
        Some(_) => return None,
    };

    let finding = say!(
        "`{path}` was in {place}, and a new pod begins without what the old one has written there. A \
         PersistentVolumeClaim keeps data."
    );
    Some(finding.at(path).see("storage"))
}
