//! Continues the tasks that wait for a kubelet, a pod or a webhook.

use std::sync::Arc;

use net::Response;
use sim::NodeId;

use crate::change::Change;
use crate::conversion::Call;
use crate::server::forward::unreachable_service;
use crate::server::state::{ForwardedResponse, Out, Server};
use crate::task;
use kube_api::{Reason, Status};
use kube_runtime::host::HostMsg;

impl Server {
    /// Handles what a node reports about a forwarded request or a program.
    pub(super) fn handle_host_message(&mut self, from: NodeId, msg: &HostMsg, out: &mut Out) {
        if let HostMsg::Output { id, .. } | HostMsg::Exited { id, .. } | HostMsg::Refused { id, .. } = msg
            && !self.handle_forwarded_response(*id, msg, out)
        {
            self.handle_exec_message(from, *id, msg.clone(), out);
        }
    }

    /// Handles a part of a response, or its end. Returns whether it belongs to a forwarded request.
    fn handle_forwarded_response(&mut self, number: u64, msg: &HostMsg, out: &mut Out) -> bool {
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
            let is_exec = request.as_deref().is_some_and(task::is_exec);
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

    /// Continues the task that has called a webhook on loopback, unless it has timed out.
    pub(super) fn handle_loopback_response(
        &mut self,
        number: u64,
        result: Result<Response, net::Status>,
        out: &mut Out,
    ) {
        let text = match result {
            Ok(Response::Http(response)) => format!("HTTP/1.1 {}\r\n\r\n{}", response.status, response.body.to_lossy()),
            Ok(_) => return,
            Err(status) => status.message,
        };
        if self.forwarded.remove(&number).is_some() {
            self.handle_webhook_response(number, Some(&text), out);
        }
    }

    /// Continues the task that has called a webhook. See [`crate::webhook::WebhookClient::response`] for `text`.
    fn handle_webhook_response(&mut self, number: u64, text: Option<&str>, out: &mut Out) {
        match self.tasks.get_mut(&number).and_then(|task| task.conversions.call.take()) {
            Some(call) => self.handle_conversion_response(number, *call, text, out),
            None => match self.handle_admission_response(number, text) {
                Ok(()) => self.process(number, out),
                Err(status) => self.finish(number, Err(status), out),
            },
        }
    }

    /// Continues the requests whose webhooks have timed out.
    pub(super) fn time_out_webhooks(&mut self, out: &mut Out) {
        let is_late = |forwarded: &ForwardedResponse| forwarded.until.is_some_and(|until| until <= self.now);
        let late: Vec<u64> =
            self.forwarded.iter().filter(|(_, response)| is_late(response)).map(|(number, _)| *number).collect();
        for number in late {
            self.cancel_kubelet_request(number, out);
            self.handle_webhook_response(number, None, out);
        }
    }

    fn handle_conversion_response(&mut self, number: u64, call: Call, text: Option<&str>, out: &mut Out) {
        let response = call.client().response(&self.cache, number, text).map_err(|why| format!("failed: {why}"));
        let converted = match response.and_then(|response| call.converted(&response)) {
            Ok(converted) => converted,
            Err(what) => return self.finish(number, Err(call.error(&what)), out),
        };
        match (call.change, self.tasks.get_mut(&number)) {
            (Some(change), _) => self.store(number, Change { value: converted.into_iter().next(), ..change }, out),
            (None, Some(task)) => {
                task.conversions.add(&call.objects, converted);
                self.process(number, out);
            }
            (None, None) => {}
        }
    }
}
