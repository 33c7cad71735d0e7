//! A command line word by word. The shell's lexer splits it, and the declarations of the tools describe its words.
//! Nothing runs, and nothing is guessed: a word without a declaration says so.

#![forbid(unsafe_code)]

mod command;
mod kinds;
mod manual;
mod operands;
mod script;
mod tools;

pub use kinds::{FindKind, Kind, find_kind};
pub use tools::TOOLS;

use program::{Declaration, Lazy};
use protocol::help::{Role, Word};
use std::task::Poll;

/// The most words of an explanation.
const WORDS_MAX: usize = 400;
/// The most characters that are shown of a word.
const TEXT_MAX: usize = 160;
/// How deeply commands inside of commands are explained.
const DEPTH_MAX: usize = 6;

/// Finds what the tool with a name declares about its arguments. It is pending while the tool's code loads.
pub type Tools<'a> = &'a dyn Fn(&str, &[String]) -> Option<Poll<Declaration>>;

/// The type of [`explain`].
pub type Explain = fn(&str, Tools, Lazy<FindKind>) -> Option<Vec<Word>>;

/// The words of a line or a script. `None` while the code of a tool loads: ask again.
pub fn explain(text: &str, tools: Tools, kinds: Lazy<FindKind>) -> Option<Vec<Word>> {
    let mut gloss = Gloss {
        tools,
        kinds,
        words: Vec::new(),
        functions: Vec::new(),
        starts_line: true,
        depth: 0,
        is_loading: false,
    };
    script::explain(&mut gloss, text);

    if gloss.is_full() {
        gloss.words.truncate(WORDS_MAX);
        gloss.add("…", Role::Unknown, "the rest is too long to explain");
    }
    (!gloss.is_loading).then_some(gloss.words)
}

/// An explanation in the making.
struct Gloss<'a> {
    tools: Tools<'a>,
    kinds: Lazy<FindKind>,
    words: Vec<Word>,
    /// The functions that the script has defined so far.
    functions: Vec<String>,
    /// Whether the next word is the first on its line.
    starts_line: bool,
    depth: usize,
    is_loading: bool,
}

impl Gloss<'_> {
    fn add(&mut self, text: &str, role: Role, meaning: impl Into<String>) {
        let text = match text.char_indices().nth(TEXT_MAX) {
            Some((end, _)) => format!("{}…", &text[..end]),
            None => text.to_owned(),
        };
        self.words.push(Word {
            text,
            role,
            meaning: meaning.into(),
            starts_line: std::mem::take(&mut self.starts_line),
        });
    }

    fn kind(&mut self, word: &str) -> Option<Kind> {
        let find = self.kinds.get();
        self.is_loading |= find.is_none();
        find?(word)
    }

    fn is_full(&self) -> bool {
        self.words.len() > WORDS_MAX
    }

    /// Explains a command inside of another one.
    fn nested(&mut self, explain: &dyn Fn(&mut Self)) {
        if self.depth == DEPTH_MAX {
            return self.add("…", Role::Unknown, "the commands are nested too deeply to explain");
        }

        self.depth += 1;
        explain(self);
        self.depth -= 1;
    }
}
