//! A cluster of three nodes for tests.

use certificate::{Certificate, ServerTls};
use json::{Value, json};
use kube_api::kubeadm::pki;
use kube_api::{EventKind, Object, Verb};
use kube_apiserver::testing::{CLIENT, World, request};
use kube_controllers::ControllerManager;
use kube_node::host::{self, Host};
use kube_node::kubelet::{self, Kubelet};
use kube_node::proxy::{self, Proxy};
use kube_runtime::Daemon;
use kube_runtime::Msg;
use kube_runtime::connection::{Listener, Port, Service};
use kube_runtime::files::Disks;
use kube_scheduler::Scheduler;
use sim::{EventId, Kind, Micros, NodeId, Time};

pub const MANAGER: NodeId = NodeId(101);
pub const SCHEDULER: NodeId = NodeId(102);
/// The kubelets of `controlplane`, `worker1` and `worker2`.
pub const KUBELETS: [NodeId; 3] = [NodeId(110), NodeId(111), NodeId(112)];

/// Their operating systems and kube-proxies.
pub const HOSTS: [NodeId; 3] = [NodeId(120), NodeId(121), NodeId(122)];
pub const PROXIES: [NodeId; 3] = [NodeId(130), NodeId(131), NodeId(132)];

fn host_config(index: usize, name: &str) -> host::Config {
    let route = |index: usize| {
        let (ip, network) = (format!("172.18.0.1{index}"), format!("10.244.{index}."));
        host::Route { ip, network, host: HOSTS[index] }
    };
    let host::Route { ip, network, .. } = route(index);
    host::Config {
        name: name.into(),
        ip,
        network,
        server: kube_apiserver::testing::API,
        servers: [("172.18.0.10".to_owned(), kube_apiserver::testing::API)].into(),
        kubelet: KUBELETS[index],
        proxy: PROXIES[index],
        routes: (0..3).map(route).collect(),
        has_plugin: true,
        epoch: EPOCH,
        disk: None,
    }
}

/// A node with the files of kubeadm.
pub fn kubelet_config(index: u32, name: &str, ip: &str, network: &str) -> kubelet::Config {
    let mut files = Disks::new(protocol::Nodes::FEW, true, protocol::Revision::CURRENT).of(index);
    for (path, text) in pki::of_node(name, ip, "172.18.0.10", true, protocol::Revision::CURRENT) {
        files.insert(path, text.into());
    }
    kubelet::Config::new(files, EPOCH, name, ip, network)
}

/// A kubelet that knows the port of the API server.
pub fn kubelet(config: kubelet::Config) -> Kubelet {
    let certificate =
        Certificate { issuer: "kubernetes".into(), hosts: vec!["172.18.0.10".into()], ..Certificate::default() };
    let port =
        Port { address: "0.0.0.0".into(), number: 6_443, tls: Some(ServerTls { certificate, client_authority: None }) };
    let listener = Listener { machine: "172.18.0.10".into(), service: Service::Api, ports: vec![port] };
    let mut kubelet = Kubelet::new(config);
    kubelet.on_listener(kube_apiserver::testing::API, &listener.into());
    kubelet
}

const EPOCH: u64 = 1_767_225_600;

pub struct Cluster {
    pub world: World,
    watches: Vec<u64>,
}

impl Cluster {
    /// Starts a cluster and waits until its nodes are ready.
    pub fn new() -> Self {
        Self::of(false)
    }

    fn of(has_network: bool) -> Self {
        let mut world = World::new().with_machines(machine::maker);
        let api = kube_apiserver::testing::API;
        world.add(MANAGER, ControllerManager::new(kube_controllers::Config::new(api, EPOCH, "controlplane")));
        world.add(SCHEDULER, Scheduler::new(kube_scheduler::Config::new(api, EPOCH, "controlplane")));

        for (index, name) in ["controlplane", "worker1", "worker2"].into_iter().enumerate() {
            let (ip, network) = (format!("172.18.0.1{index}"), format!("10.244.{index}."));
            let mut config = kubelet_config(index as u32, name, &ip, &network);
            if index == 0 {
                config.taints = vec![json!({ "key": "node-role.kubernetes.io/control-plane", "effect": "NoSchedule" })];
            }
            if has_network {
                config.host = Some(HOSTS[index]);
                world.add(HOSTS[index], Host::new(host_config(index, name)));
                let proxy = proxy::Config {
                    server: api,
                    address: "172.18.0.10:6443".into(),
                    epoch: EPOCH,
                    node: name.into(),
                    ip: ip.clone(),
                    host: HOSTS[index],
                };
                world.add(PROXIES[index], Proxy::new(proxy));
            }
            world.add(KUBELETS[index], kubelet(config));
        }
        world.run(Micros::secs(10));
        // A kubelet is not allowed to set the role of its node.
        let label = json!({ "metadata": { "labels": { "node-role.kubernetes.io/control-plane": "" } } });
        world.patch("nodes", "", "controlplane", label).expect("it exists");
        Self { world, watches: Vec::new() }
    }

    /// Starts a cluster with an operating system and kube-proxy on each node and CoreDNS, and waits until all of them
    /// are ready.
    pub fn with_network() -> Self {
        static WORLD: std::sync::OnceLock<World> = std::sync::OnceLock::new();
        let world = WORLD.get_or_init(|| Self::networked().world.clone());
        Self { world: world.clone(), watches: Vec::new() }
    }

    fn networked() -> Self {
        let mut cluster = Self::of(true);
        for object in crate::layout::objects() {
            let kind = object["kind"].text().to_lowercase() + "s";
            let namespace = object["metadata"]["namespace"].text().to_owned();
            cluster.world.create(&kind, &namespace, object);
        }
        cluster.run(20);
        cluster
    }

    /// Runs a command in a container of the namespace `default`. Returns its standard output, its standard error and
    /// the final `Status`, or the response's text if there was no stream.
    pub fn exec(&mut self, pod: &str, command: &[&str]) -> (String, String, String) {
        self.exec_for(pod, command, 3)
    }

    /// Like [`Cluster::exec`], but waits for this number of seconds.
    pub fn exec_for(&mut self, pod: &str, command: &[&str], seconds: u64) -> (String, String, String) {
        let escape = |word: &&str| word.bytes().map(|byte| format!("%{byte:02X}")).collect::<String>();
        let words: Vec<String> = command.iter().map(|word| format!("command={}", escape(word))).collect();
        let target = format!("/api/v1/namespaces/default/pods/{pod}/exec?{}", words.join("&"));
        let parts = self.world.stream("POST", &target, Micros::secs(seconds));
        let mut seen = <(String, String, String)>::default();
        for part in parts {
            let text = String::from_utf8_lossy(&part.body).into_owned();
            match part.body.first() {
                Some(1) => seen.0.push_str(&text[1..]),
                Some(2) => seen.1.push_str(&text[1..]),
                Some(3) => {
                    let status: Value = json::from_str(&text[1..]).expect("a status");
                    let code = status.pointer("/details/causes/0/message").or(status.get("status"));
                    seen.2 = code.and_then(Value::as_str).unwrap_or_default().to_owned();
                }
                _ => seen.2.push_str(&text),
            }
        }
        seen
    }

    pub fn run(&mut self, seconds: u64) {
        self.world.run(Micros::secs(seconds));
    }

    pub fn get(&mut self, resource: &str, name: &str) -> Option<Object> {
        self.world.get(resource, if resource == "nodes" { "" } else { "default" }, name).ok()
    }

    pub fn list(&mut self, resource: &str) -> Vec<Object> {
        let namespace = if resource == "nodes" { "" } else { "default" };
        let list = self.world.call(request(Verb::List, resource, namespace, "", Value::Null)).expect("a list");
        list.list("/items").iter().cloned().map(Object::from).collect()
    }

    pub fn delete(&mut self, resource: &str, name: &str) {
        self.world.call(request(Verb::Delete, resource, "default", name, Value::Null)).expect("it can be deleted");
    }

    /// The requests of components that were forbidden or invalid.
    pub fn refusals(&self) -> Vec<String> {
        let mut refusals: Vec<String> = self
            .world
            .sim
            .records_since(EventId::NONE)
            .filter_map(|record| match &record.kind {
                Kind::Delivered { .. } => None,
                Kind::Sent { to, msg, .. } if *to != CLIENT => match &**msg {
                    Msg::Answer { result: Err(status), .. } if [401, 403, 422].contains(&status.reason.code()) => {
                        let is_late = status.message.ends_with("because it is being terminated");
                        (!is_late).then(|| status.message.clone())
                    }
                    _ => None,
                },
                _ => None,
            })
            .collect();
        refusals.sort();
        refusals.dedup();
        refusals
    }

    /// Starts to record the events of a resource.
    pub fn watch(&mut self, resource: &str) {
        let id = self.world.send(request(Verb::Watch, resource, "default", "", Value::Null));
        self.watches.push(id);
        self.world.run(Micros::millis(20));
        self.world.events(id);
    }

    /// The recorded events in storage order, with their times since `began` in milliseconds.
    pub fn story(&mut self, began: Time) -> Vec<(u64, String)> {
        self.world.run(Micros::millis(20));
        let mut seen: Vec<(i64, u64, String)> = Vec::new();
        for record in self.world.sim.records_since(EventId::NONE) {
            if let Kind::Sent { to: CLIENT, msg, .. } = &record.kind
                && let Msg::Event { id, kind, object } = &**msg
                && self.watches.contains(id)
                && record.at >= began
            {
                seen.push((object.revision(), (record.at - began).as_millis(), told(*kind, object)));
            }
        }
        seen.sort_by_key(|(revision, ..)| *revision);
        seen.into_iter().map(|(_, at, line)| (at, line)).collect()
    }
}

/// In every test, all requests of components must be allowed and valid.
impl Drop for Cluster {
    fn drop(&mut self) {
        assert_eq!(self.refusals(), Vec::<String>::new());
    }
}

fn told(kind: EventKind, object: &Object) -> String {
    let detail = match object.kind() {
        "Pod" => {
            let conditions: Vec<String> = object
                .list("/status/conditions")
                .iter()
                .map(|condition| format!("{}={}", condition["type"].text(), condition["status"].text()))
                .collect();
            let state = object.list("/status/containerStatuses").iter().map(|status| status["state"].to_string());
            let states: Vec<String> = state.collect();
            format!(
                "{} on {} ip {} [{}] {} {}",
                object.text("/status/phase"),
                object.text("/spec/nodeName"),
                object.text("/status/podIP"),
                conditions.join(","),
                states.join(" "),
                object
                    .number("/metadata/deletionGracePeriodSeconds")
                    .map_or(String::new(), |grace| format!("grace {grace}")),
            )
        }
        "Event" => format!("{} {} (x{})", object.text("/reason"), object.text("/message"), object["count"]),
        _ => format!("spec {} status {}", object["spec"]["replicas"], object["status"]),
    };
    format!("{} {} {detail}", kind.name(), object.title())
}

/// A Deployment of nginx with the API server's defaults.
pub fn deployment(name: &str, replicas: i64) -> Value {
    json!({
        "kind": "Deployment", "apiVersion": "apps/v1", "metadata": { "name": name, "labels": { "app": name } },
        "spec": {
            "replicas": replicas, "selector": { "matchLabels": { "app": name } },
            "template": { "metadata": { "labels": { "app": name } }, "spec": pod_spec("nginx", &[]) },
            "strategy": { "type": "RollingUpdate", "rollingUpdate": { "maxUnavailable": "25%", "maxSurge": "25%" } },
            "revisionHistoryLimit": 10, "progressDeadlineSeconds": 600,
        },
    })
}

/// The spec of a pod with one container and the API server's defaults.
pub fn pod_spec(image: &str, command: &[&str]) -> Value {
    let mut container = json!({ "name": "c", "image": image, "resources": {}, "imagePullPolicy": "Always",
        "terminationMessagePath": "/dev/termination-log", "terminationMessagePolicy": "File" });
    if !command.is_empty() {
        container["command"] = command.into();
    }
    json!({ "containers": [container], "restartPolicy": "Always", "terminationGracePeriodSeconds": 30,
        "dnsPolicy": "ClusterFirst", "securityContext": {}, "schedulerName": "default-scheduler" })
}

/// A Service that selects pods by the label `app`.
pub fn service(name: &str) -> Value {
    json!({ "kind": "Service", "apiVersion": "v1", "metadata": { "name": name },
        "spec": { "selector": { "app": name }, "type": "ClusterIP", "clusterIP": "10.96.1.1",
            "ports": [{ "port": 80, "protocol": "TCP", "targetPort": 80 }] } })
}

/// A Job of busybox with the API server's defaults.
pub fn job(name: &str, command: &[&str], completions: i64, parallelism: i64, backoff_limit: i64) -> Value {
    let mut spec = pod_spec("busybox", command);
    spec["restartPolicy"] = "Never".into();
    json!({ "kind": "Job", "apiVersion": "batch/v1", "metadata": { "name": name },
        "spec": { "completions": completions, "parallelism": parallelism, "backoffLimit": backoff_limit,
            "completionMode": "NonIndexed", "suspend": false,
            "template": { "spec": spec } } })
}
