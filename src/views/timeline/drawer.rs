//! What the clock's button opens: the speed, and the past as lists of events and of messages.

use super::CLOCK;
use crate::base::escape::close_on_escape;
use crate::base::lazy::{LazyView, wasm_split};
use crate::base::{
    component::{Family, title},
    dom,
    layout::{Tab, TabList},
};
use crate::link::world_link::{Phase, TimelineFacet};
use crate::views::{diagram, hooks::closest, rows::Rows, story::TRACK};
use leptos::{either::Either, ev, prelude::*};
use page::time::{clock_text, seconds_text};
use picture::timeline::events::{self, Entry, Kind};
use picture::timeline::speed;
use protocol::{ClockControl, Part, WireFate, WireMessage};
use web_sys::Event;

const LISTS: [Tab<usize>; 2] = [
    Tab { value: 0, panel: "timeline-events", label: "Events" },
    Tab { value: 1, panel: "timeline-messages", label: "Messages" },
];

#[wasm_split(views, fallible)]
pub(crate) fn lazy_drawer(is_open: RwSignal<bool>) -> LazyView {
    Ok(ViewFn::from(move || view! { <Drawer is_open /> }))
}

#[component]
fn Drawer(is_open: RwSignal<bool>) -> impl IntoView {
    let chosen = RwSignal::new(0);
    close_when_left(is_open);

    let leave = Callback::new(move |()| {
        dom::focus(TRACK);
        is_open.set(false);
    });

    view! {
        <div class="drawer-head">
            <TabList label="The past" tabs=LISTS.to_vec() chosen on_choose=Callback::new(move |at| chosen.set(at)) />
            <Speed />
        </div>
        <div
            class="drawer-list"
            role="tabpanel"
            tabindex="0"
            id=move || LISTS[chosen.get()].panel
            aria-label=move || LISTS[chosen.get()].label
        >
            <Show when=move || chosen.get() == 0 fallback=Messages>
                <Events on_choice=leave />
            </Show>
        </div>
    }
}

/// Escape, a press or the focus elsewhere, and another world close the drawer.
fn close_when_left(is_open: RwSignal<bool>) {
    let world = TimelineFacet::from_context();

    let close_if_outside = move |event: &Event| {
        if closest(event, ".timeline-drawer, .timeline-bar > button").is_none() {
            is_open.set(false);
        }
    };
    dom::listen(window(), ev::pointerdown, move |event| close_if_outside(&event));
    dom::listen(window(), ev::focusin, move |event| close_if_outside(&event));
    close_on_escape(move || {
        dom::focus(CLOCK);
        is_open.set(false);
    });

    Effect::new(move || {
        if world.phase.get() != Phase::Ready {
            is_open.set(false);
        }
    });
}

/// The menu for the speed of the clock.
#[component]
fn Speed() -> impl IntoView {
    let world = TimelineFacet::from_context();
    let current = speed::position(world.clock.get_untracked().speed);

    let option = |position| {
        let speed = speed::at(position);
        view! {
            <option value=speed selected=position == current aria-label=speed::words(speed)>
                {speed::short(speed)}
            </option>
        }
    };
    let choose = move |event| {
        if let Ok(position) = event_target::<web_sys::HtmlSelectElement>(&event).selected_index().try_into() {
            world.clock(ClockControl::Speed(speed::at(position)));
        }
    };

    view! {
        <label for="timeline-speed">"Speed"</label>
        <select id="timeline-speed" on:change=choose>{(0..=speed::LAST).map(option).collect_view()}</select>
    }
}

/// Inputs and consequences, the latest first.
#[component]
fn Events(
    /// Runs after a button has led to another moment.
    on_choice: Callback<()>,
) -> impl IntoView {
    let world = TimelineFacet::from_context();
    let report = super::report(world.history);
    let entries = Memo::new(move |_| events::list(&report.read(), &world.inputs()));

    view! {
        <Show
            when=move || !entries.read().is_empty()
            fallback=|| view! {
                <p class="quiet">"Nothing has happened in this cluster yet, so there is nothing to go back to."</p>
            }
        >
            <ol>
                <Rows each=move || entries.get() key=Entry::clone let:entry>
                    <EventRow entry=entry.get_untracked() on_choice />
                </Rows>
            </ol>
        </Show>
    }
}

#[component]
fn EventRow(entry: Entry, on_choice: Callback<()>) -> impl IntoView {
    let world = TimelineFacet::from_context();
    let Entry { at, text, class, kind } = entry;

    let button = |verb: &'static str, about: &str, act: Callback<()>| {
        let label = format!("{verb} {about}");
        let press = move |_| {
            act.run(());
            on_choice.run(());
        };
        view! { <button type="button" class="button small" aria-label=label on:click=press>{verb}</button> }
    };
    let buttons = match kind {
        Kind::Consequence => {
            Either::Left(button("Show", &format!("when {text}"), Callback::new(move |()| world.look_at(Some(at)))))
        }
        Kind::Input { index, command } => Either::Right((
            command.map(|id| button("Follow", &text, Callback::new(move |()| world.replay_or_trace(id)))),
            button("Continue from before", &text, Callback::new(move |()| world.rewind(index))),
        )),
    };

    view! { <li class=class><span class="time">{seconds_text(at)}</span><span class="grow">{text}</span>{buttons}</li> }
}

/// The messages, the latest first.
#[component]
fn Messages() -> impl IntoView {
    let messages = TimelineFacet::from_context().history.messages;
    let latest_first = move || messages.get().into_iter().rev().collect();

    view! {
        <Show
            when=move || !messages.read().is_empty()
            fallback=|| view! { <p class="quiet">"Only heartbeats so far."</p> }
        >
            <ol>
                <Rows each=latest_first key=|message: &WireMessage| message.id let:message>
                    {move || message_row(message.get())}
                </Rows>
            </ol>
        </Show>
    }
}

fn message_row(message: WireMessage) -> impl IntoView {
    let mark = diagram::mark(message.kind);
    let end = |part: &Part| view! { <span class=format!("of {}", Family::of(part).class())>{title(part)}</span> };
    let fate = match message.fate {
        WireFate::Carried => "",
        WireFate::Lost => " · lost",
        WireFate::Refused => " · refused",
    };

    view! {
        <li>
            <span class="time">{clock_text(message.sent_at)}</span>
            <svg viewBox="-9 -9 18 18" aria-hidden="true">
                <path class=format!("packet {}", mark.class) d=mark.shape />
            </svg>
            <span class="grow">
                {end(&message.from)} " → " {end(&message.to)} {format!(" {}{fate}", message.label)}
            </span>
        </li>
    }
}
