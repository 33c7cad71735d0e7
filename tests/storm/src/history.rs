//! The requests and responses of all clients, in the order in which they occurred.

use sim::Time;

use crate::model::{Act, Answer, Change, Item, Key, Keys, Op, Revision, Seen, Value};

/// A moment at which a client did or learned something. Moments are unique, because `order` counts them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Moment {
    /// The position among all moments.
    pub order: u32,
    /// The time.
    pub at: Time,
}

/// The outcome of a call.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// Unknown: the call may have taken effect, may do so later, or never.
    Unknown,
    /// The call certainly had no effect, and its response tells nothing about the store.
    Void,
    /// The call was answered.
    Answered {
        /// The revision of the store in the response; errors have none.
        revision: Option<Revision>,
        /// The response.
        answer: Answer,
    },
}

/// One call of a client.
#[derive(Clone, Debug)]
pub struct Call {
    /// The client.
    pub client: u32,
    /// The member that received the request.
    pub member: u32,
    /// The time of the request.
    pub called: Moment,
    /// The time of the response, or when the client gave up.
    pub back: Option<Moment>,
    /// The request.
    pub op: Op,
    /// The outcome.
    pub outcome: Outcome,
}

impl Call {
    /// The moment of a response that counts.
    pub fn answered(&self) -> Option<Moment> {
        if matches!(self.outcome, Outcome::Answered { .. }) { self.back } else { None }
    }

    /// The items in the response.
    pub fn items(&self) -> impl Iterator<Item = &(Key, Item)> {
        let seen: &[Seen] = match &self.outcome {
            Outcome::Answered { answer: Answer::Done { seen, .. }, .. } => seen,
            _ => &[],
        };
        seen.iter().filter_map(|seen| if let Seen::Items(items) = seen { Some(items) } else { None }).flatten()
    }

    /// All values that it may write.
    pub fn values(&self) -> impl Iterator<Item = Value> {
        let (some, others): (&[Act], &[Act]) = match &self.op {
            Op::Act(act) => (core::slice::from_ref(act), &[]),
            Op::Txn { then, otherwise, .. } => (then, otherwise),
            _ => (&[], &[]),
        };
        some.iter().chain(others).filter_map(|act| if let Act::Put { value, .. } = act { Some(*value) } else { None })
    }

    /// Whether its response proves that it changed a key.
    pub fn certainly_changed(&self) -> bool {
        let Outcome::Answered { answer: Answer::Done { seen, .. }, .. } = &self.outcome else { return false };
        seen.iter().any(|seen| match seen {
            Seen::Put => true,
            Seen::Deleted(count) => *count > 0,
            Seen::Items(_) => false,
        })
    }
}

/// An event that a watcher received.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Event {
    /// The revision.
    pub revision: Revision,
    /// The key, after and before the change. `before` is empty unless the watcher requested it.
    pub change: Change,
}

/// Events that a watcher received together.
#[derive(Clone, Debug)]
pub struct Batch {
    /// The time at which they arrived.
    pub at: Moment,
    /// The revision up to which the response said that the watcher had received everything, if it did.
    pub complete: Option<Revision>,
    /// The events, in the order in which they arrived.
    pub events: Vec<Event>,
}

/// The request and the events of one watcher, across all of its consecutive streams.
#[derive(Clone, Debug)]
pub struct Watch {
    /// The client.
    pub client: u32,
    /// The watched keys.
    pub keys: Keys,
    /// Exclude writes.
    pub no_put: bool,
    /// Exclude deletions.
    pub no_delete: bool,
    /// Include the previous item.
    pub previous: bool,
    /// The first revision that it requested; `None` until the first stream determines it.
    pub from: Option<Revision>,
    /// The received events.
    pub batches: Vec<Batch>,
}

impl Watch {
    /// Whether a change matches its request.
    pub fn wants(&self, change: &Change) -> bool {
        self.keys.contains(change.key) && !(if change.now.exists() { self.no_put } else { self.no_delete })
    }

    /// The revision and key of every change that it received.
    pub fn told(&self) -> impl Iterator<Item = (Revision, Key)> {
        self.batches.iter().flat_map(|batch| &batch.events).map(|event| (event.revision, event.change.key))
    }

    /// The revision up to which it has certainly received everything.
    pub fn heard(&self) -> Revision {
        let told =
            self.batches.iter().flat_map(|batch| batch.events.iter().map(|event| event.revision).chain(batch.complete));
        told.max().unwrap_or(0).max(self.from.map_or(0, |from| from.saturating_sub(1)))
    }
}

/// Everything that clients did and learned in one storm.
#[derive(Clone, Debug, Default)]
pub struct History {
    /// The calls, in the order they were made.
    pub calls: Vec<Call>,
    /// The watchers.
    pub watches: Vec<Watch>,
    moments: u32,
}

impl History {
    /// For each revision that was the highest known at the time: when a client first knew that the store had reached
    /// it.
    pub fn known(&self) -> Vec<(Moment, Revision)> {
        let batches = self.watches.iter().flat_map(|watch| &watch.batches);
        let told = batches.filter_map(|batch| {
            let last = batch.events.iter().map(|event| event.revision).chain(batch.complete).max()?;
            Some((batch.at, last))
        });
        let answers = self.calls.iter().filter_map(|call| match call.outcome {
            Outcome::Answered { revision, .. } => Some((call.back?, revision?)),
            _ => None,
        });
        let mut known: Vec<(Moment, Revision)> = told.chain(answers).collect();
        known.sort_unstable();
        let mut highest = 0;
        known.retain(|(_, revision)| {
            let higher = *revision > highest;
            highest = highest.max(*revision);
            higher
        });
        known
    }

    /// Creates the next moment.
    pub fn moment(&mut self, at: Time) -> Moment {
        self.moments += 1;
        Moment { order: self.moments, at }
    }
}
