//! The end of each member's log as a strip of cells, and the latest entries in words.

use super::logs::{self, Entry, Fate, Holding};
use super::members::{Cluster, Process, Seat};
use super::{Action, Node};
use crate::element::el;
use page::shown::StoreEntry;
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
        cluster,
        entries: logs::entries(cluster, *window.start()),
        commit: logs::commit_index(cluster),
        last: logs::last_index(cluster),
        window,
    };

    let mut rows = vec![strips.terms()];
    for seat in &cluster.seats {
        rows.push(strips.strip(seat));
        rows.extend(seat.process.and_then(|process| strips.overruled(process)));
        rows.extend(seat.process.and_then(|process| strips.discarded(process)));
    }
    rows.push(strips.commit_label());
    el("div", "raft-strips").with("aria-hidden", "true").kids(rows)
}

/// Opens the panel of an entry. Any member stands for the cluster, so that all copies open the same panel.
fn select(cluster: &Cluster<'_>, index: u64, term: u64) -> Action {
    let member = cluster.processes().next().map_or("", Process::name).to_owned();
    Action::Entry(StoreEntry::Log { member, index, term })
}

struct Strips<'a> {
    cluster: &'a Cluster<'a>,
    window: RangeInclusive<u64>,
    entries: Vec<Entry>,
    commit: u64,
    last: u64,
}

impl Strips<'_> {
    /// A row with a place for each index. The line of the commit index runs through all rows, but steps aside so that
    /// it never includes an entry that is `lost_from` an index on.
    fn row(&self, class: &str, label: &str, lost_from: Option<u64>, content: impl Fn(u64) -> Option<Node>) -> Node {
        let commit = lost_from.map_or(self.commit, |lost| self.commit.min(lost - 1));
        let place = |index| {
            let class = if index == commit { "raft-place is-commit" } else { "raft-place" };
            el("span", class).key(index).kids_after(content(index))
        };
        let places = el("span", "raft-places").kids(self.window.clone().map(place).collect());
        el("div", &format!("raft-strip {class}")).kid(el("span", "raft-label").text(label)).kid(places)
    }

    /// A band above the entries of each term of the newest log, with its number.
    fn terms(&self) -> Node {
        let term_at =
            |index| self.entries.iter().find(|entry| entry.index == index && !entry.is_lost()).map(|entry| entry.term);
        // The terms of old entries are not reported.
        let label = if self.window.clone().any(|index| term_at(index).is_some()) { "term" } else { "" };
        self.row("is-terms", label, None, |index| {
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
        self.row("is-foot", "", None, |index| (index == self.commit).then(|| el("span", class).text("committed")))
    }

    fn strip(&self, seat: &Seat<'_>) -> Node {
        let class = match seat.process {
            Some(process) if process.leads() => "is-leader",
            Some(process) if process.runs() => "",
            _ => "is-still",
        };
        let lost_from = seat.process.and_then(|process| self.first_overruled(process)).map(|entry| entry.index);
        self.row(class, seat.name(), lost_from, |index| match seat.process {
            Some(process) if index <= process.view.last_index => Some(self.cell(process, index)),
            _ => (index <= self.last || self.last == 0).then(|| el("span", "raft-cell is-missing")),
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
        let cell = cell.on_press(select(self.cluster, index, term));
        match merged {
            Some(entry) => cell.with("title", &format!("{}, term {term}", entry.words)),
            None => cell,
        }
    }

    fn first_overruled(&self, process: Process<'_>) -> Option<&Entry> {
        let is_held =
            |entry: &Entry| matches!(process.holding(entry.index, entry.term), Holding::Stored | Holding::Writing);
        self.entries.iter().rfind(|entry| entry.fate == Fate::Overruled && is_held(entry))
    }

    /// A row below a strip with the term of its overruled entries, for which the band at the top does not hold.
    fn overruled(&self, process: Process<'_>) -> Option<Node> {
        let first = self.first_overruled(process)?;
        let band = |index| {
            let (entry, _) = process.entry_at(index).filter(|_| index >= first.index)?;
            Some(el("span", "raft-term is-first").text(&entry.term.to_string()))
        };
        Some(self.row("is-discarded", "old term", Some(first.index), band))
    }

    /// A row below a strip, with the entries that have fallen out of it.
    fn discarded(&self, process: Process<'_>) -> Option<Node> {
        let discarded = |index| process.discarded().iter().find(|entry| entry.index == index);
        let cell = |index| {
            let press = select(self.cluster, index, discarded(index)?.term);
            Some(el("span", "raft-cell is-discarded").text(&index.to_string()).on_press(press))
        };
        let first = self.window.clone().find(|index| discarded(*index).is_some())?;
        Some(self.row("is-discarded", "discarded", Some(first), cell))
    }
}

/// The newest entries in words, each with its fate. One that is lost is described for as long as the strips show it.
pub(super) fn latest(cluster: &Cluster<'_>) -> Node {
    let mut entries = logs::entries(cluster, *window(cluster).start());
    if let Some(lost) = entries.iter().position(Entry::is_lost).filter(|position| *position >= DESCRIBED) {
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
        let words = el("button", "raft-words").with("type", "button").with("translate", "no");
        // Its words alone can begin with the name of a member, which is a button too.
        let words = words.with("aria-label", &format!("#{} {}", entry.index, entry.words));
        el("li", class)
            .on_press(select(cluster, entry.index, entry.term))
            .key(entry.index ^ entry.term.rotate_right(16))
            .kid(el("span", "raft-index").text(&format!("#{}", entry.index)))
            .kid(words.with("title", &entry.words).text(&entry.words))
            .kid(el("span", "raft-verdict").text(&entry.verdict(cluster)))
    };
    let lines = entries.iter().take(DESCRIBED).map(line).collect();
    el("ol", "raft-latest").with("aria-label", "The newest log entries").kids(lines)
}
