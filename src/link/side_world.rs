//! A world beside the open cluster, for a scene, a question, a drill or a proof.

use super::world_link::{self, WorldWorker};
use crate::base::router::Router;
use protocol::{FromWorld, ToWorld};

/// A message of the world, or the end of a sentence that says why it cannot go on.
pub type Report = Result<FromWorld, String>;

/// Its worker, which ends when this is dropped. It takes a session after [`FromWorld::Loaded`].
pub struct SideWorld(WorldWorker);

impl SideWorld {
    /// The name of the cluster module that a world needs.
    pub fn module(has_kubernetes: bool) -> &'static str {
        if has_kubernetes { "kubernetes" } else { "etcd" }
    }

    /// # Errors
    /// If the browser does not start workers.
    pub fn spawn(router: Router, has_kubernetes: bool, on_report: impl Fn(Report) + 'static) -> Result<Self, String> {
        let report = move |report| match report {
            world_link::Report::Message(bytes) => on_report(match protocol::decode(&bytes) {
                // The worker would go on with an empty cluster.
                Ok(FromWorld::SessionRefused { reason }) => Err(reason),
                other => other,
            }),
            world_link::Report::Died(reason) => on_report(Err(reason)),
            _ => {}
        };
        WorldWorker::spawn(router, Self::module(has_kubernetes), report).map(Self)
    }

    /// # Errors
    /// If the worker is gone.
    pub fn send(&self, message: &ToWorld) -> Result<(), String> {
        self.0.send(message)
    }

    /// Lets it fetch the code that the first commands do not need.
    pub fn prefetch(&self) {
        self.0.prefetch();
    }
}
