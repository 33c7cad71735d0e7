//! The process: watches Services, and updates the kernel's rules at most once per second.

use super::build::{PODS, build};
use super::metrics;
use kube_api::User;
use kube_runtime::Clock;
use kube_runtime::Log;
use kube_runtime::client::{Client, Notification, Out, Settings, kinds};
use kube_runtime::connection::Listener;
use kube_runtime::host::HostMsg;
use kube_runtime::netfilter::Ruleset;
use kube_runtime::{Daemon, Summary};
use kube_runtime::{Invocation, health};
use kube_runtime::{Msg, Note};
use sim::{Actor, Cause, Input, Micros, NodeId, Time};
use std::sync::Arc;

/// The minimum interval between two updates of the rules (`minSyncPeriod`).
const SHORTEST: Micros = Micros::secs(1);
/// How long to wait for related changes. A Service's endpoints follow immediately, and pods start faster here than in
/// reality. Without this delay, they would find a Service without endpoints until the next update.
const GATHERING: Micros = Micros::millis(20);

/// The configuration of kube-proxy.
#[derive(Clone, Debug)]
pub struct Config {
    pub server: NodeId,
    /// The server's address, as in messages.
    pub address: String,
    /// The Unix time at which the simulation starts, in seconds.
    pub epoch: u64,
    /// The node's name and address.
    pub node: String,
    pub ip: String,
    /// The host whose rules it manages.
    pub host: NodeId,
}

/// kube-proxy.
#[derive(Clone, Debug)]
pub struct Proxy {
    config: Config,
    client: Client,
    /// Whether its container is running.
    runs: bool,
    /// Whether you have started it from a shell or a unit, so that it has no container.
    is_by_hand: bool,
    /// The time and cause of the first change since the last update of the rules.
    changed: Option<(Time, Cause)>,
    synced: Option<Time>,
    rules: Arc<Ruleset>,
    /// `mode` of its configuration. Here, all modes have the same rules.
    mode: String,
    /// `clusterCIDR`
    pods: String,
    version: String,
    log: Log,
}

impl Proxy {
    pub fn new(config: Config) -> Self {
        let groups = ["system:serviceaccounts", "system:serviceaccounts:kube-system", "system:authenticated"];
        let user = User::new("system:serviceaccount:kube-system:kube-proxy", groups.map(Into::into).to_vec());
        let client = Client::new(Settings {
            server: config.server,
            address: config.address.clone().into(),
            user: Arc::new(user),
            agent: "kube-proxy".into(),
            host: config.node.clone().into(),
            clock: Clock { epoch: config.epoch },
            rate: None,
        });
        let log = Log::new(Clock { epoch: config.epoch });
        let (mode, version) = ("iptables".to_owned(), kube_api::RELEASE.to_owned());
        let (changed, synced, rules) = Default::default();
        Self {
            config,
            client,
            runs: false,
            is_by_hand: false,
            changed,
            synced,
            rules,
            mode,
            pods: PODS.to_owned(),
            version,
            log,
        }
    }

    fn set_running(&mut self, now: Time, runs: bool, out: &mut Out) {
        if std::mem::replace(&mut self.runs, runs) == runs {
            return;
        }
        self.client.close(out);
        self.client = self.client.restarted();
        (self.changed, self.synced) = (None, None);
        if runs {
            self.client.watch(now, kinds::SERVICES, "", out);
            self.client.watch(now, kinds::ENDPOINT_SLICES, "", out);
            self.changed = Some((now, out.cause()));
        }
    }

    /// Logs the messages at startup (`cmd/kube-proxy/app/server.go`).
    fn log_start(&mut self, now: Time) {
        let (mode, version) = (&self.mode, &self.version);
        let incomplete = "nodePortAddresses is unset; NodePort connections will be accepted on all local IPs. Consider using \
            `--nodeport-addresses primary`";
        for (place, text) in [
            ("server_linux.go:53", format!("\"Using {mode} proxy\"")),
            ("server.go:219", format!("\"Successfully retrieved NodeIPs\" NodeIPs=[{:?}]", self.config.ip)),
            (
                "server.go:256",
                format!("\"Kube-proxy configuration may be incomplete or incorrect\" err={incomplete:?}"),
            ),
            ("server_linux.go:132", format!("\"Using {mode} Proxier\"")),
            ("server.go:527", format!("\"Version info\" version={version:?}")),
            ("config.go:200", "\"Starting service config controller\"".to_owned()),
            ("config.go:106", "\"Starting endpoint slice config controller\"".to_owned()),
        ] {
            match text.contains(" err=") {
                true => self.log.error(now, place, &text),
                false => self.log.info(now, place, &text),
            }
        }
    }

    fn next_sync(&self) -> Option<Time> {
        let (changed, _) = self.changed?;
        // With incomplete caches, it would remove existing rules.
        self.client.synced().then(|| self.synced.map_or(changed, |synced| (synced + SHORTEST).max(changed + GATHERING)))
    }

    fn sync(&mut self, now: Time, out: &mut Out) {
        let Some((_, cause)) = self.changed.take() else { return };
        if self.synced.replace(now).is_none() {
            for controller in ["service config", "endpoint slice config"] {
                let text = format!("\"Caches are synced\" controller={controller:?}");
                self.log.info(now, "shared_informer.go:356", &text);
            }
        }
        let client = &self.client;
        let (services, slices) = (client.cache(&kinds::SERVICES), client.cache(&kinds::ENDPOINT_SLICES));
        let rules = Ruleset { mode: self.mode.clone(), ..build(&self.config.node, &self.pods, services, slices) };
        if rules == *self.rules {
            return;
        }
        self.rules = Arc::new(rules);
        let restore = HostMsg::Restore(Arc::clone(&self.rules));
        out.with_cause(cause, |out| out.send(self.config.host, Msg::from(restore)));
    }
}

impl Actor for Proxy {
    type Msg = Msg;
    type Note = Note;

    fn handle(&mut self, now: Time, input: Input<Msg>, out: &mut Out) {
        if let Some((caller, request)) = health::request(&input)
            && metrics::asks_for_metrics(request)
        {
            return health::reply(caller, metrics::response(&self.rules), out);
        }
        if health::answer(&input, &self.mode, out) {
            return;
        }
        match &input {
            Input::Start => {
                self.log_start(now);
                match self.is_by_hand {
                    true => self.set_running(now, true, out),
                    false => out.send(self.config.host, Msg::from(HostMsg::Begun)),
                }
            }
            Input::Stop => out.exit(0),
            Input::Message { msg: Msg::Host(msg), .. } => {
                if let HostMsg::Process { runs } = msg.message() {
                    self.set_running(now, *runs || self.is_by_hand, out);
                }
            }
            _ => {}
        }
        let notifications = self.client.handle(now, &input, out);
        self.client.log_failed_watch(now, &mut self.log);
        if notifications.iter().any(|notification| matches!(notification, Notification::Changed(_))) {
            self.changed.get_or_insert((now, out.cause()));
        }
        if self.next_sync().is_some_and(|at| at <= now) {
            self.sync(now, out);
        }
    }

    fn next_wakeup(&self) -> Option<Time> {
        [self.client.next_wakeup(), self.next_sync()].into_iter().flatten().min()
    }

    fn crash(&mut self, _lose_unsynced: bool) {
        self.client = self.client.restarted();
        (self.runs, self.changed, self.synced) = (false, None, None);
        // It forgets the rules that it has written, but the kernel keeps them.
        self.rules = Arc::default();
    }

    fn wipe(&mut self) {}
}

impl Daemon for Proxy {
    fn configure(&mut self, invocation: &Invocation) -> Result<(), String> {
        self.version = invocation.release_or(&self.version);
        self.is_by_hand = invocation.account.is_none();
        if let Some(name) = invocation.node_name() {
            self.config.node = name;
        }
        let content = invocation.flag("config").map_or(Ok(&[][..]), |path| invocation.read(path));
        let content = String::from_utf8_lossy(content.map_err(|why| format!("failed complete: {why}"))?).into_owned();
        let config = yaml::documents(&content).map_err(|why| format!("failed complete: {why}"))?;
        // The file replaces the flags (`cmd/kube-proxy/app/options.go`, `Complete`).
        let [kubeconfig, mode, pods] = match config.first() {
            None => ["kubeconfig", "proxy-mode", "cluster-cidr"].map(|flag| invocation.flag(flag)),
            Some(file)
                if file["kind"] != "KubeProxyConfiguration"
                    || file["apiVersion"] != "kubeproxy.config.k8s.io/v1alpha1" =>
            {
                let [kind, version] = ["kind", "apiVersion"].map(|field| file[field].text());
                return Err(format!("failed complete: no kind {kind:?} is registered for version {version:?}"));
            }
            Some(file) => {
                [&file["clientConnection"]["kubeconfig"], &file["mode"], &file["clusterCIDR"]].map(json::Value::as_str)
            }
        };
        self.client.configure(invocation, kubeconfig)?;
        pods.and_then(|pods| pods.split(',').next()).unwrap_or_default().clone_into(&mut self.pods);
        self.mode = match mode.unwrap_or_default() {
            "" => "iptables".into(),
            mode @ ("iptables" | "ipvs" | "nftables") => mode.into(),
            other => {
                let why = "must be iptables, ipvs, nftables or blank (blank means the best-available proxy [currently iptables])";
                return Err(format!("failed validate: KubeProxyConfiguration.Mode: Invalid value: {other:?}: {why}"));
            }
        };
        Ok(())
    }

    fn on_listener(&mut self, process: NodeId, listener: &Arc<Listener>) {
        self.client.on_listener(process, listener);
    }

    fn log(&mut self) -> Option<&mut Log> {
        Some(&mut self.log)
    }

    fn listed_at(&self) -> Option<Time> {
        self.client.listed_at()
    }

    fn summary(&self) -> Summary {
        Summary::of(&self.log).with_watches(&self.client)
    }
}
