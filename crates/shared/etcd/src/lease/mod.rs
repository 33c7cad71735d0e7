//! Leases: keys attached to a lease are deleted when it expires without being renewed (etcd: server/lease/lessor.go).
//!
//! Every member knows every lease, because grants and revocations go through the log. Renewals do not, so only the
//! leader's lessor, the *primary*, knows when leases expire. It reports expired leases, and the server proposes to
//! revoke them. A new primary does not know about past renewals, so it restarts every lease with its full time to live.
//!
//! All times are microseconds of the simulation's clock, passed in by the caller.

mod checkpoint;

use calendar::micros::SECOND;
use sorted::SortedSet;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::Bytes;
use crate::rpc::{LeaseStatus, LeaseTimeToLiveResponse, Status, errors};

/// No lease.
pub const NO_LEASE: i64 = 0;

/// The longest time to live that can be requested, in seconds (etcd: `MaxLeaseTTL`).
pub const MAX_TTL: i64 = 9_000_000_000;

/// How often the real server checks for expired leases, in microseconds (etcd: `runLoop`).
pub const CHECK_INTERVAL: u64 = SECOND / 2;

/// A lease is reported again if it still exists this long after the last report (etcd:
/// `defaultExpiredleaseRetryInterval`).
const RETRY_INTERVAL: u64 = 3 * SECOND;

/// The most leases revoked per second (etcd: `defaultLeaseRevokeRate`).
const REVOKE_RATE: usize = 1000;

/// The shortest time to live that is granted, in seconds: one and a half election timeouts, so that a lease survives a
/// change of leader (etcd: server/etcdserver/server.go, `NewServer`). The arguments are in microseconds.
pub fn min_ttl(heartbeat: u64, election: u64) -> i64 {
    let election_ticks = election / heartbeat.max(1);
    ((3 * election_ticks / 2) * heartbeat).div_ceil(SECOND) as i64
}

#[derive(Clone, Debug)]
struct Lease {
    ttl: i64,
    /// The remaining seconds at the last checkpoint; 0 for none.
    remaining_ttl: i64,
    /// When it expires; `None` on a member that is not the primary.
    expiry: Option<u64>,
    /// When to report it: at its expiry, or later if an earlier report had no effect.
    report_at: Option<u64>,
    keys: SortedSet<Bytes>,
}

impl Lease {
    fn length(&self) -> u64 {
        let seconds = if self.remaining_ttl > 0 { self.remaining_ttl } else { self.ttl };
        seconds.max(0) as u64 * SECOND
    }
}

/// The result of a renewal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Renewal {
    /// The lease was renewed.
    Renewed {
        /// The time to live in seconds.
        ttl: i64,
        /// Whether a proposal has to clear its checkpoint. Otherwise, a new leader would shorten the lease.
        clear_checkpoint: bool,
    },
    /// The lease does not exist.
    NotFound,
    /// This member is not the leader: ask the leader.
    NotPrimary,
    /// The lease has expired and waits for its revocation. The answer is `NotFound` once that has been applied.
    Ending,
}

/// All leases in the state of one member. Cloning is cheap.
#[derive(Clone, Debug)]
pub struct Lessor {
    leases: Arc<BTreeMap<i64, Lease>>,
    /// When to report each lease; empty unless this is the primary.
    reports: Arc<BTreeSet<(u64, i64)>>,
    checkpoints: checkpoint::Schedule,
    min_ttl: i64,
    primary: bool,
}

impl Lessor {
    /// Creates a lessor that grants at least `min_ttl` seconds.
    pub fn new(min_ttl: i64) -> Self {
        Lessor {
            leases: Arc::default(),
            reports: Arc::default(),
            checkpoints: checkpoint::Schedule::default(),
            min_ttl,
            primary: false,
        }
    }

    /// Enables checkpoints, which publish the remaining time of long leases through the log, like
    /// `--experimental-enable-lease-checkpoint`. Disabled by default in etcd 3.5.
    pub fn enable_checkpoints(&mut self) {
        self.checkpoints.enable();
    }

    /// Grants a lease and returns its time to live in seconds.
    ///
    /// # Errors
    /// `lease_not_found` for id 0, `lease_ttl_too_large`, `lease_exist`.
    pub fn grant(&mut self, now: u64, id: i64, ttl: i64) -> Result<i64, Status> {
        if id == NO_LEASE {
            return Err(errors::lease_not_found());
        }
        if ttl > MAX_TTL {
            return Err(errors::lease_ttl_too_large());
        }
        if self.leases.contains_key(&id) {
            return Err(errors::lease_exist());
        }
        let ttl = ttl.max(self.min_ttl);
        let lease = Lease { ttl, remaining_ttl: 0, expiry: None, report_at: None, keys: SortedSet::new() };
        Arc::make_mut(&mut self.leases).insert(id, lease);
        if self.primary {
            self.refresh(now, id, 0);
        }
        Ok(ttl)
    }

    /// Revokes a lease and returns its keys in order, which the caller deletes.
    ///
    /// # Errors
    /// `lease_not_found`.
    pub fn revoke(&mut self, id: i64) -> Result<Vec<Bytes>, Status> {
        let lease = Arc::make_mut(&mut self.leases).remove(&id).ok_or_else(errors::lease_not_found)?;
        if let Some(at) = lease.report_at {
            Arc::make_mut(&mut self.reports).remove(&(at, id));
        }
        Ok(lease.keys.into_iter().collect())
    }

    /// Whether the lease exists.
    pub fn exists(&self, id: i64) -> bool {
        self.leases.contains_key(&id)
    }

    /// The number of leases.
    pub fn len(&self) -> usize {
        self.leases.len()
    }

    /// Whether there are no leases.
    pub fn is_empty(&self) -> bool {
        self.leases.is_empty()
    }

    /// Attaches a key to a lease. Does nothing if the lease does not exist.
    pub fn attach(&mut self, id: i64, key: &Bytes) {
        if let Some(lease) = Arc::make_mut(&mut self.leases).get_mut(&id) {
            lease.keys.insert(key.kept());
        }
    }

    /// Detaches a key from a lease.
    pub fn detach(&mut self, id: i64, key: &Bytes) {
        if let Some(lease) = Arc::make_mut(&mut self.leases).get_mut(&id) {
            lease.keys.remove(key);
        }
    }

    /// The keys attached to a lease, in order.
    pub fn keys(&self, id: i64) -> impl Iterator<Item = &Bytes> {
        self.leases.get(&id).into_iter().flat_map(|l| &l.keys)
    }

    /// Whether this is the leader's lessor.
    pub fn is_primary(&self) -> bool {
        self.primary
    }

    /// Makes this lessor the primary after its member became the leader. Every lease restarts with its time to live
    /// plus `extend` microseconds, because its holder may notice the change late.
    pub fn promote(&mut self, now: u64, extend: u64) {
        self.primary = true;
        let ids: Vec<i64> = self.leases.keys().copied().collect();
        for &id in &ids {
            self.refresh(now, id, extend);
        }
        if ids.len() >= REVOKE_RATE {
            self.spread(now, extend);
        }
    }

    /// Stops being the primary. From now on, this lessor does not know when leases expire.
    pub fn demote(&mut self) {
        if !self.primary {
            return;
        }
        self.primary = false;
        self.reports = Arc::default();
        self.checkpoints.clear();
        for lease in Arc::make_mut(&mut self.leases).values_mut() {
            lease.expiry = None;
            lease.report_at = None;
        }
    }

    /// Renews a lease.
    pub fn renew(&mut self, now: u64, id: i64) -> Renewal {
        if !self.primary {
            return Renewal::NotPrimary;
        }
        let Some(lease) = self.leases.get(&id) else { return Renewal::NotFound };
        if lease.expiry.is_some_and(|e| e <= now) {
            return Renewal::Ending;
        }
        let ttl = lease.ttl;
        let clear_checkpoint = self.checkpoints.enabled() && lease.remaining_ttl > 0;
        if clear_checkpoint && let Some(lease) = Arc::make_mut(&mut self.leases).get_mut(&id) {
            lease.remaining_ttl = 0;
        }
        self.refresh(now, id, 0);
        Renewal::Renewed { ttl, clear_checkpoint }
    }

    /// The remaining time of a lease, or `None` if it does not exist. Seconds are truncated, not rounded. On a member
    /// that is not the primary, it is the maximum.
    pub fn time_to_live(&self, now: u64, id: i64, with_keys: bool) -> Option<LeaseTimeToLiveResponse> {
        let lease = self.leases.get(&id)?;
        // The real server's clock stores nanoseconds in a signed 64-bit number, whose maximum stands for "forever".
        let forever = i64::MAX / 1_000_000_000;
        let ttl = lease.expiry.map_or(forever, |e| (e as i64 - now as i64) / SECOND as i64);
        let keys = if with_keys { lease.keys.iter().cloned().collect() } else { Vec::new() };
        Some(LeaseTimeToLiveResponse { id, ttl, granted_ttl: lease.ttl, keys, ..Default::default() })
    }

    /// When a lease expires; `None` on a member that is not the primary.
    pub fn expiry(&self, id: i64) -> Option<u64> {
        self.leases.get(&id).and_then(|lease| lease.expiry)
    }

    /// All leases, earliest expiry first.
    pub fn list(&self) -> Vec<LeaseStatus> {
        let mut leases: Vec<(u64, i64)> =
            self.leases.iter().map(|(&id, l)| (l.expiry.unwrap_or(u64::MAX), id)).collect();
        leases.sort_unstable();
        leases.into_iter().map(|(_, id)| LeaseStatus { id }).collect()
    }

    /// The expired leases, whose revocation should be proposed. Each is reported every three seconds until it is
    /// revoked.
    pub fn expired(&mut self, now: u64) -> Vec<i64> {
        let mut expired = Vec::new();
        while expired.len() < REVOKE_RATE / 2
            && let Some(&(at, id)) = self.reports.first()
            && at <= now
        {
            self.report_at(id, now + RETRY_INTERVAL);
            if self.leases.get(&id).is_some_and(|l| l.expiry.is_some_and(|e| e <= now)) {
                expired.push(id);
            }
        }
        expired
    }

    fn refresh(&mut self, now: u64, id: i64, extend: u64) {
        let Some(lease) = Arc::make_mut(&mut self.leases).get_mut(&id) else { return };
        let expiry = now + extend + lease.length();
        lease.expiry = Some(expiry);
        let length = lease.length();
        self.report_at(id, expiry);
        self.checkpoints.schedule(now, id, length);
    }

    fn report_at(&mut self, id: i64, at: u64) {
        let reports = Arc::make_mut(&mut self.reports);
        match Arc::make_mut(&mut self.leases).get_mut(&id) {
            Some(lease) => {
                if let Some(before) = lease.report_at.replace(at) {
                    reports.remove(&(before, id));
                }
                reports.insert((at, id));
            }
            // A revocation never leaves a report behind, but if it did, the lease must not be reported forever.
            None => reports.retain(|&(_, other)| other != id),
        }
    }

    /// Spreads the expiry of leases that would expire at the same time, so that their revocations leave room for other
    /// proposals (etcd: `Promote`).
    fn spread(&mut self, now: u64, extend: u64) {
        let mut leases: Vec<(u64, i64)> =
            self.leases.iter().map(|(&id, l)| (l.expiry.unwrap_or(now).saturating_sub(now), id)).collect();
        leases.sort_unstable();
        let mut base = leases.first().map_or(0, |l| l.0);
        let mut next = base + SECOND;
        let mut in_window = 0u64;
        let target = (3 * REVOKE_RATE as u64) / 4;
        for (remaining, id) in leases {
            if remaining > next {
                (base, next, in_window) = (remaining, remaining + SECOND, 1);
                continue;
            }
            in_window += 1;
            if in_window <= target {
                continue;
            }
            let delay = (SECOND * in_window / target).saturating_sub(remaining - base);
            next = base + delay;
            self.refresh(now, id, delay + extend);
        }
    }

    /// The leases as stored in snapshots: id, time to live, and remaining time at the last checkpoint.
    pub(crate) fn export(&self) -> Vec<(i64, i64, i64)> {
        self.leases.iter().map(|(&id, l)| (id, l.ttl, l.remaining_ttl)).collect()
    }

    /// Loads the leases of a snapshot. The store attaches their keys again.
    pub(crate) fn import(&mut self, leases: Vec<(i64, i64, i64)>) {
        self.demote();
        let lease = |(id, ttl, remaining_ttl): (i64, i64, i64)| {
            let ttl = ttl.clamp(self.min_ttl, MAX_TTL);
            (id, Lease { ttl, remaining_ttl, expiry: None, report_at: None, keys: SortedSet::new() })
        };
        self.leases = Arc::new(leases.into_iter().map(lease).collect());
    }
}
