//! Connects the flows of [`page::reading`] to the world, for as long as the calling component exists.

use crate::base::{route::Route, router::Router};
use crate::link::embed;
use crate::link::world_link::{Core, ReadingFacet};
use leptos::prelude::*;
use lesson::{chapter::Chapter, step::Task};
use page::reading::{Discretion, Event, Flow, Order, Steps, Text, outages};
use protocol::help::Answer;

/// Which tips the open note wants the console to fold; a context.
#[derive(Clone, Copy, Default)]
pub struct NoteDiscretion(pub StoredValue<Discretion>);

/// The latest line of a button that provokes a fault on purpose, so that no tip corrects it; a context.
#[derive(Clone, Copy, Default)]
pub struct SuggestedLine(pub StoredValue<String>);

/// Whether the solution of the open lab presses buttons of the diagram; a context.
#[derive(Clone, Copy, Default)]
pub struct LabNeedsButtons(pub RwSignal<bool>);

/// What the line about a fault needs of the open note's steps; a context.
#[derive(Clone, Copy, Default)]
pub struct OpenSteps {
    pub tasks: RwSignal<Vec<Task>>,
    /// Brings a new cluster to the current step.
    pub restart: RwSignal<Option<Callback<()>>>,
}

/// A flow that follows the world; a handle that can be copied.
pub struct FlowHandle<F: Flow + 'static> {
    world: ReadingFacet,
    flow: StoredValue<F>,
    status: RwSignal<F::Status>,
    on_order: Option<Callback<(Self, Order)>>,
}

// A derived one would ask for a flow that can be copied.
impl<F: Flow> Clone for FlowHandle<F> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<F: Flow> Copy for FlowHandle<F> {}

impl<F> FlowHandle<F>
where
    F: Flow + Send + Sync,
    F::Status: PartialEq + Send + Sync,
{
    /// Starts to give a flow the events of the world. `on_order` takes the scripts of a lab in steps.
    pub fn follow(create: impl FnOnce(&Core) -> F, on_order: Option<Callback<(Self, Order)>>) -> Self {
        let world = ReadingFacet::from_context();
        let flow = world.inspect(create);
        let status = RwSignal::new(world.inspect(|cluster| flow.status(cluster)));
        let reading = Self { world, flow: StoredValue::new(flow), status, on_order };

        Effect::new(move || {
            world.phase.track();
            reading.tell(Event::WorldChanged);
        });
        Effect::new(move || {
            if let Some(verdict) = world.last_verdict.get() {
                reading.tell(Event::Judged(&verdict));
            }
        });
        world.on_frame(move |frame| {
            let outages = world.kubernetes.with(|known| outages(&frame.members, known));
            reading.tell(Event::Frame { frame, outages: &outages });
        });
        world.on_help(move |answer| {
            if let Some(Answer::Tips(found)) = answer.open() {
                reading.tell(Event::Tips(&found.tips));
            }
        });
        on_cleanup(move || _ = untrack(|| reading.handle(Event::Leave)));

        reading
    }

    /// What the page draws.
    pub fn status(self) -> ReadSignal<F::Status> {
        self.status.read_only()
    }

    /// Takes the press of a button.
    pub fn ask(self, request: F::Request) {
        self.tell(Event::Asked(request));
    }

    /// Gives the flow an event, carries out its effects, and shows its status.
    pub fn tell(self, event: Event<'_, F::Request>) {
        untrack(|| {
            // An effect can replace the world.
            if self.handle(event) {
                self.handle(Event::WorldChanged);
            }

            let status = self.flow.with_value(|flow| self.world.inspect(|cluster| flow.status(cluster)));
            if self.status.with(|shown| *shown != status) {
                self.status.set(status);
            }
        });
    }

    /// Returns whether the event had any effects.
    fn handle(self, event: Event<'_, F::Request>) -> bool {
        // An effect can cause another event, so the flow is not borrowed meanwhile.
        let effects = self.world.inspect(|cluster| self.flow.write_value().handle(event, cluster));
        let has_effects = !effects.is_empty();

        for effect in effects {
            if let Some((order, on_order)) = self.world.apply(effect).zip(self.on_order) {
                on_order.run((self, order));
            }
        }
        has_effects
    }
}

/// Leads through the steps of a note or a lab, and tells a page that embeds a lab when they are solved.
pub fn use_steps(
    text: Text,
    tasks: Vec<Task>,
    chapters: Vec<Chapter>,
    on_order: Option<Callback<(FlowHandle<Steps>, Order)>>,
) -> FlowHandle<Steps> {
    let router: Router = expect_context();
    let steps = FlowHandle::follow(|cluster| Steps::new(text, tasks, cluster).in_chapters(chapters, cluster), on_order);

    let is_solved = Memo::new(move |_| steps.status.with(|status| status.is_solved));
    Effect::new(move || {
        if is_solved.get() && router.route.with_untracked(|route| matches!(route, Route::Lab(_))) {
            embed::tell(router, embed::Event::Solved);
        }
    });
    steps
}
