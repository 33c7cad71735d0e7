//! The flow of an incident: you get a symptom, repair the cluster, and name the causes.

mod bar;
mod record;
mod resolution;

pub use record::{Record, Repair};
pub use resolution::Resolution;

use crate::cluster::Deed;
use crate::exercise::{HintOffer, Hints, Ladder, Snapshot, Status};
use crate::store::kinds::incidents::Outcome;
use calendar::micros::SECOND;
use lesson::{
    goals,
    incident::{Incident, Stock},
};
use protocol::{Input, LabSetup, Logged, Verdict};
use std::collections::VecDeque;

/// What happens on the page of an incident.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Event {
    /// The snapshot has changed.
    ClusterChanged,
    /// The verdict of [`Effect::Check`].
    Judged(Verdict),
    /// The postmortem has arrived, according to which the outage began at this world time.
    OutageBegan(u64),
    /// The store has these [opened hints](Hints::opened).
    HintsRead(String),
    /// The page is there, so the incident opens.
    Shown,
    /// Open the incident's cluster, or start over if it is open.
    Start,
    Check,
    Undo,
    Hint,
    Why,
    GiveUp,
    /// The cause at this position of [`Incident::choices`] was selected or deselected.
    Select {
        choice: usize,
        is_selected: bool,
    },
    NameCauses,
    /// Go on from the report.
    Next,
    Leave,
}

/// What the site has to do for an incident.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Continue the incident's stored session or start one; start over if it is open.
    Open(LabSetup),
    Leave,
    /// Run this script in a fork.
    Check(String),
    /// Go back to before this.
    Undo(Deed),
    AskForPostmortem,
    /// Enter this command at the console.
    Run(String),
    /// See [`Record::add`].
    Record(Outcome),
    /// See [`crate::cluster::Cluster::keep_resolution`].
    Keep(Resolution),
    FocusReport,
    /// Go to the page that comes next.
    GoOn,
}

/// How far the learner has come.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Stage {
    Repairing,
    /// The goal is reached, and the page asks for the causes.
    Naming,
    /// With the number of causes that were right, and the titles of the others.
    Named {
        right: usize,
        wrong: Vec<String>,
    },
    GivenUp,
}

/// What a check is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Request {
    Goal,
    Hint,
    Why,
}

/// What is known about the running world. It ends with that world.
#[derive(Clone, Debug, Default)]
struct Attempt {
    /// The check of the first one is running. A second check would replace it.
    requests: VecDeque<Request>,
    verdict: Option<Verdict>,
    /// World times: the start of the outage, of the running check, and of the one since which the goal is reached.
    began_at: Option<u64>,
    asked_at: u64,
    repaired_at: Option<u64>,
    /// The length of the log when Check was pressed, until the learner does something.
    checked_at: Option<usize>,
    latest_change: Option<Deed>,
    selected: Vec<usize>,
    has_wrong_count: bool,
    is_named: bool,
}

/// The state of an incident's page.
#[derive(Clone, Debug)]
pub struct Case {
    incident: Incident,
    /// The world of a new attempt, which has the current content even if the running one has kept another.
    new_world: LabSetup,
    status: Status,
    has_given_up: bool,
    hints: Hints,
    attempt: Attempt,
}

/// The commands among the inputs of a session.
pub fn typed_commands(log: &[Logged]) -> Vec<&str> {
    let texts = log.iter().filter_map(|logged| match &logged.input {
        Input::Submit { text, .. } => Some(text.as_str()),
        _ => None,
    });
    texts.filter(|text| !text.trim().is_empty()).collect()
}

impl Case {
    pub fn new(incident: Incident, stock: &Stock, cluster: &Snapshot) -> Self {
        let hints = Hints::new(incident.hint_ladders().iter().map(Ladder::from).collect());

        let status = cluster.status(&incident.ticket.address());
        let new_world =
            crate::kept::incident::new_world(stock, incident.ticket.clone()).unwrap_or_else(|| incident.world());
        Self { incident, new_world, status, has_given_up: false, hints, attempt: Attempt::default() }
    }

    pub fn incident(&self) -> &Incident {
        &self.incident
    }

    pub fn status(&self) -> Status {
        self.status
    }

    /// The last verdict on the goal.
    pub fn verdict(&self) -> Option<&Verdict> {
        self.attempt.verdict.as_ref()
    }

    /// Whether a verdict on the goal is on its way.
    pub fn is_checking(&self) -> bool {
        self.attempt.requests.contains(&Request::Goal)
    }

    pub fn is_repaired(&self) -> bool {
        self.attempt.repaired_at.is_some()
    }

    /// The length of the outage at a world time. It ends with the check that finds the repair.
    pub fn outage_seconds(&self, now: u64) -> Option<u32> {
        let end = self.attempt.repaired_at.unwrap_or(now);
        u32::try_from(end.saturating_sub(self.attempt.began_at?) / SECOND).ok()
    }

    pub fn stage(&self) -> Stage {
        if self.has_given_up {
            Stage::GivenUp
        } else if !self.is_repaired() {
            Stage::Repairing
        } else if self.attempt.is_named {
            let selected = self.attempt.selected.iter().filter_map(|at| self.incident.choices.get(*at));
            let (right, wrong): (Vec<_>, Vec<_>) = selected.partition(|(_, is_right)| *is_right);
            Stage::Named { right: right.len(), wrong: wrong.into_iter().map(|(title, _)| title.clone()).collect() }
        } else {
            Stage::Naming
        }
    }

    /// A ladder for each fault, in the order of [`Incident::deepest_first`].
    pub fn hints(&self) -> &Hints {
        &self.hints
    }

    pub fn hint_offer(&self) -> HintOffer {
        if self.status == Status::Preparing || self.attempt.requests.contains(&Request::Hint) {
            HintOffer::Checking
        } else {
            self.hints.offer()
        }
    }

    /// `log` has the inputs of the open session.
    pub fn handle(&mut self, event: Event, cluster: &Snapshot, log: &[Logged]) -> Vec<Effect> {
        let mut effects = Vec::new();
        self.status = cluster.status(&self.incident.ticket.address());
        if self.status != Status::Ready {
            self.attempt = Attempt::default();
            self.hints.set_marks(Vec::new());
        } else {
            self.attempt.latest_change.clone_from(&cluster.latest_change);
            // The first verdict is the symptom.
            if self.attempt.verdict.is_none() {
                self.restore(cluster.resolution.as_ref());
                self.request(Request::Goal, cluster, &mut effects);
            }
        }

        self.attempt.checked_at.take_if(|length| *length != log.len());

        match event {
            Event::Shown if self.status == Status::Closed && !cluster.is_in_exam => {
                effects.push(Effect::Open(self.new_world.clone()));
            }
            Event::Start if self.status != Status::Preparing => {
                self.has_given_up = false;
                if self.status != Status::Closed {
                    self.hints.hide_all();
                }
                effects.push(Effect::Open(self.new_world.clone()));
            }
            Event::HintsRead(stored) => self.hints.reopen(&stored),
            _ if self.status == Status::Closed => {}
            Event::Leave => effects.push(Effect::Leave),
            Event::GiveUp => {
                self.has_given_up = true;
                effects.extend(self.outcome(None, cluster, log));
                effects.extend([Effect::AskForPostmortem, Effect::FocusReport]);
            }
            Event::Next => effects.push(Effect::GoOn),
            _ if self.status != Status::Ready => {}
            Event::ClusterChanged | Event::Shown | Event::Start => {}
            Event::Judged(verdict) => self.take_verdict(verdict, cluster, log, &mut effects),
            Event::OutageBegan(at) => self.attempt.began_at = Some(at),
            Event::Check => {
                self.attempt.checked_at = Some(log.len());
                self.request(Request::Goal, cluster, &mut effects);
            }
            Event::Undo => effects.extend(self.attempt.latest_change.clone().map(Effect::Undo)),
            Event::Hint => self.request(Request::Hint, cluster, &mut effects),
            Event::Why => self.request(Request::Why, cluster, &mut effects),
            _ if self.stage() != Stage::Naming => {}
            Event::Select { choice, is_selected } => {
                let allows_several = self.incident.faults.len() > 1;
                self.attempt.selected.retain(|other| allows_several && *other != choice);
                self.attempt.selected.extend(is_selected.then_some(choice));
            }
            Event::NameCauses => {
                self.attempt.is_named = self.attempt.selected.len() == self.incident.faults.len();
                self.attempt.has_wrong_count = !self.attempt.is_named;
                if let Stage::Named { right, .. } = self.stage() {
                    effects.extend(self.outcome(Some(right), cluster, log));
                    effects.extend(self.resolution().map(Effect::Keep));
                    effects.push(Effect::FocusReport);
                }
            }
        }
        effects
    }

    fn resolution(&self) -> Option<Resolution> {
        let selected = self.attempt.selected.iter().filter_map(|at| self.incident.choices.get(*at));
        let named_causes = self.attempt.is_named.then(|| selected.map(|(title, _)| title.clone()).collect());
        Some(Resolution { repaired_at: self.attempt.repaired_at?, named_causes })
    }

    /// Continues from the resolution of an earlier visit.
    fn restore(&mut self, resolution: Option<&Resolution>) {
        let Some(Resolution { repaired_at, named_causes }) = resolution else { return };
        self.attempt.repaired_at = Some(*repaired_at);

        if let Some(titles) = named_causes {
            let position = |title: &String| self.incident.choices.iter().position(|(choice, _)| choice == title);
            self.attempt.selected = titles.iter().filter_map(position).collect();
            self.attempt.is_named = true;
        }
    }

    fn request(&mut self, request: Request, cluster: &Snapshot, effects: &mut Vec<Effect>) {
        if self.attempt.requests.contains(&request) {
            return;
        }
        self.attempt.requests.push_back(request);
        if self.attempt.requests.len() == 1 {
            self.start_check(cluster, effects);
        }
    }

    fn start_check(&mut self, cluster: &Snapshot, effects: &mut Vec<Effect>) {
        self.attempt.asked_at = cluster.now;
        match self.attempt.requests.front() {
            Some(Request::Goal) => effects.extend([Effect::AskForPostmortem, Effect::Check(self.incident.check())]),
            Some(Request::Hint | Request::Why) => effects.push(Effect::Check(self.incident.fault_check())),
            None => {}
        }
    }

    fn take_verdict(&mut self, verdict: Verdict, cluster: &Snapshot, log: &[Logged], effects: &mut Vec<Effect>) {
        let Some(request) = self.attempt.requests.pop_front() else { return };
        match request {
            Request::Goal => {
                if verdict.reached && !self.is_repaired() {
                    self.attempt.repaired_at = Some(self.attempt.asked_at);
                    effects.extend(self.resolution().map(Effect::Keep));
                } else if !verdict.reached && !self.attempt.is_named {
                    // Once you have named the causes, you can play with the cluster.
                    self.attempt.repaired_at = None;
                    self.attempt.selected.clear();
                }
                self.attempt.verdict = Some(verdict);
            }
            Request::Hint => {
                self.hints.set_marks(goals::marks(&verdict, self.incident.faults.len()));
                // The commands are a part of the solution, and the result says that you have seen it.
                if self.hints.offer() == HintOffer::Commands {
                    effects.extend(self.outcome(None, cluster, log));
                }
                self.hints.reveal();
            }
            Request::Why => {
                self.hints.set_marks(goals::marks(&verdict, self.incident.faults.len()));
                let fault = self.hints.unfinished().find_map(|at| self.incident.deepest_first().nth(at));
                effects
                    .push(Effect::Run(fault.map_or_else(|| "why".to_owned(), |fault| self.incident.question(fault))));
            }
        }
        self.start_check(cluster, effects);
    }

    fn unnamed_faults(&self) -> Vec<String> {
        let mut unnamed = Vec::new();
        for fault in &self.incident.faults {
            let choice = (self.incident.fill(&fault.title), true);
            if !self.attempt.selected.iter().any(|at| self.incident.choices.get(*at) == Some(&choice)) {
                unnamed.push(fault.slug.clone());
            }
        }
        unnamed
    }

    fn outcome(&self, named: Option<usize>, cluster: &Snapshot, log: &[Logged]) -> Option<Effect> {
        let outcome = Outcome {
            ticket: self.incident.ticket.clone(),
            // You can ask for the solution before the clock has started.
            seconds: self.outage_seconds(cluster.now).unwrap_or(0),
            commands: typed_commands(log).len(),
            named,
            faults: self.incident.faults.iter().map(|fault| fault.slug.clone()).collect(),
            unnamed: if named.is_some() { self.unnamed_faults() } else { Vec::new() },
            ended_at: 0,
        };
        (!cluster.is_foreign).then_some(Effect::Record(outcome))
    }
}
