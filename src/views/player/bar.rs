//! What you see of a player: its title, its progress, the caption and the buttons.

use super::{PlayerLink, Players, buttons::Buttons, set_presented};
use crate::base::button::{Button, refused_if};
use crate::base::escape::close_on_escape_unless;
use crate::base::voice::{Voice, say_changes};
use crate::base::{component::Family, flow::FlowLink, shown::Panel};
use crate::link::world_link::PlayerFacet;
use crate::views::hooks::after;
use leptos::{html, prelude::*};
use page::player::{Event, Player, Step};
use page::speech;
use picture::insides::split_at_names;

/// In milliseconds. Most steps come sooner, and would make the words about their wait flash.
const WAIT_DELAY: u64 = 400;

/// A card in a narrow place, and a bar in a wide one.
#[component]
pub fn PlayerBar(
    player: PlayerLink,
    /// Ends what the player shows. Without it, the bar has no button for that.
    #[prop(optional, into)]
    on_close: Option<Callback<()>>,
    /// The labels of the ways out at the last step. The main button takes the first, and replays without one.
    #[prop(optional, into)]
    exits: Signal<Vec<&'static str>>,
    /// Gets the index of the one that you have pressed.
    #[prop(optional)]
    on_exit: Option<Callback<usize>>,
    /// A figure in a text cannot be presented, and the remote leaves it alone.
    #[prop(optional)]
    is_figure: bool,
    /// Whether a story's copy has become your cluster. That replaces the title, so that the caption keeps its room.
    #[prop(optional, into)]
    is_kept: Signal<bool>,
    /// What a step shows below its words.
    #[prop(optional, into)]
    evidence: Option<ViewFn>,
    /// More buttons.
    #[prop(optional)]
    children: Option<Children>,
) -> impl IntoView {
    let title = Memo::new(move |_| player.script.read().title.clone());
    let step = Memo::new(move |_| {
        let script = player.script.read();
        let waiting = || Step { text: script.waiting_words.clone(), ..Step::default() };
        script.steps.get(player.at.get()).cloned().unwrap_or_else(waiting)
    });
    let has_steps = Memo::new(move |_| player.script.with(|script| script.steps.len() + script.steps_to_come > 1));

    if !is_figure {
        Players::from_context().add(player);
    }
    // In a presentation, the key ends that first.
    let is_presented = PlayerFacet::from_context().playback.is_presented;
    let shown = PlayerFacet::from_context().shown;
    let is_in_front = Memo::new(move |_| matches!(*shown.panel.read(), Some(Panel::Follow | Panel::Story)));
    Effect::new(move || {
        if let Some(on_close) = on_close.filter(|_| is_in_front.get()) {
            close_on_escape_unless(is_presented.into(), move || on_close.run(()));
        }
    });

    view! {
        <section class="player" id=player.id("bar") aria-label=title tabindex="-1" data-keeps-focus=".player-main">
            <div class="player-grid">
                <p class="player-title eyebrow" class:is-kept=is_kept use:say_changes>
                    {move || if is_kept.get() { "This is now your cluster.".to_owned() } else { title.get() }}
                </p>
                <Show when=move || has_steps.get()>
                    <Progress player />
                </Show>
                <Caption step evidence is_figure />
                <div class="player-actions"><Wait player />{children.map(|children| children())}</div>
                <Buttons player has_steps exits on_exit />
                <div class="player-tools">
                    {(!is_figure).then(|| view! { <PresentButton /> })}
                    {on_close.map(|on_close| view! {
                        <button
                            type="button"
                            class="icon-button"
                            aria-label="Close the player"
                            title="Close the player"
                            on:click=move |_| on_close.run(())
                        >
                            <svg viewBox="0 0 20 20" aria-hidden="true"><path d="M5 5l10 10M15 5L5 15" /></svg>
                        </button>
                    })}
                </div>
            </div>
        </section>
    }
}

/// Begins or ends a presentation.
#[component]
pub fn PresentButton() -> impl IntoView {
    const GROW: &str = "M3 8V4h4M13 4h4v4M17 12v4h-4M7 16H3v-4";
    const SHRINK: &str = "M7 4v4H3M17 8h-4V4M13 16v-4h4M3 12h4v4";

    let playback = PlayerFacet::from_context().playback;
    let is_presented = playback.is_presented;

    view! {
        <button
            type="button"
            class="icon-button present-button"
            aria-label=move || if is_presented.get() { "Leave the presentation" } else { "Present" }
            title=move || if is_presented.get() { "Leave the presentation (Escape)" } else { "Present on the full screen" }
            on:click=move |_| set_presented(playback, !is_presented.get_untracked())
        >
            <svg viewBox="0 0 20 20" aria-hidden="true">
                <path d=move || if is_presented.get() { SHRINK } else { GROW } />
            </svg>
        </button>
    }
}

/// A segment for each step. Those that are known lead to their step. They share a tab stop, because the arrow keys step.
#[component]
fn Progress(player: PlayerLink) -> impl IntoView {
    let count = Memo::new(move |_| player.script.with(|script| script.steps.len() + script.steps_to_come));

    let segment = move |index: usize| {
        let step = Memo::new(move |_| player.script.read().steps.get(index).cloned());
        let color = move || Some(Family::of(step.read().as_ref()?.actor.as_ref()?).class());
        let words = move || step.get().map(|step| if step.title.is_empty() { step.text } else { step.title });

        view! {
            <li class=color>
                <Button
                    classes=""
                    title=Signal::derive(words)
                    refused=refused_if(move || step.read().is_none(), "This step is still to come.")
                    repeats=true
                    on_press=move |_| player.send(Event::Go(index))
                    class:is-reached=move || index <= player.at.get()
                    attr:aria-label=move || format!("Step {}: {}", index + 1, words().as_deref().unwrap_or("still to come"))
                    attr:aria-current=move || (index == player.at.get() && step.read().is_some()).then_some("step")
                    attr:tabindex=move || if index == player.at.get() { "0" } else { "-1" }
                />
            </li>
        }
    };

    view! { <ol class="player-progress"><For each=move || 0..count.get() key=|index| *index children=segment /></ol> }
}

#[component]
fn Caption(step: Memo<Step>, evidence: Option<ViewFn>, is_figure: bool) -> impl IntoView {
    let piece = |(text, is_name): (String, bool)| view! { <span class:player-name=is_name>{text}</span> };

    // With evidence, a low panel scrolls, which a keyboard has to be able to do.
    let tab_index = evidence.as_ref().map(|_| "0");
    let host = NodeRef::<html::Div>::new();
    Effect::new(move || {
        step.track();
        host.get().inspect(|host| host.set_scroll_top(0));
    });

    // A figure's first step is part of the text around it. The evidence is there to be read at leisure.
    let voice = Voice::from_context();
    let words = Memo::new(move |_| speech::text::step(&step.read()));
    Effect::watch(move || words.get(), move |words, _, _| voice.say(words.as_str()), !is_figure);

    view! {
        <div class="player-caption" tabindex=tab_index node_ref=host>
            <Show when=move || !step.read().title.is_empty()>
                <p class="player-heading">
                    <strong>{move || step.get().title}</strong>
                    " "
                    <span class="player-remark">{move || step.get().remark}</span>
                    <Show when=move || !step.read().command.is_empty()>
                        " "
                        <small><code translate="no">{move || step.get().command}</code></small>
                    </Show>
                </p>
            </Show>
            <Show when=move || !step.read().text.is_empty()>
                <p class="player-text">
                    {move || split_at_names(&step.read().text).into_iter().map(piece).collect_view()}
                </p>
            </Show>
            {evidence.map(|evidence| evidence.run())}
        </div>
    }
}

/// What the step that you have asked for waits for. Before the first step, the caption says that.
#[component]
fn Wait(player: PlayerLink) -> impl IntoView {
    let is_waiting = player.select(Player::is_waiting);
    let is_long = RwSignal::new(false);
    Effect::new(move || {
        is_long.set(false);
        if is_waiting.get() {
            after(WAIT_DELAY, move || is_long.set(true));
        }
    });

    let words = Memo::new(move |_| {
        let script = player.script.read();
        (is_long.get() && is_waiting.get() && !script.steps.is_empty()).then(|| script.waiting_words.clone())
    });
    view! { <div class="player-wait" aria-live="polite">{move || words.get().map(|words| view! { <p>{words}</p> })}</div> }
}
