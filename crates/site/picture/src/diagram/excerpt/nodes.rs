//! The lower row of an excerpt: the pods without a node, and the nodes with their agents and pods.

use super::roster::{Host, is_caller};
use super::sheet::{Sheet, words};
use crate::labels::{STRONG, width};
use crate::layout::{Look, Rect};
use protocol::{Part, Program};

/// The width that a node would like to have, and that of the place for pods without one.
const NODE: f32 = 230.0;
const QUEUE: f32 = 170.0;
/// That place is mostly empty, so in a narrow row, it gets less than an equal share.
const QUEUE_SHARE: f32 = 0.8;
/// The distance between two nodes, through which the traffic runs.
const GUTTER: f32 = 14.0;
/// The width that an agent would like to have, the least one beside the name of its node, and the space between two.
const AGENT: f32 = 104.0;
const AGENT_MIN: f32 = 58.0;
const GAP: f32 = 18.0;

impl Sheet<'_> {
    pub fn width_of_nodes(&self) -> f32 {
        let node = if self.roster.nodes.len() > 2 { 0.8 * NODE } else { NODE };
        let wanted = |host: &Host| node.max((AGENT + GAP) * host.parts.len() as f32) + GUTTER;
        self.roster.nodes.iter().map(wanted).sum::<f32>() + if self.needs.has_queue { QUEUE } else { 0.0 }
    }

    /// Returns where the row ends.
    pub fn place_nodes(&mut self, area: Rect) -> f32 {
        let roster = self.roster;
        let (count, padding) = (roster.nodes.len(), self.spacing.padding);
        if count == 0 {
            let queue = Rect::new(area.center().0 - QUEUE, area.y, 2.0 * QUEUE, 56.0 + 2.0 * padding);
            self.put_queue(queue.inset(padding));
            return queue.bottom();
        }

        let gutter = if roster.has_service { GUTTER } else { 1.5 * padding };
        let queue = Rect { w: QUEUE.min(QUEUE_SHARE * area.w / (count + 1) as f32), ..area };
        let left = match (self.needs.has_queue, count) {
            (true, _) => queue.right() + gutter,
            (false, 1) if roster.has_service => area.x + GUTTER,
            (false, _) => area.x,
        };
        let w = (area.right() - left + gutter) / count as f32 - gutter;

        let mut bottom = area.y;
        for (index, host) in roster.nodes.iter().enumerate() {
            let frame = Rect { x: left + index as f32 * (w + gutter), w, ..area };
            let trunk = if index + 1 == count { frame.x - GUTTER / 2.0 } else { frame.right() + GUTTER / 2.0 };
            bottom = self.place_node(host, frame, roster.has_service.then_some(trunk));
        }

        let pods = Rect { h: bottom - area.y, ..queue }.inset(padding);
        self.put_queue(if self.needs.has_queue { pods } else { Rect::default() });
        bottom
    }

    /// The agents are beside the name of their node if they fit. Otherwise it is at the bottom, where no arrow passes.
    fn place_node(&mut self, host: &Host, mut frame: Rect, trunk: Option<f32>) -> f32 {
        let (roster, padding) = (self.roster, self.spacing.padding);
        let name_width = |host: &Host| width(&format!("{} NotReady", host.name), STRONG) + 10.0;
        let agents_width = |host: &Host, each: f32| ((each + GAP) * host.parts.len() as f32 - GAP).max(0.0);
        let head = Rect { h: self.picture.target.max(0.7 * self.spacing.chip), ..frame.inset(padding) };
        let fits = |host: &Host| host.parts.is_empty() || name_width(host) + agents_width(host, AGENT_MIN) <= head.w;

        let tray = Rect { y: head.bottom() + padding, h: self.tray, ..head };
        let bottom = if roster.has_pods { tray.bottom() } else { head.bottom() };
        let (title, agents) = if roster.nodes.iter().all(fits) {
            let w = agents_width(host, AGENT).min(head.w - name_width(host)).max(0.0);
            frame.h = bottom + padding - frame.y;
            (Rect { w: head.w - w, ..head }, Rect { x: head.right() - w, w, ..head })
        } else {
            frame.h = bottom + self.picture.target + 2.0 - frame.y;
            (Rect { y: bottom + 1.0, h: self.picture.target, ..head }, head)
        };

        self.picture.put(&Part::Node(host.name.clone()), &host.name, "", Look::Node(title), frame);
        self.place_agents(host, agents, frame.y);
        if roster.has_pods {
            self.put_tray(&host.name, tray, trunk);
        }
        frame.bottom()
    }

    /// `top` is that of their node.
    fn place_agents(&mut self, host: &Host, row: Rect, top: f32) {
        // The load balancer comes after its API servers.
        let hub = self.picture.placed.iter().rfind(|placed| placed.look == Look::Hub).cloned();
        let hub = hub.filter(|_| self.roster.has_balancer || self.roster.control_plane.len() == 1);

        for (index, part) in host.parts.iter().enumerate() {
            let step = (row.w + GAP) / host.parts.len() as f32;
            let rect = Rect { x: row.x + index as f32 * step, w: step - GAP, ..row };
            self.put(part, rect);

            let Some(hub) = hub.as_ref().filter(|_| is_caller(part)) else { continue };
            let (x, lane) = (rect.center().0, top - self.spacing.down / 3.0);
            let end = x.max(hub.rect.x + 16.0).min(hub.rect.right() - 16.0);
            let bend = if end == x { vec![] } else { vec![(x, lane), (end, lane)] };
            let way = [vec![(x, rect.y)], bend, vec![(end, hub.rect.bottom())]].concat();
            self.picture.arrow(part, &hub.part, words(part, &hub.part), way);
        }
        self.connect(&Program::Kubelet.on(&host.name), &Program::Runtime.on(&host.name));
    }
}
