//! The small map of the cluster, whose boxes open the insides of their components.

use crate::base::paint::use_painter;
use leptos::{html, prelude::*};
use protocol::{Part, decisions::Target};
use web_sys::{KeyboardEvent, MouseEvent};

/// It fills the width of its parent. `picture::map::draw` describes `acting` and `path`.
#[component]
pub fn SmallMap(
    #[prop(into)] acting: Signal<Option<Part>>,
    #[prop(into, optional)] path: Signal<Vec<Part>>,
    /// Called with the component whose box you press.
    #[prop(into)]
    on_open: Callback<Target>,
) -> impl IntoView {
    let host = NodeRef::<html::Div>::new();
    let painted = use_painter(host, move || Some(vec![picture::map::draw(acting.read().as_ref(), &path.read())]));

    let click = move |event: MouseEvent| {
        if let Some(target) = painted.pressed(&event) {
            on_open.run(target);
        }
    };
    let press_key = move |event: KeyboardEvent| {
        if let Some(target) = painted.pressed(&event).filter(|_| matches!(event.key().as_str(), "Enter" | " ")) {
            event.prevent_default();
            event.stop_propagation();
            on_open.run(target);
        }
    };

    view! { <div class="map-host" translate="no" node_ref=host on:click=click on:keydown=press_key></div> }
}
