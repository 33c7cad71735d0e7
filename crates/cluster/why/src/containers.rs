//! The containers of a pod: why one does not start, keeps ending, or is not ready.

use crate::actions::at;
use crate::case::Case;
use crate::control_plane::STATIC_PODS;
use crate::defaults::{self, Amount};
use crate::fields::{condition, field, node_of};
use crate::logs::{Log, Source};
use crate::processes::KUBE_PROXY;
use crate::verdict::{Fault, State};
use crate::{access, logs, peers, pods, requests, routes, stand_ins};
use calendar::micros::SECOND;
use container_api::Missing;
use json::Value;
use kube_api::{Object, quantity};
use kube_types::{ContainerStateTerminated, ContainerStatus, Event, Typed};
use protocol::Fault as Press;

/// For this many seconds after a restart, a container that runs still counts as restarting.
const SETTLING: u64 = 120;
/// A program that has run for this many seconds has worked.
const PROVEN: u64 = 60;
/// The namespace of containerd that `ctr` uses unless you name another.
const CTR_NAMESPACE: &str = "default";
/// The reason for the end of a container that ran when its node went down. That is no fault of the container.
const LOST_IN_REBOOT: &str = "Unknown";

/// A container of a pod.
#[derive(Clone)]
pub struct Container {
    pub pod: Object,
    spec: Value,
    status: Value,
    /// The JSON pointer of its specification in the pod.
    pointer: String,
    /// Whether it has to end before the next one starts.
    pub is_init: bool,
}

/// About a [`Container`].
pub enum Cause {
    NoImage(Pull),
    Refused,
    Ended(End),
    MemoryLimit(Value),
    RuntimeError(String),
    NeedsProcess,
    SharesPortsInPod,
    SharesPortsWithNode,
    InitRunning,
    Unready(Probe),
    AwaitsProbe(Probe),
    ProbeFails {
        probe: Probe,
        times: i64,
        since: u64,
        result: String,
    },
    /// The probe has succeeded in this container.
    ProbeHasPassed(Probe),
    /// It has ended only once, after this many seconds.
    HasRun {
        seconds: u64,
    },
    /// Its image is in the namespace of containerd that `ctr` uses.
    ImageOfCtr,
    Complains {
        line: String,
        source: Source,
    },
    LogsToFile {
        file: String,
        source: Source,
    },
}

/// Why an image is not pulled.
pub enum Pull {
    InvalidName,
    Never,
    Missing(Missing),
    /// Only the kubelet's message tells.
    Other,
}

/// How a container has ended.
pub enum End {
    OutOfMemory,
    StartError,
    Reboot,
    Probe(Probe),
    Success,
    Code(i64),
}

/// One of the probes of a container.
#[derive(Clone, Copy, PartialEq)]
pub enum Probe {
    Liveness,
    Readiness,
    Startup,
}

impl Probe {
    /// As in the kubelet's events.
    pub fn name(self) -> &'static str {
        match self {
            Self::Liveness => "Liveness",
            Self::Readiness => "Readiness",
            Self::Startup => "Startup",
        }
    }

    fn pointer(self) -> String {
        match self {
            Self::Liveness => field!(Container.liveness_probe).into(),
            Self::Readiness => field!(Container.readiness_probe).into(),
            Self::Startup => field!(Container.startup_probe).into(),
        }
    }
}

impl Container {
    pub fn spec(&self) -> kube_types::Container<'_> {
        kube_types::Container::of(&self.spec)
    }

    pub fn status(&self) -> ContainerStatus<'_> {
        ContainerStatus::of(&self.status)
    }

    /// A probe, and the number or name of its port if it has one.
    pub fn probe(&self, probe: Probe) -> (kube_types::Probe<'_>, Option<Value>) {
        let probe = kube_types::Probe::of(at(&self.spec, &probe.pointer()));
        let port = [probe.http_get().port(), probe.tcp_socket().port()].into_iter().find(|port| !port.is_null());
        (probe, port.cloned().or_else(|| Some(probe.grpc().if_set()?.port().into())))
    }

    fn command_line(&self) -> Vec<&str> {
        self.spec().command().iter().chain(self.spec().args()).collect()
    }

    fn log(&self, case: &Case, has_ended: bool) -> Option<Log> {
        logs::of_pod(case, &self.pod, self.spec().name(), has_ended)
    }

    fn blame(&self, case: &mut Case, field: &str) {
        case.blame_pod(&self.pod, &format!("{}{field}", self.pointer));
    }

    fn blame_memory_limit(&self, case: &mut Case) {
        if !defaults::blame(case, &self.pod, self.spec(), "memory", Amount::Limit) {
            self.blame(case, field!(Container.resources));
        }
    }

    /// For how many seconds a run has lasted.
    fn duration(case: &Case, run: ContainerStateTerminated) -> Option<u64> {
        Some(case.time(run.finished_at())?.checked_sub(case.time(run.started_at())?)? / SECOND)
    }

    /// Whether a probe that fails now has succeeded before.
    fn has_passed(&self, case: &Case, probe: Probe) -> bool {
        match probe {
            // The condition is false from the start, unless it has changed since.
            Probe::Readiness => {
                let changed = |name| case.time(condition(&self.pod, name)?.last_transition_time());
                let begun =
                    changed("Initialized").max(self.pod.as_pod().status().start_time().and_then(|it| case.time(it)));
                changed("ContainersReady").zip(begun).is_some_and(|(changed, begun)| changed > begun + 2 * SECOND)
            }
            // A probe that never succeeds ends its container within a known time.
            Probe::Liveness if !self.spec().startup_probe().is_set() => {
                let (state, settings) = (self.status().state().terminated(), self.probe(probe).0);
                let run = state.if_set().unwrap_or(self.status().last_state().terminated());
                let failing =
                    (settings.failure_threshold() + 1) * (settings.period_seconds() + settings.timeout_seconds());
                let grace = settings.termination_grace_period_seconds().or(self
                    .pod
                    .as_pod()
                    .spec()
                    .termination_grace_period_seconds());
                let longest = settings.initial_delay_seconds() + failing + grace.unwrap_or(0);
                Self::duration(case, run).is_some_and(|seconds| seconds > longest.unsigned_abs())
            }
            Probe::Liveness | Probe::Startup => false,
        }
    }

    /// Names the change behind an end of its program. If that has worked for a while and has ended only once, its
    /// specification explains nothing.
    fn blame_end(&self, case: &mut Case, run: ContainerStateTerminated) {
        let is_once = self.pod.as_pod().spec().restart_policy() == "Always" && self.status().restart_count() <= 1;
        match Self::duration(case, run).filter(|seconds| is_once && !self.is_init && *seconds >= PROVEN) {
            Some(seconds) => {
                case.about(self, Cause::HasRun { seconds });
                case.give_up();
            }
            None => self.blame_unless_stand_in(case, ""),
        }
    }

    /// Like [`Container::blame`], for a fault of its program. If a stand-in is involved, only an edit is to blame.
    fn blame_unless_stand_in(&self, case: &mut Case, field: &str) {
        if stand_ins::of_container(case, &self.pod, self.spec()) {
            case.blame_template(&self.pod, &format!("{}{field}", self.pointer));
        } else {
            self.blame(case, field);
        }
    }
}

/// The containers in the order in which they start.
fn of(pod: &Object) -> Vec<Container> {
    let (spec, status, mut all) = (pod.as_pod().spec(), pod.as_pod().status(), Vec::new());
    for (pointer, specs, statuses, is_init) in [
        (field!(Pod.spec.init_containers), spec.init_containers(), status.init_container_statuses(), true),
        (field!(Pod.spec.containers), spec.containers(), status.container_statuses(), false),
    ] {
        for (index, spec) in specs.iter().enumerate() {
            let status = statuses.iter().find(|status| status.name() == spec.name());
            all.push(Container {
                pod: pod.clone(),
                spec: spec.json().clone(),
                status: status.map_or(Value::Null, |status| status.json().clone()),
                pointer: format!("{pointer}/{index}"),
                is_init: is_init && spec.restart_policy() != Some("Always"),
            });
        }
    }
    all
}

/// The first fault among the containers of a pod.
pub fn all(case: &mut Case, pod: &Object) -> Fault {
    // What a working container complains about must not hide that its neighbor crashes.
    let mut containers = of(pod);
    containers.sort_by_key(|container| {
        let status = container.status();
        status.ready() && !case.is_recent(status.last_state().terminated().finished_at(), SETTLING)
    });
    containers.iter().find_map(|container| one(case, container))
}

fn one(case: &mut Case, container: &Container) -> Fault {
    let (pod, status) = (&container.pod, container.status());
    let (state, last, policy) =
        (status.state(), status.last_state().terminated(), pod.as_pod().spec().restart_policy());
    let is_running = state.running().is_set();
    if let Some(ended) = state.terminated().if_set() {
        if ended.exit_code() == 0 && (container.is_init || policy != "Always") {
            return None;
        }
        end(case, container, ended);
        if policy == "Never" { State::Failed } else { State::Restarting }.of(pod)
    } else if state.waiting().reason() == "CrashLoopBackOff"
        || is_running && case.is_recent(last.finished_at(), SETTLING) && last.reason() != LOST_IN_REBOOT
    {
        end(case, container, last);
        if status.restart_count() == 1 && is_running { State::Restarted } else { State::Restarting }.of(pod)
    } else if !is_running {
        waiting(case, container);
        State::NotStarting.of(pod)
    } else if container.is_init || !status.ready() {
        unready(case, container);
        State::NotReady.of(pod)
    } else {
        peers::unreachable(case, pod).or_else(|| case.suspect(&mut |case| complains(case, container)))
    }
}

/// A container that has not started.
fn waiting(case: &mut Case, container: &Container) {
    let waiting = container.status().state().waiting();
    let pull = match waiting.reason() {
        "InvalidImageName" => Pull::InvalidName,
        "ErrImageNeverPull" => Pull::Never,
        // Only the node knows what the descriptions of images say.
        "ErrImagePull" | "ImagePullBackOff" => match waiting.message() {
            message if message.ends_with(": not found") => Pull::Missing(Missing::Tag),
            message if message.contains("pull access denied") => Pull::Missing(Missing::Repository),
            _ => container_api::look_up(container.spec().image()).err().map_or(Pull::Other, Pull::Missing),
        },
        "" | "ContainerCreating" | "PodInitializing" => return pods::creating(case, &container.pod),
        _ => {
            case.about(container, Cause::Refused);
            if !pods::missing_source(case, &container.pod, waiting.message()) {
                container.blame(case, "");
            }
            return;
        }
    };
    let is_elsewhere = matches!(pull, Pull::Never) && has_ctr_image(case, container);
    case.about(container, Cause::NoImage(pull));
    if is_elsewhere {
        case.about(container, Cause::ImageOfCtr);
    }
    container.blame(case, field!(Container.image));
}

/// Whether the node of a container has its image in the namespace that `ctr` uses.
fn has_ctr_image(case: &Case, container: &Container) -> bool {
    let path = format!("{}/{CTR_NAMESPACE}", machine_api::node::OTHER_IMAGES);
    let Some(list) = case.scene.file(&case.machine(node_of(&container.pod)), &path) else { return false };
    let identity = |image: &str| (container_api::repository(image), container_api::tag(image).to_owned());
    String::from_utf8_lossy(&list).lines().any(|image| identity(image) == identity(container.spec().image()))
}

/// Explains the latest end of a container.
fn end(case: &mut Case, container: &Container, end: ContainerStateTerminated) {
    let is_killed = matches!(end.exit_code(), 0 | 137 | 143);
    let probed = [Probe::Liveness, Probe::Startup].into_iter().find_map(|probe| {
        let event = failed_probe(case, container, probe)?;
        (is_killed || event.as_event().last_timestamp() >= end.started_at()).then_some((probe, event))
    });
    if end.reason() == "OOMKilled" {
        case.about(container, Cause::Ended(End::OutOfMemory));
        if let Some(limit) = container.spec().resources().limits().get("memory") {
            case.about(container, Cause::MemoryLimit(limit.clone()));
        }
        container.blame_memory_limit(case);
        blame_program(case, container);
    } else if end.reason() == LOST_IN_REBOOT {
        case.about(container, Cause::Ended(End::Reboot));
    } else if end.reason() == "StartError" {
        case.about(container, Cause::Ended(End::StartError));
        case.about(container, Cause::RuntimeError(end.message().into()));
        if !too_little_memory(case, &container.pod, end.message()) {
            container.blame_unless_stand_in(case, "");
        }
    } else if let Some((probe, event)) = probed {
        case.about(container, Cause::Ended(End::Probe(probe)));
        probe_fails(case, container, probe, event.as_event());
    } else if end.exit_code() == 0 {
        case.about(container, Cause::Ended(End::Success));
        case.about(container, Cause::NeedsProcess);
        container.blame_end(case, end);
    } else {
        case.about(container, Cause::Ended(End::Code(end.exit_code())));
        if is_killed && blame_button(case, container, end) {
            return;
        }
        let line = container.log(case, true).and_then(|log| {
            let line = logs::reason_for_exit(&log.lines);
            case.about(&log.source, line.clone().map_or(logs::Cause::Empty, logs::Cause::BeforeExit));
            line
        });
        if line.as_deref().is_some_and(logs::reports_taken_port) {
            shared_ports(case, container);
        }
        if !follow(case, container, line.as_deref()) && !line.is_some_and(|line| blame_settings(case, container, &line))
        {
            container.blame_end(case, end);
        }
    }
}

/// Names the button that has ended a run of a component's container. Returns whether there is one.
fn blame_button(case: &mut Case, container: &Container, end: ContainerStateTerminated) -> bool {
    let mut roles = STATIC_PODS.into_iter().chain([KUBE_PROXY]).filter(|_| container.pod.namespace() == "kube-system");
    let Some(role) = roles.find(|role| role.name() == container.spec().name()) else { return false };
    let component = case.component(role, node_of(&container.pod));

    // A timestamp has whole seconds.
    let [started, finished] = [end.started_at(), end.finished_at()].map(|time| case.time(time).unwrap_or(0));
    let is_during_run = |at: u64| (started..finished + SECOND).contains(&at);
    case.scene.journal().ended_at(&component.process).is_some_and(is_during_run)
        && case.blame_fault(&component, &[Press::Kill, Press::Stop])
}

/// Adds with whom a container shares its ports, if it does.
fn shared_ports(case: &mut Case, container: &Container) {
    let spec = container.pod.as_pod().spec();
    if spec.host_network() {
        case.about(container, Cause::SharesPortsWithNode);
    } else if of(&container.pod).iter().filter(|other| !other.is_init).count() > 1 {
        case.about(container, Cause::SharesPortsInPod);
    }
}

/// Names the lowest memory limit of a pod, if a message says that the runtime could not even start a process within it.
/// Returns whether it does.
pub fn too_little_memory(case: &mut Case, pod: &Object, message: &str) -> bool {
    let all = of(pod);
    let limits = all.iter().filter_map(|it| Some((it, it.spec().resources().limits().get("memory")?)));
    let lowest = limits.min_by_key(|(_, limit)| quantity::milli_of(limit));
    let Some((container, limit)) = lowest.filter(|_| message.contains("memory limit too low")) else { return false };

    case.about(container, Cause::MemoryLimit(limit.clone()));
    container.blame_memory_limit(case);
    true
}

/// Names the edits that may have changed what the program of a container does.
fn blame_program(case: &mut Case, container: &Container) {
    for field in [field!(Container.args), field!(Container.env)] {
        case.blame_template(&container.pod, &format!("{}{field}", container.pointer));
    }
}

/// Names such edits for the containers that mount a volume.
pub fn blame_writers(case: &mut Case, pod: &Object, volume: &str) {
    let mounts = |container: &&Container| container.spec().volume_mounts().iter().any(|it| it.name() == volume);
    of(pod).iter().filter(mounts).for_each(|container| blame_program(case, container));
}

/// Names the edit of a ConfigMap whose file is in a line of a container's log. Returns whether there is one.
fn blame_settings(case: &mut Case, container: &Container, line: &str) -> bool {
    let pod = &container.pod;
    container.spec().volume_mounts().iter().filter(|mount| line.contains(mount.mount_path())).any(|mount| {
        let volume = pod.as_pod().spec().volumes().iter().find(|volume| volume.name() == mount.name());
        let map =
            volume.and_then(|volume| case.get("ConfigMap", pod.namespace(), volume.config_map().if_set()?.name()));
        map.is_some_and(|map| case.blame_value(&map, field!(ConfigMap.data)))
    })
}

/// The latest event about the failure of a probe.
fn failed_probe(case: &Case, container: &Container, probe: Probe) -> Option<Object> {
    case.warning(&container.pod, &|event| {
        event.message().starts_with(&format!("{} probe", probe.name()))
            && event.involved_object().field_path().ends_with(&format!("{{{}}}", container.spec().name()))
    })
}

fn probe_fails(case: &mut Case, container: &Container, probe: Probe, event: Event) {
    let (pod, (_, port)) = (&container.pod, container.probe(probe));
    let result = event.message().split_once(": ").map_or("", |(_, result)| result).trim().to_owned();
    let (times, since) = (event.count().max(1), case.time(event.first_timestamp()).unwrap_or(0));
    case.about(container, Cause::ProbeFails { probe, times, since, result });
    let number =
        port.and_then(|port| routes::number(pod, &port)).filter(|_| container.status().state().running().is_set());
    let is_closed = number.is_some_and(|port| routes::closed(case, pod, port, false));
    if !is_closed && follow_last_line(case, container, probe != Probe::Readiness, &["kube-probe", "[notice]"]) {
        return;
    }
    if container.has_passed(case, probe) {
        case.about(container, Cause::ProbeHasPassed(probe));
        case.give_up();
    } else {
        container.blame_unless_stand_in(case, &probe.pointer());
    }
}

/// A container that runs, but is not ready.
fn unready(case: &mut Case, container: &Container) {
    let probe = if container.status().started() == Some(false) { Probe::Startup } else { Probe::Readiness };
    if container.is_init {
        case.about(container, Cause::InitRunning);
        if !follow_last_line(case, container, false, &[]) {
            container.blame_unless_stand_in(case, "");
        }
    } else if let Some(event) = failed_probe(case, container, probe) {
        case.about(container, Cause::Unready(probe));
        probe_fails(case, container, probe, event.as_event());
    } else {
        case.about(container, Cause::AwaitsProbe(probe));
    }
}

/// A container that is ready, and whose log shows that a request of its program fails.
fn complains(case: &mut Case, container: &Container) -> Fault {
    let Log { lines, source } = container.log(case, false)?;
    let line = lines.iter().rev().take(3).find(|line| access::is_denial(line) || requests::is_failure(line))?;
    case.about(container, Cause::Complains { line: line.clone(), source });
    follow(case, container, Some(line)).then_some(State::RequestsFail)?.of(&container.pod)
}

/// Like [`follow`] for the last line of the log, which it quotes unless that contains `noise`.
fn follow_last_line(case: &mut Case, container: &Container, has_ended: bool, noise: &[&str]) -> bool {
    let line = container.log(case, has_ended).and_then(|mut log| {
        let line = log.lines.pop()?;
        if !noise.iter().any(|word| line.contains(word)) {
            case.about(&log.source, logs::Cause::LastLine(line.clone()));
        }
        Some(line)
    });
    follow(case, container, line.as_deref())
}

/// Looks for the cause of a program's error outside of its pod: a missing permission, or a Service that it cannot reach.
/// Returns whether there is one.
fn follow(case: &mut Case, container: &Container, line: Option<&str>) -> bool {
    let (pod, spec, mut words) = (&container.pod, container.spec(), container.command_line());
    words.extend(spec.readiness_probe().exec().command());
    words.extend(spec.env().iter().map(|variable| variable.value()));
    case.suspect(&mut |case| access::denial(case, pod, line?)).is_some()
        || requests::dependency(case, pod, line, &words)
        || peers::unreachable(case, pod).is_some()
}

/// Notes the containers that have logged nothing, if their command redirects its output.
pub fn silent(case: &mut Case, pod: &Object) {
    for container in of(pod) {
        let command = container.command_line().join(" ");
        let file = command.split('>').skip(1).filter_map(|rest| rest.split_whitespace().next());
        let file = file
            .map(|file| file.trim_end_matches(';'))
            .find(|file| file.starts_with('/') && !file.starts_with("/dev/"));
        if let Some(file) = file
            && let Some(log) = container.log(case, false).filter(|log| log.lines.is_empty())
        {
            case.about(&container, Cause::LogsToFile { file: file.into(), source: log.source });
        }
    }
}
