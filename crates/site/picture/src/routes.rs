//! The ways of the traffic: from the visitors to a Service, and from there between the workers up to the pods that the
//! node's rules list.

use crate::diagram::Sight;
use crate::front::{Front, Role};
use crate::layout::{Picture, Point, Rect, TWO_LINES, distance, legs, towards};
use crate::pods::{Filling, Occupant};
use crate::press::{Arrow, Control, Node};
use crate::shapes::sign;
use crate::state::State;
use crate::{arrows, element::el};
use protocol::objects::LinkState;
use protocol::{LegKind, Part, ServiceView, Visit};

/// The distance between the way of a client and the ways to the endpoints.
const ASIDE: f32 = 4.0;
/// The length of an arrowhead, which has to fit between two rows of pods.
const HEAD: f32 = 6.0;

/// What happens on a line. Where several run together, the last of these is on top.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Traffic {
    /// Nothing at the moment, or it is only a reference.
    Idle,
    Failing,
    /// A NetworkPolicy drops the requests.
    Blocked,
    Answered,
    /// The request of a story takes it in this step.
    Followed,
}

/// Where a line leads.
#[derive(Clone, Debug, PartialEq)]
pub enum End {
    /// From the visitors to their Service.
    Entrance,
    /// From the Service to a pod, or to several that have no tiles of their own.
    Pods(Vec<String>),
    DeadAddress(String),
    Other,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Route {
    pub end: End,
    pub way: Vec<Point>,
    /// How many points of the way have a line.
    wired: usize,
    pub traffic: Traffic,
}

/// All lines of the traffic.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Routes {
    pub all: Vec<Route>,
    /// Whether the lines to the pods are those of the Service with the visitors.
    are_visited: bool,
    /// What a press on a line asks for.
    control: Option<Control>,
}

/// Finds ways along the lanes: below a row of pods, down between the workers, and above the Service.
struct Lanes<'a> {
    rooms: &'a [Filling],
    front: &'a Front,
    /// The top of the Service.
    top: f32,
}

impl Routes {
    /// `lead` is the Service whose lines are drawn.
    pub fn of(sight: &Sight, picture: &Picture, rooms: &[Filling], front: &Front, lead: Option<&ServiceView>) -> Self {
        let Some(strip) = picture.strip else { return Self::default() };
        let lanes = Lanes { rooms, front, top: strip.y };
        let are_visited = lead.is_some_and(|service| sight.is_visited(service));
        let control =
            if are_visited { Some(Control::Arrow(Arrow::Visitors)) } else { lead.map(|it| Control::Part(it.part())) };

        let mut routes = Self { all: Vec::new(), are_visited, control };
        routes.add_neighbors(sight, front);
        if let Some(service) = lead {
            routes.add_receivers(sight, &lanes, service);
        }
        routes.add_calls(sight, &lanes);
        routes.add_leg(sight, &lanes);
        routes
    }

    fn add(&mut self, end: End, way: Vec<Point>, traffic: Traffic) {
        self.all.push(Route { end, wired: way.len(), way, traffic });
    }

    /// Adds the arrows into the Service, and from there to an address without a pod.
    fn add_neighbors(&mut self, sight: &Sight, front: &Front) {
        let Some(service) = front.with_role(Role::Service).map(|stop| stop.rect) else { return };
        let y = service.center().1;
        for stop in &front.stops {
            let into = vec![(stop.rect.right(), y), (service.x, y)];
            match (stop.role, sight.flow) {
                (Role::Visitors, Some(flow)) if flow.answered > 0 => self.add(End::Entrance, into, Traffic::Answered),
                (Role::Visitors, Some(flow)) if flow.failed > 0 => self.add(End::Entrance, into, Traffic::Failing),
                (Role::Visitors, _) => self.add(End::Entrance, into, Traffic::Idle),
                (Role::Entry, _) => self.add(End::Other, into, Traffic::Idle),
                (Role::DeadAddress, _) => {
                    self.add(
                        End::DeadAddress(stop.name.clone()),
                        vec![(service.right(), y), (stop.rect.x, y)],
                        Traffic::Failing,
                    );
                }
                (Role::Service | Role::NameServer, _) => {}
            }
        }
    }

    fn add_receivers(&mut self, sight: &Sight, lanes: &Lanes, service: &ServiceView) {
        let Some(card) = lanes.card(&service.part()) else { return };
        let mut receivers: Vec<(String, String)> =
            service.receivers().into_iter().map(|pod| (pod.name, pod.namespace)).collect();
        receivers.sort_unstable();
        let is_receiver = |occupant: &Occupant| {
            let pod = (&occupant.pod.name, &occupant.pod.namespace);
            occupant.part().is_some()
                && receivers.binary_search_by(|(name, namespace)| (name, namespace).cmp(&pod)).is_ok()
        };
        let flow = sight.flow.filter(|flow| self.are_visited && flow.answered + flow.failed > 0);
        let troubled = sight.failing_ends(service);

        for room in lanes.rooms {
            for (index, occupant) in room.contents.occupants.iter().enumerate().filter(|(_, it)| is_receiver(it)) {
                let pod = &occupant.pod;
                let state = troubled.iter().find(|(name, _)| *name == pod.name).map(|(_, state)| *state);
                let is_off = sight.scene.known.unpowered.contains(&pod.node);
                let traffic = match (flow, state) {
                    (_, Some(LinkState::Blocked)) => Traffic::Blocked,
                    (Some(flow), _) if flow.failing.contains(&pod.name) || is_off => Traffic::Failing,
                    (Some(_), _) => Traffic::Answered,
                    (None, Some(state)) => traffic_of(state),
                    (None, None) => Traffic::Idle,
                };

                let (way, wired) = lanes.to_pod(card, room, index);
                match self.all.iter_mut().rfind(|other| other.way == way) {
                    Some(Route { end: End::Pods(pods), traffic: shared, .. }) => {
                        pods.push(pod.name.clone());
                        if matches!(traffic, Traffic::Failing | Traffic::Blocked) {
                            *shared = traffic;
                        }
                    }
                    _ => self.all.push(Route { end: End::Pods(vec![pod.name.clone()]), way, wired, traffic }),
                }
            }
        }
    }

    /// Adds the lines from pods that have just sent a request.
    fn add_calls(&mut self, sight: &Sight, lanes: &Lanes) {
        for card in sight.cards().filter(|card| card.subject.kind == "Pod") {
            let Some((callee, state)) = sight.call_of(card) else { continue };
            if let Some(way) = lanes.between(&Part::of(&card.subject), &Part::of(&callee.subject), ASIDE) {
                self.add(End::Other, way, traffic_of(state));
            }
        }
    }

    fn add_leg(&mut self, sight: &Sight, lanes: &Lanes) {
        let Some(leg) = &sight.scene.known.leg else { return };
        let Some(way) = leg.to.as_ref().and_then(|to| lanes.between(&leg.from, to, 0.0)) else { return };
        self.add(End::Other, way, if leg.kind == LegKind::Failure { Traffic::Failing } else { Traffic::Followed });
    }

    /// The ways that a visitor's request takes: to the Service, and on to where the rules have sent it.
    pub fn taken_by<'a>(&'a self, visit: &'a Visit) -> impl Iterator<Item = &'a [Point]> {
        let is_taken = move |route: &&Route| match &route.end {
            End::Entrance => true,
            End::Pods(pods) => self.are_visited && visit.pod.as_ref().is_some_and(|pod| pods.contains(pod)),
            End::DeadAddress(address) => visit.address.as_ref() == Some(address),
            End::Other => false,
        };
        self.all.iter().filter(is_taken).map(|route| &route.way[..])
    }

    /// Whether this is one of the ways.
    pub fn has(&self, way: &[Point]) -> bool {
        self.all.iter().any(|route| route.way == way)
    }

    pub fn draw(&self) -> Vec<Node> {
        let lines = |(traffic, class): (Traffic, &str)| {
            let routes = self.all.iter().filter(|route| route.traffic == traffic);
            let mut ways: Vec<&[Point]> = routes.map(|route| &route.way[..route.wired]).collect();
            ways.dedup();

            // A head that is longer than the last stretch of its line reaches into the pod.
            let head = |(from, to): (Point, Point)| {
                let base = towards(to, from, HEAD.min(distance(from, to)));
                let scale = HEAD / distance(base, to).max(0.1);
                arrows::arrowhead(base, (base.0 + (to.0 - base.0) * scale, base.1 + (to.1 - base.1) * scale))
            };
            let heads: String = ways.iter().filter_map(|way| legs(way).last()).map(head).collect();
            let d: String = ways.iter().map(|way| arrows::line(way)).collect();
            let mut kids = vec![el("path", "reach").with("d", &d), el("path", "line").with("d", &d)];
            if traffic == Traffic::Blocked {
                let stops = ways.iter().filter_map(|way| legs(way).last());
                kids.extend(stops.map(|(from, to)| sign(State::Stopped, towards(to, from, 5.0))));
            } else {
                kids.push(el("path", "head").with("d", &heads));
            }
            (!d.is_empty()).then(|| Node { action: self.control.clone(), ..el("g", class).kids(kids) })
        };
        let kinds = [
            (Traffic::Idle, "route idle"),
            (Traffic::Failing, "route failing"),
            (Traffic::Blocked, "route failing"),
            (Traffic::Answered, "route"),
            (Traffic::Followed, "route followed"),
        ];
        kinds.into_iter().filter_map(lines).collect()
    }
}

fn traffic_of(state: LinkState) -> Traffic {
    match state {
        LinkState::Broken => Traffic::Failing,
        LinkState::Blocked => Traffic::Blocked,
        LinkState::Carries | LinkState::Waits | LinkState::Unruled | LinkState::Refers => Traffic::Idle,
    }
}

impl Lanes<'_> {
    /// The height of the lane above the Service.
    fn bus(&self) -> f32 {
        self.top - 5.0
    }

    /// The place of a stop that lines can reach.
    fn card(&self, part: &Part) -> Option<Rect> {
        let card = self.front.find(part)?.rect;
        self.front.way_up(card, card.center().0, self.bus()).map(|_| card)
    }

    /// From a stop up to the lane, as close to `x` as it gets.
    fn above(&self, card: Rect, x: f32) -> Vec<Point> {
        let x = if (card.x + 14.0..card.right() - 14.0).contains(&x) { x } else { card.center().0 };
        let way = |x: f32| self.front.way_up(card, x, self.bus());
        way(x).or_else(|| way(card.center().0)).unwrap_or_default()
    }

    /// From a pod to the lane above the Service; `None` if no lane passes its node.
    fn below(&self, room: &Filling, occupant: usize, aside: f32) -> Option<Vec<Point>> {
        let (trunk, area) = (room.room.trunk? + aside, room.area);
        let side = |rect: Rect| (if trunk < rect.x { rect.x } else { rect.right() }, rect.center().1 + aside);
        // A low tile has little room below it.
        let is_open_at_side =
            |rect: Rect| rect.w + 1.0 >= area.w || (rect.h < TWO_LINES && (side(rect).0 - side(area).0).abs() < 1.0);
        let mut way = match room.end_for(occupant) {
            Some(slot) if !is_open_at_side(slot.rect) => {
                let (x, rail) = (slot.rect.center().0 + 3.0 * aside, slot.rail + aside / 2.0);
                vec![(x, slot.rect.bottom()), (x, rail), (trunk, rail)]
            }
            slot => {
                let start = side(slot.map_or(area, |slot| slot.rect));
                vec![start, (trunk, start.1)]
            }
        };
        way.push((trunk, self.bus()));
        Some(way)
    }

    /// The way from a stop to a pod, and how many of its points have a line. In a crowd, the line ends at the frame.
    fn to_pod(&self, card: Rect, room: &Filling, occupant: usize) -> (Vec<Point>, usize) {
        let Some(mut rest) = self.below(room, occupant, 0.0) else {
            let mut way = self.above(card, card.center().0);
            let (wired, (x, _)) = (way.len(), way.pop().unwrap_or_default());
            way.extend([(x, self.top - 12.0), room.area.center()]);
            return (way, wired);
        };
        rest.reverse();
        let way = straightened([self.above(card, rest[0].0), rest].concat());
        let wired = way.len();
        (way, wired)
    }

    /// The way between two pods or stops.
    fn between(&self, from: &Part, to: &Part, aside: f32) -> Option<Vec<Point>> {
        let from_pod = |part: &Part| {
            self.rooms.iter().find_map(|room| {
                let index = room.contents.occupants.iter().position(|it| it.part().as_ref() == Some(part))?;
                self.below(room, index, aside)
            })
        };
        if let Some((from, to)) = self.front.find(from).zip(self.front.find(to))
            && from.role == Role::Entry
        {
            return Some(vec![(from.rect.right(), from.rect.center().1), (to.rect.x, from.rect.center().1)]);
        }

        let ends = [from, to].map(from_pod);
        let trunk = ends.iter().flatten().find_map(|way| way.last()).map_or(0.0, |(x, _)| *x);
        let from_card = |part: &Part| {
            let way = self.above(self.card(part)?, trunk);
            Some(if way[0].0 == trunk || way.len() > 2 {
                way
            } else {
                way.into_iter().map(|(x, y)| (x + 3.0 * aside, y)).collect()
            })
        };

        let [first, second] = ends;
        let mut way = first.or_else(|| from_card(from))?;
        way.extend(second.or_else(|| from_card(to))?.into_iter().rev());
        Some(straightened(way)).filter(|way| way.len() > 1)
    }
}

/// Removes the points at which a way does not turn, and with them any stretch that it walks there and back.
fn straightened(way: Vec<Point>) -> Vec<Point> {
    let mut kept: Vec<Point> = Vec::new();
    for point in way {
        while let [.., before, last] = kept[..]
            && ((before.0 == last.0 && last.0 == point.0) || (before.1 == last.1 && last.1 == point.1))
        {
            kept.pop();
        }
        if kept.last() != Some(&point) {
            kept.push(point);
        }
    }
    kept
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_way_between_two_pods_leaves_out_the_lane_that_both_share() {
        let down_and_up =
            [(10.0, 0.0), (10.0, 5.0), (50.0, 5.0), (50.0, 90.0), (50.0, 90.0), (50.0, 5.0), (80.0, 5.0), (80.0, 0.0)];
        assert_eq!(straightened(down_and_up.into()), [(10.0, 0.0), (10.0, 5.0), (80.0, 5.0), (80.0, 0.0)]);
    }
}
