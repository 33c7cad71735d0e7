//! Warns that a browser may delete the progress in drills, which come back after up to 60 days.

use crate::base::paint::{Node, el};

const WARNING: &str =
    "Your progress is stored only in this browser. Safari deletes it after seven days without a visit.";

/// The warning, with a button for the dialog that exports and imports.
pub fn reminder() -> Node {
    let button = el("button", "button small").with("type", "button").with("data-backup", "");
    el("p", "drill-backup").kid(el("span", "").text(WARNING)).kid(button.text("Export or import…"))
}
