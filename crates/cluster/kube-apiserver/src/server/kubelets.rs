//! Finds the kubelet for a request, and connects to it through the firewall of its node.

use machine_api::firewall::Target;
use sim::{Micros, NodeId};

use crate::server::state::{Out, Server};
use crate::task;
use kube_api::{Object, Reason, Request, Status};
use kube_runtime::Msg;

const KUBELET_PORT: u16 = 10_250;
/// How long the server waits for a connection (`net.Dialer` in `pkg/kubelet/client`).
const PATIENCE: Micros = Micros::secs(30);

/// The error when the kubelet cannot be reached.
pub(super) fn unreachable_backend(host: &str) -> Status {
    let why = format!("error dialing backend: dial tcp {host}:10250: connect: connection refused");
    Status::new(Reason::Unknown, why)
}

impl Server {
    /// What the firewall at an address does with a connection to the kubelet.
    pub(super) fn firewall_at(&self, address: &str) -> Target {
        let firewall = self.config.firewalls.get(address);
        firewall.map_or(Target::Accept, |firewall| firewall.decide(&self.config.address, KUBELET_PORT, false))
    }

    /// The error of a request for the log or a stream of a container, if a firewall drops its connection.
    pub(super) fn dial_timeout(&self, number: u64) -> Option<Status> {
        let request = &self.tasks.get(&number).filter(|_| !self.config.firewalls.is_empty())?.request;
        let is_exec = task::is_exec(request);
        let pod = self.cache.get(&format!("/registry/pods/{}/{}", request.namespace, request.name));
        let pod = pod.filter(|_| is_exec || task::is_log(request))?;
        let host = self.address_of(pod.text("/spec/nodeName")).filter(|host| self.firewall_at(host) == Target::Drop)?;
        let why = format!("dial tcp {host}:{KUBELET_PORT}: i/o timeout");
        if is_exec {
            return Some(Status::new(Reason::Unknown, format!("error dialing backend: {why}")));
        }
        let named = request.body.as_ref().map(|options| options.text("/container")).filter(|name| !name.is_empty());
        let container = named.unwrap_or(pod.text("/spec/containers/0/name"));
        let url = format!("https://{host}:{KUBELET_PORT}/containerLogs/{}/{}/{container}", pod.namespace(), pod.name());
        Some(Status::new(Reason::Unknown, format!("Get \"{url}\": {why}")))
    }

    /// Lets such a request wait for its error. Returns whether it is one.
    pub(super) fn dials_in_vain(&mut self, number: u64) -> bool {
        let is_dropped = self.dial_timeout(number).is_some();
        if let Some(task) = self.tasks.get_mut(&number).filter(|_| is_dropped) {
            self.deadlines.remove(&(task.deadline, number));
            task.deadline = self.now + PATIENCE;
            self.deadlines.insert((task.deadline, number));
        }
        is_dropped
    }

    /// The kubelet of the pod and the request for it; `None` if the pod is not bound to a node yet.
    pub(super) fn kubelet_of(&self, request: &Request) -> Result<Option<(NodeId, Request)>, Status> {
        let key = format!("/registry/pods/{}/{}", request.namespace, request.name);
        let pod = self.cache.get(&key).ok_or_else(|| Status::not_found("pods", &request.name))?;
        let options = request.body.as_ref().map(|body| (**body).clone()).unwrap_or_else(|| json::json!({}));
        let requested = match request.subresource.as_ref() {
            // The containers of a pod share its ports, so any container will do.
            "portforward" => pod.text("/spec/containers/0/name"),
            _ => options["container"].text(),
        };
        let container = choose_container(pod, requested)?;
        let node = pod.text("/spec/nodeName");
        if node.is_empty() {
            return Ok(None);
        }
        let address = self.address_of(node);
        let unreachable = || {
            let host = address.clone().unwrap_or_else(|| node.to_owned());
            if task::is_exec(request) {
                return unreachable_backend(&host);
            }
            let url = format!("https://{host}:10250/containerLogs/{}/{}/{container}", request.namespace, request.name);
            Status::new(
                Reason::InternalError,
                format!("Get \"{url}\": dial tcp {host}:10250: connect: connection refused"),
            )
        };
        let kubelet = self.kubelet_at(node, address.as_deref()).ok_or_else(unreachable)?;
        let mut options = options;
        options["container"] = container.into();
        Ok(Some((kubelet, Request { body: Some(options.into()), ..request.clone() })))
    }

    /// The internal address in a node's status.
    pub(super) fn address_of(&self, node: &str) -> Option<String> {
        let node = self.cache.get(&format!("/registry/minions/{node}"))?;
        let internal = node.list("/status/addresses").iter().find(|address| address["type"] == "InternalIP")?;
        internal["address"].as_str().map(str::to_owned)
    }

    /// The kubelet of a node. It is found by the node's address, or, if the server's configuration has no such kubelet,
    /// by an earlier request of that node.
    pub(super) fn kubelet_at(&self, node: &str, address: Option<&str>) -> Option<NodeId> {
        if address.is_some_and(|address| self.firewall_at(address) != machine_api::firewall::Target::Accept) {
            return None;
        }
        let mut listed = self.config.kubelets.iter();
        match listed.find(|(listed, _)| Some(listed.as_str()) == address) {
            Some((_, kubelet)) => Some(*kubelet),
            None => self.kubelets.get(node).copied(),
        }
    }

    /// Cancels a client's request at the kubelet.
    pub(super) fn cancel_kubelet_request(&mut self, number: u64, out: &mut Out) {
        self.forwarded.remove(&number);
        if let Some((kubelet, _)) = self.kubelet_requests.remove(&number) {
            out.send(kubelet, Msg::Cancel { id: number });
        }
    }
}

/// The container to use: the requested or the default one.
fn choose_container(pod: &Object, requested: &str) -> Result<String, Status> {
    let names = |list: &str| -> Vec<String> {
        let containers = pod.list(&format!("/spec/{list}")).iter();
        containers.filter_map(|container| container["name"].as_str().map(str::to_owned)).collect()
    };
    let (regular, initial) = (names("containers"), names("initContainers"));
    let bad = |message: String| Status::new(Reason::BadRequest, message);
    if requested.is_empty() {
        return match regular.as_slice() {
            [one] if initial.is_empty() => Ok(one.clone()),
            _ => {
                let pod = pod.name();
                let choice = [&initial[..], &regular[..]].concat().join(" ");
                Err(bad(format!("a container name must be specified for pod {pod}, choose one of: [{choice}]")))
            }
        };
    }
    let known = regular.iter().chain(&initial).chain(&names("ephemeralContainers")).any(|name| name == requested);
    if known {
        Ok(requested.to_owned())
    } else {
        Err(bad(format!("container {requested} is not valid for pod {}", pod.name())))
    }
}
