//! The clock of an exam and the way to its other tasks, on the page of a lab.

use super::Exam;
use crate::base::{
    dom,
    reactive::{Effect, RwSignal, live_text, on},
    route::Route,
    router::Router,
};
use crate::link::{catalog::Catalog, store};
use crate::pages::practice::exam::{clock, now};
use leptos::prelude::*;
use web_sys::Element;

/// The task of a running exam that a page shows; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Sitting {
    exam: RwSignal<Exam>,
    /// The position of the task.
    at: usize,
}

impl Sitting {
    /// The sitting at a lab, if an exam is running and includes it.
    pub fn of(lab: &str) -> Option<Sitting> {
        let exam = Exam::restore(store::get()).filter(|exam| exam.left(now()).is_some())?;
        let at = exam.tasks.iter().position(|task| task.lab == lab)?;
        Some(Sitting { exam: RwSignal::new(exam), at })
    }

    /// The id of the task's session in the store.
    pub fn id(self) -> String {
        self.exam.with_untracked(|exam| exam.session(&exam.tasks[self.at].lab))
    }

    /// Records for each goal of the task whether it is reached.
    pub fn record(self, marks: &[bool]) {
        self.exam.update(|exam| {
            let lab = exam.tasks[self.at].lab.clone();
            if exam.left(now()).is_some() {
                exam.record(&lab, marks);
                exam.keep(store::get());
            }
        });
    }

    /// Ends the exam and shows its result.
    fn end(self, router: Router) {
        self.exam.update(|exam| {
            exam.end(now());
            exam.keep(store::get());
        });
        router.go(&Route::Labs);
    }

    /// Updates the clock every second, until the time is up or the page shows something else.
    fn run_clock(self, router: Router, face: Element) {
        if !face.is_connected() {
            return;
        }
        match self.exam.with_untracked(|exam| exam.left(now())) {
            Some(left) => {
                dom::text_if_changed(&face, &clock(left));
                dom::after(1000, move || self.run_clock(router, face));
            }
            None => self.end(router),
        }
    }
}

/// `before_end` checks the lab once more.
#[component]
pub fn Bar(sitting: Sitting, before_end: Box<dyn Fn()>) -> impl IntoView {
    let router: Router = expect_context();
    let catalog: Catalog = expect_context();
    let face = NodeRef::<leptos::html::Span>::new();
    Effect::new(move |_| {
        if let Some(face) = face.get() {
            // The page adds the element after this effect.
            dom::on_next_frame(move |_| sitting.run_clock(router, face.into()));
        }
    });
    let task = |(at, name): (usize, String)| {
        let href = router.href(&Route::Lab(name.clone()));
        let title = move || catalog.lab_title(&name).unwrap_or_else(|| name.clone());
        view! {
            <li>
                <a href=href aria-current=(at == sitting.at).then_some("page") aria-label=live_text(move || format!("Task {}: {}", at + 1, title()))>
                    {at + 1}
                </a>
            </li>
        }
    };
    let (name, labs) = sitting
        .exam
        .with_untracked(|exam| (exam.name.clone(), exam.tasks.iter().map(|task| task.lab.clone()).collect::<Vec<_>>()));
    let asking = RwSignal::new(false);
    let end = move |_| {
        if asking.get_untracked() {
            return sitting.end(router);
        }
        // What was done in the last second counts, too.
        before_end();
        asking.set(true);
    };
    crate::base::layout::mark_page("in-lab-exam");
    view! {
        <section class="exam-bar" aria-label="Mock exam">
            <p>
                {format!("Mock {name} exam: ")} <span role="timer" class="exam-clock" node_ref=face></span> " left"
            </p>
            <ol>{labs.into_iter().enumerate().map(task).collect::<Vec<_>>()}</ol>
            <button type="button" class="button small" on:click=on(end)>
                {live_text(move || if asking.get() { "Yes, end the exam" } else { "End the exam" })}
            </button>
        </section>
    }
}
