//! Changes that a controller undoes or ignores, and deletions that leave something behind.

use super::change::{Change, containers, controller, entries, kind, name, selects};
use super::cluster::Cluster;
use super::history;
use crate::finding::{Finding, is_among, listed, only, say};
use json::Value;

/// The annotation of a static pod's mirror.
const MIRROR: &str = "kubernetes.io/config.mirror";

const LAST_APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";

pub fn of_object(object: &Value) -> Option<Finding> {
    let schedule = object["spec"]["schedule"].as_str().filter(|_| kind(object) == "CronJob")?;
    let ["*", hour, ..] = schedule.split_whitespace().collect::<Vec<_>>()[..] else { return None };

    let finding = say!(
        "The first field of a schedule is the minute, so `{schedule}` starts a Job every minute of these hours. For \
         one Job in each, begin with `0`."
    );
    (hour != "*" && hour != "*/1" && !hour.contains('-')).then(|| finding.see("jobs"))
}

pub fn of_change(cluster: &Cluster<'_>, change: &Change) -> Option<Finding> {
    if change.is_deletion() {
        return deletion(cluster, change);
    }

    match change.resource.as_str() {
        "pods" if change.is_new => adopted(cluster, change),
        "pods" if change.alters("/spec") && !change.after["metadata"]["annotations"][MIRROR].is_null() => Some(
            say!(
                "`{}` is a static pod, so this only changed its mirror in the API, which the kubelet does not read. \
                 Edit its manifest on the node, usually in `/etc/kubernetes/manifests`.",
                change.name
            )
            .see("kubelet"),
        ),
        "pods" => changed_pod(cluster, change),
        "horizontalpodautoscalers" => autoscaler(cluster, change),
        "poddisruptionbudgets" => budget(cluster, change),
        "deployments" | "replicasets" | "statefulsets" | "daemonsets" | "replicationcontrollers" => {
            replicas(cluster, change).or_else(|| patched_list(cluster, change)).or_else(|| idle_template(change))
        }
        _ => None,
    }
}

fn note_of(workload: &Value) -> &'static str {
    match kind(workload) {
        "StatefulSet" | "DaemonSet" => "stateful-and-daemon-sets",
        _ => "replica-sets",
    }
}

fn deletion(cluster: &Cluster<'_>, change: &Change) -> Option<Finding> {
    let metadata = &change.after["metadata"];
    match change.resource.as_str() {
        "pods" if !metadata["annotations"][MIRROR].is_null() => Some(
            say!(
                "`{}` is a static pod, so this only deleted its mirror in the API: its containers keep running, and \
                 the kubelet creates the mirror again. To stop or restart it, move its manifest on the node.",
                change.name
            )
            .see("kubelet"),
        ),
        // To replace one of several pods, or pods with old settings, is common and right.
        "pods" if has_deleted_all(cluster, change, &super::change::of_run(cluster, &cluster.run)) => {
            returned(cluster, change)
        }
        "replicasets" => {
            let again = cluster.find("ReplicaSet", &change.namespace, &change.name)?;
            let owner = cluster.workload(&again).filter(|_| again["metadata"]["deletionTimestamp"].is_null())?;
            let finding = say!(
                "The Deployment `{}` has already created this ReplicaSet again. To remove its pods, delete the \
                 Deployment.",
                name(&owner)
            );
            Some(finding.see("deployments"))
        }
        "persistentvolumeclaims" => claim_in_use(cluster, change),
        "persistentvolumes" if change.after["status"]["phase"] == "Bound" => {
            let claim = &change.after["spec"]["claimRef"];
            cluster.find("PersistentVolumeClaim", claim["namespace"].text(), claim["name"].text())?;
            let finding = say!(
                "This volume stays Terminating while the claim `{}` is bound to it. Delete the claim first.",
                claim["name"].text()
            );
            Some(finding.see("storage"))
        }
        _ => {
            let finalizer =
                metadata["finalizers"].texts().find(|it| it.contains('/') && !it.contains("kubernetes.io"))?;
            let current = cluster.get(&[&change.resource, &change.name, "-n", &change.namespace])?;
            let finding = say!(
                "`{}` is only marked for deletion. It stays until a controller, or you, removes its finalizer \
                 `{finalizer}`.",
                change.name
            );
            (current["metadata"]["uid"] == metadata["uid"]).then(|| finding.see("custom-resources"))
        }
    }
}

/// Whether these deletions include all pods of the workload of one of them.
fn has_deleted_all(cluster: &Cluster<'_>, change: &Change, deletions: &[Change]) -> bool {
    let Some(workload) = cluster.workload(&change.after) else { return false };
    let wanted = workload["spec"]["replicas"].as_u64().or(workload["status"]["desiredNumberScheduled"].as_u64());
    let siblings = deletions.iter().filter(|other| controller(&other.after) == controller(&change.after));
    wanted.is_some_and(|wanted| siblings.count() as u64 >= wanted)
}

fn returned(cluster: &Cluster<'_>, change: &Change) -> Option<Finding> {
    let workload = cluster.workload(&change.after).filter(|it| it["metadata"]["deletionTimestamp"].is_null())?;
    let is_setting = |earlier: &Change| is_among(&earlier.resource, "configmaps secrets") && !earlier.is_new;
    if workload["spec"]["replicas"].as_u64() == Some(0) || history::changes(cluster).iter().any(is_setting) {
        return None;
    }

    let cure = if kind(&workload) == "DaemonSet" { "delete the" } else { "scale down or delete the" };
    let finding = say!(
        "The {0} `{1}` replaces each pod that you delete. To remove its pods for good, {cure} {0}.",
        kind(&workload),
        name(&workload)
    );
    Some(finding.see(note_of(&workload)))
}

fn claim_in_use(cluster: &Cluster<'_>, change: &Change) -> Option<Finding> {
    let uses = |pod: &&Value| {
        let mut volumes = pod["spec"]["volumes"].items().iter();
        !pod["spec"]["nodeName"].is_null() && volumes.any(|it| it["persistentVolumeClaim"]["claimName"] == change.name)
    };
    let pods = cluster.pods(&change.namespace)?;

    let finding = say!(
        "The claim `{}` stays Terminating while the pod `{}` uses it. Remove that pod, and the deletion goes on.",
        change.name,
        name(pods.iter().find(uses)?)
    );
    Some(finding.see("storage"))
}

/// A new pod with the labels of a ReplicaSet.
fn adopted(cluster: &Cluster<'_>, change: &Change) -> Option<Finding> {
    entries(&change.after["metadata"]["labels"]).find(|(key, _)| *key != "run")?;
    let sets = cluster.all("ReplicaSet", &change.namespace)?;
    let set = sets.iter().find(|set| selects(&set["spec"]["selector"], &change.after))?;

    let finding = say!(
        "The labels of `{}` match the selector of the ReplicaSet `{}`, which counts it as one of its own, and deletes \
         any pod beyond its replicas. Give the pod other labels.",
        change.name,
        name(set)
    );
    Some(finding.see("replica-sets"))
}

fn changed_pod(cluster: &Cluster<'_>, change: &Change) -> Option<Finding> {
    let owner = controller(&change.before).filter(|_| change.alters("/spec") || change.alters("/metadata/labels"))?;
    let direct = cluster.find(kind(owner), &change.namespace, owner["name"].text())?;
    let workload = cluster.workload(&change.before)?;
    let title = format!("{} `{}`", kind(&workload), name(&workload));

    let finding = if !selects(&direct["spec"]["selector"], &change.after) {
        say!(
            "With these labels, `{}` no longer belongs to the {title}, which creates another pod in its place. This \
             one keeps running until you delete it.",
            change.name
        )
    } else if change.alters("/spec/containers") && cluster.flags.text("subresource").is_empty() {
        say!(
            "This only changed one pod. The {title} creates its pods from its template, so the change is lost with \
             the next one. Change the {} instead.",
            kind(&workload)
        )
    } else {
        return None;
    };
    Some(finding.see(note_of(&workload)))
}

fn replicas(cluster: &Cluster<'_>, change: &Change) -> Option<Finding> {
    let is_scale = kind(&change.after) == "Scale";
    if !is_scale && !change.alters("/spec/replicas") {
        return None;
    }

    let wanted = change.after["spec"]["replicas"].as_i64().unwrap_or(0);
    if change.resource == "replicasets" {
        let set = cluster.find("ReplicaSet", &change.namespace, &change.name)?;
        let finding = say!(
            "The Deployment `{}` decides how many replicas this ReplicaSet has, and sets the number back. Scale the \
             Deployment instead.",
            name(&cluster.workload(&set)?)
        );
        return Some(finding.see("deployments"));
    }

    let applied = |object: &Value| {
        let manifest = json::from_str(object["metadata"]["annotations"][LAST_APPLIED].text()).ok()?;
        manifest["spec"]["replicas"].as_i64()
    };
    if cluster.verb() == "apply" && applied(&change.before) == Some(wanted) {
        let finding = say!(
            "`apply` has set the replicas of `{}` from {} back to {wanted}, because the manifest has that number. \
             Leave \
             `replicas` out of a manifest if you scale in another way.",
            change.name,
            change.before["spec"]["replicas"]
        );
        return Some(finding.see("deployments"));
    }

    // An autoscaler leaves a workload without replicas alone.
    let autoscalers = cluster.all("HorizontalPodAutoscaler", &change.namespace).filter(|_| wanted > 0)?;
    let autoscaler = autoscalers.iter().find(|autoscaler| {
        let target = &autoscaler["spec"]["scaleTargetRef"];
        target["name"] == change.name && change.resource.starts_with(&kind(target).to_lowercase())
    })?;
    let finding = say!(
        "The HorizontalPodAutoscaler `{}` also sets the replicas of `{}`, and overrides your number. Change its \
         `minReplicas` or `maxReplicas` instead.",
        name(autoscaler),
        change.name
    );
    Some(finding.see("autoscaling"))
}

/// A patch that has treated the list of containers in another way than you may think.
fn patched_list(cluster: &Cluster<'_>, change: &Change) -> Option<Finding> {
    if cluster.verb() != "patch" || !change.alters("/spec/template/spec/containers") {
        return None;
    }

    let before = containers(&change.before);
    let after = containers(&change.after);
    let namesake = |all: &[Value], one: &Value| all.iter().find(|other| other["name"] == one["name"]).cloned();

    if cluster.flags.text("type") == "merge" {
        let lost = before.iter().find_map(|old| {
            let Some(new) = namesake(after, old) else {
                return Some(format!("the container `{}`", old["name"].text()));
            };
            entries(old).find(|(field, _)| new[*field].is_null()).map(|(field, _)| format!("its `{field}`"))
        })?;
        let finding = say!(
            "`--type=merge` replaces a whole list, so `{}` has lost {lost}. Without `--type`, a patch merges \
             containers by their names.",
            change.name
        );
        return Some(finding.see("kubectl"));
    }

    let repository = |container: &Value| container["image"].text().split(':').next().map(str::to_owned);
    let added = only(after.iter().filter(|new| namesake(before, new).is_none()))?;
    let old = before.iter().find(|old| repository(old) == repository(added) && added["command"].is_null())?;
    let finding = say!(
        "A patch finds containers by name, so this added a second container `{}` instead of changing `{}`.",
        added["name"].text(),
        old["name"].text()
    );
    (cluster.flags.text("type") == "strategic").then(|| finding.see("kubectl"))
}

/// A new template that does not reach the running pods.
fn idle_template(change: &Change) -> Option<Finding> {
    let object = Some(&change.after).filter(|_| change.alters("/spec/template"))?;
    let strategy = &object["spec"]["updateStrategy"];

    let finding = match kind(object) {
        "ReplicaSet" if controller(object).is_some() => say!(
            "This ReplicaSet belongs to a Deployment, which keeps to its own template. Change the Deployment instead."
        ),
        "ReplicaSet" | "ReplicationController" => say!(
            "A {} only uses its template for new pods, so the running ones stay as they are. Delete them, or use a \
             Deployment, which replaces them for you.",
            kind(object)
        ),
        _ if strategy["type"] == "OnDelete" => say!(
            "The update strategy of `{}` is `OnDelete`, so a pod only gets the new template when you delete it.",
            change.name
        ),
        _ => return None,
    };
    Some(finding.see(note_of(object)))
}

fn autoscaler(cluster: &Cluster<'_>, change: &Change) -> Option<Finding> {
    let target = Some(&change.after["spec"]["scaleTargetRef"]).filter(|_| change.sets("/spec/scaleTargetRef"))?;
    let all = cluster.all(kind(target), &change.namespace)?;
    let names: Vec<&str> = all.iter().map(name).collect();
    if names.is_empty() || names.contains(&target["name"].text()) {
        return None;
    }

    let finding = say!(
        "This autoscaler has nothing to scale, because there is no {} `{}`, only {}.",
        kind(target),
        target["name"].text(),
        listed(&names, "and")
    );
    Some(finding.see("autoscaling"))
}

fn budget(cluster: &Cluster<'_>, change: &Change) -> Option<Finding> {
    let spec = Some(&change.after["spec"]).filter(|_| change.sets("/spec"))?;
    let pods = cluster.pods(&change.namespace).filter(|pods| !pods.is_empty())?;
    let count = pods.iter().filter(|pod| selects(&spec["selector"], pod)).count() as u64;
    let allows_none = spec["maxUnavailable"].as_u64() == Some(0)
        || spec["minAvailable"] == "100%"
        || spec["minAvailable"].as_u64().is_some_and(|least| least >= count);

    let finding = match count {
        0 => say!(
            "This budget protects nothing yet, because its selector `{}` matches no pod.",
            kube_api::selector::show(&spec["selector"])
        ),
        _ if allows_none => say!(
            "This budget does not allow any of its pods to be evicted, so `kubectl drain` would wait forever. Allow \
             one disruption, or add replicas."
        ),
        _ => return None,
    };
    Some(finding.see("placing-pods"))
}

pub fn of_look(cluster: &Cluster<'_>, change: &Change) -> Option<Finding> {
    if change.distance > 0 || !cluster.looks_into(&change.namespace) {
        return None;
    }

    match change.resource.as_str() {
        "pods" if change.is_deletion() && cluster.lists("pods") => {
            let mut deletions = history::changes(cluster);
            deletions.retain(|other| other.distance == 0);
            // Otherwise, the deletion has had this tip.
            returned(cluster, change).filter(|_| !has_deleted_all(cluster, change, &deletions))
        }
        "statefulsets"
            if cluster.lists("persistentvolumeclaims") && (change.is_deletion() || kind(&change.after) == "Scale") =>
        {
            left_claims(cluster, change)
        }
        "deployments" if change.alters("/spec/template") && change.after["spec"]["paused"] == true => Some(
            say!(
                "The Deployment `{}` is paused, so its pods keep the old template. `kubectl rollout resume` starts the \
                 rollout.",
                change.name
            )
            .see("deployments"),
        ),
        "statefulsets" if change.alters("/spec/template") => {
            let partition = change.after.at("/spec/updateStrategy/rollingUpdate/partition").as_u64()?;
            let finding = say!(
                "`{}` has `partition: {partition}`, so its pods with a lower number keep the old template.",
                change.name
            );
            (partition > 0).then(|| finding.see("stateful-and-daemon-sets"))
        }
        "cronjobs" if change.is_new && change.after["spec"]["suspend"] == true && cluster.lists("jobs") => {
            Some(say!("The CronJob `{}` has `suspend: true`, so it starts no Jobs.", change.name).see("jobs"))
        }
        "limitranges" if change.is_new && cluster.lists("pods") && shows_details(cluster) => {
            let pods = cluster.pods(&change.namespace)?;
            pods.iter().find(|pod| pod["status"]["qosClass"] == "BestEffort")?;
            let finding = say!(
                "A LimitRange only applies when a pod is created, so the pods that were already there keep their \
                 requests and limits."
            );
            Some(finding.see("requests-and-limits"))
        }
        _ => None,
    }
}

fn shows_details(cluster: &Cluster<'_>) -> bool {
    cluster.verb() == "describe" || !is_among(cluster.flags.text("output"), " wide name")
}

fn left_claims(cluster: &Cluster<'_>, change: &Change) -> Option<Finding> {
    let replicas = change.after["spec"]["replicas"].as_u64().unwrap_or(0);
    let is_left = |claim: &&Value| {
        let Some((stem, number)) = name(claim).rsplit_once('-') else { return false };
        stem.ends_with(&format!("-{}", change.name))
            && number.parse().is_ok_and(|number: u64| number >= replicas)
            && claim["metadata"]["ownerReferences"].is_null()
    };
    cluster.all("PersistentVolumeClaim", &change.namespace)?.iter().find(is_left)?;

    let finding = say!(
        "A StatefulSet keeps the claims of its removed pods, so a new pod with the same name gets the old data. \
         Delete the claims that you no longer need."
    );
    Some(finding.see("stateful-and-daemon-sets"))
}
