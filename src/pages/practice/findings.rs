//! What a debrief has found out about the learner's commands.

use leptos::prelude::*;

/// An item of a list: a sentence, and the command that it is about.
#[component]
pub fn FindingItem(text: String, command: Option<String>) -> impl IntoView {
    view! { <li>{text}{command.map(|command| view! { <code>{command}</code> })}</li> }
}
