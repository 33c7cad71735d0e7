//! The drawing that the kubelet and the runtime share: a pod that is assembled on its node.

use super::elements::{ago, card, count, div, duration, not_shown, part, pressable, qualified, span, with_icon};
use super::frame::{Frame, Sight, exchange, tile};
use super::icons::{self, icon};
use super::stages::{Stage, traveler};
use super::{Action, Node, Picture};
use crate::element::el;
use protocol::decisions::{
    Component, ContainerState, Decisions, Focus, ObjectName, PodProgress, PodStep, PodWorkers, ProbeResults, Report,
    RuntimeState, SandboxState, Source, Target, Topic,
};
use protocol::{Power, Program};

const IMAGES_MAX: usize = 3;
const CONTAINERS_MAX: usize = 3;
const VOLUMES_MAX: usize = 2;

/// What the kubelet and the runtime know about a pod.
pub struct Assembly<'a> {
    report: &'a Report,
    pod: &'a ObjectName,
    kubelet: Option<&'a PodWorkers>,
    runtime: Option<&'a RuntimeState>,
    progress: Option<&'a PodProgress>,
    sandbox: Option<&'a SandboxState>,
    stage: Stage,
    /// The step that the stage has just completed; `None` at the last stage, which shows the pod as it is.
    step: Option<PodStep>,
}

pub fn short_image(image: &str) -> &str {
    image.rsplit_once('/').map_or(image, |(_, name)| name)
}

/// The runtime keeps the previous attempt for its log, but to a reader that is the same container.
fn latest_attempts(sandbox: &SandboxState) -> impl Iterator<Item = &ContainerState> {
    sandbox.containers.iter().filter(|container| {
        !sandbox.containers.iter().any(|other| other.name == container.name && other.attempt > container.attempt)
    })
}

impl<'a> Assembly<'a> {
    /// `steps` has the step of each stage but the last.
    pub fn new(report: &'a Report, pod: &'a ObjectName, steps: &[PodStep], stage: Stage) -> Self {
        let (mut kubelet, mut runtime) = (None, None);
        for decisions in report.decisions.iter().chain(report.companion.iter().flat_map(|it| &it.decisions)) {
            match decisions {
                Decisions::Kubelet(workers) => kubelet = Some(workers),
                Decisions::Runtime(state) => runtime = Some(state),
                _ => {}
            }
        }

        Self {
            report,
            pod,
            kubelet,
            runtime,
            progress: kubelet.and_then(|workers| workers.pods.iter().rfind(|it| it.pod == *pod)),
            sandbox: runtime.and_then(|state| state.sandboxes.iter().rfind(|it| it.pod == *pod)),
            stage,
            step: (0..).zip(steps).find(|(index, _)| stage.is_at(*index)).map(|(_, step)| *step),
        }
    }

    pub fn draw(&self) -> Node {
        let asks = matches!(self.step, Some(PodStep::Sandbox | PodStep::Image | PodStep::Start));
        let runs = matches!(self.step, Some(PodStep::Sandbox | PodStep::Start));
        let drawing = vec![
            self.program(Program::Kubelet).kids_after(self.heartbeat()),
            arrow("in-asks", asks, vec![span("", "asks")]),
            self.probes(),
            self.program(Program::Runtime),
            arrow("in-runs", runs, vec![span("", "runs")]),
            self.shelf(),
            self.pod(),
        ];
        self.frame().around(div("in-assembly", drawing), self.report.naming)
    }

    fn has_done(&self, step: PodStep) -> bool {
        self.step.is_none_or(|done| done >= step)
    }

    fn is_subject(&self, program: Program) -> bool {
        self.report.target.component == Component::Program(program)
    }

    fn node(&self) -> &str {
        self.report.process.as_ref().map_or("its node", |process| &process.instance)
    }

    fn power(&self, program: Program) -> Option<Power> {
        match self.is_subject(program) {
            true => self.report.process.as_ref().map(|process| process.power),
            false => self.report.companion.as_ref().map(|companion| companion.power),
        }
    }

    fn frame(&self) -> Frame<'a> {
        let exchange = exchange(self.report, &Topic::Pod(self.pod.clone()));
        let mut frame = Frame::new("the pods of its own node", exchange, self.stage);
        frame.names_kubelet = self.is_subject(Program::Runtime);

        if self.progress.is_some_and(|pod| pod.is_static) {
            frame.sight =
                Sight::Local { icon: icons::PAGE, name: "A file", news: "in its folder of static pods".into() };
        } else if exchange.is_some_and(|exchange| exchange.source == Source::Node) {
            (frame.sight, frame.sees_at) = (self.local_news(), self.stage.last());
        }
        frame.with_backlog(self.report)
    }

    /// What the kubelet has learned on its node.
    fn local_news(&self) -> Sight<'a> {
        let from_runtime = |news| Sight::Local { icon: icons::BOX, name: "The runtime", news };
        let from_probe = |probe: &ProbeResults| Sight::Local {
            icon: icons::PULSE,
            name: "A probe",
            news: format!("{} {}", probe.kind.to_lowercase(), result(probe)),
        };

        match self.sandbox.and_then(|sandbox| sandbox.containers.last()) {
            Some(ContainerState { name, exit_code: Some(code), .. }) => {
                from_runtime(format!("reports that the container {name} exited with {code}"))
            }
            _ if let Some(probe) = self.main_probe() => from_probe(probe),
            Some(ContainerState { name, .. }) => from_runtime(format!("reports that the container {name} runs")),
            None => from_runtime("has no container of this pod".into()),
        }
    }

    /// The tile of the kubelet or the runtime. The one that is not the subject leads to its own inside.
    fn program(&self, program: Program) -> Node {
        let (place, name) = match program {
            Program::Kubelet => ("in-director", format!("kubelet on {}", self.node())),
            _ => ("in-builder", "runtime".to_owned()),
        };
        let outage = match self.power(program) {
            Some(Power::Stopped) => Some("stopped"),
            Some(Power::Paused) => Some("paused"),
            Some(Power::Running) | None => None,
        };
        let look = match (outage, self.is_subject(program)) {
            (Some(_), _) => "is-down",
            (None, true) => "is-subject in-own",
            (None, false) => "",
        };
        let process = program.on(self.node());
        let tile = tile(&process, &format!("{place} {look}"), &name).kids_after(outage.map(|it| span("in-note", it)));
        if self.is_subject(program) {
            return tile;
        }

        let focus =
            self.report.target.focus.clone().unwrap_or(Focus { at: self.report.now, object: None, revision: None });
        let target = Target {
            component: Component::Program(program),
            instance: Some(self.node().to_owned()),
            focus: Some(Focus { object: Some(self.pod.clone()), ..focus }),
        };
        pressable(tile, Action::Enter(target)).with("tabindex", "0")
    }

    fn heartbeat(&self) -> Option<Node> {
        let is_shown = self.is_subject(Program::Kubelet) && !self.report.is_past;
        let words = match self.kubelet.filter(|_| is_shown)?.heartbeat_at {
            Some(at) => format!("♥ heartbeat {}", ago(self.report.now, at)),
            None => "no heartbeat yet".into(),
        };
        Some(span("in-heartbeat", &words).with("title", "As its heartbeat, it renews the node's Lease."))
    }

    /// A probe that fails, or else the one for readiness.
    fn main_probe(&self) -> Option<&ProbeResults> {
        let probes = self.progress?.probes.iter().filter(|probe| probe.streak > 0);
        probes.max_by_key(|probe| (probe.failure.is_some(), probe.kind == "Readiness"))
    }

    /// The kubelet's own line to the containers, if they have probes.
    fn probes(&self) -> Node {
        let is_probing = self.step.is_none() && self.power(Program::Kubelet) == Some(Power::Running);
        let Some(probe) = self.main_probe().filter(|_| is_probing) else { return el("div", "in-probes") };

        let (tone, mark) = if probe.failure.is_some() { ("in-bad", "✕") } else { ("in-good", "✓") };
        let words = format!("{mark} {} probe {}", probe.kind.to_lowercase(), result(probe));
        arrow(&format!("in-probes {tone}"), true, vec![span("", &words)])
    }

    fn needed_image(&self) -> Option<&str> {
        let started = self.sandbox.and_then(|sandbox| sandbox.containers.last());
        started.map(|container| container.image.as_str())
    }

    /// The images of the node, beginning with those of the pod.
    fn shelf(&self) -> Node {
        let (stored, pulling) =
            self.runtime.map_or((&[][..], &[][..]), |state| (&state.images[..], &state.pulling[..]));
        let is_used = |image: &str| self.sandbox.is_some_and(|it| it.containers.iter().any(|it| it.image == image));
        let mut names: Vec<&str> = stored.iter().map(String::as_str).collect();
        names.sort_by_key(|name| (Some(*name) != self.needed_image(), !is_used(name)));

        let image = |name: &str| match self.step {
            Some(PodStep::Image) if Some(name) == self.needed_image() => traveler(short_image(name)),
            _ if is_used(name) && self.has_done(PodStep::Image) => {
                span("in-image in-clipped is-used", short_image(name))
            }
            _ => span("in-image in-clipped", short_image(name)),
        };
        let pulled =
            pulling.first().map(|name| span("in-image in-clipped in-off", &format!("pulling {}", short_image(name))));
        let mut images: Vec<Node> = pulled.into_iter().chain(names.into_iter().map(image)).collect();
        let title = format!("{} on the node", count(stored.len(), "image"));
        images.truncate(IMAGES_MAX);

        let supplies = arrow("in-supplies", self.step == Some(PodStep::Image), Vec::new());
        div("in-shelf", vec![supplies, div("in-images", images), span("in-note", &title)])
    }

    fn pod(&self) -> Node {
        let sandbox = self.sandbox.filter(|_| self.has_done(PodStep::Sandbox));
        let (class, network) = match sandbox {
            Some(SandboxState { is_ready: false, .. }) => ("is-missing", "sandbox stopped".to_owned()),
            Some(SandboxState { address: Some(address), .. }) => ("", format!("sandbox at {address}")),
            Some(_) => ("", "sandbox in the node's network".to_owned()),
            None => ("is-missing", "no sandbox".to_owned()),
        };
        let name = with_icon(card("in-pod-name", &self.report.naming.object(self.pod), &network), "Pod");
        let name = pressable(name, Action::Open(part("Pod", self.pod)));

        let now = if self.step == Some(PodStep::Sandbox) { "is-now" } else { "" };
        let parts = [Some(name), self.sandbox_details(), Some(self.containers()), Some(self.volumes()), self.state()];
        div(&format!("in-sandbox {class} {now}"), parts.into_iter().flatten().collect())
    }

    /// The ID and the process of the sandbox, which only the runtime's own inside shows.
    fn sandbox_details(&self) -> Option<Node> {
        let SandboxState { id, pause_pid, is_ready, .. } = self.sandbox?;
        let is_shown = self.is_subject(Program::Runtime) && self.has_done(PodStep::Sandbox) && *is_ready;
        is_shown.then(|| span("in-note", &format!("Pod ID {id:.13}, held by the process pause (PID {pause_pid})")))
    }

    fn containers(&self) -> Node {
        let started: Vec<&ContainerState> = self.sandbox.into_iter().flat_map(latest_attempts).collect();
        let wanted = self.progress.into_iter().flat_map(|pod| &pod.containers);
        let missing = wanted.filter(|wanted| started.iter().all(|container| container.name != wanted.name));

        let mut cards: Vec<Node> = started.iter().map(|container| self.container(container)).collect();
        cards
            .extend(missing.map(|it| container_card("in-off", &it.name, &format!("needs {}", short_image(&it.image)))));
        // Init containers come first, and matter least once they have ended.
        let omitted = cards.len().saturating_sub(CONTAINERS_MAX);
        cards.drain(..omitted);
        div("in-containers", cards).kids_after(not_shown(omitted, "container"))
    }

    fn container(&self, container: &ContainerState) -> Node {
        let ContainerState { name, image, id, attempt, exit_code, .. } = container;
        if !self.has_done(PodStep::Start) {
            return container_card("in-off", name, &format!("needs {}", short_image(image)));
        }

        let (tone, state) = match exit_code.filter(|_| self.step.is_none()) {
            None => ("is-running", "running".to_owned()),
            Some(0) => ("in-off", "exited with 0".to_owned()),
            Some(code) => ("in-bad is-broken", format!("✕ exited with {code}")),
        };
        let state = match attempt {
            0 => state,
            restarts => format!("{state}, after {}", count(*restarts as usize, "restart")),
        };
        let is_arriving =
            self.step == Some(PodStep::Start) && self.sandbox.and_then(|it| it.containers.last()) == Some(container);
        let origin =
            if is_arriving { traveler(short_image(image)) } else { span("in-image in-clipped", short_image(image)) };

        let short_id = self.is_subject(Program::Runtime).then(|| span("in-note", &format!("ID {id:.13}")));

        container_card(tone, name, &state)
            .kid(div("in-origin", vec![origin]).kids_after(short_id))
            .with("title", &format!("{image} {id:.13}"))
    }

    fn volumes(&self) -> Node {
        let names = self.progress.map_or(&[][..], |pod| &pod.volumes);
        let class = match self.progress.map(|pod| pod.step) {
            _ if self.step == Some(PodStep::Volumes) => "is-now",
            Some(PodStep::Volumes) => "is-missing",
            _ => "",
        };
        let volume = |name: &str| {
            div(&format!("in-volume {class}"), vec![icon(icons::FOLDER), span("in-clipped", name)]).with("title", name)
        };

        let volumes = match names.len() {
            ..=VOLUMES_MAX => names.iter().map(|name| volume(&format!("volume {name}"))).collect(),
            number => vec![volume(&count(number, "volume"))],
        };
        div("in-volumes", volumes)
    }

    /// Why the kubelet does not get further with the pod, and when it tries again.
    fn state(&self) -> Option<Node> {
        let pod = self.progress.filter(|_| self.step.is_none())?;
        let Report { now, is_past, .. } = *self.report;
        let is_live = !is_past && self.power(Program::Kubelet) == Some(Power::Running);

        let retry = pod.retry_at.filter(|at| is_live && *at > now);
        let retry = retry.map(|at| span("", &format!("next check in {}", duration(at - now))));
        Some(div("in-state", vec![span("of in-bad", &pod.obstacle.as_ref()?.reason)]).kids_after(retry))
    }
}

fn container_card(class: &str, name: &str, state: &str) -> Node {
    let title = el("strong", "").kids(vec![span("in-note", "container "), span("", name)]);
    div(&format!("in-card {class}"), vec![icon(icons::BOX), title, span("", state)])
}

fn result(probe: &ProbeResults) -> &'static str {
    if probe.failure.is_some() { "fails" } else { "passes" }
}

fn arrow(class: &str, is_lit: bool, label: Vec<Node>) -> Node {
    div(&format!("in-line {class} {}", if is_lit { "is-lit" } else { "" }), label)
}

/// The picture of a pod that a focus names, and that is no longer on the node.
pub fn departed(report: &Report, pages: &[String], selection: Option<&str>) -> Option<Picture> {
    let Topic::Pod(pod) = &report.exchanges.iter().find(|exchange| exchange.is_focused)?.topic else { return None };
    let id = qualified(pod);

    (selection == Some(&id) && !pages.contains(&id)).then(|| Picture {
        body: Assembly::new(report, pod, &[], Stage::new(0, &[])).draw(),
        sentence: format!("The containers and the sandbox of {} have left this node.", report.naming.object(pod)),
        shown: Some(id),
        ..Picture::default()
    })
}
