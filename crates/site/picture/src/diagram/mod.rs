//! The whole diagram of a moment: it shares the height of the pane between components, pods and objects.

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

use crate::layout::{Agents, Density, EDGE, Picture, Wants, ZOOM_MIN};
use crate::objects::band::{Band, Budget, ROW};
use crate::objects::choice::{self, Choice};
use crate::pods::{Census, Contents, Filling, Homes, ONE_ROW, is_own};
use crate::press::{Fold, Node};
use crate::routes::Routes;
use crate::state::State;
use crate::{kubernetes, layers, machines, outline};
use excerpt::Excerpt;
use protocol::{Nodes, Part, PodView, Program};
use std::sync::Arc;

/// How much higher the components are with [`Density::Easy`] than with [`Density::Tight`].
const EASE: f32 = 52.0;
/// The most height that the pods of a worker take from the objects: to keep their names, and to say everything.
const PODS_MAX: (f32, f32) = (100.0, 140.0);
/// The height that a crowd of workers gets beyond its least, if no object needs that.
const CROWD: f32 = 50.0;
/// The height that a story reserves for the cards: a Service above a Deployment with two ReplicaSets and a cause.
const STEP_BAND: f32 = 148.0;
/// The most height that the pods give up for that in a low pane.
const STEP_SQUEEZE: f32 = 24.0;

/// Everything in its place.
#[derive(Clone, Debug, PartialEq)]
pub struct Plan {
    pub picture: Picture,
    /// In the order of [`Picture::rooms`].
    pub rooms: Vec<Filling>,
    pub band: Band,
    pub routes: Routes,
}

/// A way to share the pane.
struct Share {
    wants: Wants,
    band: Band,
    contents: Vec<Contents>,
    /// Whether it shows all that matters without scrolling.
    fits: bool,
}

/// Makes the plans for one ground. It keeps the layout of the components as long as that fits.
pub struct Planner {
    ground: Ground,
    excerpt: Option<Excerpt>,
    latest: Option<(Wants, Picture)>,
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
}

impl Planner {
    pub fn new(ground: Ground) -> Self {
        Self { excerpt: Excerpt::new(&ground), ground, latest: None }
    }

    pub fn plan(&mut self, sight: &Sight) -> Plan {
        if let Some(excerpt) = &mut self.excerpt {
            return excerpt.plan(&self.ground, sight);
        }

        let lead = choice::lead(sight);
        let (mut choice, census) = (Choice::of(sight, self.ground.assembled.is_some()), Census::of(sight, lead));
        let least = self.least_wants(sight);
        choice.is_steady = sight.is_step && self.can_reserve(&least);
        let share = if choice.is_steady {
            self.steady_share(least, sight, &choice, &census)
        } else {
            self.best_share(least, sight, &choice, &census)
        };

        let mut picture = self.picture(share.wants);
        // Beside a lesson, it shrinks instead of scrolling, as long as it stays legible.
        if self.ground.cast.is_some() && picture.height * ZOOM_MIN <= self.ground.size.1 {
            picture.is_long = false;
        }

        let band = picture.strip.map_or_else(Band::default, |strip| share.band.moved_to(strip));
        let rooms = picture.rooms.iter().zip(share.contents);
        let rooms: Vec<Filling> = rooms.map(|(room, contents)| Filling::of(&picture, room, contents)).collect();
        let routes = Routes::of(sight, &picture, &rooms, &band, lead);
        Plan { picture, rooms, band, routes }
    }

    /// With a band that is too high, everything else is as low as it can be.
    fn squeezed(&self, wants: &Wants) -> Picture {
        self.ground.lay_out(&Wants { band: f32::from(u16::MAX), ..wants.clone() })
    }

    fn room_for_band(&self, wants: &Wants) -> f32 {
        self.squeezed(wants).strip.map_or(0.0, |strip| Picture::for_wants(wants).height - EDGE - strip.y)
    }

    /// Whether a story can keep two rows free for its cards. A phone's picture scrolls, so it always can.
    fn can_reserve(&self, least: &Wants) -> bool {
        let more_pods = PODS_MAX.0 - ONE_ROW - STEP_SQUEEZE;
        let smallest = Wants { has_stuck_pod: true, is_zoomed_out: true, more_pods, ..least.clone() };
        !Picture::for_wants(least).is_wide() || self.room_for_band(&smallest) >= 2.0 * ROW
    }

    /// Reserves room for whatever a story may show, so that only the pane decides where nodes and components are.
    fn steady_share(&self, least: Wants, sight: &Sight, choice: &Choice, census: &Census) -> Share {
        let tight = Wants { has_stuck_pod: true, more_pods: PODS_MAX.0 - ONE_ROW, ..least };
        let easy = Wants { density: Density::Easy, ..tight.clone() };
        let smallest = Wants { is_zoomed_out: true, ..tight.clone() };
        // In a narrow picture, the pods of a worker are below each other.
        let shortfall_max = if Picture::for_wants(&tight).is_wide() { STEP_SQUEEZE } else { 0.0 };
        let mut wants = if self.room_for_band(&easy) >= STEP_BAND {
            easy
        } else if self.room_for_band(&tight) + shortfall_max >= STEP_BAND {
            tight
        } else {
            smallest
        };

        let probe = self.squeezed(&wants);
        if probe.strip.is_none() {
            return self.share(wants, sight, choice, census);
        }
        wants.more_pods += (self.room_for_band(&wants) - STEP_BAND).max(-shortfall_max);

        let budget = Budget { spare: STEP_BAND, most: STEP_BAND };
        let band = Band::arrange(choice, &probe, budget, sight.unfolded.contains(&Fold::Objects));
        wants.band = band.height.max(self.room_for_band(&wants).min(STEP_BAND));
        Share { wants, band, contents: contents(&probe, sight, census), fits: true }
    }

    /// Zooms out if something that matters does not fit otherwise.
    fn best_share(&self, least: Wants, sight: &Sight, choice: &Choice, census: &Census) -> Share {
        let zoomed_out = Wants { is_zoomed_out: true, ..least.clone() };
        let can_zoom_out = Picture::for_wants(&zoomed_out).width > Picture::for_wants(&least).width;

        let share = self.share(least, sight, choice, census);
        if !share.fits && can_zoom_out && !sight.unfolded.contains(&Fold::Objects) {
            return self.share(zoomed_out, sight, choice, census);
        }
        share
    }

    /// Gives the pods and the objects what they need, and the components the rest.
    fn share(&self, mut wants: Wants, sight: &Sight, choice: &Choice, census: &Census) -> Share {
        let probe = self.squeezed(&wants);
        let contents = contents(&probe, sight, census);
        if probe.strip.is_none() {
            return Share { wants, band: Band::default(), contents, fits: true };
        }
        let (least, best) = pod_needs(&probe, &contents);
        wants.more_pods = least - ONE_ROW;
        wants.has_stuck_pod = probe.rooms.iter().zip(&contents).any(|(room, contents)| {
            room.node.is_empty() && contents.occupants.iter().any(|occupant| occupant.alarm.is_some())
        });

        let most = self.room_for_band(&wants);
        let budget = Budget { spare: most - EASE - (best - least), most };
        let band = Band::arrange(choice, &probe, budget, sight.unfolded.contains(&Fold::Objects));
        wants.band = band.height;

        let easy = Wants { density: Density::Easy, ..wants.clone() };
        if band.height + best - least <= self.room_for_band(&easy) {
            wants = easy;
        }
        Share { fits: band.height <= most && band.has_all_of(choice), wants, band, contents }
    }

    fn least_wants(&self, sight: &Sight) -> Wants {
        let scene = sight.scene;
        let matters = |program: &Program| {
            let part = program.on(Nodes::FIRST);
            State::of(&part, scene).is_broken() || !sight.is_step && sight.spotlight.contains(&part)
        };
        let open = open_nodes(sight);
        let agents = if self.ground.assembled.is_some() || Program::ON_EVERY_NODE.iter().any(matters) {
            Agents::Needed
        } else if sight.is_brief && open.is_empty() {
            Agents::Omitted
        } else {
            Agents::IfRoom
        };

        Wants {
            size: self.ground.size,
            open,
            explained: explained_nodes(sight),
            agents,
            calls_etcd: sight.calls_etcd,
            density: Density::Tight,
            ..Wants::default()
        }
    }

    fn picture(&mut self, wants: Wants) -> Picture {
        let latest = self.latest.take().filter(|(before, _)| *before == wants);
        let picture = latest.map_or_else(|| self.ground.lay_out(&wants).labelled(), |(_, picture)| picture);
        self.latest = Some((wants, picture.clone()));
        picture
    }
}

/// The contents of each room. All densities have the same rooms, in the same order.
fn contents(picture: &Picture, sight: &Sight, census: &Census) -> Vec<Contents> {
    let sorted = Homes::of(picture).sort(picture.rooms.len(), sight.scene.known.pods.iter());
    picture.rooms.iter().zip(sorted).map(|(room, pods)| census.contents(room, pods)).collect()
}

/// The heights that the fullest worker needs for its pods: at least, and to say everything about them.
fn pod_needs(picture: &Picture, contents: &[Contents]) -> (f32, f32) {
    if picture.frames.iter().any(|(class, _)| *class == "crowd") {
        return (ONE_ROW, ONE_ROW + CROWD);
    }
    let rooms = picture.rooms.iter().zip(contents).filter(|(room, _)| room.trunk.is_some());
    let needs = rooms.map(|(room, contents)| Filling::needs(picture, room, contents));
    let (least, best) = needs.fold((ONE_ROW, ONE_ROW), |all, one| (all.0.max(one.0), all.1.max(one.1)));
    (least.min(PODS_MAX.0), best.min(PODS_MAX.1))
}

/// The control plane nodes whose pods need more than one line: those with pods that matter, and unfolded ones.
fn open_nodes(sight: &Sight) -> Vec<String> {
    let known = &sight.scene.known;
    let matters =
        |pod: &&Arc<PodView>| Nodes::is_control_plane(&pod.node) && (!is_own(pod) || sight.names(&pod.part()));
    let mut open: Vec<String> = known.pods.iter().filter(matters).map(|pod| pod.node.clone()).collect();
    for fold in sight.unfolded {
        if let Fold::SystemPods(node) = fold
            && Nodes::is_control_plane(node)
        {
            open.push(node.clone());
        }
    }
    if !known.containers.is_empty() {
        open.push(Nodes::FIRST.to_owned());
    }
    open.sort_unstable();
    open.dedup();
    open
}

/// The control plane nodes that have a cause.
fn explained_nodes(sight: &Sight) -> Vec<String> {
    let names = sight.scene.known.nodes.iter().map(|node| &node.name).filter(|name| Nodes::is_control_plane(name));
    names.filter(|name| sight.cause(&Part::Node((*name).clone())).is_some()).cloned().collect()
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
