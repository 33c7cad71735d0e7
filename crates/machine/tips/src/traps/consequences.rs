//! Failures that follow from an earlier trap. The usual rules would only describe what is missing.

use super::change::containers;
use super::cluster::Cluster;
use super::{access, commands, history};
use crate::case::Case;
use crate::declared::Call;
use crate::finding::{Finding, is_among, say};

pub fn explain(case: &Case<'_>) -> Option<Finding> {
    if !case.has_failed() {
        return None;
    }
    let Some(call) = Call::new(case).filter(|call| call.tool == "kubectl") else {
        return snapshot_elsewhere(case).or_else(|| only_enabled(case));
    };

    let cluster = Some(Cluster::new(&call)).filter(|_| call.is_valid);
    commands::only_rehearsed(&call)
        .or_else(|| cluster.and_then(|cluster| access::of_refusal(&cluster).or_else(|| lost_file(&cluster))))
}

/// You use a snapshot on the node that you have saved in etcd's container.
fn snapshot_elsewhere(case: &Case<'_>) -> Option<Finding> {
    history::runs(case).iter().find_map(|earlier| {
        let words = earlier.words();
        let file = commands::saved_in_container(&words).filter(|file| case.args.has(file) && !case.exists(file))?;

        let finding = say!(
            "You have saved `{file}` inside etcd's container, so it is not on the node. Save it under `/var/lib/etcd`, \
             which the pod shares with the node."
        );
        Some(finding.at(file).see("backup-and-restore"))
    })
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
