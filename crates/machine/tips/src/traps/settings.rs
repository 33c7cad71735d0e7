//! Traps of ConfigMaps and Secrets: their values, and when a change reaches a pod.

use super::change::{Change, containers, controller, entries, kind, name, template};
use super::cluster::Cluster;
use crate::finding::{Finding, is_among, listed, say};
use base64::{Engine, engine::general_purpose::STANDARD};
use json::Value;

const NOTE: &str = "settings-and-secrets";

pub fn of_object(object: &Value) -> Option<Finding> {
    let finding = entries(&object["data"]).find_map(|(key, value)| match kind(object) {
        "Secret" if object["type"] == "Opaque" || object["type"] == "kubernetes.io/basic-auth" => {
            secret_value(key, value.text())
        }
        _ => None,
    });
    finding.map(|finding| finding.see(NOTE))
}

fn secret_value(key: &str, encoded: &str) -> Option<Finding> {
    let Ok(text) = String::from_utf8(STANDARD.decode(encoded).ok()?) else {
        // Random bytes hardly ever encode to such a word.
        let is_word =
            encoded.len() > 4 && encoded.bytes().skip(1).all(|c| c.is_ascii_lowercase() || c.is_ascii_digit());
        return is_word.then(|| {
            say!(
                "Values under `data` are read as base64, so `{key}` now holds unreadable bytes instead of your text. \
                 Put plain text under `stringData`."
            )
        });
    };

    // A file with settings rightly ends with a line break.
    if let Some(line) = text.strip_suffix('\n')
        && !line.is_empty()
        && !line.contains(['\n', ' ', '{', ':', '='])
    {
        return Some(say!(
            "The value of `{key}` ends with a line break, which a program reads as a part of it. `echo` and editors \
             add one; `echo -n` and `--from-literal` do not."
        ));
    }

    let inner = STANDARD.decode(&text).ok().filter(|inner| inner.len() >= 5)?;
    inner.trim_ascii_end().iter().all(u8::is_ascii_graphic).then(|| {
        say!(
            "The value of `{key}` is base64 itself, so it is now encoded twice, and a pod gets the encoded text. \
             `--from-literal` and `stringData` expect plain text."
        )
    })
}

/// How a pod gets the values of a ConfigMap or a Secret.
#[derive(Clone, Copy, PartialEq)]
enum Use {
    Variables,
    SubPath,
    Files,
}

/// How a pod uses the keys that a change has touched. The way that is slowest to follow comes first.
fn use_by(pod: &Value, change: &Change) -> Option<Use> {
    let (whole, by_key, volume_name) = match change.resource.as_str() {
        "configmaps" => ("configMapRef", "configMapKeyRef", "/configMap/name"),
        "secrets" => ("secretRef", "secretKeyRef", "/secret/secretName"),
        _ => return None,
    };
    let is_touched = |key: &str| change.before["data"][key] != change.after["data"][key];
    let of_all = |list: &'static str| containers(pod).iter().flat_map(move |container| container[list].items());

    let mut references = of_all("env").map(|variable| &variable["valueFrom"][by_key]);
    if references.any(|reference| reference["name"] == change.name && is_touched(reference["key"].text()))
        || of_all("envFrom").any(|source| source[whole]["name"] == change.name)
    {
        return Some(Use::Variables);
    }

    let volume = pod["spec"]["volumes"].items().iter().find(|volume| *volume.at(volume_name) == change.name)?;
    let mount = of_all("volumeMounts").find(|mount| mount["name"] == volume["name"])?;
    match mount["subPath"].as_str() {
        Some(key) => is_touched(key).then_some(Use::SubPath),
        None => Some(Use::Files),
    }
}

/// When the server has stored a change, as a timestamp that sorts by time.
fn time_of(change: &Change) -> &str {
    let metadata = &change.after["metadata"];
    let times = metadata["managedFields"].items().iter().map(|entry| entry["time"].text());
    times.chain([metadata["creationTimestamp"].text()]).max().unwrap_or_default()
}

/// The pods whose containers have been running since before a change of values that they use.
fn outdated_pods(cluster: &Cluster<'_>, change: &Change) -> Option<Vec<(Value, Use)>> {
    if !is_among(&change.resource, "configmaps secrets") || !change.sets("/data") {
        return None;
    }

    let is_older = |status: &Value| {
        let started = status["state"]["running"]["startedAt"].as_str();
        started.is_some_and(|started| started < time_of(change) || started == time_of(change) && !change.is_new)
    };
    let pods = cluster.pods(&change.namespace)?.into_iter();
    let older = pods.filter(|pod| pod["status"]["containerStatuses"].items().iter().any(is_older));
    Some(older.filter_map(|pod| Some((use_by(&pod, change)?, pod))).map(|(how, pod)| (pod, how)).collect())
}

fn outdated(cluster: &Cluster<'_>, change: &Change, pod: &Value, how: Use) -> Finding {
    let source = format!("the {} `{}`", kind(&change.after), change.name);
    let workload = cluster.workload(pod).filter(|workload| kind(workload) != "ReplicaSet");
    let cure = match &workload {
        Some(workload) => format!("Restart the pods of the {} `{}`.", kind(workload), name(workload)),
        None if controller(pod).is_some() => format!("Delete the pod `{}` to get a new one.", name(pod)),
        None => format!("Delete the pod `{}`, and create it again.", name(pod)),
    };

    let finding = match how {
        Use::Variables => say!(
            "Running containers keep the old values of {source}, because environment variables are only set when a \
             container starts. {cure}"
        ),
        Use::SubPath => {
            say!(
                "A file that is mounted with `subPath` keeps the old content of {source} while its container runs. \
                 {cure}"
            )
        }
        Use::Files => {
            let finding = say!(
                "The kubelet updates the mounted files of {source} with a delay of up to about a minute. Many \
                 programs also read their files only when they start."
            );
            return finding.see(NOTE);
        }
    };

    let Some(workload) = workload else { return finding.see(NOTE) };
    let target = format!("{}/{}", kind(&workload).to_lowercase(), name(&workload));
    let restart = cluster.sibling(&["rollout", "restart", &target], &["kubeconfig", "context"]);
    let is_elsewhere = cluster.flags.changed("namespace") || !cluster.looks_into(&change.namespace);
    let restart = if is_elsewhere { restart.add(&["-n", &change.namespace]) } else { restart };
    cluster.search.offer(finding.see(NOTE), restart.line())
}

pub fn of_change(cluster: &Cluster<'_>, change: &Change) -> Option<Finding> {
    let has = |wanted: &str| cluster.line.runs().iter().any(|run| run.args.iter().any(|word| word == wanted));
    let restarts = has("restart");
    let of_source = || file_as_variables(cluster, change).or_else(|| missing_sub_path(cluster, change));
    of_component(change, restarts || has("delete")).or_else(of_source).or_else(|| {
        let (pod, how) = outdated_pods(cluster, change)?.into_iter().find(|(_, how)| *how != Use::Files)?;
        let is_replaced = cluster.workload(&pod).is_some_and(|workload| is_rolling(&workload));
        (!restarts && !is_replaced).then(|| outdated(cluster, change, &pod, how))
    })
}

fn is_rolling(workload: &Value) -> bool {
    let status = &workload["status"];
    status["observedGeneration"] != workload["metadata"]["generation"]
        || kind(workload) == "Deployment" && status["updatedReplicas"] != status["replicas"]
}

/// You look into a container, and find the values from before a change.
pub fn of_look(cluster: &Cluster<'_>, change: &Change) -> Option<Finding> {
    let inner =
        cluster.after_separator().filter(|_| cluster.verb() == "exec" && cluster.looks_into(&change.namespace))?;
    let has = |programs: &str| inner.args.words().iter().flat_map(|it| it.split(' ')).any(|it| is_among(it, programs));
    let operands = cluster.operands();
    let target = operands.first()?.rsplit('/').next()?;

    if cluster.has_failed()
        && target.starts_with(&change.name)
        && let Some(finding) = missing_sub_path(cluster, change)
    {
        return Some(finding);
    }

    let (pod, how) = outdated_pods(cluster, change)?.into_iter().find(|(pod, _)| {
        name(pod) == target || cluster.workload(pod).is_some_and(|it| name(&it) == target && !is_rolling(&it))
    })?;
    let is_shown = match how {
        // The change has just had this tip.
        Use::Variables | Use::SubPath if change.is_on_previous_line => false,
        Use::Variables => has("env printenv echo"),
        Use::SubPath => has("cat grep head curl wget"),
        Use::Files => has("cat") && change.distance == 0 && shows_old_value(cluster, change),
    };
    is_shown.then(|| outdated(cluster, change, &pod, how))
}

fn shows_old_value(cluster: &Cluster<'_>, change: &Change) -> bool {
    let Some(trial) = cluster.search.trial(&cluster.args.line()) else { return false };
    let output = trial.job.stdout();

    let mut replaced = entries(&change.before["data"]).filter(|(key, old)| change.after["data"][*key] != **old);
    replaced.any(|(_, old)| old.text().as_bytes() == output || *old == STANDARD.encode(&output))
}

/// The ConfigMaps of kubeadm, which no running component watches. `restarts` says whether the line replaces pods too.
fn of_component(change: &Change, restarts: bool) -> Option<Finding> {
    if change.resource != "configmaps" || change.namespace != "kube-system" || !change.alters("/data") {
        return None;
    }

    match change.name.as_str() {
        "kubelet-config" => Some(
            say!(
                "Kubelets do not read this ConfigMap: kubeadm only copies it to a node that joins or is upgraded. \
                 Change `/var/lib/kubelet/config.yaml` on each node, and restart its kubelet."
            )
            .see("kubelet"),
        ),
        "kube-proxy" if !restarts => Some(
            say!(
                "kube-proxy only reads this ConfigMap when it starts, so its pods keep their old settings. Replace them \
                 with `kubectl rollout restart daemonset kube-proxy -n kube-system`."
            )
            .see("kube-proxy"),
        ),
        "kubeadm-config" => Some(
            say!(
                "Only kubeadm reads this ConfigMap, such as for an upgrade. The running control plane follows the \
                 files in `/etc/kubernetes/manifests`."
            )
            .see("kubeadm-and-from-scratch"),
        ),
        _ => None,
    }
}

/// `envFrom` with a ConfigMap that `--from-file` has made of a file with variables.
fn file_as_variables(cluster: &Cluster<'_>, change: &Change) -> Option<Finding> {
    let sources = |object: &Value| -> Vec<String> {
        let all = containers(object).iter().flat_map(|container| container["envFrom"].items());
        all.filter_map(|source| source["configMapRef"]["name"].as_str().map(str::to_owned)).collect()
    };
    let is_assignment = |line: &str| line.split_once('=').is_some_and(|(name, _)| shell::is_name(name));
    let is_known = change.is_new || !template(&change.before).is_null();

    let added = sources(&change.after).into_iter().filter(|it| is_known && !sources(&change.before).contains(it));
    added.into_iter().find_map(|source| {
        let map = cluster.find("ConfigMap", &change.namespace, &source)?;
        let (key, _) = entries(&map["data"])
            .find(|(key, value)| key.contains('.') && value.text().lines().next().is_some_and(is_assignment))?;

        let finding = say!(
            "`envFrom` makes one variable of each key, and `{source}` has a whole file in the key `{key}`. To get a \
             key for each line, create it with `--from-env-file`."
        );
        Some(finding.see(NOTE))
    })
}

/// A `subPath` that you have just added, and that is no file in the volume of its ConfigMap.
fn missing_sub_path(cluster: &Cluster<'_>, change: &Change) -> Option<Finding> {
    fn mounts(object: &Value) -> impl Iterator<Item = &Value> {
        containers(object).iter().flat_map(|container| container["volumeMounts"].items())
    }
    let is_known = change.is_new || !template(&change.before).is_null();
    let volumes = template(&change.after)["spec"]["volumes"].items();

    let mut added = mounts(&change.after).filter(|mount| is_known && mounts(&change.before).all(|old| old != *mount));
    added.find_map(|mount| {
        let sub_path = mount["subPath"].as_str()?;
        let source = &volumes.iter().find(|volume| volume["name"] == mount["name"])?["configMap"];
        let map = cluster.find("ConfigMap", &change.namespace, source["name"].as_str()?)?;

        let files: Vec<&str> = match source["items"].as_array() {
            Some(items) => items.iter().map(|item| item["path"].text()).collect(),
            None => entries(&map["data"]).chain(entries(&map["binaryData"])).map(|(key, _)| key).collect(),
        };
        if files.iter().any(|file| *file == sub_path || file.starts_with(&format!("{sub_path}/"))) {
            return None;
        }

        let finding = say!(
            "`subPath: {sub_path}` is no file in the volume of the ConfigMap `{}`, so the kubelet mounts an empty \
             directory at `{}`. The volume has {}.",
            name(&map),
            mount["mountPath"].text(),
            listed(&files, "and")
        );
        Some(finding.see(NOTE))
    })
}
