//! What a turn tells the learner: the verdict with its tips, and the model answer.

use super::link::RoundLink;
use super::text::CommandLine;
use crate::base::dom;
use crate::views::help::{TipCard, WordByWord};
use crate::views::hooks::in_next_frame;
use crate::views::prose::Prose;
use leptos::{html::Div, prelude::*};
use page::console::line::Line;
use page::drills::{Comeback, Feedback, Purpose, Turn};
use page::words::NOT_STORED;
use protocol::help::Word;

/// A [`Feedback`] in words.
#[derive(Clone, PartialEq)]
struct Verdict {
    /// Selects the color in the styles.
    tone: &'static str,
    title: &'static str,
    text: String,
    shorter: Option<String>,
}

fn verdict(turn: &Turn) -> Option<Verdict> {
    let feedback = turn.feedback()?;
    let (tone, title, text) = match feedback {
        Feedback::Right { is_after_miss: false, comeback, .. } => ("right", "Right.", describe(comeback)),
        Feedback::Right { comeback, .. } => ("right", "Right, this time.", describe(comeback)),
        Feedback::Looked(goal) => ("plain", "Not done yet, but looking is free.", goal.to_owned()),
        Feedback::ReadHelp => ("plain", "You looked it up.", "Now type the command.".to_owned()),
        Feedback::Slipped(reason) => ("plain", "That try does not count.", reason.to_owned()),
        Feedback::Wrong(reason) => ("wrong", "Not yet.", reason.to_owned()),
    };

    let shorter = if let Feedback::Right { shorter, .. } = feedback { shorter } else { None };
    Some(Verdict { tone, title, text, shorter })
}

fn describe(comeback: Comeback) -> String {
    match comeback {
        Comeback::ThisRound => "It comes again in this round, without the answer.".to_owned(),
        Comeback::InDays(0 | 1) => "This drill comes back tomorrow.".to_owned(),
        Comeback::InDays(days) => format!("This drill comes back in {days} days."),
        Comeback::NotStored => NOT_STORED.to_owned(),
        Comeback::Never => String::new(),
    }
}

/// The model answer with the meanings of its words, once it is revealed.
fn model(turn: &Turn) -> Option<(String, Vec<Word>)> {
    let question = turn.question.as_ref().filter(|_| turn.is_revealed)?;
    Some((question.model(), turn.model_words.clone()))
}

/// The model answer of a turn that teaches a new command.
#[component]
pub fn Example(link: RoundLink) -> impl IntoView {
    let model = link.select_turn(|turn| model(turn).filter(|_| turn.purpose == Purpose::Example));
    view! {
        <div id="drill-example" aria-live="polite">
            {move || model.get().map(|(line, words)| view! {
                <div class="drill-example">
                    <Sentence title="Here is how." text="This turn is not graded." />
                    <ModelAnswer line words />
                </div>
            })}
        </div>
    }
}

/// The verdict on the latest answer with its tips, and the explanations that the learner has asked for.
#[component]
pub fn Response(link: RoundLink) -> impl IntoView {
    let verdict = link.select_turn(verdict);
    let tips = link.select_turn(|turn| turn.tips().to_vec());
    let model =
        link.select_turn(|turn| model(turn).filter(|_| turn.purpose != Purpose::Example && turn.solution().is_none()));
    let line_words = link.select_turn(|turn| Some(turn.line_words.clone()).filter(|words| !words.is_empty()));

    let status = NodeRef::<Div>::new();
    Effect::new(move || {
        tips.track();
        let parts = [verdict.read().is_some(), model.read().is_some(), line_words.read().is_some()];
        if let Some(status) = status.get().filter(|_| parts.contains(&true)) {
            in_next_frame(move || dom::keep_in_sight(&status));
        }
    });

    let on_fill = Callback::new(move |command| {
        link.field.focus();
        link.field.show(&Line::at_end(command));
    });
    view! {
        <div role="status" aria-atomic="false" node_ref=status>
            {move || verdict.get().map(|verdict| view! { <VerdictCard verdict /> })}
            {move || tips.get().into_iter().map(|tip| view! { <TipCard tip on_fill /> }).collect_view()}
            {move || model.get().map(|(line, words)| view! {
                <div class="drill-verdict">
                    <Sentence title="Type it once," text="so that your fingers learn it too." />
                    <ModelAnswer line words />
                </div>
            })}
            {move || line_words.get().map(|words| view! { <div class="drill-words"><WordByWord words /></div> })}
        </div>
    }
}

#[component]
fn VerdictCard(verdict: Verdict) -> impl IntoView {
    let Verdict { tone, title, text, shorter } = verdict;
    view! {
        <div class="drill-verdict" data-tone=tone>
            <Sentence title text />
            {shorter.map(|line| view! { <p class="drill-answer"><span>"Shorter:"</span><CommandLine line /></p> })}
        </div>
    }
}

#[component]
fn ModelAnswer(
    line: String,
    /// Empty until the world has explained the line.
    words: Vec<Word>,
) -> impl IntoView {
    view! {
        <p class="drill-answer"><CommandLine line /></p>
        {(!words.is_empty()).then(|| view! { <WordByWord words /> })}
    }
}

#[component]
fn Sentence(title: &'static str, #[prop(into)] text: String) -> impl IntoView {
    view! { <p><strong>{title}" "</strong><Prose text /></p> }
}
