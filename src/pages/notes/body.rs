//! HTML from the build, with the components that bring it to life.

use super::{buttons::CommandButtons, islands::Islands, put, terms::Terms};
use crate::base::{
    component::named,
    dom,
    island::{Text, decorate},
    layout::{Layout, Pane, Stage, prerendered::Prerendered},
};
use crate::link::world_link::NoteFacet;
use crate::views::hooks::{after, closest};
use leptos::{html::Div, prelude::*};
use lesson::data::PageData;
use std::sync::Arc;
use web_sys::{Element, MouseEvent};

/// The time after which the layout of a page is finished, in milliseconds.
const SETTLED: u64 = 200;

/// A page, or a piece of one.
#[component]
pub fn Body(
    /// From the site's build or from [`lesson::html`], which escape all strings of the content.
    html: String,
    class: &'static str,
    /// The data of the whole page; by default, that at the end of `html`.
    #[prop(optional)]
    data: Option<Arc<PageData>>,
    /// Draws components for places of the text that only the caller knows.
    #[prop(optional)]
    islands: Option<Callback<Text, AnyView>>,
) -> impl IntoView {
    let world = NoteFacet::from_context();
    let layout: Layout = expect_context();
    let prerendered: Prerendered = expect_context();
    let stage: Stage = expect_context();
    let data = data.unwrap_or_else(|| Arc::new(PageData::of(&html)));

    let root = NodeRef::<Div>::new();
    let is_filled = RwSignal::new(false);
    Effect::new(move || {
        // The reader sees the prerendered elements where they are until the page is built.
        let Some(root) = root.get().filter(|_| !prerendered.has_elements(&html) || stage.is_built()) else { return };
        if !prerendered.move_into(&root, &html) {
            root.set_inner_html(&html);
        }
        decorate(root.into());
        is_filled.set(true);
    });
    Effect::new(move || {
        // Measuring at once would cause an additional layout.
        if let Some(root) = root.get().filter(|_| stage.is_built()) {
            after(SETTLED, move || make_wide_blocks_focusable(&root));
        }
    });

    let select_component = move |event: MouseEvent| {
        let opens_elsewhere = event.ctrl_key() || event.meta_key() || event.shift_key();
        if let Some(link) = closest(&event, "a[data-component]").filter(|_| !opens_elsewhere) {
            event.prevent_default();
            layout.reveal(Pane::Cluster);
            if let Some(id) = link.get_attribute("data-component") {
                world.shown.select(named(&id));
            }
        }
    };
    let components = move || {
        let root = is_filled.get().then(|| root.get_untracked())??;
        let text = Text::new(root.into(), data.clone());
        untrack(|| put::follow_presses(text.root()));
        Some(view! {
            <CommandButtons root=text.root() />
            <Terms root=text.root() />
            <Islands text />
            {islands.map(|islands| untrack(|| islands.run(text)))}
        })
    };

    view! {
        <div class=class node_ref=root on:click=select_component></div>
        {components}
    }
}

/// Blocks that are wider than the page can be scrolled, which must also work with the keyboard.
fn make_wide_blocks_focusable(root: &Element) {
    let mut wide = dom::all(root, "pre, .table");
    wide.retain(|wide| wide.scroll_width() > wide.client_width());
    wide.iter().for_each(|wide| dom::set(wide, "tabindex", "0"));
}
