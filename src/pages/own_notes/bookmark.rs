//! Keeps your place in a note while a new version replaces it.

use crate::base::{dom, router::TEXT};
use leptos::prelude::document;
use tutorial::notes::PICTURE;
use web_sys::Element;

/// The blocks by which a place is recognized.
const BLOCKS: &str = ":scope > *, li";

/// What the reader had before them.
pub struct Bookmark {
    pane: Element,
    /// In pixels.
    scroll_top: i32,
    visible: Vec<Block>,
    /// Whether each folded box was open.
    open_boxes: Vec<bool>,
    /// They are moved into the new text, which would otherwise jump while it loads them again.
    pictures: Vec<Element>,
}

/// A paragraph, or the like, that was on the screen.
struct Block {
    text: Option<String>,
    /// In pixels from the top of the window.
    top: f64,
}

/// The element of the page with this path, if the pane shows it.
fn shown_page(path: &str) -> Option<Element> {
    let page = dom::query(&document().get_element_by_id(TEXT)?, ".note[data-path]")?;
    (page.get_attribute("data-path")? == path).then_some(page)
}

pub fn is_shown(path: &str) -> bool {
    shown_page(path).is_some()
}

impl Bookmark {
    /// `None` unless the pane shows a version of this note.
    pub fn take(path: &str) -> Option<Self> {
        let prose = dom::query(&shown_page(path)?, ".prose")?;
        let pane = document().get_element_by_id(TEXT)?;
        let window = pane.get_bounding_client_rect();

        let mut visible = Vec::new();
        for block in dom::all(&prose, BLOCKS) {
            let area = block.get_bounding_client_rect();
            if area.bottom() > window.top() && area.top() < window.bottom() {
                visible.push(Block { text: block.text_content(), top: area.top() });
            }
        }

        Some(Self {
            scroll_top: pane.scroll_top(),
            pane,
            visible,
            open_boxes: dom::all(&prose, "details").iter().map(|details| details.has_attribute("open")).collect(),
            pictures: dom::all(&prose, &format!("img[{PICTURE}]")),
        })
    }

    /// Scrolls the new text so that the first block that it has exactly once is where it was.
    pub fn restore(mut self, prose: &Element) {
        for (details, is_open) in dom::all(prose, "details").iter().zip(&self.open_boxes) {
            let _ = details.toggle_attribute_with_force("open", *is_open);
        }
        for new in dom::all(prose, &format!("img[{PICTURE}]")) {
            let is_same =
                |old: &Element| [PICTURE, "alt"].iter().all(|name| old.get_attribute(name) == new.get_attribute(name));
            if let Some(index) = self.pictures.iter().position(is_same) {
                let _ = new.replace_with_with_node_1(&self.pictures.remove(index));
            }
        }

        self.pane.set_scroll_top(self.scroll_top);
        let blocks = dom::all(prose, BLOCKS);
        let shift = |old: &Block| {
            let mut same = blocks.iter().filter(|block| block.text_content() == old.text);
            let only = same.next().filter(|_| same.next().is_none())?;
            Some(only.get_bounding_client_rect().top() - old.top)
        };
        // At the top, you want to see what you have added there.
        if let Some(shift) = self.visible.iter().find_map(shift).filter(|_| self.scroll_top > 0) {
            self.pane.set_scroll_top(self.pane.scroll_top() + shift.round() as i32);
        }
    }
}
