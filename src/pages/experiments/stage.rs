//! Runs a figure: its element, its worker and its clock. The cluster starts when the figure first comes into view.

use super::figure::{Action, Control, Figure, Node, Orders};
use super::{autoscaler::Autoscaler, raft::Raft, rollout::Rollout};
use crate::base::{dom, paint::use_painter, router::Router};
use crate::link::world_link::{Report, WorldWorker};
use leptos::{html, prelude::*};
use leptos_use_document_visibility::use_document_visibility;
use leptos_use_intersection_observer::use_intersection_observer;
use lesson::Experiment;
use picture::element::{button, el};
use protocol::{ClockControl, FromWorld, Session, ToWorld};
use wasm_bindgen::JsCast;
use web_sys::{Event, HtmlInputElement, KeyboardEvent, MouseEvent, SvgElement, VisibilityState};

/// Every reader begins with the same cluster.
const SEED: u64 = 1;

#[derive(PartialEq)]
enum Phase {
    Starting,
    Running,
    /// By the reader.
    Paused,
    Failed(String),
}

/// A figure from its start until the reader resets it.
struct Run {
    subject: Experiment,
    figure: Box<dyn Figure>,
    orders: Orders,
    phase: Phase,
    worker: Option<WorldWorker>,
    is_ticking: bool,
    /// The number of runs before this one.
    resets: u64,
}

/// An experiment, whose worker ends with it.
#[component]
pub fn Stage(subject: Experiment) -> impl IntoView {
    let script = expect_context::<Router>().asset(&dom::meta("kubarium-worker").unwrap_or_default());
    let root = NodeRef::<html::Div>::new();
    let run = RwSignal::new_local(Run::new(subject, 0));

    // Unlike `use_element_visibility`, this also notices that the figure's pane is hidden.
    let is_in_view = RwSignal::new(false);
    use_intersection_observer(root, move |entries, _| {
        is_in_view.set(entries.last().is_some_and(|entry| entry.is_intersecting()));
    });
    let visibility = use_document_visibility();
    let is_seen = Memo::new(move |_| is_in_view.get() && visibility.get() == VisibilityState::Visible);

    let on_report = Callback::new(move |report| {
        let is_seen = is_seen.get_untracked();
        run.update(|run| {
            let result = match report {
                Report::Message(message) => run.receive(&message),
                Report::Died(reason) => Err(reason),
                _ => Ok(()),
            };
            run.go_on(result, is_seen);
        });
    });

    let resets = Memo::new(move |_| run.read().resets);
    Effect::new(move || {
        resets.track();
        let is_seen = is_seen.get();
        run.update(|run| {
            let is_due = is_seen && run.phase == Phase::Starting && run.worker.is_none();
            let result = if is_due { run.spawn(&script, on_report) } else { Ok(()) };
            run.go_on(result, is_seen);
        });
    });

    let painted = use_painter(root, move || Some(run.read().view()));
    let act = move |action| {
        let is_seen = is_seen.get_untracked();
        run.update(|run| {
            run.act(action);
            run.go_on(Ok(()), is_seen);
        });
    };
    let key = move |event: KeyboardEvent| {
        // Only the switches in a drawing are not buttons.
        let is_drawn = event.target().is_some_and(|target| target.has_type::<SvgElement>());
        if let Some(action) = painted.pressed(&event).filter(|_| is_drawn && matches!(&*event.key(), "Enter" | " ")) {
            event.prevent_default();
            act(action);
        }
    };
    let slide = move |event: Event| {
        if let Some(Action::Slide(slider)) = painted.pressed(&event) {
            let value = event_target::<HtmlInputElement>(&event).value_as_number();
            act(Action::Control(Control::Set(slider, value as usize)));
        }
    };

    view! {
        <div
            class="x-stage"
            data-clock=move || if run.read().is_ticking { "running" } else { "stopped" }
            node_ref=root
            on:click=move |event: MouseEvent| painted.pressed(&event).into_iter().for_each(act)
            on:keydown=key
            on:input=slide
        ></div>
    }
}

impl Run {
    fn new(subject: Experiment, resets: u64) -> Self {
        let figure: Box<dyn Figure> = match subject {
            Experiment::Rollout => Box::new(Rollout::new()),
            Experiment::Raft => Box::new(Raft::default()),
            Experiment::Autoscaler => Box::new(Autoscaler::new()),
        };
        Self {
            subject,
            figure,
            orders: Orders::default(),
            phase: Phase::Starting,
            worker: None,
            is_ticking: false,
            resets,
        }
    }

    fn spawn(&mut self, script: &str, on_report: Callback<Report>) -> Result<(), String> {
        let modules = if self.subject == Experiment::Raft { "etcd" } else { "kubernetes" };
        let worker = WorldWorker::spawn(script, modules, move |report| _ = on_report.try_run(report))?;
        self.worker.insert(worker).prefetch();
        Ok(())
    }

    fn is_ready(&self) -> bool {
        matches!(self.phase, Phase::Running | Phase::Paused)
    }

    fn receive(&mut self, message: &[u8]) -> Result<(), String> {
        let report = protocol::decode(message)?;
        match &report {
            FromWorld::Loaded => self.orders.messages.extend([
                ToWorld::Start(Session::of_lab(SEED, self.subject.world(self.figure.setup()))),
                ToWorld::Clock(ClockControl::Pause),
                ToWorld::Clock(ClockControl::Speed(self.figure.speed().0)),
            ]),
            FromWorld::SessionRefused { reason } => return Err(reason.clone()),
            FromWorld::Ready => self.phase = Phase::Running,
            FromWorld::Frame(frame) => {
                self.orders.follow(frame).map_or(Ok(()), |has_succeeded| self.figure.command_ended(has_succeeded))?;
            }
            _ => {}
        }
        self.figure.observe(&report, &mut self.orders);
        Ok(())
    }

    fn act(&mut self, action: Action) {
        match (action, &self.phase) {
            (Action::Reset, _) => *self = Self::new(self.subject, self.resets + 1),
            (Action::Pause, Phase::Running) => self.phase = Phase::Paused,
            (Action::Pause, Phase::Paused) => self.phase = Phase::Running,
            (Action::Control(control), _) if self.is_ready() => self.figure.control(control, &mut self.orders),
            _ => {}
        }
    }

    /// Carries out what a step has ordered, or ends the run if the step has failed.
    fn go_on(&mut self, step: Result<(), String>, is_seen: bool) {
        if let Err(reason) = step.and_then(|()| self.send(is_seen)) {
            self.phase = Phase::Failed(reason);
            self.worker = None;
            self.is_ticking = false;
        }
    }

    /// Sends the orders, and starts or stops the clock.
    fn send(&mut self, is_seen: bool) -> Result<(), String> {
        let Some(worker) = &self.worker else { return Ok(()) };
        let should_tick = is_seen && self.phase == Phase::Running && !self.figure.is_at_rest();
        if std::mem::replace(&mut self.is_ticking, should_tick) != should_tick {
            worker.send(&ToWorld::Clock(if should_tick { ClockControl::Play } else { ClockControl::Pause }))?;
        }
        self.orders.messages.drain(..).try_for_each(|message| worker.send(&message))
    }

    fn view(&self) -> Vec<Node> {
        let (clock, status) = match &self.phase {
            Phase::Starting => ("starting", "This figure is starting a cluster of its own…".to_owned()),
            Phase::Failed(reason) => {
                ("stopped", format!("This figure has stopped: {reason}. Choose Reset to try again."))
            }
            Phase::Paused => ("paused", self.figure.status()),
            Phase::Running if self.figure.is_at_rest() => ("waiting for you", self.figure.status()),
            Phase::Running => (self.figure.speed().1, self.figure.status()),
        };
        let tool = |action, text| button("", action, text).with("aria-label", &format!("{text} the figure"));
        let bar = el("div", "x-bar")
            .kid(el("span", "").text(&format!("Live · {clock}")))
            .kid(tool(Action::Pause, if self.phase == Phase::Paused { "Resume" } else { "Pause" }))
            .kid(tool(Action::Reset, "Reset"));
        // A slider that was moved ignores its attribute, so a reset needs new elements.
        let controls = el("fieldset", "x-controls").key(self.resets + 1).kids(self.figure.controls());
        let controls = if self.is_ready() { controls } else { controls.with("disabled", "") };
        vec![bar, self.figure.drawing(), el("p", "x-status").with("role", "status").text(&status), controls]
    }
}
