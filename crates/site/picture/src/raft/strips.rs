//! The end of each member's log as a strip of cells, and the latest entries in words.

use super::Node;
use super::logs::{self, Entry, Fate};
use super::members::{Cluster, Process, Seat};
use crate::element::el;
use protocol::raft::EntryOutcome;
use std::ops::RangeInclusive;

/// The number of entries that are described in words.
const DESCRIBED: usize = 3;

/// The indexes that the strips show. Longer numbers need wider cells.
fn window(cluster: &Cluster<'_>) -> RangeInclusive<u64> {
    let last = logs::last_index(cluster);
    let cells = match last {
        0..100 => 7,
        100..1_000 => 6,
        1_000..10_000 => 5,
        _ => 4,
    };
    let first = (last + 1).saturating_sub(cells).max(1);
    first..=first + cells - 1
}

/// The strips, between a row with the terms and one with the commit index. The table of the logs says the same to a
/// screen reader.
pub(super) fn draw(cluster: &Cluster<'_>) -> Node {
    let window = window(cluster);
    let strips = Strips {
        entries: logs::entries(cluster, *window.start()),
        commit: logs::commit_index(cluster),
        last: logs::last_index(cluster),
        window,
    };

    let mut rows = vec![strips.terms()];
    for seat in &cluster.seats {
        rows.push(strips.strip(seat));
        rows.extend(seat.process.and_then(|process| strips.discarded(process)));
    }
    rows.push(strips.commit_label());
    el("div", "raft-strips").with("aria-hidden", "true").kids(rows)
}

struct Strips {
    window: RangeInclusive<u64>,
    entries: Vec<Entry>,
    commit: u64,
    last: u64,
}

impl Strips {
    /// A row with a place for each index. The line of the commit index runs through all rows.
    fn row(&self, class: &str, label: &str, content: impl Fn(u64) -> Option<Node>) -> Node {
        let place = |index| {
            let class = if index == self.commit { "raft-place is-commit" } else { "raft-place" };
            el("span", class).key(index).kids_after(content(index))
        };
        let places = el("span", "raft-places").kids(self.window.clone().map(place).collect());
        el("div", &format!("raft-strip {class}")).kid(el("span", "raft-label").text(label)).kid(places)
    }

    /// A band above the entries of each term of the newest log, with its number.
    fn terms(&self) -> Node {
        let term_at = |index| self.entries.iter().find(|entry| entry.index == index).map(|entry| entry.term);
        self.row("is-terms", "term", |index| {
            let term = term_at(index)?;
            let is_first = term_at(index - 1).is_none_or(|before| before < term);
            Some(if is_first {
                el("span", "raft-term is-first").text(&term.to_string())
            } else {
                el("span", "raft-term")
            })
        })
    }

    fn commit_label(&self) -> Node {
        let has_room_before = self.commit >= self.window.start() + 2;
        let class = if has_room_before { "raft-commit" } else { "raft-commit is-early" };
        self.row("is-foot", "", |index| (index == self.commit).then(|| el("span", class).text("committed")))
    }

    fn strip(&self, seat: &Seat<'_>) -> Node {
        let class = match seat.process {
            Some(process) if process.leads() => "is-leader",
            Some(process) if process.runs() => "",
            _ => "is-still",
        };
        self.row(class, seat.name(), |index| match seat.process {
            Some(process) if index <= process.view.last_index => Some(self.cell(process, index)),
            _ => (index <= self.last).then(|| el("span", "raft-cell is-missing")),
        })
        .key(seat.row.id)
    }

    fn cell(&self, process: Process<'_>, index: u64) -> Node {
        let own = process.entry_at(index);
        let term = own.map_or(0, |(entry, _)| entry.term);
        let merged = self.entries.iter().find(|entry| (entry.index, entry.term) == (index, term));

        let state = match own {
            Some((_, false)) => "is-writing",
            Some(_) if merged.is_some_and(|entry| entry.fate == Fate::Overruled) => "is-overruled",
            Some((entry, _)) if !process.has_committed(entry) => "is-stored",
            None if index > process.view.commit => "is-stored",
            _ if index == self.last => "is-committed is-newest",
            _ => "is-committed",
        };
        let cell = el("span", &format!("raft-cell {state}")).key(term + 1).text(&index.to_string());
        match merged {
            Some(entry) => cell.with("title", &format!("{}, term {term}", entry.words)),
            None => cell,
        }
    }

    /// A row below a strip, with the entries that have fallen out of it.
    fn discarded(&self, process: Process<'_>) -> Option<Node> {
        let is_discarded = |index| process.discarded().iter().any(|entry| entry.index == index);
        let cell = |index| is_discarded(index).then(|| el("span", "raft-cell is-discarded").text(&index.to_string()));
        self.window.clone().any(is_discarded).then(|| self.row("is-discarded", "discarded", cell))
    }
}

/// The newest entries in words, each with its fate. One that is lost is described for as long as the strips show it.
pub(super) fn latest(cluster: &Cluster<'_>) -> Node {
    let mut entries = logs::entries(cluster, *window(cluster).start());
    let is_lost = |entry: &Entry| matches!(entry.fate, Fate::Overruled | Fate::Discarded);
    if let Some(lost) = entries.iter().position(is_lost).filter(|position| *position >= DESCRIBED) {
        entries.swap(DESCRIBED - 1, lost);
    }

    let line = |entry: &Entry| {
        let class = match &entry.fate {
            Fate::Pending { .. } => "is-pending",
            Fate::Committed(Some(EntryOutcome::Refused(_))) => "is-refused",
            Fate::Committed(Some(EntryOutcome::SecondBranch)) => "is-second-branch",
            Fate::Committed(_) => "is-committed",
            Fate::Overruled => "is-overruled",
            Fate::Discarded => "is-discarded",
        };
        el("li", class)
            .key(entry.index ^ entry.term.rotate_right(16))
            .kid(el("span", "raft-index").text(&format!("#{}", entry.index)))
            .kid(el("span", "raft-words").with("translate", "no").with("title", &entry.words).text(&entry.words))
            .kid(el("span", "raft-verdict").text(&entry.verdict(cluster)))
    };
    let lines = entries.iter().take(DESCRIBED).map(line).collect();
    el("ol", "raft-latest").with("aria-label", "The newest log entries").kids(lines)
}
