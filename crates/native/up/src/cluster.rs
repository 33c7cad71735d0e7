//! The running world as connections see it: servers that take calls.

use crate::backlog::{self, Limit};
use crate::simulation::{Job, Simulation};
use machine_api::{Arrival, Message, Outside};
use net::{Code, Request, Response, Status};
use sim::NodeId;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use tokio::sync::{broadcast, oneshot};

const GONE: &str = "the simulation has ended unexpectedly";

/// A handle for the world's thread.
#[derive(Clone)]
pub struct Cluster {
    jobs: std::sync::mpsc::Sender<Job>,
    /// Servers whose connections have closed.
    lost: broadcast::Sender<NodeId>,
    next_id: Arc<AtomicU64>,
}

/// What listens behind a port.
#[derive(Clone)]
pub enum Server {
    Api,
    Member(String),
}

/// A connection to a server in the world.
#[derive(Clone)]
pub struct Peer {
    pub cluster: Cluster,
    address: NodeId,
}

/// An open call. Dropping it cancels the call.
pub struct Call {
    peer: Peer,
    id: u64,
    arrivals: backlog::Receiver,
    is_answered: bool,
}

impl Cluster {
    pub fn new(jobs: std::sync::mpsc::Sender<Job>, lost: broadcast::Sender<NodeId>) -> Self {
        Self { jobs, lost, next_id: Arc::new(Outside::FIRST_ID.into()) }
    }

    /// Runs a job in the world's thread, without waiting for it.
    pub fn tell(&self, job: impl FnOnce(&mut Simulation) + Send + 'static) {
        // Without a world, the job's channels close, which its caller notices.
        let _ = self.jobs.send(Box::new(job));
    }

    fn answer<T: Send + 'static>(
        &self,
        job: impl FnOnce(&mut Simulation) -> T + Send + 'static,
    ) -> oneshot::Receiver<T> {
        let (tell, answer) = oneshot::channel();
        self.tell(move |simulation| drop(tell.send(job(simulation))));
        answer
    }

    /// Runs a job in the world's thread, and returns its result.
    pub async fn ask<T: Send + 'static>(
        &self,
        job: impl FnOnce(&mut Simulation) -> T + Send + 'static,
    ) -> Result<T, String> {
        self.answer(job).await.map_err(|_| GONE.to_owned())
    }

    /// Like [`Cluster::ask`], outside of the runtime.
    pub fn ask_blocking<T: Send + 'static>(
        &self,
        job: impl FnOnce(&mut Simulation) -> T + Send + 'static,
    ) -> Result<T, String> {
        self.answer(job).blocking_recv().map_err(|_| GONE.to_owned())
    }

    /// Connects to a server; `None` if it is down. Waits while it is paused or cut off.
    pub async fn dial(&self, server: Server) -> Option<Peer> {
        let find = move |simulation: &mut Simulation| match server {
            Server::Api => simulation.driver.world().api_server(),
            Server::Member(name) => simulation.driver.world().address_of(&name),
        };
        let peer = Peer { cluster: self.clone(), address: self.ask(find).await.ok()?? };
        let mut dial = peer.start(Limit::Stream, |id| Message::Dial { id });
        matches!(dial.arrivals.recv().await, Some(Arrival::Accepted { .. })).then_some(peer)
    }
}

impl Peer {
    fn start(&self, limit: Limit, message: impl FnOnce(u64) -> Message) -> Call {
        let (id, to) = (self.cluster.next_id.fetch_add(1, Ordering::Relaxed), self.address);
        let (client, arrivals) = backlog::channel(limit);
        let message = message(id);
        self.cluster.tell(move |simulation| {
            simulation.calls.insert(id, (to, client));
            simulation.send(&Outside::Client { to, message });
        });
        Call { peer: self.clone(), id, arrivals, is_answered: false }
    }

    /// Sends a request. `token` is that of a user of etcd.
    pub fn call(&self, token: Option<String>, request: impl Into<Request>) -> Call {
        self.call_within(Limit::Stream, token, request)
    }

    /// Like [`Peer::call`], with another limit for the responses that wait.
    pub fn call_within(&self, limit: Limit, token: Option<String>, request: impl Into<Request>) -> Call {
        self.start(limit, |id| Message::Call { id, token, request: request.into() })
    }

    /// Whether the server is a member of etcd that knows a leader.
    pub async fn has_leader(&self) -> bool {
        let address = Some(self.address);
        let look = move |simulation: &mut Simulation| {
            let world = simulation.driver.world();
            world.members().iter().any(|member| world.address_of(&member.name) == address && member.leader.is_some())
        };
        self.cluster.ask(look).await == Ok(true)
    }

    /// Returns once the server has closed its connections.
    pub fn closed(&self) -> impl Future<Output = ()> + use<> {
        let (mut lost, address) = (self.cluster.lost.subscribe(), self.address);
        async move { while lost.recv().await.is_ok_and(|server| server != address) {} }
    }
}

impl Call {
    /// The next response; `None` after the last one.
    pub async fn next(&mut self) -> Result<Option<Response>, Status> {
        match self.arrivals.recv().await {
            Some(Arrival::Item { response, .. }) => Ok(Some(response)),
            Some(Arrival::Answer { result, .. }) => {
                self.is_answered = true;
                result.map(Some)
            }
            Some(Arrival::End { status, .. }) if status.code == Code::Ok => Ok(None),
            Some(Arrival::End { status, .. }) => Err(status),
            _ if self.is_answered => Ok(None),
            _ => Err(Status::new(Code::Unavailable, "error reading from server: EOF")),
        }
    }

    /// The next response of etcd; `None` after the last one.
    pub async fn next_of_etcd(&mut self) -> Result<Option<etcd::rpc::Response>, Status> {
        self.next().await?.map(Response::into_etcd).transpose()
    }

    /// Sends another request on the stream. It waits for the world, so that a client cannot flood it.
    pub async fn send(&self, request: impl Into<Request>) {
        let message =
            Outside::Client { to: self.peer.address, message: Message::More { id: self.id, request: request.into() } };
        // Without a world, the next response is an error.
        let _ = self.peer.cluster.ask(move |simulation| simulation.send(&message)).await;
    }
}

impl Drop for Call {
    fn drop(&mut self) {
        let id = self.id;
        if !self.arrivals.is_closed() {
            self.peer.cluster.tell(move |simulation| simulation.cancel(id));
        }
    }
}
