//! Proves a lab in a worker of its own, as `cargo xtask labs` does for the project's labs: its setup works, it is
//! unsolved at first and after waiting, and its solution solves it.

use super::prompt::Watched;
use crate::base::{
    dom::{self, random_seed},
    reactive::RwSignal,
    router::Router,
};
use crate::link::world_link::{Report, WorldWorker};
use gloo_timers::future::TimeoutFuture;
use lesson::{Lab, Move, goals};
use protocol::{
    ClockControl, FromWorld, Input, LabSetup, Preparation, PromptState, Session, Stream, TerminalId, ToWorld, Verdict,
};
use std::{cell::RefCell, collections::VecDeque, rc::Rc};

const SECOND: u64 = 1_000_000;
/// How long a lab must stay unsolved without any action.
const WAIT: u64 = 600 * SECOND;
/// The time limit for a step of a solution.
const MOVE_LIMIT: u64 = 300 * SECOND;
/// How long the cluster may take to reach the goal after the solution's last step.
const SETTLE: u64 = 30 * SECOND;
/// The speed of the clock while waiting and while solving, in thousandths of real time. The page hears of the end of a
/// command a few frames late, which must not be minutes in the cluster.
const SPEEDS: (u32, u32) = (1_000_000, 30_000);
/// The most bytes of the console that are kept to explain a failure.
const CONSOLE_MAX: usize = 4_000;
const TERMINAL: TerminalId = TerminalId(0);

/// What a proof shows, in order, each with the section that it is about.
pub const CLAIMS: [(&str, &str); 4] = [
    ("The setup succeeds", "## Setup"),
    ("The goal is not reached at first", "## Check"),
    ("Ten minutes of waiting do not reach it", "## Check"),
    ("The solution reaches it", "## Solution"),
];

/// Why a claim does not hold.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Failure {
    pub reason: String,
    /// What the commands have printed.
    pub output: String,
}

impl From<String> for Failure {
    fn from(reason: String) -> Self {
        Self { reason, output: String::new() }
    }
}

/// The state of a proof.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Proof {
    /// Distinguishes it from a proof that was cancelled.
    id: u64,
    /// The number of [`CLAIMS`] that hold so far.
    pub held: usize,
    pub failure: Option<Failure>,
}

impl Proof {
    pub fn is_running(&self) -> bool {
        self.failure.is_none() && self.held < CLAIMS.len()
    }
}

/// Starts to prove a lab, and reports in `state`. The proof ends when someone else changes that signal.
pub fn start(router: Router, lab: Lab, state: RwSignal<Option<Proof>>) {
    let id = random_seed();
    state.set(Some(Proof { id, held: 0, failure: None }));
    let reporter = Reporter { id, state };
    wasm_bindgen_futures::spawn_local(async move {
        if let Err(failure) = prove(router, &lab, reporter).await {
            reporter.update(|proof| proof.failure = Some(failure));
        }
    });
}

#[derive(Clone, Copy)]
struct Reporter {
    id: u64,
    state: RwSignal<Option<Proof>>,
}

impl Reporter {
    fn is_wanted(self) -> bool {
        self.state.with_untracked(|proof| proof.as_ref().is_some_and(|proof| proof.id == self.id))
    }

    fn update(self, change: impl FnOnce(&mut Proof)) {
        self.state.update(|proof| proof.as_mut().filter(|proof| proof.id == self.id).map_or((), change));
    }

    fn holds(self) {
        self.update(|proof| proof.held += 1);
    }
}

async fn prove(router: Router, lab: &Lab, reporter: Reporter) -> Result<(), Failure> {
    let mut world = Trial::spawn(router, lab, reporter).await?;
    let (watched, inquiry) = watch(&lab.lab_setup);
    world.open(watched).await?;
    let setup = world.check(&inquiry).await?;
    if !setup.reached {
        let (reason, output) = setup.says.split_once('\n').unwrap_or((&setup.says, ""));
        return Err(Failure { reason: reason.to_owned(), output: output.to_owned() });
    }
    reporter.holds();

    unsolved(&world.check(&lab.check).await?, "The check succeeds before the learner has done anything.")?;
    reporter.holds();

    world.pass(WAIT, SPEEDS.0).await?;
    unsolved(&world.check(&lab.check).await?, "The cluster reaches the goal by itself.")?;
    reporter.holds();

    world.open(lab.lab_setup.clone()).await?;
    for step in &lab.solution {
        world.make(step).await?;
    }
    let mut verdict = world.check(&lab.check).await?;
    if !verdict.reached {
        world.pass(SETTLE, SPEEDS.1).await?;
        verdict = world.check(&lab.check).await?;
    }
    if !verdict.reached {
        return Err(world.failure(format!("The check still says: {}", goals::read(&verdict.says).0)));
    }
    reporter.holds();
    Ok(())
}

fn unsolved(verdict: &Verdict, if_reached: &str) -> Result<(), String> {
    if verdict.reached {
        Err(if_reached.to_owned())
    } else if goals::read(&verdict.says).0.is_empty() {
        Err("The check fails, but does not say what is missing. Print a sentence before it exits.".to_owned())
    } else {
        Ok(())
    }
}

/// The world does not report a failed setup to the page. Returns a setup whose scripts leave their results in files, and
/// a check that names the first script that has failed, followed by its errors.
fn watch(setup: &LabSetup) -> (LabSetup, String) {
    let (mut watched, mut inquiry) = (setup.clone(), String::new());
    // With Kubernetes, the first step is not the author's: it waits for the cluster.
    let own = watched.steps.iter_mut().skip(usize::from(setup.kubernetes.is_some_and(|nodes| !nodes.is_plain())));
    let scripts = own.filter_map(|step| if let Preparation::Script(script) = step { Some(script) } else { None });
    for (number, script) in (1..).zip(scripts) {
        let file = format!("/tmp/.setup-{number}");
        *script = format!("{{ :\n{script}\n}} 2>{file}.errors\necho $? >{file}.code");
        inquiry.push_str(&format!(
            "case $(cat {file}.code) in\n0) ;;\n\
             '') echo 'Block {number} does not run to its end: it has a syntax error, exits, or takes more than two \
             minutes.'; tail -n 8 {file}.errors; exit 1 ;;\n\
             *) echo \"Block {number} ends with the exit code $(cat {file}.code).\"; tail -n 8 {file}.errors; exit 1 ;;\n\
             esac\n"
        ));
    }
    (watched, inquiry + "true")
}

/// A world that only the proof sees. Dropping it ends its worker.
struct Trial {
    worker: WorldWorker,
    inbox: Rc<RefCell<VecDeque<Report>>>,
    reporter: Reporter,
    now: u64,
    /// The end of the console's text.
    console: String,
}

impl Trial {
    async fn spawn(router: Router, lab: &Lab, reporter: Reporter) -> Result<Self, String> {
        let inbox = Rc::<RefCell<VecDeque<Report>>>::default();
        let script = router.asset(&dom::meta("kubarium-worker").unwrap_or_default());
        let modules = if lab.lab_setup.kubernetes.is_some() { "kubernetes" } else { "etcd" };
        let posted = inbox.clone();
        let worker = WorldWorker::spawn(&script, modules, move |report| posted.borrow_mut().push_back(report))?;
        worker.prefetch();
        let mut trial = Self { worker, inbox, reporter, now: 0, console: String::new() };
        while trial.next().await? != FromWorld::Loaded {}
        Ok(trial)
    }

    /// The next message of the world.
    async fn next(&mut self) -> Result<FromWorld, String> {
        while self.reporter.is_wanted() {
            let report = self.inbox.borrow_mut().pop_front();
            match report {
                None | Some(Report::CanAnswer | Report::CanServe) => TimeoutFuture::new(5).await,
                Some(Report::Died(reason)) => return Err(format!("The cluster stopped: {reason}.")),
                Some(Report::Message(message)) => return self.note(protocol::decode(&message)?),
            }
        }
        Err("The proof was cancelled.".to_owned())
    }

    fn note(&mut self, message: FromWorld) -> Result<FromWorld, String> {
        match &message {
            FromWorld::SessionRefused { reason } => return Err(format!("The cluster cannot start: {reason}.")),
            FromWorld::Frame(frame) => {
                self.now = frame.now;
                for chunk in &frame.console {
                    self.console.extend([chunk.text.as_str(), if chunk.stream == Stream::Notice { "\n" } else { "" }]);
                }
                self.console.drain(..self.console.ceil_char_boundary(self.console.len().saturating_sub(CONSOLE_MAX)));
            }
            _ => {}
        }
        Ok(message)
    }

    fn failure(&self, reason: String) -> Failure {
        Failure { reason, output: self.console.trim_end().to_owned() }
    }

    /// Starts a new world, and pauses it when it is prepared.
    async fn open(&mut self, setup: LabSetup) -> Result<(), String> {
        self.worker.send(&ToWorld::Start(Session::of_lab(random_seed(), setup)))?;
        self.worker.send(&ToWorld::Clock(ClockControl::Pause))?;
        while self.next().await? != FromWorld::Ready {}
        self.console.clear();
        while !matches!(self.next().await?, FromWorld::Frame(_)) {}
        Ok(())
    }

    async fn check(&mut self, script: &str) -> Result<Verdict, String> {
        self.worker.send(&ToWorld::Check { id: 0, script: script.to_owned() })?;
        loop {
            if let FromWorld::Verdict { verdict, .. } = self.next().await? {
                return Ok(verdict);
            }
        }
    }

    fn play(&self, speed: u32) -> Result<(), String> {
        self.worker.send(&ToWorld::Clock(ClockControl::Speed(speed)))?;
        self.worker.send(&ToWorld::Clock(ClockControl::Play))
    }

    /// Lets at least this much time pass.
    async fn pass(&mut self, time: u64, speed: u32) -> Result<(), String> {
        let until = self.now + time;
        self.play(speed)?;
        while self.now < until {
            self.next().await?;
        }
        self.worker.send(&ToWorld::Clock(ClockControl::Pause))
    }

    /// Carries out a step of a solution like a learner.
    async fn make(&mut self, step: &Move) -> Result<(), Failure> {
        let text = match step {
            Move::Commands(text) => text.clone(),
            Move::Press { component, fault } => {
                self.worker.send(&ToWorld::Input(Input::Fault { component: component.clone(), fault: *fault }))?;
                return Ok(self.pass(SECOND, SPEEDS.1).await?);
            }
        };
        self.worker.send(&ToWorld::Input(Input::Submit { terminal: TERMINAL, text }))?;
        self.play(SPEEDS.1)?;
        while !matches!(self.next().await?, FromWorld::Logged(_)) {}
        let limit = self.now + MOVE_LIMIT;
        let mut prompt = Watched::new(TERMINAL);
        while self.now < limit {
            let FromWorld::Frame(frame) = self.next().await? else { continue };
            match prompt.take(&frame, false) {
                PromptState::Running => {}
                PromptState::Continuation => {
                    return Err(self.failure("A block is incomplete. Check its quotes and here-documents.".to_owned()));
                }
                PromptState::Ready | PromptState::Closed => {
                    return Ok(self.worker.send(&ToWorld::Clock(ClockControl::Pause))?);
                }
            }
        }
        Err(self.failure("A block does not end within five minutes.".to_owned()))
    }
}
