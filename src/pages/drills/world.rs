//! The worlds of a round. Their clocks stand still: all drills run in forks.

use crate::base::{dom, router::Router};
use crate::link::world_link::{Report, WorldWorker};
use protocol::{ClockControl, FromWorld, LabSetup, Session, ToWorld};

/// A worker for each cluster module, because a round can alternate between them. The last one is in use. Dropping
/// this ends them.
#[derive(Default)]
pub struct Worlds(Vec<World>);

struct World {
    worker: WorldWorker,
    setup: LabSetup,
}

impl Worlds {
    /// Changes to the world of a deck. Returns whether it is ready; if not, [`FromWorld::Ready`] follows.
    /// A new worker gives its cluster module and its reports to `on_report`.
    pub fn open(
        &mut self,
        router: Router,
        setup: LabSetup,
        on_report: impl Fn(&str, Report) + 'static,
    ) -> Result<bool, String> {
        let modules = if setup.kubernetes.is_some() { "kubernetes" } else { "etcd" };
        let Some(position) = self.0.iter().position(|world| world.worker.modules == modules) else {
            let script = router.asset(&dom::meta("kubarium-worker").ok_or("the page does not name its worker")?);
            let worker = WorldWorker::spawn(&script, modules, move |report| on_report(modules, report))?;
            self.0.push(World { worker, setup });
            return Ok(false);
        };

        let mut world = self.0.remove(position);
        let is_ready = world.setup == setup;
        if !is_ready {
            world.setup = setup;
            world.start()?;
        }
        self.0.push(world);
        Ok(is_ready)
    }

    pub fn send(&self, message: &ToWorld) -> Result<(), String> {
        self.0.last().ok_or("no cluster is open")?.worker.send(message)
    }

    /// The message in a report, if it is from the world in use.
    pub fn receive(&self, modules: &str, report: Report) -> Result<Option<FromWorld>, String> {
        match (report, self.0.last().filter(|world| world.worker.modules == modules)) {
            (Report::Died(reason), _) => Err(reason),
            (Report::Message(bytes), Some(world)) => match protocol::decode(&bytes)? {
                FromWorld::Loaded => world.start().map(|()| None),
                // The first drill has its code, so the line is free for that of the others, and of tips.
                message @ FromWorld::Trial(_) => {
                    world.worker.prefetch();
                    Ok(Some(message))
                }
                message => Ok(Some(message)),
            },
            _ => Ok(None),
        }
    }
}

impl World {
    fn start(&self) -> Result<(), String> {
        self.worker.send(&ToWorld::Start(Session::of_lab(dom::random_seed(), self.setup.clone())))?;
        self.worker.send(&ToWorld::Clock(ClockControl::Pause))
    }
}
