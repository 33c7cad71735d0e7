//! What the clock's button opens: the speed, and the past as lists of events and of messages.

use super::{CLOCK, picture, speed, words};
use crate::base::{
    component::{Family, title},
    dom,
    layout::{Tab, TabList},
    lazy::LazyView,
    paint::{self, Node, Painter, button, el},
};
use crate::link::world_link::{Phase, TimelineFacet, clock_text, seconds_text};
use crate::views::{diagram, story::TRACK};
use leptos::prelude::*;
use protocol::timeline::Timeline;
use protocol::{ClockControl, Logged, Part, WireFate, WireKind, WireMessage};
use wasm_bindgen::JsCast;
use wasm_split_helpers::wasm_split;
use web_sys::{Element, KeyboardEvent, MouseEvent};

static LISTS: [Tab; 2] = [("timeline-events", "Events"), ("timeline-messages", "Messages")];
/// The most inputs in the list.
const INPUTS: usize = 200;

#[wasm_split(views, fallible)]
pub fn lazy_drawer(is_open: RwSignal<bool>) -> LazyView {
    Ok(ViewFn::from(move || view! { <Drawer is_open /> }))
}

#[component]
fn Drawer(is_open: RwSignal<bool>) -> impl IntoView {
    let world = TimelineFacet::from_context();
    let (report, chosen, list) = (super::report(world.history), RwSignal::new(0), NodeRef::<leptos::html::Div>::new());
    close_when_left(world, is_open);
    let painter = Painter::default();
    Effect::new(move |_| {
        let Some(host) = list.get() else { return };
        painter.paint(
            &host,
            match chosen.get() {
                0 => report.with(|report| events(report, &world.inputs())),
                _ => world.history.messages.with(|all| messages(all)),
            },
        );
    });
    let press = move |event: MouseEvent| {
        let does = paint::pressed(event.target());
        match does.as_ref().and_then(|does| does.split_once(' ')).map(|(verb, number)| (verb, number.parse::<u64>())) {
            Some(("undo", Ok(index))) => world.rewind(index as usize),
            Some(("story", Ok(id))) => world.replay(id),
            Some(("show", Ok(at))) => world.look_at(Some(at)),
            _ => return,
        }
        dom::focus(TRACK);
        is_open.set(false);
    };
    let current = speed::position(world.clock.get_untracked().speed);
    let option = |position| {
        let speed = speed::at(position);
        view! { <option value=speed.to_string() selected=position == current aria-label=speed::words(speed)>{speed::short(speed)}</option> }
    };
    let choose = move |event| {
        event_target_value(&event).parse().into_iter().for_each(|speed| world.clock(ClockControl::Speed(speed)))
    };
    view! {
        <div class="drawer-head">
            <TabList label="The past" tabs=&LISTS chosen=Signal::derive(move || chosen.get()) choose=Callback::new(move |at| chosen.set(at)) />
            <label for="timeline-speed">"Speed"</label>
            <select id="timeline-speed" on:change=choose>{(0..=speed::LAST).map(option).collect_view()}</select>
        </div>
        <div
            class="drawer-list"
            role="tabpanel"
            tabindex="0"
            id=move || LISTS[chosen.get()].0
            aria-label=move || LISTS[chosen.get()].1
            node_ref=list
            on:click=press
        ></div>
    }
}

/// Escape, a press or the focus elsewhere, and another world close the drawer.
fn close_when_left(world: TimelineFacet, is_open: RwSignal<bool>) {
    let outside = move |event: web_sys::Event| {
        let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
        if target.is_some_and(|target| matches!(target.closest(".timeline-drawer, .timeline-bar > button"), Ok(None))) {
            is_open.set(false);
        }
    };
    let escape = move |event: web_sys::Event| {
        if event.unchecked_ref::<KeyboardEvent>().key() == "Escape" {
            dom::focus(CLOCK);
            is_open.set(false);
        }
    };
    let listeners = [
        window_event_listener_untyped("pointerdown", outside),
        window_event_listener_untyped("focusin", outside),
        window_event_listener_untyped("keydown", escape),
    ];
    on_cleanup(move || listeners.into_iter().for_each(|listener| listener.remove()));
    Effect::new(move |_| {
        if world.phase.get() != Phase::Ready {
            is_open.set(false);
        }
    });
}

/// Inputs and consequences, the latest first. Unlike the track, it has every kind of input, however old.
fn events(timeline: &Timeline, inputs: &[Logged]) -> Vec<Node> {
    let row = |at: u64, class: &str, text: &str| {
        el("li", class).key(at).kid(el("span", "time").text(&seconds_text(at))).kid(el("span", "grow").text(text))
    };
    let action = |does: String, text: &str, about: &str| {
        button("button small", &does, text).with("aria-label", &format!("{text} {about}"))
    };
    let mut rows = Vec::new();
    for mark in timeline.marks.iter().rev().filter(|mark| !mark.event.is_input()) {
        let text = words::sentence(&mark.event);
        let show = action(format!("show {}", mark.at), "Show", &format!("when {text}"));
        rows.push((mark.at, row(mark.at, picture::class(&mark.event), &text).kid(show)));
    }
    let named =
        inputs.iter().enumerate().rev().filter_map(|(index, of)| Some((index, of.at, words::input(&of.input)?)));
    for (index, at, text) in named.take(INPUTS) {
        let mut commands = timeline.marks.iter().filter_map(|mark| words::followed(&mark.event));
        let command = commands.find(|command| command.started_at == at);
        let follow = command.map(|command| action(format!("story {}", command.id), "Follow", &text));
        let back = action(format!("undo {index}"), "Continue from before", &text);
        let place = rows.partition_point(|(other, _)| *other >= at);
        rows.insert(place, (at, row(at, "is-input", &text).kids_after(follow).kid(back)));
    }
    if rows.is_empty() {
        return vec![
            el("p", "quiet").text("Nothing has happened in this cluster yet, so there is nothing to go back to."),
        ];
    }
    vec![el("ol", "").kids(rows.into_iter().map(|(_, row)| row).collect())]
}

fn shape(kind: WireKind) -> Node {
    let mark = diagram::mark(kind);
    let outline = el("path", &format!("packet {}", mark.class)).with("d", mark.shape);
    el("svg", "").with("viewBox", "-9 -9 18 18").with("aria-hidden", "true").kid(outline)
}

/// The messages, the latest first.
fn messages(all: &[WireMessage]) -> Vec<Node> {
    let end = |part: &Part| el("span", &format!("of {}", Family::of(part).class())).text(&title(part));
    let row = |message: &WireMessage| {
        let fate = match message.fate {
            WireFate::Carried => "",
            WireFate::Lost => " · lost",
            WireFate::Refused => " · refused",
        };
        let what = el("span", "").text(&format!(" {}{fate}", message.label));
        let text =
            el("span", "grow").kids(vec![end(&message.from), el("span", "").text(" → "), end(&message.to), what]);
        el("li", "").key(message.id).kids(vec![
            el("span", "time").text(&clock_text(message.sent_at)),
            shape(message.kind),
            text,
        ])
    };
    let list = match all {
        [] => el("p", "quiet").text("Only heartbeats so far."),
        _ => el("ol", "").kids(all.iter().rev().map(row).collect()),
    };
    vec![list]
}
