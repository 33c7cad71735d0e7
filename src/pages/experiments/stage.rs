//! Runs a figure: its element, its worker and its clock. The cluster starts when the figure first comes into view.

use super::figure::{Figure, Orders};
use super::{autoscaler::Autoscaler, raft::Raft, rollout::Rollout};
use crate::base::paint::{self, Create, Painter, button, el};
use crate::base::{dom, inbox::Inbox, router::Router};
use crate::link::world_link::{Report, WorldWorker};
use lesson::Experiment;
use protocol::{ClockControl, FromWorld, Session, ToWorld};
use std::rc::Rc;
use wasm_bindgen::prelude::*;
use web_sys::{Element, Event, HtmlInputElement, KeyboardEvent};

/// Every reader begins with the same cluster.
const SEED: u64 = 1;
const PAUSE: &str = "pause";
const RESET: &str = "reset";

#[wasm_bindgen]
extern "C" {
    type IntersectionObserver;
    #[wasm_bindgen(constructor)]
    fn new(callback: &JsValue) -> IntersectionObserver;
    #[wasm_bindgen(method)]
    fn observe(this: &IntersectionObserver, target: &Element);

    type IntersectionObserverEntry;
    #[wasm_bindgen(method, getter, js_name = isIntersecting)]
    fn is_intersecting(this: &IntersectionObserverEntry) -> bool;
}

enum News {
    Worker(Report),
    Press(String),
    Slide(String, usize),
    InView(bool),
    /// The tab was hidden or shown.
    Tab,
}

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
}

/// Shows the experiment that `host` names, until it leaves the page.
pub async fn show(host: &Element, router: Router) -> Option<()> {
    let subject = Experiment::named(&host.get_attribute("data-experiment")?)?;
    let script = router.asset(&dom::meta("kubarium-worker")?);
    host.set_text_content(None);
    let root = el("div", "x-stage").add_to(host)?;
    let (inbox, painter) = (listen(&root), Painter::default());
    let (mut run, mut resets, mut is_in_view) = (Run::new(subject), 0, false);
    loop {
        painter.paint(&root, run.view(resets));
        let mut result = Ok(());
        match inbox.next().await.ok()? {
            News::Press(word) if word == RESET => (run, resets) = (Run::new(subject), resets + 1),
            News::Press(word) => run.press(&word),
            News::Slide(name, value) => run.control(&name, value),
            News::Worker(Report::Message(message)) => result = run.receive(&message),
            News::Worker(Report::Died(reason)) => result = Err(reason),
            News::InView(is) => is_in_view = is,
            News::Worker(_) | News::Tab => {}
        }
        let is_seen = is_in_view && !dom::document()?.hidden();
        if result.is_ok() && is_seen && run.phase == Phase::Starting && run.worker.is_none() {
            result = run.spawn(&script, inbox.clone());
        }
        if let Err(reason) = result.and_then(|()| run.send(is_seen)) {
            (run.phase, run.worker, run.is_ticking) = (Phase::Failed(reason), None, false);
        }
        dom::set_if_changed(&root, "data-clock", if run.is_ticking { "running" } else { "stopped" });
    }
}

fn listen(root: &Element) -> Rc<Inbox<News>> {
    let inbox = Inbox::new(root);
    let on = |target: &web_sys::EventTarget, name: &str, read: fn(Event) -> Option<News>| {
        // A listener outlives the figure, and must not keep its elements.
        let inbox = Rc::downgrade(&inbox);
        dom::listen(target, name, move |event| {
            inbox.upgrade().zip(read(event)).into_iter().for_each(|(inbox, news)| inbox.push(news));
        });
    };
    on(root, "click", |event| paint::pressed(event.target()).map(News::Press));
    on(root, "keydown", |event| {
        // Only the switches in a drawing are not buttons.
        let key = event.dyn_ref::<KeyboardEvent>()?.key();
        let target = event.target().filter(|target| target.has_type::<web_sys::SvgElement>());
        let word = paint::pressed(target).filter(|_| key == "Enter" || key == " ")?;
        event.prevent_default();
        Some(News::Press(word))
    });
    on(root, "input", |event| {
        let slider: HtmlInputElement = event.target()?.dyn_into().ok()?;
        Some(News::Slide(slider.get_attribute("name")?, slider.value().parse().ok()?))
    });
    dom::document().iter().for_each(|page| on(page, "visibilitychange", |_| Some(News::Tab)));
    let told = Rc::downgrade(&inbox);
    let callback = Closure::<dyn FnMut(js_sys::Array)>::new(move |entries: js_sys::Array| {
        let latest: IntersectionObserverEntry = entries.at(-1).unchecked_into();
        told.upgrade().iter().for_each(|inbox| inbox.push(News::InView(latest.is_intersecting())));
    });
    IntersectionObserver::new(&callback.into_js_value()).observe(root);
    inbox
}

impl Run {
    fn new(subject: Experiment) -> Self {
        let figure: Box<dyn Figure> = match subject {
            Experiment::Rollout => Box::new(Rollout::new()),
            Experiment::Raft => Box::new(Raft::default()),
            Experiment::Autoscaler => Box::new(Autoscaler::new()),
        };
        Self { subject, figure, orders: Orders::default(), phase: Phase::Starting, worker: None, is_ticking: false }
    }

    fn spawn(&mut self, script: &str, inbox: Rc<Inbox<News>>) -> Result<(), String> {
        let modules = if self.subject == Experiment::Raft { "etcd" } else { "kubernetes" };
        let worker = WorldWorker::spawn(script, modules, move |report| inbox.push(News::Worker(report)))?;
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

    fn press(&mut self, word: &str) {
        match (word.split_once(' '), &self.phase) {
            (Some((name, number)), _) => number.parse().into_iter().for_each(|number| self.control(name, number)),
            (None, Phase::Running) if word == PAUSE => self.phase = Phase::Paused,
            (None, Phase::Paused) if word == PAUSE => self.phase = Phase::Running,
            _ => {}
        }
    }

    fn control(&mut self, name: &str, value: usize) {
        if self.is_ready() {
            self.figure.control(name, value, &mut self.orders);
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

    fn view(&self, resets: u64) -> Vec<paint::Node> {
        let (clock, status) = match &self.phase {
            Phase::Starting => ("starting", "This figure is starting a cluster of its own…".to_owned()),
            Phase::Failed(reason) => {
                ("stopped", format!("This figure has stopped: {reason}. Choose Reset to try again."))
            }
            Phase::Paused => ("paused", self.figure.status()),
            Phase::Running if self.figure.is_at_rest() => ("waiting for you", self.figure.status()),
            Phase::Running => (self.figure.speed().1, self.figure.status()),
        };
        let tool = |word, text| button("", word, text).with("aria-label", &format!("{text} the figure"));
        let bar = el("div", "x-bar")
            .kid(el("span", "").text(&format!("Live · {clock}")))
            .kid(tool(PAUSE, if self.phase == Phase::Paused { "Resume" } else { "Pause" }))
            .kid(tool(RESET, "Reset"));
        // A slider that was moved ignores its attribute, so a reset needs new elements.
        let controls = el("fieldset", "x-controls").key(resets + 1).kids(self.figure.controls());
        let controls = if self.is_ready() { controls } else { controls.with("disabled", "") };
        vec![bar, self.figure.drawing(), el("p", "x-status").with("role", "status").text(&status), controls]
    }
}
