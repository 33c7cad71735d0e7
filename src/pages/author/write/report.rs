//! What is below the editor: the mistakes of the text, its proof, and a summary of the format.

use super::proof::Proof;
use crate::base::router::Router;
use leptos::either::{Either, EitherOf3};
use leptos::prelude::*;
use lesson::{ParseError, proof::Claim};
use tutorial::foreign;

/// The most mistakes in the list; the editor marks all.
const LISTED: usize = 20;

/// The mistakes in the format of a text that is not empty.
#[component]
pub fn Mistakes(
    mistakes: Memo<Vec<ParseError>>,
    /// Takes the number of a line that the author wants to see.
    on_jump: Callback<u32>,
) -> impl IntoView {
    let item = move |ParseError { line, what }: ParseError| {
        view! {
            <li class="fails">
                <LineButton line on_jump />
                ": "
                <WithCode text=what />
            </li>
        }
    };
    let no_mistakes = || view! { <p class="holds">"No mistakes in the format"</p> };

    view! {
        <Show when=move || !mistakes.read().is_empty() fallback=no_mistakes>
            <ul>{move || mistakes.get().into_iter().take(LISTED).map(item).collect_view()}</ul>
        </Show>
    }
}

/// The result of a proof, and the claims that hold so far.
#[component]
pub fn ProofReport(
    proof: Proof,
    /// The text that is proved.
    text: Signal<String>,
    on_jump: Callback<u32>,
) -> impl IntoView {
    let Proof { claims, held, failure } = proof;

    let result = match (claims.get(held.len()), failure) {
        (None, _) => EitherOf3::A(view! { <p class="proved">"The lab is proved."</p> }),
        (Some(claim), None) => EitherOf3::B(view! {
            <p class="proving">
                <span class="spinner" aria-hidden="true"></span>
                {format!("{} of {}: {}…", held.len() + 1, claims.len(), claim.words)}
            </p>
        }),
        (Some(claim), Some(failure)) => {
            let section = format!("## {}", claim.section);
            let line = Signal::derive(move || foreign::line_of(&text.read(), &section));
            EitherOf3::C(view! {
                <p class="fails">
                    <strong>{claim.denial()}</strong>
                    {format!(" {} ", failure.reason)}
                    <LineButton line on_jump />
                </p>
                {(!failure.output.is_empty()).then(|| view! { <pre>{failure.output}</pre> })}
            })
        }
    };
    let held_claim = |(claim, reason): (&Claim, Option<String>)| {
        let reason = reason.filter(|_| claim.section == "Wrong");
        view! {
            <li class="holds">
                {claim.words.clone()}
                {reason.map(|reason| view! { ". " <span class="quiet">"The check says: " {reason}</span> })}
            </li>
        }
    };

    // The result comes first, because the list is longer than its box.
    view! {
        {result}
        <ol>{claims.iter().zip(held).map(held_claim).collect_view()}</ol>
    }
}

/// A button that leads to a line of the text.
#[component]
fn LineButton(#[prop(into)] line: Signal<u32>, on_jump: Callback<u32>) -> impl IntoView {
    view! {
        <button type="button" class="line-link" on:click=move |_| on_jump.run(line.get_untracked())>
            {move || format!("Line {}", line.get())}
        </button>
    }
}

/// A text in which backticks mark code.
#[component]
fn WithCode(#[prop(into)] text: String) -> impl IntoView {
    let piece = |(position, piece): (usize, &str)| match (position % 2, piece.to_owned()) {
        (0, words) => Either::Left(words),
        (_, code) => Either::Right(view! { <code>{code}</code> }),
    };
    text.split('`').enumerate().map(piece).collect::<Vec<_>>()
}

/// The parts of a lab, each with what it has to contain.
const FORMAT: [(&str, &str); 10] = [
    (
        "Header",
        "`title` and `summary`. `world: kubernetes` or `world: ha` selects the cluster; without it, \
         you get three etcd members.",
    ),
    ("Situation", "What has happened, and why it matters."),
    ("Goal", "The state to reach, as a list. It names no command."),
    ("Hints", "A list, shown one item at a time. A heading such as “### Goal 2” begins the hints for that item."),
    (
        "Setup",
        "Optional. `sh` blocks that prepare the cluster, and `servers` blocks with lines such as \
         `stop kube-scheduler`.",
    ),
    (
        "Check",
        "An `sh` block that runs in a copy of the cluster. If something is missing, it says what and exits with \
         1. The line `# goal 2` begins the test of the second item.",
    ),
    ("Solution", "`sh` blocks for the console, and `press` blocks with lines such as `Restart etcd-1`."),
    ("Explanation", "Optional. Why the solution works; shown when the lab is solved."),
    ("Also right, Wrong", "Optional. One `sh` block for each solution that the check has to accept or reject."),
    ("Values", "With `values: port=80..89` in the header, each start draws another number for `{{port}}`."),
];

/// A folded summary of the format.
#[component]
pub fn FormatSummary() -> impl IntoView {
    let router: Router = expect_context();
    let part = |(name, text): (&'static str, &'static str)| {
        view! {
            <div>
                <dt>{name}</dt>
                <dd><WithCode text /></dd>
            </div>
        }
    };

    view! {
        <details class="lab-format">
            <summary>"The format"</summary>
            <dl>{FORMAT.into_iter().map(part).collect_view()}</dl>
            <a href=router.asset("content/README.md") target="_blank">
                "The full reference, with links, quizzes and figures"
            </a>
        </details>
    }
}
