//! Gives [`page::exam::Desk`] its events, and carries out its effects.

use super::now;
use crate::base::{dom, fetch, route::Route, router::Router};
use crate::link::store::locks::{self, Claim, Lock};
use crate::link::{
    store::{self, Entry, Origin},
    world_link::PracticeFacet,
};
use crate::pages::practice::cluster;
use leptos::prelude::*;
use lesson::exam::Pool;
use page::exam::{Context, Desk, Effect, Event};
use page::exercise::Snapshot;
use std::{cell::Cell, rc::Rc, sync::Arc};
use wasm_bindgen_futures::spawn_local;

thread_local! {
    static LINK: Cell<Option<DeskLink>> = const { Cell::new(None) };
    static SCORING_LOCK: Cell<Option<Lock>> = const { Cell::new(None) };
}

/// The exams of this tab; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct DeskLink {
    desk: RwSignal<Desk>,
    pub router: Router,
    world: PracticeFacet,
}

fn context(cluster: &Snapshot) -> Context<'_> {
    Context {
        cluster,
        store: store::get(),
        now: now(),
        monotonic: dom::now() as u64,
        is_hidden: dom::document().is_some_and(|page| page.hidden()),
    }
}

impl DeskLink {
    /// The first view that needs the link creates it, which keeps its code out of the first load.
    pub fn get() -> Self {
        if let Some(link) = LINK.get() {
            return link;
        }
        let router = expect_context();
        let world = PracticeFacet::from_context();

        // The link outlives that view.
        let owner = Owner::default();
        let link = owner.with(|| Self::new(router, world));
        std::mem::forget(owner);
        LINK.set(Some(link));
        link
    }

    fn new(router: Router, world: PracticeFacet) -> Self {
        let link = Self { desk: RwSignal::new(Desk::new(&context(&cluster::snapshot(world)))), router, world };
        let changed = move || link.send(Event::Changed);
        cluster::follow(world, changed, move |verdict| link.send(Event::Judged(verdict)));
        store::watch(changed);

        leptos::prelude::Effect::new(move |_| {
            world.clock.track();
            if link.peek(Desk::is_judging) {
                untrack(changed);
            }
        });
        link.tick_every_second();
        link
    }

    fn tick_every_second(self) {
        dom::after(1_000, move || {
            if self.peek(|desk| desk.exams().last().is_some_and(|exam| exam.is_unfinished())) {
                self.send(Event::Tick);
            }
            self.tick_every_second();
        });
    }

    /// The part of the state that a view shows.
    pub fn select<T: PartialEq + Send + Sync + 'static>(
        self,
        part: impl Fn(&Desk) -> T + Send + Sync + 'static,
    ) -> Memo<T> {
        Memo::new(move |_| self.desk.with(&part))
    }

    /// A part of the state that does not change while a view shows it.
    pub fn peek<T>(self, part: impl FnOnce(&Desk) -> T) -> T {
        self.desk.with_untracked(part)
    }

    /// See [`Desk::pool_of_exam`].
    pub fn pool_of_exam(self, began_at: u64) -> Option<Arc<Pool>> {
        self.peek(|desk| desk.pool_of_exam(began_at).cloned())
    }

    pub fn send(self, event: Event) {
        let cluster = cluster::snapshot(self.world);
        let mut effects = Vec::new();
        self.desk.update(|desk| effects = desk.handle(event, &context(&cluster)));
        effects.into_iter().for_each(|effect| self.carry_out(effect));
    }

    fn carry_out(self, effect: Effect) {
        let world = self.world;
        match effect {
            Effect::LoadPool => spawn_local(async move {
                let text = fetch::text(&self.router.asset("content/exam.txt")).await;
                let pool = text.and_then(|text| Pool::from_text(&text).ok_or_else(|| "the file is damaged".to_owned()));
                self.send(Event::PoolLoaded(pool.map(Arc::new)));
            }),
            Effect::ShowPage => self.router.go(&Route::Exam),
            Effect::Open { setup, title } => {
                let entry = Entry::new(setup.name.clone(), title, Origin::Exam);
                world.start_lab(setup, entry);
            }
            Effect::Reload => world.load(),
            Effect::TakeOver => spawn_local(async move {
                world.taken_over().await;
                self.send(Event::TakenOver);
            }),
            Effect::Leave => world.leave_lab(),
            Effect::Clock(control) => world.clock(control),
            Effect::Check(script) => world.check(script),
            Effect::Lock { takes_over } => {
                spawn_local(self.lock(if takes_over { Claim::TakeOver } else { Claim::IfFree }))
            }
            Effect::Unlock => SCORING_LOCK.set(None),
        }
    }

    async fn lock(self, claim: Claim) {
        match locks::lock("scoring", claim, Rc::new(move || self.send(Event::LockWanted))).await {
            Some(lock) => {
                SCORING_LOCK.set(Some(lock));
                self.send(Event::Locked);
            }
            None => self.send(Event::LockRefused),
        }
    }
}
