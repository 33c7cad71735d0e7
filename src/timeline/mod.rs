//! The world's clock: back, play, pause, step, speed.

mod back;
mod speed;

pub use back::Back;

use crate::reactive::{Memo, live_text, on};
use crate::{
    parts::{Dialog, Parts},
    world_link::{Phase, WorldLink},
};
use leptos::prelude::*;
use protocol::ClockControl;

/// Formats world time as `MM:SS.mmm µµµ`, with hours if there are any.
pub fn clock_text(micros: u64) -> String {
    let (seconds, rest) = (micros / 1_000_000, micros % 1_000_000);
    let (minutes, second) = (seconds / 60, seconds % 60);
    let tail = format!("{second:02}.{:03} {:03}", rest / 1_000, rest % 1_000);
    match minutes / 60 {
        0 => format!("{minutes:02}:{tail}"),
        hours => format!("{hours}:{:02}:{tail}", minutes % 60),
    }
}

/// Formats a duration in a suitable unit: `20 µs`, `6.2 ms`, `1.5 s`.
pub fn duration(micros: u64) -> String {
    match micros {
        0..1_000 => format!("{micros} µs"),
        1_000..1_000_000 => format!("{}.{} ms", micros / 1_000, micros % 1_000 / 100),
        _ => format!("{}.{} s", micros / 1_000_000, micros % 1_000_000 / 100_000),
    }
}

#[component]
pub fn Timeline() -> impl IntoView {
    let world: WorldLink = expect_context();
    let parts: Parts = expect_context();
    let playing = Memo::new(move |_| world.clock.get().playing);
    let shown_speed = Memo::new(move |_| world.clock.get().speed);
    let idle = move || world.phase.get() != Phase::Ready;
    let position = move || speed::position(shown_speed.get());
    let choose = move |event| {
        if let Ok(position) = event_target_value(&event).parse() {
            world.clock(ClockControl::Speed(speed::at(position)));
        }
    };
    view! {
        <div class="timeline" role="group" aria-label="Clock of the cluster">
            <button
                type="button"
                class="icon-button"
                aria-label="Back"
                title="Back: to before something that was typed or done"
                disabled=idle
                on:click=on(move |_| parts.dialog.set(Some(Dialog::Back)))
            >
                <Icon d="M16 3.5v13l-8-6.5zM4 3.5h2.5v13H4z" />
            </button>
            <button
                type="button"
                class="icon-button"
                aria-label="Play"
                title="Play"
                disabled=idle
                aria-pressed=live_text(move || playing.get().to_string())
                on:click=on(move |_| world.clock(ClockControl::Play))
            >
                <Icon d="M5 3.5v13l11-6.5z" />
            </button>
            <button
                type="button"
                class="icon-button"
                aria-label="Pause time"
                title="Pause time"
                disabled=idle
                aria-pressed=live_text(move || (!playing.get()).to_string())
                on:click=on(move |_| world.clock(ClockControl::Pause))
            >
                <Icon d="M5 3.5h3.5v13H5zM11.5 3.5H15v13h-3.5z" />
            </button>
            <button
                type="button"
                class="icon-button"
                aria-label="Step"
                title="Step: to the next message or event, then stand still"
                disabled=idle
                on:click=on(move |_| world.clock(ClockControl::Step))
            >
                <Icon d="M4 3.5v13l8-6.5zM13.5 3.5H16v13h-2.5z" />
            </button>
            <label class="speed">
                <span class="visually-hidden">"Speed"</span>
                <input
                    type="range"
                    min="0"
                    max=speed::LAST.to_string()
                    step="1"
                    disabled=idle
                    prop:value=live_text(move || position().to_string())
                    aria-valuetext=live_text(move || speed::words(shown_speed.get()))
                    on:input=on(choose)
                />
                <span class="speed-value" aria-hidden="true">{live_text(move || speed::short(shown_speed.get()))}</span>
            </label>
            <span class="clock" role="timer" aria-label="Time in the cluster" aria-live="off">
                {live_text(move || clock_text(world.clock.get().now))}
            </span>
        </div>
    }
}

#[component]
fn Icon(d: &'static str) -> impl IntoView {
    view! {
        <svg viewBox="0 0 20 20" width="16" height="16" aria-hidden="true">
            <path d=d fill="currentColor" />
        </svg>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_clock_shows_microseconds() {
        assert_eq!(clock_text(0), "00:00.000 000");
        assert_eq!(clock_text(61_002_003), "01:01.002 003");
        assert_eq!(clock_text(3_600_000_000 + 500), "1:00:00.000 500");
    }

    #[test]
    fn durations_have_a_matching_unit() {
        assert_eq!(duration(20), "20 µs");
        assert_eq!(duration(6_240), "6.2 ms");
        assert_eq!(duration(40_250), "40.2 ms");
        assert_eq!(duration(1_500_000), "1.5 s");
    }
}
