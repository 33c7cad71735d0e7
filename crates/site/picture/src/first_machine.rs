//! The layout of the essay's beginning: one machine that runs containers, without a cluster around it.

use crate::layout::{EDGE, Look, Picture, Point, Rect, Room, TARGET, TOOLS, ZOOM_MIN};
use crate::pods::ONE_ROW;
use protocol::{Nodes, Part, Program};

/// The size from which the picture grows with its pane.
const NATURAL: Point = (480.0, 230.0);
/// The height of a component, and the length of an arrow with a label.
const HIGH: f32 = 42.0;
const REACH: f32 = 26.0;

/// Lays out the machine for a space of this size in CSS pixels. The kubelet has its place before it exists.
pub fn picture((width, height): Point, has_kubelet: bool) -> Picture {
    let zoom = (width / NATURAL.0).min(height / NATURAL.1).clamp(ZOOM_MIN, 2.0);
    let target = (TARGET / zoom).ceil().max(TARGET);
    let mut picture = Picture { width: (width / zoom).max(360.0), target, ..Picture::default() };

    let (node, runtime) = (Part::Node(Nodes::FIRST.into()), Program::Runtime.on(Nodes::FIRST));
    let left = if picture.width >= NATURAL.0 - 1.0 { 104.0 } else { 84.0 };
    let title = Rect::new(left + 3.0, EDGE + 2.0, picture.width - EDGE - left - 6.0, target);
    let row = Rect::new(left + 10.0, title.bottom() + 2.0, title.w - 14.0, HIGH);
    let tray = Rect { y: row.bottom() + REACH, h: 2.0 * ONE_ROW - 10.0, ..row };
    let frame = Rect::new(left, EDGE, title.w + 6.0, tray.bottom() + 10.0 - EDGE);
    picture.put(&node, Nodes::FIRST, "a Linux machine", Look::Node(title), frame);
    picture.frames.push(("tray", tray));
    picture.rooms.push(Room { node: Nodes::FIRST.into(), pods: tray.inset(6.0), fold: None, trunk: None });

    let y = row.center().1;
    let you = Rect::new(EDGE, y - HIGH / 2.0, 62.0, HIGH);
    picture.put(&Part::Learner, "You", "a shell", Look::Chip, you);
    picture.arrow(&Part::Learner, &node, &["type"], vec![(you.right(), y), (frame.x, y)]);

    let first = Rect { w: (row.w - 56.0) * 0.58, ..row };
    let x = first.center().0;
    picture.put(&runtime, Program::Runtime.name(), "", Look::Chip, first);
    let way = vec![(x, first.bottom()), (x, tray.y)];
    picture.arrow(&runtime, &Part::Pods(Some(Nodes::FIRST.into())), &["runs containers", "runs"], way);

    if has_kubelet {
        let kubelet = Program::Kubelet.on(Nodes::FIRST);
        let second = Rect { x: first.right() + 56.0, w: row.w - first.w - 56.0, ..row };
        picture.put(&kubelet, Program::Kubelet.name(), "", Look::Chip, second);
        picture.arrow(&kubelet, &runtime, &["directs"], vec![(second.x, y), (first.right(), y)]);
    }

    crate::switches::place(&mut picture);
    picture.height = frame.bottom() + TOOLS.1;
    picture
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::layout::tests::{ROOMS, check};

    #[test]
    fn no_message_travels_to_an_api_server_that_is_not_there() {
        let (picture, kubelet) = (picture(NATURAL, true), Program::Kubelet.on(Nodes::FIRST));
        assert_eq!(picture.way(&kubelet, &Program::ApiServer.all()), None);
        assert_eq!(picture.way(&kubelet, &Program::ApiServer.on(Nodes::FIRST)), None);
        assert!(picture.way(&kubelet, &Program::Runtime.on(Nodes::FIRST)).is_some());
    }

    #[test]
    fn the_kubelet_arrives_without_moving_anything() {
        for size in ROOMS {
            let (before, after) = (picture(size, false), picture(size, true));
            check(&after, &format!("{size:?}"));
            assert!(before.placed.iter().all(|placed| after.placed.contains(placed)));
            assert_eq!(after.placed.len(), before.placed.len() + 1);
        }
    }
}
