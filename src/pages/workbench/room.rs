//! Tells `page::room` what you use.

use crate::base::{layout::Layout, route::Route, router::Router};
use crate::link::store::{Kind, use_setting};
use leptos::prelude::*;
use page::room::{Event, Sizes};

pub fn follow(layout: Layout) {
    let router: Router = expect_context();
    // The panes do not move when another tab stores its sizes.
    let (stored_sizes, _) = use_setting(Kind::Panes, Sizes::default());
    layout.report(Event::Resized(stored_sizes.get_untracked()));

    Effect::new(move |was_text: Option<bool>| {
        let is_text = matches!(router.route.get(), Route::Tour | Route::Note(_) | Route::Lab(_));
        layout.report(Event::Navigated { is_among_texts: is_text && was_text == Some(true) });
        is_text
    });

    Effect::new(move |_| {
        if layout.shown.story.get().is_some() {
            layout.report(Event::ClusterUsed);
        }
    });
}
