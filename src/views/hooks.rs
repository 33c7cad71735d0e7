//! Timers and observers that end with their owner. In an effect, its next run cancels them.

use crate::base::dom;
use leptos::{html, prelude::*};
use leptos_use_intersection_observer::use_intersection_observer;
use leptos_use_interval_fn::use_interval_fn;
use leptos_use_resize_observer::use_resize_observer;
use std::time::Duration;
use wasm_bindgen::JsCast;
use web_sys::{Element, Event};

/// How often a page looks at the date, in milliseconds. One timer for midnight would be late after the computer has slept.
const DATE_INTERVAL: u64 = 5_000;

/// The days since 1970 in the learner's time zone. They go on in a tab that stays open.
pub fn use_today() -> Memo<u32> {
    let tick = Trigger::new();
    use_interval_fn(move || tick.notify(), DATE_INTERVAL);
    Memo::new(move |_| {
        tick.track();
        dom::today()
    })
}

/// Calls a function before the browser's next frame, when all views have followed their signals.
pub fn in_next_frame(call: impl FnOnce() + 'static) {
    if let Ok(request) = request_animation_frame_with_handle(call) {
        on_cleanup(move || request.cancel());
    }
}

/// Whether an element is on the screen. On a phone, another tab hides it, which does not count as scrolling away.
pub fn use_is_in_view(element: Element) -> Signal<bool> {
    let is_in_view = RwSignal::new(false);
    use_intersection_observer(element, move |entries, _| {
        if let Some(entry) = entries.last().filter(|entry| entry.target().client_height() > 0) {
            is_in_view.set(entry.is_intersecting());
        }
    });
    is_in_view.into()
}

/// The width of an element in pixels; 0 while it is hidden.
pub fn use_width(element: NodeRef<leptos::html::Div>) -> RwSignal<f64> {
    let width = RwSignal::new(0.0);
    use_resize_observer(element, move |entries, _| {
        if let Some(entry) = entries.last() {
            width.set(entry.target().client_width().into());
        }
    });
    width
}

/// Calls a function once after `milliseconds`.
pub fn after(milliseconds: u64, call: impl FnOnce() + 'static) {
    if let Ok(timer) = set_timeout_with_handle(call, Duration::from_millis(milliseconds)) {
        on_cleanup(move || timer.clear());
    }
}

/// The target of an event, or its nearest ancestor that matches a selector.
pub fn closest(event: &Event, selector: &str) -> Option<Element> {
    event.target()?.dyn_into::<Element>().ok()?.closest(selector).ok()?
}

/// A derived value that you can override until it is derived again; a handle that can be copied.
pub struct Overridable<T: Send + Sync + 'static>(Memo<ArcRwSignal<T>>);

// A derived one would ask for a value that can be copied.
impl<T: Send + Sync> Clone for Overridable<T> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<T: Send + Sync> Copy for Overridable<T> {}

impl<T: Clone + Send + Sync> Overridable<T> {
    pub fn new(derive: impl Fn() -> T + Send + Sync + 'static) -> Self {
        Self(Memo::new_with_compare(move |_| ArcRwSignal::new(derive()), |_, _| true))
    }

    pub fn get(self) -> T {
        self.0.get().get()
    }

    pub fn set(self, value: T) {
        self.0.get_untracked().set(value);
    }
}

impl<T: Clone + Default + Send + Sync> Overridable<T> {
    /// One that has its default whenever `source` has changed.
    pub fn until<S>(source: impl Fn() -> S + Send + Sync + 'static) -> Self {
        Self::new(move || {
            source();
            T::default()
        })
    }
}

/// How far from its end, in pixels, a table still counts as scrolled to the end.
const END_TOLERANCE: i32 = 8;

/// Scrolls the table of writes in `host` to its end whenever `events` changes, as a terminal does. It leaves the table
/// alone while you have scrolled up or opened a row. `events` is `None` without a watch.
pub fn follow_newest_row(host: NodeRef<html::Div>, events: Signal<Option<u64>>) {
    // Where it has last scrolled to. Anything above that is your doing.
    let followed_to = StoredValue::new(0);

    Effect::new(move || {
        let Some(host) = host.get().filter(|_| events.get().is_some()) else { return followed_to.set_value(0) };
        in_next_frame(move || {
            let Some(table) = dom::query(&host, ".writes-table") else { return };
            let end = table.scroll_height() - table.client_height();
            let has_scrolled_up = table.scroll_top() + END_TOLERANCE < followed_to.get_value().min(end);
            if !has_scrolled_up && dom::query(&table, ".is-open").is_none() {
                table.set_scroll_top(end);
                followed_to.set_value(end);
            }
        });
    });
}
