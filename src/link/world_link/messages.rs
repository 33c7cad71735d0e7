//! Handles the messages from the worker. This code is a part, which loads while the worker does.

use super::worker::NOT_LOADED;
use super::{Clock, Completion, Core, Followed, WorldLink};
use crate::base::lazy::wasm_split;
use leptos::prelude::*;
use leptos::prelude::{UpdateValue, WithValue};
use protocol::{Frame, FromWorld};
use std::task::{Context, Poll, Waker};
use wasm_bindgen_futures::spawn_local;
use wasm_split_helpers::SplitLoaderError;

#[wasm_split(messages, preload(fetch_messages), fallible)]
fn decode_and_handle(world: WorldLink, worker: u32, bytes: Vec<u8>) -> Result<(), SplitLoaderError> {
    if world.is_spare(worker) {
        match protocol::decode(&bytes) {
            Ok(message) => world.act(|core| core.receive_from_spare(&message)),
            Err(_) => world.act(Core::end_spare),
        }
        return Ok(());
    }

    // The worker may have been replaced while this part was loading.
    if world.inner.with_value(|inner| inner.employed != worker) {
        return Ok(());
    }

    match protocol::decode(&bytes) {
        Ok(message) => world.handle_message(message),
        Err(reason) => world.fail(&format!("the page cannot read a message of the simulation: {reason}")),
    }
    Ok(())
}

/// Starts to load the part. If that fails, the first message tries again.
pub(super) fn preload() {
    spawn_local(async { drop(fetch_messages().await) });
}

impl WorldLink {
    /// Handles an encoded message. Only the first one can wait for the part: the worker sends no other until it has an answer.
    pub(super) fn receive(self, worker: u32, bytes: Vec<u8>) {
        let mut handled = Box::pin(async move {
            if decode_and_handle(self, worker, bytes).await.is_err() {
                self.fail(NOT_LOADED);
            }
        });
        if handled.as_mut().poll(&mut Context::from_waker(Waker::noop())) == Poll::Pending {
            spawn_local(handled);
        }
    }

    fn handle_message(self, message: FromWorld) {
        if !self.act(|core| core.receive(&message)) {
            return;
        }

        match message {
            // These only concern the core.
            FromWorld::Loaded
            | FromWorld::Replaying { .. }
            | FromWorld::Ready
            | FromWorld::SessionRefused { .. }
            | FromWorld::Retold { .. }
            | FromWorld::Capture(_)
            | FromWorld::MadeUp(_)
            | FromWorld::Fetching(_) => {}
            FromWorld::Logged(_) => self.playback.logged.notify(),
            FromWorld::Frame(frame) => self.show(&frame),
            FromWorld::Completion { id, start, candidates } => {
                let start = usize::try_from(start).unwrap_or(usize::MAX);
                self.completion.set(Some(Completion { id, start, candidates }));
            }
            FromWorld::Kubernetes(news) => self.kubernetes.update(|known| known.take(news)),
            FromWorld::Flows(flows) => self.flows.set(flows),
            FromWorld::Inside(inside) => self.inside.take(inside),
            FromWorld::Why(why) => self.inside.why.set(Some(why)),
            FromWorld::Files(news) => self.file_news.update(|all| all.push(news)),
            FromWorld::Help(answer) => {
                self.help_listeners.call(&answer);
                self.help.update(|all| all.push(answer));
            }
            // The core has taken it.
            FromWorld::Compared { .. } => {}
            // Drills have worlds of their own.
            FromWorld::Trial(_) | FromWorld::Proof(_) => {}
            FromWorld::Debrief(debrief) => self.inside.debrief.set(Some(debrief)),
            FromWorld::Timeline(report) => self.history.report.set(report),
            FromWorld::Story(story) => self.show_story(story),
            FromWorld::Verdict { verdict, .. } => self.last_verdict.set(Some(verdict)),
            FromWorld::Waterfall(found) => {
                self.followed.set(found.map_or(Followed::Forgotten, Followed::Found));
            }
        }
    }

    fn show(self, frame: &Frame) {
        self.show_clock(Clock { now: frame.now, playing: frame.playing, speed: frame.speed });
        if self.members.with_untracked(|members| *members != frame.members) {
            self.members.set(frame.members.clone());
        }
        if frame.details.is_some() && self.details.with_untracked(|details| *details != frame.details) {
            self.details.set(frame.details.clone());
        }
        self.playback.observe(frame);
        self.history.observe(frame);
        self.frame_listeners.call(frame);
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
