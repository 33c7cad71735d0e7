//! Requests that the server forwards to a pod: those for `proxy` of pods and Services (`pkg/registry/core/pod/rest`,
//! `…/service/storage`), and those for groups that another server serves (`kube-aggregator`).
//!
//! They are sent through the pod's kubelet, like a forwarded port.

use std::sync::Arc;

use json::Value;
use net::{HttpResponse, Message, Response};

use crate::aggregation::{API_SERVICES, BackendPod, find_backend};
use crate::read;
use crate::server::state::{ForwardedResponse, Out, Server};
use crate::task::Caller;
use kube_api::{Reason, Request, Status};
use kube_runtime::Msg;
use kube_runtime::host::{Exec, HostMsg};

/// A request to forward.
pub(super) struct ForwardedRequest<'a> {
    pub(super) method: &'a str,
    pub(super) path: &'a str,
    /// The lines of the head, including line breaks.
    pub(super) headers: &'a str,
    pub(super) body: &'a str,
}

/// The error if nothing listens at the address of a proxied node (`apimachinery/pkg/util/proxy/transport.go`).
pub(super) fn unreachable_service(address: &str, port: &str) -> Status {
    let why = format!("error trying to reach service: dial tcp {address}:{port}: connect: connection refused");
    Status::new(Reason::ServiceUnavailable, why)
}

impl Server {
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

    pub(super) fn finish_forwarded(&mut self, number: u64, forwarded: &ForwardedResponse, out: &mut Out) {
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
            self.end_forwarded_task(number);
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
