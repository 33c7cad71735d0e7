//! The members' database files, as bars that fill toward their quota.

use super::words::{code, size};
use super::{Cell, Mark, Panel, PanelRow, Tone};
use crate::element::{Node, el};
use page::shown::Selection;
use protocol::Part;
use protocol::store::{Action, Alarm, Database, Deed, KeysView, Progress};

/// With more bytes than this left below its quota, the size of a file is nothing to watch.
const AMPLE_ROOM: u64 = 64 << 20;

/// Whether the files are worth their place: one is near its quota, or has been.
pub(super) fn are_shown(view: &KeysView) -> bool {
    let is_tight = |file: &Database| file.quota.is_some_and(|quota| quota < file.size + AMPLE_ROOM);
    view.earlier.is_none() && view.databases.iter().any(|file| is_tight(file) || has_alarm(view, file))
}

/// Whether the rows of the files have a mark for each alarm.
pub(super) fn have_all_alarms(view: &KeysView) -> bool {
    view.alarms.iter().all(|alarm| view.databases.iter().any(|file| is_about(alarm, file)))
}

fn has_alarm(view: &KeysView, file: &Database) -> bool {
    view.alarms.iter().any(|alarm| is_about(alarm, file))
}

fn is_about(alarm: &Alarm, file: &Database) -> bool {
    !alarm.is_corruption && alarm.member == file.member
}

pub(super) fn panel(view: &KeysView) -> Panel {
    let rows = view.databases.iter().map(|file| row(view, file)).collect();
    Panel::Table { name: "Database files", columns: &["Member", "File and quota", "Keys and history"], rows }
}

fn row(view: &KeysView, file: &Database) -> PanelRow {
    let defragmented = |deed: &Deed| match (&deed.action, &deed.progress) {
        (Action::Defragment { before, .. }, Progress::Done(_)) if deed.member == file.member => Some(*before),
        _ => None,
    };
    let before = view.command.iter().flat_map(|command| &command.deeds).find_map(defragmented);
    let mark = if has_alarm(view, file) {
        Some(Mark::new(Tone::Failure, "alarm NOSPACE"))
    } else {
        before.map(|before| Mark::new(Tone::Write, format!("was {}", size(before))))
    };

    let in_use = format!("{} in use", size(file.size_in_use));
    let cells = vec![Cell::Text(code(&file.member)), Cell::File(file.clone()), Cell::Text(in_use)];
    PanelRow { cells, mark, ..PanelRow::default() }.about(Selection::Part(Part::Member(file.member.clone())))
}

/// The bar is as long as the quota. Free pages are the pale part of the file.
pub(super) fn draw<A>(file: &Database) -> Node<A> {
    let whole = file.quota.unwrap_or(0).max(file.size).max(1);
    let part = |class: &str, bytes: u64| {
        let width = format!("{}%", (100 * bytes).div_ceil(whole));
        el("rect", class).with("width", &width).with("height", "100%")
    };
    let parts = vec![part("is-file", file.size), part("is-used", file.size_in_use)];
    let bar = el("svg", "").with("aria-hidden", "true").kids(parts);

    let words = match file.quota {
        Some(quota) => format!("{} of {}", size(file.size), size(quota)),
        None => size(file.size),
    };
    el("td", "store-file").kid(el("div", "").kid(bar).kid(el("span", "").text(&words)))
}
