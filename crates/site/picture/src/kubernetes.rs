//! The layout of a Kubernetes cluster. All arrows meet at a bar in the middle: the API server, or the load balancer in
//! front of several. The control plane is above it, the workers and the objects are below.

use super::{
    labels::{STRONG, first_fitting},
    layout::{ABOVE, Density, EDGE, LAPTOP, Look, Picture, Point, Rect, Room, TOOLS, TWO_LINES},
    pods::ONE_ROW,
    switches, workers,
};
use protocol::{Nodes, Part, Program};

pub use super::layout::Wants;

pub const GAP: f32 = 8.0;
/// The height of the room for the pods of a control plane node.
const OPEN: f32 = 2.0 * ONE_ROW - 8.0;
/// While that room is folded, your pods are beside the node's name: the least width for them, and that of a whole title.
const SHELF: f32 = 80.0;
const TITLE: f32 = 350.0;
/// The most width of a further etcd member, and what such members leave of a title.
const MEMBER: f32 = 88.0;
pub const TITLE_MIN: f32 = 130.0;
/// The width of the column with the learner, and of the room for pods without a node.
const COLUMN: f32 = 140.0;
/// The width of the column with the components that a control plane node has like every node.
const AGENTS: f32 = 110.0;
/// The height of a pane in which even the tight layout has no room for a component's job.
const LOW: f32 = 330.0;
/// The height of a room in which a pod without a node can say why.
const STUCK: f32 = 56.0;
/// What stays free for the arrow from the learner to etcd: beside the head of the control plane, and above it.
const BYPASS: Point = (20.0, 4.0);

pub const ASKS: &[&str] = &["sends\nrequests", "requests"];
pub const CONTROLS: &[&str] = &["watches objects,\nchanges them", "changes objects", "changes"];
pub const SCHEDULES: &[&str] = &["watches new pods,\nbinds them", "binds pods", "binds"];
pub const STORES: &[&str] = &["stores objects", "stores\nobjects", "stores"];
/// The label of a line between etcd members, while one of them leads.
pub const REPLICATES: &[&str] = &["replicates\nits log", "replicates"];

struct Town<'a> {
    nodes: Nodes,
    members: &'a [String],
    wants: &'a Wants,
    is_wide: bool,
    /// The length of an arrow with a label.
    reach: f32,
    picture: Picture,
}

/// Lays out a cluster, without the labels of its arrows.
pub fn picture(members: &[String], nodes: Nodes, wants: &Wants) -> Picture {
    let picture = Picture::for_wants(wants);
    let (is_wide, width, height) = (picture.is_wide(), picture.width, picture.height);
    let spare = if wants.is_zoomed_out { 0.0 } else { height } - if is_wide { 440.0 } else { 560.0 };
    let reach = match wants.density {
        Density::Easy => 32.0 + (spare / 5.0).clamp(0.0, 16.0).round(),
        Density::Tight if picture.is_flat() || (!is_wide && height < 400.0) => 16.0,
        Density::Tight if height < LOW => 20.0,
        Density::Tight => 22.0,
    };

    let mut town = Town { nodes, members, wants, is_wide, reach, picture };
    let (name, hub, bottom) = if nodes.is_highly_available() { town.several() } else { town.single() };

    let mut picture = town.picture;
    let band = wants.band.max(TOOLS.1);
    let to_band = if picture.is_flat() { ABOVE - 4.0 } else { ABOVE };
    let top = bottom + if nodes.workers == 0 { 0.0 } else { reach };
    let within = Rect::new(EDGE, top, width - 2.0 * EDGE, height - EDGE - to_band - band - top);
    let bottom = workers::place(&mut picture, nodes, wants, within, (&name, hub));
    picture.strip = Some(Rect::new(EDGE, bottom + to_band, within.w, band));
    switches::place(&mut picture);
    picture.finish(bottom + to_band + band + EDGE)
}

/// Names your tool, and keeps the arrow to etcd only for `etcdctl`. A layout always has it, so that no label is in its way.
pub fn show_tool(picture: &mut Picture, calls_etcd: bool) {
    picture.edges.retain(|edge| calls_etcd || edge.a != Part::Learner || edge.b.member().is_none());
    if let Some(you) = picture.placed.iter_mut().find(|placed| placed.part == Part::Learner) {
        you.job = if calls_etcd { "etcdctl" } else { "kubectl" };
        if you.rect.h < TWO_LINES {
            you.label = format!("You: {}", you.job);
        }
    }
}

/// Places a component of the control plane, with the longest name that fits.
pub fn put_process(picture: &mut Picture, part: &Part, rect: Rect) {
    let Some(program) = part.program() else { return };
    let labels: &[&str] = match program {
        Program::ApiServer => &[program.name(), "apiserver"],
        Program::Scheduler => &[program.name(), "scheduler"],
        _ => &[program.name(), "controller-manager", "controllers"],
    };
    let label = first_fitting(labels, STRONG, rect.w - 6.0);
    picture.put(part, label, "", if program == Program::ApiServer { Look::Hub } else { Look::Chip }, rect);
}

/// Places further etcd members of a machine at the end of a line, so that they move nothing. Returns their width.
pub fn put_members(picture: &mut Picture, names: &[&str], line: Rect) -> f32 {
    let step = (line.w / names.len().max(1) as f32).clamp(picture.target + 3.0, MEMBER);
    let mut used = 0.0;
    for name in names.iter().take(((line.w + 0.5) / step) as usize) {
        used += step;
        let at = Rect { x: line.right() - used, w: step - 3.0, ..line };
        picture.put(&Part::Member((*name).into()), name, "", Look::Store, at);
    }
    used
}

impl Town<'_> {
    /// One of two lengths, depending on the room that the components get.
    fn eased(&self, tight: f32, easy: f32) -> f32 {
        if self.wants.density == Density::Easy { easy } else { tight }.max(self.picture.target)
    }

    /// The height of the row above a tall layout, with the learner and the pods without a node.
    fn top_row(&self) -> f32 {
        self.eased(0.0, TWO_LINES + 4.0)
    }

    /// The left edge and the top of the control plane. In a tall layout, the learner is above it.
    fn corner(&self, column: f32) -> Point {
        if self.is_wide { (EDGE + column, EDGE) } else { (16.0, EDGE + self.top_row() + 4.0) }
    }

    /// Adds the arrow from the learner to etcd, which runs above the `frame` of the control plane.
    fn bypass(&mut self, member: &Part, frame: Rect) -> Option<()> {
        let (you, store) = (self.picture.find(&Part::Learner)?.rect, self.picture.find(member)?.rect);
        let (lane, x) = (frame.y - if self.is_wide { BYPASS.1 } else { 2.0 }, store.right() - 12.0);

        let mut way = if self.is_wide {
            let (left, y) = (frame.x - 4.0, you.y + 6.0);
            vec![(you.right(), y), (left, y), (left, lane)]
        } else {
            vec![(you.center().0, you.bottom()), (you.center().0, lane)]
        };
        way.extend([(x, lane), (x, store.y)]);
        self.picture.arrow(&Part::Learner, member, &[], way);
        Some(())
    }

    /// Places the learner, with an arrow to the hub, and the pods without a node; in a wide layout, in `waiting`.
    fn outside(&mut self, name: &Part, hub: Rect, waiting: Rect) {
        let y = hub.center().1;
        let (you, way, pods) = if self.is_wide {
            let you = Rect::new(EDGE, y - 19.0, 70.0, 38.0);
            (you, vec![(you.right(), y), (hub.x, y)], waiting)
        } else {
            let you = Rect::new(EDGE, EDGE, 108.0, self.eased(0.0, TWO_LINES + 4.0));
            let left = you.right() + GAP;
            let waiting = Rect::new(left, EDGE, self.picture.width - left - EDGE, self.top_row());
            (you, vec![(8.0, you.bottom()), (8.0, y), (hub.x, y)], waiting)
        };
        self.picture.put(&Part::Learner, "You", "", Look::Chip, you);
        self.picture.arrow(&Part::Learner, name, ASKS, way);
        self.picture.rooms.push(Room { node: String::new(), pods, fold: None, trunk: None });
    }

    /// Places the name of a control plane node, its pods, and etcd members that the learner has started, in the left
    /// `room` of its frame. Returns where they end. The box gets its height from [`Self::close`].
    fn head(&mut self, node: &str, (label, job): (&str, &'static str), frame: Rect, room: f32) -> f32 {
        let fold = match room {
            480.0.. => 118.0,
            300.0.. => 76.0,
            _ => 36.0,
        };
        let is_beside = self.is_wide || room >= 300.0;
        let wide = room - if is_beside { fold + 12.0 } else { 6.0 };
        let is_open = self.wants.open.iter().any(|open| open == node);

        // kubeadm gives a member the name of its node.
        let is_other = |name: &&str| self.nodes.index(node) == Some(0) && self.nodes.index(name).is_none();
        let others: Vec<&str> = self.members.iter().map(String::as_str).filter(is_other).collect();
        let has_shelf = !is_open && wide >= 3.1 * SHELF && (others.is_empty() || wide >= TITLE + SHELF);
        let shelf = if has_shelf { (wide - TITLE).max(SHELF) } else { 0.0 };
        let own = self.picture.placed.len();
        let title = Rect::new(frame.x + 3.0, frame.y + 1.0, wide - shelf, self.picture.target);
        self.picture.put(&Part::Node(node.into()), label, job, Look::Node(title), frame);

        let inner = Rect { w: room, ..frame }.inset(GAP);
        let fold =
            Rect { x: inner.right() - fold, y: if is_beside { title.y } else { title.bottom() }, w: fold, ..title };
        let mut y = fold.bottom() + 1.0;
        let mut pods = Rect { y, h: 0.0, ..inner };
        if is_open {
            pods.h = OPEN;
            y += OPEN + 6.0;
        } else if shelf > 0.0 {
            pods = Rect { x: title.right(), w: shelf, ..title };
        }
        self.picture.rooms.push(Room { node: node.to_owned(), pods, fold: Some(fold), trunk: None });

        if is_beside {
            let used = put_members(
                &mut self.picture,
                &others,
                Rect { x: title.x + TITLE_MIN, w: title.w - TITLE_MIN, ..title },
            );
            self.picture.placed[own].look = Look::Node(Rect { w: title.w - used, ..title });
        } else {
            put_members(&mut self.picture, &others, Rect { x: title.x, w: fold.x - title.x, ..fold });
        }
        y
    }

    fn close(&mut self, node: &str, bottom: f32) {
        let name = Part::Node(node.into());
        if let Some(placed) = self.picture.placed.iter_mut().find(|placed| placed.part == name) {
            placed.rect.h = bottom - placed.rect.y;
        }
    }

    /// Places the process of a program on a node, and returns it.
    fn process(&mut self, node: &str, program: Program, rect: Rect) -> Part {
        let name = self.nodes.part(program, node);
        put_process(&mut self.picture, &name, rect);
        name
    }

    /// Places the only control plane node. Returns the hub and the bottom of the node.
    fn single(&mut self) -> (Part, Rect, f32) {
        let (node, api) = (self.nodes.name(0), Program::ApiServer.all());
        let (left, top) = self.corner(COLUMN);
        let (beside, above) = (BYPASS.0, if self.is_wide { BYPASS.1 } else { 0.0 });
        let frame = Rect::new(left, top + above, self.picture.width - EDGE - left, 0.0);
        let has_agents = self.wants.has_agents;
        let room = frame.w - if self.is_wide && has_agents { AGENTS } else { 0.0 };
        let mut y = self.head(&node, ("Control plane", "on the node controlplane"), frame, room - beside);
        let is_roomy = self.picture.is_roomy(self.wants);
        let gap = match self.wants.density {
            _ if is_roomy => 12.0,
            Density::Easy => GAP,
            _ if self.picture.is_flat() => 3.0,
            _ => 5.0,
        };
        let inner = Rect { w: room, ..frame }.inset(gap.max(GAP));
        let has_jobs = self.is_wide && self.picture.height >= LOW;
        let high = self.eased(if has_jobs { TWO_LINES + 2.0 } else { 0.0 }, if is_roomy { 50.0 } else { 38.0 });
        y += if is_roomy { 4.0 } else { 0.0 };
        if !self.is_wide && has_agents {
            let row = Rect { y, w: inner.w - beside, h: self.picture.target, ..inner };
            y = workers::own(&mut self.picture, &node, row) + gap;
        }
        let least = match self.picture.height {
            _ if self.picture.is_flat() => 0.0,
            LAPTOP.. if self.is_wide && self.nodes.workers <= 3 && !has_agents => TWO_LINES,
            _ => 26.0,
        };
        let hub = Rect { y: y + high + self.reach, h: self.eased(least, high - 4.0), ..inner };
        let unit = (inner.w - 2.0 * GAP) / 100.0;
        let mut x = inner.x;
        let shares = if self.is_wide { [42.0, 34.0, 24.0] } else { [40.0, 33.0, 27.0] };
        let callers = [
            (Program::ControllerManager, shares[0], CONTROLS),
            (Program::Scheduler, shares[1], SCHEDULES),
            (Program::ApiServer, shares[2], STORES),
        ];
        for (program, share, words) in callers {
            let rect = Rect::new(x, y, unit * share, high);
            let way = [(rect.center().0, rect.bottom()), (rect.center().0, hub.y)];
            if program == Program::ApiServer {
                let store = Part::Member(node.clone());
                self.picture.put(&store, "etcd", "", Look::Store, rect);
                self.picture.arrow(&api, &store, words, vec![way[1], way[0]]);
            } else {
                let name = self.process(&node, program, rect);
                self.picture.arrow(&name, &api, words, way.to_vec());
            }
            x = rect.right() + GAP;
        }
        self.process(&node, Program::ApiServer, hub);
        if self.is_wide && has_agents {
            self.own_column(&node, hub);
        }
        self.outside(&api, hub, Rect::new(EDGE, 0.0, COLUMN - 6.0, hub.center().1 - 23.0));
        self.close(&node, hub.bottom() + gap);
        self.bypass(&Part::Member(node), frame);
        (api, hub, hub.bottom() + gap)
    }

    /// Places the kubelet, kube-proxy and the container runtime of the control plane node to the right of the hub.
    fn own_column(&mut self, node: &str, hub: Rect) {
        let at = |y: f32| Rect::centered((hub.right() + AGENTS / 2.0 + 8.0, y), AGENTS - 12.0, self.picture.target);
        let rects = [at(hub.y - 15.0), at(hub.center().1), at(hub.y - 50.0)];
        let names = Program::ON_EVERY_NODE.map(|program| program.on(node));
        for ((name, label), rect) in names.iter().zip(workers::LABELS).zip(rects) {
            self.picture.put(name, label, "", Look::Minor, rect);
        }

        let [kubelet, proxy, runtime] = rects;
        let (api, lane, (x, y)) = (Program::ApiServer.all(), hub.right() - 12.0, kubelet.center());
        if runtime.y > 20.0 {
            self.picture.captions.push(("caption", (runtime.x + 8.0, runtime.y - 6.0), "node agents"));
        }
        self.picture.arrow(&names[0], &api, &[], vec![(kubelet.x, y), (lane, y), (lane, hub.y)]);
        self.picture.arrow(&names[1], &api, &[], vec![(proxy.x, hub.center().1), (hub.right(), hub.center().1)]);
        self.picture.arrow(&names[0], &names[2], &[], vec![(x, kubelet.y), (x, runtime.bottom())]);
    }

    /// Places several control plane nodes above their load balancer. Returns the hub and its bottom.
    fn several(&mut self) -> (Part, Rect, f32) {
        let count = self.nodes.control_planes;
        let (left, top) = self.corner(0.0);
        let step = (self.picture.width - EDGE - left + 5.0) / f32::from(count);
        let frame = |index: u8| Rect::new(left + step * f32::from(index), top, step - 5.0, 0.0);
        let names: Vec<String> = (0..count).map(|index| self.nodes.name(u32::from(index))).collect();
        let heads = (0..).zip(&names).map(|(index, node)| self.head(node, (node, ""), frame(index), step - 5.0));
        let y = heads.fold(0.0, f32::max);
        let stacks: Vec<_> = (0..).zip(&names).map(|(index, node)| self.stack(node, frame(index), y)).collect();
        let bottom = stacks.iter().map(|(_, api)| api.bottom() + 6.0).fold(0.0, f32::max);
        let (from, to) = if self.is_wide { (COLUMN + 8.0, COLUMN + 6.0) } else { (left + GAP, EDGE) };
        let hub = Rect::new(
            from,
            bottom + (self.reach - 10.0).max(18.0),
            self.picture.width - from - to,
            self.picture.target,
        );
        self.picture.put(&Part::Balancer, "load balancer", "", Look::Hub, hub);
        for (index, (node, (store, api))) in names.iter().zip(&stacks).enumerate() {
            self.close(node, bottom);
            let x = hub.center().0.clamp(api.x + 20.0, api.right() - 20.0);
            let way = vec![(x, hub.y), (x, api.bottom())];
            self.picture.arrow(&Part::Balancer, &Program::ApiServer.on(node), &["forwards"], way);
            for (before, (other, (to, _))) in names.iter().zip(&stacks).enumerate().take(index) {
                let (y, lane) = (store.center().1, store.y - 7.0);
                let (start, end) = (to.center().0, store.center().0);
                let way = match index - before {
                    1 => vec![(to.right(), y), (store.x, y)],
                    _ => vec![(start, to.y), (start, lane), (end, lane), (end, store.y)],
                };
                let [a, b] = [other, node].map(|name| Part::Member(name.clone()));
                self.picture.arrow(&a, &b, if index - before == 1 { REPLICATES } else { &[] }, way);
            }
        }
        self.outside(&Part::Balancer, hub, Rect::new(hub.right() + GAP, bottom + 4.0, COLUMN - 4.0, STUCK));
        (Part::Balancer, hub, hub.bottom())
    }

    /// Places the components of one of several control plane nodes. Returns the places of etcd and the API server.
    fn stack(&mut self, node: &str, frame: Rect, y: f32) -> (Rect, Rect) {
        let inner = frame.inset(if frame.w < 160.0 { 5.0 } else { GAP });
        let target = self.picture.target;
        let y = workers::own(&mut self.picture, node, Rect { y, h: target, ..inner }) + 12.0;
        let (middle, is_narrow) = (inner.center().0, inner.w < 180.0);
        let store = Rect::new(middle - 46.0, y, 92.0, 38.0);
        let member = Part::Member(node.into());
        self.picture.put(&member, "etcd", "", Look::Store, store);
        let y = store.bottom() + if is_narrow { 14.0 } else { 5.0 };
        let (controllers, scheduler) = if is_narrow {
            let upper = Rect::new(inner.x + 20.0, y, inner.w - 22.0, TWO_LINES);
            (upper, Rect { y: upper.bottom() + 4.0, w: upper.w - 12.0, ..upper })
        } else {
            let left = Rect::new(inner.x, y, inner.w / 2.0 - 9.0, TWO_LINES);
            (left, Rect { x: middle + 9.0, ..left })
        };
        let hub = Rect { y: scheduler.bottom() + 13.0, h: target, ..inner };
        let api = self.process(node, Program::ApiServer, hub);
        let lane = if is_narrow { controllers.right() - 6.0 } else { controllers.center().0 };
        for (program, rect, x) in
            [(Program::ControllerManager, controllers, lane), (Program::Scheduler, scheduler, scheduler.center().0)]
        {
            let name = self.process(node, program, rect);
            self.picture.arrow(&name, &api, &[], vec![(x, rect.bottom()), (x, hub.y)]);
        }
        let way = if is_narrow {
            let (x, y) = (inner.x + 9.0, store.bottom() + 10.0);
            vec![(x, hub.y), (x, y), (middle, y), (middle, store.bottom())]
        } else {
            vec![(middle, hub.y), (middle, store.bottom())]
        };
        self.picture.arrow(&api, &member, &[], way);
        (store, hub)
    }
}

#[cfg(test)]
mod tests {
    use super::{
        super::layout::tests::{ROOMS, check},
        *,
    };

    fn cluster(control_planes: u8, workers: u16, size: Point, open: &[String], density: Density) -> Picture {
        let nodes = Nodes::new(control_planes, workers);
        let members: Vec<String> = (0..control_planes).map(|index| nodes.name(index.into())).collect();
        let wants =
            Wants { size, open: open.to_vec(), has_agents: !open.is_empty(), band: 54.0, density, ..Wants::default() };
        picture(&members, nodes, &wants).labelled()
    }

    #[test]
    fn nothing_overlaps_and_pods_are_inside_their_node() {
        for (control_planes, workers, size) in [1, 3]
            .into_iter()
            .flat_map(|of| [1, 2, 3, 4, 5, 10, 37, 100].map(|workers| (of, workers)))
            .flat_map(|(of, workers)| ROOMS.map(|size| (of, workers, size)))
        {
            let about = format!("{control_planes} + {workers} in {size:?}");
            let open = ["controlplane".into()];
            let picture = cluster(control_planes, workers, size, &open, Density::Easy);
            check(&cluster(control_planes, workers, size, &[], Density::Tight), &about);
            check(&picture, &about);
            for room in picture.rooms.iter().filter(|room| !room.node.is_empty()) {
                let own = Part::Node(room.node.clone());
                let home = picture.find(&own).map(|placed| placed.rect);
                assert!(home.is_some_and(|home| home.contains(room.pods)), "the pods leave {own}: {about}");
                for placed in picture.placed.iter().filter(|placed| placed.part != own && room.pods.h > 0.0) {
                    assert!(!room.pods.overlaps(placed.rect), "the pods of {own} lie on {}: {about}", placed.part);
                }
            }
        }
    }

    #[test]
    fn the_arrows_between_the_api_server_and_its_main_partners_have_labels() {
        for size in ROOMS {
            let picture = cluster(1, 2, size, &[], Density::Tight);
            for (a, b) in [
                ("kube-scheduler", "kube-apiserver"),
                ("kube-controller-manager", "kube-apiserver"),
                ("kube-apiserver", "controlplane"),
                ("kubelet worker1", "kube-apiserver"),
                ("kube-proxy worker1", "kube-apiserver"),
            ] {
                let edge = picture.edges.iter().find(|edge| edge.a == a.into() && edge.b == b.into());
                assert!(edge.is_some_and(|edge| edge.label.is_some()), "{a} to {b} in {size:?}");
            }
        }
    }

    #[test]
    fn a_laptop_shows_two_or_a_hundred_workers_without_scrolling() {
        for (control_planes, workers) in [(1, 2), (1, 100)] {
            assert!(
                !cluster(control_planes, workers, ROOMS[0], &[], Density::Tight).is_long,
                "{control_planes} + {workers}"
            );
        }
    }

    #[test]
    fn the_way_of_etcdctl_crosses_no_component() {
        let etcd = Part::Member(Nodes::FIRST.into());
        for size in ROOMS {
            let wants = Wants { size, has_agents: true, ..Wants::default() };
            let picture = picture(&[Nodes::FIRST.into()], Nodes::FEW, &wants);

            assert!(picture.edges.iter().any(|edge| edge.a == Part::Learner && edge.b == etcd));
            check(&picture, &format!("{size:?}"));
        }
    }

    #[test]
    fn a_member_that_you_start_moves_nothing() {
        for (nodes, size) in [Nodes::FEW, Nodes::new(3, 2)].into_iter().flat_map(|it| ROOMS.map(|size| (it, size))) {
            let wants = Wants { size, ..Wants::default() };
            let (before, after) = (picture(&[], nodes, &wants), picture(&["a".into(), "b".into()], nodes, &wants));

            check(&after, &format!("{size:?}"));
            assert_eq!((after.placed.len(), &after.edges), (before.placed.len() + 2, &before.edges), "{size:?}");
            assert!(before.placed.iter().all(|old| after.find(&old.part).is_some_and(|new| new.rect == old.rect)));
        }
    }

    #[test]
    fn the_first_cluster_never_scrolls() {
        for size in ROOMS.into_iter().chain(
            (300..700_u16).step_by(12).flat_map(|h| [(720.0, h), (356.0, h + 72)]).map(|(w, h)| (w, f32::from(h))),
        ) {
            assert!(!cluster(1, 2, size, &[], Density::Tight).is_long, "{size:?}");
        }
    }

    #[test]
    fn messages_from_a_crowd_take_the_shared_arrow() {
        let picture = cluster(3, 50, ROOMS[0], &[], Density::Tight);
        let way = picture.way(&Part::Balancer, &Program::Kubelet.on("worker7")).unwrap_or_default();
        assert_eq!(
            (way.len(), way.last().copied()),
            (3, picture.find(&"node worker7".into()).map(|node| node.rect.center()))
        );
    }
}
