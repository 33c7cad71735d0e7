//! Checks what the learner gives to the cluster against the ledger: objects, manifests and the kubelet's settings. The
//! world only looks at them, so a notice never changes what happens.

use crate::World;
use etcd::apply::MEMORY_QUOTA;
use etcd::server::Server;
use machine_api::{Arrival, Message, node};
use net::{Request, Response};
use protocol::decisions::{Component, Decisions};

/// The most writes that wait for their response. A client that has gone leaves its call behind.
const WRITES_MAX: usize = 64;
/// About how long the real `kubectl` takes to start, in microseconds.
const KUBECTL_START: u64 = 50_000;

/// The calls whose responses are still to be checked.
#[derive(Default)]
pub(crate) struct AwaitedWrites {
    /// The calls of programs that store an object and wait for the response.
    calls: Vec<u64>,
    /// When a program has last created an object whose controller creates pods.
    workload_created: Option<u64>,
}

/// The id of a call that stores an object.
fn write_of(message: &Message) -> Option<u64> {
    let Message::Call { id, request: Request::Http(request), .. } = message else { return None };
    // A dry run is the usual way to ask Pod Security about a namespace.
    let counts = !request.target.contains("dryRun=") || request.target.contains("/namespaces/kube-system?");
    (matches!(request.method.as_str(), "POST" | "PUT" | "PATCH") && counts).then_some(*id)
}

/// A request for the log of a container, unless it only asks for a recent period.
struct LogRequest<'a> {
    namespace: &'a str,
    pod: &'a str,
    container: Option<&'a str>,
    last_lines: Option<usize>,
}

impl<'a> LogRequest<'a> {
    fn of(message: &'a Message) -> Option<Self> {
        let Message::Call { request: Request::Http(request), .. } = message else { return None };
        let (path, query) = request.target.split_once('?').unwrap_or((&request.target, ""));
        let (namespace, pod) = path.strip_prefix("/api/v1/namespaces/")?.strip_suffix("/log")?.split_once("/pods/")?;

        let value = |name: &str| query.split('&').find_map(|pair| pair.strip_prefix(name));
        let last_lines = value("tailLines=").and_then(|count| count.parse().ok());
        value("since").is_none().then_some(Self { namespace, pod, container: value("container="), last_lines })
    }
}

impl World {
    /// Gives a notice if a call asks for lines that the log of a container has lost.
    pub(crate) fn review_log_request(&mut self, message: &Message) {
        let Some(wanted) = LogRequest::of(message) else { return };
        let is_wanted = |container: &&node::Container| {
            (container.pod.namespace.as_str(), container.pod.name.as_str()) == (wanted.namespace, wanted.pod)
                && wanted.container.is_none_or(|name| name == container.name)
        };

        let nodes = self.cluster.setup().nodes;
        for index in 0..nodes.count() {
            let kubelet = protocol::Program::Kubelet.on(&nodes.name(index)).to_string();
            let answer = self.cluster.answer(&kubelet, &node::Request::Cri(node::Cri::Containers));
            let Some(node::Response::Containers(all)) = answer else { continue };

            if let Some(notice) = all.iter().filter(is_wanted).find_map(|it| it.log_notice(wanted.last_lines)) {
                self.machine.notice(notice);
            }
        }
    }

    /// Gives a notice if kubeadm has installed another release of etcd than the session names.
    pub(crate) fn review_etcd_release(&mut self) {
        let setup = self.cluster.setup();
        if let Some(named) = setup.named_release.map(protocol::EtcdRelease::name)
            && !setup.version.starts_with(named)
        {
            self.machine.notice(format!(
                "This cluster has etcd {} instead of the requested {named}, because Kubarium's nodes get the release \
                 that their kubeadm installs; for {named}, use a cluster of etcd alone.",
                setup.version
            ));
        }
    }

    /// Gives a notice if a call asks for the metrics of kube-proxy.
    pub(crate) fn review_metrics_request(&mut self, message: &Message) {
        if let Message::Call { request: Request::Http(request), .. } = message
            && kube_node::proxy::asks_for_metrics(request)
        {
            let text = "Kubarium's kube-proxy only reports the number of its rules, while a real one also counts and times \
                its updates; `iptables-save` shows the rules themselves.";
            self.machine.notice(text.to_owned());
        }
    }

    /// Gives the notices about ports. A pod or a member can change without any word to the machine, so call this once a
    /// second.
    pub(crate) fn review_ports(&mut self) {
        if self.podman_containers().iter().any(|it| it.is_running) {
            self.review_host_ports();
        }
        if self.cluster.all_members().any(|member| self.cluster.unused_peer_url(member).is_some()) {
            let text = "Kubarium cuts off an etcd member whose peer port differs from the one in the member list, while a \
                real one keeps working over the connections that it opens itself; `etcdctl member update` corrects the list.";
            self.machine.notice(text.to_owned());
        }
    }

    /// Gives a notice if one of your pods listens on the machine where Podman runs. Neither knows the other's ports.
    #[inline(never)] // It stays out of the first download.
    fn review_host_ports(&mut self) {
        let kubelet = protocol::Program::Kubelet.on(&self.cluster.setup().nodes.name(0)).to_string();
        if self.running(&kubelet).is_none() {
            return;
        }
        let answer = self.cluster.answer(&kubelet, &node::Request::Cri(node::Cri::Tasks));
        let Some(node::Response::Tasks(tasks)) = answer else { return };

        let mut yours = tasks.iter().filter(|task| task.pod.namespace != "kube-system");
        if yours.any(|task| task.is_on_host_network && !task.ports.is_empty()) {
            let text = "Kubarium lets a pod with `hostNetwork: true` and a container of `docker` use the same port, while \
                on a real machine the second one fails; `docker ps` shows the ports of your containers.";
            self.machine.notice(text.to_owned());
        }
    }

    /// Whether a controller manager is at work, so that a new workload is about to get its pods.
    fn has_controllers(&self) -> bool {
        let (nodes, program) = (self.cluster.setup().nodes, protocol::Program::ControllerManager);
        let names = (0..nodes.count()).map(|index| nodes.process("kube-controller-manager", &nodes.name(index)));
        names.filter_map(|name| self.running(&name)).any(|process| {
            let decisions =
                crate::cluster::decisions::ask(&self.cluster, process, Component::Program(program), self.now());
            matches!(decisions, Some(Decisions::Controllers(loops)) if loops.is_leader)
        })
    }

    /// Gives a notice if a call changes a key of Kubernetes with another effect than on a real cluster.
    pub(crate) fn review_registry(&mut self, message: &Message) {
        if let Message::Call { request: Request::Etcd(request), .. } = message
            && let Some(gap) = kube_apiserver::RegistryGap::of(request)
            && !self.stored("/registry/masterleases/").is_empty()
        {
            self.machine.notice(gap.notice().to_owned());
        }
    }

    /// Remembers a call if it stores an object, or lists pods sooner after that than a real program could.
    pub(crate) fn note_write(&mut self, message: &Message) {
        self.awaited.calls.extend(write_of(message));
        if let Message::Call { id, request: Request::Http(request), .. } = message
            && request.target.contains("/pods?")
            && self.awaited.workload_created.is_some_and(|at| self.now() < at + KUBECTL_START)
            && self.has_controllers()
        {
            self.awaited.calls.push(*id);
        }
        if self.awaited.calls.len() > WRITES_MAX {
            self.awaited.calls.remove(0);
        }
    }

    /// Gives the notices for the object in the response to such a call.
    pub(crate) fn review_write(&mut self, arrival: &Arrival) {
        self.note_response(arrival);
        let (Arrival::Answer { id, result: Ok(Response::Http(response)) }
        | Arrival::Item { id, response: Response::Http(response) }) = arrival
        else {
            return;
        };
        let Some(at) = self.awaited.calls.iter().position(|write| write == id) else { return };
        self.awaited.calls.remove(at);
        let Ok(object) = json::from_slice(&response.body) else { return };
        let spec = &object["spec"];
        let is_idle = spec["replicas"].as_i64() == Some(0) || spec["paused"] == true || spec["suspend"] == true;
        if response.status == 201 && spec["template"].is_object() && !is_idle {
            self.awaited.workload_created = Some(self.now());
        }
        if response.status == 201 {
            self.review_needs(&object);
        }
        match object["rows"].as_array().filter(|_| object["kind"] == "Table") {
            Some(rows) if rows.is_empty() => {
                let text = "Kubarium's kubectl takes no time to start, so it can ask for pods before a controller has \
                    created them; run the command again.";
                self.machine.notice(text.to_owned());
            }
            _ => self.give_notices(ledger::of_object(&object)),
        }
    }

    /// Names the cure if a new object needs an add-on that most tutorials take for granted, and that kubeadm leaves out.
    #[inline(never)] // It stays out of the first download.
    fn review_needs(&mut self, object: &json::Value) {
        if self.cluster.setup().nodes.is_plain() {
            return;
        }
        let lacks = |folder: &str| self.stored(&format!("/registry/{folder}/")).is_empty();
        let names_no_class = |claim: &json::Value| claim["spec"]["storageClassName"].is_null();
        let needs_class = object["kind"] == "PersistentVolumeClaim" && names_no_class(object)
            || object["spec"]["volumeClaimTemplates"].as_array().is_some_and(|all| all.iter().any(names_no_class));
        let text = if needs_class && lacks("storageclasses") && lacks("persistentvolumes") {
            "Like any cluster from kubeadm, this one has no default StorageClass, so a claim stays Pending until you \
             create a PersistentVolume for it; `minikube start` adds a class with a provisioner."
        } else if object["spec"]["type"] == "LoadBalancer" && lacks("metallb.io/ipaddresspools") {
            "Like any cluster from kubeadm, this one has no load balancer, so the external IP of a Service stays pending \
             unless `minikube tunnel` runs in a second terminal."
        } else {
            return;
        };
        self.machine.notice(text.to_owned());
    }

    /// Gives a notice if a kubelet has started with a node name that its machine did not have at first.
    pub(crate) fn review_node_name(&mut self, kubelet: sim::NodeId, name: &str) {
        let machine = self.cluster.name_of(kubelet).trim_start_matches("kubelet ");
        if machine != name {
            self.machine.notice(format!(
                "Kubarium's diagram keeps calling the machine {machine}, and does not connect it with the node {name}; use \
                 kubectl to see that node and its pods."
            ));
        }
    }

    /// Gives the notices for the settings of a node.
    pub(crate) fn review_files(&mut self, node: &str, files: &[(String, Vec<u8>)]) {
        let setup = self.cluster.setup();
        if !setup.nodes.is_plain() {
            let original =
                kube_runtime::files::of(setup.nodes, setup.nodes.index(node).unwrap_or_default(), true, setup.revision);
            self.give_notices(ledger::of_node(files, &original));
        }
        self.give_notices(ledger::of_kernel(files));
        self.give_notices(kube_node::containerd_config(files).iter().flat_map(ledger::of_containerd).collect());
        let texts = files.iter().filter_map(|(_, content)| str::from_utf8(content).ok());
        self.give_notices(texts.filter_map(ledger::of_encryption).collect());
        let profiles = files.iter().filter(|(path, _)| path.starts_with(container_api::SECCOMP_PROFILES));
        if profiles.filter_map(|(_, text)| str::from_utf8(text).ok()).any(|text| text.contains("SCMP_ACT_LOG")) {
            let text = "Kubarium's programs make no real system calls, so a seccomp profile with SCMP_ACT_LOG allows them \
                and logs nothing, and there is no /var/log/syslog.";
            self.machine.notice(text.to_owned());
        }
    }

    /// Gives a notice if a server refuses something that a real one allows: a long expression, or a write within etcd's
    /// quota.
    pub(crate) fn review_refusal(&mut self, arrival: &Arrival) {
        let why = match arrival {
            Arrival::Answer { result: Err(status), .. } => status.message.as_str(),
            Arrival::Answer { result: Ok(Response::Http(response)), .. } if response.status >= 422 => {
                str::from_utf8(&response.body).unwrap_or_default()
            }
            _ => return,
        };
        if why.contains("expression has too many operations") {
            let text = "Kubarium allows 600 operators and selections in an expression of CEL, while a real API server allows \
                more: it is rejected; divide it into several rules.";
            self.machine.notice(text.to_owned());
        }

        let mut servers = self.cluster.all_members().filter_map(|member| self.cluster.server(member.node));
        let has_more = |server: &Server| !(0..=MEMORY_QUOTA).contains(&server.config().quota());
        if why.contains("database space exceeded") && servers.all(has_more) {
            let text = "Kubarium's etcd raises NOSPACE when you write a large value to a database of 128 MiB, even if its quota \
                is higher; compact, defragment and disarm the alarm, as on a real cluster.";
            self.machine.notice(text.to_owned());
        }
    }

    pub(crate) fn give_notices(&mut self, notices: Vec<String>) {
        notices.into_iter().for_each(|text| self.machine.notice(text));
    }
}
