//! Builds the page in pieces, each in a separate task, so that slow phones stay responsive.
//!
//! The prerendered copy of the page covers the pieces until the last one is built, so nothing moves on the screen.

use crate::base::{dom, layout::prerendered::Prerendered};
use leptos::prelude::*;

/// The progress of building the page; a handle that can be copied.
#[derive(Clone, Copy, Default)]
pub struct Stage {
    /// The number of pieces that have asked for a turn.
    pieces: StoredValue<u32>,
    /// The number of turns so far.
    turns: RwSignal<u32>,
    is_built: RwSignal<bool>,
}

impl Stage {
    /// Whether all pieces are built and visible. Before, they have no size and cannot get the focus.
    pub fn is_built(self) -> bool {
        self.is_built.get()
    }

    /// Gives each piece its turn, also those that other pieces add. Then shows the page.
    pub fn build(self, prerendered: Prerendered) {
        dom::in_next_task(move || {
            if self.turns.get_untracked() < self.pieces.get_value() {
                self.turns.update(|turns| *turns += 1);
                return self.build(prerendered);
            }
            // The browser drops a tap whose element leaves the document.
            if prerendered.is_pressed() {
                return request_animation_frame(move || self.build(prerendered));
            }
            // The text moves from the prerendered copy to the notes before the browser paints again.
            prerendered.remove();
            self.is_built.set(true);
        });
    }

    /// The turn of a new piece. Once the page is built, that is one that has already come.
    fn next_turn(self) -> u32 {
        if !self.is_built.get_untracked() {
            self.pieces.update_value(|pieces| *pieces += 1);
        }
        self.pieces.get_value()
    }
}

/// Builds its children in a task of their own while the page is being built, and at once afterward.
#[component]
pub fn Piece(children: ChildrenFn) -> impl IntoView {
    let stage: Stage = expect_context();
    let turn = stage.next_turn();
    view! { <Show when=move || { stage.turns.get() >= turn }>{untrack(|| children())}</Show> }
}
