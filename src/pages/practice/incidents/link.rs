//! Gives [`page::incident::Case`] its events, and carries out its effects.

use crate::base::{dom, layout::Layout};
use crate::link::{
    store::{self, Entry, Origin},
    world_link::PracticeFacet,
};
use crate::pages::practice::cluster;
use crate::views::console::type_on_after_click;
use leptos::prelude::*;
use lesson::incident::{Incident, Stock};
use page::cluster::Need;
use page::incident::{Case, Effect, Event, Record, typed_commands};
use protocol::{Postmortem, ToWorld};

/// The incident of this page; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct CaseLink {
    case: RwSignal<Case>,
    /// As of the last check.
    pub postmortem: Memo<Option<Postmortem>>,
    world: PracticeFacet,
    layout: Layout,
}

impl CaseLink {
    pub fn new(incident: Incident, stock: &Stock) -> Self {
        let world = PracticeFacet::from_context();
        world.require(Need::Exercise(incident.ticket.address()));

        let case = RwSignal::new(Case::new(incident, stock, &cluster::snapshot(world)));
        let postmortem = Memo::new(move |_| world.inside.debrief.get()?.incident.open());
        let link = Self { case, postmortem, world, layout: expect_context() };

        cluster::follow(
            world,
            move || link.send(Event::ClusterChanged),
            move |verdict| link.send(Event::Judged(verdict)),
        );
        leptos::prelude::Effect::new(move |_| {
            if let Some(Postmortem { began, .. }) = postmortem.get() {
                untrack(|| link.send(Event::OutageBegan(began)));
            }
        });
        link
    }

    /// The part of the state that a view shows.
    pub fn select<T: PartialEq + Send + Sync + 'static>(self, part: fn(&Case) -> T) -> Memo<T> {
        Memo::new(move |_| self.case.with(part))
    }

    pub fn outage_seconds(self) -> Memo<Option<u32>> {
        Memo::new(move |_| self.case.with(|case| case.outage_seconds(self.world.clock.get().now)))
    }

    /// What the learner has typed, with a line break between two commands.
    pub fn typed_commands(self) -> String {
        typed_commands(&self.world.inputs()).join("\n")
    }

    pub fn send(self, event: Event) {
        let cluster = cluster::snapshot(self.world);
        let log = self.world.inputs();
        let mut effects = Vec::new();
        self.case.update(|case| effects = case.handle(event, &cluster, &log));
        effects.into_iter().for_each(|effect| self.carry_out(effect));
    }

    fn carry_out(self, effect: Effect) {
        let world = self.world;
        match effect {
            Effect::Open(setup) => {
                let title = self.case.with_untracked(|case| format!("Incident {}", case.incident().ticket));
                let entry = Entry::new(setup.name.clone(), title, Origin::Lab);
                world.start_lab(setup, entry);
                type_on_after_click();
            }
            Effect::Leave => world.leave_lab(),
            Effect::Check(script) => world.check(script),
            Effect::AskForPostmortem => world.send(&ToWorld::Debrief(String::new())),
            Effect::Run(command) => {
                self.layout.reveal_result();
                world.run(command);
            }
            Effect::Record(outcome) => Record::add(store::get(), &outcome),
            Effect::FocusReport => dom::on_next_frame(|_| dom::focus("debrief")),
        }
    }
}
