//! The drawing of a mechanism, which has the place of the diagram while it is the view of the subject.

use crate::base::layout::{Layout, Pane};
use crate::base::lazy::{LazyView, wasm_split};
use crate::base::paint::use_painter;
use crate::link::world_link::{Narrator, Phase, WorkbenchFacet, WorldLink};
use crate::views::hooks::use_width;
use leptos::{html, prelude::*};
use lesson::spotlight::{Spotlight, View};
use page::mechanism::{Film, label, offered_for, query};
use picture::mechanisms::{Period, draw};
use protocol::{Part, ToWorld, mechanisms::Mechanism, objects::Packed};

#[wasm_split(scenes, fallible)]
pub(crate) fn lazy_mechanism() -> LazyView {
    Ok(ViewFn::from(Drawing))
}

#[component]
fn Drawing() -> impl IntoView {
    let world = WorkbenchFacet::from_context();
    let film = RwSignal::new(Film::default());

    // A new world has to be asked again.
    let wanted = Memo::new(move |_| world.spotlight.shown.with(query).filter(|_| world.phase.get() == Phase::Ready));
    Effect::new(move || {
        if let Some(query) = wanted.get() {
            world.send(&ToWorld::Mechanism(Packed::of(&query)));
            film.set(Film::new(query));
        }
    });
    on_cleanup(move || world.send(&ToWorld::Mechanism(Packed::default())));
    Effect::watch(
        move || world.inside.mechanism.get(),
        move |report, _, _| film.write().take(report.open().unwrap_or_default()),
        false,
    );

    let host = NodeRef::<html::Div>::new();
    let width = use_width(host);
    use_painter(host, move || {
        let film = film.read();
        (!world.inside.is_page_hidden.get())
            .then(|| vec![draw::<()>(&film, &Period::latest(&film), width.get() as f32)])
    });

    let close = move |_| {
        world.spotlight.set(Narrator::Drawing, None);
        // The drawing of a step stays its subject, to which the diagram offers the way back.
        world.spotlight.shows_all.set(world.spotlight.chosen.with_untracked(query).is_some());
    };

    view! {
        <section class="mechanism-view" aria-label="Drawing" tabindex="0">
            <button type="button" class="button small" on:click=close>"Back to the diagram"</button>
            <div node_ref=host></div>
        </section>
    }
}

/// Makes the drawing of a part the subject of the picture.
pub fn show(world: WorldLink, layout: Layout, part: Part, mechanism: Mechanism) {
    let view = View::Mechanism(mechanism);
    layout.show(&view);
    world.spotlight.set(Narrator::Drawing, Some(Spotlight { view: Some(view), ..Spotlight::on([part]) }));
    world.spotlight.shows_all.set(false);
    layout.reveal(Pane::Cluster);
}

/// A button for each drawing that suits a part.
#[component]
pub fn Offers(part: Part) -> impl IntoView {
    let world = WorkbenchFacet::from_context();
    let layout: Layout = expect_context();

    let button = |mechanism: Mechanism| {
        let (part, words) = (part.clone(), label(&mechanism));
        let press = move |_| {
            world.end_story();
            layout.pressed.set(None);
            show(*world, layout, part.clone(), mechanism.clone());
        };
        view! { <button type="button" class="button small" on:click=press>{words}</button> }
    };
    let buttons: Vec<_> = offered_for(&part).into_iter().map(button).collect();

    (!buttons.is_empty())
        .then(|| view! { <div class="mechanism-offers" role="group" aria-label="Draw">"Draw:" {buttons}</div> })
}
