//! The state that the views of the exam share: the stored exams, the pool of tasks and the time.

use super::now;
use crate::base::{dom, fetch, reactive::RwSignal, router::Router};
use crate::link::store::kinds::exams::{self, Exam};
use crate::link::{
    catalog::Loaded,
    store::{self, Entry, Kind, Origin},
    world_link::WorldLink,
};
use leptos::prelude::{Owner, expect_context};
use lesson::exam::Pool;
use std::{cell::Cell, sync::Arc};

thread_local! {
    static DESK: Cell<Option<Desk>> = const { Cell::new(None) };
}

/// A handle that can be copied.
#[derive(Clone, Copy)]
pub struct Desk {
    /// Oldest first. Only the last one can be running.
    pub exams: RwSignal<Vec<Exam>>,
    /// It stays `Loading` until [`Desk::load_pool`] is called, because only an exam needs it.
    pub pool: RwSignal<Loaded<Arc<Pool>>>,
    /// The time, which is updated every second while an exam is running.
    pub now: RwSignal<u64>,
    pub is_scoring: RwSignal<bool>,
    /// Whether this tab waits for another one to score.
    pub is_waiting: RwSignal<bool>,
    pub router: Router,
    pub world: WorldLink,
}

fn stored() -> Vec<Exam> {
    let mut all = exams::from_text(&store::read(Kind::Exams)).unwrap_or_default();
    // An import can bring a second unfinished exam, which gets its turn after the first.
    if let Some(at) = all.iter().rposition(Exam::is_unfinished) {
        let exam = all.remove(at);
        all.push(exam);
    }
    all
}

impl Desk {
    /// The desk of this page. The first view that needs it creates it, which keeps its code out of the first load.
    pub fn get() -> Self {
        if let Some(desk) = DESK.get() {
            return desk;
        }
        let (router, world) = (expect_context(), expect_context());
        // The signals outlive that view.
        let owner = Owner::default();
        let desk = owner.with(|| Self {
            exams: RwSignal::new(stored()),
            pool: RwSignal::new(Loaded::Loading),
            now: RwSignal::new(now()),
            is_scoring: RwSignal::new(false),
            is_waiting: RwSignal::new(false),
            router,
            world,
        });
        std::mem::forget(owner);
        DESK.set(Some(desk));
        store::watch(move || desk.read_again());
        desk.tick();
        desk
    }

    /// Loads the tasks unless they are there, also after an error.
    pub async fn load_pool(self) -> Result<Arc<Pool>, String> {
        if let Loaded::Here(pool) = self.pool.get_untracked() {
            return Ok(pool);
        }
        let text = fetch::text(&self.router.asset("content/exam.txt")).await;
        let pool = text.and_then(|text| Pool::from_text(&text).ok_or_else(|| "the file is damaged".to_owned()));
        let pool = pool.map(Arc::new).map_err(|reason| format!("The tasks could not be loaded: {reason}."));
        self.pool.set(pool.clone().map_or_else(Loaded::Failed, Loaded::Here));
        pool
    }

    /// The tasks, if they have loaded. Reactive.
    pub fn tasks(self) -> Option<Arc<Pool>> {
        if let Loaded::Here(pool) = self.pool.get() { Some(pool) } else { None }
    }

    fn tick(self) {
        let running = |exams: &Vec<Exam>| exams.last().filter(|exam| !exam.is_over).map(|exam| exam.ends_at);
        if let Some(ends_at) = self.exams.with_untracked(running) {
            self.now.set(now());
            if ends_at <= now() {
                self.change(|exam| exam.end(now()));
            }
        }
        dom::after(1000, move || self.tick());
    }

    /// Takes over what another tab has stored.
    pub fn read_again(self) {
        let stored = stored();
        if self.exams.with_untracked(|exams| *exams != stored) {
            self.exams.set(stored);
        }
    }

    /// Something about the last exam. Reactive.
    pub fn last<T>(self, see: impl FnOnce(&Exam) -> T) -> Option<T> {
        self.exams.with(|exams| exams.last().map(see))
    }

    /// Changes the last exam, and stores it.
    pub fn change(self, change: impl FnOnce(&mut Exam)) {
        let mut all = stored();
        if let Some(exam) = all.last_mut() {
            change(exam);
            store::change(Kind::Exams, |_| exams::to_text(&all));
        }
        self.exams.set(all);
    }

    /// Adds an exam unless one is running. Returns whether the browser has stored it.
    pub fn add(self, exam: Exam) -> bool {
        let (before, mut exams) = (store::read(Kind::Exams), stored());
        // A second click or another tab has already started one.
        if exams.last().is_some_and(|last| !last.is_over) {
            return true;
        }
        exams.push(exam);
        exams.drain(..exams.len().saturating_sub(exams::KEPT));
        self.now.set(now());
        let is_stored = store::change(Kind::Exams, |_| exams::to_text(&exams));
        if !is_stored {
            store::change(Kind::Exams, |_| before);
        }
        self.read_again();
        is_stored
    }

    /// Whether the cluster of this session is open. Reactive.
    pub fn is_open(self, session: &str) -> bool {
        self.world.lab.with(|lab| lab.as_deref() == Some(session))
    }

    /// Opens the cluster of a task as it was left, or prepares it.
    pub fn open(self, pool: &Pool, exam: &Exam, at: usize) {
        let name = exam.session(at);
        // Starting the session that is open would start it over.
        if self.world.lab.with_untracked(|lab| lab.as_ref() == Some(&name)) {
            return;
        }
        if let Some((sheet, task)) = exam.sheets.get(at).and_then(|sheet| Some((sheet, pool.task(&sheet.task)?))) {
            let title = format!("Mock {} exam, task {}", exam.name, at + 1);
            self.world.start_lab(pool.world(task, sheet.seed, name.clone()), Entry::new(name, title, Origin::Exam));
        }
    }
}
