//! Raft: the members on a ring with their timers, the messages between them, recent events, and the logs side
//! by side.

mod flights;
mod logs;
mod ring;
mod told;

use crate::base::paint::{self, el, use_painter};
use crate::link::world_link::EtcdFacet;
use crate::views::diagram::Packets;
use crate::views::hooks::in_next_frame;
use leptos::{html, prelude::*, svg};
use leptos_use_timeout_fn::use_timeout_fn;
use protocol::{ClockControl, Frame, Input, Part, SLOW};
use ring::Ring;
use web_sys::{Event, KeyboardEvent, MouseEvent};

/// What a press in the view of Raft asks for. A message is named by its id.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Action {
    /// Opens or closes the panel of a member.
    Member(String),
    Choose(u64),
    Drop(u64),
    /// Delays a message by so many microseconds.
    Delay {
        message: u64,
        by: u64,
    },
    /// Stops the clock at the next message.
    Catch,
}

type Node = paint::Node<Action>;

/// Creates a table with a caption, columns and rows. If it is wider than the page, it scrolls on its own.
fn table(caption: &str, columns: &[&str], rows: Vec<Node>) -> Node {
    let heads = columns.iter().map(|name| el("th", "").with("scope", "col").text(name)).collect();
    let table = el("table", "")
        .kid(el("caption", "").text(caption))
        .kid(el("thead", "").kid(el("tr", "").kids(heads)))
        .kid(el("tbody", "").kids(rows));
    el("div", "scroll").with("tabindex", "0").with("role", "group").with("aria-label", caption).kid(table)
}

/// Whether the clock is paused or slow enough to show messages at their real positions.
fn is_slow(world: EtcdFacet) -> bool {
    let clock = world.clock.get();
    !clock.playing || clock.speed <= SLOW
}

/// The shortest pause between two drawings, in milliseconds.
const PAUSE: f64 = 80.0;

/// A copy of a signal that changes at most once for each frame that the browser draws. The world reports up to 60 times a
/// second, which is more than a slow machine can draw.
fn paced<T: Clone + Send + Sync + 'static>(source: RwSignal<T>, shown: Signal<bool>) -> RwSignal<T> {
    let copy = RwSignal::new(source.get_untracked());
    let is_waiting = StoredValue::new(false);

    let update = move || {
        if is_waiting.try_set_value(false).is_none() {
            copy.set(source.get_untracked());
        }
    };
    let pause = use_timeout_fn(move |()| request_animation_frame(update), PAUSE).start;

    Effect::new(move || {
        source.track();
        if shown.get() && !is_waiting.get_value() {
            is_waiting.set_value(true);
            pause(());
        }
    });
    copy
}

/// The members, then the children, then the logs.
#[component]
pub fn RaftView(shown: Signal<bool>, #[prop(optional)] children: Option<Children>) -> impl IntoView {
    let world = EtcdFacet::from_context();
    let (members, raft) = (paced(world.members, shown), paced(world.inside.raft, shown));
    let is_alone = Memo::new(move |_| world.members.with(Vec::len) == 1);
    let chosen = RwSignal::new(None::<u64>);
    let slow = Memo::new(move |_| is_slow(world));
    let layer = NodeRef::<svg::G>::new();
    let packets = Packets::default();

    let picture = NodeRef::<svg::G>::new();
    let painted_ring = use_painter(picture, move || {
        shown.get().then(|| {
            let now = world.clock.get().now;
            let selected = world.selected.get();
            let selected = selected.as_ref().and_then(Part::member);

            let mut kids = ring::draw(&members.read(), &raft.read(), now, slow.get(), selected, chosen.get());
            if world.has_no_members() {
                kids.extend(ring::nobody());
            }
            kids
        })
    });

    let side = NodeRef::<html::Div>::new();
    let painted_side = use_painter(side, move || {
        shown.get().then(|| {
            if is_alone.get() {
                return members.read().iter().map(told::alone).collect();
            }
            // The time is only read while the clock is paused or very slow, so that a fast one does not redraw the list.
            let now = if slow.get() { world.clock.get().now } else { 0 };

            let mut kids = vec![told::happened(&raft.read(), slow.get()), el("h3", "").text("Messages on their way")];
            kids.extend(flights::list(&raft.read(), now, slow.get(), chosen.get()));
            kids
        })
    });

    // Timers have a resolution of a tenth of a second, and the logs are only laid out again when one of them changes.
    let tenths = Memo::new(move |_| world.clock.get().now / 100_000);
    let logs = Memo::new(move |_| shown.get().then(|| logs::side_by_side(&members.read(), &raft.read())));
    let tables = NodeRef::<html::Div>::new();
    use_painter(tables, move || {
        let logs = logs.get()?;
        Some(vec![
            logs,
            told::members(&members.read(), &raft.read(), tenths.get() * 100_000),
            told::peers(&raft.read()),
        ])
    });

    Effect::new(move || {
        if let Some(message) = chosen.get() {
            in_next_frame(move || _ = painted_side.focus(&Action::Drop(message)));
        }
    });

    // In a fast cluster, messages are replayed as on the diagram; in a slow one, they are at their real positions.
    {
        let packets = packets.clone();
        Effect::new(move |_| {
            if slow.get() || !shown.get() {
                packets.clear();
            }
        });
    }
    let ring = StoredValue::new_local(Ring::default());
    world.on_frame(move |frame: &Frame| {
        if shown.get_untracked() && !slow.get_untracked() {
            let names: Vec<&str> = frame.members.iter().map(|member| member.name.as_str()).collect();
            if let Some(layer) = layer.get_untracked() {
                ring.with_value(|ring| packets.add(&ring.of(&names), &layer, &frame.wire));
            }
        }
    });

    let pressed = move |event: &Event| painted_ring.pressed(event).or_else(|| painted_side.pressed(event));
    let act = move |action| match action {
        Action::Member(name) => {
            let part = Some(Part::Member(name));
            world.selected.update(|selected| *selected = if *selected == part { None } else { part });
        }
        Action::Choose(message) => {
            // To select a message, it has to stay where it is.
            world.clock(ClockControl::Pause);
            chosen.set(Some(message));
        }
        Action::Drop(message) => world.affect_message(Input::Drop { message }),
        Action::Delay { message, by } => world.affect_message(Input::Delay { message, by }),
        Action::Catch => world.clock(ClockControl::Catch),
    };
    // A running cluster would cause endless announcements; when it is stepped, each step is announced.
    let latest = move || {
        let standing = !world.clock.get().playing;
        raft.with(|raft| raft.happened.last().filter(|_| standing).map(|happening| happening.text.clone()))
    };
    let click = move |event: MouseEvent| pressed(&event).into_iter().for_each(act);
    let key = move |event: KeyboardEvent| {
        // Buttons handle these keys themselves, but the members are drawn elements.
        if matches!(event.key().as_str(), "Enter" | " ")
            && let Some(action @ Action::Member(_)) = pressed(&event)
        {
            event.prevent_default();
            act(action);
        }
    };
    view! {
        <div class="inside-body" on:click=click on:keydown=key>
            <div class="raft-top" class:is-alone=move || is_alone.get() id=super::MEMBERS.0 tabindex="-1">
                <svg class="ring" viewBox=ring::VIEW_BOX role="group" aria-label="Members on a ring">
                    <g node_ref=picture></g>
                    <g class="packets" aria-hidden="true" node_ref=layer></g>
                </svg>
                <div class="raft-side">
                    <p class="outcome" role="status">{move || world.inside.outcome.get()}</p>
                    <p class="visually-hidden" role="status">{latest}</p>
                    <div node_ref=side tabindex="-1"></div>
                </div>
            </div>
            {children.map(|children| children())}
            <div class="raft-tables" id=super::LOG.0 tabindex="-1" node_ref=tables></div>
        </div>
    }
}
