//! The drawing of a mechanism, which has the place of the diagram while it is the view of the subject.

use crate::base::lazy::{LazyView, wasm_split};
use crate::base::paint::{takes_as_press, use_painter};
use crate::base::shown::{Closeup, ShownEvent};
use crate::link::world_link::{Phase, WorkbenchFacet};
use crate::views::closeup::{CloseupButton, WayBack};
use leptos::{html, prelude::*};
use leptos_use_resize_observer::use_resize_observer;
use page::mechanism::{Film, label, offered_for, query};
use picture::{mechanisms::Figure, selecting::marked};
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
    let wanted = Memo::new(move |_| world.shown.subject.with(query).filter(|_| world.phase.get() == Phase::Ready));
    Effect::new(move || {
        if let Some(query) = wanted.get() {
            world.send(&ToWorld::Mechanism(Packed::of(&query)));
            film.set(Film::new(query));
        }
    });
    on_cleanup(move || world.send(&ToWorld::Mechanism(Packed::default())));
    Effect::watch(
        move || world.inside.mechanism.get(),
        move |report, _, _| {
            let report = report.open().unwrap_or_default();
            film.maybe_update(|film| {
                let is_news = film.is_changed_by(&report);
                film.take(report);
                is_news
            });
        },
        false,
    );

    let host = NodeRef::<html::Div>::new();
    let size = RwSignal::new((0.0_f32, 0.0_f32));
    use_resize_observer(host, move |entries, _| {
        if let Some(pane) = entries.last().map(|entry| entry.target()) {
            // The browser rounds these, and half a pixel too much would bring a scroll bar.
            size.set((pane.client_width() as f32 - 1.0, pane.client_height() as f32 - 1.0));
        }
    });

    let mut figure = Figure::default();
    let painted = use_painter(host, move || {
        let is_visible = size.get().1 > 0.0 && !world.inside.is_page_hidden.get();
        // The previous drawing stays for the moment that the world needs to answer.
        let is_asking = wanted.with(Option::is_some) && film.read().first().is_none();
        if !is_visible || is_asking {
            return None;
        }

        let drawing = figure.draw(&film.read(), &world.kubernetes.read(), &world.shown.subject.read(), size.get());
        Some(marked(vec![drawing], &|selection| Some(world.shown.is_selected(selection))))
    });
    let press = move |event: &web_sys::Event| {
        if let Some(selection) = painted.pressed(event) {
            world.shown.send(ShownEvent::Clicked(selection));
        }
    };
    let caption = Memo::new(move |_| film.with(Figure::caption));

    view! {
        <section class="mechanism-view" aria-label="Drawing">
            <Show when=move || world.shown.closeup.read().is_some()><WayBack /></Show>
            <div
                node_ref=host
                class="mechanism-pane"
                tabindex="0"
                on:click=move |event| press(&event)
                on:keydown=move |event| if takes_as_press(&event) { press(&event) }
            ></div>
            <Show when=move || world.shown.cast.with(Option::is_some)>
                {move || caption.get().map(|words| view! { <p class="mechanism-caption">{words}</p> })}
            </Show>
        </section>
    }
}

/// A button for each drawing that suits a part.
#[component]
pub fn Offers(part: Part) -> impl IntoView {
    let button = |mechanism: Mechanism| {
        let label = label(&mechanism);
        view! { <CloseupButton closeup=Closeup::Drawing(part.clone(), mechanism) label class="button small" /> }
    };
    let buttons: Vec<_> = offered_for(&part).into_iter().map(button).collect();

    (!buttons.is_empty())
        .then(|| view! { <div class="mechanism-offers" role="group" aria-label="Draw">"Draw:" {buttons}</div> })
}
