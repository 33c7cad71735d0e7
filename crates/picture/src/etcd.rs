//! The layout of a world with only etcd: the members in a ring, and beside them the outlines of the Kubernetes
//! components that the notes describe.

use super::{
    kubernetes::{FOLD, REPLICATES},
    layout::{EDGE, Look, Picture, Point, Rect, TITLE, TOOLS, WIDE},
    workers,
};
use crate::component::title;
use protocol::{Nodes, Part, Program};

/// The size of a member's card.
const CARD: Point = (134.0, 66.0);
/// The size of the outlines.
const ABSENT: Point = (204.0, 280.0);
/// The height of the line that lists the watches.
const WATCHES: f32 = 26.0;
/// With more members, they are in rows, without lines.
const RING: usize = 5;

const ASKS: &[&str] = &["reads and writes keys", "reads,\nwrites"];

/// Lays out an etcd cluster with these members, for a space of this size in CSS pixels.
pub fn picture(size: Point, members: &[String]) -> Picture {
    let mut picture = Picture::for_room(size);
    let members: Vec<Part> = members.iter().cloned().map(Part::Member).collect();
    let width = picture.width - 2.0 * EDGE;
    let is_wide = picture.width >= WIDE;
    let (you, frame, absent) = if is_wide {
        let height = picture.height.clamp(292.0, 440.0) - 2.0 * EDGE - WATCHES;
        let frame = Rect::new(118.0, EDGE, width - 118.0 - ABSENT.0 - 14.0, height);
        let absent =
            Rect::new(EDGE + width - ABSENT.0, (frame.center().1 - ABSENT.1 / 2.0).max(0.0), ABSENT.0, ABSENT.1);
        (Rect::new(EDGE, frame.center().1 - 12.0, 60.0, 40.0), frame, absent)
    } else {
        let frame = Rect::new(EDGE, 76.0, width, 290.0);
        let absent = Rect::new(EDGE, frame.bottom() + WATCHES + 6.0, width, ABSENT.1);
        (Rect::centered((frame.center().0, 22.0), 104.0, 40.0), frame, absent)
    };
    picture.put(&Part::Learner, "You", "etcdctl", Look::Chip, you);
    picture.frames.push(("cluster-frame", frame));
    picture.captions.push(("heading", (frame.x + 10.0, frame.y + 17.0), "etcd"));
    let area = Rect::new(frame.x + 12.0, frame.y + 28.0, frame.w - 24.0, frame.h - 40.0);
    let cards: Vec<Rect> = (0..members.len()).map(|index| card(area, index, members.len(), is_wide)).collect();
    for (member, card) in members.iter().zip(&cards) {
        let label = if members.len() == 1 { title(member) } else { member.to_string() };
        picture.put(member, &label, "", Look::Member, *card);
    }
    let (x, y) = you.center();
    for (index, (member, card)) in members.iter().zip(&cards).enumerate().filter(|_| members.len() <= RING) {
        let to = card.center();
        let bend = if is_wide { (x, to.1) } else { (to.0, y) };
        if index == 0 {
            picture.arrow(&Part::Learner, member, ASKS, vec![you.exit(to), card.exit((x, y))]);
        } else if members.len() == 3 {
            picture.arrow(&Part::Learner, member, &ASKS[..1], vec![you.exit(bend), bend, card.exit(bend)]);
        }
        for (other, far) in members.iter().zip(&cards).skip(index + 1) {
            picture.arrow(member, other, REPLICATES, vec![card.exit(far.center()), far.exit(to)]);
        }
    }
    picture.empty = members.is_empty().then_some(area.center());
    picture.strip = Some(Rect::new(EDGE, frame.bottom(), width - TOOLS, WATCHES));
    outlines(&mut picture, absent);
    picture.finish((frame.bottom() + WATCHES).max(absent.bottom() + if is_wide { 0.0 } else { WATCHES }) + EDGE)
}

/// The place of a member. The first one is closest to the learner.
fn card(area: Rect, index: usize, count: usize, is_wide: bool) -> Rect {
    let (w, h) = CARD;
    let (away, aside) = match count {
        // A single member has room for any name.
        0 | 1 => return Rect::centered(area.center(), (w + 78.0).min(area.w), h),
        2 => [(-1.0, 0.0), (1.0, 0.0)][index % 2],
        3 => [(-1.0, 0.0), (1.0, -1.0), (1.0, 1.0)][index % 3],
        4 => [(-1.0, 0.0), (0.0, -1.0), (1.0, 0.0), (0.0, 1.0)][index % 4],
        RING if is_wide => [(-1.0, -0.1), (0.0, -1.0), (1.0, -0.1), (0.8, 1.0), (-0.8, 1.0)][index % RING],
        RING => [(-1.0, 0.0), (-0.1, -1.0), (1.0, -0.8), (1.0, 0.8), (-0.1, 1.0)][index % RING],
        _ => {
            let columns = if count > 9 { 4 } else { count.div_ceil(3) };
            // A learner can only start a few members, so the conversion is exact.
            let (across, down) = ((area.w + 8.0) / columns as f32, (area.h + 8.0) / count.div_ceil(columns) as f32);
            let (x, y) = (area.x + across * (index % columns) as f32, area.y + down * (index / columns) as f32);
            return Rect::new(x, y, across - 8.0, (down - 8.0).min(h));
        }
    };
    let (w, h) = if count > 3 { (92.0, 46.0) } else { (w.min(area.w / 2.0 - 12.0), h) };
    let (right, down) = if is_wide { (away, aside) } else { (-aside, away) };
    let (x, y) = area.center();
    Rect::centered((x + right * (area.w - w) / 2.0, y + down * (area.h - h) / 2.0), w, h)
}

/// Places the nodes and components of Kubernetes.
fn outlines(picture: &mut Picture, within: Rect) {
    picture.captions.push(("heading", (within.x + 2.0, within.y + 12.0), "Kubernetes, not running"));
    let mut y = within.y + FOLD;
    for index in 0..Nodes::FEW.count() {
        let node = Nodes::FEW.name(index);
        let parts: &[Program] = if index == 0 { &Program::CONTROL_PLANE } else { &[] };
        let frame = Rect { y, h: TITLE + 28.0 * parts.len() as f32 + 32.0, ..within };
        let title = Rect::new(frame.x + 3.0, y + 2.0, frame.w - 6.0, FOLD);
        picture.put(&Part::Node(node.clone()), &node, "", Look::Node(title), frame);
        let mut row = Rect { y: y + TITLE + 1.0, h: 24.0, ..frame.inset(7.0) };
        for part in parts {
            picture.put(&part.all(), part.name(), "", Look::Chip, row);
            row.y += 28.0;
        }
        workers::own(picture, &node, row);
        y = frame.bottom() + 6.0;
    }
}

#[cfg(test)]
mod tests {
    use super::{
        super::layout::tests::{ROOMS, check},
        *,
    };

    fn cluster(size: Point, count: u8) -> Picture {
        picture(size, &(0..count).map(|index| format!("etcd-{index}")).collect::<Vec<_>>())
    }

    #[test]
    fn nothing_overlaps() {
        for size in ROOMS {
            for count in 0..=16 {
                check(&cluster(size, count), &format!("{count} members in {size:?}"));
            }
        }
    }

    #[test]
    fn every_component_in_the_notes_is_drawn() {
        for picture in ROOMS.map(|size| cluster(size, 3)) {
            let own = Program::ON_EVERY_NODE.map(|program| program.on("worker2"));
            let others = ["etcd-2", "node controlplane"].map(Part::from);
            for name in own.into_iter().chain(Program::CONTROL_PLANE.map(Program::all)).chain(others) {
                assert!(picture.find(&name).is_some(), "{name}");
            }
        }
    }

    #[test]
    fn a_message_and_its_response_share_a_line() {
        let picture = cluster(ROOMS[0], 3);
        let there = picture.way(&"etcd-0".into(), &"etcd-1".into()).expect("members talk");
        let mut back = picture.way(&"etcd-1".into(), &"etcd-0".into()).expect("members talk");
        back.reverse();
        assert_eq!(there, back);
        assert_eq!(picture.way(&"etcd-0".into(), &"nobody".into()), None);
    }
}
