//! The store as a tree: the slashes in the keys determine the folders.

use super::{Action, Node};
use crate::views::diagram::NOBODY;
use picture::element::{button, el};
use protocol::store::{KeysView, Row, RowContent};

/// Bytes in readable form.
pub fn shown(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

/// The tree. If no member was ever started (`nobody`), explains how to start one.
pub(super) fn draw(view: &KeysView, nobody: bool) -> Vec<Node> {
    if nobody {
        return vec![el("p", "quiet").text(&NOBODY.join(" "))];
    }
    if view.member.is_empty() {
        return vec![el("p", "quiet").text("Opening the store…")];
    }
    if !view.running {
        return vec![el("p", "quiet").text(&format!("{} is not running, so you cannot see its store.", view.member))];
    }
    vec![el("ul", "").kids(view.rows.iter().map(item).collect())]
}

fn item(row: &Row) -> Node {
    let (key, name) = (row.key.clone(), shown(&row.key));
    el("li", "").kid(match &row.content {
        RowContent::Key { value, .. } => button("leaf", Action::ShowKey(key), &format!("{name} {value}")),
        RowContent::Folder { is_open, .. } => button("branch", Action::SetFolder(key, !is_open), &name),
        RowContent::Omitted { keys } => button("button small", Action::MoreKeys, &format!("Show more ({keys} keys)")),
    })
}
