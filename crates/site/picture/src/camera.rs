//! Which piece of a picture its window shows, if the picture is longer than the window.

use crate::layout::{Point, Rect};

/// The top of a picture, with the name and the first row of the control plane. Centering is not worth cutting into it.
const HEAD: f32 = 64.0;

/// Moves a window up or down to the boxes of a subject, the most important first. It stays if it shows them already.
pub fn scrolled_to(boxes: &[Rect], window: Rect) -> Rect {
    let Some(area) = gather(boxes, (window.w, window.h)).filter(|area| !window.contains(*area)) else { return window };

    // Of a box that is too large, the beginning has its name.
    let top = area.y - (window.h - area.h).max(0.0) / 2.0;
    let keeps_head = top < HEAD && area.bottom() <= window.h;
    Rect { y: if keeps_head { 0.0 } else { top }, ..window }
}

/// The box around the first of these boxes, and around each later one that still fits into `room` with it.
pub fn gather(boxes: &[Rect], room: Point) -> Option<Rect> {
    boxes.iter().copied().reduce(|area, next| {
        let (x, y) = (area.x.min(next.x), area.y.min(next.y));
        let both = Rect::new(x, y, area.right().max(next.right()) - x, area.bottom().max(next.bottom()) - y);
        if both.w <= room.0 && both.h <= room.1 { both } else { area }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_does_not_fit_gives_way_to_what_comes_first() {
        let boxes = [500.0, 10.0, 620.0].map(|y| Rect::new(20.0, y, 100.0, 40.0));
        let window = scrolled_to(&boxes, Rect::new(0.0, 0.0, 410.0, 190.0));

        assert_eq!(boxes.map(|it| window.contains(it)), [true, false, true]);
        assert_eq!(scrolled_to(&boxes[2..], window), window);
    }

    #[test]
    fn the_top_is_only_cut_for_a_subject_that_needs_the_room() {
        let top = |y| scrolled_to(&[Rect::new(10.0, y, 780.0, 120.0)], Rect::new(0.0, 200.0, 800.0, 220.0)).y;
        assert_eq!([80.0, 130.0].map(|y| top(y) > 0.0), [false, true]);
    }
}
