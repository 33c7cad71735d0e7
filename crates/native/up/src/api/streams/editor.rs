//! Edits a line with the usual keys of readline. `rustyline` cannot do it, because it only works at the process's own
//! terminal.

/// The longest line, as in Linux.
const LINE_MAX: usize = 4095;
const HISTORY_MAX: usize = 500;

#[derive(Default)]
pub struct Editor {
    /// The line before the cursor, and from the cursor on.
    pub before: String,
    pub after: String,
    /// What Ctrl-Y inserts.
    killed: String,
    history: Vec<String>,
    /// How many lines back in the history it is, and the line from which it went there.
    back: usize,
    draft: String,
}

/// The length of the first key in the input; `None` if it is not complete.
pub fn key_length(input: &[u8]) -> Option<usize> {
    let length = match input {
        [0x1b, b'[', rest @ ..] => 3 + rest.iter().position(|byte| !(b' '..b'@').contains(byte))?,
        [0x1b, b'O', ..] => 3,
        [0x1b, 0..0x20, ..] => 1,
        [0x1b, ..] => 2,
        [first @ 0xc0..0xf8, ..] => first.leading_ones() as usize,
        _ => 1,
    };
    (length <= input.len()).then_some(length)
}

impl Editor {
    /// Handles a key that changes the line or moves in it, and ignores all others.
    pub fn press(&mut self, key: &str) {
        let is_gap = |c: char| !c.is_alphanumeric();
        let word_start = || self.before.trim_end_matches(is_gap).trim_end_matches(char::is_alphanumeric).len();
        let word_end =
            || self.after.len() - self.after.trim_start_matches(is_gap).trim_start_matches(char::is_alphanumeric).len();
        let next = self.after.chars().next().map_or(0, char::len_utf8);
        match key {
            "\x02" | "\x1b[D" | "\x1bOD" => {
                self.left_to(self.before.char_indices().next_back().map_or(0, |(at, _)| at))
            }
            "\x06" | "\x1b[C" | "\x1bOC" => self.right_by(next),
            "\x01" | "\x1b[H" | "\x1bOH" | "\x1b[1~" => self.left_to(0),
            "\x05" | "\x1b[F" | "\x1bOF" | "\x1b[4~" => self.right_by(self.after.len()),
            "\x1bb" | "\x1b[1;5D" | "\x1b[1;3D" => self.left_to(word_start()),
            "\x1bf" | "\x1b[1;5C" | "\x1b[1;3C" => self.right_by(word_end()),
            "\x10" | "\x1b[A" | "\x1bOA" if self.back < self.history.len() => self.recall(self.back + 1),
            "\x0e" | "\x1b[B" | "\x1bOB" if self.back > 0 => self.recall(self.back - 1),
            "\x08" | "\x7f" => _ = self.before.pop(),
            "\x04" | "\x1b[3~" => self.after.replace_range(..next, ""),
            "\x0b" => self.killed = std::mem::take(&mut self.after),
            "\x15" => self.kill_from(0),
            "\x17" => self.kill_from(self.before.trim_end().trim_end_matches(|c| c != ' ').len()),
            "\x1b\x7f" => self.kill_from(word_start()),
            "\x19" => self.insert(&self.killed.clone()),
            _ if key == "\t" || !key.starts_with(char::is_control) => self.insert(key),
            _ => {}
        }
    }

    /// Takes the line. One that is entered goes into the history.
    pub fn take(&mut self, is_entered: bool) -> String {
        let line = std::mem::take(&mut self.before) + &std::mem::take(&mut self.after);
        if is_entered && !line.trim().is_empty() && self.history.first() != Some(&line) {
            self.history.insert(0, line.clone());
            self.history.truncate(HISTORY_MAX);
        }
        self.back = 0;
        line
    }

    /// Replaces the word from byte `start` on with what all candidates begin with. Returns whether that adds anything.
    pub fn complete(&mut self, start: usize, candidates: &[String]) -> bool {
        let mut common = candidates.first().cloned().unwrap_or_default();
        while !candidates.iter().all(|candidate| candidate.starts_with(&common)) {
            common.pop();
        }
        let adds = self.before.get(start..).is_some_and(|word| word.len() < common.len());
        if adds {
            self.before.replace_range(start.., &common);
        }
        adds
    }

    fn insert(&mut self, text: &str) {
        if self.before.len() + text.len() + self.after.len() <= LINE_MAX {
            self.before.push_str(text);
        }
    }

    fn left_to(&mut self, at: usize) {
        self.after.insert_str(0, &self.before.split_off(at));
    }

    fn right_by(&mut self, bytes: usize) {
        self.before.extend(self.after.drain(..bytes));
    }

    fn kill_from(&mut self, at: usize) {
        self.killed = self.before.split_off(at);
    }

    fn recall(&mut self, back: usize) {
        if self.back == 0 {
            self.draft = self.take(false);
        }
        let line = back.checked_sub(1).map_or(&self.draft, |at| &self.history[at]);
        (self.before, self.after, self.back) = (line.clone(), String::new(), back);
    }
}
