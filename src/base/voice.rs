//! The page's voice: a live region for screen readers, which gets plain text in the order in which things happen.
//!
//! A live region around markup does not do that. Orca speaks each element in it separately, in any order, and then again
//! as a part of its parent.

use crate::base::dom;
use leptos::prelude::*;
use page::speech::queue::{Queue, Turn, Utterance};
use page::speech::text::news;
use wasm_bindgen::{JsCast, closure::Closure};
use web_sys::{Element, HtmlElement, MutationObserver, MutationObserverInit};

/// For how many milliseconds the changes of an element are collected.
const GATHERING: i32 = 60;
/// For how many milliseconds spoken words stay in the page. A busy screen reader fetches them late.
const KEPT: i32 = 10_000;

/// Has screen readers say things; a handle that can be copied.
#[derive(Clone, Copy, Default)]
pub struct Voice {
    queue: StoredValue<Queue>,
    utterances: RwSignal<Vec<Utterance>>,
}

impl Voice {
    /// The voice of the page.
    pub fn from_context() -> Self {
        expect_context()
    }

    /// Says something after all that has been said before.
    pub fn say(self, words: impl Into<String>) {
        let is_first = self.queue.write_value().add(words.into(), dom::now());
        if is_first {
            self.utter_when_due();
        }
    }

    /// Gives screen readers the time to take in so many new lines in the page.
    pub fn wait_for_lines(self, count: usize) {
        self.queue.write_value().wait_for_lines(count, dom::now());
    }

    fn utter_when_due(self) {
        let turn = self.queue.write_value().take(dom::now());
        match turn {
            Turn::Wait(milliseconds) => dom::after(milliseconds, move || self.utter_when_due()),
            Turn::Speak(utterance) => {
                let number = utterance.number;
                self.utterances.write().push(utterance);
                dom::after(KEPT, move || self.utterances.write().retain(|utterance| utterance.number != number));
            }
        }
    }
}

/// The live region of the [`Voice`].
#[component]
pub fn VoiceRegion() -> impl IntoView {
    let utterances = Voice::from_context().utterances;

    view! {
        <div class="visually-hidden voice" aria-live="polite" translate="no">
            <For each=move || utterances.get() key=|utterance| utterance.number let:utterance>
                <p>{utterance.text}</p>
            </For>
        </div>
    }
}

/// The text of an element as you see it, with a line for each block; empty if it is hidden.
pub fn visible_text(element: &Element) -> String {
    let area = element.get_bounding_client_rect();
    match element.dyn_ref::<HtmlElement>() {
        Some(element) if area.width() > 0.0 || area.height() > 0.0 => element.inner_text(),
        _ => String::new(),
    }
}

/// Says each line that an element gains, unless it has `data-muted`. Use it as `use:say_changes`, and turn off the
/// announcements of the element's role with `aria-live="off"`.
pub fn say_changes(element: Element) {
    follow(element, false);
}

/// The same, but it also says the text with which the element appears.
pub fn say_text_and_changes(element: Element) {
    follow(element, true);
}

fn follow(element: Element, says_first_text: bool) {
    let voice = Voice::from_context();
    let followed = StoredValue::new_local(element.clone());
    let known = StoredValue::new(says_first_text.then(String::new));
    let is_due = StoredValue::new(false);

    let compare = move || {
        let Some(element) = followed.try_get_value() else { return };
        is_due.set_value(false);
        let text = visible_text(&element);
        let before = known.write_value().replace(text.clone());
        if let Some(before) = before.filter(|_| !element.has_attribute("data-muted")) {
            voice.say(news(&before, &text));
        }
    };
    let compare_soon = move || {
        if is_due.try_get_value() == Some(false) {
            is_due.set_value(true);
            // Measuring needs a layout, which the next frame makes anyway.
            dom::after(GATHERING, move || request_animation_frame(compare));
        }
    };

    compare_soon();
    observe(&element, Box::new(compare_soon));
}

/// Calls a function after each change of the text in an element, until the current owner ends.
fn observe(element: &Element, on_change: Box<dyn Fn()>) {
    let callback = Closure::wrap(on_change);
    let Ok(observer) = MutationObserver::new(callback.as_ref().unchecked_ref()) else { return };

    let changes = MutationObserverInit::new();
    changes.set_subtree(true);
    changes.set_child_list(true);
    changes.set_character_data(true);
    changes.set_attribute_filter(&js_sys::Array::of1(&"hidden".into()));
    _ = observer.observe_with_options(element, &changes);

    let observing = StoredValue::new_local((observer, callback));
    on_cleanup(move || _ = observing.try_with_value(|(observer, _)| observer.disconnect()));
}
