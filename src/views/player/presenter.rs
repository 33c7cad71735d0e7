//! What a presenter needs around the players: the keys of a remote, the way out of a presentation, and the address.

use super::{Players, PresentButton, leave_full_screen, set_presented, viewpoint};
use crate::base::{
    dom,
    flow::FlowLink,
    layout::{Layout, Pane, Purpose},
    lazy::{LazyView, wasm_split},
    router::Router,
};
use crate::link::{embed, world_link::PlayerFacet};
use crate::views::console::{PROMPT, anywhere};
use crate::views::hooks::closest;
use leptos::{ev, prelude::*};
use page::player::remote::{self, Command, Focus, Setting};
use page::player::{Direction, Event};
use protocol::ClockControl;
use web_sys::KeyboardEvent;

/// What scrolls or has keys of its own.
const INDEPENDENT: &str = "dialog, .panel, .cm-editor, .pane-notes > :not(.panel-place)";
const FIELDS: &str = "input, textarea, select, [role=slider], [role=tab], [role=separator]";

#[wasm_split(picture, fallible)]
pub(crate) fn lazy_presenter() -> LazyView {
    Ok(ViewFn::from(Presenter))
}

#[component]
fn Presenter() -> impl IntoView {
    let world = PlayerFacet::from_context();
    let players = Players::from_context();
    let router: Router = expect_context();
    let layout: Layout = expect_context();
    let is_presented = world.playback.is_presented;
    let (types_anywhere, _) = anywhere::use_is_on();
    let remote = Remote { world, players, router, layout, types_anywhere };

    viewpoint::follow_address();
    // On the document, it gets a letter before the prompt does.
    dom::listen(document(), ev::keydown, move |event| untrack(|| remote.press(&event)));
    Effect::watch(move || players.left.get(), move |left, _, _| left.iter().for_each(|way| remote.leave(*way)), false);

    // The browser's own key can end full-screen mode.
    dom::listen(document(), ev::fullscreenchange, move |_| {
        if document().fullscreen_element().is_none() {
            is_presented.set(false);
        }
    });
    // A link or Back leads to a page, which a presentation would hide.
    let page = Memo::new(move |_| (router.visits.get(), router.route.get()));
    Effect::watch(move || page.get(), move |_, _, _| set_presented(world.playback, false), false);
    // So does a button whose result is in the console.
    let uncover_console = move || {
        if is_presented.get_untracked() {
            set_presented(world.playback, false);
        }
    };
    Effect::watch(move || layout.console_needed.track(), move |_, _, _| uncover_console(), false);

    // On the button Present, the next Space would end the presentation.
    let is_on = Memo::new(move |_| is_presented.get());
    let move_focus = move || match players.top() {
        _ if document().has_focus() != Ok(true) => {}
        Some(player) => player.focus(),
        None => request_animation_frame(|| dom::focus_first("#view-diagram [tabindex='0']")),
    };
    Effect::watch(move || is_on.get(), move |_, _, _| request_animation_frame(move || untrack(move_focus)), false);

    view! {
        <Show when=move || is_presented.get() && players.top().is_none()>
            <div class="presentation-exit"><PresentButton /></div>
        </Show>
    }
}

#[derive(Clone, Copy)]
struct Remote {
    world: PlayerFacet,
    players: Players,
    router: Router,
    layout: Layout,
    types_anywhere: Signal<bool>,
}

impl Remote {
    fn press(self, event: &KeyboardEvent) {
        let is_in = |selector| closest(event, selector).is_some();
        if event.default_prevented() || event.ctrl_key() || event.meta_key() || event.alt_key() || is_in(INDEPENDENT) {
            return;
        }

        let focus = match () {
            () if is_in(FIELDS) => Focus::Field,
            // Space goes on to the slide after the last step, instead of closing the presentation.
            () if is_in(".presented .player-main") => Focus::Other,
            () if is_in("button, summary, a") => Focus::Button,
            () => Focus::Other,
        };
        let is_on_slide = self.router.embedded && !self.layout.shows(Pane::Notes) && !self.layout.is_front();
        let setting = match () {
            () if self.world.playback.is_presented.get() => Setting::Presentation,
            () if is_on_slide || self.layout.purpose.get() == Purpose::Teach => {
                Setting::Classroom { has_prompt: self.types_anywhere.get() && self.layout.shows(Pane::Console) }
            }
            () if is_in(".player, .insides") => Setting::InPlayer,
            () => Setting::Elsewhere,
        };

        if remote::command(&event.key(), focus, setting).is_some_and(|command| self.obey(command)) {
            event.prevent_default();
        }
    }

    /// Returns whether the key has been used. If not, the browser may scroll the page around a frame.
    fn obey(self, command: Command) -> bool {
        let playback = self.world.playback;

        match (command, self.players.top()) {
            (Command::Play(event), Some(player)) => player.send(event),
            (Command::Play(Event::Move(direction)), None) => {
                self.leave(direction);
                return !self.router.embedded;
            }
            (Command::Play(_), None) => return false,
            (Command::TogglePresentation, _) => set_presented(playback, !playback.is_presented.get()),
            (Command::ToggleClock, _) => {
                let runs = self.world.clock.get().playing && playback.held_at.get().is_none();
                self.world.clock(if runs { ClockControl::Pause } else { ClockControl::Play });
            }
        }
        true
    }

    /// Goes on beyond the steps: to the slides around a frame, or in a classroom to the latest change and back.
    fn leave(self, direction: Direction) {
        let playback = self.world.playback;
        let is_presented = playback.is_presented.get_untracked();
        let is_teaching = self.layout.purpose.get_untracked() == Purpose::Teach;

        if self.router.embedded && !is_teaching {
            leave_full_screen();
            return embed::tell(self.router, embed::Event::Left(direction));
        }
        if direction == Direction::Back || !(is_teaching || is_presented) {
            return;
        }

        let is_following = self.world.shown.followed.with_untracked(Option::is_some);
        if is_following && !is_presented {
            self.world.end_story();
            dom::focus(PROMPT);
        } else if !is_following
            && self.layout.shown.story.get_untracked().is_none()
            && let Some((command, _)) = playback.latest.get_untracked()
        {
            self.world.replay(command);
        }
    }
}
