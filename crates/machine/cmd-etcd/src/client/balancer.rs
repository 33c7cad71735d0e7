//! Chooses an endpoint for each call (etcd: client/v3 with gRPC's round robin). An endpoint that refuses connections is
//! skipped for a while, and calls wait until an endpoint is available.

use std::cell::RefCell;
use std::future::poll_fn;
use std::rc::Rc;
use std::task::Poll;

use calendar::micros::SECOND;
use etcd::rpc::Status;
use shell::Process;

use machine_api::tips::FailedConnection;
use program::transport::{CallError, Endpoint, LocalBoxFuture, Transport};

/// gRPC's reconnection back-off in microseconds: it starts at one second and grows by a factor of 1.6 up to two
/// minutes.
const FIRST_BACKOFF: u64 = SECOND;
const LONGEST_BACKOFF: u64 = 120 * SECOND;

struct Target {
    /// The address, or the error if it is invalid.
    at: Result<Endpoint, String>,
    /// The earliest time for another attempt.
    retry_at: u64,
    backoff: u64,
}

/// The endpoints of a client with their connection states.
pub struct Balancer {
    process: Rc<Process>,
    transport: Rc<dyn Transport>,
    targets: RefCell<Vec<Target>>,
    state: RefCell<State>,
}

#[derive(Default)]
struct State {
    /// The endpoint with the open connection.
    connected: Option<Picked>,
    /// The endpoint at which the next search starts.
    next: usize,
    /// Why the last connection failed, in gRPC's words.
    failure: Option<String>,
}

/// An endpoint with an open connection.
#[derive(Clone, Debug)]
pub struct Picked {
    index: usize,
    pub endpoint: Endpoint,
    /// Where the calls of the connection go.
    pub route: Endpoint,
}

/// An endpoint with its position, and the connection that is being opened.
type Attempt = (usize, Endpoint, LocalBoxFuture<'static, Result<Endpoint, CallError>>);

impl Balancer {
    pub fn new(process: Rc<Process>, transport: Rc<dyn Transport>, targets: Vec<Result<Endpoint, String>>) -> Self {
        let targets = targets.into_iter().map(|at| Target { at, retry_at: 0, backoff: FIRST_BACKOFF }).collect();
        Self { process, transport, targets: RefCell::new(targets), state: RefCell::default() }
    }

    pub fn len(&self) -> usize {
        self.targets.borrow().len()
    }

    /// The endpoint for the next call. Waits without a timeout until one is available.
    pub async fn pick(&self) -> Picked {
        loop {
            if let Some(picked) = self.connected() {
                return picked;
            }
            let attempts = self.attempts();
            if !attempts.is_empty()
                && let Some(picked) = self.first_to_connect(attempts).await
            {
                return picked;
            }
            let now = self.process.now();
            let soonest = self.targets.borrow().iter().map(|t| t.retry_at).min().unwrap_or(now + LONGEST_BACKOFF);
            self.process.sleep(soonest.saturating_sub(now).max(1)).await;
        }
    }

    fn connected(&self) -> Option<Picked> {
        self.state.borrow().connected.clone()
    }

    /// Connection attempts to all endpoints whose back-off has passed, in round-robin order.
    fn attempts(&self) -> Vec<Attempt> {
        let now = self.process.now();
        let start = self.state.borrow().next;
        let mut targets = self.targets.borrow_mut();
        let count = targets.len();
        let mut attempts = Vec::new();
        for index in (0..count).map(|i| (start + i) % count) {
            let target = &mut targets[index];
            if target.retry_at > now {
                continue;
            }
            match &target.at {
                Ok(endpoint) => {
                    let connect = self.transport.connect_grpc(self.process.command_id(), endpoint);
                    attempts.push((index, endpoint.clone(), connect));
                }
                Err(why) => {
                    self.state.borrow_mut().failure = Some(not_dialled(why));
                    target.back_off(now);
                }
            }
        }
        attempts
    }

    /// Polls all attempts until one succeeds. Returns `None` if all fail. If several succeed at the same time, the
    /// first in order wins.
    async fn first_to_connect(&self, mut attempts: Vec<Attempt>) -> Option<Picked> {
        poll_fn(|cx| {
            let mut at = 0;
            while at < attempts.len() {
                match attempts[at].2.as_mut().poll(cx) {
                    Poll::Pending => at += 1,
                    Poll::Ready(Ok(route)) => {
                        let (index, endpoint, _) = attempts.swap_remove(at);
                        return Poll::Ready(Some(Picked { index, endpoint, route }));
                    }
                    Poll::Ready(Err(error)) => {
                        let (index, endpoint, _) = attempts.remove(at);
                        self.failed(&endpoint, &error);
                        self.targets.borrow_mut()[index].back_off(self.process.now());
                    }
                }
            }
            if attempts.is_empty() { Poll::Ready(None) } else { Poll::Pending }
        })
        .await
        .inspect(|picked| {
            self.state.borrow_mut().connected = Some(picked.clone());
            self.targets.borrow_mut()[picked.index].backoff = FIRST_BACKOFF;
            // One endpoint is enough, so the failures of the others explain nothing.
            if self.len() > 1 {
                self.process.recorder().retract(self.process.command_id(), |_: &FailedConnection| true);
            }
        })
    }

    /// Why the last connection failed, in gRPC's words.
    pub fn last_failure(&self) -> Option<String> {
        self.state.borrow().failure.clone()
    }

    fn failed(&self, endpoint: &Endpoint, error: &CallError) {
        self.state.borrow_mut().failure = Some(connection_text(endpoint, error));
    }

    /// Starts the back-off of an endpoint that cannot be reached.
    pub fn unreachable(&self, picked: &Picked) {
        self.targets.borrow_mut()[picked.index].back_off(self.process.now());
        // The name can resolve to another container at each attempt.
        if picked.route != picked.endpoint {
            self.state.borrow_mut().connected = None;
        }
        self.move_on(picked);
    }

    /// Uses another endpoint for the next call, if there are several.
    pub fn move_on(&self, picked: &Picked) {
        let mut state = self.state.borrow_mut();
        state.next = (picked.index + 1) % self.len().max(1);
        if self.len() > 1 || state.connected.as_ref().is_none_or(|open| open.index != picked.index) {
            state.connected = None;
        }
    }

    /// Handles a broken connection.
    pub fn disconnected(&self, picked: &Picked) {
        self.state.borrow_mut().connected = None;
        self.move_on(picked);
    }
}

impl Target {
    fn back_off(&mut self, now: u64) {
        self.retry_at = now + self.backoff;
        self.backoff = (self.backoff * 8 / 5).min(LONGEST_BACKOFF);
    }
}

/// The type of a failure, for the retry policy.
pub enum Failure {
    /// The request was not sent, so another endpoint can take it.
    NotSent,
    Status(Status),
}

impl Balancer {
    /// Updates the endpoint after a failed call.
    pub fn note(&self, picked: &Picked, error: CallError) -> Failure {
        match error {
            CallError::Refused | CallError::NoSuchHost(_) | CallError::Tls(_) => {
                self.state.borrow_mut().connected = None;
                self.failed(&picked.endpoint, &error);
                self.unreachable(picked);
                Failure::NotSent
            }
            CallError::Disconnected => {
                self.disconnected(picked);
                Failure::Status(super::error::connection_lost())
            }
            CallError::Status(status) => {
                self.process.record_fact(|| status.clone());
                self.move_on(picked);
                Failure::Status(status)
            }
        }
    }
}

/// gRPC's words for a connection to `to` that failed with `error`.
fn connection_text(to: &Endpoint, error: &CallError) -> String {
    let host = if to.host.contains(':') { format!("[{}]", to.host) } else { to.host.clone() };
    match error {
        CallError::Refused => not_dialled(&format!("dial tcp {host}:{}: connect: connection refused", to.port)),
        CallError::NoSuchHost(host) => not_dialled(&format!("dial tcp: lookup {host}: no such host")),
        // A member that expects plain text closes the connection.
        CallError::Tls(why) if why.starts_with("tls: first record") => {
            not_connected("transport: authentication handshake failed: EOF")
        }
        // With TLS 1.3, the client only learns after its handshake that the member rejects its certificate.
        CallError::Tls(why) if why.starts_with("remote error") => {
            not_connected(&format!("error reading server preface: {why}"))
        }
        CallError::Tls(why) if to.tls.is_none() => not_connected(why),
        CallError::Tls(why) => not_connected(&format!("transport: authentication handshake failed: {why}")),
        CallError::Disconnected => not_connected("error reading server preface: EOF"),
        CallError::Status(status) => not_connected(&status.message),
    }
}

fn not_dialled(why: &str) -> String {
    not_connected(&format!("transport: Error while dialing: {why}"))
}

fn not_connected(why: &str) -> String {
    format!("connection error: desc = {}", go_compat::quote(why))
}
