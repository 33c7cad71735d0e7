//! The small map of a cluster: the part that acts in its color, and the numbered path that has led to it.

pub mod mastery;

use crate::component::{Family, target_of};
use crate::element::{self, el};
use crate::insides::profile::profile;
use protocol::decisions::{Component, Target};
use protocol::{Part, Program};

/// An element of the map. A press asks for the inside of a component.
pub type Node = element::Node<Target>;

/// In the map's own units, in which its text has 13. At 335 px, the text has 16 px.
const WIDTH: i32 = 272;
const BOX_HEIGHT: i32 = 26;
/// The tops of the rows: two in the control plane, two on a node, and one below two nodes.
const ROWS: [i32; 5] = [8, 44, 90, 124, 178];
/// The most nodes that are told apart.
const NODES_MAX: usize = 2;
/// The most numbers on one box.
const NUMBERS_MAX: usize = 3;

const API_SERVER: Place = Place::Central(Program::ApiServer);

/// A box of the map. A number is the index of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Place {
    You,
    Etcd,
    Central(Program),
    OnNode(Program, usize),
    Pods(usize),
    Dns,
}

/// Draws the map as an `<svg>` element, with a button for each component.
///
/// The part at index `i` of `path` gets the number `i + 1`, and the connections between the parts are marked. A pod is
/// on the node that the path has named last, so pass [`Part::Pods`] to name another. A Service stands for kube-proxy's
/// rules. A part without a box, such as an object, only uses up its number.
pub fn draw(acting: Option<&Part>, path: &[Part]) -> Node {
    let map = Map::new(acting, path);
    map.svg(|place| map.button(place)).with("role", "group").with("aria-label", "Map of the cluster")
}

/// The same map as markup, without buttons and hidden from screen readers.
pub fn markup(acting: Option<&Part>, path: &[Part]) -> String {
    let map = Map::new(acting, path);
    map.svg(|place| map.shape(place)).with("aria-hidden", "true").markup()
}

/// The part that stands for a component on the map.
pub fn part_of(component: Component) -> Part {
    match component {
        Component::Etcd => Part::Member("etcd".into()),
        Component::Program(program) => program.all(),
        Component::Dns => Part::Other("coredns".into()),
    }
}

impl Place {
    fn component(self) -> Option<Component> {
        match self {
            Self::Etcd => Some(Component::Etcd),
            Self::Central(program) | Self::OnNode(program, _) => Some(Component::Program(program)),
            Self::Dns => Some(Component::Dns),
            Self::You | Self::Pods(_) => None,
        }
    }

    /// The next box on the way to the API server.
    fn parent(self) -> Option<Self> {
        match self {
            API_SERVER => None,
            Self::Pods(node) => Some(Self::OnNode(Program::Runtime, node)),
            Self::OnNode(Program::Runtime, node) => Some(Self::OnNode(Program::Kubelet, node)),
            _ => Some(API_SERVER),
        }
    }

    /// It and all of its parents.
    fn lineage(self) -> Vec<Self> {
        std::iter::successors(Some(self), |place| place.parent()).collect()
    }
}

struct Map {
    /// The nodes that the path has named last, by name.
    nodes: Vec<String>,
    path: Vec<Option<Place>>,
    acting: Option<Place>,
}

/// The node of a part that is drawn on one.
fn node_of(part: &Part) -> Option<&str> {
    let is_central = part.member().is_some() || part.program().is_some_and(|it| Program::CONTROL_PLANE.contains(&it));
    part.node().filter(|_| !is_central)
}

impl Map {
    fn new(acting: Option<&Part>, path: &[Part]) -> Self {
        let mut nodes: Vec<String> = Vec::new();
        for node in path.iter().chain(acting).rev().filter_map(node_of) {
            if nodes.len() < NODES_MAX && !nodes.iter().any(|known| known == node) {
                nodes.push(node.to_owned());
            }
        }
        nodes.sort();

        let mut current = path.iter().chain(acting).find_map(node_of).map(str::to_owned);
        let mut locate = |part: &Part| {
            current = node_of(part).map(str::to_owned).or(current.take());
            let node = current.as_ref().map_or(Some(0), |current| nodes.iter().position(|node| node == current));

            match (target_of(part).map(|target| target.component), part) {
                (Some(Component::Etcd), _) => Some(Place::Etcd),
                (Some(Component::Dns), _) => Some(Place::Dns),
                (Some(Component::Program(it)), _) if Program::CONTROL_PLANE.contains(&it) => Some(Place::Central(it)),
                (Some(Component::Program(program)), _) => Some(Place::OnNode(program, node?)),
                (None, Part::Learner | Part::Kubectl) => Some(Place::You),
                (None, Part::Service { name, .. }) if name == "kube-dns" => Some(Place::Dns),
                (None, Part::Service { .. }) => Some(Place::OnNode(Program::KubeProxy, node?)),
                (None, Part::Pod { .. } | Part::Pods(_)) => Some(Place::Pods(node?)),
                (None, _) => None,
            }
        };

        let path = path.iter().map(&mut locate).collect();
        let acting = acting.and_then(locate);
        Self { nodes, path, acting }
    }

    fn is_split(&self) -> bool {
        self.nodes.len() > 1
    }

    fn places(&self) -> Vec<Place> {
        let central = [Program::ControllerManager, Program::Scheduler].map(Place::Central);
        let mut places = vec![central[0], central[1], Place::Etcd, Place::You, API_SERVER];
        for node in 0..self.nodes.len().max(1) {
            places.extend(Program::ON_EVERY_NODE.map(|program| Place::OnNode(program, node)));
            places.push(Place::Pods(node));
        }
        places.push(Place::Dns);
        places
    }

    /// The left edge, the top and the width of a box.
    fn frame(&self, place: Place) -> (i32, i32, i32) {
        let column = |index: i32, row: usize| (7 + 88 * index, ROWS[row], 82);
        let half =
            |node: usize, left: i32, row: usize, width: i32| (if node == 0 { 0 } else { 139 } + left, ROWS[row], width);

        match (place, self.is_split()) {
            (Place::You, _) => (1, ROWS[1] + 4, 36),
            (API_SERVER, _) => (53, ROWS[1], 212),
            (Place::Central(Program::ControllerManager), _) => column(0, 0),
            (Place::Central(_), _) => column(1, 0),
            (Place::Etcd, _) => column(2, 0),
            (Place::OnNode(Program::Kubelet, _), false) => column(0, 2),
            (Place::OnNode(Program::KubeProxy, _), false) => column(1, 2),
            (Place::OnNode(..), false) => column(0, 3),
            (Place::Pods(_), false) => (103, ROWS[3], 66),
            (Place::Dns, false) => column(2, 2),
            (Place::OnNode(Program::Kubelet, node), true) => half(node, 70, 2, 58),
            (Place::OnNode(Program::KubeProxy, node), true) => half(node, 49, 3, 79),
            (Place::OnNode(_, node), true) => half(node, 5, 2, 58),
            (Place::Pods(node), true) => half(node, 5, 3, 38),
            (Place::Dns, true) => column(1, 4),
        }
    }

    /// The connection between a box and its parent, as the data of a path.
    fn wire(&self, place: Place) -> Option<String> {
        let (left, top, width) = self.frame(place);
        let (parent_left, parent_top, _) = self.frame(place.parent()?);
        let middle = top + BOX_HEIGHT / 2;

        let x = match (place, self.is_split()) {
            (Place::You, _) => return Some(format!("M{} {}H{parent_left}", left + width, middle - 2)),
            (Place::Pods(_), false) | (Place::OnNode(Program::Runtime, _), true) => {
                return Some(format!("M{} {middle}H{}", left + width / 2, parent_left + 1));
            }
            // These two pass between other boxes.
            (Place::OnNode(Program::KubeProxy, _), true) => left + 17,
            (Place::Dns, true) => WIDTH / 2,
            (Place::OnNode(Program::Runtime, _) | Place::Pods(_), _) => left + width / 2,
            _ => (left + width / 2).max(parent_left + 14),
        };
        Some(format!("M{x} {middle}V{}", parent_top + BOX_HEIGHT / 2))
    }

    /// The boxes whose wires the path has used, and its packets, which need no API server.
    fn ways(&self) -> (Vec<Place>, Vec<(Place, Place)>) {
        let is_network = |place| matches!(place, Place::Pods(_) | Place::Dns | Place::OnNode(Program::KubeProxy, _));
        let mut wires = Vec::new();
        let mut packets = Vec::new();

        let mut places = self.path.iter().flatten().copied();
        let Some(mut from) = places.next() else { return (wires, packets) };
        for to in places {
            match (from, to) {
                (Place::Pods(_), other) | (other, Place::Pods(_)) if is_network(other) => {
                    packets.extend((from != to).then_some((from, to)));
                }
                // The client is not on the path, or runs on a node.
                (Place::You | Place::Dns, Place::OnNode(Program::KubeProxy, _)) | (_, Place::Dns) => {}
                _ => {
                    let lineages = [from.lineage(), to.lineage()];
                    let is_shared = |place: &&Place| lineages.iter().all(|lineage| lineage.contains(place));
                    wires.extend(lineages.iter().flatten().filter(|place| !is_shared(place)));
                }
            }
            // CoreDNS answers its client, which then goes on.
            if to != Place::Dns {
                from = to;
            }
        }
        (wires, packets)
    }

    fn svg(&self, draw_box: impl Fn(Place) -> Node) -> Node {
        let height = if self.is_split() { ROWS[4] + BOX_HEIGHT + 1 } else { ROWS[3] + BOX_HEIGHT + 7 };
        let (used, packets) = self.ways();
        let wire = |place: Place| {
            let class = if used.contains(&place) { "map-wire is-used" } else { "map-wire" };
            Some(el("path", class).with("d", &self.wire(place)?))
        };

        let layers = [
            self.zones(),
            self.places().into_iter().filter_map(wire).collect(),
            packets.into_iter().map(|(from, to)| self.packet(from, to)).collect(),
            self.places().into_iter().map(draw_box).collect(),
            self.places().into_iter().filter_map(|place| self.badge(place)).collect(),
        ];
        let layers = layers.into_iter().map(|layer| el("g", "").kids(layer)).collect();
        el("svg", "small-map").with("viewBox", &format!("0 0 {WIDTH} {height}")).kids(layers)
    }

    fn zones(&self) -> Vec<Node> {
        // Your machine is not part of the control plane, which leaves a corner out for it.
        let outline = "M13 1H259a12 12 0 0 1 12 12V64a12 12 0 0 1-12 12H57a12 12 0 0 1-12-12V50a9 9 0 0 0-9-9H13\
                       a12 12 0 0 1-12-12V13A12 12 0 0 1 13 1Z";
        let mut zones = vec![el("path", "map-zone").with("d", outline)];
        let top = ROWS[2] - 6;

        match &self.nodes[..] {
            [first, second] => {
                for (left, node) in [(1, first), (139, second)] {
                    zones.push(rectangle("map-zone", (left, top, 132), 88, 12));
                    zones.push(label("map-node", left + 100, ROWS[3] + 37, node));
                }
            }
            nodes => {
                zones.push(rectangle("map-zone", (1, top, WIDTH - 2), 72, 12));
                zones.push(label("map-node", 224, ROWS[3] + BOX_HEIGHT / 2, nodes.first().map_or("a node", |it| it)));
            }
        }
        zones
    }

    /// A packet's way, which hangs below the boxes.
    fn packet(&self, from: Place, to: Place) -> Node {
        let [(x1, y1), (x2, y2)] = [from, to].map(|place| {
            let (left, top, width) = self.frame(place);
            (left + width / 2, top + BOX_HEIGHT / 2)
        });
        let sag = if y1 == y2 { y1 + 46 } else { y1.max(y2) };
        el("path", "map-packet").with("d", &format!("M{x1} {y1}Q{} {sag} {x2} {y2}", (x1 + x2) / 2))
    }

    fn numbers(&self, place: Place) -> Vec<String> {
        let visits = (1..).zip(&self.path).filter(|(_, visited)| **visited == Some(place));
        visits.map(|(number, _): (usize, _)| number.to_string()).collect()
    }

    fn badge(&self, place: Place) -> Option<Node> {
        let numbers = self.numbers(place);
        let text = numbers[numbers.len().saturating_sub(NUMBERS_MAX)..].join(",");
        let badge_width = 9 + 6 * i32::try_from(text.len()).ok().filter(|length| *length > 0)?;
        let (left, top, width) = self.frame(place);

        let badge_left = left + width + 4 - badge_width;
        let shape = rectangle("", (badge_left, top - 8, badge_width), 15, 8);
        let text = label("", badge_left + badge_width / 2, top, &text);
        Some(el("g", "map-number").with("aria-hidden", "true").kid(shape).kid(text))
    }

    fn shape(&self, place: Place) -> Node {
        let (name, family) = match (place, place.component().map(profile)) {
            (_, Some(profile)) => (profile.short_name, profile.family),
            (Place::You, None) => ("you", Family::Learner),
            (_, None) => ("pods", Family::Node),
        };
        let state = match () {
            () if self.acting == Some(place) => " is-acting",
            () if self.path.contains(&Some(place)) => " is-visited",
            () => "",
        };
        let frame @ (left, top, width) = self.frame(place);
        let height = if place == Place::You { BOX_HEIGHT - 4 } else { BOX_HEIGHT };
        let radius = if place.component().is_some() { 7 } else { height / 2 };

        el("g", &format!("map-part {}{state}", family.class())).kid(rectangle("", frame, height, radius)).kid(label(
            "",
            left + width / 2,
            top + height / 2,
            name,
        ))
    }

    fn button(&self, place: Place) -> Node {
        let shape = self.shape(place);
        let Some(component) = place.component() else { return shape };
        let instance = if let Place::OnNode(_, node) = place { self.nodes.get(node).cloned() } else { None };

        let mut name = profile(component).short_name.to_owned();
        name.extend(instance.iter().filter(|_| self.is_split()).map(|node| format!(" on {node}")));
        name.extend(self.numbers(place).iter().map(|number| format!(", step {number}")));

        shape
            .with("role", "button")
            .with("tabindex", "0")
            .with("aria-label", &name)
            .with("aria-current", &(self.acting == Some(place)).to_string())
            .on_press(Target { component, instance, focus: None })
    }
}

fn rectangle(class: &str, (left, top, width): (i32, i32, i32), height: i32, radius: i32) -> Node {
    let sizes = [("x", left), ("y", top), ("width", width), ("height", height), ("rx", radius)];
    sizes.into_iter().fold(el("rect", class), |node, (name, size)| node.with(name, &size.to_string()))
}

/// A text around a point.
fn label(class: &str, x: i32, y: i32, text: &str) -> Node {
    el("text", class).with("x", &x.to_string()).with("y", &y.to_string()).text(text)
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocol::decisions::COMPONENTS;

    #[test]
    fn every_component_has_one_button_and_only_the_acting_one_is_filled() {
        for (component, _) in COMPONENTS {
            let part = part_of(component);
            let map = draw(Some(&part), &[]);

            assert_eq!(map.actions().iter().filter(|target| target.component == component).count(), 1);
            assert_eq!(markup(Some(&part), &[]).matches("is-acting").count(), 1);
        }
    }

    #[test]
    fn components_only_hear_of_each_other_through_the_api_server() {
        let path = [Program::ControllerManager.all(), Program::Scheduler.all(), Program::Kubelet.on("worker1")];
        let (wires, packets) = Map::new(None, &path).ways();

        assert!(packets.is_empty());
        assert!(wires.contains(&Place::OnNode(Program::Kubelet, 0)) && !wires.contains(&Place::Etcd));
    }

    #[test]
    fn a_request_crosses_from_one_node_to_another_without_the_control_plane() {
        let on = |node: &str| Part::Pods(Some(node.into()));
        let path = [on("worker2"), part_of(Component::Dns), Program::KubeProxy.on("worker2"), on("worker1")];
        let map = Map::new(path.last(), &path);
        let rules = Place::OnNode(Program::KubeProxy, 1);

        let packets = vec![(Place::Pods(1), Place::Dns), (Place::Pods(1), rules), (rules, Place::Pods(0))];
        assert_eq!(map.ways(), (Vec::new(), packets));
        assert_eq!((map.acting, map.numbers(rules)), (Some(Place::Pods(0)), vec!["3".to_owned()]));
    }

    #[test]
    fn a_third_node_is_left_out_and_not_drawn_as_another() {
        let path = ["worker1", "worker2", "worker3"].map(|node| Program::Kubelet.on(node));
        let map = Map::new(None, &path);

        assert_eq!(map.nodes, ["worker2", "worker3"]);
        assert_eq!(map.path[0], None);
    }
}
