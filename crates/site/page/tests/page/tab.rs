//! A tab of a browser in memory: it carries out the effects of a [`Cluster`], as `src/link/world_link` does.

use crate::worker::{Worker, output};
use page::cluster::saving::{self, Next};
use page::cluster::{Arrival, Claim, Cluster, Effect, InterruptWatch, Module, Need, Phase, Spare};
use page::route::Route;
use page::store::memory::{Profile, run};
use page::store::{Draft, Entry, Origin, Store};
use protocol::files::{FileAnswer, FileNews, FileQuery};
use protocol::objects::Packed;
use protocol::{FromWorld, Input, LabSetup, PromptState, Session, Setup, ToWorld};
use std::cell::{Cell, Ref, RefCell};
use std::collections::VecDeque;
use std::pin::Pin;
use std::rc::{Rc, Weak};
use std::task::{Context, Poll, Waker};

pub type Core = Cluster<'static, &'static Profile>;

/// The number of steps after which a test stops waiting.
const STEPS_MAX: usize = 5_000;

/// What tabs share.
#[derive(Default)]
pub struct Browser {
    pub profile: Profile,
    /// As on a site without HTTPS.
    pub has_no_locks: Cell<bool>,
    /// Whether its workers have the machine in a module of its own, whose parts load late.
    has_modules: bool,
    tabs: RefCell<Vec<Weak<Tab>>>,
}

impl Browser {
    pub fn start() -> &'static Self {
        Box::leak(Box::default())
    }

    /// One whose workers are divided like those of the shipped site.
    pub fn with_modules() -> &'static Self {
        Box::leak(Box::new(Self { has_modules: true, ..Self::default() }))
    }

    fn open_worker(&self, session: Session) -> Worker {
        Worker::open_with(session, self.has_modules.then(border::Module::new))
    }

    /// Loads a page, which starts no worker yet.
    pub fn arrive(&'static self, arrival: Arrival) -> Rc<Tab> {
        let store = Box::leak(Box::new(Store::new(&self.profile)));
        let tab = Rc::new_cyclic(|this| Tab {
            this: this.clone(),
            browser: self,
            store,
            route: RefCell::new(arrival.route.clone()),
            core: RefCell::new(Cluster::new(store, arrival)),
            seen: RefCell::default(),
            worker: RefCell::default(),
            to_worker: RefCell::default(),
            spare: RefCell::default(),
            task: RefCell::default(),
            lock: RefCell::default(),
            is_lock_wanted: Cell::default(),
        });
        self.tabs.borrow_mut().push(Rc::downgrade(&tab));
        tab.act(|_| {});
        tab
    }

    pub fn load(&'static self, route: Route, need: Option<Need>) -> Rc<Tab> {
        self.arrive(Arrival { route, need, fallback: Setup::default(), is_embedded: false })
    }

    /// Loads a note about etcd, and waits for its prompt.
    pub fn ready_tab(&'static self) -> Rc<Tab> {
        let tab = self.load(note("etcd"), Some(Need::Etcd));
        tab.settle();
        tab
    }

    fn tabs(&self) -> Vec<Rc<Tab>> {
        self.tabs.borrow().iter().filter_map(Weak::upgrade).collect()
    }

    /// All sessions that a new page would find.
    pub fn stored(&self) -> Vec<Draft> {
        let profile = self.profile.clone();
        let store = Store::new(&profile);
        run(store.collect());
        run(store.flush(&|_, _| {})).expect("the database works");

        let entries = run(store.list()).0;
        entries.iter().map(|entry| run(store.session(&entry.id)).expect("it is whole").expect("it is listed")).collect()
    }

    /// The lines of each of them, sorted.
    pub fn stored_lines(&self) -> Vec<Vec<String>> {
        let mut all: Vec<_> =
            self.stored().into_iter().map(|draft| lines(draft.course.expect("it is valid").session())).collect();
        all.sort();
        all
    }
}

/// What a tab has seen of effects and messages.
#[derive(Default)]
pub struct Seen {
    pub workers: Vec<Module>,
    pub watches: Vec<InterruptWatch>,
    pub fragment: String,
    pub has_ended_follow: bool,
    /// What the browser's console has got about reviews.
    pub failed_reviews: Vec<protocol::comparison::Failure>,
    /// The messages of the current world that were meant for the views.
    pub messages: Vec<FromWorld>,
    /// Each line that a world has confirmed to the page, with the seed that this world was started with.
    pub confirmed: Vec<(String, u64)>,
}

#[derive(Default)]
enum WorkerState {
    #[default]
    Absent,
    Loading,
    Loaded,
    /// With the seed of its world.
    Running(Box<Worker>, u64),
}

pub struct Tab {
    this: Weak<Self>,
    browser: &'static Browser,
    pub store: &'static Store<&'static Profile>,
    core: RefCell<Core>,
    pub route: RefCell<Route>,
    pub seen: RefCell<Seen>,
    worker: RefCell<WorkerState>,
    to_worker: RefCell<VecDeque<ToWorld>>,
    spare: RefCell<WorkerState>,
    task: RefCell<Option<Pin<Box<dyn Future<Output = ()>>>>>,
    lock: RefCell<Option<String>>,
    is_lock_wanted: Cell<bool>,
}

impl Tab {
    pub fn core(&self) -> Ref<'_, Core> {
        self.core.borrow()
    }

    pub fn act<T>(&self, event: impl FnOnce(&mut Core) -> T) -> T {
        let mut core = self.core.borrow_mut();
        let result = event(&mut core);
        while let Some(effect) = core.next_effect() {
            self.carry_out(effect);
        }
        result
    }

    fn carry_out(&self, effect: Effect) {
        let mut seen = self.seen.borrow_mut();
        match effect {
            Effect::SpawnWorker(module) => {
                seen.workers.push(module);
                self.to_worker.take();
                self.worker.replace(WorkerState::Loading);
            }
            Effect::EndWorker => _ = self.worker.take(),
            Effect::Send(message) => self.to_worker.borrow_mut().push_back(*message),
            Effect::Resume(session) => {
                let WorkerState::Running(worker, seed) = self.worker.take() else { panic!("no world can resume") };
                self.worker.replace(WorkerState::Running(Box::new(worker.resume(*session)), seed));
            }
            Effect::Spare(order) => self.direct_spare(order),
            Effect::ResetViews => seen.messages.clear(),
            Effect::WatchInterrupt(watch) => seen.watches.push(watch),
            Effect::Navigate(route, fragment) => {
                self.route.replace(route);
                seen.fragment = fragment;
            }
            Effect::StartSaving => {
                let task = save(self.this.upgrade().expect("the tab is open"));
                assert!(self.task.replace(Some(Box::pin(task))).is_none(), "only one task saves");
            }
            Effect::EndFollow => seen.has_ended_follow = true,
            Effect::ReportReview(failure) => seen.failed_reviews.push(failure),
            Effect::Subscribe | Effect::ClosePanel => {}
        }
    }

    /// Sends a message to the worker, as a view does.
    pub fn send(&self, message: ToWorld) {
        self.to_worker.borrow_mut().push_back(message);
    }

    /// Asks the world about files, as a view does.
    pub fn ask(&self, query: &FileQuery) -> FileAnswer {
        const ID: u64 = 1;
        self.send(ToWorld::Files { id: ID, query: Packed::of(query) });
        self.idle();

        let seen = self.seen.borrow();
        let answer = seen.messages.iter().rev().find_map(|message| match message {
            FromWorld::Files(news) => match news.open()? {
                FileNews::Answer { id: ID, answer } => Some(answer),
                _ => None,
            },
            _ => None,
        });
        answer.expect("the world answers")
    }

    fn direct_spare(&self, order: Spare) {
        let mut spare = self.spare.borrow_mut();
        match order {
            Spare::Spawn(_) => *spare = WorkerState::Loading,
            Spare::End => *spare = WorkerState::Absent,
            Spare::Promote => {
                self.to_worker.take();
                self.worker.replace(std::mem::take(&mut *spare));
            }
            Spare::Send(message) => match (*message, &mut *spare) {
                (ToWorld::Start(session), _) => {
                    let seed = session.seed;
                    *spare = WorkerState::Running(Box::new(self.browser.open_worker(session)), seed);
                }
                (message, WorkerState::Running(worker, _)) => worker.send(message),
                (message, _) => panic!("{message:?} has no world"),
            },
        }
    }

    /// Lets the spare worker run for a moment. Returns whether there is one.
    pub fn step_spare(&self) -> bool {
        let messages = match &mut *self.spare.borrow_mut() {
            WorkerState::Absent | WorkerState::Loaded => return false,
            WorkerState::Loading => vec![FromWorld::Loaded],
            WorkerState::Running(worker, _) => worker.tick(),
        };
        for message in messages {
            self.act(|core| core.receive_from_spare(&message));
        }
        true
    }

    /// Lets the saving task run until it next waits.
    pub fn step_store(&self) {
        self.browser.profile.now.update(|now| now + 1);
        if let Some(mut task) = self.task.take()
            && task.as_mut().poll(&mut Context::from_waker(Waker::noop())).is_pending()
        {
            assert!(self.task.replace(Some(task)).is_none(), "only one task saves");
        }
    }

    /// Lets the worker run for a moment, and read one message. An old world therefore still reports after a switch.
    pub fn step_worker(&self) {
        let mut state = self.worker.borrow_mut();
        let (messages, seed) = match &mut *state {
            WorkerState::Absent => return,
            WorkerState::Loading => {
                *state = WorkerState::Loaded;
                self.core.borrow_mut().worker_can_answer();
                (vec![FromWorld::Loaded], 0)
            }
            WorkerState::Loaded => (Vec::new(), 0),
            WorkerState::Running(worker, seed) => (worker.tick(), *seed),
        };

        match (self.to_worker.borrow_mut().pop_front(), &mut *state) {
            (Some(ToWorld::Start(session)), _) => {
                let needed = if session.nodes().is_some() { Module::Kubernetes } else { Module::Etcd };
                assert_eq!(self.seen.borrow().workers.last(), Some(&needed));
                let seed = session.seed;
                *state = WorkerState::Running(Box::new(self.browser.open_worker(session)), seed);
            }
            (Some(message), WorkerState::Running(worker, _)) => worker.send(message),
            (message, _) => assert!(message.is_none(), "{message:?} has no world"),
        }
        // A real replay waits for code, and so cannot end before the request that follows its session.
        if let WorkerState::Running(worker, _) = &mut *state {
            let mut unread = self.to_worker.borrow_mut();
            if matches!(unread.front(), Some(ToWorld::Capture(_))) {
                unread.pop_front().into_iter().for_each(|request| worker.send(request));
            }
        }
        drop(state);

        let workers = self.seen.borrow().workers.len();
        for message in messages {
            let is_same_worker = self.seen.borrow().workers.len() == workers;
            if is_same_worker && self.act(|core| core.receive(&message)) {
                let mut seen = self.seen.borrow_mut();
                if let FromWorld::Logged(protocol::Logged { input: Input::Submit { text, .. }, .. }) = &message {
                    seen.confirmed.push((text.clone(), seed));
                }
                seen.messages.push(message);
            }
        }
    }

    /// Lets all tabs finish their writes.
    pub fn finish_saving(&self) {
        let tabs = self.browser.tabs();
        for _ in 0..STEPS_MAX {
            if tabs.iter().all(|tab| tab.task.borrow().is_none()) {
                return;
            }
            tabs.iter().for_each(|tab| tab.step_store());
        }
        panic!("saving never ends");
    }

    #[track_caller]
    pub fn until(&self, condition: impl Fn(&Core) -> bool) {
        self.act(Core::wake);
        for _ in 0..STEPS_MAX {
            self.finish_saving();
            if self.to_worker.borrow().is_empty() && condition(&self.core()) {
                return;
            }
            self.step_worker();
        }
        panic!("the page is stuck: {:?}", self.core().state());
    }

    /// Waits until everything is run and stored.
    #[track_caller]
    pub fn settle(&self) {
        self.until(|core| {
            let terminals = &core.state().terminals;
            let is_free = terminals.prompt.as_ref().is_some_and(|prompt| prompt.state == PromptState::Ready);
            is_free && core.queued() == 0 && !core.is_submitting(terminals.active)
        });
    }

    /// Lets the worker run for a second.
    pub fn idle(&self) {
        (0..20).for_each(|_| self.step_worker());
        self.finish_saving();
    }

    #[track_caller]
    pub fn enter(&self, line: &str) {
        self.settle();
        self.act(|core| core.admit(core.line(line.to_owned())));
        self.settle();
    }

    pub fn visit(&self, route: Route) {
        self.route.replace(route.clone());
        self.act(|core| core.visit(route));
    }

    /// Goes to a note, whose text arrives at once.
    pub fn read(&self, slug: &str, need: Need) {
        self.visit(note(slug));
        self.act(|core| core.require(need));
    }

    pub fn start_lab(&self, name: &str) {
        self.act(|core| core.start_lab(lab(name), Entry::new(format!("lab/{name}"), name.to_owned(), Origin::Lab)));
    }

    /// Closes the tab at once, as `store::guard` does.
    pub fn close(&self) {
        self.core().post();
        assert!(self.store.leave());
        self.kill();
    }

    /// Ends the tab without any event.
    pub fn kill(&self) {
        self.task.take();
        self.lock.take();
        self.worker.take();
    }

    pub fn lines(&self) -> Vec<String> {
        lines(self.core().session())
    }

    pub fn output(&self) -> String {
        output(&self.seen.borrow().messages)
    }

    pub fn phase(&self) -> Phase {
        self.core().state().phase.clone()
    }

    /// The text of the notice; empty if there is none.
    pub fn notice(&self) -> String {
        self.core().state().notice.as_ref().map(|notice| notice.text.clone()).unwrap_or_default()
    }

    /// Whether the world's clock runs.
    pub fn is_playing(&self) -> bool {
        self.idle();
        let before = self.core().session().now;
        self.idle();
        self.core().session().now > before
    }
}

async fn save(tab: Rc<Tab>) {
    loop {
        let mut round = tab.act(Core::begin_round);
        if round.needs_database {
            saving::exchange(&*tab, &mut round).await;
        }
        if tab.act(|core| core.end_round(round)) == Next::End {
            return;
        }
    }
}

impl saving::Tab<'static, &'static Profile> for Tab {
    fn with<T>(&self, event: impl FnOnce(&mut Core) -> T) -> T {
        self.act(event)
    }

    async fn lock(&self, id: &str, claim: Claim) -> bool {
        let holder = || self.browser.tabs().into_iter().find(|tab| tab.lock.borrow().as_deref() == Some(id));
        if holder().is_some() && !self.browser.has_no_locks.get() {
            if claim == Claim::IfFree {
                return false;
            }

            // Unlike in a browser, there is no queue, so the other tab can take the lock again, and is then asked again.
            let ask = |_: &mut Context| {
                let Some(other) = holder() else { return Poll::Ready(()) };
                if !other.is_lock_wanted.replace(true) {
                    other.act(Core::store_soon);
                }
                Poll::Pending
            };
            std::future::poll_fn(ask).await;
        }

        self.lock.replace(Some(id.to_owned()));
        true
    }

    fn is_lock_wanted(&self) -> bool {
        self.is_lock_wanted.get()
    }

    fn unlock(&self) {
        self.lock.take();
        self.is_lock_wanted.set(false);
    }
}

pub fn note(slug: &str) -> Route {
    Route::Note(slug.to_owned())
}

/// The smallest world of an exercise.
pub fn lab(name: &str) -> LabSetup {
    LabSetup { name: name.to_owned(), members: 1, ..LabSetup::default() }
}

pub fn lines(session: &Session) -> Vec<String> {
    let texts = session.log.iter().filter_map(|logged| match &logged.input {
        Input::Submit { text, .. } => Some(text.clone()),
        _ => None,
    });
    texts.collect()
}
