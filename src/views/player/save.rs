//! The button that saves a picture, and its choice of formats.

use super::Players;
use crate::base::escape::close_on_escape;
use crate::base::{
    dom,
    paint::image::{self, Format},
};
use crate::views::hooks::in_next_frame;
use leptos::{html, prelude::*, task::spawn_local};
use page::player::file_name;
use wasm_bindgen::JsCast;
use web_sys::{Element, FocusEvent};

/// The file is named after the subject and the step of the player.
#[component]
pub fn SaveMenu(
    /// Finds the picture: an `<svg>` element, or a view that is made of HTML.
    picture: impl Fn() -> Option<Element> + Copy + Send + Sync + 'static,
    /// What the picture shows, such as "kube-scheduler", unless that is the whole cluster.
    #[prop(optional, into)]
    subject: MaybeProp<String>,
    /// Fits the picture to a new size.
    #[prop(optional, into)]
    on_resize: Option<Callback<()>>,
) -> impl IntoView {
    let players = Players::from_context();
    let is_open = RwSignal::new(false);
    let host = NodeRef::<html::Div>::new();
    let opener = NodeRef::<html::Button>::new();

    let close = move || {
        is_open.set(false);
        opener.get_untracked().iter().for_each(|opener| dom::focus_element(opener));
    };
    let formats = NodeRef::<html::Div>::new();
    Effect::new(move || {
        if let Some(formats) = formats.get().filter(|_| is_open.get()) {
            close_on_escape(close);
            in_next_frame(move || dom::keep_in_sight(&formats));
        }
    });
    let close_when_left = move |event: FocusEvent| {
        let next = event.related_target().and_then(|target| target.dyn_into::<web_sys::Node>().ok());
        if host.try_get_untracked().flatten().is_some_and(|host| !host.contains(next.as_ref())) {
            is_open.set(false);
        }
    };

    let name = move || {
        let step = players.top().map(|player| player.script.read().picture_name(player.at.get()));
        let words: Vec<String> = subject.get().into_iter().chain(step).collect();
        if words.is_empty() { "cluster-diagram".to_owned() } else { file_name(&words.join(" ")) }
    };
    let save = move |format| {
        close();
        let (Some(picture), name) = (picture(), untrack(name)) else { return };
        let fit = move || _ = on_resize.map(|on_resize| on_resize.try_run(()));
        spawn_local(async move { image::save(&picture, &name, format, fit).await });
    };

    view! {
        <div class="save-menu" node_ref=host on:focusout=close_when_left>
            <button
                type="button"
                class="icon-button"
                aria-label="Save as image"
                title="Save as image"
                aria-expanded=move || is_open.get().to_string()
                node_ref=opener
                on:click=move |_| is_open.update(|is_open| *is_open = !*is_open)
            >
                <svg viewBox="0 0 20 20" aria-hidden="true"><path d="M10 3v10M6 9l4 4 4-4M3.5 14v3h13v-3" /></svg>
            </button>
            // Safari does not focus a button on a click, so the menu would close before it.
            <div class="save-formats" node_ref=formats hidden=move || !is_open.get() on:mousedown=|event| event.prevent_default()>
                <button type="button" on:click=move |_| save(Format::Png)>"Save as PNG"</button>
                <button type="button" on:click=move |_| save(Format::Svg)>"Save as SVG"</button>
            </div>
        </div>
    }
}
