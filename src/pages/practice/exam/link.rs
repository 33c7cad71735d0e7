//! Gives [`page::exam::Desk`] its events, and carries out its effects.

use super::{TICK, now};
use crate::base::{dom, fetch, flow::FlowLink, route::Route, router::Router};
use crate::link::store::locks::{self, Claim, Lock};
use crate::link::{
    store::{self, Entry, Origin},
    world_link::PracticeFacet,
};
use crate::pages::practice::cluster;
use leptos::{prelude::*, task::spawn_local};
use leptos_use_interval_fn::use_interval_fn;
use lesson::exam::Pool;
use page::exam::{self, Context, Desk, Event};
use page::exercise::Snapshot;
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

/// The exams of this tab; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct DeskLink {
    desk: RwSignal<Desk>,
    scoring_lock: StoredValue<Option<Lock>, LocalStorage>,
    pub router: Router,
    world: PracticeFacet,
}

fn context(cluster: &Snapshot) -> Context<'_> {
    Context { cluster, store: store::get(), now: now(), monotonic: dom::now() as u64, is_hidden: document().hidden() }
}

impl DeskLink {
    /// The link of [`provide_desk`].
    pub fn from_context() -> Self {
        let slot: DeskSlot = expect_context();
        slot.link.get_value().unwrap_or_else(|| {
            let link = slot.owner.with(Self::new);
            slot.link.set_value(Some(link));
            link
        })
    }

    fn new() -> Self {
        let world = PracticeFacet::from_context();
        let link = Self {
            desk: RwSignal::new(Desk::new(&context(&cluster::snapshot(world)))),
            scoring_lock: StoredValue::new_local(None),
            router: expect_context(),
            world,
        };

        let changed = move || link.send(Event::Changed);
        cluster::follow(world, changed, move |verdict| link.send(Event::Judged(verdict)));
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

    async fn load_pool(self) {
        let text = fetch::text(&self.router.asset("content/exam.txt")).await;
        let pool = text.and_then(|text| Pool::from_text(&text).ok_or_else(|| "the file is damaged".to_owned()));
        self.send(Event::PoolLoaded(pool.map(Arc::new)));
    }

    async fn take_over(self) {
        self.world.taken_over().await;
        self.send(Event::TakenOver);
    }

    async fn lock(self, claim: Claim) {
        match locks::lock("scoring", claim, Rc::new(move || self.send(Event::LockWanted))).await {
            Some(lock) => {
                self.scoring_lock.set_value(Some(lock));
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
        match effect {
            Effect::LoadPool => spawn_local(self.load_pool()),
            Effect::ShowPage => self.router.go(&Route::Exam),
            Effect::Open { setup, title } => {
                let entry = Entry::new(setup.name.clone(), title, Origin::Exam);
                world.start_lab(setup, entry);
            }
            Effect::Reload => world.load(),
            Effect::TakeOver => spawn_local(self.take_over()),
            Effect::Leave => world.leave_lab(),
            Effect::Clock(control) => world.clock(control),
            Effect::Check(script) => world.check(script),
            Effect::Lock { takes_over: true } => spawn_local(self.lock(Claim::TakeOver)),
            Effect::Lock { takes_over: false } => spawn_local(self.lock(Claim::IfFree)),
            Effect::Unlock => self.scoring_lock.set_value(None),
        }
    }
}
