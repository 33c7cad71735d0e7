//! A run block, as its buttons and its verdict share it.

use crate::base::dom;
use crate::base::island::{Place, Text};
use leptos::{html::Button, prelude::*};
use lesson::data::{Island, RunBlock};
use page::{cluster::NoteCluster, session::TOUR};
use protocol::{Nodes, Setup};
use web_sys::Element;

/// A run block in a text.
#[derive(Clone)]
pub struct Run {
    pub place: Place,
    pub block: RunBlock,
    /// The button that runs it.
    pub button: NodeRef<Button>,
    /// Is asked at each press of the button, and says whether the block may run.
    pub gate: StoredValue<Option<Callback<(), bool>>>,
}

impl Run {
    /// The run blocks of a text, in reading order.
    pub fn all_in(text: Text) -> Vec<Self> {
        let blocks = text.islands(|island| if let Island::Run(block) = island { Some(block.clone()) } else { None });
        let run = |(place, block)| Self { place, block, button: NodeRef::new(), gate: StoredValue::new(None) };
        blocks.into_iter().map(run).collect()
    }
}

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
