//! The question of a step or a run block about what will happen. It is judged once that has happened.

use crate::base::{
    dom::{self, all},
    paint::{Create, el},
};
use std::{cell::Cell, rc::Rc};
use wasm_bindgen::JsCast;
use web_sys::{Element, Event, HtmlInputElement};

pub struct Prediction {
    choices: Choices,
    /// The text of the right choice.
    answer: String,
    fieldset: Element,
    verdict: Element,
    /// The folded text that gives the answer away.
    outcome: Element,
    has_reminded: Cell<bool>,
}

impl Prediction {
    /// Converts the question of a step or a block to a form, if it has one.
    pub fn build(block: &Element) -> Option<Rc<Self>> {
        let place = dom::query(block, ".predict")?;
        let question = format!("<span class=\"eyebrow\">Predict</span> {}", dom::query(&place, "p")?.inner_html());
        let answer = dom::query(&place, "[data-right]")?.text_content()?;
        let choices = Choices::ask(&place, &question, all(&place, "li"), &|item| item.has_attribute("data-right"))?;

        let prediction = Rc::new(Self {
            choices,
            answer,
            fieldset: dom::query(&place, "fieldset")?,
            verdict: el("p", "verdict").with("role", "status").add_to(&place)?,
            outcome: dom::query(block, ".outcome, .step-outcome")?,
            has_reminded: Cell::new(false),
        });

        // This listener comes before those of the page, which run the commands.
        let listener = prediction.clone();
        dom::listen(block, "click", move |event: Event| listener.remind(&event));
        Some(prediction)
    }

    /// Holds back the first press of the button if nothing is chosen.
    fn remind(&self, event: &Event) {
        let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
        let starts_it = target.is_some_and(|target| target.matches(".run-button, [data-do=solve]") == Ok(true));
        if self.is_judged() {
            return;
        }

        let needs_reminder = starts_it && self.choices.are_right().is_none() && !self.has_reminded.replace(true);
        if needs_reminder {
            event.stop_propagation();
        }
        let reminder = "Choose what you expect above, or press again.";
        self.verdict.set_text_content(needs_reminder.then_some(reminder));
    }

    fn is_judged(&self) -> bool {
        self.fieldset.has_attribute("disabled")
    }

    /// Judges the choice if the experiment has turned out as the text says, and otherwise leaves the question open.
    pub fn show(&self, has_happened: bool) {
        if has_happened == self.is_judged() {
            return;
        }
        let _ = self.fieldset.toggle_attribute_with_force("disabled", has_happened);
        let _ = self.outcome.toggle_attribute_with_force("open", has_happened);

        let is_right = self.choices.are_right().filter(|_| has_happened);
        let (class, text) = match is_right {
            Some(true) => ("verdict right", "You predicted it."),
            Some(false) => ("verdict wrong", "It turns out differently."),
            None => ("verdict", ""),
        };
        self.verdict.set_class_name(class);
        self.verdict.set_text_content(Some(text));

        if has_happened && is_right != Some(true) {
            self.choices.add_feedback(&self.verdict);
            add(&self.verdict, "span", "why", &format!("The answer: {}", self.answer));
        }
    }
}

thread_local! {
    /// The choices of a question share a name, which contains a number to distinguish it from others on the page.
    static NEXT: Cell<u32> = const { Cell::new(0) };
}

/// The inputs of a question.
pub struct Choices(Vec<Choice>);

struct Choice {
    input: HtmlInputElement,
    is_right: bool,
    /// Why it is wrong, as HTML.
    feedback: Option<String>,
}

impl Choices {
    /// Replaces the content of `parent` with a question and its choices in random order. All texts are HTML from the
    /// site's build.
    pub fn ask(
        parent: &Element,
        question: &str,
        mut choices: Vec<Element>,
        is_right: &dyn Fn(&Element) -> bool,
    ) -> Option<Self> {
        for last in (1..choices.len()).rev() {
            choices.swap(last, ((js_sys::Math::random() * (last + 1) as f64) as usize).min(last));
        }
        // Such a choice refers to those above it.
        if let Some(at) = choices.iter().position(|item| item.inner_html().ends_with("one of these")) {
            choices[at..].rotate_left(1);
        }
        parent.set_text_content(None);
        let number = NEXT.replace(NEXT.get() + 1);
        let several = choices.iter().filter(|item| is_right(item)).count() > 1;
        // A fieldset, so that screen readers announce the question with its choices.
        let set = el("fieldset", "").add_to(parent)?;
        el("legend", "").add_to(&set)?.set_inner_html(question);
        if several {
            add(&set, "p", "quiz-hint", "More than one answer is correct.")?;
        }
        let mut inputs = Vec::new();
        for item in choices {
            let label = el("label", "").add_to(&set)?;
            let input: HtmlInputElement = el("input", "").add_to(&label)?.dyn_into().ok()?;
            input.set_type(if several { "checkbox" } else { "radio" });
            input.set_name(&format!("prediction-{number}"));
            el("span", "").add_to(&label)?.set_inner_html(&item.inner_html());
            inputs.push(Choice { input, is_right: is_right(&item), feedback: item.get_attribute("data-feedback") });
        }
        Some(Self(inputs))
    }

    /// Whether exactly the right choices are selected; `None` if nothing is.
    pub fn are_right(&self) -> Option<bool> {
        let is_answered = self.0.iter().any(|choice| choice.input.checked());
        is_answered.then(|| self.0.iter().all(|choice| choice.input.checked() == choice.is_right))
    }

    /// Adds to a verdict why the selected choices are wrong.
    pub fn add_feedback(&self, verdict: &Element) {
        let mistakes = self.0.iter().filter(|choice| choice.input.checked() && !choice.is_right);
        for feedback in mistakes.filter_map(|choice| choice.feedback.as_ref()) {
            el("span", "why").add_to(verdict).iter().for_each(|why| why.set_inner_html(feedback));
        }
    }
}

fn add(parent: &Element, tag: &'static str, class: &str, text: &str) -> Option<Element> {
    el(tag, class).text(text).add_to(parent)
}
