//! What a run block shows of its state.

use crate::base::voice::say_changes;
use crate::base::{dom, island::Place};
use leptos::prelude::*;
use page::reading::{Repair, Trouble};

/// A sentence about a block, whose beginning may be emphasized.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct Sentence {
    lead: Option<String>,
    text: Option<String>,
}

impl Sentence {
    pub fn plain(text: impl Into<String>) -> Self {
        Self { lead: None, text: Some(text.into()).filter(|text| !text.is_empty()) }
    }

    pub fn with_lead(lead: impl Into<String>, text: &str) -> Self {
        Self { lead: Some(lead.into()), text: Some(format!(" {text}")) }
    }

    /// What has gone wrong, and what the repair does to the reader's work.
    pub fn of_trouble(trouble: &Trouble) -> Self {
        let promise = match trouble.repair {
            Repair::NewCluster => " If you redo this, you can bring your current cluster back.",
            Repair::InPlace => "",
        };
        Self::with_lead(trouble.explanation(), &format!("{}{promise}", trouble.symptom))
    }
}

/// The status below a block, which screen readers announce.
#[component]
pub fn StatusLine(sentence: Memo<Sentence>) -> impl IntoView {
    view! {
        <p class="step-status" use:say_changes>
            {move || sentence.get().lead.map(|lead| view! { <strong>{lead}</strong> })}
            {move || sentence.get().text.map(|text| view! { <span>{text}</span> })}
        </p>
    }
}

/// Gives the styles the name of the state, on the element that the build has written.
pub fn mark_state(place: Place, name: impl Fn() -> &'static str + 'static) {
    Effect::new(move || dom::set(&place.element(), "data-state", name()));
}
