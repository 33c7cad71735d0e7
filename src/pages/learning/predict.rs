//! A run block that asks what it will print, and shows its output only afterwards.

use super::{add, quiz::Choices};
use crate::base::{
    dom::{self, all},
    paint::el,
};
use std::{cell::Cell, rc::Rc};
use wasm_bindgen::JsCast;
use web_sys::{Element, Event};

/// Converts the question of a block to a form, if it has one.
pub fn build(run: &Element) -> Option<()> {
    let (place, outcome) = (dom::query(run, ".predict")?, dom::query(run, ".outcome")?);
    let question = format!("<span class=\"eyebrow\">Predict</span> {}", dom::query(&place, "p")?.inner_html());
    let answer = dom::query(&place, "[data-right]")?.text_content()?;
    let choices = all(&place, "li").iter().map(|item| (item.inner_html(), item.has_attribute("data-right"))).collect();
    let choices = Rc::new(Choices::ask(&place, &question, choices)?);
    let verdict = el("p", "verdict").with("role", "status").add_to(&place)?;
    dom::set(&outcome, "hidden", "");
    let (block, has_asked) = (run.clone(), Cell::new(false));
    // This listener comes before the one of the page, which runs the block.
    dom::listen(run, "click", move |event: Event| {
        let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
        let is_run = target.is_some_and(|target| target.class_list().contains("run-button"));
        if is_run && choices.are_right().is_none() && outcome.has_attribute("hidden") && !has_asked.replace(true) {
            event.stop_propagation();
            return verdict.set_text_content(Some("Choose what you expect, or press the button again to skip this."));
        }
        let (block, choices, outcome, verdict, answer) =
            (block.clone(), choices.clone(), outcome.clone(), verdict.clone(), answer.clone());
        // The block may need another cluster, and then it does not run.
        dom::after(0, move || {
            if block.class_list().contains("used") && outcome.has_attribute("hidden") {
                reveal(&outcome, &verdict, choices.are_right(), &answer);
                dom::query(&block, "fieldset").iter().for_each(|set| dom::set(set, "disabled", ""));
            }
        });
    });
    Some(())
}

fn reveal(outcome: &Element, verdict: &Element, is_right: Option<bool>, answer: &str) {
    let _ = outcome.remove_attribute("hidden");
    dom::set(outcome, "open", "");
    let (class, words) = match is_right {
        Some(true) => ("verdict right", "You predicted it."),
        Some(false) => ("verdict wrong", "It turns out differently."),
        None => ("verdict", ""),
    };
    verdict.set_class_name(class);
    verdict.set_text_content(Some(words));
    if is_right != Some(true) {
        add(verdict, "span", "why", &format!("The answer: {answer}"));
    }
}
