//! The line in which you type an answer.

use super::screen::Action;
use crate::base::dom;
use crate::base::paint::{Node, button, el};
use crate::views::console::field;
use page::console::{
    keyboard::Chord,
    line::{Line, common_prefix},
    readline::{Outcome, Readline},
};
use page::drills::Command;
use protocol::{TerminalId, ToWorld};
use std::cell::RefCell;
use wasm_bindgen::JsCast;
use web_sys::{HtmlTextAreaElement, KeyboardEvent};

pub const ID: &str = "drill-input";
/// The action of an element that inserts the text after this.
pub const INSERT: &str = "insert ";

thread_local! {
    /// A page has one such prompt.
    static READLINE: RefCell<Readline> = RefCell::default();
}

/// The prompt. It stays the same element for a whole round, so it keeps the focus.
pub fn view(placeholder: &str) -> Node {
    let attributes = [
        ("id", ID),
        ("aria-label", "Your command"),
        ("aria-describedby", "drill-task drill-example drill-hint"),
        ("placeholder", placeholder),
        ("rows", "1"),
        ("maxlength", "2000"),
        ("enterkeyhint", "go"),
        ("autocapitalize", "off"),
        ("autocomplete", "off"),
        ("autocorrect", "off"),
        ("spellcheck", "false"),
    ];
    el("div", "drill-prompt")
        .kid(attributes.into_iter().fold(el("textarea", ""), |area, (name, value)| area.with(name, value)))
}

/// The keys that are hard to reach on a phone.
pub fn keys(tool: &str) -> Node {
    let insert = |text: &str| button("", &format!("{INSERT}{text}"), text);
    let recall = button("", "recall", "↑").with("aria-label", "Previous command");
    let first = [insert(&format!("{tool} ")), button("", "complete", "Tab"), recall];
    el("div", "drill-keys").kids(first.into_iter().chain(["-", "/", "=", ":", "'", "|"].map(insert)).collect())
}

fn area() -> Option<HtmlTextAreaElement> {
    dom::document()?.get_element_by_id(ID)?.dyn_into().ok()
}

pub fn line() -> Option<Line> {
    Some(field::read(&area()?))
}

pub fn show(line: &Line) {
    if let Some(area) = area() {
        field::write(&area, line);
    }
}

/// Replaces the line, and runs nothing.
pub fn fill(text: &str) {
    show(&Line { text: text.to_owned(), cursor: text.len() });
}

/// Empties the prompt, and returns its text.
pub fn take() -> Option<String> {
    let text = line()?.text.trim().to_owned();
    show(&READLINE.with_borrow_mut(|readline| readline.next_line(text.clone())));
    Some(text)
}

fn submit() -> Option<Action> {
    take().map(Command::Submit).map(Action::Command)
}

/// Handles a key in the prompt.
pub fn press(event: &KeyboardEvent) -> Option<Action> {
    let area = event.target()?.dyn_into::<HtmlTextAreaElement>().ok()?;
    let is_empty = area.value().is_empty();
    let key = field::key_event(event);
    let action = match key.chord() {
        Chord::Named("F1") => Some(Action::Command(Command::Explain(area.value()))),
        Chord::Named("Escape") => take().and(None),
        Chord::Named("ArrowUp") if is_empty => Some(Action::Recall),
        Chord::Named("Enter") if !key.shift => submit(),
        Chord::Control('c' | 'x') if field::selected(&area).is_some() => return None,
        // There is no place to show a search, and Up and Down move in a long answer.
        Chord::Control('r' | 's') => None,
        Chord::Named("ArrowUp" | "ArrowDown") => return None,
        _ => {
            let mut line = field::read(&area);
            let outcome = READLINE.with_borrow_mut(|readline| readline.press(&key, &mut line));
            if matches!(outcome, Outcome::Default | Outcome::Suspend) {
                return None;
            }

            field::write(&area, &line);
            match outcome {
                Outcome::Accept => submit(),
                Outcome::Complete(_) => Some(Action::Complete),
                _ => None,
            }
        }
    };
    event.prevent_default();
    action
}

/// Completes the word before the cursor as the shell does, or else with a value from the task.
#[derive(Default)]
pub struct Completion {
    asked: Option<Line>,
    /// The id of the latest request.
    pub id: u64,
    /// The choices, if the latest completion has several.
    pub candidates: Vec<String>,
}

impl Completion {
    /// The question for the world, which answers it on the stage of the current drill.
    pub fn request(&mut self) -> Option<ToWorld> {
        self.id += 1;
        let line = self.asked.insert(line()?);
        Some(ToWorld::Complete {
            id: self.id,
            terminal: TerminalId(0),
            line: line.text.clone(),
            cursor: line.cursor as u32,
        })
    }

    /// Takes the world's candidates for the word that begins at `start`, unless the line has changed since.
    pub fn finish(&mut self, mut start: usize, mut candidates: Vec<String>, task: &str) {
        let Some(asked) = self.asked.take().filter(|asked| line().as_ref() == Some(asked)) else { return };
        if candidates.is_empty() {
            let head = &asked.text[..asked.cursor];
            start = head.rfind([' ', '=']).map_or(0, |at| at + 1);
            let values = task.split('`').skip(1).step_by(2);
            candidates = values.filter(|value| value.starts_with(&head[start..])).map(str::to_owned).collect();
        }

        let common = common_prefix(candidates.iter().map(String::as_str));
        if start + common.len() > asked.cursor {
            show(&asked.replaced(start, common));
        }
        self.candidates = if candidates.len() > 1 { candidates } else { Vec::new() };
    }
}
