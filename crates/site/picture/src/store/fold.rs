//! Shortens the table of keys to the height of its place. Rows without a mark go first, and a row counts what is hidden.

use super::{Line, LineKind, Mark, Scene, Tone};
use protocol::store::{KeysQuery, REGISTRY};

/// The most rows of each kind in a folded table, and the fewest marked ones.
const KEPT_MAX: usize = 16;
const MARKED_MIN: usize = 2;
/// The folders of Kubernetes that stay the longest, because a beginner knows what is in them.
const FAMILIAR: [&str; 8] =
    ["pods/", "minions/", "deployments/", "configmaps/", "services/", "secrets/", "roles/", "serviceaccounts/"];

/// How many rows stay.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Folding {
    /// All marked rows, and this many others.
    Unmarked(usize),
    /// Only this many marked rows.
    Marked(usize),
}

impl Scene {
    /// The ways to fold the table, from the longest result to the shortest.
    pub fn foldings(&self) -> Vec<Folding> {
        if !self.lines.iter().any(is_anchor) {
            return Vec::new();
        }

        let marked = by_importance(&self.lines, true).len().min(KEPT_MAX);
        let unmarked = by_importance(&self.lines, false).len().min(KEPT_MAX);
        (0..=unmarked).rev().map(Folding::Unmarked).chain((MARKED_MIN..marked).rev().map(Folding::Marked)).collect()
    }

    /// The scene with fewer rows. What you have opened or searched for in the `query` stays.
    pub fn folded(&self, folding: Folding, query: &KeysQuery) -> Self {
        if query.more_keys > 0 || !query.prefix.is_empty() {
            return self.clone();
        }

        let mut lines = Vec::new();
        let mut hidden: [Vec<&Line>; 2] = Default::default();
        for (line, is_kept) in self.lines.iter().zip(choose(&self.lines, folding, query)) {
            let [unmarked, marked] = &mut hidden;
            // Within a folder, a single row at its end counts for all gaps.
            let is_outside = line.depth == 0;
            if is_outside && (is_kept || !is_marked(line)) || matches!(line.kind, LineKind::Bound(_)) {
                lines.extend(summary(&std::mem::take(marked)));
            }
            if is_outside && (is_kept || is_marked(line)) {
                lines.extend(summary(&std::mem::take(unmarked)));
            }

            if is_kept {
                lines.push(line.clone());
            } else if key_count(line) > 0 {
                hidden[usize::from(is_marked(line))].push(line);
            }
        }
        lines.extend(hidden.iter().rev().filter_map(|run| summary(run)));
        Self { lines, ..self.clone() }
    }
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
fn choose(lines: &[Line], folding: Folding, query: &KeysQuery) -> Vec<bool> {
    let is_fixed = |line: &Line| {
        matches!(line.kind, LineKind::Bound(_) | LineKind::Vacancy(_))
            || query.key.as_ref() == Some(&line.key)
            || query.folders.iter().any(|(folder, _)| line.key.starts_with(folder))
    };
    let mut kept: Vec<bool> = lines.iter().map(is_fixed).collect();

    let (marked, unmarked) = match folding {
        Folding::Unmarked(count) => (usize::MAX, count),
        Folding::Marked(count) => (count, 0),
    };
    for (has_marks, count) in [(true, marked), (false, unmarked)] {
        for index in by_importance(lines, has_marks).into_iter().take(count) {
            kept[index] = true;
        }
    }

    for (index, line) in lines.iter().enumerate() {
        if matches!(line.kind, LineKind::Folder { is_open: true, .. }) {
            let mut inside = (index + 1..lines.len()).take_while(|other| lines[*other].key.starts_with(&line.key));
            let is_needed = is_marked(line) || inside.any(|other| kept[other]);
            kept[index] |= is_needed;
        }
    }
    kept
}

/// The line that takes the place of hidden ones.
fn summary(hidden: &[&Line]) -> Option<Line> {
    let first = *hidden.first()?;
    if hidden.len() == 1 && first.depth == 0 {
        return Some(first.clone());
    }

    let keys = hidden.iter().copied().map(key_count).sum();
    let depth = u8::from(hidden.iter().all(|line| line.depth > 0));
    let mut line = Line::new(&first.key, depth, LineKind::Omitted { keys });
    line.is_watched = hidden.iter().all(|line| line.is_watched);

    if is_marked(first) {
        // Marks with numbers, such as those of a sorted read, only agree in what was done.
        let is_uniform = hidden.iter().all(|other| other.marks == first.marks && key_count(other) == 1);
        line.tone = if hidden.iter().all(|other| other.tone == first.tone) { first.tone } else { Tone::Plain };
        let text = if line.tone == Tone::Read { "in the range" } else { "with marks" };
        line.marks = if is_uniform { first.marks.clone() } else { vec![Mark::new(line.tone, text)] };
    }
    Some(line)
}
