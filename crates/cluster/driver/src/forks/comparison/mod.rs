//! Keeps a fork from the beginning of a step or a lab, and answers the judge's [requests](Request) with it.
//!
//! [`inventory`] finds the things in which two worlds differ, [`description`] says how, and [`run`] types a solution in a
//! fork.

mod description;
mod inventory;
mod run;

use calendar::micros::SECOND;
use inventory::Inventory;
use protocol::comparison::{Changes, Failure, Request, Response, Solution, Solved};
use protocol::proof::Action;
use run::{Run, Work};
use world::World;
use world::traffic::outages::Origin;

/// The time in which the members that run as units start again, elect a leader, and count as healthy.
const RESTART: u64 = 8 * SECOND;

/// The world at the beginning of a step or a lab.
pub(crate) struct Beginning {
    state: State,
    origin: Origin,
    /// The members that units of systemd run.
    unit_members: Vec<String>,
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
        let failed = world.failed_visits();
        let origin = Origin { at: world.now(), revision: world.stored_revision(), failed: failed.unwrap_or(0) };

        let nodes = inventory::nodes(world).into_iter().skip(1).filter(|node| world.cluster().has_power(node));
        let visits = nodes.map(|node| Work::Type(format!("ssh {node} true")));
        Self {
            state: State::Visiting(Run::new(world.fork(), visits.chain([Work::Pass(0)]))),
            origin,
            unit_members: world.unit_members(),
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

    fn changes(&self, fork: &mut World) -> Result<Changes, Failure> {
        let State::Ready { world, inventory } = &self.state else { return Err(Failure::NoBeginning) };
        let differences = Inventory::of(fork).since(fork, inventory, world)?;
        let outages = fork.outages(world, &self.origin);
        let has_kubernetes = fork.cluster().setup().kubernetes;
        Ok(Changes { differences, outages, has_kubernetes })
    }

    fn solve(&self, solution: &Solution) -> Result<Box<Run>, Failure> {
        let State::Ready { world, .. } = &self.state else { return Err(Failure::NoBeginning) };

        let mut works = Vec::new();
        if !self.unit_members.is_empty() {
            works.extend([Work::RestartUnits(self.unit_members.clone()), Work::Pass(RESTART)]);
        }
        for action in &solution.actions {
            works.push(match action.clone() {
                Action::Type(text) => Work::Type(text),
                Action::Press { component, fault } => Work::Press { target: component, fault },
                _ => return Err(Failure::UnknownAction),
            });
        }

        let timeout = solution.timeout;
        works.extend(solution.check.clone().map(|check| Work::Reach { check, waited: 0, timeout }));
        // The learner's goal has to last without their background jobs, so this one gets no more.
        works.extend([Work::LeaveShell, Work::Last]);
        works.extend(solution.check.clone().map(Work::Check));
        Ok(Run::new(world.fork(), works))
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
        let Some(beginning) = beginning else { return Some(Response::Failed(Failure::NoBeginning)) };
        if !beginning.prepare(in_time) {
            return None;
        }
        if let (Request::Solve(solution), None) = (&self.request, &self.run) {
            match beginning.solve(solution) {
                Ok(run) => self.run = Some(run),
                Err(failure) => return Some(Response::Failed(failure)),
            }
        }

        let Some(run) = &mut self.run else { return Some(Response::Failed(Failure::UnknownAction)) };
        let response = run.advance(in_time)?.and_then(|()| respond(&self.request, beginning, run));
        Some(response.unwrap_or_else(Response::Failed))
    }

    /// Whether it waits for the code of a program, so that continuing at once is useless.
    pub fn is_fetching(&self, beginning: Option<&Beginning>) -> bool {
        match beginning.map(|beginning| &beginning.state) {
            Some(State::Visiting(run)) => run.is_fetching,
            _ => self.run.as_ref().is_some_and(|run| run.is_fetching),
        }
    }
}

/// The response to a request, from its run that has succeeded.
fn respond(request: &Request, beginning: &Beginning, run: &mut Run) -> Result<Response, Failure> {
    match (request, run.verdict.take()) {
        (Request::CheckLater(_), Some(verdict)) => Ok(Response::Later(verdict)),
        (Request::Solve(_), verdict) => Ok(Response::Solved(Solved {
            changes: beginning.changes(&mut run.world)?,
            lines: std::mem::take(&mut run.lines),
            output: std::mem::take(&mut run.output),
            lasts: verdict.is_some_and(|verdict| verdict.reached),
        })),
        _ => Ok(Response::Changes(beginning.changes(&mut run.world)?)),
    }
}
