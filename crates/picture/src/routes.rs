//! The ways of the traffic: from the visitors to a Service, and from there between the workers up to its pods.

use super::{
    arrows,
    layout::{Picture, Point, Rect, Room, distance, legs, towards},
    pods::{self, RAIL},
    services,
};
use crate::{element::el, press::Node};
use page::cluster::Known;
use protocol::{Flow, PodView};
use std::sync::Arc;

/// The length of an arrowhead.
const HEAD: f32 = 7.0;
/// How far a line runs below the last row of tiles, if there is room.
const BELOW: f32 = 20.0;

/// The ways of one flow.
pub struct Routes {
    /// From the visitors to the Service.
    pub entry: Vec<Point>,
    is_entry_failing: bool,
    branches: Vec<Branch>,
}

/// The way from the Service to a pod, or to several that have no tiles.
struct Branch {
    pods: Vec<String>,
    way: Vec<Point>,
    /// How many points of the way have a line.
    wired: usize,
    is_failing: bool,
}

impl Routes {
    /// The ways to the endpoints of the Service, and to former ones that still get requests and fail. `sorted` has the pods of
    /// each room.
    pub fn of(
        picture: &Picture,
        known: &Known,
        flow: &Flow,
        sorted: &[Vec<Arc<PodView>>],
        unfolded: &[String],
    ) -> Option<Self> {
        let service = services::visited(known, flow)?;
        let (visitors, pill) = services::entrance(picture.strip?, service);
        let (x, y) = pill.center();
        let mut reached: Vec<&String> = service.pods.iter().chain(&flow.failing).collect();
        reached.sort_unstable();
        let is_reached = |pod: &PodView| pod.namespace == flow.namespace && reached.binary_search(&&pod.name).is_ok();
        let mut branches: Vec<Branch> = Vec::new();
        for (room, all) in picture.rooms.iter().zip(sorted) {
            let shown = pods::shown(room, all, unfolded.contains(&room.node));
            let tiles = pods::reachable_tiles(room.pods, shown.len());
            for (index, pod) in shown.iter().enumerate().filter(|(_, pod)| is_reached(pod)) {
                let (way, wired) = way((x, pill.y), room, &tiles, index);
                let is_failing = flow.failing.contains(&pod.name) || known.unpowered.contains(&pod.node);
                match branches.last_mut().filter(|last| last.way == way) {
                    Some(shared) => {
                        shared.pods.push(pod.name.clone());
                        shared.is_failing |= is_failing;
                    }
                    None => branches.push(Branch { pods: vec![pod.name.clone()], way, wired, is_failing }),
                }
            }
        }
        let is_entry_failing = flow.failed > 0 && flow.answered == 0;
        Some(Self { entry: vec![(visitors.right(), y), (pill.x, y)], is_entry_failing, branches })
    }

    /// The way from the Service to a pod.
    pub fn to(&self, pod: &String) -> Option<&[Point]> {
        self.branches.iter().find(|branch| branch.pods.contains(pod)).map(|branch| &branch.way[..])
    }

    /// Whether this is one of the ways.
    pub fn has(&self, way: &[Point]) -> bool {
        self.entry == way || self.branches.iter().any(|branch| branch.way == way)
    }

    /// Draws the lines. Where a working and a failing one run together, the working one is on top.
    pub fn draw(&self) -> Vec<Node> {
        let lines = |(class, is_failing): (&str, bool)| {
            let branches = self.branches.iter().filter(|branch| branch.is_failing == is_failing);
            let mut ways: Vec<&[Point]> = branches.map(|branch| &branch.way[..branch.wired]).collect();
            ways.dedup();
            ways.extend((self.is_entry_failing == is_failing).then_some(&self.entry[..]));
            let ends = ways.iter().filter_map(|way| legs(way).last()).filter(|(from, to)| distance(*from, *to) > HEAD);
            let heads: String = ends.map(|(from, to)| arrows::arrowhead(towards(to, from, HEAD), to)).collect();
            let d: String = ways.into_iter().map(arrows::line).collect();
            let kids = vec![el("path", "line").with("d", &d), el("path", "head").with("d", &heads)];
            (!d.is_empty()).then(|| el("g", class).kids(kids))
        };
        [("route failing", true), ("route", false)].into_iter().filter_map(lines).collect()
    }
}

/// The way from the top of a Service to a tile or else to its room, and how many of the points have a line.
fn way((x, y): Point, room: &Room, tiles: &[Rect], index: usize) -> (Vec<Point>, usize) {
    let to = tiles.get(index).copied().unwrap_or(room.pods);
    let Some(trunk) = room.trunk else {
        return (vec![(x, y), (x, y - services::ABOVE), to.center()], 2);
    };
    let mut way = vec![(x, y)];
    if (trunk - x).abs() > 1.0 {
        way.extend([x, trunk].map(|x| (x, y - services::ABOVE / 2.0)));
    }
    let below = if tiles.last().is_some_and(|last| last.y > to.y) { RAIL / 2.0 + 1.0 } else { BELOW };
    let (middle, rail) = (to.center(), (to.bottom() + below).min(room.pods.bottom() - 1.0));
    if to.w + 1.0 >= room.pods.w {
        way.extend([(trunk, middle.1), (if trunk < to.x { to.x } else { to.right() }, middle.1)]);
    } else {
        way.extend([(trunk, rail), (middle.0, rail), (middle.0, to.bottom())]);
    }
    let wired = way.len();
    (way, wired)
}

#[cfg(test)]
mod tests {
    use super::{
        super::{
            labels::crosses,
            layout::{Look, tests::ROOMS},
            pods::Homes,
            poster, still,
        },
        *,
    };

    #[test]
    fn traffic_reaches_only_endpoints_and_crosses_no_name() {
        let (mut scene, flow) = poster::first_scene();
        let left_out = Arc::make_mut(&mut scene.known.services[0]).pods.remove(1);
        for picture in ROOMS.map(still::layout) {
            let sorted = Homes::of(&picture).sort(picture.rooms.len(), &scene.known.pods);
            let routes = Routes::of(&picture, &scene.known, &flow, &sorted, &[]).expect("the Service exists");
            assert_eq!((routes.branches.len(), routes.to(&left_out)), (2, None));
            for placed in &picture.placed {
                let solid = if let Look::Node(title) = placed.look { title } else { placed.rect };
                assert!(routes.branches.iter().all(|branch| !crosses(&branch.way, solid)), "{}", placed.part);
            }
        }
    }
}
