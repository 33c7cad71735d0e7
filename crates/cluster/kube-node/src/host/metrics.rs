//! metrics-server: a process that collects the resource usage from all kubelets every fifteen seconds and serves the
//! metrics API behind the API server (`kubernetes-sigs/metrics-server`).

use super::process::{StartOptions, account, rejection};
use container_api::{error_line, flag};
use json::{Value, json};
use kube_api::Object;
use kube_runtime::client::{Client, Out, kinds};
use kube_runtime::host::Container;
use kube_runtime::{Clock, Msg};
use net::{HttpRequest, HttpResponse};
use sim::{Input, Micros, Time};
use sorted::SortedMap;

/// `--metric-resolution` in the manifest.
const PERIOD: Micros = Micros::secs(15);
const GROUP: &str = "metrics.k8s.io/v1beta1";

/// The CPU time so far in seconds, and the memory in bytes.
type Used = (f64, f64);

/// A sample of a node: its time, the node's usage, and that of containers by namespace, pod and name.
#[derive(Clone, Debug, Default)]
struct Sample {
    /// In milliseconds since 1970.
    at: u64,
    node: Used,
    containers: SortedMap<(String, String, String), Used>,
}

#[derive(Clone, Debug)]
pub(super) struct Metrics {
    client: Client,
    clock: Clock,
    /// Whether it accepts kubelets without verifying their certificates, which are self-signed by default
    /// (`--kubelet-insecure-tls`).
    skips_verification: bool,
    pub(super) scrape_at: Time,
    /// The last two samples of each node, the newer one first.
    samples: SortedMap<String, (Sample, Option<Sample>)>,
}

impl Metrics {
    /// Starts the process of a container.
    pub(super) fn start(options: &StartOptions, container: &Container, out: &mut Out) -> Self {
        let args = &container.spec.args;
        let (now, clock) = (options.now, Clock { epoch: options.epoch });
        let mut client = options.client("metrics-server", account(container));
        for kind in [kinds::NODES, kinds::PODS] {
            client.watch(now, kind, "", out);
        }
        let skips_verification = args.iter().any(|word| word.trim_start_matches('-') == "kubelet-insecure-tls")
            || flag(args, "kubelet-insecure-tls") == Some("true");
        Self { client, clock, skips_verification, scrape_at: now + Micros::secs(1), samples: SortedMap::new() }
    }

    /// Handles an input. Returns a line for the log.
    pub(super) fn input(&mut self, now: Time, input: &Input<Msg>, out: &mut Out) -> Option<String> {
        let line = rejection(&self.client, now, input);
        self.client.handle(now, input, out);
        line
    }

    pub(super) fn next_wakeup(&self) -> Option<Time> {
        [self.client.next_wakeup(), Some(self.scrape_at)].into_iter().flatten().min()
    }

    pub(super) fn end(&self, out: &mut Out) {
        self.client.close(out);
    }

    /// The names and addresses of the nodes to ask now, or the log messages for nodes with untrusted certificates.
    pub(super) fn nodes_to_scrape(&mut self, now: Time) -> (Vec<(String, String)>, Vec<String>) {
        if now < self.scrape_at {
            return Default::default();
        }
        self.scrape_at = now + PERIOD;
        let address = |node: &Object| {
            let all = node.list("/status/addresses");
            let internal = all.iter().find(|address| address["type"] == "InternalIP")?;
            Some((node.name().to_owned(), internal["address"].as_str()?.to_owned()))
        };
        let nodes: Vec<_> = self.client.cache(&kinds::NODES).all().filter_map(address).collect();
        if self.skips_verification {
            return (nodes, Vec::new());
        }
        let stamp = self.clock.micros(now);
        let line = |(node, ip): &(String, String)| {
            let why = format!("x509: cannot validate certificate for {ip} because it doesn't contain any IP SANs");
            let why = format!("Get \"https://{ip}:10250/metrics/resource\": tls: failed to verify certificate: {why}");
            error_line(&stamp, "scraper.go:149", &format!("\"Failed to scrape node\" err={why:?} node={node:?}"))
        };
        (Vec::new(), nodes.iter().map(line).collect())
    }

    /// Stores the response of a kubelet.
    pub(super) fn store_sample(&mut self, node: &str, text: &str) {
        let mut sample = Sample::default();
        for line in text.lines() {
            let Some((name, rest)) = line.split_once('{') else { continue };
            let Some((labels, rest)) = rest.split_once("} ") else { continue };
            let Some((value, at)) = rest.split_once(' ') else { continue };
            let value: f64 = value.parse().unwrap_or(0.0);
            sample.at = at.parse().unwrap_or(0);
            let label = |name: &str| {
                let found = labels.split(',').find_map(|label| label.strip_prefix(name)?.strip_prefix("=\""));
                found.unwrap_or_default().trim_end_matches('"').to_owned()
            };
            let used = match name.starts_with("node_") {
                true => &mut sample.node,
                false => sample.containers.entry((label("namespace"), label("pod"), label("container"))).or_default(),
            };
            if name.contains("_cpu_") { used.0 = value } else { used.1 = value }
        }
        let before = self.samples.remove(node).map(|(last, _)| last);
        self.samples.insert(node.to_owned(), (sample, before));
    }

    fn usage(&self, (last, before): (&Used, &Used), span: u64) -> Value {
        let rate = (last.0 - before.0).max(0.0) / (span.max(1) as f64 / 1_000.0);
        json!({ "cpu": format!("{}n", (rate * 1e9) as u64), "memory": format!("{}Ki", last.1 as u64 >> 10) })
    }

    fn object(&self, kind: &str, of: &Object, at: u64, span: u64) -> Value {
        let stamp = self.clock.stamp(Time((at / 1_000).saturating_sub(self.clock.epoch) * 1_000_000));
        let mut metadata = json!({ "name": of.name(), "creationTimestamp": stamp });
        if !of.namespace().is_empty() {
            metadata["namespace"] = of.namespace().into();
        }
        if let Some(labels) = of.pointer("/metadata/labels") {
            metadata["labels"] = labels.clone();
        }
        json!({ "kind": kind, "apiVersion": GROUP, "metadata": metadata, "timestamp": stamp,
            "window": format!("{}.{:03}s", span / 1_000, span % 1_000) })
    }

    fn of_node(&self, node: &Object) -> Option<Value> {
        let (last, before) = self.samples.get(node.name())?;
        let before = before.as_ref()?;
        let span = last.at.saturating_sub(before.at);
        let mut object = self.object("NodeMetrics", node, last.at, span);
        object["usage"] = self.usage((&last.node, &before.node), span);
        Some(object)
    }

    fn of_pod(&self, pod: &Object) -> Option<Value> {
        let (last, before) = self.samples.get(pod.text("/spec/nodeName"))?;
        let before = before.as_ref()?;
        let span = last.at.saturating_sub(before.at);
        let key = |name: &str| (pod.namespace().to_owned(), pod.name().to_owned(), name.to_owned());
        let mut containers = Vec::new();
        for spec in pod.list("/spec/containers") {
            let name = spec["name"].text();
            // A pod has metrics once all of its containers occur in two samples.
            let used = (last.containers.get(&key(name))?, before.containers.get(&key(name))?);
            containers.push(json!({ "name": name, "usage": self.usage(used, span) }));
        }
        let mut object = self.object("PodMetrics", pod, last.at, span);
        object["containers"] = containers.into();
        Some(object)
    }

    fn is_ready(&self) -> bool {
        self.samples.values().any(|(_, before)| before.is_some())
    }

    /// Handles a request for the metrics API.
    pub(super) fn answer(&self, request: &HttpRequest) -> HttpResponse {
        let path = request.target.split('?').next().unwrap_or_default();
        let text = |code: u16, text: &str| HttpResponse::new(code, "text/plain; charset=utf-8", text);
        let parts: Vec<&str> = path.split('/').filter(|part| !part.is_empty()).skip(3).collect();
        let list = |kind: &str, items: Vec<Value>| {
            let list = json!({ "kind": kind, "apiVersion": GROUP, "metadata": {}, "items": items });
            HttpResponse::json(200, list.to_string())
        };
        let respond = |found: Option<Value>, of: &str, name: &str| match found {
            Some(object) => HttpResponse::json(200, object.to_string()),
            None => text(404, &format!("{of}.metrics.k8s.io {name:?} not found")),
        };
        let (nodes, pods) = (self.client.cache(&kinds::NODES), self.client.cache(&kinds::PODS));
        match parts.as_slice() {
            _ if path == "/livez" => text(200, "ok"),
            _ if path == "/readyz" && self.is_ready() => text(200, "ok"),
            _ if path == "/readyz" => {
                text(500, "[-]metric-storage-ready failed: reason withheld\nreadyz check failed\n")
            }
            ["nodes"] => list("NodeMetricsList", nodes.all().filter_map(|node| self.of_node(node)).collect()),
            ["nodes", name] => respond(nodes.get("", name).and_then(|node| self.of_node(node)), "nodes", name),
            ["pods"] => list("PodMetricsList", pods.all().filter_map(|pod| self.of_pod(pod)).collect()),
            ["namespaces", namespace, "pods"] => {
                let all = pods.in_namespace(namespace);
                list("PodMetricsList", all.filter_map(|pod| self.of_pod(pod)).collect())
            }
            ["namespaces", namespace, "pods", name] => {
                let found = pods.get(namespace, name).and_then(|pod| self.of_pod(pod));
                respond(found, "pods", &format!("{namespace}/{name}"))
            }
            _ => text(404, "404 page not found\n"),
        }
    }
}
