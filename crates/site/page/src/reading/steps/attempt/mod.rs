//! The work on one step: plays its solution on request, and decides when to check it and when to give up.

mod reply;

use super::copying::{Sequel, sequel};
use super::harm;
use super::shell;
use super::text::Text;
use super::typed::{has_typed, is_line_of, is_part_of, stages};
use crate::cluster::Cluster;
use crate::reading::flow::{Effect, Order};
use crate::reading::transcript::{Entry, News, Transcript, is_prompt_free};
use crate::reading::trouble::{Cause, quoted};
use crate::store::Browser;
use calendar::micros::SECOND;
use lesson::judge::{self, Judgment, Loss, Reply};
use lesson::step::{Task, check_interval, press_targets};
use lesson::{Move, goals};
use protocol::{Frame, Verdict};

/// How long a move waits for the prompt or for a leader, and a step for a cluster with a known defect.
const SHORT_TIMEOUT: u64 = 8 * SECOND;
/// How long the commands of a solution may run.
const COMMAND_TIMEOUT: u64 = 300 * SECOND;
/// After how long running commands may be stuck.
const STUCK_TIME: u64 = 15 * SECOND;
/// The pause after a button, as in the prover.
const PRESS_PAUSE: u64 = SECOND;

/// How far the current step is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Progress {
    /// It is the reader's turn. With a sentence about their latest try, which may be empty.
    Open(String),
    /// It is still the reader's turn, after a try that was refused. With the reply, which says how the try differs.
    Wrong(String),
    /// Its solution is running.
    Running,
    /// The solution or the reader's own answer has run, and the cluster needs time. With what is missing.
    Waiting(String),
}

/// The step of an attempt.
#[derive(Clone, Copy)]
pub(super) struct Step<'a> {
    pub index: usize,
    pub task: &'a Task,
    pub earlier: &'a [Task],
    pub text: &'a Text,
    /// The world time since which it is current.
    pub began_at: u64,
    /// Whether the page is to do it.
    pub is_planned: bool,
}

/// What happens during an attempt.
#[derive(Clone, Copy)]
pub(super) enum Event<'a> {
    /// A frame that the transcript has taken, with what was new in it.
    Frame { frame: &'a Frame, news: News },
    /// The reader asks for a check.
    Check,
    /// The verdict of the latest check.
    Judged(&'a Verdict),
}

/// How far the step's own solution is, whether the page or the reader has typed it. All times are world times.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Solution {
    #[default]
    Untried,
    /// The move with this index is due at this time.
    Due {
        index: usize,
        at: u64,
    },
    /// Commands have been running since this time, and the move with this index follows.
    Running {
        next: usize,
        since: u64,
    },
    /// The runner has the move with this index.
    Ordered(usize),
    Ended {
        at: u64,
    },
}

/// What has become of a check that the reader has asked for.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum AskedCheck {
    #[default]
    None,
    Pending,
    Answered,
}

#[derive(Default)]
pub(super) struct Attempt {
    solution: Solution,
    /// Whether the reader has typed or pressed the solution.
    is_typed: bool,
    /// When a solution that they have typed has last turned out to be a try like any other.
    failed_at: Option<u64>,
    /// How many frames have had [news of a button](News::has_button).
    buttons: usize,
    /// When the reader or the solution has last done something.
    active_at: Option<u64>,
    /// When the latest check began; `None` if one is due.
    checked_at: Option<u64>,
    is_checking: bool,
    /// Whether the latest check began without the expected output. It then only provides the reply.
    is_check_early: bool,
    asked_check: AskedCheck,
    is_reached: bool,
    /// What the check has found missing.
    objection: String,
    is_dead_end: bool,
    /// See [`goals::is_helped`].
    pub is_helped: bool,
    /// Whether the console has shown all that the step asks of it, and what it lacks if it has been compared.
    is_output_accepted: bool,
    mismatch: Option<String>,
    /// The world time from which on the lines of a replayed session belong to the step.
    resumed_from: Option<u64>,
    /// What the judge has found in the reader's own commands, and the reply to them.
    judgment: Judgment,
    reply: Option<Reply>,
    /// The reader's latest change when the reply was made, and whether there has been another one since.
    described_change: reply::LatestChange,
    is_reply_outdated: bool,
    /// What follows the latest line, if the reader has copied that from the step.
    sequel: Option<Sequel>,
    /// Whether the latest check began after the latest activity.
    is_verdict_fresh: bool,
    /// In a step that forbids an outage, the sales that it has cost, and whether a customer may still leave.
    lost_sales: Option<Loss>,
    has_open_sale: bool,
    pub harm: harm::Harm,
}

impl Attempt {
    /// One that plays the solution from this time on.
    pub fn playing(at: u64) -> Self {
        Self::continuing(0, at)
    }

    /// The same, from the move with this index.
    pub fn continuing(index: usize, at: u64) -> Self {
        Self { solution: Solution::Due { index, at }, ..Self::default() }
    }

    /// One in which the reader has pressed all buttons of the solution, the last one at this time.
    pub fn pressed(task: &Task, at: u64) -> Self {
        Self { is_typed: true, ..Self::continuing(task.solution.len(), at) }
    }

    /// One that the reader has begun at this time, before the session was replayed.
    pub fn resumed(from: u64) -> Self {
        Self { resumed_from: Some(from), ..Self::default() }
    }

    /// Lets the reader's own answer take the place of the solution if it only waits for the cluster. Returns whether
    /// it does.
    pub fn adopt_answer(&mut self, now: u64) -> bool {
        let only_waits = self.is_untried() && !self.is_reply_outdated && matches!(self.reply, Some(Reply::Waiting(_)));
        if only_waits {
            self.solution = Solution::Ended { at: now };
            self.notice_activity(now);
        }
        only_waits
    }

    pub fn is_untried(&self) -> bool {
        self.solution == Solution::Untried
    }

    /// Whether the reader has tried an answer of their own, and needs more than time.
    pub fn has_missed(&self) -> bool {
        let has_try = self.judgment.has_try || self.failed_at.is_some();
        let has_own_try = has_try && self.sequel != Some(Sequel::Line) || self.loss().is_some();
        self.is_untried() && has_own_try && matches!(self.reply, Some(Reply::Open(_) | Reply::Wrong(_)))
    }

    /// What the reader has destroyed, unless the page has taken over since.
    pub fn loss(&self) -> Option<&Loss> {
        self.judgment.loss.as_ref().filter(|_| self.is_untried())
    }

    pub fn is_running(&self) -> bool {
        matches!(self.solution, Solution::Due { .. } | Solution::Running { .. } | Solution::Ordered(_))
    }

    /// Whether the commands of the solution have been running for longer than most do, or one of them has failed.
    pub fn may_be_stuck(&self, task: &Task, transcript: &Transcript) -> bool {
        match self.solution {
            Solution::Running { since, .. } => transcript.now > since + STUCK_TIME,
            // The first check may still accept the step.
            Solution::Ended { at } => transcript.now > at + SECOND && self.has_bad_command(task, &transcript.entries),
            _ => false,
        }
    }

    /// Whether the last command of the solution has failed unexpectedly. An earlier one may be meant to.
    pub fn has_bad_command(&self, task: &Task, entries: &[Entry]) -> bool {
        let last = entries.iter().rfind(|entry| is_part_of(task, entry));
        !self.is_output_accepted && last.is_some_and(|entry| entry.last_failure().is_some())
    }

    pub fn has_ended(&self) -> bool {
        matches!(self.solution, Solution::Ended { .. })
    }

    /// Whether a move of the solution is the next thing to happen.
    pub fn has_due_move(&self, task: &Task) -> bool {
        matches!(self.solution, Solution::Due { index, .. } if index < task.solution.len())
    }

    /// The index of the move that the runner has.
    pub fn ordered(&self) -> Option<usize> {
        if let Solution::Ordered(index) = self.solution { Some(index) } else { None }
    }

    /// Whether the reader has asked for a check, and its verdict has arrived.
    pub fn is_answered(&self) -> bool {
        self.asked_check == AskedCheck::Answered
    }

    pub fn is_solved(&self, task: &Task, text: &Text) -> bool {
        self.has_reached_goal(task, text) && !self.harm.is_open()
    }

    fn has_reached_goal(&self, task: &Task, text: &Text) -> bool {
        let is_open = self.is_running() || self.is_refused() || self.lacks_output(task, text) || self.has_open_sale;
        !is_open && (task.check.is_none() || self.is_reached)
    }

    /// The solution itself is never refused, whatever has come before it.
    fn is_refused(&self) -> bool {
        self.is_untried() && self.judgment.is_refused
    }

    fn lacks_output(&self, task: &Task, text: &Text) -> bool {
        text.is_proved() && (task.reads_output() || task.check.is_none()) && !self.is_output_accepted
    }

    pub fn handle(
        &mut self,
        event: Event<'_>,
        step: Step<'_>,
        transcript: &Transcript,
        cluster: &Cluster<impl Browser>,
    ) -> Vec<Effect> {
        let Step { task, text, .. } = step;
        let mut effects = Vec::new();

        match event {
            Event::Judged(verdict) => self.take_verdict(verdict),
            Event::Check => {
                self.asked_check = AskedCheck::Pending;
                self.notice_activity(transcript.now);
                effects.extend(self.check_if_due(step, transcript.now));
            }
            Event::Frame { frame, news } => {
                self.buttons += usize::from(news.has_button);
                let is_typed = || task.solution.is_empty() || news.has_activity && self.was_typed(task, transcript);
                if self.is_untried() && text.is_proved() && is_typed() {
                    self.is_typed = !task.solution.is_empty();
                    self.solution = Solution::Running { next: task.solution.len(), since: frame.now };
                }

                let has_news = self.is_running() || news.has_activity || news.has_output;
                self.follow_commands(task, transcript, cluster);
                self.play(step, frame, cluster, &mut effects);
                if self.is_running() {
                    return effects;
                }

                if has_news && self.lacks_output(task, text) {
                    for entries in stages(task, &transcript.entries) {
                        if !self.is_output_accepted {
                            self.compare_output(step, entries, transcript.now);
                        }
                    }
                }
                let has_lost_sales = self.follow_sales(step, cluster);
                let has_findings = self.harm.collect(cluster);
                if self.is_readers(step) && (has_news || news.has_lines || has_lost_sales || has_findings) {
                    self.judge(step, transcript, cluster);
                }
                if let Some(relapse) = self.harm.findings.relapse.take() {
                    self.note_verdict(&relapse);
                }
                if self.wants_check(step) {
                    effects.extend(self.check_if_due(step, frame.now));
                }
            }
        }

        if self.is_readers(step) {
            let has_reached_goal = self.has_reached_goal(task, text);
            effects.extend(self.harm.review_if_due(step, cluster, has_reached_goal, transcript.now));
        }
        if self.is_untried() && text.is_proved() {
            self.update_reply(step, transcript, cluster);
        }
        effects
    }

    /// Whether the commands so far are the reader's, in a step that the judge knows.
    fn is_readers(&self, step: Step<'_>) -> bool {
        step.text.is_proved() && (self.is_untried() || self.is_typed && !step.is_planned)
    }

    /// Returns whether there is news of lost sales, which can come long after the command that has caused them.
    fn follow_sales(&mut self, step: Step<'_>, cluster: &Cluster<impl Browser>) -> bool {
        if !step.task.forbids_outage {
            return false;
        }

        self.has_open_sale = cluster.sales().waiting > 0;
        let lost_sales = harm::lost_sales(step, cluster);
        std::mem::replace(&mut self.lost_sales, lost_sales) != self.lost_sales
    }

    /// Whether the reader has entered the whole solution, since it has last failed.
    fn was_typed(&self, task: &Task, transcript: &Transcript) -> bool {
        let is_new = |entries: &&[Entry]| entries.last().is_some_and(|entry| Some(entry.started_at) >= self.failed_at);
        self.loss().is_none() && stages(task, &transcript.entries).filter(is_new).any(|it| has_typed(task, it))
    }

    /// Judges the reader's own commands. After a failure or a loss, even the solution is a try like any other.
    fn judge(&mut self, step: Step<'_>, transcript: &Transcript, cluster: &Cluster<impl Browser>) {
        if !step.task.is_asked {
            self.sequel = sequel(step.task, &transcript.entries);
        }

        let replayed = &transcript.replayed_lines;
        let first_own = replayed.iter().position(|line| self.resumed_from.is_some_and(|from| line.started_at >= from));

        let mut entries = vec![judge::Entry { lines: &replayed[first_own.unwrap_or(replayed.len())..], output: None }];
        for entry in &transcript.entries {
            entries.push(judge::Entry { lines: &entry.lines, output: Some(&entry.output) });
        }

        let has_output = !self.lacks_output(step.task, step.text);
        let loss = Loss::gravest([self.harm.findings.loss.clone(), harm::lost_sales(step, cluster)]);
        let judgment = Judgment::of(step.task, &entries, has_output, loss);
        self.is_output_accepted |= judgment.has_other_format;

        // A step that only forbids some output has accepted the failure with it.
        let has_failed = judgment.has_failed && !(self.is_output_accepted && step.task.expected.is_empty());
        if !self.is_untried() && (has_failed || judgment.loss.is_some()) {
            self.solution = Solution::Untried;
            self.failed_at = Some(transcript.now);
        }

        if judgment != self.judgment {
            self.judgment = judgment;
            self.notice_activity(transcript.now);
        }
        // The cluster has to reach the goal again with the corrected answer.
        self.is_reached &= !self.is_refused();
    }

    /// The cluster may have changed, so a check is due.
    pub fn notice_activity(&mut self, now: u64) {
        self.active_at = Some(now);
        self.checked_at = None;
        self.is_verdict_fresh = false;
    }

    fn take_verdict(&mut self, verdict: &Verdict) {
        if !std::mem::take(&mut self.is_checking) {
            return;
        }

        self.note_verdict(verdict);
        self.is_verdict_fresh = self.checked_at.is_some();
        if self.asked_check == AskedCheck::Pending {
            self.asked_check = AskedCheck::Answered;
        }
    }

    fn note_verdict(&mut self, verdict: &Verdict) {
        self.is_reached = verdict.reached && !self.is_refused() && !self.is_check_early;
        self.objection = if verdict.reached { "" } else { goals::read(&verdict.says).0 }.to_owned();
        self.is_dead_end = goals::is_dead_end(verdict);
        self.is_helped = goals::is_helped(verdict);
    }

    /// Whether a verdict can finish the step, or says what it still needs.
    fn wants_check(&self, step: Step<'_>) -> bool {
        let is_needed_for_reply = self.is_untried() && self.judgment.awaits_check();
        !self.is_refused() && (!self.lacks_output(step.task, step.text) || is_needed_for_reply)
    }

    fn check_if_due(&mut self, step: Step<'_>, now: u64) -> Option<Effect> {
        let script = step.task.check.as_ref()?;
        let lacks_output = self.lacks_output(step.task, step.text);
        let has_got_output = self.is_check_early && !lacks_output;
        if self.is_reached || self.is_checking || !has_got_output && now < self.next_check(step.task)? {
            return None;
        }

        self.is_check_early = lacks_output;
        self.is_checking = true;
        self.checked_at = Some(now);
        Some(Effect::Check(script.clone()))
    }

    /// A check forks the world, so it is repeated less and less often, and only for a while after each activity.
    fn next_check(&self, task: &Task) -> Option<u64> {
        let Some(checked_at) = self.checked_at else { return Some(0) };
        let waited = checked_at.saturating_sub(self.active_at?);
        (waited < task.timeout).then(|| checked_at + check_interval(waited))
    }

    /// Makes the next move due once the commands in the console have ended.
    fn follow_commands(&mut self, task: &Task, transcript: &Transcript, cluster: &Cluster<impl Browser>) {
        let now = transcript.now;
        // A line that is typed while another command runs waits in that command's entry.
        let has_own_line = |entry: &Entry| entry.input().lines().any(|line| !line.is_empty() && is_line_of(task, line));

        if let Solution::Running { next, .. } = self.solution
            && !cluster.is_submitting(cluster.state().terminals.active)
            && !cluster.is_catching_up()
            && transcript.entries.iter().all(|entry| entry.has_ended(now) || !has_own_line(entry))
        {
            let is_interrupted = is_interrupted(task, &transcript.entries);
            self.solution = Solution::Due { index: if is_interrupted { task.solution.len() } else { next }, at: now };
        }
    }

    /// Makes the move that is due.
    fn play(&mut self, step: Step<'_>, frame: &Frame, cluster: &Cluster<impl Browser>, effects: &mut Vec<Effect>) {
        let now = frame.now;
        let Solution::Due { index, at } = self.solution else { return };

        match step.task.solution.get(index) {
            _ if now < at => {}
            None => {
                let Self { is_typed, buttons, .. } = *self;
                let solution = Solution::Ended { at: now };
                *self = Self { solution, is_typed, buttons, active_at: Some(now), ..Self::default() };
            }
            Some(Move::Commands(_)) if step.text.has_runner() => {
                effects.push(Effect::Order(Order::Run { step: step.index, block: index }));
                self.solution = Solution::Ordered(index);
            }
            Some(Move::Commands(script)) if is_prompt_free(cluster) => {
                if let Some(preparation) = shell::preparation(step.earlier, cluster) {
                    effects.push(preparation);
                    self.solution = Solution::Due { index, at: now };
                } else {
                    effects.push(Effect::Submit(script.clone()));
                    self.solution = Solution::Running { next: index + 1, since: now };
                }
            }
            Some(Move::Commands(_)) => effects.push(Effect::ShowIdleTerminal),
            Some(Move::Press { component, fault }) => {
                let targets = press_targets(component, *fault, &frame.members);
                // An election may be under way.
                if !targets.is_empty() || now > at + SHORT_TIMEOUT {
                    self.solution = Solution::Due { index: index + 1, at: now + PRESS_PAUSE };
                }
                effects.extend(targets.into_iter().map(|component| Effect::Press { component, fault: *fault }));
            }
        }
    }

    fn compare_output(&mut self, step: Step<'_>, entries: &[Entry], now: u64) {
        let task = step.task;
        let mismatch = |entries: &[Entry]| {
            let own = entries.iter().filter(|entry| counts_for(step, entry));
            let output: String = own.flat_map(|entry| [&*entry.output, &*entry.other_output]).collect();
            task.mismatch(&output)
        };

        // What an earlier try has printed must not spoil the latest one.
        let latest = &entries[entries.len().saturating_sub(1)..];
        self.mismatch = mismatch(entries).filter(|_| mismatch(latest).is_some());
        if task.expected.is_empty() && task.check.is_none() {
            let failure = entries.iter().rfind(|entry| is_part_of(task, entry)).and_then(|entry| entry.last_failure());
            self.mismatch = failure.map(|command| format!("{} has failed.", quoted(command))).or(self.mismatch.take());
        }

        // Only the right commands, once they have ended, show that something is absent.
        let has_ended = latest.iter().all(|entry| entry.has_ended(now));
        let is_conclusive = if task.expected.is_empty() {
            has_ended && !self.is_untried() && latest.iter().all(|entry| is_part_of(task, entry))
        } else {
            has_ended || task.forbidden.is_empty()
        };
        self.is_output_accepted = is_conclusive && self.mismatch.is_none();
    }

    /// The symptom and the cause, if the solution has not led to the goal in time. With `has_defect`, waiting is
    /// unlikely to help.
    pub fn failure(&self, task: &Task, transcript: &Transcript, has_defect: bool) -> Option<(String, Cause)> {
        let is_late = |since: u64, timeout: u64| {
            transcript.now > since + if has_defect { timeout.min(SHORT_TIMEOUT) } else { timeout }
        };

        match self.solution {
            Solution::Untried | Solution::Ordered(_) => None,
            Solution::Due { at, .. } => is_late(at, SHORT_TIMEOUT).then(|| (String::new(), Cause::Busy)),
            Solution::Running { since, .. } => {
                is_late(since, COMMAND_TIMEOUT).then(|| ("The commands have not ended yet.".into(), Cause::OtherState))
            }
            Solution::Ended { at } => {
                let is_interrupted = is_interrupted(task, &transcript.entries);
                // The last check has the last word.
                let awaits_check = self.checked_at.is_some_and(|checked_at| checked_at < at + task.timeout)
                    || self.is_checking && self.active_at == Some(at);
                let has_failed = if is_interrupted {
                    is_late(at, SECOND)
                } else {
                    self.is_dead_end || is_late(at, task.timeout) && (has_defect || !awaits_check)
                };

                let symptom = self.mismatch.as_ref().unwrap_or(&self.objection);
                let cause = match is_interrupted {
                    true if transcript.entries.iter().any(Entry::has_hung) => Cause::Hung,
                    true => Cause::Interrupted,
                    false => Cause::OtherState,
                };
                has_failed.then(|| (symptom.clone(), cause))
            }
        }
    }
}

/// Whether Ctrl-C has ended the solution. One before its latest line has only ended an earlier try.
fn is_interrupted(task: &Task, entries: &[Entry]) -> bool {
    let latest = entries.iter().rposition(|entry| is_part_of(task, entry)).unwrap_or(0);
    entries[latest..].iter().any(|entry| entry.is_interrupted)
}

/// Whether the output of an entry can be the one that a step asks for.
fn counts_for(step: Step<'_>, entry: &Entry) -> bool {
    is_part_of(step.task, entry) || judge::is_wanted_source(step.task, &entry.lines) && !is_earlier_visit(step, entry)
}

/// Whether an entry repeats the `curl` of an earlier step, while this step visits another address. The same page often
/// answers at both.
fn is_earlier_visit(step: Step<'_>, entry: &Entry) -> bool {
    let Some(address) = entry.script.split_whitespace().next_back() else { return false };
    let has = |text: &str| step.task.scripts().any(|script| script.contains(text));

    let is_elsewhere = entry.script.contains("curl ") && has("curl ") && !has(address);
    is_elsewhere && step.earlier.iter().any(|task| is_part_of(task, entry))
}
