//! The numbers on the arrows that a followed command has used. A later one never moves an earlier one.

use crate::arrows;
use crate::component::{Family, is_meant};
use crate::element::{Node, el};
use crate::labels::crosses;
use crate::layout::{Edge, Look, Picture, Placed, Point, Rect, along, tenths};
use page::follow::Stretch;
use protocol::{Part, Program};

/// The width of a number's disc.
pub const SIZE: f32 = 19.0;

/// The way so far, as a layer of the diagram.
pub fn draw<A>(picture: &Picture, way: &[Stretch]) -> Vec<Node<A>> {
    let (mut lines, mut discs) = (Vec::new(), Vec::new());
    let mut taken: Vec<Rect> = Vec::new();
    let mut numbered = Vec::new();
    let mut heard = None;

    for stretch in way {
        let edge = edge_of(picture, stretch);
        // The control plane's own kube-proxy is folded away, and its siblings have the number.
        let has_arrow = |other: &Stretch| other.number == stretch.number && edge_of(picture, other).is_some();
        if edge.is_none() && stretch.from.program() == Some(Program::KubeProxy) && way.iter().any(has_arrow) {
            continue;
        }
        let points = match (edge, picture.stands(&stretch.from)) {
            (Some(edge), _) => edge.points.clone(),
            (None, Some(Placed { rect, look, .. })) => {
                // A worker has its name and its switch at the bottom.
                let y = if matches!(look, Look::Node(_)) { rect.y } else { rect.bottom() };
                vec![(rect.x, y), (rect.x + SIZE, y)]
            }
            (None, None) => continue,
        };
        // The workers of a large cluster share one arrow.
        let key = (stretch.number, points.first().copied());
        if numbered.contains(&key) {
            continue;
        }
        numbered.push(key);

        if let (Some(_), [.., before, tip]) = (edge, &points[..]) {
            let line = el("path", "follow-shaft").with("d", &arrows::line(&points));
            let head = el("path", "").with("d", &arrows::head(*before, *tip));
            lines.push(el("g", &class("follow-way", stretch)).kid(line).kid(head));
        }
        let place = free_place(picture, &points, &taken);
        taken.push(place);
        discs.push(disc(stretch, place.center()));
        heard = stretch.event.as_ref().map(|event| (event, edge, along(&points, 0.5))).or(heard);
    }

    let label = heard.map(|(event, edge, middle)| super::event::draw(picture, event, edge, middle, &taken));
    vec![el("g", "").kids(lines), el("g", "").kids(discs), el("g", "").kids_after(label)]
}

fn class(name: &str, stretch: &Stretch) -> String {
    if stretch.is_current {
        format!("{name} is-current {}", Family::of(&stretch.from).class())
    } else {
        name.to_owned()
    }
}

/// The number of a step. The player says the same to a screen reader.
pub(crate) fn disc<A>(stretch: &Stretch, (x, y): Point) -> Node<A> {
    el("g", &class("follow-number", stretch))
        .with("aria-hidden", "true")
        .with("transform", &format!("translate({} {})", tenths(x), tenths(y)))
        .kid(el("circle", "").with("r", &tenths(SIZE / 2.0)))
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

/// The place near the middle of a line that covers least.
fn free_place(picture: &Picture, line: &[Point], taken: &[Rect]) -> Rect {
    let mut best = (f32::MAX, Rect::new(0.0, 0.0, SIZE, SIZE));
    for share in [0.5, 0.4, 0.6, 0.25, 0.75, 0.1, 0.9] {
        let (x, y) = along(line, share);
        for row in [0.0, 0.7, 1.75, 2.8, 3.85, 4.9, 5.95] {
            for (right, down) in [(1.0, 0.0), (-1.0, 0.0), (0.0, -1.0), (0.0, 1.0)] {
                let place = Rect::centered((x + right * row * SIZE, y + down * row * SIZE), SIZE, SIZE);
                let cost = row + 6.0 * (share - 0.5).abs() + harm(picture, place.inset(0.5), taken);
                // Away from its line, a number has to continue a row.
                let is_attached = row < 1.0 || taken.iter().any(|other| other.overlaps(place.inset(-2.0)));
                if is_attached && cost < best.0 {
                    best = (cost, place);
                }
            }
        }
    }
    best.1
}

/// How bad it is to cover a place, as a distance from the arrow in discs.
fn harm(picture: &Picture, place: Rect, taken: &[Rect]) -> f32 {
    if !Rect::new(0.0, 0.0, picture.width, picture.height).contains(place) || taken.iter().any(|it| it.overlaps(place))
    {
        return 100.0;
    }

    let mut harm = 0.0;
    for placed in &picture.placed {
        let solid = if let Look::Node(title) = placed.look { title } else { placed.rect };
        harm += if solid.overlaps(place) { 2.0 } else { 0.0 };
        harm += if solid.inset(6.0).overlaps(place) { 8.0 } else { 0.0 };
    }
    for edge in &picture.edges {
        harm += if crosses(&edge.points, place) { 2.5 } else { 0.0 };
        harm += if edge.label.is_some_and(|(_, label)| label.overlaps(place)) { 8.0 } else { 0.0 };
    }
    harm
}
