//! Starts an exam.

use super::{link::DeskLink, trouble_text};
use crate::base::{dom::random_seed, flow::FlowLink};
use leptos::prelude::*;
use page::exam::{Choice, Event, TIMED_RESTORE_FRAGMENT};

/// The lengths to choose from, in minutes.
const LENGTHS: [u32; 3] = [30, 60, Choice::REAL_LENGTH];

/// The choices and the button.
#[component]
pub fn Start(
    #[prop(default = RwSignal::new(Choice::default()))] choice: RwSignal<Choice>,
    #[prop(default = true)] is_primary: bool,
) -> impl IntoView {
    let link = DeskLink::from_context();
    let trouble = link.select(|desk| desk.trouble().map(trouble_text).unwrap_or_default());

    let start = move |_| link.send(Event::Start { choice: choice.get_untracked(), random: random_seed() });
    let choose_name = move |event| choice.update(|choice| choice.name = event_target_value(&event));
    let choose_minutes = move |event| {
        choice.update(|choice| choice.minutes = event_target_value(&event).parse().unwrap_or(Choice::REAL_LENGTH))
    };
    let choose_level = move |event| choice.update(|choice| choice.is_hard = event_target_value(&event) == "Hard");

    let tasks = move || {
        let choice = choice.get();
        let kind = if choice.is_hard { "long tasks, among other teams' objects" } else { "tasks" };
        format!("{} {kind}", choice.task_count())
    };
    let length = |length: u32| {
        let label = format!("{length} minutes");
        view! { <option value=length.to_string() selected=length == Choice::REAL_LENGTH>{label}</option> }
    };
    view! {
        <div class="actions exam-start">
            <select aria-label="Exam to practise" on:change=choose_name>
                <option>"CKA"</option>
                <option>"CKAD"</option>
            </select>
            <select aria-label="Length of the exam" on:change=choose_minutes>
                {LENGTHS.map(length).collect_view()}
            </select>
            <select aria-label="Level of the exam" on:change=choose_level>
                <option>"Normal"</option>
                <option>"Hard"</option>
            </select>
            <button type="button" class="button" class:primary=is_primary on:click=start>"Start the exam"</button>
            <span class="quiet">{tasks}</span>
        </div>
        <p role="status">{trouble}</p>
    }
}

/// What to do before an exam, or between two.
#[component]
pub fn Preparation() -> impl IntoView {
    view! {
        <p class="prose">
            "Not ready yet? Follow the track for the "<a href="tracks/cka">"CKA"</a>" or the "
            <a href="tracks/ckad">"CKAD"</a>". For a single task, "
            <a href=format!("exam#{TIMED_RESTORE_FRAGMENT}")>"restore etcd against the clock"</a>"."
        </p>
    }
}
