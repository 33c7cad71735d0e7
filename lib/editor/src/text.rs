//! The text buffer of all editors: lines, positions, marks and undo.

use std::rc::Rc;

/// The maximum size of a text in bytes.
const LIMIT: usize = 64 << 20;
/// The most lines in all undo steps together.
const REMEMBERED: usize = 4 << 20;

/// A position in a text: the line, and the number of characters before it in that line, both from 0 on.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Place {
    pub line: usize,
    pub col: usize,
}

impl Place {
    pub fn new(line: usize, col: usize) -> Self {
        Self { line, col }
    }
}

type Lines = Vec<Rc<str>>;

/// The lines of a text, of which there is always at least one.
#[derive(Clone, Debug)]
pub struct Text {
    lines: Lines,
    bytes: usize,
    /// Named positions, which move with their lines.
    marks: Vec<(char, Place)>,
    /// The lines that a command still has to process (`:g`); empty if there is no such command.
    pub(crate) chosen: Vec<bool>,
    /// The lines after the last complete undo step, and the position of the cursor before it.
    settled: Lines,
    touched: bool,
    past: Vec<(Lines, Place)>,
    future: Vec<(Lines, Place)>,
    /// How many steps ago the text was saved; `None` if that state can no longer be reached.
    saved: Option<isize>,
}

impl Default for Text {
    fn default() -> Self {
        Self::of("")
    }
}

impl Text {
    pub fn of(content: &str) -> Self {
        let lines: Lines = content.strip_suffix('\n').unwrap_or(content).split('\n').map(Rc::from).collect();
        Self {
            settled: lines.clone(),
            lines,
            bytes: content.len(),
            marks: Vec::new(),
            chosen: Vec::new(),
            touched: false,
            past: Vec::new(),
            future: Vec::new(),
            saved: Some(0),
        }
    }

    /// The text in the format of a file, in which every line ends with a line break.
    pub fn content(&self) -> String {
        let mut all = self.lines.join("\n");
        all.push('\n');
        all
    }

    pub fn is_blank(&self) -> bool {
        self.lines.len() == 1 && self.lines[0].is_empty()
    }

    pub fn len(&self) -> usize {
        self.lines.len()
    }

    pub fn is_empty(&self) -> bool {
        false
    }

    pub fn last(&self) -> usize {
        self.lines.len() - 1
    }

    /// Returns a line; empty after the end.
    pub fn line(&self, at: usize) -> &str {
        self.lines.get(at).map_or("", |line| line)
    }

    /// The number of characters in a line.
    pub fn width(&self, at: usize) -> usize {
        self.line(at).chars().count()
    }

    pub fn char_at(&self, place: Place) -> Option<char> {
        self.line(place.line).chars().nth(place.col)
    }

    /// The column of the first character that is not a blank.
    pub fn indent(&self, at: usize) -> usize {
        let line = self.line(at);
        line.chars().take_while(|c| c.is_whitespace()).count().min(line.chars().count().saturating_sub(1))
    }

    /// The byte offset at which a column begins.
    pub fn byte(&self, place: Place) -> usize {
        let line = self.line(place.line);
        line.char_indices().nth(place.col).map_or(line.len(), |(at, _)| at)
    }

    /// The column of a byte offset.
    pub fn column(&self, line: usize, byte: usize) -> usize {
        let line = self.line(line);
        line.char_indices().take_while(|(at, _)| *at < byte).count()
    }

    /// The end of the text, after its last character.
    pub fn end(&self) -> Place {
        Place::new(self.last(), self.width(self.last()))
    }

    /// Whether there is room for this many more bytes.
    pub fn has_room(&self, bytes: usize) -> bool {
        self.bytes.saturating_add(bytes) <= LIMIT
    }

    /// Replaces some lines with others. All changes go through this method.
    pub fn splice(&mut self, at: usize, removed: usize, new: impl IntoIterator<Item = String>) -> Vec<Rc<str>> {
        let at = at.min(self.lines.len());
        let end = at.saturating_add(removed).min(self.lines.len());
        let new: Lines = new.into_iter().map(Rc::from).collect();
        let count = new.len();
        self.touched = true;
        self.bytes += new.iter().map(|line| line.len() + 1).sum::<usize>();
        let old: Lines = self.lines.splice(at..end, new).collect();
        self.bytes = self.bytes.saturating_sub(old.iter().map(|line| line.len() + 1).sum());
        if !self.chosen.is_empty() {
            // Replaced lines stay selected.
            let kept = count.min(end - at);
            self.chosen.splice(at + kept..end, std::iter::repeat_n(false, count - kept));
        }
        self.marks.retain(|(_, mark)| !(at + count..end).contains(&mark.line));
        for (_, mark) in self.marks.iter_mut().filter(|(_, mark)| mark.line >= end) {
            mark.line = mark.line + count - (end - at);
        }
        if self.lines.is_empty() {
            self.lines.push(Rc::from(""));
            if !self.chosen.is_empty() || removed > 0 {
                self.chosen.clear();
            }
        }
        old
    }

    pub fn set_line(&mut self, at: usize, line: String) {
        if self.line(at) != line {
            self.splice(at, 1, [line]);
        }
    }

    /// The text between two positions, including line breaks.
    pub fn between(&self, from: Place, to: Place) -> String {
        let (first, last) = (self.byte(from), self.byte(to));
        if from.line >= to.line {
            return self.line(from.line).get(first..last).unwrap_or_default().to_owned();
        }
        let mut text = self.line(from.line)[first..].to_owned();
        for line in from.line + 1..to.line {
            text.push('\n');
            text.push_str(self.line(line));
        }
        text.push('\n');
        text.push_str(&self.line(to.line)[..last]);
        text
    }

    /// Removes the text between two positions.
    pub fn remove(&mut self, from: Place, to: Place) {
        let (from, to) = (from.min(to), to.max(from));
        let joined = format!("{}{}", &self.line(from.line)[..self.byte(from)], &self.line(to.line)[self.byte(to)..]);
        self.splice(from.line, to.line - from.line + 1, [joined]);
    }

    /// Inserts text, and returns the position after it.
    pub fn insert(&mut self, at: Place, text: &str) -> Place {
        if !self.has_room(text.len()) {
            return at;
        }
        let line = self.line(at.line);
        let (head, tail) = line.split_at(self.byte(at));
        let new: Vec<String> = format!("{head}{text}{tail}").split('\n').map(str::to_owned).collect();
        let breaks = new.len() - 1;
        let last = text.rsplit('\n').next().unwrap_or_default().chars().count();
        let col = if breaks == 0 { at.col.min(line.chars().count()) + last } else { last };
        self.splice(at.line, 1, new);
        Place::new(at.line + breaks, col)
    }

    pub fn mark(&mut self, name: char, place: Place) {
        self.marks.retain(|(other, _)| *other != name);
        self.marks.push((name, place));
    }

    pub fn marked(&self, name: char) -> Option<Place> {
        self.marks.iter().find(|(other, _)| *other == name).map(|(_, place)| *place)
    }

    /// Ends an undo step, if anything changed. `cursor` is the position at which it began.
    pub fn settle(&mut self, cursor: Place) {
        if !std::mem::take(&mut self.touched) || self.lines == self.settled {
            return;
        }
        self.past.push((std::mem::replace(&mut self.settled, self.lines.clone()), cursor));
        self.future.clear();
        self.saved = self.saved.filter(|saved| *saved >= 0).map(|saved| saved + 1);
        let mut remembered: usize = self.past.iter().map(|(lines, _)| lines.len()).sum();
        while remembered > REMEMBERED && self.past.len() > 1 {
            remembered -= self.past.remove(0).0.len();
        }
    }

    /// Undoes or redoes a step, and returns the position of the change.
    pub fn undo(&mut self, back: bool) -> Option<Place> {
        let (from, to) = match back {
            true => (&mut self.past, &mut self.future),
            false => (&mut self.future, &mut self.past),
        };
        let (lines, cursor) = from.pop()?;
        let same = lines.iter().zip(&self.lines).take_while(|(one, other)| one == other).count();
        let below = lines[same..].iter().rev().zip(self.lines[same..].iter().rev());
        let restored = lines.len() - same - below.take_while(|(one, other)| one == other).count();
        self.bytes = lines.iter().map(|line| line.len() + 1).sum();
        to.push((std::mem::replace(&mut self.lines, lines), cursor));
        self.settled.clone_from(&self.lines);
        self.touched = false;
        self.saved = self.saved.map(|saved| if back { saved - 1 } else { saved + 1 });
        let line = same.min(self.last());
        let is_near = (same..=same + restored + 1).contains(&(cursor.line + 1));
        Some(if is_near { cursor } else { Place::new(line, self.indent(line)) })
    }

    /// Marks the text as saved.
    pub fn saved(&mut self) {
        self.settle(Place::default());
        self.saved = Some(0);
    }

    /// Whether it differs from the saved text.
    pub fn is_changed(&self) -> bool {
        self.saved != Some(0) || self.touched && self.lines != self.settled
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn steps_are_taken_back_and_again() {
        let mut text = Text::of("one\ntwo\n");
        assert_eq!(text.insert(Place::new(0, 3), "\nand"), Place::new(1, 3));
        text.settle(Place::new(0, 3));
        text.remove(Place::new(0, 1), Place::new(2, 1));
        text.settle(Place::default());
        assert_eq!(text.content(), "owo\n");
        text.undo(true);
        assert_eq!((text.content().as_str(), text.is_changed()), ("one\nand\ntwo\n", true));
        text.undo(true);
        assert_eq!((text.content().as_str(), text.is_changed()), ("one\ntwo\n", false));
        text.undo(false);
        assert_eq!(text.content(), "one\nand\ntwo\n");
        assert_eq!(text.undo(false).zip(text.undo(false)), None);
    }

    #[test]
    fn marks_move_with_their_lines() {
        let mut text = Text::of("a\nb\nc\nd");
        text.mark('x', Place::new(2, 0));
        text.splice(0, 1, ["1".to_owned(), "2".to_owned()]);
        assert_eq!(text.marked('x'), Some(Place::new(3, 0)));
        text.splice(3, 1, []);
        assert_eq!(text.marked('x'), None);
    }
}
