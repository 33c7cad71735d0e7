//! The view of the objects: cards in the flow of the page, with lines between them that follow where the cards are.

mod card;
mod command;
mod figure;
mod focus;
mod lines;
mod rollout;
mod sheet;
mod subject;

pub use command::Command;
pub(crate) use figure::lazy_figures;

use crate::base::shown::{Selection, ShownEvent};
use crate::base::{
    layout::Layout,
    lazy::{LazyView, wasm_split},
};
use crate::link::world_link::{ObjectsFacet, Phase};
use crate::views::hooks::in_next_frame;
use leptos::{html, prelude::*};
use leptos_use_resize_observer::use_resize_observer;
use lines::Lines;
use protocol::objects::{ObjectsView, Packed};
use protocol::{Input, Part, Subject, ToWorld};
use sheet::Sheet;
use web_sys::KeyboardEvent;

#[wasm_split(views, fallible)]
pub(crate) fn lazy_objects(shown: Signal<bool>) -> LazyView {
    Ok(ViewFn::from(move || view! { <Objects shown only=Vec::new() /> }))
}

/// All objects, or `only` those of a live figure.
#[component]
pub fn Objects(shown: Signal<bool>, only: Vec<figure::Name>) -> impl IntoView {
    let world = ObjectsFacet::from_context();
    let layout: Layout = expect_context();

    let named = only.first().cloned();
    let is_visible = Memo::new(move |_| shown.get() && !world.inside.is_page_hidden.get());
    let objects = Memo::new(move |last: Option<&Option<ObjectsView>>| {
        if !is_visible.get() {
            return last.cloned().flatten();
        }
        let all = match &*world.playback.shot.read() {
            Some(followed) => followed.scene.known.objects.open()?,
            None => world.inside.objects.read().open()?,
        };
        Some(if only.is_empty() { all } else { figure::narrowed(all, &only) })
    });
    let controls = Controls {
        world,
        opened: Memo::new(move |_| world.shown.part.read().as_ref()?.subject()),
        is_stale: Memo::new(move |_| objects.read().as_ref().is_some_and(|view| view.is_stale)),
    };

    let host = NodeRef::<html::Div>::new();
    let layer = NodeRef::<html::Div>::new();
    let lines = StoredValue::new_local(Lines::default());
    let flown = StoredValue::new(Packed::default());
    let draw_lines = move || {
        let (Some(host), Some(layer)) = (host.get_untracked(), layer.get_untracked()) else { return };
        let objects = objects.read_untracked();
        let (links, flights) = objects.as_ref().map(|view| (&view.links[..], &view.flights[..])).unwrap_or_default();

        // The requests of a view start only once, however often it is drawn.
        let packed = world.inside.objects.get_untracked();
        let is_new = std::mem::replace(&mut *flown.write_value(), packed.clone()) != packed;
        lines.write_value().draw(&host, &layer, links, if is_new { flights } else { &[] });
    };

    // The cards move when the size changes.
    let resized = Trigger::new();
    use_resize_observer(host, move |_, _| resized.notify());

    let known_apps = StoredValue::new(None);
    Effect::new(move || {
        let Some(host) = host.get().filter(|_| is_visible.get()) else { return };
        let is_playground = layout.is_playground();
        objects.track();
        resized.track();

        in_next_frame(move || {
            focus::keep_stop(&host);
            if is_playground {
                focus::show_new(&host, objects.read_untracked().as_ref(), &mut known_apps.write_value());
            }
            draw_lines();
        });
    });
    subject::follow(host, objects, is_visible);

    let key = move |event: KeyboardEvent| {
        let is_handled = match event.key().as_str() {
            _ if event.alt_key() || event.ctrl_key() || event.meta_key() => false,
            key => host.get_untracked().is_some_and(|host| focus::step(&host, key)),
        };
        if is_handled {
            event.prevent_default();
            event.stop_propagation();
        }
    };

    let has_only_etcd = Memo::new(move |_| world.phase.get() == Phase::Ready && !world.has_kubernetes());
    view! {
        <div class="object-view" on:keydown=key>
            <div
                class="object-sheet"
                tabindex="-1"
                role="toolbar"
                aria-label="Objects. The arrow keys move between them."
                node_ref=host
                on:focusin=move |_| host.get_untracked().iter().for_each(|host| focus::keep_stop(host))
            >
                <Sheet objects named has_only_etcd controls host on_resize=draw_lines />
            </div>
            <div class="object-layer" aria-hidden="true" node_ref=layer></div>
        </div>
    }
}

/// What the buttons of the view do; a handle that can be copied.
#[derive(Clone, Copy)]
struct Controls {
    world: ObjectsFacet,
    /// The object whose panel is open.
    opened: Memo<Option<Subject>>,
    /// Whether etcd is down, so that no Service can be looked up.
    is_stale: Memo<bool>,
}

impl Controls {
    fn set_open(self, namespace: String, is_open: bool) {
        // A followed step has neither other namespaces nor traffic.
        self.world.end_story();
        self.world.inside.objects_query.update(|query| {
            query.open.retain(|(known, _)| *known != namespace);
            query.open.push((namespace, is_open));
        });
    }

    /// Opens the panel of an object, or closes it if it is open.
    fn toggle(self, subject: &Subject) {
        self.world.shown.click(Part::of(subject));
    }

    /// Opens the panel of an object with its causes.
    fn ask_why(self, subject: &Subject) {
        self.world.shown.send(ShownEvent::Selected(Selection::Causes(Part::of(subject))));
    }

    /// Starts or stops the traffic to a Service.
    fn switch_traffic(self, Subject { namespace, name, .. }: Subject, is_on: bool) {
        self.world.send(&ToWorld::Input(Input::Traffic { namespace, service: name, is_on }));
    }

    /// Sends so many requests a second to a Service.
    fn set_rate(self, Subject { namespace, name, .. }: Subject, rate: u64) {
        self.world.send(&ToWorld::Input(Input::TrafficRate { namespace, service: name, rate }));
    }
}
