//! Points, rectangles and an arrowhead for drawings in SVG, where y grows downward.

#![forbid(unsafe_code)]

use serde::{Deserialize, Serialize};
use std::ops::{Add, Div, Sub};

pub type Point = (f32, f32);

/// The length of an arrowhead.
pub const HEAD: f32 = 7.5;

/// A rectangle. Drawings on a grid use whole numbers, which they can compare exactly.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rect<T> {
    pub x: T,
    pub y: T,
    pub w: T,
    pub h: T,
}

impl<T: Copy + PartialOrd + From<u8> + Add<Output = T> + Sub<Output = T> + Div<Output = T>> Rect<T> {
    pub const fn new(x: T, y: T, w: T, h: T) -> Self {
        Self { x, y, w, h }
    }

    pub fn centered((x, y): (T, T), w: T, h: T) -> Self {
        Self::new(x - w / T::from(2), y - h / T::from(2), w, h)
    }

    pub fn center(self) -> (T, T) {
        (self.x + self.w / T::from(2), self.y + self.h / T::from(2))
    }

    pub fn right(self) -> T {
        self.x + self.w
    }

    pub fn bottom(self) -> T {
        self.y + self.h
    }

    /// The rectangle that is smaller by `margin` on each side.
    pub fn inset(self, margin: T) -> Self {
        Self::new(self.x + margin, self.y + margin, self.w - (margin + margin), self.h - (margin + margin))
    }

    pub fn overlaps(self, other: Self) -> bool {
        self.x < other.right() && other.x < self.right() && self.y < other.bottom() && other.y < self.bottom()
    }

    pub fn contains(self, other: Self) -> bool {
        other.x >= self.x && other.y >= self.y && other.right() <= self.right() && other.bottom() <= self.bottom()
    }

    /// Whether a point is inside, and not on the border.
    pub fn has(self, (x, y): (T, T)) -> bool {
        self.x < x && x < self.right() && self.y < y && y < self.bottom()
    }
}

impl Rect<f32> {
    /// Where the line from the center to a point outside crosses the border.
    pub fn exit(self, to: Point) -> Point {
        let (x, y) = self.center();
        let (dx, dy) = (to.0 - x, to.1 - y);
        let part = (self.w / 2.0 / dx.abs().max(0.01)).min(self.h / 2.0 / dy.abs().max(0.01));
        (x + dx * part, y + dy * part)
    }
}

/// Formats a coordinate with one decimal. The standard formatting of floats would be larger than all numbers on the
/// page.
pub fn tenths(value: f32) -> String {
    // A drawing is a few thousand tenths wide.
    let tenths = (value * 10.0).round() as i32;
    let sign = if tenths < 0 { "-" } else { "" };
    format!("{sign}{}.{}", tenths.abs() / 10, tenths.abs() % 10)
}

pub fn distance(from: Point, to: Point) -> f32 {
    ((to.0 - from.0).powi(2) + (to.1 - from.1).powi(2)).sqrt()
}

/// The point at a distance from `from` in the direction of `to`.
pub fn towards(from: Point, to: Point, length: f32) -> Point {
    let part = length / distance(from, to).max(0.01);
    (from.0 + (to.0 - from.0) * part, from.1 + (to.1 - from.1) * part)
}

/// The straight pieces of a path.
pub fn legs(way: &[Point]) -> impl Iterator<Item = (Point, Point)> {
    way.iter().copied().zip(way.iter().copied().skip(1))
}

/// The point at a fraction (0 to 1) of a path's length.
pub fn along(way: &[Point], share: f32) -> Point {
    let mut left = legs(way).map(|(from, to)| distance(from, to)).sum::<f32>() * share.clamp(0.0, 1.0);
    for (from, to) in legs(way) {
        let leg = distance(from, to);
        if left <= leg && leg > 0.0 {
            return towards(from, to, left);
        }
        left -= leg;
    }
    way.last().copied().unwrap_or_default()
}

/// A point in an SVG path.
pub fn pair((x, y): Point) -> String {
    format!("{} {}", tenths(x), tenths(y))
}

/// The SVG path of an arrowhead.
pub fn arrowhead(base: Point, tip: Point) -> String {
    let (x, y) = ((tip.1 - base.1) * 0.56, (base.0 - tip.0) * 0.56);
    format!("M{}z", [tip, (base.0 + x, base.1 + y), (base.0 - x, base.1 - y)].map(pair).join("L"))
}

/// The SVG path of the usual arrowhead, at the end of a line that comes straight `from` a point.
pub fn head(from: Point, tip: Point) -> String {
    arrowhead(towards(tip, from, HEAD), tip)
}

#[cfg(test)]
mod tests {
    use super::*;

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
        assert_eq!(along(&way, 0.625), (10.0, 15.0));
        assert_eq!(along(&way, 2.0), (10.0, 30.0));
        assert_eq!(along(&[], 0.5), (0.0, 0.0));
    }
}
