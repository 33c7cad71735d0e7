//! What follows the verdict: your mistakes, what has really happened, and the reason.

use super::console::Lines;
use super::link::QuestionLink;
use crate::base::flow::FlowLink;
use leptos::prelude::*;
use page::question::{Evidence, Truth};
use picture::question::words;

#[component]
pub fn Explanation(link: QuestionLink) -> impl IntoView {
    let truth = link.select(|asking| asking.verdict().map(|verdict| verdict.truth.clone()));
    let evidence = link.select(|asking| asking.evidence.clone());
    let show_evidence = move |evidence| view! { <EvidenceView link evidence /> };

    move || {
        let steps = if let Truth::Trace(way) = truth.get()? { words::steps(&way) } else { Vec::new() };
        let mistakes = link.peek(words::mistakes);

        Some(view! {
            {(!mistakes.is_empty()).then(|| view! {
                <ul class="question-mistakes" aria-label="Your mistakes">
                    {mistakes.into_iter().map(|sentence| view! { <li>{sentence}</li> }).collect_view()}
                </ul>
            })}
            {(!steps.is_empty()).then(|| view! {
                <ol class="question-steps" aria-label="What happened">{steps.into_iter().map(step).collect_view()}</ol>
            })}
            <For each=move || evidence.get() key=|evidence| evidence.part children=show_evidence />
            <div class="question-reason" inner_html=link.peek(|asking| asking.draw.explanation.clone())></div>
        })
    }
}

fn step((numbers, caption): (Vec<usize>, String)) -> impl IntoView {
    let numbers = numbers.into_iter().map(|number| view! { <b class="question-number">{number}</b> });
    view! { <li><span aria-hidden="true">{numbers.collect_view()}</span>{caption}</li> }
}

#[component]
fn EvidenceView(link: QuestionLink, evidence: Evidence) -> impl IntoView {
    let Evidence { part, command, printed } = evidence;
    let introduction = link.peek(|asking| words::evidence(asking, part));

    view! {
        <p>{introduction}</p>
        <div class="small-console" translate="no">
            <div class="small-log is-evidence" role="group" aria-label="Output" tabindex="0">
                <div class="is-echo">{format!("$ {command}")}</div>
                <Lines printed />
            </div>
        </div>
    }
}
