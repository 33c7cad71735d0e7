//! The configuration of a member: the flags of `etcd`.

use calendar::micros::SECOND;
use sorted::SortedMap;

use serde::{Deserialize, Serialize};
use sim::{Micros, NodeId, Time};

use crate::release::{DEFAULT_VERSION, Feature, Release, Series};

/// The default interval of progress notifications for idle watchers, in microseconds (etcd: `progressReportInterval`,
/// to which it adds up to a tenth at random).
const PROGRESS_INTERVAL: u64 = 600 * SECOND;

/// The combination of `--auto-compaction-mode` and `--auto-compaction-retention`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum AutoCompaction {
    /// Retention 0: the whole history is kept.
    #[default]
    Off,
    /// Mode `periodic`: history up to this age is kept.
    Periodic(Micros),
    /// Mode `revision`: this many revisions are kept.
    Revisions(i64),
}

impl AutoCompaction {
    /// Keeps history up to this age in nanoseconds.
    pub fn of_age(nanos: u64) -> Self {
        Self::Periodic(Micros(nanos / 1_000))
    }
}

/// Why a member cannot connect to a peer, or the peer to it. Both dial, and one connection is enough for both directions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PeerFailure {
    /// The peer's machine.
    pub node: NodeId,
    /// The error with which the member's own attempts fail.
    pub dial_error: Option<String>,
    /// Whether the peer's attempts fail too.
    pub is_mutual: bool,
    /// The peer's address and the error, if the member rejects its TLS handshake.
    pub rejection: Option<(String, String)>,
    /// Whether the cause also ends an open connection, as a firewall does.
    pub breaks_connections: bool,
    /// When the cause began.
    pub since: Time,
}

/// The configuration of one member, with the names of etcd's flags.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Config {
    /// `--name`.
    pub name: String,
    /// `--initial-advertise-peer-urls`: the URLs for other members.
    pub advertise_peer_urls: Vec<String>,
    /// `--advertise-client-urls`: the URLs for clients; published to the other members once this one has started.
    pub advertise_client_urls: Vec<String>,
    /// `--initial-cluster`: names and peer URLs, in the given order. A name with several URLs occurs several times.
    pub initial_cluster: Vec<(String, String)>,
    /// `--initial-cluster-token`.
    pub initial_cluster_token: String,
    /// `--initial-cluster-state existing`: join an existing cluster instead of creating a new one.
    pub join_existing: bool,
    /// `--heartbeat-interval`: one tick of Raft.
    pub heartbeat: Micros,
    /// `--election-timeout`, rounded down to ticks.
    pub election: Micros,
    /// `--pre-vote`.
    pub pre_vote: bool,
    /// `--quota-backend-bytes`; 0 for the default of 2 GiB.
    pub quota_backend_bytes: i64,
    /// `--snapshot-count`: the number of applied entries between two snapshots of the state.
    pub snapshot_count: u64,
    /// How many entries before a snapshot are kept for members that lag.
    pub snapshot_catch_up_entries: u64,
    /// `--auto-compaction-mode` and `--auto-compaction-retention`.
    pub auto_compaction: AutoCompaction,
    /// `--max-request-bytes`.
    pub max_request_bytes: u64,
    /// `--enable-v2`: serve version 2 of the API.
    pub enable_v2: bool,
    /// `--watch-progress-notify-interval`: the interval of progress notifications for idle watches that request them,
    /// in microseconds.
    pub watch_progress: u64,
    /// `--experimental-initial-corrupt-check`: compare the data with that of the other members after a restart.
    pub initial_corrupt_check: bool,
    /// `--corrupt-check-time`: how often the leader compares the data, in microseconds; 0 for never.
    pub corrupt_check_time: u64,
    /// `--max-txn-ops`.
    pub max_txn_ops: usize,
    /// `--strict-reconfig-check`.
    pub strict_reconfig_check: bool,
    /// The version shown by `version` and `endpoint status`.
    pub version: String,
    /// Whether this member campaigns first when a new cluster starts. In a real cluster this is random, but in the
    /// recorded clusters and the notes, etcd-0 is the first leader.
    pub campaign_first: bool,
    /// The seed of this member's random numbers (election timeouts).
    pub seed: u64,
    /// The Unix time in seconds at which the simulation begins. The ids of later members and of leases contain the
    /// time.
    pub epoch: u64,
    /// Whether Raft's own log lines are kept. This costs time for every message.
    pub keep_log: bool,
    /// `--force-new-cluster`: start from the disk as the only member there is.
    pub force_new_cluster: bool,
    /// `--data-dir` as given, for the log.
    pub data_dir: String,
    /// The machine that answers at each peer URL.
    pub addresses: SortedMap<String, NodeId>,
    /// The peers with which a connection fails in at least one direction.
    #[serde(skip)]
    pub peer_failures: Vec<PeerFailure>,
    /// The addresses of host names on this member's machine.
    pub hosts: Vec<(String, String)>,
    /// The bug planted in this member.
    #[cfg(debug_assertions)]
    #[serde(skip)]
    pub planted: Option<super::PlantedBug>,
}

impl Default for Config {
    fn default() -> Config {
        Config {
            name: "default".into(),
            advertise_peer_urls: vec!["http://localhost:2380".into()],
            advertise_client_urls: vec!["http://localhost:2379".into()],
            initial_cluster: vec![("default".into(), "http://localhost:2380".into())],
            initial_cluster_token: "etcd-cluster".into(),
            join_existing: false,
            heartbeat: Micros::millis(100),
            election: Micros::secs(1),
            pre_vote: true,
            quota_backend_bytes: 0,
            snapshot_count: 100_000,
            snapshot_catch_up_entries: 5_000,
            auto_compaction: AutoCompaction::Off,
            max_request_bytes: 1_572_864,
            enable_v2: false,
            watch_progress: PROGRESS_INTERVAL,
            initial_corrupt_check: false,
            corrupt_check_time: 0,
            max_txn_ops: 128,
            strict_reconfig_check: true,
            version: DEFAULT_VERSION.into(),
            campaign_first: false,
            seed: 0,
            epoch: 1_767_225_600,
            keep_log: true,
            force_new_cluster: false,
            data_dir: "default.etcd".into(),
            addresses: SortedMap::new(),
            peer_failures: Vec::new(),
            hosts: Vec::new(),
            #[cfg(debug_assertions)]
            planted: None,
        }
    }
}

impl Config {
    /// The configurations of a cluster with `members` members on one machine, as started by a Procfile: etcd-0 at ports
    /// 2379 and 2380, etcd-1 at 22379 and 22380, and so on. Node `n` runs `etcd-n`. A single member is called
    /// `default`, as without flags.
    pub fn local_cluster(members: u32, seed: u64) -> Vec<Config> {
        let name = |member: u32| if members == 1 { "default".to_owned() } else { format!("etcd-{member}") };
        let url = |member: u32, last: u32| {
            let prefix = if member == 0 { String::new() } else { (member + 1).to_string() };
            format!("http://127.0.0.1:{prefix}{last}")
        };
        let cluster: Vec<_> = (0..members).map(|member| (name(member), url(member, 2380))).collect();
        let addresses: SortedMap<_, _> = (0..members).map(|member| (url(member, 2380), NodeId(member))).collect();
        (0..members)
            .map(|member| Config {
                name: name(member),
                advertise_peer_urls: vec![url(member, 2380)],
                advertise_client_urls: vec![url(member, 2379)],
                initial_cluster: cluster.clone(),
                initial_cluster_token: if members == 1 { "etcd-cluster".into() } else { "etcd-cluster-1".into() },
                campaign_first: member == 0,
                seed,
                addresses: addresses.clone(),
                ..Config::default()
            })
            .collect()
    }

    /// A peer URL with the address of its host.
    pub fn resolve(&self, url: &str) -> Option<String> {
        let (scheme, place) = url.split_once("://")?;
        let (host, port) = place.rsplit_once(':')?;
        let address = self.hosts.iter().find(|(name, _)| name == host).map_or(host, |(_, address)| address);
        Some(format!("{scheme}://{address}:{port}"))
    }

    /// The machine that answers at a peer URL, whose host can be a name.
    pub fn node_at(&self, url: &str) -> Option<NodeId> {
        self.addresses.get(&self.resolve(url)?).copied()
    }

    /// What is wrong with the connections to and from a peer.
    pub fn peer_failure(&self, peer: NodeId) -> Option<&PeerFailure> {
        self.peer_failures.iter().find(|failure| failure.node == peer)
    }

    /// Changes the intervals, in milliseconds.
    pub fn with_timing(self, heartbeat: u64, election: u64) -> Config {
        Config { heartbeat: Micros::millis(heartbeat), election: Micros::millis(election), ..self }
    }

    /// The number of ticks in an election timeout.
    pub fn election_ticks(&self) -> u32 {
        u32::try_from(self.election.0 / self.heartbeat.0.max(1)).unwrap_or(u32::MAX).max(2)
    }

    /// How long a request may take: five seconds for disk and queue, plus two elections (etcd: server/config/config.go,
    /// `ReqTimeout`).
    pub fn request_timeout(&self) -> Micros {
        Micros::secs(5) + self.election.times(2)
    }

    /// The member's release.
    pub fn release(&self) -> Release {
        Release::new(&self.version)
    }

    /// Whether the member's release has a feature.
    pub fn has(&self, feature: Feature) -> bool {
        Series::new(&self.version).has(feature)
    }

    /// The effective quota (etcd: server/storage/quota.go, `DefaultQuotaBytes`).
    pub fn quota(&self) -> i64 {
        if self.quota_backend_bytes == 0 { 2 * 1024 * 1024 * 1024 } else { self.quota_backend_bytes }
    }
}
