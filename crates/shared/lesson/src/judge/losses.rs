//! Finds what an answer has destroyed, although it was there before the step and outlasts each solution. That is harm,
//! unless it is the kind of thing that people tidy up.

use super::blame::{Blame, Origin, is_within, takes_away, title, touches};
use super::call::{file_name, is_among};
use super::fit::code;
use super::remarks::Deed;
use protocol::comparison::{Changes, Difference, Fate, Sort, Thing};
use protocol::record::{Effect, LineRecord};

/// The kinds whose objects have more than their fields: data, an address, dependents or a history. A new object of any
/// other kind is as good as the old one.
const IRREPLACEABLE_KINDS: &str = "CronJob CustomResourceDefinition DaemonSet Deployment Namespace Node PersistentVolume \
    PersistentVolumeClaim ReplicaSet Service StatefulSet";
/// Where the files are yours to move and to edit.
const HOME_FOLDERS: [&str; 2] = ["/home/", "/root/"];

/// Something that a step needs, and that is gone.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Loss {
    pub culprit: Culprit,
    /// With code between backticks.
    pub sentence: String,
    /// Whether a command can put it right, as with a file in another place. That can be on the way to a right answer.
    pub is_passing: bool,
}

/// What has caused a loss.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Culprit {
    /// By its [number](protocol::record::LineVersion::line).
    Line(u64),
    /// The latest line with an effect, or the latest button, up to this world time.
    LatestChange(u64),
}

impl Loss {
    fn of(line: &LineRecord, sentence: String, is_passing: bool) -> Self {
        Self { culprit: Culprit::Line(line.version.line), sentence, is_passing }
    }
}

/// What an answer has destroyed.
pub(super) struct Losses {
    /// The harm of the earliest line, among those that no command can put right if there are any.
    pub harm: Option<Loss>,
    /// What it has only tidied up.
    pub tidied: Vec<Deed>,
    /// The earliest line that has tidied up.
    pub tidying_line: Option<u64>,
}

pub(super) fn find(blame: &Blame<'_>) -> Losses {
    let mut harms = Vec::new();
    let mut tidied = Vec::new();
    let mut tidying_lines = Vec::new();

    for difference in blame.differences() {
        let loss = match difference.fate {
            Fate::Added => None,
            _ if is_gone(blame, difference) => removal(blame, difference),
            _ if blame.model.is_lab => None,
            _ => damage(blame, difference),
        };
        let Some(loss) = loss else { continue };

        match loss.culprit {
            Culprit::Line(line) if !loss.is_passing && is_clutter(blame, difference) => {
                tidied.push(tidying(blame, difference, line));
                tidying_lines.push(line);
            }
            _ => harms.push(loss),
        }
    }
    harms.extend(Loss::of_services(blame));

    let line_of = |loss: &Loss| if let Culprit::Line(line) = loss.culprit { line } else { u64::MAX };
    let harm = harms.into_iter().min_by_key(|loss| (loss.is_passing, line_of(loss)));
    Losses { harm, tidied, tidying_line: tidying_lines.into_iter().min() }
}

/// Whether a thing is of a kind that people tidy up. If a lesson needs such a thing, its check tests it.
fn is_clutter(blame: &Blame<'_>, difference: &Difference) -> bool {
    match difference.thing.sort {
        _ if difference.was_in_use => false,
        Sort::File | Sort::DataFile => is_at_home(&difference.thing),
        Sort::Container => true,
        Sort::Object => is_among(&difference.kind, "Pod ReplicaSet"),
        Sort::History => blame.changes.has_kubernetes,
        Sort::Key | Sort::Member | Sort::User | Sort::Role | Sort::Service => false,
    }
}

/// The words for the clutter that the line with this number has removed.
fn tidying(blame: &Blame<'_>, difference: &Difference, number: u64) -> Deed {
    let thing = &difference.thing;
    let line = blame.lines(Origin::Answer).find(|line| line.version.line == number);

    match (thing.sort, difference.fate, line) {
        (Sort::History, ..) => Deed { verb: "discarded", object: title(difference) },
        (Sort::File, Fate::Changed, _) => Deed { verb: "overwrote", object: title(difference) },
        (Sort::File | Sort::DataFile, _, Some(line)) => {
            Deed { verb: "deleted", object: code(removed_place(thing, line).0) }
        }
        (_, Fate::Replaced, _) => Deed { verb: "replaced", object: title(difference) },
        _ => Deed { verb: "deleted", object: title(difference) },
    }
}

fn is_gone(blame: &Blame<'_>, difference: &Difference) -> bool {
    let thing = &difference.thing;
    match difference.fate {
        Fate::Removed => true,
        _ if blame.model.is_lab => false,
        // A pod has files and a state, but only a new one can get other settings.
        Fate::Replaced if difference.kind == "Pod" => {
            !super::names(&blame.model.task.wording, file_name(&thing.name)) && blame.in_solutions(thing).is_empty()
        }
        Fate::Replaced => thing.sort == Sort::Member || is_among(&difference.kind, IRREPLACEABLE_KINDS),
        // A member that finds no data starts afresh, and writes files of the same names.
        _ if thing.sort == Sort::DataFile => {
            let mut lines = blame.answer.lines.iter().map(|(line, _)| line);
            lines.rfind(|line| touches(line, thing)).is_some_and(|line| takes_away(line, thing))
        }
        _ => false,
    }
}

fn removal(blame: &Blame<'_>, difference: &Difference) -> Option<Loss> {
    let thing = &difference.thing;
    let own = || blame.lines(Origin::Answer).filter(|line| touches(line, thing));
    let line = own().rfind(|line| takes_away(line, thing)).or_else(|| own().next_back())?;
    if may_go(blame, difference) {
        return None;
    }

    let title = title(difference);
    match thing.sort {
        Sort::Service if blame.model.is_lab => None,
        Sort::Service => {
            let place = if thing.machine.is_empty() {
                ", which".to_owned()
            } else {
                format!(" on {}, where it", code(&thing.machine))
            };
            Some(Loss::of(line, format!("You stopped {title}{place} has to run."), true))
        }
        Sort::Member => Some(Loss::of(line, format!("You removed {title}, which has to stay."), false)),
        Sort::File | Sort::DataFile => {
            let (place, is_moved) = removed_place(thing, line);
            match is_moved {
                true if blame.model.is_lab || is_at_home(thing) => None,
                true => {
                    Some(Loss::of(line, format!("You moved {}, which has to be back in the end.", code(place)), true))
                }
                false => Some(Loss::of(line, format!("You deleted {}, which has to stay.", code(place)), false)),
            }
        }
        _ => Some(Loss::of(line, format!("You deleted {title}, which has to stay."), false)),
    }
}

/// Whether a solution excuses the removal of a thing.
fn may_go(blame: &Blame<'_>, difference: &Difference) -> bool {
    let thing = &difference.thing;
    let is_removal = |it: &Difference| matches!(it.fate, Fate::Removed | Fate::Replaced);
    let in_solutions = blame.in_solutions(thing);

    // A task can leave it to you which member or service goes, so the check decides on that.
    let count = |changes: &Changes| {
        changes.differences.iter().filter(|it| it.thing.sort == thing.sort && is_removal(it)).count()
    };
    let is_one_of_several = matches!(thing.sort, Sort::Member | Sort::Service)
        && blame.solved.iter().any(|solved| count(&solved.changes) >= count(blame.changes));

    let is_excused_for_now =
        !blame.answer.has_reached_goal && blame.solution_lines().any(|line| takes_away(line, thing));
    let is_excused = match thing.sort {
        Sort::DataFile => blame.solution_lines().any(|line| touches(line, thing)),
        // What a lab's solution repairs, you can also throw away.
        _ => blame.model.is_lab && !in_solutions.is_empty(),
    };
    is_one_of_several || is_excused_for_now || is_excused || in_solutions.into_iter().any(is_removal)
}

/// The outermost folder around a file that a line has removed with it, or else the file, and whether `mv` has done that.
fn removed_place<'a>(file: &'a Thing, line: &'a LineRecord) -> (&'a str, bool) {
    let removed = line.effects.iter().filter_map(|effect| match effect {
        Effect::Size { path, after: None, .. } if is_within(&file.name, path) => Some(path.as_str()),
        _ => None,
    });
    let place = removed.min_by_key(|path| path.len()).unwrap_or(&file.name);
    (place, line.effects.contains(&Effect::File { path: place.to_owned(), program: "mv".to_owned() }))
}

/// The loss in a thing that is still there.
fn damage(blame: &Blame<'_>, difference: &Difference) -> Option<Loss> {
    let thing = &difference.thing;
    let line = blame.lines(Origin::Answer).find(|line| touches(line, thing))?;
    let lost = lost_facts(blame, difference);
    let in_solutions = blame.in_solutions(thing);
    let (title, is_left_alone) = (title(difference), in_solutions.is_empty());

    match thing.sort {
        _ if lost.is_empty() => None,
        Sort::History => Some(Loss::of(line, "You discarded old revisions that have to stay.".to_owned(), false)),
        Sort::File if difference.kept == 0 => {
            Some(Loss::of(line, format!("You overwrote {title}, whose earlier content has to stay."), false))
        }
        // Editing a manifest and applying it is as right as a command that changes the object.
        Sort::File if is_at_home(thing) => None,
        _ if is_left_alone => {
            Some(Loss::of(line, format!("You changed {title}, which has to be as before in the end."), true))
        }
        // Another field may be another way to the goal, but another entry of a ConfigMap or a Secret is not.
        _ => {
            let (entry, _) = lost.iter().find_map(|fact| fact.strip_prefix("data.")?.split_once('='))?;
            Some(Loss::of(line, format!("The entry {} of {title} has to be as before in the end.", code(entry)), true))
        }
    }
}

/// The facts that the answer has taken from a thing, and that all solutions keep.
pub(super) fn lost_facts<'a>(blame: &Blame<'_>, difference: &'a Difference) -> Vec<&'a String> {
    let in_solutions = blame.in_solutions(&difference.thing);
    let is_kept = |fact: &&String| in_solutions.iter().all(|other| other.lost.binary_search(fact).is_err());
    difference.lost.iter().filter(is_kept).collect()
}

pub(super) fn is_at_home(file: &Thing) -> bool {
    HOME_FOLDERS.iter().any(|home| file.name.starts_with(home))
}
