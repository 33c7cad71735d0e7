//! The question of a step or a run block about what will happen. It is judged once that has happened.

use super::super::{add, quiz::Choices};
use crate::base::{
    dom::{self, all},
    paint::{Create, el},
};
use std::{cell::Cell, rc::Rc};
use wasm_bindgen::JsCast;
use web_sys::{Element, Event};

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
