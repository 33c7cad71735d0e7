//! Sentences with code in them.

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
            let pick = move |_| {
                if let Some(on_pick) = on_pick {
                    on_pick.run(picked.clone());
                }
            };
            let title = on_pick.map(|_| "Click to type this");
            Either::Right(view! { <code translate="no" title=title on:click=pick>{code.to_owned()}</code> })
        }
    };
    spans(&text).into_iter().map(span).collect_view()
}
