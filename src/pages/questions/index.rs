//! `/questions`: the list of the questions, or the one that the part after `#` names.

use super::board::BoardView;
use super::card::Series;
use super::loading::{Unknown, with_questions};
use crate::base::{
    dom,
    route::Route,
    router::{MAIN, Router},
};
use crate::link::store::{self, kinds::learning::Record};
use crate::views::hooks::in_next_frame;
use leptos::{either::Either, html, prelude::*};
use lesson::question::{Kind, Question, Questions};
use lesson::site::QUESTIONS;
use page::track::Standing;
use picture::question::{example, words};
use std::sync::Arc;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;

/// Draws the next step in the learner's track. Outside a track, it draws its argument, or else the way back to the path.
pub type DrawNextUp = fn(Option<ViewFn>) -> AnyView;

#[component]
pub fn Page(next_up: DrawNextUp) -> impl IntoView {
    let router: Router = expect_context();
    // The link that skips to the content must not end a question.
    let name = Memo::new(move |last: Option<&String>| match router.fragment.get() {
        fragment if fragment == MAIN => last.cloned().unwrap_or_default(),
        fragment => fragment,
    });

    let is_list = move || name.read().is_empty();

    let title = NodeRef::<html::H1>::new();
    let focus_title = move || title.get_untracked().iter().for_each(|title| dom::focus_element(title));
    Effect::watch(move || name.track(), move |(), _, _| in_next_frame(focus_title), false);

    let content = with_questions(super::loading::download(), move |questions| {
        let list_or_question = move || match questions.get(&name.read()) {
            Some(question) => {
                Either::Left(view! { <One question=question.clone() questions=questions.clone() next_up /> })
            }
            None => Either::Right(view! { <List questions=questions.clone() unknown=name.get() />{next_up(None)} }),
        };
        list_or_question.into_any()
    });

    view! {
        <div class="note questions" class:is-list=is_list>
            <h1 class:visually-hidden=move || !is_list() tabindex="-1" node_ref=title>{QUESTIONS.title}</h1>
            {content}
        </div>
    }
}

fn href(router: Router, question: &Question) -> String {
    format!("{}#{}", router.href(&Route::Questions), question.slug)
}

#[component]
fn One(question: Question, questions: Arc<Questions>, next_up: DrawNextUp) -> impl IntoView {
    let router: Router = expect_context();
    let following = questions.all.iter().skip_while(|other| other.slug != question.slug).nth(1);
    let to_following = following
        .map(|next| (href(router, next), next.title.clone()))
        .map(|(href, title)| ViewFn::from(move || view! { <NextQuestion href=href.clone() title=title.clone() /> }));

    // The first link below the question leads to the next step in your track, the next question, or the list.
    let links = NodeRef::<html::Div>::new();
    let on_next = Callback::new(move |()| {
        let first = links.get_untracked().and_then(|links| dom::query(&links, "a"));
        if let Some(link) = first.and_then(|link| link.dyn_into::<HtmlElement>().ok()) {
            link.click();
        }
    });

    view! {
        <div class="question-page">
            <Series question borrower=None on_next />
            <div node_ref=links>
                {next_up(to_following)}
                <p class="question-links"><a href=router.href(&Route::Questions)>"All questions"</a></p>
            </div>
        </div>
    }
}

#[component]
fn NextQuestion(href: String, title: String) -> impl IntoView {
    view! {
        <div class="track-nav">
            <a class="signpost" href=href><span class="direction">"Next question"</span><span>{title}</span></a>
        </div>
    }
}

#[component]
fn List(
    questions: Arc<Questions>,
    /// The name in the address, which no question has; empty if the address has none.
    unknown: String,
) -> impl IntoView {
    let router: Router = expect_context();
    let record = Record::read(store::get());

    let item = |question: &Question| {
        let standing = Standing::from(record.level(&question.path()));
        let words = (standing != Standing::New).then(|| standing.words());
        view! {
            <li>
                <a href=href(router, question)>{question.title.clone()}</a>
                <span data-state=standing.class()>{words}</span>
                <p>{question.summary.clone()}</p>
            </li>
        }
    };

    let section = |kind| {
        let own: Vec<&Question> = questions.all.iter().filter(|question| question.kind == kind).collect();
        let board = example(own.first()?);
        let order = (0..board.tiles.len()).collect();
        let board = Memo::new(move |_| board.clone());

        Some(view! {
            <section>
                // The keyboard has the same link in the list.
                <a class="question-picture" href=href(router, own[0]) tabindex="-1" aria-hidden="true">
                    <div class="question-example" inert>
                        <BoardView board order is_open=false on_event=Callback::new(|_| ()) />
                    </div>
                </a>
                <h2>{words::kind(kind)}</h2>
                <ul>{own.into_iter().map(item).collect_view()}</ul>
            </section>
        })
    };

    view! {
        <p class="summary">{QUESTIONS.summary}</p>
        {(!unknown.is_empty()).then(|| view! { <Unknown name=unknown /> })}
        <div class="question-kinds">{[Kind::Build, Kind::Trace, Kind::Find].map(section)}</div>
    }
}
