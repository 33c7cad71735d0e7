//! Passes the keys of the input line to `page::console`, and carries out what it decides.

use super::{Output, PROMPT, field, selection};
use crate::base::{dom, layout::Layout};
use crate::base::{route::Route, router::Router};
use crate::link::world_link::{ConsoleFacet, Phase};
use crate::views::task_bar::TaskPlace;
use leptos::prelude::*;
use page::console::{
    chips::Chip,
    history::History,
    keyboard::{Chord, KeyEvent},
    keymap::{self, Command},
    line::{Line, common_prefix},
    readline::{Completion, Outcome, Readline},
    unsent::{Seat, Unsent},
    xterm::{self, Pressed},
};
use page::room;
use protocol::{Candidate, PromptState, TerminalId};
use wasm_bindgen::JsCast;
use web_sys::{Element, Event, InputEvent, KeyboardEvent};

/// The maximum size of an input in bytes. The real limit of a command-line argument is 128 KiB; this leaves room for a
/// script.
const INPUT_LIMIT: usize = 256 * 1024;
/// Kept in the field while keys go to a program, so that a phone's keyboard has something to delete.
const SENTINEL: &str = "\u{200b}";
/// The most candidates in the list.
const LISTED: usize = 60;

const NO_SUSPEND: &str = "Kubarium's terminal cannot suspend a program with Ctrl-Z. Choose New terminal in the \
    console's menu, or press Ctrl-C and run the command again with & at its end.";
const NO_QUIT: &str = "Kubarium's terminal does not send SIGQUIT for Ctrl-\\. Press Ctrl-C instead.";

/// The state used by the key handlers; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Keys {
    world: ConsoleFacet,
    output: Output,
    layout: Layout,
    task: TaskPlace,
    pub area: NodeRef<leptos::html::Textarea>,
    readline: StoredValue<Readline>,
    /// The editors of the terminals that are not visible.
    hidden: StoredValue<Vec<(TerminalId, Readline)>>,
    unsent: StoredValue<Unsent>,
    /// The pending completion request, and the line for which it was sent.
    requested: StoredValue<Option<(u64, Line, Completion)>>,
    /// The line in the field, for the chips.
    pub shown: RwSignal<Line>,
    pub candidates: RwSignal<Vec<Candidate>>,
    /// The position in the line of the word that they complete, in bytes.
    candidates_start: StoredValue<usize>,
    /// What a search through the history shows.
    pub search_result: RwSignal<Option<String>>,
    /// What an input method is composing for a full-screen program.
    pub composition: RwSignal<String>,
    /// Whether the next Tab leaves the field, after Escape.
    pub leaving: RwSignal<bool>,
    /// Whether the Control button of the key row is active, which applies to the next key.
    pub control: RwSignal<bool>,
    /// The lines that were entered before the page had its cluster; `None` unless the learner has begun to type before
    /// the cluster was ready.
    pub early_lines: RwSignal<Option<Vec<String>>>,
}

impl Keys {
    pub fn new(world: ConsoleFacet, output: Output, layout: Layout) -> Self {
        Self {
            world,
            output,
            layout,
            task: expect_context(),
            area: NodeRef::new(),
            readline: StoredValue::default(),
            hidden: StoredValue::default(),
            unsent: StoredValue::default(),
            requested: StoredValue::default(),
            shown: RwSignal::default(),
            candidates: RwSignal::default(),
            candidates_start: StoredValue::new(0),
            search_result: RwSignal::default(),
            composition: RwSignal::default(),
            leaving: RwSignal::default(),
            control: RwSignal::default(),
            early_lines: RwSignal::default(),
        }
    }

    /// Keeps the field in step with the terminals.
    pub fn follow_world(self) {
        let world = self.world;
        let mut visible = None;
        Effect::new(move |_| {
            let active = world.terminals.active.get();
            self.take_seat();
            if visible != Some(active) {
                self.switch(visible.replace(active), active);
            }

            let open = world.terminals.open.get();
            for (closed, _) in self.hidden.write_value().extract_if(.., |(terminal, _)| !open.contains(terminal)) {
                self.unsent.write_value().forget(closed);
            }
        });

        Effect::new(move |_| {
            world.restored.track();
            let lines = world.past_lines(world.terminals.active.get_untracked());
            if !lines.is_empty() {
                self.readline.update_value(|readline| readline.history = History::of(lines));
            }
        });

        Effect::new(move |_| {
            if let Some(completion) = world.completion.get() {
                self.complete(completion.id, completion.start, completion.candidates);
            }
        });

        Effect::new(move |_| {
            // Text inserted here can be reviewed first: nothing runs before Enter.
            if let Some(text) = world.draft.get() {
                // A button may have opened another cluster for it.
                self.take_seat();
                self.open_early();
                self.run(Command::Abort);
                self.show(&Line::at_end(text));
                dom::focus(PROMPT);
                if let Some(area) = self.area.get_untracked() {
                    // A prompt that already has the focus does not scroll by itself.
                    dom::keep_in_sight(&area);
                    if world.selects_draft.get_untracked() {
                        _ = area.set_selection_start(Some(0));
                    }
                }

                world.selects_draft.set(false);
                world.draft.set(None);
            }
        });

        let insert_picked = move |code: &String, _: Option<&String>, _| {
            self.put(&Chip::name(code));
            dom::focus(PROMPT);
        };
        Effect::watch(move || self.task.picked.get(), insert_picked, false);

        let route = expect_context::<Router>().route;
        Effect::new(move |typed_on: Option<Route>| {
            // Another page may have another cluster.
            let has_left = typed_on.is_some_and(|typed_on| typed_on != route.get());
            let has_prompt = world.has_prompt.get();
            let is_ready = world.phase.get() == Phase::Ready && has_prompt;
            if has_prompt && !has_left {
                self.queue_early_lines();
            }
            if has_left || is_ready {
                self.early_lines.set(None);
            }
            route.get()
        });

        // Keys typed before the program was ready to read them still go to it.
        let takes_keys = Memo::new(move |_| world.takes_keys());
        Effect::new(move |_| {
            if takes_keys.get() {
                self.send_field();
            } else if self.line().text.contains(SENTINEL) {
                self.show(&Line::default());
            }
        });
    }

    /// The queue belongs to a cluster, so the lines wait for that one even if the learner turns to another task.
    fn queue_early_lines(self) {
        let lines = self.early_lines.write().as_mut().map(std::mem::take);
        lines.into_iter().flatten().for_each(|line| self.world.type_ahead(line));
    }

    /// Shows the unsent line of the open cluster's visible terminal.
    fn take_seat(self) {
        let world = self.world;
        let seat = Seat { cluster: world.cluster_id.get(), terminal: world.terminals.active.get() };
        if self.readline.with_value(Readline::is_searching) {
            self.run(Command::Abort);
        }

        let shown = Some(self.line()).filter(|line| !line.text.contains(SENTINEL)).unwrap_or_default();
        let line = self.unsent.write_value().turn_to(world.has_prompt.get().then_some(seat), shown.clone());
        // Writing to the field would end a selection or a composition.
        if line != shown {
            self.show(&line);
        }
    }

    /// Switches to the history of another terminal.
    fn switch(self, previous: Option<TerminalId>, next: TerminalId) {
        let mut readline = Readline::default();
        readline.history = History::of(self.world.past_lines(next));
        let Some(previous) = previous else { return self.readline.set_value(readline) };

        self.hidden.update_value(|hidden| {
            hidden.push((previous, self.readline.get_value()));
            if let Some(at) = hidden.iter().position(|(terminal, ..)| *terminal == next) {
                (_, readline) = hidden.remove(at);
            }
        });
        self.readline.set_value(readline);
        self.refresh(&self.line());
    }

    /// Handles a key in the field.
    pub fn down(self, event: &KeyboardEvent) {
        let key = field::key_event(event);
        let selected = || self.area.get_untracked().and_then(|area| field::selected(&area)).or_else(selection::in_page);

        let is_handled = match key.chord() {
            Chord::Copy => {
                selection::copy();
                true
            }
            Chord::Control('c') if !key.alt && selected().is_some() => false,
            Chord::Text(_) if self.control.get_untracked() => {
                self.press(&key.key);
                true
            }
            _ if self.world.takes_keys() => self.send_key(&key),
            Chord::Control('x') if selected().is_some() => false,
            _ => self.edit(&|readline, line| readline.press(&key, line)),
        };

        if is_handled {
            event.prevent_default();
            if key.chord() != Chord::Copy {
                self.layout.report(room::Event::Typed);
            }
        }
    }

    /// Takes a key to the field while the output, the screen or a button has the focus, as after selecting text.
    pub fn down_beside_prompt(self, event: &KeyboardEvent) {
        let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
        let is_on = |selector| target.as_ref().is_some_and(|target| target.matches(selector) == Ok(true));
        if !is_on("div, button") {
            return;
        }

        let key = field::key_event(event);
        let is_for_prompt = match key.chord() {
            Chord::Copy | Chord::Control('c') => return self.down(event),
            _ if key.is_paste() || key.key == "Dead" => return dom::focus(PROMPT),
            Chord::Foreign => false,
            Chord::Text(' ') | Chord::Named("Enter" | "Backspace") => is_on(".console-log, .ruled, .full"),
            Chord::Text(_) => true,
            _ => is_on(".full"),
        };
        if is_for_prompt {
            dom::focus(PROMPT);
            self.down(event);
        }
    }

    /// Handles a button of the key row, or the key after its Control button.
    pub fn press(self, key: &str) {
        let key = KeyEvent { ctrl: self.control.get_untracked(), ..KeyEvent::plain(key) };
        self.control.set(false);

        if self.world.takes_keys() {
            // A phone's keyboard may still be composing the last word.
            self.send_field();
            self.send_key(&key);
        } else if let Some(command) = keymap::lookup(&key) {
            self.run(command);
        }
    }

    /// Follows a change of the field. Text from an on-screen keyboard, an input method or the clipboard has no key events.
    pub fn edited(self, event: &Event) {
        self.layout.report(room::Event::Typed);
        self.output.to_end();
        let line = self.line();

        if self.control.get_untracked()
            && let Some((at, typed)) = line.text[..line.cursor].char_indices().next_back()
        {
            self.show(&line.replaced(at, ""));
            return self.press(&typed.to_string());
        }

        if !self.world.takes_keys() {
            self.readline.update_value(|readline| readline.typed(&line));
            return self.refresh(&line);
        }

        let typed = line.text.replace(SENTINEL, "");
        // Android composes every Latin word, but the commands of `vi` cannot wait for a space.
        let is_urgent = typed.is_ascii() && dom::matches_media("(pointer: coarse)");
        if event.dyn_ref::<InputEvent>().is_some_and(InputEvent::is_composing) && !is_urgent {
            return self.composition.set(typed);
        }
        if line.text.is_empty() {
            self.send_key(&KeyEvent::plain("Backspace"));
        }
        self.send_field();
    }

    /// Adds a word that you have tapped.
    pub fn put(self, chip: &Chip) {
        let line = chip.put_into(&self.line());
        self.show(&line);
        self.readline.update_value(|readline| readline.typed(&line));
    }

    /// Puts a listed completion in the place of the word at the cursor.
    pub fn pick(self, text: &str) {
        let line = self.line().replaced(self.candidates_start.get_value(), text);
        self.show(&line);
        self.readline.update_value(|readline| readline.typed(&line));
    }

    /// Sends a key to the full-screen program; `false` if it belongs to the browser.
    fn send_key(self, key: &KeyEvent) -> bool {
        match xterm::pressed(key) {
            Pressed::Nothing => return false,
            Pressed::Sent(sequence) => self.world.press(&sequence),
            Pressed::Leave => self.world.interrupt(),
        }
        true
    }

    /// Moves the field's text to the full-screen program.
    fn send_field(self) {
        let text = self.line().text.replace(SENTINEL, "");
        if !text.is_empty() {
            self.world.press(&xterm::entered(&text));
        }
        self.composition.set(String::new());
        self.show(&Line::at_end(SENTINEL.to_owned()));
    }

    fn run(self, command: Command) {
        self.edit(&|readline, line| readline.run(command, line));
    }

    /// Lets readline change the line; `false` if it leaves the key to the browser.
    fn edit(self, change: &dyn Fn(&mut Readline, &mut Line) -> Outcome) -> bool {
        let mut line = self.line();
        // Ctrl-U and Ctrl-W also work on a line that is selected as a whole, as after Undo.
        if self.area.get_untracked().and_then(|area| field::selected(&area)).is_some_and(|text| text == line.text) {
            line.cursor = line.text.len();
        }

        let Some(outcome) = self.readline.try_update_value(|readline| change(readline, &mut line)) else {
            return false;
        };
        self.leaving.set(self.readline.with_value(Readline::is_after_escape));
        if outcome == Outcome::Default {
            return false;
        }

        self.show(&line);
        self.output.to_end();
        let is_running = self.prompt_state() == Some(PromptState::Running);
        match outcome {
            Outcome::Accept => self.enter(line.text),
            Outcome::Complete(completion) => {
                let id = self.world.complete(line.text.clone(), line.cursor);
                self.requested.set_value(Some((id, line, completion)));
            }
            Outcome::ClearScreen => self.output.clear(),
            Outcome::EndOfInput => self.world.end_of_input(),
            Outcome::Interrupt => self.world.interrupt(),
            Outcome::Suspend if is_running && line.text.is_empty() => self.output.notice(NO_SUSPEND),
            // bash ignores Ctrl-Z at its prompt, so the key keeps its meaning in a text field.
            Outcome::Suspend => self.run(Command::Undo),
            Outcome::Quit if is_running => self.output.notice(NO_QUIT),
            Outcome::Quit | Outcome::Edited | Outcome::Default => {}
        }
        true
    }

    fn prompt_state(self) -> Option<PromptState> {
        self.world.prompt.with_untracked(|prompt| prompt.as_ref().map(|prompt| prompt.state))
    }

    fn line(self) -> Line {
        self.area.get_untracked().map_or_else(Line::default, |area| field::read(&area))
    }

    fn show(self, line: &Line) {
        if let Some(area) = self.area.get_untracked() {
            field::write(&area, line);
        }
        self.refresh(line);
    }

    /// Updates what depends on the line.
    fn refresh(self, line: &Line) {
        if let Some(area) = self.area.get_untracked() {
            field::fit(&area);
        }

        let no_match = if line.text.is_empty() {
            "Type part of an earlier command."
        } else {
            "No earlier command contains this text."
        };
        let result =
            |readline: &Readline| readline.is_searching().then(|| readline.found().unwrap_or(no_match).to_owned());
        self.search_result.set(self.readline.with_value(result));
        self.candidates.set(Vec::new());
        self.shown.set(line.clone());
    }

    /// Lets you type while the cluster is starting.
    pub fn open_early(self) {
        let is_early = match self.world.phase.get_untracked() {
            Phase::Failed { .. } => false,
            Phase::Ready => !self.world.has_prompt.get_untracked(),
            _ => true,
        };
        if is_early && let Some(area) = self.area.get_untracked() {
            // The signal alone would open the field too late for the current event.
            area.set_read_only(false);
            self.early_lines.write().get_or_insert_default();
        }
    }

    /// Takes what you have typed before the field existed. Each line that has ended is entered.
    pub fn type_early(self, text: &str) {
        self.open_early();
        let (ended, begun) = text.rsplit_once('\n').unwrap_or(("", text));
        for line in ended.lines() {
            self.enter(line.to_owned());
        }
        self.show(&Line::at_end(begun.to_owned()));
        dom::focus(PROMPT);
    }

    fn enter(self, text: String) {
        if !text.trim().is_empty() {
            self.task.note_command();
        }

        if self.world.phase.get_untracked() != Phase::Ready || !self.world.has_prompt.get_untracked() {
            if text.is_empty() {
                self.task.go_on();
            }
            if let Some(lines) = self.early_lines.write().as_mut().filter(|_| (1..=INPUT_LIMIT).contains(&text.len())) {
                lines.push(text);
                self.show(&Line::default());
            }
            if self.world.has_prompt.get_untracked() {
                self.queue_early_lines();
            }
            return;
        }

        let awaits_command = self.world.prompt.read_untracked().as_ref().is_some_and(|prompt| prompt.awaits_command());
        if awaits_command && self.task.take_line(&text) {
            return self.show(&Line::default());
        }

        let is_command = matches!(self.prompt_state(), Some(PromptState::Ready | PromptState::Closed));
        let entered = if text.len() > INPUT_LIMIT {
            let limit = INPUT_LIMIT / 1024;
            let size = text.len().div_ceil(1024);
            Err(format!("kubarium: an input can have at most {limit} KiB; this one has {size} KiB and was ignored"))
        } else if is_command && !text.contains('\n') {
            self.readline
                .with_value(|readline| readline.history.expanded(&text))
                .map(|expanded| expanded.unwrap_or(text))
        } else {
            Ok(text)
        };

        let remembered = entered.clone().unwrap_or_default();
        let remember = |readline: &mut Readline| match self.prompt_state() {
            Some(PromptState::Continuation) => readline.continue_command(&remembered),
            _ => readline.next_line(remembered),
        };
        if let Some(next) = self.readline.try_update_value(remember) {
            self.show(&next);
        }
        match entered {
            Ok(text) => self.world.enter(text, !untrack(|| self.output.begun()).is_empty()),
            Err(why) => self.output.say(&why),
        }
    }

    fn complete(self, id: u64, start: usize, mut candidates: Vec<Candidate>) {
        // The line may have changed in the meantime.
        let request =
            self.requested.get_value().filter(|(requested, line, _)| *requested == id && *line == self.line());
        let Some((_, line, completion)) = request.filter(|_| !candidates.is_empty()) else { return };
        self.requested.set_value(None);

        // The world adds a space to each word that is complete.
        let texts = candidates.iter().map(|candidate| candidate.text.as_str());
        let common = common_prefix(texts.clone());
        match completion {
            Completion::InsertAll => {
                let all: String = texts.flat_map(|text| [text.trim_end(), " "]).collect();
                return self.show(&line.replaced(start, &all));
            }
            Completion::CommonPrefix if candidates.len() == 1 => return self.show(&line.replaced(start, common)),
            Completion::CommonPrefix if start + common.len() > line.cursor => self.show(&line.replaced(start, common)),
            Completion::CommonPrefix | Completion::List => {}
        }

        candidates.truncate(LISTED);
        self.candidates_start.set_value(start);
        self.candidates.set(candidates);
    }
}
