//! The whole diagram of a moment: a map that only the pane and the machines decide, with pods and cards on their seats.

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

use crate::layout::{Density, EDGE, Picture, Wants, ZOOM_MIN};
use crate::objects::band::Band;
use crate::objects::choice::{self, Choice, Rank};
use crate::objects::seats::{self, Notice};
use crate::objects::summary::name_server_part;
use crate::pods::{Census, Filling, Homes, PITCH, is_own};
use crate::press::{Fold, Node};
use crate::routes::Routes;
use crate::seating::Seating;
use crate::state::State;
use crate::{kubernetes, layers, machines, outline};
use excerpt::Excerpt;
use protocol::objects::Health;
use protocol::{Nodes, Program};

/// The height of a pane in which a crowd of workers can spare room for the components.
const CROWD_AT_EASE: f32 = 480.0;

/// Everything in its place.
#[derive(Clone, Debug, PartialEq)]
pub struct Plan {
    pub picture: Picture,
    /// In the order of [`Picture::rooms`].
    pub rooms: Vec<Filling>,
    pub band: Band,
    pub routes: Routes,
}

/// Makes the plans for one cluster, and remembers where its pods and cards are.
pub struct Planner {
    ground: Ground,
    excerpt: Option<Excerpt>,
    latest: Option<(Wants, Picture)>,
    /// In the order of [`Picture::rooms`].
    pods: Vec<Seating>,
    cards: Seating,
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

    /// The most generous layout that fits the pane. The components only get more room once the pods have two rows.
    fn map(&self, wants: &Wants) -> Picture {
        let easy = self.lay_out(wants);
        let has_rows = easy.rooms.iter().all(|room| room.trunk.is_none() || room.pods.h >= 2.0 * PITCH - 2.0);
        if !easy.is_long && has_rows && (self.nodes.workers <= 3 || easy.height >= CROWD_AT_EASE) {
            return easy;
        }

        let tight = Wants { density: Density::Tight, ..wants.clone() };
        let picture = self.lay_out(&tight);
        if picture.is_long { self.lay_out(&Wants { is_zoomed_out: true, ..tight }) } else { picture }
    }

    /// Only you unfold the control plane, unless there is no other node, or an author has chosen what is drawn.
    fn wants(&self, sight: &Sight) -> Wants {
        let known = &sight.scene.known;
        let has_author = self.assembled.is_some() || self.cast.is_some();
        let is_cast = |node: &String| {
            let mut pods = known.pods.iter().filter(|pod| pod.node == *node);
            pods.any(|pod| !is_own(pod) || sight.names(&pod.part())) || !known.containers_on(node).is_empty()
        };

        let mut open: Vec<String> = (0..self.nodes.control_planes).map(|index| self.nodes.name(index.into())).collect();
        open.retain(|node| {
            let is_unfolded = sight.unfolded.contains(&Fold::SystemPods(node.clone()));
            is_unfolded || self.nodes.workers == 0 || (has_author && is_cast(node))
        });
        let is_small = self.nodes.control_planes == 1 && self.nodes.workers <= 3 && !self.nodes.is_plain();
        let band = seats::height(&Picture::for_room(self.size), is_small && !has_author);
        Wants { size: self.size, has_agents: has_author || !open.is_empty(), open, band, ..Wants::default() }
    }
}

impl Planner {
    pub fn new(ground: Ground) -> Self {
        Self { excerpt: Excerpt::new(&ground), ground, latest: None, pods: Vec::new(), cards: Seating::default() }
    }

    /// The planner for another ground. On the same machines, pods and cards keep their seats.
    pub fn moved_to(self, ground: Ground) -> Self {
        if ground.nodes != self.ground.nodes {
            return Self::new(ground);
        }
        Self { pods: self.pods, cards: self.cards, ..Self::new(ground) }
    }

    /// Who has which seat, as a text that outlasts a reload.
    pub fn seats(&self) -> String {
        self.pods.iter().fold(self.cards.written(), |text, room| text + "\n" + &room.written())
    }

    /// Takes the [`Self::seats`] of an earlier page, unless it has seated anybody itself.
    pub fn recall(&mut self, seats: &str) {
        if self.pods.is_empty() {
            let mut rooms = seats.lines().map(Seating::read);
            self.cards = rooms.next().unwrap_or_default();
            self.pods = rooms.collect();
        }
    }

    pub fn plan(&mut self, sight: &Sight) -> Plan {
        if let Some(excerpt) = &mut self.excerpt {
            return excerpt.plan(&self.ground, sight);
        }

        let mut picture = self.picture(sight);
        let lead = choice::lead(sight);
        let rooms = self.rooms(&picture, sight, &Census::of(sight, lead));

        let choice = Choice::of(sight, self.ground.assembled.is_some());
        let band = if sight.unfolded.contains(&Fold::Objects) {
            let strip = picture.strip.unwrap_or_default();
            let band = Band::arrange(&choice, &picture, f32::MAX, true).moved_to(strip);
            picture.is_long |= band.height > strip.h;
            picture.height = picture.height.max(strip.y + band.height + EDGE);
            band
        } else {
            let notice =
                node_notice(&rooms).or_else(|| name_server_notice(&choice, sight).filter(|_| picture.is_wide()));
            // In a story, the caption tells what is wrong with a pod.
            let cut = || rooms.iter().filter(|_| !sight.is_step).find_map(Filling::cut_cause);
            let notice = notice.or_else(|| cut().map(|(words, health)| Notice { words, health }));
            Band::seated(&choice, &picture, notice, &mut self.cards)
        };

        // Beside a lesson, it shrinks instead of scrolling, as long as it stays legible.
        if self.ground.cast.is_some() && picture.height * ZOOM_MIN <= self.ground.size.1 {
            picture.is_long = false;
        }
        let routes = Routes::of(sight, &picture, &rooms, &band, lead);
        Plan { picture, rooms, band, routes }
    }

    fn picture(&mut self, sight: &Sight) -> Picture {
        let wants = self.ground.wants(sight);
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

/// What is wrong with the first node that has no room to say so.
fn node_notice(rooms: &[Filling]) -> Option<Notice> {
    let mut silent = rooms.iter().filter(|filling| filling.room.fold.is_some() && filling.cause_lines().is_empty());
    let words =
        silent.find_map(|filling| Some(format!("{}: {}", filling.room.node, filling.contents.cause.as_ref()?)))?;
    Some(Notice { words, health: Health::Busy })
}

/// What the name server, whose seat only has room for its name, has to say if it fails or is the subject.
fn name_server_notice(choice: &Choice, sight: &Sight) -> Option<Notice> {
    let card = choice.cards.last().filter(|card| card.summary.part() == Some(&name_server_part()))?;
    let (server, line) = (&card.summary, card.summary.lines.last()?);
    if !server.trouble.is_empty() {
        return Some(Notice { words: server.trouble.clone(), health: Health::Bad });
    }

    let has_lookup = server.lines.len() > 1;
    let matters = line.health == Health::Bad || (card.rank == Rank::Named && (has_lookup || sight.is_step));
    matters.then(|| Notice { words: format!("{} {}: {}", server.name, server.aside, line.words), health: line.health })
}

impl Plan {
    /// All layers at once, for a picture that does not change.
    pub fn draw(&self, sight: &Sight) -> Vec<Node> {
        let mut drawn = layers::structure(&self.picture, sight.scene, sight.spotlight);
        drawn.extend(layers::members(&self.picture, sight.scene, sight.spotlight));
        drawn.extend(self.rooms.iter().flat_map(Filling::draw));
        drawn.extend(self.band.draw(sight.spotlight));
        drawn.extend(self.routes.draw());
        drawn
    }
}
