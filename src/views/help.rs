//! How a tip and a line word by word look, in the console, in a note and in a drill.

use crate::base::dialog::{SiteDialog, use_dialogs};
use crate::base::{dom, router::Router};
use crate::link::store;
use crate::views::prose::Prose;
use leptos::{html, prelude::*};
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
    /// Whether it shows only its first sentence and its command until you unfold it.
    #[prop(optional)]
    is_brief: bool,
    /// Whether the children are a reason to unfold it.
    #[prop(optional)]
    has_more: bool,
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

    let (sentence, rest) = help::first_sentence(&tip.text);
    let (sentence, rest) = (sentence.to_owned(), rest.to_owned());
    let chain = tip.explanation.map(|why| view! { <Chain why on_fill /> });
    let has_links = note.is_some() || search.is_some();
    let has_more = has_more || has_links || !rest.is_empty() || excerpt.is_some() || chain.is_some();

    let card = NodeRef::<html::Div>::new();
    let is_folded = RwSignal::new(is_brief);
    let toggle = move |_| {
        is_folded.set(!is_folded.get_untracked());
        if let Some(card) = card.get_untracked() {
            request_animation_frame(move || dom::keep_in_sight(&card));
        }
    };
    let fold = (is_brief && has_more).then(|| {
        view! {
            <button type="button" class="tip-more" aria-expanded=move || (!is_folded.get()).to_string() on:click=toggle>
                {move || if is_folded.get() { "Show more" } else { "Show less" }}
            </button>
        }
    });

    view! {
        <div class="tip-card" role="note" aria-label="Tip" node_ref=card>
            <p class="tip-text">
                <strong class="tip-label">"Tip "</strong>
                <span><Prose text=sentence /><span hidden=is_folded><Prose text=rest /></span></span>
            </p>
            {correction}
            {fold}
            <div class="tip-details" hidden=is_folded>
                {excerpt}
                {chain}
                {note}
                {search}
                {children.map(|children| children())}
            </div>
        </div>
    }
}

/// The whole answer of which a tip is the short form, folded.
#[component]
fn Chain(why: Why, on_fill: Callback<String>) -> impl IntoView {
    let button = move |command: String| {
        let text = command.clone();
        view! {
            <button type="button" class="object-command" title="Put at the prompt" on:click=move |_| on_fill.run(command.clone())>
                <code translate="no">{text}</code>
            </button>
        }
    };
    let step = move |step: Step| {
        let command = step.command.map(button);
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
