//! Tells screen readers about each new task. While you work in the console, that includes the text that leads to it.

use super::TaskPlace;
use crate::base::{
    dom,
    voice::{Voice, visible_text},
};
use crate::views::hooks::in_next_frame;
use leptos::prelude::*;
use page::speech::text::{news, plain};
use web_sys::Element;

const STEP: &str = ".note-step";

/// Says the title of each new task, until the current owner ends. Its card says the rest.
pub fn announce_tasks() {
    let place: TaskPlace = expect_context();
    let voice = Voice::from_context();
    let title = Memo::new(move |_| plain(&place.title()));
    let spoken_opening = StoredValue::new(String::new());

    Effect::new(move || {
        let title = title.get();
        in_next_frame(move || {
            let is_typing = document().active_element().is_some_and(|focused| focused.tag_name() == "TEXTAREA");
            if let Some(opening) = place.card_element().and_then(|card| opening_before(&card)) {
                let before = std::mem::replace(&mut *spoken_opening.write_value(), opening.clone());
                if is_typing {
                    voice.say(news(&before, &opening));
                }
            }
            voice.say(title);
        });
    });
}

/// The words for the text from a finished task to the next card, or to the end.
pub(super) fn text_between(finished: &Element, card: Option<&Element>) -> String {
    let blocks = std::iter::successors(finished.next_element_sibling(), Element::next_element_sibling);
    let between: Vec<Element> = blocks.take_while(|block| !block.contains(card.map(|card| &**card))).collect();
    news("", &text_of(&between))
}

/// The text before a card; `None` unless that is the card of the first step in sight.
fn opening_before(card: &Element) -> Option<String> {
    let step = card.closest(STEP).ok()??;
    let mut blocks = Vec::new();
    for block in std::iter::successors(step.previous_element_sibling(), Element::previous_element_sibling) {
        if block.matches(STEP) == Ok(true) && !visible_text(&block).is_empty() {
            return None;
        }
        blocks.push(block);
    }

    blocks.reverse();
    Some(text_of(&blocks))
}

/// The text of the visible blocks, with a description in the place of each figure.
fn text_of(blocks: &[Element]) -> String {
    let mut text = String::new();
    for block in blocks {
        let words = visible_text(block);
        let description = dom::query(block, "svg[aria-label]").and_then(|figure| figure.get_attribute("aria-label"));
        match description {
            Some(description) if !words.is_empty() => text.push_str(&format!("Figure: {description}")),
            _ => text.push_str(&words),
        }
        text.push('\n');
    }
    text
}
