//! Rounds of the real drills, played against a real world or against one that only knows the model answer.

mod round;
mod schedule;

use crate::worker::Worker;
use lesson::{drill::Drills, folder::Content};
use page::drills::{Command, Context, Effect, Event, Mode, Round, Turn};
use page::store::Records;
use protocol::trial::{End, Outcome, Trial};
use protocol::{ClockControl, FromWorld, LabSetup, Session, ToWorld, Verdict, help, objects::Packed};
use std::path::Path;
use std::sync::{Arc, LazyLock};

pub static CONTENT: LazyLock<Content> =
    LazyLock::new(|| lesson::folder::read(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../content")).unwrap());
static DRILLS: LazyLock<Arc<Drills>> = LazyLock::new(|| Arc::new(CONTENT.drills.clone()));

const TODAY: u32 = 100;
/// A line that fails in every drill, and is no typo.
const WRONG: &str = "etcdctl frobnicate";

/// Carries out the effects of a round.
struct Learner<'a> {
    round: Round,
    context: Context<'a>,
    has_real_world: bool,
    worker: Option<Worker>,
    requests: Vec<help::Request>,
    /// For each finished round, whether it was solved.
    results: Vec<bool>,
}

impl<'a> Learner<'a> {
    fn new(store: &'a dyn Records, names: &'static str, mode: Mode) -> Self {
        Self {
            round: Round::new(DRILLS.clone(), names.to_owned(), mode),
            context: Context { store, today: TODAY, seed: 1, wants_tips: true },
            has_real_world: false,
            worker: None,
            requests: Vec::new(),
            results: Vec::new(),
        }
    }

    fn start(mut self) -> Self {
        self.command(Command::Start);
        self
    }

    fn turn(&self) -> &Turn {
        self.round.current().unwrap()
    }

    fn model(&self) -> String {
        self.turn().question.as_ref().unwrap().model()
    }

    fn command(&mut self, command: Command) {
        self.handle(Event::Command(command));
    }

    /// Enters a line, which can have the drill's placeholders.
    fn enter(&mut self, line: &str) {
        self.command(Command::Submit(self.turn().question.as_ref().unwrap().fill(line)));
    }

    fn solve_and_go_on(&mut self) {
        self.enter(&self.model());
        self.enter("");
    }

    fn handle(&mut self, event: Event) {
        for effect in self.round.handle(event, self.context) {
            match effect {
                Effect::Open(setup) => {
                    self.worker = self.has_real_world.then(|| open(setup));
                    self.handle(Event::Opened);
                }
                Effect::Try(trial) => {
                    let outcome = self.run(&trial);
                    self.handle(Event::Tried(outcome));
                }
                Effect::Ask(request) => self.requests.push(request),
                Effect::Finish { is_solved } => self.results.push(is_solved),
                Effect::Stop(reason) => panic!("the round has stopped: {reason}"),
                Effect::Complete { .. } | Effect::ShowLine(_) => panic!("a learner has no prompt for {effect:?}"),
            }
        }
    }

    fn run(&mut self, trial: &Trial) -> Outcome {
        let Some(worker) = &mut self.worker else {
            let reached = trial.line.as_ref().is_none_or(|line| line.text == self.model());
            let verdicts = vec![Verdict { reached, says: String::new() }; 2];
            return Outcome { end: Some(End::Exited((!reached).into())), verdicts, ..Outcome::default() };
        };

        worker.send(ToWorld::Trial(Packed::of(trial)));
        let messages = worker.until(|message| matches!(message, FromWorld::Trial(_)));
        let outcome = |message| if let FromWorld::Trial(outcome) = message { outcome.open() } else { None };
        messages.into_iter().find_map(outcome).unwrap()
    }
}

fn open(setup: LabSetup) -> Worker {
    let mut worker = Worker::open(Session::of_lab(1, setup));
    worker.send(ToWorld::Clock(ClockControl::Pause));
    worker.until(|message| matches!(message, FromWorld::Ready));
    worker
}
