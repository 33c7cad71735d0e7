//! The process at an address of the simulation.

use super::cash_register::CashRegister;
use super::pipe::Pipe;
use etcd::server::Server;
use kube_runtime::{Component, Msg, Note};
use sim::{Actor, Input, NodeId, Out, Time};

/// A process of the cluster.
#[expect(clippy::large_enum_variant, reason = "there are few, and a member's state is best reached without a detour")]
pub enum Node {
    /// An etcd member, and the reader of its output.
    Member(Server, Option<Pipe>),
    /// A Kubernetes component.
    Component(Box<dyn Component>),
    CashRegister(CashRegister),
}

impl Node {
    /// The etcd member, if it is one.
    pub fn member(&self) -> Option<&Server> {
        match self {
            Self::Member(server, _) => Some(server),
            Self::Component(_) | Self::CashRegister(_) => None,
        }
    }

    /// The member's new output since the last call, and its reader.
    pub fn printed(&mut self) -> Option<(NodeId, Msg)> {
        match self {
            Self::Member(server, Some(pipe)) => pipe.print(Time::ZERO, server),
            _ => None,
        }
    }

    /// The Kubernetes component, if it is one.
    pub fn component(&self) -> Option<&dyn Component> {
        match self {
            Self::Member(..) | Self::CashRegister(_) => None,
            Self::Component(component) => Some(&**component),
        }
    }

    /// The Kubernetes component, if it is one.
    pub fn component_mut(&mut self) -> Option<&mut dyn Component> {
        match self {
            Self::Member(..) | Self::CashRegister(_) => None,
            Self::Component(component) => Some(&mut **component),
        }
    }

    /// The etcd member, if it is one.
    pub fn member_mut(&mut self) -> Option<&mut Server> {
        match self {
            Self::Member(server, _) => Some(server),
            Self::Component(_) | Self::CashRegister(_) => None,
        }
    }
}

impl Clone for Node {
    fn clone(&self) -> Self {
        match self {
            Self::Member(server, pipe) => Self::Member(server.clone(), pipe.clone()),
            Self::Component(component) => Self::Component(component.fork()),
            Self::CashRegister(register) => Self::CashRegister(register.clone()),
        }
    }
}

impl Actor for Node {
    type Msg = Msg;
    type Note = Note;

    fn handle(&mut self, now: Time, input: Input<Msg>, out: &mut Out<Msg, Note>) {
        match self {
            Self::Member(server, pipe) => {
                // Members do not understand messages about objects, and no component sends them any.
                if let Some(input) = Msg::for_etcd(input) {
                    out.nested(|out| server.handle(now, input, out));
                }
                if let Some((reader, printed)) = pipe.as_mut().and_then(|pipe| pipe.print(now, server)) {
                    out.send(reader, printed);
                }
            }
            Self::Component(component) => component.handle(now, input, out),
            Self::CashRegister(register) => register.handle(now, input, out),
        }
    }

    fn next_wakeup(&self) -> Option<Time> {
        match self {
            Self::Member(server, _) => server.next_wakeup(),
            Self::Component(component) => component.next_wakeup(),
            Self::CashRegister(register) => Some(register.next_wakeup()),
        }
    }

    fn crash(&mut self, lose_unsynced: bool) {
        match self {
            Self::Member(server, _) => server.crash(lose_unsynced),
            Self::Component(component) => component.crash(lose_unsynced),
            Self::CashRegister(_) => {}
        }
    }

    fn wipe(&mut self) {
        match self {
            Self::Member(server, _) => server.wipe(),
            Self::Component(component) => component.wipe(),
            Self::CashRegister(_) => {}
        }
    }
}
