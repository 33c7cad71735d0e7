//! The spaces for the nodes' pods in the document. Each has its own element and painter, so the cost of a change
//! depends on the size of one node, not of the cluster.

use super::{
    draw::Layer,
    layout::Picture,
    pods::{self, Homes},
    routes::Routes,
    services,
};
use crate::base::dom;
use crate::link::world_link::Known;
use protocol::{Flow, PodView};
use std::{
    cell::{Cell, RefCell},
    sync::Arc,
};
use web_sys::Element;

/// The time for painting spaces in a frame, in milliseconds. The browser also needs time for the layout.
const PAINTING: f64 = 8.0;

pub struct Rooms {
    homes: Homes,
    rooms: Vec<Room>,
    /// The space at which the next frame continues, so that all are updated in turn.
    next: Cell<usize>,
    services: Layer,
    lines: Layer,
    /// The ways of the traffic, as they are drawn.
    pub routes: RefCell<Option<Routes>>,
}

struct Room {
    layer: Layer,
    painted: RefCell<Option<Content>>,
}

/// Everything that determines the content of a space.
#[derive(PartialEq)]
struct Content {
    pods: Vec<Arc<PodView>>,
    containers: Vec<protocol::ContainerView>,
    /// The latest revision of each pod's workload.
    latest: Vec<u32>,
    is_unfolded: bool,
    is_off: bool,
    /// The number of workloads, whose names decide how those of the pods are shortened.
    workloads: usize,
    /// The number of omitted pods, if this space shows it.
    more: u64,
}

impl Rooms {
    /// Creates empty spaces in the group `pods`.
    pub fn build(picture: &Picture, pods: &Element) -> Option<Self> {
        let mut layers = Layer::stack(pods, &vec![""; picture.rooms.len() + 2]);
        let lines = layers.next()?;
        let room = |layer| Room { layer, painted: RefCell::default() };
        let (rooms, services) = (layers.by_ref().take(picture.rooms.len()).map(room).collect(), layers.next()?);
        Some(Self {
            homes: Homes::of(picture),
            rooms,
            next: Cell::default(),
            services,
            lines,
            routes: RefCell::default(),
        })
    }

    /// The layers with pods and Services.
    pub fn layers(&self) -> impl Iterator<Item = &Layer> {
        self.rooms.iter().map(|room| &room.layer).chain([&self.services])
    }

    /// Updates pods and Services within the time limit of a frame. Returns whether everything is up to date.
    pub fn show(&self, picture: &Picture, known: &Known, flow: Option<&Flow>, unfolded: &[String]) -> bool {
        let until = dom::now() + PAINTING;
        let (mut has_changed, mut is_all) = (false, true);
        let mut sorted = self.homes.sort(self.rooms.len(), &known.pods);
        let routes = flow.and_then(|flow| Routes::of(picture, known, flow, &sorted, unfolded));
        self.lines.paint(routes.as_ref().map_or_else(Vec::new, Routes::draw));
        self.routes.replace(routes);
        let latest = pods::Latest::of(known);
        let first = self.next.get();
        for index in (first..self.rooms.len()).chain(0..first) {
            let (room, at, pods) = (&self.rooms[index], &picture.rooms[index], std::mem::take(&mut sorted[index]));
            let content = Content {
                latest: pods.iter().map(|pod| latest.revision(pod)).collect(),
                containers: known.containers_on(&at.node).to_vec(),
                is_unfolded: unfolded.contains(&at.node),
                is_off: known.unpowered.contains(&at.node),
                workloads: known.workloads.len(),
                more: if at.node.is_empty() { known.more } else { 0 },
                pods,
            };
            let mut painted = room.painted.borrow_mut();
            if painted.as_ref() != Some(&content) {
                if has_changed && dom::now() > until {
                    self.next.set(index);
                    is_all = false;
                    break;
                }
                room.layer.paint(pods::draw(at, &content.pods, known, &latest, content.is_unfolded));
                *painted = Some(content);
                has_changed = true;
            }
        }
        if let Some(strip) = picture.strip {
            self.services.paint(services::draw(strip, known, flow));
        }
        is_all
    }
}
