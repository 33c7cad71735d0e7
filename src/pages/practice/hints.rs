//! The hints of a lab or an incident.

use crate::base::dom;
use crate::link::world_link::ConsoleFacet;
use crate::pages::notes::Body;
use crate::views::hooks::in_next_frame;
use leptos::html::{Button, Li};
use leptos::prelude::*;
use lesson::HintLadder;
use page::cluster::Phase;
use page::exercise::{HintOffer, asks_for_hint, hint_reply, opens_hint};
use protocol::TerminalId;
use protocol::help::{Answer, LineTips, Tip};
use protocol::objects::Packed;

/// The label of the button for hints, and whether a press does anything.
fn describe(offer: HintOffer) -> (&'static str, bool) {
    match offer {
        HintOffer::First => ("Show a hint", true),
        HintOffer::Another => ("Show another hint", true),
        HintOffer::Commands => ("Show the commands", true),
        HintOffer::Checking => ("Looking at your cluster…", false),
        HintOffer::Exhausted => ("That was the last hint", false),
        HintOffer::Done => ("No hint is needed now", false),
        HintOffer::DeadEnd => ("Go back to get more hints", false),
    }
}

/// The content of the section `.hints`: the hints that are shown so far, and the buttons that ask for more.
#[component]
pub fn Hints(
    /// With their values filled in.
    #[prop(into)]
    ladders: Signal<Vec<HintLadder>>,
    /// For each ladder, the number of visible hints.
    #[prop(into)]
    shown: Signal<Vec<usize>>,
    #[prop(into)] offer: Signal<HintOffer>,
    #[prop(into)] can_ask_why: Signal<bool>,
    #[prop(into)] on_hint: Callback<()>,
    #[prop(into)] on_why: Callback<()>,
) -> impl IntoView {
    answer_in_console(ladders, shown, offer, on_hint);

    let button = NodeRef::<Button>::new();
    let begun = move || (0..shown.read().len()).filter(|position| shown.read()[*position] > 0).collect::<Vec<_>>();
    let group = move |position: usize| {
        let visible = Memo::new(move |_| {
            let mut ladder = ladders.read().get(position).cloned().unwrap_or_default();
            ladder.hints.truncate(shown.read().get(position).copied().unwrap_or(0));
            ladder
        });
        view! { <Group ladder=visible button /> }
    };

    view! {
        <h2 id="hints">"Hints"</h2>
        <div aria-live="polite"><For each=begun key=|position| *position children=group /></div>
        <div class="actions">
            // Disabling the button would lose the focus.
            <button
                type="button"
                class="button"
                node_ref=button
                aria-disabled=move || (!describe(offer.get()).1).to_string()
                on:click=move |_| on_hint.run(())
            >
                {move || describe(offer.get()).0}
            </button>
            <button type="button" class="button" hidden=move || !can_ask_why.get() on:click=move |_| on_why.run(())>
                "Ask Why?"
            </button>
        </div>
    }
}

/// Lets the command `hint` do what the button does, and repeats the hint below that command.
fn answer_in_console(
    ladders: Signal<Vec<HintLadder>>,
    shown: Signal<Vec<usize>>,
    offer: Signal<HintOffer>,
    on_hint: Callback<()>,
) {
    let world = ConsoleFacet::from_context();
    let typed_at = RwSignal::new(None::<TerminalId>);
    // The terminal that waits for a reply, and the numbers of visible hints before.
    let waiting = RwSignal::new(None::<(TerminalId, Vec<usize>)>);

    world.on_frame(move |frame| {
        let asking = frame.console.iter().rfind(|chunk| asks_for_hint(chunk, || world.past_lines(chunk.terminal)));
        if let Some(chunk) = asking.filter(|_| world.phase.get_untracked() == Phase::Ready) {
            typed_at.set(Some(chunk.terminal));
        }
    });

    Effect::new(move |_| {
        let Some(terminal) = typed_at.get() else { return };
        let before = shown.get_untracked();
        if opens_hint(offer.get_untracked()) {
            untrack(|| on_hint.run(()));
        }
        waiting.set(Some((terminal, before)));
    });

    Effect::new(move |_| {
        let Some((terminal, before)) = waiting.get() else { return };
        let Some(text) = hint_reply(&ladders.read(), &before, &shown.read(), offer.get()) else { return };
        waiting.update_untracked(|waiting| *waiting = None);

        let tips = vec![Tip { text, ..Tip::default() }];
        let reply = Answer::Tips(LineTips { terminal, repeats: 0, line: "hint".to_owned(), tips });
        world.help.update(|answers| answers.push(Packed::of(&reply)));
    });
}

#[component]
fn Group(ladder: Memo<HintLadder>, button: NodeRef<Button>) -> impl IntoView {
    let title = move || Some(ladder.read().title.clone()).filter(|title| !title.is_empty());
    view! {
        <div class="hint-group">
            {move || title().map(|title| view! { <h3>{title}</h3> })}
            <ol class="prose">
                <For each=move || ladder.get().hints.into_iter().enumerate() key=Clone::clone let((_, html))>
                    <Hint html button />
                </For>
            </ol>
        </div>
    }
}

/// Scrolls into view if `button` has asked for it. A hint that comes back because its item is missed again does not.
#[component]
fn Hint(html: String, button: NodeRef<Button>) -> impl IntoView {
    let item = NodeRef::<Li>::new();
    in_next_frame(move || {
        let pressed = button.get_untracked().filter(|button| button.matches(":focus") == Ok(true));
        if let Some((button, item)) = pressed.zip(item.get_untracked()) {
            dom::keep_in_sight(&button);
            dom::keep_in_sight(&item);
        }
    });
    view! { <li node_ref=item><Body html class="hint" /></li> }
}
