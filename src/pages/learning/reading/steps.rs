//! Gives each step of a note its state, its values, and the buttons that lead to it.

use super::chapters::{Chapters, Ending, OpenChapter};
use super::place::ReadersPlace;
use super::predict::report_first_verdict;
use super::status::mark_state;
use super::step_bar::{Parts, StepBar};
use super::subject::StepSubject;
use crate::base::button::Button;
use crate::base::island::{self, Mount, Place};
use crate::base::{dom, layout::Layout};
use crate::link::progress::tell_finished;
use crate::link::reading::{FlowHandle, NoteDiscretion, OpenSteps, use_steps};
use crate::link::world_link::NoteFacet;
use crate::views::hooks::Overridable;
use crate::views::sequence::Sequence;
use crate::views::{prose::sentence_from, task_bar::TaskPlace};
use leptos::prelude::*;
use lesson::chapter::Chapter;
use lesson::data::{Island, Question, StepData};
use lesson::step::Task;
use page::cluster::{Book, NoteCluster};
use page::quiz::shuffled;
use page::reading::chapters::is_ticked;
use page::reading::{
    Discretion, HelpStage, Judgment, Offer, Prediction, Request, Situation, StepState, Steps, StepsStatus, Text,
};

/// The element of a step that the build has left empty for its status and its buttons.
const CONTROLS: &str = ".step-controls";

/// All steps of a note, each with its place in the text.
#[component]
pub fn NoteSteps(text: island::Text, note: NoteCluster, steps: Vec<(Place, StepData)>) -> impl IntoView {
    let layout: Layout = expect_context();
    let root = text.root();
    layout.limit_tools(text.data().tools);

    let tasks: Vec<Task> = steps.iter().map(|(_, step)| step.task.clone()).collect();
    let found = text.islands(|island| if let Island::Chapter(chapter) = island { chapter.open() } else { None });
    let (sections, chapters) = found.into_iter().unzip();
    let book =
        Book { note: note.clone(), chapters, tasks: tasks.clone(), carried_file: text.data().carried_file.clone() };

    let reading = use_steps(Text::Note(note), tasks, book.chapters.clone(), None);
    let status = reading.status();
    share_steps(book.tasks.clone(), reading);
    report_finish(book.chapters.clone(), reading);
    let chapters = Chapters::new(book, sections, reading);

    let places: Vec<Place> = steps.iter().map(|(place, _)| *place).collect();
    let readers_place = view! { <ReadersPlace root steps=places chapters reading /> };

    let handle = |(index, (place, step)): (usize, &(Place, StepData))| StepHandle::new(index, *place, step, reading);
    let handles: Vec<StepHandle> = steps.iter().enumerate().map(handle).collect();
    keep_tips_back(steps.iter().map(|(_, step)| step.clone()).collect(), handles.clone(), status);

    let in_card = Memo::new(move |_| status.read().step_with_card());
    let step = |((_, data), step): (&(Place, StepData), &StepHandle)| {
        view! { <Step step=*step task=data.task.clone() reading in_card /> }
    };
    let in_text = steps.iter().zip(&handles).map(step).collect::<Vec<_>>();

    let card = move || match in_card.get().map(|index| handles[index]) {
        Some(step) => view! { <Mount at=step.place><StepBar step reading /></Mount> }.into_any(),
        None => view! { <Ending root chapters reading /> }.into_any(),
    };

    view! {
        {readers_place}
        <StepSubject steps status />
        {in_text}
        {card}
        <OpenChapter root chapters reading />
    }
}

/// Tells the scripts once the reader has finished a chapter, or the note's last step.
fn report_finish(chapters: Vec<Chapter>, reading: FlowHandle<Steps>) {
    Effect::new(move || {
        let status = reading.status().read();
        let is_at_end = status.levels.last().is_some_and(Option::is_some);
        if is_at_end || chapters.iter().any(|chapter| is_ticked(chapter, &status)) {
            tell_finished();
        }
    });
}

/// Tells the line about a fault which steps the page has.
fn share_steps(tasks: Vec<Task>, reading: FlowHandle<Steps>) {
    let open: OpenSteps = expect_context();
    let restart = move |()| reading.ask(Request::GoTo(reading.status().with_untracked(|status| status.current)));

    open.tasks.set(tasks);
    open.restart.set(Some(Callback::new(restart)));
    on_cleanup(move || {
        open.tasks.set(Vec::new());
        open.restart.set(None);
    });
}

/// Tells the console which tips would run ahead of the text.
fn keep_tips_back(steps: Vec<StepData>, handles: Vec<StepHandle>, status: ReadSignal<StepsStatus>) {
    let NoteDiscretion(discretion) = expect_context();
    Effect::new(move || {
        let status = status.read();
        let awaits_prediction = handles.get(status.current).is_some_and(|step| step.situation.read().is_predicting());
        discretion.set_value(Discretion::new(&steps, &status, awaits_prediction));
    });
    on_cleanup(move || discretion.set_value(Discretion::default()));
}

#[component]
fn Step(
    step: StepHandle,
    task: Task,
    reading: FlowHandle<Steps>,
    /// The index of the step that has the card.
    in_card: Memo<Option<usize>>,
) -> impl IntoView {
    let StepHandle { index, place, is_confirming, situation, .. } = step;
    let tasks: TaskPlace = expect_context();
    let controls = place.find(CONTROLS)?;
    dom::set(&controls.element(), "tabindex", "-1");
    dom::set(&controls.element(), "data-keeps-focus", "");

    let jumps = Memo::new(move |_| situation.read().jumps());
    let has_card = Memo::new(move |_| in_card.get() == Some(index));

    mark_situation(place, situation, has_card);
    let is_restored = keep_guess(step, reading);
    share_evidence(step, task.clone(), has_card, reading);
    show_values(step, task, reading);

    let press = move |offer: Offer| {
        is_confirming.set(matches!(offer, Offer::StartAgain | Offer::GoBack));

        // Another button takes its place, which a second Enter must not press.
        dom::focus_element(&controls.element());
        if let Some(request) = offer.request(index) {
            reading.ask(request);
            tasks.focus();
        }
    };
    let on_judged = move |is_right| {
        if !is_restored.get_untracked() {
            reading.ask(Request::Predicted { step: index, is_right });
        }
    };
    if let Some(judgment) = step.judgment {
        report_first_verdict(judgment, Callback::new(on_judged));
    }

    // If you copy the command of the next step, you mean to do it.
    dom::listen(place.element(), leptos::ev::click, move |_| {
        if situation.get_untracked().is_next {
            reading.ask(Request::Next);
        }
    });

    Some(view! {
        <Mount at=controls>
            <p class="step-status">{move || situation.read().remark()}</p>
            <For each=move || jumps.get() key=|offer| *offer let:offer>
                <Button classes=class_of(offer) on_press=move |_| press(offer)>{offer.label()}</Button>
            </For>
        </Mount>
    })
}

fn class_of(jump: Offer) -> &'static str {
    match jump {
        Offer::Continue | Offer::Confirm => "button primary",
        Offer::Stay | Offer::Begin | Offer::Again => "button",
        _ => "button step-jump",
    }
}

/// A step, with what the reader has entered in it and the situation that follows from that; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct StepHandle {
    /// Its position among the steps of the note.
    pub index: usize,
    id: StoredValue<String>,
    pub place: Place,
    pub parts: Parts,
    /// With code between backticks.
    pub title: RwSignal<String>,
    pub question: StoredValue<Option<Question>>,
    /// The positions in the question of its choices as they are shown, and of those that are selected.
    pub order: StoredValue<Vec<usize>>,
    pub chosen: RwSignal<Vec<usize>>,
    pub judgment: Option<Memo<Judgment>>,
    /// Whether the reader goes on without a prediction.
    pub has_passed: RwSignal<bool>,
    stages: StoredValue<Vec<HelpStage>>,
    /// How many of those stages are open.
    opened: Overridable<usize>,
    is_confirming: RwSignal<bool>,
    pub situation: Memo<Situation>,
}

impl StepHandle {
    fn new(index: usize, place: Place, step: &StepData, reading: FlowHandle<Steps>) -> Self {
        let is_asked = step.task.is_asked;
        let has_values = step.task.draws.len() > 1;
        let has_prediction = step.prediction.is_some();
        let order = step.prediction.as_ref().map(|question| shuffled(question, dom::random_seed));

        let world = NoteFacet::from_context();
        let sequence: Sequence = expect_context();
        let position = Memo::new(move |_| sequence.position(place));
        let parts = Parts::of(place);
        let only_waits = step.task.solution.is_empty();
        let stages = StoredValue::new(parts.stages(is_asked));
        let new_tries = Memo::new(move |_| reading.status().read().new_tries);
        let opened = Overridable::<usize>::until(move || new_tries.get());

        let chosen = RwSignal::new(Vec::new());
        let has_passed = RwSignal::new(false);
        let is_confirming = RwSignal::new(false);
        let situation = Memo::new(move |_| {
            let status = reading.status().read();
            Situation {
                state: status.states[index].clone(),
                index,
                position: position.get(),
                is_asked,
                has_values,
                only_waits,
                level: status.levels[index],
                is_place: status.place == Some(index) && status.is_ready,
                may_be_stuck: status.may_be_stuck && status.current == index,
                awaits_prediction: has_prediction && chosen.read().is_empty() && !has_passed.get(),
                is_confirming: is_confirming.get() && index < status.current,
                next_help: stages.read_value().get(opened.get()).copied(),
                can_restart: status.can_restart && status.current == index,
                is_loading: status.current == index && world.is_loading_code(),
                has_result: parts.result.is_some(),
                extras: if status.current == index { status.extras.clone() } else { String::new() },
                is_next: index == status.current + 1 && status.states[status.current] == StepState::Done,
                obstacle: status.obstacle().filter(|_| index == status.first && status.is_step_unknown()),
            }
        });

        let judgment = step.prediction.clone().map(Prediction::new).map(|prediction| {
            Memo::new(move |_| prediction.judgment(&chosen.read(), situation.read().state == StepState::Done))
        });

        let title = RwSignal::new(title_of(place));
        let question = StoredValue::new(step.prediction.clone());
        let order = StoredValue::new(order.unwrap_or_default());
        let id = StoredValue::new(step.task.id.clone());
        Self {
            index,
            id,
            place,
            parts,
            title,
            question,
            order,
            chosen,
            judgment,
            has_passed,
            stages,
            opened,
            is_confirming,
            situation,
        }
    }

    /// The stages of help that the reader has opened.
    pub fn open_stages(self) -> Vec<HelpStage> {
        self.stages.read_value().iter().copied().take(self.opened.get()).collect()
    }

    /// Opens the next stage, if there is one.
    pub fn open_help(self, reading: FlowHandle<Steps>) {
        let opened = untrack(|| self.opened.get());
        let Some(stage) = self.stages.read_value().get(opened).copied() else { return };
        self.opened.set(opened + 1);
        reading.ask(if stage == HelpStage::Hint { Request::Help(self.index) } else { Request::LookedUp(self.index) });
    }

    /// Selects the choice that is shown at this position; `false` if there is none.
    pub fn choose(self, position: usize) -> bool {
        let choice = self.order.read_value().get(position).copied();
        choice.map(|choice| self.chosen.set(vec![choice])).is_some()
    }
}

/// Stores the choice of a prediction with the cluster, and brings it back after a reload. Returns whether the step was
/// already done then, so that its verdict has been counted.
fn keep_guess(step: StepHandle, reading: FlowHandle<Steps>) -> RwSignal<bool> {
    let id = step.id.get_value();
    let world = NoteFacet::from_context();
    let is_ready = Memo::new(move |_| reading.status().read().is_ready);
    let is_restored = RwSignal::new(false);
    let Some(count) = step.question.read_value().as_ref().map(|question| question.choices.len()) else {
        return is_restored;
    };

    Effect::new(move || {
        if !is_ready.get() {
            return;
        }
        let stored = untrack(|| world.guess(&id)).filter(|choice| *choice < count);
        match (step.chosen.get().first().copied(), stored) {
            (Some(choice), _) if Some(choice) != stored => untrack(|| world.store_guess(&id, choice)),
            (None, Some(choice)) => {
                is_restored.set(step.situation.read_untracked().state == StepState::Done);
                step.chosen.set(vec![choice]);
            }
            _ => {}
        }
    });
    is_restored
}

fn mark_situation(place: Place, situation: Memo<Situation>, has_card: Memo<bool>) {
    mark_state(place, move || situation.read().state_name());

    Effect::new(move || {
        let situation = situation.read();
        let is_current = has_card.get() && !matches!(situation.state, StepState::Approaching(_));
        let is_past = matches!(situation.state, StepState::Done | StepState::Skipped);

        for folded in dom::all(&place.element(), ".step-solution, .step-outcome") {
            _ = folded.toggle_attribute_with_force("open", is_past);
        }

        let attributes = [
            ("aria-current", is_current.then_some("step")),
            ("data-card", has_card.get().then_some("")),
            ("data-asks", situation.is_confirming.then_some("")),
        ];
        for (name, value) in attributes {
            match value {
                Some(value) => dom::set(&place.element(), name, value),
                None => _ = place.element().remove_attribute(name),
            }
        }
    });
}

/// Writes the values of the present draw into the elements that the build has marked.
fn show_values(step: StepHandle, task: Task, reading: FlowHandle<Steps>) {
    let draw = Memo::new(move |_| reading.status().read().draw);
    let elements = dom::all(&step.place.element(), "span[data-value]");

    Effect::new(move || {
        let Some(values) = task.values(draw.get()) else { return };
        for element in &elements {
            element.set_text_content(element.get_attribute("data-value").and_then(|name| values.get(&name)));
        }
        step.title.set(title_of(step.place));
    });
}

/// Tells the console which lines the result on the card is about.
fn share_evidence(step: StepHandle, task: Task, has_card: Memo<bool>, reading: FlowHandle<Steps>) {
    let evidence = expect_context::<TaskPlace>().evidence;
    let shows_result = Memo::new(move |_| has_card.get() && step.situation.read().state == StepState::Done);

    Effect::new(move || {
        if shows_result.get() && !task.expected.is_empty() {
            let task = task.drawn(reading.status().read_untracked().draw);
            let is_expected = std::sync::Arc::new(move |line: &str| task.expects(line));
            let [quoted, named] = [step.parts.result, step.parts.text].map(code_in);
            evidence.set(Some(crate::views::task_bar::Evidence { is_expected, quoted, named }));
            on_cleanup(move || _ = evidence.try_set(None));
        }
    });
}

fn code_in(part: Option<Place>) -> Vec<String> {
    let code = part.map(|part| dom::all(&part.element(), "code")).unwrap_or_default();
    code.iter().filter_map(|code| code.text_content()).collect()
}

fn title_of(step: Place) -> String {
    sentence_from(dom::query(&step.element(), ".step-title").and_then(|title| title.first_child()))
}
