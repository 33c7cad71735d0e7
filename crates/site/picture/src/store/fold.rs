//! Shortens the table of keys to the height of its place. Rows without a mark go first, and a row counts what is hidden.

use super::{Line, LineKind, Mark, Panel, PanelRow, Scene, Tone, UNSHORTENED};
use protocol::store::{KeysQuery, REGISTRY};
use std::borrow::Cow;

/// The most rows of each kind in a folded table, and the fewest marked ones.
const KEPT_MAX: usize = 16;
const MARKED_MIN: usize = 2;
/// More marked rows than this fit on no screen.
const MARKED_MAX: usize = 64;
/// The folders of Kubernetes that stay the longest, because a beginner knows what is in them.
const FAMILIAR: [&str; 8] =
    ["pods/", "minions/", "deployments/", "configmaps/", "services/", "secrets/", "roles/", "serviceaccounts/"];

/// How many rows stay.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Folding {
    /// All marked rows, and this many others.
    Unmarked(usize),
    /// Only this many marked rows, without the bounds of their range and the tables below them.
    Marked(usize),
    /// No keys, and this many rows of each table above them.
    Subjects(usize),
}

impl Scene {
    /// The ways to bring the marks into view in a place that scrolls, from the longest result to the shortest.
    pub fn foldings(&self) -> Vec<Folding> {
        if self.has_anchors() { self.foldings_of_keys(MARKED_MIN) } else { Vec::new() }
    }

    /// The same for a place in which everything has to fit.
    pub fn foldings_to_fit(&self) -> Vec<Folding> {
        let length = |panel: &Panel| if let Panel::Table { rows, .. } = panel { rows.len() } else { 1 };
        let longest = self.subjects.iter().map(length).max().unwrap_or(0).min(KEPT_MAX);

        let mut foldings = self.foldings_of_keys(1);
        foldings.extend((1..=longest).rev().map(Folding::Subjects));
        foldings
    }

    fn foldings_of_keys(&self, fewest_marked: usize) -> Vec<Folding> {
        let marked = by_importance(&self.lines, true).len().min(KEPT_MAX);
        let unmarked = by_importance(&self.lines, false).len().min(KEPT_MAX);

        let mut foldings = Vec::new();
        if !self.is_crowded() {
            foldings.extend((0..=unmarked).rev().map(Folding::Unmarked));
        }
        foldings.extend((fewest_marked.min(marked)..=marked).rev().map(Folding::Marked));
        foldings
    }

    pub(super) fn has_anchors(&self) -> bool {
        self.lines.iter().any(is_anchor)
    }

    /// Whether it has more marked rows than any place can show.
    fn is_crowded(&self) -> bool {
        self.lines.iter().filter(|line| is_marked(line)).count() > MARKED_MAX
    }

    /// The scene to paint for a folding, or for none. Rows that cannot fit anyway are left out, even before the page has
    /// measured its place, so that painting costs no more for a command that touches thousands of keys.
    pub fn to_paint(&self, folding: Option<Folding>, query: &KeysQuery) -> Cow<'_, Self> {
        match folding {
            None | Some(Folding::Unmarked(_)) if self.is_crowded() => {
                Cow::Owned(self.folded(Folding::Marked(KEPT_MAX), query))
            }
            Some(folding) => Cow::Owned(self.folded(folding, query)),
            None => Cow::Borrowed(self),
        }
    }

    /// The scene with fewer rows. What you have opened or searched for in the `query` stays.
    pub fn folded(&self, folding: Folding, query: &KeysQuery) -> Self {
        let mut scene = self.clone();
        if query.more_keys > UNSHORTENED || !query.prefixes.is_empty() {
            return scene;
        }

        match folding {
            Folding::Unmarked(count) => scene.lines = fold(&self.lines, usize::MAX, Some(count), query),
            Folding::Marked(count) => {
                scene.lines = fold(&self.lines, count, None, query);
                scene.others.clear();
            }
            Folding::Subjects(count) => {
                scene.lines.clear();
                scene.others.clear();
                scene.subjects.iter_mut().for_each(|panel| fold_panel(panel, count));
            }
        }
        scene
    }
}

/// Keeps so many rows with marks and without. With `None`, the bounds go too, and the last row counts all other keys.
fn fold(all: &[Line], marked_count: usize, unmarked_count: Option<usize>, query: &KeysQuery) -> Vec<Line> {
    let kept = choose(all, marked_count, unmarked_count, query);
    let folders: Vec<&Line> =
        all.iter().zip(&kept).filter(|(line, is_kept)| **is_kept && is_open(line)).map(|(line, _)| line).collect();

    let mut lines = Vec::new();
    let (mut marked, mut unmarked) = (Vec::new(), Vec::new());
    let last_marked = all.iter().rposition(is_marked);
    for (index, (line, is_kept)) in all.iter().zip(kept).enumerate() {
        // Within a folder, a single row counts for all gaps. It comes before the last key of a range.
        let is_end = is_kept && Some(index) == last_marked;
        let is_outside = line.depth == 0;
        if is_end || is_outside && (is_kept || !is_marked(line)) || matches!(line.kind, LineKind::Bound(_)) {
            lines.extend(summary(&std::mem::take(&mut marked), &folders));
        }
        if is_outside && (is_kept || is_marked(line)) && unmarked_count.is_some() {
            lines.extend(summary(&std::mem::take(&mut unmarked), &folders));
        }

        if is_kept {
            lines.push(Line { depth: depth_among(&folders, &[line]), ..line.clone() });
        } else if key_count(line) > 0 {
            if is_marked(line) { &mut marked } else { &mut unmarked }.push(line);
        }
    }

    lines.extend(summary(&marked, &folders));
    // Here, even a single key may be out of its order.
    if unmarked_count.is_none() && !unmarked.is_empty() {
        lines.push(omission(&unmarked, &folders));
    } else {
        lines.extend(summary(&unmarked, &folders));
    }
    lines
}

/// Keeps so many rows of a table, those with marks first.
fn fold_panel(panel: &mut Panel, count: usize) {
    let Panel::Table { rows, .. } = panel else { return };
    let hidden = rows.len().saturating_sub(count);
    if hidden < 2 {
        return;
    }

    for _ in 0..hidden {
        let spare = rows.iter().rposition(|row| row.mark.is_none()).unwrap_or(rows.len() - 1);
        rows.remove(spare);
    }
    rows.push(PanelRow::new([format!("{hidden} more rows")], None));
}

/// The number of these folders that are around all of the lines.
fn depth_among(folders: &[&Line], lines: &[&Line]) -> u8 {
    folders.iter().filter(|folder| lines.iter().all(|line| is_inside(line, folder))).count() as u8
}

fn is_inside(line: &Line, folder: &Line) -> bool {
    line.depth > folder.depth && line.key.starts_with(&folder.key)
}

fn is_open(line: &Line) -> bool {
    matches!(line.kind, LineKind::Folder { is_open: true, .. })
}

fn is_marked(line: &Line) -> bool {
    !line.marks.is_empty()
}

/// Whether a line is one of those that have to be in view.
fn is_anchor(line: &Line) -> bool {
    is_marked(line) || matches!(line.kind, LineKind::Bound(_))
}

/// The keys that a line stands for. Those of an open folder have lines of their own.
fn key_count(line: &Line) -> u64 {
    match line.kind {
        LineKind::Key(_) | LineKind::Absent { .. } => 1,
        LineKind::Folder { keys, is_open: false } | LineKind::Omitted { keys } => keys,
        LineKind::Folder { is_open: true, .. } | LineKind::Bound(_) | LineKind::Vacancy(_) => 0,
    }
}

/// The indexes of the keys and closed folders with marks or without, the most important first.
fn by_importance(lines: &[Line], has_marks: bool) -> Vec<usize> {
    let anchors: Vec<usize> = (0..lines.len()).filter(|index| is_anchor(&lines[*index])).collect();
    let is_wanted = |line: &Line| {
        key_count(line) > 0 && is_marked(line) == has_marks && !matches!(line.kind, LineKind::Omitted { .. })
    };
    let mut indexes: Vec<usize> = (0..lines.len()).filter(|index| is_wanted(&lines[*index])).collect();

    let last = indexes.last().copied();
    indexes.sort_by_cached_key(|index| {
        let line = &lines[*index];
        let strangeness = match line.key.strip_prefix(REGISTRY) {
            Some(folder) if line.depth == 1 => {
                1 + FAMILIAR.iter().take_while(|name| !folder.starts_with(name.as_bytes())).count()
            }
            _ => 0,
        };
        let distance = anchors.iter().map(|anchor| anchor.abs_diff(*index)).min();
        // Of a long range, you see where it begins and where it ends.
        (line.tone == Tone::Plain, strangeness, distance, Some(*index) != last)
    });
    indexes
}

/// Says for each line whether it stays.
fn choose(lines: &[Line], marked: usize, unmarked: Option<usize>, query: &KeysQuery) -> Vec<bool> {
    let is_fixed = |line: &Line| match line.kind {
        LineKind::Bound(_) => unmarked.is_some(),
        LineKind::Vacancy(_) => true,
        _ => {
            query.key.as_ref() == Some(&line.key)
                || query.folders.iter().any(|(folder, _)| line.key.starts_with(folder))
        }
    };
    let mut kept: Vec<bool> = lines.iter().map(is_fixed).collect();

    // What you unfold neither takes a row from the others, nor leaves them its own.
    let is_unfolded = |line: &Line| {
        query.folders.iter().any(|(folder, _)| line.key.len() > folder.len() && line.key.starts_with(folder))
    };
    let opened = lines.iter().filter(|line| is_open(line) && is_fixed(line) && !is_unfolded(line)).count();
    for (has_marks, count) in [(true, marked), (false, unmarked.unwrap_or(0).saturating_sub(opened))] {
        for index in by_importance(lines, has_marks).into_iter().filter(|at| !is_unfolded(&lines[*at])).take(count) {
            kept[index] = true;
        }
    }

    // A folder that only leads to another one needs no row: that one then shows the whole prefix.
    for (index, folder) in lines.iter().enumerate().filter(|(_, line)| is_open(line)) {
        let is_child = |line: &Line| key_count(line) > 0 && line.depth == folder.depth + 1 && is_inside(line, folder);
        let has_child = lines.iter().zip(&kept).any(|(line, is_kept)| *is_kept && is_child(line));
        kept[index] |= has_child || is_marked(folder);
    }
    kept
}

/// The line that takes the place of hidden ones, among the open folders that stay.
fn summary(hidden: &[&Line], folders: &[&Line]) -> Option<Line> {
    match hidden {
        [] => None,
        [only] if only.depth == 0 => Some((*only).clone()),
        _ => Some(omission(hidden, folders)),
    }
}

/// The line that counts the keys of at least one hidden line.
fn omission(hidden: &[&Line], folders: &[&Line]) -> Line {
    let first = hidden[0];
    let keys = hidden.iter().copied().map(key_count).sum();
    let mut line = Line::new(&first.key, depth_among(folders, hidden), LineKind::Omitted { keys });
    line.is_watched = hidden.iter().all(|line| line.is_watched);

    if is_marked(first) {
        // Marks with numbers, such as those of a sorted read, only agree in what was done.
        let is_whole = |other: &Line| {
            key_count(other) == 1 || other.tone == Tone::Delete && matches!(other.kind, LineKind::Omitted { .. })
        };
        let is_uniform = hidden.iter().all(|other| other.marks == first.marks && is_whole(other));
        line.tone = if hidden.iter().all(|other| other.tone == first.tone) { first.tone } else { Tone::Plain };
        let text = if line.tone == Tone::Read { "in the range" } else { "with marks" };
        line.marks = if is_uniform { first.marks.clone() } else { vec![Mark::new(line.tone, text)] };
    }
    line
}
