//! The contents of ConfigMaps and Secrets in a pod, and the errors if they do not exist (`pkg/kubelet/kubelet_pods.go`,
//! `makeEnvironmentVariables`; `pkg/volume/configmap`, `pkg/volume/secret`).

use super::actor::{Call, Kubelet};
use super::worker::{Lifecycle, PodWorker, Stage};
use base64::Engine;
use json::Value;
use kube_api::{Object, Verb};
use kube_runtime::client::devices::claim_names;
use kube_runtime::client::volumes::claims;
use kube_runtime::client::{EventSpec, Kind, Out, kinds};
use kube_runtime::network_plugins::NetworkPlugin;
use protocol::Quirk;
use sim::{Micros, Time};
use sorted::SortedMap;

/// The interval at which volumes are compared with their sources (`syncFrequency`).
pub(super) const REFRESH: Micros = Micros::secs(60);

/// The ConfigMap with the cluster's CA, which is part of the volume with a pod's token.
pub(super) const ROOT_CA: &str = "kube-root-ca.crt";

/// The objects that were read, by kind and name; `None` if they do not exist.
pub(super) type Read = SortedMap<(Source, String), Option<Object>>;

/// The sources of a pod's files and variables, and other objects that the kubelet needs for it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Source {
    ConfigMap,
    Secret,
    /// A PersistentVolumeClaim, with its bound volume.
    Claim,
    Volume,
    /// The CSIDriver of such a volume.
    Driver,
    RuntimeClass,
    ResourceClaim,
    /// The Node, for Flannel.
    Node,
}

impl Source {
    pub(super) fn kind(self) -> Kind {
        match self {
            Self::ConfigMap => kinds::CONFIG_MAPS,
            Self::Secret => kinds::SECRETS,
            Self::Claim => kinds::CLAIMS,
            Self::Volume => kinds::VOLUMES,
            Self::RuntimeClass => kinds::RUNTIME_CLASSES,
            Self::Driver => kinds::CSI_DRIVERS,
            Self::ResourceClaim => kinds::RESOURCE_CLAIMS,
            Self::Node => kinds::NODES,
        }
    }
}

/// A reference: its target, the key if it refers to a single one, the keys that a volume selects, and whether it is
/// optional.
struct Reference<'a> {
    sort: Source,
    name: &'a str,
    key: Option<&'a str>,
    items: &'a Value,
    optional: bool,
}

fn reference<'a>(sort: Source, source: &'a Value, name: &str, key: Option<&'a str>) -> Option<Reference<'a>> {
    let name = source.get(name)?.as_str()?;
    Some(Reference { sort, name, key, items: &source["items"], optional: source["optional"] == true })
}

/// The references in a container's variables.
fn of_container(container: &Value) -> Vec<Reference<'_>> {
    let mut found = Vec::new();
    for source in container["envFrom"].items() {
        found.extend(reference(Source::ConfigMap, &source["configMapRef"], "name", None));
        found.extend(reference(Source::Secret, &source["secretRef"], "name", None));
    }
    for source in container["env"].items().iter().map(|variable| &variable["valueFrom"]) {
        for (sort, field) in [(Source::ConfigMap, "configMapKeyRef"), (Source::Secret, "secretKeyRef")] {
            found.extend(reference(sort, &source[field], "name", source[field]["key"].as_str()));
        }
    }
    found
}

/// The references in a pod's volumes, with the volumes' names.
fn of_volumes(pod: &Object) -> Vec<(&str, Reference<'_>)> {
    let mut found = Vec::new();
    for volume in pod.list("/spec/volumes") {
        let name = volume["name"].text();
        let own = reference(Source::ConfigMap, &volume["configMap"], "name", None)
            .or_else(|| reference(Source::Secret, &volume["secret"], "secretName", None))
            .or_else(|| reference(Source::Claim, &volume["persistentVolumeClaim"], "claimName", None));
        found.extend(own.map(|reference| (name, reference)));
        for source in volume["projected"]["sources"].items() {
            let of_map = reference(Source::ConfigMap, &source["configMap"], "name", None);
            let all = of_map.into_iter().chain(reference(Source::Secret, &source["secret"], "name", None));
            found.extend(all.map(|reference| (name, reference)));
        }
    }
    found
}

/// The bytes of a value in a ConfigMap or Secret.
pub(super) fn plain(sort: Source, value: &Value) -> Vec<u8> {
    let text = value.text();
    match sort {
        Source::Secret => base64::engine::general_purpose::STANDARD.decode(text).unwrap_or_default(),
        _ => text.as_bytes().to_vec(),
    }
}

/// The ConfigMaps and Secrets that are mounted in a pod, whose files are kept up to date.
pub(super) fn mounted(pod: &Object) -> Vec<(Source, String)> {
    let all = of_volumes(pod).into_iter().map(|(_, reference)| (reference.sort, reference.name.to_owned()));
    all.filter(|(sort, name)| matches!(sort, Source::ConfigMap | Source::Secret) && name != ROOT_CA).collect()
}

/// Whether a pod has files that depend on other objects.
pub(super) fn has_files(pod: &Object) -> bool {
    let follows = |volume: &Value| {
        let is_own = volume["name"].as_str().is_some_and(|name| name.starts_with("kube-api-access-"));
        !is_own && ["configMap", "secret", "downwardAPI", "projected"].iter().any(|kind| volume[*kind].is_object())
    };
    pod.list("/spec/volumes").iter().any(follows)
}

/// All objects that have to be read before a pod can start.
pub(super) fn required_objects(pod: &Object) -> Vec<(Source, String)> {
    let containers = pod.list("/spec/initContainers").iter().chain(pod.list("/spec/containers"));
    let of_containers = containers.flat_map(of_container);
    let all = of_containers.chain(of_volumes(pod).into_iter().map(|(_, reference)| reference));
    let mut wanted: Vec<(Source, String)> = all.map(|reference| (reference.sort, reference.name.to_owned())).collect();
    wanted.extend(claims(pod).map(|claim| (Source::Claim, claim)));
    let pull_secrets = pod.list("/spec/imagePullSecrets").iter().filter_map(|secret| secret["name"].as_str());
    wanted.extend(pull_secrets.map(|name| (Source::Secret, name.to_owned())));
    let class = Some(pod.text("/spec/runtimeClassName")).filter(|class| !class.is_empty());
    wanted.extend(class.map(|class| (Source::RuntimeClass, class.to_owned())));
    wanted.extend(claim_names(pod).map(|claim| (Source::ResourceClaim, claim.to_owned())));
    if NetworkPlugin::from_pod_spec(&pod["spec"]) == Some(NetworkPlugin::Flannel) {
        wanted.push((Source::Node, pod.text("/spec/nodeName").to_owned()));
    }
    wanted.sort();
    wanted.dedup();
    wanted
}

fn missing(read: &Read, namespace: &str, reference: &Reference) -> Option<String> {
    let found = read.get(&(reference.sort, reference.name.to_owned())).and_then(Option::as_ref);
    match (found, reference.key) {
        _ if reference.optional => None,
        (None, _) => Some(format!("{} \"{}\" not found", reference.sort.kind().kind.to_lowercase(), reference.name)),
        (Some(object), Some(key)) => {
            let place = format!("{} {namespace}/{}", reference.sort.kind().kind, reference.name);
            (!has_key(object, key)).then(|| format!("couldn't find key {key} in {place}"))
        }
        (Some(object), None) => {
            let mut selected = reference.items.items().iter().filter_map(|item| item["key"].as_str());
            let key = selected.find(|key| !has_key(object, key))?;
            Some(match reference.sort {
                Source::ConfigMap => format!("configmap references non-existent config key: {key}"),
                _ => format!("references non-existent secret key: {key}"),
            })
        }
    }
}

fn has_key(object: &Object, key: &str) -> bool {
    ["/data", "/binaryData"].iter().any(|field| object.map(field).is_some_and(|data| data.contains_key(key)))
}

/// Why a container cannot be created, if it cannot.
pub(super) fn container_error(read: &Read, pod: &Object, container: &Value) -> Option<String> {
    of_container(container).iter().find_map(|reference| missing(read, pod.namespace(), reference))
}

/// Why volumes cannot be mounted, in the words of the events.
pub(super) fn volume_errors(read: &Read, pod: &Object) -> Vec<String> {
    let error = |(volume, reference): &(&str, Reference)| {
        let why = missing(read, pod.namespace(), reference)?;
        Some(format!("MountVolume.SetUp failed for volume \"{volume}\" : {why}"))
    };
    let was_read =
        |(_, reference): &&(&str, Reference)| read.contains_key(&(reference.sort, reference.name.to_owned()));
    of_volumes(pod).iter().filter(was_read).filter_map(error).collect()
}

/// Why a pod's sandbox cannot be created with its RuntimeClass, if it cannot.
pub(super) fn runtime_error(read: &Read, pod: &Object, runtime: &crate::containerd::Settings) -> Option<String> {
    let name = pod.text("/spec/runtimeClassName");
    let Some(class) = read.get(&(Source::RuntimeClass, name.to_owned()))? else {
        return Some(format!("runtimeclass.node.k8s.io {name:?} not found"));
    };
    runtime.handler_error(class.text("/handler")).map(|why| format!("rpc error: code = Unknown desc = {why}"))
}

impl Kubelet {
    /// Reads the ConfigMaps and Secrets of a pod. Returns whether it has to wait for any.
    pub(super) fn read_config(&mut self, now: Time, uid: &str, out: &mut Out) -> bool {
        let Some(worker) = self.workers.get_mut(uid) else { return false };
        let mut wanted = required_objects(&worker.pod);

        // A real kubelet has the CA in its cache, so a container restarts without waiting for the API server.
        let root_ca = (Source::ConfigMap, ROOT_CA.to_owned());
        if matches!(worker.read.get(&root_ca), Some(Some(_))) || self.config.revision.keeps(Quirk::AssumedRootCa) {
            wanted.retain(|object| *object != root_ca);
        }
        if wanted.is_empty() {
            return false;
        }
        worker.stage = Stage::Reading(wanted.len());
        let namespace = worker.pod.namespace().to_owned();
        for (sort, name) in wanted {
            let kind = sort.kind();
            let namespace = if kind.namespaced { namespace.as_str() } else { "" };
            let id = self.client.call(now, kind.request(Verb::Get, namespace, &name), out);
            self.calls.insert(id, Call::Read(uid.to_owned(), sort, name));
        }
        true
    }

    /// Reports the missing Secrets for registries. The kubelet then pulls without them.
    pub(super) fn check_pull_secrets(&mut self, now: Time, uid: &str, out: &mut Out) {
        let Some(worker) = self.workers.get(uid) else { return };
        let names = worker.pod.list("/spec/imagePullSecrets").iter().filter_map(|secret| secret["name"].as_str());
        let is_missing = |name: &&str| matches!(worker.read.get(&(Source::Secret, (*name).to_owned())), Some(None));
        let missing: Vec<&str> = names.filter(is_missing).collect();
        if !missing.is_empty() {
            let message = format!(
                "Unable to retrieve some image pull secrets ({}); attempting to pull the image may not succeed.",
                missing.join(", ")
            );
            let event = EventSpec::warning(&worker.pod, "", "FailedToRetrieveImagePullSecret", message);
            self.client.record_event(now, event, out);
        }
    }

    pub(super) fn config_arrived(
        &mut self,
        now: Time,
        uid: &str,
        what: (Source, String),
        found: Option<Object>,
        out: &mut Out,
    ) {
        let Some(worker) = self.workers.get_mut(uid) else { return };
        // A claim refers to a volume, which contains the location of the files, or the name of its driver.
        let next = found.as_ref().and_then(|found| match what.0 {
            Source::Claim => Some((Source::Volume, found.text("/spec/volumeName").to_owned())),
            Source::Volume => Some((Source::Driver, found.text("/spec/csi/driver").to_owned())),
            _ => None,
        });
        worker.set_read(what, found);
        if let Some((sort, name)) = next.filter(|(_, name)| !name.is_empty()) {
            let id = self.client.call(now, sort.kind().request(Verb::Get, "", &name), out);
            self.calls.insert(id, Call::Read(uid.to_owned(), sort, name));
            return;
        }
        if let Stage::Reading(open) = worker.stage {
            worker.stage = if open > 1 { Stage::Reading(open - 1) } else { Stage::Idle };
            if open <= 1 {
                self.mount_volumes(now, uid, out);
            }
        }
    }

    /// Checks whether mounted ConfigMaps and Secrets have changed.
    pub(super) fn refresh_volumes(&mut self, now: Time, out: &mut Out) {
        let is_due = |worker: &PodWorker| worker.refresh_at.is_some_and(|at| at <= now);
        let due: Vec<String> =
            self.workers.iter().filter(|(_, worker)| is_due(worker)).map(|(uid, _)| uid.clone()).collect();
        for uid in due {
            let Some(worker) = self.workers.get_mut(&uid) else { continue };
            worker.refresh_at = (worker.lifecycle == Lifecycle::Active).then_some(now + REFRESH);
            let namespace = worker.pod.namespace().to_owned();
            let mounted = mounted(&worker.pod);
            for (sort, name) in mounted {
                let id = self.client.call(now, sort.kind().request(Verb::Get, &namespace, &name), out);
                self.calls.insert(id, Call::Refresh(uid.clone(), sort, name));
            }
            // The pod's own fields require no call.
            self.refresh_files(&uid, out);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    fn check(container: Value, expected: Option<&str>) {
        let pod: Object = json!({ "metadata": { "namespace": "dev" }, "spec": { "containers": [container] } }).into();
        let map: Object = json!({ "data": { "MODE": "prod" } }).into();
        let mut read: Read = required_objects(&pod).into_iter().map(|key| (key, None)).collect();
        if let Some(found) = read.get_mut(&(Source::ConfigMap, "app".to_owned())) {
            *found = Some(map);
        }
        assert_eq!(container_error(&read, &pod, &pod["spec"]["containers"][0]).as_deref(), expected);
    }

    #[test]
    fn missing_config_maps_secrets_and_keys_are_reported() {
        let key = |field: &str, name: &str, key: &str| json!({ "env": [{ "name": "A", "valueFrom": { field: { "name": name, "key": key } } }] });
        check(json!({}), None);
        check(json!({ "envFrom": [{ "configMapRef": { "name": "app" } }] }), None);
        check(json!({ "envFrom": [{ "configMapRef": { "name": "nope" } }] }), Some("configmap \"nope\" not found"));
        check(json!({ "envFrom": [{ "secretRef": { "name": "nope", "optional": true } }] }), None);
        check(key("configMapKeyRef", "app", "MODE"), None);
        check(key("configMapKeyRef", "app", "NOPE"), Some("couldn't find key NOPE in ConfigMap dev/app"));
        check(key("secretKeyRef", "cred", "X"), Some("secret \"cred\" not found"));
    }
}
