//! `kubectl top`: shows the resource usage of nodes and pods from the metrics API (`k8s.io/kubectl/pkg/cmd/top`,
//! `…/metricsutil`).

use json::Value;

use crate::cli::Cli;
use crate::client::query;
use crate::cmdline::{Command, Flag};
use crate::failure::Failure;
use crate::quantity;

static COMMON: [Flag; 5] = [
    Flag::switch("no-headers", "do not print headers"),
    Flag::text("selector", "label selector").short('l'),
    Flag::text("sort-by", "cpu or memory"),
    Flag::switch("use-protocol-buffers", "ask for protocol buffers").inert().default("true"),
    Flag::switch("show-swap", "show the use of swap").unsupported(),
];
static OF_NODES: [Flag; 1] = [Flag::switch("show-capacity", "show what nodes have, not what is allocatable")];
static OF_PODS: [Flag; 4] = [
    Flag::switch("all-namespaces", "use all namespaces").short('A'),
    Flag::switch("containers", "show each container"),
    Flag::text("field-selector", "field selector").unsupported(),
    Flag::switch("sum", "show the sum of all"),
];

pub static TOP: Command =
    Command::group("top", "[flags]", "Show CPU and memory usage", &[&NODE, &POD]).suggest_for(&["stats"]);

static NODE: Command =
    Command::leaf("node", "[NAME | -l label]", "Show CPU and memory usage of nodes", &[&COMMON, &OF_NODES], |cli| {
        Box::pin(async move { nodes(&cli).await })
    })
    .aliases(&["nodes", "no"]);
static POD: Command =
    Command::leaf("pod", "[NAME | -l label]", "Show CPU and memory usage of pods", &[&COMMON, &OF_PODS], |cli| {
        Box::pin(async move { pods(&cli).await })
    })
    .aliases(&["pods", "po"]);

const API: &str = "/apis/metrics.k8s.io/v1beta1";
const EMPTY: &str = "<unknown>";

/// In thousandths of a CPU, and in bytes.
#[derive(Clone, Copy, Default)]
struct Used {
    cpu: f64,
    memory: f64,
}

impl Used {
    fn of(usage: &Value) -> Self {
        let amount = |name: &str| quantity::Amount::of(usage[name].text());
        Self { cpu: amount("cpu").milli() as f64, memory: amount("memory").units() as f64 }
    }

    fn plus(self, other: Self) -> Self {
        Self { cpu: self.cpu + other.cpu, memory: self.memory + other.memory }
    }

    fn cells(self) -> [String; 2] {
        [format!("{}m", self.cpu), format!("{}Mi", (self.memory / 1_048_576.0).floor())]
    }
}

/// Checks the flags, and that the metrics API is available.
async fn check(cli: &Cli) -> Result<(), Failure> {
    if !matches!(cli.flags.text("sort-by"), "" | "cpu" | "memory") {
        return Err(Failure::plain("--sort-by accepts only cpu or memory"));
    }
    let selects = cli.flags.changed("selector") || cli.flags.changed("field-selector");
    if !cli.args().is_empty() && selects {
        return Err(Failure::plain("only one of NAME or selector can be provided"));
    }
    let discovery = cli.discovery().await?;
    discovery.refresh().await?;
    match discovery.all().iter().any(|resource| resource.group == "metrics.k8s.io") {
        true => Ok(()),
        false => Err(Failure::plain("Metrics API not available")),
    }
}

/// The metrics of all objects, or of the one that is named.
async fn fetch(cli: &Cli, path: &str) -> Result<Vec<Value>, Failure> {
    let client = cli.client().await?;
    if let Some(name) = cli.args().first() {
        return Ok(vec![client.get(&format!("{path}/{name}")).await?]);
    }
    let mut list = client.get(&format!("{path}{}", selection(cli))).await?;
    Ok(list["items"].as_array_mut().map(std::mem::take).unwrap_or_default())
}

fn selection(cli: &Cli) -> String {
    match cli.flags.text("selector") {
        "" => String::new(),
        selector => format!("?{}", query(&[("labelSelector", selector)])),
    }
}

fn name(object: &Value) -> String {
    object["metadata"]["name"].text().to_owned()
}

/// Sorts by usage in descending order if requested, otherwise by name.
fn sort<T>(cli: &Cli, rows: &mut [T], key: fn(&T) -> (&str, Used)) {
    rows.sort_by(|a, b| {
        let (a, b) = (key(a), key(b));
        match cli.flags.text("sort-by") {
            "cpu" => b.1.cpu.total_cmp(&a.1.cpu),
            "memory" => b.1.memory.total_cmp(&a.1.memory),
            _ => a.0.cmp(b.0),
        }
    });
}

fn print(cli: &Cli, head: &[&str], rows: Vec<Vec<String>>) {
    let head = (!cli.flags.bool("no-headers")).then(|| head.iter().map(|cell| (*cell).to_owned()).collect::<Vec<_>>());
    let rows: Vec<Vec<String>> = head.into_iter().chain(rows).collect();
    let columns = rows.first().map_or(0, Vec::len);
    let width = |at: usize| rows.iter().map(|row| row[at].len()).max().unwrap_or(0) + 3;
    let widths: Vec<usize> = (0..columns).map(width).collect();
    for row in &rows {
        let line: String = row.iter().zip(&widths).map(|(cell, width)| format!("{cell:<width$}")).collect();
        cli.println(line);
    }
}

async fn nodes(cli: &Cli) -> Result<(), Failure> {
    check(cli).await?;
    let measured = fetch(cli, &format!("{API}/nodes")).await?;
    if measured.is_empty() {
        return Err(Failure::plain("metrics not available yet"));
    }
    let nodes = cli.client().await?.get(&format!("/api/v1/nodes{}", selection(cli))).await?;
    let field = if cli.flags.bool("show-capacity") { "capacity" } else { "allocatable" };
    let mut rows: Vec<(String, Used, Value)> = Vec::new();
    let mut unknown = Vec::new();
    for node in nodes["items"].items() {
        match measured.iter().find(|one| name(one) == name(node)) {
            Some(one) => rows.push((name(node), Used::of(&one["usage"]), node["status"][field].clone())),
            None if cli.args().is_empty() => unknown.push(name(node)),
            None => {}
        }
    }
    sort(cli, &mut rows, |(name, used, _)| (name, *used));
    let percent = |used: f64, all: f64| format!("{}%", (used * 100.0 / all.max(1.0)).floor());
    let row = |(name, used, all): (String, Used, Value)| {
        let (all, [cpu, memory]) = (Used::of(&all), used.cells());
        vec![name, cpu, percent(used.cpu, all.cpu), memory, percent(used.memory, all.memory)]
    };
    let mut rows: Vec<Vec<String>> = rows.into_iter().map(row).collect();
    rows.extend(unknown.into_iter().map(|name| vec![name, EMPTY.into(), EMPTY.into(), EMPTY.into(), EMPTY.into()]));
    print(cli, &["NAME", "CPU(cores)", "CPU(%)", "MEMORY(bytes)", "MEMORY(%)"], rows);
    Ok(())
}

/// The namespace, pod and container of a row.
type Place = [String; 3];

async fn pods(cli: &Cli) -> Result<(), Failure> {
    check(cli).await?;
    let (everywhere, apart) = (cli.flags.bool("all-namespaces"), cli.flags.bool("containers"));
    let namespace = cli.namespace()?;
    let path = if everywhere { format!("{API}/pods") } else { format!("{API}/namespaces/{namespace}/pods") };
    let measured = fetch(cli, &path).await?;
    if measured.is_empty() {
        return none(cli, everywhere, &namespace).await;
    }
    let (mut rows, mut sum): (Vec<(Place, Used)>, Used) = (Vec::new(), Used::default());
    for pod in &measured {
        let namespace = pod["metadata"]["namespace"].text().to_owned();
        let containers = pod["containers"].items().iter();
        let each: Vec<(String, Used)> =
            containers.map(|one| (one["name"].text().to_owned(), Used::of(&one["usage"]))).collect();
        let all = each.iter().fold(Used::default(), |sum, (_, used)| sum.plus(*used));
        sum = sum.plus(all);
        match apart {
            true => rows.extend(each.into_iter().map(|(one, used)| ([namespace.clone(), name(pod), one], used))),
            false => rows.push(([namespace, name(pod), String::new()], all)),
        }
    }
    sort(cli, &mut rows, |([_, pod, _], used)| (pod, *used));
    let cells = |([namespace, pod, container], used): (Place, Used)| {
        let names = [(everywhere, namespace), (true, pod), (apart, container)];
        let names = names.into_iter().filter_map(|(is_shown, name)| is_shown.then_some(name));
        names.chain(used.cells()).collect::<Vec<String>>()
    };
    let mut rows: Vec<Vec<String>> = rows.into_iter().map(cells).collect();
    if cli.flags.bool("sum") {
        let before = usize::from(everywhere) + usize::from(apart);
        let [cpu, memory] = sum.cells();
        rows.push([vec![String::new(); before + 1], vec!["________".into(), "________".into()]].concat());
        rows.push([vec![String::new(); before + 1], vec![cpu, memory]].concat());
    }
    let head = [(everywhere, "NAMESPACE"), (true, if apart { "POD" } else { "NAME" }), (apart, "NAME")];
    let head: Vec<&str> = head.into_iter().filter_map(|(is_shown, name)| is_shown.then_some(name)).collect();
    print(cli, &[head.as_slice(), &["CPU(cores)", "MEMORY(bytes)"]].concat(), rows);
    Ok(())
}

/// Prints why there are no metrics: there are no pods, or the metrics are not available yet.
async fn none(cli: &Cli, everywhere: bool, namespace: &str) -> Result<(), Failure> {
    let path = if everywhere { "/api/v1/pods".to_owned() } else { format!("/api/v1/namespaces/{namespace}/pods") };
    let pods = cli.client().await?.get(&format!("{path}{}", selection(cli))).await?;
    if pods["items"].as_array().is_some_and(|items| !items.is_empty()) {
        return Err(Failure::plain("metrics not available yet"));
    }
    cli.eprintln(if everywhere {
        "No resources found".to_owned()
    } else {
        format!("No resources found in {namespace} namespace.")
    });
    Ok(())
}
