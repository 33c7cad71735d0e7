//! The diagram in the document. It has layers, and a layer is only painted again when its own state changes.

use super::{
    arrows,
    layout::{Look, Picture, tenths},
    rooms::Rooms,
    shapes::{self, rect, text},
    state::role_word,
    watches,
};
use crate::{
    dom,
    paint::{Node, Painter, el},
    world_link::Scene,
};
use protocol::{ComponentView, NodeView, WatchView};
use std::{cell::RefCell, sync::Arc};
use web_sys::Element;

/// The width of a letter in the name of a member.
const LETTER: f32 = 7.9;

/// Shown in place of the members on a machine without any.
pub const NOBODY: [&str; 2] = ["etcd is not running here yet.", "Start it in the console."];

/// Everything that determines nodes, components and arrows.
type Shown = (Vec<Arc<NodeView>>, Vec<Arc<ComponentView>>, Vec<&'static str>);

pub struct Drawing {
    pub picture: Picture,
    pub root: Element,
    /// The layer for packets, above all others.
    pub packets: Element,
    nodes: Layer,
    arrows: Layer,
    components: Layer,
    members: Layer,
    watches: Layer,
    rooms: Rooms,
    shown: RefCell<Option<Shown>>,
}

struct Layer(Element, Painter);

impl Layer {
    fn new(root: &Element, class: &str) -> Option<Self> {
        Some(Self(dom::svg(root, "g", &[("class", class)])?, Painter::default()))
    }

    fn paint(&self, nodes: Vec<Node>) {
        self.1.paint(&self.0, nodes);
    }
}

impl Drawing {
    /// Replaces the contents of an `<svg>`.
    pub fn build(root: &Element, picture: Picture) -> Option<Self> {
        root.set_text_content(None);
        let _ = root.class_list().toggle_with_force("long", picture.is_long);
        dom::set(root, "viewBox", &format!("0 0 {} {}", tenths(picture.width), tenths(picture.height)));
        let frames = |are_trays: bool| {
            let frames = picture.frames.iter().filter(|(class, _)| (*class == "tray") == are_trays);
            frames.map(|(class, at)| rect(class, *at, if are_trays { 8.0 } else { 10.0 })).collect::<Vec<_>>()
        };
        Layer::new(root, "backdrop")?.paint(frames(false));
        let nodes = Layer::new(root, "nodes")?;
        let mut fixed = frames(true);
        fixed.extend(picture.captions.iter().map(|(class, at, words)| text(class, *at, words)));
        if let Some((x, y)) = picture.empty {
            let line = |(line, words): (u8, &str)| {
                el("text", "nobody").with("x", &tenths(x)).with("y", &tenths(y + 18.0 * f32::from(line))).text(words)
            };
            fixed.extend((0..).zip(NOBODY).map(line));
        }
        Layer::new(root, "backdrop")?.paint(fixed);
        let (arrows, watches) = (Layer::new(root, "edges")?, Layer::new(root, "watches")?);
        let (components, members) = (Layer::new(root, "components")?, Layer::new(root, "members")?);
        let rooms = Rooms::build(&picture, &dom::svg(root, "g", &[("class", "pods")])?)?;
        let packets = dom::svg(root, "g", &[("class", "packets"), ("aria-hidden", "true")])?;
        let (root, shown) = (root.clone(), RefCell::default());
        Some(Self { picture, root, packets, nodes, arrows, components, members, watches, rooms, shown })
    }

    /// Shows a scene; `false` if some pods have to wait for the next frame.
    pub fn show(&self, scene: &Scene, unfolded: &[String]) -> bool {
        let draw = |is_wanted: fn(Look) -> bool| {
            let wanted = self.picture.placed.iter().filter(|placed| is_wanted(placed.look));
            wanted.map(|placed| shapes::draw(placed, scene)).collect()
        };
        let Scene { members, known } = scene;
        let now = Some((known.nodes.clone(), known.components.clone(), members.iter().map(role_word).collect()));
        if *self.shown.borrow() != now {
            self.shown.replace(now);
            self.nodes.paint(draw(|look| matches!(look, Look::Node(_) | Look::Tile)));
            self.components.paint(draw(|look| matches!(look, Look::Chip | Look::Minor | Look::Hub)));
            self.arrows.paint(self.picture.edges.iter().map(|edge| arrows::draw(edge, scene)).collect());
        }
        self.members.paint(draw(|look| matches!(look, Look::Store | Look::Member)));
        self.picture.rooms.is_empty() || self.rooms.show(&self.picture, known, unfolded)
    }

    /// Updates the open watches. In Kubernetes, there are too many, so only the panels list them.
    pub fn show_watches(&self, watches: &[WatchView]) {
        if self.picture.rooms.is_empty() {
            self.watches.paint(watches::lines(&self.picture, watches));
        }
    }
}

/// Truncates a text to `letters` characters, including an ellipsis.
pub fn cut(text: &str, letters: usize) -> String {
    let mut shown: String = text.chars().take(letters).collect();
    if shown.len() < text.len() {
        shown.pop();
        shown.push('…');
    }
    shown
}

/// The number of letters that fit. The accessible name is never truncated.
pub fn letters(room: f32) -> usize {
    // A card has room for a few dozen letters.
    (room / LETTER) as usize
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_names_are_truncated() {
        assert_eq!(cut("etcd-0", letters(60.0)), "etcd-0");
        assert_eq!(cut("controlplane", letters(60.0)), "contro…");
        assert_eq!(cut("etcd controlplane", letters(136.0)), "etcd controlplane");
    }
}
