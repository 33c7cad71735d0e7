//! Drops or delays messages on request of the learner.

use super::flights::{self, flights};
use crate::World;
use crate::cluster::Cluster;
use calendar::micros::SECOND;
use kube_runtime::Msg;
use protocol::{Input, MadeUp, WireKind};
use sim::{EventId, Fault, InFlight, Micros};

/// The longest delay of a message, in microseconds.
const DELAY_MAX: u64 = 60 * SECOND;

/// A message, and whether to drop or delay it.
pub(crate) struct MessageFault {
    message: EventId,
    /// The delay in microseconds; `None` drops the message.
    by: Option<u64>,
}

impl MessageFault {
    /// Converts an input; `None` if it does not affect a message.
    pub fn of(input: &Input) -> Option<Self> {
        match *input {
            Input::Drop { message } => Some(Self { message: EventId(message), by: None }),
            Input::Delay { message, by } => Some(Self { message: EventId(message), by: Some(by.clamp(1, DELAY_MAX)) }),
            _ => None,
        }
    }
}

/// Describes the effect of an input on a message for the learner. Call this before the input is applied.
pub fn outcome(cluster: &Cluster, input: &Input) -> Option<String> {
    let MessageFault { message, by } = MessageFault::of(input)?;
    let Some(flight) = flights(cluster).find(|flight| flight.sent == message) else {
        return Some("Too late: that message had already arrived.".into());
    };
    let (from, to) = (cluster.name_of(flight.from), cluster.name_of(flight.to));
    let what = format!("{} from {from} to {to}", flight.msg.kind());
    Some(match by {
        None => format!("Dropped: {what}."),
        Some(_) if flight.held => format!("Not delayed: {what} waits already, for its way or its receiver."),
        Some(by) => format!("Held up for {} ms: {what}.", by / 1_000),
    })
}

/// Describes a message in words that are stable across releases.
fn describe_message(cluster: &Cluster, flight: &InFlight<'_, Msg>) -> String {
    format!("{} > {}: {}", cluster.name_of(flight.from), cluster.name_of(flight.to), flight.msg.kind())
}

/// Describes the message that an input affects, for the stored session.
pub fn message(cluster: &Cluster, input: &Input) -> Option<MadeUp> {
    let MessageFault { message, .. } = MessageFault::of(input)?;
    let flight = flights(cluster).find(|flight| flight.sent == message)?;
    Some(MadeUp { owner: describe_message(cluster, &flight), ordinal: 0, name: message.0.to_string() })
}

/// Redirects an input to the corresponding message that is in flight in this world. If the session does not describe
/// the original message, this is the first one that is not a heartbeat.
pub fn redirect(cluster: &Cluster, input: &Input, names: &[MadeUp]) -> Option<Input> {
    let meant = MessageFault::of(input)?.message;
    let known = names.iter().rev().find(|name| name.name == meant.0.to_string());
    let is_it = |flight: &InFlight<'_, Msg>| match known {
        Some(known) => describe_message(cluster, flight) == known.owner,
        None => {
            flight.sent == meant
                || !matches!(flights::kind(flight.msg), Some(WireKind::Heartbeat | WireKind::HeartbeatAnswer))
        }
    };
    let message = flights(cluster).find(is_it)?.sent.0;
    Some(match *input {
        Input::Delay { by, .. } => Input::Delay { message, by },
        _ => Input::Drop { message },
    })
}

impl World {
    /// Drops or delays a message. Has no effect if it has arrived or was never sent.
    pub(crate) fn apply_message_fault(&mut self, fault: &MessageFault) {
        self.cluster.run_until(self.now());
        let MessageFault { message: sent, by } = *fault;
        let Some(held) = flights(&self.cluster).find(|flight| flight.sent == sent).map(|flight| flight.held) else {
            return;
        };
        match by {
            None => self.cluster.fault(&Fault::DropMessage { sent }),
            Some(by) if !held => self.cluster.fault(&Fault::DelayMessage { sent, by: Micros(by) }),
            Some(_) => {}
        }
    }
}
