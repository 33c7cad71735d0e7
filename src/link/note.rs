//! A run block, as its buttons and its verdict share it.

use crate::base::island::{Place, Text};
use leptos::{html::Button, prelude::*};
use lesson::data::{Island, RunBlock};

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
