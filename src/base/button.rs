//! The button for whatever can be refused, or runs a command. Any other button is a plain element.

use crate::base::dom;
use leptos::{ev, html, prelude::*};
use wasm_bindgen::JsCast;
use web_sys::{Element, Event, MouseEvent};

/// The room in pixels that the reason for a refusal needs above its button.
const ROOM_ABOVE: f64 = 80.0;

/// Why a press would do nothing; `None` while the button works.
pub type Refusal = Signal<Option<&'static str>>;

/// A refusal with one reason.
pub fn refused_if(is_refused: impl Fn() -> bool + Send + Sync + 'static, reason: &'static str) -> Refusal {
    Signal::derive(move || is_refused().then_some(reason))
}

/// Whether an event is the second half of a double click. That would run a command again, undo a fault, or press
/// whatever has taken the button's place. Painted pictures and the build's markup ask this themselves.
pub fn is_second_click(event: &Event) -> bool {
    event.dyn_ref::<MouseEvent>().is_some_and(|click| click.detail() > 1)
}

/// A button that ignores the second half of a double click. While it is refused, it keeps its place and the focus, and
/// answers a press with the reason.
#[component]
pub fn Button(
    on_press: impl FnMut(MouseEvent) + 'static,
    #[prop(optional, into)] refused: Refusal,
    /// Whether every click counts, as with a button that steps through something.
    #[prop(optional, into)]
    repeats: Signal<bool>,
    #[prop(into, default = "button".to_owned())] classes: String,
    /// The reason for a refusal takes its place.
    #[prop(optional, into)]
    title: MaybeProp<String>,
    #[prop(optional)] element: NodeRef<html::Button>,
    #[prop(optional)] children: Option<Children>,
) -> impl IntoView {
    draw(Box::new(on_press), refused, repeats, classes, title, element, children)
}

/// Without the type of the handler, all buttons share this code.
fn draw(
    mut on_press: Box<dyn FnMut(MouseEvent)>,
    refused: Refusal,
    repeats: Signal<bool>,
    classes: String,
    title: MaybeProp<String>,
    element: NodeRef<html::Button>,
    children: Option<Children>,
) -> impl IntoView {
    let LatestRefusal(latest) = expect_context();
    let press = move |event: MouseEvent| {
        if is_second_click(&event) && !repeats.get_untracked() {
            return;
        }
        match refused.get_untracked() {
            Some(reason) => latest.set(element.get_untracked().map(|button| Explanation::at(&button, reason))),
            None => on_press(event),
        }
    };

    view! {
        <button
            type="button"
            class=classes
            title=move || refused.get().map(str::to_owned).or_else(|| title.get())
            aria-disabled=move || refused.get().is_some().to_string()
            node_ref=element
            on:click=press
        >
            {children.map(|children| children())}
        </button>
    }
}

/// The reason for a refusal, with its place in the window.
#[derive(Clone, Copy)]
struct Explanation {
    reason: &'static str,
    /// The middle of the button, and the edge at which the reason stands, in pixels.
    x: f64,
    y: f64,
    is_above: bool,
}

impl Explanation {
    fn at(button: &Element, reason: &'static str) -> Self {
        let area = button.get_bounding_client_rect();
        let is_above = area.top() > ROOM_ABOVE;
        Self {
            reason,
            x: area.left() + area.width() / 2.0,
            y: if is_above { area.top() } else { area.bottom() },
            is_above,
        }
    }
}

/// That of the latest press, if it was refused; a context.
#[derive(Clone, Copy, Default)]
pub struct LatestRefusal(RwSignal<Option<Explanation>>);

/// Shows that reason at its button, until you do anything else. A `title` alone reaches neither a finger nor a keyboard.
#[component]
pub fn RefusalNote() -> impl IntoView {
    let LatestRefusal(latest) = expect_context();
    dom::listen(document(), ev::pointerdown, move |_| latest.set(None));
    dom::listen(document(), ev::keydown, move |_| latest.set(None));
    dom::listen(document(), ev::wheel, move |_| latest.set(None));

    let note = |Explanation { reason, x, y, is_above }| {
        view! { <p class="refusal" class:is-above=is_above style:--x=format!("{x}px") style:--y=format!("{y}px")>{reason}</p> }
    };
    view! { <div aria-live="polite">{move || latest.get().map(note)}</div> }
}
