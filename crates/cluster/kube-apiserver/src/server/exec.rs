//! `exec`, `attach` and `port-forward`: the API server forwards requests to the pod's kubelet, and data in both
//! directions (`pkg/registry/core/pod/rest/subresources.go`).
//!
//! An HTTP client gets status 101 and then frames of the protocol `v5.channel.k8s.io`: a byte with the channel, and the
//! data. Channel 0 is standard input, 1 standard output, 2 standard error, and 3 a `Status` with the result. 255 closes
//! the channel in the next byte. Channel 5 is Kubarium's own, for the line editor of `kubarium up`.

use std::sync::Arc;

use container_api::Channel;
use json::{Value, json};
use net::{HttpRequest, HttpResponse, Message, Response};
use sim::NodeId;

use crate::audit::Stage;
use crate::server::http;
use crate::server::kubelets::unreachable_backend;
use crate::server::state::{Out, Server};
use crate::task::Caller;
use kube_api::{Reason, Request, Status};
use kube_runtime::Msg;
use kube_runtime::host::{Exec, HostMsg};

const CLOSE: u8 = 255;

impl Server {
    /// Forwards a request to the kubelet.
    pub(super) fn forward_exec(&mut self, number: u64, request: &Request, out: &mut Out) {
        let (kubelet, request) = match self.kubelet_of(request) {
            Ok(Some(found)) => found,
            Ok(None) => {
                let why = format!("pod {} does not have a host assigned", request.name);
                return self.finish(number, Err(Status::new(Reason::BadRequest, why)), out);
            }
            Err(status) => return self.finish(number, Err(status), out),
        };
        let Some(options) = &request.body else { return };
        let words = options.list("/command").iter().filter_map(|word| word.as_str().map(str::to_owned));
        let exec = Exec {
            namespace: request.namespace.to_string(),
            pod: request.name.to_string(),
            container: options.text("/container").to_owned(),
            target: String::new(),
            command: words.collect(),
            port: options.number("/port").and_then(|port| u16::try_from(port).ok()),
            stdin: options.flag("/stdin"),
            tty: options.flag("/tty"),
        };
        self.kubelet_requests.insert(number, (kubelet, false));
        // The program can run for any time, so the request has no deadline.
        if let Some(task) = self.tasks.get(&number) {
            let deadline = task.deadline;
            self.deadlines.remove(&(deadline, number));
        }
        out.send(kubelet, Msg::from(HostMsg::Exec { id: number, exec: Arc::new(exec) }));
    }

    /// Handles the output or the result of a program, or an error of its kubelet.
    pub(super) fn handle_exec_message(&mut self, from: NodeId, number: u64, msg: HostMsg, out: &mut Out) {
        let Some((kubelet, has_started)) =
            self.kubelet_requests.get(&number).copied().filter(|(kubelet, _)| *kubelet == from)
        else {
            return;
        };
        match msg {
            HostMsg::Refused { why, .. } => {
                self.kubelet_requests.remove(&number);
                let Some(task) = self.tasks.get(&number) else { return };
                // The kubelet's message is returned unchanged.
                if let Caller::Http { node, id } = task.caller {
                    let response = HttpResponse::new(404, "text/plain; charset=utf-8", &why);
                    let reply = Message::Reply { id, result: Ok(Response::Http(response)) };
                    out.with_cause(task.cause, |out| out.send(node, reply.into()));
                    self.end_forwarded_task(number);
                    return;
                }
                self.finish(number, Err(Status::new(Reason::NotFound, why)), out);
            }
            HostMsg::Output { channel, data, .. } => {
                self.kubelet_requests.insert(number, (kubelet, true));
                let channel = match channel {
                    Channel::Out => 1,
                    Channel::Err => 2,
                    Channel::Completion => 5,
                };
                self.send_frame(number, has_started, channel, &data, out);
            }
            HostMsg::Exited { result, .. } => {
                let status = match result {
                    Ok(0) => json!({ "metadata": {}, "status": "Success" }),
                    Ok(code) => json!({
                        "metadata": {}, "status": "Failure",
                        "message": format!("command terminated with non-zero exit code: exit status {code}"),
                        "reason": "NonZeroExitCode",
                        "details": { "causes": [{ "reason": "ExitCode", "message": code.to_string() }] },
                    }),
                    Err(why) => json!({
                        "metadata": {}, "status": "Failure", "message": format!("Internal error occurred: {why}"),
                        "reason": "InternalError", "details": { "causes": [{ "message": why }] }, "code": 500,
                    }),
                };
                self.send_frame(number, has_started, 3, status.to_string().as_bytes(), out);
                self.end_stream(number, out);
            }
            _ => {}
        }
    }

    /// Fails a request whose kubelet cannot be reached.
    pub(super) fn fail_unreachable(&mut self, number: u64, host: &str, out: &mut Out) {
        self.finish(number, Err(unreachable_backend(host)), out);
    }

    fn send_frame(&mut self, number: u64, has_started: bool, channel: u8, data: &[u8], out: &mut Out) {
        if !has_started {
            self.audit_stream(number, Stage::ResponseStarted, out);
        }
        let Some(task) = self.tasks.get(&number) else { return };
        let Caller::Http { node, id } = task.caller else { return };
        let cause = task.cause;
        out.with_cause(cause, |out| {
            if !has_started {
                let mut head = HttpResponse::new(101, "", "").with("Upgrade", "websocket".to_owned());
                head.more = true;
                out.send(node, Message::StreamItem { id, response: head.into() }.into());
            }
            if !data.is_empty() {
                let frame = [&[channel], data].concat();
                let part = HttpResponse { body: frame.into(), more: true, ..HttpResponse::default() };
                out.send(node, Message::StreamItem { id, response: part.into() }.into());
            }
        });
    }

    fn end_stream(&mut self, number: u64, out: &mut Out) {
        self.audit_stream(number, Stage::ResponseComplete, out);
        self.kubelet_requests.remove(&number);
        let Some(task) = self.end_forwarded_task(number) else { return };
        match task.caller {
            Caller::Http { node, id } => http::end(node, id, out),
            Caller::Component { node, id } => {
                out.send(node, Msg::Answer { id, result: Ok(Value::from("").into()) });
            }
            Caller::Inside | Caller::Part { .. } => {}
        }
    }

    /// Forwards standard input to a program.
    pub(super) fn forward_input(&mut self, node: NodeId, id: u64, frame: &HttpRequest, out: &mut Out) {
        let Some(number) = self.by_caller.get(&(node, id)).copied() else { return };
        let Some((kubelet, _)) = self.kubelet_requests.get(&number).copied() else { return };
        let data = match frame.body.split_first() {
            Some((0, data)) => Some(data.into()),
            Some((&CLOSE, _)) => None,
            _ => return,
        };
        out.send(kubelet, Msg::from(HostMsg::Input { id: number, data }));
    }
}
