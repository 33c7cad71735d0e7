//! Asks the quiz questions that are due again. They are taken from the pages of their notes.

use super::links::Link;
use super::quiz::{Quiz, QuizLink};
use crate::base::{dom, fetch, router::Router};
use crate::link::store::{
    self,
    kinds::learning::{Card, Record},
};
use leptos::{either::EitherOf3, prelude::*};
use lesson::data::{PageData, QuizData};
use page::quiz::{Quizzes, Setting, review};

/// What has become of a question that is due.
#[derive(Clone)]
enum Due {
    Found { note: String, title: String, quiz: QuizData },
    Gone,
    Failed(String),
}

#[component]
pub fn Review() -> impl IntoView {
    let router: Router = expect_context();
    let (cards, has_more) = review(&Record::read(store::get()), dom::today());
    let questions = LocalResource::new(move || fetch_questions(router, cards.clone()));

    view! {
        <div class="prose">
            <Suspense>
                {move || questions.get().map(|all| all.into_iter().map(|due| view! { <DueQuestion due /> }).collect_view())}
                {has_more.then(|| view! { <p>"When you have answered these, open this page again for more."</p> })}
            </Suspense>
        </div>
    }
}

#[component]
fn DueQuestion(due: Due) -> impl IntoView {
    match due {
        Due::Found { note, title, quiz } => {
            let path = format!("notes/{note}");
            let link = QuizLink::new(Quizzes::new(Setting::Review(note), [quiz.clone()]));
            EitherOf3::A(view! {
                <section class="quiz"><Quiz quiz link index=0 /></section>
                <p class="quiz-source">"From the note " <Link path text=title /></p>
            })
        }
        Due::Gone => EitherOf3::B(view! {
            <p class="quiz-source">"One of your questions is no longer in the notes, so it has left your review."</p>
        }),
        Due::Failed(reason) => {
            EitherOf3::C(view! { <p class="verdict wrong">{format!("A question could not be loaded: {reason}.")}</p> })
        }
    }
}

/// Stops at the first failure, and removes the cards whose questions are gone from the record.
async fn fetch_questions(router: Router, cards: Vec<Card>) -> Vec<Due> {
    let mut questions = Vec::new();
    for card in cards {
        let note = match fetch_note(router, &card.note).await {
            Ok(note) => note,
            Err(reason) => {
                questions.push(Due::Failed(reason));
                break;
            }
        };

        if let Some(quiz) = note.quizzes().find(|quiz| quiz.id == card.question) {
            questions.push(Due::Found { note: card.note, title: note.title.clone(), quiz: quiz.clone() });
        } else {
            Record::change(store::get(), |record| record.cards.retain(|other| *other != card));
            questions.push(Due::Gone);
        }
    }
    questions
}

/// The data of a note; empty if the site no longer has it.
async fn fetch_note(router: Router, slug: &str) -> Result<PageData, String> {
    match fetch::text(&router.asset(&format!("content/pages/{slug}.html"))).await {
        Ok(html) => PageData::read(&html),
        Err(reason) if reason.contains("404") => Ok(PageData::default()),
        Err(reason) => Err(reason),
    }
}
