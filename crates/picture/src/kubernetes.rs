//! The layout of a Kubernetes cluster. All arrows meet at a bar in the middle: the API server, or the load balancer in
//! front of several. The control plane is above it, the workers and the Services are below.

use super::{
    labels::{BOLD, first_fitting},
    layout::{EDGE, Look, Picture, Point, Rect, Room, TITLE, TWO_LINES, WIDE},
    services::ABOVE,
    switches, workers,
};
use protocol::{Nodes, Part, Program};

/// The requirements for the layout besides the components.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Wants {
    /// The available size in CSS pixels.
    pub size: Point,
    /// Control plane nodes whose pods need more than one line.
    pub open: Vec<String>,
}

pub const GAP: f32 = 8.0;
/// The height of the line with the Services.
pub const STRIP: f32 = 24.0;
/// The height of the line that represents the collapsed system pods.
pub const FOLD: f32 = 20.0;
/// The height of the room for the pods of a control plane node.
const OPEN: f32 = 72.0;
/// The height of the components that a control plane node has like every node.
pub const OWN: f32 = 22.0;
/// The width of the column with the learner, and of the room for pods without a node.
const COLUMN: f32 = 120.0;

pub const ASKS: &[&str] = &["sends\nrequests", "requests"];
pub const CONTROLS: &[&str] = &["watches objects,\ncreates pods", "creates\npods", "creates"];
pub const SCHEDULES: &[&str] = &["watches new pods,\nbinds them", "binds\npods", "binds"];
pub const STORES: &[&str] = &["stores objects", "stores\nobjects", "stores"];
/// The label of a line between etcd members, while one of them leads.
pub const REPLICATES: &[&str] = &["replicates\nits log", "replicates"];

struct Town<'a> {
    nodes: Nodes,
    members: &'a [String],
    open: &'a [String],
    is_wide: bool,
    /// The length of an arrow with a label.
    reach: f32,
    picture: Picture,
}

/// Lays out a cluster.
pub fn picture(members: &[String], nodes: Nodes, wants: &Wants) -> Picture {
    let picture = Picture::for_room(wants.size);
    let (width, height) = (picture.width, picture.height);
    let spare = height - if width >= WIDE { 380.0 } else { 520.0 };
    let reach = picture.eased(if width >= WIDE { 27.0 } else { 19.0 }, 34.0) + (spare / 5.0).clamp(0.0, 22.0).round();
    let mut town = Town { nodes, members, open: &wants.open, is_wide: width >= WIDE, reach, picture };
    let (name, hub, bottom) = if nodes.is_highly_available() { town.several() } else { town.single() };
    let mut picture = town.picture;
    let strip = ABOVE + STRIP;
    let top = bottom + reach;
    let within = Rect::new(EDGE, top, width - 2.0 * EDGE, height - EDGE - strip - top);
    let bottom = workers::place(&mut picture, nodes, within, (&name, hub));
    picture.strip = Some(Rect::new(EDGE, bottom + ABOVE, within.w, STRIP));
    switches::place(&mut picture);
    picture.finish(bottom + strip + EDGE)
}

/// Places a component of the control plane, with the longest name that fits.
pub fn put_process(picture: &mut Picture, part: &Part, rect: Rect) {
    let Some(program) = part.program() else { return };
    let (labels, job): (&[&str], _) = match program {
        Program::ApiServer => (&[program.name(), "apiserver"], "checks every request; the only client of etcd"),
        Program::Scheduler => (&[program.name(), "scheduler"], "picks a node for a pod"),
        _ => (&[program.name(), "controller-manager", "controllers"], "keeps the desired state"),
    };
    let label = first_fitting(labels, 12.0 * BOLD, rect.w - 6.0);
    picture.put(part, label, job, if program == Program::ApiServer { Look::Hub } else { Look::Chip }, rect);
}

impl Town<'_> {
    /// The left edge and the top of the control plane. In a tall layout, the learner is above it.
    fn corner(&self, column: f32) -> Point {
        if self.is_wide { (EDGE + column, EDGE) } else { (16.0, self.picture.eased(30.0, 58.0)) }
    }

    /// Places the learner, with an arrow to the hub, and the pods without a node; in a wide layout, in `waiting`.
    fn outside(&mut self, name: &Part, hub: Rect, waiting: Rect) {
        let y = hub.center().1;
        let (you, way, pods) = if self.is_wide {
            let you = Rect::new(EDGE, y - 20.0, 60.0, 40.0);
            (you, vec![(you.right(), y), (hub.x, y)], waiting)
        } else {
            let you = Rect::new(EDGE, EDGE, 104.0, self.picture.eased(24.0, 40.0));
            let waiting = Rect::new(COLUMN, EDGE, self.picture.width - COLUMN - EDGE, self.picture.eased(24.0, 52.0));
            (you, vec![(8.0, you.bottom()), (8.0, y), (hub.x, y)], waiting)
        };
        self.picture.put(
            &Part::Learner,
            if you.h < TWO_LINES { "You: kubectl" } else { "You" },
            "kubectl",
            Look::Chip,
            you,
        );
        self.picture.arrow(&Part::Learner, name, ASKS, way);
        self.picture.rooms.push(Room { node: String::new(), pods, fold: None, trunk: None });
    }

    /// Places the name of a control plane node, its pods, and etcd members that the learner has started. Returns where
    /// they end. The box gets its height from [`Self::close`].
    fn head(&mut self, node: &str, (label, job): (&str, &'static str), frame: Rect) -> f32 {
        let fold = if frame.w >= 480.0 {
            200.0
        } else if frame.w >= 300.0 {
            104.0
        } else {
            40.0
        };
        let is_beside = self.is_wide || frame.w >= 300.0;
        let title = Rect::new(frame.x + 3.0, frame.y + 2.0, frame.w - if is_beside { fold + 12.0 } else { 6.0 }, FOLD);
        self.picture.put(&Part::Node(node.into()), label, job, Look::Node(title), frame);
        let (inner, mut y) = (frame.inset(GAP), frame.y + TITLE + 2.0);
        let fold = if is_beside {
            Rect::new(inner.right() - fold, title.y, fold, FOLD)
        } else {
            y += FOLD;
            Rect { y: title.bottom(), h: FOLD, ..inner }
        };
        let is_open = self.open.iter().any(|open| open == node);
        let pods = Rect { y, h: if is_open { OPEN } else { 0.0 }, ..inner };
        y += if is_open { OPEN + 6.0 } else { 0.0 };
        self.picture.rooms.push(Room { node: node.to_owned(), pods, fold: Some(fold), trunk: None });
        // kubeadm gives a member the name of its node.
        let is_first = self.nodes.index(node) == Some(0);
        let others: Vec<_> = self.members.iter().filter(|name| is_first && self.nodes.index(name).is_none()).collect();
        for row in others.chunks(((inner.w / 104.0) as usize).max(1)) {
            for (column, name) in (0_u8..).zip(row) {
                let at = Rect::new(inner.x + 104.0 * f32::from(column), y, 98.0, 38.0);
                self.picture.put(&Part::Member((*name).clone()), name, "", Look::Store, at);
            }
            y += 44.0;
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
        let frame = Rect::new(left, top, self.picture.width - EDGE - left, 0.0);
        let mut y = self.head(&node, ("Control plane", "controlplane"), frame);
        let mut inner = frame.inset(GAP);
        let high = self.picture.eased(if self.is_wide { 34.0 } else { 26.0 }, 38.0);
        let (gap, own) = (self.picture.eased(5.0, GAP), self.picture.eased(OWN, 26.0));
        if self.is_wide {
            inner.w -= 94.0;
        } else {
            y = workers::own(&mut self.picture, &node, Rect { y, h: own, ..inner }) + gap;
        }
        let hub = Rect { y: y + high + self.reach, h: high, ..inner };
        let unit = (inner.w - 2.0 * GAP) / 100.0;
        let mut x = inner.x;
        let callers = [
            (Program::ControllerManager, 43.0, CONTROLS),
            (Program::Scheduler, 32.0, SCHEDULES),
            (Program::ApiServer, 25.0, STORES),
        ];
        for (program, share, words) in callers {
            let rect = Rect::new(x, y, unit * share, high);
            let way = [(rect.center().0, rect.bottom()), (rect.center().0, hub.y)];
            if program == Program::ApiServer {
                let store = Part::Member(node.clone());
                self.picture.put(&store, "etcd", "holds the state", Look::Store, rect);
                self.picture.arrow(&api, &store, words, vec![way[1], way[0]]);
            } else {
                let name = self.process(&node, program, rect);
                self.picture.arrow(&name, &api, words, way.to_vec());
            }
            x = rect.right() + GAP;
        }
        self.process(&node, Program::ApiServer, hub);
        if self.is_wide {
            self.own_column(&node, hub);
        }
        self.outside(&api, hub, Rect::new(EDGE, 0.0, COLUMN - GAP, hub.y - 14.0));
        self.close(&node, hub.bottom() + gap);
        (api, hub, hub.bottom() + gap)
    }

    /// Places the kubelet, kube-proxy and the container runtime of the control plane node to the right of the hub.
    fn own_column(&mut self, node: &str, hub: Rect) {
        let at = |y: f32| Rect::new(hub.right() + 16.0, hub.center().1 + y, 78.0, OWN);
        let rects = [at(-28.0), at(-3.0), at(-62.0)];
        let names = Program::ON_EVERY_NODE.map(|program| program.on(node));
        for ((name, label), rect) in names.iter().zip(workers::LABELS).zip(rects) {
            self.picture.put(name, label, "", Look::Minor, rect);
        }
        self.picture.captions.push(("caption", (rects[2].x + 4.0, rects[2].y - 6.0), "node agents"));
        for (name, rect) in names.iter().zip(&rects[..2]) {
            let y = rect.center().1.max(hub.y + 6.0);
            self.picture.arrow(name, &Program::ApiServer.all(), &[], vec![(rect.x, y), (hub.right(), y)]);
        }
        let x = rects[0].center().0;
        self.picture.arrow(&names[0], &names[2], &[], vec![(x, rects[0].y), (x, rects[2].bottom())]);
    }

    /// Places several control plane nodes above their load balancer. Returns the hub and its bottom.
    fn several(&mut self) -> (Part, Rect, f32) {
        let count = self.nodes.control_planes;
        let (left, top) = self.corner(0.0);
        let step = (self.picture.width - EDGE - left + 5.0) / f32::from(count);
        let frame = |index: u8| Rect::new(left + step * f32::from(index), top, step - 5.0, 0.0);
        let names: Vec<String> = (0..count).map(|index| self.nodes.name(u32::from(index))).collect();
        let heads = (0..).zip(&names).map(|(index, node)| self.head(node, (node, ""), frame(index)));
        let y = heads.fold(0.0, f32::max);
        let stacks: Vec<_> = (0..).zip(&names).map(|(index, node)| self.stack(node, frame(index), y)).collect();
        let bottom = stacks.iter().map(|(_, api)| api.bottom() + 6.0).fold(0.0, f32::max);
        let (from, to) = if self.is_wide { (COLUMN + 8.0, COLUMN + 6.0) } else { (left + GAP, EDGE) };
        let hub = Rect::new(from, bottom + (self.reach - 10.0).max(18.0), self.picture.width - from - to, 24.0);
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
        self.outside(&Part::Balancer, hub, Rect::new(hub.right() + GAP, bottom + 4.0, COLUMN - 4.0, 50.0));
        (Part::Balancer, hub, hub.bottom())
    }

    /// Places the components of one of several control plane nodes. Returns the places of etcd and the API server.
    fn stack(&mut self, node: &str, frame: Rect, y: f32) -> (Rect, Rect) {
        let inner = frame.inset(if frame.w < 160.0 { 5.0 } else { GAP });
        let y = workers::own(&mut self.picture, node, Rect { y, h: OWN, ..inner }) + 12.0;
        let (middle, is_narrow) = (inner.center().0, inner.w < 180.0);
        let store = Rect::new(middle - 42.0, y, 84.0, 36.0);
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
        let hub = Rect { y: scheduler.bottom() + 13.0, h: 24.0, ..inner };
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

    fn cluster(control_planes: u8, workers: u16, size: Point, open: &[String]) -> Picture {
        let nodes = Nodes::new(control_planes, workers);
        let members: Vec<String> = (0..u32::from(control_planes)).map(|node| nodes.name(node)).collect();
        picture(&members, nodes, &Wants { size, open: open.to_vec() })
    }

    #[test]
    fn nothing_overlaps_and_pods_are_inside_their_node() {
        for (control_planes, workers, size) in [1, 3]
            .into_iter()
            .flat_map(|of| [1, 2, 3, 4, 5, 10, 37, 100].map(|workers| (of, workers)))
            .flat_map(|(of, workers)| ROOMS.map(|size| (of, workers, size)))
        {
            let about = format!("{control_planes} + {workers} in {size:?}");
            let picture = cluster(control_planes, workers, size, &["controlplane".into()]);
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
            let picture = cluster(1, 2, size, &[]);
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
            assert!(!cluster(control_planes, workers, ROOMS[0], &[]).is_long, "{control_planes} + {workers}");
        }
    }

    #[test]
    fn the_first_cluster_never_scrolls() {
        for size in ROOMS.into_iter().chain(
            (300..700_u16).step_by(12).flat_map(|h| [(720.0, h), (356.0, h + 72)]).map(|(w, h)| (w, f32::from(h))),
        ) {
            assert!(!cluster(1, 2, size, &[]).is_long, "{size:?}");
        }
    }

    #[test]
    fn messages_from_a_crowd_take_the_shared_arrow() {
        let picture = cluster(3, 50, ROOMS[0], &[]);
        let way = picture.way(&Part::Balancer, &Program::Kubelet.on("worker7")).unwrap_or_default();
        assert_eq!(
            (way.len(), way.last().copied()),
            (3, picture.find(&"node worker7".into()).map(|node| node.rect.center()))
        );
    }
}
