//! What etcd stores, as one list: inside etcd, or else alone. It has the most important rows, and counts the rest.
//!
//! A row only says what is stored, so it stands still while etcd does. What really runs is on the nodes.

mod draw;
mod gather;
mod memory;
mod record;

pub use gather::{Scope, gather};
pub use memory::{Memory, Tint, Tints};
pub use record::{Rank, Record, Row};

use crate::front::Notice;
use crate::labels::{STRONG, wrap};
use crate::layout::Rect;
use protocol::Part;
use protocol::objects::Health;

/// The width that a list needs, and the one at which its usual rows say everything.
pub const WIDTH_MIN: f32 = 300.0;
pub const WIDTH: f32 = 356.0;
/// The space between the frame of a list and its rows.
pub const RIM: f32 = 3.0;
/// The most rows of an unfolded list.
pub const ROWS_MAX: usize = 80;

/// The place of the list in a layout.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Place {
    /// The line of its title, which ends with the button for the rest.
    pub head: Rect,
    /// The place of the first row.
    pub first: Rect,
    pub rows: usize,
    /// Whether it has a frame and a title of its own, because it is not drawn inside etcd.
    pub is_alone: bool,
}

impl Place {
    /// The height of a list whose title and rows are each `pitch` high.
    pub fn height(rows: usize, pitch: f32) -> f32 {
        pitch * (rows + 1) as f32 + RIM
    }

    /// The list in a frame, whose top has the title in what the rows leave.
    pub fn within(frame: Rect, rows: usize, pitch: f32) -> Self {
        let head = Rect { h: frame.h - RIM - pitch * rows as f32, ..frame };
        Self { head, first: Rect::new(frame.x + RIM, head.bottom(), frame.w - 2.0 * RIM, pitch), rows, is_alone: false }
    }

    /// A list that stands alone, from the top of an area.
    pub fn alone(area: Rect, rows: usize, pitch: f32) -> Self {
        Self { is_alone: true, ..Self::within(Rect { h: Self::height(rows, pitch), ..area }, rows, pitch) }
    }

    /// The end of the title's line, which is kept for the button.
    pub fn button(self) -> Rect {
        let w = if self.head.w < 200.0 { 46.0 } else { 76.0 };
        Rect { x: self.head.right() - w, w: w - 4.0, ..self.head }
    }

    fn row(self, index: usize) -> Rect {
        Rect { y: self.first.y + self.first.h * index as f32, ..self.first }
    }
}

/// A row with its place.
#[derive(Clone, Debug, PartialEq)]
pub struct Laid {
    pub row: Row,
    pub rect: Rect,
    /// Whether its object is also drawn where it works: a pod on its node, or a Service in front of the nodes.
    pub is_twin: bool,
}

/// The rows that have room.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct List {
    place: Option<Place>,
    pub rows: Vec<Laid>,
    /// The number of objects and keys without a row.
    pub hidden: usize,
    /// Whether a record lacks any of its rows.
    is_abridged: bool,
    pub is_unfolded: bool,
    /// Whether no member of etcd runs, so that these are the last known records.
    pub is_frozen: bool,
    /// The number of your stored pods, which a list without rows names.
    pub pods: usize,
    /// The first trouble for which there is no room.
    pub unsaid: Option<Notice>,
}

/// Which of a record's rows something is. The more important ones come first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Line {
    Head,
    /// By its distance from the last, so that the new ReplicaSet of a rollout goes before the old one.
    Inner(usize),
    Trouble(usize),
    /// The facts of the head, which are too long to stand beside its name.
    Spill,
    Note(usize),
}

/// The rows below a record that tell its trouble; none if its head has room for that.
fn trouble_lines(record: &Record, width: f32) -> Vec<String> {
    if record.head.wordings.first() == Some(&record.trouble) && record.head.has_room_for(&record.trouble, width) {
        return Vec::new();
    }
    wrap_trouble(record, width, 2)
}

fn wrap_trouble(record: &Record, width: f32, rows: usize) -> Vec<String> {
    wrap(&record.trouble, STRONG, width - draw::NOTE_MARGINS, rows)
}

/// All rows that records could have at a width, each with its rank and the index of its record.
fn lines(records: &[Record], width: f32) -> Vec<(Rank, Line, usize)> {
    let mut all = Vec::new();
    for (index, record) in records.iter().enumerate() {
        all.push((record.rank, Line::Head, index));
        for (back, (rank, _)) in record.inner.iter().rev().enumerate() {
            all.push((record.rank.max(*rank), Line::Inner(back), index));
        }
        // The head of an owner has the gist.
        let least = if record.own_words.is_some() { Rank::Minor } else { Rank::Cause };
        for number in 0..trouble_lines(record, width).len() {
            all.push((record.rank.max(least), Line::Trouble(number), index));
        }
        if record.head.wordings.last().is_some_and(|words| !record.head.has_room_for(words, width)) {
            all.push((Rank::Detail, Line::Spill, index));
        }
        all.extend((0..record.notes.len()).map(|number| (Rank::Detail, Line::Note(number), index)));
    }
    all
}

/// The number of rows in which records say everything, in a list of this width. `unlisted` objects have no record.
pub fn rows_for(records: &[Record], unlisted: usize, width: f32) -> usize {
    (lines(records, width - 2.0 * RIM).len() + usize::from(unlisted > 0)).min(ROWS_MAX)
}

impl List {
    /// The most important rows, in the order of the records. `unlisted` objects have no record, and are only counted.
    /// `is_twin` says whether a part is also drawn elsewhere.
    pub fn new(
        records: &[Record],
        unlisted: usize,
        is_unfolded: bool,
        place: Option<Place>,
        is_twin: &dyn Fn(&Part) -> bool,
    ) -> Self {
        let Some(place) = place else { return Self::default() };
        let mut chosen = lines(records, place.first.w);
        let is_abridged = chosen.len() > place.rows || unlisted > 0;
        let mut list = Self { place: Some(place), is_abridged, is_unfolded, hidden: unlisted, ..Self::default() };

        // The button of an unfolded list has no number, so its last row counts the rest.
        let has_counting_row = is_unfolded && is_abridged;
        // Among equals, every record gets its first row before any gets a second.
        chosen.sort_by_key(|(rank, line, index)| (*rank, *line != Line::Head, *index, *line));
        chosen.truncate(place.rows.saturating_sub(has_counting_row.into()));

        for (index, record) in records.iter().enumerate() {
            let has = |line: Line| chosen.iter().any(|(_, own, of)| (*own, *of) == (line, index));
            let trouble = trouble_lines(record, place.first.w);
            let trouble_rows = (0..trouble.len()).filter(|number| has(Line::Trouble(*number))).count();
            let is_whole = has(Line::Head) && trouble_rows == trouble.len();
            // With fewer rows than it needs, it has to end in an ellipsis.
            let trouble = wrap_trouble(record, place.first.w, trouble_rows);
            let rows = if has(Line::Head) { shown_rows(record, trouble, &has) } else { Vec::new() };

            let is_gist = |head: &Row| {
                let fitting = head.wordings.iter().find(|words| head.has_room_for(words, place.first.w));
                fitting.and_then(|words| words.rsplit(" · ").next()).is_some_and(|end| record.trouble.starts_with(end))
            };
            let is_said = is_whole || rows.first().is_some_and(is_gist);
            if !is_said && !record.trouble.is_empty() && list.unsaid.is_none() {
                let words = format!("{}: {}", record.head.name, record.trouble);
                list.unsaid = Some(Notice { words, health: record.head.health });
            }
            list.hidden += usize::from(rows.is_empty());

            for row in rows {
                let is_twin = row.part().is_some_and(is_twin);
                list.rows.push(Laid { row, rect: place.row(list.rows.len()), is_twin });
            }
        }

        if has_counting_row && list.hidden > 0 {
            let row = Row::note(format!("and {} more", list.hidden), Health::Plain);
            list.rows.push(Laid { row, rect: place.row(list.rows.len()), is_twin: false });
        }
        list
    }

    /// Whether a row has these very words.
    pub fn says(&self, words: &str) -> bool {
        self.rows.iter().any(|laid| laid.row.control.is_none() && laid.row.wordings.concat() == words)
    }

    /// The outline of a list that stands alone, which ends with its last row.
    pub fn frame(&self) -> Option<Rect> {
        let place = self.place.filter(|place| place.is_alone)?;
        Some(Rect { h: place.row(self.rows.len().max(1)).y + RIM - place.head.y, ..place.head })
    }
}

/// The rows of a record that it `has` room for, from the top.
fn shown_rows(record: &Record, trouble: Vec<String>, has: &dyn Fn(Line) -> bool) -> Vec<Row> {
    let mut inner: Vec<Row> = Vec::new();
    for (index, (_, row)) in record.inner.iter().enumerate() {
        if has(Line::Inner(record.inner.len() - 1 - index)) {
            inner.push(row.clone());
        }
    }

    // Every pod has one mark: in the row of its ReplicaSet, or else in that of the owner.
    let mut rows = vec![record.head.clone()];
    let has_marks = |row: &&Row| row.tint.is_some() || !row.marks.is_empty();
    let groups = record.inner.iter().map(|(_, row)| row).filter(has_marks);
    if let Some(own) = record.own_words.as_ref().filter(|_| groups.count() == inner.iter().filter(has_marks).count()) {
        (rows[0].wordings, rows[0].marks) = (own.clone(), Vec::new());
        if record.trouble.is_empty() {
            rows[0].health = Health::Plain;
        }
    }
    if has(Line::Spill) {
        let words = rows[0].wordings.drain(..).next_back();
        rows.extend(words.map(|words| Row::note(words, Health::Plain)));
    }

    rows.append(&mut inner);
    for (number, words) in trouble.into_iter().enumerate() {
        if has(Line::Trouble(number)) {
            rows.push(Row::note(words, record.head.health));
        }
    }
    for (number, words) in record.notes.iter().enumerate() {
        if has(Line::Note(number)) {
            rows.push(Row::note(words.clone(), Health::Plain));
        }
    }
    rows
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_trouble_that_loses_a_row_ends_in_an_ellipsis() {
        let record = Record {
            rank: Rank::Cause,
            head: Row::note("web".into(), Health::Bad),
            own_words: None,
            inner: Vec::new(),
            trouble: "The rollout is stuck: pods of revision 2 are failing".into(),
            notes: Vec::new(),
            intent: String::new(),
        };
        let last_row = |rows| {
            let place = Place::within(Rect::new(0.0, 0.0, 300.0, 120.0), rows, 24.0);
            let list = List::new(std::slice::from_ref(&record), 0, false, Some(place), &|_| false);
            list.rows.last().unwrap().row.wordings.concat()
        };

        assert!(last_row(2).ends_with('…'), "{}", last_row(2));
        assert!(last_row(3).ends_with("failing"), "{}", last_row(3));
    }
}
