//! What you type outside of a field or a dialog goes to the prompt.

use super::{PROMPT, field, keys::Keys};
use crate::base::{
    dom,
    layout::{Layout, Pane, Stage},
};
use crate::link::store::{Kind, use_setting};
use leptos::{ev, prelude::*, task};
use page::console::keyboard::Chord;
use wasm_bindgen::JsCast;
use web_sys::{Element, KeyboardEvent};

/// What keeps the letters that are typed in it.
const OWN_KEYS: &str =
    "input:not([type=checkbox], [type=radio], [type=range]), textarea, select, [contenteditable], :popover-open";
/// A scene or a question in a text, which can have its prompt in there.
const FIGURES: &str = ".scene-box, .question";
/// The prompts that come before the console's: that of a scene or a question in its pane, and that of a drill.
const OTHER_PROMPTS: [&str; 2] = [".lent-slot textarea", "#drill-input"];

/// The attribute of the root element in which `js/start.js` collects what you type while the page loads.
const EARLY: &str = "data-early-typing";

/// The off switch, which WCAG asks of keys without a modifier: speech input can press them by accident.
pub fn use_is_on() -> (Signal<bool>, SignalSetter<bool>) {
    use_setting(Kind::TypingAnywhere, true)
}

/// Listens until the current owner ends. It only moves the focus, and the browser then types the character there.
pub fn listen(keys: Keys, layout: Layout) {
    let (is_on, _) = use_is_on();

    let stage: Stage = expect_context();
    Effect::new(move || {
        if stage.is_built()
            && keys.area.get().is_some()
            && let Some(text) = take_early_typing().filter(|_| is_on.get_untracked())
        {
            layout.reveal(Pane::Console);
            untrack(|| keys.type_early(&text));
        }
    });

    dom::listen(window(), ev::keydown, move |event| {
        let Some(source) = source_of_typing(&event).filter(|_| is_on.get_untracked()) else { return };

        let in_figure = source.closest(FIGURES).ok().flatten().and_then(|figure| dom::query(&figure, "textarea"));
        let others = OTHER_PROMPTS.into_iter().filter_map(|selector| document().query_selector(selector).ok()?);
        for prompt in in_figure.into_iter().chain(others) {
            dom::focus_element(&prompt);
            if dom::has_focus(&prompt) {
                return;
            }
        }

        if has_console_tab() {
            layout.reveal(Pane::Console);
        }
        // The pane is visible after this task's effects, which is still before the character arrives.
        task::spawn_local(async move {
            task::tick().await;
            dom::focus(PROMPT);
            if keys.area.get_untracked().is_some_and(|area| dom::has_focus(&area)) {
                keys.open_early();
            }
        });
    });
}

fn take_early_typing() -> Option<String> {
    let root = document().document_element()?;
    let text = root.get_attribute(EARLY)?;
    root.remove_attribute(EARLY).ok()?;
    Some(text).filter(|text| !text.is_empty())
}

/// The element on which a character was typed for which nothing has a use. Space presses buttons and scrolls.
fn source_of_typing(event: &KeyboardEvent) -> Option<Element> {
    let key = field::key_event(event);
    // A dead key, such as ~ on a French keyboard, begins a character.
    let is_text = key.key == "Dead" || matches!(key.chord(), Chord::Text(typed) if typed != ' ');
    if !is_text || event.default_prevented() || matches!(document().query_selector("dialog[open]"), Ok(Some(_))) {
        return None;
    }

    // The editor is in a shadow root, which the event's target would hide.
    let source: Element = event.composed_path().get(0).dyn_into().ok()?;
    source.closest(OWN_KEYS).ok()?.is_none().then_some(source)
}

/// Whether a narrow screen offers the console as a tab.
fn has_console_tab() -> bool {
    let tab = document().get_element_by_id(&format!("tab-{}", Pane::Console.id()));
    tab.is_some_and(|tab| tab.client_width() > 0)
}
