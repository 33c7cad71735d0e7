//! Headings and command lines, as all views of the drills show them.

use super::Setting;
use leptos::{either::Either, prelude::*};

/// A command line that wraps between its words, and not after the hyphens of an option.
#[component]
pub fn CommandLine(line: String) -> impl IntoView {
    let words = line.split_inclusive(' ').map(|word| view! { <span>{word.to_owned()}</span> }).collect_view();
    view! { <code class="drill-command" translate="no">{words}</code> }
}

/// The heading of a summary. In a note, it is one level lower than on the page of the drills.
#[component]
pub fn Heading(setting: Setting, children: Children) -> impl IntoView {
    match setting {
        Setting::Page => Either::Left(view! { <h2 class="drill-task">{children()}</h2> }),
        Setting::Note => Either::Right(view! { <h3 class="drill-task">{children()}</h3> }),
    }
}
