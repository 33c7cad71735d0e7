//! A question with its task, its picture and its buttons.

use super::board::BoardView;
use super::console::{Console, Hint};
use super::link::{QuestionLink, Terms};
use super::verdict::Explanation;
use crate::base::{dom, flow::FlowLink, layout::mark_page, route::Route, router::Router};
use crate::views::hooks::{keep_focus, on_lost_focus, use_is_in_view};
use leptos::{html, prelude::*};
use lesson::question::{Kind, Question};
use page::question::{Answer, Asking, Event, Phase};
use picture::question::{board, words};

/// Asks a question with new values, as often as you like.
#[component]
pub fn Series(question: Question, is_in_text: bool) -> impl IntoView {
    let question = StoredValue::new(question);
    let first_seed = dom::random_seed();
    let seed = RwSignal::new(first_seed);
    let has_missed = StoredValue::new(false);

    let on_answer = Some(Callback::new(move |mistakes: Vec<String>| has_missed.set_value(!mistakes.is_empty())));
    let on_again = Callback::new(move |()| seed.update(|seed| *seed = question.read_value().seed_after(*seed)));
    let card = move || {
        let seed = seed.get();
        let starts_at_once = !is_in_text || seed != first_seed;
        let is_repeated = has_missed.get_value();
        let terms = Terms { on_answer, is_trial: false, starts_at_once, is_repeated, is_in_text };
        view! { <Card question=question.get_value() seed terms on_again /> }
    };

    let host = NodeRef::<html::Div>::new();
    keep_focus(host, move || seed.track());
    view! { <div class="question-series" tabindex="-1" node_ref=host>{card}</div> }
}

#[component]
pub fn Card(
    question: Question,
    seed: u64,
    terms: Terms,
    /// Asks for another draw.
    #[prop(optional)]
    on_again: Option<Callback<()>>,
) -> impl IntoView {
    let (title, kind) = (question.title.clone(), question.kind);
    let link = QuestionLink::new(question, seed, terms);
    super::trial::continue_answer(link);
    if terms.starts_at_once {
        link.send(Event::Start);
    }

    let (task, command) = link.peek(|asking| (asking.draw.task.clone(), asking.draw.command.clone()));
    let is_right = link.select(|asking| Some(asking.verdict()?.mistakes.is_empty()));
    let tone = move || is_right.get().map(|is_right| if is_right { "right" } else { "wrong" });
    let has_console = link.select(move |asking| kind == Kind::Find && asking.phase == Phase::Open);

    // The button that you have pressed may be gone, and the status says what has happened.
    let root = NodeRef::<html::Div>::new();
    let phase = link.select(|asking| (std::mem::discriminant(&asking.phase), asking.is_handed_in));
    on_lost_focus(root, move || _ = phase.get(), focus_status);

    // Before you begin, you may still be watching the step above.
    let is_building = link.select(|asking| {
        asking.takes_answer() && matches!(&asking.answer, Answer::Build(diagram) if !diagram.zones.is_empty())
    });
    let cover = move || {
        let question = root.get().filter(|_| terms.is_in_text && is_building.get())?;
        Some(view! { <CoverPicture question=question.into() /> })
    };

    view! {
        {cover}
        <div
            class="question"
            class:is-find=kind == Kind::Find
            role="group"
            aria-label=title.clone()
            data-tone=tone
            node_ref=root
        >
            <div class="question-task">
                <p class="question-title"><span>{words::kind(kind)}</span>" "<b>{title.clone()}</b></p>
                <div inner_html=task></div>
                {(!command.is_empty()).then(|| view! { <Command command /> })}
            </div>
            <BoardView
                board=link.select(board)
                order=link.peek(|asking| asking.answer.reading_order(asking.draw.parts.len()))
                is_open=link.select(Asking::takes_answer)
                on_event=Callback::new(move |event| link.send(event))
            />
            <div class="question-side">
                <p class="question-status" role="status" tabindex="-1">{link.select(words::status)}</p>
                <Explanation link />
                <Buttons link on_again />
                <Show when=move || has_console.get()>
                    <Console link />
                    {(!terms.is_trial).then(|| view! { <Hint link /> })}
                </Show>
            </div>
        </div>
    }
}

/// Covers the diagram beside a note while a question that it would answer is on the screen.
#[component]
fn CoverPicture(question: web_sys::Element) -> impl IntoView {
    let is_in_view = use_is_in_view(question);
    move || {
        if is_in_view.get() {
            mark_page("predicting");
        }
    }
}

fn focus_status(root: &web_sys::Element, _gone: &web_sys::Element) {
    dom::query(root, ".question-status").iter().for_each(dom::focus_element);
}

/// It wraps between its words, and not after the hyphens of an option.
#[component]
fn Command(command: String) -> impl IntoView {
    let words = command.split_inclusive(' ').map(|word| view! { <span>{word.to_owned()}</span> }).collect_view();
    view! { <p class="question-command" translate="no">{words}</p> }
}

#[component]
fn Buttons(link: QuestionLink, on_again: Option<Callback<()>>) -> impl IntoView {
    let router: Router = expect_context();
    let (kind, note) = link.question.with_value(|question| (question.kind, Route::Note(question.note.clone())));
    let is_elsewhere = !link.terms.is_trial && router.route.get_untracked() != note;
    let note = is_elsewhere.then(|| router.href(&note));

    let start = link.select(|asking| match asking.phase {
        Phase::Asleep if asking.needs_cluster() => Some("Start the cluster"),
        Phase::Failed(_) => Some("Try again"),
        _ => None,
    });
    let is_open = link.select(Asking::takes_answer);
    let is_incomplete = link.select(|asking| !asking.answer.is_complete());
    let is_judged = link.select(|asking| asking.verdict().is_some());
    let send = move |event: Event| move |_| link.send(event.clone());

    view! {
        <div class="question-buttons">
            {move || start.get().map(|label| view! {
                <button type="button" class="button" on:click=send(Event::Start)>{label}</button>
            })}
            <Show when=move || is_open.get()>
                <button
                    type="button"
                    class="button"
                    class:primary=move || !is_incomplete.get()
                    disabled=is_incomplete
                    hidden=link.terms.is_trial
                    on:click=send(Event::Check)
                >
                    "Check my answer"
                </button>
                {(kind != Kind::Find).then(|| view! {
                    <button type="button" class="button plain" on:click=send(Event::Clear)>"Clear"</button>
                })}
            </Show>
            <Show when=move || is_judged.get()>
                {on_again.map(|on_again| view! {
                    <button type="button" class="button" on:click=move |_| on_again.run(())>"Try another"</button>
                })}
                {note.clone().map(|note| view! { <a href=note>"Read the note"</a> })}
            </Show>
        </div>
    }
}
