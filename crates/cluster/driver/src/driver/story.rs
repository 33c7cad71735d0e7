//! What a driver reads from the record of writes on request: the story of a command, and an object as YAML.

use super::Driver;
use protocol::objects::Packed;
use protocol::writes::KeyVersion;
use protocol::{CommandView, FromWorld, Inside, Story};

impl Driver {
    /// The effects of a command, step by step.
    pub(super) fn story(&self, is_wanted: &dyn Fn(&CommandView) -> bool) -> Option<Story> {
        let view = self.world.commands().into_iter().find(is_wanted)?;
        match self.kubernetes.filter(|_| self.reporter.is_some()) {
            Some(kubernetes) => (kubernetes.story)(&self.world, &view),
            None => reports::stories::of(&self.world, &view),
        }
    }

    #[inline(never)] // It stays out of the first download.
    pub(super) fn continued_story(&self, command: u64) -> FromWorld {
        FromWorld::Inside(Inside::Continued(Packed::of(&self.story(&|it| it.id == command))))
    }

    #[inline(never)]
    pub(super) fn decoded(&self, version: &Packed<KeyVersion>) -> Option<FromWorld> {
        Some(FromWorld::Inside(Inside::Decoded(Packed::of(&reports::decode(&self.world, version.open()?)))))
    }
}
