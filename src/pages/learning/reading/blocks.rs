//! Says below each run block whether its output fits.

use super::{Card, View, explanation, sentence};
use crate::base::paint::{Create, button, el};
use crate::base::{dom, layout::Layout};
use crate::link::{note, world_link::ReadingFacet};
use page::reading::{Block, BlockState, Blocks, Outage};
use protocol::Frame;
use web_sys::Element;

pub struct BlocksView {
    world: ReadingFacet,
    layout: Layout,
    flow: Blocks,
    cards: Vec<Card<BlockState>>,
}

impl BlocksView {
    /// `None` without run blocks.
    pub fn build(body: &Element, world: ReadingFacet, layout: Layout) -> Option<Self> {
        let mut blocks = Vec::new();
        let mut cards = Vec::new();

        for root in dom::all(body, ".run") {
            let text = |selector| dom::query(&root, selector)?.text_content();
            blocks.push(Block {
                script: text("code")?,
                expected: text(".expect"),
                clean_up: text(note::CLEAN_UP),
                setup: note::setup_of_block(&root),
            });

            let controls = el("div", "step-controls").add_to(&root)?;
            cards.push(Card::new(root, controls));
        }

        let flow = world.inspect(|cluster| Blocks::new(blocks, cluster));
        (!cards.is_empty()).then_some(Self { world, layout, flow, cards })
    }
}

impl View for BlocksView {
    fn observe(&mut self, frame: &Frame, outages: &[Outage]) {
        self.world.drive(|cluster| self.flow.observe(cluster, frame, outages));
    }

    fn press(&mut self, _: &str, button: &Element) {
        if let Some(index) = self.cards.iter().position(|card| card.controls.contains(Some(button))) {
            self.layout.reveal_result();
            self.world.drive(|cluster| self.flow.repair(cluster, index));
        }
    }

    fn draw(&mut self) {
        self.world.inspect(|cluster| self.flow.follow_world(cluster));

        for (card, state) in self.cards.iter_mut().zip(self.flow.states()) {
            if card.shown.as_ref() != Some(&state) {
                draw_block(card, &state);
                card.shown = Some(state);
            }
        }
    }

    fn leave(&mut self) {
        self.world.drive(|cluster| self.flow.leave(cluster));
    }
}

fn draw_block(card: &Card<BlockState>, state: &BlockState) {
    // The button of the repair is about to disappear.
    if card.has_focus() && !matches!(state, BlockState::Differs(_)) {
        dom::query(&card.root, ".run-button").iter().for_each(dom::focus_element);
    }

    match state {
        BlockState::Idle => card.paint("idle", vec![], vec![]),
        BlockState::Queued => card.paint("running", sentence("Waiting for the console…"), vec![]),
        BlockState::Running => card.paint("running", sentence("Running…"), vec![]),
        BlockState::Repairing => card.paint("running", sentence("Waiting for the cluster to recover…"), vec![]),
        BlockState::Fits => {
            let has_output = dom::query(&card.root, ".expect").is_some();
            card.paint("done", sentence(if has_output { "Your output matches." } else { "Done." }), vec![]);
        }
        BlockState::Differs(trouble) => {
            card.paint("troubled", explanation(trouble), vec![button("button", "repair", trouble.offer())]);
        }
    }
    card.prediction.iter().for_each(|prediction| prediction.show(*state == BlockState::Fits));
}
