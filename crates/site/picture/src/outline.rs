//! A cluster that is built part by part. What does not exist yet keeps its place as a dashed outline.

use super::layout::{Look, Picture, Placed, Rect};
use super::shapes::{rect, text};
use crate::{element::el, press::Node};
use protocol::Part;

/// Turns the parts that do not exist into outlines, and removes their arrows and whatever is on such a node.
pub fn apply(picture: &mut Picture, exists: &dyn Fn(&Part) -> bool) {
    let is_on_node = |part: &Part| part.node().is_none_or(|node| exists(&Part::Node(node.into())));
    let is_drawn = |part: &Part| exists(part) && is_on_node(part);

    for placed in std::mem::take(&mut picture.placed) {
        if is_drawn(&placed.part) { picture.placed.push(placed) } else { picture.outlines.push(placed) }
    }
    picture.edges.retain(|edge| is_drawn(&edge.a) && is_drawn(&edge.b));
    picture.switches.retain(|(node, _)| exists(&Part::Node(node.clone())));

    // Without an API server, there can be neither Services nor pods that wait for a node.
    if picture.outlines.iter().any(|outline| outline.look == Look::Hub) {
        (picture.strip, picture.margin) = (None, None);
        picture.rooms.retain(|room| !room.node.is_empty());
        picture.captions.clear();
    }

    // Nor is anything stored without etcd.
    let is_store = |placed: &Placed| placed.part.member().is_some();
    if picture.outlines.iter().any(is_store) && !picture.placed.iter().any(is_store) {
        picture.list = None;
    }

    let is_outlined = |rect: Rect| picture.outlines.iter().any(|outline| outline.rect.contains(rect));
    picture.frames.retain(|(_, frame)| !is_outlined(*frame));
    picture.rooms.retain(|room| !is_outlined(room.pods));
}

pub fn draw(placed: &Placed) -> Node {
    let (x, y) = placed.rect.center();
    let name = match placed.look {
        Look::Node(title) => text("", (title.x + 6.0, title.center().1 + 4.5), &placed.label),
        _ => text("middle", (x, y + 4.5), &placed.label),
    };
    el("g", "outline").kid(rect("", placed.rect, 7.0)).kid(name)
}
