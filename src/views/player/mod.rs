//! The one player of stories, followed commands and the examples of the insides. `page::player` decides what it shows.

mod bar;

pub use bar::PlayerBar;

use crate::base::flow::FlowLink;
use crate::views::hooks::after;
use leptos::prelude::*;
use page::player::{Effect as PlayerEffect, Event, Player, Script};

/// A player and its script; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct PlayerLink {
    flow: RwSignal<Player>,
    pub script: Signal<Script>,
    /// The index of the visible step.
    pub at: Memo<usize>,
}

impl PlayerLink {
    /// A player at the first step. It keeps its place when the script changes, unless you call [`Self::restart`].
    pub fn new(script: impl Into<Signal<Script>>) -> Self {
        let script: Signal<Script> = script.into();
        let flow = RwSignal::new(Player::default());
        let player = Self { flow, script, at: Memo::new(move |_| flow.read().at()) };

        let announcement = Memo::new(move |_| script.read().announcement());
        player.send(announcement.get_untracked());
        Effect::new(move || player.send(announcement.get()));

        let countdown = player.select(|player| player.is_counting_down().then(|| player.at()));
        Effect::new(move || {
            let time = countdown.get().and_then(|at| Some(script.read_untracked().steps.get(at)?.reading_time()));
            if let Some(time) = time {
                after(time, move || player.send(Event::Read));
            }
        });
        player
    }

    /// Returns to the first step.
    pub fn restart(self) {
        self.send(Event::Go(0));
    }
}

impl FlowLink for PlayerLink {
    type Flow = Player;
    type Event = Event;
    type Effect = PlayerEffect;

    fn flow(self) -> RwSignal<Player> {
        self.flow
    }

    fn handle(self, flow: &mut Player, event: Event) -> Vec<PlayerEffect> {
        flow.handle(event)
    }

    fn carry_out(self, PlayerEffect::Leave(_): PlayerEffect) {}
}
