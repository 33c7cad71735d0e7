//! A quiz: select an answer, check it, and read the explanation. The static page contains the question, the choices and
//! a collapsed answer, which are converted to a form.

use super::add;
use crate::base::dom::today;
use crate::base::{
    dom::{self, all},
    paint::{Create, el},
};
use crate::link::store;
use crate::link::store::kinds::learning::Record;
use std::cell::Cell;
use wasm_bindgen::JsCast;
use web_sys::{Element, Event, HtmlInputElement};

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
            input.set_name(&format!("quiz-{number}"));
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

/// Identifies a static quiz within its note: see [`lesson::Quiz::id`].
pub fn id(section: &Element) -> Option<u32> {
    section.get_attribute("data-question")?.parse().ok()
}

/// Replaces the static elements with a form. The answers are recorded if the quiz belongs to a note.
pub fn build(section: &Element, note: Option<&str>) -> Option<()> {
    let html = |selector: &str| -> Vec<String> { all(section, selector).iter().map(Element::inner_html).collect() };
    let (id, right, explanation) = (id(section)?, html("details li"), html("details p").join(" "));
    let is_right = |item: &Element| right.contains(&item.inner_html());
    let choices = Choices::ask(section, &html(":scope > p").join(" "), all(section, ":scope > ul > li"), &is_right)?;
    let button = add(section, "button", "button", "Check the answer")?;
    dom::set(&button, "type", "button");
    let verdict = el("p", "verdict").with("role", "status").add_to(section)?;
    let (section, note, mut is_first) = (section.clone(), note.map(str::to_owned), true);
    dom::listen(&button, "click", move |_: Event| {
        let are_right = choices.are_right();
        let (class, text) = match are_right {
            None => ("verdict", "Choose an answer first."),
            Some(true) => ("verdict right", "Right."),
            Some(false) => ("verdict wrong", "Not quite. Think again and check once more."),
        };
        verdict.set_class_name(class);
        verdict.set_text_content(Some(text));
        choices.add_feedback(&verdict);
        let Some(is_right) = are_right else { return };
        if is_right && let Some(why) = el("span", "why").add_to(&verdict) {
            why.set_inner_html(&explanation);
        }
        if let Some(note) = &note {
            // A second try may be a guess among the remaining choices.
            if std::mem::take(&mut is_first) {
                schedule(&section, note, id, is_right);
            }
            finish_note(&section, note);
        }
    });
    Some(())
}

/// Records an answer, and says when the question comes back.
fn schedule(section: &Element, note: &str, id: u32, is_right: bool) {
    let mut days = None;
    let is_stored = Record::change(store::get(), |record| days = record.answer(note, id, is_right, today()));
    let Some(days) = days else { return };
    if !is_stored {
        add(section, "p", "quiz-hint comes-back", page::words::NOT_STORED);
        return;
    }
    let when = if days == 1 { "tomorrow".to_owned() } else { format!("in {days} days") };
    add(section, "p", "quiz-hint comes-back", &format!("This question comes back in your review {when}."));
}

/// A note is finished when all its quizzes are answered correctly.
fn finish_note(section: &Element, note: &str) -> Option<()> {
    let page = section.closest(".note").ok()?.filter(|page| dom::query(page, ".note-footer").is_some())?;
    if all(&page, ".quiz .verdict.right").len() == all(&page, ".quiz").len() {
        Record::change(store::get(), |record| record.finish(&format!("notes/{note}")));
    }
    Some(())
}
