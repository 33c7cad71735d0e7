//! The debrief of a lab: the requests that failed, and what the learner's commands have changed.

use crate::base::dom;
use leptos::prelude::*;
use protocol::{Debrief, Finding};

/// What the lab is about: the situation, the goal with its check, and the solution.
pub fn text_of_lab(check: String) -> String {
    let page = crate::pages::practice::list::page();
    let parts = page.iter().flat_map(|page| dom::all(page, ".lab-part > .prose, .goal, .solution code"));
    parts.filter_map(|part| part.text_content()).chain([check]).collect::<Vec<_>>().join("\n")
}

fn list(findings: &[Finding]) -> AnyView {
    let item = |finding: &Finding| {
        let command = finding.command.clone().map(|command| view! { <code>{command}</code> });
        view! { <li>{finding.text.clone()}{command}</li> }
    };
    view! { <ul>{findings.iter().map(item).collect_view()}</ul> }.into_any()
}

fn section(title: &'static str, findings: &[Finding]) -> Option<AnyView> {
    (!findings.is_empty()).then(|| view! { <h3>{title}</h3>{list(findings)} }.into_any())
}

pub fn view(shown: Memo<Option<Debrief>>) -> AnyView {
    (move || {
        let debrief = shown.get()?;
        Some(view! {
            <section class="debrief" aria-labelledby="debrief">
                <h2 id="debrief">"What your commands did"</h2>
                {(!debrief.traffic.is_empty()).then(|| view! { <p>{debrief.traffic.clone()}</p> })}
                {section("Failed requests", &debrief.outages)}
                {section("Probably not needed", &debrief.needless)}
                {section(if debrief.needless.is_empty() { "Your changes" } else { "Your other changes" }, &debrief.changes)}
            </section>
        })
    }).into_any()
}
