//! The ports of a stand-in, which can change while it runs, and the requests to them.

use super::{PodNet, State};
use crate::stand_in::Visit;
use container_api::Wiring;
use std::collections::VecDeque;
use std::task::Waker;

/// The requests that wait for a stand-in.
pub(super) struct Visits {
    /// `None` if it has the ports of its wiring.
    pub ports: Option<Vec<u16>>,
    waiting: VecDeque<Visit>,
    waker: Option<Waker>,
}

impl Visits {
    pub fn on(ports: Option<Vec<u16>>) -> Self {
        Self { ports, waiting: VecDeque::new(), waker: None }
    }

    fn wake(&mut self) {
        self.waker.take().into_iter().for_each(Waker::wake);
    }
}

impl State {
    pub(super) fn ports_of_stand_in(&self) -> &[u16] {
        self.visits.as_ref().map_or(&[], |visits| visits.ports.as_ref().unwrap_or(&self.wiring.ports))
    }
}

/// Closes the ports of a stand-in when it ends.
pub(crate) struct Open(PodNet);

impl Drop for Open {
    fn drop(&mut self) {
        let mut state = self.0.state.borrow_mut();
        state.visits = None;
        state.report_ports();
    }
}

impl PodNet {
    pub(crate) fn wiring(&self) -> Wiring {
        self.state.borrow().wiring.clone()
    }

    /// Changes the ports and the peers of the container's stand-in.
    pub fn rewire(&self, wiring: Wiring) {
        let mut state = self.state.borrow_mut();
        state.wiring = wiring;
        if let Some(visits) = &mut state.visits {
            visits.wake();
            state.report_ports();
        }
    }

    /// Opens these ports for the stand-in, or else those of its wiring.
    pub(crate) fn take_visits(&self, ports: Option<Vec<u16>>) -> Open {
        let mut state = self.state.borrow_mut();
        state.visits.get_or_insert_with(|| Visits::on(ports));
        state.report_ports();
        Open(self.clone())
    }

    pub(crate) fn takes_visits(&self) -> bool {
        self.state.borrow().visits.is_some()
    }

    /// Passes a request to the stand-in; `false` if it does not have the port.
    pub(crate) fn deliver_visit(&self, port: u16, visit: impl FnOnce() -> Visit) -> bool {
        let mut state = self.state.borrow_mut();
        let is_open = state.ports_of_stand_in().contains(&port);
        if let Some(visits) = state.visits.as_mut().filter(|_| is_open) {
            visits.waiting.push_back(visit());
            visits.wake();
        }
        is_open
    }

    /// The next request, if one waits. The next one after that wakes the caller, and so does new wiring.
    pub(crate) fn next_visit(&self, waker: &Waker) -> Option<Visit> {
        let mut state = self.state.borrow_mut();
        let visits = state.visits.as_mut()?;
        visits.waker = Some(waker.clone());
        visits.waiting.pop_front()
    }
}
