//! Makes a table of recorded writes: the chain that tells what has happened, and the others.

use super::chain::{Chain, common};
use etcd::rpc::{Event, EventType};
use kube_runtime::decisions::{Familiarity, WORKLOADS};
use protocol::decisions::ObjectName;
use protocol::record::{Effect, LineRecord};
use protocol::store::{Span, WriteVerb};
use protocol::writes::{Author, Headline, Reaction, Since, WriteCause, WriteRow, WriteTable};
use protocol::{Part, Subject};
use sorted::SortedSet;
use world::World;
use world::cluster::Cluster;
use world::records::writes::{ClusterWrites, Write, difference};

/// The most rows for a store without Kubernetes.
const LATEST_MAX: usize = 24;
/// The most rows beside a chain.
const OTHERS_MAX: usize = 100;

/// The last time up to `now` that you have changed something. A command that only looks around does not count.
pub(crate) fn last_change(world: &World, now: u64) -> Option<(u64, Since)> {
    let history = world.history()?;
    let commands = world.commands();
    let has_changed = |line: &LineRecord| line.effects.iter().any(|effect| *effect != Effect::Shell);
    let lines: Vec<LineRecord> = world.machine().line_records(&[]).into_iter().filter(has_changed).collect();
    let writers: SortedSet<u64> = world.write_log().all().filter(|it| it.is_yours()).map(Write::command).collect();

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
        let mut writes: Vec<&Write> = self.all().rev().filter(|write| !write.is_heartbeat()).take(LATEST_MAX).collect();
        writes.reverse();

        let chain = writes.iter().map(|write| self.row(write, Vec::new())).collect();
        let began_at = writes.last().map_or(0, |write| write.at);
        WriteTable {
            since: Since::Start,
            began_at,
            chain,
            others: Vec::new(),
            other_count: 0,
            is_cut: false,
            is_partial: false,
        }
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
            is_partial: false,
        }
    }

    /// `count` includes the heartbeats that the record has dropped.
    fn table(&self, since: Since, writes: &[&'a Write], count: u64) -> WriteTable {
        let chain = Chain::of(writes, &|write| self.author(write));
        let row = |write: &Write| match chain.similar_to(write) {
            Some(similar @ [_, ..]) => self.shared_row(write, similar, &chain),
            _ => self.row(write, self.next(write, &chain)),
        };
        let (first, mut others): (Vec<&Write>, Vec<&Write>) = writes.iter().partition(|it| chain.contains(it));

        // The table of a link ends with the write that the link names.
        let linked = others.pop_if(|last| self.has_hindsight && last.revision == self.revision);
        others.truncate(OTHERS_MAX);
        others.extend(linked);

        WriteTable {
            since,
            began_at: 0,
            other_count: count - first.len() as u64,
            chain: first.into_iter().map(row).collect(),
            others: others.into_iter().map(row).collect(),
            is_cut: false,
            is_partial: chain.is_partial,
        }
    }

    /// The row of a write outside of a chain.
    pub fn lone_row(&self, write: &Write) -> WriteRow {
        self.row(write, self.next(write, &Chain::default()))
    }

    /// The row of a write that stands for similar ones. The reactions to that write come first, so that links follow it.
    fn shared_row(&self, write: &Write, similar: &[&Write], chain: &Chain) -> WriteRow {
        let all = || [write].into_iter().chain(similar.iter().copied());
        let each: Vec<Vec<Reaction>> = all().map(|write| self.next(write, chain)).collect();
        let mut next = without_repeats(each.iter().flatten().cloned());
        for reaction in &mut next {
            let has_role = |others: &&Vec<Reaction>| others.iter().any(|it| it.author.has_role_of(&reaction.author));
            reaction.write_count = each.iter().filter(has_role).count() as u32;
        }
        WriteRow { similar: similar.len() as u32, common: Some(common(write, similar)), ..self.row(write, next) }
    }

    fn author(&self, write: &Write) -> Author {
        write.author(self.cluster, self.prepared_at)
    }

    fn row(&self, write: &Write, next: Vec<Reaction>) -> WriteRow {
        let author = self.author(write);
        WriteRow {
            revision: write.revision,
            at: write.at,
            difference: write.description().difference.clone(),
            is_direct: write.origin.as_ref().is_none_or(|origin| origin.server.is_none()),
            cause: if author == Author::Setup { WriteCause::Command } else { write.write_cause() },
            author,
            next,
            similar: 0,
            common: None,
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
            common: None,
            is_compacted: event.kv.mod_revision <= self.compacted,
        }
    }

    /// Who has acted because of a write. Those who have only updated a status count if nobody has done more.
    fn next(&self, write: &Write, chain: &Chain) -> Vec<Reaction> {
        if write.is_routine() {
            return Vec::new();
        }
        let (last_revision, end) = if self.has_hindsight { (i64::MAX, u64::MAX) } else { (self.revision, self.now) };
        let reactions = self.writes.into_iter().flat_map(|writes| writes.reactions_to(write));
        let reactions = reactions.take_while(|later| later.revision <= last_revision && later.at <= end);
        let (main, minor): (Vec<&Write>, Vec<&Write>) =
            reactions.partition(|later| later.description().is_telling || chain.contains(later));

        let reaction = |later: &Write| Reaction {
            author: self.author(later),
            at: later.at,
            revision: later.revision,
            write_count: 1,
        };
        let mut next: Vec<Reaction> = main.into_iter().map(reaction).collect();
        if write.description().is_telling {
            for update in write.rule_updates.iter().filter(|update| update.at <= end) {
                let author = Author::Process(Part::from(self.cluster.name_of(update.proxy)));
                next.push(Reaction { author, at: update.at, revision: write.revision, write_count: 1 });
            }
        }
        if next.is_empty() {
            let own = self.author(write);
            next.extend(minor.into_iter().map(reaction).filter(|other| other.author != own));
        }
        without_repeats(next)
    }
}

/// The first reaction of each author.
fn without_repeats(reactions: impl IntoIterator<Item = Reaction>) -> Vec<Reaction> {
    let mut distinct: Vec<Reaction> = Vec::new();
    for reaction in reactions {
        if distinct.iter().all(|earlier| earlier.author != reaction.author) {
            distinct.push(reaction);
        }
    }
    distinct
}
