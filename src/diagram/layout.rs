//! The positions of everything on the diagram, in units of its view box.

use super::plan::Plan;
use crate::component::{CONTROL_PLANE, Family, LEARNER, ON_EVERY_NODE, named, title};
use protocol::Nodes;

/// A point on the diagram.
pub type Point = (f32, f32);

/// The shape of the available space.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shape {
    Wide,
    Tall,
}

impl Shape {
    /// The shape that uses a space of this size, in CSS pixels, best.
    pub fn for_room((width, height): Point) -> Self {
        if width < 600.0 && width < height * 1.35 { Self::Tall } else { Self::Wide }
    }
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Rect {
    pub x: f32,
    pub y: f32,
    pub w: f32,
    pub h: f32,
}

impl Rect {
    pub const fn new(x: f32, y: f32, w: f32, h: f32) -> Self {
        Self { x, y, w, h }
    }

    pub fn center(self) -> Point {
        (self.x + self.w / 2.0, self.y + self.h / 2.0)
    }

    pub fn centered((x, y): Point, w: f32, h: f32) -> Self {
        Self::new(x - w / 2.0, y - h / 2.0, w, h)
    }
}

/// The appearance of a component.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Look {
    /// A box around other components.
    Node,
    /// A node in a crowd: only its name.
    Tile,
    /// A name in a small box.
    Chip,
    /// An etcd member with its state.
    Member,
    /// The learner's machine.
    Learner,
}

/// A component with its position.
#[derive(Clone, Debug, PartialEq)]
pub struct Placed {
    /// The name, as used in messages and accessible names.
    pub name: String,
    /// The displayed label, without text that the surrounding box already contains.
    pub label: String,
    pub family: Family,
    pub look: Look,
    pub rect: Rect,
}

/// A line between two components that communicate.
#[derive(Clone, Debug, PartialEq)]
pub struct Edge {
    pub a: String,
    pub b: String,
    pub points: Vec<Point>,
    pub family: Family,
}

/// The complete layout.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Picture {
    pub width: f32,
    pub height: f32,
    /// The components. Boxes come before their contents.
    pub placed: Vec<Placed>,
    pub edges: Vec<Edge>,
    /// Where the members would be if there were any.
    pub empty: Option<Point>,
    /// The space for the pods of each node, by name; pods without a node have an empty name. Empty in a world with only
    /// etcd.
    pub rooms: Vec<(String, Rect)>,
    /// The space for the Services, if there are any.
    pub strip: Option<Rect>,
    /// Whether the diagram is too long to be visible as a whole, and scrolls.
    pub is_long: bool,
}

/// Lays out an etcd cluster with these members, for a space of this size in CSS pixels.
pub fn for_room(size: Point, members: &[String]) -> Picture {
    let shape = Shape::for_room(size);
    let mut picture = picture(shape, members);
    // With a low height, it would be too small to read.
    picture.is_long = shape == Shape::Wide && size.1 < picture.height * (size.0 / picture.width).min(0.95);
    picture
}

/// The Kubernetes components are placed around the members, as described in the notes.
fn picture(shape: Shape, members: &[String]) -> Picture {
    let plan = Plan::of(shape);
    let nodes = Nodes::FEW;
    let first = nodes.name(0);
    let workers = || (1..).map(|node| nodes.name(node)).zip(plan.workers);
    let mut placed = Vec::new();
    let mut place = |name: String, label: &str, look: Look, rect: Rect| {
        placed.push(Placed { family: Family::of(&name), label: label.to_owned(), name, look, rect });
    };
    place(named(&first), &first, Look::Node, plan.control_plane);
    for (node, rect) in workers() {
        place(named(&node), &node, Look::Node, rect);
    }
    place(LEARNER.to_owned(), &title(LEARNER), Look::Learner, plan.learner);
    for (part, rect) in CONTROL_PLANE.iter().zip(plan.parts) {
        place((*part).to_owned(), part, Look::Chip, rect);
    }
    for (index, member) in members.iter().enumerate() {
        let label = if members.len() == 1 { title(member) } else { member.clone() };
        place(member.clone(), &label, Look::Member, plan.ring.card(index, members.len()));
    }
    // There is no room for the whole name.
    let label = |part: &'static str| if part == ON_EVERY_NODE[2] { "runtime" } else { part };
    for (part, rect) in ON_EVERY_NODE.iter().zip(plan.own) {
        place(format!("{part} {first}"), label(part), Look::Chip, rect);
    }
    for (node, rect) in workers() {
        for (part, at) in ON_EVERY_NODE.iter().zip(plan.within) {
            let chip = Rect { x: rect.x + at.x, y: rect.y + at.y, ..at };
            place(format!("{part} {node}"), label(part), Look::Chip, chip);
        }
    }
    let (width, height) = plan.size;
    let empty = members.is_empty().then_some(plan.ring.center);
    let mut picture = Picture { width, height, placed, empty, ..Picture::default() };
    picture.connect(shape, members, nodes);
    picture
}

impl Picture {
    pub fn find(&self, name: &str) -> Option<&Placed> {
        self.placed.iter().find(|placed| placed.name == name)
    }

    /// Finds a component, or the node it runs on if that is in a crowd.
    fn stands(&self, name: &str) -> Option<&Placed> {
        self.find(name).or_else(|| self.find(&named(name.rsplit(' ').next()?)))
    }

    /// The path of a message, which follows the line between the components, if there is one.
    pub fn way(&self, from: &str, to: &str) -> Option<Vec<Point>> {
        for edge in &self.edges {
            if edge.a == from && edge.b == to {
                return Some(edge.points.clone());
            }
            if edge.a == to && edge.b == from {
                return Some(edge.points.iter().rev().copied().collect());
            }
        }
        Some(vec![self.stands(from)?.rect.center(), self.stands(to)?.rect.center()])
    }

    fn connect(&mut self, shape: Shape, members: &[String], nodes: Nodes) {
        let api = CONTROL_PLANE[0];
        for (index, member) in members.iter().enumerate() {
            self.straight(LEARNER, member, Family::Learner);
            for other in &members[index + 1..] {
                self.straight(member, other, Family::Etcd);
            }
        }
        self.straight(LEARNER, api, Family::Learner);
        if let Some(first) = members.first() {
            self.straight(first, api, Family::ApiServer);
        }
        for part in &CONTROL_PLANE[1..] {
            self.upright(part, api);
        }
        // The lines of workers further below would cross everything.
        for index in 0..nodes.count().min(3) {
            let node = nodes.name(index);
            let [kubelet, proxy, runtime] = ON_EVERY_NODE.map(|part| format!("{part} {node}"));
            if index == 0 && shape == Shape::Wide {
                self.upright(&kubelet, api);
                self.around_left(&proxy, api, 8.0);
            } else if shape == Shape::Wide {
                self.around_left(&kubelet, api, 34.0);
                self.around_left(&proxy, api, 40.0);
            } else {
                // In the tall layout, these lines would cross everything. The panel lists the connections.
                continue;
            }
            self.around_right(&runtime, &kubelet);
        }
    }

    pub(super) fn add(&mut self, a: &str, b: &str, family: Family, points: Vec<Point>) {
        self.edges.push(Edge { a: a.to_owned(), b: b.to_owned(), points, family });
    }

    /// Adds a line from the centre of `a` to the centre of `b`, or to the edge of a box as wide as the API server's.
    pub(super) fn straight(&mut self, a: &str, b: &str, family: Family) {
        let Some((from, to)) = self.rects(a, b) else { return };
        let (x, y) = from.center();
        let end = if to.w < 250.0 {
            to.center()
        } else if x < to.x {
            (to.x, to.center().1)
        } else {
            (x, if y < to.y { to.y } else { to.y + to.h })
        };
        self.add(a, b, family, vec![(x, y), end]);
    }

    pub(super) fn upright(&mut self, a: &str, b: &str) {
        let Some((from, to)) = self.rects(a, b) else { return };
        let (x, y) = from.center();
        let end = if y < to.y { to.y } else { to.y + to.h };
        self.add(a, b, Family::ApiServer, vec![(x, y), (x, end)]);
    }

    /// Adds a line that leaves `a` on its left side, and reaches the wide box `b` on its right side, or from below if
    /// `b` extends that far.
    fn around_left(&mut self, a: &str, b: &str, gap: f32) {
        let Some((from, to)) = self.rects(a, b) else { return };
        let (_, y) = from.center();
        let x = from.x - gap;
        let right = to.x + to.w;
        let points = if x < right {
            vec![(from.x, y), (x, y), (x, to.y + to.h)]
        } else {
            vec![(from.x, y), (x, y), (x, to.center().1), (right, to.center().1)]
        };
        self.add(a, b, Family::ApiServer, points);
    }

    pub(super) fn around_right(&mut self, a: &str, b: &str) {
        let Some((from, to)) = self.rects(a, b) else { return };
        let right = from.x + from.w;
        let x = right + 7.0;
        self.add(
            a,
            b,
            Family::Kubelet,
            vec![(right, from.center().1), (x, from.center().1), (x, to.center().1), (right, to.center().1)],
        );
    }

    pub(super) fn rects(&self, a: &str, b: &str) -> Option<(Rect, Rect)> {
        Some((self.find(a)?.rect, self.find(b)?.rect))
    }
}

/// Formats a coordinate with one decimal. The standard formatting of floats would be larger than all numbers on the
/// page.
pub fn tenths(value: f32) -> String {
    // The diagram is a few thousand tenths wide.
    let tenths = (value * 10.0).round() as i32;
    let sign = if tenths < 0 { "-" } else { "" };
    format!("{sign}{}.{}", tenths.abs() / 10, tenths.abs() % 10)
}

/// The point at a fraction (0 to 1) of a path's length.
pub fn along(way: &[Point], share: f32) -> Point {
    let length = |(from, to): (&Point, &Point)| ((to.0 - from.0).powi(2) + (to.1 - from.1).powi(2)).sqrt();
    let legs = || way.iter().zip(way.iter().skip(1));
    let mut left = legs().map(length).sum::<f32>() * share.clamp(0.0, 1.0);
    for (from, to) in legs() {
        let leg = length((from, to));
        if left <= leg && leg > 0.0 {
            let part = left / leg;
            return (from.0 + (to.0 - from.0) * part, from.1 + (to.1 - from.1) * part);
        }
        left -= leg;
    }
    way.last().copied().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn members(count: u8) -> Vec<String> {
        (0..count).map(|index| format!("etcd-{index}")).collect()
    }

    fn overlap(a: Rect, b: Rect) -> bool {
        a.x < b.x + b.w && b.x < a.x + a.w && a.y < b.y + b.h && b.y < a.y + a.h
    }

    fn check(shape: Shape, members: &[String]) {
        let count = members.len();
        let picture = picture(shape, members);
        for (index, a) in picture.placed.iter().enumerate() {
            let Rect { x, y, w, h } = a.rect;
            assert!(
                x >= 0.0 && y >= 0.0 && x + w <= picture.width && y + h <= picture.height,
                "{} leaves the picture ({shape:?}, {count} members)",
                a.name
            );
            assert!(h >= 34.0, "{} is too low to hit with a finger", a.name);
            for b in &picture.placed[index + 1..] {
                let boxes = a.look == Look::Node && b.look != Look::Node;
                assert!(
                    boxes || !overlap(a.rect, b.rect),
                    "{} lies on {} ({shape:?}, {count} members)",
                    a.name,
                    b.name
                );
            }
        }
    }

    #[test]
    fn boxes_do_not_overlap() {
        for shape in [Shape::Wide, Shape::Tall] {
            for count in 0..=16 {
                check(shape, &members(count));
            }
        }
    }

    #[test]
    fn every_component_in_the_notes_is_drawn() {
        for shape in [Shape::Wide, Shape::Tall] {
            let picture = picture(shape, &members(3));
            for name in ["etcd-2", "kube-apiserver", "kube-scheduler", "kube-controller-manager", "node worker2"] {
                assert!(picture.find(name).is_some(), "{name}");
            }
            for node in (0..3).map(|node| Nodes::FEW.name(node)) {
                for part in ON_EVERY_NODE {
                    assert!(picture.find(&format!("{part} {node}")).is_some(), "{part} {node}");
                }
            }
        }
    }

    #[test]
    fn a_message_and_its_response_share_a_line() {
        let picture = picture(Shape::Wide, &members(3));
        let there = picture.way("etcd-0", "etcd-1").expect("members talk");
        let mut back = picture.way("etcd-1", "etcd-0").expect("members talk");
        back.reverse();
        assert_eq!(there, back);
        assert_eq!(picture.way("etcd-0", "nobody"), None);
    }

    #[test]
    fn coordinates_have_one_decimal_place() {
        assert_eq!(tenths(0.0), "0.0");
        assert_eq!(tenths(12.34), "12.3");
        assert_eq!(tenths(-0.46), "-0.5");
    }

    #[test]
    fn positions_on_a_line_are_proportional_to_its_length() {
        let way = [(0.0, 0.0), (10.0, 0.0), (10.0, 30.0)];
        assert_eq!(along(&way, 0.0), (0.0, 0.0));
        assert_eq!(along(&way, 0.5), (10.0, 10.0));
        assert_eq!(along(&way, 2.0), (10.0, 30.0));
        assert_eq!(along(&[], 0.5), (0.0, 0.0));
    }
}
