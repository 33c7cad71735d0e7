//! Messages as text: a legend of their shapes, and a list of the latest ones.

use super::{kinds, schedule::is_heartbeat};
use crate::reactive::{Effect, Memo, RwSignal, each, live_flag, live_text, live_view, on};
use crate::{
    component::{Family, title},
    parts::{View, late},
    timeline::clock_text,
    world_link::WorldLink,
};
use leptos::prelude::*;
use protocol::{Frame, WireFate, WireKind, WireMessage};
use std::collections::VecDeque;

/// The number of messages in the list.
const KEPT: usize = 40;
/// The id of the button that saves the diagram as an image.
pub const SAVE: &str = "save-image";

/// The shapes with their meanings, and the button that opens the list.
#[component]
pub fn Legend(listing: RwSignal<bool>, saves: Signal<bool>) -> impl IntoView {
    let world: WorldLink = expect_context();
    // A single member sends no messages of Raft.
    let is_alone = Memo::new(move |_| world.members.with(|members| members.len() <= 1));
    let marks = kinds::LEGEND.map(|kind| {
        let is_raft = !matches!(kind, WireKind::Request | WireKind::Reply | WireKind::Event);
        let mark = kinds::mark(kind);
        view! {
            <li hidden=live_flag(move || is_raft && is_alone.get())>
                <svg viewBox="-9 -9 18 18" width="14" height="14" aria-hidden="true">
                    <path class=format!("packet {}", mark.class) d=mark.shape />
                </svg>
                {mark.label}
            </li>
        }
    });
    let replay = move || {
        let (id, text) = world.playback.latest.get()?;
        let label = format!("Replay {text}");
        Some(view! {
            <button type="button" class="button small replays" id="replay" aria-label=label.clone() title=label on:click=on(move |_| world.replay(id))>
                "▶ Replay"
            </button>
        })
    };
    view! {
        <div class="legend">
            <ul aria-label="Legend: messages on the wire; a hollow shape is the answer">{each(marks)}</ul>
            {live_view(replay)}
            <button
                type="button"
                class="button small"
                aria-expanded=live_text(move || listing.get().to_string())
                aria-controls="last-messages"
                on:click=on(move |_| listing.update(|open| *open = !*open))
            >
                "Last messages"
            </button>
            <button type="button" class="icon-button" id=SAVE aria-label="Save as image" title="Save as image" hidden=live_flag(move || !saves.get())>
                <svg viewBox="0 0 20 20" width="16" height="16" aria-hidden="true">
                    <path d="M10 3v10M6 9l4 4 4-4M3.5 14v3h13v-3" fill="none" stroke="currentColor" stroke-width="1.6" />
                </svg>
            </button>
        </div>
    }
}

/// The latest messages other than heartbeats. Screen readers do not announce changes in the list.
#[component]
pub fn Messages(open: RwSignal<bool>) -> impl IntoView {
    let world: WorldLink = expect_context();
    let kept: StoredValue<VecDeque<WireMessage>> = StoredValue::new(VecDeque::new());
    let shown = RwSignal::new(Vec::<WireMessage>::new());
    let show = move || shown.set(kept.with_value(|kept| kept.iter().rev().cloned().collect()));
    world.on_frame(move |frame: &Frame| {
        let mut news = false;
        kept.update_value(|kept| {
            let mut latest: Vec<&WireMessage> =
                frame.wire.iter().rev().filter(|message| !is_heartbeat(message.kind)).take(KEPT).collect();
            news = !latest.is_empty();
            while let Some(message) = latest.pop() {
                if kept.len() == KEPT {
                    kept.pop_front();
                }
                kept.push_back(message.clone());
            }
        });
        if news && open.get_untracked() {
            show();
        }
    });
    world.on_reset(move || {
        kept.update_value(VecDeque::clear);
        show();
    });
    Effect::new(move |_| {
        if open.get() {
            show();
        }
    });
    view! {
        <div class="messages" id="last-messages" hidden=live_flag(move || !open.get()) role="region" aria-label="Last messages" tabindex="0">
            {live_view(move || open.get().then(|| late(View::Messages(shown))))}
        </div>
    }
}

/// The list of the latest messages.
#[component]
pub fn List(shown: RwSignal<Vec<WireMessage>>) -> impl IntoView {
    live_view(move || {
        let messages = shown.get();
        if messages.is_empty() {
            view! { <p class="quiet">"Only heartbeats so far."</p> }.into_any()
        } else {
            view! { <ol>{each(messages.iter().map(line))}</ol> }.into_any()
        }
    })
}

fn line(message: &WireMessage) -> impl IntoView + use<> {
    let fate = match message.fate {
        WireFate::Carried => "",
        WireFate::Lost => " · lost",
        WireFate::Refused => " · refused",
    };
    let mark = kinds::mark(message.kind);
    view! {
        <li>
            <span class="time">{clock_text(message.sent_at)}</span>
            <svg viewBox="-9 -9 18 18" width="12" height="12" aria-hidden="true">
                <path class=format!("packet {}", mark.class) d=mark.shape />
            </svg>
            <span class=format!("of {}", Family::of(&message.from).class())>{title(&message.from)}</span>
            " → "
            <span class=format!("of {}", Family::of(&message.to).class())>{title(&message.to)}</span>
            <span class="what">{format!("{}{fate}", message.label)}</span>
        </li>
    }
}
