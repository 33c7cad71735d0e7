//! Makes a table of recorded writes: the chain that tells what has happened, and the others.

use super::{ClusterWrites, Write, difference};
use crate::World;
use crate::cluster::Cluster;
use etcd::rpc::{Event, EventType};
use kube_runtime::decisions::{Familiarity, WORKLOADS};
use protocol::decisions::ObjectName;
use protocol::record::{Effect, LineRecord};
use protocol::store::{Span, WriteVerb};
use protocol::writes::{Author, Headline, Reaction, Since, WriteCause, WriteRow, WriteTable};
use protocol::{Part, Subject};
use sorted::{SortedMap, SortedSet};

/// The most rows of a chain, and the most other rows.
const CHAIN_MAX: usize = 24;
const OTHERS_MAX: usize = 100;
/// The most writes that are examined for a chain.
const EXAMINED_MAX: usize = 800;

/// The last time up to `now` that you have changed something. A command that only looks around does not count.
pub(crate) fn last_change(world: &World, now: u64) -> Option<(u64, Since)> {
    let history = world.history.as_ref()?;
    let commands = world.commands();
    let has_changed = |line: &LineRecord| line.effects.iter().any(|effect| *effect != Effect::Shell);
    let lines: Vec<LineRecord> = world.machine.line_records(&[]).into_iter().filter(has_changed).collect();
    let writers: SortedSet<u64> = world.write_log.all().filter(|it| it.is_yours()).map(Write::command).collect();

    let command = commands.into_iter().rfind(|command| {
        let is_its = |line: &LineRecord| (line.terminal, line.started_at) == (command.terminal, command.started_at);
        (history.prepared_at..now).contains(&command.started_at)
            && (writers.contains(&command.id) || lines.iter().any(is_its))
    });
    let fault = history.marks.iter().rfind(|mark| mark.at < now && mark.event.is_input());

    let command = command.map(|command| (command.started_at, Since::Command(command.text.trim().to_owned())));
    command.into_iter().chain(fault.map(|mark| (mark.at, Since::Fault(mark.event.clone())))).max_by_key(|(at, _)| *at)
}

/// The writes that a member has at a time.
pub(crate) struct Sheet<'a> {
    pub cluster: &'a Cluster,
    pub writes: Option<&'a ClusterWrites>,
    /// The revision up to which the member has compacted its store.
    pub compacted: i64,
    /// The last revision, and the world time.
    pub revision: i64,
    pub now: u64,
    /// Whether a row also has the reactions that have come after that.
    pub has_hindsight: bool,
    pub prepared_at: u64,
}

/// What writes have in common that only differ in the pod that they are about.
#[derive(PartialEq)]
struct Likeness<'a> {
    author: Option<&'a str>,
    /// The kind, and the name of the object or of a pod's workload.
    family: (&'a str, &'a str),
    change: String,
}

impl<'a> Likeness<'a> {
    fn of(write: &'a Write) -> Self {
        let difference = &write.description().difference;
        let family = match &difference.object {
            Some(object) => {
                let owner = object.owner.as_ref().filter(|owner| object.subject.kind == "Pod" && owner.kind != "Node");
                (object.subject.kind.as_str(), owner.unwrap_or(&object.subject).name.as_str())
            }
            None => ("", difference.key.as_str()),
        };
        let change = match &difference.headline {
            Headline::Bound(_) => "bound".to_owned(),
            Headline::Field(line) if line.name == "replicas" => line.name.clone(),
            // The field of an endpoint is named after its address.
            Headline::Field(line) if family.0 == "EndpointSlice" => (line.after.as_deref() == Some("true")).to_string(),
            Headline::Field(line) => format!("{} {:?}", line.name, line.after),
            other => format!("{other:?}"),
        };
        Self { author: write.origin.as_ref().map(|origin| &*origin.name), family, change }
    }
}

impl<'a> Sheet<'a> {
    /// Oldest first.
    pub fn all(&self) -> impl DoubleEndedIterator<Item = &'a Write> {
        let all = self.writes.into_iter().flat_map(ClusterWrites::iter);
        all.filter(|write| write.revision <= self.revision && write.at <= self.now)
    }

    /// The world time of the last write.
    pub fn last_time(&self) -> u64 {
        self.all().next_back().map_or(self.now, |write| write.at)
    }

    /// The table of Kubernetes' writes since a world time.
    pub fn since(&self, began_at: u64, since: Since) -> WriteTable {
        let is_restored = |writes: &&ClusterWrites| {
            writes.first_revision > 1 && (began_at.max(self.prepared_at + 1)..=self.now).contains(&writes.began_at)
        };
        let restored = self.writes.filter(is_restored);
        let (began_at, since) =
            restored.map_or((began_at, since), |it| (it.began_at, Since::Restore(it.first_revision)));

        let writes: Vec<&Write> = self.all().filter(|write| write.at >= began_at).collect();
        let count = writes.first().zip(writes.last()).map_or(0, |(first, last)| last.number - first.number + 1);
        let is_cut =
            restored.is_none() && self.writes.is_some_and(|writes| writes.lacks_until >= Some(began_at.max(1)));
        WriteTable { began_at, is_cut, ..self.table(since, &writes, count) }
    }

    /// The table of a store without Kubernetes, in which each write counts.
    pub fn latest(&self) -> WriteTable {
        let mut writes: Vec<&Write> = self.all().rev().filter(|write| !write.is_heartbeat()).take(CHAIN_MAX).collect();
        writes.reverse();

        let chain = writes.iter().map(|write| self.row(write, Vec::new())).collect();
        let began_at = writes.last().map_or(0, |write| write.at);
        WriteTable { since: Since::Start, began_at, chain, others: Vec::new(), other_count: 0, is_cut: false }
    }

    /// The creation of the most familiar workload, with all that has followed from it.
    pub fn example(&self) -> Option<(Subject, WriteTable)> {
        let familiarity = |write: &Write| {
            let (folder, path) = str::from_utf8(&write.key).ok()?.strip_prefix("/registry/")?.split_once('/')?;
            let (namespace, name) = path.split_once('/')?;
            let is_workload = WORKLOADS.iter().any(|(plural, _)| *plural == folder);
            let is_root = write.before.is_none() && write.origin.is_some() && write.cause().is_none();
            Familiarity::of(&ObjectName::new(namespace, name)).filter(|_| is_workload && is_root)
        };
        let rank = self.all().filter_map(familiarity).max()?;
        let first = self.all().find(|write| familiarity(write) == Some(rank))?;
        let subject = first.description().difference.object.as_ref()?.subject.clone();

        let mut writes = vec![first];
        for write in self.all().filter(|write| write.revision > first.revision) {
            if write.cause().is_some_and(|cause| writes.binary_search_by_key(&cause, |it| it.revision).is_ok()) {
                writes.push(write);
            }
        }
        let table = self.table(Since::Creation(subject.clone()), &writes, writes.len() as u64);
        Some((subject, WriteTable { began_at: first.at, ..table }))
    }

    /// A row for each of the latest events of a watch. `count` is the number of all.
    pub fn watched<'e>(&self, span: Span, events: impl Iterator<Item = &'e Event>, count: u64) -> WriteTable {
        let row = |event: &Event| match self.writes.and_then(|it| it.find(&event.kv.key, event.kv.mod_revision)) {
            Some(write) => self.lone_row(write),
            None => self.unrecorded_row(event),
        };
        let others = events.map(row).collect();
        WriteTable {
            since: Since::Watch(span),
            began_at: self.now,
            chain: Vec::new(),
            others,
            other_count: count,
            is_cut: false,
        }
    }

    /// `count` includes the heartbeats that the record has dropped.
    fn table(&self, since: Since, writes: &[&'a Write], count: u64) -> WriteTable {
        let chain = chain(writes);
        let row = |write: &Write| WriteRow {
            similar: chain.get(&write.number).copied().unwrap_or(0),
            ..self.row(write, self.next(write, &chain))
        };
        let (first, others): (Vec<&Write>, Vec<&Write>) = writes.iter().partition(|it| chain.contains_key(&it.number));

        WriteTable {
            since,
            began_at: 0,
            other_count: count - first.len() as u64,
            chain: first.into_iter().map(row).collect(),
            others: others.into_iter().take(OTHERS_MAX).map(row).collect(),
            is_cut: false,
        }
    }

    /// The row of a write outside of a chain.
    pub fn lone_row(&self, write: &Write) -> WriteRow {
        self.row(write, self.next(write, &SortedMap::new()))
    }

    fn row(&self, write: &Write, next: Vec<Reaction>) -> WriteRow {
        let author = write.author(self.cluster, self.prepared_at);
        WriteRow {
            revision: write.revision,
            at: write.at,
            difference: write.description().difference.clone(),
            is_direct: write.origin.as_ref().is_none_or(|origin| origin.server.is_none()),
            cause: if author == Author::Setup { WriteCause::Command } else { write.write_cause() },
            author,
            next,
            similar: 0,
            is_compacted: write.revision <= self.compacted,
        }
    }

    /// A watch can begin at a revision that the record no longer has.
    fn unrecorded_row(&self, event: &Event) -> WriteRow {
        let after = (event.r#type == EventType::Put).then_some(&*event.kv.value);
        let mut difference = difference(&event.kv.key, event.prev_kv.as_ref().map(|it| &*it.value), after);
        if difference.verb == WriteVerb::Create && event.kv.version > 1 {
            (difference.verb, difference.headline) = (WriteVerb::Change, Headline::Rewritten);
            (difference.lines, difference.omitted) = (Vec::new(), 0);
        }

        WriteRow {
            revision: event.kv.mod_revision,
            at: self.now,
            difference,
            author: Author::Unknown,
            is_direct: false,
            cause: WriteCause::Unknown,
            next: Vec::new(),
            similar: 0,
            is_compacted: event.kv.mod_revision <= self.compacted,
        }
    }

    /// Who has acted because of a write. Those who have only updated a status count if nobody has done more.
    fn next(&self, write: &Write, chain: &SortedMap<u64, u32>) -> Vec<Reaction> {
        if write.is_routine() {
            return Vec::new();
        }
        let (last_revision, end) = if self.has_hindsight { (i64::MAX, u64::MAX) } else { (self.revision, self.now) };
        let later = self.writes.into_iter().flat_map(|writes| writes.since(write.revision + 1)).take(EXAMINED_MAX);
        let later = later.take_while(|later| later.revision <= last_revision && later.at <= end);
        let reactions = later.filter(|later| later.cause() == Some(write.revision) && !later.is_routine());
        let (main, minor): (Vec<&Write>, Vec<&Write>) =
            reactions.partition(|later| later.description().is_telling || chain.contains_key(&later.number));

        let author = |write: &Write| write.author(self.cluster, self.prepared_at);
        let reaction = |later: &Write| Reaction { author: author(later), at: later.at, revision: later.revision };
        let mut next: Vec<Reaction> = main.into_iter().map(reaction).collect();
        if write.description().is_telling {
            for update in write.rule_updates.iter().filter(|update| update.at <= end) {
                let author = Author::Process(Part::from(self.cluster.name_of(update.proxy)));
                next.push(Reaction { author, at: update.at, revision: write.revision });
            }
        }
        if next.is_empty() {
            let own = author(write);
            next.extend(minor.into_iter().map(reaction).filter(|other| other.author != own));
        }

        let mut distinct: Vec<Reaction> = Vec::new();
        for reaction in next {
            if distinct.iter().all(|earlier| earlier.author != reaction.author) {
                distinct.push(reaction);
            }
        }
        distinct
    }
}

/// The numbers of the writes that tell what has happened, each with how many similar ones it stands for.
fn chain(writes: &[&Write]) -> SortedMap<u64, u32> {
    let examined: Vec<&Write> = writes.iter().copied().filter(|it| !it.is_routine()).take(EXAMINED_MAX).collect();
    let cause_of = |write: &Write| {
        let revision = write.cause()?;
        let first = examined.partition_point(|other| other.revision < revision);
        examined.get(first).copied().filter(|other| other.revision == revision)
    };

    let mut groups: Vec<(Likeness, Vec<&Write>)> = Vec::new();
    for (index, write) in examined.iter().enumerate() {
        // The API server writes a Service's address along with it.
        let is_request = write.is_yours() && (index == 0 || examined[index - 1].revision != write.revision);
        if write.description().is_telling || is_request {
            let likeness = Likeness::of(write);
            match groups.iter_mut().find(|(other, _)| *other == likeness) {
                Some((_, group)) => group.push(write),
                None => groups.push((likeness, vec![write])),
            }
        }
    }

    // Of similar writes, the one that continues the chain stands for all, so that you follow one pod.
    let mut chain = SortedMap::new();
    let mut keys = Vec::new();
    for (_, group) in groups.iter().take(CHAIN_MAX) {
        let has_key = |write: &&&Write| keys.contains(&&write.key);
        let has_cause = |write: &&&Write| cause_of(write).is_some_and(|cause| chain.contains_key(&cause.number));
        let write = group.iter().find(has_cause).or_else(|| group.iter().find(has_key)).unwrap_or(&group[0]);
        keys.push(&write.key);
        chain.insert(write.number, group.len() as u32 - 1);

        // A status tells nothing by itself, but it is a link if it has led to a write that does.
        if let Some(cause) = cause_of(write).filter(|cause| !cause.description().is_telling) {
            chain.entry(cause.number).or_insert(0);
        }
    }
    chain
}
