//! One task again, with new values and without a clock.

use super::link::DeskLink;
use super::sheet::{CheckAgain, RetryButton, Solution};
use super::task::{Gone, Help, Title, Wording};
use crate::base::flow::FlowLink;
use leptos::{either::Either, prelude::*};
use page::exam::Assignment;

#[component]
pub fn Retry(assignment: Assignment) -> impl IntoView {
    let link = DeskLink::from_context();
    let Some(task) = link.peek(|desk| desk.pool()?.task(&assignment.task).cloned()) else {
        return Either::Left(view! { <Gone /> });
    };

    let seed = assignment.seed;
    let has_host = task.host.is_some();
    Either::Right(view! {
        <header class="exam-task-head"><Title text=task.filled_title(seed) scrolls_into_view=true /></header>
        <Wording task=task.clone() seed />
        <CheckAgain task=task.clone() assignment=assignment.clone() />
        <Solution task seed />
        <div class="actions"><RetryButton assignment /></div>
        {has_host.then(Help)}
    })
}
