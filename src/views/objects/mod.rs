//! The view of the objects: cards in the flow of the page, with lines between them that follow where the cards are.

mod card;
mod command;
mod figure;
mod focus;
mod geometry;
mod lines;
mod rollout;
mod sheet;

pub use command::{command, place};
pub use figure::lazy_figures;

use crate::base::{
    dom,
    layout::{Layout, Pane},
    lazy::LazyView,
    paint::{Painter, pressed},
};
use crate::link::world_link::{ObjectsFacet, Phase};
use leptos::prelude::*;
use protocol::objects::{CardRole, ObjectsQuery, ObjectsView, Packed};
use protocol::{Input, Part, ToWorld};
use wasm_bindgen::{JsCast, closure::Closure};
use wasm_split_helpers::wasm_split;
use web_sys::{Element, Event, KeyboardEvent, MouseEvent, ResizeObserver};

/// What the view's controls work with; a handle that can be copied.
#[derive(Clone, Copy)]
struct Controls {
    world: ObjectsFacet,
    layout: Layout,
    query: RwSignal<ObjectsQuery>,
    view: Memo<Option<ObjectsView>>,
    /// How often an image was asked for.
    saves: RwSignal<u32>,
}

#[wasm_split(views, fallible)]
pub fn lazy_objects(shown: Signal<bool>) -> LazyView {
    Ok(ViewFn::from(move || view! { <Objects shown only=Vec::new() /> }))
}

/// All objects, or `only` those of a live figure.
#[component]
pub fn Objects(shown: Signal<bool>, only: Vec<figure::Name>) -> impl IntoView {
    let world = ObjectsFacet::from_context();
    let absence = figure::absence(&only);
    let view = Memo::new(move |_| {
        let all = world.inside.objects.with(|packed| packed.open())?;
        Some(if only.is_empty() { all } else { figure::narrowed(all, &only) })
    });
    let (host, layer) = (NodeRef::<leptos::html::Div>::new(), NodeRef::<leptos::html::Div>::new());
    let controls =
        Controls { world, layout: expect_context(), query: world.inside.objects_query, view, saves: RwSignal::new(0) };
    let size = RwSignal::new((0, 0));
    Effect::new(move |_| {
        if let Some(host) = host.get() {
            follow_size(&host, size);
        }
    });
    let (painter, mut lines) = (Painter::default(), lines::Lines::default());
    let (mut saved, mut known) = (0, None);
    let mut flown = Packed::default();
    Effect::new(move |_| {
        let (Some(host), Some(layer), true) =
            (host.get(), layer.get(), shown.get() && !world.inside.is_page_hidden.get())
        else {
            return;
        };
        size.track();
        let has_only_etcd = world.phase.get() == Phase::Ready && !world.has_kubernetes();
        let opened = world.selected.with(|part| part.as_ref()?.subject());
        view.with(|view| {
            let drawn = match &absence {
                Some(note) if view.as_ref().is_none_or(|view| view.spaces.is_empty()) => vec![note.clone()],
                _ => sheet::draw(view.as_ref(), opened.as_ref(), has_only_etcd),
            };
            painter.paint(&host, drawn);
            focus::keep_stop(&host);
            if controls.layout.is_playground() {
                focus::show_new(&host, view.as_ref(), &mut known);
            }
            let (links, flights) = view.as_ref().map(|view| (&view.links[..], &view.flights[..])).unwrap_or_default();
            if std::mem::replace(&mut saved, controls.saves.get()) != saved {
                let pane = host.closest(".object-pane").ok().flatten();
                pane.and_then(|pane| {
                    crate::base::paint::html_image::save(&pane, || lines.draw(&host, &layer, links, &[]))
                });
            }
            // The requests of a view start only once, however often it is drawn.
            let packed = world.inside.objects.get_untracked();
            lines.draw(&host, &layer, links, if flown == packed { &[] } else { flights });
            flown = packed;
        });
    });
    let click = move |event: MouseEvent| pressed(event.target()).into_iter().for_each(|does| controls.act(&does));
    let key = move |event: KeyboardEvent| {
        let is_handled = match event.key().as_str() {
            _ if event.alt_key() || event.ctrl_key() || event.meta_key() => false,
            "Escape" => controls.close(),
            key => host.get_untracked().is_some_and(|host| focus::step(&host, key)),
        };
        if is_handled {
            event.prevent_default();
            event.stop_propagation();
        }
    };
    let focused = move |_: Event| host.get_untracked().into_iter().for_each(|host| focus::keep_stop(&host));
    Effect::new(move |_| host.get().into_iter().for_each(|host| dom::listen(&host, "focusin", focused)));
    view! {
        <div class="object-view" on:click=click on:keydown=key>
            <div class="object-sheet" tabindex="-1" role="group" aria-label="Objects. The arrow keys move between them." node_ref=host></div>
            <div class="object-layer" aria-hidden="true" node_ref=layer></div>
        </div>
    }
}

impl Controls {
    /// Carries out the action of a button.
    fn act(self, does: &str) {
        let (verb, object) = does.split_once(' ').unwrap_or((does, ""));
        let number = object.parse::<u64>().unwrap_or_default();
        match verb {
            "space" => self.fold(object),
            "card" => self.open(number, false),
            "why" => self.open(number, true),
            "send" => self.send(number, None),
            "rate" => {
                if let Some((Ok(card), Ok(rate))) =
                    object.split_once(' ').map(|(card, rate)| (card.parse(), rate.parse()))
                {
                    self.send(card, Some(rate));
                }
            }
            "save" => self.saves.update(|count| *count += 1),
            "put" => {
                self.layout.reveal(Pane::Console);
                self.world.draft.set(Some(object.to_owned()));
            }
            _ => {}
        }
    }

    fn fold(self, name: &str) {
        let is_open = |view: &ObjectsView| view.spaces.iter().any(|space| space.name == name && space.is_open);
        let is_open = self.view.with_untracked(|view| view.as_ref().is_some_and(is_open));
        self.query.update(|query| {
            query.open.retain(|(known, _)| known != name);
            query.open.push((name.to_owned(), !is_open));
        });
    }

    /// Opens the panel of a card, or closes it if it is open.
    fn open(self, id: u64, asks_why: bool) {
        let part = self.view.with_untracked(|view| Some(Part::of(&sheet::find(view.as_ref()?, id)?.subject)));
        self.world.inside.asks_why.set(asks_why);
        self.world.selected.update(|selected| *selected = if *selected == part && !asks_why { None } else { part });
    }

    /// Closes the panel, and returns whether it was open.
    fn close(self) -> bool {
        let is_open = self.world.selected.with_untracked(Option::is_some);
        self.world.selected.set(None);
        is_open
    }

    /// Changes the rate of the traffic to a Service. Without a rate, starts or stops it.
    fn send(self, id: u64, rate: Option<u64>) {
        let found = self.view.with_untracked(|view| Some(sheet::find(view.as_ref()?, id)?.clone()));
        if let Some((CardRole::Sender(current), subject)) = found.map(|card| (card.role, card.subject)) {
            let (namespace, service) = (subject.namespace, subject.name);
            self.world.send(&ToWorld::Input(match rate {
                Some(rate) => Input::TrafficRate { namespace, service, rate },
                None => Input::Traffic { namespace, service, is_on: current.is_none() },
            }));
        }
    }
}

/// Keeps a signal at the size of an element, whose cards move when it changes.
fn follow_size(host: &Element, size: RwSignal<(i32, i32)>) {
    let target = host.clone();
    let callback = Closure::<dyn FnMut()>::new(move || size.set((target.client_width(), target.client_height())));
    if let Ok(observer) = ResizeObserver::new(callback.as_ref().unchecked_ref()) {
        observer.observe(host);
    }
    // The browser drops it together with the element.
    callback.into_js_value();
}
