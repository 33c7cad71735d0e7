//! The worlds of a round. Their clocks stand still: all drills run in forks.

use crate::base::{dom, router::Router};
use crate::link::side_world::{Report, SideWorld};
use protocol::{ClockControl, FromWorld, LabSetup, Session, ToWorld};

/// A worker for each cluster module, because a round can alternate between them. The last one is in use. Dropping
/// this ends them.
#[derive(Default)]
pub struct Worlds(Vec<World>);

struct World {
    worker: SideWorld,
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
        let has_kubernetes = setup.kubernetes.is_some();
        let module = SideWorld::module(has_kubernetes);
        let Some(position) = self.0.iter().position(|world| world.module() == module) else {
            let worker = SideWorld::spawn(router, has_kubernetes, move |report| on_report(module, report))?;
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
    pub fn receive(&self, module: &str, report: Report) -> Result<Option<FromWorld>, String> {
        let message = report?;
        let Some(world) = self.0.last().filter(|world| world.module() == module) else { return Ok(None) };

        match message {
            FromWorld::Loaded => world.start()?,
            // The first drill has its code, so the line is free for that of the others, and of tips.
            FromWorld::Trial(_) => world.worker.prefetch(),
            _ => {}
        }
        Ok(Some(message))
    }
}

impl World {
    fn module(&self) -> &'static str {
        SideWorld::module(self.setup.kubernetes.is_some())
    }

    fn start(&self) -> Result<(), String> {
        self.worker.send(&ToWorld::Start(Session::of_lab(dom::random_seed(), self.setup.clone())))?;
        self.worker.send(&ToWorld::Clock(ClockControl::Pause))
    }
}
