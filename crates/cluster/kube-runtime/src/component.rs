//! The interface of all components in a world.

use crate::Invocation;
use crate::client::Client;
use crate::connection::Listener;
use crate::decisions::{AccessInquiry, Inquiry};
use crate::journal::{Journal, Load};
use crate::netfilter::Ruleset;
use crate::{Log, Msg, Note};
use machine_api::node::{Request, Response, RuntimeVerb};
use protocol::decisions::Decisions;
use protocol::mechanisms::Access;
use protocol::store::ObjectWrite;
use sim::{Actor, Input, NodeId, Out, Time};
use std::sync::Arc;

/// The most kinds that a panel names.
const WATCHES_MAX: usize = 9;

/// The contents of a component's panel: its command line and the end of its log.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Summary {
    /// What its inside does not show, as pairs of name and value.
    pub facts: Vec<(String, String)>,
    pub command_line: Vec<String>,
    pub log: Vec<String>,
}

impl Summary {
    /// Creates a panel with the end of a log.
    pub fn of(log: &Log) -> Self {
        Self { log: log.lines().cloned().collect(), ..Self::default() }
    }

    /// Adds a line.
    #[must_use]
    pub fn with(mut self, name: &str, value: impl ToString) -> Self {
        self.facts.push((name.into(), value.to_string()));
        self
    }

    /// Adds what the informers of a client watch, if it has any.
    #[must_use]
    pub fn with_watches(self, client: &Client) -> Self {
        let mut watched: Vec<String> = client.watched().collect();
        if watched.len() > WATCHES_MAX {
            let others = watched.split_off(WATCHES_MAX - 2).len();
            watched.push(format!("{others} more kinds"));
        }

        match watched.split_last() {
            None => self,
            Some((only, [])) => self.with("Watches", only),
            Some((last, others)) => self.with("Watches", format!("{} and {last}", others.join(", "))),
        }
    }
}

/// What nodes, tools and panels need from a component, in addition to its part in the simulation.
pub trait Daemon {
    /// The contents of its panel.
    fn summary(&self) -> Summary;

    /// What it has decided recently, for the picture of its inside.
    fn decisions(&self, _inquiry: &Inquiry) -> Option<Decisions> {
        None
    }

    /// When it last read all the objects that it watches, if it watches any. Its cache builds on that list.
    fn listed_at(&self) -> Option<Time> {
        None
    }

    /// Its latest writes for commands of the learner, if it is an API server.
    fn object_writes(&self) -> Vec<&ObjectWrite> {
        Vec::new()
    }

    /// What an identity may do, if it is a running API server.
    fn access(&self, _inquiry: &AccessInquiry) -> Option<Access> {
        None
    }

    /// The packets that it has routed and the loads that it sends, if it is a node's host.
    fn traffic(&self) -> Option<(&Journal, Vec<&Load>)> {
        None
    }

    /// The rules in its kernel, if it is a node's host. They are replaced as a whole whenever they change.
    fn rules(&self) -> Option<&Arc<Ruleset>> {
        None
    }

    /// Its log, if it has one.
    fn log(&mut self) -> Option<&mut Log> {
        None
    }

    /// Provides the files in a folder of the machine's disk, by name; for the folder `/`, all files for the next start,
    /// by path. A running component only applies them when it is asked to.
    fn on_disk(&mut self, _folder: &str, _files: &[(String, Vec<u8>)]) {}

    /// Sets the flags and files for the next start.
    ///
    /// # Errors
    /// Why it cannot start with them, in the words of the real program.
    fn configure(&mut self, _invocation: &Invocation) -> Result<(), String> {
        Ok(())
    }

    /// Reads the files again that the real program watches while it runs.
    fn reload(&mut self, _invocation: &Invocation) {}

    /// The ports that it has opened at its last start.
    fn listener(&self) -> Option<Listener> {
        None
    }

    /// Takes note of the ports of a server to which it may connect.
    fn on_listener(&mut self, _process: NodeId, _listener: &Arc<Listener>) {}

    /// Describes what it will do about a stopped process; `None` if it does not supervise that process.
    fn restart_plan(&self, _process: NodeId, _now: Time) -> Option<String> {
        None
    }

    /// Its response to a tool on the same node, over a local socket; `None` if it does not listen there.
    fn answer(&self, _request: &Request, _now: Time) -> Option<Response> {
        None
    }

    /// Handles a tool's request to another process whose state it manages, while its own process is not running. Returns
    /// messages to other components, and the processes to kill.
    fn control(&mut self, _verb: RuntimeVerb, _name: &str, _now: Time) -> (Vec<(NodeId, Msg)>, Vec<NodeId>) {
        Default::default()
    }
}

/// Any component of the cluster except for etcd members. Implemented for every [`Actor`] that is a [`Daemon`].
pub trait Component: Daemon {
    /// See [`Actor::handle`].
    fn handle(&mut self, now: Time, input: Input<Msg>, out: &mut Out<Msg, Note>);

    /// See [`Actor::next_wakeup`].
    fn next_wakeup(&self) -> Option<Time>;

    /// See [`Actor::crash`].
    fn crash(&mut self, lose_unsynced: bool);

    /// See [`Actor::wipe`].
    fn wipe(&mut self);

    /// Copies the component with its current state, for a fork of the world.
    fn fork(&self) -> Box<dyn Component>;
}

impl<A: Actor<Msg = Msg, Note = Note> + Daemon + 'static> Component for A {
    fn handle(&mut self, now: Time, input: Input<Msg>, out: &mut Out<Msg, Note>) {
        Actor::handle(self, now, input, out);
    }

    fn next_wakeup(&self) -> Option<Time> {
        Actor::next_wakeup(self)
    }

    fn crash(&mut self, lose_unsynced: bool) {
        Actor::crash(self, lose_unsynced);
    }

    fn wipe(&mut self) {
        Actor::wipe(self);
    }

    fn fork(&self) -> Box<dyn Component> {
        Box::new(self.clone())
    }
}

/// A component with its location in a world.
pub struct Placed {
    /// Its name on the diagram.
    pub name: String,
    pub node: NodeId,
    pub component: Box<dyn Component>,
    /// The addresses and ports on which it listens.
    pub listens: Vec<(String, u16)>,
    /// Whether it starts by itself. Otherwise, another component starts it.
    pub starts: bool,
    /// Files for it on the control plane's disk: path and content.
    pub files: Vec<(String, String)>,
}
