//! The page `/today`, which draws a [`Round`].

use super::course::use_course;
use super::links::{Link, Signpost, Suggestions};
use super::review::{AskedPrediction, AskedQuiz};
use crate::base::dom;
use crate::link::{progress::Progress, store};
use crate::pages::questions::PictureQuestion;
use crate::views::hooks::use_today;
use leptos::{
    either::{Either, EitherOf3, EitherOf4},
    html,
    prelude::*,
};
use page::today::{Exercise, Round, Turn, outlook, suggestions};
use page::track::{Course, History, Vantage};
use page::words::count;
use std::sync::Arc;

#[component]
pub fn Today() -> impl IntoView {
    let course = use_course();

    move || match course.get() {
        None => EitherOf3::A(view! { <p class="late" role="status">"Loading your round…"</p> }),
        Some(None) => EitherOf3::B(view! {
            <div class="late">
                <p role="alert">"Your round could not be loaded."</p>
                <button type="button" class="button" on:click=move |_| course.refetch()>"Try again"</button>
            </div>
        }),
        Some(Some(course)) => EitherOf3::C(view! { <RoundOfToday course /> }),
    }
}

#[component]
fn RoundOfToday(course: Arc<Course>) -> impl IntoView {
    let progress: Progress = expect_context();
    let history = History::read(store::get(), &course);
    let continuation = history.next(Vantage::Home).title;

    let round = RwSignal::new(Round::resume(progress.round.get_untracked(), &history, dom::today()));
    Effect::new(move || progress.round.set(Some(round.get())));

    // A new day must not take away the question that you are answering.
    let today = use_today();
    let plan_new_day = {
        let course = course.clone();
        move |today: &u32, _: Option<&u32>, _| {
            if round.read_untracked().current().is_none() {
                round.set(Round::plan(&History::read(store::get(), &course), *today));
            }
        }
    };
    Effect::watch(move || today.get(), plan_new_day, false);

    // The button that was pressed disappears with its turn.
    let stage = NodeRef::<html::Section>::new();
    let show = Callback::new(move |next: Round| {
        round.set(next);
        stage.get_untracked().iter().for_each(|stage| dom::focus_element(stage));
    });
    let on_next = Callback::new(move |()| {
        let mut next = round.get_untracked();
        next.advance();
        show.run(next);
    });

    let current = move || match round.read().current().cloned() {
        Some(turn) => Either::Left(view! { <CurrentTurn turn on_next /> }),
        None => {
            let has_practiced = !round.read().turns.is_empty();
            Either::Right(view! { <End course=course.clone() has_practiced on_more=show /> })
        }
    };

    view! {
        <div class="today">
            <section class="today-stage" tabindex="-1" data-keeps-focus="" aria-labelledby="turn-title" node_ref=stage>
                {current}
            </section>
            {move || {
                let (round, continuation) = (round.get(), continuation.clone());
                (!round.turns.is_empty()).then(|| view! { <Plan round continuation /> })
            }}
        </div>
    }
}

/// All turns of the round, and the title of what follows them.
#[component]
fn Plan(round: Round, continuation: String) -> impl IntoView {
    let state = |index: usize| (index < round.position, (index == round.position).then_some("step"));
    let row = |index: usize, title: String, reason: &'static str| {
        let (is_over, current) = state(index);
        view! { <li class:over=is_over aria-current=current>{title}<span class="direction">{reason}</span></li> }
    };

    let turns = round.turns.iter().enumerate().map(|(index, turn)| row(index, turn.title.clone(), turn.reason()));
    let heading = match round.minutes() {
        0 => "Your round".to_owned(),
        minutes => format!("About {} to go", count(minutes, "minute")),
    };

    view! {
        <section class="today-plan" aria-label="Your round">
            <h2>{heading}</h2>
            <ol>{turns.collect_view()}{row(round.turns.len(), continuation, "Where you continue")}</ol>
        </section>
    }
}

#[component]
fn CurrentTurn(turn: Turn, on_next: Callback<()>) -> impl IntoView {
    let is_answered = RwSignal::new(false);
    let on_answer = Callback::new(move |()| is_answered.set(true));
    let lead = turn.lead();
    let reason = turn.reason();

    let exercise = match turn.exercise {
        Exercise::Quiz { note, id } => EitherOf4::A(view! { <AskedQuiz note id on_answer /> }),
        Exercise::Prediction { note, step } => EitherOf4::B(view! { <AskedPrediction note step on_answer /> }),
        Exercise::Question(name) => EitherOf4::C(view! {
            <PictureQuestion name seed=dom::random_seed() on_answer=Callback::new(move |_| on_answer.run(())) />
        }),
        Exercise::Drills(_) | Exercise::ClosingTask(_) | Exercise::ExamTask(_) | Exercise::Lab(_) => {
            EitherOf4::D(lead.map(|mut lead| {
                "It opens on its own page, and then leads on".clone_into(&mut lead.reason);
                "Try it without help".clone_into(&mut lead.title);
                view! { <Signpost lead /> }
            }))
        }
    };

    view! {
        <p class="eyebrow">{reason}</p>
        <h2 id="turn-title">{turn.title}</h2>
        {exercise}
        <button type="button" class="button next-turn" class:primary=is_answered on:click=move |_| on_next.run(())>
            {move || if is_answered.get() { "Next" } else { "Skip for now" }}
        </button>
    }
}

/// The end of the round, or the whole page if nothing is due.
#[component]
fn End(course: Arc<Course>, has_practiced: bool, on_more: Callback<Round>) -> impl IntoView {
    let today = dom::today();
    let history = History::read(store::get(), &course);
    let more = Round::plan(&history, today);

    let outlook = match more.remaining() {
        0 => outlook(&history, today),
        _ => "More is due, but it can wait until tomorrow.".to_owned(),
    };
    let another = (more.remaining() > 0).then(|| {
        let start = move |_| on_more.run(more.clone());
        view! { <button type="button" class="button next-turn" on:click=start>"Start another round"</button> }
    });

    view! {
        <h2 id="turn-title">{if has_practiced { "That was your round" } else { "Nothing is due" }}</h2>
        <p class="today-due">{outlook}</p>
        <Signpost lead=history.next(Vantage::Home) />
        <Suggestions leads=suggestions(&history, today) />
        {another}
        <p class="today-due">"For more practice, choose some " <Link path="drills" text="drills" /> "."</p>
    }
}
