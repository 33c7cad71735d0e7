//! Edits the input line like `readline`. Browsers count positions in UTF-16 units, the world in bytes.

/// A line, with the cursor as a byte offset at a character boundary.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    pub text: String,
    pub cursor: usize,
}

impl Line {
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

    /// Ctrl-W: removes the word before the cursor, including the spaces after it.
    pub fn without_word_before(&self) -> Self {
        let head = self.text[..self.cursor].trim_end();
        let start = head
            .rfind(char::is_whitespace)
            .map_or(0, |space| space + head[space..].chars().next().map_or(0, char::len_utf8));
        Self { text: format!("{}{}", &self.text[..start], &self.text[self.cursor..]), cursor: start }
    }

    /// Alt-B and Alt-F: the beginning of the word before the cursor, or the end of the one after it. Words consist of
    /// letters and digits.
    pub fn word(&self, back: bool) -> usize {
        if back {
            let head = self.text[..self.cursor].trim_end_matches(|c| !in_word(c));
            return head
                .rfind(|c| !in_word(c))
                .map_or(0, |at| at + head[at..].chars().next().map_or(0, char::len_utf8));
        }
        let tail = &self.text[self.cursor..];
        let start = tail.find(in_word).unwrap_or(tail.len());
        let length = tail[start..].find(|c| !in_word(c)).unwrap_or(tail.len() - start);
        self.cursor + start + length
    }

    /// Removes the text between the cursor and another position, and returns it, too.
    pub fn without(&self, to: usize) -> (Self, String) {
        let (from, to) = (self.cursor.min(to), self.cursor.max(to));
        let text = format!("{}{}", &self.text[..from], &self.text[to..]);
        (Self { text, cursor: from }, self.text[from..to].to_owned())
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

/// Whether a character counts as a letter or a digit. Outside of ASCII, all but spaces do, because the tables of Unicode
/// would add several kilobytes to the first download.
pub fn in_word(character: char) -> bool {
    character.is_ascii_alphanumeric() || !(character.is_ascii() || character.is_whitespace())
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
    fn ctrl_w_removes_a_word_and_the_spaces_after_it() {
        assert_eq!(line("etcdctl put  |x").without_word_before(), line("etcdctl |x"));
        assert_eq!(line("größe|").without_word_before(), line("|"));
        assert_eq!(line("|x").without_word_before(), line("|x"));
    }

    #[test]
    fn alt_b_and_f_move_by_words() {
        assert_eq!(line("kubectl get pods/web-1|").word(true), "kubectl get pods/web-".len());
        assert_eq!(line("kubectl |get pods").word(true), 0);
        assert_eq!(line("kubectl| get-pods").word(false), "kubectl get".len());
        assert_eq!(line("a b|").without(0), (line("|"), "a b".to_owned()));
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
