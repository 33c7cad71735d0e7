//! `minikube` (`github.com/kubernetes/minikube`, `cmd/minikube/cmd`).

mod addons;
mod dashboard;
mod image;
mod profile;
mod service;
mod tunnel;

use crate::cluster::{self, Node, pass};
use profile::State;
use shell::Process;
use shell::options::{self, Options, Spec, Style};

const VERSION: &str = "v1.37.0";

const OPTIONS: Spec = Spec::new(
    "-p --profile NAME, -n --namespace --node NAME, --url, --https, --all, --addons NAMES, --kubernetes-version VERSION, \
     --nodes N, --short, -t --tag NAME, -f --file FILE, -h --help",
)
.inert(
    "-d --driver --vm-driver NAME, --force, --purge, --alsologtostderr, -v --v N, --wait WHAT, --interactive, \
     --delete-on-failure, --embed-certs, -c --cleanup, --overwrite, --daemon",
)
.unsupported(
    "--cpus N, --memory SIZE, --disk-size SIZE, --container-runtime NAME, --cni NAME, --network-plugin NAME, --ha, \
     --extra-config SETTING, --feature-gates GATES, --mount, --mount-string PATHS, --ports PORTS, \
     --insecure-registry HOST, -o --output FORMAT, --format TEMPLATE, --port N, --bind-address ADDRESS",
)
.style(Style::Pflag);

const HELP: &str = "\
Prepares the simulated cluster as minikube prepares its own. It creates no cluster.

Commands:
  start       Adds the context \"minikube\" and a default StorageClass
  status      Shows the state of the control plane
  stop        Marks the cluster as stopped, and removes the context
  delete      Marks the cluster as deleted, and removes the context
  dashboard   Opens a list of workloads and Services
  ip          Prints the address of the control plane node
  service     Opens a Service in the preview; --url prints its address
  tunnel      Gives Services of type LoadBalancer an address while it runs
  addons      list, enable or disable
  image       load, build or ls
  node        list
  profile     list
  ssh         Opens a shell on a node
  kubectl     Runs kubectl
  version     Prints the version
";

/// The exit codes of `pkg/minikube/reason`.
const PROGRAM_ERROR: i32 = 10;
const USAGE: i32 = 14;
const GUEST_ERROR: i32 = 80;
const NOT_RUNNING: i32 = 83;
const NO_PROFILE: i32 = 85;

/// The exit code of a command that has printed why it failed.
type Done<T = ()> = Result<T, i32>;

/// A call of `minikube`.
struct Minikube<'a> {
    process: &'a Process,
    options: Options,
    profile: String,
}

pub async fn run(process: &Process) -> i32 {
    let words: Vec<&str> = process.args.iter().skip(1).map(String::as_str).collect();
    if let ["kubectl", "--", rest @ ..] | ["kubectl", rest @ ..] = &words[..] {
        return pass(process, &[&["kubectl"], rest].concat()).await;
    }
    let options = match options::parse(process, &OPTIONS, process.args.get(1..).unwrap_or_default()) {
        Ok(options) => options,
        Err(why) => {
            process.eprint(format!("Error: {why}\nSee 'minikube --help' for usage.\n"));
            return USAGE;
        }
    };
    let profile = options.value("--profile").or(process.var("MINIKUBE_PROFILE")).unwrap_or("minikube").to_owned();
    let code = Minikube { process, options, profile }.command().await.err().unwrap_or(0);
    process.stdout.flush().await;
    code
}

impl Minikube<'_> {
    async fn command(&self) -> Done {
        let words: Vec<&str> = self.options.operands.iter().map(String::as_str).collect();
        if self.profile.is_empty() || !self.profile.chars().all(|c| c.is_ascii_alphanumeric() || c == '-') {
            return Err(self.exit(
                "MK_USAGE",
                USAGE,
                "Only alphanumeric and dashes '-' are permitted in a profile name.",
            ));
        }
        match words[..] {
            _ if self.options.has("--help") => self.print(HELP),
            [] | ["help", ..] => self.print(HELP),
            ["version"] if self.options.has("--short") => self.print(format!("{VERSION}\n")),
            ["version"] => self.print(format!("minikube version: {VERSION}\n")),
            ["start"] => self.start().await?,
            ["status"] => self.status().await?,
            ["stop"] => self.stop().await?,
            ["delete"] => self.delete().await?,
            ["profile"] => self.print(format!("{}\n", self.profile)),
            ["profile", "list"] => self.list_profiles().await?,
            ["ip"] => self.print(format!("{}\n", self.node().await?.address)),
            ["node", "list"] => {
                self.running().await?.iter().for_each(|node| self.print(format!("{}\t{}\n", node.name, node.address)));
            }
            ["ssh", ref command @ ..] => {
                self.pass(&[&["ssh", &self.node().await?.name, "--"], command].concat()).await?
            }
            ["service", "list"] => self.list_services().await?,
            ["service", ref names @ ..] => self.open_services(names).await?,
            ["tunnel"] => self.tunnel().await?,
            ["dashboard"] => self.dashboard().await?,
            ["addons", "list"] => self.list_addons().await?,
            ["addons", verb @ ("enable" | "disable"), name] => {
                self.running().await?;
                self.switch_addon(name, verb == "enable").await?;
            }
            ["image", "load", ref images @ ..] if !images.is_empty() => self.load_images(images).await?,
            ["image", "build", folder] => self.build_image(folder).await?,
            ["image", "ls" | "list"] => self.list_images().await?,
            ["docker-env" | "podman-env"] => {
                self.process.notice(
                    "Kubarium's nodes run containerd, so docker cannot build images in them: build as usual, then run \
                     minikube image load NAME.",
                );
                return Err(self.exit("MK_USAGE", USAGE, "The nodes have no Docker daemon."));
            }
            _ => {
                let command = words.join(" ");
                options::unknown(self.process, &command);
                self.process.eprint(format!(
                    "Error: unknown command \"{command}\" for \"minikube\"\nRun 'minikube --help' for usage.\n"
                ));
                return Err(USAGE);
            }
        }
        Ok(())
    }

    fn print(&self, text: impl AsRef<[u8]>) {
        self.process.stdout.put(text);
    }

    /// Prints a step. Only a terminal gets the symbol (`pkg/minikube/out`).
    fn say(&self, symbol: &str, text: &str) {
        match self.process.stdout_is_terminal() {
            true => self.print(format!("{symbol}  {text}\n")),
            false => self.print(format!("* {text}\n")),
        }
    }

    /// Prints why the command ends, and returns `code`.
    fn exit(&self, reason: &str, code: i32, why: &str) -> i32 {
        let symbol = if self.process.stderr.is_terminal() { "❌ " } else { "X" };
        self.process.eprint(format!("\n{symbol} Exiting due to {reason}: {why}\n\n"));
        code
    }

    async fn pass(&self, words: &[&str]) -> Done {
        match pass(self.process, words).await {
            0 => Ok(()),
            code => Err(code),
        }
    }

    async fn nodes(&self) -> Done<Vec<Node>> {
        let nodes = cluster::nodes(self.process).await.map_err(|why| self.exit("GUEST_STATUS", GUEST_ERROR, &why))?;
        cluster::explain(self.process, &nodes);
        Ok(nodes)
    }

    /// The nodes, unless you have stopped or deleted the cluster.
    async fn running(&self) -> Done<Vec<Node>> {
        match self.state() {
            State::Running => self.nodes().await,
            State::Stopped => {
                self.say("🤷", &format!("The control-plane node {} host is not running: state=Stopped", self.profile));
                self.say("👉", "To start a cluster, run: \"minikube start\"");
                Err(NOT_RUNNING)
            }
            State::Deleted => Err(self.no_profile()),
        }
    }

    /// The node of `--node`, or else the control plane node.
    async fn node(&self) -> Done<Node> {
        let name = self.options.value("--node").filter(|name| *name != self.profile);
        let found = self.running().await?.into_iter().find(|node| name.is_none_or(|name| node.name == name));
        let why = format!("Could not find node {}", name.unwrap_or_default());
        found.ok_or_else(|| self.exit("GUEST_NODE_RETRIEVE", GUEST_ERROR, &why))
    }

    /// Prints a table, whose first row is the heading.
    fn table(&self, rows: &[Vec<String>]) {
        let width = |column: usize| rows.iter().map(|row| row[column].chars().count()).max().unwrap_or(0);
        let widths: Vec<usize> = (0..rows.first().map_or(0, Vec::len)).map(width).collect();
        let rule = |left: &str, middle: &str, right: &str| {
            let parts: Vec<String> = widths.iter().map(|width| "─".repeat(width + 2)).collect();
            self.print(format!("{left}{}{right}\n", parts.join(middle)));
        };
        rule("┌", "┬", "┐");
        for (at, row) in rows.iter().enumerate() {
            let cell = |(cell, width): (&String, &usize)| match at {
                0 => format!(" {cell:^width$} │"),
                _ => format!(" {cell:<width$} │"),
            };
            self.print(format!("│{}\n", row.iter().zip(&widths).map(cell).collect::<String>()));
            if at == 0 {
                rule("├", "┼", "┤");
            }
        }
        rule("└", "┴", "┘");
    }
}

fn row<const N: usize>(cells: [&str; N]) -> Vec<String> {
    cells.map(str::to_owned).to_vec()
}
