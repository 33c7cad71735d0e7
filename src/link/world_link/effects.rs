//! Gives events to the [`Core`], copies its state into the signals, and carries out its effects.

use super::{Core, Followed, Known, Report, WorldLink, WorldWorker, messages};
use crate::base::dom;
use crate::base::shown::ShownEvent;
use crate::link::store;
use leptos::prelude::*;
use page::cluster::{Effect, InterruptWatch, Module};
use protocol::{ToWorld, timeline::TimelineRequest};
use std::cell::Ref;

/// Changes a signal only if the value differs.
fn show<T: Clone + PartialEq + Send + Sync + 'static>(signal: RwSignal<T>, value: &T) {
    if signal.with_untracked(|shown| shown != value) {
        signal.set(value.clone());
    }
}

impl WorldLink {
    /// The core, for a question. Not reactive.
    pub(super) fn core(self) -> Ref<'static, Core> {
        self.inner.with_value(|inner| inner.core).borrow()
    }

    /// Gives the core an event.
    pub(super) fn act<T>(self, event: impl FnOnce(&mut Core) -> T) -> T {
        let result = event(&mut self.inner.with_value(|inner| inner.core).borrow_mut());
        self.follow_core();
        result
    }

    #[inline(never)] // There is one `act` for each event.
    pub(super) fn follow_core(self) {
        self.show_state();

        // An effect can cause another event, so the core is not borrowed meanwhile.
        let next_effect = || self.inner.with_value(|inner| inner.core).borrow_mut().next_effect();
        while let Some(effect) = next_effect() {
            self.carry_out(effect);
        }
    }

    fn show_state(self) {
        let core = self.core();
        show(self.lab, &core.lab().map(str::to_owned));
        show(self.name, &core.name());
        show(self.cluster_id, &core.entry().id);
        show(self.has_prompt, &core.has_prompt());
        show(self.is_decided, &core.is_decided());
        show(self.playback.is_kept, &core.is_story_kept());
        show(self.queued, &core.queued());
        show(self.typed_ahead, &core.typed_ahead());
        show(self.waits, &core.waits_for().unwrap_or_default());

        let state = core.state();
        show(self.phase, &state.phase);
        show(self.notice, &state.notice);
        show(self.unsaved, &state.unsaved);
        show(self.last_panic, &state.last_panic);
        show(self.is_elsewhere, &state.is_elsewhere);
        show(self.restored, &state.restored);
        show(self.clears, &state.clears);
        show(self.awaited_input, &state.awaited_input);
        show(self.history.looked_at, &state.looked_at);
        show(self.fetching, &state.is_fetching);
        show(self.can_answer, &state.can_answer);
        show(self.terminals.open, &state.terminals.open);
        show(self.terminals.active, &state.terminals.active);
        show(self.terminals.beside, &state.terminals.beside);
        show(self.terminals.prompts, &state.terminals.prompts);
        show(self.prompt, &state.terminals.prompt);
    }

    fn carry_out(self, effect: Effect) {
        match effect {
            Effect::SpawnWorker(module) => match self.start_worker(module) {
                Ok((number, worker)) => self.employ(number, worker),
                Err(reason) => self.fail(&reason),
            },
            Effect::Spare(order) => self.direct_spare(order),
            Effect::Resume(session) => self.use_worker(|worker| worker.resume(*session)),
            Effect::EndWorker => self.inner.update_value(|inner| inner.worker = None),
            Effect::Send(message) => self.post(&message),
            Effect::Subscribe => {
                self.tell_visibility();
                self.post(&ToWorld::Timeline(TimelineRequest::Watch));
                self.post(&ToWorld::Inspect(self.shown.part.get_untracked()));
                self.post(&ToWorld::Subscribe(self.inside.subscription.get_untracked()));
                if let Some(targets) = self.inside.targets.get_untracked() {
                    self.post(&ToWorld::Insides(targets));
                }
            }
            Effect::ResetViews => self.reset_views(),
            Effect::ClosePanel => self.shown.send(ShownEvent::ClusterReplaced),
            Effect::EndFollow => self.end_story(),
            Effect::StartSaving => self.start_saving(),
            Effect::WatchInterrupt(watch) => {
                dom::after(InterruptWatch::TIMEOUT_MS, move || self.act(|core| core.interrupt_timed_out(watch)));
            }
            Effect::Navigate(route, fragment) => self.router.go_to_fragment(&route, &fragment),
            Effect::ReportReview(failure) => {
                web_sys::console::warn_1(&format!("Kubarium has not reviewed this answer for harm. {failure}").into());
            }
        }
    }

    /// Starts a worker, and returns it with its number.
    pub(super) fn start_worker(self, module: Module) -> Result<(u32, WorldWorker), String> {
        messages::preload();
        self.inner.update_value(|inner| inner.workers += 1);
        let number = self.inner.with_value(|inner| inner.workers);

        let name = match module {
            Module::Etcd => "etcd",
            Module::Kubernetes => "kubernetes",
        };
        let spawned = WorldWorker::spawn(self.router, name, move |report| match report {
            Report::Message(bytes) => self.receive(number, bytes),
            Report::Died(_) if self.is_spare(number) => self.act(Core::end_spare),
            Report::Blocked(_) if self.is_spare(number) => {}
            Report::Blocked(is_blocked) => self.is_blocked.set(is_blocked),
            Report::CanServe => self.history.can_serve.set(true),
            Report::HasCommonCode => self.has_common_code.set(true),
            Report::CanAnswer => self.act(Core::worker_can_answer),
            Report::Died(reason) => self.act(|core| core.worker_died(&reason)),
        });
        Ok((number, spawned?))
    }

    /// Makes a worker that of the open cluster.
    pub(super) fn employ(self, number: u32, worker: WorldWorker) {
        self.history.can_serve.set(false);
        self.is_blocked.set(false);
        if store::is_lasting() {
            worker.allow_checkpoints();
        }

        self.inner.update_value(|inner| {
            // Dropping the old worker ends it.
            inner.worker = Some(worker);
            inner.employed = number;
        });
    }

    /// Sends a message to the worker, if there is one.
    pub(super) fn post(self, message: &ToWorld) {
        self.use_worker(|worker| worker.send(message));
    }

    fn use_worker(self, send: impl FnOnce(&WorldWorker) -> Result<(), String>) {
        let sent = self.inner.with_value(|inner| inner.worker.as_ref().map(send));
        if let Some(Err(reason)) = sent {
            self.fail(&reason);
        }
    }

    pub(super) fn fail(self, reason: &str) {
        self.act(|core| core.fail(reason));
    }

    fn reset_views(self) {
        // Views notice a new world by its phase, even if the old one was loading, too.
        self.phase.update(|_| {});
        self.clock.update(|clock| clock.now = 0);
        self.members.set(Vec::new());
        self.kubernetes.set(Known::default());
        self.flows.set(Vec::new());
        self.followed.set(Followed::Nothing);
        self.last_verdict.set(None);
        self.file_news.update(Vec::clear);
        self.help.update(Vec::clear);
        self.terminals.keys.set_value(None);
        self.inside.forget();
        self.playback.forget();
        self.shown.send(ShownEvent::ClusterReset);
        self.history.forget();

        self.reset_listeners.call(&());
    }
}
