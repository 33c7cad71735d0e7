//! Raft: the members on a ring with their timers, the messages between them, recent events, and the logs side
//! by side.

mod flights;
mod logs;
mod ring;
mod told;

use crate::base::{
    dom,
    paint::{Painter, el, focus_on, pressed},
};
use crate::link::world_link::EtcdFacet;
use crate::views::diagram::Packets;
use leptos::prelude::*;
use protocol::{ClockControl, Frame, Input, Part, SLOW};
use ring::Ring;
use std::rc::Rc;
use web_sys::{KeyboardEvent, MouseEvent};

/// The delays for a message, in microseconds: one is shorter than an election timeout, the other one longer.
const DELAYS: [u64; 2] = [200_000, 2_000_000];

/// Whether the clock is paused or slow enough to show messages at their real positions.
fn is_slow(world: EtcdFacet) -> bool {
    let clock = world.clock.get();
    !clock.playing || clock.speed <= SLOW
}

/// The shortest pause between two drawings, in milliseconds.
const PAUSE: i32 = 80;

/// A copy of a signal that changes at most once for each frame that the browser draws. The world reports up to 60 times a
/// second, which is more than a slow machine can draw.
fn paced<T: Clone + Send + Sync + 'static>(source: RwSignal<T>, shown: Signal<bool>) -> RwSignal<T> {
    let (copy, is_waiting) = (RwSignal::new(source.get_untracked()), Rc::new(std::cell::Cell::new(false)));
    Effect::new(move |_| {
        source.track();
        if shown.get() && !is_waiting.replace(true) {
            let is_waiting = is_waiting.clone();
            let update = move |_| {
                is_waiting.set(false);
                copy.set(source.get_untracked());
            };
            dom::after(PAUSE, move || dom::on_next_frame(update));
        }
    });
    copy
}

/// The members, then `between`, then the logs.
#[component]
pub fn RaftView(shown: Signal<bool>, between: AnyView) -> impl IntoView {
    let world = EtcdFacet::from_context();
    let (members, raft) = (paced(world.members, shown), paced(world.inside.raft, shown));
    let is_alone = Memo::new(move |_| world.members.with(Vec::len) == 1);
    let chosen = RwSignal::new(None::<u64>);
    let (picture, layer, side, tables) = (
        NodeRef::<leptos::svg::G>::new(),
        NodeRef::<leptos::svg::G>::new(),
        NodeRef::<leptos::html::Div>::new(),
        NodeRef::<leptos::html::Div>::new(),
    );
    let slow = Memo::new(move |_| is_slow(world));
    let packets = Packets::default();

    let painter = Painter::default();
    Effect::new(move |_| {
        let (Some(host), true) = (picture.get(), shown.get()) else { return };
        let now = world.clock.get().now;
        let mut kids = members.with(|members| {
            raft.with(|raft| {
                ring::draw(
                    members,
                    raft,
                    now,
                    slow.get(),
                    world.selected.get().as_ref().and_then(Part::member),
                    chosen.get(),
                )
            })
        });
        if world.has_no_members() {
            kids.extend(ring::nobody());
        }
        painter.paint(&host, kids);
    });
    let painter = Painter::default();
    Effect::new(move |_| {
        let (Some(host), true) = (side.get(), shown.get()) else { return };
        // The time is only read while the clock is paused or very slow, so that a fast one does not redraw the list.
        let now = if slow.get() { world.clock.get().now } else { 0 };
        let kids = raft.with(|raft| {
            if is_alone.get() {
                return members.with(|members| members.iter().map(told::alone).collect());
            }
            let mut kids = vec![told::happened(raft, slow.get()), el("h3", "").text("Messages on their way")];
            kids.extend(flights::list(raft, now, slow.get(), chosen.get()));
            kids
        });
        painter.paint(&host, kids);
    });
    // Timers have a resolution of a tenth of a second, and the logs are only laid out again when one of them changes.
    let tenths = Memo::new(move |_| world.clock.get().now / 100_000);
    let logs = Memo::new(move |_| {
        shown.get().then(|| members.with(|members| raft.with(|raft| logs::side_by_side(members, raft))))
    });
    let painter = Painter::default();
    Effect::new(move |_| {
        let (Some(host), true) = (tables.get(), shown.get()) else { return };
        let now = tenths.get() * 100_000;
        let logs = logs.get().unwrap_or_default();
        let kids =
            members.with(|members| raft.with(|raft| vec![logs, told::members(members, raft, now), told::peers(raft)]));
        painter.paint(&host, kids);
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
    let ring = StoredValue::new_local(Rc::new(Ring::default()));
    world.on_frame(move |frame: &Frame| {
        if shown.get_untracked() && !slow.get_untracked() {
            let names: Vec<&str> = frame.members.iter().map(|member| member.name.as_str()).collect();
            if let Some(layer) = layer.get_untracked() {
                ring.with_value(|ring| packets.add(&ring.of(&names), &layer, &frame.wire));
            }
        }
    });

    let act = move |word: Option<String>| {
        let Some(word) = word else { return };
        let (verb, object) = word.split_once(' ').unwrap_or((&word, ""));
        let message = object.parse().unwrap_or(0);
        match verb {
            "member" => {
                let name = Some(Part::Member(object.to_owned()));
                world.selected.update(|selected| *selected = if *selected == name { None } else { name });
            }
            "choose" => {
                // To select a message, it has to stay where it is.
                world.clock(ClockControl::Pause);
                chosen.set(Some(message));
                focus_on(&format!("drop {message}"));
            }
            "drop" => world.affect_message(Input::Drop { message }),
            "delay" => world.affect_message(Input::Delay { message, by: DELAYS[0] }),
            "hold" => world.affect_message(Input::Delay { message, by: DELAYS[1] }),
            "catch" => world.clock(ClockControl::Catch),
            _ => {}
        }
    };
    // A running cluster would cause endless announcements; when it is stepped, each step is announced.
    let latest = move || {
        let standing = !world.clock.get().playing;
        raft.with(|raft| raft.happened.last().filter(|_| standing).map(|happening| happening.text.clone()))
    };
    let click = move |event: MouseEvent| act(pressed(event.target()));
    let key = move |event: KeyboardEvent| {
        // Buttons handle these keys themselves, but the members are drawn elements.
        if matches!(event.key().as_str(), "Enter" | " ")
            && let Some(word) = pressed(event.target()).filter(|word| word.starts_with("member "))
        {
            event.prevent_default();
            act(Some(word));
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
            {between}
            <div class="raft-tables" id=super::LOG.0 tabindex="-1" node_ref=tables></div>
        </div>
    }
}
