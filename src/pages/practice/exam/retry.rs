//! One task again, with new values and without a clock.

use super::link::DeskLink;
use super::sheet::{CheckedGoals, RetryButton, Solution};
use super::task::{DeskBar, Gone, Help, Title, Wording};
use crate::base::flow::FlowLink;
use crate::link::progress::Progress;
use crate::pages::learning::NextUp;
use leptos::{either::Either, prelude::*};
use page::exam::{Assignment, Practice};

#[component]
pub fn Retry(assignment: Assignment) -> impl IntoView {
    let link = DeskLink::from_context();
    let Some(task) = link.peek(|desk| desk.pool()?.task(&assignment.task).cloned()) else {
        return Either::Left(view! { <Gone /> });
    };

    let seed = assignment.seed;
    let has_host = task.host.is_some();

    let session = assignment.session.clone();
    let practice = link.select(move |desk| desk.practice(&session));
    let (asked, checked) = (task.clone(), task.clone());
    let goals = move || match practice.get() {
        Practice::Checked(misses) => Some(view! { <CheckedGoals task=checked.clone() seed misses /> }),
        Practice::Unchecked | Practice::Checking => None,
    };

    let progress: Progress = expect_context();
    let path = link.series().route().path();
    let is_in_today = progress.round.get_untracked().is_some_and(|round| round.is_at(&path));

    Either::Right(view! {
        <header class="exam-task-head"><Title text=task.filled_title(seed) /></header>
        <DeskBar><Wording task=asked seed />{goals}</DeskBar>
        {is_in_today.then(|| view! { <div class="exam-next"><NextUp /></div> })}
        <Solution task seed />
        <div class="actions"><RetryButton assignment /></div>
        {has_host.then(Help)}
    })
}
