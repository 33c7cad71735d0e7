//! The frame in which the author's lab runs.

use crate::base::dom;
use crate::base::route::{FOREIGN, FRAME};
use crate::base::router::Router;
use crate::link::store::{Kind, use_setting};
use crate::views::{hooks::after, share::snippet};
use leptos::{ev, html::Iframe, prelude::*};
use page::theme::Theme;
use tutorial::foreign;

/// The pause in typing after which the frame shows the new text, in milliseconds.
const PAUSE: u64 = 700;

/// The running lab. While the text has a mistake, the last version without one continues.
#[component]
pub fn Preview(
    #[prop(into)] text: Signal<String>,
    /// Whether the text has no mistake that keeps it from running.
    can_run: Signal<bool>,
) -> impl IntoView {
    let router: Router = expect_context();
    let frame = NodeRef::<Iframe>::new();
    let frame_window = move || frame.get_untracked()?.content_window();
    let is_shown = RwSignal::new(false);

    let show = move || {
        let Some(window) = frame_window() else { return };
        is_shown.set(true);
        // Only the part after `#` changes, so the frame keeps its cluster, and the history gets no entry.
        let _ = window.location().replace(&link(router, &text.read_untracked()));
    };
    Effect::new(move || {
        text.track();
        if can_run.get() {
            after(if is_shown.get_untracked() { PAUSE } else { 0 }, show);
        }
    });

    let (theme, _) = use_setting(Kind::Theme, Theme::Auto);
    let tell_theme = move |theme: Theme| {
        // This only fails if the target is not a valid origin.
        let _ = frame_window().map(|window| window.post_message(&format!("theme={theme}").into(), "/"));
    };
    Effect::new(move || tell_theme(theme.get()));
    // The frame has no listener for its theme until its code runs, and then says so.
    dom::listen(window(), ev::message, move |_| tell_theme(theme.get_untracked()));

    view! {
        <section class="write-preview" aria-label="Preview">
            <p class="write-waits" hidden=is_shown>"Your lab runs here as soon as its format has no mistakes."</p>
            <iframe
                id="preview"
                title="The running lab"
                allow="clipboard-write; fullscreen"
                hidden=move || !is_shown.get()
                node_ref=frame
            ></iframe>
        </section>
    }
}

/// The address at which a lab runs in a page that stores nothing.
pub fn link(router: Router, text: &str) -> String {
    snippet::address(router, &format!("{FRAME}?page=labs/{FOREIGN}#{}", foreign::to_fragment(text)))
}
