//! The spaces for the nodes' pods in the document, the records and the Service. Each space has its own element and painter,
//! so the cost of a change depends on the size of one node, not of the cluster.

use super::{draw::Layer, layout::Picture};
use crate::base::dom;
use lesson::spotlight::Spotlight;
use picture::{diagram::Plan, pods::Filling, routes::Routes};
use std::cell::{Cell, RefCell};
use web_sys::Element;

/// The time for painting spaces in a frame, in milliseconds. The browser also needs time for the layout.
const PAINTING: f64 = 8.0;

pub struct Rooms {
    rooms: Vec<Room>,
    /// The space at which the next frame continues, so that all are updated in turn.
    next: Cell<usize>,
    objects: Layer,
    lines: Layer,
    /// The ways of the traffic, as they are drawn.
    pub routes: RefCell<Routes>,
}

struct Room {
    layer: Layer,
    painted: RefCell<Option<Filling>>,
}

impl Rooms {
    /// Creates empty spaces in the group `pods`.
    pub fn build(picture: &Picture, pods: &Element) -> Option<Self> {
        let mut layers = Layer::stack(pods, &vec![""; picture.rooms.len() + 2]);
        let room = |layer| Room { layer, painted: RefCell::default() };
        let rooms = layers.by_ref().take(picture.rooms.len()).map(room).collect();
        let (objects, lines) = (layers.next()?, layers.next()?);
        Some(Self { rooms, next: Cell::default(), objects, lines, routes: RefCell::default() })
    }

    /// The layers with pods, objects and wires.
    pub fn layers(&self) -> impl Iterator<Item = &Layer> {
        self.rooms.iter().map(|room| &room.layer).chain([&self.objects, &self.lines])
    }

    /// Updates pods and objects within the time limit of a frame. Returns whether everything is up to date.
    pub fn show(&self, plan: &Plan, spotlight: &Spotlight) -> bool {
        self.objects.paint([plan.list.draw(spotlight), plan.front.draw(spotlight)].concat());
        self.lines.paint(plan.routes.draw());
        self.routes.replace(plan.routes.clone());

        let until = dom::now() + PAINTING;
        let (first, mut has_changed) = (self.next.get(), false);
        for index in (first..self.rooms.len()).chain(0..first) {
            let (room, filling) = (&self.rooms[index], plan.rooms.get(index));
            if room.painted.borrow().as_ref() == filling {
                continue;
            }
            if has_changed && dom::now() > until {
                self.next.set(index);
                return false;
            }
            room.layer.paint(filling.map_or_else(Vec::new, Filling::draw));
            room.painted.replace(filling.cloned());
            has_changed = true;
        }
        true
    }
}
