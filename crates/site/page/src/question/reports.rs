//! Takes the reports of a question's worker.

use super::terminal::{NO_FULL_SCREEN, TERMINAL};
use super::{Answer, Asking, Effect, Evidence, Phase, Printed, Truth, Way, Wiring, truth};
use crate::console::line::Line;
use crate::drills::Candidates;
use calendar::micros::SECOND;
use lesson::question::Kind;
use protocol::objects::Packed;
use protocol::trial::{Outcome, Trial};
use protocol::{ClockControl, CommandState, Frame, FromWorld, Input, Story, Stream, ToWorld};

/// How long the command of a question may take, and how long its effects may take after that, in microseconds.
const COMMAND_TIMEOUT: u64 = 60 * SECOND;
const AFTERMATH: u64 = 8 * SECOND;
/// The usual speed of the clock.
const REAL_TIME: u32 = 1_000;

impl Asking {
    pub(super) fn receive(&mut self, report: FromWorld, typed: &Line) {
        match report {
            FromWorld::Loaded => {
                self.send(ToWorld::Start(self.draw.session.clone().with_alias_k()));
                self.send(ToWorld::Clock(ClockControl::Pause));
            }
            FromWorld::SessionRefused { reason } => self.fail(reason),
            FromWorld::Ready if self.phase == Phase::Starting => self.prepare(),
            FromWorld::Frame(frame) => self.take_frame(frame),
            FromWorld::Kubernetes(news) => self.cluster.known.take(news),
            FromWorld::Trial(outcome) => outcome.open().iter().for_each(|outcome| self.take_trial(outcome)),
            FromWorld::Waterfall(messages) => self.messages = messages.filter(|messages| messages.omitted == 0),
            FromWorld::Story(story) => match story.and_then(|story| self.truth_of(&story)) {
                Some(truth) => self.judge(truth),
                None => self.fail("the way of its command could not be recorded".into()),
            },
            FromWorld::Completion { id, start, candidates } => {
                let words = candidates.into_iter().map(|candidate| candidate.text).collect();
                let longer = self.completion.finish(Candidates { id, start: start as usize, words }, typed, "");
                self.effects.extend(longer.map(Effect::Show));
            }
            _ => {}
        }
    }

    /// A cluster with a fault is first set aside, so that the evidence does not depend on what you do to it.
    fn prepare(&mut self) {
        match self.draw.kind {
            Kind::Find => self.send(ToWorld::Trial(Packed::of(&Trial { line: None, scripts: Vec::new() }))),
            Kind::Build | Kind::Trace => self.phase = Phase::Open,
        }
    }

    fn take_trial(&mut self, outcome: &Outcome) {
        if let Some(evidence) = self.awaited.pop_front() {
            self.evidence.push(Evidence { printed: Printed::of(&outcome.console), ..evidence });
            return self.gather_evidence();
        }

        self.stopped = truth::stopped(&self.draw.parts, &self.cluster);
        match self.stopped {
            Some(_) => {
                self.phase = Phase::Open;
                for text in std::mem::take(&mut self.queued) {
                    self.give(Input::Submit { terminal: TERMINAL, text });
                }
            }
            None => self.fail("its setup has not stopped exactly one part".into()),
        }
    }

    fn take_frame(&mut self, frame: Frame) {
        self.now = frame.now;
        self.terminal.take(&frame);
        if frame.prompts.iter().any(|prompt| prompt.takes_keys) {
            self.send(ToWorld::Input(Input::CloseTerminal { terminal: TERMINAL }));
            self.send(ToWorld::Input(Input::OpenTerminal { terminal: TERMINAL }));
            self.terminal.printed.add(Stream::Notice, NO_FULL_SCREEN);
        }

        if self.hurries_until.take_if(|until| frame.now >= *until || !self.terminal.is_busy()).is_some() {
            self.send(ToWorld::Clock(ClockControl::Speed(REAL_TIME)));
        }

        if let Phase::Running(since) = self.phase {
            self.follow_command(&frame, since);
        } else if self.rests_at.take_if(|at| frame.now >= *at && !self.terminal.is_busy()).is_some() {
            self.send(ToWorld::Clock(ClockControl::Pause));
        }
        self.cluster.members = frame.members;
    }

    fn follow_command(&mut self, frame: &Frame, since: u64) {
        for command in &frame.commands {
            match command.state {
                CommandState::Ended { code: 0, at, .. } => self.ended = Some((command.id, at)),
                CommandState::Ended { .. } => return self.fail("its command has failed".into()),
                CommandState::Running => {}
            }
        }

        match self.ended {
            Some((command, at)) if self.now >= at + AFTERMATH => {
                self.phase = Phase::Reading;
                self.send(ToWorld::Clock(ClockControl::Pause));
                self.send(ToWorld::Follow(command));
                self.send(ToWorld::Replay(command));
            }
            None if self.now >= since + COMMAND_TIMEOUT => self.fail("its command does not end".into()),
            _ => {}
        }
    }

    fn truth_of(&self, story: &Story) -> Option<Truth> {
        let parts = &self.draw.parts;
        match &self.answer {
            Answer::Build(_) => Some(Truth::Build(Wiring::of(parts, &self.cluster, self.messages.as_ref()?, story))),
            Answer::Trace(order) => Some(Truth::Trace(Way::of(parts, story, order))),
            Answer::Find(_) => None,
        }
    }
}
