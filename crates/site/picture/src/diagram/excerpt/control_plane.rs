//! The upper row of an excerpt: you, the components of the control plane, and the load balancer in front of several.

use super::roster::{Host, is_caller};
use super::sheet::Sheet;
use crate::layout::{Look, Rect};
use crate::records::{self, Place};
use protocol::{Part, Program};

/// The width that a component would like to have, the least one for its short name, and yours.
const CHIP: f32 = 172.0;
const CHIP_MIN: f32 = 72.0;
const LEARNER: f32 = 88.0;
/// The width of etcd with the list of records.
const STORE: f32 = records::WIDTH - 20.0;
/// The space between two components without an arrow.
const GAP: f32 = 8.0;
/// The space above etcd members for the line between those that are not neighbors.
const LANE: f32 = 12.0;

fn is_server(part: &Part) -> bool {
    part.program() == Some(Program::ApiServer)
}

/// Whether an arrow leads from one component of a node to another.
fn calls(caller: &Part, callee: &Part) -> bool {
    match callee {
        Part::Member(_) => is_server(caller),
        Part::Process(Program::Runtime, _) => caller.program() == Some(Program::Kubelet),
        _ => is_server(callee) && is_caller(caller),
    }
}

impl Sheet<'_> {
    pub fn width_of_control_plane(&self) -> f32 {
        match &self.roster.control_plane[..] {
            [host] => {
                let (row, bar) = self.arrange(host);
                let chip = if bar.is_some() { 0.8 * CHIP } else { CHIP };
                let (others, store) = self.share(&row);
                self.learner_column()
                    + chip.min(if store > 0.0 { 0.8 * CHIP } else { CHIP }) * others
                    + store
                    + self.gaps(&row).iter().sum::<f32>()
            }
            hosts => hosts.iter().map(|host| CHIP.max(84.0 * self.arrange(host).0.len() as f32) + 2.0 * GAP).sum(),
        }
    }

    /// The number of components in a row that share its width, and the width that etcd takes with its list.
    fn share(&self, row: &[Part]) -> (f32, f32) {
        if self.listing.is_in_etcd { (row.len() as f32 - 1.0, STORE) } else { (row.len() as f32, 0.0) }
    }

    /// Whether a picture of this width has room for the list inside etcd.
    pub fn can_hold_list(&self, width: f32) -> bool {
        self.roster.control_plane.first().is_some_and(|host| {
            let (row, _) = self.arrange(host);
            let others = 1.5 * CHIP_MIN * (row.len() - 1) as f32 + self.gaps(&row).iter().sum::<f32>();
            self.learner_column() + others + STORE + 4.0 * GAP <= width
        })
    }

    /// Returns where the row ends.
    pub fn place_control_plane(&mut self, area: Rect) -> f32 {
        let roster = self.roster;
        match &roster.control_plane[..] {
            [] => area.y,
            [host] => self.place_single(host, area),
            hosts => self.place_several(hosts, area),
        }
    }

    fn learner_column(&self) -> f32 {
        if self.roster.has_learner { LEARNER + self.spacing.across } else { 0.0 }
    }

    fn place_single(&mut self, host: &Host, mut area: Rect) -> f32 {
        // The arrows of the workers need an API server that is above them all.
        let is_called = self.roster.nodes.iter().flat_map(|node| &node.parts).any(is_caller);
        if !is_called && !self.roster.is_framed {
            let w = area.w.min(1.2 * self.width_of_control_plane());
            area = Rect { x: area.center().0 - w / 2.0, w, ..area };
        }

        let column = self.learner_column();
        let bottom = self.place_host(host, Rect { x: area.x + column, w: area.w - column, ..area });

        let server = host.parts.iter().find(|part| is_server(part));
        match (server, host.parts.first()) {
            (Some(server), _) => self.put_learner(area.x, "kubectl", server),
            (None, Some(member @ Part::Member(_))) => self.put_learner(area.x, "etcdctl", member),
            _ => self.put_learner(area.x, "a shell", &Part::Node(host.name.clone())),
        }
        bottom
    }

    fn place_several(&mut self, hosts: &[Host], area: Rect) -> f32 {
        let w = (area.w + GAP) / hosts.len() as f32 - GAP;
        let mut bottom = area.y;
        for (index, host) in hosts.iter().enumerate() {
            bottom = bottom.max(self.place_host(host, Rect { x: area.x + index as f32 * (w + GAP), w, ..area }));
        }
        self.link_members(hosts);
        if !self.roster.has_balancer {
            return bottom;
        }

        let column = self.learner_column();
        let bar = Rect::new(area.x + column, bottom + self.spacing.down, area.w - 2.0 * column, self.spacing.chip);
        self.picture.put(&Part::Balancer, "load balancer", "", Look::Hub, bar);
        self.put_learner(area.x, "kubectl", &Part::Balancer);
        for server in hosts.iter().flat_map(|host| &host.parts).filter(|part| is_server(part)) {
            self.connect(&Part::Balancer, server);
        }
        bar.bottom()
    }

    /// Connects the etcd members, unless other components stand between them.
    fn link_members(&mut self, hosts: &[Host]) {
        let mut members = Vec::new();
        for host in hosts {
            let (row, _) = self.arrange(host);
            let [member @ Part::Member(_)] = &row[..] else { return };
            members.extend(self.picture.find(member).cloned());
        }

        for (index, one) in members.iter().enumerate() {
            if let Some(next) = members.get(index + 1) {
                self.connect(&one.part, &next.part);
            }
            for other in members.iter().skip(index + 2) {
                let (start, end, y) = (one.rect.center().0, other.rect.center().0, one.rect.y);
                let way = vec![(start, y), (start, y - LANE), (end, y - LANE), (end, y)];
                self.picture.arrow(&one.part, &other.part, &[], way);
            }
        }
    }

    fn put_learner(&mut self, x: f32, tool: &'static str, callee: &Part) {
        let Some(placed) = self.picture.find(callee).filter(|_| self.roster.has_learner) else { return };
        let rect = Rect::centered((x + LEARNER / 2.0, placed.rect.center().1), LEARNER, self.spacing.chip);
        self.picture.put(&Part::Learner, "You", tool, Look::Chip, rect);
        self.connect(&Part::Learner, callee);
    }

    /// The components in a row. An API server with more partners than sides becomes a bar below it.
    fn arrange(&self, host: &Host) -> (Vec<Part>, Option<Part>) {
        let mut row = host.parts.clone();
        let Some(at) = row.iter().position(is_server) else { return (row, None) };
        let server = row.remove(at);

        let partners = row.iter().filter(|part| calls(part, &server) || calls(&server, part)).count();
        if partners + usize::from(self.roster.has_learner) > 2 || self.roster.control_plane.len() > 1 {
            return (row, Some(server));
        }

        let has_left_partner = !self.roster.has_learner && (partners == 2 || at > 0);
        row.insert(usize::from(has_left_partner), server);
        (row, None)
    }

    /// The space after each component of a row but the last.
    fn gaps(&self, row: &[Part]) -> Vec<f32> {
        let has_arrow = |pair: &[Part]| calls(&pair[0], &pair[1]) || calls(&pair[1], &pair[0]);
        row.windows(2).map(|pair| if has_arrow(pair) { self.spacing.across } else { GAP }).collect()
    }

    /// Places a node from the top of `frame`, and returns where it ends.
    fn place_host(&mut self, host: &Host, frame: Rect) -> f32 {
        let roster = self.roster;
        let padding = if roster.is_framed { self.spacing.padding } else { 0.0 };
        let mut inner = frame.inset(padding);
        let index = self.picture.placed.len();
        if roster.is_framed {
            let title = Rect::new(frame.x + 3.0, frame.y + 2.0, frame.w - 6.0, self.picture.target);
            let job = if host.parts.is_empty() { "a Linux machine" } else { "" };
            self.picture.put(&Part::Node(host.name.clone()), &host.name, job, Look::Node(title), frame);
            inner.y = title.bottom() + if roster.control_plane.len() > 1 { LANE } else { 2.0 };
        }

        // Arrows from below must not cross the pods.
        let has_pods_first = !roster.nodes.is_empty() || roster.has_balancer || host.parts.is_empty();
        if roster.has_own_pods && has_pods_first {
            self.put_tray(&host.name, Rect { h: self.tray, ..inner }, None);
            inner.y += self.tray + if host.parts.is_empty() { 0.0 } else { padding };
        }

        let mut bottom = self.place_components(host, inner);
        if roster.has_own_pods && !has_pods_first {
            bottom = self.place_pods_below(&host.name, Rect { y: bottom, ..inner });
        }

        if roster.is_framed {
            self.picture.placed[index].rect.h = bottom + padding - frame.y;
        }
        bottom + padding
    }

    fn place_pods_below(&mut self, node: &str, area: Rect) -> f32 {
        let runtime = Program::Runtime.on(node);
        let above = self.picture.find(&runtime).map(|placed| placed.rect).filter(|rect| rect.bottom() >= area.y);
        let gap = if above.is_some() { self.spacing.down } else { self.spacing.padding };

        let tray = Rect { y: area.y + gap, h: self.tray, ..area };
        self.put_tray(node, tray, None);
        if let Some((x, _)) = above.map(Rect::center) {
            let way = vec![(x, area.y), (x, tray.y)];
            self.picture.arrow(&runtime, &Part::Pods(Some(node.into())), &["runs containers", "runs"], way);
        }
        tray.bottom()
    }

    fn place_components(&mut self, host: &Host, area: Rect) -> f32 {
        let (row, bar) = self.arrange(host);
        let mut line = Rect { h: self.spacing.chip, ..area };
        let gaps = self.gaps(&row);
        let (others, store) = self.share(&row);
        let room = area.w - store - gaps.iter().sum::<f32>();
        if room < CHIP_MIN * others && store == 0.0 {
            return self.place_list(row.iter().chain(&bar), line);
        }

        let (rows, pitch) = (self.listing.rows, self.picture.target);
        let high = if store > 0.0 { Place::height(rows, pitch) + 4.0 } else { line.h };
        // The others are near the bar that they call, or else level with the middle of etcd.
        line.y += (high - line.h) * if bar.is_some() { 1.0 } else { 0.5 };

        let widest = if self.roster.control_plane.len() > 1 { 104.0 } else { 1.2 * CHIP };
        let each = (room / others.max(1.0)).min(widest);
        let spare = room - each * others;
        let mut x = area.x + if row.iter().any(is_server) { 0.0 } else { spare / 2.0 };
        for (part, gap) in row.iter().zip(gaps.into_iter().chain([0.0])) {
            let mut rect = Rect { x, w: if is_server(part) { each + spare } else { each }, ..line };
            if store > 0.0 && part.member().is_some() {
                rect = Rect::new(x, area.y, store, high);
                self.picture.put_holder(part, rect, Place::within(rect, rows, pitch));
            } else {
                self.put(part, rect);
            }
            x += rect.w + gap;
        }

        let mut bottom = if row.is_empty() { area.y } else { area.y + high };
        if let Some(server) = &bar {
            let y = if row.is_empty() { bottom } else { bottom + self.spacing.down };
            self.put(server, Rect { y, ..line });
            bottom = y + line.h;
        }

        for caller in &host.parts {
            for callee in host.parts.iter().filter(|callee| calls(caller, callee)) {
                self.connect(caller, callee);
            }
        }
        bottom
    }

    /// Without room for a row, the components are below each other, and have no arrows.
    fn place_list<'p>(&mut self, parts: impl Iterator<Item = &'p Part>, mut line: Rect) -> f32 {
        for part in parts {
            self.put(part, line);
            line.y += line.h + self.spacing.padding;
        }
        line.y - self.spacing.padding
    }
}
