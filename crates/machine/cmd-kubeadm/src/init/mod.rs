//! `kubeadm init`: makes this node the control plane of a new cluster (`cmd/kubeadm/app/cmd/init.go`). It consists of
//! phases, which you can skip or run separately.

mod addons;
mod commands;
pub(super) mod files;
pub(super) mod manifests;
mod rbac;
mod settings;
pub(super) mod upload;
pub(super) mod wait;

use std::cell::RefCell;
use std::rc::Rc;

use crate::connection::of_file;
use crate::copycerts;
use crate::kubeconfig::ADMIN;
use crate::pki::Place;
use crate::registration::{self, Registration};
use crate::{options, preflight, token};
use kube_client::cli::Cli;
use kube_client::client::Client;
use kube_client::cmdline::{Command, Flag, RunFuture};
use kube_client::failure::Failure;
use kube_client::kubeconfig::KubeConfig;
use program::Node;
use program::transport::LocalBoxFuture;
use protocol::Quirk;
pub(super) use settings::Settings;

pub use files::of_kubelet;
pub(super) use upload::{BINDINGS, BOOTSTRAPPERS, ROLES};

static FLAGS: [Flag; 8] = [
    Flag::list("apiserver-cert-extra-sans", "more names and addresses that the API server's certificate is good for"),
    Flag::text("config", "path to a configuration file"),
    Flag::text("control-plane-endpoint", "a stable IP address or DNS name for the control plane"),
    Flag::text("kubernetes-version", "the release of the control plane").default("stable-1"),
    Flag::text("pod-network-cidr", "the IP addresses for pods; if set, every node is given a part of them"),
    Flag::text("service-cidr", "the IP addresses for services").default("10.96.0.0/12"),
    Flag::text("service-dns-domain", "the domain for services").default("cluster.local"),
    Flag::text("token", "the token for nodes that join; a random one if not set"),
];

static CERTIFICATE_KEY: [Flag; 3] = [
    Flag::text("certificate-key", "the key that the uploaded certificates are encrypted with; a random one if not set"),
    Flag::switch("skip-certificate-key-print", "don't print that key"),
    Flag::switch("upload-certs", "upload what all control plane nodes share to the Secret kubeadm-certs"),
];

static TOKEN_TTL: [Flag; 2] = [
    Flag::new(
        "token-ttl",
        kube_client::cmdline::Kind::Duration,
        "24h0m0s",
        "how long the token is good; 0 is for ever",
    ),
    Flag::switch("skip-token-print", "don't print the token"),
];

const ALL_FLAGS: &[&[Flag]] = &[
    &FLAGS,
    &CERTIFICATE_KEY,
    &TOKEN_TTL,
    &options::ADVERTISE,
    &options::CERTIFICATE_FOLDER,
    &options::DRY_RUN,
    &options::FEATURE_GATES,
    &options::IMAGE_REPOSITORY,
    &options::PATCHES,
    &options::SKIP_PHASES,
    &preflight::IGNORE,
    &registration::NAME,
    &registration::SOCKET,
];

/// The flags that only single phases have.
static PHASE_FLAGS: [Flag; 3] = [
    Flag::text("kubeconfig", "kubeconfig file to use when talking to the cluster").default(ADMIN),
    Flag::text("kubeconfig-dir", "the directory for the kubeconfig files").default("/etc/kubernetes").unsupported(),
    Flag::switch("print-manifest", "print the objects of an add-on instead of installing them"),
];

pub static INIT: Command = Command {
    children: &[&commands::PHASE],
    ..Command::leaf(
        "init",
        "[flags]",
        "Run this command in order to set up the Kubernetes control plane",
        ALL_FLAGS,
        |cli| Box::pin(async move { init(&cli).await }),
    )
}
.long(
    "Makes this node the control plane of a new cluster, in these phases:

preflight                    Run pre-flight checks
certs                        Certificate generation
kubeconfig                   Generate all kubeconfig files necessary to establish the control plane and the admin
etcd                         Generate static Pod manifest file for local etcd
control-plane                Generate all static Pod manifest files necessary to establish the control plane
kubelet-start                Write kubelet settings and (re)start the kubelet
wait-control-plane           Wait for the control plane to start
upload-config                Upload the kubeadm and kubelet configuration to ConfigMaps
upload-certs                 Upload certificates to kubeadm-certs
mark-control-plane           Mark a node as a control-plane
bootstrap-token              Generates bootstrap tokens used to join a node to a cluster
kubelet-finalize             Updates settings relevant to the kubelet after TLS bootstrap
addon                        Install required addons for passing conformance tests
show-join-command            Show the join command for control-plane and worker node",
);

/// A phase: its name, its description, and its function.
struct Phase {
    name: &'static str,
    run: for<'a> fn(&'a Init) -> LocalBoxFuture<'a, Result<(), Failure>>,
}

const fn phase(name: &'static str, run: for<'a> fn(&'a Init) -> LocalBoxFuture<'a, Result<(), Failure>>) -> Phase {
    Phase { name, run }
}

static PHASES: [Phase; 14] = [
    phase("preflight", |init| Box::pin(preflight(init))),
    phase("certs", |init| Box::pin(files::certificates(init))),
    phase("kubeconfig", |init| Box::pin(files::kubeconfigs(init))),
    phase("etcd", |init| Box::pin(manifests::etcd(init))),
    phase("control-plane", |init| Box::pin(manifests::control_plane(init))),
    phase("kubelet-start", |init| Box::pin(files::start_kubelet(init))),
    phase("wait-control-plane", |init| Box::pin(wait::control_plane(init))),
    phase("upload-config", |init| Box::pin(upload::configuration(init))),
    phase("upload-certs", |init| Box::pin(upload::certificates(init))),
    phase("mark-control-plane", |init| Box::pin(upload::mark(init))),
    phase("bootstrap-token", |init| Box::pin(rbac::bootstrap_token(init))),
    phase("kubelet-finalize", |init| Box::pin(files::finalize_kubelet(init))),
    phase("addon", |init| Box::pin(addons::install(init))),
    phase("show-join-command", |init| Box::pin(show_join_command(init))),
];

/// The state of `init`, or of `join`, which shares some of the phases.
pub(super) struct Init {
    pub(super) cli: Rc<Cli>,
    pub(super) node: Rc<dyn Node>,
    pub(super) settings: Settings,
    /// The result of [`Settings::outside`].
    outside: String,
    /// The key that encrypts uploaded certificates.
    certificate_key: String,
    /// Whether the node joins an existing control plane.
    joins: bool,
    /// The only sub-phase to run, as in `kubeadm init phase certs apiserver`.
    only_part: Option<String>,
    /// The phase or sub-phase that is running, such as `certs/apiserver`. An error begins with its name.
    running: RefCell<String>,
}

impl Init {
    fn new(cli: &Rc<Cli>) -> Result<Self, Failure> {
        let node = cli.node.clone().ok_or_else(|| Failure::plain("this machine is no node"))?;
        let settings = Settings::of(cli, &*node)?;
        Ok(Self::of(cli, &node, settings, false))
    }

    /// Creates the state for a node with these settings.
    pub(super) fn of(cli: &Rc<Cli>, node: &Rc<dyn Node>, settings: Settings, joins: bool) -> Self {
        let outside = settings.outside();
        let certificate_key = match cli.flags.text("certificate-key") {
            "" => copycerts::new_key(&cli.process),
            key => key.to_owned(),
        };
        let (cli, node) = (cli.clone(), node.clone());
        Self { cli, node, settings, outside, certificate_key, joins, only_part: None, running: RefCell::default() }
    }

    /// The phases to leave out. The flag takes precedence over the file.
    fn skipped(&self) -> Vec<String> {
        match self.cli.flags.list("skip-phases") {
            given if given.is_empty() => crate::configuration::texts(&self.settings.file.init["skipPhases"]),
            given => given,
        }
    }

    /// Begins a sub-phase, such as `certs apiserver`. Returns false if it has to be left out.
    fn begin(&self, phase: &str, part: &str) -> bool {
        let name = format!("{phase}/{part}");
        let is_wanted = match &self.only_part {
            Some(only) => only == part,
            None => !self.skipped().contains(&name),
        };
        self.running.replace(name);
        is_wanted
    }

    /// Prints the line of a phase itself, which a single sub-phase does not run (`phases/workflow/runner.go`,
    /// `computePhaseRunFlags`).
    fn announce(&self, line: impl std::fmt::Display) {
        if self.only_part.is_none() {
            self.say(line);
        }
    }

    async fn run(&self, phase: &Phase) -> Result<(), Failure> {
        self.running.replace(phase.name.to_owned());
        (phase.run)(self).await.map_err(|failure| match failure {
            Failure::Silent(code) => Failure::Silent(code),
            failure => failure.because(format_args!("error execution phase {}: ", self.running.borrow())),
        })
    }

    fn is_lenient(&self) -> bool {
        self.cli.revision.keeps(Quirk::LenientPhases)
    }

    /// The node's properties for certificates and kubeconfig files.
    fn place(&self) -> Place<'_> {
        let Settings { name, address, .. } = &self.settings;
        Place { name, address, endpoint: &self.outside, revision: self.cli.revision }
    }

    pub(super) fn say(&self, words: impl std::fmt::Display) {
        self.cli.println(words);
    }

    /// Waits for the duration of a step in milliseconds.
    async fn takes(&self, millis: u64) {
        self.cli.process.sleep(millis * 1_000).await;
    }

    pub(super) fn client(&self) -> Result<Rc<Client>, Failure> {
        let given = self.cli.flags.changed("kubeconfig").then(|| self.cli.flags.text("kubeconfig"));
        of_file(&self.cli, given.unwrap_or(ADMIN))
    }

    /// Pulls the images of the control plane.
    pub(super) async fn pull_images(&self) -> Result<(), Failure> {
        self.say("[preflight] Pulling images required for setting up a Kubernetes cluster");
        self.say("[preflight] This might take a minute or two, depending on the speed of your internet connection");
        self.say("[preflight] You can also perform this action beforehand using 'kubeadm config images pull'");
        self.takes(9_000).await;
        preflight::conclude(
            &self.cli,
            vec![preflight::images(&self.settings.version), preflight::registry(&self.settings)],
        )
        .await
    }

    /// Writes a file and creates its directories. With `--dry-run`, the file is in a temporary directory.
    fn write(&self, path: &str, content: impl Into<Vec<u8>>) -> Result<(), Failure> {
        let files = self.cli.process.fs();
        let path = self.settings.path(path);
        let written = files.mkdir_all(shell::path::parent(&path)).and_then(|()| files.write(&path, content));
        written.map_err(|why| Failure::plain(format!("unable to write {path}: {why}")))
    }
}

async fn init(cli: &Rc<Cli>) -> Result<(), Failure> {
    if let [word, ..] = cli.args() {
        return Err(Failure::plain(format!("unknown command {} for \"kubeadm init\"", go_compat::quote(word))));
    }
    let init = Init::new(cli)?;
    let skipped = init.skipped();
    if let Some(unknown) = skipped.iter().find(|name| !commands::is_phase(name)) {
        return Err(Failure::plain(format!("invalid phase name: {unknown}")));
    }
    init.say(format_args!("[init] Using Kubernetes version: {}", init.settings.version));
    for phase in &PHASES {
        let is_part = |name: &String| name == phase.name;
        if !skipped.iter().any(is_part) {
            init.run(phase).await?;
        }
    }
    Ok(())
}

/// Runs a single phase or sub-phase.
fn run_alone(cli: Rc<Cli>) -> RunFuture {
    Box::pin(async move {
        if !cli.revision.keeps(Quirk::LenientPhases) {
            check_words(&cli)?;
        }

        // The words after `kubeadm init phase`.
        let mut names = cli.path.split(' ').skip(3).chain(cli.args().iter().map(String::as_str));
        let (name, part) = (names.next(), names.next());
        let mut init = Init::new(&cli)?;
        if part != Some("all") {
            init.only_part = part.map(str::to_owned);
        }

        match PHASES.iter().find(|phase| Some(phase.name) == name) {
            Some(phase) => init.run(phase).await,
            None => Ok(()),
        }
    })
}

/// Refuses an unknown sub-phase, and a phase that needs one (`phases/workflow/runner.go`, `BindToCommand`).
fn check_words(cli: &Cli) -> Result<(), Failure> {
    if let [word, ..] = cli.args() {
        return Err(Failure::plain(format!("unknown command {} for \"{}\"", go_compat::quote(word), cli.path)));
    }
    if cli.command.children.is_empty() {
        return Ok(());
    }

    let words: Vec<String> = cli.path.split(' ').skip(1).map(str::to_owned).collect();
    cli.print(crate::help::help(&kube_client::cmdline::find(&crate::ROOT, &words)));
    Err(Failure::plain("\nerror: subcommand is required"))
}

async fn preflight(init: &Init) -> Result<(), Failure> {
    init.say("[preflight] Running pre-flight checks");
    let cli = &*init.cli;
    let node = Registration(&init.settings.file.init);
    node.check_name(cli, &*init.node)?;
    let mut checks = preflight::machine(cli, &node).await?;
    checks.push(preflight::release(&init.settings.version, &crate::release(cli)));
    for port in [6443, 10_259, 10_257] {
        checks.push(preflight::port(cli, port).await);
    }
    for name in manifests::NAMES {
        checks.push(preflight::file_available(cli, &manifests::path(name)));
    }
    for port in [10_250, 2379, 2380] {
        checks.push(preflight::port(cli, port).await);
    }
    checks.push(preflight::dir_available(cli, "/var/lib/etcd"));
    preflight::conclude_for(cli, &node, checks).await?;
    if init.settings.dry_run {
        init.say("[preflight] Would pull the required images (like 'kubeadm config images pull')");
        return Ok(());
    }
    init.pull_images().await
}

async fn show_join_command(init: &Init) -> Result<(), Failure> {
    if init.settings.dry_run {
        init.say("[dryrun] Finished dry-running successfully. Above are the resources that would be created");
        return Ok(());
    }
    let mut flags = kube_client::cmdline::Flags::of(crate::connection::KUBECONFIG.iter().collect());
    flags.parse(&[format!("--kubeconfig={ADMIN}")]).map_err(Failure::plain)?;
    let config = KubeConfig::load(&init.cli.process, &flags)?;
    let shown = if init.cli.flags.bool("skip-token-print") { "<value withheld>" } else { &init.settings.token };
    let [join, hash] = token::join_command(&config, shown)
        .ok_or_else(|| Failure::plain("failed to get join command: the kubeconfig file names no authority"))?;
    let key = &init.certificate_key;
    let key = if init.cli.flags.bool("skip-certificate-key-print") { "<value withheld>" } else { key };
    let others = match (init.settings.endpoint.is_empty(), init.cli.flags.bool("upload-certs")) {
        (true, _) => String::new(),
        (false, true) => format!(
            "Any number of control-plane nodes can join, by running this on each as root:

  {join} \\
\t{hash} \\
\t--control-plane --certificate-key {key}

Whoever has the certificate key can read what only the control plane should know: keep it secret. The uploaded
certificates are deleted after two hours. If they are needed later,
\"kubeadm init phase upload-certs --upload-certs\" uploads them again.

"
        ),
        (false, false) => format!(
            "Any number of control-plane nodes can join, once the certificate authorities and the keys of service
accounts have been copied to each, by running this there as root:

  {join} \\
\t{hash} \\
\t--control-plane 

"
        ),
    };
    init.say(format_args!(
        "
Your Kubernetes control-plane has initialized successfully!

kubectl finds the cluster once the administrator's kubeconfig is where it looks:

  mkdir -p $HOME/.kube
  cp -i {ADMIN} $HOME/.kube/config

Or, for this shell alone:

  export KUBECONFIG={ADMIN}

Nodes stay NotReady until the cluster has a network for its pods. Deploy one with
\"kubectl apply -f [podnetwork].yaml\"; there is a choice of them at
  https://kubernetes.io/docs/concepts/cluster-administration/addons/

{others}Then any number of worker nodes can join, by running this on each as root:

{join} \\
\t{hash} "
    ));
    Ok(())
}
