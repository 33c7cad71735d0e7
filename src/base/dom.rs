//! Helpers for the browser's document: timers, focus and queries. Elements come from `view!` or `paint`.

use leptos::ev::{Custom, EventDescriptor};
use leptos::prelude::{document, set_timeout, window};
use leptos_use_event_listener::use_event_listener;
use std::{borrow::Cow, time::Duration};
use wasm_bindgen::{JsCast, closure::Closure};
use web_sys::{Element, Event, EventTarget};

/// Sets an attribute. All names are valid, so the browser never refuses one.
pub fn set(element: &Element, name: &str, value: &str) {
    let _ = element.set_attribute(name, value);
}

/// Sets an attribute only if it differs, so that an unchanged diagram causes no layout.
pub fn set_if_changed(element: &Element, name: &str, value: &str) {
    if element.get_attribute(name).as_deref() != Some(value) {
        set(element, name, value);
    }
}

/// Calls a function for each such event, until the current owner is cleaned up.
pub fn listen<E>(target: impl Into<EventTarget>, event: E, mut handle: impl FnMut(E::EventType) + 'static)
where
    E: EventDescriptor<EventType: JsCast>,
{
    listen_by_name(target.into(), event.name(), Box::new(move |event| handle(event.unchecked_into())));
}

// Without type parameters, the code of `use_event_listener` is downloaded once, and not for each handler.
fn listen_by_name(target: EventTarget, name: Cow<'static, str>, handle: Box<dyn FnMut(Event)>) {
    _ = use_event_listener(target, Custom::<Event>::new(name), handle);
}

/// Calls a function once after `milliseconds`, even if the current owner is gone by then.
pub fn after(milliseconds: i32, call: impl FnOnce() + 'static) {
    set_timeout(call, Duration::from_millis(milliseconds.try_into().unwrap_or(0)));
}

/// Calls a function in a new task. Unlike a timer, which browsers delay by at least 4 ms when timers start each other,
/// the task only waits for other tasks.
pub fn in_next_task(call: impl FnOnce() + 'static) {
    let Ok(channel) = web_sys::MessageChannel::new() else { return after(0, call) };
    let port = channel.port1();
    let callback = Closure::once_into_js(move || {
        port.close();
        call();
    });
    channel.port1().set_onmessage(Some(callback.unchecked_ref()));
    let _ = channel.port2().post_message(&wasm_bindgen::JsValue::NULL);
}

/// Milliseconds since the page was opened.
pub fn now() -> f64 {
    window().performance().map_or(0.0, |performance| performance.now())
}

/// Whether a media query matches.
pub fn matches_media(query: &str) -> bool {
    window().match_media(query).ok().flatten().is_some_and(|media| media.matches())
}

/// Whether the user prefers reduced motion.
pub fn reduced_motion() -> bool {
    matches_media("(prefers-reduced-motion: reduce)")
}

/// The content of a `<meta name>` element.
pub fn meta(name: &str) -> Option<String> {
    let found = document().query_selector(&format!("meta[name=\"{name}\"]")).ok()??;
    found.get_attribute("content")
}

/// Moves the focus to the element with this id.
pub fn focus(id: &str) {
    if let Some(element) = document().get_element_by_id(id) {
        focus_element(&element);
    }
}

/// Moves the focus to the first element that matches a selector.
pub fn focus_first(selector: &str) {
    if let Some(element) = document().query_selector(selector).ok().flatten() {
        focus_element(&element);
    }
}

/// Whether no element has the focus, or only a skip link or the stand-in of `js/focus.js`.
pub fn nobody_has_focus() -> bool {
    let focused = document().active_element();
    focused.is_none_or(|element| element.matches("body, .skip-link, [data-holds-focus]") == Ok(true))
}

/// Whether an element has the focus. One that is hidden, disabled or gone does not accept it.
pub fn has_focus(element: &Element) -> bool {
    document().active_element().as_ref() == Some(element)
}

/// Moves the focus to an HTML or SVG element.
pub fn focus_element(element: &Element) {
    if let Some(element) = element.dyn_ref::<web_sys::HtmlElement>() {
        let _ = element.focus();
    } else if let Some(element) = element.dyn_ref::<web_sys::SvgElement>() {
        let _ = element.focus();
    }
}

/// Moves the focus to an element of the text or of the front page, which stays where it is.
pub fn focus_in_place(element: &Element) {
    let text = element.closest(".note-scroll, main").ok().flatten().map(|text| (text.scroll_top(), text));
    focus_element(element);
    if let Some((top, text)) = text {
        text.set_scroll_top(top);
    }
}

/// The first element under `root` that matches a selector.
pub fn query(root: &Element, selector: &str) -> Option<Element> {
    root.query_selector(selector).ok().flatten()
}

/// All elements under `root` that match a selector.
pub fn all(root: &Element, selector: &str) -> Vec<Element> {
    let Ok(found) = root.query_selector_all(selector) else { return Vec::new() };
    (0..found.length()).filter_map(|at| found.get(at)?.dyn_into().ok()).collect()
}

/// Scrolls the containers of an element by the minimum to make it visible.
pub fn keep_in_sight(element: &Element) {
    let options = web_sys::ScrollIntoViewOptions::new();
    options.set_block(web_sys::ScrollLogicalPosition::Nearest);
    options.set_inline(web_sys::ScrollLogicalPosition::Nearest);
    element.scroll_into_view_with_scroll_into_view_options(&options);
}

/// The box of an element on the screen, in pixels.
pub fn area(element: &Element) -> picture::layout::Rect {
    let at = element.get_bounding_client_rect();
    picture::layout::Rect::new(at.left() as f32, at.top() as f32, at.width() as f32, at.height() as f32)
}

/// Returns a random seed, which only has to differ between learners.
pub fn random_seed() -> u64 {
    // Below 2^53, where every integer is exact in a float.
    (js_sys::Math::random() * 9_007_199_254_740_991.0) as u64
}

/// The days since 1970 in the learner's time zone.
pub fn today() -> u32 {
    day_of(js_sys::Date::now() as u64)
}

/// The days since 1970 in the learner's time zone, at a moment in milliseconds since 1970.
pub fn day_of(moment: u64) -> u32 {
    let date = js_sys::Date::new(&(moment as f64).into());
    ((date.get_time() - date.get_timezone_offset() * 60_000.0) / 86_400_000.0) as u32
}

/// Sends an event without data to the scripts in `js/`.
pub fn tell_scripts(name: &str) {
    if let Ok(event) = web_sys::Event::new(name) {
        let _ = window().dispatch_event(&event);
    }
}
