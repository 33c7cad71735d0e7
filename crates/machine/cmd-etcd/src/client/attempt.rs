//! The warning that the client logs for each failed attempt (etcd: client/v3/retry_interceptor.go). It names the cause,
//! while the error after it may only be `context deadline exceeded`.

use std::cell::{Cell, RefCell};

use etcd::rpc::{Code, Request, Status, service_of};
use etcd::server::Fields;

use super::Client;
use super::error::grpc_text;
use crate::log;
use program::transport::{Endpoint, local_port};
use program::{Feature, Release, Series};

/// The address space of Go's heap. The client's address is part of its target's name.
const HEAP: u64 = 0xc0_0010_0000;

/// The logger of a client: its name, and the release of the program, which determines the fields.
#[derive(Clone, Copy, Debug)]
pub struct Logger {
    pub name: &'static str,
    series: Series,
}

impl Logger {
    pub fn new(name: &'static str, release: &Release) -> Self {
        Self { name, series: release.series() }
    }

    /// The logger of a client for which the command does not create one.
    pub fn of(release: &Release) -> Self {
        Self::new("etcd-client", release)
    }
}

/// The current attempt of a call.
#[derive(Default)]
pub struct Attempt {
    number: Cell<u32>,
    /// The member to which the request was sent.
    peer: RefCell<Option<Endpoint>>,
    /// Whether the attempt has failed and its warning is logged.
    failed: Cell<bool>,
}

impl Attempt {
    pub fn begin(&self, number: u32) {
        self.number.set(number);
        self.failed.set(false);
    }

    pub fn reach(&self, peer: Option<&Endpoint>) {
        self.peer.replace(peer.cloned());
    }
}

impl Client {
    /// Logs that an attempt has failed.
    pub(super) fn warn(&self, request: &Request, attempt: &Attempt, status: &Status) {
        attempt.failed.set(true);
        let Logger { name, series } = self.0.config.logger;
        let pid = self.0.process.pid();
        let target = self.0.config.endpoints.first().map_or("", String::as_str);
        let target = target.split_once("://").map_or(target, |(_, authority)| authority);
        let fields = Fields::default();
        let fields = match series.has(Feature::PeerInWarnings) {
            false => fields.text("target", &format!("endpoint://client-{}/{target}", uuid(pid))),
            true => {
                let address = HEAP + u64::from(pid) * 0x1e0;
                fields
                    .text("target", &format!("etcd-endpoints://{address:#x}/{target}"))
                    .text("peer", &peer(attempt, pid))
            }
        };
        let fields = match series.has(Feature::MethodInWarnings) {
            false => fields,
            true => {
                let method = request.name();
                let spelled = if matches!(request, Request::HashKv(_)) { "HashKV" } else { method };
                fields.text("method", &format!("/etcdserverpb.{}/{spelled}", service_of(method)))
            }
        };
        let fields = fields.raw("attempt", attempt.number.get()).text("error", &grpc_text(status));
        let (name, caller) = match series {
            _ if series.has(Feature::MethodInWarnings) => (name, "v3/retry_interceptor.go:68"),
            _ if series.has(Feature::PeerInWarnings) => (name, "v3/retry_interceptor.go:66"),
            _ => ("", "clientv3/retry_interceptor.go:62"),
        };
        log::json(&self.0.process, "warn", name, caller, "retrying of unary invoker failed", fields);
    }

    /// Logs that the deadline has ended an attempt. Without a connection, the reason is that of the last failed one.
    pub(super) fn warn_of_deadline(&self, request: &Request, attempt: &Attempt) {
        if attempt.failed.get() {
            return;
        }
        let failure = self.0.balancer.last_failure().filter(|_| attempt.peer.borrow().is_none());
        let text = match failure {
            Some(failure) => format!("latest balancer error: {failure}"),
            None => "context deadline exceeded".to_owned(),
        };
        self.warn(request, attempt, &Status::new(Code::DeadlineExceeded, text));
    }
}

/// The connection of an attempt, like gRPC's `Peer.String`.
fn peer(attempt: &Attempt, pid: u32) -> String {
    let Some(peer) = &*attempt.peer.borrow() else {
        return "Peer{Addr: <nil>, LocalAddr: <nil>, AuthInfo: <nil>}".to_owned();
    };
    let port = local_port(pid.into());
    let security = if peer.tls.is_some() { "tls" } else { "insecure" };
    let Endpoint { host, port: remote, .. } = peer;
    format!("Peer{{Addr: '{host}:{remote}', LocalAddr: '127.0.0.1:{port}', AuthInfo: '{security}'}}")
}

/// The id of a client of release 3.4, which is random in the original.
fn uuid(pid: u32) -> String {
    let number = u128::from(pid).wrapping_mul(0x9e37_79b9_7f4a_7c15_f39c_c060_5ced_c835);
    let hex = format!("{number:032x}");
    [&hex[..8], &hex[8..12], &hex[12..16], &hex[16..20], &hex[20..]].join("-")
}
