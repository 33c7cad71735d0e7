//! The causal tree of a command, with times.

use crate::{Part, WireKind};
use serde::{Deserialize, Serialize};

/// The causal tree of a command.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Waterfall {
    /// [`crate::CommandView::id`].
    pub command: u64,
    pub text: String,
    /// The spans: parents come before their children, and siblings are sorted by start. At most 500.
    pub spans: Vec<WaterfallSpan>,
    /// The number of further spans.
    pub omitted: u64,
}

/// A node of the tree: a message, or an action of a component.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WaterfallSpan {
    pub id: u64,
    /// The span that caused it; `None` for the command itself.
    pub parent: Option<u64>,
    /// The component where it happened; the sender of a message.
    pub component: Part,
    /// The receiver of a message.
    pub to: Option<Part>,
    /// The kind of a message.
    pub kind: Option<WireKind>,
    pub label: String,
    pub start: u64,
    /// Equal to `start` for instantaneous events.
    pub end: u64,
}
