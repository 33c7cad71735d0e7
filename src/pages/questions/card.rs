//! A question with its task, its picture, its bar and its console.

use super::board::BoardView;
use super::console::{Console, Hint};
use super::link::{QuestionLink, Terms};
use super::verdict::Explanation;
use crate::base::button::Button;
use crate::base::{dom, flow::FlowLink, layout::Pane, route::Route, router::Router};
use crate::views::lending::{Borrower, Lent, ToPanes};
use crate::views::task_bar::{Placement, Rank, TaskBar, TaskPlace};
use leptos::{either::Either, prelude::*};
use lesson::question::{Kind, Question};
use page::question::{Action, Asking, Event, Setting};
use picture::question::{WIDTH, board, words};

/// Asks a question with new values, as often as you like.
#[component]
pub fn Series(
    question: Question,
    /// `None` on its own page.
    borrower: Option<Borrower>,
    on_next: Callback<()>,
) -> impl IntoView {
    let task: TaskPlace = expect_context();
    let question = StoredValue::new(question);
    let seed = RwSignal::new(dom::random_seed());
    let has_missed = StoredValue::new(false);
    let setting = if borrower.is_some() { Setting::Note } else { Setting::OwnPage };

    let on_answer = Some(Callback::new(move |mistakes: Vec<String>| has_missed.set_value(!mistakes.is_empty())));
    let on_again = Callback::new(move |()| {
        seed.update(|seed| *seed = question.read_value().seed_after(*seed));
        // The button goes with its bar.
        task.focus();
    });

    move || {
        let terms = Terms { on_answer, setting, is_repeated: has_missed.get_value() };
        let seed = seed.get();
        view! { <Card question=question.get_value() seed terms borrower on_again on_next /> }
    }
}

#[component]
pub fn Card(
    question: Question,
    seed: u64,
    terms: Terms,
    /// In a text, its cluster waits until you need it.
    #[prop(optional_no_strip)]
    borrower: Option<Borrower>,
    /// Asks for another draw.
    #[prop(optional)]
    on_again: Option<Callback<()>>,
    #[prop(optional)] on_next: Option<Callback<()>>,
) -> impl IntoView {
    let (title, kind) = (question.title.clone(), question.kind);
    let link = QuestionLink::new(question, seed, terms);
    super::trial::continue_answer(link);
    match borrower {
        Some(borrower) => {
            borrower.stay_while(link.select(Asking::is_busy));
            Effect::new(move || link.send(Event::At(borrower.is_at.get())));
        }
        None => link.send(Event::Start),
    }

    let (task, command) = link.peek(|asking| (asking.draw.task.clone(), asking.draw.command.clone()));
    let is_judged = link.select(|asking| asking.verdict().is_some());

    let picture = link.select(board);
    let order = StoredValue::new(link.peek(|asking| asking.answer.reading_order(asking.draw.parts.len())));
    let shape = move || (f64::from(WIDTH) / f64::from(picture.read().height)).to_string();

    view! {
        <div
            class="question"
            class:is-find=kind == Kind::Find
            class:has-card=terms.setting != Setting::Trial
            class:is-judged=is_judged
            role="group"
            aria-label=title
        >
            <QuestionBar link borrower on_again on_next>
                <div class="question-task">
                    <div inner_html=task></div>
                    {(!command.is_empty()).then(|| view! { <Command command /> })}
                    {borrower.map(|borrower| view! { <ToPanes borrower label="Answer in the picture" /> })}
                </div>
                <div class="question-panes">
                    <Lent borrower pane=Pane::Cluster title="The cluster of this question">
                        <div class="question-picture" style:--shape=shape>
                            <BoardView
                                board=picture
                                order=order.get_value()
                                is_open=link.select(Asking::takes_presses)
                                on_event=Callback::new(move |event| link.send(event))
                            />
                        </div>
                    </Lent>
                    <Lent borrower pane=Pane::Console title="The console of this question">
                        <Console link is_in_pane=untrack(|| borrower.is_some_and(|it| it.uses(Pane::Console))) />
                    </Lent>
                </div>
            </QuestionBar>
        </div>
    }
}

#[component]
fn QuestionBar(
    link: QuestionLink,
    borrower: Option<Borrower>,
    on_again: Option<Callback<()>>,
    on_next: Option<Callback<()>>,
    children: Children,
) -> impl IntoView {
    let (title, kind) = link.question.with_value(|question| (question.title.clone(), words::kind(question.kind)));
    let bar = link.select(move |asking| {
        let position = borrower.map_or_else(|| kind.to_owned(), |borrower| borrower.position.get());
        asking.bar(&title, &position, words::status(asking), link.terms.setting)
    });
    let has_hint = link.select(|asking| asking.has_used_hint && asking.takes_answer());

    let on_press = Callback::new(move |action| match action {
        Action::Start => link.send(Event::Start),
        Action::SkipAhead => link.send(Event::SkipAhead),
        Action::Hint => link.send(Event::ShowHint),
        Action::Clear => link.send(Event::Clear),
        Action::Check => link.send(Event::Check),
        Action::Again => _ = on_again.map(|on_again| on_again.run(())),
        Action::Next => _ = on_next.map(|on_next| on_next.run(())),
    });

    let is_judged = link.select(|asking| asking.verdict().is_some());
    let remarks = move || {
        view! {
            <Show when=move || has_hint.get()><Hint link /></Show>
            <Show when=move || is_judged.get()>
                <div class="question-side"><Explanation link /><NoteLink link /></div>
            </Show>
        }
    };

    // A trial has a bar of its own.
    if link.terms.setting == Setting::Trial {
        let buttons = move || bar.get().help.into_iter().chain(bar.get().next);
        let refusal = move |label: String| Signal::derive(move || bar.get().button(&label)?.refusal);
        return Either::Left(view! {
            <p class="question-title"><span>{kind}</span>" "<b>{move || bar.get().task}</b></p>
            {children()}
            <div class="question-reply">
                <p role="status">{move || bar.get().reply}</p>
                <For each=buttons key=|button| button.label.clone() let:button>
                    <Button refused=refusal(button.label.clone()) on_press=move |_| on_press.run(button.action)>{button.label}</Button>
                </For>
            </div>
            {remarks()}
        });
    }

    let placement = borrower.map_or_else(|| Placement::Figure(Memo::new(|_| Some(Rank::Page))), Borrower::placement);
    Either::Right(view! { <TaskBar bar on_press placement remarks>{children()}</TaskBar> })
}

/// It wraps between its words, and not after the hyphens of an option.
#[component]
fn Command(command: String) -> impl IntoView {
    let words = command.split_inclusive(' ').map(|word| view! { <span>{word.to_owned()}</span> }).collect_view();
    view! { <p class="question-command" translate="no">{words}</p> }
}

#[component]
fn NoteLink(link: QuestionLink) -> impl IntoView {
    let router: Router = expect_context();
    let note = link.question.with_value(|question| Route::Note(question.note.clone()));
    let is_elsewhere = link.terms.setting != Setting::Trial && router.route.get_untracked() != note;

    is_elsewhere.then(|| view! { <p class="question-links"><a href=router.href(&note)>"Read the note"</a></p> })
}
