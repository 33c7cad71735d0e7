//! The clock of an exam and the way to its other tasks, on the page of a lab.

use super::Task;
use crate::base::{dom, route::Route, router::Router};
use crate::link::{catalog::Catalog, store};
use crate::pages::practice::exam::{clock, now};
use leptos::prelude::*;
use page::exam::of_labs::{Effect, Event, Sitting};

/// Gives a [`Sitting`] its events; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct SittingLink {
    sitting: RwSignal<Sitting>,
    router: Router,
}

impl SittingLink {
    pub fn at_lab(lab: &str) -> Option<Self> {
        let sitting = RwSignal::new(Sitting::at_lab(lab, store::get(), now())?);
        Some(Self { sitting, router: expect_context() })
    }

    pub fn id(self) -> String {
        self.sitting.with_untracked(Sitting::session_id)
    }

    pub fn record(self, marks: &[bool]) {
        self.send(Event::Marked(marks.to_vec()), &|| {});
    }

    /// Returns whether the page still shows the task.
    fn send(self, event: Event, check_lab: &dyn Fn()) -> bool {
        let mut handled = None;
        self.sitting.update(|sitting| handled = Some(sitting.handle(event, store::get(), now())));

        match handled.flatten() {
            Some(Effect::CheckLab) => check_lab(),
            Some(Effect::ShowResult) => self.router.go(&Route::Labs),
            None => {}
        }
        handled.is_some()
    }

    fn tick_every_second(self) {
        dom::after(1_000, move || {
            if self.send(Event::Tick, &|| {}) {
                self.tick_every_second();
            }
        });
    }
}

#[component]
pub fn Bar(link: SittingLink, check_lab: Box<dyn Fn()>) -> impl IntoView {
    let SittingLink { sitting, router } = link;
    let catalog: Catalog = expect_context();
    link.tick_every_second();
    crate::base::layout::mark_page("in-lab-exam");

    let exam = sitting.with_untracked(|sitting| sitting.exam().clone());
    let task = |(at, Task { lab, .. }): (usize, Task)| {
        let href = router.href(&Route::Lab(lab.clone()));
        let is_current = sitting.with_untracked(|sitting| sitting.lab() == lab);
        let title = move || catalog.lab_title(&lab).unwrap_or_else(|| lab.clone());
        view! {
            <li>
                <a href=href aria-current=is_current.then_some("page") aria-label=move || format!("Task {}: {}", at + 1, title())>
                    {at + 1}
                </a>
            </li>
        }
    };

    view! {
        <section class="exam-bar" aria-label="Mock exam">
            <p>
                {format!("Mock {} exam: ", exam.name)}
                <span role="timer" class="exam-clock">{move || clock(sitting.with(Sitting::seconds_left))}</span>
                " left"
            </p>
            <ol>{exam.tasks.into_iter().enumerate().map(task).collect::<Vec<_>>()}</ol>
            <button type="button" class="button small" on:click=move |_| _ = link.send(Event::End, &check_lab)>
                {move || if sitting.with(Sitting::is_confirming) { "Yes, end the exam" } else { "End the exam" }}
            </button>
        </section>
    }
}
