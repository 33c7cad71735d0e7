//! Tells which differences of the world are the learner's doing. Leases expire and controllers work while you think, so a
//! difference only counts if the recorded effects of one of your lines lead to it.

use super::call::{file_name, is_among};
use super::fit::code;
use super::review::{Answer, Model};
use protocol::comparison::{Changes, Difference, Solved, Sort, Thing};
use protocol::record::{Effect, LineRecord};
use protocol::store::WriteVerb;

/// How a line belongs to the current step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    /// It was entered during an earlier step, and is no line of a solution.
    Earlier,
    /// It was entered after the previous step was done, and before this one began.
    Pause,
    Answer,
    /// It is a line of the solution, to the letter.
    Solution,
}

/// An answer with its changes, and the solutions that have run so far.
pub(super) struct Blame<'a> {
    pub model: &'a Model,
    pub answer: &'a Answer,
    pub changes: &'a Changes,
    pub solved: &'a [Solved],
}

impl<'a> Blame<'a> {
    /// The lines with an origin, oldest first.
    pub fn lines(&self, origin: Origin) -> impl DoubleEndedIterator<Item = &'a LineRecord> + use<'a> {
        self.answer.lines.iter().filter(move |(_, own)| *own == origin).map(|(line, _)| line)
    }

    /// The differences that the answer has caused, apart from those of the learner's earlier experiments.
    pub fn differences(&self) -> impl Iterator<Item = &'a Difference> {
        let is_caused = |thing: &Thing| self.lines(Origin::Answer).any(|line| touches(line, thing));
        self.changes.differences.iter().filter(move |it| is_caused(&it.thing) && !self.is_own(&it.thing))
    }

    /// What each solution has made of a thing, unless it has left it alone.
    pub fn in_solutions(&self, thing: &Thing) -> Vec<&'a Difference> {
        self.solved.iter().flat_map(|solved| &solved.changes.differences).filter(|it| it.thing == *thing).collect()
    }

    /// The lines that the solutions have run.
    pub fn solution_lines(&self) -> impl Iterator<Item = &'a LineRecord> + use<'a> {
        self.solved.iter().flat_map(|solved| &solved.lines)
    }

    /// Whether the learner has made a thing before the step, although no earlier step has asked for it.
    fn is_own(&self, thing: &Thing) -> bool {
        let is_asked_for = || {
            let name = file_name(&thing.name);
            let mut texts = self.model.earlier.iter().flat_map(|task| task.scripts().chain([&*task.wording]));
            texts.any(|text| super::names(text, name))
        };
        // The beginning can be from before the pause, so nobody knows what the step has found.
        self.lines(Origin::Pause).any(|line| touches(line, thing))
            || self.lines(Origin::Earlier).any(|line| may_have_made(line, thing)) && !is_asked_for()
    }
}

/// Whether a line has an effect that can have changed a thing.
pub(super) fn touches(line: &LineRecord, thing: &Thing) -> bool {
    let is_on_machine = thing.machine.is_empty() || line.runs.iter().any(|run| run.host == thing.machine);
    line.effects.iter().any(|effect| match (effect, thing.sort) {
        (Effect::Object { key, .. } | Effect::Key { key, .. }, Sort::Object | Sort::Key) => *key == thing.name,
        (Effect::File { path, .. }, Sort::File | Sort::DataFile) => is_on_machine && is_within(&thing.name, path),
        (Effect::Container(name) | Effect::NewContainer { name, .. }, Sort::Container) => *name == thing.name,
        (Effect::Process, Sort::Service) => is_on_machine && mentions(line, thing),
        (Effect::Etcd, Sort::Member | Sort::User | Sort::Role) | (Effect::Compaction, Sort::History) => true,
        _ => false,
    })
}

/// Whether a line has left a thing removed or stopped. A later one may have brought it back.
pub(super) fn takes_away(line: &LineRecord, thing: &Thing) -> bool {
    let is_removal = |effect: &Effect| match effect {
        Effect::LostObject { key, .. } | Effect::Key { key, is_deleted: true } => *key == thing.name,
        Effect::Size { path, after: None, .. } => is_within(&thing.name, path),
        Effect::Container(_) | Effect::Process => matches!(thing.sort, Sort::Container | Sort::Service),
        _ => false,
    };
    touches(line, thing) && line.effects.iter().any(is_removal)
}

fn may_have_made(line: &LineRecord, thing: &Thing) -> bool {
    line.effects.iter().any(|effect| match effect {
        Effect::Object { key, verb: WriteVerb::Create } | Effect::NewContainer { name: key, .. } => *key == thing.name,
        Effect::Key { key, is_deleted: false } => {
            *key == thing.name && !line.effects.contains(&Effect::OverwrittenKey(key.clone()))
        }
        Effect::Size { path, before: None, .. } => is_within(&thing.name, path),
        Effect::Etcd => matches!(thing.sort, Sort::Member | Sort::User | Sort::Role) && mentions(line, thing),
        Effect::Process => thing.sort == Sort::Service && mentions(line, thing),
        // The record has no room for all that it has made.
        Effect::More => matches!(thing.sort, Sort::Object | Sort::Key),
        _ => false,
    })
}

/// The effects on services, members, users and roles do not say which one has changed.
fn mentions(line: &LineRecord, thing: &Thing) -> bool {
    let mut words = line.runs.iter().flat_map(|run| run.words.iter().skip(1));
    !thing.name.is_empty() && words.any(|word| word.contains(&thing.name))
}

pub(super) fn is_within(path: &str, folder: &str) -> bool {
    path.strip_prefix(folder).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// The words for a thing in a sentence, such as "the Deployment `web`".
pub(super) fn title(difference: &Difference) -> String {
    let Difference { thing, kind, .. } = difference;
    let noun = match thing.sort {
        Sort::Object if is_among(kind, "Namespace Node Pod") => &kind.to_lowercase(),
        Sort::Object if kind.is_empty() => "object",
        Sort::Object => kind,
        Sort::Key => "key",
        Sort::Member => "member",
        Sort::User => "user",
        Sort::Role => "role",
        Sort::Container => "container",
        Sort::Service => "service",
        Sort::History => return "old revisions".to_owned(),
        Sort::File | Sort::DataFile => return code(&thing.name),
    };
    let name = if thing.sort == Sort::Object { file_name(&thing.name) } else { &thing.name };
    format!("the {noun} {}", code(name))
}
