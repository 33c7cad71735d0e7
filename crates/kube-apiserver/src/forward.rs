//! Requests that the server forwards to a pod: those for `proxy` of pods and Services (`pkg/registry/core/pod/rest`,
//! `…/service/storage`), and those for groups that another server serves (`kube-aggregator`).
//!
//! They are sent through the pod's kubelet, like a forwarded port.

use std::sync::Arc;

use json::{Value, json};
use net::{HttpResponse, Message, Response};

use crate::cache::Cache;
use crate::read;
use crate::server::{Out, Server};
use crate::task::Caller;
use kube_api::{Object, Reason, Request, Resource, Scope, Status, Words, kinds};
use kube_runtime::Msg;
use kube_runtime::host::{Exec, HostMsg};
use sim::Time;

/// The prefix of the APIServices, which specify the server of each group.
pub(super) const API_SERVICES: &str = "/registry/apiregistration.k8s.io/apiservices/";
/// The group that metrics-server serves.
pub(super) const METRICS: &str = "metrics.k8s.io";

/// A pod that can respond to a request.
pub(super) struct BackendPod {
    namespace: String,
    pod: String,
    port: u16,
}

/// A request to forward.
pub(super) struct ForwardedRequest<'a> {
    pub(super) method: &'a str,
    pub(super) path: &'a str,
    /// The lines of the head, including line breaks.
    pub(super) headers: &'a str,
    pub(super) body: &'a str,
}

/// A response that arrives in parts, and whether the client gets it unchanged.
#[derive(Clone, Debug, Default)]
pub(super) struct ForwardedResponse {
    pub(super) text: String,
    pub(super) is_raw: bool,
    /// The deadline of the server's own requests.
    pub(super) until: Option<Time>,
}

/// The resources of groups from other servers that are available.
pub(super) fn resources(cache: &Cache) -> Vec<Resource> {
    let service = cache.get(&format!("{API_SERVICES}v1beta1.{METRICS}"));
    if !service.is_some_and(|service| condition(cache, service).is_some_and(|(is_available, ..)| is_available)) {
        return Vec::new();
    }
    let resource = |plural: &'static str, kind: &'static str, scope| Resource {
        group: METRICS.into(),
        version: "v1beta1".into(),
        plural: plural.into(),
        singular: String::new(),
        kind: kind.into(),
        short_names: Vec::new(),
        scope,
        verbs: ["get", "list"].map(Words::Borrowed).to_vec(),
        categories: Vec::new(),
        prefix: format!("/registry/{METRICS}/{plural}"),
        custom: true,
        parts: "",
        strategy: &kinds::CUSTOM,
    };
    vec![resource("nodes", "NodeMetrics", Scope::Cluster), resource("pods", "PodMetrics", Scope::Namespaced)]
}

/// The groups and versions whose servers are not available.
pub(super) fn unavailable(cache: &Cache) -> impl Iterator<Item = (&str, &str)> {
    let is_down = |service: &&Object| condition(cache, service).is_some_and(|(is_available, ..)| !is_available);
    let down = cache.range(API_SERVICES, "").map(|(_, service)| service).filter(is_down);
    down.map(|service| (service.text("/spec/group"), service.text("/spec/version")))
}

/// Whether the server of a group is available, with reason and message (`pkg/controllers/status/remote`); `None` for a
/// group that is served here.
fn condition(cache: &Cache, service: &Object) -> Option<(bool, &'static str, String)> {
    let name = service.text("/spec/service/name");
    let namespace = service.text("/spec/service/namespace");
    if name.is_empty() {
        return None;
    }
    let about = format!("service/{name} in {namespace:?}");
    Some(if cache.get(&format!("/registry/services/specs/{namespace}/{name}")).is_none() {
        (false, "ServiceNotFound", format!("{about} is not present"))
    } else if find_backend(cache, namespace, name, "").is_none() {
        (false, "MissingEndpoints", format!("endpoints for {about} have no addresses with port name \"https\""))
    } else {
        (true, "Passed", "all checks passed".to_owned())
    })
}

/// A ready pod of a Service, at the port with this name or number; if it is empty, at any port.
pub(super) fn find_backend(cache: &Cache, namespace: &str, name: &str, port: &str) -> Option<BackendPod> {
    let service = cache.get(&format!("/registry/services/specs/{namespace}/{name}"))?;
    let number = Some(port.parse::<u64>().unwrap_or(0));
    let named = service.list("/spec/ports").iter().find(|port| port["port"].as_u64() == number);
    let port = named.map_or(port, |one| one["name"].as_str().unwrap_or_default());
    let prefix = format!("/registry/endpointslices/{namespace}/");
    let slices = cache.range(&prefix, "").map(|(_, slice)| slice);
    let mut slices = slices.filter(|slice| slice.label("kubernetes.io/service-name") == Some(name));
    slices.find_map(|slice| {
        let fits = |one: &&Value| port.is_empty() || one["name"] == port;
        let number = slice.list("/ports").iter().find(fits)?["port"].as_u64()?;
        let endpoint = slice.list("/endpoints").iter().find(|endpoint| endpoint["conditions"]["ready"] != false)?;
        let pod = endpoint["targetRef"]["name"].as_str()?.to_owned();
        Some(BackendPod { namespace: namespace.to_owned(), pod, port: u16::try_from(number).ok()? })
    })
}

/// The error if nothing listens at the address of a proxied node (`apimachinery/pkg/util/proxy/transport.go`).
pub(super) fn unreachable_service(address: &str, port: &str) -> Status {
    let why = format!("error trying to reach service: dial tcp {address}:{port}: connect: connection refused");
    Status::new(Reason::ServiceUnavailable, why)
}

impl Server {
    /// Whether a change can affect the server of a group.
    pub(super) fn affects_api_services(key: &str) -> bool {
        [API_SERVICES, "/registry/endpointslices/", "/registry/services/specs/"]
            .iter()
            .any(|prefix| key.starts_with(prefix))
    }

    /// Checks whether the servers of other groups are available, and updates their APIServices.
    pub(super) fn check_api_services(&mut self, out: &mut Out) {
        let mut changed = Vec::new();
        for (_, service) in self.cache.range(API_SERVICES, "") {
            let Some((is_available, reason, message)) = condition(&self.cache, service) else { continue };
            let status = if is_available { "True" } else { "False" };
            let old = service.list("/status/conditions").iter().find(|condition| condition["type"] == "Available");
            if old.is_some_and(|old| old["status"] == status && old["reason"] == reason) {
                continue;
            }
            let since = old.filter(|old| old["status"] == status).map(|old| old["lastTransitionTime"].clone());
            let since = since.unwrap_or_else(|| self.clock.stamp(self.now).into());
            let condition = json!({ "type": "Available", "status": status, "lastTransitionTime": since,
                "reason": reason, "message": message });
            changed.push(service.edit(|service| service["status"] = json!({ "conditions": [condition] })));
        }
        for service in changed {
            self.start_own_task(kube_runtime::client::kinds::API_SERVICES.update_status(service), out);
        }
    }

    /// Forwards a request for a group to its server.
    pub(super) fn forward_to_extension(&mut self, number: u64, request: &Request, out: &mut Out) {
        let service = self.cache.get(&format!("{API_SERVICES}{}.{}", request.version, request.group));
        let (namespace, name) = service
            .map_or(("", ""), |service| (service.text("/spec/service/namespace"), service.text("/spec/service/name")));
        let Some(backend) = find_backend(&self.cache, namespace, name, "") else {
            let why = "the server is currently unable to handle the request";
            return self.finish(number, Err(Status::new(Reason::ServiceUnavailable, why)), out);
        };
        let outgoing = ForwardedRequest { method: "GET", path: &request.path(), headers: "", body: "" };
        self.forward(number, &backend, &outgoing, ForwardedResponse::default(), out);
    }

    /// Forwards a `proxy` request.
    pub(super) fn forward_proxy_request(&mut self, number: u64, request: &Request, out: &mut Out) {
        // `web`, `web:8080`, `https:web:8443`
        let parts: Vec<&str> = request.name.split(':').collect();
        let (name, port) = match parts.as_slice() {
            [_, name, port] | [name, port] => (*name, *port),
            _ => (request.name.as_ref(), ""),
        };
        if request.resource == "nodes" {
            return self.forward_to_node(number, request, (name, port), out);
        }
        let namespace = request.namespace.as_ref();
        let found = if request.resource == "services" {
            find_backend(&self.cache, namespace, name, port)
        } else {
            let pod = self.cache.get(&format!("/registry/pods/{namespace}/{name}"));
            let first = || pod?.pointer("/spec/containers/0/ports/0/containerPort")?.as_u64();
            let port = port.parse().ok().or_else(|| u16::try_from(first()?).ok()).unwrap_or(80);
            pod.map(|_| BackendPod { namespace: namespace.to_owned(), pod: name.to_owned(), port })
        };
        let Some(backend) = found else {
            let status = match request.resource.as_ref() {
                "services" if self.cache.get(&format!("/registry/services/specs/{namespace}/{name}")).is_some() => {
                    let why = format!("no endpoints available for service {:?}", request.name);
                    Status::new(Reason::ServiceUnavailable, why)
                }
                resource => Status::not_found(resource, name),
            };
            return self.finish(number, Err(status), out);
        };
        let text = |field: &str| request.body.as_ref().map_or("", |body| body.text(field)).to_owned();
        let (method, path) = (&text("/method"), &text("/path"));
        let outgoing = ForwardedRequest { method, path, headers: "", body: "" };
        self.forward(
            number,
            &backend,
            &outgoing,
            ForwardedResponse { is_raw: true, ..ForwardedResponse::default() },
            out,
        );
    }

    /// Forwards a `proxy` request for a node to its kubelet. No other server of a node can be reached.
    fn forward_to_node(&mut self, number: u64, request: &Request, (name, port): (&str, &str), out: &mut Out) {
        if self.cache.get(&format!("/registry/minions/{name}")).is_none() {
            return self.finish(number, Err(Status::not_found("nodes", name)), out);
        }
        let address = self.address_of(name);
        let port = if port.is_empty() { "10250" } else { port };
        let kubelet = self.kubelet_at(name, address.as_deref()).filter(|_| port == "10250");
        let Some(kubelet) = kubelet else {
            let status = unreachable_service(&address.unwrap_or_else(|| name.to_owned()), port);
            return self.finish(number, Err(status), out);
        };
        let text = |field: &str| request.body.as_ref().map_or("", |body| body.text(field)).to_owned();
        let command = vec![format!("{} {} HTTP/1.1\r\nHost: {name}:{port}\r\n\r\n", text("/method"), text("/path"))];
        self.kubelet_requests.insert(number, (kubelet, false));
        self.forwarded.insert(number, ForwardedResponse { is_raw: true, ..ForwardedResponse::default() });
        out.send(kubelet, Msg::from(HostMsg::Exec { id: number, exec: Arc::new(Exec { command, ..Exec::default() }) }));
    }

    pub(super) fn forward(
        &mut self,
        number: u64,
        to: &BackendPod,
        outgoing: &ForwardedRequest,
        forwarded: ForwardedResponse,
        out: &mut Out,
    ) {
        let Some(task) = self.tasks.get(&number) else { return };
        let pod = Request {
            resource: "pods".into(),
            subresource: "portforward".into(),
            namespace: to.namespace.clone().into(),
            name: to.pod.clone().into(),
            body: None,
            ..(*task.request).clone()
        };
        let (kubelet, kubelet_request) = match self.kubelet_of(&pod) {
            Ok(Some(found)) => found,
            Ok(None) => {
                let why = format!("pod {} does not have a host assigned", to.pod);
                return self.finish(number, Err(Status::new(Reason::BadRequest, why)), out);
            }
            Err(status) => return self.finish(number, Err(status), out),
        };
        let container = kubelet_request.body.as_ref().map_or("", |body| body.text("/container")).to_owned();
        let ForwardedRequest { method, path, headers, body } = outgoing;
        let request = format!("{method} {path} HTTP/1.1\r\nHost: {}:{}\r\n{headers}\r\n{body}", to.pod, to.port);
        let exec = Exec {
            namespace: to.namespace.clone(),
            pod: to.pod.clone(),
            container,
            command: vec![request],
            port: Some(to.port),
            ..Exec::default()
        };
        self.kubelet_requests.insert(number, (kubelet, false));
        self.forwarded.insert(number, forwarded);
        out.send(kubelet, Msg::from(HostMsg::Exec { id: number, exec: Arc::new(exec) }));
    }

    /// Handles a part of a response, or its end. Returns whether it belongs to a forwarded request.
    pub(super) fn handle_forwarded_response(&mut self, number: u64, msg: &HostMsg, out: &mut Out) -> bool {
        match (msg, self.forwarded.get_mut(&number)) {
            (_, None) => return false,
            (HostMsg::Output { data, .. }, Some(forwarded)) => forwarded.text.push_str(&data.to_lossy()),
            (HostMsg::Exited { .. } | HostMsg::Refused { .. }, Some(_)) => {
                self.kubelet_requests.remove(&number);
                let forwarded = self.forwarded.remove(&number).unwrap_or_default();
                if forwarded.until.is_some() {
                    self.handle_webhook_response(number, Some(&forwarded.text), out);
                } else {
                    self.finish_forwarded(number, &forwarded, out);
                }
            }
            _ => {}
        }
        true
    }

    fn finish_forwarded(&mut self, number: u64, forwarded: &ForwardedResponse, out: &mut Out) {
        let (head, body) = forwarded.text.split_once("\r\n\r\n").unwrap_or_default();
        let code = head.split(' ').nth(1).and_then(|code| code.parse::<u16>().ok());
        let Some(code) = code else {
            let why = "error trying to reach service: dial tcp: connect: connection refused";
            return self.finish(number, Err(Status::new(Reason::ServiceUnavailable, why)), out);
        };
        if let (true, Some(Caller::Http { node, id })) =
            (forwarded.is_raw, self.tasks.get(&number).map(|task| task.caller))
        {
            let headers = head.split("\r\n").skip(1).filter_map(|line| line.split_once(": "));
            let response = HttpResponse::new(code, "", body);
            let headers = headers.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
            let response = HttpResponse { headers, ..response };
            out.send(node, Message::Reply { id, result: Ok(Response::Http(response)) }.into());
            self.remove_task(number);
            return;
        }
        let result = match (code, json::from_str(body)) {
            (200, Ok(mut object)) => {
                // The objects of this group have the labels of the pods and nodes they describe.
                let selector = self.tasks.get(&number).map(|task| read::selector(&task.request));
                match (selector, object.get_mut("items").and_then(Value::as_array_mut)) {
                    (Some(Err(status)), _) => return self.finish(number, Err(status), out),
                    (Some(Ok(selector)), Some(items)) => items.retain(|item| selector.matches(&item.clone().into())),
                    _ => {}
                }
                Ok(object.into())
            }
            (404, _) => Err(Status::new(Reason::NotFound, body.trim_end())),
            _ => Err(Status::new(Reason::ServiceUnavailable, body.trim_end())),
        };
        self.finish(number, result, out);
    }
}
