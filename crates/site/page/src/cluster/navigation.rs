//! Gives each page its cluster, by the rule in docs/manual.md ("Which cluster is open").

use super::handover::Held;
use super::keeper::{Keeper, Standing};
use super::need::{Need, slot_of_exercise};
use super::state::Topic;
use super::{Arrival, Cluster, Effect, wording};
use crate::provenance::{Provenance, Section};
use crate::route::{INCIDENT, Route, is_slug};
use crate::session::{self, Record};
use crate::store::heads::{self, Slot};
use crate::store::{Browser, Entry, Origin, Store, kinds::exams};
use protocol::{EtcdRelease, Session, Setup};
use std::collections::VecDeque;

/// The page that the tab shows.
pub struct Page {
    pub route: Route,
    need: Need,
    pub fallback: Setup,
    pub is_embedded: bool,
    /// Whether new clusters get that alias. The commands of other people's pages expect a node without it.
    has_alias_etcdctl: bool,
}

/// What had not reached a cluster when the learner left it. It does when they return.
pub struct Parked {
    id: String,
    held: Vec<Held>,
    queue: VecDeque<super::queue::Queued>,
}

impl Page {
    pub fn new(Arrival { route, need, fallback, is_embedded }: Arrival) -> Self {
        let has_alias_etcdctl = !is_embedded || need == Some(Need::Architecture);
        let need = if is_embedded { Need::Any } else { need.unwrap_or_else(|| Need::of_route(&route)) };
        Self { route, need, fallback, is_embedded, has_alias_etcdctl }
    }

    /// The cluster that the tab had open before it was loaded.
    pub fn restore(&self, store: &Store<impl Browser>) -> Keeper {
        heads::unite(store);
        // Earlier releases had no slots for exercises.
        if let Some((entry, head)) = heads::read(store, Slot::Current) {
            remember_exercise(store, &entry, &head);
        }

        Keeper::of_slot(store, Slot::Current).unwrap_or_else(|| match self.route {
            // With this seed, it has the same pods as the recorded stories.
            Route::Front if !self.is_embedded => {
                let session = self.new_session(crate::breakage::FIRST_SEED, self.fallback, Some(EtcdRelease::CURRENT));
                Keeper::placeholder(store, session)
            }
            _ => self.placeholder(store, self.fallback),
        })
    }

    /// The cluster that the page starts by itself. The author of an embedded cluster has named no release of etcd, but
    /// the blocks of a note need the current one.
    fn placeholder(&self, store: &Store<impl Browser>, setup: Setup) -> Keeper {
        let is_current = !self.is_embedded || matches!(self.route, Route::Note(_) | Route::Tour);
        let release = if is_current { self.etcd_release() } else { None };
        Keeper::placeholder(store, self.new_session(store.browser().random(), setup, release))
    }

    /// The stored cluster that only this page has, or a new one if the store has none.
    fn dedicated(&self, store: &Store<impl Browser>, setup: Setup) -> Keeper {
        let session = self.new_session(store.browser().random(), setup, self.etcd_release());
        let entry = Entry::new([heads::OF_PAGE, &self.route.path()].concat(), session::name(&session), Origin::Own);
        Keeper::new(entry, Record::of(session), Standing::Awaited)
    }

    /// The session of a new cluster of the learner.
    pub fn new_session(&self, seed: u64, setup: Setup, release: Option<EtcdRelease>) -> Session {
        let session = Session::fresh(seed, setup).with_alias_k().with_etcd_variables().with_etcd(release);
        let session = if self.need == Need::OwnNotes { session.with_add_ons() } else { session };
        if self.has_alias_etcdctl { session.with_alias_etcdctl() } else { session }
    }

    /// The release of etcd that the commands of the page are written for.
    pub fn etcd_release(&self) -> Option<EtcdRelease> {
        self.need.etcd_release()
    }
}

/// Makes the page of an exercise return to this session, if it belongs to one.
fn remember_exercise(store: &Store<impl Browser>, entry: &Entry, session: &Session) {
    if let Some(lab) = session.exercise() {
        heads::write(store, slot_of_exercise(&lab.name), Some((entry, session)));
    }
}

impl<B: Browser> Cluster<'_, B> {
    /// The learner has gone to a page.
    pub fn visit(&mut self, route: Route) {
        if self.page.route != route {
            self.leave_story();
            // The next page may not show the cluster that the notice offers to bring back.
            self.state.notice.take_if(|notice| notice.topic == Topic::NewCluster);

            let need = Need::of_route(&route);
            self.page.route = route;
            self.require(need);
            self.point_to_earlier_cluster();
        }
    }

    /// The text of the page has arrived, and names its cluster.
    pub fn require(&mut self, need: Need) {
        if !self.page.is_embedded {
            self.page.need = need;
            self.meet_need();
        } else if self.keeper.is_unused() && matches!(self.page.route, Route::Note(_)) {
            self.start_for_embedded_note(&need);
        }
    }

    /// Leaves a cluster that the learner has chosen on this page, for the one that the page has by itself.
    pub fn leave_chosen_cluster(&mut self) {
        if self.keeper.chosen_on.take().is_some() {
            heads::write_choice(self.store, &self.entry().id, None);
        }
        self.state.notice.take_if(|notice| notice.topic == Topic::NewCluster);
        self.meet_need();
    }

    /// Replaces the placeholder of an embedded page whose author has only named a note.
    fn start_for_embedded_note(&mut self, need: &Need) {
        self.page.has_alias_etcdctl = *need == Need::Architecture;

        let keeper = match need {
            _ if need.is_met_by(self.session()) => None,
            Need::Note(note) => Some(self.keeper_of_note(note)),
            _ => need.setup().map(|setup| {
                let session = self.page.new_session(self.store.browser().random(), setup, need.etcd_release());
                Keeper::placeholder(self.store, session)
            }),
        };
        if let Some(keeper) = keeper {
            self.switch(keeper);
        }
    }

    /// Whether the page has named its cluster. Before that, a worker might download the wrong module.
    pub fn is_decided(&self) -> bool {
        self.page.need != Need::Undecided
    }

    /// Whether the open cluster is the one that the page is about. If not, nothing that the learner enters reaches it.
    pub fn has_prompt(&self) -> bool {
        self.may_suit_page() && (self.is_decided() || self.keeper.is_in_exam)
    }

    /// Whether nothing that is known of the page rules the open cluster out.
    fn may_suit_page(&self) -> bool {
        if self.page.need.is_met_by(self.session()) {
            return true;
        }

        match (&self.page.need, self.lab()) {
            (Need::Exercise(_) | Need::Task(_), _) => false,
            (_, None) => self.is_chosen_here(),
            // The notes are the documentation that an exam allows.
            (_, Some(_)) => matches!(self.page.route, Route::Note(_) | Route::Tour) && self.keeper.is_in_exam,
        }
    }

    /// The name of the incident that the learner has taken and not left, even if another cluster is open.
    pub fn taken_incident(&self) -> Option<String> {
        let (_, head) = heads::read(self.store, Slot::Incident)?;
        Some(head.lab?.name)
    }

    fn is_chosen_here(&self) -> bool {
        self.keeper.chosen_on.as_ref() == Some(&self.page.route)
    }

    /// Whether the open cluster is a task of an exam that still has to be ended or scored.
    pub fn is_in_exam(&self) -> bool {
        self.lab().is_some_and(|name| exams::is_in_unfinished_exam(self.store, name))
    }

    pub(super) fn meet_need(&mut self) {
        // These addresses only enlarge a pane of the page before.
        let has_left = !self.is_chosen_here() && !matches!(self.page.route, Route::Cluster | Route::Console);
        if has_left && self.keeper.chosen_on.take().is_some() {
            heads::write_choice(self.store, &self.entry().id, None);
        }

        self.keeper.is_in_exam = self.is_in_exam();
        if let Some(keeper) = self.better_cluster().filter(|keeper| keeper.entry.id != self.entry().id) {
            self.switch(keeper);
        }
    }

    /// Says once where the cluster is that your notes had in an earlier release.
    pub(super) fn point_to_earlier_cluster(&mut self) {
        if self.page.need == Need::OwnNotes && self.state.notice.is_none() && heads::take_news_of_notes(self.store) {
            self.state.notice = Some(wording::notes_have_own_cluster());
        }
    }

    /// The cluster that the page should have; `None` if the open one stays.
    fn better_cluster(&self) -> Option<Keeper> {
        let need = &self.page.need;
        let suits = need.is_met_by(self.session());
        if self.keeper.is_in_exam || self.is_chosen_here() && self.has_prompt() {
            return None;
        }
        if let Need::Dedicated(setup, _) = need {
            return Some(self.page.dedicated(self.store, *setup));
        }
        if let Need::Note(note) = need {
            return (!suits).then(|| self.keeper_of_note(note));
        }
        // Any other page would show the faults of a trial in its diagram.
        let is_in_trial = self.lab().and_then(exams::Series::of_session).is_some_and(|series| series.is_trial());
        if *need == Need::Any && is_in_trial {
            return Some(self.own_cluster());
        }

        let slot = need.slot()?;
        let is_open = Slot::of_own(self.entry(), self.session()) == Some(slot);
        match Keeper::of_slot(self.store, slot).filter(|keeper| need.is_met_by(keeper.record.session())) {
            // A link only gets its head once it has opened.
            _ if is_open && self.keeper.standing == Standing::OnTrial => None,
            Some(remembered) => Some(remembered),
            None if is_open => None,
            None => Some(self.page.placeholder(self.store, need.setup()?)),
        }
    }

    /// Turns from a session that cannot be opened to your cluster of its kind, or to a new one.
    pub(super) fn give_up_session(&mut self) {
        let id = self.entry().id.clone();
        let (slot, setup) = if self.setup().nodes().is_some() {
            (Slot::Kubernetes, session::TOUR)
        } else {
            (Slot::Etcd, Setup::default())
        };

        let yours = Keeper::of_slot(self.store, slot).filter(|keeper| keeper.entry.id != id);
        let mut keeper = yours.unwrap_or_else(|| self.page.placeholder(self.store, setup));
        // Otherwise, the page would try it again.
        keeper.chosen_on = Some(self.page.route.clone());
        self.switch(keeper);
        heads::forget(self.store, &id);
    }

    /// The learner's own cluster that was open last, or a new one.
    pub(super) fn own_cluster(&self) -> Keeper {
        Keeper::of_slot(self.store, Slot::Own).unwrap_or_else(|| self.page.placeholder(self.store, self.page.fallback))
    }

    /// Whether the page can show a cluster that the learner has just chosen.
    pub(super) fn can_show_cluster(&self) -> bool {
        match self.page.route {
            _ if self.page.is_embedded => true,
            // The address has to name the incident.
            Route::Incidents => false,
            Route::Exam => {
                self.is_in_exam()
                    || self.lab().is_some_and(|name| name.starts_with(&exams::Series::MockExams.retries()))
            }
            // Its page opens the cluster of the current task.
            Route::Trial(_) => false,
            _ => self.may_suit_page(),
        }
    }

    /// Goes to a page that shows the open cluster.
    pub fn go_to_cluster(&mut self) {
        let ticket = self.lab().and_then(|name| name.strip_prefix(INCIDENT));
        let (route, need) = match self.lab().map(str::to_owned) {
            None => (Route::Playground, Need::Kubernetes),
            Some(name) if ticket.is_some() => (Route::Incidents, Need::Exercise(name)),
            Some(name) if is_slug(&name) => (Route::Lab(name.clone()), Need::Exercise(name)),
            // The page of the exam only shows the tasks of the latest one.
            Some(_) => (Route::Console, Need::Any),
        };
        let fragment = ticket.unwrap_or_default().to_owned();
        self.go_to(route, fragment, need);
    }

    /// Goes on with the cluster of a scene on another page. The clusters of both pages stay theirs, so it needs no notice.
    pub fn continue_scene(&mut self, mut session: Session, note_title: &str, route: Route) {
        Provenance::current(self.store.browser().build()).write(&mut session);
        // With any other origin, it would count as an attempt at the note.
        let entry = self.store.new_entry([wording::OF_SCENE, note_title].concat(), Origin::Opened);

        self.switch(Keeper::new(entry, Record::of(session), Standing::OnTrial));
        let need = Need::of_route(&route);
        self.go_to(route, String::new(), need);
    }

    fn go_to(&mut self, route: Route, fragment: String, need: Need) {
        self.emit(Effect::Navigate(route.clone(), fragment));

        self.keeper.chosen_on = Some(route.clone());
        self.page.route = route;
        self.page.need = need;
        self.write_heads();
    }

    /// Makes the open session the one that a reload opens, and that pages like this one return to.
    pub(super) fn write_heads(&self) {
        if self.keeper.standing == Standing::OnTrial {
            return;
        }
        if self.keeper.is_unused() {
            return heads::write(self.store, Slot::Current, None);
        }

        let session = self.keeper.own_record().session();
        // A head only says whether there are inputs, so that the browser need not write it again after each.
        let inputs = self.entry().inputs.max(u32::from(!session.log.is_empty()));
        let entry = Entry { inputs, ..self.entry().clone() };
        heads::write_current(self.store, &entry, session);
        heads::write_choice(self.store, &entry.id, self.keeper.chosen_on.as_ref());
        remember_exercise(self.store, &entry, session);
    }

    /// Keeps what has not reached the open cluster yet.
    pub(super) fn park(&mut self) {
        self.discard_copy();

        // Another tab may do a step before the learner returns.
        let unconfirmed =
            self.run.unconfirmed.drain(..).filter(|input| !self.run.moves.contains(input)).map(Held::Input);
        let held: Vec<Held> = unconfirmed.chain(self.held.drain(..)).filter(Held::outlasts_replay).collect();
        let queue = std::mem::take(&mut self.queue);

        if !held.is_empty() || !queue.is_empty() {
            self.parked.push(Parked { id: self.entry().id.clone(), held, queue });
            self.pin();
        }
    }

    pub(super) fn unpark(&mut self) {
        if let Some(position) = self.parked.iter().position(|parked| parked.id == self.entry().id) {
            let parked = self.parked.swap_remove(position);
            self.held = parked.held;
            self.queue = parked.queue;
        }
    }
}
