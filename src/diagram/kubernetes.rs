//! The layout of a Kubernetes cluster: the control plane at the top, the Services in the middle, and the workers with
//! their pods below. The units are pixels, so the text keeps its size; if the diagram does not fit, it scrolls.

use super::layout::{Look, Picture, Placed, Point, Rect};
use crate::component::{BALANCER, CONTROL_PLANE, Family, LEARNER, ON_EVERY_NODE, named, title};
use protocol::Nodes;

/// The requirements for the layout besides the components.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Wants {
    /// The available size in CSS pixels.
    pub size: Point,
    /// Whether there are Services to draw.
    pub services: bool,
    /// Control plane nodes whose pods need more than one line.
    pub open: Vec<String>,
}

/// The components on every node, ordered so that the kubelet is beside its container runtime.
const SIDE_BY_SIDE: [&str; 3] = [ON_EVERY_NODE[0], ON_EVERY_NODE[2], ON_EVERY_NODE[1]];

const EDGE: f32 = 6.0;
const GAP: f32 = 6.0;
/// The height of the line with a node's name.
const TITLE: f32 = 25.0;
/// The width of a letter in a component's label.
const LETTER: f32 = 7.4;
/// The width of the column with the learner's machine, if there is room for one.
const COLUMN: f32 = 104.0;
/// The height of the line with the Services.
const STRIP: f32 = 34.0;
/// The height of the line that represents the collapsed system pods.
pub const FOLD: f32 = 19.0;
/// A worker below this size uses the small layout.
const ROOMY: Point = (166.0, 118.0);
/// The minimum height for a few pods in a worker.
const FEW_PODS: f32 = 64.0;
/// With more workers than this, the crowded layout is used.
const CROWD: u16 = 24;
/// The minimum size that is readable and clickable, and the size with room for the whole name.
const TILE: Point = (38.0, 24.0);
const NAMED: f32 = 78.0;
/// The height of a room in which pods are dots.
pub const DOTS: f32 = 2.0;
/// The height of a room for pods with names.
const OPEN: f32 = 74.0;

/// Diagram units per pixel: large screens and projectors get larger text.
pub fn scale((width, height): Point) -> f32 {
    (width / 760.0).min(height / 400.0).clamp(1.0, 2.0)
}

struct Town<'a> {
    nodes: Nodes,
    members: &'a [String],
    open: &'a [String],
    /// The height of a component, which is larger on touch screens.
    chip: f32,
    picture: Picture,
}

/// Lays out a cluster.
pub fn picture(members: &[String], nodes: Nodes, wants: &Wants) -> Picture {
    let zoom = scale(wants.size);
    let (width, height) = ((wants.size.0 / zoom).max(320.0), wants.size.1 / zoom);
    let is_wide = width >= 560.0;
    let picture = Picture { width, height, ..Picture::default() };
    let chip = if is_wide { 28.0 } else { 36.0 };
    let mut town = Town { nodes, members, open: &wants.open, chip, picture };
    let top = town.outside(is_wide, height);
    let left = if is_wide { EDGE + COLUMN + GAP + 4.0 } else { EDGE };
    let road = town.control_planes(left, top);
    let strip = if wants.services { STRIP } else { 4.0 };
    if wants.services {
        town.picture.strip = Some(Rect::new(left, road + 3.0, width - EDGE - left, STRIP - 6.0));
    }
    // A crowd of workers uses the whole width.
    let from = if nodes.workers > CROWD { EDGE } else { left };
    if let Some((_, nowhere)) = town.picture.rooms.first_mut().filter(|_| from < left) {
        nowhere.h = road - nowhere.y - 4.0;
    }
    let bottom = town.workers(Rect::new(from, road + strip, width - EDGE - from, height - EDGE - road - strip));
    town.roads(is_wide, road);
    let mut picture = town.picture;
    picture.is_long = bottom > height + 1.0;
    picture.height = bottom.max(height);
    picture
}

impl Town<'_> {
    fn place(&mut self, name: String, label: &str, look: Look, rect: Rect) {
        let family = Family::of(&name);
        self.picture.placed.push(Placed { family, label: label.to_owned(), name, look, rect });
    }

    /// Places the learner's machine, the load balancer, and the pods without a node. Returns where the nodes begin.
    fn outside(&mut self, is_wide: bool, height: f32) -> f32 {
        let balanced = self.nodes.is_highly_available();
        let (machine, balancer, nowhere) = if is_wide {
            let below = if balanced { 120.0 } else { 82.0 };
            let machine = Rect::new(EDGE, 26.0, COLUMN, 46.0);
            let nowhere = Rect::new(EDGE, below, COLUMN, (height - below - EDGE).max(60.0));
            (machine, Rect::new(EDGE, 82.0, COLUMN, 30.0), nowhere)
        } else {
            let step = (self.picture.width - 2.0 * EDGE - 2.0 * GAP) / 3.0;
            let at = |column: f32, columns: f32| {
                Rect::new(EDGE + column * (step + GAP), EDGE, columns * step + (columns - 1.0) * GAP, 44.0)
            };
            (at(0.0, 1.0), at(1.0, 1.0), if balanced { at(2.0, 1.0) } else { at(1.0, 2.0) })
        };
        self.place(LEARNER.to_owned(), &title(LEARNER), Look::Learner, machine);
        if balanced {
            self.place(BALANCER.to_owned(), BALANCER, Look::Chip, balancer);
        }
        self.picture.rooms.push((String::new(), nowhere));
        if is_wide { EDGE } else { EDGE + 44.0 + 12.0 }
    }

    /// Places the control plane nodes, side by side or one below the other. Returns where they end.
    fn control_planes(&mut self, left: f32, top: f32) -> f32 {
        let count = self.nodes.control_planes.max(1);
        let whole = self.picture.width - EDGE - left;
        let across = if whole >= 150.0 * f32::from(count) { count } else { 1 };
        let width = (whole - GAP * f32::from(across - 1)) / f32::from(across);
        let (mut y, mut lowest) = (top, top);
        for index in 0..count {
            let column = index % across;
            if column == 0 && index > 0 {
                y = lowest + GAP;
            }
            let bottom = self
                .control_plane(u32::from(index), Rect::new(left + (width + GAP) * f32::from(column), y, width, 0.0));
            lowest = lowest.max(bottom);
        }
        // Boxes side by side have the same height.
        for placed in self.picture.placed.iter_mut().filter(|placed| placed.look == Look::Node && across > 1) {
            placed.rect.h = lowest - placed.rect.y;
        }
        lowest + 6.0
    }

    fn control_plane(&mut self, index: u32, within: Rect) -> f32 {
        let name = self.nodes.name(index);
        let at = self.picture.placed.len();
        self.place(named(&name), &name, Look::Node, within);
        let mut parts: Vec<(String, Look)> = vec![(self.nodes.process(CONTROL_PLANE[0], &name), Look::Chip)];
        // kubeadm gives a member the name of its node. The learner may have started others.
        let is_own = |member: &&String| **member == name || (index == 0 && !self.is_node(member));
        parts.extend(self.members.iter().filter(is_own).map(|member| (member.clone(), Look::Member)));
        parts.extend(CONTROL_PLANE[1..].iter().map(|part| (self.nodes.process(part, &name), Look::Chip)));
        parts.extend(SIDE_BY_SIDE.map(|part| (format!("{part} {name}"), Look::Chip)));
        let (mut y, row_height) = self.flow(&parts, Rect::new(within.x + 10.0, within.y + TITLE, within.w - 18.0, 0.0));
        y += row_height + GAP;
        // There is room for a line with pods beside the name.
        let beside = LETTER * name.chars().count() as f32 + 26.0;
        let (is_open, has_room) = (self.open.contains(&name), within.w - beside > 340.0);
        let room = match (is_open, has_room) {
            (false, true) => Rect::new(within.x + beside, within.y + 3.0, within.w - beside - 110.0, FOLD),
            _ => Rect::new(within.x + 10.0, y - 2.0, within.w - 18.0, FOLD + if is_open { OPEN } else { 0.0 }),
        };
        self.picture.rooms.push((name, room));
        let bottom = (room.y + room.h + 4.0).max(y);
        self.picture.placed[at].rect.h = bottom - within.y;
        bottom
    }

    fn is_node(&self, name: &str) -> bool {
        (0..self.nodes.count()).any(|node| self.nodes.name(node) == name)
    }

    /// Places parts in rows that fill the whole width. Returns the position and the height of the last row.
    fn flow(&mut self, parts: &[(String, Look)], within: Rect) -> (f32, f32) {
        let (mut y, mut rest) = (within.y, parts);
        loop {
            // Distributes the parts evenly, unless that requires more rows.
            let (most, _) = row(rest, within.w);
            let fair = rest.len().div_ceil(rows(rest, within.w).max(1)).min(most);
            let is_enough = rows(&rest[fair..], within.w) < rows(rest, within.w);
            let count = if is_enough { fair } else { most };
            let (row, after) = rest.split_at(count);
            let used: f32 = row.iter().map(|part| need(part, within.w) + GAP).sum();
            let height =
                if row.iter().any(|(_, look)| *look == Look::Member) { self.chip.max(36.0) } else { self.chip };
            let spare = (within.w + GAP - used) / count.max(1) as f32;
            let mut x = within.x;
            for part in row {
                let width = need(part, within.w) + spare;
                self.place(part.0.clone(), &label(part, within.w), part.1, Rect::new(x, y, width, height));
                x += width + GAP;
            }
            if after.is_empty() {
                return (y, height);
            }
            (rest, y) = (after, y + height + GAP);
        }
    }

    /// Places the workers in the remaining space, all with the same size. Returns where they end.
    fn workers(&mut self, within: Rect) -> f32 {
        let count = usize::from(self.nodes.workers);
        if count == 0 {
            return within.y;
        }
        let (columns, mut size) = cells(count, within);
        if size.0 >= ROOMY.0 && size.1 >= ROOMY.1 {
            let rows = if row(&on_worker(""), size.0 - 18.0).0 == SIDE_BY_SIDE.len() { 1.0 } else { 2.0 };
            size.1 = size.1.max(TITLE + FEW_PODS + FOLD + rows * (self.chip + GAP));
        }
        for index in 0..count {
            // At most a hundred.
            let (column, row) = ((index % columns) as f32, (index / columns) as f32);
            let rect = Rect::new(within.x + column * (size.0 + GAP), within.y + row * (size.1 + GAP), size.0, size.1);
            let name = self.nodes.name(u32::from(self.nodes.control_planes) + index as u32);
            self.worker(name, rect);
        }
        within.y + count.div_ceil(columns) as f32 * (size.1 + GAP)
    }

    fn worker(&mut self, name: String, rect: Rect) {
        let is_tile = rect.h < TITLE + 18.0 || rect.w < 100.0;
        let short = name.replace("worker", "w");
        let label = if is_tile && rect.w < NAMED { &short } else { &name };
        self.place(named(&name), label, if is_tile { Look::Tile } else { Look::Node }, rect);
        let is_roomy = rect.w >= ROOMY.0 && rect.h >= ROOMY.1;
        let mut bottom = rect.y + rect.h - 4.0;
        if is_roomy {
            let parts = on_worker(&name);
            let is_one_row = row(&parts, rect.w - 18.0).0 == parts.len();
            bottom -= if is_one_row { self.chip + 4.0 } else { 2.0 * self.chip + GAP + 4.0 };
            self.flow(&parts, Rect::new(rect.x + 10.0, bottom, rect.w - 18.0, 0.0));
            bottom -= 4.0;
        }
        let top = rect.y + TITLE;
        let room = match is_tile {
            // A line with dots.
            true => Rect::new(rect.x + 4.0, rect.y + rect.h - 5.0, rect.w - 8.0, DOTS),
            false => Rect::new(rect.x + 10.0, top, rect.w - 18.0, bottom - top),
        };
        self.picture.rooms.push((name, room));
    }

    /// Places the lines between components, along the gaps between the boxes. Other lines are straight.
    fn roads(&mut self, is_wide: bool, road: f32) {
        let nodes = self.nodes;
        let front = if nodes.is_highly_available() { BALANCER.to_owned() } else { CONTROL_PLANE[0].to_owned() };
        self.picture.straight(LEARNER, &front, Family::Learner);
        for index in 0..nodes.count() {
            let name = nodes.name(index);
            let is_control_plane = index < u32::from(nodes.control_planes);
            let api = if is_control_plane { nodes.process(CONTROL_PLANE[0], &name) } else { front.clone() };
            if is_control_plane {
                for other in 0..index {
                    self.picture.straight(&nodes.name(other), &name, Family::Etcd);
                }
                self.picture.straight(&name, &api, Family::ApiServer);
                for part in &CONTROL_PLANE[1..] {
                    self.around(&nodes.process(part, &name), &api, None);
                }
                if nodes.is_highly_available() {
                    self.picture.straight(BALANCER, &api, Family::ApiServer);
                }
            }
            for part in &ON_EVERY_NODE[..2] {
                let way = (!is_control_plane && is_wide).then_some(road - 3.0);
                self.around(&format!("{part} {name}"), &api, way);
            }
            let (runtime, kubelet) = (format!("{} {name}", ON_EVERY_NODE[2]), format!("kubelet {name}"));
            // If they are in different rows, the line would cross the components between them.
            if self.picture.rects(&runtime, &kubelet).is_some_and(|(a, b)| (a.y - b.y).abs() < 1.0) {
                self.picture.straight(&runtime, &kubelet, Family::Kubelet);
            }
        }
    }

    /// Connects a part to the API server: down into the gap below the part, left out of its box, and up to the left
    /// side of the API server. If the two are in different boxes, the line follows the gap between the boxes.
    fn around(&mut self, part: &str, api: &str, road: Option<f32>) {
        let Some((from, to)) = self.picture.rects(part, api) else { return };
        let inside = |at: &Rect, (x, y): Point| x >= at.x && x <= at.x + at.w && y >= at.y && y <= at.y + at.h;
        let lane = |part: &Rect| {
            let home = self.picture.placed.iter().find(|of| of.look == Look::Node && inside(&of.rect, part.center()));
            home.map_or(part.x, |home| home.rect.x) - GAP / 2.0
        };
        let (x, lane, up) = (from.center().0, lane(&from), lane(&to));
        let below = from.y + from.h + 3.0;
        let mut points = vec![(x, from.y + from.h), (x, below), (lane, below)];
        match road {
            Some(road) => points.extend([(lane, road), (up, road), (up, to.center().1)]),
            None => points.push((lane, to.center().1)),
        }
        points.push((to.x, to.center().1));
        self.picture.add(part, api, Family::ApiServer, points);
    }
}

/// The components on a worker.
fn on_worker(name: &str) -> [(String, Look); 3] {
    SIDE_BY_SIDE.map(|part| (format!("{part} {name}"), Look::Chip))
}

/// The label of a component, given the width of its box. Text that the box already contains can be omitted.
fn label((name, look): &(String, Look), width: f32) -> String {
    let program = name.split(' ').next().unwrap_or(name);
    match look {
        Look::Member => "etcd",
        _ if name.starts_with(ON_EVERY_NODE[2]) => {
            if width < 330.0 {
                "runtime"
            } else {
                ON_EVERY_NODE[2]
            }
        }
        _ if width < 230.0 => program.trim_start_matches("kube-"),
        _ => program,
    }
    .to_owned()
}

/// The minimum width of a component.
fn need(part: &(String, Look), width: f32) -> f32 {
    let (letter, edges) = if width < 230.0 { (7.0, 8.0) } else { (LETTER, 12.0) };
    // Labels are short.
    if part.1 == Look::Member { 104.0 } else { letter * label(part, width).chars().count() as f32 + edges }
}

/// How many components fit side by side, and the width they need including gaps.
fn row(parts: &[(String, Look)], width: f32) -> (usize, f32) {
    let (mut used, mut count) = (0.0, 0);
    while let Some(more) =
        parts.get(count).map(|part| need(part, width)).filter(|more| count == 0 || used + more <= width)
    {
        used += more + GAP;
        count += 1;
    }
    // A row with a single component below a full one is avoided.
    if count > 2 && parts.len() == count + 1 {
        count -= 1;
        used -= need(&parts[count], width) + GAP;
    }
    (count, used)
}

/// The number of rows.
fn rows(mut parts: &[(String, Look)], width: f32) -> usize {
    let mut rows = 0;
    while !parts.is_empty() {
        parts = &parts[row(parts, width).0..];
        rows += 1;
    }
    rows
}

/// The number of workers per row, and their size: as large as possible, and never too small to read.
fn cells(count: usize, within: Rect) -> (usize, Point) {
    // The counts are small.
    let size = |columns: usize| {
        let rows = count.div_ceil(columns) as f32;
        ((within.w + GAP) / columns as f32 - GAP, (within.h + GAP) / rows - GAP)
    };
    let most = (((within.w + GAP) / (TILE.0 + GAP)) as usize).clamp(1, count);
    let roomy = (1..=most).filter(|columns| size(*columns).0 >= ROOMY.0).max();
    if let Some(columns) = roomy.filter(|columns| count <= 4 || size(*columns).1 >= ROOMY.1) {
        let (width, height) = size(columns);
        return (columns, (width, height.max(ROOMY.1 + 24.0)));
    }
    // The size closest to that of a name with some space below it.
    let fit = |columns: &usize| {
        let (width, height) = size(*columns);
        (width / 1.6).min(height) * 10.0
    };
    let columns = (1..=most).max_by_key(|columns| fit(columns) as i32).unwrap_or(1);
    let (width, height) = size(columns);
    (columns, (width, height.clamp(TILE.1, 150.0)))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The sizes of a laptop, a projector and a phone.
    const ROOMS: [Point; 3] = [(690.0, 336.0), (1_900.0, 900.0), (390.0, 600.0)];

    fn cluster(control_planes: u8, workers: u16, size: Point) -> Picture {
        let nodes = Nodes { control_planes, workers };
        let members: Vec<String> = (0..u32::from(control_planes)).map(|node| nodes.name(node)).collect();
        picture(
            &members,
            nodes,
            &Wants {
                size,
                services: workers < 100,
                open: if workers < 100 { vec!["controlplane".into()] } else { Vec::new() },
            },
        )
    }

    fn overlap(a: Rect, b: Rect) -> bool {
        a.x < b.x + b.w - 0.1 && b.x < a.x + a.w - 0.1 && a.y < b.y + b.h - 0.1 && b.y < a.y + a.h - 0.1
    }

    fn is_inside(a: Rect, b: Rect) -> bool {
        a.x >= b.x && a.y >= b.y && a.x + a.w <= b.x + b.w + 0.1 && a.y + a.h <= b.y + b.h + 0.1
    }

    #[test]
    fn boxes_do_not_overlap_and_pods_are_inside_their_node() {
        for (control_planes, workers, size) in [1, 3]
            .into_iter()
            .flat_map(|of| [0, 1, 2, 3, 4, 5, 10, 37, 100].map(|workers| (of, workers)))
            .flat_map(|(of, workers)| ROOMS.map(|size| (of, workers, size)))
        {
            let about = format!("{control_planes} + {workers} in {size:?}");
            let picture = cluster(control_planes, workers, size);
            let whole = Rect::new(0.0, 0.0, picture.width, picture.height);
            for (index, a) in picture.placed.iter().enumerate() {
                assert!(is_inside(a.rect, whole), "{} leaves the picture: {about}, {:?}", a.name, a.rect);
                assert!(a.rect.h >= 24.0 && a.rect.w >= 24.0, "{} is too small: {about}", a.name);
                for b in &picture.placed[index + 1..] {
                    let holds = a.look == Look::Node && b.look != Look::Node && is_inside(b.rect, a.rect);
                    assert!(holds || !overlap(a.rect, b.rect), "{} lies on {}: {about}", a.name, b.name);
                }
            }
            for (node, room) in picture.rooms.iter().filter(|(node, _)| !node.is_empty()) {
                let home = picture.find(&named(node)).map(|placed| placed.rect);
                assert!(home.is_some_and(|home| is_inside(*room, home)), "the pods of {node} leave it: {about}");
                let own = named(node);
                let others = picture.placed.iter().filter(|placed| placed.look != Look::Node && placed.name != own);
                for placed in others {
                    assert!(!overlap(*room, placed.rect), "the pods of {node} lie on {}: {about}", placed.name);
                }
            }
        }
    }

    #[test]
    fn a_hundred_workers_fit_without_scrolling() {
        let picture = cluster(1, 100, (675.0, 360.0));
        let lowest = picture.placed.iter().map(|placed| placed.rect.y + placed.rect.h).fold(0.0, f32::max);
        assert!(picture.find("node worker100").is_some() && lowest <= 360.0, "{lowest}");
    }

    #[test]
    fn roomy_nodes_contain_their_components() {
        let picture = cluster(3, 2, ROOMS[0]);
        for name in
            ["load balancer", "controlplane3", "kube-apiserver controlplane", "kubelet worker2", "kube-proxy worker1"]
        {
            assert!(picture.find(name).is_some(), "{name}");
        }
        let way = picture.way("kubelet worker1", "load balancer");
        assert!(way.is_some_and(|way| way.len() > 2), "there is a line for it");
    }
}
