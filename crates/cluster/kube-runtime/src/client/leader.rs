//! Leader election with a Lease (`client-go/tools/leaderelection`). A lease lasts 15 s. The leader renews it every 2 s,
//! and gives up after trying for 10 s.

use super::{Client, EventSpec, Out, kinds};
use crate::Log;
use crate::Note;
use calendar::micros::SECOND;
use json::{Value, json};
use kube_api::{Object, Status, Verb, Words};
use sim::{Micros, Time};

const LEASE: Micros = Micros::secs(15);
const RENEW_WITHIN: Micros = Micros::secs(10);
const RETRY: u64 = 2 * SECOND;

/// The result of a step in the election.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Election {
    /// No change.
    Same,
    /// The component begins its work.
    Won,
}

/// A candidate.
#[derive(Clone, Debug)]
pub struct Elector {
    /// The name of the lease in `kube-system`.
    lease: Words,
    /// What the component logs when it has lost its lease: the location in the source, and the message.
    lost_message: (&'static str, &'static str),
    /// Whether there is an election (`--leader-elect`).
    is_on: bool,
    identity: String,
    is_leader: bool,
    /// The lease and the local time of its last change.
    observed: Option<(Object, Time)>,
    /// When the leader began the renewal that has not succeeded yet.
    renewing_since: Option<Time>,
    next: Option<Time>,
    call: Option<u64>,
    /// The last holder that was logged.
    reported_holder: String,
}

impl Elector {
    pub fn new(lease: impl Into<Words>, lost_message: (&'static str, &'static str)) -> Self {
        Self {
            lease: lease.into(),
            lost_message,
            is_on: true,
            identity: String::new(),
            is_leader: false,
            observed: None,
            renewing_since: None,
            next: None,
            call: None,
            reported_holder: String::new(),
        }
    }

    /// Sets the name of the lease, and whether there is an election.
    pub fn configure(&mut self, lease: impl Into<Words>, is_on: bool) {
        *self = Self { is_on, ..Self::new(lease, self.lost_message) };
    }

    /// The same candidate after its process has ended.
    pub fn restarted(&self) -> Self {
        Self { is_on: self.is_on, ..Self::new(self.lease.clone(), self.lost_message) }
    }

    pub fn is_leader(&self) -> bool {
        self.is_leader
    }

    /// Starts the election. Without one, the component is the leader immediately.
    pub fn start(&mut self, now: Time, client: &mut Client, log: &mut Log, out: &mut Out) -> Election {
        if !self.is_on {
            self.is_leader = true;
            return Election::Won;
        }
        let text = format!("attempting to acquire leader lease kube-system/{}...", self.lease);
        log.info(now, "leaderelection.go:258", &text);
        let host = client.settings().host.clone();
        self.identity = format!("{host}_{}", uuid(out));
        self.try_acquire_or_renew(now, client, out);
        Election::Same
    }

    /// When a leader has to end if it cannot renew its lease before. The time counts from its first attempt (`renew`), so a
    /// leader that was paused keeps a lease that nobody else has taken.
    fn deadline(&self) -> Option<Time> {
        self.renewing_since.filter(|_| self.is_leader).map(|since| since + RENEW_WITHIN)
    }

    /// Ends the process, because another candidate may be the leader now.
    fn give_up(&mut self, now: Time, log: &mut Log, out: &mut Out) {
        self.is_leader = false;
        out.note(Note::Decision("leaderelection lost".into()));
        log.error(now, self.lost_message.0, self.lost_message.1);
        out.exit(1);
    }

    /// Gives up the lease before the process ends, so that the next candidate need not wait for it to expire (`release`).
    pub fn release(&mut self, now: Time, client: &mut Client, out: &mut Out) {
        let Some((lease, _)) = self.observed.as_ref().filter(|_| self.is_leader) else { return };
        let time = client.clock().micros(now);
        let released = lease.edit(|lease| {
            lease["spec"]["holderIdentity"] = "".into();
            lease["spec"]["leaseDurationSeconds"] = 1_u64.into();
            lease["spec"]["acquireTime"] = time.as_str().into();
            lease["spec"]["renewTime"] = time.as_str().into();
        });
        client.call_unlimited(now, kinds::LEASES.update(released), out);
        (self.is_leader, self.next) = (false, None);
    }

    pub fn next_wakeup(&self) -> Option<Time> {
        self.next.into_iter().chain(self.deadline()).min()
    }

    /// Renews or tries to acquire the lease when it is time. Ends the process if it has lost the lease.
    pub fn tick(&mut self, now: Time, client: &mut Client, log: &mut Log, out: &mut Out) {
        if self.deadline().is_some_and(|end| end <= now) {
            let text = format!("failed to renew lease kube-system/{}: context deadline exceeded", self.lease);
            log.error(now, "leaderelection.go:441", &text);
            self.give_up(now, log, out);
        } else if self.next.is_some_and(|at| at <= now) {
            self.try_acquire_or_renew(now, client, out);
        }
    }

    /// Handles a response. Returns `None` if it belongs to another request.
    pub fn handle_response(
        &mut self,
        now: Time,
        id: u64,
        result: &Result<Object, Status>,
        client: &mut Client,
        log: &mut Log,
        out: &mut Out,
    ) -> Option<Election> {
        if self.call != Some(id) {
            return None;
        }
        self.call = None;
        match result {
            Ok(lease) => {
                let is_news = self
                    .observed
                    .as_ref()
                    .is_none_or(|(observed, _)| observed.pointer("/spec") != lease.pointer("/spec"));
                if is_news {
                    self.observed = Some((lease.clone(), now));
                } else if let Some(observed) = &mut self.observed {
                    observed.0 = lease.clone();
                }
                if lease.text("/spec/holderIdentity") == self.identity {
                    return Some(self.lease_acquired(now, lease, client, log, out));
                }
                self.log_holder(now, lease, log);
                if self.is_leader {
                    self.give_up(now, log, out);
                } else if self.can_acquire(now) {
                    self.acquire(now, client, out);
                } else {
                    self.retry_later(now, out);
                }
            }
            Err(status) if status.reason.code() == 404 => {
                self.observed = None;
                self.acquire(now, client, out);
            }
            Err(status) => {
                let (lease, message) = (&self.lease, &status.message);
                let text = format!("error retrieving resource lock kube-system/{lease}: {message}");
                log.error(now, "leaderelection.go:448", &text);
                // Another candidate has written the lease, so it has to be read again.
                if status.reason.code() == 409 {
                    self.observed = None;
                }
                self.retry_later(now, out);
            }
        }
        Some(Election::Same)
    }

    /// Logs a new leader.
    fn log_holder(&mut self, now: Time, lease: &Object, log: &mut Log) {
        let holder = lease.text("/spec/holderIdentity");
        if !holder.is_empty() && holder != self.reported_holder {
            log.info(now, "leaderelection.go:271", &format!("new leader elected: {holder}"));
            self.reported_holder = holder.to_owned();
        }
    }

    fn lease_acquired(
        &mut self,
        now: Time,
        lease: &Object,
        client: &mut Client,
        log: &mut Log,
        out: &mut Out,
    ) -> Election {
        self.renewing_since = None;
        self.next = Some(now + Micros(RETRY));
        if self.is_leader {
            return Election::Same;
        }
        self.is_leader = true;
        log.info(now, "leaderelection.go:272", &format!("successfully acquired lease kube-system/{}", self.lease));
        let message = format!("{} became leader", self.identity);
        client.record_event(now, EventSpec::normal(lease, "", "LeaderElection", message), out);
        Election::Won
    }

    fn can_acquire(&self, now: Time) -> bool {
        let Some((lease, since)) = &self.observed else { return true };
        lease.text("/spec/holderIdentity").is_empty() || *since + LEASE <= now
    }

    /// The leader writes immediately, while candidates read the lease first.
    fn try_acquire_or_renew(&mut self, now: Time, client: &mut Client, out: &mut Out) {
        self.next = None;
        if self.is_leader {
            self.renewing_since.get_or_insert(now);
        }
        if self.is_leader && self.observed.is_some() {
            self.acquire(now, client, out);
        } else {
            self.call =
                Some(client.call_unlimited(now, kinds::LEASES.request(Verb::Get, "kube-system", &self.lease), out));
        }
    }

    fn acquire(&mut self, now: Time, client: &mut Client, out: &mut Out) {
        let time = client.clock().micros(now);
        let request = match &self.observed {
            None => kinds::LEASES.create(json!({
                "kind": "Lease", "apiVersion": "coordination.k8s.io/v1",
                "metadata": { "name": self.lease, "namespace": "kube-system" },
                "spec": { "holderIdentity": self.identity, "leaseDurationSeconds": LEASE.as_secs(), "acquireTime": time,
                    "renewTime": time, "leaseTransitions": 0 },
            })),
            Some((lease, _)) => kinds::LEASES.update(lease.edit(|lease| {
                let transitions = lease.pointer("/spec/leaseTransitions").and_then(Value::as_i64).unwrap_or(0);
                if lease["spec"]["holderIdentity"] != self.identity.as_str() {
                    lease["spec"]["holderIdentity"] = self.identity.as_str().into();
                    lease["spec"]["leaseDurationSeconds"] = LEASE.as_secs().into();
                    lease["spec"]["acquireTime"] = time.as_str().into();
                    lease["spec"]["leaseTransitions"] = (transitions + 1).into();
                }
                lease["spec"]["renewTime"] = time.as_str().into();
            })),
        };
        self.call = Some(client.call_unlimited(now, request, out));
    }

    /// Candidates wait up to 2.2 times as long, at random, so that they do not all try at the same time.
    fn retry_later(&mut self, now: Time, out: &mut Out) {
        let jitter = if self.is_leader { 0 } else { out.random() % (RETRY * 12 / 10) };
        self.next = Some(now + Micros(RETRY + jitter));
    }
}

/// A random UUID, version 4.
pub fn uuid(out: &mut Out) -> String {
    let (high, low) = (out.random(), out.random());
    let (first, second, third) = (high >> 32, high >> 16 & 0xffff, high & 0x0fff | 0x4000);
    let (fourth, fifth) = (low >> 48 & 0x3fff | 0x8000, low & 0xffff_ffff_ffff);
    format!("{first:08x}-{second:04x}-{third:04x}-{fourth:04x}-{fifth:012x}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Clock;
    use crate::client::{Rate, Settings};
    use kube_api::User;
    use sim::NodeId;
    use std::sync::Arc;

    fn client() -> Client {
        Client::new(Settings {
            server: NodeId(1),
            address: "172.18.0.10:6443".into(),
            user: Arc::new(User::default()),
            agent: "kube-controller-manager".into(),
            host: "controlplane".into(),
            clock: Clock { epoch: 0 },
            rate: Some(Rate { per_second: 1, burst: 1 }),
        })
    }

    fn leader_since_the_start() -> Elector {
        Elector { is_leader: true, next: Some(Time(RETRY)), ..Elector::new("kube-scheduler", ("", "")) }
    }

    #[test]
    fn without_an_election_the_component_starts_and_needs_no_lease() {
        let (mut client, mut out, mut log) = (client(), Out::new(1), Log::new(Clock { epoch: 0 }));
        let mut elector = Elector::new("kube-controller-manager", ("", ""));
        elector.configure("kube-controller-manager", false);
        let mut elector = elector.restarted();
        assert_eq!(elector.start(Time(1), &mut client, &mut log, &mut out), Election::Won);
        assert_eq!((elector.next_wakeup(), out.take_sent().len()), (None, 0));
    }

    #[test]
    fn a_leader_gives_up_twelve_seconds_after_its_last_renewal() {
        let (mut client, mut out, mut log) = (client(), Out::new(1), Log::new(Clock { epoch: 0 }));
        let mut elector = leader_since_the_start();

        elector.tick(Time(RETRY), &mut client, &mut log, &mut out);
        elector.tick(Time(12 * SECOND - 1), &mut client, &mut log, &mut out);
        assert!(elector.is_leader());
        elector.tick(Time(12 * SECOND), &mut client, &mut log, &mut out);
        assert!(!elector.is_leader());
    }

    /// Kubernetes 1.34.3 goes on after SIGSTOP, 20 seconds and SIGCONT.
    #[test]
    fn a_leader_that_was_paused_tries_to_renew_before_it_gives_up() {
        let (mut client, mut out, mut log) = (client(), Out::new(1), Log::new(Clock { epoch: 0 }));
        let mut elector = leader_since_the_start();

        elector.tick(Time(20 * SECOND), &mut client, &mut log, &mut out);
        assert!(elector.is_leader());
        assert_eq!(out.take_sent().len(), 1);
    }

    #[test]
    fn lease_requests_bypass_the_rate_limit() {
        let (mut client, mut out) = (client(), Out::new(1));
        for name in ["a", "b", "c"] {
            client.call(Time(1), kinds::PODS.request(Verb::Get, "default", name), &mut out);
        }
        assert_eq!(out.take_sent().len(), 1, "the others wait");
        let mut log = Log::new(Clock { epoch: 0 });
        Elector::new("kube-controller-manager", ("", "")).start(Time(1), &mut client, &mut log, &mut out);
        assert_eq!(out.take_sent().len(), 1, "the lease does not");
    }
}
