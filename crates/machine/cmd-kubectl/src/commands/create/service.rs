//! `kubectl create service`.

use json::{Value, json};

use crate::cli::Cli;
use crate::cmdline::{Command, Flag};
use crate::failure::Failure;
use crate::generate::{DRY_RUN, MAKE, Made, PRINT, int_or_text, known, one_name};

static TCP: [Flag; 1] = [Flag::list("tcp", "ports as PORT[:TARGET]")];
static CLUSTER_IP_FLAGS: [Flag; 1] = [Flag::text("clusterip", "address of the service, or None for a headless one")];
static NODE_PORT_FLAGS: [Flag; 1] = [Flag::int("node-port", "0", "port on every node")];
static EXTERNAL_FLAGS: [Flag; 1] = [Flag::text("external-name", "name outside of the cluster")];

pub static SERVICE: Command = Command::group(
    "service",
    "[flags]",
    "Create a Service",
    &[&CLUSTER_IP, &EXTERNAL_NAME, &LOAD_BALANCER, &NODE_PORT],
)
.aliases(&["svc"]);

static CLUSTER_IP: Command = Command::leaf(
    "clusterip",
    "NAME [--tcp=<port>:<targetPort>] [--dry-run=server|client|none]",
    "Create a Service of type ClusterIP",
    &[&TCP, &CLUSTER_IP_FLAGS, &DRY_RUN, &PRINT, &MAKE],
    |cli| Box::pin(async move { create(&cli, "ClusterIP").await }),
);
static NODE_PORT: Command = Command::leaf(
    "nodeport",
    "NAME [--tcp=port:targetPort] [--dry-run=server|client|none]",
    "Create a Service of type NodePort",
    &[&TCP, &NODE_PORT_FLAGS, &DRY_RUN, &PRINT, &MAKE],
    |cli| Box::pin(async move { create(&cli, "NodePort").await }),
);
static LOAD_BALANCER: Command = Command::leaf(
    "loadbalancer",
    "NAME [--tcp=port:targetPort] [--dry-run=server|client|none]",
    "Create a Service of type LoadBalancer",
    &[&TCP, &DRY_RUN, &PRINT, &MAKE],
    |cli| Box::pin(async move { create(&cli, "LoadBalancer").await }),
);
static EXTERNAL_NAME: Command = Command::leaf(
    "externalname",
    "NAME --external-name external.name [--dry-run=server|client|none]",
    "Create a Service of type ExternalName",
    &[&TCP, &EXTERNAL_FLAGS, &DRY_RUN, &PRINT, &MAKE],
    |cli| Box::pin(async move { create(&cli, "ExternalName").await }),
);

async fn create(cli: &Cli, kind: &str) -> Result<(), Failure> {
    let name = one_name(cli)?;
    let (tcp, address, external) =
        (cli.flags.list("tcp"), cli.flags.text("clusterip"), cli.flags.text("external-name"));
    if kind == "ExternalName" && !cli.flags.changed("external-name") {
        return Err(Failure::plain("required flag(s) \"external-name\" not set"));
    }
    if !external.is_empty() && !is_domain(external) {
        return Err(Failure::plain(format!("invalid service external name {external}")));
    }
    if address != "None" && tcp.is_empty() && kind != "ExternalName" {
        return Err(Failure::plain("at least one tcp port specifier must be provided"));
    }
    let ports: Vec<Value> = tcp.iter().map(|text| port(text, cli.flags.int("node-port"))).collect::<Result<_, _>>()?;
    let labels = json!({"app": name});
    let mut spec = json!({});
    if !ports.is_empty() {
        spec["ports"] = ports.into();
    }
    spec["selector"] = labels.clone();
    if !address.is_empty() {
        spec["clusterIP"] = address.into();
    }
    spec["type"] = kind.into();
    if !external.is_empty() {
        spec["externalName"] = external.into();
    }
    let fields = json!({"metadata": {"labels": labels}, "spec": spec, "status": {"loadBalancer": {}}});
    let made = Made::new(cli, known("", "v1", "services", "Service", true), &name, fields)?;
    made.create(cli, &format!("failed to create {kind} service: ")).await
}

/// Whether a text is a valid DNS name.
fn is_domain(text: &str) -> bool {
    let fits = |part: &str| {
        part.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-')
            && !part.is_empty()
            && !part.starts_with('-')
            && !part.ends_with('-')
    };
    text.split('.').all(fits)
}

fn port(text: &str, node_port: i64) -> Result<Value, Failure> {
    let (number, target) = text.split_once(':').unwrap_or((text, text));
    let wrong = |text: &str| {
        let is_number = !text.is_empty() && text.chars().all(|c| c.is_ascii_digit());
        let why = if is_number { "value out of range" } else { "invalid syntax" };
        Failure::plain(format!("strconv.ParseUint: parsing {}: {why}", go_compat::quote(text)))
    };
    let port: u16 = number.parse().map_err(|_| wrong(number))?;
    let target = int_or_text(target);
    if target.as_i64().is_some_and(|target| !(1..=65_535).contains(&target)) {
        return Err(Failure::plain("must be between 1 and 65535, inclusive"));
    }
    let mut port = json!({"name": text.replace(':', "-"), "protocol": "TCP", "port": port, "targetPort": target});
    if node_port != 0 {
        port["nodePort"] = node_port.into();
    }
    Ok(port)
}
