//! Keeps a fork from the beginning of a step or a lab, and answers the judge's [requests](Request) with it.
//!
//! [`inventory`] finds the differences between two worlds, and [`run`] types a solution in a fork.

mod inventory;
mod run;

use crate::World;
use calendar::micros::SECOND;
use inventory::Inventory;
use protocol::comparison::{Changes, Request, Response, Solution, Solved};
use protocol::proof::Action;
use run::{Run, Work};

/// The time in which the members that run as units start again, elect a leader, and count as healthy.
const RESTART: u64 = 8 * SECOND;

/// The world at the beginning of a step or a lab.
pub(crate) struct Beginning {
    state: State,
    origin: Origin,
    /// The members that units of systemd run. A fork has those members, but not the programs that supervise them.
    unit_members: Vec<String>,
}

/// From where on the outages of Services count.
pub(crate) struct Origin {
    pub at: u64,
    pub revision: i64,
    /// The failed requests of a lesson's visitors until then.
    pub failed: u64,
}

enum State {
    /// A node only gets the files of its services with the first login, so the fork has to visit each.
    Visiting(Box<Run>),
    Ready {
        world: Box<World>,
        inventory: Inventory,
    },
}

/// A request that is being answered.
pub(crate) struct Comparison {
    request: Request,
    /// For a solution, it only starts once the beginning is ready.
    run: Option<Box<Run>>,
}

impl Beginning {
    #[inline(never)] // It stays out of the first download.
    pub fn of(world: &World) -> Self {
        let has_etcd_units = world.units.iter().any(|(_, unit)| unit.program == "etcd");
        let is_linked = |node| has_etcd_units && world.links.values().any(|link| link.node == node);
        let linked = world.cluster.members().iter().filter(|member| is_linked(member.node));

        let failed = world.supervision.and_then(|supervision| (supervision.visiting.failed)(world));
        let origin = Origin { at: world.now(), revision: world.stored_revision(), failed: failed.unwrap_or(0) };

        let nodes = inventory::nodes(world).into_iter().skip(1).filter(|node| world.cluster.has_power(node));
        let visits = nodes.map(|node| Work::Type(format!("ssh {node} true")));
        Self {
            state: State::Visiting(Run::new(world.fork(), visits.chain([Work::Pass(0)]))),
            origin,
            unit_members: linked.map(|member| member.name.clone()).collect(),
        }
    }

    /// Continues the visits. Returns whether they have ended.
    fn prepare(&mut self, in_time: &mut dyn FnMut() -> bool) -> bool {
        if let State::Visiting(run) = &mut self.state {
            // A node that does not answer has no files for the learner either.
            if run.advance(in_time).is_none() {
                return false;
            }
            let inventory = Inventory::of(&mut run.world);
            self.state = State::Ready { world: Box::new(run.world.fork()), inventory };
        }
        true
    }

    /// `None` if there are too many.
    fn changes(&self, fork: &mut World) -> Option<Changes> {
        let State::Ready { world, inventory } = &self.state else { return None };
        let differences = Inventory::of(fork).since(fork, inventory, world)?;
        let outages = fork.supervision.map(|supervision| (supervision.visiting.outages)(fork, world, &self.origin));
        Some(Changes { differences, outages: outages.unwrap_or_default() })
    }

    fn solve(&self, solution: &Solution) -> Option<Box<Run>> {
        let State::Ready { world, .. } = &self.state else { return None };

        let mut works = Vec::new();
        if !self.unit_members.is_empty() {
            works.extend([Work::RestartUnits(self.unit_members.clone()), Work::Pass(RESTART)]);
        }
        for action in &solution.actions {
            works.push(match action.clone() {
                Action::Type(text) => Work::Type(text),
                Action::Press { component, fault } => Work::Press { target: component, fault },
                _ => return None,
            });
        }

        let timeout = solution.timeout;
        works.extend(solution.check.clone().map(|check| Work::Reach { check, waited: 0, timeout }));
        // The learner's goal has to last without their background jobs, so this one gets no more.
        works.extend([Work::LeaveShell, Work::Last]);
        works.extend(solution.check.clone().map(Work::Check));
        Some(Run::new(world.fork(), works))
    }
}

impl Comparison {
    /// Starts to answer a request about this world.
    #[inline(never)]
    pub fn start(world: &World, request: Request) -> Self {
        let run = match &request {
            Request::Changes => Some(Run::new(world.fork(), [Work::Pass(0)])),
            Request::CheckLater(check) => Some(Run::new(world.fork(), [Work::Last, Work::Check(check.clone())])),
            Request::Begin | Request::Solve(_) => None,
        };
        Self { request, run }
    }

    /// Continues as long as `in_time` returns true; `None` until it has the response.
    #[inline(never)]
    pub fn advance(
        &mut self,
        beginning: Option<&mut Beginning>,
        in_time: &mut dyn FnMut() -> bool,
    ) -> Option<Response> {
        let Some(beginning) = beginning else { return Some(Response::Unknown) };
        if !beginning.prepare(in_time) {
            return None;
        }
        if let (Request::Solve(solution), None) = (&self.request, &self.run) {
            self.run = beginning.solve(solution);
        }

        let Some(run) = &mut self.run else { return Some(Response::Unknown) };
        let has_succeeded = run.advance(in_time)?;
        let response = match self.request {
            _ if !has_succeeded => None,
            Request::Begin => None,
            Request::Changes => beginning.changes(&mut run.world).map(Response::Changes),
            Request::CheckLater(_) => run.verdict.take().map(Response::Later),
            Request::Solve(_) => beginning.changes(&mut run.world).map(|changes| {
                let lasts = run.verdict.as_ref().is_some_and(|verdict| verdict.reached);
                Response::Solved(Solved { changes, lines: run.lines.clone(), output: run.output.clone(), lasts })
            }),
        };
        Some(response.unwrap_or(Response::Unknown))
    }

    /// Whether it waits for the code of a program, so that continuing at once is useless.
    pub fn is_fetching(&self, beginning: Option<&Beginning>) -> bool {
        match beginning.map(|beginning| &beginning.state) {
            Some(State::Visiting(run)) => run.is_fetching,
            _ => self.run.as_ref().is_some_and(|run| run.is_fetching),
        }
    }
}
