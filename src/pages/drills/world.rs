//! The world of a round. Its clock stands still: all drills run in forks of it.

use super::screen::Screen;
use crate::base::{dom, inbox::Inbox};
use crate::link::world_link::{Report, WorldWorker};
use protocol::trial::{Outcome, Trial};
use protocol::{ClockControl, FromWorld, LabSetup, Session, TerminalId, ToWorld, objects::Packed};
use std::rc::Rc;

/// A world that is ready. Dropping it ends its worker.
pub struct World {
    worker: WorldWorker,
    reports: Rc<Inbox<Report>>,
    setup: Option<LabSetup>,
}

impl World {
    /// Starts the world of a deck, unless that is the `previous` one.
    pub async fn open(screen: &Screen, setup: &LabSetup, previous: Option<Self>) -> Result<Self, String> {
        let modules = if setup.kubernetes.is_some() { "kubernetes" } else { "etcd" };
        let mut world = match previous.filter(|world| world.worker.modules == modules) {
            Some(world) => world,
            None => Self::spawn(screen, modules).await?,
        };
        if world.setup.as_ref() != Some(setup) {
            world.worker.send(&ToWorld::Start(Session::of_lab(dom::random_seed(), setup.clone())))?;
            world.worker.send(&ToWorld::Clock(ClockControl::Pause))?;
            while !matches!(world.next().await?, FromWorld::Ready) {}
            world.setup = Some(setup.clone());
        }
        Ok(world)
    }

    async fn spawn(screen: &Screen, modules: &'static str) -> Result<Self, String> {
        let script = screen.router.asset(&dom::meta("kubarium-worker").ok_or("the page does not name its worker")?);
        let reports = Inbox::new(&screen.root);
        let posted = reports.clone();
        let worker = WorldWorker::spawn(&script, modules, move |report| posted.push(report))?;
        worker.prefetch();
        let world = Self { worker, reports, setup: None };
        while !matches!(world.next().await?, FromWorld::Loaded) {}
        Ok(world)
    }

    async fn next(&self) -> Result<FromWorld, String> {
        loop {
            match self.reports.next().await? {
                Report::Message(message) => return protocol::decode(&message),
                Report::Died(reason) => return Err(reason),
                _ => {}
            }
        }
    }

    pub async fn run(&self, trial: Trial) -> Result<Outcome, String> {
        self.worker.send(&ToWorld::Trial(Packed::of(&trial)))?;
        loop {
            if let FromWorld::Trial(outcome) = self.next().await? {
                return outcome.open().ok_or_else(|| "the answer of the cluster could not be read".to_owned());
            }
        }
    }

    /// Where the word before the cursor begins, and its completions on the stage of the current drill.
    pub async fn complete(&self, line: &str, cursor: usize) -> Result<(usize, Vec<String>), String> {
        self.worker.send(&ToWorld::Complete {
            id: 0,
            terminal: TerminalId(0),
            line: line.into(),
            cursor: cursor as u32,
        })?;
        loop {
            if let FromWorld::Completion { start, candidates, .. } = self.next().await? {
                return Ok((start as usize, candidates.into_iter().map(|candidate| candidate.text).collect()));
            }
        }
    }
}
