//! The store of a drill. No world answers for it, so it draws its own panel.

use super::fit::scroll_to_marks;
use crate::base::shown::{Panel, Selection, ShownEvent};
use crate::base::{component::Family, paint::use_painter};
use crate::link::world_link::EtcdFacet;
use crate::views::hooks::in_next_frame;
use crate::views::panel_frame::{BriefPanel, InPanel};
use leptos::{html::Div, prelude::*};
use picture::selecting::marked;
use picture::store::{Press, Scene, briefs, draw};
use protocol::store::StillStore as Store;
use web_sys::MouseEvent;

fn scene(Store { view, now }: &Store) -> Scene {
    match view.command {
        Some(_) => Scene::new(view, &[], *now).without_bystanders(),
        None => Scene::at_rest(view, *now),
    }
}

#[component]
pub fn StillStore(store: Memo<Option<Store>>) -> impl IntoView {
    let shown = EtcdFacet::from_context().shown;
    let scene = Memo::new(move |_| store.read().as_ref().map(scene));
    let selected = move || match shown.panel.get()? {
        Panel::Selection(Selection::InDrill(selection)) => Some(*selection),
        _ => None,
    };

    let sentences = NodeRef::<Div>::new();
    let tables = NodeRef::<Div>::new();
    use_painter(sentences, move || scene.read().as_ref().map(draw::sentences));
    let painted = use_painter(tables, move || {
        let selected = selected();
        let is_selected = |press: &Press| Some(selected.as_ref() == Some(press.selection()?));
        Some(marked(draw::tables(scene.read().as_ref()?, false), &is_selected))
    });
    Effect::new(move || {
        scene.with(|_| ());
        if let Some(tables) = tables.get() {
            in_next_frame(move || scroll_to_marks(&tables));
        }
        // The next answer or drill brings another store.
        on_cleanup(move || {
            if untrack(selected).is_some() {
                shown.send(ShownEvent::Deselected);
            }
        });
    });

    let click = move |event: MouseEvent| {
        if let Some(Press::Select(selection)) = painted.pressed(&event) {
            shown.send(ShownEvent::Clicked(Selection::InDrill(Box::new(selection))));
        }
    };
    let panel = move || {
        let (selection, store) = (selected()?, store.get_untracked()?);
        let brief = briefs::of(&selection, &store.view, store.now);
        Some(view! { <BriefPanel brief family=Family::Etcd /> })
    };

    view! {
        <div class="store">
            <div class="store-head"><div node_ref=sentences></div></div>
            <div class="store-tables" role="group" aria-label="The store" data-one-stop="" tabindex="0" node_ref=tables on:click=click></div>
        </div>
        <Show when=move || selected().is_some()><InPanel>{panel}</InPanel></Show>
    }
}
