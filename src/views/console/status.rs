//! What the console shows while a command runs.

use super::type_on;
use crate::base::button::{Button, refused_if};
use crate::link::world_link::{ConsoleFacet, Phase};
use crate::views::hooks::after;
use leptos::prelude::*;

/// In milliseconds. Most commands end sooner, and would make the status flash.
const DELAY: u64 = 400;

#[component]
pub fn Status(running: Memo<bool>) -> impl IntoView {
    let world = ConsoleFacet::from_context();
    let is_busy = Memo::new(move |_| running.get() || world.queued.get() > 0);
    let playing = Memo::new(move |_| world.clock.get().playing);

    let is_hidden = RwSignal::new(true);
    Effect::new(move || {
        if is_busy.get() {
            after(DELAY, move || is_hidden.set(false));
        } else {
            is_hidden.set(true);
        }
    });

    let words = move || match (running.get(), world.queued.get()) {
        (false, 0) => String::new(),
        (false, _) if world.waits.with(String::is_empty) => "waiting".to_owned(),
        (false, _) => "waiting for the cluster".to_owned(),
        (true, 0) if !playing.get() => "running; time is paused".to_owned(),
        (true, 0) => "running".to_owned(),
        (true, waiting) => format!("running, {waiting} waiting"),
    };
    let refused = refused_if(move || world.phase.get() != Phase::Ready, "The cluster is not running.");
    let interrupt = move |_| {
        world.interrupt();
        type_on();
    };

    view! {
        <div class="console-status" hidden=move || is_hidden.get()>
            <span class="running" class:on=move || is_busy.get()>{words}</span>
            <Button classes="button small" title="Ctrl-C" refused on_press=interrupt>"Interrupt"</Button>
        </div>
    }
}
