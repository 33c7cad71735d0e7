//! Gives [`page::incident::Case`] its events, and carries out its effects.

use crate::base::{
    dom,
    flow::FlowLink,
    layout::{Layout, Pane},
    route::Route,
    router::Router,
};
use crate::link::{
    store::{self, Entry, Origin},
    world_link::PracticeFacet,
};
use crate::pages::practice::hints::{keep_hints, stored_hints};
use crate::pages::practice::{cluster, controls::go_on_from};
use crate::views::console::type_on_after_click;
use leptos::{html::H2, prelude::*};
use lesson::incident::{Incident, Stock};
use page::cluster::Need;
use page::incident::{self, Case, Event, Record, typed_commands};
use protocol::{Postmortem, ToWorld};

/// The incident of this page; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct CaseLink {
    case: RwSignal<Case>,
    /// As of the last check.
    pub postmortem: Memo<Option<Postmortem>>,
    /// Takes the focus when the report appears.
    pub report_title: NodeRef<H2>,
    world: PracticeFacet,
    layout: Layout,
    router: Router,
}

impl CaseLink {
    pub fn new(incident: Incident, stock: &Stock) -> Self {
        let world = PracticeFacet::from_context();
        let name = incident.ticket.address();
        world.require(Need::Exercise(name.clone()));

        let link = Self {
            case: RwSignal::new(Case::new(incident, stock, &cluster::snapshot(world))),
            postmortem: Memo::new(move |_| world.inside.debrief.get()?.incident.open()),
            report_title: NodeRef::new(),
            world,
            layout: expect_context(),
            router: expect_context(),
        };

        let changed = move || link.send(Event::ClusterChanged);
        cluster::follow(world, changed, move |verdict| link.send(Event::Judged(verdict)));
        let stored = stored_hints(&name);
        Effect::new(move || {
            link.send(Event::HintsRead(stored.clone()));
            link.send(Event::Shown);
        });
        keep_hints(name, link.select(|case| case.hints().opened()));
        // A command ends the state of a check that has failed.
        Effect::watch(move || world.prompt.track(), move |(), _, _| changed(), false);
        Effect::new(move || {
            if let Some(Postmortem { began, .. }) = link.postmortem.get() {
                link.send(Event::OutageBegan(began));
            }
        });
        link
    }

    /// A copy of the incident, which never changes.
    pub fn incident(self) -> Incident {
        self.peek(|case| case.incident().clone())
    }

    pub fn outage_seconds(self) -> Memo<Option<u32>> {
        self.select(move |case| case.outage_seconds(self.world.clock.get().now))
    }

    /// What the learner has typed, with a line break between two commands.
    pub fn typed_commands(self) -> String {
        typed_commands(&self.world.inputs()).join("\n")
    }
}

impl FlowLink for CaseLink {
    type Flow = Case;
    type Event = Event;
    type Effect = incident::Effect;

    fn flow(self) -> RwSignal<Case> {
        self.case
    }

    fn handle(self, case: &mut Case, event: Event) -> Vec<incident::Effect> {
        case.handle(event, &cluster::snapshot(self.world), &self.world.inputs())
    }

    fn carry_out(self, effect: incident::Effect) {
        use incident::Effect;

        let world = self.world;
        match effect {
            Effect::Open(setup) => {
                let title = self.peek(|case| format!("Incident {}", case.incident().ticket));
                let entry = Entry::new(setup.name.clone(), title, Origin::Lab);
                world.start_lab(setup, entry);
                type_on_after_click();
            }
            Effect::Leave => {
                self.router.go(&Route::Incidents);
                world.leave_lab();
            }
            Effect::Check(script) => world.check(script),
            Effect::Undo(deed) => world.undo(deed),
            Effect::AskForPostmortem => world.send(&ToWorld::Debrief(String::new())),
            Effect::Run(command) => {
                self.layout.reveal_result();
                world.run(command);
            }
            Effect::Record(outcome) => Record::add(store::get(), outcome, js_sys::Date::now() as u64),
            Effect::Keep(resolution) => world.keep_resolution(resolution),
            Effect::FocusReport => {
                self.layout.reveal(Pane::Notes);
                request_animation_frame(move || {
                    if let Some(title) = self.report_title.try_get_untracked().flatten() {
                        // The report follows the card, which has the way on.
                        if let Ok(Some(card)) = document().query_selector(".incidents .task-home") {
                            card.scroll_into_view();
                        }
                        dom::focus_in_place(&title);
                    }
                });
            }
            Effect::GoOn => {
                if let Some(report) = self.report_title.get().and_then(|title| title.parent_element()) {
                    go_on_from(&report);
                }
            }
        }
    }
}
