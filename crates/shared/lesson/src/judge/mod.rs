//! The judge of steps and drills.
//!
//! A drill has the results of its model answer, so it gets a [`Ruling`] by comparing states. A step gets a [`Judgment`]:
//! its check and its output decide whether the goal is reached, and the judge refuses an answer that contradicts what
//! the task names, or in which a [`Review`] finds a [`Loss`]. It only speaks about commands that have run: a failed one is
//! left to the console. Refusing a right answer is the worse error, so whatever it cannot read counts as a possible way.

mod blame;
mod call;
mod effects;
mod etcdctl;
mod fit;
mod flags;
mod kubectl;
mod losses;
mod outages;
mod outcome;
mod parts;
mod programs;
mod purpose;
mod remarks;
mod review;
mod ruling;
mod source;
mod state;
#[cfg(test)]
mod tests;
mod work;

pub use blame::Origin;
pub(crate) use effects::check_of;
pub use losses::{Culprit, Loss};
pub(crate) use outcome::gives_away;
pub(crate) use review::LAB_TIMEOUT;
pub use review::{Answer, Findings, Model, Next, Review, Tidying};
pub use ruling::{AnswerKind, Ruling};
pub(crate) use ruling::{KnownMistake, Rehearsed, state_after, verdicts};
pub use source::is_wanted_source;
pub use state::{Change, Item, State};

use crate::step::Task;
use call::Call;
use fit::{Brief, Deed, Fit};
use protocol::record::{Effect, LineRecord};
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
    /// Whether the answer is not right, whatever the check and the output say.
    pub is_refused: bool,
    /// Whether it has printed the expected result in another format, which counts as its output.
    pub has_other_format: bool,
    /// Whether any command was meant as an answer.
    pub has_try: bool,
    /// Whether the latest line has failed, although the step does not ask for that.
    pub has_failed: bool,
    pub loss: Option<Loss>,
    latest: Try,
    /// Whether the cluster may reach the goal some time after a right answer.
    takes_time: bool,
}

/// The latest command that was meant as an answer, and has run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
enum Try {
    #[default]
    None,
    /// All requests of the solution are made.
    Complete,
    /// It may be a part of the work, or another way. The check says what is missing.
    Other,
    /// It does not do the step, but a right answer can begin like that. The sentence may be empty.
    Short(String),
    /// It has made a change, but the expected output is not there. The check says what is missing, or else the sentence.
    Unshown(String),
    /// It has made a change that contradicts the task, as the sentence says.
    Wrong(String),
}

impl Try {
    /// The try of a deed with this fit; `None` if it does not differ.
    fn differing(deed: &Deed<'_>, fit: &Fit) -> Option<Self> {
        match fit {
            Fit::Contradicts(sentence) if !deed.call.is_look() => Some(Self::Wrong(sentence.clone())),
            _ => Some(Self::Short(fit.difference()?.to_owned())),
        }
    }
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
    pub fn of(task: &Task, entries: &[Entry<'_>], has_output: bool, loss: Option<Loss>) -> Self {
        let latest_line = entries.iter().flat_map(|entry| entry.lines).next_back();
        let has_failed = latest_line.is_some_and(work::has_line_failed);
        let has_other_output = entries.iter().filter_map(|entry| entry.output).any(|it| task.fits_other_output(it));
        let mut judgment = Self { is_refused: loss.is_some(), has_failed, loss, ..Self::default() };

        let mut entries = entries.to_vec();
        for entry in entries.iter_mut().filter(|entry| !is_wanted_source(task, entry.lines)) {
            entry.output = entry.output.and(Some(""));
        }
        let Some(work) = Work::new(task, &entries) else { return judgment };

        judgment.has_other_format = !has_output && (has_other_output || work.has_other_format());
        let has_output = has_output || judgment.has_other_format;
        let objection = if task.is_asked && !has_other_output { work.objection(has_output) } else { None };

        judgment.is_refused |= objection.is_some();
        judgment.has_failed &= !work.is_failure_wanted();
        judgment.has_try = work.has_try();
        judgment.takes_time = work.takes_time();
        judgment.latest = match (work.latest_try(has_output), objection) {
            (latest @ Try::Wrong(_), _) | (latest, None) => latest,
            (latest @ (Try::Short(_) | Try::Unshown(_)), Some(Try::Short(_))) => latest,
            (_, Some(objection)) => objection,
        };
        judgment
    }

    /// Whether the reply needs the verdict of the check, although the expected output is not there.
    pub fn awaits_check(&self) -> bool {
        matches!(self.latest, Try::Unshown(_)) && !self.is_refused && !self.has_failed
    }

    /// The reply while the step is not done. `missing` is what its check says about the present, if it has run, and
    /// `is_late` whether time can no longer change that.
    pub fn reply(&self, missing: &str, is_late: bool) -> Reply {
        match &self.loss {
            Some(loss) if loss.is_passing => return Reply::Open(loss.sentence.clone()),
            Some(loss) => return Reply::Wrong(loss.sentence.clone()),
            None if self.has_failed => return Reply::Open(String::new()),
            None => {}
        }

        let lasting = missing.replace(" yet.", ".").replace(" yet,", ",").replace(" not yet ", " not ");
        match &self.latest {
            Try::None => Reply::Open(String::new()),
            Try::Short(sentence) => Reply::Open(sentence.clone()),
            Try::Wrong(sentence) => Reply::Wrong(sentence.clone()),
            Try::Unshown(sentence) if missing.is_empty() => Reply::Open(sentence.clone()),
            Try::Other | Try::Unshown(_) if is_late => Reply::Open(lasting),
            Try::Other | Try::Unshown(_) => Reply::Open(missing.to_owned()),
            Try::Complete if self.takes_time && !is_late => Reply::Waiting(missing.to_owned()),
            Try::Complete if missing.is_empty() => Reply::Wrong("That does not complete the step.".to_owned()),
            Try::Complete => Reply::Wrong(lasting),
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
    if let Some(failed) = deeds.iter().rfind(|deed| fit::has_failed(deed.run)) {
        return parts::unpaired_key(&failed.call);
    }

    let fits: Vec<Fit> = deeds.iter().map(|deed| compare(deed, &wanted, &brief)).collect();
    let is_made = fits.iter().any(|fit| matches!(fit, Fit::Same | Fit::Possible));
    if let Some(sentence) = fits.iter().rev().find_map(Fit::difference).filter(|_| !is_made) {
        return Some(sentence.to_owned());
    }
    explain(&deeds.iter().rfind(|deed| deed.call.is_of_tool())?.call, &wanted, &brief)
}

/// A sentence on a line that asks another question than a model answer, or makes another kind of change.
fn other_purpose(own: &[LineRecord], model: &[LineRecord]) -> Option<String> {
    let (own, wanted) = (last_call(own)?, last_call(model)?);
    purpose::contrast(&own, &wanted).filter(|_| own.is_look() == wanted.is_look())
}

/// Whether a line has changed something with the command of a model answer, although the view of its drill does not
/// show it, as with a snapshot in another folder.
fn is_change_elsewhere(own: &[LineRecord], model: &[LineRecord]) -> bool {
    let (Some(call), Some(wanted)) = (last_call(own), last_call(model)) else { return false };
    let has_effect = own.iter().flat_map(|line| &line.effects).any(|effect| *effect != Effect::Shell);
    has_effect && !call.is_look() && call.title() == wanted.title()
}

/// The last call of a tool in some lines.
fn last_call(lines: &[LineRecord]) -> Option<Call> {
    lines.iter().flat_map(|line| &line.runs).flat_map(call::of_run).rfind(Call::is_of_tool)
}

/// How a call that has missed the goal differs from a call of the solution.
fn explain(own: &Call, model: &Call, brief: &Brief) -> Option<String> {
    if purpose::is_same_command(own, model) {
        parts::difference(own, model, brief)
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
