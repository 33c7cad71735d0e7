//! Handles the messages from the worker. This code is a part, which loads while the worker does.

use super::handover::is_automatic;
use super::keeper::Standing;
use super::worker::NOT_LOADED;
use super::{CheckState, Clock, Completion, Followed, Inner, Notice, Phase, WorldLink};
use crate::link::store;
use leptos::prelude::{UpdateValue, WithValue};
use protocol::{CommandState, Frame, FromWorld, Logged, ToWorld, Verdict};
use std::task::{Context, Poll, Waker};
use wasm_bindgen_futures::spawn_local;
use wasm_split_helpers::{SplitLoaderError, wasm_split};

#[wasm_split(messages, preload(fetch_messages), fallible)]
fn decode_and_handle(world: WorldLink, bytes: Vec<u8>) -> Result<(), SplitLoaderError> {
    match protocol::decode(&bytes) {
        Ok(message) => world.handle_message(message),
        Err(reason) => world.fail(format!("the page cannot read a message of the simulation: {reason}")),
    }
    Ok(())
}

/// Starts to load the part. If that fails, the first message tries again.
pub(super) fn preload() {
    spawn_local(async { drop(fetch_messages().await) });
}

impl WorldLink {
    /// Handles an encoded message. Only the first one can wait for the part: the worker sends no other until it has an answer.
    pub(super) fn receive(self, bytes: Vec<u8>) {
        let mut handled = Box::pin(async move {
            if decode_and_handle(self, bytes).await.is_err() {
                self.fail(NOT_LOADED.to_owned());
            }
        });
        if handled.as_mut().poll(&mut Context::from_waker(Waker::noop())) == Poll::Pending {
            spawn_local(handled);
        }
    }

    fn handle_message(self, message: FromWorld) {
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
                self.accept();
                self.release_held();
                self.run_queued();
            }
            FromWorld::SessionRefused { reason } => self.session_refused(&reason),
            FromWorld::Retold { session, differ } => self.retold(session, &differ),
            FromWorld::MadeUp(name) => self.inner.update_value(|inner| inner.keeper.record.name(name)),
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
            FromWorld::Flows(flows) => self.flows.set(flows),
            FromWorld::Inside(inside) => self.inside.take(inside),
            FromWorld::Why(why) => self.inside.why.set(Some(why)),
            FromWorld::Files(news) => self.file_news.update(|all| all.push(news)),
            FromWorld::Help(answer) => self.help.update(|all| all.push(answer)),
            // Drills have worlds of their own.
            FromWorld::Trial(_) | FromWorld::Proof(_) => {}
            FromWorld::Debrief(debrief) => self.inside.debrief.set(Some(debrief)),
            FromWorld::Timeline(report) => self.history.report.set(report),
            FromWorld::Story(story) => self.show_story(story),
            FromWorld::Verdict { id, verdict } => self.show_verdict(id, verdict),
            FromWorld::Fetching(fetching) => self.fetching.set(fetching),
            FromWorld::Waterfall(found) => {
                self.followed.set(found.map_or(Followed::Forgotten, Followed::Found));
            }
        }
    }

    /// Sends the session to a worker that has just loaded, and what the page currently shows.
    pub(super) fn start_session(self) {
        if self.inner.with_value(|inner| inner.keeper.standing == Standing::Awaited) {
            return self.inner.update_value(|inner| inner.waits_for_session = true);
        }
        // Earlier inputs went to the previous world, or to none.
        self.inner.update_value(|inner| inner.sent.clear());
        let session = self.inner.with_value(|inner| inner.keeper.session());
        // Only a new world runs without the rest of the code.
        if session.lab.is_some() || !session.log.is_empty() || session.now > 0 {
            self.prefetch();
        }
        self.send(&ToWorld::Start(session));
        self.tell_visibility();
        self.timeline(protocol::timeline::TimelineRequest::Watch);
        self.send(&ToWorld::Inspect(self.selected.get_untracked()));
        self.send(&ToWorld::Subscribe(self.inside.subscription.get_untracked()));
    }

    /// Adds an input that has taken effect to the session.
    fn add_input(self, logged: Logged) {
        let add = |inner: &mut Inner| {
            inner.sent.pop_front();
            inner.heard += 1;
            // It was under way when another tab took over.
            let is_late = !inner.keeper.may_write() && !is_automatic(&logged.input);
            let is_full = inner.keeper.record.add(logged);
            if is_late && let Some(draft) = inner.keeper.draft() {
                store::get().post(draft);
            }
            is_full
        };
        let is_full = self.inner.try_update_value(add).unwrap_or(false);
        if is_full {
            let text = "This session has reached its limit. You can go on, but later inputs are not stored or shared.";
            self.notice.set(Some(Notice { text: text.to_owned(), offer: None }));
        }
        // A new tab opens the session with the latest input.
        self.inner.with_value(|inner| inner.keeper.write_head(inner.first));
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
        self.confirm_recovery(frame.now);
        if frame.commands.iter().any(|command| matches!(command.state, CommandState::Ended { .. })) {
            self.store_soon();
        }
        self.show_clock(Clock { now: frame.now, playing: frame.playing, speed: frame.speed });
        if self.members.with_untracked(|members| *members != frame.members) {
            self.members.set(frame.members.clone());
        }
        if frame.details.is_some() && self.details.with_untracked(|details| *details != frame.details) {
            self.details.set(frame.details.clone());
        }
        self.playback.observe(frame);
        self.history.observe(frame);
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
        const INTERVAL: f64 = 180.0;
        let (shown, now) = (self.clock.get_untracked(), crate::base::dom::now());
        let only_advances = clock.playing && Clock { now: clock.now, ..shown } == clock;
        let is_early = self.inner.with_value(|inner| now - inner.clock_shown_at < INTERVAL);
        if shown != clock && !(only_advances && is_early) {
            self.inner.update_value(|inner| inner.clock_shown_at = now);
            self.clock.set(clock);
        }
    }
}
