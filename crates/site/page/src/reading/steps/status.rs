//! What the page draws of the steps.

use super::attempt::Progress;
use super::{Steps, Trouble};
use crate::cluster::{Cluster, Deed, Phase};
use crate::store::Browser;
use crate::store::kinds::learning::Level;
use crate::task_bar::TaskState;
use protocol::{Elsewhere, Session};

/// What a step shows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StepState {
    Done,
    /// The cluster is past it without its tick, as in a lab, or after the note has got a new step.
    Skipped,
    Current(Progress),
    /// It is current, and has not turned out as the text says.
    Troubled(Trouble),
    /// It is the first one, and the open cluster is not that of the note.
    OtherCluster,
    Later,
    /// The page is bringing the cluster here, and has this many steps left.
    Approaching(usize),
}

/// What the steps of a text show.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StepsStatus {
    /// The state of each step.
    pub states: Vec<StepState>,
    /// For each step whether it has its tick. In a lab, a step keeps its tick while its blocks run.
    pub done: Vec<bool>,
    /// The index of the current step, which stays when it is done. After Next at the last one, it is the number of steps.
    pub current: usize,
    /// The index of the first step of the open cluster's chapter; 0 without one.
    pub first: usize,
    /// What the reader has done in the current step beyond its solution, for its finished card. It may be empty.
    pub extras: String,
    /// Whether the check of the current step has failed when the reader asked for it.
    pub is_rejected: bool,
    /// Whether the page can still do the current step.
    pub can_solve: bool,
    /// Whether the cluster of the text is ready. Until then, nobody knows which steps it has behind it.
    pub is_ready: bool,
    /// Whether it has failed, so that waiting will not make it ready.
    pub is_down: bool,
    /// Whether the whole text is solved.
    pub is_solved: bool,
    /// Whether the commands of the current step have failed or run for long.
    pub may_be_stuck: bool,
    /// Whether a note offers to take the cluster to the beginning of the current step.
    pub can_restart: bool,
    /// What Undo takes back, if the current step of a note offers that.
    pub to_undo: Option<Deed>,
    /// For each step of a note, how the reader has done it, in whichever cluster.
    pub levels: Vec<Option<Level>>,
    /// The index of the step of a note at which the reader has stopped, if that is neither its beginning nor its end.
    pub place: Option<usize>,
    /// How many steps of a note come before the reader's place: all of them once the note is finished.
    pub passed: usize,
    /// The [draw](lesson::step::Task::draws) of the last step.
    pub draw: usize,
    /// It grows whenever the reader begins steps again, whose help then has to be folded.
    pub new_tries: usize,
    /// The latest time that the reader has obeyed a step in this cluster.
    pub cue: Option<Cue>,
    /// What the first step of the chapter says about the carried file, with code between backticks.
    pub file_remark: Option<String>,
}

/// A moment at which a step needs the picture, because its result is about to appear there.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cue {
    /// The index of the step.
    pub step: usize,
    /// The world time in microseconds, which tells one command of the step from the next.
    pub at: u64,
}

impl StepsStatus {
    /// What a bar says while the cluster is not ready.
    pub fn obstacle(&self) -> Option<(TaskState, &'static str)> {
        if self.is_down {
            return Some((TaskState::Open, "The cluster is not running."));
        }
        (!self.is_ready).then_some((TaskState::Waiting, "Starting the cluster…"))
    }

    /// Whether the first step only seems to be current, because a cluster that may be further is not ready.
    pub fn is_step_unknown(&self) -> bool {
        let has_begun = self.first > 0 || self.done.contains(&true) || self.levels.iter().any(Option::is_some);
        !self.is_ready
            && has_begun
            && matches!(self.states.get(self.first), Some(StepState::Current(_) | StepState::Done))
            && self.current == self.first
    }

    /// The index of the step that you are at, or to which the page is bringing you; `None` after the last one.
    pub fn step_with_card(&self) -> Option<usize> {
        let target = self.states.iter().position(|state| matches!(state, StepState::Approaching(_)));
        let has_current = self.states.get(self.current).is_some_and(|state| *state != StepState::Later);
        target.or(has_current.then_some(self.current))
    }
}

impl Steps {
    pub(super) fn describe(&self, cluster: &Cluster<impl Browser>) -> StepsStatus {
        let session = cluster.session();
        let indexes = 0..self.tasks.len();
        let done: Vec<bool> = indexes.clone().map(|index| self.is_done(session, index)).collect();
        let mut states: Vec<_> = indexes.map(|index| self.state(session, index, done[index])).collect();

        if let Some(StepState::Current(Progress::Open(reply) | Progress::Wrong(reply))) = states.get_mut(self.current)
            && let Some((remark, _)) = self.tidying(cluster)
        {
            *reply = format!("{remark} {reply}").trim_end().to_owned();
        }

        let elsewhere = cluster.state().terminals.prompt.as_ref().and_then(|prompt| prompt.elsewhere.as_ref());
        if let Some(StepState::Current(Progress::Open(reply) | Progress::Wrong(reply))) = states.get_mut(self.current)
            && let Some(elsewhere) = elsewhere.filter(|_| self.text.is_proved())
        {
            *reply = format!("{reply} {}", way_back(elsewhere)).trim_start().to_owned();
        }

        let unsolved = self.tasks.get(self.current).filter(|task| task.check.is_none() || !done[self.current]);
        let open = unsolved.filter(|_| !self.is_planned());
        let is_solved = if self.text.has_pages() { !done.contains(&false) } else { done.last() == Some(&true) };

        StepsStatus {
            states,
            done,
            current: self.current,
            first: self.scope.start,
            extras: self.turn.attempt.harm.findings.remark.clone(),
            is_rejected: open.is_some() && self.turn.attempt.is_answered(),
            can_solve: open.is_some_and(|task| !task.solution.is_empty()) && self.turn.attempt.is_untried(),
            is_ready: self.is_in_own_world(session),
            is_down: matches!(cluster.state().phase, Phase::Failed { .. }),
            is_solved,
            may_be_stuck: self.may_be_stuck() && !self.is_catching_up(),
            can_restart: self.can_restart(session),
            to_undo: self.deed_to_undo(cluster),
            levels: self.standing.levels.clone(),
            place: self.standing.last_place().filter(|place| (1..self.tasks.len()).contains(place)),
            passed: self.standing.last_place().unwrap_or(0),
            draw: self.tries.draw(),
            new_tries: self.new_tries,
            cue: self.cue,
            file_remark: cluster.remark_on_file(),
        }
    }

    fn state(&self, session: &Session, index: usize, is_done: bool) -> StepState {
        match index.checked_sub(self.current) {
            Some(0) if self.text.missing_cluster(session).is_some() => StepState::OtherCluster,
            _ if index >= self.scope.end => StepState::Later,
            Some(0) => self.current_state(is_done),
            _ if is_done => StepState::Done,
            None => StepState::Skipped,
            Some(left) if self.plan.is_some_and(|plan| plan.target == index) => StepState::Approaching(left),
            Some(_) => StepState::Later,
        }
    }

    fn current_state(&self, is_done: bool) -> StepState {
        if let Some(trouble) = &self.turn.trouble {
            return StepState::Troubled(trouble.clone());
        }

        let attempt = &self.turn.attempt;
        let stray_outage = self.turn.stray_outages.first().filter(|_| self.text.is_proved());
        match (attempt.progress(), stray_outage) {
            _ if attempt.is_running() || attempt.is_untried() && self.is_planned() => {
                StepState::Current(Progress::Running)
            }
            _ if is_done => StepState::Done,
            (_, Some(outage)) if attempt.is_untried() && attempt.loss().is_none() => {
                StepState::Current(Progress::Open(outage.sentence()))
            }
            (progress, _) => StepState::Current(progress),
        }
    }
}

/// Says where the shell of the prompt is.
fn way_back(elsewhere: &Elsewhere) -> String {
    let (place, name) = match elsewhere {
        Elsewhere::Machine(name) => ("on", name),
        Elsewhere::Container(name) => ("in a container with the host name", name),
    };
    format!("You are {place} `{}`. To get back, type `exit`.", name.replace('`', ""))
}
