//! `kubectl expose`: creates a Service for a workload (`k8s.io/kubectl/pkg/cmd/expose`).

use json::{Value, json};

use crate::builder::{Info, NOTHING_NAMED, Wanted, find};
use crate::change::{pod_spec, write};
use crate::cli::Cli;
use crate::client::Body;
use crate::cmdline::{Command, Flag};
use crate::failure::Failure;
use crate::generate::{DRY_RUN, DryRun, FILES, PRINT, RECORD, int_or_text, known, pairs, save_config, typed};
use crate::print::{Format, report};
use go_compat::go_json::Order;

static FLAGS: [Flag; 15] = [
    Flag::text("cluster-ip", "address of the service, or None"),
    Flag::text("external-ip", "further address of the service"),
    Flag::text("field-manager", "name of the manager that owns the fields").default("kubectl-expose"),
    Flag::text("labels", "labels of the service as KEY=value pairs").short('l'),
    Flag::text("load-balancer-ip", "address of the load balancer"),
    Flag::text("name", "name of the service"),
    Flag::text("override-type", "how --overrides is merged: json, merge or strategic").default("merge"),
    Flag::text("overrides", "JSON to merge into the object"),
    Flag::text("port", "port of the service"),
    Flag::text("protocol", "protocol of the service").default(""),
    Flag::switch("save-config", "save the configuration in an annotation, for a later apply"),
    Flag::text("selector", "labels of the pods as KEY=value pairs"),
    Flag::text("session-affinity", "None or ClientIP"),
    Flag::text("target-port", "port of the pods, by number or name"),
    Flag::text("type", "ClusterIP, NodePort, LoadBalancer or ExternalName"),
];

pub static EXPOSE: Command = Command::leaf(
    "expose",
    "(-f FILENAME | TYPE NAME) [--port=port] [--protocol=TCP|UDP|SCTP] [--target-port=number-or-name] [--name=name] [--external-ip=external-ip-of-service] [--type=type]",
    "Create a Service for a Deployment, ReplicaSet, Pod or Service",
    &[&FLAGS, &FILES, &DRY_RUN, &PRINT, &RECORD],
    |cli| Box::pin(async move { expose(&cli).await }),
)
.examples(&[("Expose a Deployment on port 80", "kubectl expose deployment web --port=80")]);

async fn expose(cli: &Cli) -> Result<(), Failure> {
    let dry = DryRun::of(cli)?;
    // `--selector` does not select the objects to expose.
    let wanted = Wanted { as_described: true, ..Wanted::default() };
    let (infos, mut failures) = find(cli, cli.args(), &wanted).await?;
    if infos.is_empty() && failures.is_empty() {
        return Err(Failure::plain(NOTHING_NAMED));
    }
    for info in infos {
        if let Err(failure) = one(cli, &info, dry).await {
            failures.push(failure);
        }
    }
    Failure::all(failures)
}

async fn one(cli: &Cli, info: &Info, dry: DryRun) -> Result<(), Failure> {
    let mut service = service(cli, info)?;
    if dry.is_sent() {
        save_config(cli, &mut service);
        let path = known("", "v1", "services", "Service", true).path(&info.namespace);
        service = write(cli, "POST", &path, "", Body::Json(&service)).await?;
    }
    match Format::of(cli)? {
        // A typed object keeps the order of its fields.
        format @ Format::Json => cli.print(format.object(cli, &typed(service), Order::Kept)?),
        _ => report(cli, &service, None, &format!("exposed{}", dry.note()))?,
    }
    Ok(())
}

fn service(cli: &Cli, info: &Info) -> Result<Value, Failure> {
    let (flags, object) = (&cli.flags, &info.object);
    let kind = info.resource.kind.as_str();
    if !matches!(kind, "Deployment" | "ReplicaSet" | "Service" | "ReplicationController" | "Pod") {
        let group = info.resource.group.as_str();
        let dot = if group.is_empty() { "" } else { "." };
        return Err(Failure::plain(format!("cannot expose a {kind}{dot}{group}")));
    }
    let selector = match (flags.text("selector"), kind) {
        ("", "Deployment" | "ReplicaSet") => object["spec"]["selector"]["matchLabels"].clone(),
        ("", "Service" | "ReplicationController") => object["spec"]["selector"].clone(),
        ("", _) => object["metadata"]["labels"].clone(),
        (text, _) => Value::Object(pairs(text)?),
    };
    if selector.as_object().is_none_or(json::Map::is_empty) {
        let why = match kind {
            "Pod" => "the pod has no labels and cannot be exposed".to_owned(),
            "Service" => "the service has no pod selector set".to_owned(),
            _ => format!("invalid {}: no selectors, therefore cannot be exposed", kind.to_lowercase()),
        };
        let words = "couldn't retrieve selectors via --selector flag or introspection";
        return Err(Failure::plain(format!("{words}: {why}")));
    }
    let own = own_ports(object, kind);
    let numbers: Vec<i64> = match flags.text("port") {
        "" => own.iter().map(|(port, _)| *port).collect(),
        text => {
            let parse = |part: &str| part.trim().parse::<i64>();
            text.split(',').map(parse).collect::<Result<_, _>>().map_err(|_| {
                Failure::plain(format!("strconv.Atoi: parsing {}: invalid syntax", go_compat::quote(text)))
            })?
        }
    };
    if numbers.is_empty() {
        return Err(Failure::plain("couldn't find port via --port flag or introspection"));
    }
    let named = numbers.len() > 1;
    let ports: Vec<Value> = numbers
        .iter()
        .enumerate()
        .map(|(i, number)| {
            let protocol = match flags.text("protocol") {
                "" => own.iter().find(|(port, _)| port == number).map_or("TCP", |(_, protocol)| protocol.as_str()),
                given => given,
            };
            let mut port = json!({});
            if named {
                port["name"] = format!("port-{}", i + 1).into();
            }
            port["protocol"] = protocol.into();
            port["port"] = (*number).into();
            port["targetPort"] = match flags.text("target-port") {
                "" => (*number).into(),
                text => int_or_text(text),
            };
            port
        })
        .collect();
    let name = match flags.text("name") {
        // The default name is shortened to the maximum length of a Service name.
        "" => info.name.chars().take(63).collect(),
        name => name.to_owned(),
    };
    let mut metadata = json!({"name": name});
    if cli.explicit_namespace() {
        metadata["namespace"] = info.namespace.clone().into();
    }
    let labels = match flags.text("labels") {
        "" => object["metadata"]["labels"].clone(),
        text => Value::Object(pairs(text)?),
    };
    if labels.is_object() {
        metadata["labels"] = labels;
    }
    let mut spec = json!({"ports": ports, "selector": selector});
    for (flag, field) in [
        ("cluster-ip", "clusterIP"),
        ("type", "type"),
        ("session-affinity", "sessionAffinity"),
        ("load-balancer-ip", "loadBalancerIP"),
    ] {
        if !flags.text(flag).is_empty() {
            spec[field] = flags.text(flag).into();
        }
    }
    if !flags.text("external-ip").is_empty() {
        spec["externalIPs"] = json!([flags.text("external-ip")]);
    }
    let service = json!({
        "kind": "Service", "apiVersion": "v1", "metadata": metadata, "spec": spec, "status": {"loadBalancer": {}},
    });
    super::run::overridden(cli, service)
}

/// The ports of the containers, or of a Service, with their protocols.
fn own_ports(object: &Value, kind: &str) -> Vec<(i64, String)> {
    let port = |port: &Value, field: &str| {
        let protocol = port["protocol"].as_str().unwrap_or("TCP").to_owned();
        Some((port[field].as_i64()?, protocol))
    };
    if kind == "Service" {
        return object["spec"]["ports"].items().iter().filter_map(|p| port(p, "port")).collect();
    }
    let spec = pod_spec(kind).and_then(|at| object.pointer(at));
    let containers = spec.and_then(|spec| spec["containers"].as_array()).into_iter().flatten();
    containers.flat_map(|container| container["ports"].items()).filter_map(|p| port(p, "containerPort")).collect()
}
