//! The diagram beside a lesson: only the parts that its author has named, as large as the pane allows.
//!
//! Places and scale follow from those names, and not from what exists or stands out, so they last for a section.

mod control_plane;
mod nodes;
mod roster;
mod sheet;
#[cfg(test)]
mod tests;

use super::{Ground, Plan, Sight, list_of};
use crate::front::{self, Front};
use crate::layout::Picture;
use crate::pods::{Census, Contents, Filling, Kind, Occupant};
use crate::press::Fold;
use crate::records::{self, Memory, Scope};
use crate::routes::Routes;
use lesson::spotlight::Target;
use protocol::{Part, PodState, PodView};
use roster::Roster;
use sheet::{Needs, Sheet};

pub struct Excerpt {
    roster: Roster,
    /// The most that it has needed so far, so that nothing moves back and forth.
    needs: Needs,
    picture: Picture,
    /// The pods of the last plan, in their order. A new one comes after them, whatever its name.
    order: Vec<Part>,
}

impl Excerpt {
    /// `None` if the ground needs the whole diagram.
    pub fn new(ground: &Ground) -> Option<Self> {
        let roster = Roster::new(ground)?;
        let needs = Needs { rows: None, has_queue: roster.has_queue };
        let picture = Sheet::fitted(&roster, ground, needs);
        Some(Self { roster, needs, picture, order: Vec::new() })
    }

    pub fn plan(&mut self, ground: &Ground, sight: &Sight, memory: &mut Memory) -> Plan {
        let (records, tints) = memory.read(sight, if self.roster.has_objects { Scope::Named } else { Scope::Yours });
        let width = self.picture.list.map_or(0.0, |list| list.first.w + 2.0 * records::RIM);
        let mut pods = sight.scene.known.pods.iter();
        let needs = Needs {
            rows: sight.unfolded.contains(&Fold::Objects).then(|| records::rows_for(&records, 0, width)),
            has_queue: self.needs.has_queue || pods.any(|pod| is_stuck(pod, sight) && is_drawn(pod, sight)),
        };
        if needs != self.needs {
            self.needs = needs;
            self.picture = Sheet::fitted(&self.roster, ground, needs);
        }

        let picture = self.picture.clone();
        let lead = front::lead(sight).filter(|service| sight.names(&service.part()));
        let census = Census::of(sight, lead, &tints);
        let mut rooms = Vec::new();
        for room in &picture.rooms {
            let mut contents = Contents::default();
            if room.pods.h > 0.0 {
                let pods = sight.scene.known.pods.iter().filter(|pod| pod.node == room.node && is_drawn(pod, sight));
                contents = census.contents(room, pods.cloned().collect());
                contents.occupants.retain(|it| it.kind != Kind::Trace || is_drawn(&it.pod, sight));
                contents.occupants.sort_by_key(|occupant| self.position(occupant));
                contents.system.clear();

                // A pod that is gone must not cost the others their details.
                if Filling::ease(&picture, room, &contents) > room.pods.h {
                    contents.occupants.retain(|it| it.kind != Kind::Trace);
                }
            }
            rooms.push(Filling::of(&picture, room, contents));
        }
        let with_tiles = rooms.iter().filter(|filling| !filling.slots.is_empty());
        self.order = with_tiles.flat_map(|filling| &filling.contents.occupants).map(|it| it.pod.part()).collect();

        let mut front =
            Front::new(sight, &picture, lead.filter(|_| self.roster.has_service), self.roster.has_name_server);
        let list = list_of(&records, 0, &picture, &front, sight);
        if let Some(notice) = front.unsaid.clone().filter(|notice| !list.says(&notice.words)) {
            front.add_notice(notice, &picture, false);
        }
        let routes = Routes::of(sight, &picture, &rooms, &front, lead);
        Plan { picture, rooms, list, front, routes }
    }

    fn position(&self, occupant: &Occupant) -> usize {
        let part = occupant.pod.part();
        self.order.iter().position(|known| *known == part).unwrap_or(self.order.len())
    }
}

/// Whether the author has named a pod, its owner, or a Service that leads to it. CoreDNS has one tile instead of its pods.
fn is_drawn(pod: &PodView, sight: &Sight) -> bool {
    let part = pod.part();
    let names = |target: &Target| !matches!(target, Target::Part(Part::Other(_))) && target.contains(&part);
    let mut services = sight.scene.known.services.iter().filter(|service| service.namespace == pod.namespace);

    sight.spotlight.drawn().iter().any(names)
        || services.any(|service| service.pods.contains(&pod.name) && sight.names(&service.part()))
}

/// Every new pod is without a node for a moment, which is not worth a place of its own.
fn is_stuck(pod: &PodView, sight: &Sight) -> bool {
    pod.node.is_empty() && (pod.state == PodState::Unschedulable || !sight.has_scheduler())
}
