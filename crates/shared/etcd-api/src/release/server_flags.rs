//! The flags, defaults and feature gates of the server that differ between releases (etcd: server/etcdmain/config.go,
//! server/embed/config.go, server/features).

use std::ops::RangeInclusive;

use super::features::{since, until};
use super::{Feature, Release};

/// The flags that only some minor releases have. A name that ends with `*` is a prefix, and the first match counts.
static FLAGS: [(RangeInclusive<u8>, &str); 12] = [
    (until(3), "ca-file peer-ca-file"),
    (until(4), "debug log-output log-package-levels"),
    (Feature::ApiV2.minors(), "enable-v2 experimental-enable-v2v3 proxy*"),
    (
        until(6),
        "discovery discovery-proxy experimental-corrupt-check-time experimental-initial-corrupt-check \
         experimental-peer-skip-client-san-verification",
    ),
    (4..=4, "experimental-backend-bbolt-freelist-type next-cluster-version-compatible"),
    (
        4..=6,
        "experimental-compaction-batch-limit experimental-enable-lease-checkpoint* experimental-warning-apply-duration \
         experimental-watch-progress-notify-interval",
    ),
    (6..=6, "experimental-warning-unary-request-duration"),
    (5..=6, "experimental-*"),
    (
        since(4),
        "backend-batch-* bcrypt-cost client-cert-allowed-hostname discovery-srv-name enable-grpc-gateway \
         host-whitelist listen-client-http-urls log-level log-outputs logger max-concurrent-streams \
         peer-cert-allowed-hostname pre-vote tls-m* unsafe-no-fsync",
    ),
    (
        since(5),
        "backend-bbolt-freelist-type client-cert-file client-key-file enable-log-rotation log-rotation-config-json \
         peer-client-cert-file peer-client-key-file raft-* self-signed-cert-validity socket-reuse-* v2-deprecation",
    ),
    (since(3), "discovery-fallback discovery-srv"),
    (
        since(6),
        "bootstrap-defrag-threshold-megabytes compact-hash-check-time compaction-* corrupt-check-time discovery-* \
         distributed-tracing-* downgrade-check-time enable-distributed-tracing feature-gates log-format max-learners \
         memory-mlock peer-skip-client-san-verification snapshot-catchup-entries warning-* \
         watch-progress-notify-interval",
    ),
];

/// The defaults that differ from those of 3.5.
static DEFAULTS: [(RangeInclusive<u8>, &str, &str); 5] = [
    (Feature::ApiV2ByDefault.minors(), "enable-v2", "true"),
    (until(4), "pre-vote", "false"),
    (until(4), "logger", "capnslog"),
    (since(6), "snapshot-count", "10000"),
    (since(6), "v2-deprecation", "write-only"),
];

static FEATURE_GATES: [(RangeInclusive<u8>, &str); 2] = [
    (
        Feature::FeatureGates.minors(),
        "CompactHashCheck InitialCorruptCheck LeaseCheckpoint LeaseCheckpointPersist SetMemberLocalAddr \
         StopGRPCServiceOnDefrag TxnModeWriteWithSharedBuffer",
    ),
    (since(7), "FastLeaseKeepAlive PriorityRequest"),
];

/// The minor releases of the first row that has `name`.
fn minors<'a>(table: &'a [(RangeInclusive<u8>, &str)], name: &str) -> Option<&'a RangeInclusive<u8>> {
    let fits = |pattern: &str| pattern.strip_suffix('*').map_or(pattern == name, |prefix| name.starts_with(prefix));
    table.iter().find(|(_, patterns)| patterns.split(' ').any(fits)).map(|(minors, _)| minors)
}

impl Release {
    /// Whether the server of this release has a flag that some release has. The name is without dashes.
    pub fn has_server_flag(&self, name: &str) -> bool {
        minors(&FLAGS, name).is_none_or(|minors| minors.contains(&self.minor()))
    }

    /// The default of a flag of the server, if it is not that of 3.5.
    pub fn server_default(&self, name: &str) -> Option<&'static str> {
        let row = DEFAULTS.iter().find(|(minors, flag, _)| *flag == name && minors.contains(&self.minor()));
        row.map(|(.., default)| *default)
    }

    /// Whether `--feature-gates` accepts a name.
    pub fn has_feature_gate(&self, name: &str) -> bool {
        minors(&FEATURE_GATES, name).is_some_and(|minors| minors.contains(&self.minor()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn flags_of_the_server_come_and_go() {
        let cases: [(&str, &[u8]); 8] = [
            ("name", &[3, 4, 5, 6, 7]),
            ("proxy-dial-timeout", &[3, 4, 5]),
            ("experimental-initial-corrupt-check", &[3, 4, 5, 6]),
            ("experimental-memory-mlock", &[5, 6]),
            ("discovery", &[3, 4, 5, 6]),
            ("discovery-srv", &[3, 4, 5, 6, 7]),
            ("discovery-srv-name", &[4, 5, 6, 7]),
            ("discovery-token", &[6, 7]),
        ];
        for (flag, expected) in cases {
            let releases = Release::KNOWN.into_iter().filter(|release| release.has_server_flag(flag));
            assert_eq!(releases.map(|release| release.minor()).collect::<Vec<_>>(), expected, "{flag}");
        }
    }
}
