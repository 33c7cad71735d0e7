//! Reads from the HTML of a note which cluster its steps or its blocks are written for.

use crate::base::dom;
use page::{cluster::NoteCluster, session::TOUR};
use protocol::{Nodes, Setup};
use web_sys::Element;

/// In a run block, the commands that remove what it has created.
pub const CLEAN_UP: &str = ".clean-up code";

/// The cluster of a note with steps.
pub fn own_cluster(note: &Element) -> Option<NoteCluster> {
    let setup = dom::query(note, "[data-setup]")?.get_attribute("data-setup")?;
    Some(NoteCluster { title: dom::query(note, "h1")?.text_content()?, setup: lesson::step::from_attribute(&setup)? })
}

/// The world that a run block needs.
pub fn setup_of_block(run: &Element) -> Setup {
    match run.get_attribute("data-world").as_deref() {
        None => Setup::default(),
        Some("ha") => Setup::AtWork(Nodes::HIGHLY_AVAILABLE),
        Some(_) => TOUR,
    }
}
