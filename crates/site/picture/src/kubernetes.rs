//! The layout of a Kubernetes cluster. All arrows meet at a bar in the middle: the API server, or the load balancer in
//! front of several. The control plane is above it, and the workers are below.

use super::{
    front::places::Below,
    labels::{STRONG, first_fitting},
    layout::{ABOVE, Density, EDGE, Look, Picture, Point, Rect, Room, TWO_LINES},
    records::{self, Place, RIM},
    shapes::ICON_ROOM,
    switches, workers,
};
use protocol::{Nodes, Part, Program};

pub use super::layout::Wants;

pub const GAP: f32 = 8.0;
/// The height of the room for the pods of a control plane node.
const OPEN: f32 = 2.0 * TWO_LINES + 4.0;
/// While that room is folded, your pods are beside the node's name: the width for them, and that of a whole title.
const SHELF: f32 = 56.0;
const TITLE: f32 = 168.0;
/// The most width of a further etcd member, and what such members leave of a title.
const MEMBER: f32 = 88.0;
pub const TITLE_MIN: f32 = 130.0;
/// The width of the column with the learner, in a wide and in a tall layout.
const COLUMN: (f32, f32) = (124.0, 62.0);
/// The width that the controller manager and the scheduler would like to have together, and the least one beside etcd.
const CALLERS: (f32, f32) = (356.0, 240.0);
/// Their most height, however long the list beside them gets.
const CALLER_MAX: f32 = 132.0;
/// In a tall layout, the width of etcd's title, which stands on the list like a tab.
const TAB: f32 = 104.0;
/// The width of the column with the components that a control plane node has like every node.
const AGENTS: f32 = 110.0;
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
    let reach = match wants.density {
        Density::Easy if picture.is_roomy(wants) => 36.0,
        Density::Easy if is_wide => 32.0,
        Density::Tight if picture.is_flat() || !is_wide => 16.0,
        _ => 22.0,
    };

    let mut town = Town { nodes, members, wants, is_wide, reach, picture };
    let (name, hub, bottom) = if nodes.is_highly_available() { town.several() } else { town.single() };

    let mut picture = town.picture;
    let below = Below::of(&picture, if picture.list.is_some() { 0 } else { wants.rows });
    let band = below.height(width - 2.0 * EDGE);
    let to_band = match wants.density {
        Density::Easy => ABOVE,
        Density::Tight if is_wide && !picture.is_flat() => 12.0,
        Density::Tight => 6.0,
    };
    let is_low = picture.is_flat() || (!is_wide && height < 395.0);
    let top = bottom + if nodes.workers == 0 { 0.0 } else { (reach - 6.0).max(if is_low { 16.0 } else { 20.0 }) };
    let within = Rect::new(EDGE, top, width - 2.0 * EDGE, height + wants.overhang - EDGE - to_band - band - top);
    let bottom = workers::place(&mut picture, nodes, wants, within, (&name, hub));
    below.place(&mut picture, Rect { y: bottom + to_band, ..within });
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
    let is_beside_icon = rect.h < crate::shapes::TALL;
    let label = first_fitting(labels, STRONG, rect.w - if is_beside_icon { ICON_ROOM } else { 10.0 });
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

    /// Adds the arrow from the learner to the top of etcd, which runs above the `frame` of the control plane.
    fn bypass(&mut self, member: &Part, frame: Rect, store: Rect) -> Option<()> {
        let you = self.picture.find(&Part::Learner)?.rect;
        let (lane, left, x) = (frame.y - BYPASS.1, frame.x - 4.0, store.right() - 12.0);
        let y = you.y + 6.0;

        let way = vec![(you.right(), y), (left, y), (left, lane), (x, lane), (x, store.y)];
        self.picture.arrow(&Part::Learner, member, &[], way);
        Some(())
    }

    /// Places the learner to the left of the hub, with an arrow to it.
    fn beside(&mut self, name: &Part, hub: Rect) {
        let y = hub.center().1;
        let you = Rect::new(EDGE, (y - 19.0).min(hub.bottom() - 35.0), if self.is_wide { 90.0 } else { 54.0 }, 38.0);
        self.picture.put(&Part::Learner, "You", "", Look::Chip, you);
        self.picture.arrow(&Part::Learner, name, ASKS, vec![(you.right(), y), (hub.x, y)]);
    }

    /// The same above several control plane nodes in a tall layout.
    fn above(&mut self, name: &Part, hub: Rect) {
        let (you, y) = (Rect::new(EDGE, EDGE, 118.0, self.picture.target), hub.center().1);
        self.picture.put(&Part::Learner, "You", "", Look::Chip, you);
        self.picture.arrow(&Part::Learner, name, ASKS, vec![(8.0, you.bottom()), (8.0, y), (hub.x, y)]);
        self.picture.margin =
            Some(Rect { x: you.right() + 2.0 * GAP, w: self.picture.width - you.right() - 2.0 * GAP, ..you });
    }

    /// Places the name of a control plane node, its pods, and etcd members that the learner has started, in the left
    /// `room` of its frame. Returns where they end. The box gets its height from [`Self::close`].
    fn head(&mut self, node: &str, (label, job): (&str, &'static str), frame: Rect, room: f32) -> f32 {
        let fold = match room {
            340.0.. => 107.0,
            300.0.. => 76.0,
            _ => 36.0,
        };
        let is_beside = self.is_wide || self.nodes.control_planes == 1;
        let wide = room - if is_beside { fold + 12.0 } else { 6.0 };
        let is_open = self.wants.open.iter().any(|open| open == node);

        // kubeadm gives a member the name of its node.
        let is_other = |name: &&str| self.nodes.index(node) == Some(0) && self.nodes.index(name).is_none();
        let others: Vec<&str> = self.members.iter().map(String::as_str).filter(is_other).collect();
        let has_shelf = !is_open && wide >= TITLE + SHELF && others.is_empty();
        let shelf = if has_shelf { (wide - 2.0 * TITLE).max(SHELF) } else { 0.0 };
        let own = self.picture.placed.len();
        let title = Rect::new(frame.x + 3.0, frame.y + 1.0, wide - shelf, self.picture.target);
        self.picture.put(&Part::Node(node.into()), label, job, Look::Node(title), frame);

        let inner = Rect { w: room, ..frame }.inset(GAP);
        let fold =
            Rect { x: inner.right() - fold, y: if is_beside { title.y } else { title.bottom() }, w: fold, ..title };
        let mut y = fold.bottom() + 1.0;
        let mut pods = Rect { y, h: 0.0, ..inner };
        if is_open {
            pods.h = if self.is_wide { OPEN } else { 3.0 * self.picture.target + 7.0 };
            y += pods.h + 6.0;
        } else if shelf > 0.0 {
            pods = Rect { x: title.right(), w: shelf, ..title };
        }
        self.picture.rooms.push(Room { node: node.to_owned(), pods, fold: Some(fold), trunk: None });

        if is_beside {
            let least = if self.is_wide { TITLE_MIN } else { TITLE_MIN - 44.0 };
            let used =
                put_members(&mut self.picture, &others, Rect { x: title.x + least, w: title.w - least, ..title });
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
        let left = EDGE + if self.is_wide { COLUMN.0 } else { COLUMN.1 };
        let frame = Rect::new(left, EDGE + BYPASS.1, self.picture.width - EDGE - left, 0.0);
        let (has_agents, is_roomy) = (self.wants.has_agents, self.picture.is_roomy(self.wants));
        let gap = match self.wants.density {
            _ if is_roomy => 10.0,
            Density::Easy if self.is_wide => GAP,
            Density::Tight if self.picture.is_flat() || !self.is_wide => 3.0,
            _ => 5.0,
        };
        let room = frame.w - if self.is_wide && has_agents { AGENTS } else { 0.0 };
        let inner = Rect { w: room, ..frame }.inset(if self.is_wide { gap.max(GAP) } else { 5.0 });

        let (callers, store, top) = if inner.w >= CALLERS.1 + records::WIDTH_MIN {
            self.side_by_side(&node, frame, inner, gap)
        } else {
            self.stacked(&node, frame, inner, gap)
        };
        let high = if is_roomy { 38.0 } else { self.eased(if self.picture.is_flat() { 0.0 } else { 26.0 }, 32.0) };
        let hub = Rect { y: callers.bottom() + self.reach, h: high, ..inner };

        let first = Rect { w: (callers.w - GAP) * if callers.w > 280.0 { 0.59 } else { 0.52 }, ..callers };
        let second = Rect { x: first.right() + GAP, w: callers.w - first.w - GAP, ..callers };
        for (program, rect, words) in
            [(Program::ControllerManager, first, CONTROLS), (Program::Scheduler, second, SCHEDULES)]
        {
            let (name, x) = (self.process(&node, program, rect), rect.center().0);
            self.picture.arrow(&name, &api, words, vec![(x, rect.bottom()), (x, hub.y)]);
        }
        let x = if store.x > callers.x { store.center().0 } else { callers.right() + 2.0 * GAP };
        let member = Part::Member(node.clone());
        self.picture.arrow(&api, &member, STORES, vec![(x, hub.y), (x, store.bottom())]);

        self.process(&node, Program::ApiServer, hub);
        if self.is_wide && has_agents {
            self.own_column(&node, hub);
        }
        self.beside(&api, hub);
        self.picture.margin = Some(Rect::new(EDGE + 3.0, frame.y, frame.x - EDGE - 9.0, hub.y - 16.0 - frame.y));
        self.close(&node, hub.bottom() + gap);
        self.bypass(&member, frame, top);
        (api, hub, hub.bottom() + gap)
    }

    /// The height of a row of the list.
    fn pitch(&self) -> f32 {
        self.picture.target + if self.wants.density == Density::Easy { 1.0 } else { 0.0 }
    }

    /// Places the node's title, and etcd at the right. Returns the places of the other callers, of etcd and of its title.
    fn side_by_side(&mut self, node: &str, frame: Rect, inner: Rect, gap: f32) -> (Rect, Rect, Rect) {
        let w = (inner.w - CALLERS.0 - GAP).clamp(records::WIDTH_MIN, 1.25 * records::WIDTH);
        let x = inner.right() - w;
        // Unfolded pods get the whole width.
        let is_open = self.wants.open.iter().any(|open| open == node);
        let room = if is_open { inner.right() + GAP - BYPASS.0 } else { x } - frame.x;
        let y = self.head(node, ("Control plane", "node"), frame, room) + if gap > 5.0 { gap - 4.0 } else { 0.0 };

        let head = self.picture.target + (gap - 3.0).min(6.0);
        let store = Rect::new(
            x,
            if is_open { y } else { frame.y + gap },
            w,
            head + self.pitch() * self.wants.rows as f32 + RIM,
        );
        let list = Place::within(store, self.wants.rows, self.pitch());
        self.picture.put_holder(&Part::Member(node.into()), store, list);

        let h = (store.bottom() - y).min(CALLER_MAX);
        (Rect::new(inner.x, store.bottom() - h, x - GAP - inner.x, h), store, store)
    }

    /// The same with etcd above the other callers, which leave a lane for its arrow.
    fn stacked(&mut self, node: &str, frame: Rect, inner: Rect, gap: f32) -> (Rect, Rect, Rect) {
        let (target, rows) = (self.picture.target, self.wants.rows);
        let has_tab = !self.wants.has_agents;
        let room = inner.right() - frame.x - if has_tab { TAB - 5.0 } else { BYPASS.0 };
        let mut y = self.head(node, ("Control plane", "node"), frame, room);
        if !self.is_wide && self.wants.has_agents {
            y = workers::own(&mut self.picture, node, Rect { y, w: inner.w - BYPASS.0, h: target, ..inner }) + gap;
        }

        let head = if has_tab { 1.0 } else { target };
        let store = Rect { y, h: head + self.pitch() * rows as f32 + RIM, ..inner };
        let mut list = Place::within(store, rows, self.pitch());
        if has_tab {
            list.head = Rect::new(store.right() - TAB, list.first.y - target, TAB, target);
        }
        self.picture.put_holder(&Part::Member(node.into()), store, list);

        let callers = Rect::new(inner.x, store.bottom() + gap, inner.w - 70.0, self.eased(0.0, TWO_LINES));
        (callers, store, list.head)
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
        let (left, top) = if self.is_wide { (EDGE, EDGE) } else { (16.0, EDGE + self.picture.target + 4.0) };
        let step = (self.picture.width - EDGE - left + 5.0) / f32::from(count);
        let frame = |index: u8| Rect::new(left + step * f32::from(index), top, step - 5.0, 0.0);
        let names: Vec<String> = (0..count).map(|index| self.nodes.name(u32::from(index))).collect();
        let heads = (0..).zip(&names).map(|(index, node)| self.head(node, (node, ""), frame(index), step - 5.0));
        let y = heads.fold(0.0, f32::max);
        let stacks: Vec<_> = (0..).zip(&names).map(|(index, node)| self.stack(node, frame(index), y)).collect();
        let bottom = stacks.iter().map(|(_, api)| api.bottom() + 6.0).fold(0.0, f32::max);
        let (from, to) = if self.is_wide { (COLUMN.0 + 24.0, COLUMN.0 + 22.0) } else { (left + GAP, EDGE) };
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
        if self.is_wide {
            self.beside(&Part::Balancer, hub);
        } else {
            self.above(&Part::Balancer, hub);
        }
        (Part::Balancer, hub, hub.bottom())
    }

    /// Places the components of one of several control plane nodes. Returns the places of etcd and the API server.
    fn stack(&mut self, node: &str, frame: Rect, y: f32) -> (Rect, Rect) {
        let inner = frame.inset(if frame.w < 160.0 { 5.0 } else { GAP });
        let target = self.picture.target;
        let y = workers::own(&mut self.picture, node, Rect { y, h: target, ..inner }) + 12.0;
        let (middle, is_narrow) = (inner.center().0, inner.w < 180.0);
        let store = Rect::centered((middle, y + 19.0), inner.w.min(120.0) - 12.0, 38.0);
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
        let wants = Wants {
            size,
            open: open.to_vec(),
            has_agents: !open.is_empty(),
            rows: if size.1 < 340.0 { 2 } else { 3 },
            density,
            ..Wants::default()
        };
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
            let wants = Wants { size, rows: 3, has_agents: true, ..Wants::default() };
            let picture = picture(&[Nodes::FIRST.into()], Nodes::FEW, &wants);

            assert!(picture.edges.iter().any(|edge| edge.a == Part::Learner && edge.b == etcd));
            check(&picture, &format!("{size:?}"));
        }
    }

    #[test]
    fn a_member_that_you_start_moves_nothing() {
        for (nodes, size) in [Nodes::FEW, Nodes::new(3, 2)].into_iter().flat_map(|it| ROOMS.map(|size| (it, size))) {
            let wants = Wants { size, rows: 3, ..Wants::default() };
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
