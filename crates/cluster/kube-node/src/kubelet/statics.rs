//! Static pods, which a kubelet runs from the files in its manifest folder, even without an API server
//! (`pkg/kubelet/config/file.go`, `pkg/kubelet/pod/mirror_client.go`). The control plane's static pods are separate
//! processes. The kubelet creates mirror pods on the API server to make them visible.

use super::actor::{Call, Kubelet};
use super::machine::Config;
use super::runtime::Down;
use super::worker::{Lifecycle, PodWorker, Stage};
use json::{Value, json};
use kube_api::validate::{self, Faults};
use kube_api::{Object, defaults, schema};
use kube_runtime::Clock;
use kube_runtime::Invocation;
use kube_runtime::Msg;
use kube_runtime::client::{Out, kinds};
use sim::{Micros, NodeId, Time};
use std::sync::{Arc, LazyLock};

/// The manifest folder of kubeadm, which it sets in the kubelet's configuration (`staticPodPath`).
pub const MANIFESTS: &str = "/etc/kubernetes/manifests";

/// The interval of attempts to reconnect to the runtime.
const LOOK_AGAIN: Micros = Micros::secs(1);
const SILENCE: Micros = Micros::millis(1);

/// The exit code of a killed process.
const KILLED: i64 = 137;
static POD: LazyLock<Option<kube_api::Resource>> =
    LazyLock::new(|| kube_api::built_in().into_iter().find(|resource| resource.is("", "pods")));

/// A process that a pod can run.
#[derive(Clone, Debug)]
pub struct Program {
    /// The first word of its command line, without the folder.
    pub name: String,
    pub process: NodeId,
    /// Whether a static pod runs it. Otherwise, it belongs to a DaemonSet.
    pub is_static: bool,
    /// The host that starts it, if it requires preparation.
    pub host: Option<NodeId>,
}

impl Kubelet {
    /// Compares the manifests with the running static pods.
    pub(super) fn read_manifests(&mut self, now: Time, out: &mut Out) {
        if self.config.revision.keeps(protocol::Quirk::LiveStaticPodPath)
            && self.setup.settings.manifest_folder.is_some()
            && let Ok(saved) = self.setup.disk.start(self.config.revision)
        {
            self.setup.settings.manifest_folder = saved.manifest_folder.or(Some(MANIFESTS.to_owned()));
        }

        let mut wanted: Vec<Object> = Vec::new();
        let folder = self.setup.settings.manifest_folder.as_deref().unwrap_or_default();
        for (file, content) in self.config.manifests.get(folder).into_iter().flatten() {
            let path = format!("{folder}/{file}");
            match manifest(content) {
                Ok(manifest) => wanted.push(static_pod(&manifest, Some(&path), &self.config, now)),
                Err(why) => {
                    let text = format!("\"Could not process manifest file\" path={path:?} err={why:?}");
                    self.log.error(now, "file_linux.go:115", &text);
                }
            }
        }
        wanted.extend(self.url_pods.manifests.iter().map(|manifest| static_pod(manifest, None, &self.config, now)));
        let cause = out.cause();
        for (uid, worker) in self.workers.iter_mut().filter(|(_, worker)| worker.is_static) {
            if worker.lifecycle == Lifecycle::Active && !wanted.iter().any(|pod| pod.uid() == uid) {
                worker.grace = worker.pod.number("/spec/terminationGracePeriodSeconds").unwrap_or(30);
                (worker.lifecycle, worker.pending, worker.cause, worker.stage) =
                    (Lifecycle::Terminating, true, cause, Stage::Idle);
                let text = format!("\"SyncLoop REMOVE\" source=\"file\" pods=[\"{}\"]", place(&worker.pod));
                self.log.info(now, "kubelet.go:2553", &text);
            }
        }
        for pod in wanted {
            // An earlier pod with the same name must be gone first.
            let is_known = |worker: &PodWorker| worker.is_static && place(&worker.pod) == place(&pod);
            if self.workers.values().any(is_known) {
                continue;
            }
            self.log.info(
                now,
                "kubelet.go:2537",
                &format!("\"SyncLoop ADD\" source=\"file\" pods=[\"{}\"]", place(&pod)),
            );
            if let Some((reason, message)) = self.rejection(now, &pod, true, out) {
                let text =
                    format!("\"Pod admission denied\" pod={:?} reason={reason:?} message={message:?}", place(&pod));
                self.log.info(now, "kubelet.go:2420", &text);
                continue;
            }
            let mut worker = PodWorker::new(pod.clone(), now, cause);
            worker.is_static = true;
            self.workers.insert(pod.uid().to_owned(), worker);
        }
    }

    /// After a restart, takes over the containers that the runtime has kept running: subscribes to their ends, and
    /// stops those without a manifest.
    pub(super) fn adopt(&mut self, now: Time, out: &mut Out) {
        self.runtime.running(now).into_iter().for_each(|process| out.wait(process));
        // The other pods arrive from the API server later.
        let is_static =
            |process: NodeId| self.config.processes.iter().any(|known| known.process == process && known.is_static);
        let has_process = |sandbox: &super::runtime::Sandbox| {
            sandbox.containers.iter().filter_map(|container| container.process).any(is_static)
        };
        let orphans = self
            .runtime
            .sandboxes
            .iter()
            .filter(|(uid, sandbox)| has_process(sandbox) && !self.workers.contains_key(*uid));
        let orphans: Vec<String> = orphans.map(|(uid, _)| uid.clone()).collect();
        for uid in orphans {
            self.stop_containers(now, &uid, None, Micros::ZERO, out);
            self.runtime.remove(&uid);
        }
    }

    /// Subscribes to the end of containerd. If it is not running, the notification arrives immediately.
    pub(super) fn watch_runtime(&mut self, out: &mut Out) {
        if let Some(containerd) = self.config.containerd {
            out.wait(containerd);
        }
    }

    /// Handles an unavailable containerd. Running containers continue.
    pub(super) fn runtime_lost(&mut self, now: Time) {
        let down = &mut self.runtime.down;
        let since = down.as_ref().map_or(now, |down| down.since);
        if down.is_none() {
            let why = "rpc error: code = Unavailable desc = connection error: desc = \"transport: Error while dialing: dial \
                unix /run/containerd/containerd.sock: connect: connection refused\"";
            self.log.error(now, "generic.go:256", &format!("\"GenericPLEG: Unable to retrieve pods\" err={why:?}"));
        }
        *down = Some(Down { since, look_at: now + LOOK_AGAIN, is_asked: false });
    }

    /// Checks whether containerd is available again, which is the case if no end was reported since the last request.
    pub(super) fn reconnect_runtime(&mut self, now: Time, out: &mut Out) {
        let Some(down) = self.runtime.down.as_mut().filter(|down| down.look_at <= now) else { return };
        if down.is_asked {
            // containerd has read its configuration again.
            self.runtime.settings = self.setup.disk.runtime();
            if self.runtime.settings.lacks_cri {
                (down.is_asked, down.look_at) = (false, now + LOOK_AGAIN);
                return;
            }
            self.runtime.down = None;
            self.workers
                .values_mut()
                .filter(|worker| worker.lifecycle < Lifecycle::Removed)
                .for_each(|worker| worker.pending = true);
            return;
        }
        (down.is_asked, down.look_at) = (true, now + SILENCE);
        self.watch_runtime(out);
    }

    /// The separate process for a command line, if there is one.
    pub(super) fn process(&self, uid: &str, argv: &[&str]) -> Option<NodeId> {
        let worker = self.workers.get(uid)?;
        let program = argv.first()?.rsplit('/').next()?;
        let is_free = |known: &Program| {
            let others = self.runtime.sandboxes.iter().filter(|(other, _)| *other != uid);
            let mut containers = others.flat_map(|(_, sandbox)| &sandbox.containers);
            !containers.any(|container| container.process == Some(known.process) && container.end().is_none())
        };
        let is_it = |known: &&Program| {
            // Users can run additional schedulers.
            let is_another = !known.is_static && known.name == "kube-scheduler";
            let is_of_daemon = !known.is_static && worker.pod.namespace() == "kube-system";
            let may_run = if worker.is_static { known.is_static } else { is_of_daemon };
            known.name == program && (may_run || is_another) && is_free(known)
        };
        self.config.processes.iter().find(is_it).map(|known| known.process)
    }

    /// Starts a process.
    pub(super) fn launch(&mut self, now: Time, process: NodeId, invocation: Invocation, out: &mut Out) {
        if is_etcd(&invocation.arguments) && !self.open_etcd(now, process, &invocation) {
            return;
        }
        let invocation = Arc::new(invocation);
        match self.host_of(process) {
            // The host reports the result.
            Some(host) => out.send(host, Msg::Exec { invocation }),
            None => {
                out.start(process, Msg::Exec { invocation });
                out.wait(process);
            }
        }
    }

    /// Handles the result of a start from a host.
    pub(super) fn launched(&mut self, host: NodeId, out: &mut Out) {
        self.config.processes.iter().filter(|known| known.host == Some(host)).for_each(|known| out.wait(known.process));
    }

    /// Handles the end of a process.
    pub(super) fn process_ended(&mut self, now: Time, process: NodeId, code: Option<i32>) {
        let code = code.map_or(KILLED, i64::from);
        let known = self.config.processes.iter().find(|known| known.process == process);
        let name = known.map_or("", |known| known.name.as_str());
        let text = format!("\"SyncLoop (PLEG): container died\" container={name:?} exitCode={code}");
        self.log.info(now, "kubelet.go:2569", &text);
        self.runtime.ended(now, process, code);
    }

    /// Stops one or all containers of a pod.
    pub(super) fn end_containers(&mut self, now: Time, uid: &str, name: Option<&str>, grace: Micros, out: &mut Out) {
        for (process, kill) in self.runtime.stop(now, uid, name, grace) {
            self.signal(process, kill, out);
        }
    }

    pub(super) fn signal(&self, process: NodeId, kill: bool, out: &mut Out) {
        match self.host_of(process) {
            Some(host) => out.send(host, Msg::Signal { kill }),
            None => out.signal(process, kill),
        }
    }

    fn host_of(&self, process: NodeId) -> Option<NodeId> {
        self.config.processes.iter().find(|known| known.process == process).and_then(|known| known.host)
    }

    /// Kills processes that have not ended within their grace period.
    pub(super) fn kill_overdue(&mut self, now: Time, out: &mut Out) {
        if !self.config.processes.is_empty() {
            self.runtime.overdue(now).into_iter().for_each(|process| self.signal(process, true, out));
        }
    }

    /// Describes when a stopped process will be restarted.
    pub(super) fn restart_time(&self, process: NodeId, now: Time) -> Option<String> {
        let known = self.config.processes.iter().find(|known| known.process == process)?;
        let runs_it = |worker: &&PodWorker| {
            let commands =
                worker.pod.list("/spec/containers").iter().filter_map(|container| container["command"][0].as_str());
            let mut programs = commands.filter_map(|word| word.rsplit('/').next());
            worker.is_static == known.is_static
                && worker.lifecycle == Lifecycle::Active
                && programs.any(|program| program == known.name)
        };
        let Some(worker) = self.workers.values().find(runs_it) else {
            return Some(match known.is_static {
                true => {
                    let folder = self.setup.settings.manifest_folder.as_deref().unwrap_or("a staticPodPath");
                    format!("not by itself: no manifest in {folder} runs it")
                }
                false => "not by itself: no pod on this node runs it".to_owned(),
            });
        };
        let seconds = worker.retry_at.map_or(0, |at| at.since(now).0.div_ceil(1_000_000));
        Some(match seconds {
            0 => "the kubelet starts it again at once".to_owned(),
            seconds => format!("the kubelet starts it again in {seconds} s (back-off)"),
        })
    }

    /// Handles the complete removal of a static pod. A new one with the same name can now start.
    pub(super) fn static_pod_removed(&mut self, now: Time, uid: &str, out: &mut Out) {
        self.workers.remove(uid);
        self.runtime.remove(uid);
        self.backoff.forget(uid);
        self.read_manifests(now, out);
    }

    /// Creates a mirror pod for each static pod, and deletes those without one.
    pub(super) fn sync_mirrors(&mut self, now: Time, out: &mut Out) {
        if !self.client.synced() || self.statuses_paused_until.is_some() {
            return;
        }
        self.delete_mirrors(now, out);
        let missing = |(uid, worker): &(&String, &PodWorker)| {
            let asked = |then: &Call| matches!(then, Call::CreateMirror(one) if one == *uid);
            let has_mirror = || {
                let (namespace, name) = (worker.pod.namespace(), worker.pod.name());
                self.mirrors.keys().any(|mirror| mirror.1 == name && mirror.0 == namespace)
            };
            // This runs for every pod of the node each time, and the first condition is false for most.
            worker.is_static
                && worker.lifecycle == Lifecycle::Active
                && !has_mirror()
                && !self.calls.values().any(asked)
        };
        let missing: Vec<(String, Object)> =
            self.workers.iter().filter(missing).map(|(uid, worker)| (uid.clone(), worker.pod.clone())).collect();
        if missing.is_empty() {
            return;
        }
        let Some(node) = self.node_reference() else { return };
        for (uid, pod) in missing {
            let mut pod = (*pod).clone();
            if let Some(metadata) = pod["metadata"].as_object_mut() {
                metadata.remove("uid");
            }
            pod["metadata"]["annotations"]["kubernetes.io/config.mirror"] = uid.as_str().into();
            pod["metadata"]["ownerReferences"] = json!([node]);
            let id = self.client.call(now, kinds::PODS.create(pod), out);
            self.calls.insert(id, Call::CreateMirror(uid));
        }
    }

    /// Deletes mirror pods without a static pod, and those that have ended although the static pod was restarted. A
    /// mirror pod that a user deletes is created again.
    fn delete_mirrors(&mut self, now: Time, out: &mut Out) {
        let stale = |mirror: &&Object| {
            let asked = |then: &Call| matches!(then, Call::DeleteMirror(one) if one == mirror.name());
            let uid = mirror.annotation("kubernetes.io/config.mirror").unwrap_or_default();
            let worker = self.workers.get(uid).filter(|worker| worker.is_static);
            let stands = worker.is_some_and(|worker| !is_outlived(worker, mirror));
            (!stands || mirror.is_terminating()) && !self.calls.values().any(asked)
        };
        let stale: Vec<Object> = self.mirrors.values().filter(stale).cloned().collect();
        for mirror in stale {
            let mut request = kinds::PODS.delete(&mirror);
            request.options.deletion.grace_seconds = Some(0);
            let id = self.client.call(now, request, out);
            self.calls.insert(id, Call::DeleteMirror(mirror.name().to_owned()));
        }
    }

    fn node_reference(&self) -> Option<Value> {
        let node = self.node.node()?;
        Some(json!({ "apiVersion": "v1", "kind": "Node", "name": node.name(), "uid": node.uid(), "controller": true }))
    }
}

/// Whether a command line starts etcd.
pub(super) fn is_etcd(arguments: &[String]) -> bool {
    arguments.first().is_some_and(|program| container_api::base_name(program) == "etcd")
}

/// Why a component refuses its command line, in a container that gets no separate process.
pub(super) fn flag_error(image: &str, argv: &[&str]) -> Option<String> {
    let program = container_api::base_name(argv.first()?);
    if !program.starts_with("kube-") || container_api::find(image).name != program {
        return None;
    }

    let arguments: Vec<String> = argv.iter().map(|word| (*word).to_owned()).collect();
    kube_runtime::flags::check(program, &arguments).err()
}

/// Whether a mirror pod has ended, but its static pod has not. A pod that has ended cannot start again.
pub(super) fn is_outlived(worker: &PodWorker, mirror: &Object) -> bool {
    worker.is_static
        && worker.lifecycle == Lifecycle::Active
        && matches!(mirror.text("/status/phase"), "Succeeded" | "Failed")
}

pub(super) fn is_mirror(pod: &Object) -> bool {
    pod.annotation("kubernetes.io/config.mirror").is_some()
}

/// The name of a pod in the kubelet's log.
pub(super) fn place(pod: &Object) -> String {
    format!("{}/{}", pod.namespace(), pod.name())
}

/// Parses a manifest, and validates it as the API server does (`pkg/kubelet/config/common.go`, `tryDecodeSinglePod`).
pub(super) fn manifest(content: &[u8]) -> Result<Value, String> {
    let text = std::str::from_utf8(content).map_err(|_| "yaml: invalid leading UTF-8 octet".to_owned())?;
    let first = yaml::documents(text)?.into_iter().next().unwrap_or_default();
    let unparsed = |why: &str| format!("couldn't parse as pod({why}), please check config file");
    let [kind, version] = ["kind", "apiVersion"].map(|field| first[field].text());
    let resource = match POD.as_ref().filter(|_| (kind, version) == ("Pod", "v1")) {
        Some(resource) => resource,
        None if kind.is_empty() => return Err(unparsed("Object 'Kind' is missing")),
        None => return Err(unparsed(&format!("no kind {kind:?} is registered for version {version:?}"))),
    };
    let (mut pod, _) = schema::decode("Ignore", resource, first.clone(), &Value::Null)
        .map_err(|status| unparsed(status.message.split_once(": ").map_or(&status.message, |(_, why)| why)))?;
    defaults::set(&mut pod["metadata"], "namespace", || "default".into());
    defaults::apply(resource, &mut pod);
    let mut faults = Faults::default();
    validate::create(resource, &pod, &mut faults);
    if !faults.is_empty() {
        return Err(format!("invalid pod: [{}]", faults.texts().join(" ")));
    }

    match super::api_references::first(&pod.into()) {
        Some(resource) => Err(format!("static pods may not reference {resource}")),
        None => Ok(first),
    }
}

/// Creates the pod for a manifest on this node. `path` is its file, or `None` if it comes from a URL.
fn static_pod(manifest: &Value, path: Option<&str>, config: &Config, now: Time) -> Object {
    use sha2::Digest;
    let source = if path.is_some() { "file" } else { "http" };
    // The same manifest in another file is another pod (`pkg/kubelet/config/common.go`, `applyDefaults`). The usual
    // path adds nothing to the hash, so that the IDs in stored commands stay valid.
    let usual = format!("{MANIFESTS}/{}.yaml", manifest["metadata"]["name"].text());
    let origin = path.filter(|path| *path != usual).unwrap_or_default();
    let digest = sha2::Sha256::digest(format!("{manifest}{origin}").as_bytes());
    let hash: String = digest.iter().take(16).map(|byte| format!("{byte:02x}")).collect();
    let mut pod = manifest.clone();
    let name = format!("{}-{}", pod["metadata"]["name"].text(), config.name);
    pod["kind"] = "Pod".into();
    pod["apiVersion"] = "v1".into();
    pod["metadata"]["name"] = name.into();
    if pod["metadata"]["namespace"].is_null() {
        pod["metadata"]["namespace"] = "default".into();
    }
    pod["metadata"]["uid"] = hash.as_str().into();
    let seen = Clock { epoch: config.epoch }.micros(now);
    for (key, value) in [("hash", hash.as_str()), ("seen", &seen), ("source", source)] {
        pod["metadata"]["annotations"][format!("kubernetes.io/config.{key}")] = value.into();
    }
    pod["spec"]["nodeName"] = config.name.as_str().into();
    // It tolerates all taints of its node (`pkg/kubelet/config/common.go`, `applyDefaults`).
    let stays = json!({ "effect": "NoExecute", "operator": "Exists" });
    match pod["spec"]["tolerations"].as_array_mut() {
        Some(tolerations) => tolerations.push(stays),
        None => pod["spec"]["tolerations"] = json!([stays]),
    }
    pod.into()
}
