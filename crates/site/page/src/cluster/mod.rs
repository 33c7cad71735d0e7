//! The open cluster: which one it is, what reaches it, and how it is saved, recovered and handed over.
//!
//! Each event is a method of [`Cluster`], and not a variant of one enum, so that the site can load the code for the
//! worker's messages and for the database later. After an event, draw the state, and carry out
//! [the effects](Cluster::next_effect) in order.

mod attempt;
mod branch;
mod carried;
mod chapter;
mod consequences;
mod disks;
mod fitting;
mod handover;
mod input;
mod keeper;
mod kubernetes;
mod messages;
mod navigation;
mod need;
mod note;
mod original;
mod overwritten;
mod own_files;
mod queue;
mod recovery;
mod rehearsal;
mod review;
pub mod saving;
mod shells;
mod state;
mod story;
mod terminals;
mod undo;
pub mod wording;
mod worker;

pub use chapter::{Book, Spare};
pub(crate) use handover::is_automatic;
pub use kubernetes::{Known, Scene, diagram_query};
pub use need::Need;
pub use note::NoteCluster;
pub use recovery::InterruptWatch;
pub use review::Removal;
pub use state::{Claim, Module, Notice, Offer, Phase, Stage, State};
pub use terminals::Terminals;
pub use undo::Deed;

use crate::console::screen::Screen;
use crate::route::Route;
use crate::session::Record;
use crate::store::{Browser, Draft, Entry, Store, heads};
use keeper::Keeper;
use protocol::files::OwnFiles;
use protocol::{Input, Session, Setup, TerminalId, ToWorld};
use std::collections::VecDeque;

/// What the page has to do for a [`Cluster`].
#[derive(Debug)]
pub enum Effect {
    /// End the worker, if there is one, and start one with this module.
    SpawnWorker(Module),
    EndWorker,
    Send(Box<ToWorld>),
    /// Like sending [`ToWorld::Start`], to a worker whose world already stands at the end of the session.
    Resume(Box<Session>),
    Spare(Spare),
    /// The worker has got its session: tell it what the views show.
    Subscribe,
    /// Another world begins, so what the views have of the old one is outdated.
    ResetViews,
    ClosePanel,
    /// Stop following a command, if the page does.
    EndFollow,
    /// Start the task that is described in [`saving`].
    StartSaving,
    /// Call [`Cluster::interrupt_timed_out`] after [`InterruptWatch::TIMEOUT_MS`].
    WatchInterrupt(InterruptWatch),
    /// Go to a page, with this text after the `#` of its address.
    Navigate(Route, String),
    /// Write to the browser's console why an answer was accepted without a whole review.
    ReportReview(protocol::comparison::Failure),
}

/// How a page was loaded.
pub struct Arrival {
    pub route: Route,
    /// What its prerendered text needs, if the route does not decide that.
    pub need: Option<Need>,
    /// The world to start if neither the page nor the store names one.
    pub fallback: Setup,
    /// The author of an embedded page chooses its cluster, so its pages never change it.
    pub is_embedded: bool,
}

/// The cluster that a tab has open.
pub struct Cluster<'store, B> {
    store: &'store Store<B>,
    state: State,
    effects: VecDeque<Effect>,
    keeper: Keeper,
    /// The session that this page has put aside last.
    aside: Option<Draft>,
    page: navigation::Page,
    worker: worker::Worker,
    chapters: chapter::Chapters,
    /// What lasts only as long as one world.
    run: Run,
    /// The number of worlds that have begun on this page.
    runs: u64,
    /// The id of the only check whose verdict still counts.
    latest_check: u64,
    queue: VecDeque<queue::Queued>,
    /// Whether typed lines wait, because the page is doing earlier steps.
    holds_lines: bool,
    held: Vec<handover::Held>,
    parked: Vec<navigation::Parked>,
    transfer: Option<own_files::Transfer>,
    saving: saving::Saving,
    recovery: Option<recovery::Recovery>,
    disk_handler: Option<disks::Handler<Self>>,
}

#[derive(Default)]
struct Run {
    /// Inputs that the worker has not confirmed yet.
    unconfirmed: VecDeque<Input>,
    /// Those of them with which the page does a step or tells a story.
    moves: Vec<Input>,
    /// The number of inputs that it has confirmed.
    confirmed: u64,
    /// How far the world or its replay has come, in microseconds of world time.
    now: u64,
    clock: input::ClockMode,
    /// The world time at which a person would have typed the next line of the queue.
    typed_until: u64,
    /// The input with the block of a note that has run last.
    latest_block: Option<Input>,
    /// What is known of a Kubernetes cluster until it is set up.
    starting: Option<Known>,
    captures: disks::Captures,
    /// The way to the beginning of its chapter, until it is there.
    rehearsal: Option<rehearsal::Rehearsal>,
    fitting: Option<fitting::Fitting>,
    /// What the earlier chapters have of the carried file; `None` unless the store has been asked.
    offer: Option<carried::Offer>,
    story: story::Story,
    /// The latest lines that have effects.
    changes: Vec<undo::Change>,
    sales: protocol::objects::Packed<protocol::sales::Sales>,
    reviews: review::Reviews,
    /// Your files as they were before the page's latest command.
    guarded: OwnFiles,
    /// How each terminal's screen is used.
    screens: Vec<(TerminalId, Screen)>,
}

impl<'store, B: Browser> Cluster<'store, B> {
    /// Chooses the cluster for the first page. No worker starts before [`Self::wake`].
    pub fn new(store: &'store Store<B>, arrival: Arrival) -> Self {
        let damaged = heads::move_in(store);
        let page = navigation::Page::new(arrival);

        let mut cluster = Self {
            store,
            state: State::default(),
            effects: VecDeque::new(),
            keeper: page.restore(store),
            aside: None,
            page,
            worker: worker::Worker::Absent,
            chapters: chapter::Chapters::default(),
            run: Run::default(),
            runs: 0,
            latest_check: 0,
            queue: VecDeque::new(),
            holds_lines: false,
            held: Vec::new(),
            parked: Vec::new(),
            transfer: None,
            saving: saving::Saving::default(),
            recovery: None,
            disk_handler: None,
        };
        cluster.meet_need();

        cluster.state.notice = damaged.map(wording::damaged);
        cluster.point_to_earlier_cluster();
        cluster.store_soon();
        cluster
    }

    /// Takes the oldest effect that is not carried out yet.
    pub fn next_effect(&mut self) -> Option<Effect> {
        self.effects.pop_front()
    }

    pub fn state(&self) -> &State {
        &self.state
    }

    /// Shows a notice in place of the current one, or dismisses that.
    pub fn notify(&mut self, notice: Option<Notice>) {
        if notice.is_none() {
            self.dismiss_caveat();
        }
        self.state.notice = notice;
    }

    /// The session as it is being recorded.
    pub fn record(&self) -> &Record {
        &self.keeper.record
    }

    pub fn session(&self) -> &Session {
        self.keeper.record.session()
    }

    /// The session's place in the store.
    pub fn entry(&self) -> &Entry {
        &self.keeper.entry
    }

    /// What the console calls the cluster.
    pub fn name(&self) -> String {
        wording::cluster_name(self.entry(), self.lab())
    }

    /// The name of the lab, incident or exam task to which the cluster belongs; `None` in the learner's own, and in
    /// that of a note.
    pub fn lab(&self) -> Option<&str> {
        self.keeper.lab()
    }

    /// The world that the learner has chosen, or that of the lab if it has nodes.
    pub fn setup(&self) -> Setup {
        self.keeper.setup()
    }

    /// Whether the session has any inputs besides traffic and `~/earlier`.
    pub fn is_touched(&self) -> bool {
        self.keeper.is_touched()
    }

    /// The lines typed at a terminal since it was last opened, oldest first.
    pub fn past_lines(&self, terminal: TerminalId) -> Vec<String> {
        self.keeper.lines(terminal)
    }

    fn emit(&mut self, effect: Effect) {
        self.effects.push_back(effect);
    }
}
