//! The Services that a workload names in its variables, arguments and mounted ConfigMaps, or that its image needs.

use super::apps::Members;
use super::cards::{self, copy_id, flag};
use super::space::{Builder, is_standard};
use super::workloads::Made;
use container_api::addresses::{self, Address};
use json::Value;
use machine_api::node::{Request, Response};
use protocol::objects::{App, Health, LinkState};
use world::cluster::Cluster;

/// The most Services that a workload is shown to call.
const CALLS_MAX: usize = 8;
/// Longer texts are data, not settings.
const TEXT_MAX: usize = 16 << 10;

/// The peers of the pods on all nodes. The past has none.
pub(super) fn peers(cluster: &Cluster) -> Vec<(String, net::Peer)> {
    let hosts =
        cluster.components().iter().filter(|one| cluster.past.is_none() && one.name.starts_with(kube_cluster::MACHINE));
    let answers = hosts.filter_map(|host| cluster.answer(&host.name, &Request::Peers));
    answers.flat_map(|answer| if let Response::Peers(peers) = answer { peers } else { Vec::new() }).collect()
}

impl<'a> Builder<'a> {
    /// Links a workload to the Services that it names. One that is not among the members becomes one.
    pub fn calls(&mut self, made: &Made<'a>, members: &mut Members) {
        let spec = match (made.owner, made.pods.first()) {
            (Some(owner), _) => owner.object.pointer(&format!("{}/spec", made.template())),
            (None, pod) => pod.and_then(|pod| pod.object.pointer("/spec")),
        };
        // Such pods resolve names in ways of their own.
        let Some(spec) = spec.filter(|spec| spec["hostNetwork"] != true && spec["hostAliases"].is_null()) else {
            return;
        };
        let containers = || spec["containers"].items().iter().chain(spec["initContainers"].items());
        let lines: Vec<String> = containers().map(command_line).filter(|line| line.len() <= TEXT_MAX).collect();
        let mut found = Vec::new();
        let (stock, newest) = (self.stock, made.pods.iter().max_by_key(|pod| pod.created).map(|pod| pod.object.uid()));
        for (_, peer) in
            stock.peers.iter().filter(|(uid, peer)| Some(uid.as_str()) == newest && peer.host != "localhost")
        {
            found.push((peer.source.as_str(), Address { host: &peer.host, port: peer.port, is_sure: true }));
        }
        for (name, value) in containers().flat_map(|container| self.variables(container)) {
            found.extend(addresses::in_variable(name, value).into_iter().map(|address| (name, address)));
        }
        let files = spec["volumes"].items().iter().flat_map(|volume| self.data(&volume["configMap"]));
        let mut texts: Vec<(&str, &str)> = files.collect();
        texts.extend(lines.iter().map(|line| ("the command", line.as_str())));
        for (source, text) in texts {
            found.extend(addresses::in_text(text).into_iter().map(|address| (source, address)));
        }
        let mut linked = Vec::new();
        for (source, address) in found {
            if let Some(service) = self.resolve(address).filter(|one| linked.len() < CALLS_MAX && !linked.contains(one))
            {
                self.call(made, source, (&service.0, &service.1), address.port, members);
                linked.push(service);
            }
        }
    }

    fn call(&mut self, made: &Made, source: &str, to: (&str, &str), port: Option<u16>, members: &mut Members) {
        let ((namespace, name), from) = (to, made.workload.id);
        let (own, stored) = (cards::id_of("Service", namespace, name), self.stock.get("Service", namespace, name));
        // Servers are often told their own address.
        let selects_it =
            |chosen: &Value| !chosen.is_null() && made.matches(|labels| kube_api::selector::matches(chosen, labels));
        if stored.is_some_and(|one| {
            is_standard(one) || namespace == self.namespace && selects_it(&one.object["spec"]["selector"])
        }) {
            return;
        }
        // Without a cluster IP, a client reaches every port of the pods.
        let proxied = stored.filter(|one| !matches!(one.object.text("/spec/clusterIP"), "" | "None"));
        let lacking = port.filter(|port| {
            proxied.is_some_and(|one| {
                one.object.list("/spec/ports").iter().all(|known| known["port"].as_u64() != Some((*port).into()))
            })
        });
        let id = if members.find(own).is_some() { own } else { copy_id(own, from) };
        if id != own {
            let mut card = stored.map_or_else(|| cards::missing("Service", namespace, name), cards::of);
            card.lines =
                (namespace != self.namespace).then(|| format!("in the namespace {namespace}")).into_iter().collect();
            card.lines.push(format!("named in {source}"));
            card.id = id;
            members.add(made.created, App { id, services: vec![card], ..App::default() }, &[]);
        }
        if let Some((port, card)) = lacking.zip(members.service(id)) {
            flag(card, Health::Bad, &format!("has no port {port}, which {source} names"));
        }
        self.link(from, id, if stored.is_none() || lacking.is_some() { LinkState::Broken } else { LinkState::Refers });
    }

    /// The namespace and the name of the Service at an address. One that does not exist only counts if the address can
    /// mean nothing else.
    fn resolve(&self, Address { host, is_sure, .. }: Address) -> Option<(String, String)> {
        let exists = |kind: &str, namespace: &str, name: &str| self.stock.get(kind, namespace, name).is_some();
        let labels: Vec<&str> = host.trim_end_matches('.').split('.').collect();
        let (namespace, name, is_sure) = match labels[..] {
            [.., name, namespace, "svc"] | [.., name, namespace, "svc", "cluster", "local"] => (namespace, name, true),
            [name] => (self.namespace, name, is_sure && !exists("Node", "", name)),
            // A namespace can have the name of a top-level domain, such as `shop` or `dev`.
            [name, namespace] if exists("Service", namespace, name) => (namespace, name, true),
            [pod, name] if exists("Pod", self.namespace, pod) => (self.namespace, name, false),
            _ => return None,
        };
        (is_sure || exists("Service", namespace, name)).then(|| (namespace.into(), name.into()))
    }

    /// The variables of a container, except for those from Secrets.
    fn variables(&self, container: &'a Value) -> Vec<(&'a str, &'a str)> {
        let mut all: Vec<_> =
            container["envFrom"].items().iter().flat_map(|source| self.data(&source["configMapRef"])).collect();
        for variable in container["env"].items() {
            let (name, source) = (variable.at("/name").text(), &variable["valueFrom"]["configMapKeyRef"]);
            let referred = || Some(self.data(source).into_iter().find(|(key, _)| source["key"] == *key)?.1);
            let value = variable["value"].as_str().or_else(referred).filter(|value| value.len() <= TEXT_MAX);
            all.retain(|(earlier, _)| *earlier != name);
            all.extend(value.map(|value| (name, value)));
        }
        all
    }

    /// The keys and values of the ConfigMap that a reference names.
    fn data(&self, reference: &Value) -> Vec<(&'a str, &'a str)> {
        let stored = reference["name"].as_str().and_then(|name| self.stock.get("ConfigMap", self.namespace, name));
        let pairs = stored.and_then(|stored| stored.object.map("/data")).into_iter().flatten();
        pairs
            .filter_map(|(key, value)| Some((key.as_str(), value.as_str().filter(|text| text.len() <= TEXT_MAX)?)))
            .collect()
    }
}

fn command_line(container: &Value) -> String {
    let words = container["command"].items().iter().chain(container["args"].items());
    words.filter_map(Value::as_str).collect::<Vec<_>>().join(" ")
}
