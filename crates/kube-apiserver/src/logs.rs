//! Container logs: the API server forwards requests to the pod's kubelet (`pkg/registry/core/pod/rest/log.go`).
//!
//! The API server knows the address of a kubelet from the kubelet's own requests. It forwards the client's request with
//! a `PodLogOptions` as its body, in which the container is set. The kubelet responds with the text or an error. For
//! `follow`, it sends events that contain text, and finally an end.

use std::sync::Arc;

use json::Value;
use sim::NodeId;

use crate::exec::unreachable_backend;
use crate::forward::unreachable_service;
use crate::http;
use crate::server::{Out, Server};
use crate::task::Caller;
use kube_api::{Object, Reason, Request, Status};
use kube_runtime::Msg;

impl Server {
    /// Whether a request is for a log.
    pub(super) fn is_log(request: &Request) -> bool {
        request.resource == "pods" && request.subresource == "log"
    }

    /// Forwards a request to the kubelet.
    pub(super) fn forward_log_request(&mut self, number: u64, request: &Request, out: &mut Out) {
        match self.kubelet_of(request) {
            Err(status) => self.finish(number, Err(status), out),
            Ok(None) => self.finish(number, Ok(Value::from("").into()), out),
            Ok(Some((kubelet, request))) => {
                self.kubelet_requests.insert(number, (kubelet, false));
                out.send(kubelet, Msg::Call { id: number, request: request.into() });
            }
        }
    }

    /// The kubelet of the pod and the request for it; `None` if the pod is not bound to a node yet.
    pub(super) fn kubelet_of(&self, request: &Request) -> Result<Option<(NodeId, Request)>, Status> {
        let key = format!("/registry/pods/{}/{}", request.namespace, request.name);
        let pod = self.cache.get(&key).ok_or_else(|| Status::not_found("pods", &request.name))?;
        let options = request.body.as_ref().map(|body| (**body).clone()).unwrap_or_else(|| json::json!({}));
        let requested = match request.subresource.as_ref() {
            // The containers of a pod share its ports, so any container will do.
            "portforward" => pod.text("/spec/containers/0/name"),
            _ => options["container"].as_str().unwrap_or_default(),
        };
        let container = choose_container(pod, requested)?;
        let node = pod.text("/spec/nodeName");
        if node.is_empty() {
            return Ok(None);
        }
        let address = self.address_of(node);
        let unreachable = || {
            let host = address.clone().unwrap_or_else(|| node.to_owned());
            if Self::is_exec(request) {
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

    /// Handles a response from a kubelet.
    pub(super) fn handle_kubelet_response(&mut self, from: NodeId, msg: Msg, out: &mut Out) {
        let (Msg::Answer { id, .. } | Msg::Event { id, .. } | Msg::End { id }) = &msg else { return };
        let id = *id;
        let Some((kubelet, has_started)) = self.kubelet_requests.get(&id).copied() else { return };
        if kubelet != from {
            return;
        }
        match msg {
            Msg::Answer { result, .. } => {
                self.kubelet_requests.remove(&id);
                self.finish(id, result, out);
            }
            Msg::Event { object, .. } => {
                let text = object.as_str().unwrap_or_default().to_owned();
                self.kubelet_requests.insert(id, (kubelet, true));
                self.stream_text(id, text, has_started, out);
            }
            _ => {
                self.kubelet_requests.remove(&id);
                let Some(task) = self.remove_task(id) else { return };
                if let Caller::Http { node, id } = task.caller {
                    if !has_started {
                        http::begin_text(node, id, "", out);
                    }
                    http::end(node, id, out);
                }
            }
        }
    }

    /// Sends a part of a followed log, which has no deadline.
    fn stream_text(&mut self, number: u64, text: String, has_started: bool, out: &mut Out) {
        let Some(task) = self.tasks.get(&number) else { return };
        let (caller, deadline) = (task.caller, task.deadline);
        self.deadlines.remove(&(deadline, number));
        match caller {
            Caller::Http { node, id } if has_started => http::send_lines(node, id, text, out),
            Caller::Http { node, id } => http::begin_text(node, id, &text, out),
            Caller::Component { node, id } => {
                let object: Object = Value::from(text).into();
                out.send(node, Msg::Event { id, kind: kube_api::EventKind::Added, object });
            }
            Caller::Inside | Caller::Part { .. } => {}
        }
    }

    /// Cancels a client's request at the kubelet.
    pub(super) fn cancel_kubelet_request(&mut self, number: u64, out: &mut Out) {
        self.forwarded.remove(&number);
        if let Some((kubelet, _)) = self.kubelet_requests.remove(&number) {
            out.send(kubelet, Msg::Cancel { id: number });
        }
    }

    /// Fails all requests to a kubelet that cannot be reached.
    pub(super) fn fail_kubelet_requests(&mut self, peer: NodeId, out: &mut Out) {
        let lost: Vec<u64> = self
            .kubelet_requests
            .iter()
            .filter(|(_, (kubelet, _))| *kubelet == peer)
            .map(|(number, _)| *number)
            .collect();
        for number in lost {
            self.kubelet_requests.remove(&number);
            if self.forwarded.remove(&number).is_some_and(|forwarded| forwarded.until.is_some()) {
                self.handle_webhook_response(number, Some(""), out);
                continue;
            }
            let request = self.tasks.get(&number).map(|task| Arc::clone(&task.request));
            if let Some(request) = request.as_ref().filter(|request| request.resource == "nodes") {
                let node = request.name.split(':').find(|part| !part.starts_with("http")).unwrap_or_default();
                let address = self.address_of(node).unwrap_or_else(|| node.to_owned());
                self.finish(number, Err(unreachable_service(&address, "10250")), out);
                continue;
            }
            let is_exec = request.as_deref().is_some_and(Self::is_exec);
            let node = request.and_then(|request| {
                let pod = self.cache.get(&format!("/registry/pods/{}/{}", request.namespace, request.name))?;
                Some(pod.text("/status/hostIP").to_owned())
            });
            let host = node.unwrap_or_default();
            if is_exec {
                self.fail_unreachable(number, &host, out);
                continue;
            }
            let why = format!("dial tcp {host}:10250: connect: connection refused");
            self.finish(number, Err(Status::new(Reason::InternalError, why)), out);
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
                let init = if initial.is_empty() {
                    String::new()
                } else {
                    format!(" or one of the init containers: [{}]", initial.join(" "))
                };
                let pod = pod.name();
                let choice = regular.join(" ");
                Err(bad(format!("a container name must be specified for pod {pod}, choose one of: [{choice}]{init}")))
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
