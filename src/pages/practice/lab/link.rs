//! Gives [`page::lab::Lab`] its events, and carries out its effects.

use crate::base::{dom, flow::FlowLink, layout::Layout, route::Route, router::Router};
use crate::link::{
    catalog::Catalog,
    embed,
    progress::Progress,
    store::{self, Entry, Origin, kinds::learning::Record},
    world_link::{Narrator, PracticeFacet},
};
use crate::pages::practice::hints::{keep_hints, stored_hints};
use crate::pages::practice::{cluster, controls::go_on_from};
use crate::views::console::type_on_after_click;
use leptos::{html::Section, prelude::*};
use lesson::{HintLadder, data::LabData};
use page::exercise::Ladder;
use page::kept::lab::{Version, model, new_world, next_seed};
use page::lab::{self, Event, Lab};
use page::query::Parameter;
use page::today::AGAIN;
use protocol::{Debrief, ToWorld};
use std::time::Duration;

/// The lab of this page; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct LabLink {
    lab: RwSignal<Lab>,
    pub data: StoredValue<LabData>,
    /// The values and the goal of the open session.
    pub version: Memo<Version>,
    /// What you read once the lab is solved.
    pub onward: NodeRef<Section>,
    timer: StoredValue<Option<TimeoutHandle>>,
    world: PracticeFacet,
    router: Router,
    layout: Layout,
    catalog: Catalog,
    progress: Progress,
}

impl LabLink {
    pub fn new(data: LabData) -> Self {
        let world = PracticeFacet::from_context();
        let slug = data.setup.name.clone();
        let data = StoredValue::new(data);
        let version = Memo::new(move |_| {
            world.phase.track();
            world.lab.track();
            Version::new(&data.read_value(), &world.session())
        });

        let link = Self {
            lab: RwSignal::new(Lab::new(slug, &cluster::snapshot(world))),
            data,
            version,
            onward: NodeRef::new(),
            timer: StoredValue::new(None),
            world,
            router: expect_context(),
            layout: expect_context(),
            catalog: expect_context(),
            progress: expect_context(),
        };

        link.follow_cluster();
        link.show_subject();
        // The next attempt at a solved lab begins without hints.
        keep_hints(link.slug(), link.select(|lab| if lab.is_solved() { String::new() } else { lab.hints().opened() }));
        on_cleanup(move || link.timer.get_value().iter().for_each(TimeoutHandle::clear));
        link
    }

    fn follow_cluster(self) {
        let changed = move || self.send(Event::ClusterChanged);
        let judged = move |verdict| self.send(Event::Judged { verdict, log: self.world.inputs() });
        cluster::follow(self.world, changed, judged);
        cluster::follow_work(self.world, changed);
        self.world.on_frame(move |frame| {
            for line in frame.lines.open().unwrap_or_default() {
                self.send(Event::Ran(line.runs));
            }
        });

        Effect::new(move |has_loaded: Option<()>| {
            let item_count = self.version.read().goal.items.len();
            if has_loaded.is_some() {
                self.send(Event::GoalChanged { item_count });
            } else {
                let ladders = self.data.read_value().hints.iter().map(Ladder::from).collect();
                self.send(Event::Loaded { item_count, ladders });
                self.send(Event::HintsRead(stored_hints(&self.slug())));
                if self.router.fragment.get_untracked() == AGAIN {
                    self.router.drop_fragment();
                    self.send(Event::Again);
                }
            }
        });
    }

    fn show_subject(self) {
        Effect::new(move || {
            let subject = self.data.read_value().spotlight.clone().filled(&self.version.read().values);
            self.world.shown.narrate(Narrator::Lab, Some(subject));
        });
        on_cleanup(move || self.world.shown.narrate(Narrator::Lab, None));
    }

    pub fn slug(self) -> String {
        self.data.read_value().setup.name.clone()
    }

    /// Whether starting over draws new values. The page around one of our labs may quote the first ones.
    pub fn draws_values(self) -> bool {
        let router = self.router;
        !router.embedded
            || router.is_foreign(&router.route.get_untracked())
            || router.parameter(Parameter::Values).as_deref() == Some("drawn")
    }

    pub fn debrief(self) -> Memo<Option<Debrief>> {
        self.select(move |lab| lab.visible_debrief(self.world.inside.debrief.get()?))
    }

    /// The hints, with the values of the open session.
    pub fn ladders(self) -> Memo<Vec<HintLadder>> {
        Memo::new(move |_| {
            let values = self.version.get().values;
            self.data.read_value().hints.iter().map(|ladder| ladder.filled(&values)).collect()
        })
    }

    /// Without new values, a new session has those of the page that you have begun to read.
    fn start(self, has_new_values: bool) {
        let seed = next_seed(&self.data.read_value(), &self.world.session(), dom::random_seed());
        let setup = new_world(&self.data.read_value(), has_new_values.then_some(seed));
        let title = self.catalog.lab_title(&setup.name).unwrap_or_else(|| setup.name.clone());
        let entry = Entry::new(format!("lab/{}", setup.name), title, Origin::Lab);

        self.world.start_lab(setup, entry);
    }

    fn ask_for_debrief(self) {
        let Version { values, goal, .. } = self.version.get();
        let subject = values.fill(&self.data.read_value().subject);
        self.world.send(&ToWorld::Debrief([goal.items.join("\n"), subject, goal.check].join("\n")));
    }

    fn ask_why(self, ladder: Option<usize>) {
        let command = ladder.and_then(|position| self.data.read_value().hints.get(position)?.why.clone());
        let command = self.version.read().values.fill(command.as_deref().unwrap_or("why"));
        self.layout.reveal_result();
        self.world.run(command);
    }
}

impl FlowLink for LabLink {
    type Flow = Lab;
    type Event = Event;
    type Effect = lab::Effect;

    fn flow(self) -> RwSignal<Lab> {
        self.lab
    }

    fn handle(self, lab: &mut Lab, event: Event) -> Vec<lab::Effect> {
        lab.handle(event, &cluster::snapshot(self.world), dom::now() as u64)
    }

    fn carry_out(self, effect: lab::Effect) {
        use lab::Effect;

        match effect {
            // The author of a page has asked for drawn values.
            Effect::Open => self.start(self.router.embedded && self.draws_values()),
            Effect::StartOver => {
                self.start(self.draws_values());
                type_on_after_click();
            }
            Effect::Leave => {
                self.world.leave_lab();
                if !self.router.embedded {
                    self.router.go(&Route::Labs);
                }
            }
            Effect::GoOn => {
                if let Some(onward) = self.onward.get() {
                    go_on_from(&onward);
                }
            }
            Effect::Check => {
                let version = self.version.get();
                let model = model(&self.data.read_value(), &version);
                self.world.check_lab(version.goal.check, model);
            }
            Effect::SetTimer(milliseconds) => {
                let timer =
                    set_timeout_with_handle(move || self.send(Event::Timer), Duration::from_millis(milliseconds));
                self.timer.set_value(timer.ok());
            }
            Effect::AskForDebrief => self.ask_for_debrief(),
            Effect::AskWhy(ladder) => self.ask_why(ladder),
            Effect::Undo(deed) => self.world.undo(deed),
            Effect::RecordProgress { is_solved } => self.progress.note(&self.slug(), is_solved),
            Effect::RecordMerit(merit) => {
                Record::change(store::get(), |record| merit.apply(record, &self.slug(), dom::today()));
            }
            Effect::AnnounceSolved => embed::tell(self.router, embed::Event::Solved),
        }
    }
}
