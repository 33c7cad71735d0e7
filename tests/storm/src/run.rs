//! Runs a storm from beginning to end.

use core::fmt;
use std::collections::{BTreeMap, BTreeSet};

use etcd::invariants::{self, Checker};
use etcd::server::{Msg, Server};
use sim::{Changed, Input, Micros, NodeId, Power, Sim, Time};

use crate::admin::{ADMIN, Admin};
use crate::history::{History, Outcome};
use crate::linearize::{Failure, MOST_STATES, linearize, revisions};
use crate::machines::{Machines, REMOVED};
use crate::model::Op;
use crate::plan::{Part, Plan, STORM};
use crate::scene::{Scene, address};
use crate::watcher::Watcher;
use crate::worker::Worker;
use crate::{text, watching};

/// How long a repaired cluster may take to answer all clients again. A message that was lost seven times is sent for
/// the last time after half a minute.
const RECOVERY: Micros = Micros::secs(60);

/// Options of a run, besides its plan.
#[derive(Clone, Debug)]
pub struct Options {
    /// Whether to check the invariants after every event.
    pub invariants: bool,
    /// Whether to keep the trace, which the story needs.
    pub trace: bool,
    /// Whether to hash the trace, by which two runs are compared.
    pub hash: bool,
    /// How many states the search for an order of the calls may examine.
    pub most_states: usize,
    /// A bug to plant in every member.
    #[cfg(debug_assertions)]
    pub planted: Option<etcd::server::PlantedBug>,
}

impl Default for Options {
    fn default() -> Options {
        Options {
            invariants: true,
            trace: false,
            hash: true,
            most_states: MOST_STATES,
            #[cfg(debug_assertions)]
            planted: None,
        }
    }
}

/// A violated guarantee.
#[derive(Clone, Debug)]
pub enum Violation {
    /// An invariant was violated, at this time.
    Invariant(invariants::Violation, Time),
    /// A process ended by itself without a valid reason.
    Died {
        /// The node.
        node: u32,
        /// Its error message.
        reason: String,
    },
    /// The cluster was repaired but did not answer all clients.
    Stalled(String),
    /// No order of the calls explains the responses.
    NotLinearizable(Failure),
    /// A watcher or a local read got wrong data.
    Watch(watching::Wrong),
}

impl Violation {
    /// Whether the search for an order gave up, so that the result is unknown.
    pub fn is_undecided(&self) -> bool {
        matches!(self, Violation::NotLinearizable(failure) if failure.undecided)
    }

    /// The kind of violation, by which a shorter storm is compared.
    pub fn kind(&self) -> &'static str {
        match self {
            Violation::Invariant(..) => "an invariant is broken",
            Violation::Died { .. } => "a member died",
            Violation::Stalled(_) => "no progress",
            _ if self.is_undecided() => "linearizability is undecided",
            Violation::NotLinearizable(_) => "not linearizable",
            Violation::Watch(_) => "a watch guarantee is broken",
        }
    }
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: ", self.kind())?;
        match self {
            Violation::Invariant(violation, at) => write!(f, "{violation} at {at}"),
            Violation::Died { node, reason } => write!(f, "etcd-{node}: {reason}"),
            Violation::Stalled(words) => f.write_str(words),
            Violation::Watch(wrong) => f.write_str(&wrong.words),
            Violation::NotLinearizable(Failure { steps, blocked, .. }) => {
                write!(f, "after {} steps none of {} calls can come next", steps.len(), blocked.len())
            }
        }
    }
}

/// The result of a storm.
pub struct Course {
    /// The recorded history.
    pub history: History,
    /// The highest revision that any client has seen.
    pub revision: u32,
    /// The number of events in the simulation.
    pub events: u64,
    /// The hash of the trace, if the options ask for it.
    pub hash: u64,
    /// The violation, if there was one.
    pub violation: Option<Violation>,
    /// The final state of the world.
    pub sim: Sim<Server>,
}

impl Course {
    /// The number of answered calls, and of those with an unknown outcome.
    pub fn counts(&self) -> (usize, usize) {
        let calls = &self.history.calls;
        let unknown = calls.iter().filter(|call| call.outcome == Outcome::Unknown).count();
        (calls.iter().filter(|call| call.answered().is_some()).count(), unknown)
    }
}

struct Storm<'a> {
    plan: &'a Plan,
    options: &'a Options,
    scene: Scene,
    machines: Machines,
    admin: Admin,
    workers: Vec<(u32, Worker)>,
    watchers: Vec<(u32, Watcher)>,
    checker: Checker,
    /// The members that consider themselves the leader, with the terms in which they lead.
    leaders: BTreeMap<NodeId, u64>,
    /// The latest term that has had a leader.
    latest_term: u64,
    broken: Option<Violation>,
}

/// Runs a storm and checks its result.
pub fn run(plan: &Plan, options: &Options) -> Course {
    let mut storm = Storm::new(plan, options);
    storm.play();
    storm.finish()
}

impl<'a> Storm<'a> {
    fn new(plan: &'a Plan, options: &'a Options) -> Storm<'a> {
        let mut sim = Sim::new(plan.seed);
        sim.set_trace_capacity(if options.trace { usize::MAX / 2 } else { 0 });
        sim.set_hashing(options.hash);
        sim.add_outside(address(ADMIN));
        plan.roles.iter().for_each(|role| sim.add_outside(address(role.client)));
        let machines = Machines::new(plan, options);
        let mut scene = Scene::new(sim, plan.members);
        machines.start(&mut scene);
        let admin = Admin::new(plan.seed);
        Storm {
            plan,
            options,
            scene,
            machines,
            admin,
            workers: Vec::new(),
            watchers: Vec::new(),
            checker: Checker::default(),
            leaders: BTreeMap::new(),
            latest_term: 0,
            broken: None,
        }
    }

    fn play(&mut self) {
        self.pass_until(Time::ZERO + Micros::secs(1));
        let now = self.scene.now();
        for role in &self.plan.roles {
            match role.part {
                Part::Watches => self.watchers.push((role.client, Watcher::new(*role, &mut self.scene))),
                _ => self.workers.push((role.client, Worker::new(*role, now))),
            }
        }
        let mut agenda: BTreeSet<(Time, usize, bool)> = BTreeSet::new();
        for (number, planned) in self.plan.troubles.iter().enumerate() {
            agenda.insert((now + planned.after, number, true));
            agenda.insert((now + planned.after + planned.lasts, number, false));
        }
        let end = now + STORM;
        while let Some((at, number, begins)) = agenda.pop_first().filter(|(at, ..)| *at < end) {
            self.pass_until(at);
            self.check_processes();
            let trouble = self.plan.troubles[number].trouble;
            if self.broken.is_some() {
                return;
            }
            if begins {
                self.machines.strike(&mut self.scene, number, trouble);
                self.admin.act(&mut self.scene, &self.machines, trouble);
            } else {
                self.machines.repair(&mut self.scene, number);
            }
        }
        self.pass_until(end);
        self.calm();
    }

    /// Repairs everything and waits until all clients were answered.
    fn calm(&mut self) {
        self.scene.calm = true;
        self.machines.calm(&mut self.scene);
        let patience = self.scene.now() + RECOVERY;
        // All work that was started in the storm must end, and everything must be read once more.
        while self.broken.is_none() {
            self.pass_until(self.scene.now() + Micros::millis(500));
            self.check_processes();
            Admin::start_added(&mut self.scene, &mut self.machines);
            let is_late = self.scene.now() >= patience;
            // A removed member that has just been restarted does not know of its removal yet.
            let is_stuck = is_late && self.plan.cuts_power() && self.machines.wait_for_removed(&self.scene);
            self.restart_joining();
            let revision = self.scene.revision;
            let answered = self.workers.iter().all(|(_, worker)| worker.finished);
            if answered && self.watchers.iter().all(|(_, watcher)| watcher.has_heard(&self.scene, revision)) {
                break;
            }
            if is_stuck {
                break;
            }
            if is_late {
                let waiting = if answered { "a watcher hears nothing" } else { "a client is not answered" };
                self.broken = Some(Violation::Stalled(format!("{waiting} {RECOVERY} after everything was put right")));
            }
        }
    }

    /// Restarts a member that could not join.
    fn restart_joining(&mut self) {
        for node in self.scene.sim.nodes().collect::<Vec<_>>() {
            if self.scene.sim.power(node) == Some(Power::Dead) {
                Admin::start_again(&mut self.scene, &self.machines, node);
            }
        }
    }

    /// Checks for processes that ended although they should not have.
    fn check_processes(&mut self) {
        const GOOD_REASONS: [&str; 3] = [REMOVED, "cannot fetch cluster info", "error validating peerURLs"];
        for node in self.scene.sim.nodes() {
            if self.scene.sim.power(node) != Some(Power::Dead) {
                continue;
            }
            let failure = self.scene.sim.actor(node).and_then(Server::failure).unwrap_or_default();
            if !failure.is_empty() && !GOOD_REASONS.iter().any(|good| failure.contains(good)) {
                self.broken.get_or_insert(Violation::Died { node: node.0, reason: failure.to_owned() });
            }
        }
    }

    fn next_wake(&self) -> Time {
        let workers = self.workers.iter().map(|(_, worker)| worker.wake);
        let watchers = self.watchers.iter().map(|(_, watcher)| watcher.wake);
        workers.chain(watchers).min().unwrap_or(Time(u64::MAX))
    }

    fn pass_until(&mut self, end: Time) {
        let mut wake = self.next_wake();
        while self.broken.is_none() {
            let limit = wake.min(end);
            if self.scene.sim.step_until(limit) {
                self.observe();
                let mail = self.scene.sim.take_mail();
                if !mail.is_empty() {
                    mail.into_iter().for_each(|mail| self.receive(mail.to, mail.input));
                    wake = self.next_wake();
                }
                continue;
            }
            self.scene.sim.run_until(limit);
            if wake > end {
                return;
            }
            let now = self.scene.now();
            for (_, worker) in self.workers.iter_mut().filter(|(_, worker)| worker.wake <= now) {
                worker.wake(&mut self.scene);
            }
            for (_, watcher) in self.watchers.iter_mut().filter(|(_, watcher)| watcher.wake <= now) {
                watcher.wake(&mut self.scene);
            }
            wake = self.next_wake();
        }
    }

    fn receive(&mut self, to: NodeId, input: Input<Msg>) {
        if to == address(ADMIN) {
            return self.admin.receive(&mut self.scene, &mut self.machines, input);
        }
        if let Some((_, worker)) = self.workers.iter_mut().find(|(client, _)| address(*client) == to) {
            worker.receive(&mut self.scene, input);
        } else if let Some((_, watcher)) = self.watchers.iter_mut().find(|(client, _)| address(*client) == to) {
            watcher.receive(&mut self.scene, input);
        }
    }

    /// Checks the invariants of every member that may have changed.
    fn observe(&mut self) {
        match self.scene.sim.take_changed() {
            Changed::None => {}
            Changed::One(node) => self.look_at(node),
            Changed::Several => {
                self.scene.sim.nodes().collect::<Vec<_>>().into_iter().for_each(|node| self.look_at(node))
            }
        }
        // A leader that is cut off does not know of its successor, which may have crashed again.
        if self.leaders.len() > 1 || self.leaders.values().any(|term| *term < self.latest_term) {
            self.scene.rivals_at = Some(self.scene.now());
        }
    }

    fn look_at(&mut self, node: NodeId) {
        let Some(server) = self.scene.sim.actor(node) else { return };
        if server.believes_to_lead() {
            let term = self.leaders.entry(node).or_default();
            *term = server.inspect().filter(|member| member.leads).map_or(*term, |member| member.term);
            self.latest_term = self.latest_term.max(*term);
        } else {
            self.leaders.remove(&node);
        }
        if self.options.invariants
            && self.broken.is_none()
            && let Err(violation) = self.checker.observe([server])
        {
            self.broken = Some(Violation::Invariant(violation, self.scene.now()));
        }
    }

    fn finish(mut self) -> Course {
        let history = &mut self.scene.history;
        if !self.plan.clocks_run() {
            // With a stopped clock, the expiry of leases cannot be checked.
            for call in &mut history.calls {
                if let Op::Grant { ttl, .. } | Op::Renew { ttl, .. } = &mut call.op {
                    *ttl = Micros::ZERO;
                }
            }
        }
        let violation = self.broken.take().or_else(|| judge(history, self.options.most_states));
        let Scene { sim, history, revision, .. } = self.scene;
        Course { history, revision, events: sim.trace().last().0, hash: sim.trace().hash(), violation, sim }
    }
}

/// Compares a history with the specification. Examines at most `most_states` states.
pub fn judge(history: &History, most_states: usize) -> Option<Violation> {
    match linearize(history, most_states) {
        Err(failure) => Some(Violation::NotLinearizable(failure)),
        Ok(steps) => watching::check(history, &revisions(history, &steps)).err().map(Violation::Watch),
    }
}

/// Describes a call that blocked the search.
pub(crate) fn blocked_words(history: &History, blocked: &[(usize, String)]) -> Vec<String> {
    blocked.iter().map(|(call, why)| format!("{}: {why}", text::call(&history.calls[*call]))).collect()
}
