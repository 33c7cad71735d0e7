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
            let html = lesson::wrapping::to_html(code);
            Either::Right(view! { <code translate="no" title=title on:click=pick inner_html=html></code> })
        }
    };
    spans(&text).into_iter().map(span).collect_view()
}

/// The reverse, for a sentence that the build has written: the text of a node and of those after it.
pub fn sentence_from(first: Option<web_sys::Node>) -> String {
    let mut sentence = String::new();
    for node in std::iter::successors(first, web_sys::Node::next_sibling) {
        let quote = if node.node_name() == "CODE" { "`" } else { "" };
        sentence += &format!("{quote}{}{quote}", node.text_content().unwrap_or_default());
    }
    sentence.trim().to_owned()
}
