//! Starts worlds, and decides when they need a new worker.

use super::disks::{Boot, Event};
use super::input::ClockMode;
use super::keeper::Standing;
use super::{Cluster, Effect, Known, Module, Phase, Run, Stage, Terminals};
use crate::store::Browser;
use protocol::{ClockControl, Setup, ToWorld};

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Worker {
    Absent,
    /// Its code is loading.
    Loading(Module),
    /// It waits for the session, which the store has not returned yet, or is handing over your files.
    Idle(Module),
    /// It plays the steps before the open chapter.
    Rehearsing,
    /// It has the current session.
    Started(Module),
}

impl<B: Browser> Cluster<'_, B> {
    /// Starts the first worker, because the page shows a cluster or needs one.
    pub fn wake(&mut self) {
        if self.state.phase == Phase::Waiting {
            // A block may have been run before.
            let queue = std::mem::take(&mut self.queue);
            self.load();
            self.queue = queue;
            self.store_soon();
        }
    }

    /// Opens the current session in a new worker.
    pub fn load(&mut self) {
        // The old worker can no longer answer.
        if self.is_collecting_files() {
            self.transfer = None;
        }
        self.forget_world();
        self.state.phase = Phase::Loading;
        self.state.can_answer = false;
        self.worker = Worker::Loading(self.module());
        self.emit(Effect::SpawnWorker(self.module()));
    }

    /// The worker has loaded the code for the first commands.
    pub fn worker_can_answer(&mut self) {
        self.state.can_answer = true;
    }

    /// Gives the worker up, and leaves the next step to the learner.
    pub fn fail(&mut self, reason: &str) {
        let reason = reason.trim_start_matches("Uncaught ").trim_end_matches('.').to_owned();
        let during = match self.state.phase {
            Phase::Ready => Stage::Running,
            Phase::Replaying(_) => Stage::Replaying,
            _ => Stage::Loading,
        };

        self.state.phase = Phase::Failed { reason, during };
        self.worker = Worker::Absent;
        self.emit(Effect::EndWorker);
    }

    pub(super) fn module(&self) -> Module {
        if self.setup().nodes().is_some() { Module::Kubernetes } else { Module::Etcd }
    }

    fn forget_world(&mut self) {
        // Bare nodes wait for the learner.
        let starts_itself = self.module() == Module::Kubernetes && !matches!(self.setup(), Setup::BareNodes(_));
        // The setup of a note has already waited, and may stop components on purpose.
        let is_starting = starts_itself && self.note().is_none();
        self.run = Run { starting: is_starting.then(Known::default), ..Run::default() };
        self.runs += 1;
        self.latest_check += 1;
        self.queue.clear();

        self.state.terminals = Terminals::default();
        self.state.looked_at = None;
        self.state.is_fetching = false;
        self.emit(Effect::ResetViews);
    }

    /// Stores the keeper's session, which has changed, and starts it: in the existing worker if possible.
    pub(super) fn restart(&mut self) {
        self.recovery = None;
        self.keeper.before_recovery = None;
        self.keeper.before_story = None;
        self.keeper.boot = Boot::Untried;
        self.write_heads();
        self.store_soon();

        self.state.notice = None;
        self.emit(Effect::ClosePanel);

        let module = self.module();
        let is_ready = self.worker == Worker::Started(module) && self.state.phase == Phase::Ready;
        if self.state.phase == Phase::Waiting || self.worker == Worker::Loading(module) {
            self.forget_world();
        } else if is_ready || self.worker == Worker::Idle(module) {
            self.forget_world();
            self.state.phase = Phase::Loading;
            self.start_session();
        } else {
            // It has the other module, or would continue to report on the replay of the old world.
            self.load();
        }
    }

    /// Gives the session to a worker that has loaded, as soon as the store has returned it.
    pub(super) fn start_session(&mut self) {
        // A rehearsal may replace the worker that still has your files.
        if self.keeper.standing == Standing::Awaited || self.is_collecting_files() && self.needs_rehearsal() {
            self.worker = Worker::Idle(self.module());
            return;
        }
        if self.heir().is_some() {
            self.worker = Worker::Idle(self.module());
            return self.store_soon();
        }
        if self.needs_rehearsal() {
            return self.rehearse();
        }

        let is_rehearsed = self.worker == Worker::Rehearsing;
        self.worker = Worker::Started(self.module());
        self.tell_disks(Event::Starting);

        let session = self.session().clone();
        self.emit(if is_rehearsed {
            Effect::Resume(session.into())
        } else {
            Effect::Send(ToWorld::Start(session).into())
        });
        self.tell_disks(Event::Started);
        if self.run.clock != ClockMode::Playing {
            self.send(ToWorld::Clock(ClockControl::Pause));
        }
        self.emit(Effect::Subscribe);
    }

    /// Sends a message if the worker has the current session. Returns whether it has.
    pub(super) fn send(&mut self, message: ToWorld) -> bool {
        let is_started = matches!(self.worker, Worker::Started(_));
        if is_started {
            self.note_sent(&message);
            self.emit(Effect::Send(Box::new(message)));
        }
        is_started
    }
}
