//! Edits the input line like GNU readline (`text.c`, `kill.c`, `isearch.c`).
//!
//! The text lives in a field of the browser, which types, composes, selects and pastes by itself. So each call gets the
//! field's current line, and changes it in place.

use super::history::{Direction, History, Match};
use super::keyboard::{Chord, KeyEvent};
use super::keymap::{self, Command};
use super::line::{Line, in_word};
use std::mem::take;

/// Readline's `DEFAULT_MAX_KILLS`.
const KILLS_MAX: usize = 10;
const UNDO_STEPS_MAX: usize = 100;

/// What the console does after a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The browser handles the key.
    Default,
    /// Nothing but showing the line.
    Edited,
    /// It runs the line, and calls [`Readline::next_line`].
    Accept,
    Complete(Completion),
    ClearScreen,
    EndOfInput,
    Interrupt,
    Suspend,
    Quit,
}

/// What happens with the candidates of a completion.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Completion {
    CommonPrefix,
    List,
    InsertAll,
}

/// The previous command, where it changes the meaning of the next key.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Previous {
    #[default]
    Other,
    Prefix,
    CharacterSearch,
    Kill,
    Yank {
        start: usize,
    },
    YankLastArg {
        start: usize,
        lines_back: usize,
    },
    OperateAndGetNext,
}

/// An incremental search. Meanwhile, the field contains the query.
#[derive(Clone, Debug)]
struct Search {
    direction: Direction,
    found: Option<Match>,
    /// The line from before the search.
    draft: Line,
}

/// The line editor of one terminal.
#[derive(Clone, Debug, Default)]
pub struct Readline {
    pub history: History,
    search: Option<Search>,
    last_query: String,
    /// The newest text is last.
    kill_ring: Vec<String>,
    undo_steps: Vec<Line>,
    /// A byte offset, which edits may have made invalid.
    mark: usize,
    previous: Previous,
    /// The line after the previous command.
    last_seen: Line,
    /// Whether the field made the latest change.
    is_typing: bool,
    /// Escape stands for Alt on the next key.
    is_after_escape: bool,
}

impl Readline {
    /// Handles a key of a keyboard.
    pub fn press(&mut self, event: &KeyEvent, line: &mut Line) -> Outcome {
        self.catch_up(line);

        let command = match (self.previous, event.chord()) {
            (_, Chord::Foreign) => return Outcome::Default,
            (Previous::Prefix, chord) => Some(keymap::after_prefix(chord)),
            (Previous::CharacterSearch, Chord::Text(wanted)) => {
                let from = line.next_char();
                line.cursor = line.text[from..].find(wanted).map_or(line.cursor, |at| from + at);
                Some(Command::Abort)
            }
            (_, Chord::Text(key)) if self.is_after_escape => keymap::with_meta(key),
            (_, Chord::Named("Backspace")) if self.is_after_escape => Some(Command::BackwardKillWord),
            // With nothing to delete, it opens the site's search.
            (_, Chord::Control('k')) if line.text.is_empty() && !self.is_searching() => None,
            _ if self.belongs_to_field(event, line) => None,
            _ => keymap::lookup(event),
        };

        let Some(command) = command else {
            self.previous = Previous::Other;
            self.is_after_escape = false;
            return Outcome::Default;
        };
        self.run(command, line)
    }

    /// The field knows about selections, combining marks and the rows of a script, and Tab must be able to leave it.
    fn belongs_to_field(&self, event: &KeyEvent, line: &Line) -> bool {
        match event.chord() {
            Chord::Text(_) => true,
            _ if self.is_searching() || event.ctrl || event.alt => false,
            Chord::Named("ArrowLeft" | "ArrowRight") => true,
            Chord::Named("Home" | "End") => line.text.contains('\n'),
            Chord::Named("ArrowUp") => line.text[..line.cursor].contains('\n'),
            Chord::Named("ArrowDown") => line.text[line.cursor..].contains('\n'),
            Chord::Named("Tab") => self.is_after_escape() || line.text.trim().is_empty(),
            _ => false,
        }
    }

    /// Runs a command, for a key or a button.
    pub fn run(&mut self, command: Command, line: &mut Line) -> Outcome {
        self.catch_up(line);
        if self.continue_search(command, line) {
            return Outcome::Edited;
        }

        self.is_after_escape = command == Command::Escape;
        let previous = take(&mut self.previous);
        let outcome = self.execute(command, previous, line);
        if !self.is_searching() {
            self.record(line);
        }
        outcome
    }

    /// Follows a change that the field has made itself.
    pub fn typed(&mut self, line: &Line) {
        if let Some(search) = &mut self.search {
            search.found = self.history.find(&line.text, search.direction, None);
        }
    }

    /// Ends a line, and returns the one with which the next prompt begins. `entered` goes into the history.
    pub fn next_line(&mut self, entered: String) -> Line {
        let is_operating = take(&mut self.previous) == Previous::OperateAndGetNext;
        let following = self.history.push(entered).filter(|_| is_operating);

        let mut line = Line::default();
        self.search = None;
        self.begin(&line);
        self.recall(following, &mut line);
        line
    }

    /// The same for a line that continues a command. They are one entry, as if they had been pasted together.
    pub fn continue_command(&mut self, entered: &str) -> Line {
        let command = self.history.take_continued(entered);
        self.next_line(command)
    }

    /// Whether Tab leaves the field now.
    pub fn is_after_escape(&self) -> bool {
        self.is_after_escape
    }

    pub fn is_searching(&self) -> bool {
        self.search.is_some()
    }

    /// The command that the search has found.
    pub fn found(&self) -> Option<&str> {
        self.history.line(self.search.as_ref()?.found?.index)
    }

    fn execute(&mut self, command: Command, previous: Previous, line: &mut Line) -> Outcome {
        match command {
            Command::AcceptLine => return Outcome::Accept,
            Command::OperateAndGetNext => {
                self.previous = Previous::OperateAndGetNext;
                return Outcome::Accept;
            }
            Command::InsertComment => {
                *line = Line::at_end(format!("#{}", line.text.replace('\n', "\n#")));
                return Outcome::Accept;
            }
            Command::Interrupt => {
                *line = self.next_line(String::new());
                return Outcome::Interrupt;
            }
            Command::Complete => return Outcome::Complete(Completion::CommonPrefix),
            Command::PossibleCompletions => return Outcome::Complete(Completion::List),
            Command::InsertCompletions => return Outcome::Complete(Completion::InsertAll),
            Command::ClearScreen => return Outcome::ClearScreen,
            Command::DeleteChar if line.text.is_empty() => return Outcome::EndOfInput,
            Command::Suspend => return Outcome::Suspend,
            Command::Quit => return Outcome::Quit,

            Command::Abort => {}
            Command::Escape => self.previous = previous,
            Command::Prefix => self.previous = Previous::Prefix,
            Command::CharacterSearch => self.previous = Previous::CharacterSearch,

            Command::BeginningOfLine => line.cursor = 0,
            Command::EndOfLine => line.cursor = line.text.len(),
            Command::BackwardChar => line.cursor = line.previous_char(),
            Command::ForwardChar => line.cursor = line.next_char(),
            Command::BackwardWord => line.cursor = line.word_start(line.cursor, in_word),
            Command::ForwardWord => line.cursor = line.word_end(line.cursor),
            Command::SetMark => self.mark = line.cursor,
            Command::ExchangePointAndMark if line.text.is_char_boundary(self.mark) => {
                std::mem::swap(&mut line.cursor, &mut self.mark);
            }
            Command::ExchangePointAndMark => self.mark = 0,

            Command::PreviousHistory => self.recall(self.history.position().checked_sub(1), line),
            Command::NextHistory => self.recall(Some(self.history.position() + 1), line),
            Command::BeginningOfHistory => self.recall(Some(0), line),
            Command::EndOfHistory => self.recall(Some(self.history.end()), line),
            Command::ReverseSearchHistory | Command::ForwardSearchHistory => {
                self.search = Some(Search { direction: direction(command), found: None, draft: take(line) });
            }
            Command::YankLastArg => self.yank_last_arg(previous, line),
            Command::HistoryExpandLine => {
                if let Ok(Some(expanded)) = self.history.expanded(&line.text) {
                    *line = Line::at_end(expanded);
                }
            }

            Command::SelfInsert(character) => *line = line.replaced(line.cursor, &character.to_string()),
            Command::DeleteChar => _ = line.remove_to(line.next_char()),
            Command::BackwardDeleteChar => _ = line.remove_to(line.previous_char()),
            Command::DeleteHorizontalSpace => line.delete_horizontal_space(),
            Command::TransposeChars => line.transpose_chars(),
            Command::TransposeWords => line.transpose_words(),
            Command::UpcaseWord => line.change_word(str::make_ascii_uppercase),
            Command::DowncaseWord => line.change_word(str::make_ascii_lowercase),
            Command::CapitalizeWord => line.change_word(capitalize),
            Command::Undo => self.undo(line),
            Command::RevertLine => {
                self.undo_steps.truncate(1);
                self.undo(line);
            }

            Command::KillLine => self.kill(line.text.len(), previous, line),
            Command::UnixLineDiscard => self.kill(0, previous, line),
            Command::KillWord => self.kill(line.word_end(line.cursor), previous, line),
            Command::BackwardKillWord => self.kill(line.word_start(line.cursor, in_word), previous, line),
            Command::UnixWordRubout => self.kill(line.word_start(line.cursor, |c| !c.is_whitespace()), previous, line),
            Command::Yank => self.yank(line.cursor, line),
            Command::YankPop => {
                if let Previous::Yank { start } = previous
                    && let Some(newest) = self.kill_ring.pop()
                {
                    self.kill_ring.insert(0, newest);
                    self.yank(start, line);
                }
            }
        }
        Outcome::Edited
    }

    /// Returns whether a search has used up the command. Any other command takes the match, and then applies to it.
    fn continue_search(&mut self, command: Command, line: &mut Line) -> bool {
        let Some(mut search) = self.search.take() else { return false };

        match command {
            Command::ReverseSearchHistory | Command::ForwardSearchHistory => {
                if line.text.is_empty() {
                    *line = Line::at_end(self.last_query.clone());
                }
                search.direction = direction(command);
                search.found = self.history.find(&line.text, search.direction, search.found).or(search.found);
                self.search = Some(search);
            }
            Command::SelfInsert(_) | Command::BackwardDeleteChar => {
                self.execute(command, Previous::Other, line);
                self.search = Some(search);
                self.typed(line);
            }
            Command::Abort => *line = search.draft,
            _ => {
                self.last_query = std::mem::replace(line, search.draft).text;
                if let Some(found) = search.found {
                    self.recall(Some(found.index), line);
                    line.cursor = line.text.floor_char_boundary(found.offset);
                }
                return command == Command::Escape;
            }
        }
        true
    }

    /// Makes what the field has changed since the previous command one step to undo.
    fn catch_up(&mut self, line: &Line) {
        if !self.is_searching() && *line != self.last_seen {
            self.previous = Previous::Other;
            self.is_after_escape = false;
            // Each typed character would be a step otherwise.
            let continues_typing = self.is_typing && self.last_seen.cursor < line.cursor;
            let is_changed = self.last_seen.text != line.text;
            if continues_typing {
                self.last_seen.clone_from(line);
            }
            self.record(line);
            self.is_typing = is_changed;
        }
    }

    fn record(&mut self, line: &Line) {
        self.is_typing = false;
        let before = std::mem::replace(&mut self.last_seen, line.clone());
        if before.text != line.text {
            if self.undo_steps.len() == UNDO_STEPS_MAX {
                // Alt-R returns to the first step.
                self.undo_steps.remove(1);
            }
            self.undo_steps.push(before);
        }
    }

    fn undo(&mut self, line: &mut Line) {
        if let Some(before) = self.undo_steps.pop() {
            self.last_seen.clone_from(&before);
            *line = before;
        }
    }

    fn begin(&mut self, line: &Line) {
        self.undo_steps.clear();
        self.is_typing = false;
        self.mark = 0;
        self.last_seen.clone_from(line);
    }

    fn recall(&mut self, index: Option<usize>, line: &mut Line) {
        if let Some(text) = index.and_then(|index| self.history.go_to(index, &line.text)) {
            *line = Line::at_end(text);
            self.begin(line);
        }
    }

    /// Consecutive kills form one text.
    fn kill(&mut self, to: usize, previous: Previous, line: &mut Line) {
        let is_backward = to < line.cursor;
        let killed = line.remove_to(to);
        if killed.is_empty() {
            return;
        }

        match self.kill_ring.last_mut().filter(|_| previous == Previous::Kill) {
            Some(newest) => newest.insert_str(if is_backward { 0 } else { newest.len() }, &killed),
            None => self.kill_ring.push(killed),
        }
        if self.kill_ring.len() > KILLS_MAX {
            self.kill_ring.remove(0);
        }
        self.previous = Previous::Kill;
    }

    fn yank(&mut self, start: usize, line: &mut Line) {
        if let Some(newest) = self.kill_ring.last() {
            *line = line.replaced(start, newest);
            self.previous = Previous::Yank { start };
        }
    }

    fn yank_last_arg(&mut self, previous: Previous, line: &mut Line) {
        let (start, lines_back) = match previous {
            Previous::YankLastArg { start, lines_back } => (start, lines_back + 1),
            _ => (line.cursor, 0),
        };

        let skipped = self.history.end() - self.history.position();
        *line = line.replaced(start, self.history.last_word(skipped + lines_back).unwrap_or(""));
        self.previous = Previous::YankLastArg { start, lines_back };
    }
}

fn direction(search: Command) -> Direction {
    if search == Command::ForwardSearchHistory { Direction::Newer } else { Direction::Older }
}

fn capitalize(word: &mut str) {
    word.make_ascii_lowercase();
    if let Some(first) = word.find(in_word).and_then(|at| word.get_mut(at..=at)) {
        first.make_ascii_uppercase();
    }
}
