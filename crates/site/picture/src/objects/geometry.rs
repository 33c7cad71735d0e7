//! The course of a line between two cards. Lines stay in the gaps between the columns and beside them.

use crate::layout::{Point, Rect};

/// Lines meet a card at most this far below its top, so they stay still when it grows.
const ANCHOR: f32 = 19.0;
/// Cards with at most this gap are next to each other in a column.
const NEIGHBOURS: f32 = 22.0;
/// The distance of a line from the column that it runs along.
const LANE: f32 = 13.0;
/// The same for a call between two tiers: half of their gap in the stylesheet.
const CALL_LANE: f32 = 20.0;

/// A line.
#[derive(Clone, Debug, PartialEq)]
pub struct Course {
    pub start: Point,
    /// The commands of an SVG path from the start.
    pub way: String,
    pub end: Point,
    /// The direction in which it arrives, as a vector of length 1.
    pub heading: Point,
}

/// The place of a card within another box.
pub fn within(card: Rect, outer: Rect) -> Rect {
    let [left, right] = [card.x, card.right()].map(|x| (x - outer.x).round());
    let [top, bottom] = [card.y, card.bottom()].map(|y| (y - outer.y).round());
    Rect::new(left, top, right - left, bottom - top)
}

/// The height at which lines meet a card.
pub fn anchor(card: Rect) -> f32 {
    card.y + ((card.bottom() - card.y) / 2.0).min(ANCHOR)
}

/// Formats a point for a path.
pub fn at((x, y): Point) -> String {
    format!("{} {}", x.round() as i32, y.round() as i32)
}

/// The line between two cards. Within a column, it runs along the left side, or the right one if `is_right`.
pub fn course(from: Rect, to: Rect, is_right: bool) -> Course {
    let (y, end_y) = (anchor(from), anchor(to));
    if from.right() <= to.x || to.right() <= from.x {
        let (x, end_x, sign) =
            if from.right() <= to.x { (from.right(), to.x, 1.0) } else { (from.x, to.right(), -1.0) };
        // The last pixels are straight, for the arrowhead.
        let (end, straight) = ((end_x, end_y), end_x - 6.0 * sign);
        let middle = f32::midpoint(x, straight);
        let way = format!("C{} {} {}L{}", at((middle, y)), at((middle, end_y)), at((straight, end_y)), at(end));
        return Course { start: (x, y), way, end, heading: (sign, 0.0) };
    }
    let (leaves, arrives, down) = if to.y > from.y { (from.bottom(), to.y, 1.0) } else { (from.y, to.bottom(), -1.0) };
    if (arrives - leaves).abs() <= NEIGHBOURS && (from.x - to.x).abs() < 2.0 {
        let x = to.x + ANCHOR;
        return Course {
            start: (x, leaves),
            way: format!("L{}", at((x, arrives))),
            end: (x, arrives),
            heading: (0.0, down),
        };
    }
    // A line leaves a tall card below the lines that arrive there.
    let y = if down > 0.0 && !is_right { y.max(from.bottom() - 11.0) } else { y };
    let (x, end_x, lane, sign) = match is_right {
        true => (from.right(), to.right(), from.right().max(to.right()) + LANE, -1.0),
        false => (from.x, to.x, from.x.min(to.x) - LANE, 1.0),
    };
    let (bend, end) = (lane + 5.0 * sign, (end_x, end_y));
    let first = format!("L{}Q{} {}", at((bend, y)), at((lane, y)), at((lane, y + 5.0 * down)));
    let second = format!("L{}Q{} {}", at((lane, end_y - 5.0 * down)), at((lane, end_y)), at((bend, end_y)));
    Course { start: (x, y), way: format!("{first}{second}L{}", at(end)), end, heading: (sign, 0.0) }
}

/// Whether two tiers are in the same column, or side by side with only a gap between them.
pub fn are_neighbours(one: Rect, other: Rect) -> bool {
    one.x == other.x
        || one.y == other.y && (0.0..3.0 * CALL_LANE).contains(&(other.x - one.right()).max(one.x - other.right()))
}

/// The line from a card of one tier to a card of another, each given with its tier. It leaves on the right and arrives on
/// the left, and passes above the tiers that are in its way.
pub fn call((from, from_tier): (Rect, Rect), (to, to_tier): (Rect, Rect)) -> Course {
    let (start, end) = ((from.right(), anchor(from)), (to.x, anchor(to)));
    let (out, into, above) = (from_tier.right() + CALL_LANE, to_tier.x - CALL_LANE, to_tier.y - 9.0);
    let corners = match (into - out).abs() < CALL_LANE {
        true => vec![start, (out, start.1), (out, end.1), end],
        false => vec![start, (out, start.1), (out, above), (into, above), (into, end.1), end],
    };
    // The point at which the bend of a corner meets one of its sides.
    let near = |(x, y): Point, other: Point| {
        at((x + ((other.0 - x) / 2.0).clamp(-7.0, 7.0), y + ((other.1 - y) / 2.0).clamp(-7.0, 7.0)))
    };
    let bend = |three: &[Point]| format!("L{}Q{} {}", near(three[1], three[0]), at(three[1]), near(three[1], three[2]));
    let way = corners.windows(3).map(bend).chain([format!("L{}", at(end))]).collect();
    Course { start, way, end, heading: (1.0, 0.0) }
}

/// The line from a card to one that it uses, below its frame and indented.
pub fn branch(frame: Rect, to: Rect) -> Course {
    let (x, end) = (frame.x + 8.0, (to.x, anchor(to)));
    let way = format!("L{}Q{} {}L{}", at((x, end.1 - 5.0)), at((x, end.1)), at((x + 5.0, end.1)), at(end));
    Course { start: (x, frame.bottom()), way, end, heading: (1.0, 0.0) }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn card(left: f32, top: f32) -> Rect {
        Rect::new(left, top, 100.0, 60.0)
    }

    fn check(to: Rect, is_right: bool, start: Point, way: &str) {
        let found = course(card(200.0, 0.0), to, is_right);
        assert_eq!((found.start, found.way.as_str()), (start, way));
    }

    #[test]
    fn a_line_crosses_the_gap_between_two_columns() {
        check(card(340.0, 100.0), false, (300.0, 19.0), "C317 19 317 119 334 119L340 119");
        check(card(60.0, 0.0), false, (200.0, 19.0), "C183 19 183 19 166 19L160 19");
    }

    #[test]
    fn a_line_goes_around_the_cards_between_its_ends() {
        check(card(200.0, 76.0), false, (219.0, 60.0), "L219 76");
        check(card(200.0, 152.0), false, (200.0, 49.0), "L192 49Q187 49 187 54L187 166Q187 171 192 171L200 171");
        check(card(200.0, 152.0), true, (300.0, 19.0), "L308 19Q313 19 313 24L313 166Q313 171 308 171L300 171");
    }
}
