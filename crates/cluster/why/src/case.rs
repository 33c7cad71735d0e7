//! An answer in the making.

use crate::Scene;
use crate::actions::Action;
use crate::blame::Blamed;
use crate::calls::FailedCall;
use crate::etcdctl::Etcdctl;
use crate::verdict::{Fault, State, Verdict};
use etcd::server::{Inside, Server};
use etcd::store::Store;
use kube_api::{Object, Resource};
use net::Peer;
use protocol::{Step, Subject};
use sorted::SortedMap;
use std::cell::{OnceCell, RefCell};
use std::rc::Rc;

/// The most causes that are examined for a question, including those that turn out to be fine.
const VISITS_MAX: usize = 2_000;

/// A link in a chain of causes. Each module of rules has an enum `Cause`, for which `wording` implements this. With one
/// enum for all, the wasm module for etcd would contain the sentences about Kubernetes.
pub trait Link {
    /// Its sentence, and the command that shows the same.
    fn step(&self) -> Step;

    /// What its sentence does in the chain.
    fn purpose(&self) -> Purpose {
        Purpose::Fact
    }

    /// Whether the symptom may end without your help. An experiment then finds out, and its result is the only promise.
    fn may_pass(&self) -> bool {
        self.purpose() == Purpose::Unhindered
    }

    /// Whether it leaves no other cause to look for: undoing another change would only be a way around it.
    fn is_settled(&self) -> bool {
        false
    }

    /// The slug of the note that teaches it.
    fn note(&self) -> Option<&'static str> {
        None
    }

    /// The object on which the diagram shows it. That of a component is its node.
    fn place(&self) -> Option<Subject> {
        None
    }

    /// A few words that replace its sentence there. A link that has them is also shown if it is no fault.
    fn label(&self) -> Option<String> {
        None
    }

    /// The change that it names.
    fn blamed(&self) -> Option<&Blamed> {
        None
    }
}

/// What the sentence of a [`Link`] does.
#[derive(Clone, Copy, PartialEq)]
pub enum Purpose {
    /// It states a cause, and can stand alone.
    Fact,
    /// It continues the sentence before it.
    Detail,
    /// It gives context or advice, and no cause.
    Aside,
    /// It states something that is normal for a while.
    Waiting,
    /// It says that the rules see nothing in the way. Only an experiment shows whether the symptom ends by itself.
    Unhindered,
    /// It points to an earlier part of the answer.
    Reference,
    /// It admits that no rule knows the next cause.
    Unknown,
    /// It names a change.
    Change,
}

/// What the rules have found, from the symptom to the first cause.
pub struct Answer {
    pub subject: Subject,
    pub verdict: Verdict,
    pub chain: Vec<Box<dyn Link>>,
}

impl Answer {
    /// The changes that it names.
    pub fn blamed(&self) -> impl Iterator<Item = &Blamed> {
        self.chain.iter().filter_map(|link| link.blamed())
    }

    pub fn has(&self, purpose: Purpose) -> bool {
        self.chain.iter().any(|link| link.purpose() == purpose)
    }

    /// Whether it is worth an experiment to learn if the symptom ends by itself.
    pub fn may_pass(&self) -> bool {
        self.has(Purpose::Unknown) || self.chain.iter().any(|link| link.may_pass())
    }

    /// The links that lead to the first change. Those after it are about further faults.
    pub fn first_fault(&self) -> &[Box<dyn Link>] {
        // The deletion of an object comes before what holds it back.
        let is_terminating = matches!(self.verdict, Verdict::Object(_, State::Terminating));
        let change = self.chain.iter().position(|link| link.purpose() == Purpose::Change);
        &self.chain[..change.filter(|_| !is_terminating).unwrap_or(self.chain.len())]
    }
}

/// Something that is only explained once.
#[derive(PartialEq)]
pub enum Visit {
    Etcd,
    Api,
    Handshakes,
    /// By the name of the member, if it had one.
    Exit(Option<String>),
    Process(String),
    /// The failed requests of a process.
    Calls(String),
    /// The requests that a container passes on, by its id.
    Server(String),
    Unit {
        node: String,
        name: String,
    },
    Object {
        uid: String,
    },
    /// A server, and the uid of the pod or controller that needs it.
    Peer {
        host: String,
        port: Option<u16>,
        uid: String,
    },
    /// A position in the journal. One write can change several fields.
    Deed(usize, Rc<Action>),
}

impl Visit {
    pub fn of(object: &Object) -> Self {
        Self::Object { uid: object.uid().into() }
    }

    pub fn peer(peer: &Peer, uid: &str) -> Self {
        Self::Peer { host: peer.host.clone(), port: peer.port, uid: uid.into() }
    }
}

/// The causes so far, and what has been read for them.
pub struct Case<'a> {
    pub scene: &'a dyn Scene,
    /// While a client of etcd is examined, the server that it has asked. Other clusters say nothing about it.
    pub asked: Option<&'a Server>,
    /// How the commands about a client of etcd reach its server.
    pub etcdctl: Etcdctl,
    /// While the request of a program on a node to a Service is examined, that machine.
    pub sender: Option<String>,
    chain: Vec<Box<dyn Link>>,
    /// What the chain explains or is about to explain. Causes can form a cycle.
    seen: Vec<Visit>,
    visits: usize,
    pub(crate) resources: OnceCell<Vec<Resource>>,
    pub(crate) calls: OnceCell<Vec<FailedCall>>,
    /// Objects by the prefix of their keys.
    pub(crate) lists: RefCell<SortedMap<String, Rc<[Object]>>>,
}

impl<'a> Case<'a> {
    pub fn new(scene: &'a dyn Scene) -> Self {
        Self {
            scene,
            asked: None,
            etcdctl: Etcdctl::default(),
            sender: None,
            chain: Vec::new(),
            seen: Vec::new(),
            visits: 0,
            resources: OnceCell::new(),
            calls: OnceCell::new(),
            lists: RefCell::default(),
        }
    }

    /// The store of the server that was asked, or else that of the cluster.
    pub fn store(&self) -> Option<&'a Store> {
        match self.asked {
            Some(server) => Some(server.inside()?.store),
            None => self.scene.store(),
        }
    }

    /// The users and leases of the same.
    pub fn etcd(&self) -> Option<Inside<'a>> {
        match self.asked {
            Some(server) => server.inside(),
            None => self.scene.etcd(),
        }
    }

    /// Adds a cause to the chain.
    pub fn add(&mut self, cause: impl Link + 'static) {
        self.chain.push(Box::new(cause));
    }

    /// Adds a cause together with the object or component that it is about.
    pub fn about<S: Clone, C>(&mut self, subject: &S, cause: C)
    where
        (S, C): Link + 'static,
    {
        self.add((subject.clone(), cause));
    }

    /// Records a visit. Returns false if it is a repeat or beyond the limit, so that nothing is explained twice.
    pub fn enter(&mut self, visit: Visit) -> bool {
        self.visits += 1;
        let is_new = self.visits < VISITS_MAX && !self.seen.contains(&visit);
        self.seen.extend(is_new.then_some(visit));
        is_new
    }

    /// Lets the next answer explain again what earlier ones have.
    pub fn forget_visits(&mut self) {
        self.seen.clear();
    }

    /// Follows a suspicion, and takes its causes back unless the rule confirms it.
    pub fn confirm(&mut self, rule: &mut dyn FnMut(&mut Self) -> bool) -> bool {
        let (links, seen) = (self.chain.len(), self.seen.len());
        let is_confirmed = rule(self);
        if !is_confirmed {
            self.chain.truncate(links);
            self.seen.truncate(seen);
        }
        is_confirmed
    }

    /// Like [`Case::confirm`], for a rule with a verdict.
    pub fn suspect(&mut self, rule: &mut dyn FnMut(&mut Self) -> Fault) -> Fault {
        let mut fault = None;
        self.confirm(&mut |case| {
            fault = rule(case);
            fault.is_some()
        });
        fault
    }

    /// The number of causes so far.
    pub fn length(&self) -> usize {
        self.chain.len()
    }

    /// Moves this many causes from the beginning to the end.
    pub fn put_last(&mut self, links: usize) {
        self.chain.rotate_left(links);
    }

    /// Takes the chain as an answer. Later answers do not repeat its causes.
    pub fn close(&mut self, subject: Subject, verdict: Verdict) -> Answer {
        Answer { subject, verdict, chain: std::mem::take(&mut self.chain) }
    }
}
