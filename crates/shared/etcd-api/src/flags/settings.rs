//! Converts the flags to the configuration of a member, and checks them for conflicts (etcd: server/embed/config.go,
//! `Validate`; server/config/config.go, `VerifyBootstrap`).

use go_compat::quote;
use sim::Micros;

use super::{Flag, ReadFile, Refusal, Values, urls};
use crate::{AutoCompaction, Config, Feature, Release};

/// The maximum election timeout, in milliseconds.
const MAX_ELECTION: u64 = 50_000;
/// The default of `--initial-cluster`.
const DEFAULT_CLUSTER: &str = "default=http://localhost:2380";
const DISCOVERY_FLAGS: [&str; 3] = ["discovery", "discovery-endpoints", "discovery-srv"];

/// The error message if etcd listens on an address but does not advertise any.
pub const UNSET_ADVERTISE: &str = "--advertise-client-urls is required when --listen-client-urls is set explicitly";

/// The settings from the flags.
#[derive(Clone, Debug)]
pub struct Settings {
    pub values: Values,
    pub name: String,
    /// The given directory, or the default from the name.
    pub data_dir: String,
    pub initial_cluster: String,
    pub advertise_peer: Vec<String>,
    pub advertise_client: Vec<String>,
    pub listen_peer: Vec<String>,
    pub listen_client: Vec<String>,
    pub listen_metrics: Vec<String>,
}

impl Settings {
    /// Reads and checks everything that a process is started with. `words` follow the program's name.
    ///
    /// # Errors
    /// Why the process ends.
    pub fn read(
        release: &Release,
        words: &[String],
        variables: &[(String, String)],
        read: ReadFile,
    ) -> Result<Self, Refusal> {
        let mut values = Values::parse(release, words)?;
        values.complete(variables, read, &mut Vec::new())?;

        let settings = Self::new(values);
        let error = settings.unknown_logger().or_else(|| settings.unbindable()).or_else(|| settings.contradiction());
        error.map_or(Ok(settings), |error| Err(Refusal::Invalid(error)))
    }

    /// Derives the settings without checking them.
    pub fn new(values: Values) -> Self {
        let name = values.text("name").to_owned();
        let advertise_peer = values.urls("initial-advertise-peer-urls");

        let mut initial_cluster = values.text("initial-cluster").to_owned();
        if name != "default" && initial_cluster == DEFAULT_CLUSTER {
            let own: Vec<String> = advertise_peer.iter().map(|url| format!("{name}={url}")).collect();
            initial_cluster = own.join(",");
        }
        let data_dir = match values.text("data-dir") {
            "" => format!("{name}.etcd"),
            dir => dir.to_owned(),
        };

        // Only the command line loses the default (etcd: server/etcdmain/config.go, `configFromCmdLine`).
        let is_unset =
            values.file.is_none() && values.is_set("listen-client-urls") && !values.is_set("advertise-client-urls");
        Self {
            name,
            data_dir,
            initial_cluster,
            advertise_peer,
            advertise_client: if is_unset { Vec::new() } else { values.urls("advertise-client-urls") },
            listen_peer: values.urls("listen-peer-urls"),
            listen_client: values.urls("listen-client-urls"),
            listen_metrics: values.urls("listen-metrics-urls"),
            values,
        }
    }

    /// The error message for `--logger`.
    pub fn unknown_logger(&self) -> Option<String> {
        let logger = self.values.text("logger");
        let is_known = logger == "zap" || logger == "capnslog" && !self.values.release().has(Feature::StructuredLog);
        (!is_known).then(|| format!("unknown logger option {}", quote(logger)))
    }

    /// The error message for a URL with a host name on which etcd should listen.
    pub fn unbindable(&self) -> Option<String> {
        let mut all = self.listen_peer.iter().chain(&self.listen_client).chain(&self.listen_metrics);
        let url = all.find(|url| urls::socket(url).0.parse::<std::net::IpAddr>().is_err())?;
        Some(format!("expected IP in URL for binding ({url})"))
    }

    /// The error message for conflicting settings.
    pub fn contradiction(&self) -> Option<String> {
        let heartbeat = self.values.uint("heartbeat-interval");
        let election = self.values.uint("election-timeout");
        let mode = self.values.text("auto-compaction-mode");

        Some(if self.discovery_flags() + usize::from(self.values.is_set("initial-cluster")) > 1 {
            "multiple discovery or bootstrap flags are set. Choose one of \"initial-cluster\", \"discovery\" or \
             \"discovery-srv\""
                .into()
        } else if heartbeat == 0 {
            "--heartbeat-interval must be >0 (set to 0ms)".into()
        } else if election == 0 {
            "--election-timeout must be >0 (set to 0ms)".into()
        } else if heartbeat.saturating_mul(5) > election {
            format!(
                "--election-timeout[{election}ms] should be at least as 5 times as --heartbeat-interval[{heartbeat}ms]"
            )
        } else if election > MAX_ELECTION {
            format!("--election-timeout[{election}ms] is too long, and should be set less than {MAX_ELECTION}ms")
        } else if self.advertise_client.is_empty() {
            UNSET_ADVERTISE.into()
        } else if !matches!(mode, "periodic" | "revision") {
            format!("unknown auto-compaction-mode {}", quote(mode))
        } else {
            return None;
        })
    }

    fn discovery_flags(&self) -> usize {
        DISCOVERY_FLAGS.iter().filter(|flag| !self.values.text(flag).is_empty()).count()
    }

    /// The names and peer URLs of the cluster that the member creates or joins. One that has a write-ahead log needs
    /// none.
    ///
    /// # Errors
    /// The message with which etcd ends after it has opened its ports.
    pub fn members(&self, has_log: bool) -> Result<Vec<(String, String)>, String> {
        self.compaction_retention()?;
        if has_log {
            return Ok(Vec::new());
        }
        if self.discovery_flags() > 0 {
            return Err("Kubarium has no discovery service; use --initial-cluster".into());
        }
        urls::cluster(&self.initial_cluster).map_err(|why| format!("error setting up initial cluster: {why}"))
    }

    /// Checks whether a member without a write-ahead log can create or join the cluster with these members.
    ///
    /// # Errors
    /// With the error messages of etcd.
    pub fn check_bootstrap(&self, members: &[(String, String)]) -> Result<(), String> {
        if self.values.text("initial-cluster-state") == "existing" {
            return urls::check_joining(&self.name, members);
        }
        urls::check_bootstrap(&self.name, members, &self.advertise_peer, &mut |_, _| {})
    }

    /// The directory of the write-ahead log, unless it is in the data directory.
    pub fn wal_dir(&self) -> Option<&str> {
        Some(self.values.text("wal-dir")).filter(|dir| !dir.is_empty())
    }

    /// The member's configuration. What no flag sets, such as the seed, comes from `base`.
    pub fn config(&self, members: Vec<(String, String)>, base: Config) -> Config {
        let mut config = base;
        Flag::all().for_each(|flag| self.apply(flag.name, &mut config));

        config.name.clone_from(&self.name);
        config.data_dir.clone_from(&self.data_dir);
        config.advertise_peer_urls.clone_from(&self.advertise_peer);
        config.initial_cluster = members;
        config.version = self.values.release().version().to_owned();
        config
    }

    /// Copies a flag to a configuration, unless it is part of the member's identity.
    fn apply(&self, name: &str, config: &mut Config) {
        let values = &self.values;
        match name {
            "advertise-client-urls" => config.advertise_client_urls.clone_from(&self.advertise_client),
            "auto-compaction-retention" => config.auto_compaction = self.auto_compaction(),
            "corrupt-check-time" => config.corrupt_check_time = values.micros(name),
            "election-timeout" => config.election = Micros::millis(values.uint(name)),
            "enable-v2" => config.enable_v2 = values.bool(name),
            "experimental-initial-corrupt-check" => config.initial_corrupt_check = values.bool(name),
            "force-new-cluster" => config.force_new_cluster = values.bool(name),
            "heartbeat-interval" => config.heartbeat = Micros::millis(values.uint(name)),
            "initial-cluster-state" => config.join_existing = values.text(name) == "existing",
            "initial-cluster-token" => values.text(name).clone_into(&mut config.initial_cluster_token),
            "max-request-bytes" => config.max_request_bytes = values.uint(name),
            "max-txn-ops" => config.max_txn_ops = usize::try_from(values.uint(name)).unwrap_or(usize::MAX),
            "pre-vote" => config.pre_vote = values.bool(name),
            "quota-backend-bytes" => config.quota_backend_bytes = values.int(name),
            "snapshot-catchup-entries" => config.snapshot_catch_up_entries = values.uint(name),
            "snapshot-count" => config.snapshot_count = values.uint(name).max(1),
            "strict-reconfig-check" => config.strict_reconfig_check = values.bool(name),
            "watch-progress-notify-interval" => config.watch_progress = values.micros(name).max(100_000),
            _ => {}
        }
    }

    fn auto_compaction(&self) -> AutoCompaction {
        match self.compaction_retention() {
            Ok(revisions @ 1..) if self.keeps_revisions() => AutoCompaction::Revisions(revisions),
            Ok(nanos @ 1..) => AutoCompaction::of_age(nanos.unsigned_abs()),
            _ => AutoCompaction::Off,
        }
    }

    fn keeps_revisions(&self) -> bool {
        self.values.text("auto-compaction-mode") == "revision"
    }

    /// The value of `--auto-compaction-retention` in nanoseconds or revisions. A plain number is hours or revisions
    /// (etcd: server/embed/etcd.go, `parseCompactionRetention`).
    ///
    /// # Errors
    /// If it is neither a number nor a duration.
    pub fn compaction_retention(&self) -> Result<i64, String> {
        let value = self.values.text("auto-compaction-retention");
        match value.parse::<i64>() {
            Ok(revisions) if self.keeps_revisions() => Ok(revisions),
            Ok(hours) => Ok(hours.saturating_mul(3_600_000_000_000)),
            Err(_) => go_compat::parse_duration(value)
                .map_err(|_| format!("error parsing CompactionRetention: time: invalid duration {}", quote(value))),
        }
    }
}

/// Changes some flags of a member that no program starts, such as one that a lab has prepared. Names are without
/// dashes, and can be those of any release. Flags that etcd would refuse are left out, because stored labs have to open.
pub fn change(config: &mut Config, flags: &[(String, String)]) {
    let mut values = Values::new(&config.release());
    for (name, value) in flags {
        if let Some(flag) = Flag::find(name).or_else(|| Flag::find(&format!("experimental-{name}"))) {
            let _ = values.set(flag, value);
        }
    }

    let settings = Settings::new(values);
    let is_consistent = settings.contradiction().is_none();
    for name in settings.values.given() {
        match name {
            "election-timeout" | "heartbeat-interval" if !is_consistent => {}
            "initial-cluster" => {
                if let Ok(members) = urls::cluster(&settings.initial_cluster) {
                    config.initial_cluster = members;
                }
            }
            _ => settings.apply(name, config),
        }
    }
}
