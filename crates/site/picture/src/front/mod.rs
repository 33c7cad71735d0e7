//! What stands in front of the nodes: one Service as its rules have it, whoever calls it, and the name server.

mod draw;
pub mod places;

use crate::diagram::Sight;
use crate::labels::{LINE, STRONG, crosses, width, wrap};
use crate::layout::{Picture, Point, Rect, TWO_LINES};
use crate::objects::look::{self, Mark, count, qualified};
use crate::press::{Arrow, Control};
use crate::scaler::Scaler;
use protocol::facts::{Facts, Lookup, LookupResult, NameServer, ServiceAddress};
use protocol::objects::{Card, Health, LinkState};
use protocol::{Flow, Part, ServiceView};
use std::iter::repeat_n;

/// The widths of the Service, at least and at most, and of an address without a pod.
const SERVICE: (f32, f32) = (140.0, 204.0);
const DEAD: f32 = 104.0;
/// The length of an arrow between two stops.
const ARROW: f32 = 22.0;
/// More marks only change the shares of a bar.
const MARKS_MAX: usize = 2_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    NameServer,
    Visitors,
    /// An Ingress or a route that sends requests to the Service.
    Entry,
    Service,
    /// An address in the Service's rules that nothing has any more.
    DeadAddress,
}

/// A place that requests come from, pass or end at.
#[derive(Clone, Debug, PartialEq)]
pub struct Stop {
    pub role: Role,
    pub control: Option<Control>,
    pub rect: Rect,
    kind: String,
    pub name: String,
    caption: String,
    health: Health,
    marks: Vec<Mark>,
    /// Its description for screen readers.
    about: String,
}

/// A sentence about a part that has no room for it.
#[derive(Clone, Debug, PartialEq)]
pub struct Notice {
    pub words: String,
    pub health: Health,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Front {
    pub stops: Vec<Stop>,
    /// What the Service or the name server has to say.
    pub unsaid: Option<Notice>,
    notice: Option<(Rect, Notice)>,
    /// Where the diagram explains itself.
    margin: Option<Rect>,
    pub scaler: Option<Scaler>,
}

/// The part that stands for the cluster's name server.
pub fn name_server_part() -> Part {
    Part::Other("coredns".into())
}

/// How the visitors have fared in the last seconds. A caption beside it may count earlier failures.
pub fn verdict(flow: &Flow) -> &'static str {
    match (flow.answered, flow.failed) {
        (0, 0) => "no requests",
        (_, 0) => "all OK now",
        (0, _) => "only errors",
        _ => "some errors",
    }
}

/// The Service in front of the nodes: the selected one, one in the spotlight, one in trouble, or the one that you have
/// changed last. In a lesson, a story or an exercise, it is the one with visitors, one in trouble, or the first. The wires
/// of several would share their lanes.
pub fn lead<'a>(sight: &Sight<'a>) -> Option<&'a ServiceView> {
    lead_with(sight, sight.selected)
}

/// The [`lead`] if this part were selected.
pub fn lead_with<'a>(sight: &Sight<'a>, selected: Option<&Part>) -> Option<&'a ServiceView> {
    let services = sight.scene.known.services.iter().map(|service| &**service);
    let is_yours =
        |service: &&ServiceView| !crate::pods::is_system_namespace(&service.namespace) || sight.names(&service.part());
    services.filter(is_yours).min_by_key(|service| {
        let (part, card) = (service.part(), sight.card(&service.part()));
        let fails = card.and_then(|card| card.meter.as_ref()).is_some_and(|meter| !meter.failure.is_empty());
        let is_quiet = service.trouble.is_empty() && !fails;
        let is_add_on = service.namespace != "default";
        let age = sight.cards().position(|other| Some(other.id) == card.map(|card| card.id));
        // In a lesson, a Service that leads nowhere leaves the wires to one that has some.
        let has_no_wires = sight.cast().is_some() && service.receivers().is_empty();
        let is_aside = (!sight.names(&part), has_no_wires, !sight.spotlight.contains(&part));
        // In an exercise, the last change may be the fault that you are to find.
        let is_free = sight.tells_causes && sight.cast().is_none() && !sight.is_step;
        let by_change = is_free.then_some((is_quiet, std::cmp::Reverse(service.written)));
        (selected != Some(&part), is_aside, by_change, !sight.is_visited(service), is_quiet, is_add_on, age)
    })
}

impl Stop {
    fn new(role: Role, control: Option<Control>, kind: &str, name: String) -> Self {
        let (rect, caption, marks, about) = Default::default();
        Self { role, control, rect, kind: kind.to_owned(), name, caption, health: Health::Plain, marks, about }
    }

    pub fn part(&self) -> Option<&Part> {
        self.control.as_ref()?.part()
    }

    fn of_visitors(flow: &Flow) -> Self {
        let health = match (flow.answered, flow.failed) {
            (0, 0) => Health::Plain,
            (_, 0) => Health::Good,
            _ => Health::Bad,
        };
        Self {
            caption: verdict(flow).into(),
            health,
            about: format!("Visitors of {}: {}", flow.service, verdict(flow)),
            ..Self::new(Role::Visitors, Some(Control::Arrow(Arrow::Visitors)), "", "Visitors".into())
        }
    }

    fn of_entry(card: &Card) -> Self {
        let control = Some(Control::Part(Part::of(&card.subject)));
        let about = look::facts(card).join("; ");
        Self { about, ..Self::new(Role::Entry, control, &card.subject.kind, card.subject.name.clone()) }
    }

    /// A Service, and what is wrong with the way through it.
    fn of_service(view: &ServiceView, sight: &Sight) -> (Self, Option<Notice>) {
        let (card, receivers) = (sight.card(&view.part()), view.receivers().len());
        let mut stop = Self::new(
            Role::Service,
            Some(Control::Part(view.part())),
            "Service",
            qualified(&view.namespace, &view.name, sight.naming),
        );
        stop.marks.extend(repeat_n(Mark::Ready, receivers.min(MARKS_MAX)));
        stop.marks.extend(view.routing.iter().flat_map(|routing| routing.dead_addresses()).map(|_| Mark::Failing));

        stop.caption = "rules on every node".into();
        if let Some(Facts::Service(facts)) = card.map(|card| &card.facts) {
            if (1..facts.endpoint_count as usize).contains(&receivers) {
                stop.caption = format!("leads to {receivers} of {} pods", facts.endpoint_count);
            }
            // The captions of a followed request name the address. Without one, there are no rules.
            let is_asked = sight.is_step && !sight.is_brief && sight.scene.known.leg.is_some();
            if is_asked || !matches!(facts.address, ServiceAddress::ClusterIp(_)) {
                stop.caption = look::address(facts);
            }
        }

        // The card remembers a failure for longer than the visitors do, and even after a lesson has repaired it.
        let is_over = sight.cast().is_some() || sight.is_visited(view) && sight.flow.is_some_and(|it| it.failed == 0);
        let failure = card.and_then(|card| card.meter.as_ref()).filter(|_| !is_over).map(|meter| meter.failure.clone());
        let troubles = [stale_rules(view, card), Some(view.trouble.clone()), failure];
        let trouble = troubles.into_iter().flatten().find(|words| !words.is_empty());

        let mut about = Vec::from_iter(trouble.clone());
        if view.trouble.is_empty() {
            about.push(format!("leads to {}", count(receivers, "pod")));
        }
        stop.about = about.join("; ");
        if trouble.is_some() {
            stop.health = Health::Bad;
        }
        (stop, trouble.map(|words| Notice { words, health: Health::Bad }))
    }

    /// The name server, and what it has to say if it fails or is the subject.
    fn of_name_server(server: &NameServer, sight: &Sight) -> (Self, Option<Notice>) {
        let mut stop = Self::new(Role::NameServer, Some(Control::Part(name_server_part())), "", "CoreDNS".into());
        stop.marks =
            server.pods.iter().map(|(_, is_ready)| if *is_ready { Mark::Ready } else { Mark::Unready }).collect();

        let (job, lookup) = ("turns names into addresses", server.lookups.last().map(lookup));
        let (words, health) = lookup.clone().unwrap_or((job.into(), Health::Plain));
        stop.about = format!("{}; {words}", server.address);
        if !stop.marks.contains(&Mark::Ready) {
            (stop.about, stop.health) = ("CoreDNS has no ready pod".into(), Health::Bad);
            return (stop.clone(), Some(Notice { words: stop.about, health: Health::Bad }));
        }

        let matters =
            health == Health::Bad || (sight.names(&name_server_part()) && (lookup.is_some() || sight.is_step));
        (stop, matters.then(|| Notice { words: format!("CoreDNS {}: {words}", server.address), health }))
    }
}

fn lookup(Lookup { client, name, result }: &Lookup) -> (String, Health) {
    let (answer, health) = match result {
        LookupResult::Found(address) => (address.as_deref().unwrap_or("found"), Health::Plain),
        LookupResult::NoSuchName => ("no such name", Health::Bad),
        LookupResult::Unanswered => ("no answer", Health::Bad),
    };
    (format!("{} asked for {name}: {answer}", crate::labels::cut(&client.name, 14)), health)
}

/// Says what still lists an address that no pod has: the endpoints, or only the rules that the visitors use.
fn stale_rules(service: &ServiceView, card: Option<&Card>) -> Option<String> {
    let routing = service.routing.as_ref()?;
    let dead = routing.dead_addresses().next()?;
    Some(match card.map(|card| &card.facts) {
        Some(Facts::Service(facts)) if facts.endpoints.iter().any(|it| it.is_ready && it.address == dead) => {
            "its endpoints are out of date".into()
        }
        _ => format!("the rules on {} are out of date", routing.node),
    })
}

/// Who calls a Service: the Ingress or the route of a followed request, the visitors, or one that leads there.
fn caller(service: &ServiceView, sight: &Sight) -> Option<Stop> {
    let is_entry = |card: &&Card| matches!(card.facts, Facts::Routes(_)) && card.subject.kind != "Gateway";
    let id = sight.card(&service.part()).map(|card| card.id);
    let leads_there = |card: &&Card| {
        let mut links = sight.objects.links.iter().filter(|link| link.state != LinkState::Refers);
        links.any(|link| link.from == card.id && Some(link.to) == id)
    };
    let entries = || sight.cards().filter(is_entry).filter(leads_there);

    let named = entries().find(|card| sight.names(&Part::of(&card.subject)));
    let flow = sight.flow.filter(|_| sight.is_visited(service));
    match (named, flow) {
        (Some(entry), None) => Some(Stop::of_entry(entry)),
        (_, Some(flow)) => Some(Stop::of_visitors(flow)),
        (None, None) => entries().next().filter(|_| sight.cast().is_none()).map(Stop::of_entry),
    }
}

impl Front {
    /// Places the stops of a picture. The name server is left out unless `has_name_server`.
    pub fn new(sight: &Sight, picture: &Picture, lead: Option<&ServiceView>, has_name_server: bool) -> Self {
        let mut front = Self { margin: picture.margin, ..Self::default() };
        let Some(strip) = picture.strip else { return front };

        if let Some(view) = lead {
            let (service, trouble) = Stop::of_service(view, sight);
            let dead = view.routing.iter().flat_map(|routing| routing.dead_addresses()).next();
            let trunk = picture.rooms.iter().find_map(|room| room.trunk).unwrap_or(strip.center().0);
            front.place_service(caller(view, sight), service, dead, strip, trunk);
            // In a story, the caption tells it.
            front.unsaid = trouble.filter(|_| !sight.is_step);
        }

        if let Some(server) = sight.objects.name_server.as_ref().filter(|_| has_name_server) {
            let (stop, notice) = Stop::of_name_server(server, sight);
            let is_subject = sight.names(&name_server_part());
            // Without a place of its own, it borrows that of the visitors.
            let borrowed = Rect { w: places::NAME_SERVER, ..strip };
            if let Some(rect) = picture.name_server.or(is_subject.then_some(borrowed)) {
                front.stops.retain(|other| other.role == Role::Service || !other.rect.overlaps(rect));
                front.stops.push(Stop { rect, ..stop });
            }
            front.unsaid = if is_subject { notice.or(front.unsaid) } else { front.unsaid.or(notice) };
        }
        front
    }

    /// Puts the Service as nearly below the `trunk` as its neighbors allow.
    fn place_service(&mut self, caller: Option<Stop>, service: Stop, dead: Option<&str>, strip: Rect, trunk: f32) {
        let before = match strip.w {
            460.0.. => 156.0,
            _ if strip.h >= TWO_LINES && caller.as_ref().is_some_and(|it| it.role == Role::Visitors) => 80.0,
            _ => places::NAME_SERVER,
        };
        let has_caller = strip.w >= before + SERVICE.0;
        let left = strip.x + if has_caller { before + ARROW } else { 0.0 };
        let dead = dead.filter(|_| strip.h >= TWO_LINES && strip.right() - left >= SERVICE.0 + ARROW + DEAD);
        let right = strip.right() - if dead.is_some() { ARROW + DEAD } else { 0.0 };

        let w = (right - left).min(SERVICE.1);
        let rect = Rect { x: (trunk - 0.6 * w).min(right - w).max(left), w, ..strip };
        if let Some(caller) = caller.filter(|_| has_caller) {
            self.stops.push(Stop { rect: Rect { x: rect.x - ARROW - before, w: before, ..strip }, ..caller });
        }
        self.stops.push(Stop { rect, ..service });

        if let Some(address) = dead {
            self.stops.push(Stop {
                rect: Rect { x: rect.right() + ARROW, w: DEAD, ..strip },
                caption: "its pod is gone".into(),
                health: Health::Bad,
                about: format!("{address}, its pod is gone"),
                ..Stop::new(Role::DeadAddress, None, "", address.to_owned())
            });
        }
    }

    /// Writes a notice in the first place where all of it fits: after the stops, or in one that the layout offers.
    /// It only covers stops if it `may_cover` them.
    pub fn add_notice(&mut self, notice: Notice, picture: &Picture, may_cover: bool) {
        let Some(strip) = picture.strip else { return };
        let beside = self.stops.iter().filter(|stop| stop.rect.overlaps(strip));
        let x = beside.map(|stop| stop.rect.right() + 10.0).fold(strip.x, f32::max);

        let mut places = vec![Rect { x, w: strip.right() - x, ..strip }];
        places.extend(&picture.notices);
        places.retain(|place| may_cover || self.stops.iter().all(|stop| !stop.rect.overlaps(*place)));

        let fits = |place: &&Rect| {
            let has_whole_words = notice.words.split(' ').all(|word| width(word, STRONG) <= place.w);
            has_whole_words && wrap(&notice.words, STRONG, place.w, usize::MAX).len() <= lines_in(**place)
        };
        let Some(place) = places.iter().find(fits).or(places.last()).filter(|place| place.w > 80.0) else { return };
        self.stops.retain(|stop| !stop.rect.overlaps(*place));
        self.margin.take_if(|margin| margin.overlaps(*place));
        self.notice = Some((*place, notice));
    }

    pub fn with_role(&self, role: Role) -> Option<&Stop> {
        self.stops.iter().find(|stop| stop.role == role)
    }

    pub fn find(&self, part: &Part) -> Option<&Stop> {
        self.stops.iter().find(|stop| stop.part() == Some(part))
    }

    /// The way from a stop up to the height `y`: from its top at `x`, or else beside the stops above it.
    pub fn way_up(&self, stop: Rect, x: f32, y: f32) -> Option<Vec<Point>> {
        let (middle, lane) = (stop.center().1, (stop.x - 4.0).max(0.5));
        let ways = [vec![(x, stop.y), (x, y)], vec![(stop.x, middle), (lane, middle), (lane, y)]];
        ways.into_iter().find(|way| self.stops.iter().all(|other| !crosses(way, other.rect.inset(0.5))))
    }
}

/// The number of lines that a notice can have in a place.
fn lines_in(place: Rect) -> usize {
    ((place.h + 4.0) / LINE) as usize
}
