//! The page's connection to the world: [`page::cluster`] decides, and this module gives it a worker, timers and
//! signals. It also keeps what the world reports for the views.

mod effects;
mod events;
mod facets;
mod history;
mod inside;
mod listeners;
mod messages;
mod saving;
mod spare;
mod story;
mod terminals;
mod worker;

use crate::base::dom;
use crate::base::router::Router;
use crate::base::shown::{Selection, ShownEvent, ShownLink};
use crate::link::{
    session,
    store::{self, Web, locks::Lock},
};
pub use facets::*;
pub use history::History;
use inside::InsideSignals;
use leptos::{ev, prelude::*};
use listeners::Listeners;
use page::cluster::{Arrival, Cluster};
pub use page::cluster::{Known, Notice, Offer, Phase, Scene};
pub use page::shown::Narrator;
use protocol::{
    Candidate, ClockControl, Details, Fault, Flow, Frame, Input, MemberView, Nodes, Part, PromptView, TerminalId,
    ToWorld, Verdict, Waterfall,
};
use std::cell::RefCell;
pub use story::Playback;
pub use terminals::Terminals;
pub use worker::{Report, WorldWorker};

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
    Asked,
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

pub type Core = Cluster<'static, Web>;

struct Inner {
    core: &'static RefCell<Core>,
    worker: Option<WorldWorker>,
    /// The number of workers that have been started, and which of them `worker` is.
    workers: u32,
    employed: u32,
    /// The one that prepares the next chapter, with its number.
    spare: Option<(u32, WorldWorker)>,
    lock: Option<Lock>,
    /// When the time in [`Shared::clock`] last changed, in milliseconds of the page.
    clock_shown_at: f64,
    next_completion: u64,
}

/// Takes requests to the world; a handle that can be copied. A view gets the state that it shows from one of the
/// [`facets`].
#[derive(Clone, Copy)]
pub struct WorldLink(&'static Shared);

impl std::ops::Deref for WorldLink {
    type Target = Shared;

    fn deref(&self) -> &Shared {
        self.0
    }
}

/// The world as known to the page.
pub struct Shared {
    router: Router,
    pub(super) phase: RwSignal<Phase>,
    notice: RwSignal<Option<Notice>>,
    /// Why the last write to the store failed.
    unsaved: RwSignal<Option<String>>,
    /// The message and the place of the latest panic of a worker.
    last_panic: RwSignal<Option<String>>,
    /// Whether another tab writes the session.
    pub(super) is_elsewhere: RwSignal<bool>,
    /// Incremented when a session has been read from the store.
    restored: RwSignal<u32>,
    /// The ID of the open cluster in the store.
    cluster_id: RwSignal<String>,
    pub(super) clock: RwSignal<Clock>,
    members: RwSignal<Vec<MemberView>>,
    kubernetes: RwSignal<Known>,
    /// Components that are highlighted by the span under the pointer.
    highlighted: RwSignal<Vec<Part>>,
    /// What the page shows. Every facet has it.
    pub shown: &'static ShownLink,
    /// The steady traffic to Services.
    flows: RwSignal<Vec<Flow>>,
    details: RwSignal<Option<Details>>,
    /// The prompt of the visible terminal.
    prompt: RwSignal<Option<PromptView>>,
    terminals: Terminals,
    followed: RwSignal<Followed>,
    completion: RwSignal<Option<Completion>>,
    /// The number of scripts and lines that wait for the prompt, and those that you have typed.
    queued: RwSignal<usize>,
    typed_ahead: RwSignal<Vec<String>>,
    /// Changes with each input whose answer you wait for; `None` while the page enters commands by itself.
    awaited_input: RwSignal<Option<u32>>,
    /// Grows whenever the console has to hide its output so far.
    clears: RwSignal<u32>,
    /// Describes what else they wait for; empty if there is nothing.
    waits: RwSignal<String>,
    inside: InsideSignals,
    playback: Playback,
    history: history::History,
    /// The name of the lab to which this world belongs; `None` in the learner's own cluster.
    lab: RwSignal<Option<String>>,
    /// What the console calls the cluster.
    name: RwSignal<String>,
    /// Whether the cluster is the one that the page is about.
    has_prompt: RwSignal<bool>,
    /// Whether the page has said which cluster it needs.
    is_decided: RwSignal<bool>,
    /// The last verdict, even if the learner did not request it.
    last_verdict: RwSignal<Option<Verdict>>,
    /// Whether the world waits for the code of a program to load.
    fetching: RwSignal<bool>,
    /// Whether the worker stands still, because it has called code that has not arrived.
    is_blocked: RwSignal<bool>,
    /// Whether the worker has the code for the first commands.
    can_answer: RwSignal<bool>,
    /// Whether a worker has had the code for the stories and the next commands, so that the page may use the line.
    has_common_code: RwSignal<bool>,
    /// Text to insert into the console's input line.
    draft: RwSignal<Option<String>>,
    /// Whether that text arrives selected, so that typing replaces it.
    selects_draft: RwSignal<bool>,
    /// News that the tab Files has not taken yet.
    file_news: RwSignal<Vec<protocol::objects::Packed<protocol::files::FileNews>>>,
    /// Tips and explanations that the console has not taken yet.
    help: RwSignal<Vec<protocol::objects::Packed<protocol::help::Answer>>>,
    frame_listeners: Listeners<Frame>,
    help_listeners: Listeners<protocol::objects::Packed<protocol::help::Answer>>,
    reset_listeners: Listeners<()>,
    inner: StoredValue<Inner, LocalStorage>,
}

impl WorldLink {
    /// Opens the cluster of the first page. [`Self::wake`] starts the worker.
    pub fn new(router: Router, shown: &'static ShownLink, arrival: Arrival) -> Self {
        // The core and the signals last as long as the page.
        let core = Box::leak(Box::new(RefCell::new(Core::new(store::get(), arrival))));
        let shared = Shared {
            router,
            phase: RwSignal::new(Phase::Waiting),
            notice: RwSignal::default(),
            unsaved: RwSignal::default(),
            last_panic: RwSignal::default(),
            is_elsewhere: RwSignal::default(),
            restored: RwSignal::default(),
            cluster_id: RwSignal::default(),
            clock: RwSignal::new(Clock { now: 0, playing: true, speed: 1000 }),
            members: RwSignal::new(Vec::new()),
            kubernetes: RwSignal::default(),
            highlighted: RwSignal::new(Vec::new()),
            shown,
            flows: RwSignal::default(),
            details: RwSignal::new(None),
            prompt: RwSignal::new(None),
            terminals: Terminals::new(),
            followed: RwSignal::new(Followed::Nothing),
            completion: RwSignal::new(None),
            queued: RwSignal::new(0),
            typed_ahead: RwSignal::default(),
            clears: RwSignal::default(),
            awaited_input: RwSignal::default(),
            waits: RwSignal::default(),
            inside: InsideSignals::new(),
            playback: Playback::new(),
            history: history::History::default(),
            lab: RwSignal::default(),
            name: RwSignal::default(),
            has_prompt: RwSignal::default(),
            is_decided: RwSignal::default(),
            last_verdict: RwSignal::default(),
            fetching: RwSignal::new(false),
            is_blocked: RwSignal::new(false),
            can_answer: RwSignal::new(false),
            has_common_code: RwSignal::new(false),
            draft: RwSignal::new(None),
            selects_draft: RwSignal::new(false),
            file_news: RwSignal::default(),
            help: RwSignal::default(),
            frame_listeners: Listeners::new(),
            help_listeners: Listeners::new(),
            reset_listeners: Listeners::new(),
            inner: StoredValue::new_local(Inner {
                core,
                worker: None,
                workers: 0,
                employed: 0,
                spare: None,
                lock: None,
                clock_shown_at: 0.0,
                next_completion: 0,
            }),
        };
        let world = Self(Box::leak(Box::new(shared)));
        world.follow_core();
        store::guard(move || {
            world.core().post();
            world.act(Core::store_soon);
        });
        Effect::new(move |_| {
            router.route.track();
            world.follow_route();
        });
        dom::listen(window(), ev::focus, move |_| world.act(Core::take_over_if_free));
        Effect::new(move |_| {
            world.inside.is_page_hidden.track();
            untrack(|| world.tell_visibility());
        });
        Effect::new(move |_| world.send(&ToWorld::Subscribe(world.inside.subscription.get())));
        // The frames contain the facts for the component with an open panel.
        Effect::new(move |_| {
            let selected = world.shown.part.get();
            world.details.set(None);
            world.inside.objects_query.update(|query| query.selected = selected.as_ref().and_then(Part::subject));
            world.send(&ToWorld::Inspect(selected));
        });
        world
    }

    /// Calls a function for every frame, until the current owner is cleaned up.
    pub fn on_frame(self, listener: impl Fn(&Frame) + 'static) {
        self.frame_listeners.add(listener);
    }

    /// The same for every tip or explanation that the console gets.
    pub fn on_help(self, listener: impl Fn(&protocol::objects::Packed<protocol::help::Answer>) + 'static) {
        self.help_listeners.add(listener);
    }

    /// Calls a function when a new world begins and the output of the old one is outdated, until the current owner is
    /// cleaned up.
    pub fn on_reset(self, listener: impl Fn() + 'static) {
        self.reset_listeners.add(move |()| listener());
    }

    fn tell_visibility(self) {
        self.send(&ToWorld::Hidden(document().hidden()));
    }

    /// Checks whether the lab's goal is reached.
    pub fn check(self, script: String) {
        self.act(|core| core.check(script));
    }

    /// The same for a story, which waits until there is a verdict.
    pub fn check_for_story(self, script: String) {
        self.last_verdict.set(None);
        self.check(script);
    }

    /// The same, after a look for what you have removed, which [`Self::lab_removal`] then has.
    pub fn check_lab(self, script: String, model: lesson::judge::Model) {
        self.act(|core| core.check_lab(script, model));
    }

    /// Whether the cluster waits for code to load. Reactive.
    pub fn is_loading_code(self) -> bool {
        self.fetching.get() || self.is_blocked.get()
    }

    pub fn lab_removal(self) -> Option<page::cluster::Removal> {
        self.core().lab_removal()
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
        session::members_at_first(self.core().session())
    }

    /// Sends a message, through the core if it concerns the time that the page shows. Does nothing without a worker.
    pub fn send(self, message: &ToWorld) {
        if message.ends_look() || matches!(message, ToWorld::Input(_) | ToWorld::Timeline(_)) {
            self.act(|core| core.request(message.clone()));
        } else {
            self.post(message);
        }
    }

    /// Lets the worker fetch the code of the stories and the next commands, but no more.
    pub fn prefetch_common(self) {
        self.inner.with_value(|inner| inner.worker.iter().for_each(WorldWorker::prefetch_common));
    }

    /// Lets the worker fetch the code that the first commands do not need.
    pub fn prefetch(self) {
        self.inner.with_value(|inner| inner.worker.iter().for_each(WorldWorker::prefetch));
    }

    /// The terminal that receives input.
    fn terminal(self) -> TerminalId {
        self.terminals.active.get_untracked()
    }

    /// Ctrl-D on an empty line.
    pub fn end_of_input(self) {
        self.send(&ToWorld::Input(Input::EndOfInput { terminal: self.terminal() }));
    }

    pub fn fault(self, component: &Part, fault: Fault) {
        self.send(&ToWorld::Input(Input::Fault { component: component.to_string(), fault }));
    }

    /// Whether the node of the console has no power. Reactive.
    pub fn is_console_off(self) -> bool {
        self.nodes().is_some_and(|nodes| self.kubernetes.with(|known| known.unpowered.contains(&nodes.name(0))))
    }

    /// Drops or delays a message in flight.
    pub fn affect_message(self, input: Input) {
        self.send(&ToWorld::Input(input));
    }

    pub fn clock(self, control: ClockControl) {
        self.send(&ToWorld::Clock(control));
    }

    /// Requests the causal tree of a finished command.
    pub fn follow(self, id: u64) {
        self.followed.set(Followed::Asked);
        self.shown.send(ShownEvent::Selected(Selection::Messages));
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
}
