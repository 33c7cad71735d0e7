//! Brings a pod to its desired state (`pkg/kubelet/kubelet.go`, `SyncPod`, `SyncTerminatingPod`, `SyncTerminatedPod`;
//! `pkg/kubelet/kuberuntime/kuberuntime_manager.go`).

use super::actor::Kubelet;
use super::config;
use super::host::string_list;
use super::runtime::{Program, Pull};
use super::statics::place;
use super::volumes;
use super::worker::{Lifecycle, PodWorker, Stage};
use container_api::{Command, Missing};
use kube_runtime::client::{EventSpec, Out};
use kube_runtime::clock::format_duration;
use kube_runtime::host::HostMsg;
use sim::{Micros, Time};

/// The minimum delay after a failed sync. It is extended randomly by up to a half.
pub(super) const AGAIN: Micros = Micros::secs(10);

/// The beginning of the runtime's message for a container that could not be started.
pub(super) const START_ERROR: &str = "failed to create containerd task: failed to create shim task: OCI runtime create failed: runc create failed: unable to start container process: error during container init";

/// The next step for a pod.
pub(super) enum Action {
    /// Starts this container.
    Start(String),
    /// Nothing to do, or only to wait for a container to end.
    Nothing,
    /// All containers have finished.
    Done,
}

impl Kubelet {
    /// Continues the work of all workers that are ready.
    pub(super) fn run_workers(&mut self, now: Time, out: &mut Out) {
        let ready = |worker: &PodWorker| match &worker.stage {
            Stage::Idle if worker.lifecycle == Lifecycle::Removed => worker.retry_at.is_some_and(|at| at <= now),
            Stage::Idle => {
                let is_due = worker.pending || worker.retry_at.is_some_and(|at| at <= now);
                is_due && worker.next_relist(self.relist) <= now
            }
            Stage::Reading(_) | Stage::CheckingPaths => false,
            Stage::Volumes(until) => *until <= now,
            Stage::Pulling(_, pull) => pull.until <= now,
            Stage::Stopping => true,
        };
        let due: Vec<String> =
            self.workers.iter().filter(|(_, worker)| ready(worker)).map(|(uid, _)| uid.clone()).collect();
        for uid in due {
            let cause = self.workers.get(&uid).map(|worker| worker.cause).unwrap_or_default();
            out.with_cause(cause, |out| self.run_worker(now, &uid, out));
        }
    }

    fn run_worker(&mut self, now: Time, uid: &str, out: &mut Out) {
        let Some(worker) = self.workers.get_mut(uid) else { return };
        match (worker.stage.clone(), worker.lifecycle) {
            (Stage::Idle, Lifecycle::Active) => {
                (worker.pending, worker.retry_at) = (false, None);
                self.sync_pod(now, uid, out);
            }
            (Stage::Idle, Lifecycle::Terminating) => {
                (worker.pending, worker.retry_at) = (false, None);
                self.terminate_containers(now, uid, out);
            }
            (Stage::Idle, _) => self.delete_terminated_pod(now, uid, out),
            (Stage::Reading(_) | Stage::CheckingPaths, _) => {}
            (Stage::Volumes(_), _) => {
                worker.stage = Stage::Idle;
                self.create_sandbox(now, uid, out);
            }
            (Stage::Pulling(name, pull), _) => {
                worker.stage = Stage::Idle;
                self.image_pulled(now, uid, &name, &pull, out);
            }
            (Stage::Stopping, _) => self.check_termination(now, uid, out),
        }
    }

    fn sync_pod(&mut self, now: Time, uid: &str, out: &mut Out) {
        self.sync_status(now, uid, out);
        if let Some(limit) = self.workers.get(uid).and_then(|worker| worker.pod.number("/spec/activeDeadlineSeconds")) {
            self.check_deadline(now, uid, limit, out);
        }
        if !self.read_config(now, uid, out) {
            self.mount_volumes(now, uid, out);
        }
    }

    /// Fails a pod that exceeds its `activeDeadlineSeconds`.
    fn check_deadline(&mut self, now: Time, uid: &str, limit: i64, out: &mut Out) {
        let Some(worker) = self.workers.get_mut(uid) else { return };
        let until = worker.started + Micros::secs(limit.max(0).unsigned_abs());
        if until <= now {
            let message = "Pod was active on the node longer than the specified deadline";
            worker.grace = worker.pod.number("/spec/terminationGracePeriodSeconds").unwrap_or(30);
            worker.failure = Some(("DeadlineExceeded".into(), message.into()));
            (worker.lifecycle, worker.pending) = (Lifecycle::Terminating, true);
            let event = EventSpec::normal(&worker.pod, "", "DeadlineExceeded", message);
            self.client.record_event(now, event, out);
        } else {
            worker.retry_at = Some(worker.retry_at.map_or(until, |at| at.min(until)));
        }
    }

    /// Starts the containers, one after another.
    pub(super) fn sync_containers(&mut self, now: Time, uid: &str, out: &mut Out) {
        if let Some(worker) = self.workers.get_mut(uid) {
            worker.waiting.clear();
            worker.env_files.iter_mut().for_each(|files| files.are_fresh = false);
        }
        self.check_pull_secrets(now, uid, out);
        self.update_limits(uid, out);
        self.resume_probes(now, uid);
        self.start_containers(now, uid, out);
    }

    /// Marks a container as waiting, at least for this duration.
    fn set_waiting(&mut self, uid: &str, name: &str, pause: Option<Micros>) {
        if let Some(worker) = self.workers.get_mut(uid) {
            worker.waiting.insert(name.to_owned(), pause);
        }
    }

    pub(super) fn start_containers(&mut self, now: Time, uid: &str, out: &mut Out) {
        loop {
            match self.next_action(now, uid) {
                Action::Nothing => break,
                Action::Done => {
                    if let Some(worker) = self.workers.get_mut(uid) {
                        (worker.lifecycle, worker.pending) = (Lifecycle::Terminating, true);
                    }
                    break;
                }
                Action::Start(name) if self.read_env_files(uid, &name, out) => return,
                Action::Start(name) => match self.start_container(now, uid, &name, out) {
                    Started::Pulls => return,
                    Started::Waits(pause) => self.set_waiting(uid, &name, pause),
                    Started::Runs => {}
                },
            }
        }
        self.finish_resize(now, uid, out);
        let chance = out.random();
        let Some(worker) = self.workers.get_mut(uid) else { return };
        worker.synced = Some(now);
        if !worker.waiting.is_empty() {
            let pause = worker.waiting.values().flatten().max().copied().unwrap_or(AGAIN);
            worker.retry_at = Some(now + pause + Micros(chance % (pause.0 / 2)));
        }
    }

    pub(super) fn next_action(&self, now: Time, uid: &str) -> Action {
        let (Some(worker), Some(sandbox)) = (self.workers.get(uid), self.runtime.sandbox(uid)) else {
            return Action::Nothing;
        };
        if worker.lifecycle != Lifecycle::Active {
            return Action::Nothing;
        }
        let policy = worker.restart_policy();
        // Ephemeral containers start before all others, and only once.
        for spec in worker.pod.list("/spec/ephemeralContainers") {
            let name = spec["name"].text();
            if sandbox.last(name).is_none() && !worker.waiting.contains_key(name) {
                return Action::Start(name.into());
            }
        }
        let mut main = worker.pod.list("/spec/containers").iter().filter_map(|spec| spec["name"].as_str());
        let has_begun = main.any(|name| sandbox.last(name).is_some());
        for spec in worker.pod.list("/spec/initContainers") {
            let name = spec["name"].text();
            let is_sidecar = spec["restartPolicy"] == "Always";
            let last = sandbox.last(name);
            let is_resized = last.is_some_and(|last| last.is_resized);
            match last.map(|last| last.exit(now)) {
                Some(Some((_, 0))) if !is_sidecar => {}
                // The next container starts after the startup probe of a sidecar has passed.
                Some(None) if is_sidecar && !is_resized && !worker.has_started(spec) && !has_begun => {
                    return Action::Nothing;
                }
                Some(None) if is_sidecar && !is_resized => {}
                Some(None) if !is_sidecar => return Action::Nothing,
                Some(Some(_)) if policy == "Never" && !is_sidecar => return Action::Done,
                _ if worker.waiting.contains_key(name) => return Action::Nothing,
                _ => return Action::Start(name.into()),
            }
        }
        let mut is_done = true;
        for spec in worker.pod.list("/spec/containers") {
            let name = spec["name"].text();
            let restarts = match sandbox.last(name).map(|last| (last, last.exit(now))) {
                None => true,
                // A running container is replaced if its image has changed, or if new resources require it.
                Some((last, None)) if last.is_resized || Some(last.image.as_str()) != spec["image"].as_str() => true,
                Some((_, None)) => {
                    is_done = false;
                    continue;
                }
                Some((_, Some((_, code)))) => policy == "Always" || (policy == "OnFailure" && code != 0),
            };
            is_done &= !restarts;
            if restarts && !worker.waiting.contains_key(name) {
                return Action::Start(name.into());
            }
        }
        if is_done { Action::Done } else { Action::Nothing }
    }

    fn start_container(&mut self, now: Time, uid: &str, name: &str, out: &mut Out) -> Started {
        let Some(worker) = self.workers.get_mut(uid) else { return Started::Runs };
        let Some(spec) = worker.container(name).cloned() else { return Started::Runs };
        let image = spec["image"].text().to_owned();
        let pod = worker.pod.clone();
        let failed_probe = worker.failed_probe(name) && !worker.reasons.contains_key(name);
        let at = field_path(&pod, name);
        let last = self.runtime.sandbox(uid).and_then(|sandbox| sandbox.last(name)).cloned();
        if let Some(last) = &last {
            match last.exit(now) {
                None => {
                    let why = if last.is_resized {
                        "resize requires restart"
                    } else {
                        "definition changed, will be restarted"
                    };
                    let message = format!("Container {name} {why}");
                    self.client.record_event(now, EventSpec::normal(&pod, "", "Killing", message).at(at.clone()), out);
                    // The old container terminates gracefully, and the new one starts immediately.
                    self.stop_containers(now, uid, Some(name), Micros(1), out);
                }
                Some((last_end, _)) => {
                    if let Some(pause) = self.restart_delay(now, uid, name, last_end, failed_probe) {
                        self.report_crash_loop(now, uid, name, pause, out);
                        return Started::Waits(Some(pause));
                    }
                }
            }
        }
        // The images of volumes are only pulled once.
        let volumes = volumes::images(&pod, &spec).into_iter().filter(|(image, _)| !self.runtime.has_image(image));
        let volumes: Vec<(String, String)> = volumes.collect();
        let policy = spec["imagePullPolicy"].as_str().unwrap_or("Always").to_owned();
        for (image, policy) in volumes.into_iter().chain([(image.clone(), policy)]) {
            if let Some(started) = self.ensure_image(now, uid, name, (&image, &policy), out) {
                return started;
            }
        }
        let message = format!("Container image \"{image}\" already present on machine and can be accessed by the pod");
        self.client.record_event(now, EventSpec::normal(&pod, "", "Pulled", message).at(at), out);
        if self.run_container(now, uid, name, out) { Started::Runs } else { Started::Waits(None) }
    }

    /// How long a container that ended at `last_end` still has to wait before it can start again. If it can start now,
    /// its next delay will be longer.
    fn restart_delay(
        &mut self,
        now: Time,
        uid: &str,
        name: &str,
        last_end: Time,
        failed_probe: bool,
    ) -> Option<Micros> {
        // The sync that stops a container for its failed probe also replaces it. At that time, the container before it
        // is the last one known to have ended.
        let ended = match failed_probe {
            true => self.runtime.sandbox(uid)?.previous(name)?.exit(now)?.0,
            false => last_end,
        };
        let key = format!("{uid}/{name}");
        let pause = self.backoff.holds(&key, ended, now);
        if pause.is_none() {
            self.backoff.lengthen(&key, now);
        }
        pause
    }

    /// Reports that a container which keeps failing is not restarted yet.
    fn report_crash_loop(&mut self, now: Time, uid: &str, name: &str, pause: Micros, out: &mut Out) {
        let Some(worker) = self.workers.get_mut(uid) else { return };
        let pod = &worker.pod;
        let who = format!("{}_{}({uid})", pod.name(), pod.namespace());
        let message = format!("Back-off restarting failed container {name} in pod {who}");
        let event = EventSpec::warning(pod, "", "BackOff", message).at(field_path(pod, name));
        self.client.record_event(now, event, out);
        let message = format!("back-off {} restarting failed container={name} pod={who}", format_duration(pause));
        let why = format!("failed to \"StartContainer\" for \"{name}\" with CrashLoopBackOff: \"{message}\"");
        let text = format!("\"Error syncing pod, skipping\" err={why:?} pod=\"{}\"", place(pod));
        self.log.error(now, "pod_workers.go:1324", &text);
        worker.reasons.insert(name.into(), ("CrashLoopBackOff".into(), message));
    }

    /// Makes sure that the node has an image. Returns `None` if it has, and the container can be started.
    fn ensure_image(
        &mut self,
        now: Time,
        uid: &str,
        name: &str,
        (image, policy): (&str, &str),
        out: &mut Out,
    ) -> Option<Started> {
        // An image that you have loaded can be there under another spelling of its name, such as `app:latest`.
        let is_own = || policy == "Never" || container_api::look_up(image).is_err();
        let is_same = |known: &String| container_api::reference(known) == container_api::reference(image);
        let has_image = self.runtime.has_image(image) || is_own() && self.runtime.images().any(is_same);
        let (event, reason, message) = if let Some(why) = container_api::name_error(image) {
            let message = format!("Failed to apply default image tag \"{image}\": {why}");
            ("InspectFailed", "InvalidImageName", message)
        } else if policy == "Always" || (policy == "IfNotPresent" && !has_image) {
            return Some(self.pull(now, uid, name, image, out));
        } else if has_image {
            return None;
        } else {
            let message = format!("Container image \"{image}\" is not present with pull policy of Never");
            ("ErrImageNeverPull", "ErrImageNeverPull", message)
        };
        let worker = self.workers.get_mut(uid)?;
        let at = field_path(&worker.pod, name);
        let failed = EventSpec::warning(&worker.pod, "", "Failed", format!("Error: {reason}"));
        self.client.record_event(now, EventSpec::warning(&worker.pod, "", event, &*message).at(at.clone()), out);
        self.client.record_event(now, failed.at(at), out);
        worker.reasons.insert(name.into(), (reason.into(), message));
        Some(Started::Waits(None))
    }

    fn pull(&mut self, now: Time, uid: &str, name: &str, image: &str, out: &mut Out) -> Started {
        let Some(worker) = self.workers.get_mut(uid) else { return Started::Runs };
        let (pod, at) = (worker.pod.clone(), field_path(&worker.pod, name));
        if self.backoff.holds_still(&format!("{uid}_{image}"), now).is_some() {
            let message = format!("Back-off pulling image \"{image}\"");
            self.client.record_event(now, EventSpec::normal(&pod, "", "BackOff", message.as_str()).at(at.clone()), out);
            self.client.record_event(
                now,
                EventSpec::warning(&pod, "", "Failed", "Error: ImagePullBackOff").at(at),
                out,
            );
            let why = format!("{message}: ErrImagePull: {}", pull_error(image, self.runtime.look_up(image).err()));
            worker.reasons.insert(name.into(), ("ImagePullBackOff".into(), why));
            return Started::Waits(None);
        }
        let message = format!("Pulling image \"{image}\"");
        self.client.record_event(now, EventSpec::normal(&pod, "", "Pulling", message).at(at), out);
        // The answer arrives long before the end of the pull.
        if let Some(host) = self.config.host.filter(|_| container_api::find(image).is_unknown()) {
            out.send(host, HostMsg::Resolve { image: image.to_owned() }.into());
        }
        let pull = self.runtime.pull(now, image);
        worker.stage = Stage::Pulling(name.to_owned(), pull);
        Started::Pulls
    }

    fn image_pulled(&mut self, now: Time, uid: &str, name: &str, pull: &Pull, out: &mut Out) {
        let Some(worker) = self.workers.get_mut(uid) else { return };
        let (pod, at) = (worker.pod.clone(), field_path(&worker.pod, name));
        let image = &pull.image;
        let is_own = worker.container(name).is_some_and(|spec| spec["image"] == image.as_str());
        let missing = self.runtime.look_up(image).err();
        if missing.is_none() {
            self.runtime.add_image(image);
            let [took, waited] = [pull.began, pull.asked].map(|since| format_duration(pull.until - since));
            let message = format!(
                "Successfully pulled image \"{image}\" in {took} ({waited} including waiting). Image size: 62706233 bytes."
            );
            self.client.record_event(now, EventSpec::normal(&pod, "", "Pulled", message).at(at), out);
            if is_own && !self.run_container(now, uid, name, out) {
                self.set_waiting(uid, name, None);
            }
            return self.start_containers(now, uid, out);
        }
        let why = pull_error(image, missing);
        self.backoff.lengthen(&format!("{uid}_{image}"), now);
        let message = format!("Failed to pull image \"{image}\": {why}");
        self.log.error(
            now,
            "log.go:32",
            &format!("\"PullImage from image service failed\" err={why:?} image={image:?}"),
        );
        self.client.record_event(now, EventSpec::warning(&pod, "", "Failed", message).at(at.clone()), out);
        self.client.record_event(now, EventSpec::warning(&pod, "", "Failed", "Error: ErrImagePull").at(at), out);
        worker.reasons.insert(name.into(), ("ErrImagePull".into(), why));
        worker.synced = Some(now);
        worker.retry_at = Some(now + AGAIN + Micros(out.random() % (AGAIN.0 / 2)));
    }

    /// Creates and starts a container with an available image. Returns whether that succeeded.
    fn run_container(&mut self, now: Time, uid: &str, name: &str, out: &mut Out) -> bool {
        let Some(worker) = self.workers.get_mut(uid) else { return false };
        let Some(spec) = worker.container(name).cloned() else { return false };
        let (pod, at) = (worker.pod.clone(), field_path(&worker.pod, name));
        let error = config::container_error(&worker.read, &pod, &spec).or_else(|| super::security::error(&pod, &spec));
        let error = error.or_else(|| self.env_file_error(uid, &spec)).or_else(|| self.sub_path_error(uid, &spec));
        let Some(worker) = self.workers.get_mut(uid) else { return false };
        if let Some(why) = error {
            self.client.record_event(now, EventSpec::warning(&pod, "", "Failed", format!("Error: {why}")).at(at), out);
            worker.reasons.insert(name.into(), ("CreateContainerConfigError".into(), why));
            return false;
        }
        let profiles = match super::profiles::of(&pod, &spec, &self.setup.disk) {
            Ok(profiles) => profiles,
            Err(why) => {
                let event = EventSpec::warning(&pod, "", "Failed", format!("Error: {why}"));
                self.client.record_event(now, event.at(at), out);
                worker.reasons.insert(name.into(), ("CreateContainerError".into(), why));
                return false;
            }
        };
        worker.reasons.remove(name);
        let (own, args) = (string_list(&spec, "command"), string_list(&spec, "args"));
        let image = spec["image"].text();
        let command = Command { image, command: &own, args: &args, env: &[] };
        let argv = [own.as_slice(), args.as_slice()].concat();
        let argv: Vec<&str> = argv.iter().map(String::as_str).collect();
        let (mut random, _) = out.make_up(&format!("container {}/{name}", place(&pod)));
        let chance = [(); 4].map(|()| random.bits());
        let process = self.process(uid, &argv);
        let is_confined = super::security::is_confined(&pod, &spec);
        let is_process_1 = super::host::has_process_1(&pod, &spec);
        let program = process.map_or(Program::Command { command, is_confined, is_process_1 }, Program::Process);
        self.runtime.start(now, uid, name, image, program, chance);
        self.wake_server(uid, name, &spec);
        if let Some(process) = process {
            self.launch(now, process, self.invocation(uid, &spec, &argv), out);
        }
        self.client.record_event(now, EventSpec::normal(&pod, "", "Created", "Container created").at(at.clone()), out);
        let failure = missing_program(&command).or_else(|| super::profiles::start_error(&profiles));
        let failure = failure.or_else(|| self.mount_error(uid, name, &spec));
        let failure = super::tiny_limits::start_error(&spec).or(failure);
        if let Some(why) = failure.filter(|_| process.is_none()) {
            return self.start_failed(now, uid, name, &why, out);
        }
        self.log.info(
            now,
            "kubelet.go:2569",
            &format!("\"SyncLoop (PLEG): container started\" pod=\"{}\" container={name:?}", place(&pod)),
        );
        self.client.record_event(now, EventSpec::normal(&pod, "", "Started", "Container started").at(at), out);
        self.start_network_agent(now, uid, name, out);
        if let Some(why) = process.is_none().then(|| super::statics::flag_error(image, &argv)).flatten() {
            self.runtime.exit_at_once(now, uid, name, [&format!("Error: {why}")].into_iter());
        }
        self.start_probes(now, uid, name, &spec);
        self.sync_status(now, uid, out);
        true
    }

    /// Handles a container whose first process could not be started.
    fn start_failed(&mut self, now: Time, uid: &str, name: &str, why: &str, out: &mut Out) -> bool {
        self.runtime.fail(now, uid, name, why);
        let Some(worker) = self.workers.get_mut(uid) else { return false };
        let event = EventSpec::warning(&worker.pod, "", "Failed", format!("Error: {why}"));
        self.client.record_event(now, event.at(field_path(&worker.pod, name)), out);
        if worker.restart_policy() != "Never" {
            worker.reasons.insert(name.into(), ("RunContainerError".into(), why.to_owned()));
        }
        self.sync_status(now, uid, out);
        false
    }

    fn terminate_containers(&mut self, now: Time, uid: &str, out: &mut Out) {
        self.sync_status(now, uid, out);
        let Some(worker) = self.workers.get_mut(uid) else { return };
        let (pod, grace) = (worker.pod.clone(), worker.grace);
        worker.stage = Stage::Stopping;
        let running: Vec<String> = self.runtime.sandbox(uid).map_or(Vec::new(), |sandbox| {
            sandbox
                .containers
                .iter()
                .filter(|container| container.is_running(now))
                .map(|container| container.name.clone())
                .collect()
        });
        for name in &running {
            let event = EventSpec::normal(&pod, "", "Killing", format!("Stopping container {name}"));
            self.client.record_event(now, event.at(field_path(&pod, name)), out);
        }
        self.stop_containers(now, uid, None, Micros::secs(grace.max(0).unsigned_abs()), out);
        self.check_termination(now, uid, out);
    }

    fn check_termination(&mut self, now: Time, uid: &str, out: &mut Out) {
        if self.runtime.sandbox(uid).is_some_and(|sandbox| sandbox.has_running(now)) {
            return;
        }
        self.runtime.remove_previous(uid);
        self.runtime.stop_sandbox(uid);
        let Some(worker) = self.workers.get_mut(uid) else { return };
        (worker.stage, worker.lifecycle) = (Stage::Idle, Lifecycle::Terminated);
        (worker.pending, worker.synced) = (true, Some(now));
        self.sync_status(now, uid, out);
    }
}

/// The runtime's message if the image does not contain the program of the container.
fn missing_program(command: &Command) -> Option<String> {
    let (image, words) = (container_api::find(command.image), command.words());
    let program = words.first().filter(|program| !image.is_unknown() && !image.has(program))?;
    // Programs in other folders may come from a volume.
    let is_searched = !program.contains('/');
    let is_file = program.rsplit_once('/').is_some_and(|(place, _)| place.ends_with("bin"));
    let why = match (is_searched, is_file) {
        (true, _) => "executable file not found in $PATH".to_owned(),
        (_, true) => format!("stat {program}: no such file or directory"),
        _ => return None,
    };
    Some(format!("{START_ERROR}: exec: \"{program}\": {why}"))
}

enum Started {
    /// The image has to be pulled first.
    Pulls,
    /// The container has to wait, at least for this duration.
    Waits(Option<Micros>),
    Runs,
}

/// The runtime's message for an image that cannot be pulled.
pub(super) fn pull_error(image: &str, missing: Option<Missing>) -> String {
    let name = container_api::reference(image);
    let (code, why) = match missing {
        Some(Missing::Registry(host)) => {
            let (path, tag) = name.split_once('/').and_then(|(_, rest)| rest.rsplit_once(':')).unwrap_or_default();
            let server = host.split(':').next().unwrap_or_default();
            let head = format!("failed to do request: Head \"https://{host}/v2/{path}/manifests/{tag}\"");
            ("Unknown", format!("{head}: dial tcp: lookup {server} on 172.18.0.1:53: no such host"))
        }
        Some(Missing::Repository) if name.starts_with("docker.io/") => {
            let denied = "pull access denied, repository does not exist or may require authorization";
            let server = "server message: insufficient_scope: authorization failed";
            ("Unknown", format!("{denied}: {server}"))
        }
        _ => ("NotFound", format!("{name}: not found")),
    };
    let failed = format!("rpc error: code = {code} desc = failed to pull and unpack image");
    format!("{failed} \"{name}\": failed to resolve reference \"{name}\": {why}")
}

/// The path of a container in the pod's spec.
pub(super) fn field_path(pod: &kube_api::Object, name: &str) -> String {
    let lists = ["initContainers", "ephemeralContainers"];
    let has = |list: &&str| pod["spec"][list].as_array().is_some_and(|all| all.iter().any(|one| one["name"] == name));
    format!("spec.{}{{{name}}}", lists.into_iter().find(has).unwrap_or("containers"))
}
