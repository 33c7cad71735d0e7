//! Serves plain HTTP on a member's client port (etcd: etcdserver/api/etcdhttp, v2http, and the JSON gateway to version
//! 3).
//!
//! Most of it is translation: a request becomes a call of version 3, or a proposal, and is stored as pending.
//! [`Process::translated`] then converts the response to HTTP.

mod auth;
mod debug;
pub(super) mod gateway;
mod health;
mod keys;
mod members;
mod metrics;
mod pending;
mod stats;

use etcd_api::Feature;
use sorted::SortedMap;

use sim::{Micros, NodeId, Time};

use super::Effects;
use super::applying::cause_of_answer;
use super::process::Process;
use super::proposals::Caller;
use super::requests::Call;
use crate::apply::Op;
use crate::rpc::*;
use crate::store::{ChangeId, Store};
use crate::v2::{CLUSTER_ID, WatchHub, WatchId, clean};
use net::{HttpRequest, HttpResponse, Message, status_text};

use metrics::Histogram;
use pending::Pending;

/// How often the leader publishes the current time while there are keys that can expire (etcd: etcdserver/server.go,
/// `SyncTicker`).
const SYNC_INTERVAL: Micros = Micros::millis(500);

/// A call whose response has to be translated.
#[derive(Clone, Debug)]
struct Waiting {
    pending: Pending,
    caller: Caller,
    /// When to give up, if that is before the server's own timeout.
    until: Option<Time>,
}

/// Counters for `/metrics` and `/v2/stats` since the process started that are not tracked elsewhere.
#[derive(Clone, Debug, Default)]
pub(crate) struct Counts {
    puts: u64,
    deletes: u64,
    transactions: u64,
    granted_leases: u64,
    revoked_leases: u64,
    pub(crate) expired_leases: u64,
    pub(crate) leaders: u64,
    pub(crate) received_appends: u64,
    pub(crate) sent_appends: u64,
    pub(crate) failed_proposals: u64,
    pub(crate) late_heartbeats: u64,
    /// The durations of disk syncs for the log and the database.
    flushes: Histogram,
    commits: Histogram,
    /// The size of the database at its last commit.
    committed: u64,
    /// The number of started calls by method, and of finished calls by method and status code.
    calls: SortedMap<(&'static str, Option<Code>), u64>,
}

impl Counts {
    /// Counts a started or finished call.
    pub(crate) fn called(&mut self, method: &'static str, answered: Option<Code>) {
        *self.calls.entry((method, answered)).or_default() += 1;
    }

    /// Records a finished disk write. It includes the database if any entry was applied.
    pub(crate) fn flushed(&mut self, took: Micros, applied: u64) {
        self.flushes.observe(took);
        if applied > self.committed {
            self.committed = applied;
            self.commits.observe(took);
        }
    }

    /// Counts an operation that was applied without an error.
    pub(crate) fn applied(&mut self, operation: &Op) {
        match operation {
            Op::Txn(_) => self.transactions += 1,
            Op::LeaseGrant(_) => self.granted_leases += 1,
            Op::LeaseRevoke(_) => self.revoked_leases += 1,
            _ => {}
        }
    }

    /// The number of calls of a method that have succeeded.
    fn succeeded(&self, method: &'static str) -> u64 {
        self.calls.get(&(method, Some(Code::Ok))).copied().unwrap_or(0)
    }

    /// Counts changes of keys.
    pub(crate) fn changed(&mut self, changes: &[ChangeId], store: &Store) {
        let changed = changes.iter().filter_map(|id| store.change(*id));
        let deletes = changed.filter(|change| change.record.tombstone).count() as u64;
        self.deletes += deletes;
        self.puts += changes.len() as u64 - deletes;
    }
}

/// The state of a member's HTTP clients.
#[derive(Clone, Debug, Default)]
pub(crate) struct Http {
    pub(crate) counts: Counts,
    waiting: SortedMap<(NodeId, u64), Waiting>,
    hub: WatchHub,
    watches: SortedMap<WatchId, Caller>,
    last_watch: WatchId,
}

impl Http {
    /// Handles the cancellation of a call.
    pub(crate) fn cancel(&mut self, node: NodeId, call: u64) {
        self.waiting.remove(&(node, call));
        let gone = |caller: &Caller| (caller.node, caller.call) == (node, call);
        self.end_watches(gone);
    }

    /// Drops the calls of a client whose machine is gone.
    pub(crate) fn forget(&mut self, node: NodeId) {
        self.waiting.retain(|(client, _), _| *client != node);
        self.end_watches(|caller| caller.node == node);
    }

    fn end_watches(&mut self, gone: impl Fn(&Caller) -> bool) {
        let hub = &mut self.hub;
        self.watches.retain(|id, caller| {
            let gone = gone(caller);
            if gone {
                hub.cancel(*id);
            }
            !gone
        });
    }
}

/// The path and query of a request, and how it was made.
struct Asked<'a> {
    method: &'a str,
    /// The path, still percent-encoded.
    path: &'a str,
    query: &'a str,
    request: &'a HttpRequest,
}

impl Process {
    /// Answers an HTTP request, or starts the work whose result will answer it.
    pub(crate) fn http(&mut self, caller: Caller, request: &HttpRequest, out: &mut Effects) {
        let (path, query) = request.target.split_once('?').unwrap_or((&request.target, ""));
        let asked = Asked { method: &request.method, path, query, request };
        let canonical = canonical(path);
        if canonical != path {
            let location = if query.is_empty() { canonical } else { format!("{canonical}?{query}") };
            let body = format!("<a href=\"{location}\">{}</a>.\n\n", status_text(301));
            let response = HttpResponse::new(301, "text/html; charset=utf-8", body).with("Location", location);
            return self.http_answer(&caller, response, out);
        }
        if let Some(response) = self.serve(caller, &asked, out) {
            let response = if request.at_peer_port { response } else { allowing_all_origins(response) };
            self.http_answer(&caller, response, out);
        }
    }

    fn serve(&mut self, caller: Caller, asked: &Asked<'_>, out: &mut Effects) -> Option<HttpResponse> {
        if asked.request.at_peer_port {
            return Some(self.serve_peer_port(asked));
        }
        let is_probe = ["/livez", "/readyz"].iter().any(|probe| under(asked.path, probe).is_some());
        if asked.request.at_metrics_port && !is_probe && !matches!(asked.path, "/metrics" | "/health") {
            return Some(not_found());
        }
        if asked.method == "OPTIONS" {
            return Some(HttpResponse { status: 200, ..HttpResponse::default() });
        }
        match asked.path {
            "/version" => Some(self.http_version(asked)),
            "/health" => self.http_health(caller, asked, out),
            "/metrics" => Some(self.http_metrics()),
            "/debug/vars" => Some(self.http_debug_vars()),
            _ if is_probe && self.config.has(Feature::HealthProbes) => self.http_probe(caller, asked, out),
            path if self.is_gateway(path) => self.http_gateway(caller, asked, out),
            path if !path.starts_with("/v2/") || !self.config.enable_v2 => Some(not_found()),
            "/v2/machines" => Some(self.http_machines(asked)),
            "/v2/stats/self" => Some(self.http_stats_self(asked)),
            "/v2/stats/leader" => Some(self.http_stats_leader(asked)),
            "/v2/stats/store" => Some(self.http_stats_store(asked)),
            path => match (under(path, "/v2/keys"), under(path, "/v2/members"), under(path, "/v2/auth")) {
                (Some(key), ..) => self.http_keys(caller, asked, key, out),
                (_, Some(member), _) => self.http_members(caller, asked, member, out),
                (.., Some(rest)) => self.http_auth(caller, asked, rest, out),
                _ => Some(not_found()),
            },
        }
    }

    /// Serves the readable pages on the peer port (etcd: etcdhttp/peer.go, `newPeerHandler`). Raft's own pages are not
    /// included, because members use separate connections here.
    fn serve_peer_port(&self, asked: &Asked<'_>) -> HttpResponse {
        match asked.path {
            "/version" => self.http_version(asked),
            "/members" => self.http_peer_members(asked),
            _ => not_found(),
        }
    }

    /// Makes a call of version 3 for an HTTP client.
    fn http_call(
        &mut self,
        caller: Caller,
        pending: Pending,
        request: Request,
        token: Option<&str>,
        out: &mut Effects,
    ) {
        self.http_wait(caller, pending, None);
        self.call(Call { caller, token: token.map(str::to_owned), request }, out);
    }

    fn http_wait(&mut self, caller: Caller, pending: Pending, patience: Option<Micros>) {
        let until = patience.map(|patience| self.now + patience);
        self.http.waiting.insert((caller.node, caller.call), Waiting { pending, caller, until });
    }

    /// Sends a response, or the last part of one.
    pub(crate) fn http_answer(&mut self, caller: &Caller, mut response: HttpResponse, out: &mut Effects) {
        if let Some(waiting) = self.http.waiting.remove(&(caller.node, caller.call)) {
            response = allowing_all_origins(waiting.pending.complete(response));
        }
        self.name_cluster(&mut response);
        let reply = Message::Reply { id: caller.call, result: Ok(response.into()) };
        out.with_cause(cause_of_answer(out, caller), |out| out.send(caller.node, reply.into()));
    }

    /// Whether a call only checks if this member can serve, which requires no permission.
    pub(crate) fn is_probe(&self, caller: &Caller) -> bool {
        let waiting = self.http.waiting.get(&(caller.node, caller.call)).filter(|_| !caller.forwarded);
        waiting.is_some_and(|waiting| matches!(waiting.pending, Pending::Health { .. } | Pending::Probe(_)))
    }

    /// Converts the response to a call to HTTP, if the call came that way.
    pub(crate) fn translated(
        &mut self,
        caller: &Caller,
        result: Result<Response, Status>,
    ) -> Result<net::Response, Status> {
        let Some(waiting) = self.http.waiting.remove(&(caller.node, caller.call)) else {
            return result.map(net::Response::Etcd);
        };
        let mut response = allowing_all_origins(waiting.pending.translate(result));
        self.name_cluster(&mut response);
        Ok(response.into())
    }

    fn name_cluster(&self, response: &mut HttpResponse) {
        for (_, value) in response.headers.iter_mut().filter(|(name, _)| name == CLUSTER_ID) {
            *value = format!("{:x}", self.identity.cluster);
        }
    }

    /// Runs the periodic tasks.
    pub(crate) fn check_http(&mut self, out: &mut Effects) {
        let now = self.now;
        let late: Vec<Caller> = self
            .http
            .waiting
            .values()
            .filter(|waiting| waiting.until.is_some_and(|until| until <= now))
            .map(|waiting| waiting.caller)
            .collect();
        for caller in late {
            self.proposals.cancel(caller.node, caller.call);
            self.reads.cancel(caller.node, caller.call);
            self.answer(&caller, Err(errors::timeout()), out);
        }
        self.sync_expiring_keys(out);
    }

    /// Microseconds since 1970.
    fn unix_micros(&self) -> u64 {
        self.config.epoch * 1_000_000 + self.now.as_micros()
    }
}

/// Sends a part of a response that is not its last.
fn send_part(caller: &Caller, part: HttpResponse, out: &mut Effects) {
    out.send(caller.node, Message::StreamItem { id: caller.call, response: part.into() }.into());
}

/// Removes empty and dotted segments from a path, but keeps its trailing slash (Go: net/http, `cleanPath`).
fn canonical(path: &str) -> String {
    let cleaned = clean(path);
    if path.ends_with('/') && cleaned != "/" { cleaned + "/" } else { cleaned }
}

/// The rest of a path after a prefix: empty, or a path.
fn under<'a>(path: &'a str, prefix: &str) -> Option<&'a str> {
    path.strip_prefix(prefix).filter(|rest| rest.is_empty() || rest.starts_with('/'))
}

fn not_found() -> HttpResponse {
    HttpResponse::error(404, "404 page not found")
}

/// Allows pages of any origin to read a response on the client port (etcd: embed/serve.go, `addCORSHeader`).
fn allowing_all_origins(response: HttpResponse) -> HttpResponse {
    // Later parts of a stream have no headers.
    if response.status == 0 {
        return response;
    }
    response
        .with("Access-Control-Allow-Methods", "POST, GET, OPTIONS, PUT, DELETE")
        .with("Access-Control-Allow-Origin", "*")
        .with("Access-Control-Allow-Headers", "accept, content-type, authorization")
}

/// Refuses methods that are not allowed (etcd: v2http/http.go, `allowMethod`).
fn check_method(asked: &Asked<'_>, allowed: &[&str]) -> Option<HttpResponse> {
    (!allowed.contains(&asked.method))
        .then(|| HttpResponse::error(405, "Method Not Allowed").with("Allow", allowed.join(",")))
}
