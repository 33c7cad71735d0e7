//! The debrief of a lab: the requests that failed, and what the learner's commands have changed.

use super::{reached, values};
use crate::base::{
    dom,
    reactive::{Effect, Memo, each, live_view},
};
use crate::link::world_link::{CheckState, WorldLink};
use leptos::prelude::*;
use protocol::{Finding, ToWorld};

/// What the lab is about: the situation, the goal with its check, and the solution.
fn text_of_lab(world: WorldLink) -> String {
    let page = super::list::page();
    let parts = page.iter().flat_map(|page| dom::all(page, ".lab-part > .prose, .goal, .solution code"));
    parts.filter_map(|part| part.text_content()).chain([values::check(world)]).collect::<Vec<_>>().join("\n")
}

fn list(findings: &[Finding]) -> AnyView {
    let item = |finding: &Finding| {
        let command = finding.command.clone().map(|command| view! { <code>{command}</code> });
        view! { <li>{finding.text.clone()}{command}</li> }
    };
    view! { <ul>{each(findings.iter().map(item))}</ul> }.into_any()
}

fn section(title: &'static str, findings: &[Finding]) -> Option<AnyView> {
    (!findings.is_empty()).then(|| view! { <h3>{title}</h3>{list(findings)} }.into_any())
}

/// Shown after a check. Until the lab is solved, it only has the failed requests, so that it gives nothing away.
#[component]
pub fn Debrief(active: Memo<bool>) -> impl IntoView {
    let world: WorldLink = expect_context();
    Effect::new(move |_| {
        if active.get() && world.verdict.with(|verdict| matches!(verdict, CheckState::Found(_))) {
            // On a page that has just been opened, the solution is added after the controls.
            dom::after(0, move || world.send(&ToWorld::Debrief(text_of_lab(world))));
        }
    });
    let shown = Memo::new(move |_| {
        let mut debrief = world.inside.debrief.get().filter(|_| active.get())?;
        if !world.verdict.with(reached) {
            (debrief.needless, debrief.changes) = (Vec::new(), Vec::new());
        }
        [&debrief.outages, &debrief.needless, &debrief.changes].iter().any(|list| !list.is_empty()).then_some(debrief)
    });
    live_view(move || {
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
    })
}
