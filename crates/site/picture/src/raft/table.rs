//! The logs as a table, with a row for each entry and a column for each member.

use super::Node;
use super::logs::{self, Entry, Holding};
use super::members::{Cluster, Process};
use crate::element::el;
use protocol::Power;

/// The number of indexes in the table.
const INDEXES: u64 = 16;

/// Creates a table with a caption, columns and rows. If it is wider than the page, it scrolls on its own.
pub fn table(caption: &str, columns: &[&str], rows: Vec<Node>) -> Node {
    let heads = columns.iter().map(|name| el("th", "").with("scope", "col").text(name)).collect();
    let table = el("table", "")
        .kid(el("caption", "").text(caption))
        .kid(el("thead", "").kid(el("tr", "").kids(heads)))
        .kid(el("tbody", "").kids(rows));
    el("div", "scroll").with("tabindex", "0").with("role", "group").with("aria-label", caption).kid(table)
}

/// The latest entries of a cluster's logs.
pub fn side_by_side(cluster: &Cluster<'_>) -> Node {
    let names: Vec<&str> = cluster.processes().map(Process::name).collect();
    let caption = match names[..] {
        [only] => format!("The log of {only}, the newest entry first"),
        _ => "Logs side by side, the newest entry first".to_owned(),
    };

    let row = |entry: &Entry| {
        let mut cells = vec![
            el("th", "").with("scope", "row").text(&entry.index.to_string()),
            el("td", "").text(&entry.term.to_string()),
            el("td", "entry").text(&entry.words),
            el("td", "").text(&entry.verdict(cluster)),
        ];
        cells.extend(cluster.processes().map(|process| el("td", "").kid(held(process, entry))));
        el("tr", "").key(entry.index ^ entry.term.rotate_right(16)).kids(cells)
    };
    let entries = logs::entries(cluster, (logs::last_index(cluster) + 1).saturating_sub(INDEXES));
    table(&caption, &[&["Index", "Term", "Entry", "Outcome"], &names[..]].concat(), entries.iter().map(row).collect())
}

fn held(process: Process<'_>, entry: &Entry) -> Node {
    let (class, words) = match process.holding(entry.index, entry.term) {
        Holding::Committed | Holding::Stored if process.view.power == Power::Stopped => ("stored", "on its disk"),
        Holding::Applied => ("applied", "applied"),
        Holding::Committed => ("committed", "committed"),
        Holding::Stored => ("stored", "stored"),
        Holding::Writing => ("missing", "being written"),
        Holding::Discarded => ("other", "discarded"),
        Holding::Other => ("other", "differs"),
        Holding::Missing => ("missing", "missing"),
        Holding::Compacted if entry.index < process.raft.first_index => ("unseen", "in its snapshot"),
        Holding::Compacted => ("unseen", "–"),
    };
    el("span", &format!("held {class}")).text(words)
}
