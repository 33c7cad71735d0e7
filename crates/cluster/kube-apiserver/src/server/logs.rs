//! Container logs: the API server forwards requests to the pod's kubelet (`pkg/registry/core/pod/rest/log.go`).
//!
//! The API server knows the address of a kubelet from the kubelet's own requests. It forwards the client's request with
//! a `PodLogOptions` as its body, in which the container is set. The kubelet responds with the text or an error. For
//! `follow`, it sends events that contain text, and finally an end.

use json::Value;
use sim::NodeId;

use crate::server::http;
use crate::server::state::{Out, Server};
use crate::task::Caller;
use kube_api::{Object, Request};
use kube_runtime::Msg;

impl Server {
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
                let Some(task) = self.end_forwarded_task(id) else { return };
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
}
