//! The story of a command that reaches the API server. Every write to etcd that it causes belongs to a step, and a
//! step's caption describes what its writes changed. Work that repeats is shown once, and a last step sums up the rest.

mod grouping;
mod progress;
mod reads;
mod requests;
mod rules;
mod summary;
mod words;
mod writes;

use super::{Step, finish, is_learner, program};
use crate::diagram::deletions::SHOWN_MAX;
use crate::objects::{self, Stock};
use crate::stored::registry::{FOLDERS, Registry, StoredObjects, stored_objects};
use crate::stored::routing::Rules;
use crate::words::{number, sentence};
use etcd::{rpc::KeyValue, store::Store};
use grouping::{Grouping, StepDraft};
use kube_api::EventKind;
use protocol::naming::Naming;
use protocol::store::WriteVerb;
use protocol::{CommandView, KubernetesNews, Part, PodView, ServiceView, StepChange, StepEvent, Story, Subject};
use words::{Action, ObjectChange};
use world::World;
use world::cluster::registry::store;
use world::cluster::{Cluster, LEARNER_NAME};
use world::records::writes::{ClusterWrites, Trigger, Write, difference};
use writes::{Course, EtcdWrite};

/// The most objects that a step names.
const SUBJECTS_MAX: usize = 12;

/// The story of a command; `None` if it reached no component, or its details are gone.
pub fn of(world: &World, command: &CommandView) -> Option<Story> {
    let cluster = world.cluster();
    let Some(record) = world.write_log().of_kubernetes() else { return without_writes(world, command) };
    // What is left of its writes would tell another story.
    if record.lacks_until >= Some(command.started_at) {
        return None;
    }
    let course = Course::of(record, command, world.now());
    let Some(first) = course.writes.first() else { return without_writes(world, command) };
    let present = store(cluster).or_else(|| world.history()?.last_store())?;
    let store = &writes::store_before(present, record, first.recorded.revision);
    let naming = crate::stored::naming::naming(
        store,
        course.writes.iter().filter_map(|it| Some(it.object.as_ref()?.namespace())),
    );

    let grouping = Grouping::of(cluster, &course.writes, naming);
    if grouping.drafts.is_empty() {
        return without_writes(world, command);
    }
    let story = of_writes(world, command, record, store, &course, &grouping, naming)?;
    // In a lab, finding out which component does not act is your task.
    let is_lab = world.history().is_some_and(|history| history.is_lab);
    let awaits = course.awaits().map(|words| if is_lab { writes::REACTION } else { words });
    Some(Story { awaits: awaits.map(str::to_owned), is_final: course.is_final, ..story })
}

/// The story of a command that reads objects, calls an application, or calls etcd itself.
fn without_writes(world: &World, command: &CommandView) -> Option<Story> {
    let cluster = world.cluster();
    let steps = requests::complete(cluster, command, reads::steps(cluster, command));
    if steps.is_empty() {
        return super::of(world, command);
    }
    let (store, rules) = (store(cluster)?, Rules::of(cluster));
    let now = update(&mut Registry::new(world.described_images().clone()), stored_objects(store, 0), store, &rules);
    let news = steps.iter().map(|_| KubernetesNews::default()).collect();
    let objects = objects::still(&stock_of(world, store), &rules);
    finish(cluster, command, steps, now, news).map(|story| Story { objects, ..story })
}

/// `store` has the objects as they were before the first write.
fn of_writes(
    world: &World,
    command: &CommandView,
    record: &ClusterWrites,
    store: &Store,
    course: &Course,
    Grouping { drafts, rest }: &Grouping,
    naming: Naming,
) -> Option<Story> {
    let (cluster, writes) = (world.cluster(), &course.writes);
    let mut registry = Registry::new(world.described_images().clone());
    let mut stored = stored_objects(store, 0);
    // The trace does not have the rules. Those of a working kube-proxy have followed the endpoints.
    let rules = Some(Rules::of(cluster)).filter(|rules| rules.are_frozen(cluster)).unwrap_or_default();
    let before = update(&mut registry, stored.clone(), store, &rules);
    let mut stock = stock_of(world, store);
    let objects = objects::still(&stock, &rules);

    // Gives a step the objects as some writes have left them, and returns the changes for the diagram.
    let mut apply = |step: &mut Step, registry: &mut Registry, indexes: &mut dyn Iterator<Item = usize>| {
        for write in indexes.map(|index| writes[index].recorded) {
            put(&mut stored, write);
            // What the story creates is newer than all that the copy of the store has.
            stock.put(&write.key, write.after.as_ref(), store.revision() + write.revision);
        }
        step.objects = objects::still(&stock, &rules);
        update(registry, stored.clone(), store, &rules)
    };

    let (mut steps, mut news, mut deleted) = (Vec::new(), Vec::new(), Vec::new());
    for draft in drafts {
        let by_learner = draft.actor.0 == LEARNER_NAME;
        let own = || draft.writes.iter().filter(|(_, told)| *told).filter_map(|(write, _)| writes.get(*write));
        let mut step =
            Step { write: own().next().map(EtcdWrite::summary), subjects: subjects(draft), ..Step::default() };
        if by_learner {
            let agent = if draft.actor.1.is_empty() { program(&command.text) } else { &draft.actor.1 };
            step.caption = format!("{agent} asks the API server to {}", words::request_phrase(&draft.changes));
            step.add_component(LEARNER_NAME);
        } else {
            let actor = words::subject(&draft.actor.0, &draft.actor.1, &draft.nodes);
            step.event = own().next().and_then(|write| heard_by(cluster, record, write));
            step.caption = sentence(&format!("{actor} {}", words::predicate(&draft.changes, draft.nodes.len() > 1)));
        }
        for write in own() {
            step.add_component(cluster.name_of(write.origin.sender));
            step.until = step.until.max(write.origin.answered_at);
            for record in write.origin.path.iter().filter_map(|record| cluster.sim.trace().get(*record)) {
                let is_asking = is_learner(cluster, record.node);
                // The learner's request is one step, and storing its result is the next one.
                if !by_learner || is_asking {
                    step.add_message(cluster, record);
                }
            }
        }
        if by_learner && steps.is_empty() {
            step.until = own().map(|write| write.origin.asked_at).min().unwrap_or(0);
            let server = own().next().and_then(|write| write.origin.server);
            server.into_iter().for_each(|server| step.add_component(cluster.name_of(server)));
            steps.push(step);
            news.push(KubernetesNews::default());
            step = Step { subjects: subjects(draft), ..storage_step(cluster, command, own()) };
        }
        step.change = change(&own().collect::<Vec<_>>());
        let changes = apply(&mut step, &mut registry, &mut draft.writes.iter().map(|(write, _)| *write));
        if by_learner {
            let is_named = |pod: &&PodView| step.subjects.iter().any(|subject| Part::of(subject) == pod.part());
            deleted.extend(registry.ending.iter().filter(is_named).cloned());
            deleted.truncate(SHOWN_MAX);
        }
        steps.push(step);
        news.push(KubernetesNews { deleted: deleted.clone(), ..changes });
    }
    let shown = writes.iter().enumerate().filter(|(index, _)| rest.binary_search(index).is_err());
    if let Some(step) = rules::step(cluster, &shown.map(|(_, write)| write).collect::<Vec<_>>(), naming) {
        steps.push(step);
        news.push(KubernetesNews { deleted: deleted.clone(), ..KubernetesNews::default() });
    }

    let mut summary = None;
    if let Some(last) = writes.last().filter(|_| !rest.is_empty() || course.needs_summary()) {
        let (caption, words) = summary::of(course, naming, !rest.is_empty());
        // The step is about etcd, whose inside has all the writes.
        let mut step = Step { caption, write: Some(last.summary()), until: last.origin.answered_at, ..Step::default() };
        step.add_component(cluster.name_of(last.origin.member));
        let changes = apply(&mut step, &mut registry, &mut rest.iter().copied());
        steps.push(step);
        news.push(KubernetesNews { deleted, ..changes });
        summary = Some(words);
    }
    finish(cluster, command, steps, before, news).map(|story| Story { objects, summary, ..story })
}

/// What the writes of a step have done to the first of their keys.
fn change(writes: &[&EtcdWrite]) -> Option<StepChange> {
    let first = writes.first()?.recorded;
    let last = writes.iter().rfind(|write| write.recorded.key == first.key)?.recorded;
    Some(StepChange {
        first_revision: first.revision,
        last_revision: last.revision,
        difference: difference(&first.key, first.before.as_deref(), last.after.as_deref()),
        has_others: writes.iter().any(|write| write.recorded.key != first.key),
    })
}

/// The event that has made the author of a write act.
fn heard_by(cluster: &Cluster, record: &ClusterWrites, write: &EtcdWrite) -> Option<StepEvent> {
    let Trigger::Write { revision, event } = write.origin.trigger else { return None };
    Some(event_of(record.at(revision)?, cluster.name_of(write.origin.sender).into(), event))
}

/// The event for a write. A watch with a selector can see it as another `kind` of change than etcd does.
fn event_of(write: &Write, watcher: Part, kind: Option<EventKind>) -> StepEvent {
    let difference = &write.description().difference;
    StepEvent {
        watcher,
        verb: match kind {
            Some(EventKind::Added) => WriteVerb::Create,
            Some(EventKind::Deleted) => WriteVerb::Delete,
            _ => difference.verb,
        },
        kind: difference.object.as_ref().map_or("Object", |object| &object.subject.kind).to_owned(),
        revision: write.revision,
        headline: difference.headline.clone(),
    }
}

/// The objects in a store, for the pictures of a story.
fn stock_of(world: &World, store: &Store) -> Stock {
    let mut stock = Stock::at(store, 0);
    stock.described_images.clone_from(world.described_images());
    stock
}

/// The changes that lead to some stored objects, with the events in a store.
fn update(registry: &mut Registry, stored: StoredObjects, events: &Store, rules: &Rules) -> KubernetesNews {
    let before = rules.services(registry, &[]);
    let news = registry.update(stored, events, 0).unwrap_or_default();
    let services = rules.services(registry, &[]);
    let is_news = |service: &ServiceView| !before.contains(service);
    KubernetesNews { services: services.into_iter().filter(is_news).collect(), ..news }
}

/// The first objects that the caption of a step is about.
fn subjects(draft: &StepDraft) -> Vec<Subject> {
    let mut subjects = Vec::new();
    for ObjectChange { action, kind, namespace, name, .. } in &draft.changes {
        // The change of an EndpointSlice has the name of its Service.
        let kind = if matches!(action, Action::Leads | Action::Drops) { "Service" } else { kind };
        let subject = Subject { kind: kind.into(), namespace: namespace.clone(), name: name.clone() };
        if subjects.len() < SUBJECTS_MAX && !subjects.contains(&subject) {
            subjects.push(subject);
        }
    }
    subjects
}

/// The step in which etcd stores the result of the learner's request.
fn storage_step<'a>(cluster: &Cluster, command: &CommandView, writes: impl Iterator<Item = &'a EtcdWrite<'a>>) -> Step {
    let mut step = Step::default();
    let members = cluster.members().len();
    let (mut first, mut last) = (u64::MAX, 0);
    for write in writes {
        step.write.get_or_insert_with(|| write.summary());
        let request = write.origin.path.first().map_or(u64::MAX, |request| request.0);
        (first, last) = (first.min(request), last.max(write.origin.answered_at));
        step.add_component(cluster.name_of(write.origin.member));
    }
    // The messages between members until the write is acknowledged.
    let of_command = |record: &&sim::Record<_, _>| record.cause.root == command.id && record.at.as_micros() <= last;
    for record in cluster.sim.trace().since(sim::EventId(first.saturating_sub(1))).filter(of_command) {
        step.add_message(cluster, record);
    }
    step.until = last;
    step.caption = match members {
        0 | 1 => "etcd stores it, and the API server answers".into(),
        all => format!("etcd stores it on {} of {} members, a majority", number(all / 2 + 1), number(all)),
    };
    step
}

/// Applies a write to the stored objects.
fn put((folders, _): &mut StoredObjects, write: &Write) {
    let Some(at) = FOLDERS.iter().position(|folder| write.key.as_slice().starts_with(folder.as_bytes())) else {
        return;
    };
    let entries = &mut folders[at];
    let place = entries.binary_search_by(|kv| kv.key.cmp(&write.key));
    match (place, &write.after) {
        (Ok(at), Some(value)) => {
            entries[at].value = value.clone();
            // Any other revision marks the object as changed.
            entries[at].mod_revision += 1;
        }
        (Err(at), Some(value)) => {
            let (key, value) = (write.key.clone(), value.clone());
            entries.insert(at, KeyValue { key, value, mod_revision: 1, ..KeyValue::default() });
        }
        (Ok(at), None) => {
            entries.remove(at);
        }
        (Err(_), None) => {}
    }
}
