//! The parts of an output line: the cells of a table, and the name under a double click.

use super::line::in_word;
use std::ops::Range;

/// A line with more cells is not a table that anybody reads, and each cell costs the page an element.
const CELLS_MAX: usize = 24;

/// Splits the row of a table into cells, each with its padding; `None` for other lines. The cells of a column are equally
/// wide, so all rows that wrap between cells do so at the same column.
pub fn cells(line: &str) -> Option<Vec<&str>> {
    let bytes = line.as_bytes();
    let indent = line.len() - line.trim_start().len();
    let border = bytes.first().filter(|first| matches!(first, b'|' | b'+') && bytes.last() == Some(first));
    let begins_cell = |at: &usize| match border {
        Some(border) => bytes[*at] == *border && at + 1 < bytes.len(),
        None => bytes[*at] != b' ' && bytes[..*at].ends_with(b"  "),
    };

    let mut cells = Vec::new();
    let mut start = 0;
    for end in (indent + 1..bytes.len()).filter(begins_cell).chain([bytes.len()]) {
        cells.push(&line[start..end]);
        start = end;
    }

    // The width of a tab depends on where its line begins.
    ((2..=CELLS_MAX).contains(&cells.len()) && !line.contains('\t')).then_some(cells)
}

/// The last column of the table that is being printed. It has no padding, so a long heading would wrap without its values.
#[derive(Clone, Copy, Debug, Default)]
pub struct LastColumn {
    start: usize,
    heading_width: usize,
}

impl LastColumn {
    /// The width in characters that the last of the next row's [`cells`] needs, if its text is narrower.
    pub fn min_width(&mut self, cells: &[&str]) -> Option<usize> {
        // Two cells are a key and its value.
        let (last, others) = cells.split_last().filter(|_| cells.len() > 2)?;
        let start = others.iter().map(|cell| cell.chars().count()).sum();
        let width = last.chars().count();

        if start != self.start {
            *self = Self { start, heading_width: width };
        }
        (width < self.heading_width).then_some(self.heading_width)
    }
}

/// The name, path, address or image that contains the byte `at`, without the punctuation of a sentence after it.
pub fn name_at(text: &str, at: usize) -> Option<Range<usize>> {
    let in_name = |character: char| in_word(character) || "-_./:@~+%".contains(character);
    let (before, after) = text.split_at_checked(at)?;

    let start = before.trim_end_matches(in_name).len();
    let end = text.len() - after.trim_start_matches(in_name).len();
    let end = text[..end].trim_end_matches(['.', ':']).len();
    (at < end).then_some(start..end)
}
