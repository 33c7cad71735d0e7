//! The layout of a world with only etcd: the members in a ring, and beside them the outlines of the Kubernetes
//! components that the notes describe.

use super::{
    kubernetes::REPLICATES,
    layout::{EDGE, Look, Picture, Point, Rect, TOOLS},
    workers,
};
use crate::component::title;
use protocol::{MemberView, Nodes, Part, Program};

/// The size of a member's card.
const CARD: Point = (146.0, 66.0);
/// The size of the outlines.
const ABSENT: f32 = 222.0;
/// The height of the frame of a further cluster, with one row of members.
const OTHER: f32 = 80.0;
/// The height of the line that lists the watches.
const WATCHES: f32 = 26.0;
/// The height of the members' frame in a low pane, in which an election still has to be visible as a whole.
const LOW_RING: f32 = 236.0;
/// With more members, they are in rows, without lines.
const RING: usize = 5;
/// [`crate::layout::on_ring`] for three to five members. Computing it would make the front page download the sine.
const SEATS: [&[Point]; 3] = [
    &[(0.0, -1.0), (-1.0, 1.0), (1.0, 1.0)],
    &[(0.0, -1.0), (-1.0, 0.0), (0.0, 1.0), (1.0, 0.0)],
    &[(0.0, -1.0), (-1.0, -0.24), (-0.62, 1.0), (0.62, 1.0), (1.0, -0.24)],
];

const ASKS: &[&str] = &["reads and writes keys", "reads,\nwrites"];

/// The names of the members of each cluster, the largest cluster first. A member that has not joined one yet counts as
/// part of that.
pub fn clusters(members: &[MemberView]) -> Vec<Vec<String>> {
    let size = |id: &u64| members.iter().filter(|member| member.cluster_id == Some(*id)).count();
    let mut ids: Vec<u64> = members.iter().filter_map(|member| member.cluster_id).collect();
    let main = ids.iter().copied().rev().max_by_key(size);
    ids.retain(|id| Some(*id) != main);
    ids.sort_unstable();
    ids.dedup();

    let names = |id: Option<u64>| {
        let belonging = members.iter().filter(|member| member.cluster_id.or(main) == id);
        belonging.map(|member| member.name.clone()).collect()
    };
    [main].into_iter().chain(ids.into_iter().map(Some)).map(names).collect()
}

/// Lays out the [`clusters`] for a space of this size in CSS pixels, without the labels of the arrows.
pub fn picture(size: Point, clusters: &[Vec<String>]) -> Picture {
    let mut picture = Picture::for_room(size);
    let (members, others) = clusters.split_first().map_or((&[][..], clusters), |(main, others)| (main, others));
    let members: Vec<Part> = members.iter().cloned().map(Part::Member).collect();
    let (width, is_wide) = (picture.width - 2.0 * EDGE, picture.is_wide());

    let (you, frame) = if is_wide {
        let below = if others.is_empty() { 0.0 } else { OTHER + 8.0 };
        let height = (picture.height.min(480.0) - 2.0 * EDGE - WATCHES - below).max(LOW_RING);
        let frame = Rect::new(132.0, EDGE, width - 132.0 - ABSENT - 14.0, height);
        (Rect::new(EDGE, frame.center().1 - 12.0, 70.0, 40.0), frame)
    } else {
        let frame =
            Rect::new(EDGE, 76.0, width, if size.1 < LOW_RING && members.len() <= 3 { LOW_RING } else { 300.0 });
        (Rect::centered((frame.center().0, 22.0), 104.0, 40.0), frame)
    };
    picture.put(&Part::Learner, "You", "etcdctl", Look::Chip, you);
    picture.frames.push(("cluster-frame", frame));
    picture.captions.push((
        "heading",
        (frame.x + 12.0, frame.y + 19.0),
        if others.is_empty() { "etcd" } else { "One cluster" },
    ));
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

    let bottom = further_clusters(&mut picture, others, frame);
    picture.strip = Some(Rect::new(EDGE, bottom, width - TOOLS.0, WATCHES));
    let absent = if is_wide {
        Rect::new(EDGE + width - ABSENT, EDGE, ABSENT, 0.0)
    } else {
        Rect::new(EDGE, bottom + WATCHES + 6.0, width, 0.0)
    };
    let end = outlines(&mut picture, absent);
    picture.finish(bottom.max(end) + WATCHES + EDGE)
}

/// Places each further cluster in a frame of its own, below that of the first one. Returns where they end.
fn further_clusters(picture: &mut Picture, clusters: &[Vec<String>], first: Rect) -> f32 {
    let mut bottom = first.bottom();
    for members in clusters {
        let columns = members.len().clamp(1, 3);
        let step = ((first.w + 4.0) / columns as f32).min(190.0);
        let frame = Rect { y: bottom + 8.0, h: OTHER + 52.0 * (members.len().div_ceil(columns) as f32 - 1.0), ..first };
        picture.frames.push(("cluster-frame", frame));
        picture.captions.push(("heading", (frame.x + 12.0, frame.y + 19.0), "A separate cluster, with its own data"));

        let mut before: Option<(Part, Rect)> = None;
        for (index, name) in members.iter().enumerate() {
            let (column, row) = ((index % columns) as f32, (index / columns) as f32);
            let card = Rect::new(frame.x + 12.0 + step * column, frame.y + 27.0 + 52.0 * row, step - 28.0, 46.0);
            let member = Part::Member(name.clone());
            picture.put(&member, name, "", Look::Member, card);
            if let Some((other, left)) = before.replace((member.clone(), card)).filter(|_| index % columns > 0) {
                picture.arrow(&other, &member, &[], vec![left.exit(card.center()), card.exit(left.center())]);
            }
        }
        bottom = frame.bottom();
    }
    bottom
}

/// The place of a member. The first one is closest to the learner.
fn card(area: Rect, index: usize, count: usize, is_wide: bool) -> Rect {
    let (w, h) = CARD;
    let (aside, away) = match count {
        // A single member has room for any name.
        0 | 1 => return Rect::centered(area.center(), (w + 78.0).min(area.w), h),
        2 => (0.0, if index == 0 { -1.0 } else { 1.0 }),
        3..=RING => SEATS[count - 3][index],
        _ => {
            let columns = if count > 9 { 4 } else { count.div_ceil(3) };
            // A learner can only start a few members, so the conversion is exact.
            let (across, down) = ((area.w + 8.0) / columns as f32, (area.h + 8.0) / count.div_ceil(columns) as f32);
            let (x, y) = (area.x + across * (index % columns) as f32, area.y + down * (index / columns) as f32);
            return Rect::new(x, y, across - 8.0, (down - 8.0).min(h));
        }
    };
    let (w, h) = if count > 3 { (100.0, 46.0) } else { (w.min(area.w / 2.0 - 12.0), h) };
    let (right, down) = if is_wide { (away, aside) } else { (aside, away) };
    let (x, y) = area.center();
    Rect::centered((x + right * (area.w - w) / 2.0, y + down * (area.h - h) / 2.0), w, h)
}

/// Places the nodes and components of Kubernetes. Returns where they end.
fn outlines(picture: &mut Picture, within: Rect) -> f32 {
    picture.captions.push(("heading", (within.x + 2.0, within.y + 13.0), "Kubernetes, not running"));
    let (target, mut y) = (picture.target, within.y + 21.0);
    for index in 0..Nodes::FEW.count() {
        let node = Nodes::FEW.name(index);
        let parts: &[Program] = if index == 0 { &Program::CONTROL_PLANE } else { &[] };
        let frame = Rect { y, h: (target + 4.0) * (parts.len() as f32 + 2.0) + 1.0, ..within };
        let title = Rect::new(frame.x + 3.0, y + 1.0, frame.w - 6.0, target);
        picture.put(&Part::Node(node.clone()), &node, "", Look::Node(title), frame);
        let mut row = Rect { y: title.bottom() + 1.0, h: target, ..frame.inset(7.0) };
        for part in parts {
            picture.put(&part.all(), part.name(), "", Look::Chip, row);
            row.y += target + 4.0;
        }
        workers::own(picture, &node, row);
        y = frame.bottom() + 6.0;
    }
    y
}

#[cfg(test)]
mod tests {
    use super::{
        super::layout::tests::{ROOMS, check},
        *,
    };

    fn cluster(size: Point, count: u8) -> Picture {
        picture(size, &[(0..count).map(|index| format!("etcd-{index}")).collect()])
    }

    #[test]
    fn the_members_sit_as_on_the_ring() {
        use crate::layout::{distance, on_ring};
        for seats in SEATS {
            assert!((0..seats.len()).all(|seat| distance(seats[seat], on_ring(seat, seats.len())) < 0.01));
        }
    }

    #[test]
    fn no_line_joins_two_clusters() {
        let member = |(name, cluster_id): (&str, _)| MemberView {
            name: name.into(),
            cluster_id,
            ..crate::poster::healthy_member()
        };
        let members = [("default", Some(7)), ("a", Some(9)), ("b", Some(9)), ("joining", None)].map(member);
        let clusters = clusters(&members);
        assert_eq!(clusters, [vec!["a", "b", "joining"], vec!["default"]]);

        for size in ROOMS {
            let (picture, alone) = (picture(size, &clusters), Part::Member("default".into()));
            check(&picture, &format!("{size:?}"));
            assert!(picture.find(&alone).is_some());
            assert!(picture.edges.iter().all(|edge| edge.a != alone && edge.b != alone));
        }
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
