//! Plays the author's solutions of the steps before a chapter, in a world that nobody sees.
//!
//! The clock is paused, and only moves by skips. They run as fast as the processor allows, and no time passes while a
//! message is on its way, so a slow computer reaches the same state.

use crate::beginning::Beginning;
use crate::session::Record;
use calendar::micros::SECOND;
use lesson::Move;
use lesson::step::{Task, press_targets};
use protocol::timeline::TimelineRequest;
use protocol::{ClockControl, Frame, FromWorld, Input, MemberView, Session, TerminalId, ToWorld, Verdict};

const TERMINAL: TerminalId = TerminalId(0);
/// The longest skip between two looks at the world. One ends early, a second after anything has happened.
const STRIDE: u64 = 3 * SECOND;
/// How long a move may take.
const MOVE_TIMEOUT: u64 = 300 * SECOND;
/// The time for the last step's effects to end, as they do while you read the rest of its chapter.
const REST: u64 = 10 * SECOND;

/// What a rehearsal waits for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Progress {
    Starting,
    Skipping,
    Checking,
    /// See [`Rehearsal::ask`].
    Asking,
    Answered(Verdict),
    /// It has done all its tasks.
    Finished,
    /// With the reason, as the end of a sentence.
    Failed(String),
}

pub(super) struct Rehearsal {
    record: Record,
    tasks: Vec<Task>,
    /// The index of the current task, and that of its next move.
    step: usize,
    next_move: usize,
    /// The world time of the latest move, and the latest at which its commands were running.
    moved_at: u64,
    busy_at: u64,
    is_prompt_free: bool,
    members: Vec<MemberView>,
    /// The number of skips that have ended.
    skips: u32,
    pub progress: Progress,
}

impl Rehearsal {
    /// One that does these tasks in a session without inputs.
    pub fn new(session: Session, tasks: Vec<Task>) -> Self {
        Self {
            record: Record::of(session),
            tasks,
            step: 0,
            next_move: 0,
            moved_at: 0,
            busy_at: 0,
            is_prompt_free: false,
            members: Vec::new(),
            skips: 0,
            progress: Progress::Starting,
        }
    }

    pub fn session(&self) -> &Session {
        self.record.session()
    }

    /// The session in which the chapter begins at this moment.
    pub fn beginning(&self) -> Session {
        let session = self.session();
        let beginning = Beginning { inputs: session.log.len(), at: session.now, ..Beginning::of(session) };

        let mut record = Record::of(session.clone());
        record.write_section(&beginning);
        for task in self.tasks.iter().take(beginning.steps) {
            record.finish_step(&task.id);
        }
        record.session().clone()
    }

    /// Runs a script in a fork, after the last task. Returns the messages for the worker.
    pub fn ask(&mut self, script: String) -> Vec<ToWorld> {
        self.progress = Progress::Asking;
        vec![ToWorld::Check { id: 0, script }]
    }

    /// Goes on with more tasks, after the last one. Returns the messages for the worker.
    pub fn continue_with(&mut self, tasks: Vec<Task>) -> Vec<ToWorld> {
        self.tasks.extend(tasks);
        self.next_move = 0;
        self.go_on()
    }

    pub fn percent(&self) -> u64 {
        (100 * self.step / (self.tasks.len() + 1)) as u64
    }

    /// The first messages for a worker that has loaded.
    pub fn start(&self) -> Vec<ToWorld> {
        vec![
            ToWorld::Start(self.session().clone()),
            ToWorld::Clock(ClockControl::Pause),
            ToWorld::Timeline(TimelineRequest::Watch),
        ]
    }

    /// Takes a message of its worker, and returns the answers.
    pub fn receive(&mut self, message: &FromWorld) -> Vec<ToWorld> {
        match (message, &self.progress) {
            (FromWorld::Loaded, Progress::Starting) => return self.start(),
            (FromWorld::Ready, Progress::Starting) => return self.skip_after(Vec::new()),
            (FromWorld::SessionRefused { reason }, _) => self.progress = Progress::Failed(reason.clone()),
            // Until the world is ready, the worker may still report on its previous one.
            (_, Progress::Starting | Progress::Answered(_) | Progress::Finished | Progress::Failed(_)) => {}

            (FromWorld::Logged(logged), _) => {
                self.record.attribute_to_page(logged);
                self.record.add(logged.clone());
            }
            (FromWorld::MadeUp(name), _) => self.record.name(name.clone()),
            (FromWorld::Frame(frame), _) => self.observe(frame),
            (FromWorld::Timeline(report), Progress::Skipping) => {
                if let Some(timeline) = report.open().filter(|timeline| timeline.skips > self.skips) {
                    self.skips = timeline.skips;
                    return self.go_on();
                }
            }
            (FromWorld::Verdict { verdict, .. }, Progress::Asking) => {
                self.progress = Progress::Answered(verdict.clone())
            }
            (FromWorld::Verdict { verdict, .. }, Progress::Checking) if verdict.reached => return self.next_step(),
            (FromWorld::Verdict { .. }, Progress::Checking) => {
                return self.wait_until(self.busy_at + STRIDE + self.tasks[self.step].timeout);
            }
            _ => {}
        }
        Vec::new()
    }

    fn observe(&mut self, frame: &Frame) {
        self.record.advance(frame.now);
        for command in &frame.commands {
            self.record.end(command);
        }

        self.members.clone_from(&frame.members);
        if let Some(prompt) = frame.prompts.iter().find(|prompt| prompt.terminal == TERMINAL) {
            self.is_prompt_free = prompt.is_home();
        }
    }

    fn go_on(&mut self) -> Vec<ToWorld> {
        let Some(task) = self.tasks.get(self.step) else { return self.rest() };
        if !self.is_prompt_free {
            self.busy_at = self.session().now;
            return self.wait_until(self.moved_at + MOVE_TIMEOUT);
        }

        match (task.solution.get(self.next_move), &task.check) {
            (Some(Move::Commands(script)), _) => self.enter(script.clone()),
            (Some(Move::Press { component, fault }), _) => {
                let targets = press_targets(component, *fault, &self.members);
                // An election may be under way.
                if targets.is_empty() && self.session().now < self.busy_at + REST {
                    return self.skip_after(Vec::new());
                }
                self.make_move(targets.into_iter().map(|component| Input::Fault { component, fault: *fault }).collect())
            }
            (None, Some(script)) => {
                self.progress = Progress::Checking;
                vec![ToWorld::Check { id: 0, script: script.clone() }]
            }
            (None, None) => self.next_step(),
        }
    }

    fn next_step(&mut self) -> Vec<ToWorld> {
        self.step += 1;
        self.next_move = 0;
        self.busy_at = self.session().now;

        // As an input, this also empties the console in every replay.
        if self.step == self.tasks.len() { self.enter("clear".to_owned()) } else { self.go_on() }
    }

    fn enter(&mut self, text: String) -> Vec<ToWorld> {
        self.make_move(vec![Input::Submit { terminal: TERMINAL, text }])
    }

    fn make_move(&mut self, inputs: Vec<Input>) -> Vec<ToWorld> {
        self.next_move += 1;
        self.moved_at = self.session().now;
        self.busy_at = self.moved_at;
        self.skip_after(inputs)
    }

    fn skip_after(&mut self, inputs: Vec<Input>) -> Vec<ToWorld> {
        self.progress = Progress::Skipping;

        let mut messages: Vec<ToWorld> = inputs.into_iter().map(ToWorld::Input).collect();
        messages.push(ToWorld::Timeline(TimelineRequest::Rush(STRIDE)));
        messages
    }

    fn wait_until(&mut self, deadline: u64) -> Vec<ToWorld> {
        if self.session().now <= deadline {
            return self.skip_after(Vec::new());
        }

        let step = &self.tasks[self.step].id;
        self.progress = Progress::Failed(format!("the step “{step}” of an earlier chapter does not reach its goal"));
        Vec::new()
    }

    fn rest(&mut self) -> Vec<ToWorld> {
        if self.session().now < self.moved_at + REST {
            return self.skip_after(Vec::new());
        }
        self.progress = Progress::Finished;
        Vec::new()
    }
}
