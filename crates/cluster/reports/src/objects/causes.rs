//! Writes the causes that "Why?" finds on the cards of their objects.

use super::cards;
use calendar::micros::SECOND;
use protocol::objects::{Card, Health, ObjectsView, Space};
use why::Label;
use world::World;

/// The least time between two searches, in microseconds of wall time.
const INTERVAL: u64 = 3 * SECOND / 2;
/// With more pods, a search takes too long, and the diagram has no room for its result.
const PODS_MAX: usize = 100;

/// The causes of a cluster, which are only sought after you have changed something.
#[derive(Default)]
pub(super) struct Causes {
    /// Those of the latest search.
    found: Vec<Label>,
    /// Those whose objects had one in the search before it too, so that a passing state does not flash up.
    lasting: Vec<Label>,
    /// The world time of the latest change before that search, and the wall time since the search.
    changed_at: Option<u64>,
    waited: u64,
}

impl Causes {
    /// Lets wall time pass, and searches if that is due.
    pub fn refresh(&mut self, world: &World, pods: usize, wall: u64) {
        let Some(history) = world.history().filter(|history| history.acted_at.is_some() && pods <= PODS_MAX) else {
            *self = Self::default();
            return;
        };

        self.waited = self.waited.saturating_add(wall);
        let changed_at = Some(history.moment(world.now()).at);
        // Some rules read logs, which change without a trace in the history.
        let is_settled = changed_at == self.changed_at && self.found == self.lasting;
        let is_due =
            if is_settled { !self.found.is_empty() && self.waited >= 4 * INTERVAL } else { self.waited >= INTERVAL };
        if is_due {
            self.changed_at = changed_at;
            self.search(world);
        }
    }

    #[inline(never)] // It stays out of the first download.
    fn search(&mut self, world: &World) {
        let earlier = std::mem::replace(&mut self.found, why::labels(world));
        self.lasting.clone_from(&self.found);
        self.lasting.retain(|label| earlier.iter().any(|known| known.place == label.place));
        self.waited = 0;
    }

    pub fn add(&self, view: &mut ObjectsView) {
        for label in &self.lasting {
            write(label, view);
        }
    }
}

/// A card keeps the trouble that it knows by itself. A node only has a card while it has a cause.
#[inline(never)]
fn write(label: &Label, view: &mut ObjectsView) {
    if label.place.kind == "Node" {
        let chain = vec![cards::blank(label.place.clone(), Health::Plain)];
        match view.spaces.iter_mut().find(|space| space.name.is_empty()) {
            Some(space) => space.shelf.push(chain),
            None => view.spaces.push(Space { is_open: true, shelf: vec![chain], ..Space::default() }),
        }
    }

    for card in view.spaces.iter_mut().flat_map(cards_of) {
        if card.subject == label.place && card.trouble.is_empty() {
            // The health of a pod is its mark.
            let keeps_health = card.subject.kind == "Pod" || card.health == Health::Bad;
            cards::flag(card, if keeps_health { card.health } else { Health::Busy }, &label.words);
        }
    }
}

fn cards_of(space: &mut Space) -> Vec<&mut Card> {
    let mut all: Vec<&mut Card> = space.shelf.iter_mut().flatten().collect();
    for app in &mut space.apps {
        all.extend(app.entries.iter_mut().chain(&mut app.services));
        for workload in &mut app.workloads {
            all.extend(workload.card.iter_mut().chain(&mut workload.policies).chain(&mut workload.uses));
            all.extend(workload.groups.iter_mut().flat_map(|group| group.card.iter_mut().chain(&mut group.pods)));
        }
    }
    all.retain(|card| card.role == protocol::objects::CardRole::Object);
    all
}
