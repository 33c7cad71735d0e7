//! Passes on what the lines of the terminals have run, whenever that changes.

use protocol::objects::Packed;
use protocol::record::{LineRecord, LineVersion};
use world::World;

/// More than the shell remembers lines.
const VERSIONS_MAX: usize = 64;

/// The lines that have been passed on, the latest first.
#[derive(Default)]
pub(crate) struct SentRecords {
    looks: Vec<LineVersion>,
    /// Those with effects, which the shell remembers longer.
    changes: Vec<LineVersion>,
}

impl SentRecords {
    /// The lines that are new or have come further.
    pub fn news(&mut self, world: &World) -> Packed<Vec<LineRecord>> {
        let records = world.machine().line_records(&[&self.looks[..], &self.changes].concat());
        if records.is_empty() {
            return Packed::default();
        }

        for record in &records {
            let versions = if record.effects.is_empty() { &mut self.looks } else { &mut self.changes };
            versions.retain(|sent| sent.line != record.version.line);
            versions.insert(0, record.version);
            versions.truncate(VERSIONS_MAX);
        }
        Packed::of(&records)
    }
}
