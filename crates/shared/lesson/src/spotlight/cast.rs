//! What the picture beside a lesson draws.

use protocol::Part;
pub use protocol::mechanisms::Detail;
use serde::{Deserialize, Serialize};

use super::Target;

/// All that a lesson's picture draws. It stays the same while the steps highlight one part or another.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cast {
    /// None for the whole view. They need not exist yet.
    pub targets: Vec<Target>,
    pub details: Vec<Detail>,
}

impl Cast {
    /// Whether the picture draws a part.
    pub fn contains(&self, part: &Part) -> bool {
        self.targets.is_empty() || self.targets.iter().any(|target| target.contains(part))
    }

    pub fn has(&self, detail: Detail) -> bool {
        self.details.contains(&detail)
    }
}
