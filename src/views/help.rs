//! How a tip and a line word by word look, in the console, in a note and in a drill.

use crate::base::dialog::{SiteDialog, use_dialogs};
use crate::base::router::Router;
use crate::link::store;
use crate::views::prose::Prose;
use leptos::prelude::*;
use page::help;
use page::route::Route;
use protocol::help::{Place, Role, Tip, Word};
use protocol::{Step, Why};

/// Whether the visitor wants tips.
pub fn tips_are_on() -> bool {
    help::tips_are_on(store::get())
}

/// A tip, with the line of the file that it is about, a button for its command, and the ways to learn more.
#[component]
pub fn TipCard(
    tip: Tip,
    /// Puts the tip's command at the prompt.
    #[prop(into)]
    on_fill: Callback<String>,
    /// The key that does the same.
    #[prop(optional)]
    key: Option<&'static str>,
    /// More controls, at the end of the card.
    #[prop(optional)]
    children: Option<Children>,
) -> impl IntoView {
    let excerpt = match tip.place {
        Some(Place::File { path, line, text }) => {
            let place = if path == "-" { format!("line {line} ") } else { format!("{path}:{line} ") };
            let text = text.trim().to_owned();
            Some(view! { <p class="tip-excerpt"><span>{place}</span><mark class="tip-mark">{text}</mark></p> })
        }
        _ => None,
    };

    let correction = tip.command.map(|command| {
        let label = format!("Put at the prompt: {command}");
        let text = command.clone();
        view! {
            <button
                type="button"
                class="tip-command"
                aria-label=label
                translate="no"
                title="Puts this command at the prompt, and runs nothing"
                on:click=move |_| on_fill.run(command.clone())
            >
                {text}
            </button>
            {key.map(|key| view! { <span class="tip-key">{key}</span> })}
        }
    });

    // In another tab, so that a lab or a round of drills goes on.
    let note = tip.note.map(|slug| {
        let href = expect_context::<Router>().href(&Route::Note(slug));
        view! { <a class="tip-more" href=href target="_blank">"Read the note"</a> }
    });
    let search = tip.search.map(|query| {
        let dialogs = use_dialogs();
        let open = move |_| dialogs.open(SiteDialog::Search { query: query.clone() });
        view! { <button type="button" class="tip-more" on:click=open>"Search the notes"</button> }
    });

    view! {
        <div class="tip-card" role="note" aria-label="Tip">
            <p class="tip-text"><strong class="tip-label">"Tip "</strong><span><Prose text=tip.text /></span></p>
            {excerpt}
            {tip.explanation.map(|why| view! { <Chain why /> })}
            {correction}
            {note}
            {search}
            {children.map(|children| children())}
        </div>
    }
}

/// The whole answer of which a tip is the short form, folded.
#[component]
fn Chain(why: Why) -> impl IntoView {
    let step = |step: Step| {
        let command = step.command.map(|command| view! { <code translate="no">{command}</code> });
        view! { <li><span><Prose text=step.text /></span>{command}</li> }
    };

    view! {
        <details class="tip-chain">
            <summary><span><Prose text=why.question /></span></summary>
            <ol>{why.steps.into_iter().map(step).collect_view()}</ol>
        </details>
    }
}

/// Each word above its meaning, with a list for each line of a script.
#[component]
pub fn WordByWord(words: Vec<Word>) -> impl IntoView {
    let entry = |word: &Word| {
        view! {
            <div class=class_of(word.role)>
                <dt translate="no">{word.text.clone()}</dt>
                <dd><Prose text=word.meaning.clone() /></dd>
            </div>
        }
    };
    let lines = words.chunk_by(|_, next| !next.starts_line);
    let lines = lines.map(|line| view! { <dl>{line.iter().map(entry).collect_view()}</dl> }).collect_view();

    view! { <div class="gloss">{lines}</div> }
}

fn class_of(role: Role) -> &'static str {
    match role {
        Role::Program => "gloss-program",
        Role::Subcommand => "gloss-subcommand",
        Role::Flag => "gloss-flag",
        Role::Argument => "gloss-argument",
        Role::Shell => "gloss-shell",
        Role::Unknown => "gloss-unknown",
    }
}
