//! Where pods run: most rules for that only apply at the moment when the scheduler places a pod.

use super::change::{Change, controller, kind, name, selects, template};
use super::cluster::Cluster;
use crate::finding::{Finding, say};
use json::Value;

const NOTE: &str = "placing-pods";

pub fn of_change(cluster: &Cluster<'_>, change: &Change) -> Option<Finding> {
    let spec = &template(&change.after)["spec"];
    let node = spec["nodeName"].as_str().filter(|_| change.is_new && cluster.verb() != "debug")?;

    let finding = say!(
        "`nodeName` bypasses the scheduler, so the pod goes to `{node}` although that node is cordoned. A \
         `nodeSelector` would respect the cordon."
    );
    (cluster.find("Node", "", node)?["spec"]["unschedulable"] == true).then(|| finding.see(NOTE))
}

/// You list pods with their nodes, and they are not where you may expect them.
pub fn of_look(cluster: &Cluster<'_>, change: &Change) -> Option<Finding> {
    if change.distance > 0 || !cluster.lists("pods") || cluster.flags.text("output") != "wide" {
        return None;
    }

    let finding = match kind(&change.after) {
        "Node" => changed_node(cluster, change),
        _ if change.is_deletion() => None,
        _ => toleration(cluster, change),
    };
    finding.map(|finding| finding.see(NOTE))
}

fn changed_node(cluster: &Cluster<'_>, change: &Change) -> Option<Finding> {
    let node = &change.name;
    let mut pods = cluster.pods(&crate::kubectl::namespace(cluster))?;
    pods.retain(|pod| controller(pod).is_none_or(|owner| !matches!(kind(owner), "DaemonSet" | "Node")));
    let local: Vec<&Value> = pods.iter().filter(|pod| pod["spec"]["nodeName"] == *node).collect();

    let old_taints = change.before["spec"]["taints"].items();
    let is_new_taint = |taint: &Value| taint["effect"] == "NoSchedule" && !old_taints.contains(taint);
    let has_lost_label = |pod: &&Value| {
        let labels = change.after["metadata"]["labels"].as_object();
        !kube_api::selector::matches(&pod["spec"]["nodeSelector"], labels)
    };

    if change.alters("/spec/unschedulable") && change.after["spec"]["unschedulable"] == true {
        (!local.is_empty()).then(|| {
            say!(
                "A cordon only keeps new pods off `{node}`, so those that run there stay. `kubectl drain` evicts them."
            )
        })
    } else if change.alters("/spec/unschedulable") {
        let are_placed = !pods.is_empty() && pods.iter().all(|pod| !pod["spec"]["nodeName"].is_null());
        (local.is_empty() && are_placed).then(|| {
            say!(
                "Running pods never move, so `{node}` only gets pods that are created from now on. `kubectl rollout \
                 restart` replaces those of a workload."
            )
        })
    } else if change.alters("/spec/taints") && change.after["spec"]["taints"].items().iter().any(is_new_taint) {
        (!local.is_empty()).then(|| {
            say!(
                "`NoSchedule` only keeps new pods off `{node}`, so those that run there stay. `NoExecute` evicts them."
            )
        })
    } else {
        let pod = local.into_iter().find(has_lost_label)?;
        Some(say!("A `nodeSelector` only counts when a pod is scheduled, so `{}` stays on `{node}`.", name(pod)))
    }
}

fn toleration(cluster: &Cluster<'_>, change: &Change) -> Option<Finding> {
    let spec = &template(&change.after)["spec"];
    let keys = spec["tolerations"].items().iter().filter_map(|toleration| toleration["key"].as_str());
    let keys: Vec<&str> = keys.filter(|key| !key.contains("kubernetes.io/")).collect();
    if keys.is_empty()
        || !spec["nodeSelector"].is_null()
        || !spec["affinity"].is_null()
        || change.resource == "daemonsets"
    {
        return None;
    }

    let has_taint = |node: &&Value| node["spec"]["taints"].items().iter().any(|it| keys.contains(&it["key"].text()));
    let nodes = cluster.all("Node", "")?;
    let tainted: Vec<&str> = nodes.iter().filter(has_taint).map(name).collect();

    let is_own = |pod: &&Value| name(pod) == change.name || selects(&change.after["spec"]["selector"], pod);
    let pods = cluster.pods(&change.namespace)?;
    let mut places = pods.iter().filter(is_own).filter_map(|pod| pod["spec"]["nodeName"].as_str());
    let other = places.find(|node| !tainted.contains(node))?;

    Some(say!(
        "A toleration allows a pod on `{}`, but does not send it there, so it can also run on `{other}`. Add a \
         `nodeSelector` or node affinity.",
        tainted.first()?
    ))
}
