//! The line in which you type into the cluster of a drill, a scene or a question.

use crate::base::dom;
use crate::base::verbatim::verbatim;
use crate::views::{chips::Chips, console::field};
use leptos::{html::Textarea, prelude::*};
use page::console::{
    chips::Chip,
    keyboard::Chord,
    keymap,
    line::Line,
    readline::{Outcome, Readline},
};
use page::drills::{Command, Event};
use web_sys::KeyboardEvent;

/// The characters that a phone's keyboard hides behind another key.
const SYMBOLS: [&str; 6] = ["-", "/", "=", ":", "'", "|"];

/// The screens that have the row of keys (`style/drills.css`).
const WITH_KEYS: &str = "(pointer: coarse), (max-width: 30rem)";

/// What a key asks for, beyond editing the line.
pub enum Request {
    Submit(String),
    Explain(String),
    /// The previous command, if the field has no history of its own.
    Recall,
    Complete(Line),
    /// The line has changed, and needs other chips.
    Edited(Line),
}

impl From<Request> for Event {
    fn from(request: Request) -> Self {
        match request {
            Request::Submit(text) => Self::Command(Command::Submit(text)),
            Request::Explain(text) => Self::Command(Command::Explain(text)),
            Request::Recall => Self::Recall,
            Request::Complete(line) => Self::Complete(line),
            Request::Edited(line) => Self::Edited(line),
        }
    }
}

/// The text of a [`Prompt`]; a handle that can be copied. Without a prompt on the page, it is empty.
#[derive(Clone, Copy)]
pub struct Field {
    area: NodeRef<Textarea>,
    readline: StoredValue<Readline>,
    /// Whether it belongs to a shell, where Up and Down go through the history. In a drill, they move in a long answer.
    is_shell: bool,
    /// Whether that shell waits for the rest of a command.
    pub is_continuing: StoredValue<bool>,
    /// The line, for the chips.
    shown: RwSignal<Line>,
}

impl Field {
    pub fn new() -> Self {
        Self {
            area: NodeRef::new(),
            readline: StoredValue::default(),
            is_shell: false,
            is_continuing: StoredValue::new(false),
            shown: RwSignal::default(),
        }
    }

    pub fn of_shell() -> Self {
        Self { is_shell: true, ..Self::new() }
    }

    pub fn line(self) -> Line {
        self.area.try_get_untracked().flatten().map(|area| field::read(&area)).unwrap_or_default()
    }

    /// Shows the previous line of its history.
    pub fn recall(self) {
        let mut line = self.line();
        self.readline.write_value().run(keymap::Command::PreviousHistory, &mut line);
        self.show(&line);
    }

    pub fn show(self, line: &Line) {
        if let Some(area) = self.area.get_untracked() {
            field::write(&area, line);
            field::fit(&area);
            self.shown.set(line.clone());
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

    /// Adds a word that you have tapped.
    pub fn put(self, chip: &Chip) {
        self.focus();
        self.show(&chip.put_into(&self.line()));
    }

    /// Replaces the line with a command that you have pressed, and runs nothing.
    pub fn fill(self, command: String) {
        self.focus();
        self.show(&Line::at_end(command));
        // A prompt that already has the focus does not scroll by itself.
        if let Some(area) = self.area.get_untracked() {
            dom::keep_in_sight(&area);
        }
    }

    /// Makes the current effect run again after each edit.
    pub fn track(self) {
        self.shown.track();
    }

    /// Empties the prompt, and returns its text.
    pub fn take(self) -> String {
        let text = self.line().text.trim().to_owned();
        self.show(&self.readline.write_value().next_line(text.clone()));
        text
    }

    /// Empties the prompt, and returns the event that tries its line.
    pub fn submit<Asked: From<Request>>(self) -> Asked {
        if !self.is_continuing.get_value() {
            return Request::Submit(self.take()).into();
        }

        let text = self.line().text;
        self.show(&self.readline.write_value().continue_command(&text));
        Request::Submit(text).into()
    }

    /// Edits the line, and returns what else the key asks for.
    fn press(self, event: &KeyboardEvent, on_interrupt: Option<Callback<()>>) -> Option<Request> {
        let area = self.area.get_untracked()?;
        let key = field::key_event(event);
        let mut line = field::read(&area);

        let asked = match key.chord() {
            Chord::Named("F1") => Some(Request::Explain(line.text)),
            Chord::Named("Escape") => {
                self.take();
                None
            }
            Chord::Named("ArrowUp") if line.text.is_empty() && !self.is_shell => Some(Request::Recall),
            Chord::Named("Enter") if !key.shift => Some(self.submit()),
            Chord::Control('c' | 'x') if field::selected(&area).is_some() => return None,
            Chord::Control('c') => {
                self.take();
                on_interrupt.inspect(|on_interrupt| on_interrupt.run(()));
                None
            }
            // There is no place to show a search.
            Chord::Control('r' | 's') => None,
            Chord::Named("ArrowUp" | "ArrowDown") if !self.is_shell => return None,
            _ => {
                let outcome = self.readline.write_value().press(&key, &mut line);
                if matches!(outcome, Outcome::Default | Outcome::Suspend) {
                    return None;
                }

                self.show(&line);
                match outcome {
                    Outcome::Accept => Some(self.submit()),
                    Outcome::Complete(_) => Some(Request::Complete(line)),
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
pub fn Prompt<Asked>(
    field: Field,
    #[prop(into)] placeholder: Signal<&'static str>,
    /// Gets what a key asks for.
    on_event: Callback<Asked>,
    /// Runs after Ctrl-C has emptied the line.
    #[prop(optional)]
    on_interrupt: Option<Callback<()>>,
    #[prop(default = "Your command")] label: &'static str,
    /// What follows the line.
    #[prop(optional)]
    children: Option<Children>,
) -> impl IntoView
where
    Asked: From<Request> + 'static,
{
    let press = move |event: KeyboardEvent| {
        if let Some(request) = field.press(&event, on_interrupt) {
            on_event.run(request.into());
        }
    };
    let follow_edit = move |event| {
        field::fit(&event_target(&event));
        field.shown.set(field.line());
    };
    field::follow_width(field.area);

    view! {
        <div class="drill-prompt">
            <textarea
                {..verbatim()}
                id=(!field.is_shell).then_some("drill-input")
                node_ref=field.area
                aria-label=label
                aria-describedby=(!field.is_shell).then_some("drill-hint")
                placeholder=placeholder
                rows="1"
                maxlength="2000"
                enterkeyhint="go"
                on:keydown=press
                on:input=follow_edit
            />
            {children.map(|children| children())}
        </div>
    }
}

/// The likely next words, and the keys that are hard to reach on a phone.
#[component]
pub fn Keys<Asked>(
    field: Field,
    chips: Memo<Vec<Chip>>,
    /// Whether the cluster has started, so that its shell can complete a line that you have begun before.
    has_shell: Memo<bool>,
    on_insert: Callback<String>,
    on_event: Callback<Asked>,
    /// Further keys.
    #[prop(optional)]
    children: Option<Children>,
) -> impl IntoView
where
    Asked: From<Request> + 'static,
{
    let ask = move |request: Request| on_event.run(request.into());
    let line = Memo::new(move |_| field.shown.get());
    let follow = move |(line, _): &(Line, bool), _: Option<&(Line, bool)>, _: Option<()>| {
        if dom::matches_media(WITH_KEYS) {
            ask(Request::Edited(line.clone()));
        }
    };
    Effect::watch(move || (line.get(), has_shell.get()), follow, false);

    let symbol = |symbol: &'static str| {
        view! { <button type="button" on:click=move |_| on_insert.run(symbol.to_owned())>{symbol}</button> }
    };
    let on_pick = Callback::new(move |chip: Chip| field.put(&chip));

    view! {
        <div class="drill-keys">
            <Chips chips are_useful=true on_pick />
            <button type="button" on:click=move |_| ask(Request::Complete(field.line()))>"Tab"</button>
            <button type="button" aria-label="Previous command" on:click=move |_| ask(Request::Recall)>
                "↑"
            </button>
            {SYMBOLS.map(symbol)}
            {children.map(|children| children())}
        </div>
    }
}
