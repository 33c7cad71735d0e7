//! The numbers on the arrows that a followed command has used. A later one never moves an earlier one.

use crate::arrows;
use crate::component::{Family, is_meant};
use crate::element::{Node, el};
use crate::labels::{crosses, cut, width};
use crate::layout::{Edge, Look, Picture, Placed, Point, Rect, along, tenths};
use page::follow::Stretch;
use protocol::{Part, StepEvent};

/// The width of a number's disc.
pub const SIZE: f32 = 19.0;
/// The size of the text in the label of an event, and the most characters of a line.
const TEXT_SIZE: f32 = 13.0;
const LETTERS_MAX: usize = 34;
const LINE_HEIGHT: f32 = 15.0;

/// The way so far, as a layer of the diagram.
pub fn draw<A>(picture: &Picture, way: &[Stretch]) -> Vec<Node<A>> {
    let (mut lines, mut discs) = (Vec::new(), Vec::new());
    let mut taken: Vec<Rect> = Vec::new();
    let mut numbered = Vec::new();
    let mut heard = None;

    for stretch in way {
        let edge = edge_of(picture, stretch);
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
        heard = stretch.event.as_ref().map(|event| (event, along(&points, 0.5))).or(heard);
    }

    let label = heard.map(|(event, arrow)| label(picture, event, arrow, &taken));
    vec![el("g", "").kids(lines), el("g", "").kids(discs), el("g", "").kids_after(label)]
}

/// The watch event that has come down an arrow, in the nearest place that covers little, with a line to that arrow.
fn label<A>(picture: &Picture, event: &StepEvent, (x, y): Point, taken: &[Rect]) -> Node<A> {
    let lines = super::event_label(event).map(|line| cut(&line, LETTERS_MAX));
    let wide = lines.iter().map(|line| width(line, TEXT_SIZE)).fold(0.0, f32::max) + 20.0;
    let high = 2.0 * LINE_HEIGHT + 8.0;

    let mut best = (f32::MAX, Rect::centered((x, y), wide, high));
    for (column, row) in (-16..=16_i8).flat_map(|column| (-10..=10_i8).map(move |row| (column, row))) {
        let (right, down) = (f32::from(column) * 12.0, f32::from(row) * 10.0);
        let place = Rect::centered((x + right, y + down), wide, high);
        let gap = (right.abs() - wide / 2.0).max(0.0).hypot((down.abs() - high / 2.0).max(0.0));
        let cost = gap / SIZE + harm(picture, place, taken);
        if cost < best.0 {
            best = (cost, place);
        }
    }

    let (place, (middle, center)) = (best.1, best.1.center());
    let text = |line: &str, class, offset: f32| {
        el("text", class).with("x", &tenths(middle)).with("y", &tenths(place.y + offset)).text(line)
    };
    let sizes = [("x", place.x), ("y", place.y), ("width", place.w), ("height", place.h), ("rx", 8.0)];
    el("g", "follow-event c-apiserver")
        .kid(el("path", "").with("d", &format!("M{} {}L{} {}", tenths(x), tenths(y), tenths(middle), tenths(center))))
        .kid(sizes.into_iter().fold(el("rect", ""), |rect, (name, size)| rect.with(name, &tenths(size))))
        .kid(text(&lines[0], "follow-source", LINE_HEIGHT))
        .kid(text(&lines[1], "", 2.0 * LINE_HEIGHT))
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
