//! The flow of a lab: opening it, checking its goal while you work, its hints, and the way back from a dead end.

mod bar;
pub mod in_steps;

use crate::cluster::Deed;
use crate::exercise::{HintOffer, Hints, Ladder, Snapshot, Status};
use crate::store::kinds::learning::{Level, Miss, Record};
use lesson::goals;
use protocol::record::RunRecord;
use protocol::{Debrief, Logged, Verdict};

/// The shortest and the longest pause between a change and the next automatic check, in milliseconds.
const PAUSE_MIN: u64 = 1_000;
const PAUSE_MAX: u64 = 30_000;
/// The pause is this many times as long as the last check took, so that the worker has time for the cluster.
const PAUSE_FACTOR: u64 = 10;

/// What happens on the page of a lab.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Event {
    /// The text of the lab is there.
    Loaded {
        item_count: usize,
        ladders: Vec<Ladder>,
    },
    /// The store has these [opened hints](Hints::opened).
    HintsRead(String),
    /// Open the lab's cluster, unless it is open.
    Open,
    /// The goal now has this number of items, because a session can keep the goal of an earlier version.
    GoalChanged {
        item_count: usize,
    },
    /// The snapshot has changed, a command has begun or ended, or something in the cluster has changed.
    ClusterChanged,
    /// A line has run these commands so far.
    Ran(Vec<RunRecord>),
    /// The time of [`Effect::SetTimer`] is over.
    Timer,
    /// The verdict of [`Effect::Check`], with the inputs of the session so far.
    Judged {
        verdict: Verdict,
        log: Vec<Logged>,
    },
    StartOver,
    /// Today has brought the lab back, so an earlier attempt has to make room for a new one.
    Again,
    Check,
    Hint,
    Why,
    SolutionOpened,
    Undo,
    /// The way on from a solved lab: first to its explanation, and then to the next page.
    Next,
    Leave,
}

/// What the site has to do for a lab.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Continue the lab's stored session, or start one with the values that its page shows.
    Open,
    /// Start a session with other values.
    StartOver,
    Leave,
    /// Go to the page that comes next.
    GoOn,
    Check,
    /// Send [`Event::Timer`] after this many milliseconds.
    SetTimer(u64),
    AskForDebrief,
    /// Run the `why` command of the ladder at this position, or the general one.
    AskWhy(Option<usize>),
    /// Go back to before this.
    Undo(Deed),
    RecordProgress {
        is_solved: bool,
    },
    /// [Apply](Merit::apply) this to the record of learning.
    RecordMerit(Merit),
    /// Tell a page that embeds this one.
    AnnounceSolved,
}

/// What decides whether a lab is solved with help or alone.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Merit {
    TookHelp,
    Solved,
}

impl Merit {
    /// Help counts until the lab is first solved, and for the rest of its local day, so that neither a reload nor a new
    /// start hides it.
    pub fn apply(self, record: &mut Record, lab: &str, today: u32) {
        let miss = Miss::Lab(lab.to_owned());
        let path = format!("labs/{lab}");
        let was_solved = record.levels.of(&path) >= Some(Level::Helped);
        let has_taken_help = record.levels.failed_on(&miss).is_some_and(|day| day == today || !was_solved);

        if self == Self::Solved {
            record.levels.reach(&path, if has_taken_help { Level::Helped } else { Level::Alone });
        }
        record.levels.review(miss, self == Self::Solved && !has_taken_help, today);
    }
}

/// What the learner is told about the goal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Feedback {
    Nothing,
    Checking,
    NotYet(String),
    /// The way back leads to before what has probably put the goal out of reach. Without one, you have to start over.
    DeadEnd {
        reason: String,
        way_back: Option<Deed>,
    },
    Solved(String),
}

/// What is known about the running world. It ends with that world.
#[derive(Clone, Debug, Default)]
struct Attempt {
    verdict: Option<Verdict>,
    /// When the unanswered check was requested.
    asked_at: Option<u64>,
    /// Whether nothing has changed since the last check was requested.
    is_current: bool,
    /// Whether a command has ended since then. The learner waits for its verdict, so that check has no pause.
    is_due: bool,
    commands_ended: Option<u32>,
    /// Whether the learner has ever pressed Check, after which the feedback follows every check.
    wants_feedback: bool,
    /// The length of the log when Check has failed, until the learner does something.
    rejected_at: Option<usize>,
    /// The buttons that wait for the verdict.
    awaits_feedback: bool,
    awaits_hint: bool,
    awaits_why: bool,
    /// Whether `why` has run since the last verdict, on any machine.
    has_run_why: bool,
    /// The length of the log at the last check that found no dead end.
    harmless_inputs: Option<usize>,
    way_back: Option<Deed>,
    latest_change: Option<Deed>,
    /// The latest change when the last check was requested, and when the one behind the verdict was.
    checked_change: Option<Deed>,
    judged_change: Option<Deed>,
    /// What the solved lab says about things that you have tidied up.
    remark: String,
    /// Whether the page has seen the work before its end. Opening a solved session again earns nothing.
    was_unsolved: bool,
}

/// The state of a lab's page.
#[derive(Clone, Debug, Default)]
pub struct Lab {
    name: String,
    item_count: usize,
    status: Status,
    is_confirming: bool,
    /// Whether to start over as soon as the values of the stored session are known.
    wants_new_attempt: bool,
    /// Whether the progress says that the lab is started. Looking at it does not start it.
    is_started: bool,
    has_timer: bool,
    /// How long the last check took, in milliseconds.
    check_duration: u64,
    hints: Hints,
    attempt: Attempt,
}

impl Lab {
    pub fn new(name: String, cluster: &Snapshot) -> Self {
        Self { status: cluster.status(&name), name, ..Self::default() }
    }

    pub fn status(&self) -> Status {
        self.status
    }

    /// Whether the next [`Event::StartOver`] gives up the work so far.
    pub fn is_confirming(&self) -> bool {
        self.is_confirming
    }

    pub fn is_solved(&self) -> bool {
        self.attempt.verdict.as_ref().is_some_and(|verdict| verdict.reached)
    }

    fn is_dead_end(&self) -> bool {
        self.attempt.verdict.as_ref().is_some_and(goals::is_dead_end)
    }

    /// Only you know whether a command was a mistake, so you can take back any change until the lab is solved, and
    /// then the one that its remark names.
    fn to_undo(&self) -> Option<&Deed> {
        if self.is_solved() {
            return self.attempt.way_back.as_ref();
        }
        self.attempt.way_back.as_ref().or(self.attempt.latest_change.as_ref())
    }

    /// The hints, and the marks of the goal's items.
    pub fn hints(&self) -> &Hints {
        &self.hints
    }

    pub fn hint_offer(&self) -> HintOffer {
        if self.attempt.awaits_hint {
            HintOffer::Checking
        } else if self.is_dead_end() {
            HintOffer::DeadEnd
        } else {
            self.hints.offer()
        }
    }

    /// Success and a dead end are shown without being asked for.
    pub fn feedback(&self) -> Feedback {
        if self.attempt.awaits_feedback {
            return Feedback::Checking;
        }
        let Some(verdict) = &self.attempt.verdict else { return Feedback::Nothing };

        let reason = goals::read(&verdict.says).0.to_owned();
        if verdict.reached {
            Feedback::Solved(format!("{reason} {}", self.attempt.remark).trim().to_owned())
        } else if self.attempt.wants_feedback && self.attempt.judged_change != self.attempt.latest_change {
            Feedback::Checking
        } else if self.is_dead_end() {
            Feedback::DeadEnd { reason, way_back: self.attempt.way_back.clone() }
        } else if self.attempt.wants_feedback {
            Feedback::NotYet(reason)
        } else {
            Feedback::Nothing
        }
    }

    /// The part of a debrief to show. Until the lab is solved, that is only the failed requests, which give nothing away.
    pub fn visible_debrief(&self, mut debrief: Debrief) -> Option<Debrief> {
        if !self.is_solved() {
            debrief.needless.clear();
            debrief.changes.clear();
        }
        let is_empty = [&debrief.outages, &debrief.needless, &debrief.changes].iter().all(|list| list.is_empty());
        (self.status == Status::Ready && !is_empty).then_some(debrief)
    }

    /// `now` is the time of the page in milliseconds.
    pub fn handle(&mut self, event: Event, cluster: &Snapshot, now: u64) -> Vec<Effect> {
        self.status = cluster.status(&self.name);
        let is_ready = self.status == Status::Ready;
        if !is_ready {
            self.attempt = Attempt::default();
            self.hints.set_marks(Vec::new());
        }
        if matches!(event, Event::Check | Event::Leave | Event::Undo) || self.status == Status::Closed {
            self.is_confirming = false;
        }

        if is_ready {
            self.attempt.was_unsolved |= !cluster.is_touched;
            self.attempt.latest_change.clone_from(&cluster.latest_change);
            // The card shows no verdict from before your latest change, so it waits for the next one.
            if self.attempt.wants_feedback && self.attempt.checked_change != cluster.latest_change {
                self.attempt.is_current = false;
                self.attempt.is_due = true;
            }
        }

        let mut effects = Vec::new();
        match event {
            Event::Loaded { item_count, ladders } => {
                self.item_count = item_count;
                self.hints = Hints::new(ladders);
                if self.status == Status::Closed && !cluster.is_in_exam {
                    effects.push(Effect::Open);
                }
            }
            Event::Open if self.status == Status::Closed => effects.push(Effect::Open),
            Event::HintsRead(stored) => self.hints.reopen(&stored),
            Event::GoalChanged { item_count } => self.item_count = item_count,
            Event::ClusterChanged => self.note_change(cluster),
            Event::Timer => {
                self.has_timer = false;
                if self.needs_check() {
                    self.check(now, &mut effects);
                }
            }
            Event::StartOver => self.start_over(cluster, &mut effects),
            Event::Again => self.wants_new_attempt = true,
            Event::SolutionOpened => self.record_help(&mut effects),
            Event::Leave => effects.extend((self.status != Status::Closed).then_some(Effect::Leave)),
            _ if !is_ready => {}
            Event::Ran(runs) => {
                self.attempt.has_run_why |= runs.iter().any(|run| run.words.first().is_some_and(|name| name == "why"));
            }
            Event::Judged { verdict, log } => self.take_verdict(verdict, &log, cluster, now, &mut effects),
            Event::Check => {
                self.attempt.wants_feedback = true;
                self.attempt.awaits_feedback = true;
                self.check(now, &mut effects);
            }
            Event::Hint => {
                self.attempt.awaits_hint = true;
                self.help_when_current(now, &mut effects);
            }
            Event::Why => {
                self.attempt.awaits_why = true;
                self.help_when_current(now, &mut effects);
            }
            Event::Undo => effects.extend(self.to_undo().cloned().map(Effect::Undo)),
            Event::Next if self.is_solved() => effects.push(Effect::GoOn),
            Event::Open | Event::Next => {}
        }

        if is_ready && std::mem::take(&mut self.wants_new_attempt) {
            self.hints.hide_all();
            effects.push(Effect::StartOver);
        }

        if is_ready && cluster.is_touched && !cluster.is_foreign && !self.is_started {
            self.is_started = true;
            effects.push(Effect::RecordProgress { is_solved: false });
        }

        if self.needs_check() && self.attempt.is_due {
            self.check(now, &mut effects);
            // Its late effects, such as the output of a background job, get the usual check.
            self.attempt.is_current = false;
        } else if self.needs_check() && !self.has_timer {
            self.has_timer = true;
            effects.push(Effect::SetTimer((self.check_duration * PAUSE_FACTOR).clamp(PAUSE_MIN, PAUSE_MAX)));
        }
        effects
    }

    fn note_change(&mut self, cluster: &Snapshot) {
        let before = self.attempt.commands_ended.replace(cluster.commands_ended);
        self.attempt.is_due |= before.is_some_and(|count| count != cluster.commands_ended);
        self.attempt.is_current = false;
    }

    fn start_over(&mut self, cluster: &Snapshot, effects: &mut Vec<Effect>) {
        if matches!(self.status, Status::Closed | Status::Preparing) {
            return;
        }

        let gives_up_work = cluster.is_touched && !self.is_solved();
        self.is_confirming = gives_up_work && !self.is_confirming;
        if !self.is_confirming {
            self.hints.hide_all();
            effects.push(Effect::StartOver);
        }
    }

    /// Another request would replace the unanswered one, and a busy cluster would never get a verdict.
    fn needs_check(&self) -> bool {
        self.status == Status::Ready && !self.attempt.is_current && self.attempt.asked_at.is_none() && !self.is_solved()
    }

    fn check(&mut self, now: u64, effects: &mut Vec<Effect>) {
        self.attempt.asked_at = Some(now);
        self.attempt.is_current = true;
        self.attempt.is_due = false;
        self.attempt.checked_change.clone_from(&self.attempt.latest_change);
        effects.push(Effect::Check);
    }

    /// Help that relied on an outdated verdict could be about work that has just been done.
    fn help_when_current(&mut self, now: u64, effects: &mut Vec<Effect>) {
        if !self.attempt.is_current && !self.is_solved() {
            self.check(now, effects);
        } else if self.attempt.asked_at.is_none() {
            self.help(effects);
        }
    }

    fn help(&mut self, effects: &mut Vec<Effect>) {
        if std::mem::take(&mut self.attempt.awaits_hint) && !self.is_dead_end() {
            self.hints.reveal();
            self.record_help(effects);
        }
        if std::mem::take(&mut self.attempt.awaits_why) {
            effects.push(Effect::AskWhy(self.hints.unfinished().next()));
            self.record_help(effects);
        }
    }

    fn record_help(&self, effects: &mut Vec<Effect>) {
        effects.extend((!self.is_solved()).then_some(Effect::RecordMerit(Merit::TookHelp)));
    }

    fn take_verdict(
        &mut self,
        mut verdict: Verdict,
        log: &[Logged],
        cluster: &Snapshot,
        now: u64,
        effects: &mut Vec<Effect>,
    ) {
        let Some(asked_at) = self.attempt.asked_at.take() else { return };
        self.check_duration = now.saturating_sub(asked_at);
        self.attempt.judged_change.clone_from(&self.attempt.checked_change);

        if !goals::is_dead_end(&verdict) {
            self.attempt.harmless_inputs = Some(log.len());
            self.attempt.way_back = None;
        } else if !self.is_dead_end() {
            self.attempt.way_back = find_way_back(log, self.attempt.harmless_inputs);
        }

        // On the way, you may have removed something in order to make it again, so a loss only counts at the goal.
        let marks = goals::marks(&verdict, self.item_count);
        if let Some(removal) = cluster.removal.as_ref().filter(|_| verdict.reached) {
            self.attempt.way_back.clone_from(&removal.cause);
            if removal.is_harm {
                verdict = Verdict { reached: false, says: removal.sentence.clone() };
                self.attempt.wants_feedback = true;
            } else {
                self.attempt.remark.clone_from(&removal.sentence);
            }
        }

        if verdict.reached {
            effects.extend((!cluster.is_foreign).then_some(Effect::RecordProgress { is_solved: true }));
            effects.push(Effect::AnnounceSolved);
        }

        let was_unsolved = std::mem::replace(&mut self.attempt.was_unsolved, !verdict.reached);
        let is_own_work = (was_unsolved || !verdict.reached) && !cluster.is_foreign;
        if std::mem::take(&mut self.attempt.has_run_why) && is_own_work {
            effects.push(Effect::RecordMerit(Merit::TookHelp));
        }
        if verdict.reached && is_own_work {
            effects.push(Effect::RecordMerit(Merit::Solved));
        }

        self.hints.set_marks(marks);
        self.attempt.verdict = Some(verdict);

        if std::mem::take(&mut self.attempt.awaits_feedback) {
            self.attempt.rejected_at = Some(log.len());
        }
        self.attempt.rejected_at.take_if(|length| *length != log.len());

        if self.feedback() != Feedback::Nothing {
            effects.push(Effect::AskForDebrief);
        }
        self.help(effects);
    }
}

/// The first action since the goal was last within reach. If there is none, an earlier action has had a late effect, or
/// the page was reloaded. Then it is the last action, and the check in the earlier world can lead further back.
fn find_way_back(log: &[Logged], harmless_inputs: Option<usize>) -> Option<Deed> {
    let action = |(input, logged)| Deed::of(input, logged);
    let first_unchecked = harmless_inputs.and_then(|count| log.iter().enumerate().skip(count).find_map(action));
    first_unchecked.or_else(|| log.iter().enumerate().rev().find_map(action))
}
