//! Opens a session again after the simulation has failed or hung, without the command that caused it.
//!
//! To find that command, the session is replayed without one suspect at a time, the most likely first, until the world
//! continues to work.

use super::{Notice, Phase, WorldLink};
use crate::base::dom;
use calendar::micros::SECOND;
use leptos::prelude::{UpdateValue, WithValue};
use protocol::{Input, Logged, REPLAY_REPORT_INTERVAL, Session, TerminalId};

/// The most sessions to try before the page asks the learner.
const SUSPECTS_MAX: usize = 8;
/// The most characters of a command that are shown.
const TEXT_MAX: usize = 80;
/// How far a replay can be ahead of its last progress report, with a margin, in microseconds of world time.
const AHEAD: u64 = 2 * REPLAY_REPORT_INTERVAL;
/// How far the world must get past the moment of a failure before the omitted input is named, in microseconds.
const PROOF: u64 = 2 * SECOND;

/// Whether the simulation itself stopped, because of a panic or a lack of memory. Code that did not load causes other
/// errors.
pub fn is_panic(reason: &str) -> bool {
    ["RuntimeError", "RangeError", "InternalError"].iter().any(|name| reason.contains(name))
}

/// How long Ctrl-C may stay unanswered before the worker is replaced, in milliseconds.
const PATIENCE: i32 = 5_000;

/// Why the worker is replaced.
#[derive(Clone, Copy)]
pub enum Failure {
    Panic,
    /// It has exceeded its budget (`js/start-worker.js`).
    Memory,
    Hang,
}

impl Failure {
    pub fn of(reason: &str) -> Self {
        if reason.contains("out of memory") { Self::Memory } else { Self::Panic }
    }

    fn words(self) -> &'static str {
        match self {
            Self::Panic => "made the simulation fail",
            Self::Memory => "needed more than the 768 MiB of memory that a cluster may use",
            Self::Hang => "did not stop for Ctrl-C",
        }
    }
}

/// The search for the input to omit.
pub struct Recovery {
    /// The session with all inputs.
    whole: Session,
    /// Indexes into its log, the most likely last.
    suspects: Vec<usize>,
    /// What to say once the world has lasted without the current suspect.
    finding: Option<String>,
}

impl Recovery {
    /// Starts the search with a session, the inputs that were sent but not confirmed, and the progress of a replay.
    pub fn of(mut whole: Session, sent: impl IntoIterator<Item = Input>, replayed: Option<u64>) -> Self {
        let logged = whole.log.len();
        let at = whole.now;
        whole.log.extend(sent.into_iter().map(|input| Logged { at, input }));
        let reached = replayed.map_or(u64::MAX, |at| at.saturating_add(AHEAD));
        let known = if replayed.is_some() { logged } else { whole.log.len() };
        let mut suspects: Vec<usize> = (0..known).filter(|place| whole.log[*place].at <= reached).collect();
        suspects.sort_by_key(|place| (is_under_way(&whole, *place), *place));
        suspects.drain(..suspects.len().saturating_sub(SUSPECTS_MAX));
        Self { whole, suspects, finding: None }
    }

    /// Whether a session is the one that was opened last, without further inputs.
    fn is_about(&self, session: &Session) -> bool {
        session.seed == self.whole.seed && session.log.len() + 1 == self.whole.log.len()
    }

    /// Whether a session has failed again although the current suspect is missing. What was typed since then is kept.
    fn goes_on(&mut self, session: &Session, sent: &[Input]) -> bool {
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

    /// The session without the next suspect, and the suspect's name.
    fn next(&mut self) -> Option<(Session, String)> {
        let place = self.suspects.pop()?;
        let mut session = self.whole.clone();
        let Logged { at, input } = session.log.remove(place);
        if let Input::Submit { terminal, .. } = &input {
            let next = session.log[place..].iter().find(|later| submits(&later.input, *terminal));
            let until = next.map_or(u64::MAX, |next| next.at);
            session.ended.retain(|ended| ended.terminal != *terminal || !(at..until).contains(&ended.at));
        }
        Some((session, name(&input)))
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

fn name(input: &Input) -> String {
    match input {
        Input::Submit { text, .. } => {
            let text = text.trim();
            let short: String = text.chars().take(TEXT_MAX).collect();
            format!("The command \"{short}{}\"", if short.len() < text.len() { "…" } else { "" })
        }
        Input::Fault { component, .. } => format!("What you did to {component}"),
        _ => "An input".to_owned(),
    }
}

impl WorldLink {
    /// Replaces the worker if it does not take the Ctrl-C that was just sent. This ends any loop, even one that never
    /// gives way to the clock.
    pub(super) fn watch_interrupt(self) {
        let state = move || self.inner.with_value(|inner| (inner.begun, inner.heard));
        let may_work = move || self.can_answer.get_untracked() && !self.fetching.get_untracked();
        let (before, could_work) = (state(), may_work());
        dom::after(PATIENCE, move || {
            let is_interrupt = |input: &Input| matches!(input, Input::Interrupt { .. });
            let is_open = state().0 == before.0 && self.inner.with_value(|inner| inner.sent.iter().any(is_interrupt));
            if !is_open || self.phase.get_untracked() != Phase::Ready {
                return;
            }
            // The worker may be busy with an earlier input, or wait for code, and hang afterwards.
            if state() != before || !could_work || !may_work() {
                return self.watch_interrupt();
            }
            self.inner.update_value(|inner| inner.sent.retain(|input| !is_interrupt(input)));
            self.recover(Failure::Hang);
        });
    }

    /// Names the omitted input once the world has got past its failure.
    pub(super) fn confirm_recovery(self, now: u64) {
        let finding = self.inner.try_update_value(|inner| {
            inner.recovery.as_mut().filter(|recovery| now >= recovery.whole.now + PROOF)?.finding.take()
        });
        if let Some(text) = finding.flatten() {
            self.notice.set(Some(Notice { text, offer: None }));
        }
    }

    /// Opens the session again without the input that caused the failure; `false` if that was not found.
    pub(super) fn recover(self, failure: Failure) -> bool {
        let is_ready = self.phase.get_untracked() == Phase::Ready;
        let has_suspect = self.inner.try_update_value(|inner| {
            let session = inner.keeper.session();
            let sent = Vec::from_iter(std::mem::take(&mut inner.sent));
            let earlier = inner.recovery.take_if(|recovery| recovery.goes_on(&session, &sent));
            let mut recovery =
                earlier.unwrap_or_else(|| Recovery::of(session, sent, (!is_ready).then_some(inner.replayed)));
            let Some((session, name)) = recovery.next() else {
                inner.keeper.replace(recovery.whole);
                inner.recovery = None;
                return false;
            };
            recovery.finding = Some(format!("{name} {}. Your session was opened again without it.", failure.words()));
            inner.keeper.replace(session);
            inner.recovery = Some(recovery);
            true
        });
        if has_suspect != Some(true) {
            self.notice.set(None);
            return false;
        }
        let text = format!("One of your inputs {}. Your session is being replayed to find it.", failure.words());
        self.notice.set(Some(Notice { text, offer: None }));
        self.store_soon();
        self.load();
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
            let (session, name) = recovery.next()?;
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
        recovery.finding = recovery.next().map(|(_, name)| name);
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
