//! What a driver does for the drawing of a mechanism.

use super::Driver;
use protocol::FromWorld;
use protocol::mechanisms::Query;
use protocol::objects::Packed;
use std::cell::RefCell;

impl Driver {
    /// Begins a new record, or ends it. The world has to be prepared.
    pub(super) fn record_mechanism(&mut self, query: &Packed<Query>) {
        if let Some((history, reporter)) = self.world.history_mut().zip(self.reporter.as_ref()) {
            history.recorder = reporter.recorder(query).map(RefCell::new);
        }
    }

    pub(super) fn report_mechanism(&mut self, wall: u64) -> Option<FromWorld> {
        let reads_past = self.world.history()?.recorder.as_ref()?.borrow().reads_past();
        let present = self.moment().filter(|_| reads_past).map(|moment| self.world.cluster_mut().show_past(moment));

        let report = self.ask_recorder(wall);
        if let Some(present) = present {
            self.world.cluster_mut().show_present(present);
        }
        report
    }

    fn ask_recorder(&self, wall: u64) -> Option<FromWorld> {
        let recorder = self.world.history()?.recorder.as_ref()?;
        recorder.borrow_mut().report(&self.world, self.time.past, wall).map(FromWorld::Inside)
    }
}
