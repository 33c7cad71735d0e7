//! The simulation: actors, clock, network and trace together.

use sorted::{Backlog, SortedSet};
use std::sync::Arc;

use crate::actor::Effect;
use crate::makings::{Given, Makings};
use crate::network::{Flight, Packet};
use crate::node::{Node, Write};
use crate::nodes::Nodes;
use crate::queue::{Queue, Upcoming};
use crate::{
    Actor, Cause, Drift, EventId, InFlight, Input, Kind, Micros, Network, NodeId, Out, Power, Random, Record, Time,
    Trace,
};

/// An input that arrived at an address outside the simulation.
#[derive(Clone, Debug)]
pub struct Mail<M> {
    /// When it arrived.
    pub at: Time,
    /// The outside address it arrived at.
    pub to: NodeId,
    /// A message, a refused connection, or a broken one.
    pub input: Input<M>,
    /// The cause to name for whatever follows from it.
    pub cause: Cause,
}

/// The actors that may have changed since the last call of [`Sim::take_changed`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Changed {
    /// None.
    #[default]
    None,
    /// At most the one on this node.
    One(NodeId),
    /// More than one. Which ones is not recorded: it is rare, and the caller checks all of them.
    Several,
}

impl Changed {
    pub(crate) fn add(&mut self, node: NodeId) {
        *self = match *self {
            Changed::None => Changed::One(node),
            Changed::One(one) if one == node => Changed::One(node),
            _ => Changed::Several,
        };
    }
}

/// How many records a trace keeps by default.
const TRACE_CAPACITY: usize = 100_000;

pub(crate) type Effects<A> = Vec<(Cause, Effect<<A as Actor>::Msg, <A as Actor>::Note>)>;

/// A world of actors. Cloning it forks it: both worlds continue from the same random numbers and stay identical until
/// their inputs differ.
pub struct Sim<A: Actor> {
    pub(crate) now: Time,
    pub(crate) nodes: Nodes<A>,
    pub(crate) outside: SortedSet<NodeId>,
    pub(crate) network: Network,
    pub(crate) queue: Queue,
    pub(crate) flights: Backlog<EventId, Flight<A::Msg>>,
    pub(crate) random: Random,
    pub(crate) makings: Makings,
    pub(crate) trace: Trace<A>,
    pub(crate) mail: Vec<Mail<A::Msg>>,
    /// The processes that have started since [`Sim::take_started`].
    pub(crate) started: Vec<NodeId>,
    pub(crate) changed: Changed,
    /// An empty buffer, reused for the effects of the next input.
    spare: Effects<A>,
}

impl<A: Actor> Clone for Sim<A> {
    fn clone(&self) -> Sim<A> {
        Sim {
            now: self.now,
            nodes: self.nodes.clone(),
            outside: self.outside.clone(),
            network: self.network.clone(),
            queue: self.queue.clone(),
            flights: self.flights.clone(),
            random: self.random.clone(),
            makings: self.makings.clone(),
            trace: self.trace.clone(),
            mail: self.mail.clone(),
            started: self.started.clone(),
            changed: self.changed,
            spare: Vec::new(),
        }
    }
}

impl<A: Actor> Sim<A> {
    /// Creates an empty world whose randomness comes from `seed`.
    pub fn new(seed: u64) -> Sim<A> {
        Sim::drifting(seed, Drift::default())
    }

    /// Creates an empty world that deviates from the one its seed produces.
    pub fn drifting(seed: u64, Drift { chance, pace }: Drift) -> Sim<A> {
        let seed = seed ^ chance;
        let mut network = Network::default();
        network.pace = pace.max(1);
        Sim {
            now: Time::ZERO,
            nodes: Nodes::new(),
            outside: SortedSet::new(),
            network,
            queue: Queue::default(),
            flights: Backlog::new(),
            random: Random::new(seed),
            makings: Makings::new(seed),
            trace: Trace::new(TRACE_CAPACITY),
            mail: Vec::new(),
            started: Vec::new(),
            changed: Changed::default(),
            spare: Vec::new(),
        }
    }

    /// Adds a machine whose process is not running yet; [`crate::Fault::Restart`] starts it.
    pub fn add_node(&mut self, node: NodeId, actor: A) {
        self.nodes.insert(node, Node::new(actor, self.network.pace));
    }

    /// Marks an address as outside the simulation. Messages to it are returned by [`Sim::take_mail`].
    pub fn add_outside(&mut self, address: NodeId) {
        self.outside.insert(address);
    }

    /// Sets names to use instead of the generated ones.
    pub fn give_names(&mut self, names: Vec<Given>) {
        self.makings.given = names.into();
    }

    /// All values generated for an owner ([`Out::make_up`]), oldest first.
    pub fn made_up(&self, owner: &str) -> impl Iterator<Item = (Random, Option<String>)> {
        self.makings.all(owner)
    }

    /// The current time.
    pub const fn now(&self) -> Time {
        self.now
    }

    /// The process of a node.
    pub fn actor(&self, node: NodeId) -> Option<&A> {
        self.nodes.get(&node).map(|node| &*node.actor)
    }

    /// The process of a node, for setup. Changes to a running process are not in the record of inputs.
    pub fn actor_mut(&mut self, node: NodeId) -> Option<&mut A> {
        self.changed.add(node);
        self.nodes.get_mut(&node).map(|node| Arc::make_mut(&mut node.actor))
    }

    /// The power state of a node.
    pub fn power(&self, node: NodeId) -> Option<Power> {
        self.nodes.get(&node).map(|node| node.power)
    }

    /// Which actors may have changed since the last call. A check that runs after every event can skip the others.
    pub fn take_changed(&mut self) -> Changed {
        core::mem::take(&mut self.changed)
    }

    /// Every node, in order.
    pub fn nodes(&self) -> impl Iterator<Item = NodeId> {
        self.nodes.ids()
    }

    /// The time on a node's clock.
    pub fn local_time(&self, node: NodeId) -> Option<Time> {
        self.nodes.get(&node).map(|node| node.clock.local(self.now))
    }

    /// The network and its current state.
    pub const fn network(&self) -> &Network {
        &self.network
    }

    /// The trace.
    pub const fn trace(&self) -> &Trace<A> {
        &self.trace
    }

    /// The kept records with a number above `id`, oldest first.
    pub fn records_since(&self, id: EventId) -> impl Iterator<Item = &Record<A::Msg, A::Note>> {
        self.trace.since(id)
    }

    /// Sets how many records are kept from now on; 0 for none. The hash does not depend on it.
    pub fn set_trace_capacity(&mut self, capacity: usize) {
        self.trace.set_capacity(capacity);
    }

    /// Sets whether the trace is hashed from now on.
    pub const fn set_hashing(&mut self, on: bool) {
        self.trace.set_hashing(on);
    }

    /// The messages in flight, in the order in which they were sent.
    pub fn in_flight(&self) -> impl Iterator<Item = InFlight<'_, A::Msg>> {
        self.flights.iter().filter_map(|(id, flight)| {
            let Packet::Message(msg) = &flight.packet else { return None };
            let Flight { from, to, sent_at, deliver_at, held, .. } = *flight;
            Some(InFlight { sent: *id, from, to, sent_at, deliver_at, held, msg: &**msg })
        })
    }

    /// Takes the inputs that arrived at outside addresses, oldest first.
    pub fn take_mail(&mut self) -> Vec<Mail<A::Msg>> {
        core::mem::take(&mut self.mail)
    }

    /// The processes that have started since the last call, each one once.
    pub fn take_started(&mut self) -> Vec<NodeId> {
        core::mem::take(&mut self.started)
    }

    /// Sends a message from an outside address and returns the record of its sending.
    pub fn inject(&mut self, from: NodeId, to: NodeId, msg: A::Msg, cause: Cause) -> EventId {
        self.send(from, to, Arc::new(msg), cause)
    }

    /// Writes a note to the trace from outside, such as the command that caused a request.
    pub fn note(&mut self, node: NodeId, note: A::Note, cause: Cause) -> EventId {
        self.record(node, cause, Kind::Note(note))
    }

    /// When the next event happens.
    pub fn next_event_time(&mut self) -> Option<Time> {
        self.skip_stale();
        self.queue.peek().map(|(at, _)| at)
    }

    /// Processes the next event and returns its time; `None` if no event is left.
    pub fn step(&mut self) -> Option<Time> {
        self.skip_stale();
        self.go_on()
    }

    /// Processes the head of the queue, which is not stale.
    fn go_on(&mut self) -> Option<Time> {
        let (at, what) = self.queue.pop()?;
        self.now = self.now.max(at);
        self.happen(what);
        Some(self.now)
    }

    /// Processes the next event if it is due by `end`; returns `false` if none is.
    pub fn step_until(&mut self, end: Time) -> bool {
        let is_due = self.next_event_time().is_some_and(|next| next <= end);
        if is_due {
            self.go_on();
        }
        is_due
    }

    /// Processes all events until `end`, and sets the clock to it.
    pub fn run_until(&mut self, end: Time) {
        while self.step_until(end) {}
        self.now = self.now.max(end);
    }

    /// Processes all events within `length` from now.
    pub fn run_for(&mut self, length: Micros) {
        self.run_until(self.now + length);
    }

    pub(crate) fn record(&mut self, node: NodeId, cause: Cause, kind: Kind<A::Msg, A::Note>) -> EventId {
        self.trace.push(self.now, node, cause, kind)
    }

    pub(crate) fn happen(&mut self, what: Upcoming) {
        match what {
            Upcoming::Arrive(packet) => self.arrive(packet),
            Upcoming::Wakeup(id) => {
                if let Some(node) = self.nodes.get_mut(&id) {
                    node.queued = None;
                    node.wanted = None;
                    let cause = self.follow(id, Cause::default(), Kind::Timer);
                    self.input(id, Input::Wakeup, cause);
                }
            }
            Upcoming::DiskDone { node: id, write } => {
                let Some(node) = self.nodes.get_mut(&id) else { return };
                if node.power == Power::Paused {
                    node.inbox.push_back(what);
                    return;
                }
                let Some(Write { token, cause }) = node.disk.writes.remove(write) else { return };
                let cause = self.follow(id, cause, Kind::DiskDone { token });
                self.input(id, Input::DiskDone { token }, cause);
            }
            Upcoming::Ended { parent, child, cause } => {
                let Some(code) = self.nodes.get(&child).map(|child| child.code) else { return };
                let Some(node) = self.nodes.get_mut(&parent) else { return };
                match node.power {
                    Power::Paused => node.inbox.push_back(what),
                    Power::Running => {
                        let cause = self.follow(parent, cause, Kind::Disconnected { peer: child });
                        self.input(parent, Input::Ended { node: child, code }, cause);
                    }
                    Power::Dead | Power::Off => {}
                }
            }
        }
    }

    /// Records an event at a node and returns the cause for whatever follows from it.
    pub(crate) fn follow(&mut self, node: NodeId, cause: Cause, kind: Kind<A::Msg, A::Note>) -> Cause {
        Cause { event: self.record(node, cause, kind), root: cause.root }
    }

    /// Passes an input to a running process and carries out the effects it requests.
    pub(crate) fn input(&mut self, id: NodeId, input: Input<A::Msg>, cause: Cause) {
        let Some(node) = self.nodes.get_mut(&id).filter(|node| node.power == Power::Running) else { return };
        self.changed.add(id);
        let woken = matches!(input, Input::Wakeup);
        let mut out = Out::with_random(self.random.clone(), cause);
        out.effects = core::mem::take(&mut self.spare);
        out.makings = core::mem::take(&mut self.makings);
        let actor = Arc::make_mut(&mut node.actor);
        actor.handle(node.clock.local(self.now), input, &mut out);
        out.set_cause(cause);
        (self.random, self.makings) = (out.random, out.makings);
        let mut exit = None;
        for (cause, effect) in out.effects.drain(..) {
            match effect {
                Effect::Send { to, msg } => {
                    self.send(id, to, msg, cause);
                }
                Effect::Disk { token, bytes } => self.write(id, token, bytes, cause),
                Effect::Note(note) => {
                    self.record(id, cause, Kind::Note(note));
                }
                Effect::Exit { code } => exit = Some((code, cause)),
                Effect::Start { node, msg } => self.spawn(id, node, Arc::unwrap_or_clone(msg), cause),
                Effect::Signal { node, kill } => self.signal(node, kill, cause),
                Effect::Wait { node } => self.wait(id, node, cause),
                Effect::HangUp { to } => self.send_broken(id, to, cause),
            }
        }
        self.spare = out.effects;
        match exit {
            Some((code, cause)) => self.end(id, Some(code), false, true, cause),
            None => self.schedule(id, woken),
        }
    }

    fn write(&mut self, id: NodeId, token: u64, bytes: u64, cause: Cause) {
        let Some(node) = self.nodes.get_mut(&id) else { return };
        let done_at = node.disk.write(self.now, bytes, self.network.pace);
        let event = self.trace.push(self.now, id, cause, Kind::DiskWrite { token, bytes, done_at });
        let write = node.disk.wait(Write { token, cause: Cause { event, root: cause.root } });
        self.queue.push(done_at, Upcoming::DiskDone { node: id, write });
    }

    /// Queues the next wakeup that a process asks for. A process that was just woken is not woken again at the same
    /// time, so that a bug in one process cannot stop the world's time.
    pub(crate) fn schedule(&mut self, id: NodeId, woken: bool) {
        let Some(node) = self.nodes.get_mut(&id) else { return };
        if node.power != Power::Running {
            return;
        }
        let earliest = if woken { self.now + Micros(1) } else { self.now };
        node.wanted = node.actor.next_wakeup().and_then(|local| node.clock.global(local)).map(|at| at.max(earliest));
        if let Some(wanted) = node.wanted
            && node.queued.is_none_or(|queued| wanted < queued)
        {
            node.queued = Some(wanted);
            self.queue.push(wanted, Upcoming::Wakeup(id));
        }
    }

    /// Removes stale entries from the head of the queue.
    fn skip_stale(&mut self) {
        while let Some((at, what)) = self.queue.peek() {
            match what {
                Upcoming::Arrive(packet) => {
                    if self.flights.get(packet).is_some_and(|flight| flight.deliver_at <= at) {
                        return;
                    }
                }
                Upcoming::Wakeup(id) => {
                    let Some(node) = self.nodes.get_mut(&id) else { return };
                    if node.queued == Some(at) {
                        if node.power == Power::Running && node.wanted == Some(at) {
                            return;
                        }
                        node.queued = None;
                        if node.power == Power::Running
                            && let Some(wanted) = node.wanted
                        {
                            node.queued = Some(wanted);
                            self.queue.pop();
                            self.queue.push(wanted, Upcoming::Wakeup(id));
                            continue;
                        }
                    }
                }
                Upcoming::DiskDone { node, write } => {
                    if self.nodes.get(&node).is_some_and(|node| node.disk.writes.contains_key(write)) {
                        return;
                    }
                }
                Upcoming::Ended { .. } => return,
            }
            self.queue.pop();
        }
    }
}
