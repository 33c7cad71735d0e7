//! `vi`: the modes, the keys, and their shared state. Behavior and texts are those of Vim 9 (`:help`).

mod draw;
mod ex;
mod file;
mod insert;
mod line;
mod motion;
mod normal;
mod operator;
mod options;
mod range;
mod start;
mod substitute;
mod visual;

pub use start::Start;

use crate::pattern::Pattern;
use crate::{Files, Place, Step, Text, key};
use options::Options;

/// The most keys and commands that a single key can trigger, so that a recursive macro ends.
const FUEL: u32 = 200_000;
/// The largest effective count.
const COUNT_MAX: usize = 100_000;

/// Why a command did not complete.
enum Stop {
    /// It needs more keys.
    More,
    /// It failed; the message was already shown.
    Fail,
}

type Done<T = ()> = Result<T, Stop>;

/// The shape of a selection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Shape {
    Chars,
    Lines,
    Block,
}

#[derive(Clone, Debug)]
struct Register {
    text: String,
    shape: Shape,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Mode {
    Normal,
    /// `over` overwrites existing text (`R`).
    Insert {
        over: bool,
    },
    Visual(Shape),
    /// A line after `:`, `/` or `?`, and the number of characters before the cursor.
    Line {
        kind: char,
        text: String,
        at: usize,
    },
    /// `:s///c` asks for confirmation at each match.
    Confirm(substitute::Asking),
}

/// What to do with the output of a shell command.
#[derive(Clone, Copy, Debug)]
enum Wanted {
    Show,
    /// Replace these lines.
    Filter(usize, usize),
    /// Insert it after this line; `None` for before the first one.
    Read(Option<usize>),
}

/// An editor with one visible text.
pub struct Vi {
    text: Text,
    name: String,
    /// The file names from the command line, and the index of the current one.
    names: Vec<String>,
    current: usize,
    cursor: Place,
    /// The column that `j` and `k` try to keep.
    column: usize,
    mode: Mode,
    options: Options,
    read_only: bool,
    registers: Vec<(char, Register)>,
    /// The register selected for the next command.
    register: Option<char>,
    /// The keys of an incomplete command.
    pending: Vec<char>,
    /// The keys since the last command began. They become `repeated` if it changes the text.
    recent: Vec<char>,
    repeated: Vec<char>,
    changes: bool,
    /// The current nesting depth of macros, `.` and `:normal`.
    depth: u8,
    fuel: u32,
    /// Whether the replayed keys have failed.
    halted: bool,
    /// Whether failures are ignored.
    lenient: bool,
    macro_into: Option<(char, Vec<char>)>,
    last_macro: char,
    /// The current insertion: its beginning, its count, and the typed keys.
    insertion: insert::Insertion,
    anchor: Place,
    last_visual: Option<(Place, Place, Shape)>,
    searched: Option<(String, bool)>,
    found: Option<(char, char)>,
    substituted: Option<substitute::Substitution>,
    history: Vec<(char, String)>,
    recalled: usize,
    message: String,
    is_error: bool,
    /// A message of several lines, which hides the text until a key is pressed.
    page: String,
    wanted: Option<Wanted>,
    step: Step,
    /// Ex mode: the output of commands such as `:print`, and whether one has failed.
    silent: bool,
    output: String,
    failed: bool,
    /// The lines of an incomplete `:append`, and where to insert them.
    appending: Option<(usize, usize, Vec<String>)>,
    /// Whether a `:global` is in progress, and how much it has replaced.
    is_global: bool,
    substitutions: usize,
    /// Whether matches of the last search are highlighted, until `:nohlsearch`.
    highlighted: bool,
    /// Whether the warning about further files was shown.
    warned: bool,
    top: usize,
    rows: usize,
}

impl Vi {
    fn new(text: Text) -> Self {
        Self {
            text,
            name: String::new(),
            names: Vec::new(),
            current: 0,
            cursor: Place::default(),
            column: 0,
            mode: Mode::Normal,
            options: Options::default(),
            read_only: false,
            registers: Vec::new(),
            register: None,
            pending: Vec::new(),
            recent: Vec::new(),
            repeated: Vec::new(),
            changes: false,
            depth: 0,
            fuel: FUEL,
            halted: false,
            lenient: false,
            macro_into: None,
            last_macro: '@',
            insertion: insert::Insertion::default(),
            anchor: Place::default(),
            last_visual: None,
            searched: None,
            found: None,
            substituted: None,
            history: Vec::new(),
            recalled: 0,
            message: String::new(),
            is_error: false,
            page: String::new(),
            wanted: None,
            step: Step::More,
            silent: false,
            output: String::new(),
            failed: false,
            appending: None,
            is_global: false,
            substitutions: 0,
            highlighted: true,
            warned: false,
            top: 0,
            rows: 23,
        }
    }

    /// Handles a key.
    pub fn key(&mut self, key: char, files: &dyn Files) -> Step {
        if !self.page.is_empty() {
            // Any key returns to the text; a colon also begins the next command.
            self.page.clear();
            if key != ':' {
                return Step::More;
            }
        }
        self.fuel = FUEL;
        if let Some((_, keys)) = &mut self.macro_into {
            keys.push(key);
        }
        let before = self.cursor;
        self.press(key, files);
        if self.mode == Mode::Normal && self.pending.is_empty() {
            self.text.settle(before);
        }
        std::mem::replace(&mut self.step, Step::More)
    }

    /// Handles the output of the requested shell command.
    pub fn ran(&mut self, output: &str) {
        let lines = || output.strip_suffix('\n').unwrap_or(output).split('\n').map(str::to_owned);
        let before = self.cursor;
        match self.wanted.take() {
            None | Some(Wanted::Show) if self.silent => self.output.push_str(output),
            None | Some(Wanted::Show) => self.page = format!("{output}\nPress ENTER or type command to continue"),
            Some(Wanted::Read(_)) if output.is_empty() => {}
            Some(Wanted::Read(after)) => {
                let at = after.map_or(0, |line| line + 1);
                self.text.splice(at, 0, lines());
                self.move_to(Place::new(at, 0));
            }
            Some(Wanted::Filter(from, to)) => {
                let count = to - from + 1;
                self.text.splice(from, count, if output.is_empty() { Vec::new() } else { lines().collect() });
                self.move_to(Place::new(from, 0));
                self.say(format!("{count} lines filtered"));
            }
        }
        self.text.settle(before);
    }

    fn press(&mut self, key: char, files: &dyn Files) {
        // In a long text, a command needs more steps.
        let Some(fuel) = self.fuel.checked_sub(1 + self.text.len() as u32 / 256) else {
            self.fuel = 0;
            return self.stop_replay();
        };
        self.fuel = fuel;
        let is_typed = self.depth == 0;
        if is_typed {
            if self.pending.is_empty() && matches!(self.mode, Mode::Normal) {
                self.recent.clear();
                self.changes = false;
            }
            self.recent.push(key);
            if !matches!(self.mode, Mode::Insert { .. }) {
                self.message.clear();
                self.is_error = false;
            }
        }
        match &self.mode {
            Mode::Insert { .. } => self.insert_key(key),
            Mode::Line { .. } => self.line_key(key, files),
            Mode::Confirm(_) => self.confirm_key(key),
            Mode::Normal | Mode::Visual(_) => self.command_key(key, files),
        }
        if is_typed && self.changes && self.mode == Mode::Normal && self.pending.is_empty() {
            self.repeated = std::mem::take(&mut self.recent);
            self.changes = false;
        }
    }

    fn command_key(&mut self, key: char, files: &dyn Files) {
        if key == key::ESCAPE || key == key::ctrl('c') || key == key::PASTE {
            self.pending.clear();
            self.register = None;
            if matches!(self.mode, Mode::Visual(_)) {
                self.leave_visual();
            }
            if key == key::PASTE {
                // Pasted text is inserted, not run as commands.
                self.begin_insertion(1, "i");
                self.insert_key(key);
            }
            return;
        }
        self.pending.push(key);
        let keys = std::mem::take(&mut self.pending);
        let done = match self.mode {
            Mode::Visual(shape) => self.visual(&keys, shape, files),
            _ => self.normal(&keys, files),
        };
        match done {
            Err(Stop::More) => self.pending = keys,
            Err(Stop::Fail) => self.stop_replay(),
            Ok(()) => {}
        }
        if self.pending.is_empty() {
            self.register = None;
        }
        self.keep_inside();
    }

    /// Stops the rest of a macro after a failure.
    fn stop_replay(&mut self) {
        self.halted = self.depth > 0 && !self.lenient;
    }

    /// Replays keys, and returns whether all commands succeeded. An incomplete command at the end is canceled.
    fn replay(&mut self, keys: &[char], files: &dyn Files) -> bool {
        if self.depth >= 50 {
            return false;
        }
        self.depth += 1;
        let pending = std::mem::take(&mut self.pending);
        for key in keys {
            if self.halted {
                break;
            }
            self.press(*key, files);
        }
        self.pending = pending;
        self.depth -= 1;
        !std::mem::take(&mut self.halted)
    }

    /// Keeps the cursor on a character, except in insert mode.
    fn keep_inside(&mut self) {
        self.cursor.line = self.cursor.line.min(self.text.last());
        let width = self.text.width(self.cursor.line);
        let most = if self.mode == Mode::Normal { width.saturating_sub(1) } else { width };
        self.cursor.col = self.cursor.col.min(most);
    }

    fn move_to(&mut self, place: Place) {
        self.cursor = place;
        self.keep_inside();
        self.column = self.cursor.col;
    }

    fn say(&mut self, text: impl Into<String>) {
        self.message = text.into();
        self.is_error = false;
    }

    fn complain(&mut self, text: impl Into<String>) -> Stop {
        self.message = text.into();
        self.is_error = true;
        self.failed = true;
        Stop::Fail
    }

    /// Reports how many lines were added or removed, if there are more than two.
    fn report(&mut self, before: usize) {
        let now = self.text.len();
        match now.abs_diff(before) {
            0..=2 => {}
            fewer if now < before => self.say(format!("{fewer} fewer lines")),
            more => self.say(format!("{more} more lines")),
        }
    }

    /// Stores text in the selected register, and in those that are always updated.
    fn keep(&mut self, text: String, shape: Shape, is_yank: bool) {
        let name = self.register;
        if name == Some('_') {
            return;
        }
        let mut register = Register { text, shape };
        if let Some(upper) = name.filter(char::is_ascii_uppercase)
            && let Some(old) = self.register_of(Some(upper.to_ascii_lowercase()))
        {
            let lines = old.shape == Shape::Lines || register.shape == Shape::Lines;
            let between = if lines { "\n" } else { "" };
            let shape = if lines { Shape::Lines } else { old.shape };
            register = Register { text: format!("{}{between}{}", old.text, register.text), shape };
        }
        let mut put = |name: char, register: &Register| {
            self.registers.retain(|(other, _)| *other != name);
            self.registers.push((name, register.clone()));
        };
        put('"', &register);
        match name {
            Some(name) => put(name.to_ascii_lowercase(), &register),
            None if is_yank => put('0', &register),
            None if register.shape != Shape::Lines && !register.text.contains('\n') => put('-', &register),
            None => {
                for number in ('1'..='8').rev() {
                    if let Some(old) = self.register_of(Some(number)) {
                        let next = char::from(number as u8 + 1);
                        self.registers.retain(|(other, _)| *other != next);
                        self.registers.push((next, old));
                    }
                }
                self.registers.retain(|(other, _)| *other != '1');
                self.registers.push(('1', register));
            }
        }
    }

    fn register_of(&self, name: Option<char>) -> Option<Register> {
        let name = name.unwrap_or('"').to_ascii_lowercase();
        let of = |text: &str| Some(Register { text: text.to_owned(), shape: Shape::Chars });
        match name {
            '%' => of(&self.name),
            '/' => self.searched.as_ref().and_then(|(pattern, _)| of(pattern)),
            ':' => self.history.iter().rev().find(|(kind, _)| *kind == ':').and_then(|(_, line)| of(line)),
            name => self.registers.iter().find(|(other, _)| *other == name).map(|(_, register)| register.clone()),
        }
    }

    /// Compiles a pattern. An empty one stands for the last one.
    fn pattern(&mut self, text: &str) -> Done<Pattern> {
        let text = match (text, &self.searched) {
            ("", None) => return Err(self.complain("E35: No previous regular expression")),
            ("", Some((last, _))) => last.clone(),
            (text, _) => text.to_owned(),
        };
        let made = Pattern::vim(&text, self.options.ignore_case, self.options.smart_case);
        made.map_err(|why| self.complain(if why.starts_with('E') { why } else { format!("E54: {why}") }))
    }

    /// The next match after or before a position, wrapping around at the end of the text.
    fn search(&mut self, pattern: &str, from: Place, down: bool) -> Done<Place> {
        let compiled = self.pattern(pattern)?;
        let (count, start) = (self.text.len(), self.text.byte(from));
        for step in 0..=count {
            let line = if down { (from.line + step) % count } else { (from.line + count - step % count) % count };
            let found = compiled.all(self.text.line(line));
            let here = |at: &&(usize, usize)| match (step, down) {
                (0, true) => at.0 > start,
                (0, false) => at.0 < start,
                // After wrapping around, the rest of the first line comes last.
                (step, true) if step == count => at.0 <= start,
                (step, false) if step == count => at.0 >= start,
                _ => true,
            };
            let hit = if down { found.iter().find(here) } else { found.iter().rev().find(here) };
            if let Some((byte, _)) = hit {
                let around = if down { line < from.line || step == count } else { line > from.line || step == count };
                if around {
                    let (one, other) = if down { ("BOTTOM", "TOP") } else { ("TOP", "BOTTOM") };
                    self.say(format!("search hit {one}, continuing at {other}"));
                }
                return Ok(Place::new(line, self.text.column(line, *byte)));
            }
        }
        let last = self.searched.as_ref().map_or("", |(last, _)| last);
        let text = if pattern.is_empty() { last.to_owned() } else { pattern.to_owned() };
        Err(self.complain(format!("E486: Pattern not found: {text}")))
    }

    /// Whether it runs commands without a screen (`vim -es`).
    pub fn is_silent(&self) -> bool {
        self.silent
    }

    /// Takes the output of commands since the last call.
    pub fn take_output(&mut self) -> String {
        std::mem::take(&mut self.output)
    }

    /// The exit code at the end of a script: 1 if any command failed.
    pub fn code(&self) -> i32 {
        i32::from(self.silent && self.failed)
    }
}
