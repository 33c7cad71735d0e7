//! The line in which you type an answer.

use crate::base::dom;
use crate::views::console::field;
use leptos::{attr::custom::custom_attribute, html::Textarea, prelude::*};
use page::console::{
    keyboard::Chord,
    line::Line,
    readline::{Outcome, Readline},
};
use page::drills::{Command, Event};
use web_sys::KeyboardEvent;

/// The characters that a phone's keyboard hides behind another key.
const SYMBOLS: [&str; 6] = ["-", "/", "=", ":", "'", "|"];

/// The text of a [`Prompt`]; a handle that can be copied. Without a prompt on the page, it is empty.
#[derive(Clone, Copy)]
pub struct Field {
    area: NodeRef<Textarea>,
    readline: StoredValue<Readline>,
}

impl Field {
    pub fn new() -> Self {
        Self { area: NodeRef::new(), readline: StoredValue::default() }
    }

    pub fn line(self) -> Line {
        self.area.get_untracked().map(|area| field::read(&area)).unwrap_or_default()
    }

    pub fn show(self, line: &Line) {
        if let Some(area) = self.area.get_untracked() {
            field::write(&area, line);
        }
    }

    pub fn focus(self) {
        if let Some(area) = self.area.get_untracked() {
            dom::focus_element(&area);
        }
    }

    /// Types a text at the cursor.
    pub fn insert(self, text: &str) {
        let line = self.line();
        self.show(&line.replaced(line.cursor, text));
    }

    /// Empties the prompt, and returns its text.
    pub fn take(self) -> String {
        let text = self.line().text.trim().to_owned();
        self.show(&self.readline.write_value().next_line(text.clone()));
        text
    }

    /// Empties the prompt, and returns the event that tries its line.
    pub fn submit(self) -> Event {
        Event::Command(Command::Submit(self.take()))
    }

    /// Edits the line, and returns what else the key asks for.
    fn press(self, event: &KeyboardEvent) -> Option<Event> {
        let area = self.area.get_untracked()?;
        let key = field::key_event(event);
        let mut line = field::read(&area);

        let asked = match key.chord() {
            Chord::Named("F1") => Some(Event::Command(Command::Explain(line.text))),
            Chord::Named("Escape") => {
                self.take();
                None
            }
            Chord::Named("ArrowUp") if line.text.is_empty() => Some(Event::Recall),
            Chord::Named("Enter") if !key.shift => Some(self.submit()),
            Chord::Control('c' | 'x') if field::selected(&area).is_some() => return None,
            // There is no place to show a search, and Up and Down move in a long answer.
            Chord::Control('r' | 's') => None,
            Chord::Named("ArrowUp" | "ArrowDown") => return None,
            _ => {
                let outcome = self.readline.write_value().press(&key, &mut line);
                if matches!(outcome, Outcome::Default | Outcome::Suspend) {
                    return None;
                }

                field::write(&area, &line);
                match outcome {
                    Outcome::Accept => Some(self.submit()),
                    Outcome::Complete(_) => Some(Event::Complete(line)),
                    _ => None,
                }
            }
        };
        event.prevent_default();
        asked
    }
}

/// The prompt. It stays the same element for a whole round, so it keeps the focus.
#[component]
pub fn Prompt(
    field: Field,
    #[prop(into)] placeholder: Signal<&'static str>,
    /// Gets what a key asks of the round.
    on_event: Callback<Event>,
) -> impl IntoView {
    let press = move |event: KeyboardEvent| {
        if let Some(asked) = field.press(&event) {
            on_event.run(asked);
        }
    };
    view! {
        <div class="drill-prompt">
            <textarea
                id="drill-input"
                node_ref=field.area
                aria-label="Your command"
                aria-describedby="drill-task drill-example drill-hint"
                placeholder=placeholder
                rows="1"
                maxlength="2000"
                enterkeyhint="go"
                autocapitalize="off"
                autocomplete="off"
                spellcheck="false"
                {..custom_attribute("autocorrect", "off")}
                on:keydown=press
            />
        </div>
    }
}

/// The keys that are hard to reach on a phone.
#[component]
pub fn Keys(
    field: Field,
    /// The program of the drill, whose name has a key.
    #[prop(into)]
    tool: Signal<String>,
    on_insert: Callback<String>,
    on_event: Callback<Event>,
) -> impl IntoView {
    let tool_word = move || format!("{} ", tool.read());
    let symbol = |symbol: &'static str| {
        view! { <button type="button" on:click=move |_| on_insert.run(symbol.to_owned())>{symbol}</button> }
    };
    view! {
        <div class="drill-keys">
            <button type="button" on:click=move |_| on_insert.run(tool_word())>{tool_word}</button>
            <button type="button" on:click=move |_| on_event.run(Event::Complete(field.line()))>"Tab"</button>
            <button type="button" aria-label="Previous command" on:click=move |_| on_event.run(Event::Recall)>
                "↑"
            </button>
            {SYMBOLS.map(symbol)}
        </div>
    }
}
