//! Tries command lines in forks. Each line begins on the same stage, so a wrong answer to a drill leaves nothing behind.

use super::check::{Check, TURNS};
use crate::sent_lines::SentRecords;
use machine_api::Job;
use protocol::objects::Packed;
use protocol::trial::{ERRORS, End, Line, OUTPUT, Outcome, Trial};
use protocol::{CommandState, ConsoleChunk, Input, KeysQuery, PromptState, Stream, TerminalId};
use world::World;

const TERMINAL: TerminalId = TerminalId(0);
/// How often to look whether a line has ended, in microseconds.
const STRIDE: u64 = 50_000;
/// The most bytes that a line may print.
const OUTPUT_MAX: usize = 256 << 10;
/// The most characters of a script's output.
const SAYS_MAX: usize = 16_000;

/// The stage, and the trial that is running.
#[derive(Default)]
pub struct Trials {
    stage: Option<Box<World>>,
    running: Option<Box<Running>>,
    /// The line of the latest trial, and the fork of [`Trials::after_line`].
    latest: Option<(Line, Option<Box<World>>)>,
}

struct Running {
    step: Step,
    scripts: std::vec::IntoIter<String>,
    outcome: Outcome,
}

enum Step {
    Line(Typed),
    Script(Check),
    Idle(World),
}

/// A line that runs in the terminal of a fork.
struct Typed {
    fork: World,
    meanwhile: Box<dyn Job>,
    /// The world times of the next and of the last look at it.
    next: u64,
    limit: u64,
    turns: u32,
    printed: usize,
}

impl Trials {
    /// The world in whose forks lines are tried, once a trial has prepared one.
    pub(crate) fn stage(&self) -> Option<&World> {
        self.stage.as_deref()
    }

    pub(crate) fn is_running(&self) -> bool {
        self.running.is_some()
    }

    /// A fork in which only the line of the latest trial has run, without the scripts that have changed the first one.
    /// `None` if there is no such line, or its trial has not ended.
    pub(crate) fn after_line(&mut self, world: &World) -> Option<&World> {
        let (line, fork) = self.latest.as_mut().filter(|_| self.running.is_none())?;

        Some(fork.get_or_insert_with(|| {
            let mut typed = Typed::start(self.stage.as_deref().unwrap_or(world).fork(), line.clone());
            // The trial has loaded all code that the line needs.
            typed.advance(&mut Vec::new());
            Box::new(typed.fork)
        }))
    }

    /// Starts a trial in place of the running one.
    pub fn start(&mut self, world: &World, trial: Trial) {
        self.latest = trial.line.clone().map(|line| (line, None));
        let step = match trial.line {
            Some(line) => Step::Line(Typed::start(self.stage().unwrap_or(world).fork(), line)),
            None => Step::Idle(world.fork()),
        };
        self.running =
            Some(Box::new(Running { step, scripts: trial.scripts.into_iter(), outcome: Outcome::default() }));
    }

    /// Runs the trial to its end; `None` if there is none, or while it waits for the code of a program.
    pub fn advance(&mut self) -> Option<Outcome> {
        loop {
            let Running { step, outcome, .. } = self.running.as_deref_mut()?;
            match step {
                Step::Line(typed) => {
                    outcome.end = Some(typed.advance(&mut outcome.console)?);
                    outcome.lines = SentRecords::default().news(&typed.fork);
                    outcome.store = Packed::of(&reports::still_store(&typed.fork, &KeysQuery::default()));
                }
                Step::Script(check) => outcome.verdicts.push(check.advance()?),
                Step::Idle(_) => {}
            }
            let Running { step, mut scripts, mut outcome } = *self.running.take()?;
            let mut fork = match step {
                Step::Line(typed) => typed.with_files(&outcome.console),
                Step::Script(check) => check.fork,
                Step::Idle(fork) => fork,
            };
            let Some(script) = scripts.next() else {
                if outcome.end.is_none() {
                    // Completion needs a shell, and the notices of the scripts are not about any line.
                    fork.open_terminal(TERMINAL);
                    fork.run_until(fork.now());
                    fork.take_console(OUTPUT_MAX);
                    outcome.store = Packed::of(&reports::still_store(&fork, &KeysQuery::default()));
                    self.stage = Some(Box::new(fork));
                }
                return Some(outcome);
            };
            let mut check = Check::in_fork(fork, &script);
            check.says_max = SAYS_MAX;
            self.running = Some(Box::new(Running { step: Step::Script(check), scripts, outcome }));
        }
    }
}

impl Typed {
    fn start(mut fork: World, line: Line) -> Self {
        fork.open_terminal(TERMINAL);
        fork.apply(&Input::Submit { terminal: TERMINAL, text: line.text });
        let (meanwhile, now) = (fork.begin(&line.meanwhile), fork.now());
        let limit = now + u64::from(line.seconds) * 1_000_000;
        Self { fork, meanwhile, next: now + STRIDE, limit, turns: TURNS, printed: 0 }
    }

    fn advance(&mut self, console: &mut Vec<ConsoleChunk>) -> Option<End> {
        loop {
            let is_in_time = self.fork.advance(self.next, &mut || {
                self.turns = self.turns.saturating_sub(1);
                self.turns > 0
            });
            if !is_in_time && self.fork.is_fetching() {
                return None;
            }
            for chunk in self.fork.take_console(OUTPUT_MAX).into_iter().filter(|chunk| chunk.stream != Stream::Echo) {
                self.printed += chunk.text.len();
                console.push(chunk);
            }
            let end = self.end();
            let is_spent = !is_in_time || self.next >= self.limit || self.printed >= OUTPUT_MAX;
            if is_spent || end != End::Running && self.meanwhile.code().is_some() {
                return Some(end);
            }
            self.next += STRIDE;
        }
    }

    fn end(&self) -> End {
        match self.fork.prompts().first().map(|prompt| (prompt.state, prompt.takes_keys)) {
            Some((_, true)) => End::FullScreen,
            Some((PromptState::Continuation, _)) => End::Incomplete,
            Some((PromptState::Running, _)) => End::Running,
            _ => match self.fork.commands().last().map(|command| command.state) {
                Some(CommandState::Ended { code, .. }) => End::Exited(code),
                Some(CommandState::Running) => End::Running,
                // A comment is no command.
                None => End::Exited(0),
            },
        }
    }

    /// The fork, with the output of the line in its files.
    fn with_files(mut self, console: &[ConsoleChunk]) -> World {
        // A line that only waits goes on, so that the scripts see the lock that it holds. A busy one would starve them.
        if self.turns == 0 || self.printed >= OUTPUT_MAX {
            self.fork = self.fork.fork();
        }
        for (path, stream) in [(OUTPUT, Stream::Out), (ERRORS, Stream::Err)] {
            let text: String =
                console.iter().filter(|chunk| chunk.stream == stream).map(|chunk| &*chunk.text).collect();
            self.fork.machine_mut().write(path, text.as_bytes());
        }
        self.fork
    }
}
