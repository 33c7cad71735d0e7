//! Passes on what the lines of the terminals have run, whenever that changes.

use crate::World;
use protocol::objects::Packed;
use protocol::record::{LineRecord, LineVersion};

/// More than the shell remembers lines.
const VERSIONS_MAX: usize = 32;

/// The lines that have been passed on, the latest first.
#[derive(Default)]
pub(crate) struct SentRecords(Vec<LineVersion>);

impl SentRecords {
    /// The lines that are new or have come further.
    pub fn news(&mut self, world: &World) -> Packed<Vec<LineRecord>> {
        let records = world.machine.line_records(&self.0);
        if records.is_empty() {
            return Packed::default();
        }

        for record in &records {
            self.0.retain(|sent| sent.line != record.version.line);
            self.0.insert(0, record.version);
        }
        self.0.truncate(VERSIONS_MAX);
        Packed::of(&records)
    }
}
