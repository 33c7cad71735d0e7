//! The row of a player's buttons. Its main one stays the same element to the end, so Enter plays a whole story.

use super::PlayerLink;
use crate::base::flow::FlowLink;
use leptos::prelude::*;
use page::player::{Direction, Event, Player};
use web_sys::{KeyboardEvent, MouseEvent};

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
        view! { <button type="button" class="button player-exit" on:click=move |_| on_exit.run(index)>{label}</button> }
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
            <span class="visually-hidden" aria-live="polite">
                {move || main_exit.get().map(|_| "This is the last step.")}
            </span>
        </div>
    }
}

/// It keeps the focus at the first step, where a disabled button would lose it.
#[component]
fn Back(player: PlayerLink) -> impl IntoView {
    let can_move = player.select(|player| player.can_move(Direction::Back));
    let go_back = move |_| {
        if can_move.get_untracked() {
            player.send(Event::Move(Direction::Back));
        }
    };

    view! {
        <button type="button" class="button" aria-disabled=move || (!can_move.get()).to_string() on:click=go_back>
            "Back"
        </button>
    }
}

/// Next, and at the last step the way out.
#[component]
fn Main(player: PlayerLink, exit: Memo<Option<&'static str>>, on_exit: Callback<usize>) -> impl IntoView {
    let has_next = player.select(|player| player.can_move(Direction::Next));
    let is_waiting = player.select(Player::is_waiting);

    // A double click or a key that you hold hurries through the steps, but stops at the last one.
    let press = move |event: MouseEvent| match exit.get_untracked() {
        _ if has_next.get_untracked() => player.send(Event::Move(Direction::Next)),
        _ if event.detail() > 1 => {}
        Some(_) => on_exit.run(0),
        None => player.send(Event::Go(0)),
    };
    let stop_repeating = move |event: KeyboardEvent| {
        if event.repeat() && event.key() == "Enter" && !has_next.get_untracked() {
            event.prevent_default();
        }
    };

    view! {
        <button
            type="button"
            class="button player-main"
            class:primary=move || has_next.get() || exit.get().is_some()
            id=player.id("main")
            // The first caption is there before its live region is, so only this gets it announced.
            aria-describedby=player.id("caption")
            data-exit=move || exit.get().is_some()
            on:click=press
            on:keydown=stop_repeating
        >
            <Show when=move || is_waiting.get()>
                <span class="spinner"></span>
            </Show>
            {move || if has_next.get() { "Next" } else { exit.get().unwrap_or("Replay") }}
        </button>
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
