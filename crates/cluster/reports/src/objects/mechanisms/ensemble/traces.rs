//! A deleted object stays in the picture until your next change, because a replacement looks just the same.

use super::Reader;
use protocol::Subject;
use protocol::mechanisms::{Ensemble, Item};
use protocol::objects::Health;
use protocol::store::ObjectWrite;

/// A controller can go on deleting without you.
const TRACES_MAX: usize = 60;

/// An object as the picture last had it.
struct Sighting {
    item: Item,
    frame: Option<Subject>,
    /// The revision of its creation, because a name can be used again.
    created: i64,
}

#[derive(Default)]
pub(super) struct Traces {
    present: Vec<Sighting>,
    /// Each with the time at which it was found to be gone.
    gone: Vec<(u64, Sighting)>,
}

impl Traces {
    /// Takes the objects after a change.
    pub fn note(&mut self, reader: &Reader, items: &[Item]) {
        let created = |Item { subject, .. }: &Item| {
            Some(reader.stock.get(&subject.kind, &subject.namespace, &subject.name)?.created)
        };

        for sighting in self.present.drain(..) {
            self.gone.push((reader.now, sighting));
        }
        self.gone.retain(|(_, sighting)| created(&sighting.item) != Some(sighting.created));
        self.gone.drain(..self.gone.len().saturating_sub(TRACES_MAX));

        for item in items {
            let frame = item.within.map(|frame| items[frame].subject.clone());
            self.present.extend(created(item).map(|created| Sighting { item: item.clone(), frame, created }));
        }
    }

    pub fn add_to(&mut self, ensemble: &mut Ensemble) {
        self.gone.retain(|(at, _)| ensemble.changed_at.is_some_and(|changed_at| *at >= changed_at));
        let items = &mut ensemble.items;

        for item in items.iter_mut().filter(|item| item.health != Health::Missing) {
            if self.gone.iter().any(|(_, sighting)| sighting.item.subject == item.subject) {
                item.notes.push("recreated".into());
            }
        }

        let mut frames = Vec::new();
        for (_, sighting) in self.gone.iter().rev() {
            if items.iter().all(|item| item.subject != sighting.item.subject) {
                frames.push((items.len(), sighting.frame.as_ref()));
                items.push(trace(&sighting.item));
            }
        }
        for (index, frame) in frames {
            items[index].within = items.iter().position(|item| Some(&item.subject) == frame);
        }
    }
}

fn trace(item: &Item) -> Item {
    let mut trace = Item::new(item.subject.clone(), Health::Idle);
    trace.rank = item.rank;
    trace.is_replica = item.is_replica;
    trace.is_deleted = true;
    trace.state = Some("deleted".into());

    // Its address, node and image are what tells a pod from its replacement.
    if item.subject.kind == "Pod" {
        trace.notes.clone_from(&item.notes);
        trace.labels.clone_from(&item.labels);
    }
    trace
}

/// Adds what you have written, if it was gone again before the picture could show it.
pub(super) fn add_unseen(reader: &Reader, writes: &[&ObjectWrite], items: &mut Vec<Item>) {
    for subject in writes.iter().filter_map(|write| reader.stock.deleted_since(&write.key, write.revision)) {
        let is_named = reader.query.objects.iter().any(|it| it.kind == subject.kind && it.contains(&subject));
        if is_named && items.iter().all(|item| item.subject != subject) {
            let within = super::find(items, "Namespace", "", &subject.namespace);
            items.push(Item { within, ..trace(&Item::new(subject, Health::Idle)) });
        }
    }
}

/// The writes of your latest command that has written anything.
pub(super) fn latest_writes<'a>(reader: &Reader<'a>) -> Vec<&'a ObjectWrite> {
    let world = reader.world;
    let components =
        world.cluster().components().iter().filter_map(|it| world.cluster().sim.actor(it.node)?.component());
    let mut writes: Vec<&ObjectWrite> = components.flat_map(|component| component.object_writes()).collect();

    let since = world.history().map_or(0, |history| history.prepared_at);
    let latest = writes.iter().max_by_key(|write| write.at).map(|write| write.command);
    writes.retain(|write| Some(write.command) == latest && write.at >= since);
    writes
}
