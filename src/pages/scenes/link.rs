//! Connects the flow of a scene to its workers.

use crate::base::{dom, flow::FlowLink, router::Router};
use crate::link::world_link::{Report, WorldWorker};
use leptos::prelude::*;
use lesson::scene::Scene;
use page::scene::{Effect, Event, Stage};
use std::collections::BTreeMap;
use std::sync::Arc;

/// A scene, whose workers end with its owner; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct SceneLink {
    stage: RwSignal<Stage>,
    /// By side.
    workers: StoredValue<BTreeMap<usize, WorldWorker>, LocalStorage>,
    router: Router,
}

impl SceneLink {
    pub fn new(scene: Arc<Scene>) -> Self {
        let workers = StoredValue::new_local(BTreeMap::new());
        Self { stage: RwSignal::new(Stage::new(scene)), workers, router: expect_context() }
    }

    fn spawn(self, side: usize) -> Result<(), String> {
        let script = self.router.asset(&dom::meta("kubarium-worker").unwrap_or_default());
        let modules = if self.peek(|stage| stage.scene.has_kubernetes()) { "kubernetes" } else { "etcd" };

        let worker = WorldWorker::spawn(&script, modules, move |report| match report {
            Report::Message(bytes) => self.send(match protocol::decode(&bytes) {
                Ok(message) => Event::Report(side, message),
                Err(reason) => Event::Died(side, reason),
            }),
            Report::Died(reason) => self.send(Event::Died(side, reason)),
            Report::CanAnswer | Report::HasCommonCode | Report::CanServe => {}
        })?;

        worker.prefetch();
        self.workers.update_value(|workers| _ = workers.insert(side, worker));
        Ok(())
    }
}

impl FlowLink for SceneLink {
    type Flow = Stage;
    type Event = Event;
    type Effect = Effect;

    fn flow(self) -> RwSignal<Stage> {
        self.stage
    }

    fn handle(self, stage: &mut Stage, event: Event) -> Vec<Effect> {
        stage.handle(event)
    }

    fn carry_out(self, effect: Effect) {
        let (side, result) = match effect {
            Effect::Spawn(side) => (side, self.spawn(side)),
            Effect::Send(side, message) => {
                (side, self.workers.with_value(|workers| workers.get(&side).map_or(Ok(()), |it| it.send(&message))))
            }
            Effect::End(side) => return self.workers.update_value(|workers| _ = workers.remove(&side)),
        };

        if let Err(reason) = result {
            self.send(Event::Died(side, reason));
        }
    }
}
