//! Gives [`page::exam::Desk`] its events, and carries out its effects.

use super::{TICK, now};
use crate::base::{dom, fetch, flow::FlowLink, router::Router};
use crate::link::store::locks::{self, Claim, Lock};
use crate::link::{
    store::{self, Entry, Origin, kinds::exams::Series},
    world_link::PracticeFacet,
};
use crate::pages::practice::cluster;
use leptos::{prelude::*, task::spawn_local};
use leptos_use_interval_fn::use_interval_fn;
use lesson::{exam::Pool, trial::Trial};
use page::exam::{self, Context, Desk, Event};
use page::exercise::Snapshot;
use picture::restore::most_telling;
use protocol::{ToWorld, restore::RestoreChain};
use std::{rc::Rc, sync::Arc};

/// The place of the link. It belongs to the application, because an exam goes on while you read other pages.
#[derive(Clone)]
struct DeskSlot {
    owner: Owner,
    link: StoredValue<Option<DeskLink>>,
}

/// Lets the views below the caller share one desk. The first view that needs it creates it, which keeps its code out of
/// the first load.
pub fn provide_desk() {
    provide_context(DeskSlot { owner: Owner::new(), link: StoredValue::new(None) });
}

/// The exams of a series in this tab; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct DeskLink {
    desk: RwSignal<Desk>,
    scoring_lock: StoredValue<Option<Lock>, LocalStorage>,
    pub router: Router,
    world: PracticeFacet,
    judged_restore: StoredValue<Option<JudgedRestore>>,
}

/// The chain of a restore at its latest check. A stored result only has the sentence about its broken link.
#[derive(Clone)]
struct JudgedRestore {
    session: String,
    chain: RestoreChain,
}

fn context(cluster: &Snapshot) -> Context<'_> {
    Context {
        cluster,
        store: store::get(),
        now: now(),
        today: dom::today(),
        monotonic: dom::now() as u64,
        is_hidden: document().hidden(),
    }
}

fn parsed<T>(text: Result<String, String>, parse: fn(&str) -> Option<T>) -> Result<Arc<T>, String> {
    parse(&text?).map(Arc::new).ok_or_else(|| "the file is damaged".to_owned())
}

impl DeskLink {
    /// That of the trial around the caller, or else the link of [`provide_desk`].
    pub fn from_context() -> Self {
        use_context().unwrap_or_else(Self::of_mock_exams)
    }

    fn of_mock_exams() -> Self {
        let slot: DeskSlot = expect_context();
        slot.link.get_value().unwrap_or_else(|| {
            let link = slot.owner.with(|| Self::new(Series::MockExams));
            slot.link.set_value(Some(link));
            link
        })
    }

    /// A link that ends with the current owner.
    pub fn new(series: Series) -> Self {
        let world = PracticeFacet::from_context();
        let link = Self {
            desk: RwSignal::new(Desk::new(series, &context(&cluster::snapshot(world)))),
            scoring_lock: StoredValue::new_local(None),
            router: expect_context(),
            world,
            judged_restore: StoredValue::new(None),
        };

        let changed = move || link.send(Event::Changed);
        cluster::follow(world, changed, move |verdict| {
            link.keep_restore();
            link.send(Event::Judged(verdict));
        });
        store::watch(changed);
        Effect::new(move || {
            world.clock.track();
            if link.peek(Desk::is_judging) {
                changed();
            }
        });

        let tick = move || {
            if link.peek(|desk| desk.exams().last().is_some_and(|exam| exam.is_unfinished())) {
                link.send(Event::Tick);
            }
        };
        use_interval_fn(tick, TICK);
        link
    }

    /// See [`Desk::pool_of_exam`]. The pool is empty until the site's has loaded.
    pub fn pool_of_exam(self, began_at: u64) -> Arc<Pool> {
        self.peek(|desk| desk.pool_of_exam(began_at).cloned()).unwrap_or_default()
    }

    /// The chain of the restore in a task's session, if this page has scored it, and a link was broken.
    pub fn broken_restore(self, session: &str) -> Option<RestoreChain> {
        let judged = self.judged_restore.get_value()?;
        (judged.session == session && !judged.chain.is_whole()).then_some(judged.chain)
    }

    /// Scoring closes the cluster, so its chain is kept for the result.
    fn keep_restore(self) {
        if self.peek(|desk| desk.unscored().is_some()) {
            let chain = self.world.inside.restores.read_untracked().open().and_then(most_telling);
            let judged = self.world.lab.get_untracked().zip(chain);
            self.judged_restore.set_value(judged.map(|(session, chain)| JudgedRestore { session, chain }));
        }
    }

    pub fn series(self) -> Series {
        self.peek(|desk| desk.series().clone())
    }

    async fn load_pool(self, series: Series) {
        let text = fetch::text(&self.router.asset(&format!("content/{}.txt", series.route().path()))).await;
        self.send(match series {
            Series::MockExams => Event::PoolLoaded(parsed(text, Pool::from_text)),
            Series::Trial(_) => Event::TrialLoaded(parsed(text, Trial::from_text)),
        });
    }

    async fn take_over(self) {
        self.world.taken_over().await;
        self.send(Event::TakenOver);
    }

    async fn lock(self, series: Series, claim: Claim) {
        let name = if series.is_trial() { format!("scoring {}", series.sessions()) } else { "scoring".to_owned() };
        match locks::lock(&name, claim, Rc::new(move || self.send(Event::LockWanted))).await {
            Some(lock) => {
                // The page of a trial may have been left in the meantime, which releases the lock.
                self.scoring_lock.try_set_value(Some(lock));
                self.send(Event::Locked);
            }
            None => self.send(Event::LockRefused),
        }
    }
}

impl FlowLink for DeskLink {
    type Flow = Desk;
    type Event = Event;
    type Effect = exam::Effect;

    fn flow(self) -> RwSignal<Desk> {
        self.desk
    }

    fn handle(self, desk: &mut Desk, event: Event) -> Vec<exam::Effect> {
        desk.handle(event, &context(&cluster::snapshot(self.world)))
    }

    fn carry_out(self, effect: exam::Effect) {
        use exam::Effect;

        let world = self.world;
        let series = self.series();
        match effect {
            Effect::LoadPool => spawn_local(self.load_pool(series)),
            Effect::ShowPage => self.router.go(&series.route()),
            Effect::Open { setup, title } => {
                let entry = Entry::new(setup.name.clone(), title, Origin::Exam);
                world.start_lab(setup, entry);
            }
            Effect::Reload => world.load(),
            Effect::TakeOver => spawn_local(self.take_over()),
            Effect::Leave => world.leave_lab(),
            Effect::Clock(control) => world.clock(control),
            Effect::Check(script) => {
                // The debrief brings the chain of a restore, before the verdict.
                if self.peek(Desk::is_timed_restore) {
                    world.send(&ToWorld::Debrief(String::new()));
                }
                world.check(script);
            }
            Effect::Lock { takes_over: true } => spawn_local(self.lock(series, Claim::TakeOver)),
            Effect::Lock { takes_over: false } => spawn_local(self.lock(series, Claim::IfFree)),
            Effect::Unlock => self.scoring_lock.set_value(None),
        }
    }
}
