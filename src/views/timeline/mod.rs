//! The timeline below the views: the clock, what you did and what followed, and the ways back and ahead.

mod drawer;
mod track;

use crate::base::button::{Button, refused_if};
use crate::base::lazy::{Lazy, LazyView, wasm_split};
use crate::base::{dom, escape::close_on_escape};
use crate::link::world_link::{History, Phase, TimelineFacet};
use crate::views::hooks::after;
use leptos::prelude::*;
use page::time::{clock_text, seconds_text};
use picture::timeline::{speed, words};
use protocol::ClockControl;
use protocol::timeline::{self, SKIP_LIMIT, Skipped, TimelineRequest};

/// The id of the button that opens the drawer.
const CLOCK: &str = "timeline-clock";
/// For how many milliseconds the timeline says what a step or a skip has found.
const NOTE_MS: u64 = 4_000;
const NOT_RUNNING: &str = "The cluster is not running.";

/// The timeline's place. Its content loads once there is a world.
#[component]
pub fn Timeline() -> impl IntoView {
    let world = TimelineFacet::from_context();
    let has_begun = Memo::new(move |had_begun| had_begun == Some(&true) || world.phase.get() == Phase::Ready);
    view! {
        <div
            class="timeline"
            class:stands-still=move || has_begun.get() && !world.clock.read().playing
            class:looks-back=move || looks_back(world)
            role="group"
            aria-label="Timeline"
        >
            <Show when=move || has_begun.get()>
                <Lazy view=lazy_bar fallback=|| () />
            </Show>
        </div>
    }
}

/// Whether you look at an earlier moment. That of a story has the player instead of the timeline's buttons.
fn looks_back(world: TimelineFacet) -> bool {
    world.history.looked_at.get().is_some_and(|at| world.playback.held_at.get() != Some(at))
}

/// The world's latest report, which is empty until there is one.
pub fn report(history: History) -> Memo<timeline::Timeline> {
    Memo::new(move |_| history.report.with(|packed| packed.open().unwrap_or_default()))
}

#[wasm_split(timeline, fallible)]
pub(crate) fn lazy_bar() -> LazyView {
    Ok(ViewFn::from(Bar))
}

/// The content of the timeline.
#[component]
fn Bar() -> impl IntoView {
    let world = TimelineFacet::from_context();
    let (report, looked_at, is_open) = (report(world.history), world.history.looked_at, RwSignal::new(false));
    let is_paused = Memo::new(move |_| !world.clock.get().playing);
    let runs = move || !is_paused.get() && looked_at.get().is_none();
    let refused = refused_if(move || world.phase.get() != Phase::Ready, NOT_RUNNING);
    let toggle = move || if runs() { "Pause time" } else { "Play" };
    let time = Memo::new(move |_| match (looked_at.get(), world.clock.get()) {
        (Some(at), _) => seconds_text(at),
        (None, clock) if clock.speed < speed::REAL => clock_text(clock.now),
        (None, clock) => seconds_text(clock.now),
    });
    let pace = Memo::new(move |_| match report.with(|report| report.skip) {
        Skipped::Running => "fast".to_owned(),
        _ => speed::short(world.clock.get().speed),
    });
    let is_looking_back = Memo::new(move |_| looks_back(world));
    Effect::new(move || {
        if is_looking_back.get() {
            close_on_escape(move || track::back_to_now(world));
        }
    });
    view! {
        <div class="timeline-bar" role="group" aria-label="Clock of the cluster">
            <Button
                classes="icon-button timeline-play"
                title=Signal::derive(move || toggle().to_owned())
                refused
                repeats=true
                on_press=move |_| world.clock(if untrack(runs) { ClockControl::Pause } else { ClockControl::Play })
                attr:aria-label=toggle
            >
                {icon(move || if runs() { "M5 3.5h3.5v13H5zM11.5 3.5H15v13h-3.5z" } else { "M5 3.5v13l11-6.5z" })}
            </Button>
            <NextMessage is_paused />
            <track::Track report />
            <Skip report />
            <Button
                classes="icon-button timeline-clock"
                title="Speed, events and messages"
                refused
                repeats=true
                on_press=move |_| is_open.update(|is_open| *is_open = !*is_open)
                attr:id=CLOCK
                attr:aria-expanded=move || is_open.get().to_string()
            >
                <span class="visually-hidden">"Clock "</span>
                <span class="clock">{move || time.get()}</span>
                <span class="timeline-pace">{move || pace.get()}</span>
            </Button>
            // The children of a button cannot have roles.
            <span class="visually-hidden" role="timer" aria-label="Time in the cluster">{move || time.get()}</span>
        </div>
        <Show when=move || is_open.get()>
            <div class="timeline-drawer" role="dialog" aria-label="Events and messages">
                <Lazy view=move || drawer::lazy_drawer(is_open) />
            </div>
        </Show>
    }
}

/// The button that steps the clock. It names the message, because not every picture draws it, and none with reduced motion.
#[component]
fn NextMessage(is_paused: Memo<bool>) -> impl IntoView {
    let world = TimelineFacet::from_context();
    let (asked_at, found) = (StoredValue::new(None), RwSignal::new(String::new()));
    world.on_frame(move |frame| {
        if asked_at.get_value().is_some_and(|at| frame.now != at || !frame.wire.is_empty()) {
            asked_at.set_value(None);
            found.set(frame.wire.first().map_or_else(|| "No message was sent.".into(), words::message));
        }
    });
    let note = NodeRef::<leptos::html::P>::new();
    Effect::new(move || {
        if !found.read().is_empty() {
            after(0, move || note.get_untracked().iter().for_each(|note| dom::keep_in_sight(note)));
            after(NOTE_MS, move || found.set(String::new()));
        }
    });

    let step = move |_| {
        found.set(String::new());
        asked_at.set_value(Some(world.clock.get_untracked().now));
        world.clock(ClockControl::Step);
    };
    let is_told = move || is_paused.get() && !found.read().is_empty();
    view! {
        <button
            type="button"
            class="icon-button"
            aria-label="Next message"
            title="Go on to the next message"
            hidden=move || !is_paused.get()
            on:click=step
        >
            {icon(|| "M4 3.5v13l8-6.5zM13.5 3.5H16v13h-2.5z")}
        </button>
        <p class=move || if is_told() { "timeline-note of-step" } else { "visually-hidden" } aria-live="polite" node_ref=note>
            {move || found.get()}
        </p>
    }
}

/// The button that skips ahead, and what has come of it.
#[component]
fn Skip(report: Memo<timeline::Timeline>) -> impl IntoView {
    let world = TimelineFacet::from_context();
    let (asked_at, found, is_told) = (RwSignal::new(None), RwSignal::new(String::new()), RwSignal::new(false));
    let skips = Memo::new(move |_| report.with(|report| report.skips));
    Effect::new(move |_| {
        // This run has cancelled the timer of the one before.
        is_told.set(false);
        let (1.., Some(from)) = (skips.get(), asked_at.get_untracked()) else { return };
        asked_at.set(None);
        report.with_untracked(|report| {
            found.set(match report.marks.iter().find(|mark| mark.at > from) {
                _ if report.skip == Skipped::InVain => {
                    format!("Nothing happened in {} minutes.", SKIP_LIMIT / 60_000_000)
                }
                Some(mark) => words::sentence(&mark.event),
                None => format!("It is {}.", seconds_text(report.now)),
            });
        });
        // The track has no room to name every mark.
        is_told.set(true);
        after(NOTE_MS, move || is_told.set(false));
    });
    let refused = Signal::derive(move || match world.phase.get() {
        Phase::Ready if asked_at.get().is_some() && report.read().skip == Skipped::Running => {
            Some("The cluster is already skipping ahead.")
        }
        Phase::Ready => None,
        _ => Some(NOT_RUNNING),
    });
    let skip = move |_| {
        is_told.set(false);
        asked_at.set(Some(report.with_untracked(|report| report.now)));
        world.timeline(TimelineRequest::Skip(SKIP_LIMIT));
    };
    view! {
        <Button
            classes="button small timeline-skip"
            title="Skip ahead to the next event"
            refused
            repeats=true
            on_press=skip
            attr:aria-label="Skip ahead"
        >
            <span>"Skip ahead"</span>
            {icon(|| "M2 4.5v11l8-5.5zM10 4.5v11l8-5.5z")}
        </Button>
        <p class=move || if is_told.get() { "timeline-note" } else { "visually-hidden" } aria-live="polite">
            {move || found.get()}
        </p>
    }
}

fn icon(path: impl Fn() -> &'static str + Send + 'static) -> impl IntoView {
    view! {
        <svg viewBox="0 0 20 20" width="16" height="16" aria-hidden="true"><path d=path fill="currentColor" /></svg>
    }
}
