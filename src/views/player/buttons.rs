//! The row of a player's buttons. Its main one stays the same element to the end, so Enter plays a whole story.

use super::PlayerLink;
use crate::base::button::{Button, refused_if};
use crate::base::flow::FlowLink;
use crate::base::voice::say_changes;
use leptos::prelude::*;
use page::player::{Direction, Event, Player};
use web_sys::KeyboardEvent;

#[component]
pub fn Buttons(
    player: PlayerLink,
    has_steps: Memo<bool>,
    exits: Signal<Vec<&'static str>>,
    on_exit: Option<Callback<usize>>,
) -> impl IntoView {
    let is_at_end = player.select(Player::is_at_end);
    let exits = Memo::new(move |_| if is_at_end.get() { exits.get() } else { Vec::new() });
    let main_exit = Memo::new(move |_| exits.read().first().copied());
    let on_exit = Callback::new(move |index: usize| on_exit.iter().for_each(|on_exit| on_exit.run(index)));

    let other_exit = move |(index, label): (usize, &'static str)| {
        view! { <Button classes="button player-exit" on_press=move |_| on_exit.run(index)>{label}</Button> }
    };

    view! {
        <div class="player-buttons">
            <Show when=move || has_steps.get()>
                <Back player />
            </Show>
            <Show when=move || has_steps.get() || main_exit.get().is_some()>
                <Main player exit=main_exit on_exit />
            </Show>
            {move || exits.get().into_iter().enumerate().skip(1).map(other_exit).collect_view()}
            <Show when=move || has_steps.get() && exits.read().get(1).is_none()>
                <PlayByItself player />
            </Show>
            // Not every screen reader notices that a button has another label.
            <span class="visually-hidden" use:say_changes>
                {move || main_exit.get().map(|_| "This is the last step.")}
            </span>
        </div>
    }
}

#[component]
fn Back(player: PlayerLink) -> impl IntoView {
    let can_move = player.select(|player| player.can_move(Direction::Back));
    let refused = refused_if(move || !can_move.get(), "This is the first step.");
    view! { <Button refused repeats=true on_press=move |_| player.send(Event::Move(Direction::Back))>"Back"</Button> }
}

/// Next, and at the last step the way out.
#[component]
fn Main(player: PlayerLink, exit: Memo<Option<&'static str>>, on_exit: Callback<usize>) -> impl IntoView {
    let has_next = player.select(|player| player.can_move(Direction::Next));
    let is_waiting = player.select(Player::is_waiting);

    // A double click or a key that you hold hurries through the steps, but stops at the last one.
    let press = move |_| match exit.get_untracked() {
        _ if has_next.get_untracked() => player.send(Event::Move(Direction::Next)),
        Some(_) => on_exit.run(0),
        None => player.send(Event::Go(0)),
    };
    let stop_repeating = move |event: KeyboardEvent| {
        if event.repeat() && event.key() == "Enter" && !has_next.get_untracked() {
            event.prevent_default();
        }
    };

    view! {
        <Button
            classes="button player-main"
            repeats=has_next
            on_press=press
            class:primary=move || has_next.get() || exit.get().is_some()
            attr:id=player.id("main")
            attr:data-exit=move || exit.get().is_some()
            on:keydown=stop_repeating
        >
            <Show when=move || is_waiting.get()>
                <span class="spinner"></span>
            </Show>
            {move || if has_next.get() { "Next" } else { exit.get().unwrap_or("Replay") }}
        </Button>
    }
}

#[component]
fn PlayByItself(player: PlayerLink) -> impl IntoView {
    let is_on = player.select(Player::plays_by_itself);

    view! {
        <button
            type="button"
            class="button plain player-play"
            on:click=move |_| player.send(Event::PlayByItself(!is_on.get_untracked()))
        >
            {move || if is_on.get() { "Stop playing" } else { "Play by itself" }}
        </button>
    }
}
