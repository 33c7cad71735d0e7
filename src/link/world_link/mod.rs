//! The page's connection to the world: its known state, and requests to it.

mod branch;
mod handover;
mod history;
mod inside;
mod keeper;
mod kubernetes;
mod messages;
mod queue;
mod recovery;
mod saving;
mod story;
mod terminals;
mod time;
mod worker;

use crate::base::{
    dom,
    reactive::{Effect, RwSignal},
    router::Router,
};
use crate::link::{
    session,
    store::{self, Draft, heads},
};
use handover::Held;
use inside::InsideSignals;
use keeper::Keeper;
pub use kubernetes::Known;
use leptos::prelude::*;
pub use page::cluster::{CheckState, Phase, Stage};
use protocol::{
    Candidate, ClockControl, CommandView, Details, Fault, Flow, Frame, Input, MemberView, Nodes, Part, PromptView,
    Setup, TerminalId, ToWorld, Verdict, Waterfall,
};
use recovery::{Failure, Recovery, is_panic};
use saving::Saving;
use std::collections::VecDeque;
use std::rc::Rc;
use story::Playback;
pub use story::{REPLAY_PARAMETER, Scene, Shot};
use terminals::Terminals;
pub use time::{clock_text, duration, seconds_text};
pub use worker::{Report, WorldWorker};

/// A notice about the session, shown until it is dismissed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Notice {
    pub text: String,
    pub offer: Option<Offer>,
}

/// A session that a notice offers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Offer {
    /// The one that was put aside, to download or to bring back.
    Aside,
    /// One that cannot be opened, to download.
    File(std::sync::Arc<str>),
}

/// The world time, and the state of the clock.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Clock {
    pub now: u64,
    pub playing: bool,
    pub speed: u32,
}

/// The command whose causal tree is shown.
#[derive(Clone, Debug, PartialEq)]
pub enum Followed {
    Nothing,
    Asked(CommandView),
    Found(Waterfall),
    /// The trace no longer contains the command.
    Forgotten,
}

/// The response to a completion request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Completion {
    pub id: u64,
    pub start: usize,
    pub candidates: Vec<Candidate>,
}

type FrameListener = Rc<dyn Fn(&Frame)>;
type ResetListener = Rc<dyn Fn()>;

struct Inner {
    worker: Option<WorldWorker>,
    keeper: Keeper,
    /// The world to start if no session is stored.
    first: Setup,
    saving: Saving,
    held: Vec<Held>,
    /// The session that this page has put aside last.
    aside: Option<Draft>,
    /// Whether the worker has loaded before the store has answered.
    waits_for_session: bool,
    on_frame: Vec<FrameListener>,
    on_reset: Vec<ResetListener>,
    queue: VecDeque<String>,
    /// Inputs that the worker has not confirmed yet.
    sent: VecDeque<Input>,
    /// The progress of the replay in microseconds of world time.
    replayed: u64,
    /// The recovery after a panic of the simulation.
    recovery: Option<Recovery>,
    /// Whether the cluster is set up, or old enough to be considered so.
    is_settled: bool,
    /// When the time in [`WorldLink::clock`] last changed, in milliseconds of the page.
    clock_shown_at: f64,
    next_completion: u64,
    next_check: u64,
    /// The number of sessions started on this page.
    begun: u64,
    /// The number of inputs that the worker has confirmed.
    heard: u64,
}

/// The world as known to the page; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct WorldLink {
    router: Router,
    pub phase: RwSignal<Phase>,
    pub notice: RwSignal<Option<Notice>>,
    /// Why the last write to the store failed.
    pub unsaved: RwSignal<Option<String>>,
    /// Whether another tab writes the session.
    pub is_elsewhere: RwSignal<bool>,
    /// Incremented when a session has been read from the store.
    pub restored: RwSignal<u32>,
    pub clock: RwSignal<Clock>,
    pub members: RwSignal<Vec<MemberView>>,
    pub kubernetes: RwSignal<Known>,
    /// The component with an open panel.
    pub selected: RwSignal<Option<Part>>,
    /// Components that are highlighted by a note or by the span under the pointer.
    pub highlighted: RwSignal<Vec<Part>>,
    /// The steady traffic to Services.
    pub flows: RwSignal<Vec<Flow>>,
    pub details: RwSignal<Option<Details>>,
    /// The prompt of the visible terminal.
    pub prompt: RwSignal<Option<PromptView>>,
    pub terminals: Terminals,
    pub followed: RwSignal<Followed>,
    pub completion: RwSignal<Option<Completion>>,
    /// The number of scripts from notes that wait for the prompt.
    pub queued: RwSignal<usize>,
    /// Describes what else they wait for; empty if there is nothing.
    pub waits: RwSignal<String>,
    pub inside: InsideSignals,
    pub playback: Playback,
    pub history: history::History,
    /// The name of the lab to which this world belongs; `None` in the learner's own cluster.
    pub lab: RwSignal<Option<String>>,
    pub verdict: RwSignal<CheckState>,
    /// The last verdict, even if the learner did not request it.
    pub last_verdict: RwSignal<Option<Verdict>>,
    /// Whether the world waits for the code of a program to load.
    pub fetching: RwSignal<bool>,
    /// Whether the worker has the code for the first commands.
    pub can_answer: RwSignal<bool>,
    /// Text to insert into the console's input line.
    pub draft: RwSignal<Option<String>>,
    /// News that the tab Files has not taken yet.
    pub file_news: RwSignal<Vec<protocol::objects::Packed<protocol::files::FileNews>>>,
    /// Tips and explanations that the console has not taken yet.
    pub help: RwSignal<Vec<protocol::objects::Packed<protocol::help::Answer>>>,
    inner: StoredValue<Inner, LocalStorage>,
}

impl WorldLink {
    /// Restores the stored session, or starts one with the world `first`. [`Self::load`] starts the worker.
    pub fn new(router: Router, first: Setup) -> Self {
        let notice = heads::move_in(store::get()).map(|damaged| Notice {
            text: format!("The stored session could not be read: {}. It is kept in Your clusters.", damaged.reason),
            offer: Some(Offer::File(damaged.text)),
        });
        let keeper = Keeper::of_head(heads::CURRENT, first);
        let lab = keeper.lab();
        let world = Self {
            router,
            phase: RwSignal::new(Phase::Waiting),
            notice: RwSignal::new(notice),
            unsaved: RwSignal::default(),
            is_elsewhere: RwSignal::default(),
            restored: RwSignal::default(),
            clock: RwSignal::new(Clock { now: 0, playing: true, speed: 1000 }),
            members: RwSignal::new(Vec::new()),
            kubernetes: RwSignal::default(),
            selected: RwSignal::new(None),
            highlighted: RwSignal::new(Vec::new()),
            flows: RwSignal::default(),
            details: RwSignal::new(None),
            prompt: RwSignal::new(None),
            terminals: Terminals::new(),
            followed: RwSignal::new(Followed::Nothing),
            completion: RwSignal::new(None),
            queued: RwSignal::new(0),
            waits: RwSignal::default(),
            inside: InsideSignals::new(),
            playback: Playback::new(),
            history: history::History::default(),
            lab: RwSignal::new(lab),
            verdict: RwSignal::new(CheckState::Nothing),
            last_verdict: RwSignal::default(),
            fetching: RwSignal::new(false),
            can_answer: RwSignal::new(false),
            draft: RwSignal::new(None),
            file_news: RwSignal::default(),
            help: RwSignal::default(),
            inner: StoredValue::new_local(Inner {
                worker: None,
                keeper,
                first,
                saving: Saving::default(),
                held: Vec::new(),
                aside: None,
                waits_for_session: false,
                on_frame: Vec::new(),
                on_reset: Vec::new(),
                queue: VecDeque::new(),
                sent: VecDeque::new(),
                replayed: 0,
                recovery: None,
                is_settled: false,
                clock_shown_at: 0.0,
                next_completion: 0,
                next_check: 0,
                begun: 0,
                heard: 0,
            }),
        };
        world.restore();
        if let Some(window) = dom::window() {
            dom::listen(&window, "focus", move |_: web_sys::Event| world.take_over_if_free());
        }
        if let Some(page) = dom::document() {
            dom::listen(&page, "visibilitychange", move |_: web_sys::Event| world.tell_visibility());
        }
        Effect::new(move |_| world.send(&ToWorld::Subscribe(world.inside.subscription.get())));
        // The frames contain the facts for the component with an open panel.
        Effect::new(move |_| {
            let selected = world.selected.get();
            world.details.set(None);
            world.inside.objects_query.update(|query| query.selected = selected.as_ref().and_then(Part::subject));
            world.send(&ToWorld::Inspect(selected));
        });
        world
    }

    /// Calls a function for every frame, for code that draws without the reactive system.
    pub fn on_frame(self, listener: impl Fn(&Frame) + 'static) {
        self.inner.update_value(|inner| inner.on_frame.push(Rc::new(listener)));
    }

    /// Calls a function when a new world begins and the output of the old one is outdated.
    pub fn on_reset(self, listener: impl Fn() + 'static) {
        self.inner.update_value(|inner| inner.on_reset.push(Rc::new(listener)));
    }

    /// Starts the worker with the current session.
    pub fn load(self) {
        self.forget_world();
        self.can_answer.set(false);
        self.history.can_serve.set(false);
        messages::preload();
        let script = self.router.asset(&dom::meta("kubarium-worker").unwrap_or_default());
        let spawned = WorldWorker::spawn(&script, self.modules(), move |report| self.handle_report(report));
        match spawned {
            Ok(worker) => self.inner.update_value(|inner| {
                if store::is_lasting() {
                    worker.allow_checkpoints();
                }
                // Dropping the old worker ends it.
                inner.worker = Some(worker);
            }),
            Err(reason) => self.fail(reason),
        }
    }

    /// Resets the state shown for the old world.
    fn forget_world(self) {
        self.phase.set(Phase::Loading);
        self.members.set(Vec::new());
        // The time of the old world does not apply to the new one.
        self.clock.update(|clock| clock.now = 0);
        self.kubernetes.set(Known::default());
        self.flows.set(Vec::new());
        self.prompt.set(None);
        self.fetching.set(false);
        self.terminals.forget();
        self.followed.set(Followed::Nothing);
        self.verdict.set(CheckState::Nothing);
        self.last_verdict.set(None);
        self.inside.forget();
        self.file_news.update(Vec::clear);
        self.help.update(Vec::clear);
        self.playback.forget();
        self.history.forget();
        self.inner.update_value(|inner| {
            inner.begun += 1;
            inner.waits_for_session = false;
            // A pending verdict is about the old world.
            inner.next_check += 1;
            inner.sent.clear();
            inner.replayed = 0;
        });
        let lab = self.inner.with_value(|inner| inner.keeper.lab());
        if self.lab.get_untracked() != lab {
            self.lab.set(lab);
        }
        let listeners = self.inner.with_value(|inner| inner.on_reset.clone());
        listeners.iter().for_each(|listener| listener());
        self.forget_queued();
    }

    /// The cluster module that the session's world needs.
    fn modules(self) -> &'static str {
        if self.has_kubernetes() { "kubernetes" } else { "etcd" }
    }

    /// Continues with the current session, in the existing worker if possible.
    fn begin(self) {
        let modules = self.modules();
        if self.inner.with_value(|inner| inner.worker.as_ref().is_none_or(|worker| worker.modules != modules)) {
            return self.load();
        }
        self.forget_world();
        self.start_session();
    }

    fn tell_visibility(self) {
        self.send(&ToWorld::Hidden(dom::document().is_some_and(|page| page.hidden())));
    }

    /// Whether the current world has any inputs besides traffic.
    pub fn is_touched(self) -> bool {
        self.inner.with_value(|inner| inner.keeper.is_touched())
    }

    /// Checks whether the lab's goal is reached. `aloud` shows the result to the learner.
    pub fn check(self, script: String, aloud: bool) {
        if aloud {
            self.verdict.set(CheckState::Asked);
        } else if self.verdict.with_untracked(|judged| *judged == CheckState::Asked) {
            return;
        }
        let id = self
            .inner
            .try_update_value(|inner| {
                inner.next_check += 1;
                inner.next_check
            })
            .unwrap_or(0);
        self.send(&ToWorld::Check { id, script });
    }

    /// The world that the learner has chosen.
    pub fn setup(self) -> Setup {
        self.inner.with_value(|inner| inner.keeper.setup())
    }

    /// Whether the current world has Kubernetes.
    pub fn has_kubernetes(self) -> bool {
        self.nodes().is_some()
    }

    /// The nodes of the current world, if it has any.
    pub fn nodes(self) -> Option<Nodes> {
        self.setup().nodes()
    }

    /// Whether no member was ever started in this world. Reactive.
    pub fn has_no_members(self) -> bool {
        self.phase.get() == Phase::Ready && self.members.with(Vec::is_empty) && self.members_at_first() == 0
    }

    /// The initial number of members in the world.
    pub fn members_at_first(self) -> u8 {
        self.inner.with_value(|inner| session::members_at_first(inner.keeper.record.session()))
    }

    /// Sends a message. Does nothing while there is no worker.
    pub fn send(self, message: &ToWorld) {
        if message.ends_look() && self.history.looked_at.get_untracked().is_some() {
            self.history.looked_at.set(None);
        }
        if let ToWorld::Input(input) = message {
            if !handover::is_automatic(input) && self.hold(&|| Held::Input(input.clone())) {
                return;
            }
            self.inner.update_value(|inner| inner.sent.extend(inner.worker.is_some().then(|| input.clone())));
        }
        let sent = self.inner.with_value(|inner| inner.worker.as_ref().map(|worker| worker.send(message)));
        if let Some(Err(reason)) = sent {
            self.fail(reason);
        }
    }

    /// Lets the worker fetch the code that the first commands do not need.
    pub fn prefetch(self) {
        self.inner.with_value(|inner| inner.worker.iter().for_each(WorldWorker::prefetch));
    }

    /// The terminal that receives input.
    fn terminal(self) -> TerminalId {
        self.terminals.active.get_untracked()
    }

    /// Submits one or several lines to the terminal.
    pub fn submit(self, text: String) {
        self.send(&ToWorld::Input(Input::Submit { terminal: self.terminal(), text }));
    }

    /// Ctrl-D on an empty line.
    pub fn end_of_input(self) {
        self.send(&ToWorld::Input(Input::EndOfInput { terminal: self.terminal() }));
    }

    pub fn fault(self, component: &Part, fault: Fault) {
        self.send(&ToWorld::Input(Input::Fault { component: component.to_string(), fault }));
    }

    /// Drops or delays a message in flight.
    pub fn affect_message(self, input: Input) {
        self.send(&ToWorld::Input(input));
    }

    pub fn clock(self, control: ClockControl) {
        self.send(&ToWorld::Clock(control));
    }

    /// Requests the causal tree of a finished command.
    pub fn follow(self, command: CommandView) {
        let id = command.id;
        self.followed.set(Followed::Asked(command));
        self.send(&ToWorld::Follow(id));
    }

    /// Requests completions at `cursor`, a byte offset into `line`. Returns the id that the response will have.
    pub fn complete(self, line: String, cursor: usize) -> u64 {
        let id = self
            .inner
            .try_update_value(|inner| {
                inner.next_completion += 1;
                inner.next_completion
            })
            .unwrap_or(0);
        let cursor = u32::try_from(cursor).unwrap_or(u32::MAX);
        self.send(&ToWorld::Complete { id, terminal: self.terminal(), line, cursor });
        id
    }

    /// The lines typed at a terminal in this session so far, oldest first.
    pub fn past_lines(self, terminal: TerminalId) -> Vec<String> {
        self.inner.with_value(|inner| inner.keeper.lines(terminal))
    }

    fn fail(self, reason: String) {
        self.inner.update_value(|inner| inner.worker = None);
        let reason = reason.trim_start_matches("Uncaught ").trim_end_matches('.').to_owned();
        self.phase.update(|phase| {
            let during = match phase {
                Phase::Ready => Stage::Running,
                Phase::Replaying(_) => Stage::Replaying,
                _ => Stage::Loading,
            };
            *phase = Phase::Failed { reason, during };
        });
    }

    fn handle_report(self, report: Report) {
        match report {
            Report::Message(bytes) => self.receive(bytes),
            Report::CanServe => self.history.can_serve.set(true),
            Report::CanAnswer => self.can_answer.set(true),
            Report::Died(reason) if is_panic(&reason) && self.recover(Failure::of(&reason)) => {}
            Report::Died(reason) => self.fail(reason),
        }
    }
}
