//! What a driver does for the judge: it keeps the world from before the first input of a step or a lab, also in a replay.

use super::Driver;
use crate::forks::comparison::{Beginning, Comparison};
use protocol::comparison::Request;
use protocol::objects::Packed;
use protocol::{FromWorld, Session};
use world::World;

/// The beginning of the current step or lab, and the request that is being answered.
#[derive(Default)]
pub(super) struct Comparisons {
    /// The number of inputs before the beginning; `None` if the session has no steps and is no lab.
    earlier_inputs: Option<usize>,
    /// `None` until the world is about to get its next input.
    beginning: Option<Box<Beginning>>,
    /// With the id of its message.
    running: Option<(u64, Comparison)>,
}

impl Comparisons {
    /// Those for the replay of a session, in which the current step begins after the latest tick.
    pub fn of(session: &Session) -> Self {
        let since = session.finished_steps().map(|(at, _)| at).max().unwrap_or(0);
        let is_compared = session.lab.as_ref().is_some_and(|lab| !lab.is_incident());
        let earlier = session.log.iter().take_while(|logged| logged.at < since).count();
        // The disks are the first input, but the world begins with them.
        let earlier_inputs = earlier.max(usize::from(session.first_disks().is_some()));
        Self { earlier_inputs: is_compared.then_some(earlier_inputs), ..Self::default() }
    }

    /// The same after a checkpoint, which may have the beginning.
    pub fn resumed(self, session: &Session) -> Self {
        let new = Self::of(session);
        Self { beginning: self.beginning.filter(|_| self.earlier_inputs == new.earlier_inputs), ..new }
    }

    /// Sees a world that has had this number of inputs, before the next one.
    pub fn before_input(&mut self, world: &World, inputs: usize) {
        if self.beginning.is_none() && self.earlier_inputs == Some(inputs) {
            self.beginning = Some(Box::new(Beginning::of(world)));
        }
    }

    pub fn is_running(&self) -> bool {
        self.running.is_some()
    }

    /// Whether a request waits for code to load.
    pub fn is_fetching(&self) -> bool {
        self.is_running() && !self.is_busy()
    }

    /// Whether a request has work left that does not wait for code to load.
    pub fn is_busy(&self) -> bool {
        self.running.as_ref().is_some_and(|(_, comparison)| !comparison.is_fetching(self.beginning.as_deref()))
    }
}

impl Driver {
    #[inline(never)] // It stays out of the first download.
    pub(super) fn start_comparison(&mut self, id: u64, request: &Packed<Request>) {
        match request.open() {
            Some(Request::Begin) => {
                self.comparisons =
                    Comparisons { earlier_inputs: Some(self.progress.inputs()), ..Comparisons::default() };
            }
            Some(request) => self.comparisons.running = Some((id, Comparison::start(&self.world, request))),
            None => {}
        }
    }

    #[inline(never)]
    pub(super) fn continue_comparison(&mut self, in_time: &mut dyn FnMut() -> bool, out: &mut Vec<FromWorld>) {
        let Comparisons { beginning, running, .. } = &mut self.comparisons;
        let Some((id, comparison)) = running else { return };
        if let Some(response) = comparison.advance(beginning.as_deref_mut(), in_time) {
            out.push(FromWorld::Compared { id: *id, response: Packed::of(&response) });
            *running = None;
            // The page acts on a response with the next frame, and a paused world would send none.
            self.last_sent.now = None;
        }
    }
}
