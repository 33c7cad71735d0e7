//! What a driver does for a proof. From the first action on, its own world stands still.

use super::Driver;
use crate::Bench;
use protocol::{FromWorld, objects::Packed, proof::Action};

impl Driver {
    #[inline(never)] // It stays out of the first download.
    pub(super) fn start_action(&mut self, action: &Packed<Action>) {
        let bench = self.bench.get_or_insert_with(|| {
            Box::new(Bench::new(self.machines.clone(), self.kubernetes.map(|support| support.simulation)))
        });
        action.open().into_iter().for_each(|action| bench.start(action));
    }

    #[inline(never)]
    pub(super) fn continue_action(&mut self, in_time: &mut dyn FnMut() -> bool, out: &mut Vec<FromWorld>) {
        let Some(bench) = &mut self.bench else { return };
        out.extend(bench.advance(in_time).map(|report| FromWorld::Proof(Packed::of(&report))));
        self.behind = bench.is_busy();
    }
}
