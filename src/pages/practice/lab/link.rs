//! Gives [`page::lab::Lab`] its events, and carries out its effects.

use super::{debrief, values};
use crate::base::{dom, layout::Layout, router::Router};
use crate::link::{
    catalog::Catalog,
    embed,
    progress::Progress,
    store::{Entry, Origin},
    world_link::PracticeFacet,
};
use crate::pages::practice::{cluster, exam::of_labs::SittingLink, hints, ticks};
use crate::views::console::type_on_after_click;
use leptos::prelude::*;
use page::lab::{Effect, Event, Lab};
use protocol::{Debrief, ToWorld};

/// The lab of this page; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct LabLink {
    lab: RwSignal<Lab>,
    slug: StoredValue<String>,
    sitting: Option<SittingLink>,
    world: PracticeFacet,
    router: Router,
    layout: Layout,
    catalog: Catalog,
    progress: Progress,
}

impl LabLink {
    pub fn new(slug: String, sitting: Option<SittingLink>) -> Self {
        let world = PracticeFacet::from_context();
        let link = Self {
            lab: RwSignal::new(Lab::new(slug.clone(), sitting.map(SittingLink::id), &cluster::snapshot(world))),
            slug: StoredValue::new(slug),
            sitting,
            world,
            router: expect_context(),
            layout: expect_context(),
            catalog: expect_context(),
            progress: expect_context(),
        };

        let changed = move || link.send(Event::ClusterChanged);
        cluster::follow(world, changed, move |verdict| link.send(Event::Judged { verdict, log: world.inputs() }));
        cluster::follow_work(world, changed);
        values::follow(world, move || link.lab.update(|lab| lab.set_item_count(ticks::items().len())));
        if !values::are_drawn(link.router) {
            dom::after(0, values::hide_drawing_note);
        }
        // On a page that has just been opened, the text is added after the controls.
        dom::after(0, move || link.send(Event::Loaded { item_count: ticks::items().len(), ladders: hints::ladders() }));
        link
    }

    /// The part of the state that a view shows.
    pub fn select<T: PartialEq + Send + Sync + 'static>(self, part: fn(&Lab) -> T) -> Memo<T> {
        Memo::new(move |_| self.lab.with(part))
    }

    pub fn debrief(self) -> Memo<Option<Debrief>> {
        Memo::new(move |_| {
            self.world.inside.debrief.get().and_then(|all| self.lab.with(|lab| lab.visible_debrief(all)))
        })
    }

    /// Does nothing once the page shows something else.
    pub fn send(self, event: Event) {
        let cluster = cluster::snapshot(self.world);
        let mut effects = Vec::new();
        self.lab.update(|lab| effects = lab.handle(event, &cluster, dom::now() as u64));
        effects.into_iter().for_each(|effect| self.carry_out(effect));
    }

    fn carry_out(self, effect: Effect) {
        let world = self.world;
        match effect {
            Effect::Open => self.open(),
            Effect::Leave => world.leave_lab(),
            Effect::Check => {
                // An empty script would succeed. It means that the text of the lab has just left the page.
                let script = values::check(world);
                if !script.is_empty() {
                    world.check(script);
                }
            }
            Effect::SetTimer(milliseconds) => dom::after(milliseconds as i32, move || self.send(Event::Timer)),
            Effect::AskForDebrief => world.send(&ToWorld::Debrief(debrief::text_of_lab(values::check(world)))),
            Effect::AskWhy(group) => {
                self.layout.reveal_result();
                world.run(group.and_then(hints::why_command).unwrap_or_else(|| "why".to_owned()));
            }
            Effect::Rewind(input) => world.rewind(input),
            Effect::RecordProgress { is_solved } => self.progress.note(&self.slug.get_value(), is_solved),
            Effect::RecordMarks(marks) => self.sitting.iter().for_each(|sitting| sitting.record(&marks)),
            Effect::AnnounceSolved => embed::tell(self.router, embed::Event::Solved),
        }
    }

    fn open(self) {
        let Some(setup) = values::new_setup(self.router) else { return };
        let title = self.catalog.lab_title(&setup.name).unwrap_or_else(|| setup.name.clone());
        let entry = match self.sitting {
            Some(sitting) => Entry::new(sitting.id(), title, Origin::Exam),
            None => Entry::new(format!("lab/{}", setup.name), title, Origin::Lab),
        };

        self.world.start_lab(setup, entry);
        type_on_after_click();
    }
}
