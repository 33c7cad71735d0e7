//! The small map of a cluster: the part that acts in its color, and the numbered path that has led to it.

pub mod mastery;

use crate::component::{Family, target_of};
use crate::element::{Node, el};
use crate::icon::Icon;
use crate::insides::profile::profile;
use protocol::decisions::Component;
use protocol::{Part, Program};

/// In the map's own units, in which its text has 13. At 335 px, the text has 16 px.
const WIDTH: i32 = 272;
const BOX_HEIGHT: i32 = 26;
/// The tops of the rows: two in the control plane, and two on a node.
const ROWS: [i32; 4] = [8, 44, 90, 124];

const API_SERVER: Place = Place::Central(Program::ApiServer);

/// A box of the map.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Place {
    You,
    Etcd,
    Central(Program),
    OnNode(Program),
    Pods,
    Dns,
}

/// The map as markup, hidden from screen readers. The part at index `i` of `path` gets the number `i + 1`, and the
/// connections between the parts are marked.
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
    fn of(part: &Part) -> Option<Self> {
        if *part == Part::Learner {
            return Some(Self::You);
        }
        Some(match target_of(part)?.component {
            Component::Etcd => Self::Etcd,
            Component::Dns => Self::Dns,
            Component::Program(program) if Program::CONTROL_PLANE.contains(&program) => Self::Central(program),
            Component::Program(program) => Self::OnNode(program),
        })
    }

    fn component(self) -> Option<Component> {
        match self {
            Self::Etcd => Some(Component::Etcd),
            Self::Central(program) | Self::OnNode(program) => Some(Component::Program(program)),
            Self::Dns => Some(Component::Dns),
            Self::You | Self::Pods => None,
        }
    }

    /// The next box on the way to the API server.
    fn parent(self) -> Option<Self> {
        match self {
            API_SERVER => None,
            Self::Pods => Some(Self::OnNode(Program::Runtime)),
            Self::OnNode(Program::Runtime) => Some(Self::OnNode(Program::Kubelet)),
            _ => Some(API_SERVER),
        }
    }

    fn all() -> impl Iterator<Item = Self> {
        let central = [Program::ControllerManager, Program::Scheduler].map(Self::Central);
        let above = [central[0], central[1], Self::Etcd, Self::You, API_SERVER];
        above.into_iter().chain(Program::ON_EVERY_NODE.map(Self::OnNode)).chain([Self::Pods, Self::Dns])
    }

    /// The left edge, the top and the width of its box.
    fn frame(self) -> (i32, i32, i32) {
        let column = |index: i32, row: usize| (7 + 88 * index, ROWS[row], 82);

        match self {
            Self::You => (1, ROWS[1] + 4, 36),
            API_SERVER => (53, ROWS[1], 212),
            Self::Central(Program::ControllerManager) => column(0, 0),
            Self::Central(_) => column(1, 0),
            Self::Etcd => column(2, 0),
            Self::OnNode(Program::Kubelet) => column(0, 2),
            Self::OnNode(Program::KubeProxy) => column(1, 2),
            Self::OnNode(_) => column(0, 3),
            Self::Pods => (103, ROWS[3], 66),
            Self::Dns => column(2, 2),
        }
    }

    /// The icon of a component, on the corner of its box.
    fn icon(self) -> Option<Node> {
        let (left, top, _) = self.frame();
        Some(Icon::of_component(self.component()?).draw((left as f32 + 3.0, top as f32 + 2.0), 13.0))
    }

    /// The connection to its parent, as the data of a path.
    fn wire(self) -> Option<String> {
        let (left, top, width) = self.frame();
        let (parent_left, parent_top, _) = self.parent()?.frame();
        let middle = top + BOX_HEIGHT / 2;

        Some(match self {
            Self::You => format!("M{} {}H{parent_left}", left + width, middle - 2),
            Self::Pods => format!("M{} {middle}H{}", left + width / 2, parent_left + 1),
            _ => format!("M{} {middle}V{}", (left + width / 2).max(parent_left + 14), parent_top + BOX_HEIGHT / 2),
        })
    }
}

struct Map {
    path: Vec<Option<Place>>,
    acting: Option<Place>,
}

impl Map {
    fn new(acting: Option<&Part>, path: &[Part]) -> Self {
        Self { path: path.iter().map(Place::of).collect(), acting: acting.and_then(Place::of) }
    }

    fn svg(&self, draw_box: impl Fn(Place) -> Node) -> Node {
        let height = ROWS[3] + BOX_HEIGHT + 7;
        let wire = |place: Place| {
            let class = if self.path.contains(&Some(place)) { "map-wire is-used" } else { "map-wire" };
            Some(el("path", class).with("d", &place.wire()?))
        };

        let layers = [
            Self::zones(),
            Place::all().filter_map(wire).collect(),
            Place::all().map(draw_box).collect(),
            Place::all().filter_map(|place| self.badge(place)).collect(),
        ];
        let layers = layers.into_iter().map(|layer| el("g", "").kids(layer)).collect();
        el("svg", "small-map").with("viewBox", &format!("0 0 {WIDTH} {height}")).kids(layers)
    }

    fn zones() -> Vec<Node> {
        // Your machine is not part of the control plane, which leaves a corner out for it.
        let outline = "M13 1H259a12 12 0 0 1 12 12V64a12 12 0 0 1-12 12H57a12 12 0 0 1-12-12V50a9 9 0 0 0-9-9H13\
                       a12 12 0 0 1-12-12V13A12 12 0 0 1 13 1Z";
        vec![
            el("path", "map-zone").with("d", outline),
            rectangle("map-zone", (1, ROWS[2] - 6, WIDTH - 2), 72, 12),
            label("map-node", 224, ROWS[3] + BOX_HEIGHT / 2, "a node"),
        ]
    }

    fn badge(&self, place: Place) -> Option<Node> {
        let number = self.path.iter().position(|visited| *visited == Some(place))? + 1;
        let (left, top, width) = place.frame();

        let shape = rectangle("", (left + width - 11, top - 8, 15), 15, 8);
        let text = label("", left + width - 4, top, &number.to_string());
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
        let frame @ (left, top, width) = place.frame();
        let height = if place == Place::You { BOX_HEIGHT - 4 } else { BOX_HEIGHT };
        let radius = if place.component().is_some() { 7 } else { height / 2 };

        el("g", &format!("map-part {}{state}", family.class()))
            .kid(rectangle("", frame, height, radius))
            .kid(label("", left + width / 2, top + height / 2, name))
            .kids_after(place.icon())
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
    fn only_the_acting_component_is_filled() {
        for (component, _) in COMPONENTS {
            assert_eq!(markup(Some(&part_of(component)), &[]).matches("is-acting").count(), 1);
        }
    }
}
