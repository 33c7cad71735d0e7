//! The input line with its cursor. Browsers count positions in UTF-16 units, the world in bytes.

/// A line, with the cursor as a byte offset at a character boundary.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Line {
    pub text: String,
    pub cursor: usize,
}

impl Line {
    pub fn at_end(text: String) -> Self {
        Self { cursor: text.len(), text }
    }

    /// Converts the browser's position.
    pub fn from_browser(text: String, cursor: u32) -> Self {
        let mut units = 0;
        let at = text.char_indices().find(|(_, next)| {
            let here = units >= cursor;
            units += if *next > '\u{ffff}' { 2 } else { 1 };
            here
        });
        let cursor = at.map_or(text.len(), |(at, _)| at);
        Self { text, cursor }
    }

    /// The cursor in the browser's units.
    pub fn browser_cursor(&self) -> u32 {
        u32::try_from(self.text[..self.cursor].encode_utf16().count()).unwrap_or(u32::MAX)
    }

    pub(super) fn previous_char(&self) -> usize {
        self.cursor - self.text[..self.cursor].chars().next_back().map_or(0, char::len_utf8)
    }

    pub(super) fn next_char(&self) -> usize {
        self.cursor + self.text[self.cursor..].chars().next().map_or(0, char::len_utf8)
    }

    /// The beginning of the word before a position.
    pub(super) fn word_start(&self, from: usize, in_word: fn(char) -> bool) -> usize {
        self.text[..from].trim_end_matches(|c| !in_word(c)).trim_end_matches(in_word).len()
    }

    /// The end of the word after a position.
    pub(super) fn word_end(&self, from: usize) -> usize {
        self.text.len() - self.text[from..].trim_start_matches(|c| !in_word(c)).trim_start_matches(in_word).len()
    }

    /// Removes the text between the cursor and another position, and returns it.
    pub(super) fn remove_to(&mut self, to: usize) -> String {
        let start = self.cursor.min(to);
        self.cursor = self.cursor.max(to);

        let removed = self.text[start..self.cursor].to_owned();
        *self = self.replaced(start, "");
        removed
    }

    pub(super) fn delete_horizontal_space(&mut self) {
        self.cursor = self.text[..self.cursor].trim_end_matches([' ', '\t']).len();
        self.remove_to(self.text.len() - self.text[self.cursor..].trim_start_matches([' ', '\t']).len());
    }

    /// Drags the character before the cursor over the next one. At the end, it swaps the last two.
    pub(super) fn transpose_chars(&mut self) {
        if self.cursor == 0 || self.text.chars().nth(1).is_none() {
            return;
        }
        if self.cursor == self.text.len() {
            self.cursor = self.previous_char();
        }

        let dragged = self.remove_to(self.previous_char());
        self.cursor = self.next_char();
        *self = self.replaced(self.cursor, &dragged);
    }

    pub(super) fn transpose_words(&mut self) {
        let second_end = self.word_end(self.cursor);
        let second_start = self.word_start(second_end, in_word);
        let first_start = self.word_start(second_start, in_word);
        let first_end = self.word_end(first_start);
        if first_start == second_start || second_start < first_end {
            return;
        }

        let swapped = [second_start..second_end, first_end..second_start, first_start..first_end];
        let swapped = swapped.map(|part| &self.text[part]).concat();
        self.cursor = second_end;
        *self = self.replaced(first_start, &swapped);
    }

    /// Changes the text from the cursor to the end of a word, and moves there.
    pub(super) fn change_word(&mut self, change: fn(&mut str)) {
        let end = self.word_end(self.cursor);
        change(&mut self.text[self.cursor..end]);
        self.cursor = end;
    }

    /// Replaces the text between `start` and the cursor.
    pub fn replaced(&self, start: usize, text: &str) -> Self {
        let start = if self.text.is_char_boundary(start) { start.min(self.cursor) } else { self.cursor };
        let head = format!("{}{text}", &self.text[..start]);
        let cursor = head.len();
        Self { text: format!("{head}{}", &self.text[self.cursor..]), cursor }
    }
}

/// The common prefix of all candidates.
pub fn common_prefix<'a>(mut candidates: impl Iterator<Item = &'a str>) -> &'a str {
    let Some(first) = candidates.next() else { return "" };
    candidates.fold(first, |prefix, next| {
        let same = prefix.char_indices().zip(next.chars()).find(|((_, ours), theirs)| ours != theirs);
        match same {
            Some(((at, _), _)) => &prefix[..at],
            None => &prefix[..prefix.len().min(next.len())],
        }
    })
}

/// Whether a character belongs to a word. As in Readline, letters and digits do.
pub fn in_word(character: char) -> bool {
    character.is_alphanumeric()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `|` marks the cursor.
    fn line(marked: &str) -> Line {
        let cursor = marked.find('|').expect("the cursor is marked");
        Line { text: marked.replace('|', ""), cursor }
    }

    #[test]
    fn completion_replaces_the_partial_word() {
        assert_eq!(line("etcdctl pu| x").replaced(8, "put "), line("etcdctl put | x"));
        assert_eq!(line("ab|").replaced(99, "c"), line("abc|"), "a start behind the cursor replaces nothing");
    }

    #[test]
    fn cursor_positions_are_converted_from_utf_16() {
        let line = Line::from_browser("a😀b".into(), 3);
        assert_eq!(line.cursor, 5);
        assert_eq!(line.browser_cursor(), 3);
        assert_eq!(Line::from_browser("ab".into(), 9).cursor, 2);
    }

    fn check_prefix(candidates: &[&str], expected: &str) {
        assert_eq!(common_prefix(candidates.iter().copied()), expected);
    }

    #[test]
    fn tab_inserts_the_common_prefix() {
        check_prefix(&["endpoint", "elect"], "e");
        check_prefix(&["put", "put-more"], "put");
        check_prefix(&["müsli", "mütze"], "mü");
        check_prefix(&[], "");
    }
}
