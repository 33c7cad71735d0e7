//! The requests between applications, put together from the journals of the nodes that they have passed.

pub(crate) mod failures;
pub mod outages;
pub(crate) mod visitors;

use crate::World;
use crate::cluster::Cluster;
use crate::cluster::registry::{self, object};
use crate::words::list;
use calendar::micros::SECOND;
use json::Value;
use kube_api::Object;
use kube_runtime::Msg;
use kube_runtime::host::{Container, HostMsg};
use kube_runtime::journal::{End, Fate, Load, Passage, Question, Sender};
use sim::NodeId;
use std::collections::BTreeMap;
use std::net::SocketAddrV4;

/// After how many microseconds a request that has reached no process counts as failed. Its client may wait longer.
const PATIENCE: u64 = 2 * SECOND;
/// The most nodes of a request. One to a node port passes three.
const HOPS_MAX: usize = 4;
/// The images that pass requests on according to Ingresses or the routes of a Gateway.
const PROXIES: [&str; 3] = ["ingress-nginx/controller", "nginx-gateway-fabric/nginx", "envoyproxy/envoy"];

/// Starts or ends the requests from the console's node to a Service. Does nothing if the Service has no address.
pub(crate) fn send_traffic(world: &mut World, namespace: &str, service: &str, rate: Option<u64>) {
    let to = address_of(&world.cluster, namespace, service).filter(|_| rate.is_some());
    let now = world.now();
    let was_on = loads(&world.cluster).iter().any(|load| load.namespace == namespace && load.service == service);
    if let Some(history) = world.history_mut() {
        let switches = history.traffic.entry((namespace.into(), service.into())).or_insert_with(|| vec![(0, was_on)]);
        switches.push((now, to.is_some()));
    }

    send_load(world, Load { namespace: namespace.into(), service: service.into(), to, rate: rate.unwrap_or(0) });
}

/// The [`address`] of the Service with this name. Without etcd, it still works, and the nodes' rules still have it.
pub fn address_of(cluster: &Cluster, namespace: &str, service: &str) -> Option<SocketAddrV4> {
    if registry::store(cluster).is_none() {
        let rules = cluster.sim.actor(load_sender(cluster)?)?.component()?.rules()?;
        let port = rules.services().find(|it| (it.namespace, it.name, it.protocol) == (namespace, service, "tcp"))?;
        return Some(port.socket);
    }

    let key = format!("/registry/services/specs/{namespace}/{service}");
    let found = registry::stored(cluster, &key).into_iter().find(|kv| kv.key.as_slice() == key.as_bytes());
    found.and_then(|kv| address(&object(&kv.value)?))
}

/// The machine that sends the loads: the first with power that can reach a Service, or else the first with power.
pub fn load_sender(cluster: &Cluster) -> Option<NodeId> {
    let nodes = cluster.setup().nodes;
    let is_sending = |host: &NodeId| !loads_of(cluster, *host).is_empty();
    let current = cluster.components().iter().map(|component| component.node).find(is_sending);
    // The first node does not take them back once it has booted.
    if current.is_some() && !nodes.is_plain() {
        return current;
    }

    let powered = || (0..nodes.count()).map(|index| nodes.name(index)).filter(|node| cluster.has_power(node));
    let has_proxy = |node: &String| {
        cluster.node(&format!("kube-proxy {node}")).is_some_and(|proxy| cluster.by_hand.contains(&proxy))
    };

    let machine = |node: &String| cluster.node(&format!("{}{node}", kube_cluster::MACHINE));
    let has_rules = |node: &String| {
        let rules = machine(node).and_then(|host| cluster.sim.actor(host)?.component()?.rules());
        rules.is_some_and(|rules| rules.services().next().is_some())
    };

    let can_send = |node: &String| if nodes.is_plain() { has_proxy(node) } else { has_rules(node) };
    machine(&powered().find(can_send).or_else(|| powered().next())?)
}

pub(super) fn send_load(world: &mut World, load: Load) {
    let Some(host) = load_sender(&world.cluster) else { return };
    world.cluster.run_until(world.now());
    world.cluster.send_to(host, Msg::from(HostMsg::Load(load)));
}

/// Switches a node, and moves the loads if their sender changes. Visitors do not depend on the node that plays them.
pub(crate) fn keep_traffic(world: &mut World, switch: &dyn Fn(&mut World)) {
    let sender = load_sender(&world.cluster);
    let running: Vec<Load> = loads(&world.cluster).into_iter().cloned().collect();
    switch(world);

    let Some(previous) = sender.filter(|_| sender != load_sender(&world.cluster)) else { return };
    for load in running {
        world.cluster.send_to(previous, Msg::from(HostMsg::Load(Load { to: None, ..load.clone() })));
        send_load(world, load);
    }
}

/// The cluster IP of a Service with its first TCP port.
pub fn address(service: &Object) -> Option<SocketAddrV4> {
    let port = service.list("/spec/ports").iter().find(|port| port["protocol"] == "TCP")?;
    Some(SocketAddrV4::new(service.text("/spec/clusterIP").parse().ok()?, port["port"].as_u64()?.try_into().ok()?))
}

/// The loads of all nodes.
pub(super) fn loads(cluster: &Cluster) -> Vec<&Load> {
    cluster.components().iter().flat_map(|component| loads_of(cluster, component.node)).collect()
}

/// The same, without those that were switched off at the moment that the page looks at.
pub fn shown_loads(world: &World) -> Vec<&Load> {
    let mut loads = loads(&world.cluster);
    if let Some((moment, history)) = world.cluster.past.as_ref().zip(world.history()) {
        loads.retain(|load| match history.traffic.get(&(load.namespace.clone(), load.service.clone())) {
            Some(switches) => switches.iter().rfind(|(at, _)| *at <= moment.at).is_some_and(|(_, is_on)| *is_on),
            // The visitors of a lab have always been there.
            None => true,
        });
    }
    loads
}

fn loads_of(cluster: &Cluster, host: NodeId) -> Vec<&Load> {
    let traffic = cluster.sim.actor(host).and_then(|actor| actor.component()?.traffic());
    traffic.filter(|_| cluster.is_running(host)).map_or_else(Vec::new, |(_, loads)| loads)
}

/// The time before which a node may have forgotten requests.
pub fn forgotten_before(cluster: &Cluster) -> Option<u64> {
    let of = |node: NodeId| cluster.sim.actor(node)?.component()?.traffic()?.0.forgotten_before();
    cluster.components().iter().filter_map(|component| of(component.node)).max().map(sim::Time::as_micros)
}

/// A request on one node.
#[derive(Clone, Copy)]
pub struct Hop<'a> {
    pub node: &'a str,
    pub passage: &'a Passage,
}

/// A request with its path.
pub struct Request<'a> {
    /// On the client's node.
    pub first: Hop<'a>,
    /// Where the rules of kube-proxy have applied to it, if they have.
    pub ruled: Option<Hop<'a>>,
    pub last: Hop<'a>,
}

/// The requests since a time that the nodes still remember, oldest first.
pub fn requests(cluster: &Cluster, since: u64) -> Vec<Request<'_>> {
    // Of earlier requests, only the timeline's counts are kept.
    if cluster.past.is_some() {
        return Vec::new();
    }
    let (mut firsts, mut relayed) = (Vec::new(), BTreeMap::new());
    for component in cluster.components() {
        let Some(node) = component.name.strip_prefix(kube_cluster::MACHINE) else { continue };
        let Some((journal, _)) = cluster.sim.actor(component.node).and_then(|host| host.component()?.traffic()) else {
            continue;
        };
        let recent = journal.passages.partition_point(|passage| passage.at.as_micros() < since);
        for passage in journal.passages.range(recent..) {
            let hop = (component.node.0, Hop { node, passage });
            match passage.sender {
                Sender::Relay(from, flow) => drop(relayed.insert((from.0, flow), hop)),
                Sender::Node | Sender::Pod(_) => firsts.push(hop),
            }
        }
    }
    firsts.sort_by_key(|(_, hop)| hop.passage.at);
    // A node that has rebooted uses the numbers of its flows again.
    let next = |(host, hop): &(u32, Hop)| {
        relayed.get(&(*host, hop.passage.flow)).filter(|(_, next)| next.passage.at >= hop.passage.at).copied()
    };
    let mut all = Vec::new();
    for (host, first) in firsts {
        let mut request = Request { first, ruled: None, last: first };
        for (_, hop) in std::iter::successors(Some((host, first)), next).take(HOPS_MAX) {
            let is_ruled = hop.passage.to != hop.passage.asked || matches!(hop.passage.fate, Fate::NoEndpoint);
            (request.ruled, request.last) = (request.ruled.or(is_ruled.then_some(hop)), hop);
        }
        all.push(request);
    }
    all
}

impl<'a> Request<'a> {
    /// When it was sent.
    pub fn at(&self) -> u64 {
        self.first.passage.at.as_micros()
    }

    /// The container that has sent it; `None` for a program on the node.
    pub fn client(&self) -> Option<&'a Container> {
        if let Sender::Pod(container) = &self.first.passage.sender { Some(container) } else { None }
    }

    /// The container that has received it.
    pub fn server(&self) -> Option<&'a Container> {
        if let Fate::Delivered(container) = &self.last.passage.fate { Some(container) } else { None }
    }

    /// Whether a pod has sent it to its own address.
    pub fn stays_in_pod(&self) -> bool {
        let to = self.first.passage.asked.ip();
        self.client()
            .is_some_and(|client| to.is_loopback() || client.spec.ip.parse() == Ok(*to) && self.ruled.is_none())
    }

    /// Whether it asks a name server.
    pub fn is_query(&self) -> bool {
        matches!(self.first.passage.question, Question::Name(_))
    }

    /// Whether an Ingress controller or the proxy of a Gateway has sent it.
    pub fn is_routed(&self) -> bool {
        self.client().is_some_and(|client| PROXIES.iter().any(|image| client.spec.image.contains(image)))
    }

    /// Whether the server of this request has sent another one while its client was waiting.
    pub fn has_caused(&self, other: &Self) -> bool {
        let until = self.first.passage.end.map_or(u64::MAX, |(at, _)| at.as_micros());
        let is_sender = self.server().zip(other.client()).is_some_and(|(server, client)| server.id == client.id);
        is_sender && (self.at()..=until).contains(&other.at())
    }

    /// Whether it was addressed to a Service: to one of its addresses, or to its port on a node.
    pub fn is_for(&self, service: &Object) -> bool {
        let asked = self.ruled.unwrap_or(self.first).passage.asked;
        let is_it = |address: &Value| address.as_str().and_then(|text| text.parse().ok()) == Some(*asked.ip());
        let is_node_port = |port: &Value| port["nodePort"].as_u64() == Some(asked.port().into());
        is_it(&service["spec"]["clusterIP"])
            || service.list("/spec/externalIPs").iter().any(is_it)
            || service.list("/status/loadBalancer/ingress").iter().any(|ingress| is_it(&ingress["ip"]))
            || self.ruled.is_some() && service.list("/spec/ports").iter().any(is_node_port)
    }

    /// When its outcome became known, and why it has failed if it has; `None` while that is open.
    pub fn outcome(&self, now: u64) -> Option<(u64, Result<(), String>)> {
        let (Hop { node, passage }, end) = (self.last, self.first.passage.end);
        let (to, port) = (passage.to.ip(), passage.to.port());
        let at_once = |why: String| Some((passage.at.as_micros(), Err(why)));
        let silent = |why: String| (now >= self.at() + PATIENCE).then(|| (self.at() + PATIENCE, Err(why)));
        match (&passage.fate, end.map(|(at, end)| (at.as_micros(), end))) {
            (_, Some((at, End::Http(status @ 500..)))) => Some((at, Err(format!("The pod answers with {status}")))),
            (_, Some((at, End::Answered))) if matches!(passage.question, Question::Http { .. }) => {
                Some((at, Err(format!("The server on port {port} of {to} does not speak HTTP"))))
            }
            (_, Some((at, End::Http(_) | End::Answered | End::NoAddress))) => Some((at, Ok(()))),
            (_, Some((at, End::NoHandshake))) => {
                Some((at, Err("The server accepts none of the versions of TLS that the client offers".into())))
            }
            (Fate::NoEndpoint, _) => at_once(format!("The rules on {node} have no ready pod for the Service")),
            (Fate::Denied { is_egress, policies, .. }, _) => {
                let (noun, verb) = if policies.len() == 1 { ("Policy", "does") } else { ("Policies", "do") };
                let way = if *is_egress { "out" } else { "in" };
                at_once(format!("The Network{noun} {} {verb} not let the request {way}", list(policies)))
            }
            (Fate::Firewall, _) => at_once(format!("The firewall of {node} blocks port {port}")),
            (Fate::NoPod, _) => at_once(format!("No pod on {node} has the address {to}")),
            (Fate::Closed, _) => at_once(format!("No process was listening on port {port} of {to}")),
            (_, Some((at, End::Refused))) => Some((at, Err(format!("{to} refuses the connection")))),
            (Fate::Relayed(_), _) => silent(format!("The node that hosts {to} does not answer")),
            (Fate::Astray, _) => silent(format!("{node} has no rule and no route for {to}:{port}")),
            (_, Some((at, End::Timeout))) => Some((at, Err(format!("{to} does not answer in time")))),
            (Fate::Delivered(_) | Fate::Daemon | Fate::ApiServer, None) => None,
        }
    }
}
