//! The contents of the page's view of etcd, read from the simulation without changing it.

pub(crate) mod keys;
mod restores;
mod watches;

use crate::members::{raft, recent_events};
use protocol::objects::Packed;
use protocol::store::DirectCall;
use protocol::{FromWorld, Inside, KeysView, RaftView, Subscription, WatchView};
use world::World;

/// An observer that remembers what was shown last, so that only changes are sent.
#[derive(Default)]
pub struct Observer {
    view: Subscription,
    recent_events: recent_events::RecentEvents,
    keys: keys::KeysCache,
    restores: restores::RestoreReporter,
    raft_shown: Option<RaftView>,
    keys_shown: Option<KeysView>,
    watches_shown: Vec<WatchView>,
    call_shown: Option<DirectCall>,
}

impl Observer {
    /// Switches to another view.
    pub fn set_view(&mut self, view: Subscription) {
        self.view = view;
        self.raft_shown = None;
        self.keys_shown = None;
    }

    /// The chains of restores, if they have changed. A debrief needs them whichever view is open.
    pub fn restore_changes(&mut self, world: &World, past: Option<u64>) -> Option<FromWorld> {
        self.restores.changes(world, past)
    }

    /// Reports what changed since the last call. `slow` says whether the clock runs slowly, and `past` is the world time
    /// at which the page looks back.
    pub fn report_changes(&mut self, world: &World, slow: bool, past: Option<u64>, out: &mut Vec<FromWorld>) {
        let cluster = world.cluster();
        let watches = watches::open(cluster);
        if self.watches_shown != watches {
            self.watches_shown.clone_from(&watches);
            out.push(FromWorld::Inside(Inside::Watches(watches)));
        }

        let call = world.etcd_calls().direct_call();
        if self.call_shown != call {
            self.call_shown.clone_from(&call);
            out.push(FromWorld::Inside(Inside::DirectCall(call)));
        }

        if matches!(self.view, Subscription::Raft | Subscription::Etcd(_) | Subscription::ObjectsAndEtcd(..)) {
            self.recent_events.read_trace(cluster);
            let view = raft::view(cluster, self.recent_events.latest(), slow);
            if self.raft_shown.as_ref() != Some(&view) {
                self.raft_shown = Some(view.clone());
                out.push(FromWorld::Inside(Inside::Raft(view)));
            }
        }
        if let Some(query) = self.view.keys() {
            out.extend(self.restores.changes(world, past));
            let view = self.keys.view(world, query, past);
            if self.keys_shown.as_ref() != Some(&view) {
                out.push(FromWorld::Inside(Inside::Keys(Packed::of(&view))));
                self.keys_shown = Some(view);
            }
        }
    }
}
