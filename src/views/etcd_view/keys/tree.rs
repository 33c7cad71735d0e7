//! The store as a tree: the slashes in the keys determine the folders.

use super::{Action, Node};
use crate::views::diagram::NOBODY;
use picture::element::{button, el};
use protocol::{Child, KeysView};

/// Bytes in readable form.
pub fn shown(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

/// The tree below `root`. If no member was ever started (`nobody`), explains how to start one.
pub(super) fn draw(view: &KeysView, root: &[u8], nobody: bool) -> Vec<Node> {
    if nobody {
        return vec![el("p", "quiet").text(&NOBODY.join(" "))];
    }
    if view.member.is_empty() {
        return vec![el("p", "quiet").text("Opening the store…")];
    }
    if !view.running {
        return vec![el("p", "quiet").text(&format!("{} is not running, so you cannot see its store.", view.member))];
    }
    let chosen = view.history.as_ref().map(|history| history.key.as_slice());
    match folder(view, root, chosen) {
        Some(list) => vec![list],
        None if root.is_empty() => {
            vec![el("p", "quiet").text("The store is empty. When you put a key in the console, it appears here.")]
        }
        None => vec![el("p", "quiet").text("No key begins with this text.")],
    }
}

/// The children of a folder; `None` if there are none.
fn folder(view: &KeysView, prefix: &[u8], chosen: Option<&[u8]>) -> Option<Node> {
    let folder = view.folders.iter().find(|folder| folder.prefix == prefix)?;
    let mut kids: Vec<Node> = folder.children.iter().map(|child| item(view, prefix, child, chosen)).collect();
    if folder.more > 0 {
        let more = button("button small", Action::MoreKeys, &format!("Show more ({} keys)", folder.more));
        kids.push(el("li", "").kid(more));
    }
    (!kids.is_empty()).then(|| el("ul", "").kids(kids))
}

fn item(view: &KeysView, prefix: &[u8], child: &Child, chosen: Option<&[u8]>) -> Node {
    let name = match shown(child.key.get(prefix.len()..).unwrap_or_default()) {
        name if name.is_empty() => "(the folder's own name)".to_owned(),
        name => name,
    };
    let name = el("span", "name").text(&name);
    if child.keys > 0 {
        let inner = if child.key == prefix { None } else { folder(view, &child.key, chosen) };
        let count = if child.keys == 1 { "1 key".to_owned() } else { format!("{} keys", child.keys) };
        let head = button("branch", Action::ToggleFolder(child.key.clone()), "")
            .with("aria-expanded", if inner.is_some() { "true" } else { "false" })
            .kid(name)
            .kid(el("span", "quiet").text(&count));
        return el("li", "").kid(head).kids_after(inner);
    }
    let mut about = format!("revision {}", child.revision);
    if child.lease != 0 {
        about.push_str(" · leased");
    }
    let is_chosen = chosen == Some(&child.key);
    let head = button("leaf", Action::ShowKey(child.key.clone()), "").kid(name).kid(el("span", "quiet").text(&about));
    el("li", "").kid(if is_chosen { head.with("aria-current", "true") } else { head })
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocol::Folder;

    fn key(key: &str) -> Child {
        Child { key: key.into(), keys: 0, revision: 7, lease: 0 }
    }

    fn check(root: &str, expected: &str) {
        let registry = Child { keys: 2, ..key("/registry/") };
        let folders = vec![
            Folder { prefix: Vec::new(), children: vec![registry, key("flat")], more: 40 },
            Folder { prefix: b"/registry/".to_vec(), children: vec![key("/registry/a"), key("/registry/b")], more: 0 },
        ];
        let view = KeysView { member: "etcd-0".into(), running: true, folders, ..KeysView::default() };
        let words: Vec<String> = draw(&view, root.as_bytes(), false).iter().map(Node::words).collect();
        assert_eq!(words.join(" "), expected);
    }

    #[test]
    fn open_folders_list_their_keys() {
        check("", "/registry/ 2 keys a revision 7 b revision 7 flat revision 7 Show more (40 keys)");
        check("/registry/", "a revision 7 b revision 7");
        check("nowhere", "No key begins with this text.");
    }
}
