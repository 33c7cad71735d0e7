//! A quiz: select an answer, check it, and read the explanation. It draws [`page::quiz::Quizzes`].

use super::choices::{Choices, Reasons};
use crate::base::button::{Button, refused_if};
use crate::base::voice::say_changes;
use crate::base::{
    dom,
    flow::FlowLink,
    island::{Mount, Text},
    route::Route,
    router::Router,
};
use crate::link::store::{self, kinds::learning::Record};
use leptos::prelude::*;
use lesson::data::{Island, QuizData};
use page::quiz::{Effect, Event, Quizzes, Repetition, Setting, Verdict};

/// Connects quizzes to the learner's record; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct QuizLink(RwSignal<Quizzes>);

impl QuizLink {
    pub fn new(quizzes: Quizzes) -> Self {
        Self(RwSignal::new(quizzes))
    }
}

impl FlowLink for QuizLink {
    type Flow = Quizzes;
    type Event = Event;
    type Effect = Effect;

    fn flow(self) -> RwSignal<Quizzes> {
        self.0
    }

    fn handle(self, quizzes: &mut Quizzes, event: Event) -> Vec<Effect> {
        quizzes.handle(event, &Record::read(store::get()), dom::today())
    }

    fn carry_out(self, Effect::Store { quiz, record }: Effect) {
        if !Record::change(store::get(), |stored| *stored = record) {
            self.send(Event::StoreFailed { quiz });
        }
    }
}

/// Replaces the quizzes of a text, whose answers are folded away, with forms.
#[component]
pub fn QuizIslands(text: Text) -> impl IntoView {
    let router: Router = expect_context();
    let setting = match router.route.get_untracked() {
        Route::Note(slug) if !router.embedded => Setting::Note(slug),
        _ => Setting::Unrecorded,
    };

    let islands = text.islands(|island| if let Island::Quiz(quiz) = island { Some(quiz.clone()) } else { None });
    let link = QuizLink::new(Quizzes::new(setting, islands.iter().map(|(_, quiz)| quiz.clone())));
    let form = |(index, (at, quiz))| view! { <Mount at replace=true><Quiz quiz link index /></Mount> };
    islands.into_iter().enumerate().map(form).collect_view()
}

/// The content of a `section.quiz`.
#[component]
pub fn Quiz(
    quiz: QuizData,
    link: QuizLink,
    /// Its position among the quizzes of `link`.
    index: usize,
) -> impl IntoView {
    let QuizData { question, explanation, .. } = quiz;
    let chosen = RwSignal::new(Vec::new());
    let verdict = link.select(move |quizzes| quizzes.verdict(index).clone());
    let repetition = link.select(move |quizzes| quizzes.repetition(index));

    let answer = NodeRef::<leptos::html::P>::new();
    let checked = RwSignal::new(None);
    let refused = refused_if(move || checked.get() == Some(chosen.get()), "You have already checked this answer.");
    let check = move |_| {
        checked.set(Some(chosen.get_untracked()));
        link.send(Event::Check { quiz: index, chosen: chosen.get_untracked() });
        request_animation_frame(move || {
            if let Some(answer) = answer.try_get_untracked().flatten() {
                dom::keep_in_sight(&answer);
            }
        });
    };
    let judgment = move || {
        let (sentence, reasons) = match verdict.get() {
            Verdict::Unchecked => return None,
            Verdict::NothingChosen => ("Choose an answer first.", Vec::new()),
            Verdict::Right => ("Right.", vec![explanation.clone()]),
            Verdict::Wrong(feedback) => ("Not quite. Think again and check once more.", feedback),
        };
        Some(view! { {sentence}<Reasons reasons /> })
    };
    let is_right = move || verdict.get() == Verdict::Right;
    let is_wrong = move || matches!(verdict.get(), Verdict::Wrong(_));

    view! {
        <Choices question chosen />
        <Button refused on_press=check>"Check the answer"</Button>
        <p class="verdict" class:right=is_right class:wrong=is_wrong role="status" aria-live="off" node_ref=answer use:say_changes>{judgment}</p>
        {move || repetition.get().map(|when| view! { <p class="quiz-hint comes-back">{describe(when)}</p> })}
    }
}

fn describe(repetition: Repetition) -> String {
    match repetition {
        Repetition::InDays(1) => "This question comes back tomorrow, in Today.".to_owned(),
        Repetition::InDays(days) => format!("This question comes back in {days} days, in Today."),
        Repetition::NotStored => page::words::NOT_STORED.to_owned(),
    }
}
