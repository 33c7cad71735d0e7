//! The story of a command that reaches the API server. Every write to etcd that it causes belongs to a step, and a
//! step's caption describes what its writes changed.

mod reads;
mod requests;
mod words;
mod writes;

use super::deletions::SHOWN_MAX;
use super::graph::{self, Stock};
use super::registry::{FOLDERS, Registry, StoredObjects, store, stored_objects};
use super::routing::Rules;
use crate::{
    cluster::{Cluster, LEARNER_NAME},
    story::{Step, finish, is_learner, number, program, sentence},
};
use etcd::{
    Bytes,
    rpc::KeyValue,
    store::{KeyRange, RangeOptions, Store},
};
use kube_api::{Object, built_in};
use protocol::{CommandView, KubernetesNews, Part, PodView, STEPS_MAX, ServiceView, Story, Subject};
use sim::Kind;
use sorted::SortedMap;
use words::{Action, ObjectChange};
use writes::EtcdWrite;

/// The most objects that a step names.
const SUBJECTS_MAX: usize = 12;

/// Writes that form one step.
struct StepDraft {
    /// The component without its node, and its account.
    actor: (String, String),
    action: Action,
    changes: Vec<ObjectChange>,
    nodes: Vec<String>,
    /// Its writes, and whether the caption mentions them. The others only change the diagram.
    writes: Vec<(usize, bool)>,
    /// Whether it contains everything that is left once the maximum number of chapters is reached.
    is_rest: bool,
}

/// The story of a command; `None` if it reached no component, or the trace no longer contains it.
pub(super) fn of(cluster: &Cluster, command: &CommandView) -> Option<Story> {
    let (revision, writes) = writes::of(cluster, command);
    if writes.is_empty() {
        let steps = requests::complete(cluster, command, reads::steps(cluster, command));
        if steps.is_empty() {
            return crate::story::of(cluster, command);
        }
        let (store, rules) = (store(cluster)?, Rules::of(cluster));
        let now = update(&mut Registry::default(), stored_objects(store, 0), (store, 0), &rules);
        let news = steps.iter().map(|_| KubernetesNews::default()).collect();
        let objects = graph::still(&Stock::at(store, 0), &rules);
        return finish(cluster, command, steps, now, news).map(|story| Story { objects, ..story });
    }
    let store = store(cluster)?;
    let drafts = group_writes(cluster, store, revision, &writes);
    let mut registry = Registry::default();
    let mut stored = stored_objects(store, revision);
    // The trace does not have the rules. Those of a working kube-proxy have followed the endpoints.
    let rules = Some(Rules::of(cluster)).filter(|rules| rules.are_frozen(cluster)).unwrap_or_default();
    let before = update(&mut registry, stored.clone(), (store, revision), &rules);
    let mut stock = Stock::at(store, revision);
    let objects = graph::still(&stock, &rules);

    let (mut steps, mut news, mut deleted) = (Vec::new(), Vec::new(), Vec::new());
    let resources = built_in();
    for draft in &drafts {
        let by_learner = draft.actor.0 == LEARNER_NAME;
        let own = || draft.writes.iter().filter(|(_, told)| *told).filter_map(|(write, _)| writes.get(*write));
        let mut step =
            Step { write: own().next().map(EtcdWrite::summary), subjects: subjects(draft), ..Step::default() };
        if by_learner {
            let agent = if draft.actor.1.is_empty() { program(&command.text) } else { &draft.actor.1 };
            step.caption = format!("{agent} asks the API server to {}", words::request_phrase(&draft.changes));
            step.add_component(LEARNER_NAME);
        } else if draft.is_rest {
            step.caption = "These steps repeat until the current state matches the desired state".into();
        } else {
            let actor = words::subject(&resources, &draft.actor.0, &draft.actor.1, &draft.nodes);
            step.caption = sentence(&format!("{actor} {}", words::predicate(&draft.changes, draft.nodes.len() > 1)));
        }
        for write in own() {
            step.add_component(cluster.name_of(write.by));
            step.until = step.until.max(write.until);
            for record in write.path.iter().filter_map(|record| cluster.sim.trace().get(*record)) {
                let is_asking = is_learner(cluster, record.node);
                // The learner's request is one step, and storing its result is the next one.
                if !by_learner || is_asking {
                    step.add_message(cluster, record);
                }
            }
        }
        if by_learner && steps.is_empty() {
            let written = own().filter_map(|write| cluster.sim.trace().get(write.written));
            step.until = written.map(|record| record.at.as_micros()).min().unwrap_or(0);
            step.add_component(&server_of(cluster, own().next()));
            steps.push(step);
            news.push(KubernetesNews::default());
            step = Step { subjects: subjects(draft), ..storage_step(cluster, command, own()) };
        }
        for write in draft.writes.iter().filter_map(|(write, _)| writes.get(*write)) {
            put(&mut stored, write);
            stock.put(&write.key, write.value.as_ref(), write.revision);
        }
        step.objects = graph::still(&stock, &rules);
        let changes = update(&mut registry, stored.clone(), (store, revision), &rules);
        if by_learner {
            let is_named = |pod: &&PodView| step.subjects.iter().any(|subject| Part::of(subject) == pod.part());
            deleted.extend(registry.ending.iter().filter(is_named).cloned());
            deleted.truncate(SHOWN_MAX);
        }
        steps.push(step);
        news.push(KubernetesNews { deleted: deleted.clone(), ..changes });
    }
    finish(cluster, command, steps, before, news).map(|story| Story { objects, ..story })
}

/// The changes that lead to some stored objects, with the events of a store at a revision.
fn update(registry: &mut Registry, stored: StoredObjects, events: (&Store, i64), rules: &Rules) -> KubernetesNews {
    let before = rules.services(registry, &[]);
    let news = registry.update(stored, events.0, events.1).unwrap_or_default();
    let services = rules.services(registry, &[]);
    let is_news = |service: &ServiceView| !before.contains(service);
    KubernetesNews { services: services.into_iter().filter(is_news).collect(), ..news }
}

/// The first objects that the caption of a step is about.
fn subjects(draft: &StepDraft) -> Vec<Subject> {
    let mut subjects = Vec::new();
    for ObjectChange { action, kind, namespace, name, .. } in &draft.changes {
        // The change of an EndpointSlice has the name of its Service.
        let kind = if *action == Action::Leads { "Service" } else { kind };
        let subject = Subject { kind: kind.into(), namespace: namespace.clone(), name: name.clone() };
        if subjects.len() < SUBJECTS_MAX && !subjects.contains(&subject) {
            subjects.push(subject);
        }
    }
    subjects
}

/// The API server that handled a write.
fn server_of(cluster: &Cluster, write: Option<&EtcdWrite>) -> String {
    let record = write.and_then(|write| cluster.sim.trace().get(write.written));
    record.map_or_else(String::new, |record| cluster.name_of(record.node).to_owned())
}

/// The step in which etcd stores the result of the learner's request.
fn storage_step<'a>(cluster: &Cluster, command: &CommandView, writes: impl Iterator<Item = &'a EtcdWrite>) -> Step {
    let mut step = Step::default();
    let members = cluster.members().len();
    let (mut first, mut last) = (u64::MAX, 0);
    for write in writes {
        let Some(record) = cluster.sim.trace().get(write.written) else { continue };
        step.write.get_or_insert_with(|| write.summary());
        (first, last) = (first.min(record.id.0), last.max(write.until));
        if let Kind::Sent { to, .. } = record.kind {
            step.add_component(cluster.name_of(to));
        }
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
fn put((folders, _): &mut StoredObjects, write: &EtcdWrite) {
    let Some(at) = FOLDERS.iter().position(|folder| write.key.as_slice().starts_with(folder.as_bytes())) else {
        return;
    };
    let entries = &mut folders[at];
    let place = entries.binary_search_by(|kv| kv.key.cmp(&write.key));
    match (place, &write.value) {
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

/// Groups the writes by component and action. A write belongs to a later step than the write that triggered it, and
/// never to an earlier one than the previous write to the same object.
fn group_writes(cluster: &Cluster, store: &Store, revision: i64, writes: &[EtcdWrite]) -> Vec<StepDraft> {
    let mut drafts: Vec<StepDraft> = Vec::new();
    let mut places: Vec<Option<usize>> = Vec::new();
    let mut objects: SortedMap<Bytes, (Option<Object>, Option<usize>)> = SortedMap::default();
    for (index, write) in writes.iter().enumerate() {
        let (old, touched) =
            objects.remove(&write.key).unwrap_or_else(|| (object_at(store, &write.key, revision), None));
        let cause = write.after.and_then(|after| places[after]);
        let change = words::compare(old.as_ref(), write.object.as_ref());
        let is_told = change.is_some();
        let place = change.map_or_else(
            || cause.max(touched),
            |change| Some(place(cluster, &mut drafts, write, change, cause, touched)),
        );
        // Writes that the captions do not mention still change the diagram.
        if let Some(draft) = drafts.get_mut(place.unwrap_or(0)) {
            draft.writes.push((index, is_told));
        }
        places.push(place);
        objects.insert(write.key.clone(), (write.object.clone(), place));
    }
    drafts
}

fn object_at(store: &Store, key: &Bytes, revision: i64) -> Option<Object> {
    let found = store.range(&KeyRange::single(key), RangeOptions { revision, ..RangeOptions::default() }).ok()?;
    super::objects::object(&found.kvs.first()?.value)
}

/// The step of a write, which may be a new one. When the maximum is reached, the last step takes the rest.
fn place(
    cluster: &Cluster,
    drafts: &mut Vec<StepDraft>,
    write: &EtcdWrite,
    change: ObjectChange,
    cause: Option<usize>,
    touched: Option<usize>,
) -> usize {
    let name = cluster.name_of(write.by);
    let (program, node) = name.split_once(' ').unwrap_or((name, ""));
    let actor = (program.to_owned(), if program == "kubelet" { String::new() } else { write.account.clone() });
    let fits = |draft: &StepDraft| draft.actor == actor && draft.action == change.action;
    // A component that continues the same work with another object stays in the same step.
    let after = |cause: usize| if drafts.get(cause).is_some_and(fits) { cause } else { cause + 1 };
    let earliest = cause.map_or(0, after).max(touched.unwrap_or(0));
    let found = (earliest..drafts.len()).find(|at| fits(&drafts[*at]));
    // The learner's first request takes two steps.
    let at = found.unwrap_or_else(|| {
        if drafts.len() < STEPS_MAX - 1 {
            let (changes, nodes, writes) = (Vec::new(), Vec::new(), Vec::new());
            drafts.push(StepDraft { actor, action: change.action, changes, nodes, writes, is_rest: false });
        } else if let Some(last) = drafts.last_mut() {
            last.is_rest = true;
        }
        drafts.len() - 1
    });
    let draft = &mut drafts[at];
    if found.is_some() || draft.changes.is_empty() {
        draft.changes.push(change);
        if program == "kubelet" && !draft.nodes.iter().any(|other| other == node) {
            draft.nodes.push(node.to_owned());
            draft.nodes.sort_unstable();
        }
    }
    at
}
