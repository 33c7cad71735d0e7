//! The positions of everything on the diagram, in units of its view box, which grow with the pane.

use crate::component::is_meant;
use crate::labels::crosses;
use crate::records::Place;
use protocol::{Part, Program};

pub use geometry::{Point, along, distance, legs, tenths, towards};

pub type Rect = geometry::Rect<f32>;

/// The space around the diagram.
pub const EDGE: f32 = 2.0;
/// The least height of what you can press, in pixels.
pub const TARGET: f32 = 24.0;
/// The least height of a box with two lines.
pub const TWO_LINES: f32 = 34.0;
/// The size of the buttons in the bottom right corner.
pub const TOOLS: Point = (94.0, 28.0);
/// Below this width, the layouts are tall.
pub const WIDE: f32 = 700.0;
/// The pixels of a unit in the smallest pane, at which no text is below 12 px.
pub const ZOOM_MIN: f32 = 0.925;
/// The same in a presentation, where no text is below 16 px.
pub const PRESENTED_ZOOM_MIN: f32 = 1.25;
/// The share of its size that a picture keeps when it zooms out.
const ZOOM_STEP: f32 = 0.85;
/// The space between the workers and the Service, through which the traffic runs.
pub const ABOVE: f32 = 16.0;

/// The size for which to lay out a presentation of this size, so that its text has at least 16 px.
pub fn seen_from_afar((width, height): Point) -> Point {
    let scale = ZOOM_MIN / PRESENTED_ZOOM_MIN;
    (width * scale, height * scale)
}

/// What decides a layout, besides the machines. Nothing that happens in the cluster belongs here.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Wants {
    /// The available size in CSS pixels.
    pub size: Point,
    /// Control plane nodes whose pods are unfolded.
    pub open: Vec<String>,
    /// The number of rows in the list of records.
    pub rows: usize,
    /// The height of those that you have unfolded, which the pods do not have to give up.
    pub overhang: f32,
    /// Whether a single control plane's own kubelet, kube-proxy and runtime are unfolded.
    pub has_agents: bool,
    pub density: Density,
    /// Whether everything is a step smaller, so that more fits.
    pub is_zoomed_out: bool,
}

/// How much room the components get.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Density {
    #[default]
    Easy,
    /// Low boxes and short arrows.
    Tight,
}

/// The appearance of a component.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Look {
    /// A box around other components, with the place of its name.
    Node(Rect),
    /// A node in a crowd: only its name.
    Tile,
    /// A name in a small box.
    Chip,
    /// A chip that is beside the point where it is, such as the kubelet of a control plane node.
    Minor,
    /// The bar at which the arrows meet.
    Hub,
    /// An etcd member in a control plane.
    Store,
    /// The only member, around the list of records, with the place of its name.
    Holder(Rect),
}

/// A component with its position.
#[derive(Clone, Debug, PartialEq)]
pub struct Placed {
    pub part: Part,
    /// The displayed label, without text that the surrounding box already contains.
    pub label: String,
    /// What it does, in a few words; shown if there is room.
    pub job: &'static str,
    pub look: Look,
    pub rect: Rect,
}

/// An arrow from a caller `a` to `b`. A program without a node stands for all of its processes.
#[derive(Clone, Debug, PartialEq)]
pub struct Edge {
    pub a: Part,
    pub b: Part,
    pub points: Vec<Point>,
    /// What the caller does: the best wording first, then shorter ones. A line break divides lines.
    pub words: &'static [&'static str],
    /// The wording that fits, and its place.
    pub label: Option<(&'static str, Rect)>,
}

impl Edge {
    pub fn new(a: &Part, b: &Part, points: Vec<Point>) -> Self {
        Self { a: a.clone(), b: b.clone(), points, words: &[], label: None }
    }

    /// Whether it stands for the arrows of all workers.
    pub fn is_shared(&self) -> bool {
        matches!(self.a, Part::Process(Program::Kubelet | Program::KubeProxy, None))
    }

    /// Whether it is between two etcd members, of which either can be the caller.
    pub fn is_between_members(&self) -> bool {
        matches!((&self.a, &self.b), (Part::Member(_), Part::Member(_)))
    }
}

/// The space for the pods of a node.
#[derive(Clone, Debug, PartialEq)]
pub struct Room {
    /// Empty for the pods without a node.
    pub node: String,
    pub pods: Rect,
    /// The line for the system pods, if there is room for one.
    pub fold: Option<Rect>,
    /// Where the traffic of a Service runs up beside the node, if there is room for that.
    pub trunk: Option<f32>,
}

/// The complete layout.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Picture {
    pub width: f32,
    pub height: f32,
    /// The components. Boxes come before their contents.
    pub placed: Vec<Placed>,
    pub edges: Vec<Edge>,
    /// Frames around several components, and the backgrounds of pods, each with its CSS class.
    pub frames: Vec<(&'static str, Rect)>,
    /// Texts that belong to no component, each with its CSS class and the left end of its baseline.
    pub captions: Vec<(&'static str, Point, &'static str)>,
    /// The places of components and nodes that do not exist yet.
    pub outlines: Vec<Placed>,
    /// The power switches, each with the name of its node.
    pub switches: Vec<(String, Rect)>,
    pub rooms: Vec<Room>,
    pub list: Option<Place>,
    /// The space for the Service in front of the nodes, and for whoever calls it.
    pub strip: Option<Rect>,
    pub name_server: Option<Rect>,
    /// Where a notice can be if the strip has no room for it, the best place first.
    pub notices: Vec<Rect>,
    /// The space for a hint on how to read the diagram.
    pub margin: Option<Rect>,
    /// The place of the buttons − and +.
    pub scaler: Option<Rect>,
    /// Whether the diagram is too long to be visible as a whole, and scrolls.
    pub is_long: bool,
    /// The least height of what you can press.
    pub target: f32,
    /// Whether it only has the parts that a lesson names, and no tools or hints.
    pub is_excerpt: bool,
}

impl Picture {
    /// An empty picture for a space of this size in CSS pixels. Large screens and projectors get larger text.
    pub fn for_wants(&Wants { size: (width, height), is_zoomed_out, .. }: &Wants) -> Self {
        let step = if is_zoomed_out { ZOOM_STEP } else { 1.0 };
        let zoom_for = |(w, h): Point| ((width / w).min(height / h) * step).clamp(ZOOM_MIN, 2.6);
        let is_wide = width / ZOOM_MIN >= WIDE;
        let zoom = zoom_for(if is_wide { (860.0, 410.0) } else { (420.0, 436.0) });

        // More height would only be empty. A tall layout is probably on a phone, and gets pressed with a finger.
        let (height_max, target) =
            if is_wide { (590.0 / step, TARGET) } else { (720.0, (TARGET / zoom).ceil().max(TARGET)) };
        Self { width: (width / zoom).max(360.0), height: (height / zoom).min(height_max), target, ..Self::default() }
    }

    /// Whether there is height to spare, which goes into padding.
    pub fn is_roomy(&self, wants: &Wants) -> bool {
        self.is_wide() && self.height >= 545.0 && !wants.is_zoomed_out && wants.density == Density::Easy
    }

    /// Whether the pane is so low that the first cluster only fits with the least gaps, as above a laptop's console.
    pub fn is_flat(&self) -> bool {
        self.is_wide() && self.height < 345.0
    }

    pub fn is_wide(&self) -> bool {
        self.width >= WIDE
    }

    /// The attribute `viewBox`.
    pub fn view_box(&self) -> String {
        format!("0 0 {} {}", tenths(self.width), tenths(self.height))
    }

    /// Makes the picture at least as long as its contents.
    pub fn finish(mut self, bottom: f32) -> Self {
        self.is_long = bottom > self.height + 1.0;
        self.height = self.height.max(bottom);
        self
    }

    /// Labels the arrows, which takes longer than the rest of a layout.
    pub fn labelled(mut self) -> Self {
        super::labels::place(&mut self);
        self
    }

    pub fn put(&mut self, part: &Part, label: &str, job: &'static str, look: Look, rect: Rect) {
        self.placed.push(Placed { part: part.clone(), label: label.to_owned(), job, look, rect });
    }

    /// Places etcd around the list of records, whose title has its name.
    pub fn put_holder(&mut self, member: &Part, rect: Rect, list: Place) {
        let name = Rect { w: list.button().x - list.head.x, ..list.head };
        self.put(member, "etcd", "", Look::Holder(name), rect);
        self.list = Some(list);
    }

    pub fn arrow(&mut self, a: &Part, b: &Part, words: &'static [&'static str], points: Vec<Point>) {
        self.edges.push(Edge { words, ..Edge::new(a, b, points) });
    }

    pub fn find(&self, part: &Part) -> Option<&Placed> {
        self.placed.iter().find(|placed| placed.part == *part)
    }

    /// Finds a component, or the node it runs on if that is in a crowd.
    pub fn stands(&self, part: &Part) -> Option<&Placed> {
        if self.outlines.iter().any(|outline| outline.part == *part) {
            return None;
        }
        self.find(part).or_else(|| self.find(&Part::Node(part.node()?.into())))
    }

    /// The button behind which an agent of the control plane is folded.
    pub fn fold_of(&self, part: &Part) -> Option<Rect> {
        let is_agent = part.program().is_some_and(|program| Program::ON_EVERY_NODE.contains(&program));
        let room = self.rooms.iter().find(|room| Some(room.node.as_str()) == part.node())?;
        room.fold.filter(|_| is_agent && !self.is_excerpt && self.stands(part).is_some_and(|it| it.part != *part))
    }

    /// The way from a fold to the hub below it that passes no component.
    fn way_around(&self, fold: Rect, hub: Rect) -> Vec<Point> {
        let (start, end, lane) = (fold.center().1, hub.center().1, fold.right() + 4.0);
        let down = vec![(fold.right(), start), (lane, start), (lane, hub.y)];
        let mut solid = self.placed.iter().filter(|placed| !matches!(placed.look, Look::Node(_)));
        if solid.all(|placed| !crosses(&down, placed.rect.inset(1.0))) {
            return down;
        }
        vec![(fold.x, start), (hub.x - 3.0, start), (hub.x - 3.0, end), (hub.x, end)]
    }

    /// The path of a message, which follows the arrow between the components, if there is one.
    pub fn way(&self, from: &Part, to: &Part) -> Option<Vec<Point>> {
        let forward = |from: &Part, to: &Part| {
            let exact = self.edges.iter().find(|edge| edge.b == *to && edge.a == *from);
            if let Some(edge) = exact {
                return Some(edge.points.clone());
            }
            if let Some((fold, hub)) = self.fold_of(from).zip(self.find(to).filter(|it| it.look == Look::Hub)) {
                return Some(self.way_around(fold, hub.rect));
            }
            let shared = self.edges.iter().find(|edge| edge.b == *to && is_meant(&edge.a, from))?;
            Some([&[self.stands(from)?.rect.center()], &shared.points[..]].concat())
        };
        let back = || forward(to, from).map(|way| way.into_iter().rev().collect());
        forward(from, to).or_else(back).or_else(|| {
            // A kubelet calls the API server even before there is one, and the node cannot stand in for that.
            let is_absent = |part: &Part| part.program() == Some(Program::ApiServer) && self.find(part).is_none();
            if self.is_excerpt || is_absent(from) || is_absent(to) {
                return None;
            }

            let place = |part: &Part| self.fold_of(part).or_else(|| Some(self.stands(part)?.rect));
            let (from, to) = (place(from)?, place(to)?);
            (from != to).then(|| vec![from.exit(to.center()), to.exit(from.center())])
        })
    }
}

#[cfg(test)]
pub mod tests {
    use super::*;

    /// The sizes of a laptop, a projector, a tablet and a phone; then of the lowest panes on a laptop and a phone.
    pub const ROOMS: [Point; 6] =
        [(680.0, 364.0), (1_900.0, 900.0), (560.0, 700.0), (380.0, 600.0), (728.0, 300.0), (356.0, 372.0)];

    /// Checks that everything is inside the picture, that boxes do not overlap, and that no arrow crosses a component.
    pub fn check(picture: &Picture, about: &str) {
        let whole = Rect::new(0.0, 0.0, picture.width, picture.height);
        for (index, a) in picture.placed.iter().enumerate() {
            assert!(whole.contains(a.rect), "{} leaves the picture: {about}, {:?}", a.part, a.rect);
            assert!(a.rect.h.min(a.rect.w) >= picture.target, "{} is too small: {about}", a.part);
            let is_node = matches!(a.look, Look::Node(_));
            for b in &picture.placed[index + 1..] {
                let holds = is_node && a.rect.contains(b.rect);
                assert!(holds || !a.rect.inset(0.1).overlaps(b.rect), "{} lies on {}: {about}", a.part, b.part);
            }
            let solid = if let Look::Node(title) = a.look { title } else { a.rect };
            for edge in &picture.edges {
                let crosses = crosses(&edge.points, solid.inset(1.0));
                assert!(!crosses, "the arrow from {} to {} crosses {}: {about}", edge.a, edge.b, a.part);
            }
        }
    }
}
