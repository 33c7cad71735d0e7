//! The output as text nodes, which are added in one batch per frame: a loop of a thousand puts must not delay a frame.

use super::pins::Pins;
use crate::base::{
    dom,
    paint::{Create, el},
};
use leptos::prelude::*;
use lesson::wrapping::pieces;
use page::arrangement::Window;
use page::console::operations::{LINE_LIMIT, Op, clipped, ops};
use page::console::prose::{is_explanation, is_prose};
use page::console::text::{cells, is_echo_of, is_interrupt, is_progress, is_row};
use page::help::{Span, spans};
use protocol::{CommandState, CommandView, ConsoleChunk, Stream};
use std::cell::RefCell;
use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;
use web_sys::Element;

/// The number of lines to keep for scrolling back.
const SCROLL_BACK: usize = 2_000;
/// The most lines added per frame.
const BATCH: usize = 150;
/// The class of the element in which the rows of a table scroll together.
const TABLE: &str = "ruled";
/// The number of commands that are remembered until they end.
const COMMANDS: usize = 400;
/// The maximum length of a command in accessible names.
const QUOTED: usize = 60;

/// The log, and the text that is waiting to be added.
#[derive(Clone)]
pub struct Log(Rc<RefCell<Sheet>>);

/// A row with typed text. Its text includes the prompt.
pub struct TypedRow {
    pub element: Element,
    pub text: String,
}

/// A change to the element with the lines. It also gets the typed rows, oldest first.
type Addition = Box<dyn FnOnce(&Element, &[TypedRow])>;

struct Sheet {
    root: Element,
    /// The incomplete last line, with its text.
    open: Option<(Element, String)>,
    typed: VecDeque<TypedRow>,
    waiting: VecDeque<(Stream, Op)>,
    asked_for_frame: bool,
    /// The echoed line of each command, which contains its button.
    places: BTreeMap<u64, Element>,
    commands: BTreeMap<u64, CommandView>,
    /// The Follow buttons, oldest first.
    buttons: VecDeque<(Element, CommandView)>,
    /// Echoed lines not assigned to a command yet, with their text.
    echoes: VecDeque<(Element, String)>,
    /// Commands with changes to process after all waiting text has been added.
    news: Vec<u64>,
    /// What else to add then.
    additions: Vec<Addition>,
    /// The text and the element of the incomplete line, which is displayed with the prompt.
    begun: RwSignal<String>,
    begins: Option<Element>,
    /// Whether the log was scrolled back to the beginning of an answer.
    is_held: bool,
    /// The first line of that answer.
    beginning: Option<Element>,
    pins: Pins,
    /// A command whose line has yet to be added, and the text to put above it.
    remark: Option<(u64, &'static str)>,
}

impl Log {
    pub fn new(root: Element) -> Self {
        Self(Rc::new(RefCell::new(Sheet {
            root,
            open: None,
            typed: VecDeque::new(),
            waiting: VecDeque::new(),
            asked_for_frame: false,
            places: BTreeMap::new(),
            commands: BTreeMap::new(),
            buttons: VecDeque::new(),
            echoes: VecDeque::new(),
            news: Vec::new(),
            additions: Vec::new(),
            begun: RwSignal::new(String::new()),
            begins: None,
            is_held: false,
            beginning: None,
            pins: Pins::default(),
            remark: None,
        })))
    }

    /// Adds the output in a frame.
    pub fn take(&self, chunks: &[ConsoleChunk], commands: &[CommandView]) {
        let mut sheet = self.0.borrow_mut();
        for chunk in chunks {
            if chunk.stream == Stream::Notice {
                sheet.waiting.push_back((chunk.stream, Op::Text(chunk.text.clone())));
                continue;
            }
            for op in ops(&chunk.text) {
                // Otherwise, a replay would show what it is about to clear.
                if op == Op::Clear {
                    sheet.waiting.clear();
                }
                sheet.waiting.push_back((chunk.stream, op));
            }
        }
        // Text that would scroll out of the log before it is visible need not be drawn.
        while sheet.waiting.len() > SCROLL_BACK * 3 {
            if let Some((_, Op::Clear)) = sheet.waiting.pop_front() {
                sheet.clear();
            }
        }
        for command in commands {
            if sheet.commands.len() == COMMANDS {
                sheet.commands.pop_first();
            }
            sheet.commands.insert(command.id, command.clone());
            sheet.news.push(command.id);
        }
        drop(sheet);
        self.wake();
    }

    /// Adds a message of the page itself, for example why an input was refused.
    pub fn say(&self, words: &str) {
        let mut sheet = self.0.borrow_mut();
        if sheet.open.is_some() {
            sheet.waiting.push_back((Stream::Err, Op::NewLine));
        }
        sheet.waiting.push_back((Stream::Err, Op::Text(words.to_owned())));
        sheet.waiting.push_back((Stream::Err, Op::NewLine));
        drop(sheet);
        self.wake();
    }

    /// Puts a comment of the page above a command of the current frame.
    pub fn remark_on(&self, command: u64, text: &'static str) {
        self.0.borrow_mut().remark = Some((command, text));
    }

    /// Makes an addition once the log shows all output so far.
    pub fn after_output(&self, addition: Addition) {
        self.0.borrow_mut().additions.push(addition);
        self.wake();
    }

    /// The element with the lines.
    pub fn root(&self) -> Element {
        self.0.borrow().root.clone()
    }

    /// The text of the command that has started last.
    pub fn latest_command(&self) -> Option<String> {
        Some(self.0.borrow().commands.values().next_back()?.text.clone())
    }

    /// Scrolls to the end.
    pub fn to_end(&self) {
        let mut sheet = self.0.borrow_mut();
        sheet.beginning = None;
        sheet.scroll_back_to(None);
    }

    /// Scrolls back to a line, until you type or there is more output.
    pub fn hold(&self, line: &Element) {
        let mut sheet = self.0.borrow_mut();
        sheet.pins.release();
        sheet.beginning = Some(line.clone());
        sheet.is_held = true;
        sheet.keep_beginning();
    }

    /// Shows the beginning of an answer again, after the console or its text has changed its height.
    pub fn keep_beginning(&self) {
        self.0.borrow().keep_beginning();
    }

    /// The text of the incomplete line.
    pub fn begun(&self) -> RwSignal<String> {
        self.0.borrow().begun
    }

    /// Ctrl-L.
    pub fn clear(&self) {
        self.0.borrow_mut().clear();
    }

    /// Clears the log for a new world.
    pub fn reset(&self) {
        let mut sheet = self.0.borrow_mut();
        sheet.clear();
        sheet.waiting.clear();
        sheet.commands.clear();
        sheet.news.clear();
        sheet.additions.clear();
        sheet.remark = None;
    }

    /// The command whose Follow button this element is.
    pub fn command_to_follow(&self, element: &Element) -> Option<CommandView> {
        self.0.borrow().buttons.iter().find(|(button, _)| button == element).map(|(_, command)| command.clone())
    }

    /// Marks the Follow button of the command with this id, and no other.
    pub fn mark_followed(&self, followed: Option<u64>) {
        for (button, command) in &self.0.borrow().buttons {
            dom::set(button, "aria-current", if followed == Some(command.id) { "true" } else { "false" });
        }
    }

    fn wake(&self) {
        let mut sheet = self.0.borrow_mut();
        let is_idle = sheet.waiting.is_empty() && sheet.news.is_empty() && sheet.additions.is_empty();
        if is_idle || std::mem::replace(&mut sheet.asked_for_frame, true) {
            return;
        }
        let log = self.clone();
        request_animation_frame(move || {
            let mut sheet = log.0.borrow_mut();
            // Its terminal has closed in the meantime.
            if sheet.begun.is_disposed() {
                return;
            }
            sheet.asked_for_frame = false;
            sheet.write_batch();
            drop(sheet);
            log.wake();
        });
    }
}

impl Sheet {
    /// Scrolls to the end, and from there back until a line is visible.
    fn scroll_back_to(&self, line: Option<&Element>) {
        let Some(flow) = self.root.closest(".flow").ok().flatten() else { return };
        // The container is laid out from the bottom, so its scroll position is 0 there.
        flow.set_scroll_top(0);
        if let Some(line) = line.filter(|line| dom::area(line).h > 0.0) {
            let above = line.get_bounding_client_rect().top() - flow.get_bounding_client_rect().top();
            flow.set_scroll_top(above.min(0.0) as i32);
        }
    }

    fn keep_beginning(&self) {
        if self.beginning.is_some() {
            self.scroll_back_to(self.beginning.as_ref());
        }
    }

    /// An answer of `why` is read from its beginning, even if it is longer than the console. On a phone, all output is.
    /// An answer begins on the standard output, after any warnings, and a command without one ends with its error.
    fn hold_answer(&mut self, id: u64) {
        let Some(command) = self.commands.values().next_back().filter(|latest| latest.id == id) else { return };
        let last = command.text.trim_end().rsplit([';', '&', '\n']).next();
        let is_why = last.and_then(|last| last.split_whitespace().next()) == Some("why");

        if matches!(command.state, CommandState::Ended { .. }) && (is_why || !dom::matches_media(Window::WIDE)) {
            let lines = std::iter::successors(self.root.last_element_child(), Element::previous_element_sibling);
            let output = lines.take_while(|line| line.matches(".echo, [data-typed]") != Ok(true));
            self.beginning = output.filter(|line| line.matches("[data-stderr], details") != Ok(true)).last();
            self.is_held = true;
            self.keep_beginning();
        }
    }

    /// Where the log is held at a line, a pinned one would cover it.
    fn keep_error_above_tip(&mut self) {
        if let Some(command) = self.typed.back().filter(|_| self.beginning.is_none()) {
            self.is_held |= self.pins.arrange(&self.root, &command.element).is_some();
        }
    }

    fn clear(&mut self) {
        self.root.set_text_content(None);
        self.open = None;
        self.typed.clear();
        self.places.clear();
        self.buttons.clear();
        self.echoes.clear();
    }

    /// Removes the output since the last typed line.
    fn clear_output(&mut self) {
        while let Some(last) = self.root.last_element_child().filter(|last| !last.class_list().contains("echo")) {
            last.remove();
        }
        while self.typed.pop_back_if(|row| !row.element.is_connected()).is_some() {}
        self.open = None;
    }

    fn write_batch(&mut self) {
        // Nothing here may request a measurement, which would lay out the whole log in every frame. The stylesheet
        // keeps the end visible by laying out the log from the bottom.
        let mut lines = 0;
        if !self.waiting.is_empty() && std::mem::take(&mut self.is_held) {
            self.beginning = None;
            self.scroll_back_to(None);
        }
        while lines < BATCH
            && let Some((stream, op)) = self.waiting.pop_front()
        {
            lines += usize::from(op == Op::NewLine);
            self.write(stream, op);
        }
        if self.waiting.is_empty() {
            for id in std::mem::take(&mut self.news) {
                self.claim_echo(id);
                self.mark_ended(id);
                self.hold_answer(id);
            }
            for add in std::mem::take(&mut self.additions) {
                add(&self.root, self.typed.make_contiguous());
                self.keep_error_above_tip();
                self.keep_beginning();
                // An unfinished line stays at the end, such as the prompt of `psql`.
                if let Some((line, _)) = &self.open {
                    let _ = self.root.append_child(line);
                }
            }
        }
        self.forget_old_lines();
        while self.buttons.pop_front_if(|(button, _)| !button.is_connected()).is_some() {}
        while self.typed.pop_front_if(|row| !row.element.is_connected()).is_some() {}
        self.tell_begun();
    }

    fn forget_old_lines(&self) {
        let rows = self.root.query_selector_all(&format!(".{TABLE} > *")).map_or(0, |rows| rows.length());
        for _ in SCROLL_BACK..(self.root.child_element_count() + rows) as usize {
            let Some(first) = self.root.first_element_child() else { return };
            let row = first.first_element_child().filter(|_| first.class_name() == TABLE);
            row.unwrap_or(first).remove();
        }
    }

    /// Updates the incomplete line, after which the user can type.
    fn tell_begun(&mut self) {
        let (now, text) = self.open.clone().filter(|(line, _)| !line.class_list().contains("echo")).unzip();
        let text = text.unwrap_or_default();
        if self.begins != now {
            let set = |line: &Option<Element>, class: &str| {
                if let Some(line) = line {
                    line.set_class_name(class);
                }
            };
            set(&self.begins, "line");
            set(&now, "line begun");
            self.begins = now;
        }
        if self.begun.with_untracked(|begun| *begun != text) {
            self.begun.set(text);
        }
    }

    fn write(&mut self, stream: Stream, op: Op) {
        match op {
            Op::Clear => self.clear(),
            Op::Redraw => self.clear_output(),
            Op::Return => {
                if let Some((line, written)) = &mut self.open {
                    line.set_text_content(None);
                    written.clear();
                }
            }
            Op::NewLine => {
                if self.open.is_none() {
                    self.begin_line(stream);
                }
                self.open = None;
            }
            Op::Text(text) if stream == Stream::Notice => self.add_notice(&text),
            Op::Text(text) => {
                if self.open.is_none() {
                    self.begin_line(stream);
                }
                self.append(stream, &text);
            }
        }
    }

    /// Adds a notice. It goes above a line that a program has not finished.
    fn add_notice(&mut self, text: &str) {
        let notice = el("div", "console-notice").with("role", "note").with("aria-label", "Not simulated");
        let Some(notice) = notice.add_to(&self.root) else { return };
        for span in spans(text) {
            match span {
                Span::Prose(words) => add_words(&notice, words),
                Span::Code(code) => _ = el("code", "").with("translate", "no").text(code).add_to(&notice),
            }
        }

        if let Some((line, _)) = &self.open {
            let _ = self.root.append_child(line);
        }
    }

    fn begin_line(&mut self, stream: Stream) {
        let Some(line) = el("div", if stream == Stream::Echo { "line echo" } else { "line" }).add_to(&self.root) else {
            return;
        };
        dom::set(&line, "translate", "no");
        _ = line.toggle_attribute_with_force("data-stderr", stream == Stream::Err);
        self.open = Some((line, String::new()));
    }

    fn append(&mut self, stream: Stream, text: &str) {
        let Some((line, written)) = &mut self.open else { return };
        let (shown, missing) = clipped(text, LINE_LIMIT.saturating_sub(written.chars().count()));
        let follows_table = line.previous_element_sibling().is_some_and(|above| above.class_name() == TABLE);
        let is_in_table = stream != Stream::Echo && written.is_empty() && is_row(shown, follows_table);
        written.push_str(shown);
        if is_in_table {
            move_into_table(&self.root, line);
        }
        let wraps = stream == Stream::Echo || is_prose(shown) && !is_in_table;
        if wraps {
            dom::set(line, "data-prose", "");
        }
        if stream.is_output()
            && let Some(typed) = self.typed.back()
            && let Some(command) = self.commands.values().rfind(|command| is_echo_of(&typed.text, &command.text))
            && is_explanation(&command.text, written)
        {
            dom::set(line, "translate", "yes");
        }
        // The prompt of `psql` is output, so a line with typed text need not have the class `echo`.
        if stream == Stream::Echo && !is_interrupt(shown) {
            dom::set(line, "data-typed", "");
            self.typed.pop_back_if(|row| row.element == *line);
            self.typed.push_back(TypedRow { element: line.clone(), text: written.clone() });
            self.pins.release();
        }
        if stream == Stream::Echo {
            let earlier = self.echoes.pop_back_if(|(of, _)| of == line).map(|(_, echoed)| echoed).unwrap_or_default();
            self.echoes.push_back((line.clone(), earlier + shown));
            if self.echoes.len() > COMMANDS {
                self.echoes.pop_front();
            }
        }
        // As in a terminal, the prompt follows output that has no line break at its end.
        let class = match stream {
            Stream::Err if is_progress(shown) => Some("progress"),
            Stream::Err => Some("err"),
            Stream::Echo if !line.class_list().contains("echo") => Some("echoed"),
            _ => None,
        };
        let span = class.and_then(|class| el("span", class).add_to(line));
        let parent = span.as_ref().unwrap_or(line);
        if wraps {
            add_words(parent, shown);
        } else if let Some(cells) = cells(shown).filter(|_| !is_in_table) {
            dom::set(line, "data-row", "");
            for cell in cells {
                el("span", "table-cell").text(cell).add_to(parent);
            }
        } else {
            let _ = parent.append_with_str_1(shown);
        }
        if missing > 0 {
            el("span", "more").text(&format!(" … {missing} more characters")).add_to(line);
        }
    }

    /// Finds the line in which a command was typed. Earlier lines belong to no command: they are the rest of a previous
    /// one, or input of a program.
    fn claim_echo(&mut self, id: u64) {
        let Some(command) = self.commands.get(&id) else { return };
        if self.places.contains_key(&id) {
            return;
        }
        let Some(at) = self.echoes.iter().position(|(_, echoed)| is_echo_of(echoed, &command.text)) else { return };
        if let Some((line, _)) = self.echoes.drain(..=at).next_back() {
            if let Some((_, text)) = self.remark.take_if(|(command, _)| *command == id)
                && let Some(remark) = el("div", "console-remark").text(text).add_to(&self.root)
            {
                let _ = self.root.insert_before(&remark, Some(&line));
            }
            // Screen readers move from command to command with their key for headings.
            dom::set(&line, "role", "heading");
            dom::set(&line, "aria-level", "3");
            self.places.insert(id, line);
        }
    }

    /// Adds the exit code and the "Follow" button to a finished command.
    fn mark_ended(&mut self, id: u64) {
        let Some(command) = self.commands.get(&id) else { return };
        let CommandState::Ended { code, .. } = command.state else { return };
        let Some(line) = self.places.remove(&id) else { return };
        if code == 0 {
            calm_down(&line);
        }
        if code == 0 && !command.has_messages {
            return;
        }
        let Some(slot) = el("span", "ended").add_to(&line) else { return };
        if code != 0 {
            el("span", "exit-code").text(&format!("exit {code}")).add_to(&slot);
        }
        if command.has_messages {
            let (quoted, missing) = clipped(command.text.trim(), QUOTED);
            let dots = if missing > 0 { "…" } else { "" };
            let follow = el("button", "follow")
                .with("type", "button")
                .with("aria-label", &format!("Follow: {quoted}{dots}"))
                .with("title", "Follow this command through the components")
                .text("Follow");
            self.buttons.extend(follow.add_to(&slot).map(|button| (button, command.clone())));
        }
    }
}

/// Moves the last line into the table above it, or into a new one.
fn move_into_table(root: &Element, line: &Element) -> Option<()> {
    let above = line.previous_element_sibling().filter(|above| above.class_name() == TABLE);
    let new = || el("div", TABLE).with("role", "group").with("aria-label", "Table").with("tabindex", "0").add_to(root);
    above.or_else(new)?.append_child(line).ok().map(drop)
}

/// Adds text that may wrap between its words.
pub fn add_words(parent: &Element, text: &str) {
    for (piece, is_flag) in pieces(text) {
        if is_flag {
            el("span", "flag").text(piece).add_to(parent);
        } else {
            let _ = parent.append_with_str_1(piece);
        }
    }
}

/// Takes the color of errors from the output of a command that has succeeded. Programs also report their progress on
/// the error stream.
fn calm_down(echo: &Element) {
    let lines = std::iter::successors(echo.next_element_sibling(), Element::next_element_sibling);
    for line in lines.take_while(|line| !line.class_list().contains("echo")) {
        dom::all(&line, ".err").iter().for_each(|text| text.set_class_name(""));
    }
}
