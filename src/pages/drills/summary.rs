//! The end of a round.

use super::progress::{CoreBar, Dots, Streak};
use super::text::{CommandLine, Heading};
use super::{Setting, backup::BackupReminder, link::RoundLink};
use crate::base::{dom, flow::FlowLink, route::Route};
use crate::pages::learning::NextUp;
use crate::views::prose::Prose;
use leptos::{html::Button, prelude::*};
use lesson::drill::TOOLS;
use page::drills::{Command, Event, Recap, Round, Turn};
use page::words::NOT_STORED;

/// The score and the answers of the round that is over. Its first button takes the focus.
#[component]
pub fn Summary(link: RoundLink) -> impl IntoView {
    let asked = link.peek(|round| round.questions().count());
    let missed = link.peek(|round| round.questions().filter(|turn| turn.is_missed()).count());
    let rows = link.peek(|round| round.questions().filter_map(row).collect_view());
    // An embedded round remembers nothing, and has no map.
    let has_record = !link.router.embedded;
    let is_saved = has_record && !link.peek(Round::is_unsaved);
    let way_back = link.peek(Round::way_back);

    let repeat_button = NodeRef::<Button>::new();
    let start_button = NodeRef::<Button>::new();
    Effect::new(move || {
        if let Some(button) = repeat_button.get().or(start_button.get()) {
            dom::focus_element(&button);
        }
    });
    let repeat = move |_| link.send(Event::Command(Command::RepeatMissed));
    let start = move |_| link.send(Event::Command(Command::Start));

    view! {
        <div class="drill-summary" role="group" aria-labelledby="drill-score">
            <div class="drill-top"><Dots link />{has_record.then(|| view! { <Streak /> })}</div>
            <Heading setting=link.setting attr:id="drill-score">
                {format!("{} of {asked} from memory", asked - missed)}
            </Heading>
            <div>{has_record.then(|| view! { <Standing link missed /> })}</div>
            {(link.setting == Setting::Page).then(|| view! { <NextUp takes_focus=missed == 0 way_back /> })}
            <div class="drill-buttons">
                {(missed > 0).then(|| view! {
                    <button type="button" class="button primary repeat" node_ref=repeat_button on:click=repeat>
                        "Repeat what you missed"
                    </button>
                })}
                <button type="button" class="button" class:primary=missed == 0 node_ref=start_button on:click=start>
                    "Start another round"
                </button>
                {has_record.then(|| view! {
                    <a href=link.router.href(&Route::Drills)>"See all drills"</a>
                    <a href=link.router.href(&Route::Today)>"Go to Today"</a>
                })}
            </div>
            <ol>{rows}</ol>
            {is_saved.then(|| view! { <BackupReminder /> })}
        </div>
    }
}

/// What becomes of the misses, and the progress with each tool of the round.
#[component]
fn Standing(link: RoundLink, missed: usize) -> impl IntoView {
    let remark = match missed {
        _ if link.peek(Round::is_unsaved) => NOT_STORED,
        0 => "Not a single miss.",
        _ => "What you missed comes back tomorrow.",
    };

    let drills = link.peek(|round| round.drills().clone());
    let was_asked = |tool: &&str| link.peek(|round| round.questions().any(|turn| turn.deck.tool == *tool));
    let bars = TOOLS.into_iter().filter(was_asked).map(|tool| view! { <CoreBar drills=drills.clone() tool /> });
    view! {
        <p class="summary">{remark}</p>
        {bars.collect_view()}
    }
}

/// A question with the learner's right answer, or else the model.
fn row(turn: &Turn) -> Option<impl IntoView + use<>> {
    let Recap { task, line } = turn.recap()?;
    let (state, label) = if turn.is_missed() { ("missed", "Missed") } else { ("known", "Known") };

    Some(view! {
        <li>
            <i data-state=state role="img" aria-label=label></i>
            <p><Prose text=task /></p>
            <CommandLine line />
        </li>
    })
}
