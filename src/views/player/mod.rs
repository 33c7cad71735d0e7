//! The one player of stories, followed commands and the examples of the insides. `page::player` decides what it shows.

mod bar;
mod buttons;
mod presenter;
mod save;
pub mod viewpoint;

pub use bar::{PlayerBar, PresentButton};
pub(crate) use presenter::lazy_presenter;
pub use save::SaveMenu;

use crate::base::shown::Panel;
use crate::base::{dom, flow::FlowLink};
use crate::link::world_link::{Playback, PlayerFacet};
use crate::views::{hooks::after, panel_frame::InPanel};
use leptos::prelude::*;
use page::player::{Direction, Effect as PlayerEffect, Event, Player, Script};
use web_sys::Element;

/// A player and its script; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct PlayerLink {
    flow: RwSignal<Player>,
    pub script: Signal<Script>,
    /// The index of the visible step.
    pub at: Memo<usize>,
    /// A later player has a higher one.
    number: usize,
    players: Players,
    /// The control with which you have opened it.
    opener: StoredValue<Option<Element>, LocalStorage>,
}

impl PlayerLink {
    /// A player at the first step. It keeps its place when the script changes, unless you call [`Self::restart`].
    pub fn new(script: impl Into<Signal<Script>>) -> Self {
        let script: Signal<Script> = script.into();
        let flow = RwSignal::new(Player::default());
        let players = Players::from_context();
        *players.count.write_value() += 1;
        let at = Memo::new(move |_| flow.read().at());
        let opener = StoredValue::new_local(None);
        let player = Self { flow, script, at, number: players.count.get_value(), players, opener };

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

    /// Returns to the first step of the script as it is now.
    pub fn restart(self) {
        self.send(self.script.read_untracked().announcement());
        self.send(Event::Go(0));
    }

    /// The id of a part of its bar.
    fn id(self, part: &str) -> String {
        format!("player-{}-{part}", self.number)
    }

    /// Gives its main button the focus, once that is on the page.
    fn focus(self) {
        let id = self.id("main");
        request_animation_frame(move || dom::focus(&id));
    }

    /// The same for a player that you have just opened, which remembers where you were.
    pub fn take_focus(self) {
        let opener = document().active_element().filter(|focused| focused.matches(".player *") != Ok(true));
        if opener.is_some() && !dom::nobody_has_focus() {
            self.opener.set_value(opener);
        }
        self.focus();
    }

    /// Gives the focus back if its bar has it. Call this before the bar closes. If the opener is gone or hidden
    /// afterward, the first of the `substitutes` gets it, which are selectors.
    pub fn return_focus(self, substitutes: &[&str]) {
        let bar = document().get_element_by_id(&self.id("bar"));
        if bar.is_none_or(|bar| bar.matches(":focus-within") != Ok(true)) {
            return;
        }

        let substitutes = substitutes.iter().filter_map(|selector| document().query_selector(selector).ok()?);
        let places: Vec<Element> = self.opener.get_value().into_iter().chain(substitutes).collect();
        request_animation_frame(move || {
            for place in &places {
                dom::focus_in_place(place);
                if dom::has_focus(place) {
                    break;
                }
            }
        });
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

    fn carry_out(self, PlayerEffect::Leave(direction): PlayerEffect) {
        self.players.left.set(Some(direction));
    }
}

/// The players of the page; a handle that can be copied. One can open over another, such as an inside over a story.
#[derive(Clone, Copy, Default)]
pub struct Players {
    /// Those whose bar is on the page.
    shown: RwSignal<Vec<PlayerLink>>,
    /// How many there have been.
    count: StoredValue<usize>,
    /// Set whenever a remote has found no step to go to.
    left: RwSignal<Option<Direction>>,
}

impl Players {
    pub fn from_context() -> Self {
        expect_context()
    }

    /// The latest one, which the remote controls. Reactive.
    pub fn top(self) -> Option<PlayerLink> {
        self.shown.read().iter().copied().max_by_key(|player| player.number)
    }

    /// The earliest one. Reactive.
    fn bottom(self) -> Option<PlayerLink> {
        self.shown.read().iter().copied().min_by_key(|player| player.number)
    }

    /// Lists a player until the current owner is cleaned up.
    fn add(self, player: PlayerLink) {
        self.shown.write().push(player);

        // A bar that moves to another place may be listed twice for a moment.
        on_cleanup(move || {
            self.shown.update(|shown| {
                if let Some(index) = shown.iter().position(|other| other.number == player.number) {
                    shown.remove(index);
                }
            });
        });
    }
}

/// Puts a bar into the panel. It stays behind what you select meanwhile, so that a remote and a link still find it.
#[component]
pub fn Seat(panel: Panel, children: ChildrenFn) -> impl IntoView {
    let shown = PlayerFacet::from_context().shown;
    let is_covered = Memo::new(move |_| shown.panel.read().as_ref() != Some(&panel));

    view! { <InPanel><div class="player-seat" hidden=is_covered>{children()}</div></InPanel> }
}

/// Gives the picture and the player the whole page, and the whole screen if the browser allows it; or ends that.
pub fn set_presented(playback: Playback, is_presented: bool) {
    playback.is_presented.set(is_presented);

    if !is_presented {
        leave_full_screen();
    } else if let Some(page) = document().document_element() {
        _ = page.request_fullscreen();
    }
}

fn leave_full_screen() {
    if document().fullscreen_element().is_some() {
        document().exit_fullscreen();
    }
}
