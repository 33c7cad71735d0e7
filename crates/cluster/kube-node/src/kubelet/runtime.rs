//! The container runtime as the kubelet uses it through the CRI: sandboxes, containers, images. The host runs the
//! programs in the containers.

use super::output::Output;
use super::resize::Pending;
use container_api::{Command, Missing, Rest};
use json::Text;
use kube_api::Object;
use sim::{Micros, NodeId, Time};
use sorted::SortedMap;
use std::sync::Arc;

/// How long a process takes to end after SIGTERM.
const STOPPING: Micros = Micros::millis(100);
/// The duration of a successful and of a failed pull.
const PULL: Micros = Micros::millis(600);
const FAILED_PULL: Micros = Micros::millis(700);
/// How long the runtime can be unavailable before the node is not ready.
const PATIENCE: Micros = Micros::secs(30);
/// The ids of pause processes begin above those of services and other containers.
const FIRST_PAUSE_PID: u32 = 31_000;

/// A container.
#[derive(Clone, Debug)]
pub(super) struct Container {
    /// 64 hexadecimal digits.
    pub(super) id: String,
    pub(super) name: String,
    pub(super) image: String,
    /// The name of the image with its digest.
    pub(super) image_id: Text,
    /// The number of the attempt, starting at 0.
    pub(super) attempt: i64,
    pub(super) started: Time,
    /// Whether its first process only waits.
    pub(super) rest: Option<Rest>,
    /// The exit code of a waiting process after SIGTERM; `None` if it goes on, as process 1 does without a handler.
    code_after_term: Option<i64>,
    end: Option<(Time, i64)>,
    /// The reason for its end, if the exit code does not determine it, and its termination message.
    pub(super) reason: Option<&'static str>,
    pub(super) message: String,
    /// The separate process of the simulation, if it has one.
    pub(super) process: Option<NodeId>,
    /// The sockets of that process, unless its command line is enough to find them.
    pub(super) sockets: Vec<crate::listeners::Socket>,
    /// The last message to the host about it.
    pub(super) sent: Option<Arc<kube_runtime::host::Container>>,
    pub(super) printed: Output,
    /// Whether it has to be restarted to get its new resources.
    pub(super) is_resized: bool,
    /// When its process is killed, if it has not ended after SIGTERM.
    kill_at: Option<Time>,
}

/// A process to stop, and whether to kill it.
pub(super) type Signal = (NodeId, bool);

/// A change in the runtime that the host has to know.
#[derive(Clone, Debug)]
pub(super) enum Notice {
    Started { uid: String, id: String },
    Ends { id: String, at: Time },
    Stop { id: String, grace: Micros },
    Down { uid: String },
}

impl Container {
    /// The time and exit code of its end.
    pub(super) fn exit(&self, now: Time) -> Option<(Time, i64)> {
        self.end.filter(|(at, _)| *at <= now)
    }

    pub(super) fn is_running(&self, now: Time) -> bool {
        self.exit(now).is_none()
    }

    /// When it will end, if known.
    pub(super) fn end(&self) -> Option<Time> {
        self.end.map(|(at, _)| at).or(self.kill_at)
    }

    /// Sends SIGTERM, and SIGKILL after `grace`. Returns a signal for a separate process.
    fn stop(&mut self, now: Time, grace: Micros) -> Option<Signal> {
        if let Some(process) = self.process {
            if !self.is_running(now) {
                return None;
            }
            let until = now + grace;
            self.kill_at = Some(self.kill_at.map_or(until, |at| at.min(until)));
            return Some((process, grace == Micros::ZERO));
        }
        if self.rest.is_none() {
            let until = now + grace;
            self.kill_at = Some(self.kill_at.map_or(until, |at| at.min(until)));
            return None;
        }
        let (after, code) = match self.code_after_term.filter(|_| grace.0 > 0) {
            None => (grace, 137),
            Some(code) => (Micros(STOPPING.0.min(grace.0)), code),
        };
        if self.is_running(now) && self.end.is_none_or(|(at, _)| at > now + after) {
            self.end = Some((now + after, code));
        }
        None
    }

    /// Whether its first process only waits, so that it does not have to run.
    pub(super) fn is_idle(&self) -> bool {
        self.rest.is_some()
    }
}

/// The program in a container.
#[derive(Clone, Copy)]
pub(super) enum Program<'a> {
    /// A command in its image. For `is_confined`, see [`container_api::rest`].
    Command { command: Command<'a>, is_confined: bool, is_process_1: bool },
    /// A separate process.
    Process(NodeId),
}

/// A pod's network, with its containers.
#[derive(Clone, Debug, Default)]
pub(super) struct Sandbox {
    pub(super) id: String,
    /// Empty in the node's own network.
    pub(super) ip: String,
    pub(super) is_ready: bool,
    pub(super) made: Time,
    /// The id of the process in its pause container.
    pub(super) pid: u32,
    /// The namespace and name of the pod.
    pub(super) pod: (String, String),
    /// In the order of their start. For each name, the last two are kept.
    pub(super) containers: Vec<Container>,
    /// The [`specification`] of the pod with its allocated resources, and why it did not get the requested ones. The
    /// kubelet stores them on disk (`allocated_pods_state`).
    pub(super) allocated: Option<(Object, Option<Pending>)>,
}

impl Sandbox {
    /// The last attempt of a container.
    pub(super) fn last(&self, name: &str) -> Option<&Container> {
        self.containers.iter().rfind(|container| container.name == name)
    }

    /// The previous attempt of a container.
    pub(super) fn previous(&self, name: &str) -> Option<&Container> {
        self.containers.iter().rev().filter(|container| container.name == name).nth(1)
    }

    pub(super) fn has_running(&self, now: Time) -> bool {
        self.containers.iter().any(|container| container.is_running(now))
    }
}

/// A pod without its metadata and status, whose old versions would take memory.
pub(super) fn specification(pod: &Object) -> Object {
    json::json!({ "spec": pod["spec"] }).into()
}

/// An image pull.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Pull {
    pub(super) image: String,
    pub(super) asked: Time,
    pub(super) began: Time,
    pub(super) until: Time,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Runtime {
    /// By the pod's uid.
    pub(super) sandboxes: SortedMap<String, Sandbox>,
    /// The last attempts before a reboot, by the pod's uid and their name, until a new sandbox takes them.
    before_boot: SortedMap<(String, String), Container>,
    /// The number of sandboxes that it has created since the boot.
    sandboxes_made: u32,
    /// The pulled images, with their digests.
    images: SortedMap<String, Text>,
    /// The latest answers of the registry about images that are not in the table.
    pub(super) resolved: SortedMap<String, Result<(), Missing>>,
    /// When the next pull can start, because images are pulled one at a time.
    puller_free: Time,
    /// The position of the last assigned address in its range.
    last_ip: u32,
    /// The range that was last sent to the hosts.
    pub(super) announced: Option<String>,
    /// The configuration with which containerd has started.
    pub(super) settings: crate::containerd::Settings,
    /// Changes that were not sent to the host yet.
    pub(super) news: Vec<Notice>,
    /// Set while containerd does not respond.
    pub(super) down: Option<Down>,
}

/// The state of an unavailable containerd: since when, when to try again, and whether a request was just sent.
#[derive(Clone, Debug)]
pub(super) struct Down {
    pub(super) since: Time,
    pub(super) look_at: Time,
    pub(super) is_asked: bool,
}

impl Runtime {
    /// Handles a reboot of the machine. The disk has the images, the records of containers, and the last address.
    pub(super) fn reboot(&mut self) {
        let Self { sandboxes, mut before_boot, images, announced, last_ip, .. } = std::mem::take(self);
        for (uid, sandbox) in sandboxes {
            for container in sandbox.containers {
                before_boot.insert((uid.clone(), container.name.clone()), container);
            }
        }

        *self = Self { before_boot, images, announced, last_ip, ..Self::default() };
    }

    /// Adds a container's attempt from before the reboot to its new sandbox. containerd cannot know how a running one
    /// has ended (`internal/cri/server/restart.go`).
    fn recall_attempt(&mut self, uid: &str, name: &str) {
        let Some(sandbox) = self.sandboxes.get_mut(uid) else { return };
        let Some(mut old) = self.before_boot.remove(&(uid.to_owned(), name.to_owned())) else { return };

        if old.is_running(sandbox.made) {
            old.end = Some((sandbox.made, 255));
            old.reason = Some("Unknown");
        }
        sandbox.containers.push(Container { process: None, sockets: Vec::new(), sent: None, kill_at: None, ..old });
    }

    /// Whether it has been unavailable for longer than the kubelet tolerates (`pkg/kubelet/runtime.go`).
    pub(super) fn is_lost(&self, now: Time) -> bool {
        self.down.as_ref().is_some_and(|down| down.since + PATIENCE <= now)
    }

    pub(super) fn sandbox(&self, uid: &str) -> Option<&Sandbox> {
        self.sandboxes.get(uid)
    }

    /// The ids of a pod's containers at a time, and whether they had ended. An empty id stands for the sandbox.
    pub(super) fn states(&self, uid: &str, at: Time) -> impl Iterator<Item = (&str, bool)> + Clone {
        self.sandbox(uid).filter(|sandbox| sandbox.made <= at).into_iter().flat_map(move |sandbox| {
            let there = sandbox.containers.iter().filter(move |one| one.started <= at);
            there.map(move |one| (one.id.as_str(), !one.is_running(at))).chain([("", false)])
        })
    }

    /// Creates the sandbox of a pod, with its address; empty if it uses the node's network.
    pub(super) fn run_sandbox(&mut self, now: Time, pod: &Object, id: String, ip: String) {
        let name = (pod.namespace().to_owned(), pod.name().to_owned());
        // The containers in a sandbox that somebody has stopped count as earlier attempts.
        let containers = self.sandboxes.remove(pod.uid()).map_or(Vec::new(), |old| old.containers);
        let allocated = Some((specification(pod), None));
        let pid = FIRST_PAUSE_PID + self.sandboxes_made;
        self.sandboxes_made += 1;
        let sandbox = Sandbox { id, ip, is_ready: true, made: now, pid, pod: name, containers, allocated };
        self.sandboxes.insert(pod.uid().to_owned(), sandbox);

        // Other pods begin again with their init containers, so each attempt only counts when the next one starts.
        if pod.text("/spec/restartPolicy") == "Never" {
            for spec in pod.list("/spec/initContainers").iter().chain(pod.list("/spec/containers")) {
                self.recall_attempt(pod.uid(), spec["name"].text());
            }
        }
    }

    /// Addresses are assigned in turn, so that a released one is not reused immediately (`host-local`).
    pub(super) fn free_ip(&mut self, (network, size): (u32, u32)) -> Option<String> {
        // The first address is that of the network, the second that of the bridge, and the last is for broadcasts.
        let usable = size.saturating_sub(3);
        for _ in (0..usable).take(self.sandboxes.len() + 1) {
            self.last_ip = self.last_ip % usable + 1;
            let ip = std::net::Ipv4Addr::from(network + 1 + self.last_ip).to_string();
            if !self.sandboxes.values().any(|sandbox| sandbox.is_ready && sandbox.ip == ip) {
                return Some(ip);
            }
        }
        None
    }

    pub(super) fn has_image(&self, image: &str) -> bool {
        self.images.contains_key(image)
    }

    /// Adds an image, and returns its digest.
    pub(super) fn add_image(&mut self, image: &str) -> Text {
        self.images.entry(image.to_owned()).or_insert_with(|| super::cri::digest_name(image).into()).clone()
    }

    pub(super) fn remove_images(&mut self, is_it: impl Fn(&str) -> bool) {
        self.images.retain(|image, _| !is_it(image));
    }

    pub(super) fn images(&self) -> impl Iterator<Item = &String> {
        self.images.keys()
    }

    /// Whether the registry has an image.
    pub(super) fn look_up(&self, image: &str) -> Result<(), Missing> {
        self.resolved.get(image).cloned().unwrap_or_else(|| container_api::look_up(image))
    }

    pub(super) fn pull(&mut self, now: Time, image: &str) -> Pull {
        let is_good = self.look_up(image).is_ok();
        let began = self.puller_free.max(now);
        let until = began + if is_good { PULL } else { FAILED_PULL };
        self.puller_free = until;
        Pull { image: image.to_owned(), asked: now, began, until }
    }

    /// Creates a container and starts it.
    pub(super) fn start(&mut self, now: Time, uid: &str, name: &str, image: &str, program: Program, chance: [u64; 4]) {
        let image_id = self.add_image(image);
        self.recall_attempt(uid, name);
        let Some(sandbox) = self.sandboxes.get_mut(uid) else { return };
        let attempt = sandbox.last(name).map_or(0, |last| last.attempt + 1);
        let id: String = chance.iter().map(|part| format!("{part:016x}")).collect();
        let (rest, code_after_term, process) = match program {
            Program::Command { command, is_confined, is_process_1 } => {
                let words = command.words();
                let code =
                    if container_api::handles_signals(&words) { Some(0) } else { (!is_process_1).then_some(143) };
                (container_api::rest(image, &words, is_confined), code, None)
            }
            Program::Process(process) => (Some(Rest::Forever), Some(0), Some(process)),
        };
        let end = match rest {
            Some(Rest::For(micros)) => Some((now + Micros(micros), 0)),
            _ => None,
        };
        if let Some(oldest) = sandbox.previous(name).map(|container| container.id.clone()) {
            sandbox.containers.retain(|container| container.id != oldest);
        }
        self.news.push(Notice::Started { uid: uid.to_owned(), id: id.clone() });
        sandbox.containers.reserve_exact(1);
        sandbox.containers.push(Container {
            id,
            name: name.to_owned(),
            image: image.to_owned(),
            image_id,
            attempt,
            started: now,
            rest,
            code_after_term,
            end,
            reason: None,
            message: String::new(),
            process,
            sockets: Vec::new(),
            sent: None,
            printed: Output::default(),
            is_resized: false,
            kill_at: None,
        });
    }

    /// Records a container whose first process could not be started.
    pub(super) fn fail(&mut self, now: Time, uid: &str, name: &str, why: &str) {
        let sandbox = self.sandboxes.get_mut(uid);
        if let Some(container) =
            sandbox.and_then(|sandbox| sandbox.containers.iter_mut().rfind(|container| container.name == name))
        {
            (container.end, container.reason, container.message) =
                (Some((now, 128)), Some("StartError"), why.to_owned());
            self.news.retain(|news| !matches!(news, Notice::Started { id, .. } if *id == container.id));
        }
    }

    /// Records a container whose first process has printed these lines, and ended with 1 right after its start.
    pub(super) fn exit_at_once<'a>(
        &mut self,
        now: Time,
        uid: &str,
        name: &str,
        lines: impl Iterator<Item = &'a String>,
    ) {
        let Some(id) = self.sandbox(uid).and_then(|sandbox| sandbox.last(name)).map(|last| last.id.clone()) else {
            return;
        };
        lines.for_each(|line| self.log_written(&id, now, line));
        self.container_exited(&id, now, 1, "", None);
        self.news.retain(|news| !matches!(news, Notice::Started { id: started, .. } if *started == id));
    }

    /// Stops one or all containers of a pod. Returns the separate processes to stop.
    pub(super) fn stop(&mut self, now: Time, uid: &str, name: Option<&str>, grace: Micros) -> Vec<Signal> {
        let containers = self.sandboxes.get_mut(uid).into_iter().flat_map(|sandbox| &mut sandbox.containers);
        let mut signals = Vec::new();
        for container in containers.filter(|container| name.is_none_or(|name| container.name == name)) {
            let was_running = container.is_running(now);
            signals.extend(container.stop(now, grace));
            if container.is_idle() {
                self.news.extend(container.end().map(|at| Notice::Ends { id: container.id.clone(), at }));
            } else if was_running {
                self.news.push(Notice::Stop { id: container.id.clone(), grace });
            }
        }
        signals
    }

    /// The containers whose process is running, as far as known.
    fn processes(&mut self, now: Time) -> impl Iterator<Item = &mut Container> {
        let all = self.sandboxes.values_mut().flat_map(|sandbox| &mut sandbox.containers);
        all.filter(move |container| container.process.is_some() && container.is_running(now))
    }

    /// The running separate processes, as far as known.
    pub(super) fn running(&mut self, now: Time) -> Vec<NodeId> {
        self.processes(now).filter_map(|container| container.process).collect()
    }

    /// The processes that have not ended within their grace period.
    pub(super) fn overdue(&mut self, now: Time) -> Vec<NodeId> {
        let late = |container: &&mut Container| container.kill_at.is_some_and(|at| at <= now);
        self.processes(now).filter(late).filter_map(|container| container.process).collect()
    }

    /// Handles the end of a process.
    pub(super) fn ended(&mut self, now: Time, process: NodeId, code: i64) {
        let ended = self.processes(now).filter(|container| container.process == Some(process));
        let ended = ended.map(|container| {
            container.end = Some((now, code));
            Notice::Ends { id: container.id.clone(), at: now }
        });
        let news: Vec<Notice> = ended.collect();
        self.news.extend(news);
    }

    /// The latest container that has run a separate process.
    pub(super) fn last_with_process(&mut self, process: NodeId) -> Option<&mut Container> {
        let all = self.sandboxes.values_mut().flat_map(|sandbox| &mut sandbox.containers);
        all.filter(|container| container.process == Some(process)).max_by_key(|container| container.started)
    }

    /// Stores the output of a process, which may have ended since.
    pub(super) fn printed(&mut self, now: Time, process: NodeId, lines: &[String]) {
        let Some(container) = self.last_with_process(process) else { return };
        for line in lines {
            // All lines have different times, so that a follower can distinguish them.
            let at = container.printed.latest().map_or(now, |last| now.max(last + Micros(1)));
            container.printed.add(at, line);
        }
    }

    /// The containers as the host knows them.
    pub(super) fn sent(&self) -> impl Iterator<Item = &kube_runtime::host::Container> {
        self.sandboxes
            .values()
            .flat_map(|sandbox| &sandbox.containers)
            .filter_map(|container| container.sent.as_deref())
    }

    pub(super) fn by_id(&mut self, id: &str) -> Option<&mut Container> {
        self.sandboxes.values_mut().flat_map(|sandbox| &mut sandbox.containers).find(|container| container.id == id)
    }

    /// Stores lines from the host that a container has written.
    pub(super) fn log_written(&mut self, id: &str, now: Time, lines: &str) {
        if let Some(container) = self.by_id(id) {
            container.printed.add(now, lines);
        }
    }

    /// Handles the end of a process on the host.
    pub(super) fn container_exited(
        &mut self,
        id: &str,
        now: Time,
        code: i64,
        message: &str,
        reason: Option<&'static str>,
    ) {
        if let Some(container) = self.by_id(id).filter(|container| container.is_running(now)) {
            (container.end, container.message) = (Some((now, code)), message.to_owned());
            container.reason = reason;
        }
    }

    /// Removes the earlier attempts of a pod's containers after its end (`pod_container_deletor.go`).
    pub(super) fn remove_previous(&mut self, uid: &str) {
        let Some(sandbox) = self.sandboxes.get_mut(uid) else { return };
        let attempts: Vec<(String, i64)> =
            sandbox.containers.iter().map(|container| (container.name.clone(), container.attempt)).collect();
        let is_last =
            |one: &Container| !attempts.iter().any(|(name, attempt)| *name == one.name && *attempt > one.attempt);
        sandbox.containers.retain(is_last);
    }

    /// Removes the pod's network.
    pub(super) fn stop_sandbox(&mut self, uid: &str) {
        if let Some(sandbox) = self.sandboxes.get_mut(uid) {
            sandbox.is_ready = false;
            self.news.push(Notice::Down { uid: uid.to_owned() });
        }
    }

    pub(super) fn remove(&mut self, uid: &str) {
        if self.sandboxes.remove(uid).is_some_and(|sandbox| sandbox.is_ready) {
            self.news.push(Notice::Down { uid: uid.to_owned() });
        }
    }
}
