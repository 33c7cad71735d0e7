//! The free space of a diagram, in which the numbers and labels of Follow get their places.

use crate::labels::crosses;
use crate::layout::{Look, Picture, Point, Rect, distance};

/// The distance that a label keeps from an arrow, which leaves room for its head and its messages.
const CLEARANCE: f32 = 5.0;
/// The distance between two places that are tried.
const GRID: f32 = 2.0;
/// How far two rectangles may overlap and still count as touching.
const TOLERANCE: f32 = 0.4;

/// What a label must not cover.
#[derive(Clone)]
pub struct Space<'a> {
    picture: &'a Picture,
    parts: Vec<Rect>,
    labels: Vec<Rect>,
}

impl<'a> Space<'a> {
    /// The space between the parts and the arrows of a picture. Follow hides the words of the arrows.
    pub fn of(picture: &'a Picture) -> Self {
        let mut parts = Vec::new();
        for placed in picture.placed.iter().chain(&picture.outlines) {
            match placed.look {
                Look::Node(title) => parts.push(title),
                Look::Holder(name) => parts.extend([placed.rect, name]),
                _ => parts.push(placed.rect),
            }
        }
        for room in &picture.rooms {
            parts.extend(room.fold.into_iter().chain((room.pods.h > 0.0).then_some(room.pods)));
        }
        parts.extend(picture.switches.iter().map(|(_, place)| *place));
        parts.extend([picture.strip, picture.name_server, picture.margin, picture.scaler].into_iter().flatten());
        Self { picture, parts, labels: Vec::new() }
    }

    /// Keeps later labels away from a place.
    pub fn take(&mut self, place: Rect) {
        self.labels.push(place);
    }

    /// The free place of a size that is nearest to a point, and at most `reach` away from it. No part and no other arrow
    /// lies between the two, or the label would seem to belong to that.
    pub fn nearest(&self, anchor: Point, (width, height): Point, reach: f32) -> Option<Rect> {
        let window = Rect::centered(anchor, 2.0 * (reach + width), 2.0 * (reach + height));
        let near = |all: &[Rect]| all.iter().copied().filter(|it| it.overlaps(window)).collect::<Vec<_>>();
        let (parts, labels) = (near(&self.parts), near(&self.labels));
        let arrows = self.picture.edges.iter().map(|edge| edge.points.as_slice());
        let arrows: Vec<&[Point]> = arrows.filter(|points| crosses(points, window.inset(-CLEARANCE))).collect();
        let bounds = Rect::new(0.0, 0.0, self.picture.width, self.picture.height);

        let is_free = |place: Rect| {
            bounds.contains(place)
                && !parts.iter().chain(&labels).any(|other| other.overlaps(place.inset(TOLERANCE)))
                && !arrows.iter().any(|points| crosses(points, place.inset(-CLEARANCE)))
        };
        let is_in_sight = |end: Point| {
            let line = span(anchor, end);
            let is_other = |points: &[Point]| !crosses(points, Rect::centered(anchor, 2.0, 2.0));
            !parts.iter().any(|part| !part.has(anchor) && crosses(&[anchor, end], part.inset(1.0)))
                && !arrows.iter().any(|points| is_other(points) && crosses(points, line))
        };

        let mut best: Option<(f32, Rect)> = None;
        for down in offsets(reach + height / 2.0) {
            for right in offsets(reach + width / 2.0) {
                let place = Rect::centered((anchor.0 + right, anchor.1 + down), width, height);
                let end = closest_point(place, anchor);
                // Of places that are equally near, the one that is level with the point looks best.
                let cost = distance(anchor, end) + down.abs() / 2.0 + right.abs() / 20.0;
                let is_better = distance(anchor, end) <= reach && best.is_none_or(|(least, _)| cost < least);
                if is_better && is_free(place) && is_in_sight(end) {
                    best = Some((cost, place));
                }
            }
        }
        best.map(|(_, place)| place)
    }
}

/// The steps of the grid up to a distance in both directions, the shortest first.
fn offsets(limit: f32) -> impl Iterator<Item = f32> {
    let steps = (1..=(limit / GRID) as u16).map(|step| f32::from(step) * GRID);
    [0.0].into_iter().chain(steps.flat_map(|offset| [offset, -offset]))
}

/// The point of a rectangle that is closest to another point.
pub fn closest_point(rect: Rect, (x, y): Point) -> Point {
    (x.clamp(rect.x, rect.right()), y.clamp(rect.y, rect.bottom()))
}

/// The rectangle around the line between two points.
fn span(from: Point, to: Point) -> Rect {
    Rect::new(from.0.min(to.0), from.1.min(to.1), (from.0 - to.0).abs(), (from.1 - to.1).abs()).inset(-0.5)
}
