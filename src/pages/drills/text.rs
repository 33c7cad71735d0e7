//! Sentences and command lines, as all views of the drills show them.

use super::Setting;
use leptos::{either::Either, prelude::*};
use page::help::{Span, spans};

/// A text with code between backticks.
#[component]
pub fn Prose(
    #[prop(into)] text: String,
    /// Makes the code clickable, and gets its text.
    #[prop(optional)]
    on_pick: Option<Callback<String>>,
) -> impl IntoView {
    let span = |span| match span {
        Span::Prose(words) => Either::Left(view! { <span>{words.to_owned()}</span> }),
        Span::Code(code) => {
            let picked = code.to_owned();
            let pick = move |_| on_pick.iter().for_each(|on_pick| on_pick.run(picked.clone()));
            let title = on_pick.map(|_| "Click to type this");
            Either::Right(view! { <code title=title on:click=pick>{code.to_owned()}</code> })
        }
    };
    spans(&text).into_iter().map(span).collect_view()
}

/// A command line that wraps between its words, and not after the hyphens of an option.
#[component]
pub fn CommandLine(line: String) -> impl IntoView {
    let words = line.split_inclusive(' ').map(|word| view! { <span>{word.to_owned()}</span> }).collect_view();
    view! { <code class="drill-command" translate="no">{words}</code> }
}

/// The heading of a turn or a summary. In a note, it is one level lower than on the page of the drills.
#[component]
pub fn Heading(setting: Setting, children: Children) -> impl IntoView {
    match setting {
        Setting::Page => Either::Left(view! { <h2 class="drill-task">{children()}</h2> }),
        Setting::Note => Either::Right(view! { <h3 class="drill-task">{children()}</h3> }),
    }
}
