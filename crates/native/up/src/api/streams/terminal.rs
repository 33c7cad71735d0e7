//! The line discipline of a container's terminal. A real client passes on single keys and expects their echo, but
//! simulated programs read whole lines, unless they use the full screen.

use super::editor::{Editor, key_length};
use container_api::{COMPLETE, Completion};
use unicode_width::UnicodeWidthChar;

/// The sequences by which a program enters and leaves the full screen.
const ENTER: &[u8] = b"\x1b[?1049h";
const LEAVE: &[u8] = b"\x1b[?1049l";
/// The most bytes of a prompt.
const PROMPT_MAX: usize = 1024;

/// The state of a terminal.
#[derive(Default)]
pub struct Terminal {
    editor: Editor,
    /// The output since the last line break.
    prompt: Vec<u8>,
    /// Keys that are not complete, or that wait for a completion.
    waiting: Vec<u8>,
    is_completing: bool,
    is_raw: bool,
    /// Rows and columns, once the client has reported them.
    size: Option<(u64, u64)>,
}

/// The effects of keys or output.
#[derive(Debug, Default, PartialEq)]
pub struct Typed {
    /// For the client's screen.
    pub shown: Vec<u8>,
    /// For the program.
    pub input: Vec<Vec<u8>>,
    /// Ctrl-D.
    pub has_ended: bool,
}

impl Terminal {
    /// Handles keys.
    pub fn press(&mut self, keys: &[u8]) -> Typed {
        let mut typed = Typed::default();
        if self.is_raw {
            typed.input.push(keys.to_vec());
            return typed;
        }
        let waiting = [&std::mem::take(&mut self.waiting), keys].concat();
        let mut rest = &waiting[..];
        while let Some(key) =
            key_length(rest).filter(|_| !self.is_completing).and_then(|length| rest.split_off(..length))
        {
            self.press_one(&String::from_utf8_lossy(key), &mut typed);
        }
        self.waiting = rest.to_vec();
        typed
    }

    fn press_one(&mut self, key: &str, typed: &mut Typed) {
        match key {
            "\r" | "\n" | "\x03" => {
                let is_entered = key != "\x03";
                typed
                    .shown
                    .extend([self.editor.after.as_str(), if is_entered { "\r\n" } else { "^C\r\n" }].concat().bytes());
                let line = self.editor.take(is_entered) + "\n";
                typed.input.push(if is_entered { line.into() } else { key.into() });
                self.prompt.clear();
            }
            "\x04" if self.is_empty() => typed.has_ended = true,
            "\x0c" => self.draw_after("\x1b[H\x1b[2J", typed),
            "\t" => {
                self.is_completing = true;
                typed.input.push([COMPLETE, self.editor.before.as_bytes()].concat());
            }
            _ => self.edit(|editor| editor.press(key), typed),
        }
    }

    /// Handles the answer to Tab, and then the keys that came after it.
    pub fn complete(&mut self, found: Completion) -> Typed {
        let mut typed = Typed::default();
        match found {
            // Another client of the same terminal has asked.
            _ if !std::mem::take(&mut self.is_completing) => {}
            None => self.edit(|editor| editor.press("\t"), &mut typed),
            Some((start, mut all)) => {
                all.retain(|candidate| !candidate.contains(char::is_control));
                if !self.edit(|editor| editor.complete(start, &all), &mut typed) && all.len() > 1 {
                    let names: Vec<&str> = all.iter().map(|name| name.trim_end()).collect();
                    self.draw_after(&format!("{}\r\n{}\r\n", self.editor.after, names.join("  ")), &mut typed);
                }
            }
        }
        let later = self.press(&[]);
        Typed { shown: [typed.shown, later.shown].concat(), ..later }
    }

    fn is_empty(&self) -> bool {
        self.editor.before.is_empty() && self.editor.after.is_empty()
    }

    /// Changes the line, and shows the result.
    fn edit<T>(&mut self, change: impl FnOnce(&mut Editor) -> T, typed: &mut Typed) -> T {
        let (before, was_at_end) = (self.editor.before.clone(), self.editor.after.is_empty());
        let result = change(&mut self.editor);
        match self.editor.before.strip_prefix(&before).filter(|_| was_at_end) {
            Some(added) => self.draw(added, typed),
            None => {
                self.erase(&before, typed);
                self.draw(&self.editor.before, typed);
            }
        }
        result
    }

    /// Shows a text, and then the prompt and the line again.
    fn draw_after(&self, text: &str, typed: &mut Typed) {
        typed.shown.extend([text.as_bytes(), &self.prompt].concat());
        self.draw(&self.editor.before, typed);
    }

    /// Removes the line from the screen, where the cursor is after this part of it.
    fn erase(&self, before: &str, typed: &mut Typed) {
        typed.shown.extend((movement(self.place(before), self.place("")) + "\x1b[J").bytes());
    }

    /// Shows the part before the cursor that is missing on the screen, and the rest of the line.
    fn draw(&self, missing: &str, typed: &mut Typed) {
        let Editor { before, after, .. } = &self.editor;
        let end = self.place(&format!("{before}{after}"));
        // A terminal leaves the cursor in a full row until the next character.
        let wrap = if matches!(end, (1.., 0)) { " \r" } else { "" };
        let back = if after.is_empty() { String::new() } else { movement(end, self.place(before)) };
        typed.shown.extend([missing, after, wrap, &back].concat().bytes());
    }

    /// The row and the column after the prompt and a text.
    fn place(&self, text: &str) -> (usize, usize) {
        let columns =
            self.size.map(|(_, columns)| columns as usize).filter(|columns| *columns > 0).unwrap_or(usize::MAX);
        let (mut row, mut column, mut is_escape) = (0, 0, false);
        for c in String::from_utf8_lossy(&self.prompt).chars().chain(text.chars()) {
            let width = match c {
                _ if is_escape => 0,
                '\t' => 8 - column % 8,
                _ => c.width().unwrap_or(0),
            };
            is_escape = c == '\x1b' || is_escape && !c.is_ascii_alphabetic();
            (row, column) = if column + width > columns { (row + 1, width) } else { (row, column + width) };
        }
        (row + column / columns, column % columns)
    }

    /// Handles the output of the program.
    pub fn show(&mut self, output: &[u8]) -> Typed {
        let last = |sequence: &[u8]| output.windows(sequence.len()).rposition(|window| window == sequence);
        let (entered, left) = (last(ENTER), last(LEAVE));
        if entered != left {
            self.is_raw = entered > left;
        }
        let mut typed = if entered > left { self.report() } else { Typed::default() };
        // What was typed ahead moves behind the output.
        let is_editing = !self.is_raw && !self.is_empty();
        if is_editing {
            self.erase(&self.editor.before, &mut typed);
        }
        typed.shown.extend(output.split(|byte| *byte == b'\n').collect::<Vec<_>>().join(&b"\r\n"[..]));
        let line = output.iter().rposition(|byte| matches!(byte, b'\r' | b'\n')).map(|at| at + 1);
        let start = line.max(left.map(|at| at + LEAVE.len())).inspect(|_| self.prompt.clear());
        self.prompt.extend(&output[start.unwrap_or(0)..]);
        self.prompt.truncate(PROMPT_MAX);
        if is_editing {
            self.draw(&self.editor.before, &mut typed);
        }
        typed
    }

    /// Handles a message with the size of the client's terminal.
    pub fn resize(&mut self, message: &[u8]) -> Typed {
        let size = json::sequence(message).map_while(Result::ok).last().unwrap_or_default();
        self.size = size["Height"].as_u64().zip(size["Width"].as_u64()).or(self.size);
        self.report()
    }

    /// Tells a full-screen program the size, as terminals do in mode 2048.
    fn report(&self) -> Typed {
        let report = |(rows, columns)| format!("\x1b[48;{rows};{columns};0;0t").into_bytes();
        Typed { input: self.size.filter(|_| self.is_raw).map(report).into_iter().collect(), ..Typed::default() }
    }
}

/// Moves the cursor back from one place to another.
fn movement((from, _): (usize, usize), (row, column): (usize, usize)) -> String {
    let step =
        |count: usize, direction: char| if count > 0 { format!("\x1b[{count}{direction}") } else { String::new() };
    format!("\r{}{}", step(from.saturating_sub(row), 'A'), step(column, 'C'))
}

#[test]
fn lines_are_edited_however_their_keys_arrive() {
    let mut terminal = Terminal::default();
    for (keys, line) in [
        ("lä\x7fs\r", "ls\n"),
        ("\x1b[A -l\r", "ls -l\n"),
        ("cho\x1b[A\x1b[A\x1b[B\x1b[B\x01e\x05 ac\x1b[Db\r", "echo abc\n"),
        ("a b\x17\x01\x19\x1b[3~\r", "b \n"),
        ("gone\x03", "\x03"),
    ] {
        let input: Vec<_> = keys.bytes().flat_map(|byte| terminal.press(&[byte]).input).collect();
        assert_eq!(input, [line.as_bytes()]);
    }
    assert_eq!(terminal.press(b"ls /e\tx\r").input, [[COMPLETE, b"ls /e"].concat()]);
    assert_eq!(terminal.complete(Some((3, vec!["/etc/".into()]))).input, [b"ls /etc/x\n"]);
}

#[test]
fn a_line_of_two_rows_is_drawn_again_after_its_prompt() {
    let mut terminal = Terminal::default();
    terminal.resize(br#"{"Width":5,"Height":24}"#);
    terminal.show(b"earlier\n\x1b[1m$\x1b[0m ");
    assert_eq!(terminal.press(b"abcd").shown, b"abc \rd");
    assert_eq!(terminal.press(b"\x01").shown, b"\r\x1b[1A\x1b[2C\x1b[Jabcd\r\x1b[1A\x1b[2C");
}

#[test]
fn a_full_screen_gets_single_keys() {
    let mut terminal = Terminal::default();
    assert_eq!(terminal.resize(br#"{"Width":80,"Height":24}"#), Typed::default());
    assert_eq!(terminal.show(ENTER).input, [b"\x1b[48;24;80;0;0t"]);
    assert_eq!(terminal.press(b"\x03").input, [b"\x03"]);
    assert_eq!(terminal.show(b"\x1b[?1049l$\n").shown, b"\x1b[?1049l$\r\n");
    assert!(terminal.press(b"\x04").has_ended);
}
