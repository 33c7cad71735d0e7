//! The flags that any release of `etcd` has, with their types and the defaults of 3.5 (server/etcdmain/config.go,
//! server/embed/config.go). [`Release`] knows which of them a release has.

use crate::Release;

const EXPERIMENTAL: &str = "experimental-";

/// The type of a flag's value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Text,
    Bool,
    Uint,
    Int,
    Duration,
    Urls,
    /// One of a few words.
    Choice,
    /// A flag of etcd 0.4, which needs no value and has no effect.
    Ignored,
}

/// Each flag as `name` or `name=default`. A `+` marks one that is also known with the prefix `experimental-`.
static FLAGS: [(Kind, &str); 8] = [
    (
        Kind::Text,
        "auth-token=simple auto-compaction-mode=periodic auto-compaction-retention=0 +backend-bbolt-freelist-type=map \
         ca-file cert-file cipher-suites client-cert-allowed-hostname client-cert-file client-crl-file \
         client-key-file config-file cors=* data-dir discovery discovery-cacert discovery-cert discovery-endpoints \
         discovery-key discovery-password discovery-proxy discovery-srv discovery-srv-name discovery-token \
         discovery-user +distributed-tracing-address=localhost:4317 +distributed-tracing-instance-id \
         +distributed-tracing-service-name=etcd experimental-enable-v2v3 feature-gates host-whitelist=* \
         initial-cluster=default=http://localhost:2380 initial-cluster-token=etcd-cluster key-file log-level=info \
         log-output=default log-outputs=default log-package-levels \
         log-rotation-config-json={\"maxsize\":100,\"maxage\":0,\"maxbackups\":0,\"localtime\":false,\"compress\":false} \
         logger=zap metrics=basic name=default peer-ca-file peer-cert-allowed-cn peer-cert-allowed-hostname \
         peer-cert-file peer-client-cert-file peer-client-key-file peer-crl-file peer-key-file peer-trusted-ca-file \
         proxy=off tls-max-version tls-min-version=TLS1.2 trusted-ca-file wal-dir",
    ),
    (
        Kind::Bool,
        "auto-tls client-cert-auth debug discovery-insecure-skip-tls-verify discovery-insecure-transport=true \
         +enable-distributed-tracing enable-grpc-gateway=true enable-log-rotation enable-pprof enable-v2 \
         experimental-compact-hash-check-enabled experimental-enable-lease-checkpoint \
         experimental-enable-lease-checkpoint-persist experimental-initial-corrupt-check \
         experimental-stop-grpc-service-on-defrag experimental-txn-mode-write-with-shared-buffer=true \
         force-new-cluster initial-election-tick-advance=true +memory-mlock next-cluster-version-compatible \
         peer-auto-tls peer-client-cert-auth +peer-skip-client-san-verification pre-vote=true socket-reuse-address \
         socket-reuse-port strict-reconfig-check=true unsafe-no-fsync version",
    ),
    (
        Kind::Uint,
        "auth-token-ttl=300 bcrypt-cost=10 +bootstrap-defrag-threshold-megabytes election-timeout=1000 \
         heartbeat-interval=100 max-concurrent-streams=4294967295 max-learners=1 max-request-bytes=1572864 \
         max-snapshots=5 max-txn-ops=128 max-wals=5 proxy-dial-timeout=1000 proxy-failure-wait=5000 \
         proxy-read-timeout proxy-refresh-interval=30000 proxy-write-timeout=5000 self-signed-cert-validity=1 \
         +snapshot-catchup-entries=5000 snapshot-count=100000",
    ),
    (
        Kind::Int,
        "backend-batch-limit +compaction-batch-limit=1000 +distributed-tracing-sampling-rate quota-backend-bytes",
    ),
    (
        Kind::Duration,
        "backend-batch-interval=0s +compact-hash-check-time=1m0s +compaction-sleep-interval=10ms \
         +corrupt-check-time=0s discovery-dial-timeout=2s discovery-keepalive-time=2s discovery-keepalive-timeout=6s \
         discovery-request-timeout=5s +downgrade-check-time=5s grpc-keepalive-interval=2h0m0s \
         grpc-keepalive-min-time=5s grpc-keepalive-timeout=20s raft-read-timeout=5s raft-write-timeout=5s \
         +warning-apply-duration=100ms +warning-unary-request-duration=300ms +watch-progress-notify-interval=10m0s",
    ),
    (
        Kind::Urls,
        "advertise-client-urls=http://localhost:2379 initial-advertise-peer-urls=http://localhost:2380 \
         listen-client-http-urls listen-client-urls=http://localhost:2379 listen-metrics-urls \
         listen-peer-urls=http://localhost:2380",
    ),
    (Kind::Choice, "discovery-fallback=proxy initial-cluster-state=new log-format=json v2-deprecation=not-yet"),
    (
        Kind::Ignored,
        "cluster-active-size cluster-remove-delay cluster-sync-interval config force max-result-buffer \
         max-retry-attempts peer-election-timeout peer-heartbeat-interval retry-interval snapshot v vv",
    ),
];

/// The feature gates that replace a flag.
pub(super) const GATES: [(&str, &str); 6] = [
    ("CompactHashCheck", "experimental-compact-hash-check-enabled"),
    ("InitialCorruptCheck", "experimental-initial-corrupt-check"),
    ("LeaseCheckpoint", "experimental-enable-lease-checkpoint"),
    ("LeaseCheckpointPersist", "experimental-enable-lease-checkpoint-persist"),
    ("StopGRPCServiceOnDefrag", "experimental-stop-grpc-service-on-defrag"),
    ("TxnModeWriteWithSharedBuffer", "experimental-txn-mode-write-with-shared-buffer"),
];

/// The flags that change what clients or peers of a real member see, but not of a simulated one.
pub(super) const NOT_SIMULATED: &str = "auth-token auth-token-ttl ca-file cipher-suites client-cert-allowed-hostname \
    client-cert-file client-crl-file client-key-file cors enable-distributed-tracing enable-grpc-gateway enable-pprof \
    experimental-compact-hash-check-enabled experimental-enable-lease-checkpoint experimental-enable-v2v3 \
    host-whitelist listen-client-http-urls log-format max-learners peer-ca-file peer-cert-allowed-cn \
    peer-cert-allowed-hostname peer-client-cert-file peer-client-key-file peer-crl-file \
    peer-skip-client-san-verification proxy tls-max-version tls-min-version unsafe-no-fsync";

/// A flag of `etcd`.
#[derive(Clone, Copy, Debug)]
pub struct Flag {
    /// Its name in the newest release that has it, without dashes.
    pub name: &'static str,
    pub kind: Kind,
    default: Option<&'static str>,
    has_experimental_name: bool,
}

impl Flag {
    /// The flags of all releases.
    pub fn all() -> impl Iterator<Item = Self> {
        FLAGS.iter().flat_map(|(kind, entries)| entries.split(' ').map(|entry| Self::from_entry(*kind, entry)))
    }

    fn from_entry(kind: Kind, entry: &'static str) -> Self {
        let (name, default) = entry.split_once('=').map_or((entry, None), |(name, default)| (name, Some(default)));
        Self { name: name.trim_start_matches('+'), kind, default, has_experimental_name: name.starts_with('+') }
    }

    /// The flag that has this name in any release.
    pub fn find(name: &str) -> Option<Self> {
        let plain = name.strip_prefix(EXPERIMENTAL);
        Self::all().find(|flag| flag.name == name || flag.has_experimental_name && plain == Some(flag.name))
    }

    /// Its names in a release, the preferred one first. There is none if the release lacks it.
    pub fn names(self, release: &Release) -> Vec<String> {
        let mut names = vec![self.name.to_owned()];
        names.extend(self.has_experimental_name.then(|| format!("{EXPERIMENTAL}{}", self.name)));
        names.retain(|name| release.has_server_flag(name));
        names
    }

    /// Its default in a release.
    pub fn default(self, release: &Release) -> &'static str {
        release.server_default(self.name).or(self.default).unwrap_or(match self.kind {
            Kind::Bool => "false",
            Kind::Uint | Kind::Int => "0",
            _ => "",
        })
    }

    /// Whether the next word is its value, unless the value follows an equals sign.
    pub fn takes_value(self) -> bool {
        !matches!(self.kind, Kind::Bool | Kind::Ignored)
    }

    /// Whether a flag of the kind [`Kind::Choice`] accepts a value.
    pub(super) fn allows(self, value: &str) -> bool {
        let choices = match self.name {
            "initial-cluster-state" => "new existing",
            "discovery-fallback" => "proxy exit",
            "log-format" => "json console",
            _ => "not-yet write-only write-only-skip-check write-only-drop-data gone",
        };
        choices.split(' ').any(|choice| choice == value)
    }
}
