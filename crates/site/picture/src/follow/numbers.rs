//! The numbers on the arrows that a followed command has used. A later one never moves an earlier one.

use super::event::Label;
use super::space::Space;
use crate::arrows;
use crate::component::{Family, is_meant};
use crate::element::{Node, el};
use crate::layout::{Edge, Look, Picture, Placed, Point, Rect, along, tenths};
use page::follow::Stretch;
use protocol::{Part, Program};

/// The width of a number's disc, and that of one between parts that are close together.
pub const SIZE: f32 = 19.0;
const SMALL_SIZE: f32 = 16.0;
/// The longest distance between a number or a moving label and its arrow.
const REACH: f32 = 70.0;

/// The way of a command so far, with a place for each of its labels.
#[derive(Default)]
pub struct Way {
    numbers: Vec<Number>,
    label: Option<Label>,
}

/// The number of a step in its place.
struct Number {
    stretch: Stretch,
    /// The points of its arrow; empty for a step that happens in one place.
    arrow: Vec<Point>,
    place: Rect,
}

impl Way {
    pub fn plan(picture: &Picture, way: &[Stretch]) -> Self {
        let mut space = Space::of(picture);
        // The places of the arrows' own words stay free for the label of a watch.
        let mut spare_space = space.clone();
        picture.edges.iter().filter_map(|edge| edge.label).for_each(|(_, place)| spare_space.take(place));

        let mut numbers = Vec::new();
        let mut numbered = Vec::new();
        let mut heard = None;
        for stretch in way {
            let edge = edge_of(picture, stretch);
            // The control plane's own kube-proxy is folded away, and its siblings have the number.
            let has_arrow = |other: &Stretch| other.number == stretch.number && edge_of(picture, other).is_some();
            if edge.is_none() && stretch.from.program() == Some(Program::KubeProxy) && way.iter().any(has_arrow) {
                continue;
            }
            let anchor = match (edge, picture.stands(&stretch.from)) {
                (Some(edge), _) => along(&edge.points, 0.5),
                // A worker has its name and its switch at the bottom.
                (None, Some(Placed { rect, look: Look::Node(_), .. })) => (rect.x + SIZE / 2.0, rect.y),
                (None, Some(Placed { rect, .. })) => (rect.x + SIZE / 2.0, rect.bottom()),
                (None, None) => continue,
            };
            // The workers of a large cluster share one arrow.
            if numbered.contains(&(stretch.number, anchor)) {
                continue;
            }
            numbered.push((stretch.number, anchor));

            let place =
                place_of_disc(&spare_space, anchor, REACH / 2.0).or_else(|| place_of_disc(&space, anchor, REACH));
            // A step without its number would be worse than a number on its arrow.
            let place = place.unwrap_or(Rect::centered(anchor, SMALL_SIZE, SMALL_SIZE));
            space.take(place.inset(-1.0));
            spare_space.take(place.inset(-1.0));

            let arrow = edge.map(|edge| edge.points.clone()).unwrap_or_default();
            numbers.push(Number { stretch: stretch.clone(), arrow, place });
            heard = stretch.event.as_ref().map(|event| (event, anchor)).or(heard);
        }

        let label = heard.and_then(|(event, anchor)| Label::place(&space, event, anchor));
        Self { numbers, label }
    }

    /// The places of the numbers and of the watch's label.
    pub fn places(&self) -> impl Iterator<Item = Rect> {
        self.numbers.iter().map(|number| number.place).chain(self.label.as_ref().map(|label| label.place))
    }

    /// The place for the words of a message that travels along a line; `None` if the other labels leave it none.
    pub fn place_of_words(&self, picture: &Picture, line: &[Point], width: f32) -> Option<Rect> {
        let mut space = Space::of(picture);
        self.places().for_each(|place| space.take(place.inset(-2.0)));
        [SIZE + 1.0, SMALL_SIZE].into_iter().find_map(|height| space.nearest(along(line, 0.5), (width, height), REACH))
    }

    /// The layers of the arrows, of the watch's label, and of the numbers.
    pub fn draw<A>(&self) -> Vec<Node<A>> {
        let (mut lines, mut discs) = (Vec::new(), Vec::new());
        for Number { stretch, arrow, place } in &self.numbers {
            if let [.., before, tip] = arrow[..] {
                let line = el("path", "follow-shaft").with("d", &arrows::line(arrow));
                let head = el("path", "").with("d", &arrows::head(before, tip));
                lines.push(el("g", &class("follow-way", stretch)).kid(line).kid(head));
            }
            discs.push(disc_of_size(stretch, place.center(), place.w));
        }
        let label = self.label.as_ref().map(Label::draw);
        vec![el("g", "").kids(lines), el("g", "").kids_after(label), el("g", "").kids(discs)]
    }
}

/// A small disc is only chosen where a large one would be much farther from its arrow, or has no place.
fn place_of_disc(space: &Space, anchor: Point, reach: f32) -> Option<Rect> {
    let nearest = |size: f32| space.nearest(anchor, (size, size), reach);
    let small = nearest(SMALL_SIZE)?;
    Some(nearest(SIZE).filter(|large| large.overlaps(small)).unwrap_or(small))
}

fn class(name: &str, stretch: &Stretch) -> String {
    if stretch.is_current {
        format!("{name} is-current {}", Family::of(&stretch.from).class())
    } else {
        name.to_owned()
    }
}

/// The number of a step. The player says the same to a screen reader.
pub(crate) fn disc<A>(stretch: &Stretch, center: Point) -> Node<A> {
    disc_of_size(stretch, center, SIZE)
}

fn disc_of_size<A>(stretch: &Stretch, (x, y): Point, size: f32) -> Node<A> {
    el("g", &class("follow-number", stretch))
        .with("aria-hidden", "true")
        .with("transform", &format!("translate({} {})", tenths(x), tenths(y)))
        .kid(el("circle", "").with("r", &tenths(size / 2.0)))
        .kid(el("text", "").with("y", "4.5").text(&stretch.number.to_string()))
}

/// The arrow between the two ends in either direction, or else the one to the load balancer between them.
fn edge_of<'a>(picture: &'a Picture, Stretch { from, to, .. }: &Stretch) -> Option<&'a Edge> {
    let to = to.as_ref()?;
    let is = |end: &Part, part: &Part| is_meant(end, part) || is_meant(part, end);
    let find = |(a, b): (&Part, &Part)| picture.edges.iter().find(|edge| is(&edge.a, a) && is(&edge.b, b));

    let pairs = [(from, to), (to, from), (from, &Part::Balancer), (to, &Part::Balancer)];
    let is_of_etcd = from.member().or(to.member()).is_some();
    pairs.into_iter().take(if is_of_etcd { 2 } else { 4 }).find_map(find)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::diagram::{Planner, Sight};
    use crate::labels::crosses;
    use crate::layout::tests::ROOMS;
    use crate::{poster::first_scene, still::ground};
    use lesson::spotlight::Spotlight;
    use protocol::{Nodes, StepEvent, store::WriteVerb, writes::Headline};

    /// The way of `kubectl scale` up to a step, in which a watch reports on a ReplicaSet.
    fn way_up_to(last: usize) -> Vec<Stretch> {
        let manager = Program::ControllerManager.all();
        let actors = [
            Part::Learner,
            Part::Member(Nodes::FIRST.into()),
            manager.clone(),
            manager.clone(),
            Program::Scheduler.all(),
            Program::Kubelet.on("worker2"),
            manager,
            Program::KubeProxy.on("worker1"),
        ];
        let stretch = |(number, from): (usize, Part)| {
            let (kind, headline) = ("ReplicaSet".into(), Headline::MarkedForDeletion);
            let event = StepEvent { watcher: from.clone(), verb: WriteVerb::Change, kind, revision: 7, headline };
            let is_current = number == last;
            Stretch { number, from, to: Some(Program::ApiServer.all()), is_current, event: is_current.then_some(event) }
        };
        (1..=last).zip(actors).map(stretch).collect()
    }

    #[test]
    fn between_the_numbers_of_two_workers_a_label_keeps_its_kind() {
        let (scene, _) = first_scene();
        let (objects, spotlight) = (scene.known.objects.open().unwrap(), Spotlight::default());
        let picture =
            Planner::new(ground((756.0, 492.0))).plan(&Sight::new(&scene, &objects, None, &spotlight, &[])).picture;

        let mut way = way_up_to(8);
        way[7].event.as_mut().unwrap().kind = "EndpointSlice".into();
        way.push(Stretch { from: Program::KubeProxy.on("worker2"), ..way[7].clone() });
        let label: Node = Way::plan(&picture, &way).label.unwrap().draw();

        assert!(label.kids.iter().any(|kid| kid.tag == "text" && kid.text.contains("EndpointSlice")), "{label:?}");
    }

    #[test]
    fn no_label_covers_a_part_an_arrow_or_another_label() {
        let (scene, _) = first_scene();
        let (objects, spotlight) = (scene.known.objects.open().unwrap(), Spotlight::default());
        let mut sight = Sight::new(&scene, &objects, None, &spotlight, &[]);
        sight.replicas = Some(3);

        for size in ROOMS.into_iter().chain([(756.0, 492.0), (940.0, 340.0)]) {
            let picture = Planner::new(ground(size)).plan(&sight).picture;
            let parts = picture.placed.iter().filter(|it| !matches!(it.look, Look::Node(_))).map(|it| it.rect);
            let parts: Vec<Rect> = parts.chain(picture.scaler).collect();

            for step in 3..=8 {
                let way = Way::plan(&picture, &way_up_to(step));
                assert!(way.label.is_some(), "step {step} has no label in {size:?}");

                let words = way.place_of_words(&picture, &way.numbers[step - 1].arrow, 100.0);
                let places: Vec<Rect> = way.places().chain(words).collect();
                for (index, place) in places.iter().enumerate() {
                    let covers = parts.iter().chain(&places[..index]).any(|other| other.overlaps(place.inset(0.5)));
                    let is_crossed = picture.edges.iter().any(|edge| crosses(&edge.points, *place));
                    assert!(!covers && !is_crossed, "label {index} of step {step} in {size:?}");
                }
            }
        }
    }
}
