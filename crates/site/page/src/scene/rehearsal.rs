//! A scene without a screen, on which the build draws its picture and the proof tries its controls.

mod search;

pub use search::unearned_goals;

use super::{Effect, Event, Pace, Stage};
use crate::breakage::headless::{Connection, TICK};
use lesson::scene::Scene;
use protocol::FromWorld;
use std::sync::Arc;

/// The wall time after which a scene counts as stuck, in milliseconds.
const TIMEOUT: u64 = 300_000;

pub struct Rehearsal<C> {
    pub stage: Stage,
    /// One for each side.
    worlds: Vec<C>,
    /// The wall time so far, in milliseconds.
    pub time: u64,
}

impl<C: Connection> Rehearsal<C> {
    /// Starts a scene in workers that have loaded, and lets it come to rest.
    ///
    /// # Errors
    /// Why a cluster does not start.
    pub fn open(scene: Scene, worlds: Vec<C>) -> Result<Self, String> {
        let mut rehearsal = Self { stage: Stage::new(Arc::new(scene)), worlds, time: 0 };
        rehearsal.send(Event::Seen(true));
        rehearsal.send(Event::Turn(true));
        rehearsal.rest()?;
        Ok(rehearsal)
    }

    pub fn send(&mut self, event: Event) {
        for effect in self.stage.handle(event) {
            match effect {
                // The next start replaces the world.
                Effect::Spawn(side) => self.send(Event::Report(side, FromWorld::Loaded)),
                Effect::Send(side, message) => self.worlds[side].send(message),
                Effect::End(_) | Effect::Show(_) | Effect::Record(_) => {}
            }
        }
    }

    /// Lets time pass until the scene waits for the reader.
    ///
    /// # Errors
    /// As for [`Self::until`].
    pub fn rest(&mut self) -> Result<(), String> {
        self.until(|stage| stage.pace() == Pace::AtRest)
    }

    /// Lets time pass until something holds.
    ///
    /// # Errors
    /// Why a cluster has stopped, or that it takes too long.
    pub fn until(&mut self, holds: impl Fn(&Stage) -> bool) -> Result<(), String> {
        let deadline = self.time + TIMEOUT;
        while self.time < deadline {
            if let Some(reason) = self.stage.failure() {
                return Err(reason.to_owned());
            }
            if holds(&self.stage) {
                return Ok(());
            }

            self.time += TICK;
            for side in 0..self.worlds.len() {
                let reports = self.worlds[side].tick().ok_or("its worker has ended")?;
                reports.into_iter().for_each(|report| self.send(Event::Report(side, report)));
            }
        }
        Err("it does not come to rest".into())
    }
}
