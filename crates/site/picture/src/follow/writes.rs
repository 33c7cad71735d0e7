//! Finds what each step has written in the stored revisions. A story only has their numbers.

use super::fields::{self, Line, Object};
use page::follow::is_among_members;
use protocol::store::{History, VersionView};
use protocol::{KeysQuery, KeysView, Part, Program, Story, StoryStep};

/// The most lines of a step.
const LINES_MAX: usize = 4;
/// A prefix without keys, which spares the world the table.
const NO_KEYS: &[u8] = b"\xff\xff\xff";

/// What a step has done to the store.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Written {
    /// The step is not about the store.
    Untold,
    /// It ends a request that has changed no key.
    Nothing,
    /// The first and the last revision that can be its own, which are still to be read.
    Awaited((i64, i64)),
    /// The revision is compacted, or its member is down.
    Unreadable(i64),
    Change(Change),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verb {
    Created,
    Changed,
    Deleted,
}

/// What a step has done to the first of its keys.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Change {
    pub key: Vec<u8>,
    pub verb: Verb,
    /// The first and the last.
    pub revisions: (i64, i64),
    pub lines: Vec<Line>,
    /// The number of further lines.
    pub(super) omitted: usize,
    /// How many keys the step has written, at least.
    pub(super) keys: u64,
    /// As the step has left it, or as it was before its deletion.
    pub(super) object: Object,
}

/// Asks the store two questions for each write: which key its revision has changed, and which versions that key has.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lookup {
    steps: Vec<Written>,
    /// The answer to the first question, with the number of keys in that revision.
    key: Option<(Vec<u8>, u64)>,
}

impl Lookup {
    pub fn new(story: &Story) -> Self {
        Self { steps: if is_among_members(story) { of_members(story) } else { of_objects(story) }, key: None }
    }

    pub fn written(&self, step: usize) -> &Written {
        self.steps.get(step).unwrap_or(&Written::Untold)
    }

    fn awaited(&self) -> Option<(usize, (i64, i64))> {
        let awaited = |(index, step): (usize, &Written)| match step {
            Written::Awaited(revisions) => Some((index, *revisions)),
            _ => None,
        };
        self.steps.iter().enumerate().find_map(awaited)
    }

    /// The next question; `None` once everything is known.
    pub fn query(&self, story: &Story) -> Option<KeysQuery> {
        let (index, (revision, _)) = self.awaited()?;
        Some(KeysQuery {
            member: member_at(story, index).unwrap_or_default().to_owned(),
            prefix: NO_KEYS.to_vec(),
            key: self.key.clone().map(|(key, _)| key),
            more_versions: u32::MAX,
            revision: Some(revision),
            ..KeysQuery::default()
        })
    }

    /// Takes a report, unless it answers an earlier question.
    pub fn take(&mut self, story: &Story, view: &KeysView) {
        let Some((index, revisions @ (first, _))) = self.awaited() else { return };
        if view.key_count > 0 || member_at(story, index).is_some_and(|member| member != view.member) {
            return;
        }

        let mut found = None;
        if view.running && view.compacted < first && first <= view.revision {
            if view.earlier.unwrap_or(view.revision) != first {
                return;
            }
            if let Some((key, keys)) = &self.key {
                let Some(history) = view.history.as_ref().filter(|history| history.key == *key) else { return };
                found = change(&story.steps[index], history, revisions, *keys);
            } else if let Some(changes) = view.changes.as_ref().filter(|changes| changes.revision == first)
                && let Some(version) = changes.written.first().or(changes.deleted.first())
            {
                self.key = Some((version.key.clone(), changes.count));
                return;
            }
        }
        self.key = None;
        self.steps[index] = found.map_or(Written::Unreadable(first), Written::Change);
    }
}

/// The member that the story has last named at a step; of several, the most advanced one.
fn member_at(story: &Story, index: usize) -> Option<&str> {
    story.steps[..=index].iter().rev().find_map(|step| {
        let named = step.members.iter().filter(|member| step.about.contains(&member.part()));
        named.max_by_key(|member| member.revision).map(|member| member.name.as_str())
    })
}

/// The revision that this member's cluster has reached at a step.
fn revision_at(story: &Story, index: usize) -> Option<i64> {
    let (members, name) = (&story.steps[index].members, member_at(story, index)?);
    let cluster = members.iter().find(|member| member.name == name)?.cluster_id;
    members.iter().filter(|member| member.cluster_id == cluster).map(|member| member.revision).max()
}

fn of_objects(story: &Story) -> Vec<Written> {
    let mut all = Vec::new();
    for (index, step) in story.steps.iter().enumerate() {
        let next = story.steps.get(index + 1);
        all.push(match &step.write {
            // Your request is one step, and storing it is the next.
            Some(_) if next.is_some_and(|next| next.write == step.write) => Written::Untold,
            // A kubelet reports on a pod several times until it runs.
            Some(write) if step.about.first().and_then(Part::program) == Some(Program::Kubelet) => {
                Written::Awaited((write.revision, revision_at(story, index).unwrap_or(0).max(write.revision)))
            }
            Some(write) => Written::Awaited((write.revision, write.revision)),
            None if next.is_none() && step.leg.is_none() => Written::Nothing,
            None => Written::Untold,
        });
    }
    all
}

/// Among the members, a request has written if the revision has grown on its way.
fn of_members(story: &Story) -> Vec<Written> {
    let mut all = Vec::new();
    // The revision at which the request was sent, until that has grown.
    let mut before = None;
    let mut can_write = false;

    for (index, step) in story.steps.iter().enumerate() {
        let now = revision_at(story, index);
        if step.about.first() == Some(&Part::Learner) {
            (before, can_write) = (now, false);
        }
        can_write |= step.wire.iter().any(|message| message.gist.is_change);

        all.push(match before.zip(now) {
            Some((before, now)) if now == before && step.about.get(1) == Some(&Part::Learner) => Written::Nothing,
            // Of several new revisions, some are those of other clients.
            Some((before, now)) if now == before + 1 && can_write => Written::Awaited((now, now)),
            _ => Written::Untold,
        });
        before = before.filter(|_| before == now);
    }
    all
}

fn change(step: &StoryStep, history: &History, (first, last): (i64, i64), keys: u64) -> Option<Change> {
    let at = history.versions.iter().position(|version| version.revision == first)?;
    let own = &history.versions[at];
    let (verb, before) = match own.version {
        1 => (Verb::Created, None),
        0 => (Verb::Deleted, history.versions.get(at + 1)?.value.clone()),
        _ => (Verb::Changed, history.versions.get(at + 1)?.value.clone()),
    };
    let mut change = Change {
        key: history.key.clone(),
        verb,
        revisions: (first, first),
        lines: Vec::new(),
        omitted: 0,
        keys: keys.max(step.subjects.len() as u64),
        object: Object::default(),
    };
    let Some(write) = &step.write else {
        change.lines.push(Line { name: "value".into(), before, after: own.value.clone() });
        return Some(change);
    };
    // A restored etcd uses revisions again.
    if write.object.as_ref().is_some_and(|object| !history.key.ends_with(object.name.as_bytes())) {
        return None;
    }

    let read = |version: &VersionView| Object::read(version.value.as_deref().unwrap_or_default());
    let (old, mut new) = (Object::read(&before.unwrap_or_default()), read(own));
    if new.is_empty() || verb == Verb::Changed && old.is_empty() {
        return Some(Change { object: old, ..change });
    }
    for version in history.versions[..at].iter().rev().take_while(|version| version.revision <= last) {
        let later = read(version);
        if !later.wants_the_same(&new) {
            break;
        }
        (new, change.revisions.1) = (later, version.revision);
    }

    change.lines = fields::compare(&old, &new);
    change.omitted = change.lines.len().saturating_sub(LINES_MAX);
    change.lines.truncate(LINES_MAX);
    Some(Change { object: new, ..change })
}
