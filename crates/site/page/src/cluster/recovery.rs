//! Opens a session again after the simulation has failed or hung, without the command that caused it.
//!
//! To find that command, the session is replayed without one suspect at a time, the most likely first, until the world
//! continues to work. If none is the cause, the session opens paused before the failure. A copy keeps the whole log.

use super::disks::Event;
use super::{Cluster, Effect, Notice, Phase, wording};
use crate::session::Record;
use crate::store::{Browser, Remark};
use calendar::micros::SECOND;
use protocol::{ClockControl, Input, Logged, REPLAY_REPORT_INTERVAL, Session, TerminalId};

/// The most sessions to try before the page asks the learner.
const SUSPECTS_MAX: usize = 8;
/// How far a replay can be ahead of its last progress report, with a margin, in microseconds of world time.
const AHEAD: u64 = 2 * REPLAY_REPORT_INTERVAL;
/// How far the world must get past the moment of a failure before the omitted input is named, in microseconds.
const PROOF: u64 = 2 * SECOND;

/// How the worker begins the message of a panic. Browsers put words of their own before it.
const PANIC: &str = "panicked at ";

/// Whether the simulation itself stopped, because of a panic or a lack of memory. Code that did not load causes other
/// errors.
fn is_panic(reason: &str) -> bool {
    [PANIC, "RuntimeError", "RangeError", "InternalError"].iter().any(|name| reason.contains(name))
}

/// The state of the worker when the wait for its answer to Ctrl-C began.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct InterruptWatch {
    run: u64,
    confirmed: u64,
    can_answer: bool,
    is_fetching: bool,
}

impl InterruptWatch {
    /// How long Ctrl-C may stay unanswered before the worker is replaced.
    pub const TIMEOUT_MS: i32 = 5_000;
}

/// Why the worker is replaced.
#[derive(Clone, Copy)]
pub enum Failure {
    Panic,
    /// It has exceeded its budget (`js/start-worker.js`).
    Memory,
    Hang,
    /// Ctrl-C was pressed while the world stood still, waiting for the code of a command.
    Download,
}

impl Failure {
    pub fn of(reason: &str) -> Self {
        if reason.contains("out of memory") { Self::Memory } else { Self::Panic }
    }
}

/// The search for the input to omit.
pub struct Recovery {
    /// The session with all inputs.
    whole: Session,
    /// Indexes into its log, the most likely last.
    suspects: Vec<usize>,
    /// What to say once the world has lasted without the current suspect.
    finding: Option<Notice>,
    /// The last world time that was reported before the first failure.
    last_alive_at: u64,
    /// Whether the search has failed, and the session is being opened at that time instead.
    is_going_back: bool,
}

impl Recovery {
    /// Starts the search with a session, the inputs that were sent but not confirmed, and the progress of a replay.
    pub fn of(mut whole: Session, sent: impl IntoIterator<Item = Input>, replayed: Option<u64>) -> Self {
        let logged = whole.log.len();
        let at = whole.now;
        whole.log.extend(sent.into_iter().map(|input| Logged { at, input }));
        let reached = replayed.map_or(u64::MAX, |at| at.saturating_add(AHEAD));
        let known = if replayed.is_some() { logged } else { whole.log.len() };
        let mut suspects: Vec<usize> = (usize::from(whole.first_disks().is_some())..known)
            .filter(|place| whole.log[*place].at <= reached)
            .collect();
        suspects.sort_by_key(|place| (is_under_way(&whole, *place), *place));
        suspects.drain(..suspects.len().saturating_sub(SUSPECTS_MAX));
        Self { whole, suspects, finding: None, last_alive_at: replayed.unwrap_or(at), is_going_back: false }
    }

    /// Whether a session is the one that was opened last, without further inputs.
    fn is_about(&self, session: &Session) -> bool {
        session.seed == self.whole.seed && session.log.len() + 1 == self.whole.log.len()
    }

    /// Whether a session has failed again although the current suspect is missing. What was typed since then is kept.
    fn goes_on(&mut self, session: &Session, sent: &[Input]) -> bool {
        if self.is_going_back {
            return true;
        }
        if self.finding.is_none() {
            return sent.is_empty() && self.is_about(session);
        }
        self.whole.now = self.whole.now.max(session.now);
        let (known, at) = (self.whole.log.len(), self.whole.now);
        self.whole.log.extend(session.log.iter().skip(known - 1).cloned());
        self.whole.log.extend(sent.iter().map(|input| Logged { at, input: input.clone() }));
        self.suspects = (known..self.whole.log.len()).chain(self.suspects.iter().copied()).collect();
        true
    }

    /// The session without the next suspect, and that suspect.
    fn next(&mut self) -> Option<(Session, Input)> {
        let place = self.suspects.pop()?;
        let mut session = self.whole.clone();
        let Logged { at, input } = session.log.remove(place);
        if let Input::Submit { terminal, .. } = &input {
            let next = session.log[place..].iter().find(|later| submits(&later.input, *terminal));
            let until = next.map_or(u64::MAX, |next| next.at);
            session.ended.retain(|ended| ended.terminal != *terminal || !(at..until).contains(&ended.at));
        }
        Some((session, input))
    }

    /// The next session to open; `None` if all have failed.
    fn next_trial(&mut self, failure: Failure) -> Option<Session> {
        if let Some((session, omitted)) = self.next() {
            self.finding = Some(wording::recovered(&omitted, failure));
            return Some(session);
        }

        let earlier_inputs = self.whole.log.partition_point(|logged| logged.at < self.last_alive_at);
        if self.is_going_back || earlier_inputs == 0 {
            return None;
        }
        self.is_going_back = true;
        self.finding = Some(wording::paused_before(failure));

        let mut session = self.whole.clone();
        session.cut(earlier_inputs, self.last_alive_at);
        Some(session)
    }
}

fn submits(input: &Input, at: TerminalId) -> bool {
    matches!(input, Input::Submit { terminal, .. } if *terminal == at)
}

/// Whether an input is a command that had not finished.
fn is_under_way(session: &Session, place: usize) -> bool {
    let Logged { at, input: Input::Submit { terminal, .. } } = &session.log[place] else { return false };
    !session.ended.iter().any(|ended| ended.terminal == *terminal && ended.at >= *at)
}

impl<B: Browser> Cluster<'_, B> {
    /// The worker has ended with an error, or did not load.
    pub fn worker_died(&mut self, reason: &str) {
        if let Some(start) = reason.find(PANIC) {
            self.state.last_panic = Some(reason[start..].to_owned());
        }

        let is_recovering = is_panic(reason) && (self.tell_disks(Event::Failed) || self.recover(Failure::of(reason)));
        if !is_recovering {
            self.fail(reason);
        }
    }

    fn interrupt_watch(&self) -> InterruptWatch {
        InterruptWatch {
            run: self.runs,
            confirmed: self.run.confirmed,
            can_answer: self.state.can_answer,
            is_fetching: self.state.is_fetching,
        }
    }

    /// Whether Ctrl-C is meant for the latest input, a command that has only just begun. Omitting an older one would undo work.
    fn interrupts_new_command(&self) -> bool {
        let session = self.session();
        let Some(Logged { at, input: Input::Submit { terminal, .. } }) = session.log.last() else { return false };
        let interrupts_it =
            |input: &Input| matches!(input, Input::Interrupt { terminal: target } if target == terminal);

        self.run.now.saturating_sub(*at) < SECOND
            && is_under_way(session, session.log.len() - 1)
            && self.run.unconfirmed.iter().all(interrupts_it)
    }

    pub(super) fn watch_interrupt(&mut self) {
        self.emit(Effect::WatchInterrupt(self.interrupt_watch()));
    }

    /// Replaces the worker if it has not taken Ctrl-C. This ends any loop, even one that never gives way to the clock.
    pub fn interrupt_timed_out(&mut self, before: InterruptWatch) {
        let is_interrupt = |input: &Input| matches!(input, Input::Interrupt { .. });
        let is_unanswered = self.runs == before.run && self.run.unconfirmed.iter().any(is_interrupt);
        if !is_unanswered || self.state.phase != Phase::Ready {
            return;
        }

        // The worker may be busy with an earlier input, or wait for code, and hang afterward.
        let must_wait = !before.can_answer || before.is_fetching && !self.interrupts_new_command();
        if self.interrupt_watch() != before || must_wait {
            return self.watch_interrupt();
        }

        self.run.unconfirmed.retain(|input| !is_interrupt(input));
        if before.is_fetching {
            // A log cannot say that code was missing, so the command has to leave it.
            self.recovery = None;
            self.recover(Failure::Download);
        } else if !self.tell_disks(Event::Failed) {
            self.recover(Failure::Hang);
        }
    }

    /// Says what was omitted, and stores the trial, once its world has got past the failure or has paused before it.
    pub(super) fn confirm_recovery(&mut self) {
        let proven = self
            .recovery
            .as_mut()
            .filter(|recovery| recovery.is_going_back || self.run.now >= recovery.whole.now + PROOF);
        let Some(finding) = proven.and_then(|recovery| recovery.finding.take()) else { return };
        self.recovery.take_if(|recovery| recovery.is_going_back);
        self.state.notice = Some(finding);

        if let Some(whole) = self.keeper.before_recovery.take().map(|record| record.course())
            && self.keeper.record.course().inputs_at(whole.digest()).is_none()
        {
            self.keep_original(whole, Remark::BeforeRecovery);
        }
        self.tell_disks(Event::Opened);
        self.store_soon();
    }

    /// Opens the next trial of the session; `false` if there is none.
    fn recover(&mut self, failure: Failure) -> bool {
        let session = self.session().clone();
        let sent = Vec::from(std::mem::take(&mut self.run.unconfirmed));
        let replayed = (self.state.phase != Phase::Ready).then_some(self.run.now);
        let earlier = self.recovery.take_if(|recovery| recovery.goes_on(&session, &sent));
        let mut recovery = earlier.unwrap_or_else(|| Recovery::of(session, sent, replayed));

        let Some(trial) = recovery.next_trial(failure) else {
            self.keeper.replace(recovery.whole);
            self.keeper.before_recovery = None;
            self.recovery = None;
            self.state.notice = None;
            return self.tell_disks(Event::RecoveryFailed);
        };

        self.keeper.before_recovery.get_or_insert_with(|| Record::continuing(self.keeper.record.course()));
        self.keeper.replace(trial);
        let is_going_back = recovery.is_going_back;
        self.recovery = Some(recovery);

        self.state.notice = Some(wording::recovering(failure));
        self.load();
        if is_going_back {
            self.control_clock(ClockControl::Pause);
        }
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocol::{Ended, Setup};

    fn submit(terminal: u32, text: &str) -> Input {
        Input::Submit { terminal: TerminalId(terminal), text: text.into() }
    }

    fn session(inputs: &[(u64, u32, &str, Option<u64>)]) -> Session {
        let mut session = Session::fresh(1, Setup::default());
        for (at, terminal, text, end) in inputs {
            session.log.push(Logged { at: *at, input: submit(*terminal, text) });
            let terminal = TerminalId(*terminal);
            session.ended.extend(end.map(|at| Ended { terminal, at, code: 0, digest: 0 }));
            session.now = *at + 5;
        }
        session
    }

    /// The names of the suspects in order. The world must accept every session.
    fn suspects(mut recovery: Recovery) -> Vec<String> {
        let next = || {
            let (session, input) = recovery.next()?;
            let name = wording::input_name(&input);
            assert_eq!(session.check(), Ok(()));
            assert!(recovery.is_about(&session), "{name}");
            Some(name)
        };
        std::iter::from_fn(next).collect()
    }

    #[test]
    fn unfinished_commands_are_suspected_first_then_the_latest() {
        let told = session(&[(10, 0, "one", Some(12)), (20, 1, "two", None), (30, 0, "three", Some(31))]);
        let sent = vec![submit(0, "four")];
        let names = |words: [&str; 4]| words.map(|word| format!("The command \"{word}\""));
        assert_eq!(suspects(Recovery::of(told.clone(), sent, None)), names(["four", "two", "three", "one"]));
        assert_eq!(suspects(Recovery::of(told.clone(), [], None)), names(["two", "three", "one", ""])[..3]);
        assert_eq!(suspects(Recovery::of(session(&[]), [], None)), Vec::<String>::new());
        let many: Vec<_> = (0..100).map(|at| (at, 0, "again", Some(at))).collect();
        assert_eq!(suspects(Recovery::of(session(&many), [], None)).len(), SUSPECTS_MAX);
    }

    #[test]
    fn only_inputs_that_were_replayed_are_suspects() {
        let told = session(&[(10, 0, "early", Some(11)), (10 * AHEAD, 0, "late", None)]);
        let names = suspects(Recovery::of(told, [submit(0, "typed meanwhile")], Some(0)));
        assert_eq!(names, ["The command \"early\""]);
    }

    #[test]
    fn other_commands_keep_their_results() {
        let told = session(&[(10, 0, "one", Some(12)), (20, 0, "two", Some(22)), (30, 0, "three", Some(33))]);
        let mut recovery = Recovery::of(told.clone(), [], None);
        recovery.suspects = vec![1];
        let (session, _) = recovery.next().expect("there is a suspect");
        let times = |session: &Session| -> Vec<(u64, u64)> {
            session.log.iter().zip(&session.ended).map(|(logged, ended)| (logged.at, ended.at)).collect()
        };
        assert_eq!(times(&session), [(10, 12), (30, 33)]);
        assert_eq!(recovery.whole, told);
    }

    #[test]
    fn a_wrong_suspect_comes_back_with_what_was_typed_meanwhile() {
        let typed = [(10, 0, "cause &", Some(11)), (20, 0, "harmless", Some(21)), (30, 0, "later", None)];
        let mut recovery = Recovery::of(session(&typed[..2]), [], None);
        recovery.finding = recovery.next().map(|(_, input)| wording::recovered(&input, Failure::Panic));
        assert!(recovery.goes_on(&session(&[typed[0], typed[2]]), &[]));
        assert_eq!(recovery.next().map(|(next, _)| next.log), Some(session(&typed[1..]).log));
    }

    #[test]
    fn only_errors_of_the_simulation_are_panics() {
        for (reason, expected) in [
            ("Uncaught RuntimeError: unreachable", true),
            ("RuntimeError: Unreachable code should not be executed", true),
            ("Uncaught RangeError: Maximum call stack size exceeded", true),
            ("Uncaught TypeError: Failed to fetch", false),
            ("its code could not be loaded", false),
        ] {
            assert_eq!(is_panic(reason), expected, "{reason}");
        }
    }
}
