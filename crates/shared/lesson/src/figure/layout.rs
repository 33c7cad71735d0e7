//! Places the lines of text and routes the arrows. The checks and the renderer use the same positions.

use super::{Area, Figure, Part, Point, SQUARE, Shape, measure};

/// The distance between two lines of text.
const LINE: i32 = 16;
/// The space between the left edge of a part and text that is aligned to it.
const INDENT: i32 = 8;
/// The space between an arrow and its label, which leaves room for the mark of a failure.
const BESIDE: i32 = 9;
/// The space between an arrow and the parts that it connects.
const GAP: i32 = 2;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Anchor {
    Start,
    Middle,
    End,
}

/// A line of text. `at` is level with the middle of its letters.
pub(super) struct Label<'a> {
    pub(super) text: &'a str,
    pub(super) at: Point,
    pub(super) anchor: Anchor,
    pub(super) is_title: bool,
}

impl Label<'_> {
    pub(super) fn area(&self) -> Area {
        let width = measure::width(self.text, self.is_title);
        let (x, y) = self.at;
        let left = match self.anchor {
            Anchor::Start => x,
            Anchor::Middle => x - width / 2,
            Anchor::End => x - width,
        };
        Area::new(left, y - 6, width, 12)
    }
}

/// The path of an arrow: it leaves and arrives in the same direction, and is straight if its ends are level.
#[derive(Clone, Copy)]
pub(super) struct Route {
    pub(super) from: Point,
    pub(super) to: Point,
    pub(super) is_vertical: bool,
}

impl Route {
    pub(super) fn middle(self) -> Point {
        ((self.from.0 + self.to.0) / 2, (self.from.1 + self.to.1) / 2)
    }

    /// The direction at both ends, as a step of one pixel.
    pub(super) fn direction(self) -> Point {
        if self.is_vertical { (0, (self.to.1 - self.from.1).signum()) } else { ((self.to.0 - self.from.0).signum(), 0) }
    }

    /// The four points of its Bézier curve. Straight pieces connect the curve to the ends, so that the heads sit
    /// squarely on the line.
    pub(super) fn curve(self) -> [Point; 4] {
        let ((dx, dy), (x, y)) = (self.direction(), self.middle());
        let (a, b) = ((self.from.0 + dx * 2, self.from.1 + dy * 2), (self.to.0 - dx * 6, self.to.1 - dy * 6));
        if self.is_vertical { [a, (a.0, y), (b.0, y), b] } else { [a, (x, a.1), (x, b.1), b] }
    }

    /// Points on the path, close enough together that no line of text fits between two of them.
    pub(super) fn points(self) -> impl Iterator<Item = Point> {
        const N: i32 = 100;
        let [a, b, c, d] = self.curve();
        let along = move |t: i32| {
            let u = N - t;
            let mix =
                |a, b, c, d| (u * u * u * a + 3 * u * u * t * b + 3 * u * t * t * c + t * t * t * d) / (N * N * N);
            (mix(a.0, b.0, c.0, d.0), mix(a.1, b.1, c.1, d.1))
        };
        (0..=N).map(along).chain([self.from, self.to])
    }
}

/// The route of a part, if it is an arrow.
pub(super) fn route(figure: &Figure, part: &Part) -> Option<Route> {
    let Shape::Arrow { from, to } = part.shape else { return None };
    let (a, b) = (figure.parts.get(from)?.area()?, figure.parts.get(to)?.area()?);
    let is_vertical = (a.bottom() < b.y || b.bottom() < a.y) && !(part.style.sideways && apart(a, b));
    // A horizontal arrow is a vertical one with the axes swapped.
    let turn = |r: Area| if is_vertical { r } else { Area::new(r.y, r.x, r.h, r.w) };
    let (a, b) = (turn(a), turn(b));
    let (y1, y2) = if a.y < b.y { (a.bottom() + GAP, b.y - GAP) } else { (a.y - GAP, b.bottom() + GAP) };
    let (left, right) = (a.x.max(b.x), a.right().min(b.right()));
    let (x1, x2) = if right - left >= 2 * SQUARE {
        let x = part.style.at.unwrap_or((left + right) / 2);
        (x, x)
    } else {
        (leaning(a, b), leaning(b, a))
    };
    let (from, to) = if is_vertical { ((x1, y1), (x2, y2)) } else { ((y1, x1), (y2, x2)) };
    Some(Route { from, to, is_vertical })
}

fn apart(a: Area, b: Area) -> bool {
    a.right() < b.x || b.right() < a.x
}

/// A point on the edge of `own` that is moved towards `other`, so that several arrows of one part stay apart.
fn leaning(own: Area, other: Area) -> i32 {
    let reach = own.w / 4;
    own.center().0 + ((other.center().0 - own.center().0) / 4).clamp(-reach, reach)
}

/// The positions of a part's lines of text.
pub(super) fn labels<'a>(figure: &Figure, part: &Part, lines: &'a [String]) -> Vec<Label<'a>> {
    // From the middle of the text to the middle of its first line.
    let half = lines.iter().skip(1).map(|_| LINE / 2).sum::<i32>();
    let ((x, y), anchor) = match part.shape {
        Shape::Group(area) => ((area.x + INDENT, area.y + 14 + half), Anchor::Start),
        Shape::Box(area) if part.style.left => ((area.x + INDENT, area.center().1), Anchor::Start),
        Shape::Text(area) if part.style.left => ((area.x, area.center().1), Anchor::Start),
        Shape::Box(area) | Shape::Text(area) => (area.center(), Anchor::Middle),
        Shape::Arrow { .. } => match route(figure, part) {
            Some(route) => beside(route, part.style.left, half),
            None => return Vec::new(),
        },
    };
    let is_box = matches!(part.shape, Shape::Box(_));
    let label = |(row, text): (i32, &'a String)| Label {
        text,
        at: (x, y - half + row * LINE),
        anchor,
        is_title: is_box && row == 0,
    };
    (0..).zip(lines).map(label).collect()
}

/// The middle of an arrow's label: to the right of the line or above it, unless it is `flipped`.
fn beside(route: Route, flipped: bool, half: i32) -> (Point, Anchor) {
    let (x, y) = route.middle();
    let (dx, dy) = (route.to.0 - route.from.0, route.to.1 - route.from.1);
    let side = if flipped { -1 } else { 1 };
    let up = y - side * (half + BESIDE + 3);
    let to_the = |right: i32, y: i32| ((x + right * BESIDE, y), if right > 0 { Anchor::Start } else { Anchor::End });
    match (dx, dy) {
        (0, _) => to_the(side, y),
        (_, 0) => ((x, up), Anchor::Middle),
        // A curve leaves two opposite corners around its middle free.
        _ => to_the(side * dx.signum() * dy.signum(), up),
    }
}
