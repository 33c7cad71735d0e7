//! Checks what the learner gives to the cluster against the ledger: objects, manifests and the kubelet's settings. The
//! world only looks at them, so a notice never changes what happens.

use crate::World;
use etcd::rpc::{Request, Response};
use machine_api::{Arrival, Message};

/// The most writes that wait for their response. A client that has gone leaves its call behind.
const WRITES_MAX: usize = 64;

/// The id of a call that stores an object.
fn write_of(message: &Message) -> Option<u64> {
    let Message::Call { id, request: Request::Http(request), .. } = message else { return None };
    (matches!(request.method.as_str(), "POST" | "PUT" | "PATCH") && !request.target.contains("dryRun=")).then_some(*id)
}

impl World {
    /// Remembers a call if it stores an object.
    pub(crate) fn note_write(&mut self, message: &Message) {
        self.writes.extend(write_of(message));
        if self.writes.len() > WRITES_MAX {
            self.writes.remove(0);
        }
    }

    /// Gives the notices for the object in the response to such a call.
    pub(crate) fn review_write(&mut self, arrival: &Arrival) {
        self.note_response(arrival);
        let (Arrival::Answer { id, result: Ok(Response::Http(response)) }
        | Arrival::Item { id, response: Response::Http(response) }) = arrival
        else {
            return;
        };
        let Some(at) = self.writes.iter().position(|write| write == id) else { return };
        self.writes.remove(at);
        if let Ok(object) = json::from_slice(&response.body) {
            self.give_notices(ledger::of_object(&object));
        }
    }

    pub(crate) fn give_notices(&mut self, notices: Vec<String>) {
        notices.into_iter().for_each(|text| self.machine.notice(text));
    }
}
