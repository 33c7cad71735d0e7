//! The cluster's internals as known to the page; updated while a view shows them.

use super::WorldLink;
use leptos::prelude::*;
use leptos_use_document_visibility::use_document_visibility;
use protocol::decisions::{Report, Target};
use protocol::objects::{ObjectsQuery, ObjectsView, Packed};
use protocol::restore::RestoreChain;
use protocol::store::DirectCall;
use protocol::writes::Decoded;
use protocol::{Debrief, Inside, KeysQuery, KeysView, RaftView, Story, Subscription, ToWorld, WatchView, Why};
use web_sys::VisibilityState;

/// The signals for the views of the internals; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct InsideSignals {
    /// The current subscription.
    pub subscription: RwSignal<Subscription>,
    /// Whether the browser shows something else, so that the views need not draw.
    pub is_page_hidden: Signal<bool>,
    pub raft: RwSignal<RaftView>,
    pub keys: RwSignal<Packed<KeysView>>,
    /// What the picture of the store asks for.
    pub keys_query: RwSignal<KeysQuery>,
    /// The story of a followed command, as it has gone on since.
    pub continued: RwSignal<Packed<Option<Story>>>,
    /// The latest object that the world has written as YAML.
    pub decoded: RwSignal<Option<Packed<Decoded>>>,
    /// Your latest command that has called anything, if that was etcd.
    pub direct_call: RwSignal<Option<DirectCall>>,
    /// The insides on the page, once for each view that shows one; `None` until the first opens.
    pub targets: RwSignal<Option<Packed<Vec<Target>>>>,
    pub decisions: RwSignal<Option<Packed<Vec<Report>>>>,
    /// The latest report for the drawing of a mechanism.
    pub mechanism: RwSignal<Packed<protocol::mechanisms::Report>>,
    pub objects: RwSignal<Packed<ObjectsView>>,
    /// What the tab Objects and the live figures ask for.
    pub objects_query: RwSignal<ObjectsQuery>,
    /// The number of live figures on the page.
    pub figures: RwSignal<usize>,
    /// The latest chain of causes.
    pub why: RwSignal<Option<Why>>,
    /// The latest account of a lab.
    pub debrief: RwSignal<Option<Debrief>>,
    pub watches: RwSignal<Vec<WatchView>>,
    pub restores: RwSignal<Packed<Vec<RestoreChain>>>,
    /// The result of the last input that affected a message; empty if there was none.
    pub outcome: RwSignal<String>,
}

impl InsideSignals {
    pub fn new() -> Self {
        let visibility = use_document_visibility();
        Self {
            is_page_hidden: Signal::derive(move || visibility.get() == VisibilityState::Hidden),
            subscription: RwSignal::default(),
            raft: RwSignal::default(),
            keys: RwSignal::default(),
            keys_query: RwSignal::default(),
            continued: RwSignal::default(),
            decoded: RwSignal::default(),
            direct_call: RwSignal::default(),
            targets: RwSignal::default(),
            mechanism: RwSignal::default(),
            decisions: RwSignal::default(),
            objects: RwSignal::default(),
            objects_query: RwSignal::default(),
            figures: RwSignal::default(),
            why: RwSignal::default(),
            debrief: RwSignal::default(),
            watches: RwSignal::default(),
            restores: RwSignal::default(),
            outcome: RwSignal::default(),
        }
    }

    pub fn take(self, inside: Inside) {
        match inside {
            Inside::Raft(view) => self.raft.set(view),
            Inside::Continued(story) => self.continued.set(story),
            Inside::Decoded(decoded) => self.decoded.set(Some(decoded)),
            Inside::Keys(view) => self.keys.set(view),
            Inside::Decisions(report) => self.decisions.set(Some(report)),
            Inside::Mechanism(report) => self.mechanism.set(report),
            Inside::Objects(view) => self.objects.set(view),
            Inside::Watches(watches) => self.watches.set(watches),
            Inside::Restores(chains) => self.restores.set(chains),
            Inside::DirectCall(call) => self.direct_call.set(call),
            Inside::Outcome(words) => self.outcome.set(words),
        }
    }

    /// Resets the signals for a new world.
    pub fn forget(self) {
        self.raft.set(RaftView::default());
        self.keys.set(Packed::default());
        self.keys_query.set(KeysQuery::default());
        self.direct_call.set(None);
        self.decisions.set(None);
        self.decoded.set(None);
        self.objects.set(Packed::default());
        self.objects_query.set(ObjectsQuery::default());
        self.why.set(None);
        self.debrief.set(None);
        self.watches.set(Vec::new());
        self.restores.set(Packed::default());
        self.outcome.set(String::new());
    }
}

impl WorldLink {
    /// Has the world report on an inside until the current owner is cleaned up.
    pub fn watch_inside(self, target: Target) {
        self.change_targets(|targets| targets.push(target.clone()));
        on_cleanup(move || {
            self.change_targets(|targets| {
                if let Some(index) = targets.iter().position(|other| *other == target) {
                    targets.remove(index);
                }
            });
        });
    }

    fn change_targets(self, change: impl FnOnce(&mut Vec<Target>)) {
        let mut targets = self.inside.targets.get_untracked().and_then(|packed| packed.open()).unwrap_or_default();
        change(&mut targets);

        let packed = Packed::of(&targets);
        self.inside.targets.set(Some(packed.clone()));
        self.send(&ToWorld::Insides(packed));
    }
}
