//! `/metrics`: this member's metrics in Prometheus' text format. Contains only metrics that the simulation really has
//! (etcd: server/etcdserver/metrics.go, server/storage/mvcc/metrics.go).

use std::fmt::Write;

use sim::Micros;

use super::Counts;
use crate::rpc::service_of;
use crate::server::process::Process;
use crate::server::say::minor;
use net::HttpResponse;

/// Name, kind, help, value.
type Metric = (&'static str, &'static str, &'static str, u64);

/// Formats a number like the floats of Prometheus' client: with an exponent from a million on (Go: `strconv`, format
/// `g`).
fn as_float(value: u64) -> String {
    if value < 1_000_000 {
        return value.to_string();
    }
    let digits = value.to_string();
    let (first, rest) = digits.split_at(1);
    let rest = rest.trim_end_matches('0');
    let point = if rest.is_empty() { "" } else { "." };
    format!("{first}{point}{rest}e+{:02}", digits.len() - 1)
}

/// Converts microseconds to seconds. Floating-point numbers would add 5 kB of code to the browser's module.
fn seconds(micros: u64) -> String {
    let text = format!("{}.{:06}", micros / 1_000_000, micros % 1_000_000);
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}

/// The number of buckets in a histogram. Their upper bounds start at a millisecond and double each time.
const BUCKETS: usize = 14;

/// A histogram of durations in Prometheus' format.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Histogram {
    /// The counts by bucket. Durations above the last bound only count in the sum and the total.
    counts: [u32; BUCKETS],
    number: u64,
    sum: Micros,
}

impl Histogram {
    pub(super) fn observe(&mut self, took: Micros) {
        let at = (0..BUCKETS).find(|bucket| took.0 <= 1_000 << bucket);
        if let Some(count) = at.and_then(|bucket| self.counts.get_mut(bucket)) {
            *count += 1;
        }
        self.number += 1;
        self.sum += took;
    }

    fn write(&self, name: &str, help: &str, body: &mut String) {
        let _ = writeln!(body, "# HELP {name} {help}\n# TYPE {name} histogram");
        let mut below = 0;
        for (bucket, count) in self.counts.iter().enumerate() {
            below += count;
            let end = seconds(1_000 << bucket);
            let _ = writeln!(body, "{name}_bucket{{le=\"{end}\"}} {below}");
        }
        let (sum, number) = (seconds(self.sum.0), self.number);
        let _ = writeln!(body, "{name}_bucket{{le=\"+Inf\"}} {number}\n{name}_sum {sum}\n{name}_count {number}");
    }
}

/// The memory of an idle etcd process in bytes. It grows by about twice the size of the stored data.
const IDLE: u64 = 32_000_000;

/// The labels of a method in gRPC's metrics (go-grpc-prometheus: `server_metrics.go`).
fn labels(method: &str) -> String {
    let kind = match method {
        "Watch" | "LeaseKeepAlive" => "bidi_stream",
        "Snapshot" => "server_stream",
        _ => "unary",
    };
    let service = service_of(method);
    let method = if method == "HashKv" { "HashKV" } else { method };
    format!("grpc_method=\"{method}\",grpc_service=\"etcdserverpb.{service}\",grpc_type=\"{kind}\"")
}

impl Counts {
    fn write_calls(&self, body: &mut String) {
        for (name, help) in [("handled", "Number of calls answered."), ("started", "Number of calls begun.")] {
            let _ = writeln!(body, "# HELP grpc_server_{name}_total {help}\n# TYPE grpc_server_{name}_total counter");
            for ((method, code), number) in
                self.calls.iter().filter(|((_, code), _)| code.is_some() == (name == "handled"))
            {
                let code = code.map(|code| format!("grpc_code=\"{}\",", code.name())).unwrap_or_default();
                let _ = writeln!(body, "grpc_server_{name}_total{{{code}{}}} {number}", labels(method));
            }
        }
    }
}

impl Process {
    pub(super) fn http_metrics(&self) -> HttpResponse {
        let mut body = String::new();
        if let Some(version) = &self.members.version {
            let version = minor(version);
            let _ = writeln!(
                body,
                "# HELP etcd_cluster_version Which version the cluster runs: 1 for the one in the label.\n\
                 # TYPE etcd_cluster_version gauge\n\
                 etcd_cluster_version{{cluster_version=\"{version}\"}} 1"
            );
        }
        // The only metric that can be negative.
        let _ = writeln!(
            body,
            "# HELP etcd_debugging_mvcc_compact_revision Revision of the last compaction.\n\
             # TYPE etcd_debugging_mvcc_compact_revision gauge\n\
             etcd_debugging_mvcc_compact_revision {}",
            self.machine.store.compact_revision()
        );
        let counts = &self.http.counts;
        let [commit, flush] = ["backend_commit", "wal_fsync"].map(|what| format!("etcd_disk_{what}_duration_seconds"));
        counts.commits.write(&commit, "How long commits of the database take.", &mut body);
        counts.flushes.write(&flush, "How long the log takes to be flushed to disk.", &mut body);
        let mut metrics = self.metrics();
        metrics.sort_unstable_by_key(|(name, ..)| *name);
        for (name, kind, help, value) in metrics {
            // Writing to a string cannot fail.
            let value = as_float(value);
            let _ = writeln!(body, "# HELP {name} {help}\n# TYPE {name} {kind}\n{name} {value}");
            if name == "etcd_server_has_leader" {
                let _ = writeln!(
                    body,
                    "# HELP etcd_server_id Which member this is: 1 for the one in the label.\n\
                     # TYPE etcd_server_id gauge\n\
                     etcd_server_id{{server_id=\"{:x}\"}} 1",
                    self.identity.member
                );
            }
        }
        counts.write_calls(&mut body);
        let version = &self.config.version;
        let _ = writeln!(
            body,
            "# HELP etcd_server_version Which version is running: 1 for the one in the label.\n\
             # TYPE etcd_server_version gauge\n\
             etcd_server_version{{server_version=\"{version}\"}} 1"
        );
        HttpResponse::new(200, "text/plain; version=0.0.4; charset=utf-8", body)
    }

    fn metrics(&self) -> Vec<Metric> {
        let store = &self.machine.store;
        let commit = self.raft.basic_status().hard_state.commit;
        let counts = &self.http.counts;
        vec![
            ("etcd_debugging_lease_granted_total", "counter", "Number of granted leases.", counts.granted_leases),
            ("etcd_debugging_lease_revoked_total", "counter", "Number of revoked leases.", counts.revoked_leases),
            (
                "etcd_debugging_server_lease_expired_total",
                "counter",
                "Number of expired leases.",
                counts.expired_leases,
            ),
            ("etcd_mvcc_range_total", "counter", "Number of reads this member has served.", counts.succeeded("Range")),
            ("etcd_mvcc_txn_total", "counter", "Number of transactions this member has applied.", counts.transactions),
            (
                "etcd_debugging_mvcc_current_revision",
                "gauge",
                "Revision of the store.",
                store.revision().unsigned_abs(),
            ),
            ("etcd_debugging_mvcc_keys_total", "gauge", "Number of keys.", store.key_count()),
            ("etcd_debugging_mvcc_watcher_total", "gauge", "Number of watchers.", self.streams.hub.len() as u64),
            ("etcd_debugging_store_watchers", "gauge", "Number of watchers of version 2.", self.http.hub.len() as u64),
            ("etcd_mvcc_db_total_size_in_bytes", "gauge", "Size of the database file.", store.db_size().unsigned_abs()),
            (
                "etcd_mvcc_db_total_size_in_use_in_bytes",
                "gauge",
                "What of the database file holds data.",
                store.db_size_in_use().unsigned_abs(),
            ),
            ("etcd_mvcc_put_total", "counter", "Number of puts this member has applied.", self.http.counts.puts),
            (
                "etcd_mvcc_delete_total",
                "counter",
                "Number of deletes this member has applied.",
                self.http.counts.deletes,
            ),
            ("etcd_server_has_leader", "gauge", "Whether this member knows a leader.", u64::from(self.lead() != 0)),
            (
                "etcd_server_heartbeat_send_failures_total",
                "counter",
                "Number of heartbeats that this leader sent late, usually because of a slow disk.",
                self.http.counts.late_heartbeats,
            ),
            ("etcd_server_is_leader", "gauge", "Whether this member leads.", u64::from(self.is_leader())),
            ("etcd_server_is_learner", "gauge", "Whether this member does not vote.", u64::from(self.is_learner())),
            (
                "etcd_server_leader_changes_seen_total",
                "counter",
                "Number of leaders this member has seen come.",
                self.http.counts.leaders,
            ),
            (
                "etcd_server_proposals_applied_total",
                "gauge",
                "Number of log entries this member has applied.",
                self.applied.index,
            ),
            ("etcd_server_proposals_committed_total", "gauge", "Number of committed log entries.", commit),
            (
                "etcd_server_proposals_failed_total",
                "counter",
                "Number of proposals given up.",
                self.http.counts.failed_proposals,
            ),
            ("etcd_server_proposals_pending", "gauge", "Number of proposals waiting.", self.proposals.waiting()),
            (
                "etcd_server_quota_backend_bytes",
                "gauge",
                "Size the database may grow to.",
                self.config.quota().unsigned_abs(),
            ),
            ("process_resident_memory_bytes", "gauge", "Memory that the process takes.", {
                IDLE + 2 * store.db_size_in_use().unsigned_abs()
            }),
            ("process_start_time_seconds", "gauge", "When the process started.", {
                self.config.epoch + self.started_at.as_micros() / 1_000_000
            }),
        ]
    }
}

#[cfg(test)]
mod tests {
    use super::{as_float, seconds};

    #[test]
    fn large_numbers_have_an_exponent() {
        let written = [0, 20_480, 999_999, 1_000_000, 2_147_483_648].map(as_float);
        assert_eq!(written, ["0", "20480", "999999", "1e+06", "2.147483648e+09"]);
    }

    #[test]
    fn seconds_are_written_without_needless_digits() {
        assert_eq!([0, 1_000, 1_024_000, 8_000_000, 1_234_567].map(seconds), ["0", "0.001", "1.024", "8", "1.234567"]);
    }
}
