//! Handles the messages from the worker.

use super::{CheckState, Clock, Completion, Followed, Inner, Notice, Phase, WorldLink};
use crate::session;
use leptos::prelude::{UpdateValue, WithValue};
use protocol::{Frame, FromWorld, Logged, ToWorld, Verdict};

impl WorldLink {
    pub(super) fn handle_message(self, message: FromWorld) {
        // A world first reports that it is ready; earlier messages are from the previous world.
        let is_about_start = matches!(
            message,
            FromWorld::Loaded
                | FromWorld::Replaying { .. }
                | FromWorld::Ready
                | FromWorld::Retold { .. }
                | FromWorld::SessionRefused { .. }
        );
        if !is_about_start && self.phase.with_untracked(|phase| *phase != Phase::Ready) {
            return;
        }
        match message {
            FromWorld::Loaded => self.start_session(),
            FromWorld::Replaying { at, until } => {
                self.inner.update_value(|inner| inner.replayed = at);
                self.phase.set(Phase::Replaying((at * 100).checked_div(until).unwrap_or(100).min(100)));
            }
            FromWorld::Ready => {
                self.phase.set(Phase::Ready);
                self.run_queued();
            }
            FromWorld::SessionRefused { reason } => self.session_refused(&reason),
            FromWorld::Retold { session, differ } => self.retold(session, &differ),
            FromWorld::MadeUp(name) => self.inner.update_value(|inner| inner.keeper.name(name)),
            FromWorld::Logged(logged) => self.add_input(logged),
            FromWorld::Frame(frame) => self.show(&frame),
            FromWorld::Completion { id, start, candidates } => {
                let start = usize::try_from(start).unwrap_or(usize::MAX);
                self.completion.set(Some(Completion { id, start, candidates }));
            }
            FromWorld::Kubernetes(news) => {
                self.kubernetes.update(|known| known.take(news));
                self.run_queued();
            }
            FromWorld::Inside(inside) => self.inside.take(inside),
            FromWorld::Story(story) => self.show_story(story),
            FromWorld::Verdict { id, verdict } => self.show_verdict(id, verdict),
            FromWorld::Fetching(fetching) => self.fetching.set(fetching),
            FromWorld::Waterfall(found) => {
                self.followed.set(found.map_or(Followed::Forgotten, Followed::Found));
            }
        }
    }

    /// Sends the session to a worker that has just loaded, and what the page currently shows.
    fn start_session(self) {
        // Earlier inputs went to the previous world, or to none.
        self.inner.update_value(|inner| inner.sent.clear());
        let session = self.inner.with_value(|inner| inner.keeper.session());
        // Only a new world runs without the rest of the code.
        if session.lab.is_some() || !session.log.is_empty() {
            self.prefetch();
        }
        self.send(&ToWorld::Start(session));
        self.send(&ToWorld::Inspect(self.selected.get_untracked()));
        self.send(&ToWorld::Subscribe(self.inside.subscription.get_untracked()));
    }

    /// Explains why the simulation continues with another world than that of the session.
    fn session_refused(self, reason: &str) {
        self.inner.update_value(|inner| inner.keeper.put_aside_refused());
        let text = if self.lab.get_untracked().is_some() {
            // The learner's own cluster still exists.
            self.leave_lab();
            format!("The lab could not be started: {reason}. Your own cluster is back.")
        } else {
            format!("The stored session could not be replayed: {reason}. A fresh cluster was started.")
        };
        self.notice.set(Some(Notice { text, kept: Some(session::KEY_ASIDE) }));
    }

    /// Adds an input that has taken effect to the session.
    fn add_input(self, logged: Logged) {
        let add = |inner: &mut Inner| {
            inner.sent.pop_front();
            inner.keeper.add(logged)
        };
        let is_full = self.inner.try_update_value(add).unwrap_or(false);
        if is_full {
            let text =
                "This session is too long for the browser's storage. You can go on, but a reload only restores it \
                        up to this moment."
                    .to_owned();
            self.notice.set(Some(Notice { text, kept: None }));
        }
        self.store_soon();
    }

    fn show_verdict(self, id: u64, verdict: Verdict) {
        // The learner may have requested another check, or may be in another world.
        if self.inner.with_value(|inner| inner.next_check != id) {
            return;
        }
        // A result that was shown to the learner stays valid, and success is shown even without a request.
        if verdict.reached || self.verdict.with_untracked(|state| *state != CheckState::Nothing) {
            self.verdict.set(CheckState::Found(verdict.clone()));
        }
        self.last_verdict.set(Some(verdict));
    }

    fn show(self, frame: &Frame) {
        self.inner.update_value(|inner| inner.keeper.advance(frame));
        self.show_clock(Clock { now: frame.now, playing: frame.playing, speed: frame.speed });
        if self.members.with_untracked(|members| *members != frame.members) {
            self.members.set(frame.members.clone());
        }
        if frame.details.is_some() && self.details.with_untracked(|details| *details != frame.details) {
            self.details.set(frame.details.clone());
        }
        self.playback.observe(frame);
        let prompt = self.terminals.take(frame);
        let listeners = self.inner.with_value(|inner| inner.on_frame.clone());
        listeners.iter().for_each(|listener| listener(frame));
        if let Some(prompt) = prompt {
            self.prompt.set(Some(prompt));
        }
        if self.queued.get_untracked() > 0 {
            self.run_queued();
        }
    }

    fn show_clock(self, clock: Clock) {
        /// How often a running clock changes, in milliseconds. Each change makes the browser lay out and paint the page.
        const INTERVAL: f64 = 250.0;
        let (shown, now) = (self.clock.get_untracked(), crate::dom::now());
        let only_advances = clock.playing && Clock { now: clock.now, ..shown } == clock;
        let is_early = self.inner.with_value(|inner| now - inner.clock_shown_at < INTERVAL);
        if shown != clock && !(only_advances && is_early) {
            self.inner.update_value(|inner| inner.clock_shown_at = now);
            self.clock.set(clock);
        }
    }
}
