//! Asks a missed quiz or prediction again, outside its note.

use super::links::Link;
use super::quiz::{Quiz, QuizLink};
use crate::base::{dom, fetch, flow::FlowLink, island::decorate, router::Router};
use crate::link::store::{
    self,
    kinds::learning::{Miss, Record},
};
use leptos::{either::EitherOf4, prelude::*};
use lesson::data::{Html, PageData, QuizData};
use lesson::syllabus::predictions::{self, Prediction, is_block_id};
use page::quiz::{Quizzes, Setting, Verdict};

/// A question with what leads up to it; `None` if the notes no longer have it. An error is the end of a sentence.
type Fetched = Result<Option<(Html, QuizData)>, String>;

#[component]
pub fn AskedQuiz(note: String, id: u32, on_answer: Callback<()>) -> impl IntoView {
    let router: Router = expect_context();
    let source = format!("notes/{note}");
    let setting = Setting::Review(note.clone());

    let fetched = LocalResource::new(move || fetch_quiz(router, note.clone(), id));
    view! { <Asked fetched setting source on_answer /> }
}

#[component]
pub fn AskedPrediction(note: String, step: String, on_answer: Callback<()>) -> impl IntoView {
    let router: Router = expect_context();
    let source = if is_block_id(&step) { format!("notes/{note}") } else { format!("notes/{note}#step-{step}") };
    let setting = Setting::Prediction { note: note.clone(), step: step.clone() };

    let fetched = LocalResource::new(move || fetch_prediction(router, note.clone(), step.clone()));
    view! { <Asked fetched setting source on_answer /> }
}

#[component]
fn Asked(
    fetched: LocalResource<Fetched>,
    setting: Setting,
    /// The address of the question in its note.
    source: String,
    on_answer: Callback<()>,
) -> impl IntoView {
    move || match fetched.get() {
        None => EitherOf4::A(view! { <p class="late" role="status">"Loading the question…"</p> }),
        Some(Err(reason)) => EitherOf4::B(view! {
            <p class="verdict wrong" role="alert">{format!("The question could not be loaded: {reason}.")}</p>
            <button type="button" class="button" on:click=move |_| fetched.refetch()>"Try again"</button>
        }),
        Some(Ok(None)) => EitherOf4::C(view! { <p class="today-due">"The note no longer has this question."</p> }),
        Some(Ok(Some((situation, quiz)))) => {
            let link = QuizLink::new(Quizzes::new(setting.clone(), [quiz.clone()]));
            let is_answered = link.select(|quizzes| matches!(quizzes.verdict(0), Verdict::Right | Verdict::Wrong(_)));
            Effect::new(move || {
                if is_answered.get() {
                    on_answer.run(());
                }
            });

            EitherOf4::D(view! {
                <div class="prose">
                    <div class="situation" inner_html=situation use:decorate></div>
                    <section class="quiz"><Quiz quiz link index=0 /></section>
                    <p class="quiz-source"><Link path=source.clone() text="Open the note" /></p>
                </div>
            })
        }
    }
}

/// Removes a quiz that is gone from the record.
async fn fetch_quiz(router: Router, note: String, id: u32) -> Fetched {
    let data = match fetch::text(&router.asset(&format!("content/pages/{note}.html"))).await {
        Ok(html) => PageData::read(&html)?,
        Err(reason) if reason.contains("404") => PageData::default(),
        Err(reason) => return Err(reason),
    };

    let quiz = data.quizzes().find(|quiz| quiz.id == id).cloned();
    if quiz.is_none() {
        Record::change(store::get(), |record| record.cards.retain(|card| card.note != note || card.question != id));
    }
    Ok(quiz.map(|quiz| (Html::new(), quiz)))
}

/// A prediction that is gone counts as answered, so that it leaves the record over time.
async fn fetch_prediction(router: Router, note: String, step: String) -> Fetched {
    let text = fetch::text(&router.asset("content/predictions.txt")).await?;
    let all = predictions::from_text(&text).ok_or("its file could not be read")?;

    let found = predictions::of_day(&all, &note, &step, dom::today()).cloned();
    if found.is_none() {
        Record::change(store::get(), |record| {
            _ = record.levels.review(Miss::Prediction { note, step }, true, dom::today())
        });
    }
    Ok(found.map(|Prediction { situation, question, explanation, .. }| {
        (situation, QuizData { id: 0, question, explanation })
    }))
}
