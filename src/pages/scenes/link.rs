//! Connects the flow of a scene to its workers, its prompt and the record of learning.

use crate::base::{flow::FlowLink, route::Route, router::Router};
use crate::link::side_world::SideWorld;
use crate::link::store::{self, kinds::learning::Record};
use crate::views::prompt::Field;
use leptos::prelude::*;
use lesson::scene::Scene;
use page::drills::Candidates;
use page::scene::{Effect, Event, Stage};
use protocol::FromWorld;
use std::collections::BTreeMap;
use std::sync::Arc;

/// A scene, whose workers end with its owner; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct SceneLink {
    stage: RwSignal<Stage>,
    /// By side.
    worlds: StoredValue<BTreeMap<usize, SideWorld>, LocalStorage>,
    pub field: Field,
    /// The key of its goal in the record; `None` outside of the site's notes.
    key: StoredValue<Option<String>>,
    router: Router,
}

impl SceneLink {
    pub fn new(scene: Arc<Scene>) -> Self {
        let router: Router = expect_context();
        let route = router.route.get_untracked();
        let key = matches!(route, Route::Note(_)).then(|| format!("{}#scene-{}", route.path(), scene.id));

        let mut stage = Stage::new(scene);
        stage.is_ticked = key.as_ref().is_some_and(|key| Record::read(store::get()).level(key).is_some());

        let worlds = StoredValue::new_local(BTreeMap::new());
        Self { stage: RwSignal::new(stage), worlds, field: Field::of_shell(), key: StoredValue::new(key), router }
    }

    /// Asks a side for what a press in its store needs.
    pub fn browse(self, side: usize, press: picture::store::Press) {
        let (mut query, view) = self.peek(|stage| (stage.runs[side].keys_query.clone(), stage.runs[side].keys.clone()));
        press.apply(&mut query, &view.unwrap_or_default());
        self.send(Event::Browse(side, query));
    }

    fn spawn(self, side: usize) -> Result<(), String> {
        let world = SideWorld::spawn(self.router, self.peek(|stage| stage.scene.has_kubernetes()), move |report| {
            self.send(match report {
                Ok(FromWorld::Completion { id, start, candidates }) => {
                    let words = candidates.into_iter().map(|candidate| candidate.text).collect();
                    Event::Completed(Candidates { id, start: start as usize, words }, self.field.line())
                }
                Ok(message) => Event::Report(side, message),
                Err(reason) => Event::Died(side, reason),
            });
        })?;

        world.prefetch();
        self.worlds.write_value().insert(side, world);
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
                (side, self.worlds.with_value(|worlds| worlds.get(&side).map_or(Ok(()), |it| it.send(&message))))
            }
            Effect::End(side) => return self.worlds.update_value(|worlds| _ = worlds.remove(&side)),
            Effect::Show(line) => return self.field.show(&line),
            Effect::Record(level) => {
                if let Some(key) = self.key.get_value() {
                    Record::change(store::get(), |record| record.levels.reach(&key, level));
                    store::announce();
                }
                return;
            }
        };

        if let Err(reason) = result {
            self.send(Event::Died(side, reason));
        }
    }
}
