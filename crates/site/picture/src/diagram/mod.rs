//! The whole diagram of a moment: a map that only the pane and the machines decide, with the records in etcd and the
//! pods on their seats.

pub mod backlog;
mod excerpt;
mod ground;
pub mod keys;
pub mod pointing;
mod sight;
#[cfg(test)]
mod tests;

pub use ground::{Beginning, Ground};
pub use sight::Sight;

use crate::front::{self, Front, Notice};
use crate::layout::{Density, Picture, Wants, ZOOM_MIN};
use crate::pods::{Census, Filling, Homes, is_own, pitch};
use crate::press::{Fold, Node};
use crate::records::{self, List, Memory, Record, Scope};
use crate::routes::Routes;
use crate::scaler::Scaler;
use crate::seating::Seating;
use crate::state::State;
use crate::{kubernetes, layers, machines, outline};
use excerpt::Excerpt;
use protocol::objects::Health;
use protocol::{Nodes, Part, Program};

/// The height of a pane in which a crowd of workers can spare room for the components.
const CROWD_AT_EASE: f32 = 480.0;

/// The layouts to try, from the most generous: the rows of the list, and those of pods on a worker.
const ATTEMPTS: [(Density, usize, f32); 8] = [
    (Density::Easy, 7, 4.0),
    (Density::Easy, 5, 3.0),
    (Density::Easy, 4, 3.0),
    (Density::Tight, 4, 3.0),
    (Density::Tight, 4, 2.0),
    (Density::Tight, 3, 2.0),
    (Density::Tight, 3, 1.0),
    (Density::Tight, 2, 1.0),
];
/// The rows of the list in a diagram that scrolls anyway.
const ROWS_OF_LONG: usize = 3;

/// Everything in its place.
#[derive(Clone, Debug, PartialEq)]
pub struct Plan {
    pub picture: Picture,
    /// In the order of [`Picture::rooms`].
    pub rooms: Vec<Filling>,
    pub list: List,
    pub front: Front,
    pub routes: Routes,
}

/// Makes the plans for one cluster, and remembers where its pods are.
pub struct Planner {
    ground: Ground,
    excerpt: Option<Excerpt>,
    latest: Option<(Wants, Picture)>,
    /// In the order of [`Picture::rooms`].
    pods: Vec<Seating>,
    memory: Memory,
}

impl Ground {
    /// The layout without labels.
    fn lay_out(&self, wants: &Wants) -> Picture {
        if self.nodes.is_plain() {
            return machines::picture(self.nodes, &self.started, wants);
        }

        let mut picture = kubernetes::picture(&self.members, self.nodes, wants);
        outline::apply(&mut picture, &|part| self.has(part));
        picture
    }

    /// The most generous layout that fits the pane. A list that `wants` more rows than that has makes it longer.
    fn map(&self, wants: &Wants) -> Picture {
        let fitted = self.fitted(wants);
        let picture = self.lay_out(&fitted);
        match picture.list.filter(|_| wants.rows > fitted.rows) {
            Some(list) => {
                let overhang = list.first.h * (wants.rows - fitted.rows) as f32;
                self.lay_out(&Wants { rows: wants.rows, overhang, ..fitted })
            }
            None => picture,
        }
    }

    fn fitted(&self, wants: &Wants) -> Wants {
        for (density, rows, pod_rows) in ATTEMPTS {
            // It only zooms out to keep what the least generous ones have.
            for is_zoomed_out in [false, true].into_iter().take(if pod_rows > 1.0 { 1 } else { 2 }) {
                let attempt = Wants { density, rows, is_zoomed_out, ..wants.clone() };
                let picture = self.lay_out(&attempt);

                let least = pod_rows * pitch(&picture) - 0.5;
                let has_pods = picture.rooms.iter().all(|room| room.trunk.is_none() || room.pods.h >= least);
                let is_crowded = self.nodes.workers > 3 && (rows > 4 || (rows > 3 && picture.height < CROWD_AT_EASE));
                // What you unfold adds height instead of taking rows from the list.
                let is_squeezed = rows < ROWS_OF_LONG && !wants.open.is_empty();
                if !picture.is_long && has_pods && !is_crowded && !is_squeezed {
                    return attempt;
                }
            }
        }
        Wants { density: Density::Tight, rows: ROWS_OF_LONG, is_zoomed_out: true, ..wants.clone() }
    }

    /// Only you unfold the control plane, unless there is no other node, or an author has chosen what is drawn.
    fn wants(&self, sight: &Sight) -> Wants {
        let known = &sight.scene.known;
        let has_author = self.assembled.is_some() || self.cast.is_some();
        let is_cast = |node: &String| {
            let mut pods = known.pods.iter().filter(|pod| pod.node == *node);
            pods.any(|pod| !is_own(pod) || sight.names(&pod.part())) || !known.containers_on(node).is_empty()
        };

        let mut workers = u32::from(self.nodes.control_planes)..self.nodes.count();
        let has_workers = workers.any(|index| self.has(&Part::Node(self.nodes.name(index))));

        let mut open: Vec<String> = (0..self.nodes.control_planes).map(|index| self.nodes.name(index.into())).collect();
        open.retain(|node| {
            let is_unfolded = sight.unfolded.contains(&Fold::SystemPods(node.clone()));
            is_unfolded || !has_workers || (has_author && is_cast(node))
        });
        Wants { size: self.size, has_agents: has_author || !open.is_empty(), open, ..Wants::default() }
    }
}

impl Planner {
    pub fn new(ground: Ground) -> Self {
        Self { excerpt: Excerpt::new(&ground), ground, latest: None, pods: Vec::new(), memory: Memory::default() }
    }

    /// The planner for another ground. On the same machines, pods keep their seats and their tints.
    pub fn moved_to(self, ground: Ground) -> Self {
        if ground.nodes != self.ground.nodes {
            return Self::new(ground);
        }
        Self { pods: self.pods, memory: self.memory, ..Self::new(ground) }
    }

    /// Who has which seat, as a text that outlasts a reload.
    pub fn seats(&self) -> String {
        self.pods.iter().fold(self.memory.tints.written(), |text, room| text + "\n" + &room.written())
    }

    /// Takes the [`Self::seats`] of an earlier page, unless it has seated anybody itself.
    pub fn recall(&mut self, seats: &str) {
        if self.pods.is_empty() {
            let mut rooms = seats.lines().map(Seating::read);
            self.memory.tints = rooms.next().unwrap_or_default();
            self.pods = rooms.collect();
        }
    }

    pub fn plan(&mut self, sight: &Sight) -> Plan {
        if let Some(excerpt) = &mut self.excerpt {
            return excerpt.plan(&self.ground, sight, &mut self.memory);
        }

        let (records, tints) = self.memory.read(sight, Scope::Yours);
        let mut picture = self.picture(sight, &records);
        let scaler = sight.replicas.and_then(|replicas| Scaler::place(&mut picture, replicas, &sight.scene.known));
        let lead = front::lead(sight);
        let rooms = self.rooms(&picture, sight, &Census::of(sight, lead, &tints));

        // In a cluster that is still growing, as in the essay, a name server without pods is no fault.
        let is_early = sight.objects.name_server.as_ref().is_some_and(|server| server.pods.is_empty());
        let mut front = Front::new(sight, &picture, lead, !(is_early && self.ground.assembled.is_some()));
        front.scaler = scaler;
        let list = list_of(&records, sight.objects.unlisted as usize, &picture, &front, sight);
        if let Some(notice) = notice(&rooms, &list, &front, sight) {
            // Whether the visitors are served matters more than a second word on a trouble.
            let shows_trouble = list.is_frozen || list.rows.iter().any(|laid| laid.row.health == Health::Bad);
            let is_told = sight.is_step || shows_trouble;
            front.add_notice(notice, &picture, !is_told);
        }

        // Beside a lesson, it shrinks instead of scrolling, as long as it stays legible.
        if self.ground.cast.is_some() && picture.height * ZOOM_MIN <= self.ground.size.1 {
            picture.is_long = false;
        }
        let routes = Routes::of(sight, &picture, &rooms, &front, lead);
        Plan { picture, rooms, list, front, routes }
    }

    fn picture(&mut self, sight: &Sight, records: &[Record]) -> Picture {
        let mut wants = self.ground.wants(sight);
        if sight.unfolded.contains(&Fold::Objects) {
            let list = self.latest.as_ref().and_then(|(_, picture)| picture.list);
            let width = list.map_or(records::WIDTH_MIN, |list| list.first.w + 2.0 * records::RIM);
            wants.rows = records::rows_for(records, sight.objects.unlisted as usize, width);
        }
        let latest = self.latest.take().filter(|(before, _)| *before == wants);
        let mut picture = latest.map_or_else(|| self.ground.map(&wants).labelled(), |(_, picture)| picture);
        self.latest = Some((wants, picture.clone()));

        if !self.ground.nodes.is_plain() {
            kubernetes::show_tool(&mut picture, sight.calls_etcd);
        }
        picture
    }

    fn rooms(&mut self, picture: &Picture, sight: &Sight, census: &Census) -> Vec<Filling> {
        let sorted = Homes::of(picture).sort(picture.rooms.len(), sight.scene.known.pods.iter());
        self.pods.resize_with(picture.rooms.len(), Seating::default);

        let mut rooms = Vec::new();
        for ((room, pods), seating) in picture.rooms.iter().zip(sorted).zip(&mut self.pods) {
            let mut contents = census.contents(room, pods);
            if room.node == Nodes::FIRST && picture.fold_of(&Program::Kubelet.on(&room.node)).is_some() {
                let states = Program::ON_EVERY_NODE.map(|program| State::of(&program.on(&room.node), sight.scene));
                contents.folded_agents = states.into();
            }
            rooms.push(Filling::seated(picture, room, contents, seating));
        }
        rooms
    }
}

/// The list of a picture, in which an object that is also drawn elsewhere is a twin.
pub(crate) fn list_of(records: &[Record], unlisted: usize, picture: &Picture, front: &Front, sight: &Sight) -> List {
    let is_twin = |part: &Part| match part {
        Part::Pod { namespace, name } => {
            picture.is_excerpt || sight.scene.known.pod(namespace, name).is_some_and(|pod| !pod.node.is_empty())
        }
        _ => front.find(part).is_some(),
    };
    let mut list = List::new(records, unlisted, sight.unfolded.contains(&Fold::Objects), picture.list, &is_twin);
    list.pods = sight.scene.known.pods.iter().filter(|pod| !is_own(pod) && !pod.is_unstored).count();
    list.is_frozen = sight.objects.is_stale;
    list
}

/// The first trouble that has no room where it belongs. In a story, the caption tells those of pods and records.
fn notice(rooms: &[Filling], list: &List, front: &Front, sight: &Sight) -> Option<Notice> {
    let silent = || rooms.iter().filter(|filling| filling.remark_lines().is_empty());
    let of_node = silent().filter(|filling| filling.room.fold.is_some()).find_map(|filling| {
        let words = format!("{}: {}", filling.room.node, filling.contents.cause.as_ref()?);
        Some(Notice { words, health: Health::Busy })
    });

    let of_front = front.unsaid.clone().filter(|notice| !list.says(&notice.words));
    if sight.is_step {
        return of_front;
    }

    let of_pod = silent().filter(|filling| filling.contents.cause.is_none()).find_map(Filling::remark);
    let more = sight.scene.known.more;
    let omitted = (more > 0).then(|| Notice { words: format!("+ {more} more pods"), health: Health::Plain });
    of_node.or(of_pod).or(of_front).or(list.unsaid.clone().filter(|_| sight.tells_causes)).or(omitted)
}

impl Plan {
    /// All layers at once, for a picture that does not change.
    pub fn draw(&self, sight: &Sight) -> Vec<Node> {
        let mut drawn = layers::structure(&self.picture, sight.scene, sight.spotlight);
        drawn.extend(layers::members(&self.picture, sight.scene, sight.spotlight));
        drawn.extend(self.rooms.iter().flat_map(Filling::draw));
        drawn.extend(self.list.draw(sight.spotlight));
        drawn.extend(self.front.draw(sight.spotlight));
        drawn.extend(self.routes.draw());
        drawn
    }
}
