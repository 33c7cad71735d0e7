//! The spaces for the nodes' pods in the document. Each has its own element and painter, so the cost of a change
//! depends on the size of one node, not of the cluster.

use super::{
    layout::Picture,
    pods::{self, Drawn, Homes},
};
use crate::{
    dom,
    paint::{self, Painter},
    world_link::Known,
};
use protocol::{PodView, ServiceView};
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
    /// The Services, and the lines from them to the pods.
    services: [(Element, Painter); 2],
    shown: RefCell<(Vec<Arc<ServiceView>>, Option<String>)>,
}

struct Room {
    group: Element,
    painter: Painter,
    painted: RefCell<(Option<Content>, Drawn)>,
}

/// Everything that determines the content of a space.
#[derive(PartialEq)]
struct Content {
    pods: Vec<Arc<PodView>>,
    /// The pod with an open panel, if it is in this space.
    selected: Option<String>,
    is_unfolded: bool,
    /// The number of omitted pods, if this space shows it.
    more: u64,
}

impl Rooms {
    /// Creates empty spaces in the group `pods`, and lines in the group `routes`.
    pub fn build(picture: &Picture, routes: Element, pods: Element) -> Option<Self> {
        let room = |_| {
            Some(Room { group: dom::svg(&pods, "g", &[])?, painter: Painter::default(), painted: RefCell::default() })
        };
        let rooms = picture.rooms.iter().map(room).collect::<Option<_>>()?;
        let services = [(dom::svg(&pods, "g", &[])?, Painter::default()), (routes, Painter::default())];
        let (next, shown) = Default::default();
        Some(Self { homes: Homes::of(picture), rooms, next, services, shown })
    }

    /// Updates pods and Services within the time limit of a frame. Returns whether everything is up to date.
    pub fn show(&self, picture: &Picture, known: &Known, selected: Option<&str>, unfolded: &[String]) -> bool {
        let focused = paint::focused();
        let until = dom::now() + PAINTING;
        let (mut has_changed, mut is_all) = (false, true);
        let mut sorted = self.homes.sort(self.rooms.len(), &known.pods);
        let first = self.next.get();
        for index in (first..self.rooms.len()).chain(0..first) {
            let (room, at, pods) = (&self.rooms[index], &picture.rooms[index], std::mem::take(&mut sorted[index]));
            let is_here = |part: &&str| pods.iter().any(|pod| pod.part() == *part);
            let content = Content {
                selected: selected.filter(|part| part.starts_with("pod ")).filter(is_here).map(str::to_owned),
                is_unfolded: unfolded.contains(&at.0),
                more: if at.0.is_empty() { known.more } else { 0 },
                pods,
            };
            let mut painted = room.painted.borrow_mut();
            if painted.0.as_ref() != Some(&content) {
                if has_changed && dom::now() > until {
                    self.next.set(index);
                    is_all = false;
                    break;
                }
                let mut drawn = pods::draw(at, &content.pods, known, selected, content.is_unfolded);
                room.painter.paint(&room.group, std::mem::take(&mut drawn.nodes));
                *painted = (Some(content), drawn);
                has_changed = true;
            }
        }
        let selected_service = selected.filter(|part| part.starts_with("service "));
        let mut shown = self.shown.borrow_mut();
        if has_changed || shown.0 != known.services || shown.1.as_deref() != selected_service {
            *shown = (known.services.clone(), selected_service.map(str::to_owned));
            let place = |pod: &PodView| self.rooms.iter().find_map(|room| room.painted.borrow().1.place(pod));
            let drawn = pods::services(picture, known, selected, &place);
            for ((group, painter), nodes) in self.services.iter().zip(drawn) {
                painter.paint(group, nodes);
            }
        }
        // A pod that was bound to a node has moved to another space.
        if has_changed && let Some(does) = focused {
            paint::focus_again(&does);
        }
        is_all
    }
}
