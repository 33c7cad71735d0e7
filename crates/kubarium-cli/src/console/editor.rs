//! The line editor, with history and completion.

use super::live::Live;
use super::screen::Screen;
use protocol::Candidate;
use rustyline::completion::{Completer, Pair};
use rustyline::config::{BellStyle, Builder};
use rustyline::error::ReadlineError;
use rustyline::highlight::Highlighter;
use rustyline::hint::Hinter;
use rustyline::history::{FileHistory, History};
use rustyline::validate::Validator;
use rustyline::{CompletionType, Context, ExternalPrinter, Helper};
use std::path::PathBuf;
use std::sync::mpsc::{Sender, channel};

/// The most lines in the history.
const HISTORY_MAX: usize = 1_000;

/// The result of a prompt.
pub enum Entered {
    Line(String),
    /// Ctrl-C.
    Interrupt,
    /// Ctrl-D on an empty line.
    End,
    /// The line could not be read.
    Nothing,
}

/// The editor of the prompt's line.
pub struct Editor<'a> {
    editor: rustyline::Editor<Completion<'a>, FileHistory>,
    screen: &'a Screen,
    /// Prints above the line; `None` on a terminal that cannot move its cursor.
    above: Option<Sender<String>>,
    /// The file with the history; `None` after an error.
    history: Option<PathBuf>,
}

impl<'a> Editor<'a> {
    /// Creates an editor that completes lines in the world.
    ///
    /// # Errors
    /// If the terminal cannot be used.
    pub fn new(live: &'a Live, screen: &'a Screen) -> Result<Self, String> {
        let config = Builder::new()
            .completion_type(CompletionType::List)
            .bell_style(BellStyle::None)
            .history_ignore_space(true)
            .max_history_size(HISTORY_MAX)
            .map_err(words)?
            .build();
        let mut editor = rustyline::Editor::with_config(config).map_err(words)?;
        editor.set_helper(Some(Completion(live)));
        let history = history_file();
        if let Some(file) = &history {
            // The file does not exist on the first run.
            let _ = editor.load_history(file);
        }
        let above = editor.create_external_printer().ok().map(|mut printer| {
            let (above, texts) = channel::<String>();
            // The printer waits for the editor, and the world must not wait with it.
            std::thread::spawn(move || texts.into_iter().try_for_each(|text| printer.print(text)));
            above
        });
        Ok(Self { editor, screen, above, history })
    }

    /// Reads a line.
    ///
    /// # Errors
    /// If the terminal is gone.
    pub fn read(&mut self, prompt: &str) -> Result<Entered, String> {
        self.screen.edit(self.above.clone());
        let read = self.editor.readline(&(without_escapes(prompt), self.screen.prompt(prompt)));
        self.screen.edited();
        match read {
            Ok(line) => {
                self.remember(&line);
                Ok(Entered::Line(line))
            }
            Err(ReadlineError::Interrupted) => Ok(Entered::Interrupt),
            Err(ReadlineError::Eof) => Ok(Entered::End),
            Err(ReadlineError::Io(error)) if error.kind() == std::io::ErrorKind::InvalidData => {
                self.screen.say("kubarium: the line was dropped, because it is not UTF-8\n");
                Ok(Entered::Nothing)
            }
            Err(error) => Err(words(error)),
        }
    }

    /// The rows and columns of the terminal.
    pub fn size(&mut self) -> Option<(u16, u16)> {
        let (columns, rows) = self.editor.dimensions()?;
        Some((rows, columns))
    }

    /// Adds a line to the history of this session and the next ones.
    fn remember(&mut self, line: &str) {
        if line.trim().is_empty() || !self.editor.add_history_entry(line).unwrap_or(false) {
            return;
        }
        let Some(file) = &self.history else { return };
        let folder = file.parent().map_or(Ok(()), std::fs::create_dir_all).map_err(ReadlineError::from);
        if let Err(error) = folder.and_then(|()| self.editor.history_mut().append(file)) {
            self.screen.say(&format!("The history cannot be kept in {}: {error}\n", file.display()));
            self.history = None;
        }
    }
}

fn words(error: ReadlineError) -> String {
    format!("the terminal cannot be used: {error}")
}

/// The path of the history file (XDG Base Directory Specification).
fn history_file() -> Option<PathBuf> {
    let named = std::env::var_os("XDG_STATE_HOME").map(PathBuf::from).filter(|folder| folder.is_absolute());
    let folder = named.or_else(|| Some(std::env::home_dir()?.join(".local/state")))?;
    Some(folder.join("kubarium/history"))
}

/// Removes colors and cursor movements, for instance from a prompt to get its visible width.
pub fn without_escapes(text: &str) -> String {
    let mut out = String::new();
    let mut parts = text.split("\x1b[");
    out.extend(parts.next());
    out.extend(parts.map(|part| part.split_once(|c: char| c.is_ascii_alphabetic()).map_or("", |(_, rest)| rest)));
    out
}

/// Completes lines with the shell of the world.
struct Completion<'a>(&'a Live);

impl Completer for Completion<'_> {
    type Candidate = Pair;

    fn complete(&self, line: &str, cursor: usize, _: &Context<'_>) -> rustyline::Result<(usize, Vec<Pair>)> {
        let (start, candidates) = self.0.complete(line, cursor).unwrap_or((cursor, Vec::new()));
        Ok((start, pairs(candidates)))
    }
}

/// Formats candidates for a list, with aligned hints.
fn pairs(candidates: Vec<Candidate>) -> Vec<Pair> {
    let width = candidates.iter().map(|candidate| candidate.text.trim_end().chars().count()).max().unwrap_or(0);
    let pair = |Candidate { text, hint }: Candidate| {
        let word = text.trim_end();
        let display = if hint.is_empty() { word.to_owned() } else { format!("{word:width$}  ({hint})") };
        Pair { display, replacement: text }
    };
    candidates.into_iter().map(pair).collect()
}

impl Hinter for Completion<'_> {
    type Hint = String;
}
impl Highlighter for Completion<'_> {}
impl Validator for Completion<'_> {}
impl Helper for Completion<'_> {}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_coloured_prompt_is_as_wide_as_its_text() {
        for (prompt, expected) in [("$ ", "$ "), ("\x1b[1;32mme\x1b[0m$ ", "me$ "), ("\x1b[", "")] {
            assert_eq!(without_escapes(prompt), expected, "{prompt:?}");
        }
    }

    #[test]
    fn hints_of_completions_are_aligned() {
        let candidate = |text: &str, hint: &str| Candidate { text: text.into(), hint: hint.into() };
        let shown: Vec<String> = pairs(vec![
            candidate("get ", "Display resources"),
            candidate("delete ", "Delete them"),
            candidate("a/", ""),
        ])
        .into_iter()
        .map(|pair| pair.display)
        .collect();
        assert_eq!(shown, ["get     (Display resources)", "delete  (Delete them)", "a/"]);
    }
}
