//! The two columns of `diff -y` (diffutils: side.c).

use super::edits::Change;

const TAB: usize = 8;
/// The minimum distance between the columns.
const GUTTER: usize = 3;

/// Prints both files next to each other; without the common lines if `changed_only` is set.
pub fn side_by_side(changes: &[Change], left: &[String], right: &[String], width: usize, changed_only: bool) -> String {
    let middle = width / 2 + (TAB + GUTTER) / 2 + (width & 1);
    let second = middle - middle % TAB;
    let half = if second <= GUTTER || width <= second { 0 } else { (second - GUTTER).min(width - second) };
    let page = Page { half, second: if half == 0 { width } else { second } };
    let mut out = String::new();
    let (mut i, mut j) = (0, 0);
    let ends = changes
        .iter()
        .map(|change| (change.left, change.right))
        .chain([((left.len(), left.len()), (right.len(), right.len()))]);
    for (gone, come) in ends {
        while i < gone.0 && j < come.0 {
            if !changed_only {
                page.row(Some(&left[i]), ' ', Some(&right[j]), &mut out);
            }
            (i, j) = (i + 1, j + 1);
        }
        while i < gone.1 && j < come.1 {
            page.row(Some(&left[i]), '|', Some(&right[j]), &mut out);
            (i, j) = (i + 1, j + 1);
        }
        while i < gone.1 {
            page.row(Some(&left[i]), '<', None, &mut out);
            i += 1;
        }
        while j < come.1 {
            page.row(None, '>', Some(&right[j]), &mut out);
            j += 1;
        }
    }
    out
}

struct Page {
    /// The width of a column.
    half: usize,
    /// Where the right column begins.
    second: usize,
}

impl Page {
    fn row(&self, left: Option<&String>, mark: char, right: Option<&String>, out: &mut String) {
        let cut = |text: &String| text.chars().take(self.half).collect::<String>();
        let mut column = 0;
        if let Some(text) = left.map(cut) {
            column = text.chars().count();
            out.push_str(&text);
        }
        if mark != ' ' {
            let place = (self.half + self.second - 1) / 2;
            advance(column, place, out);
            out.push(mark);
            column = place + 1;
        }
        if let Some(text) = right.map(cut).filter(|text| !text.is_empty()) {
            advance(column, self.second, out);
            out.push_str(&text);
        }
        out.push('\n');
    }
}

/// Moves to a column with as many tabs as possible.
fn advance(mut from: usize, to: usize, out: &mut String) {
    while from - from % TAB + TAB <= to {
        from += TAB - from % TAB;
        out.push('\t');
    }
    out.push_str(&" ".repeat(to.saturating_sub(from)));
}
