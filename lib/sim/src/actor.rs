//! The interface between the kernel and a component: inputs, and the effects a component can request.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::{Payload, Random, Time, makings::Makings};

/// An address on the simulated network.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct NodeId(pub u32);

/// The number of one trace record, counted from 1.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct EventId(pub u64);

impl EventId {
    /// No record: the cause of events that nothing in the trace caused.
    pub const NONE: EventId = EventId(0);
}

/// The cause of an event: its parent record and the causal tree it belongs to.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Cause {
    /// The parent record.
    pub event: EventId,
    /// The root of the causal tree: the number of the injected request, 0 for work that the cluster started by itself.
    pub root: u64,
}

/// A component of the world: sans-IO, without a clock of its own.
pub trait Actor: Clone {
    /// The messages it exchanges with others.
    type Msg: Clone + Payload;
    /// The notes it writes to the trace, such as "became leader at term 3".
    type Note: Clone + Payload;

    /// Handles one input at `now` and writes the requested effects to `out`.
    fn handle(&mut self, now: Time, input: Input<Self::Msg>, out: &mut Out<Self::Msg, Self::Note>);

    /// When the component wants its next [`Input::Wakeup`]. Queried after every input.
    fn next_wakeup(&self) -> Option<Time>;

    /// The process dies and loses its memory. With `lose_unsynced`, it also loses writes for which [`Input::DiskDone`]
    /// has not arrived yet.
    fn crash(&mut self, lose_unsynced: bool);

    /// Replaces the disk with an empty one. Called only while the process is dead.
    fn wipe(&mut self);
}

/// An input to a component.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Input<M> {
    /// The process started. Durable data is still there unless the disk was wiped.
    Start,
    /// The process received SIGTERM. It calls [`Out::exit`] when it is ready to end.
    Stop,
    /// A message arrived.
    Message {
        /// The sender.
        from: NodeId,
        /// The message.
        msg: M,
    },
    /// The time returned by `next_wakeup` has come.
    Wakeup,
    /// The write that was passed to [`Out::disk`] with this token is durable.
    DiskDone {
        /// The token of the write.
        token: u64,
    },
    /// The connection was refused: no process listens at that address.
    Refused {
        /// The address the message was sent to.
        peer: NodeId,
        /// The message, undelivered.
        msg: M,
    },
    /// The peer's process died, which broke every connection with it.
    Disconnected {
        /// The peer.
        peer: NodeId,
    },
    /// A process registered with [`Out::wait`] is no longer running.
    Ended {
        /// The node of the process.
        node: NodeId,
        /// Its exit code; `None` if it was killed.
        code: Option<i32>,
    },
}

pub(crate) enum Effect<M, N> {
    /// Shared between the network, the trace and forks of the world.
    Send {
        to: NodeId,
        msg: Arc<M>,
    },
    Disk {
        token: u64,
        bytes: u64,
    },
    Note(N),
    Exit {
        code: i32,
    },
    Start {
        node: NodeId,
        msg: Arc<M>,
    },
    Signal {
        node: NodeId,
        kill: bool,
    },
    Wait {
        node: NodeId,
    },
    HangUp {
        to: NodeId,
    },
}

/// Collects the effects a component requests while it handles an input. Each effect inherits the cause of the input
/// unless it is written under another one (see [`Out::with_cause`]).
pub struct Out<M, N> {
    pub(crate) effects: Vec<(Cause, Effect<M, N>)>,
    pub(crate) random: Random,
    pub(crate) makings: Makings,
    cause: Cause,
}

impl<M, N> Out<M, N> {
    /// Creates an empty collector for driving an actor by hand. `seed` feeds [`Out::random`].
    pub fn new(seed: u64) -> Out<M, N> {
        Out::with_random(Random::new(seed), Cause::default())
    }

    pub(crate) fn with_random(random: Random, cause: Cause) -> Out<M, N> {
        Out { effects: Vec::new(), random, makings: Makings::default(), cause }
    }

    /// Sends a message. It arrives later, or not at all.
    pub fn send(&mut self, to: NodeId, msg: M) {
        self.effects.push((self.cause, Effect::Send { to, msg: Arc::new(msg) }));
    }

    /// Writes `bytes` to the disk. [`Input::DiskDone`] with `token` reports when they are durable. Writes complete one
    /// after the other.
    pub fn disk(&mut self, token: u64, bytes: u64) {
        self.effects.push((self.cause, Effect::Disk { token, bytes }));
    }

    /// Writes a note to the trace.
    pub fn note(&mut self, note: N) {
        self.effects.push((self.cause, Effect::Note(note)));
    }

    /// Ends the process after this input. Nothing written is lost.
    pub fn exit(&mut self, code: i32) {
        self.effects.push((self.cause, Effect::Exit { code }));
    }

    /// Starts another process on the same machine and sends it `arguments` as its first message. Does nothing if it is
    /// already running.
    pub fn start(&mut self, node: NodeId, arguments: M) {
        self.effects.push((self.cause, Effect::Start { node, msg: Arc::new(arguments) }));
    }

    /// Ends another process on the same machine: with [`Input::Stop`], or at once if `kill`.
    pub fn signal(&mut self, node: NodeId, kill: bool) {
        self.effects.push((self.cause, Effect::Signal { node, kill }));
    }

    /// Requests one [`Input::Ended`] when another process on the same machine has ended, or at once if it is not
    /// running. The request is lost if the requesting process dies.
    pub fn wait(&mut self, node: NodeId) {
        self.effects.push((self.cause, Effect::Wait { node }));
    }

    /// Closes the connection with a peer. The peer sees [`Input::Disconnected`], as if this process had died.
    pub fn hang_up(&mut self, to: NodeId) {
        self.effects.push((self.cause, Effect::HangUp { to }));
    }

    /// Returns 64 random bits from the world's generator.
    pub fn random(&mut self) -> u64 {
        self.random.bits()
    }

    /// Returns the random numbers for something generated for `owner`, and its name if the world was given one
    /// ([`crate::Sim::give_names`]). They are the same in every world with this seed in which this owner had as many
    /// before.
    pub fn make_up(&mut self, owner: &str) -> (Random, Option<String>) {
        self.makings.next(owner)
    }

    /// Like [`Out::make_up`], for an owner that only ever has one value. The world does not have to remember it.
    pub fn make_up_once(&mut self, owner: &str) -> (Random, Option<String>) {
        self.makings.at(owner, 0)
    }

    /// The cause that new effects inherit. Keep it with work that is deferred or batched.
    pub const fn cause(&self) -> Cause {
        self.cause
    }

    /// Runs `body` under another cause, for work that was deferred.
    pub fn with_cause<R>(&mut self, cause: Cause, body: impl FnOnce(&mut Self) -> R) -> R {
        let before = core::mem::replace(&mut self.cause, cause);
        let result = body(self);
        self.cause = before;
        result
    }

    /// Lets a component inside this one write its own message and note types, which are then converted.
    pub fn nested<M2, N2, R>(&mut self, body: impl FnOnce(&mut Out<M2, N2>) -> R) -> R
    where
        M: From<M2>,
        M2: Clone,
        N: From<N2>,
    {
        let mut inner = Out::with_random(self.random.clone(), self.cause);
        inner.makings = core::mem::take(&mut self.makings);
        let result = body(&mut inner);
        (self.random, self.makings) = (inner.random, inner.makings);
        self.effects.extend(inner.effects.into_iter().map(|(cause, effect)| {
            let effect = match effect {
                Effect::Send { to, msg } => Effect::Send { to, msg: Arc::new(Arc::unwrap_or_clone(msg).into()) },
                Effect::Disk { token, bytes } => Effect::Disk { token, bytes },
                Effect::Note(note) => Effect::Note(note.into()),
                Effect::Exit { code } => Effect::Exit { code },
                Effect::Start { node, msg } => Effect::Start { node, msg: Arc::new(Arc::unwrap_or_clone(msg).into()) },
                Effect::Signal { node, kill } => Effect::Signal { node, kill },
                Effect::Wait { node } => Effect::Wait { node },
                Effect::HangUp { to } => Effect::HangUp { to },
            };
            (cause, effect)
        }));
        result
    }

    /// Takes the messages written so far; for driving an actor by hand.
    pub fn take_sent(&mut self) -> Vec<(NodeId, M)>
    where
        M: Clone,
    {
        let (sent, rest): (Vec<_>, Vec<_>) =
            self.effects.drain(..).partition(|(_, effect)| matches!(effect, Effect::Send { .. }));
        self.effects = rest;
        let message = |(_, effect)| match effect {
            Effect::Send { to, msg } => Some((to, Arc::unwrap_or_clone(msg))),
            _ => None,
        };
        sent.into_iter().filter_map(message).collect()
    }

    pub(crate) fn set_cause(&mut self, cause: Cause) {
        self.cause = cause;
    }
}
