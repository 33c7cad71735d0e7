//! The card of the step that you are at.

use super::predict::Verdict;
use super::steps::StepHandle;
use crate::base::island::{Moved, Place, decorate};
use crate::base::layout::{Arrangement, Layout, Pane};
use crate::link::{reading::FlowHandle, world_link::NoteFacet};
use crate::views::hooks::{Overridable, closest};
use crate::views::lending::Lender;
use crate::views::prose::Prose;
use crate::views::task_bar::{TaskBar, TaskPlace, show_hint};
use leptos::prelude::*;
use page::reading::{HelpStage, Offer, Steps, choice_letter, choice_position};
use page::task_bar::TaskState;
use web_sys::MouseEvent;

/// The elements of a step that its card shows.
#[derive(Clone, Copy)]
pub struct Parts {
    pub text: Option<Place>,
    commands: Option<Place>,
    hint: Option<Place>,
    gaps: Option<Place>,
    pub result: Option<Place>,
}

impl Parts {
    pub fn of(step: Place) -> Self {
        Self {
            text: step.find(".step-task"),
            commands: step.find(".step-commands"),
            hint: step.find(".step-hint > .step-advice"),
            gaps: step.find(".step-gaps > .step-advice"),
            result: step.find(".step-result"),
        }
    }

    /// The stages of help, in their order.
    pub fn stages(self, is_asked: bool) -> Vec<HelpStage> {
        let answer = self.commands.filter(|_| is_asked);
        let all = [(HelpStage::Hint, self.hint), (HelpStage::Gaps, self.gaps), (HelpStage::Answer, answer)];
        all.into_iter().filter_map(|(stage, part)| part.map(|_| stage)).collect()
    }
}

#[component]
pub fn StepBar(step: StepHandle, reading: FlowHandle<Steps>) -> impl IntoView {
    let world = NoteFacet::from_context();
    let layout: Layout = expect_context();
    let task: TaskPlace = expect_context();
    let lender: Option<Lender> = expect_context();
    let StepHandle { situation, parts, .. } = step;
    let is_done = Memo::new(move |_| situation.read().bar(String::new(), false).state == TaskState::Done);
    let has_typed_on = Overridable::<bool>::until(move || is_done.get());

    // If your command has begun the step, its card comes into view with the reply.
    Effect::new(move || {
        if reading.status().read_untracked().cue.is_some_and(|cue| cue.step == step.index) {
            task.note_command();
        }
    });

    let to_undo = Memo::new(move |_| reading.status().read().to_undo.clone());
    let bar = Signal::derive(move || situation.read().bar(step.title.get(), to_undo.read().is_some()));

    let on_press = Callback::new(move |offer: Offer| {
        if let Some(request) = offer.request(step.index) {
            reading.ask(request);
        }
        match offer {
            Offer::Undo => to_undo.get_untracked().into_iter().for_each(|deed| world.undo(deed)),
            Offer::Help(_) => step.open_help(reading),
            Offer::PassPrediction => step.has_passed.set(true),
            Offer::Next => {
                // Above a phone's console, the card has only shown the first paragraph of the result.
                let is_shortened = untrack(|| layout.narrow.get() && !layout.shows(Pane::Notes));
                let result = parts.result.filter(|_| is_shortened);
                let last_read = result.and_then(|result| result.find(":scope > :first-child:not(:last-child)"));

                // A class follows the task bar, and the text would take the room of the picture.
                if !untrack(|| layout.is(Arrangement::Teach)) {
                    layout.reveal(Pane::Notes);
                }
                if let Some(lender) = lender {
                    lender.pass(step.place);
                }
                task.read_on_from(last_read.unwrap_or(step.place).element(), layout);
            }
            _ => layout.reveal_result(),
        }
    });

    let on_line = Callback::new(move |line: String| {
        let situation = situation.get_untracked();
        has_typed_on.set(is_done.get_untracked());
        match choice_position(&line) {
            Some(position) if situation.is_predicting() => step.choose(position),
            _ if line == "hint" && situation.is_readers_turn() => {
                step.open_help(reading);
                true
            }
            _ => false,
        }
    });

    let insert = move |event: MouseEvent| {
        let is_selecting = window().get_selection().ok().flatten().is_some_and(|marks| !marks.is_collapsed());
        let command = closest(&event, ".commands > pre").and_then(|command| command.text_content());
        if let Some(command) = command.filter(|_| !is_selecting) {
            layout.reveal(Pane::Console);
            request_animation_frame(move || world.draft.set(Some(command.trim_end().to_owned())));
        }
    };

    let file_remark = Memo::new(move |_| {
        reading.status().with(|status| status.file_remark.clone().filter(|_| status.first == step.index))
    });

    let is_open = move |stage| !is_done.get() && step.open_stages().contains(&stage);
    let shows_commands = move || !situation.read().is_asked || is_done.get() || is_open(HelpStage::Answer);
    let remarks = move || {
        view! {
            <Show when=move || is_open(HelpStage::Hint)><div use:show_hint><Moved part=parts.hint /></div></Show>
            <Show when=move || is_open(HelpStage::Gaps) && !shows_commands()>
                <div use:show_hint><Moved part=parts.gaps /></div>
            </Show>
            <Show when=move || is_done.get()>
                {parts.result.map(|_| view! { <span class="visually-hidden">"Done."</span> })}
                {step.judgment.map(|judgment| view! { <Verdict judgment /> })}
                <Moved part=parts.result />
                <Show when=move || has_typed_on.get()>
                    <p class="step-aside">"Try what you like. Nothing is judged until the next step begins."</p>
                </Show>
            </Show>
        }
    };

    view! {
        <TaskBar bar on_press on_line remarks>
            <div
                class="step-brief"
                class:is-asked=move || situation.read().is_asked
                hidden=move || situation.read().is_finding_place()
                on:click=insert
            >
                <Show when=move || !is_done.get()><Moved part=parts.text /></Show>
                {move || file_remark.get().map(|text| view! { <p class="step-aside"><Prose text /></p> })}
                <div>
                    <Show when=shows_commands><Moved part=parts.commands /></Show>
                </div>
                <Guess step is_done />
            </div>
        </TaskBar>
    }
}

/// The question of a prediction, with a button for each choice. Its letter at the prompt does the same.
#[component]
fn Guess(step: StepHandle, is_done: Memo<bool>) -> impl IntoView {
    let question = step.question.get_value()?;
    let choice = |(position, index): (usize, usize)| {
        let is_chosen = move || step.chosen.read().contains(&index).to_string();
        view! {
            <button type="button" class="button" aria-pressed=is_chosen on:click=move |_| step.chosen.set(vec![index])>
                <kbd>{choice_letter(position).to_string()}</kbd>
                <span inner_html=question.choices[index].text.clone() use:decorate></span>
            </button>
        }
    };
    let choices = step.order.get_value().into_iter().enumerate().map(choice).collect_view();

    Some(view! {
        <div class="step-guess" class:is-made=move || !step.situation.read().is_predicting()>
            <p id="step-guess">
                <strong hidden=is_done>"Predict: "</strong>
                <span inner_html=question.text use:decorate></span>
            </p>
            <div class="step-choices" role="toolbar" data-one-stop="" aria-labelledby="step-guess" hidden=is_done>{choices}</div>
            <p class="step-aside">"Choose one, or type its letter and press Enter."</p>
        </div>
    })
}
