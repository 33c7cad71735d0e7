//! Keeps a lease alive (etcd: client/v3/lease.go). The client renews it after every third of its time to live, and
//! reopens the stream when it breaks. It stops when the lease has expired, or when there was no response for the whole
//! time to live.

use calendar::micros::SECOND;
use etcd::rpc::{Code, LeaseKeepAliveRequest, LeaseKeepAliveResponse, Request, Response, errors};
use shell::{Either, race};

use super::{Client, ClientError, OpenStream};

/// The interval for checking whether a renewal is due, and the delay before a broken stream is reopened: half a second
/// plus the millisecond by which real timers are late. Without that millisecond, a renewal that is due after two
/// intervals would always wait for a third.
const TICK: u64 = 501_000;

/// The interval for checking whether the lease has expired without a response.
const DEADLINE_TICK: u64 = SECOND;

/// Keeps a lease alive while you await [`KeepAlive::next`].
pub struct KeepAlive {
    client: Client,
    id: i64,
    stream: Option<OpenStream>,
    /// The time of the next renewal.
    due: u64,
    /// The time of the next check.
    tick: u64,
    /// The time at which the lease counts as lost without a response.
    deadline: u64,
    deadline_tick: u64,
}

impl KeepAlive {
    pub fn new(client: &Client, id: i64) -> Self {
        let now = client.process().now();
        // Before the first response, the time to live is unknown, so this uses the dial timeout plus a second.
        let first = u64::try_from(client.0.config.dial_timeout).unwrap_or(0) / 1000 + 1_000_000;
        Self {
            client: client.clone(),
            id,
            stream: None,
            due: now,
            tick: now,
            deadline: now + first,
            deadline_tick: now + DEADLINE_TICK,
        }
    }

    /// The next response to a renewal; `None` when the lease has expired.
    pub async fn next(&mut self) -> Option<LeaseKeepAliveResponse> {
        loop {
            let process = self.client.process().clone();
            let now = process.now();
            if now >= self.deadline_tick {
                self.deadline_tick = now + DEADLINE_TICK;
                if self.deadline < now {
                    return None;
                }
            }
            if now >= self.tick {
                self.tick = now + TICK;
                self.renew(now).await;
            }
            let wake = self.tick.min(self.deadline_tick).saturating_sub(process.now());
            let Some(stream) = &mut self.stream else {
                process.sleep(wake).await;
                continue;
            };
            match race(stream.recv(), process.sleep(wake)).await {
                Either::First(Ok(Some(Response::LeaseKeepAlive(response)))) if response.id == self.id => {
                    if response.ttl <= 0 {
                        return None;
                    }
                    self.answered(&response);
                    return Some(response);
                }
                Either::First(Ok(Some(_))) | Either::Second(()) => {}
                Either::First(Ok(None) | Err(_)) => {
                    self.stream = None;
                    self.due = 0;
                    self.tick = process.now() + TICK;
                }
            }
        }
    }

    fn answered(&mut self, response: &LeaseKeepAliveResponse) {
        let now = self.client.process().now();
        let ttl = u64::try_from(response.ttl).unwrap_or(0) * 1_000_000;
        self.due = now + ttl / 3;
        self.deadline = now + ttl;
    }

    async fn renew(&mut self, now: u64) {
        if self.due > now {
            return;
        }
        let renewal = LeaseKeepAliveRequest { id: self.id };
        match &mut self.stream {
            Some(stream) => stream.send(renewal),
            None => {
                // Connecting must not delay the next check of the deadline.
                let wait = self.client.process().sleep(TICK);
                if let Either::First(Ok(stream)) = race(self.client.open(Request::LeaseKeepAlive(renewal)), wait).await
                {
                    self.stream = Some(stream);
                }
            }
        }
    }
}

impl Client {
    /// Renews a lease once, without a timeout (etcd: client/v3/lease.go, `KeepAliveOnce`).
    pub async fn keep_alive_once(&self, id: i64) -> Result<LeaseKeepAliveResponse, ClientError> {
        loop {
            let mut stream = self.open(Request::LeaseKeepAlive(LeaseKeepAliveRequest { id })).await?;
            match stream.recv().await {
                Ok(Some(Response::LeaseKeepAlive(response))) if response.ttl > 0 => return Ok(response),
                Ok(Some(_)) => return Err(ClientError::Status(errors::lease_not_found())),
                Err(status) if !matches!(status.code, Code::Unavailable | Code::Internal) => {
                    return Err(ClientError::Status(status));
                }
                // Upstream retries immediately. Here a short pause lets virtual time advance.
                Ok(None) | Err(_) => self.process().sleep(super::retry::BACKOFF).await,
            }
        }
    }
}
