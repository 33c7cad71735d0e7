//! The judge of steps and drills. It compares what a learner's commands have requested, and the resulting state, with
//! the solution and with what the task names.
//!
//! A drill has the results of its model answer, so it gets a [`Ruling`] by comparing states. A step gets a [`Judgment`]:
//! its check and its output decide whether the goal is reached, and the judge refuses an answer that contradicts the
//! task, and accepts the solution's request in another format. Both say how a try differs by the same comparison of calls.
//! Refusing a right answer is the worse error, so whatever the judge cannot read counts as a possible way.

mod call;
mod effects;
mod etcdctl;
mod fit;
mod flags;
mod kubectl;
mod obstacles;
mod outcome;
mod parts;
mod programs;
mod purpose;
mod ruling;
mod source;
mod state;
#[cfg(test)]
mod tests;
mod work;

pub(crate) use effects::check_of;
pub use obstacles::is_in_the_way;
pub(crate) use outcome::gives_away;
pub use ruling::{AnswerKind, Ruling};
pub(crate) use ruling::{KnownMistake, Rehearsed, state_after, verdicts};
pub use source::is_wanted_source;
pub use state::{Change, Item, State};

use crate::step::Task;
use call::Call;
use fit::{Brief, Deed, Fit};
use protocol::record::LineRecord;
use work::Work;

/// The most lines of an [`Entry`]. A pasted script can have any number.
const LINES_MAX: usize = 64;

/// What a learner has entered at one prompt.
#[derive(Clone, Copy, Debug)]
pub struct Entry<'a> {
    pub lines: &'a [LineRecord],
    /// `None` if it is no longer known.
    pub output: Option<&'a str>,
}

/// What the judge has found. Without any entries, it is the default.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Judgment {
    /// Whether the answer contradicts the task, whatever the check and the output say.
    pub is_refused: bool,
    /// Whether the solution's requests have printed their result in another format, which counts as its output.
    pub has_other_format: bool,
    latest: Try,
    /// Whether the cluster may reach the goal some time after a right answer.
    takes_time: bool,
}

/// The latest command that was meant as an answer. Looking around is none.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
enum Try {
    #[default]
    None,
    /// The task is to ask, and there is only a command about something else, with a sentence about that.
    Aside(String),
    /// All requests of the solution are made.
    Complete,
    /// It is right as far as it goes, with a sentence about that.
    Part(String),
    /// It may be another way. What it `lacks` is true in any case, while its `difference` only explains a missed goal.
    Unclear { lacks: Option<String>, difference: Option<String> },
    /// With a sentence about the difference.
    Different(String),
}

/// What to tell a learner whose step is not done. Each has sentences, with code between backticks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reply {
    /// It is their turn, and nothing is known to be wrong. The text may be empty.
    Open(String),
    /// Their try is refused.
    Wrong(String),
    /// Their answer is complete, and the cluster needs time.
    Waiting(String),
}

impl Reply {
    pub fn text(&self) -> &str {
        let (Self::Open(text) | Self::Wrong(text) | Self::Waiting(text)) = self;
        text
    }
}

impl Judgment {
    /// Judges the entries since a step began. `has_output` is whether they have printed what it expects, if anything.
    pub fn of(task: &Task, entries: &[Entry<'_>], has_output: bool) -> Self {
        let mut entries = entries.to_vec();
        for entry in entries.iter_mut().filter(|entry| !is_wanted_source(task, entry.lines)) {
            entry.output = entry.output.and(Some(""));
        }
        let Some(work) = Work::new(task, &entries) else { return Self::default() };

        let has_other_format = !has_output && work.has_other_format();
        let has_output = has_output || has_other_format;
        let objection = if task.is_asked { work.objection(has_output) } else { None };

        let is_refused = objection.is_some();
        let latest = match (work.latest_try(has_output), objection) {
            (latest @ Try::Different(_), _) | (latest, None) => latest,
            (latest, Some(Try::Different(_))) if work.is_on_course() => latest,
            (_, Some(objection)) => objection,
        };
        Self { is_refused, has_other_format, latest, takes_time: work.takes_time() }
    }

    /// Whether any command was meant as an answer.
    pub fn has_try(&self) -> bool {
        !matches!(self.latest, Try::None | Try::Aside(_))
    }

    /// The reply while the step is not done. `missing` is what its check says about the present, if it has run, and
    /// `is_late` whether the step's time has passed since the latest command.
    pub fn reply(&self, missing: &str, is_late: bool) -> Reply {
        let with_missing = |sentence: &str| format!("{sentence} {missing}").trim_end().to_owned();
        let may_come = self.takes_time && !is_late;
        // For when time will not fix it.
        let lasting = missing.replace(" yet.", ".").replace(" yet,", ",").replace(" not yet ", " not ");

        match &self.latest {
            Try::Aside(sentence) if missing.is_empty() => Reply::Open(sentence.clone()),
            Try::None | Try::Aside(_) => Reply::Open(missing.to_owned()),
            Try::Different(sentence) => Reply::Wrong(sentence.clone()),
            Try::Part(sentence) if is_late => Reply::Open(format!("{sentence} {lasting}").trim_end().to_owned()),
            Try::Part(sentence) => Reply::Open(with_missing(sentence)),
            Try::Complete if may_come => Reply::Waiting(missing.to_owned()),
            Try::Unclear { lacks, .. } if may_come => {
                Reply::Open(with_missing(lacks.as_deref().unwrap_or("Your command has run.")))
            }
            Try::Unclear { difference: Some(sentence), .. } => {
                Reply::Wrong(format!("{sentence} {lasting}").trim_end().to_owned())
            }
            _ if missing.is_empty() => Reply::Wrong("That does not complete the step.".to_owned()),
            _ => Reply::Wrong(lasting),
        }
    }
}

/// The solution of a step, or its other right answer if only that has the tool of the latest entry.
fn model_for(task: &Task, entries: &[Entry<'_>]) -> String {
    let solution = task.scripts().collect::<Vec<_>>().join("\n");
    let mut deeds = entries.last().into_iter().flat_map(|entry| entry.lines).flat_map(work::deeds);
    let Some(first) = deeds.find(|deed| deed.call.is_of_tool()) else { return solution };

    let has_tool = |script: &&String| call::all_of_script(script).iter().any(|it| it.program == first.call.program);
    [&solution].into_iter().chain(&task.also_right).find(has_tool).unwrap_or(&solution).clone()
}

/// A sentence on how the requests of a line differ from those of a model answer, for a task with this wording.
fn difference(own: &[LineRecord], model: &[LineRecord], wording: &str) -> Option<String> {
    let brief = Brief::new(wording, false);
    let wanted = model.iter().flat_map(|line| &line.runs).flat_map(call::of_run).rfind(Call::is_of_tool)?;

    let deeds: Vec<Deed<'_>> = own.iter().flat_map(work::deeds).collect();
    let fits: Vec<Fit> = deeds.iter().map(|deed| compare(deed, &wanted, &brief)).collect();
    let is_made = fits.iter().any(|fit| matches!(fit, Fit::Same | Fit::Possible));
    if let Some(sentence) = fits.iter().rev().find_map(Fit::difference).filter(|_| !is_made) {
        return Some(sentence.to_owned());
    }
    explain(deeds.iter().rfind(|deed| deed.call.is_of_tool())?, &wanted, &brief)
}

/// A sentence on a line that asks another question than a model answer, or makes another kind of change.
fn other_purpose(own: &[LineRecord], model: &[LineRecord]) -> Option<String> {
    let last_call =
        |lines: &[LineRecord]| lines.iter().flat_map(|line| &line.runs).flat_map(call::of_run).rfind(Call::is_of_tool);
    let (own, wanted) = (last_call(own)?, last_call(model)?);
    purpose::contrast(&own, &wanted).filter(|_| own.is_look() == wanted.is_look())
}

/// How a deed that has missed the goal differs from a call of the solution.
fn explain(deed: &Deed<'_>, model: &Call, brief: &Brief) -> Option<String> {
    let own = &deed.call;
    let is_unknown = deed.has_failed() && own.program == model.program && purpose::of_call(own).is_none();

    if purpose::is_same_command(own, model) {
        parts::difference(deed, model, brief)
    } else if is_unknown && !kubectl::can_change_anything(own) {
        Some(format!("The task needs a command that {}.", purpose::of_model(model)?))
    } else {
        purpose::contrast(own, model).filter(|_| !kubectl::can_change_anything(own) || model.is_look())
    }
}

/// Adds the record of a line in place of its earlier version. The oldest line makes room.
pub fn add_line(lines: &mut Vec<LineRecord>, line: LineRecord) {
    match lines.iter_mut().find(|known| known.version.line == line.version.line) {
        Some(known) => *known = line,
        None => lines.push(line),
    }
    if lines.len() > LINES_MAX {
        lines.remove(0);
    }
}

/// Whether the wording of a task has a value as a whole word.
pub fn names(wording: &str, value: &str) -> bool {
    Brief::new(wording, false).names(value)
}

fn compare(deed: &Deed<'_>, model: &Call, brief: &Brief) -> Fit {
    match model.program.as_str() {
        _ if deed.call.has("help") => Fit::Unrelated,
        program if program != deed.call.program => programs::compare_across(deed, model),
        "etcdctl" => etcdctl::compare(deed, model, brief),
        "kubectl" => kubectl::compare(deed, model, brief),
        "systemctl" => programs::compare_systemctl(deed, model, brief),
        _ => programs::compare(deed, model, brief),
    }
}
