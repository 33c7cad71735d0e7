//! The question of a step or a run block about what will happen.

use crate::base::island::{Mount, Place, decorate};
use crate::base::voice::say_changes;
use crate::pages::learning::choices::{Choices, Reasons};
use leptos::{either::EitherOf5, prelude::*};
use lesson::data::{Html, Question};
use page::reading::{Judgment, Prediction};

/// Replaces the static question with a form, and judges it once the block has turned out as the text says.
#[component]
pub fn Predict(
    place: Place,
    question: Question,
    has_happened: Memo<bool>,
    /// Gets the callback that says whether a press of the button may run the commands.
    gate: StoredValue<Option<Callback<(), bool>>>,
    #[prop(into)] on_judged: Callback<bool>,
) -> impl IntoView {
    let chosen = RwSignal::new(Vec::new());
    let prediction = RwSignal::new(Prediction::new(question.clone()));
    let judgment = Memo::new(move |_| prediction.read().judgment(&chosen.read(), has_happened.get()));

    let press = move |()| prediction.write().press(&chosen.read_untracked(), has_happened.get_untracked());
    gate.set_value(Some(Callback::new(press)));
    on_cleanup(move || _ = gate.try_set_value(None));

    report_first_verdict(judgment, on_judged);

    // The folded text gives the answer away.
    let outcome = place.find(".outcome");
    Effect::new(move |has_run: Option<()>| {
        let is_open = has_happened.get();
        if let Some(outcome) = outcome.filter(|_| is_open || has_run.is_some()) {
            let _ = outcome.element().toggle_attribute_with_force("open", is_open);
        }
    });

    Effect::new(move || {
        let is_hidden = chosen.read().is_empty() && !has_happened.get();
        outcome.inspect(|outcome| _ = outcome.element().toggle_attribute_with_force("hidden", is_hidden));
    });

    place.find(".predict").map(|at| {
        view! {
            <Mount at replace=true>
                <Choices question chosen disabled=has_happened eyebrow="Predict" />
                <Verdict judgment use:say_changes />
            </Mount>
        }
    })
}

/// Says whether a choice was right. Only the first verdict on a page counts, because it shows the answer.
pub fn report_first_verdict(judgment: Memo<Judgment>, on_judged: Callback<bool>) {
    Effect::new(move |was_judged: Option<bool>| {
        let is_right = match judgment.get() {
            Judgment::Right => Some(true),
            Judgment::Wrong { .. } => Some(false),
            _ => None,
        };
        if let Some(is_right) = is_right.filter(|_| was_judged != Some(true)) {
            on_judged.run(is_right);
        }
        was_judged == Some(true) || is_right.is_some()
    });
}

#[component]
pub fn Verdict(judgment: Memo<Judgment>) -> impl IntoView {
    let content = move || match judgment.get() {
        Judgment::Open => EitherOf5::A(()),
        Judgment::Reminder => EitherOf5::B("Choose what you expect above, or press again."),
        Judgment::Right => EitherOf5::C("You predicted it."),
        Judgment::Wrong { choice, feedback, answer } => EitherOf5::D(view! {
            "You expected “" <span inner_html=choice.trim_end_matches('.').to_owned() use:decorate></span> ".”"
            <Reasons reasons=feedback />
            <RightAnswer answer />
        }),
        Judgment::Unanswered { answer } => EitherOf5::E(view! { <RightAnswer answer /> }),
    };

    view! {
        <p
            class="verdict"
            class:right=move || judgment.get() == Judgment::Right
            class:wrong=move || matches!(judgment.get(), Judgment::Wrong { .. })
            role="status"
            aria-live="off"
        >
            {content}
        </p>
    }
}

#[component]
fn RightAnswer(answer: Html) -> impl IntoView {
    view! { <span class="why">"The answer: " <span inner_html=answer use:decorate></span></span> }
}
