//! Carries out the actions of a proof. The program and the site's worker both use it, so they get the same verdicts.

use super::check::Check;
use super::comparison::{Beginning, Comparison};
use crate::Trials;
use crate::sent_lines::SentRecords;
use calendar::micros::SECOND;
use machine_api::Maker;
use protocol::comparison::Request;
use protocol::objects::Packed;
use protocol::proof::{Action, Failure, Report};
use protocol::trial::Outcome;
use protocol::{Input, LabSetup, PromptState, TerminalId};
use world::preparation::Preparation;
use world::{Kubernetes, World, WorldSetup};

/// The time limit for a block of commands.
pub(crate) const TYPE_LIMIT: u64 = 300 * SECOND;
/// How often to look whether the prompt is back.
pub(crate) const STRIDE: u64 = SECOND / 10;
/// The pause of a person between two buttons.
pub(crate) const PRESS_PAUSE: u64 = SECOND;
/// The most bytes of a block's output, which is what a terminal keeps.
const OUTPUT_MAX: usize = 1 << 20;
pub(crate) const TERMINAL: TerminalId = TerminalId(0);

/// The world of a proof, and the action that is running in it.
pub struct Bench {
    machines: Maker,
    kubernetes: Option<Kubernetes>,
    world: Option<World>,
    /// The seed and the setup of the world, as long as it has only been forked. Opening it again then costs nothing.
    fresh: Option<(u64, LabSetup)>,
    trials: Trials,
    beginning: Option<Beginning>,
    sent_records: SentRecords,
    running: Option<Running>,
}

enum Running {
    Open(Box<(Preparation, u64, LabSetup)>),
    Until(u64),
    /// The times of the next and of the last look at the prompt.
    Type {
        next: u64,
        limit: u64,
    },
    Check(Box<Check>),
    Trial,
    Compare(Comparison),
    Refused(String),
}

impl Bench {
    /// A bench without a world.
    pub fn new(machines: Maker, kubernetes: Option<Kubernetes>) -> Self {
        let (trials, sent_records) = Default::default();
        Self { machines, kubernetes, world: None, fresh: None, trials, beginning: None, sent_records, running: None }
    }

    /// The world that was opened last, for tests that look into it.
    pub fn world(&mut self) -> Option<&mut World> {
        self.fresh = None;
        self.world.as_mut()
    }

    /// The world in whose forks lines are tried, once a trial has prepared one.
    pub fn stage(&self) -> Option<&World> {
        self.trials.stage()
    }

    /// Whether an action has work left that does not wait for code to load.
    pub(crate) fn is_busy(&self) -> bool {
        if let Some(Running::Compare(comparison)) = &self.running {
            return !comparison.is_fetching(self.beginning.as_ref());
        }
        matches!(self.running, Some(Running::Open(_) | Running::Until(_) | Running::Type { .. }))
            && self.world.as_ref().is_some_and(|world| world.machine().is_here() && !world.is_fetching())
    }

    /// Starts an action in place of the running one.
    pub fn start(&mut self, action: Action) {
        self.running = Some(self.begin(action).unwrap_or_else(Running::Refused));
    }

    fn begin(&mut self, action: Action) -> Result<Running, String> {
        self.fresh.take_if(|fresh| match &action {
            Action::Open { seed, setup } => (fresh.0, &fresh.1) != (*seed, setup),
            other => !matches!(other, Action::Check(_) | Action::Try(_)),
        });
        Ok(match (action, &mut self.world) {
            (Action::Open { .. }, Some(world)) if self.fresh.is_some() => Running::Until(world.now()),
            (Action::Open { seed, setup }, world) => {
                (*world, self.trials, self.beginning, self.sent_records) = Default::default();
                let preparation = setup.check().and_then(|()| Preparation::of(&setup, self.kubernetes));
                let preparation = preparation.map_err(|why| format!("The cluster cannot start: {why}."))?;
                *world = Some(World::new(seed, &WorldSetup::of_lab(&setup), &self.machines));
                Running::Open(Box::new((preparation, seed, setup)))
            }
            (_, None) => return Err("No cluster is open.".to_owned()),
            (Action::Pass(time), Some(world)) => Running::Until(world.now().saturating_add(time)),
            (Action::Type(text), Some(world)) => {
                world.apply(&Input::Submit { terminal: TERMINAL, text });
                Running::Type { next: world.now() + STRIDE, limit: world.now() + TYPE_LIMIT }
            }
            (Action::Press { component, .. }, Some(world)) if !world.has_process(&component) => {
                return Err(format!("The diagram has no component {component}."));
            }
            (Action::Press { component, fault }, Some(world)) => {
                world.apply(&Input::Fault { component, fault });
                Running::Until(world.now() + PRESS_PAUSE)
            }
            (Action::Check(script), Some(world)) => Running::Check(Box::new(Check::start(world, &script))),
            (Action::Try(trial), Some(world)) => {
                self.trials.start(world, trial);
                Running::Trial
            }
            (Action::Compare(Request::Begin), Some(world)) => {
                self.beginning = Some(Beginning::of(world));
                Running::Until(world.now())
            }
            (Action::Compare(request), Some(world)) => Running::Compare(Comparison::start(world, request)),
        })
    }

    /// Continues the action as long as `in_time` returns true; `None` if there is none, or if it has not ended.
    pub fn advance(&mut self, in_time: &mut dyn FnMut() -> bool) -> Option<Report> {
        let world = self.world.as_mut().filter(|world| world.machine().is_here());
        let report = match self.running.as_mut()? {
            Running::Refused(reason) => Err(reason.clone().into()),
            Running::Open(opening) => {
                let ((preparation, seed, setup), world) = (&mut **opening, world?);
                preparation.advance(world, in_time).then(|| world.open_terminal(TERMINAL))?;
                let failure = failure_of(preparation, setup);
                self.fresh = failure.is_none().then(|| (*seed, setup.clone()));
                failure.map_or(Ok(Outcome::default()), Err)
            }
            Running::Until(time) => Ok(world?.advance(*time, in_time).then(Outcome::default)?),
            Running::Type { next, limit } => {
                let world = world?;
                let report = until_prompt(world, next, *limit, in_time)?;
                report.map(|outcome| Outcome {
                    lines: self.sent_records.news(world),
                    sales: world.cluster().sales(),
                    ..outcome
                })
            }
            Running::Check(check) => Ok(Outcome { verdicts: vec![check.advance()?], ..Outcome::default() }),
            Running::Trial => Ok(self.trials.advance()?),
            Running::Compare(comparison) => {
                let response = comparison.advance(self.beginning.as_mut(), in_time)?;
                Ok(Outcome { compared: Packed::of(&response), ..Outcome::default() })
            }
        };
        self.running = None;
        Some(report)
    }
}

fn failure_of(preparation: &Preparation, setup: &LabSetup) -> Option<Failure> {
    // With kubeadm's cluster, the first script is not the author's: it waits for the nodes.
    let first = usize::from(setup.kubernetes.is_none_or(protocol::Nodes::is_plain));
    let reason = match preparation.failed_script {
        Some(at) => format!("Block {} fails, or takes more than two minutes.", at + first),
        None => "A step fails.".to_owned(),
    };
    Some(Failure { reason, output: preparation.failure()?.to_owned() })
}

/// Lets time pass until the prompt is back; `None` if `in_time` interrupts that. `next` is the time of the next look.
pub(crate) fn until_prompt(
    world: &mut World,
    next: &mut u64,
    limit: u64,
    in_time: &mut dyn FnMut() -> bool,
) -> Option<Report> {
    let problem = loop {
        world.advance(*next, in_time).then_some(())?;
        match world.prompts().first().map(protocol::PromptView::outermost_state) {
            Some(PromptState::Ready | PromptState::Closed) => break None,
            Some(PromptState::Continuation) => {
                break Some("A block is incomplete. Check its quotes and here-documents.");
            }
            _ if *next >= limit => break Some("A block does not end within five minutes."),
            _ => *next += STRIDE,
        }
    };
    let outcome = Outcome { console: world.take_console(OUTPUT_MAX), ..Outcome::default() };
    Some(match problem {
        Some(reason) => Err(Failure { reason: reason.to_owned(), output: outcome.transcript() }),
        None => Ok(outcome),
    })
}
