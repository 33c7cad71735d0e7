//! The table of keys: places the marks, the keys that are gone, the watchers and the bounds of a range among its rows.

use super::account::{Account, KeyMark};
use super::words::{self, code, short_span};
use super::{Cell, Mark, Tone, leases};
use protocol::store::{Client, KeysView, REGISTRY, Row, RowContent, Span, Version, Watcher};

/// The most versions in a row.
const VERSIONS_MAX: usize = 8;

/// A line of the table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    /// The whole key, or where the line is in the order of the keys.
    pub key: Vec<u8>,
    /// The number of folders around it.
    pub depth: u8,
    pub kind: LineKind,
    /// Those of the last command come first.
    pub marks: Vec<Mark>,
    /// What the last command did to it.
    pub tone: Tone,
    pub is_watched: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LineKind {
    Key(KeyLine),
    /// A key that was deleted, with its last value, or one that a request has not found.
    Absent {
        value: Option<String>,
        versions: Vec<VersionChip>,
    },
    Folder {
        keys: u64,
        is_open: bool,
    },
    Omitted {
        keys: u64,
    },
    /// The start or the end of a range.
    Bound(String),
    /// Says that there are no keys here.
    Vacancy(&'static str),
}

/// A key that exists.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeyLine {
    pub value: String,
    /// The value that the last command has replaced.
    pub replaced: Option<String>,
    pub revision: i64,
    /// The time that its lease has left.
    pub lease: Option<Cell>,
    /// Oldest first; empty unless the history matters.
    pub versions: Vec<VersionChip>,
}

/// A version in the row of its key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VersionChip {
    pub revision: i64,
    /// `None` for a deletion.
    pub value: Option<String>,
    pub state: VersionState,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VersionState {
    Kept,
    Read,
    Dropped,
}

impl Line {
    pub(super) fn new(key: &[u8], depth: u8, kind: LineKind) -> Self {
        Self { key: key.to_vec(), depth, kind, marks: Vec::new(), tone: Tone::Plain, is_watched: false }
    }

    fn add(&mut self, mark: Mark) {
        if !self.marks.contains(&mark) {
            self.marks.push(mark);
        }
    }

    /// Whether it shows a key of the span, or may stand for one.
    fn is_in(&self, span: &Span) -> bool {
        match self.kind {
            LineKind::Folder { is_open: false, .. } => span.overlaps(&Span::Prefix(self.key.clone())),
            LineKind::Bound(_) | LineKind::Vacancy(_) => false,
            _ => span.contains(&self.key),
        }
    }
}

pub(super) fn lines(view: &KeysView, now: u64, account: &Account) -> Vec<Line> {
    let mut lines: Vec<Line> = view.rows.iter().map(|row| line(view, now, account, row)).collect();
    if !view.running {
        return lines;
    }

    place_marks(&mut lines, account);
    for line in &mut lines {
        let is_claimed = account.claimed_key.as_ref() == Some(&line.key);
        line.tone = line.marks.first().map(|mark| mark.tone).or(is_claimed.then_some(account.tone)).unwrap_or_default();
    }

    if view.earlier.is_none() {
        place_queues(&mut lines, view);
        for watcher in view.watchers.iter().filter(|watcher| is_worth_showing(view, watcher)) {
            if account.includes(watcher.span.start()) || lines.iter().any(|line| line.is_in(&watcher.span)) {
                place_watcher(&mut lines, watcher);
            }
        }
    }
    if let Some(span) = &account.bounds {
        place_bounds(&mut lines, span, account.tone);
    }

    if lines.is_empty() && account.subjects.is_empty() && !account.leads_with_leases {
        lines.push(Line::new(&[], 0, LineKind::Vacancy("no keys")));
    }
    lines
}

fn line(view: &KeysView, now: u64, account: &Account, row: &Row) -> Line {
    let kind = match &row.content {
        RowContent::Key { value, revision, lease, older } => {
            let current = Version { key: row.key.clone(), revision: *revision, value: Some(value.clone()) };
            let mut versions = chips(account, &row.key, older.iter().chain([&current]));
            if versions.len() == 1 {
                versions.clear();
            }

            let lease = view.leases.iter().find(|other| other.id == *lease && view.earlier.is_none());
            let lease = lease.map(|lease| leases::time_left(lease, now));
            LineKind::Key(KeyLine { value: value.clone(), replaced: None, revision: *revision, lease, versions })
        }
        RowContent::Folder { keys, is_open } => LineKind::Folder { keys: *keys, is_open: *is_open },
        RowContent::Omitted { keys } => LineKind::Omitted { keys: *keys },
    };
    Line::new(&row.key, row.depth, kind)
}

fn chips<'a>(account: &'a Account, key: &[u8], kept: impl Iterator<Item = &'a Version>) -> Vec<VersionChip> {
    let dropped = account.dropped_versions.iter().map(|version| (version, VersionState::Dropped));
    let read = account.read_versions.iter().map(|version| (version, VersionState::Read));
    let all = dropped.chain(read).chain(kept.map(|version| (version, VersionState::Kept)));

    let mut chips: Vec<VersionChip> = Vec::new();
    for (version, state) in all.filter(|(version, _)| account.shows_versions && version.key == key) {
        if let Err(place) = chips.binary_search_by_key(&version.revision, |chip| chip.revision) {
            chips.insert(place, VersionChip { revision: version.revision, value: version.value.clone(), state });
        }
    }

    // Of a long history, the ends and what was read matter most.
    while chips.len() > VERSIONS_MAX {
        let spare = chips[1..chips.len() - 1].iter().position(|chip| chip.state != VersionState::Read);
        chips.remove(1 + spare.unwrap_or(0));
    }
    chips
}

/// The index at which a key belongs.
fn place_of(lines: &[Line], key: &[u8]) -> usize {
    lines.partition_point(|line| line.key.as_slice() < key)
}

/// The depth of a line for this key: that of the open folders around it.
fn depth_of(lines: &[Line], key: &[u8]) -> u8 {
    let is_around = |line: &&Line| matches!(line.kind, LineKind::Folder { .. }) && key.starts_with(&line.key);
    lines.iter().filter(is_around).map(|line| line.depth + 1).max().unwrap_or(0)
}

/// The line of a key.
fn own_line(lines: &[Line], key: &[u8]) -> Option<usize> {
    lines.iter().position(|line| line.key == key && matches!(line.kind, LineKind::Key(_) | LineKind::Absent { .. }))
}

/// The closed folder or the omission that can hide a key.
fn hiding_line(lines: &[Line], key: &[u8]) -> Option<usize> {
    let before =
        lines.iter().rposition(|line| line.key.as_slice() <= key && !matches!(line.kind, LineKind::Absent { .. }))?;
    match lines[before].kind {
        LineKind::Folder { is_open: false, .. } if key.starts_with(&lines[before].key) => Some(before),
        LineKind::Omitted { .. } => Some(before),
        _ => None,
    }
}

fn place_marks(lines: &mut Vec<Line>, account: &Account) {
    let mut hidden: Vec<(Vec<u8>, &KeyMark)> = Vec::new();

    for mark in &account.marks {
        // A key that a request has named is never omitted, so it does not exist if it has no row.
        let is_gone = mark.absent.is_some()
            && (mark.is_named || mark.revision.is_some() || matches!(mark.mark.tone, Tone::Compare | Tone::Failure));
        let hiding =
            hiding_line(lines, &mark.key).filter(|at| !is_gone || matches!(lines[*at].kind, LineKind::Folder { .. }));

        match (own_line(lines, &mark.key), hiding, &mark.absent) {
            (Some(at), ..) => mark_line(&mut lines[at], mark),
            (None, Some(at), _) => hidden.push((lines[at].key.clone(), mark)),
            (None, None, Some(value)) => {
                let kind = LineKind::Absent { value: value.clone(), versions: chips(account, &mark.key, [].iter()) };
                let line =
                    Line { marks: vec![mark.mark.clone()], ..Line::new(&mark.key, depth_of(lines, &mark.key), kind) };
                lines.insert(place_of(lines, &mark.key), line);
            }
            (None, None, None) => {}
        }
    }

    if hidden.is_empty() && account.prefixes.is_empty() {
        let listed = account.marks.iter().filter(|mark| mark.mark.tone == Tone::Delete).count();
        count_further_deletions(lines, account.deleted_count.saturating_sub(listed as u64));
    }

    for line in lines.iter_mut().filter(|line| matches!(line.kind, LineKind::Folder { .. } | LineKind::Omitted { .. }))
    {
        let mut inside: Vec<&KeyMark> =
            hidden.iter().filter(|(at, _)| *at == line.key).map(|(_, mark)| *mark).collect();
        inside.dedup_by_key(|mark| &mark.key);
        let Some(Mark { tone, text }) = inside.first().map(|first| &first.mark) else { continue };

        let is_countable = !account.has_unlisted_keys && inside.iter().all(|other| other.mark.text == *text);
        line.add(Mark::new(*tone, if is_countable { format!("{text}: {}", inside.len()) } else { text.clone() }));
    }
}

/// Adds a line for the deleted keys that have no rows.
fn count_further_deletions(lines: &mut Vec<Line>, keys: u64) {
    let last = lines.iter().rposition(|line| matches!(line.kind, LineKind::Absent { .. }));
    if let Some(last) = last.filter(|_| keys > 0) {
        let mut line = Line::new(&lines[last].key, lines[last].depth, LineKind::Omitted { keys });
        line.add(Mark::new(Tone::Delete, "deleted"));
        lines.insert(last + 1, line);
    }
}

fn mark_line(line: &mut Line, mark: &KeyMark) {
    let is_read_object = mark.mark.tone == Tone::Read && mark.key.starts_with(REGISTRY);
    match &mut line.kind {
        // Kubernetes keeps updating its objects, which must not take your mark away.
        LineKind::Key(key) if is_read_object && mark.revision.is_some_and(|revision| revision < key.revision) => {
            return line.add(Mark::new(Tone::Read, format!("{}, changed since", mark.mark.text)));
        }
        // The key has changed since, or this member has not applied the request yet.
        LineKind::Key(key) if mark.revision.is_some_and(|revision| revision != key.revision) => return,
        LineKind::Key(_) if mark.absent.is_some() && mark.revision.is_some() => return,
        LineKind::Key(key) if mark.replaced.is_some() => key.replaced.clone_from(&mark.replaced),
        _ => {}
    }
    line.add(mark.mark.clone());
}

fn place_queues(lines: &mut [Line], view: &KeysView) {
    for queue in &view.queues {
        for (place, (key, client)) in queue.places.iter().enumerate() {
            let (tone, state) = match (place, queue.is_election) {
                (0, false) => (Tone::Write, "holds the lock"),
                (0, true) => (Tone::Write, "leads"),
                _ => (Tone::Plain, "waits"),
            };
            let mark = match client {
                Some(Client::Other) => Mark::new(tone, if place == 0 { "first in line" } else { state }),
                Some(client) => Mark::new(tone, format!("{} {state}", words::client(client))),
                None if place == 0 => Mark::new(Tone::Failure, format!("blocks {}", code(&queue.name))),
                None => continue,
            };
            own_line(lines, key).into_iter().for_each(|at| lines[at].add(mark.clone()));
        }
    }
}

/// The components of Kubernetes watch nearly everything, and a client in a queue watches the key before its own.
fn is_worth_showing(view: &KeysView, watcher: &Watcher) -> bool {
    let is_queueing = view.queues.iter().any(|queue| {
        queue.places.iter().any(|(key, _)| watcher.span == Span::Key(key.clone()))
            && queue.places.iter().any(|(_, client)| client.as_ref() == Some(&watcher.client))
    });
    !is_queueing && !matches!(watcher.client, Client::Component(_))
}

fn place_watcher(lines: &mut Vec<Line>, Watcher { client, span, .. }: &Watcher) {
    lines.iter_mut().filter(|line| line.is_in(span)).for_each(|line| line.is_watched = true);

    let what = if matches!(span, Span::Key(_)) { "this key".to_owned() } else { short_span(span) };
    let mark = Mark::new(Tone::Watch, format!("{} watches {what}", words::client(client)));
    if let Some(first) = lines.iter().position(|line| line.is_in(span)).or_else(|| hiding_line(lines, span.start())) {
        return lines[first].add(mark);
    }

    let kind = match span {
        Span::Key(_) => LineKind::Absent { value: None, versions: Vec::new() },
        _ => LineKind::Vacancy("no such key yet"),
    };
    let line =
        Line { marks: vec![mark], is_watched: true, ..Line::new(span.start(), depth_of(lines, span.start()), kind) };
    lines.insert(place_of(lines, span.start()), line);
}

fn place_bounds(lines: &mut Vec<Line>, span: &Span, tone: Tone) {
    let (start, end) = match span {
        Span::Key(_) => return,
        Span::Prefix(prefix) if prefix.is_empty() => ("from the first key".to_owned(), "to the last key".to_owned()),
        Span::Prefix(prefix) => (format!("keys that begin with {}", code(prefix)), "end of the prefix".to_owned()),
        Span::From(start) => (format!("from {}", code(start)), "to the last key".to_owned()),
        Span::Between(start, end) => (format!("from {}", code(start)), format!("ends before {}", code(end))),
    };

    let first = place_of(lines, span.start());
    let inside = lines[first..].iter().take_while(|line| span.contains(&line.key)).count();
    let depth = lines.get(first).filter(|_| inside > 0).map_or(0, |line| line.depth);
    let bound = |text| Line { tone, ..Line::new(span.start(), depth, LineKind::Bound(text)) };
    lines.insert(first + inside, bound(end));
    lines.insert(first, bound(start));
}
