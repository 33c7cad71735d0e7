//! What a press in a scene asks for. Its pictures come from other views, each with actions of its own.

use super::Node;
use crate::{element, store};
use lesson::scene::Act;
use page::shown::Selection;

/// A side is named by its index.
#[derive(Clone, Debug, PartialEq)]
pub enum Press {
    Select(usize, Selection),
    Browse(usize, store::Press),
    Act(Act),
}

/// Takes over a picture. An element whose action means nothing in a scene can no longer be pressed.
pub(super) fn adopt<A>(mut node: element::Node<A>, translate: &dyn Fn(A) -> Option<Press>) -> Node {
    let action = node.action.take().map(translate);
    if matches!(action, Some(None)) {
        return node.inert();
    }

    let element::Node { tag, key, attributes, text, kids, .. } = node;
    let kids = kids.into_iter().map(|kid| adopt(kid, translate)).collect();
    Node { tag, key, attributes, action: action.flatten(), text, kids }
}

/// Other clusters on the page have parts with the same names.
pub(super) fn prefix_ids(node: &mut Node, prefix: &str) {
    for (_, id) in node.attributes.iter_mut().filter(|(name, _)| matches!(*name, "id" | "aria-describedby")) {
        id.insert_str(0, prefix);
    }
    node.kids.iter_mut().for_each(|kid| prefix_ids(kid, prefix));
}
