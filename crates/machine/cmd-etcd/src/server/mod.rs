//! The program `etcd`: parses its flags, checks the data directory, starts a member of the simulation through a
//! [`Host`], and prints the member's log until a signal or an error ends it (etcd 3.5.30: server/etcdmain/etcd.go,
//! server/embed/etcd.go). The messages, their order and their fields are those of the original.

mod disk;
mod help;
mod proxy;
mod report;
mod tls;

use std::rc::Rc;

use etcd::server::{Config, Fields};
use etcd_api::flags::urls::{bound, socket};
use etcd_api::flags::{Refusal, SHADOWED, Settings, Side, UNSET_ADVERTISE, Values, VariableUse};
use shell::{Either, Process, Signal, race};

pub use help::{complete, declare};
use program::host::{Event, Exit, Host, Launch, Listen, Member};
use program::transport::Transport;
use program::{Feature, Release};
use protocol::{Quirk, Revision};
use report::Report;

use crate::facts::StartFailure;

const TEXT_LOG: &str = "Kubarium's etcd always logs the JSON of release 3.5, while a real 3.3 or 3.4 logs plain text, \
    partly in other words.";

const PEERS_AT_LOOPBACK: &str = "Kubarium lets other machines reach this member although it only listens on localhost, \
    while real peers could not connect; name the machine's address in --listen-peer-urls.";

/// Exit codes.
mod code {
    pub const FAILED: i32 = 1;
    /// For an invalid flag (Go's flag package), or a panic.
    pub const USAGE: i32 = 2;
}

/// Runs the program of a release on a machine.
pub async fn run(
    process: Process,
    host: Rc<dyn Host>,
    transport: Rc<dyn Transport>,
    release: Release,
    revision: Revision,
) -> i32 {
    match process.args.get(1).map(String::as_str) {
        Some("gateway" | "grpc-proxy") if host.is_container() => {
            process.notice("Kubarium does not run etcd's gateway or proxy in a container: it ends; run it on a node.");
            code::FAILED
        }
        Some("gateway" | "grpc-proxy") => proxy::run(&process, &transport).await,
        _ => Run { process, host, release, revision }.main().await,
    }
}

struct Run {
    process: Process,
    host: Rc<dyn Host>,
    release: Release,
    revision: Revision,
}

/// Why the program ends early.
enum Ending {
    /// The error has been printed; ends with this exit code.
    Said(i32),
    /// The start failed.
    Failed(String),
}

fn none() -> Fields {
    Fields::default()
}

impl Run {
    async fn main(&self) -> i32 {
        let words = self.process.args.get(1..).unwrap_or_default();
        self.release.notice().into_iter().for_each(|text| self.process.notice(text));
        let mut values = match Values::parse(&self.release, words) {
            Ok(values) => values,
            Err(refusal) => return self.refuse(refusal).await,
        };
        let failure = match self.configure(&mut values).await {
            Ok(()) => None,
            Err(Refusal::Invalid(failure)) => Some(failure),
            Err(refusal) => return self.refuse(refusal).await,
        };

        let settings = Settings::new(values);
        let values = &settings.values;
        let level = values.text("log-level");
        if !report::is_level(level) {
            self.process.eprint(format!("panic: unrecognized level: {}\n", go_compat::quote(level)));
            return code::USAGE;
        }
        let mut report = Report::new(&self.process, level, values.text("log-outputs"));
        let failure = failure.or_else(|| settings.unknown_logger()).or_else(|| report.check_outputs());
        let failure = failure.or_else(|| settings.unbindable());
        if failure.is_none() {
            self.warn_of_single_port(&report).await;
            self.report_origin(&report, values).await;
        }
        let failure = failure.or_else(|| settings.contradiction());
        report.info("etcdmain/etcd.go:73", "Running: ", none().texts("args", &self.process.args)).await;
        if let Some(failure) = failure {
            report.warn("etcdmain/etcd.go:75", "failed to verify flags", none().text("error", &failure)).await;
            if failure == UNSET_ADVERTISE {
                let fields = none().text("error", &failure);
                report.warn("etcdmain/etcd.go:78", "advertise client URLs are not set", fields).await;
                let listening = settings.listen_client.join(",");
                self.process.record_fact(|| StartFailure::NoAdvertisedClientUrls { listening });
            }
            self.host.report_exit(Exit { member: None, code: code::FAILED, text: failure, fields: String::new() });
            return code::FAILED;
        }

        let code = self.serve(&settings, &report).await;
        if let (code::FAILED | code::USAGE, Some((text, fields))) = (code, report.last_error.take()) {
            self.host.report_exit(Exit { member: Some(settings.name), code, text, fields });
        }
        code
    }

    /// Prints why the program ends before it has set up its log. Returns the exit code.
    async fn refuse(&self, refusal: Refusal) -> i32 {
        let code = refusal.code();
        match refusal {
            Refusal::Help => {
                self.process.eprint(help::USAGE);
                self.process.print(help::text(&self.release)).await;
            }
            Refusal::Version => {
                let build = format!("Git SHA: {GIT_SHA}\nGo Version: {GO_VERSION}\nGo OS/Arch: linux/amd64");
                self.process.print(format!("etcd Version: {}\n{build}\n", self.release.version())).await;
            }
            Refusal::Usage(message) => {
                self.process.eprint(format!("{message}\n{}", help::USAGE));
                self.host.report_exit(Exit { member: None, code, text: message, fields: String::new() });
            }
            Refusal::Invalid(message) | Refusal::Urls(message) => self.process.eprint(message + "\n"),
            Refusal::Shadowed(name) => {
                let fields = none().text("environment-variable", &name);
                Report::new(&self.process, "info", "").line("fatal", "flags/flag.go:85", SHADOWED, fields).await;
            }
        }
        code
    }

    /// Applies the environment or a configuration file to the values.
    async fn configure(&self, values: &mut Values) -> Result<(), Refusal> {
        let variables: Vec<_> = self.process.env.iter().map(|(name, value)| (name.clone(), value.clone())).collect();
        let mut uses = Vec::new();
        let result = values.complete(&variables, &|file| self.read(file), &mut uses);

        let report = Report::new(&self.process, "info", "");
        for variable in uses {
            match variable {
                VariableUse::Used(name, value) => {
                    let fields = none().text("variable-name", &name).text("variable-value", &value);
                    report.info("flags/flag.go:113", "recognized and used environment variable", fields).await;
                }
                VariableUse::Unknown(name, value) => {
                    let fields = none().text("environment-variable", &format!("{name}={value}"));
                    report.warn("flags/flag.go:93", "unrecognized environment variable", fields).await;
                }
            }
        }
        result
    }

    fn read(&self, file: &str) -> Result<Vec<u8>, String> {
        let content = self.process.fs().read(&self.process.path(file));
        content.map(|content| content.to_vec()).map_err(|error| crate::log::file_error("open", file, error))
    }

    async fn warn_of_single_port(&self, report: &Report<'_>) {
        let text = "Running http and grpc server on single port. This is not recommended for production.";
        report.warn("embed/config.go:689", text, none()).await;
    }

    /// Logs that a file was loaded, and that a flag is deprecated (etcd: server/etcdmain/config.go, `parse`).
    async fn report_origin(&self, report: &Report<'_>, values: &Values) {
        if let Some(file) = &values.file {
            let text = "loaded server configuration, other configuration command line flags and environment variables \
                        will be ignored if provided";
            report.info("etcdmain/config.go:367", text, none().text("path", file)).await;
        } else if values.is_set("enable-v2") && self.release.has(Feature::ApiV2Deprecated) {
            let text = "--enable-v2 is deprecated in 3.5 and will be decommissioned in 3.6.";
            report.warn("etcdmain/config.go:389", text, none()).await;
        }
    }

    async fn serve(&self, settings: &Settings, report: &Report<'_>) -> i32 {
        let dir = &settings.data_dir;
        if settings.values.text("data-dir").is_empty() {
            let fields = none().text("data-dir", dir);
            report.warn("etcdmain/etcd.go:105", "'data-dir' was empty; using default", fields).await;
        }
        let known = match disk::identify(&self.process, dir, report).await {
            Ok(known) => known,
            Err(code) => return code,
        };
        if known {
            let fields = none().text("data-dir", dir).text("dir-type", "member");
            report.info("etcdmain/etcd.go:116", "server has been already initialized", fields).await;
        }
        match self.start(settings, report).await {
            Ok(member) => self.attend(member, settings, report).await,
            Err(Ending::Said(code)) => code,
            Err(Ending::Failed(error)) => self.fail(settings, report, known, &error).await,
        }
    }

    fn closing_fields(settings: &Settings) -> Fields {
        none()
            .text("name", &settings.name)
            .text("data-dir", &settings.data_dir)
            .texts("advertise-peer-urls", &settings.advertise_peer)
            .texts("advertise-client-urls", &settings.advertise_client)
    }

    /// Prints the messages of a failed start.
    async fn fail(&self, settings: &Settings, report: &Report<'_>, known: bool, error: &str) -> i32 {
        report.info("embed/etcd.go:408", "closing etcd server", Self::closing_fields(settings)).await;
        report.info("embed/etcd.go:410", "closed etcd server", Self::closing_fields(settings)).await;
        if !known {
            report.warn("etcdmain/etcd.go:146", "failed to start etcd", none().text("error", error)).await;
        }
        report.fatal("etcdmain/etcd.go:204", "discovery failed", error).await;
        code::FAILED
    }

    /// Listens, checks the data directory and starts the member.
    async fn start(&self, settings: &Settings, report: &Report<'_>) -> Result<Box<dyn Member>, Ending> {
        self.warn_of_single_port(report).await;
        let fields = none().texts("listen-peer-urls", &settings.listen_peer);
        report.info("embed/etcd.go:140", "configuring peer listeners", fields).await;
        if let Some(info) = tls::info(settings, Side::Peers) {
            let fields = none().text("tls-info", &info).texts("cipher-suites", &[]);
            report.info("embed/etcd.go:528", "starting with peer TLS", fields).await;
        }
        let peers = match self.listen(settings, Side::Peers) {
            Err(Ending::Failed(error)) => {
                let fields = none().text("error", &error);
                report.line("error", "embed/etcd.go:570", "creating peer listener failed", fields).await;
                return Err(Ending::Failed(error));
            }
            other => other?,
        };
        let fields = none().texts("listen-client-urls", &settings.listen_client);
        report.info("embed/etcd.go:148", "configuring client listeners", fields).await;
        let clients = self.listen(settings, Side::Clients)?;
        let metrics = self.listen(settings, Side::Metrics)?;

        let data = self.process.path(&settings.data_dir);
        let wal = settings.wal_dir().map_or_else(|| machine_api::wal_dir(&data), |dir| self.process.path(dir));
        let initialized = disk::has_log(&self.process, &wal);
        let members = settings.members(initialized).map_err(Ending::Failed)?;
        self.give_notices(settings, &members);

        self.say_settings(settings, report, initialized).await;
        disk::open(self, settings, report, &data, &wal, initialized).await?;
        if !initialized && let Err(error) = settings.check_bootstrap(&members) {
            self.record_mismatch(settings, &members);
            if !self.revision.keeps(Quirk::RefusedEtcdLeavesNothing) {
                disk::create_database(&self.process, &settings.data_dir).map_err(Ending::Failed)?;
            }
            return Err(Ending::Failed(error));
        }
        disk::create(&self.process, &settings.data_dir).map_err(Ending::Failed)?;

        let config = settings.config(members, self.base_config());
        let launch = Launch { config, data_dir: data, wal_dir: wal, clients, peers, metrics };
        Ok(self.host.launch(&self.process, launch))
    }

    fn listen(&self, settings: &Settings, side: Side) -> Result<Vec<Listen>, Ending> {
        tls::make_certificate(&self.process, settings, side).map_err(Ending::Failed)?;
        let listens = settings.listeners(side, &|file| self.read(file)).map_err(Ending::Failed)?;
        for at in &listens {
            let record = |error: &String| {
                self.process.record_fact(|| match error.ends_with("already in use") {
                    true => StartFailure::PortTaken(at.port),
                    false => StartFailure::ForeignAddress(at.host.clone()),
                });
            };
            self.host.can_listen(at).inspect_err(record).map_err(Ending::Failed)?;
        }
        Ok(listens)
    }

    fn record_mismatch(&self, settings: &Settings, members: &[(String, String)]) {
        let name = settings.name.clone();
        let failure = match members.iter().find(|(listed, _)| *listed == name) {
            Some((_, url)) if settings.advertise_peer.contains(url) => return,
            Some((_, url)) => StartFailure::OtherPeerUrl { listed: url.clone() },
            None => {
                StartFailure::NotInCluster { name, members: members.iter().map(|(name, _)| name.clone()).collect() }
            }
        };
        self.process.record_fact(|| failure);
    }

    fn give_notices(&self, settings: &Settings, members: &[(String, String)]) {
        let known = program::resolver::hosts(&self.process.fs());
        let is_unknown = |url: &str| {
            let host = socket(url).0;
            !machine_api::is_own(&host) && !known.iter().any(|(name, address)| [name, address].contains(&&host))
        };
        if !self.host.is_container() && members.len() > 1 && members.iter().any(|(_, url)| is_unknown(url)) {
            self.process.notice("Kubarium runs the etcd members that you start only on the machines of this world: those at other addresses never answer; give each member its own ports on 127.0.0.1, or use the nodes of a cluster.");
        }

        let is_loopback = |url: &String| matches!(socket(url).0.as_str(), "localhost" | "127.0.0.1");
        let is_remote =
            |url: &String| socket(url).0.parse::<std::net::Ipv4Addr>().is_ok() && !machine_api::is_own(&socket(url).0);
        let is_hidden = settings.listen_peer.iter().all(is_loopback) && settings.advertise_peer.iter().any(is_remote);
        if !self.host.is_container() && members.len() > 1 && is_hidden {
            self.process.notice(PEERS_AT_LOOPBACK);
        }

        if !self.release.has(Feature::StructuredLog) && settings.values.text("logger") != "zap" {
            self.process.notice(TEXT_LOG);
        }
        settings.values.notice(&|_| false).into_iter().for_each(|text| self.process.notice(text));
    }

    /// What a member gets from its machine instead of its flags.
    fn base_config(&self) -> Config {
        let epoch = self.process.wall_clock().saturating_sub_unsigned(self.process.now()) / 1_000_000;
        Config {
            epoch: u64::try_from(epoch).unwrap_or(0),
            seed: self.process.random(),
            hosts: program::resolver::hosts(&self.process.fs()),
            ..Config::default()
        }
    }

    /// Prints the long log message with all settings (etcd: server/embed/etcd.go, `print`).
    async fn say_settings(&self, settings: &Settings, report: &Report<'_>, initialized: bool) {
        let values = &settings.values;
        let millis = |flag: &str| go_compat::format_duration(values.int(flag).saturating_mul(1_000_000));
        let quota = match values.int("quota-backend-bytes") {
            0 => 2 * 1024 * 1024 * 1024,
            quota => quota,
        };
        let retention = go_compat::format_duration(settings.compaction_retention().unwrap_or(0));
        let unless_known = |text: &str| if initialized { String::new() } else { text.to_owned() };
        let star = ["*".to_owned()];
        let fields = none()
            .text("etcd-version", self.release.version())
            .text("git-sha", GIT_SHA)
            .text("go-version", GO_VERSION)
            .text("go-os", "linux")
            .text("go-arch", "amd64")
            .raw("max-cpu-set", 2)
            .raw("max-cpu-available", 2)
            .raw("member-initialized", initialized)
            .text("name", &settings.name)
            .text("data-dir", &settings.data_dir)
            .text("wal-dir", values.text("wal-dir"))
            .text("wal-dir-dedicated", values.text("wal-dir"))
            .text("member-dir", &format!("{}/member", settings.data_dir))
            .raw("force-new-cluster", values.bool("force-new-cluster"))
            .text("heartbeat-interval", &millis("heartbeat-interval"))
            .text("election-timeout", &millis("election-timeout"))
            .raw("initial-election-tick-advance", values.bool("initial-election-tick-advance"))
            .raw("snapshot-count", values.uint("snapshot-count"))
            .raw("max-wals", values.uint("max-wals"))
            .raw("max-snapshots", values.uint("max-snapshots"))
            .raw("snapshot-catchup-entries", values.uint("snapshot-catchup-entries"))
            .texts("initial-advertise-peer-urls", &settings.advertise_peer)
            .texts("listen-peer-urls", &settings.listen_peer)
            .texts("advertise-client-urls", &settings.advertise_client)
            .texts("listen-client-urls", &settings.listen_client)
            .texts("listen-metrics-urls", &settings.listen_metrics)
            .texts("cors", &star)
            .texts("host-whitelist", &star)
            .text("initial-cluster", &unless_known(&settings.initial_cluster))
            .text("initial-cluster-state", values.text("initial-cluster-state"))
            .text("initial-cluster-token", &unless_known(values.text("initial-cluster-token")))
            .raw("quota-backend-bytes", quota)
            .raw("max-request-bytes", values.uint("max-request-bytes"))
            .raw("max-concurrent-streams", values.uint("max-concurrent-streams"))
            .raw("pre-vote", values.bool("pre-vote"))
            .raw("initial-corrupt-check", values.bool("experimental-initial-corrupt-check"))
            .text("corrupt-check-time-interval", values.text("corrupt-check-time"))
            .raw("compact-check-time-enabled", values.bool("experimental-compact-hash-check-enabled"))
            .text("compact-check-time-interval", values.text("compact-hash-check-time"))
            .text("auto-compaction-mode", values.text("auto-compaction-mode"))
            .text("auto-compaction-retention", &retention)
            .text("auto-compaction-interval", &retention)
            .text("discovery-url", values.text("discovery"))
            .text("discovery-proxy", values.text("discovery-proxy"))
            .text("downgrade-check-interval", values.text("downgrade-check-time"));
        report.info("embed/etcd.go:323", "starting an etcd server", fields).await;
    }

    /// Prints the member's log until the member or a signal ends it.
    async fn attend(&self, mut member: Box<dyn Member>, settings: &Settings, report: &Report<'_>) -> i32 {
        let mut ready = false;
        let mut stopping = None;
        let mut last = String::new();
        loop {
            let event = match ready && stopping.is_none() {
                // The kernel does not end process 1 for a signal, so Go's runtime exits by itself.
                false if stopping.is_none() && self.process.pid() == 1 => {
                    match race(self.process.catch(&[Signal::Int, Signal::Term]), member.next()).await {
                        Either::First(_) => return code::USAGE,
                        Either::Second(event) => event,
                    }
                }
                // Until the member is ready, signals have their default effect.
                false => member.next().await,
                true => match race(self.process.catch(&[Signal::Int, Signal::Term]), member.next()).await {
                    Either::Second(event) => event,
                    Either::First(signal) => {
                        let name = if signal == Signal::Int { "interrupt" } else { "terminated" };
                        let fields = none().text("signal", name);
                        report.info("osutil/interrupt_unix.go:64", "received signal; shutting down", fields).await;
                        report.info("embed/etcd.go:408", "closing etcd server", Self::closing_fields(settings)).await;
                        stopping = Some(signal);
                        member.terminate();
                        continue;
                    }
                },
            };
            match event {
                Event::Line(line) if line.caller.is_empty() => last = line.text,
                Event::Line(line) => report.member(&line).await,
                Event::Started { id } => self.say_serving(settings, report, id).await,
                Event::Ready => {
                    ready = true;
                    self.say_ready(settings, report).await;
                }
                Event::Answer(_) | Event::Printed(_) | Event::Peers(_) => {}
                Event::Killed => self.process.die_of(Signal::Kill).await,
                Event::Ended { code } => return self.ended(settings, report, stopping, ready, &last, code).await,
            }
        }
    }

    async fn ended(
        &self,
        settings: &Settings,
        report: &Report<'_>,
        stopping: Option<Signal>,
        ready: bool,
        last: &str,
        code: i32,
    ) -> i32 {
        if let Some(signal) = stopping {
            for url in &settings.listen_peer {
                let address = bound(url);
                let fields = || none().text("address", &address);
                report.info("embed/etcd.go:613", "stopping serving peer traffic", fields()).await;
                report.info("embed/etcd.go:618", "stopped serving peer traffic", fields()).await;
            }
            report.info("embed/etcd.go:410", "closed etcd server", Self::closing_fields(settings)).await;
            if self.process.pid() == 1 {
                return 0;
            }
            self.process.die_of(signal).await;
        }
        if last.contains("permanently removed") {
            report.warn("etcdserver/server.go:1156", "server error", none().text("error", last)).await;
            report.warn("etcdserver/server.go:1157", "data-dir used by this member must be removed", none()).await;
            // For a member that has served, this is the normal end after `member remove`.
            if !ready {
                let member = Some(settings.name.clone());
                self.host.report_exit(Exit { member, code: 0, text: last.to_owned(), fields: String::new() });
            }
            return 0;
        }
        if ready || code == 0 {
            report.line("panic", "etcdserver/server.go:1467", last, none()).await;
            return code::USAGE;
        }
        self.fail(settings, report, false, last).await
    }

    async fn say_serving(&self, settings: &Settings, report: &Report<'_>, id: u64) {
        if let Some(info) = tls::info(settings, Side::Clients) {
            let fields = none().text("tls-info", &info).texts("cipher-suites", &[]);
            report.info("embed/etcd.go:762", "starting with client TLS", fields).await;
        }
        if settings.values.bool("enable-v2") && self.release.has(Feature::ApiV2Deprecated) {
            let text = "Flag `enable-v2` is deprecated and will get removed in etcd 3.6.";
            report.warn("embed/etcd.go:775", text, none()).await;
        }
        let fields = none()
            .id("local-member-id", id)
            .texts("initial-advertise-peer-urls", &settings.advertise_peer)
            .texts("listen-peer-urls", &settings.listen_peer)
            .texts("advertise-client-urls", &settings.advertise_client)
            .texts("listen-client-urls", &settings.listen_client)
            .texts("listen-metrics-urls", &settings.listen_metrics);
        report.info("embed/etcd.go:292", "now serving peer/client/metrics", fields).await;
        for url in &settings.listen_peer {
            let address = bound(url);
            let fields = || none().text("address", &address);
            report.info("embed/etcd.go:633", "serving peer traffic", fields()).await;
            report.info("embed/etcd.go:603", "cmux::serve", fields()).await;
        }
    }

    async fn say_ready(&self, settings: &Settings, report: &Report<'_>) {
        report.info("embed/serve.go:124", "ready to serve client requests", none()).await;
        report.info("etcdmain/main.go:44", "notifying init daemon", none()).await;
        report.info("etcdmain/main.go:50", "successfully notified init daemon", none()).await;
        for url in &settings.listen_client {
            let fields = none().text("traffic", "grpc+http").text("address", &bound(url));
            if url.starts_with("https://") {
                report.info("embed/serve.go:275", "serving client traffic securely", fields).await;
            } else {
                let text = "serving client traffic insecurely; this is strongly discouraged!";
                report.info("embed/serve.go:210", text, fields).await;
            }
        }
    }
}

/// The commit from which the release was built.
const GIT_SHA: &str = "7d2060245";
const GO_VERSION: &str = "go1.25.9";
