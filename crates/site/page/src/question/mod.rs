//! The flow of a question with the picture: your answer, and the cluster that judges it.
//!
//! A question has a worker of its own, from when it needs its cluster until the verdict is complete.

mod answer;
mod bar;
mod reports;
mod terminal;
mod truth;

pub use answer::{Answer, Call, Change, Diagram, ZONE_CAPACITY, Zone};
pub use bar::{Action, Setting};
pub(crate) use terminal::{NO_FULL_SCREEN, visible};
pub use terminal::{Printed, Terminal};
pub use truth::{Mistake, Truth, Turn, Way, Wiring};

use crate::cluster::Scene;
use crate::console::{chips::Chip, line::Line};
use crate::drills::Completion;
use crate::store::kinds::learning::{Level, Levels, Miss};
use calendar::micros::SECOND;
use lesson::question::{Draw, Kind, Question};
use protocol::objects::Packed;
use protocol::trial::{self, Trial};
use protocol::{ClockControl, FromWorld, Input, Stream, ToWorld, Waterfall};
use std::collections::VecDeque;
use terminal::TERMINAL;

/// The speed at which the command of a question runs, in thousandths of real time.
const HURRY: u32 = 8_000;
/// The same after Fast-forward.
const SKIPPING: u32 = 60_000;
/// How long a cluster runs on after your latest input, in microseconds.
const ATTENTION: u64 = 120 * SECOND;
/// How long the command of a clue may take. Without etcd, the API server gives up after a minute.
const CLUE_SECONDS: u32 = 70;

#[derive(Clone, Debug)]
#[expect(clippy::large_enum_variant, reason = "an event is handled at once")]
pub enum Event {
    Start,
    /// Whether you are at it, in a text.
    At(bool),
    /// On the part with this index.
    Press(usize),
    Place(Zone),
    Clear,
    Check,
    ShowHint,
    Type(String),
    Interrupt,
    /// Hurries to the end of the command in the console.
    SkipAhead,
    Complete(Line),
    /// The line has changed on a screen that shows [`Asking::chips`].
    Edited(Line),
    /// A report of the worker, with the current line of the prompt.
    Report(FromWorld, Line),
    /// The worker has ended, for this reason.
    Died(String),
}

#[derive(Clone, Debug, PartialEq)]
#[expect(clippy::large_enum_variant, reason = "an effect is carried out at once")]
pub enum Effect {
    Spawn,
    Send(ToWorld),
    End,
    /// Replaces the line in the prompt.
    Show(Line),
    Finish(Outcome),
}

/// How a question has gone.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Outcome {
    pub is_right: bool,
    pub has_used_hint: bool,
}

impl Outcome {
    /// Writes it into the record. `is_repeated` says that you have just read the explanation of a wrong answer to the
    /// same question, which counts as help and says nothing about tomorrow.
    pub fn record(self, levels: &mut Levels, question: &Question, is_repeated: bool, today: u32) {
        let level = match (self.is_right, self.has_used_hint || is_repeated) {
            (false, _) => Level::Seen,
            (true, true) => Level::Helped,
            (true, false) => Level::Alone,
        };

        levels.reach(&question.path(), level);
        if !is_repeated {
            levels.review(Miss::Question(question.slug.clone()), self.is_right, today);
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Phase {
    /// It has no worker yet.
    Asleep,
    Starting,
    /// The cluster waits for your answer.
    Open,
    /// The command runs, since this world time.
    Running(u64),
    /// The worker is asked what the command has caused.
    Reading,
    Judged(Verdict),
    /// With the end of a sentence.
    Failed(String),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Verdict {
    pub truth: Truth,
    pub mistakes: Vec<Mistake>,
}

/// A command that shows whether a part has stopped, and what it prints in the cluster as you have found it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Evidence {
    pub part: usize,
    pub command: String,
    pub printed: Printed,
}

/// One draw of a question, as you have left it.
pub struct Asking {
    pub draw: Draw,
    seed: u64,
    pub phase: Phase,
    pub answer: Answer,
    /// Whether you have pressed Check.
    pub is_handed_in: bool,
    pub has_used_hint: bool,
    /// Whether your latest press was Check, without enough of an answer.
    is_check_early: bool,

    pub cluster: Scene,
    pub terminal: Terminal,
    /// The lines that you have typed while the cluster starts.
    pub queued: Vec<String>,
    has_typed: bool,
    completion: Completion,
    /// World times in microseconds: the present, and when a running clock pauses.
    now: u64,
    rests_at: Option<u64>,
    hurries_until: Option<u64>,

    /// The id of the question's command, and the time at which it has ended.
    ended: Option<(u64, u64)>,
    messages: Option<Waterfall>,
    /// The part that was stopped at the start. You may have started it since.
    stopped: Option<usize>,
    pub evidence: Vec<Evidence>,
    /// The evidence whose command has not run yet.
    awaited: VecDeque<Evidence>,
    effects: Vec<Effect>,
}

impl Asking {
    /// `seed` shuffles the parts.
    pub fn new(draw: Draw, seed: u64) -> Self {
        Self {
            answer: Answer::empty(&draw, seed),
            draw,
            seed,
            phase: Phase::Asleep,
            is_handed_in: false,
            has_used_hint: false,
            is_check_early: false,
            cluster: Scene::default(),
            terminal: Terminal::default(),
            queued: Vec::new(),
            has_typed: false,
            completion: Completion::default(),
            now: 0,
            rests_at: None,
            hurries_until: None,
            ended: None,
            messages: None,
            stopped: None,
            evidence: Vec::new(),
            awaited: VecDeque::new(),
            effects: Vec::new(),
        }
    }

    pub fn handle(&mut self, event: Event) -> Vec<Effect> {
        let has_console = self.draw.kind == Kind::Find && self.phase == Phase::Open;
        match event {
            Event::Start => self.start(),
            Event::At(true) if self.phase == Phase::Asleep && self.needs_cluster() => self.start(),
            Event::At(true) => {}
            Event::At(false) => self.fall_asleep(),
            Event::Report(report, typed) => self.receive(report, &typed),
            Event::Died(reason) => self.fail(reason),
            Event::ShowHint => self.has_used_hint = true,

            Event::Type(text) => self.enter(text),
            Event::SkipAhead if has_console && self.terminal.is_busy() => {
                self.hurries_until = Some(self.now + u64::from(CLUE_SECONDS) * SECOND);
                self.send(ToWorld::Clock(ClockControl::Speed(SKIPPING)));
            }
            Event::Interrupt if has_console => self.give(Input::Interrupt { terminal: TERMINAL }),
            Event::Interrupt => self.queued.clear(),
            Event::Complete(line) if has_console => {
                let id = self.completion.request(line.clone());
                self.complete(id, line);
            }
            Event::Edited(line) => {
                if let Some(id) = self.completion.request_chips(&line).filter(|_| has_console) {
                    self.complete(id, line);
                }
            }

            event @ Event::Press(_) if self.takes_presses() => self.change_answer(&event),
            event if self.takes_answer() => self.change_answer(&event),
            _ => {}
        }

        if self.is_handed_in && self.phase == Phase::Open {
            self.examine();
        }
        std::mem::take(&mut self.effects)
    }

    /// Whether you cannot answer without the cluster, because you need its console or its leader.
    pub fn needs_cluster(&self) -> bool {
        self.draw.kind == Kind::Find || !self.has_kubernetes()
    }

    pub fn has_kubernetes(&self) -> bool {
        self.draw.session.lab.as_ref().is_some_and(|lab| lab.kubernetes.is_some())
    }

    /// Whether a command runs in its cluster.
    pub fn is_busy(&self) -> bool {
        match self.phase {
            Phase::Running(_) | Phase::Reading => true,
            Phase::Open => self.terminal.is_busy(),
            _ => false,
        }
    }

    /// Whether a press on the picture counts. You may know the answer from an earlier visit, before the cluster runs.
    pub fn takes_presses(&self) -> bool {
        !self.is_handed_in && matches!(self.phase, Phase::Asleep | Phase::Starting | Phase::Open)
    }

    /// Whether you have all that you need to answer.
    pub fn takes_answer(&self) -> bool {
        match self.phase {
            _ if self.is_handed_in => false,
            Phase::Asleep | Phase::Starting => !self.needs_cluster(),
            Phase::Open => true,
            _ => false,
        }
    }

    pub fn verdict(&self) -> Option<&Verdict> {
        if let Phase::Judged(verdict) = &self.phase { Some(verdict) } else { None }
    }

    /// The words to choose from, if the latest completion has several.
    pub fn choices(&self) -> &[String] {
        &self.completion.choices
    }

    /// The words to tap.
    pub fn chips(&self) -> Vec<Chip> {
        self.completion.chips(if self.has_kubernetes() { "kubectl" } else { "etcdctl" }, "")
    }

    /// The commands that tell the faults apart.
    pub fn hint(&self) -> Vec<String> {
        let mut commands: Vec<String> = self.draw.clues.iter().map(|clue| clue.command.clone()).collect();
        commands.sort();
        commands
    }

    /// After a failure, it begins with a new cluster and keeps your answer.
    fn start(&mut self) {
        if matches!(self.phase, Phase::Failed(_)) {
            self.forget_cluster();
        }
        if self.phase == Phase::Asleep {
            self.phase = Phase::Starting;
            self.effects.push(Effect::Spawn);
        }
    }

    fn forget_cluster(&mut self) {
        let fresh = Self::new(self.draw.clone(), self.seed);
        *self = Self { answer: self.answer.clone(), has_used_hint: self.has_used_hint, ..fresh };
    }

    /// A cluster that you have not touched is easy to start again, and need not take memory until then.
    fn fall_asleep(&mut self) {
        if matches!(self.phase, Phase::Starting | Phase::Open) && !self.is_handed_in && !self.has_typed {
            self.forget_cluster();
            self.effects.push(Effect::End);
        }
    }

    fn enter(&mut self, text: String) {
        self.has_typed = true;
        match self.phase {
            Phase::Open => self.give(Input::Submit { terminal: TERMINAL, text }),
            Phase::Asleep | Phase::Starting => {
                self.start();
                self.queued.push(text);
            }
            _ => self.terminal.printed.add(Stream::Notice, "The cluster of this question no longer runs."),
        }
    }

    fn change_answer(&mut self, event: &Event) {
        self.start();
        self.is_check_early = matches!(event, Event::Check) && !self.answer.is_complete();
        match (event, &mut self.answer) {
            (Event::Press(part), answer) if *part < self.draw.parts.len() => answer.press(*part),
            (Event::Place(zone), Answer::Build(diagram)) => diagram.place(*zone),
            (Event::Clear, answer) => *answer = Answer::empty(&self.draw, self.seed),
            (Event::Check, answer) => self.is_handed_in = answer.is_complete(),
            _ => {}
        }
    }

    /// Runs the command of the question, or judges at once if it has none.
    fn examine(&mut self) {
        let (Some(stopped), Answer::Find(Some(chosen))) = (self.stopped, &self.answer) else {
            self.phase = Phase::Running(self.now);
            self.send(ToWorld::Clock(ClockControl::Speed(HURRY)));
            return self.give(Input::Submit { terminal: TERMINAL, text: self.draw.command.clone() });
        };

        let suspects = [Some(*chosen).filter(|chosen| *chosen != stopped), Some(stopped)];
        let evidence = |part: usize| {
            let clue = self.draw.clues.iter().find(|clue| clue.suspect.as_ref() == Some(&self.draw.parts[part]))?;
            Some(Evidence { part, command: clue.command.clone(), printed: Printed::default() })
        };
        self.awaited = suspects.into_iter().flatten().filter_map(evidence).collect();

        self.send(ToWorld::Clock(ClockControl::Pause));
        self.judge(Truth::Find(stopped));
    }

    fn judge(&mut self, truth: Truth) {
        let mistakes = truth.mistakes(&self.answer);
        let outcome = Outcome { is_right: mistakes.is_empty(), has_used_hint: self.has_used_hint };

        self.phase = Phase::Judged(Verdict { truth, mistakes });
        self.gather_evidence();
        self.effects.push(Effect::Finish(outcome));
    }

    /// Runs the next command in a fork of the cluster as you have found it, or ends the worker.
    fn gather_evidence(&mut self) {
        let Some(evidence) = self.awaited.front() else { return self.effects.push(Effect::End) };
        let line = trial::Line { text: evidence.command.clone(), meanwhile: String::new(), seconds: CLUE_SECONDS };
        self.send(ToWorld::Trial(Packed::of(&Trial { line: Some(line), scripts: Vec::new() })));
    }

    /// A verdict stands, even if its evidence does not arrive.
    fn fail(&mut self, reason: String) {
        if self.verdict().is_none() {
            self.phase = Phase::Failed(reason);
        }
        self.effects.push(Effect::End);
    }

    fn complete(&mut self, id: u64, line: Line) {
        let cursor = u32::try_from(line.cursor).unwrap_or(u32::MAX);
        self.send(ToWorld::Complete { id, terminal: TERMINAL, line: line.text, cursor });
    }

    fn give(&mut self, input: Input) {
        self.completion.choices.clear();
        self.send(ToWorld::Input(input));
        self.wake_clock();
    }

    fn wake_clock(&mut self) {
        if self.rests_at.replace(self.now + ATTENTION).is_none() {
            self.send(ToWorld::Clock(ClockControl::Play));
        }
    }

    fn send(&mut self, message: ToWorld) {
        self.effects.push(Effect::Send(message));
    }
}
