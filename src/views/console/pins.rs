//! Keeps a command and its error in view above their tip.

use crate::base::dom;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};

const PINNED: &str = "data-pinned";
/// How much of a tip stays in view in any case, in pixels.
const TIP_MIN: i32 = 26;

/// The lines that stick to the top of the console.
#[derive(Default)]
pub struct Pins(Vec<Element>);

impl Pins {
    pub fn release(&mut self) {
        for line in self.0.drain(..) {
            _ = line.remove_attribute(PINNED);
        }
    }

    /// Gives the room above the tips to the last line of output, then to the first line of the error, and then to the
    /// command. Returns `None` unless the log ends with tips that leave too little room.
    pub fn arrange(&mut self, root: &Element, command: &Element) -> Option<()> {
        let rows = || std::iter::successors(root.last_element_child(), Element::previous_element_sibling);
        let is_tip = |row: &Element| row.matches(".tip-card, .tip-repeat") == Ok(true) && row.client_height() > 0;
        let tip = rows().take_while(is_tip).last()?;
        let last = tip.previous_element_sibling()?;
        let flow = root.closest(".flow").ok()??;
        self.release();

        // The container is laid out from the bottom, so its scroll position is 0 there, and negative above.
        let above = |row: &Element| (dom::area(row).y - dom::area(&flow).y) as i32 + flow.scroll_top();
        if above(command) >= 0 {
            return None;
        }

        let above_tip = above(&tip);
        let mut room = above_tip - dom::query(&last, ".line").as_ref().unwrap_or(&last).client_height();
        if room < 0 {
            flow.set_scroll_top(room.max(above_tip + TIP_MIN - flow.client_height()));
        }

        let error = rows().take_while(|row| row != command).filter(|row| row.has_attribute("data-stderr")).last();
        // A long one, such as a warning in JSON, would leave no room for the rest.
        let error = error.filter(|line| line.client_height() * 3 <= flow.client_height());
        for line in error.iter().chain([command]) {
            if *line != last && line.client_height() <= room {
                room -= line.client_height();
                self.0.push(line.clone());
            }
        }

        let mut top = 0;
        for line in self.0.iter().rev() {
            dom::set(line, PINNED, "");
            _ = line.unchecked_ref::<HtmlElement>().style().set_property("--pinned-at", &format!("{top}px"));
            top += line.client_height();
        }
        Some(())
    }
}
