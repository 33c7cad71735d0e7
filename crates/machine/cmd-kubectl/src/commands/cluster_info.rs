//! `kubectl cluster-info` (`k8s.io/kubectl/pkg/cmd/clusterinfo`).

use std::rc::Rc;

use json::Value;

use crate::builder::{Wanted, list};
use crate::cli::Cli;
use crate::client::{Body, Client};
use crate::cmdline::{Command, Flag, Kind};
use crate::failure::Failure;
use crate::generate::known;
use crate::print::Format;
use go_compat::go_json::Order;

static DUMP_FLAGS: [Flag; 8] = [
    Flag::switch("all-namespaces", "use all namespaces").short('A'),
    Flag::list("namespaces", "these namespaces"),
    Flag::text("output", "json or yaml").short('o').default("json"),
    Flag::text("output-directory", "directory to write to; - is standard output"),
    Flag::new("pod-running-timeout", Kind::Duration, "20s", "how long to wait for a pod that runs").unsupported(),
    Flag::switch("allow-missing-template-keys", "ignore missing fields in templates").default("true"),
    Flag::switch("show-managed-fields", "keep managedFields in the output"),
    Flag::text("template", "template or template file for -o go-template"),
];

pub static CLUSTER_INFO: Command =
    Command::leaf("cluster-info", "[flags]", "Show the addresses of the control plane and its services", &[], |cli| {
        Box::pin(async move { info(&cli).await })
    })
    .children(&[&DUMP]);

static DUMP: Command = Command::leaf(
    "dump",
    "[flags]",
    "Dump cluster information for debugging",
    &[&DUMP_FLAGS],
    |cli| Box::pin(async move { dump(&cli).await }),
)
.long(
    "Dump cluster information for debugging: nodes, events and workloads. By default the command prints the current \
         namespace and kube-system to standard output.\n\n It also prints the logs of all pods.",
)
.examples(&[
    ("To standard output", "kubectl cluster-info dump"),
    ("To a directory", "kubectl cluster-info dump --output-directory=/tmp/cluster"),
    ("All namespaces", "kubectl cluster-info dump --all-namespaces"),
]);

pub async fn info(cli: &Cli) -> Result<(), Failure> {
    let found = services(cli).await;
    let server = cli.client().await.map(|client| client.server()).unwrap_or_default();
    if let Ok(services) = &found {
        cli.println(format_args!("Kubernetes control plane is running at {server}"));
        for (name, path) in services {
            cli.println(format_args!("{name} is running at {server}{path}"));
        }
    }
    cli.print("\nTo further debug and diagnose cluster problems, use 'kubectl cluster-info dump'.\n");
    found.map(|_| ())
}

/// The labeled cluster services with the URLs of their proxies.
async fn services(cli: &Cli) -> Result<Vec<(String, String)>, Failure> {
    let discovery = cli.discovery().await?;
    let client = cli.client().await?;
    let resource = discovery.find("services").await?;
    let label = "kubernetes.io/cluster-service=true".to_owned();
    let wanted = Wanted { label_selector: label, ..Wanted::default() };
    let found = list(&client, &resource, "kube-system", &wanted, "application/json", &[]).await?;
    let mut all = Vec::new();
    for service in found["items"].items() {
        let metadata = &service["metadata"];
        let name = metadata["name"].text();
        let shown = metadata["labels"]["kubernetes.io/name"].as_str().unwrap_or(name);
        let port = service["spec"]["ports"][0]["name"].text();
        let link = if port.is_empty() { name.to_owned() } else { format!("{name}:{port}") };
        all.push((shown.to_owned(), format!("/api/v1/namespaces/kube-system/services/{link}/proxy")));
    }
    Ok(all)
}

/// The resources in a dump of each namespace, with their file names.
const DUMPED: [(&str, &str, &str); 7] = [
    ("", "events", "events"),
    ("", "replicationcontrollers", "replication-controllers"),
    ("", "services", "services"),
    ("apps", "daemonsets", "daemonsets"),
    ("apps", "deployments", "deployments"),
    ("apps", "replicasets", "replicasets"),
    ("", "pods", "pods"),
];

/// Writes a dump to files in a directory, or to standard output.
struct Dump<'a> {
    cli: &'a Cli,
    format: Format,
    directory: &'a str,
    is_first: bool,
}

impl Dump<'_> {
    fn write(&self, name: &str, text: impl AsRef<[u8]>) -> Result<(), Failure> {
        if matches!(self.directory, "" | "-") {
            self.cli.print(text);
            return Ok(());
        }
        let file = shell::path::join(&self.cli.process.path(self.directory), name);
        let files = self.cli.process.fs();
        let written = files.mkdir_all(shell::path::parent(&file)).and_then(|()| files.write(&file, text.as_ref()));
        written.map_err(|error| Failure::plain(format!("open {file}: {}", error.to_string().to_lowercase())))
    }

    fn object(&mut self, name: &str, value: &Value) -> Result<(), Failure> {
        let extension = match self.format {
            Format::Json => "json",
            Format::Yaml => "yaml",
            _ => "txt",
        };
        let mut text = self.format.object(self.cli, value, Order::Kept)?;
        if !std::mem::take(&mut self.is_first) && matches!(self.format, Format::Yaml) {
            text.insert_str(0, "---\n");
        }
        self.write(&format!("{name}.{extension}"), text)
    }
}

pub async fn dump(cli: &Cli) -> Result<(), Failure> {
    let directory = cli.flags.text("output-directory");
    let mut dump = Dump { cli, format: Format::of(cli)?, directory, is_first: true };
    let client = cli.client().await?;
    let everything = Wanted::default();
    let nodes = known("", "v1", "nodes", "Node", false);
    dump.object("nodes", &list(&client, &nodes, "", &everything, "application/json", &[]).await?)?;
    let mut namespaces = cli.flags.list("namespaces");
    if cli.flags.bool("all-namespaces") {
        let all = known("", "v1", "namespaces", "Namespace", false);
        let all = list(&client, &all, "", &everything, "application/json", &[]).await?;
        let all = all["items"].items().iter();
        namespaces = all.filter_map(|one| one["metadata"]["name"].as_str().map(str::to_owned)).collect();
    } else if namespaces.is_empty() {
        namespaces = vec!["kube-system".to_owned(), cli.namespace()?];
    }
    for namespace in namespaces {
        for (group, plural, file) in DUMPED {
            let resource = Rc::new(known(group, "v1", plural, "", true));
            let all = list(&client, &resource, &namespace, &everything, "application/json", &[]).await?;
            dump.object(&format!("{namespace}/{file}"), &all)?;
            for pod in all["items"].items().iter().filter(|_| plural == "pods") {
                let name = pod["metadata"]["name"].text();
                let logs = logs(&client, &resource.at(&namespace, name), pod).await;
                dump.write(&format!("{namespace}/{name}/logs.txt"), logs)?;
            }
        }
    }
    if !matches!(directory, "" | "-") {
        cli.println(format_args!("Cluster info dumped to {directory}"));
    }
    Ok(())
}

/// The logs of all containers in a pod, each with a line before and after it that names the container.
async fn logs(client: &Client, path: &str, pod: &Value) -> Vec<u8> {
    let mut all = Vec::new();
    let (name, namespace) = (&pod["metadata"]["name"], &pod["metadata"]["namespace"]);
    let title = format!("{}/{}", namespace.text(), name.text());
    for field in ["initContainers", "containers"] {
        for container in pod["spec"][field].items() {
            let container = container["name"].text();
            all.extend(format!("==== START logs for container {container} of pod {title} ====\n").bytes());
            match client.call("GET", &format!("{path}/log?container={container}"), "*/*", Body::None).await {
                Ok(text) => all.extend_from_slice(&text),
                Err(failure) => all.extend(format!("Request log error: {}\n", failure.text()).bytes()),
            }
            all.extend(format!("==== END logs for container {container} of pod {title} ====\n").bytes());
        }
    }
    all
}
