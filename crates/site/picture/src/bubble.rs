//! Where a bubble goes on the diagram, and its line to what it is about.

use crate::layout::{Point, Rect, distance, tenths};

/// The distance between the places that are tried, and the least distance from the anchor, in pixels.
const GRID: usize = 6;
const CLEARANCE: f32 = 8.0;
/// The cost of a pixel of distance from the anchor, and of a square pixel that covers it.
const DISTANCE_COST: f32 = 45.0;
const ANCHOR_COST: f32 = 100.0;

/// The SVG path from a bubble to its target, with a dot at its end.
pub fn leader(bubble: Rect, target: Rect) -> String {
    let (from, to) = link(bubble, target);
    let [from, to] = [from, to].map(|(x, y)| format!("{} {}", tenths(x), tenths(y)));
    format!("M{from}L{to}m-2.5 0a2.5 2.5 0 1 0 5 0a2.5 2.5 0 1 0-5 0")
}

/// The ends of a short line from a bubble to its target.
fn link(bubble: Rect, target: Rect) -> (Point, Point) {
    let nearest = |rect: Rect, (x, y): Point| (x.max(rect.x).min(rect.right()), y.max(rect.y).min(rect.bottom()));
    let from = nearest(bubble.inset(CLEARANCE), target.center());
    (from, nearest(target, from))
}

/// The place in `room` that is close to the target, and covers little. Each obstacle has the cost of a square pixel.
pub fn best_place((width, height): Point, room: Rect, target: Option<Rect>, obstacles: &[(Rect, f32)]) -> Rect {
    let cost = |place: &Rect| {
        let covered = |other: Rect| {
            let across = place.right().min(other.right()) - place.x.max(other.x);
            let down = place.bottom().min(other.bottom()) - place.y.max(other.y);
            across.max(0.0) * down.max(0.0)
        };
        let of_target = target.map_or(0.0, |target| {
            let (from, to) = link(*place, target);
            ANCHOR_COST * covered(target.inset(-CLEARANCE)) + DISTANCE_COST * distance(from, to)
        });
        (of_target + obstacles.iter().map(|(rect, cost)| cost * covered(*rect)).sum::<f32>()) as u32
    };

    let offsets = |spare: f32| (0..=spare as u16).step_by(GRID).map(f32::from);
    let places = offsets(room.h - height)
        .flat_map(|y| offsets(room.w - width).map(move |x| Rect::new(room.x + x, room.y + y, width, height)));
    places.min_by_key(cost).unwrap_or(room)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bubble_goes_to_the_free_side_of_its_target() {
        let room = Rect::new(0.0, 0.0, 400.0, 40.0);
        let target = Rect::new(180.0, 0.0, 40.0, 40.0);
        let beside = |obstacle| best_place((100.0, 40.0), room, Some(target), &[(obstacle, 1.0)]);

        assert!(beside(Rect::new(0.0, 0.0, 180.0, 40.0)).x >= target.right());
        assert!(beside(Rect::new(220.0, 0.0, 180.0, 40.0)).right() <= target.x);
    }
}
