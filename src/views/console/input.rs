//! The console's input line.

use super::{
    Output,
    editing::{Line, common_prefix},
    history::History,
    keys::{self, Pressed},
};
use crate::base::reactive::{Effect, Memo, RwSignal, each, live_flag, live_option, live_text, live_view, on};
use crate::link::world_link::{Phase, WorldLink};
use leptos::prelude::*;
use protocol::{Candidate, PromptState, TerminalId};
use web_sys::{HtmlTextAreaElement, KeyboardEvent};

/// The element's id, for links.
pub const ID: &str = "console-input";
/// The maximum size of an input in bytes. The real limit of a command-line argument is 128 KiB; this leaves room for a
/// script.
const INPUT_LIMIT: usize = 256 * 1024;
/// Kept in the field while keys go to a program, so that a phone's keyboard has something to delete.
const SENTINEL: char = '\u{200b}';
/// The most candidates in the list.
const LISTED: usize = 60;

/// A search through the history (Ctrl-R).
#[derive(Clone, Debug, PartialEq, Eq)]
struct Searching {
    skip: usize,
    /// The text that was being typed before.
    draft: String,
}

/// The state used by the key handlers; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Keys {
    world: WorldLink,
    output: Output,
    area: NodeRef<leptos::html::Textarea>,
    /// The history and the unsent text of the terminals that are not visible.
    kept: StoredValue<Vec<(TerminalId, History, String)>>,
    history: StoredValue<History>,
    searching: RwSignal<Option<Searching>>,
    found: RwSignal<String>,
    candidates: RwSignal<Vec<Candidate>>,
    /// The pending completion request, and the line for which it was sent.
    asked: StoredValue<Option<(u64, Line)>>,
    /// Whether the next Tab leaves the field, after Escape.
    leaving: RwSignal<bool>,
    /// Whether the Control button of the key row is active, which applies to the next key.
    pub control: RwSignal<bool>,
    /// The text removed last by Ctrl-K and similar keys, for Ctrl-Y.
    killed: StoredValue<String>,
    /// Where Alt-. has inserted a word, and how many lines back it came from.
    recalled: StoredValue<Option<(Line, usize, usize)>>,
}

#[component]
pub fn InputLine() -> impl IntoView {
    let world: WorldLink = expect_context();
    let keys: Keys = expect_context();
    let output = keys.output;
    let mut before = None;
    Effect::new(move |_| {
        let now = world.terminals.active.get();
        if before != Some(now) {
            keys.switch(before.replace(now), now);
        }
    });
    Effect::new(move |_| {
        world.restored.track();
        let lines = world.past_lines(world.terminals.active.get_untracked());
        if !lines.is_empty() {
            keys.history.set_value(History::of(lines));
        }
    });
    Effect::new(move |_| {
        let open = world.terminals.open.get();
        keys.kept.update_value(|kept| kept.retain(|(terminal, ..)| open.contains(terminal)));
    });
    Effect::new(move |_| {
        if let Some(completion) = world.completion.get() {
            keys.complete_with(completion.id, completion.start, completion.candidates);
        }
    });
    Effect::new(move |_| {
        // Text inserted here can be reviewed first: nothing runs before Enter.
        if let Some(text) = world.draft.get() {
            keys.candidates.set(Vec::new());
            keys.show(Line { cursor: text.len(), text });
            if let Some(area) = keys.area() {
                crate::base::dom::focus_element(&area);
            }
            world.draft.set(None);
        }
    });
    let ready = Memo::new(move |_| world.phase.get() == Phase::Ready);
    // Keys typed before the program was ready to read them still go to it.
    let takes_keys = Memo::new(move |_| world.takes_keys());
    Effect::new(move |_| {
        let text = keys.text().replace(SENTINEL, "");
        if takes_keys.get() {
            if !text.is_empty() {
                world.press(&keys::entered(&text));
            }
            keys.show(Line { cursor: SENTINEL.len_utf8(), text: SENTINEL.to_string() });
        } else if keys.text().contains(SENTINEL) {
            keys.show(Line { cursor: 0, text: String::new() });
        }
    });
    let prompt = Memo::new(move |_| match (keys.searching.get(), world.prompt.get()) {
        (Some(_), _) => "search: ".to_owned(),
        // The program's last output may be a question.
        (None, Some(prompt)) if prompt.state == PromptState::Running => output.begun(),
        (None, Some(prompt)) if prompt.state == PromptState::Closed => "(closed) ".to_owned(),
        (None, Some(prompt)) => prompt.text,
        (None, None) => "$ ".to_owned(),
    });
    // The text begins after the prompt and continues below it.
    Effect::new(move |_| {
        let width = prompt.with(|prompt| prompt.chars().count());
        if let Some(area) = keys.area.get() {
            let _ = web_sys::HtmlElement::style(&area).set_property("--prompt", &width.to_string());
        }
    });
    let failed = Memo::new(move |_| matches!(world.phase.get(), Phase::Failed { .. }));
    let placeholder = move || match (ready.get(), world.prompt.get().map(|prompt| prompt.state)) {
        (false, _) if failed.get() => "The cluster is not running",
        (false, _) => "The cluster is being started…",
        // A shell on another node has shown its own prompt.
        (true, Some(PromptState::Running))
            if prompt.with(|own| own.contains('@') && own.trim_end().ends_with(['#', '$'])) =>
        {
            ""
        }
        (true, Some(PromptState::Running)) => "Input for the running program; Ctrl-C stops it",
        (true, Some(PromptState::Closed)) => "The shell has ended; Enter starts a new one",
        (true, None) => "The console is loading; what you enter runs when it is ready",
        (true, Some(_)) => "",
    };
    view! {
        <div class="console-line">
            <span class="prompt" aria-hidden="true">{live_text(move || prompt.get())}</span>
            <textarea
                id=ID
                rows="1"
                aria-label="Console input"
                aria-describedby="console-hint"
                autocomplete="off"
                autocapitalize="off"
                spellcheck="false"
                enterkeyhint="send"
                placeholder=placeholder
                prop:readOnly=live_flag(move || !ready.get())
                node_ref=keys.area
                on:keydown=on(move |event| keys.down(&event))
                on:input=on(move |_| keys.edited())
            ></textarea>
        </div>
        <div class="below-input">
            <p class="search-hit" hidden=live_flag(move || keys.searching.with(Option::is_none)) role="status">
                {live_text(move || keys.found.get())}
            </p>
            <ul class="candidates" aria-label="Completions" hidden=live_flag(move || keys.candidates.with(Vec::is_empty))>
                {live_view(move || {
                    let candidates = keys.candidates.get().into_iter();
                    each(candidates.map(|candidate| view! { <li>{candidate.text} <span>{candidate.hint}</span></li> }))
                })}
            </ul>
            <p class="visually-hidden" role="status">
                {live_option(move || {
                    let count = keys.candidates.with(Vec::len);
                    (count > 0).then(|| format!("{count} completions"))
                })}
            </p>
            <p class="hint" role="status">
                {live_option(move || world.fetching.get().then_some("Loading this program… The cluster's clock is paused."))}
            </p>
            <p class="hint" id="console-hint">
                {live_text(move || {
                    if keys.leaving.get() {
                        "Tab now leaves the console."
                    } else {
                        "Tab: complete. Escape, then Tab: leave the console. Up and Down: history. Ctrl-R: search. Alt-Backspace: delete a word."
                    }
                })}
            </p>
        </div>
    }
}

impl Keys {
    pub fn new(world: WorldLink, output: Output) -> Self {
        Self {
            world,
            output,
            area: NodeRef::new(),
            kept: StoredValue::new(Vec::new()),
            history: StoredValue::new(History::default()),
            searching: RwSignal::new(None),
            found: RwSignal::new(String::new()),
            candidates: RwSignal::new(Vec::new()),
            asked: StoredValue::new(None),
            leaving: RwSignal::new(false),
            control: RwSignal::new(false),
            killed: StoredValue::new(String::new()),
            recalled: StoredValue::new(None),
        }
    }

    /// Handles a button of the key row.
    pub fn press(self, key: &str) {
        let one = key.chars().next().filter(|_| key.chars().count() == 1);
        if self.world.takes_keys() {
            let control = one.filter(|_| self.control.get_untracked()).and_then(keys::control);
            self.control.set(false);
            let sent = control.or(one).map(String::from);
            return self.world.press(&sent.unwrap_or_else(|| keys::named(key, false).unwrap_or_default().to_owned()));
        }
        match (key, one) {
            (_, Some(_)) => {
                let line = self.line();
                self.edit(|_| line.replaced(line.cursor, key));
            }
            ("ArrowLeft" | "ArrowRight", _) => self.edit(|line| {
                let near = if key == "ArrowLeft" {
                    line.text[..line.cursor].char_indices().next_back().map_or(0, |(at, _)| at)
                } else {
                    line.cursor + line.text[line.cursor..].chars().next().map_or(0, char::len_utf8)
                };
                Line { cursor: near, ..line.clone() }
            }),
            _ => drop(self.plain(key, false)),
        }
    }

    /// Switches to another terminal, with its history and unsent text.
    fn switch(self, before: Option<TerminalId>, now: TerminalId) {
        self.searching.set(None);
        self.candidates.set(Vec::new());
        let text = self.text();
        let open = self.world.terminals.open.get_untracked();
        let found = self.kept.try_update_value(|kept| {
            if let Some(before) = before.filter(|before| open.contains(before)) {
                kept.retain(|(terminal, ..)| *terminal != before);
                kept.push((before, self.history.get_value(), text));
            }
            let at = kept.iter().position(|(terminal, ..)| *terminal == now)?;
            let (_, history, text) = kept.remove(at);
            Some((history, text))
        });
        let fresh = || (History::of(self.world.past_lines(now)), String::new());
        let (history, text) = found.flatten().unwrap_or_else(fresh);
        self.history.set_value(history);
        if before.is_some() {
            self.show(Line { cursor: text.len(), text });
        }
    }

    fn down(self, event: &KeyboardEvent) {
        // Keys used by an input method are ignored.
        if event.is_composing() {
            return;
        }
        if self.world.takes_keys() {
            match keys::pressed(event) {
                Pressed::Nothing => return,
                // If text is selected, Ctrl-C copies it, as usual.
                Pressed::Sent(sent) if sent == "\x03" && self.has_selection() => return,
                Pressed::Sent(sent) => self.world.press(&sent),
                Pressed::Leave => self.world.interrupt(),
            }
            event.prevent_default();
            return;
        }
        let key = event.key();
        if key != "Tab" && key != "Escape" && key != "Shift" {
            self.leaving.set(false);
        }
        let handled = if event.meta_key() || event.get_modifier_state("AltGraph") {
            false
        } else if event.ctrl_key() {
            // Ctrl-Alt stands for Ctrl, which browsers reserve for some keys.
            self.control(&key.to_ascii_lowercase())
        } else if event.alt_key() {
            self.alt(&key)
        } else {
            self.plain(&key, event.shift_key())
        };
        if handled {
            event.prevent_default();
        }
    }

    fn control(self, key: &str) -> bool {
        match key {
            // If text is selected, Ctrl-C copies it, as usual.
            "c" if self.has_selection() => return false,
            "c" => self.interrupt(),
            "l" => self.output.clear(),
            "r" => self.search(),
            "k" => self.kill(|line| line.text.len()),
            "u" => self.kill(|_| 0),
            "w" => self.kill(|line| line.without_word_before().cursor),
            "y" => {
                let killed = self.killed.get_value();
                self.edit(|line| line.replaced(line.cursor, &killed));
            }
            "a" => self.edit(|line| Line { cursor: 0, ..line.clone() }),
            "e" => self.edit(|line| Line { cursor: line.text.len(), ..line.clone() }),
            "d" if self.text().is_empty() => self.world.end_of_input(),
            _ => return false,
        }
        true
    }

    /// Removes the text between the cursor and another position; Ctrl-Y inserts it again.
    fn kill(self, to: impl FnOnce(&Line) -> usize) {
        let line = self.line();
        let (rest, killed) = line.without(to(&line));
        if !killed.is_empty() {
            self.killed.set_value(killed);
        }
        self.edit(|_| rest);
    }

    fn alt(self, key: &str) -> bool {
        match key.to_ascii_lowercase().as_str() {
            "b" => self.edit(|line| Line { cursor: line.word(true), ..line.clone() }),
            "f" => self.edit(|line| Line { cursor: line.word(false), ..line.clone() }),
            "d" => self.kill(|line| line.word(false)),
            "backspace" => self.kill(|line| line.word(true)),
            "." | "_" => self.last_word(),
            _ => return false,
        }
        true
    }

    /// Alt-.: inserts the last word of the previous line, and of earlier ones when it is pressed again.
    fn last_word(self) {
        let line = self.line();
        let before = self.recalled.get_value().filter(|(shown, ..)| *shown == line);
        let (start, back) = before.map_or((line.cursor, 0), |(_, start, back)| (start, back + 1));
        let word = self.history.with_value(|history| history.last_word(back).map(str::to_owned));
        if let Some(word) = word {
            let shown = line.replaced(start, &word);
            self.show(shown.clone());
            self.recalled.set_value(Some((shown, start, back)));
        }
    }

    fn plain(self, key: &str, shift: bool) -> bool {
        match key {
            "Enter" if shift => return false,
            "Enter" => self.enter(),
            "Tab" => return self.tab(shift),
            "Escape" => {
                if let Some(searching) = self.searching.get_untracked() {
                    self.searching.set(None);
                    self.show(Line { cursor: searching.draft.len(), text: searching.draft });
                } else {
                    self.candidates.set(Vec::new());
                    self.leaving.set(true);
                }
            }
            "ArrowUp" if self.on_edge(true) => return self.recall(History::older),
            "ArrowDown" if self.on_edge(false) => return self.recall(|history, _| history.newer()),
            "ArrowRight" if self.searching.with_untracked(Option::is_some) => self.accept_found(),
            _ => return false,
        }
        true
    }

    fn area(self) -> Option<HtmlTextAreaElement> {
        self.area.get_untracked()
    }

    fn text(self) -> String {
        self.area().map(|area| area.value()).unwrap_or_default()
    }

    fn line(self) -> Line {
        let cursor = self.area().and_then(|area| area.selection_start().ok().flatten()).unwrap_or(u32::MAX);
        Line::from_browser(self.text(), cursor)
    }

    fn show(self, line: Line) {
        if let Some(area) = self.area() {
            let cursor = line.browser_cursor();
            area.set_value(&line.text);
            // If the browser does not move the cursor, it stays at the end.
            let _ = area.set_selection_range(cursor, cursor);
        }
        self.fit();
    }

    /// Adjusts the number of rows to the text, if the browser does not do so itself.
    fn fit(self) {
        if let Some(area) = self.area() {
            let lines = self.text().bytes().filter(|byte| *byte == b'\n').count() + 1;
            area.set_rows(u32::try_from(lines).unwrap_or(1));
        }
    }

    fn edited(self) {
        if self.world.takes_keys() {
            // Text from an on-screen keyboard, an input method or the clipboard has no key events.
            let text = self.text();
            let typed = text.replace(SENTINEL, "");
            let control = typed.chars().next().filter(|_| self.control.get_untracked()).and_then(keys::control);
            self.control.set(false);
            match (control, text.contains(SENTINEL)) {
                (Some(control), _) => self.world.press(&control.to_string()),
                (None, false) if typed.is_empty() => self.world.press("\x7f"),
                _ => self.world.press(&keys::entered(&typed)),
            }
            return self.show(Line { cursor: SENTINEL.len_utf8(), text: SENTINEL.to_string() });
        }
        if self.control.get_untracked() {
            self.control.set(false);
            let line = self.line();
            if let Some((at, typed)) = line.text[..line.cursor].char_indices().next_back() {
                self.show(line.replaced(at, ""));
                self.control(&typed.to_ascii_lowercase().to_string());
                return;
            }
        }
        self.candidates.set(Vec::new());
        if self.searching.with_untracked(Option::is_some) {
            self.searching.update(|searching| {
                if let Some(searching) = searching {
                    searching.skip = 0;
                }
            });
            self.find();
        }
        self.fit();
    }

    fn edit(self, change: impl FnOnce(&Line) -> Line) {
        self.candidates.set(Vec::new());
        self.show(change(&self.line()));
    }

    fn has_selection(self) -> bool {
        let inside = self
            .area()
            .is_some_and(|area| area.selection_start().ok().flatten() != area.selection_end().ok().flatten());
        let outside = crate::base::dom::window()
            .and_then(|window| window.get_selection().ok().flatten())
            .is_some_and(|selection| !selection.is_collapsed());
        inside || outside
    }

    /// Whether the cursor is in the first or last line, where Up or Down leaves the text.
    fn on_edge(self, first: bool) -> bool {
        let Line { text, cursor } = self.line();
        if first { !text[..cursor].contains('\n') } else { !text[cursor..].contains('\n') }
    }

    fn recall(self, step: impl FnOnce(&mut History, &str) -> Option<String>) -> bool {
        let typed = self.text();
        let found = self.history.try_update_value(|history| step(history, &typed)).flatten();
        if let Some(text) = found {
            self.candidates.set(Vec::new());
            self.show(Line { cursor: text.len(), text });
        }
        true
    }

    fn enter(self) {
        if self.world.phase.get_untracked() != Phase::Ready {
            return;
        }
        if self.searching.with_untracked(Option::is_some) {
            self.accept_found();
        }
        let text = self.text();
        self.candidates.set(Vec::new());
        self.show(Line { text: String::new(), cursor: 0 });
        if text.len() > INPUT_LIMIT {
            let size = text.len() / 1024;
            self.output.say(&format!(
                "kubarium: an input can have at most {} KiB; this one has {size} KiB and was ignored",
                INPUT_LIMIT / 1024
            ));
            return;
        }
        let is_command = self.world.prompt.with_untracked(|prompt| {
            prompt.as_ref().is_some_and(|prompt| matches!(prompt.state, PromptState::Ready | PromptState::Closed))
        });
        let expanded = match is_command && !text.contains('\n') {
            true => self.history.with_value(|history| history.expanded(&text)),
            false => Ok(None),
        };
        let text = match expanded {
            Ok(expanded) => expanded.unwrap_or(text),
            Err(why) => return self.output.say(&why),
        };
        self.history.update_value(|history| history.push(text.clone()));
        self.output.to_end();
        self.world.submit(text);
    }

    fn interrupt(self) {
        self.searching.set(None);
        self.candidates.set(Vec::new());
        self.show(Line { text: String::new(), cursor: 0 });
        self.world.interrupt();
    }

    fn tab(self, shift: bool) -> bool {
        let line = self.line();
        // In an empty line, Tab moves to the next element, as everywhere on the page.
        if shift || self.leaving.get_untracked() || line.text.trim().is_empty() {
            self.leaving.set(false);
            return false;
        }
        let id = self.world.complete(line.text.clone(), line.cursor);
        self.asked.set_value(Some((id, line)));
        true
    }

    fn complete_with(self, id: u64, start: usize, candidates: Vec<Candidate>) {
        let line = self.line();
        // The line may have changed in the meantime.
        let awaited =
            self.asked.with_value(|asked| asked.as_ref().is_some_and(|(asked, then)| *asked == id && *then == line));
        if !awaited {
            return;
        }
        self.asked.set_value(None);
        match candidates.as_slice() {
            [] => {}
            [only] => {
                // The world knows whether the word is complete, and adds a space if it is.
                self.show(line.replaced(start, &only.text));
            }
            several => {
                let common = common_prefix(several.iter().map(|candidate| candidate.text.as_str()));
                if start <= line.cursor && common.len() > line.cursor - start {
                    self.show(line.replaced(start, common));
                }
                self.candidates.set(several.iter().take(LISTED).cloned().collect());
            }
        }
    }

    /// Ctrl-R: starts a search, or goes to the previous match.
    fn search(self) {
        if self.searching.with_untracked(Option::is_none) {
            self.searching.set(Some(Searching { skip: 0, draft: self.text() }));
            self.show(Line { text: String::new(), cursor: 0 });
        } else {
            self.searching.update(|searching| {
                if let Some(searching) = searching {
                    searching.skip += 1;
                }
            });
        }
        self.find();
    }

    fn find(self) {
        let query = self.text();
        let skip = self.searching.with_untracked(|searching| searching.as_ref().map_or(0, |searching| searching.skip));
        let found = self.history.with_value(|history| history.find(&query, skip).map(str::to_owned));
        match found {
            Some(line) => self.found.set(line),
            None if query.is_empty() => self.found.set("Type part of an earlier command.".to_owned()),
            None => {
                // The oldest match stays visible.
                self.searching.update(|searching| {
                    if let Some(searching) = searching {
                        searching.skip = searching.skip.saturating_sub(1);
                    }
                });
                if skip == 0 {
                    self.found.set("No earlier command contains this text.".to_owned());
                }
            }
        }
    }

    fn accept_found(self) {
        let query = self.text();
        let found = self.history.with_value(|history| {
            let skip = self.searching.with_untracked(|searching| searching.as_ref().map_or(0, |found| found.skip));
            history.find(&query, skip).map(str::to_owned)
        });
        self.searching.set(None);
        if let Some(text) = found {
            self.show(Line { cursor: text.len(), text });
        }
    }
}
