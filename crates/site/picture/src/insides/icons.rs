//! The line drawings on the stations of a track, as the data of paths in a square of 24 units.

use super::Node;
use crate::element::el;

pub const BELL: &str = "M4 17h16l-2-3v-4a6 6 0 0 0-12 0v4zM10 20a2 2 0 0 0 4 0";
pub const BOLT: &str = "M13 2 4 14h7l-1 8 10-12h-7z";
pub const BOX: &str = "M12 2.5l8.5 4.5v10L12 21.5 3.5 17V7zM3.5 7l8.5 4.5L20.5 7M12 11.5v10";
pub const CHECKLIST: &str = "M3 6l2 2 3-4M3 12.5l2 2 3-4M3 19l2 2 3-4M12 6h9M12 12.5h9M12 19h9";
pub const CLOCK: &str = "M3 12a9 9 0 1 0 18 0 9 9 0 1 0-18 0M12 7v5l3.5 2";
pub const DATABASE: &str = "M4 6a8 3 0 1 0 16 0 8 3 0 1 0-16 0v12a8 3 0 0 0 16 0V6M4 12a8 3 0 0 0 16 0";
pub const EYE: &str = "M2 12c5-9 15-9 20 0-5 9-15 9-20 0zM9 12a3 3 0 1 0 6 0 3 3 0 1 0-6 0";
pub const FOLDER: &str = "M3 5h6l2 3h10v11H3z";
pub const KEY: &str = "M3 16a4.5 4.5 0 1 0 9 0 4.5 4.5 0 1 0-9 0M11 13l9-9M17 7l3 3M14 10l2 2";
pub const PAGE: &str = "M5 3h10l4 4v14H5zM9 9h3M9 13h6M9 17h6";
pub const PENCIL: &str = "M4 20l1-5L16 4l4 4L9 19zM14 6l4 4";
pub const PERSON: &str = "M8 7.5a4 4 0 1 0 8 0 4 4 0 1 0-8 0M4 21c1-8 15-8 16 0";
pub const PIN: &str = "M12 22c-5-5-7-8-7-12a7 7 0 0 1 14 0c0 4-2 7-7 12zM10 10a2 2 0 1 0 4 0 2 2 0 1 0-4 0";
pub const PULSE: &str = "M2 12h5l3-8 4 16 3-8h5";
pub const SEND: &str = "M21 3 3 10l7 4 4 7zM10 14 21 3";
pub const TAG: &str = "M3 3h9l9 9-9 9-9-9zM8 8h.01";

pub fn icon(path: &str) -> Node {
    el("svg", "in-icon").with("viewBox", "0 0 24 24").with("aria-hidden", "true").kid(el("path", "").with("d", path))
}
