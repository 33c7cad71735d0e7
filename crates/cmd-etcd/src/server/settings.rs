//! Converts the flags to the configuration of a member, and checks them for conflicts (etcd 3.5:
//! server/embed/config.go, `Validate`; server/config/config.go, `VerifyBootstrap`).

use etcd::server::{AutoCompaction, Config};
use shell::Process;

use super::parse::{Values, socket};
use crate::datadir;

use crate::urls;
use program::Release;
use program::host::{Listen, ServerFiles};

/// The maximum election timeout, in milliseconds.
const MAX_ELECTION: u64 = 50_000;

/// The settings from the flags.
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
}

/// The default of `--initial-cluster`.
const DEFAULT_CLUSTER: &str = "default=http://localhost:2380";

impl Settings {
    pub fn new(values: Values) -> Settings {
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
        let missing = values.is_set("listen-client-urls") && !values.is_set("advertise-client-urls");
        let advertise_client = if missing { Vec::new() } else { values.urls("advertise-client-urls") };
        let (listen_peer, listen_client) = (values.urls("listen-peer-urls"), values.urls("listen-client-urls"));
        Settings {
            values,
            name,
            data_dir,
            initial_cluster,
            advertise_peer,
            advertise_client,
            listen_peer,
            listen_client,
        }
    }

    /// The error message for `--logger`.
    pub fn unknown_logger(&self) -> Option<String> {
        let logger = self.values.text("logger");
        (logger != "zap").then(|| format!("unknown logger option {}", go_compat::quote(logger)))
    }

    /// The error message for a URL with a host name on which etcd should listen.
    pub fn unbindable(&self) -> Option<String> {
        let named = |url: &&String| socket(url).0.parse::<std::net::IpAddr>().is_err();
        let url = self.listen_peer.iter().chain(&self.listen_client).find(named)?;
        Some(format!("expected IP in URL for binding ({url})"))
    }

    /// The error message for conflicting settings.
    pub fn contradiction(&self) -> Option<String> {
        let values = &self.values;
        let discovery = ["discovery", "discovery-srv"].iter().filter(|flag| !values.text(flag).is_empty()).count();
        if discovery + usize::from(values.is_set("initial-cluster")) > 1 {
            return Some(
                "multiple discovery or bootstrap flags are set. Choose one of \"initial-cluster\", \"discovery\" or \"discovery-srv\"".into(),
            );
        }
        let (heartbeat, election) = (values.uint("heartbeat-interval"), values.uint("election-timeout"));
        if heartbeat == 0 {
            return Some("--heartbeat-interval must be >0 (set to 0ms)".into());
        }
        if election == 0 {
            return Some("--election-timeout must be >0 (set to 0ms)".into());
        }
        if heartbeat.saturating_mul(5) > election {
            return Some(format!(
                "--election-timeout[{election}ms] should be at least as 5 times as --heartbeat-interval[{heartbeat}ms]"
            ));
        }
        if election > MAX_ELECTION {
            return Some(format!(
                "--election-timeout[{election}ms] is too long, and should be set less than {MAX_ELECTION}ms"
            ));
        }
        if self.advertise_client.is_empty() {
            return Some(UNSET_ADVERTISE.into());
        }
        let mode = values.text("auto-compaction-mode");
        if !matches!(mode, "periodic" | "revision") {
            return Some(format!("unknown auto-compaction-mode {}", go_compat::quote(mode)));
        }
        None
    }

    /// Parses the initial cluster. Returns names and URLs.
    ///
    /// # Errors
    /// With the error messages of etcd.
    pub fn members(&self) -> Result<Vec<(String, String)>, String> {
        urls::cluster(&self.initial_cluster).map_err(|why| format!("error setting up initial cluster: {why}"))
    }

    /// Checks whether this member can create the initial cluster.
    ///
    /// # Errors
    /// With the error messages of etcd.
    pub fn check_bootstrap(&self, members: &[(String, String)]) -> Result<(), String> {
        if self.values.text("initial-cluster-state") == "existing" {
            return urls::check_joining(&self.name, members);
        }
        urls::check_bootstrap(&self.name, members, &self.advertise_peer, &mut |_, _| {})
    }

    /// The directory of the write-ahead log, as given.
    pub fn wal_dir(&self) -> String {
        match self.values.text("wal-dir") {
            "" => datadir::wal_dir(&self.data_dir),
            dir => dir.to_owned(),
        }
    }

    /// The member's configuration.
    pub fn config(&self, release: &Release, process: &Process, members: Vec<(String, String)>) -> Config {
        let values = &self.values;
        let (heartbeat, election) = (values.uint("heartbeat-interval"), values.uint("election-timeout"));
        let epoch = process.wall_clock().saturating_sub_unsigned(process.now()) / 1_000_000;
        Config {
            name: self.name.clone(),
            advertise_peer_urls: self.advertise_peer.clone(),
            advertise_client_urls: self.advertise_client.clone(),
            initial_cluster: members,
            initial_cluster_token: values.text("initial-cluster-token").to_owned(),
            join_existing: values.text("initial-cluster-state") == "existing",
            pre_vote: values.bool("pre-vote"),
            quota_backend_bytes: values.int("quota-backend-bytes"),
            snapshot_count: values.uint("snapshot-count").max(1),
            snapshot_catch_up_entries: values.uint("experimental-snapshot-catchup-entries"),
            auto_compaction: self.auto_compaction(),
            max_request_bytes: values.uint("max-request-bytes"),
            max_txn_ops: usize::try_from(values.uint("max-txn-ops")).unwrap_or(usize::MAX),
            strict_reconfig_check: values.bool("strict-reconfig-check"),
            enable_v2: values.bool("enable-v2"),
            watch_progress: self.micros("experimental-watch-progress-notify-interval").max(100_000),
            initial_corrupt_check: values.bool("experimental-initial-corrupt-check"),
            corrupt_check_time: self.micros("experimental-corrupt-check-time"),
            force_new_cluster: values.bool("force-new-cluster"),
            data_dir: self.data_dir.clone(),
            version: release.version().to_owned(),
            epoch: u64::try_from(epoch).unwrap_or(0),
            seed: process.random(),
            hosts: program::resolver::hosts(&process.fs()),
            ..Config::default()
        }
        .with_timing(heartbeat, election)
    }

    /// The duration in a flag, in microseconds.
    fn micros(&self, flag: &str) -> u64 {
        go_compat::parse_duration(self.values.text(flag)).unwrap_or_default().unsigned_abs() / 1_000
    }

    /// The compaction mode and its retention. A plain number is hours or revisions (etcd: server/embed/etcd.go,
    /// `parseCompactionRetention`).
    fn auto_compaction(&self) -> AutoCompaction {
        let retention = self.compaction_retention();
        match self.values.text("auto-compaction-mode") {
            _ if retention <= 0 => AutoCompaction::Off,
            "revision" => AutoCompaction::Revisions(retention),
            _ => AutoCompaction::of_age(retention.unsigned_abs()),
        }
    }

    /// Checks that `--auto-compaction-retention` is a number or a duration.
    ///
    /// # Errors
    /// With the error messages of etcd.
    pub fn check_compaction(&self) -> Result<(), String> {
        let value = self.values.text("auto-compaction-retention");
        let parsed = value.parse::<i64>().is_ok() || go_compat::parse_duration(value).is_ok();
        let why = || format!("error parsing CompactionRetention: time: invalid duration {}", go_compat::quote(value));
        parsed.then_some(()).ok_or_else(why)
    }

    /// The value of `--auto-compaction-retention` in nanoseconds. The original also logs a number of revisions as if it
    /// were nanoseconds.
    pub fn compaction_retention(&self) -> i64 {
        let value = self.values.text("auto-compaction-retention");
        match value.parse::<i64>() {
            Ok(revisions) if self.values.text("auto-compaction-mode") == "revision" => revisions,
            Ok(hours) => hours.saturating_mul(3_600_000_000_000),
            Err(_) => go_compat::parse_duration(value).unwrap_or(0),
        }
    }

    /// The addresses to listen on, with the files from the TLS flags. `prefix` is empty for clients and `peer-` for
    /// members.
    ///
    /// # Errors
    /// If a file cannot be read, or a URL requires TLS and no file was given.
    pub fn listens(&self, process: &Process, urls: &[String], prefix: &str) -> Result<Vec<Listen>, String> {
        self.make_certificate(process, urls, prefix)?;
        let files = self.tls_files(process, prefix)?;
        let mut listens = Vec::new();
        for url in urls {
            let secure = url.starts_with("https://");
            let (host, port) = socket(url);
            if secure && files.is_none() {
                // Client URLs are checked first, peer URLs by the listener (etcd: client/pkg/transport/listener_tls.go).
                return Err(match prefix {
                    "" => format!(
                        "TLS key/cert (--cert-file, --key-file) must be provided for client url {url} with HTTPS scheme"
                    ),
                    _ => {
                        let host = if host == "0.0.0.0" { "[::]" } else { &host };
                        format!("cannot listen on TLS for {host}:{port}: KeyFile and CertFile are not presented")
                    }
                });
            }
            listens.push(Listen { host, port, tls: files.clone().filter(|_| secure) });
        }
        Ok(listens)
    }

    /// Whether the TLS flags with this prefix are set.
    pub fn has_tls(&self, prefix: &str) -> bool {
        self.identity(prefix).iter().any(|file| !file.is_empty())
    }

    /// The certificate and key with this prefix: from the flags, or generated by etcd.
    fn identity(&self, prefix: &str) -> [String; 2] {
        let given = ["cert-file", "key-file"].map(|flag| self.values.text(&format!("{prefix}{flag}")).to_owned());
        if !self.makes_certificate(prefix) {
            return given;
        }
        let side = if prefix.is_empty() { "client" } else { "peer" };
        ["cert.pem", "key.pem"].map(|file| format!("{}/fixtures/{side}/{file}", self.data_dir))
    }

    fn makes_certificate(&self, prefix: &str) -> bool {
        let is_given =
            ["cert-file", "key-file"].iter().any(|flag| !self.values.text(&format!("{prefix}{flag}")).is_empty());
        self.values.bool(&format!("{prefix}auto-tls")) && !is_given
    }

    /// Creates a self-signed certificate for the hosts of these URLs, unless there is one from an earlier start (etcd:
    /// client/pkg/transport/listener.go, `SelfCert`).
    fn make_certificate(&self, process: &Process, urls: &[String], prefix: &str) -> Result<(), String> {
        let secure = urls.iter().any(|url| url.starts_with("https://"));
        let files = process.fs();
        let [cert, key] = self.identity(prefix);
        if !secure || !self.makes_certificate(prefix) || files.exists(&process.path(&cert)) {
            return Ok(());
        }
        let hosts = urls.iter().map(|url| socket(url).0).collect();
        let name = format!("{:x}", process.random());
        let certificate = machine_api::Certificate {
            subject: String::new(),
            issuer: String::new(),
            hosts,
            key: name,
            groups: vec!["etcd".into()],
            ..Default::default()
        };
        let (pem, private) = certificate.short();
        let folder = process.path(shell::path::parent(&cert));
        let written = files.mkdir_all(&folder).and_then(|()| files.write(&process.path(&cert), pem));
        let written = written.and_then(|()| files.write(&process.path(&key), private));
        written.map_err(|error| crate::log::file_error("open", &cert, error))
    }

    fn tls_files(&self, process: &Process, prefix: &str) -> Result<Option<ServerFiles>, String> {
        let name = |flag: &str| self.values.text(&format!("{prefix}{flag}")).to_owned();
        let [cert, key] = self.identity(prefix);
        if cert.is_empty() && key.is_empty() {
            return Ok(None);
        }
        if cert.is_empty() || key.is_empty() {
            return Err(format!("KeyFile and CertFile must both be present[key: {key}, cert: {cert}]"));
        }
        let read = |file: &str| {
            let content = process.fs().read(&process.path(file)).map(|content| content.to_vec());
            content.map_err(|error| crate::log::file_error("open", file, error))
        };
        if self.makes_certificate(prefix) && !process.fs().exists(&process.path(&cert)) {
            return Ok(None);
        }
        let identity = (read(&cert)?, read(&key)?);
        // With an authority, etcd requires client certificates even without `--client-cert-auth`.
        let authority = name("trusted-ca-file");
        let client_authority = if authority.is_empty() { None } else { Some(read(&authority)?) };
        Ok(Some(ServerFiles { identity, client_authority }))
    }

    /// The TLS flags with this prefix, as they are logged (etcd: client/pkg/transport/listener.go, `String`).
    pub fn tls_info(&self, prefix: &str) -> String {
        let text = |flag: &str| self.values.text(&format!("{prefix}{flag}")).to_owned();
        format!(
            "cert = {}, key = {}, client-cert={}, client-key={}, trusted-ca = {}, client-cert-auth = {}, crl-file = {}",
            self.identity(prefix)[0],
            self.identity(prefix)[1],
            text("client-cert-file"),
            text("client-key-file"),
            text("trusted-ca-file"),
            text("client-cert-auth"),
            self.values.text(if prefix.is_empty() { "client-crl-file" } else { "peer-crl-file" })
        )
    }
}

/// The error message if etcd listens on an address but does not advertise any.
pub const UNSET_ADVERTISE: &str = "--advertise-client-urls is required when --listen-client-urls is set explicitly";
