//! Requests that arrive before etcd has first answered. The real server opens its port at once, but only accepts the
//! connections once it has its storage (`cmd/kube-apiserver/app/server.go`, `Run`).

use etcd::rpc::{Code, Status};
use kube_runtime::flags::ETCD_PATIENCE;
use net::{HttpRequest, Message};
use sim::NodeId;

use crate::server::state::{EarlyRequest, Out, Server};
use crate::task::Caller;

impl Server {
    /// Serves an HTTP request, or keeps it until the server can.
    pub(super) fn accept(&mut self, node: NodeId, id: u64, request: HttpRequest, out: &mut Out) {
        if let Some(backlog) = &mut self.backlog {
            backlog.push_back(EarlyRequest { node, id, request, cause: out.cause(), until: self.now + ETCD_PATIENCE });
        } else if let Some(request) = self.http(node, id, &request, out) {
            self.start_task(Caller::Http { node, id }, request.into(), out);
        }
    }

    pub(super) fn begin_serving(&mut self, out: &mut Out) {
        for early in self.backlog.take().unwrap_or_default() {
            out.with_cause(early.cause, |out| self.accept(early.node, early.id, early.request, out));
        }
    }

    /// Closes the connections that have waited too long. A server whose etcd hangs does not exit, which would do that.
    pub(super) fn expire_backlog(&mut self, out: &mut Out) {
        let Some(backlog) = &mut self.backlog else { return };
        while let Some(early) = backlog.pop_front_if(|early| early.until <= self.now) {
            let status = Status::new(Code::Unavailable, "EOF");
            out.with_cause(early.cause, |out| out.send(early.node, Message::StreamEnd { id: early.id, status }.into()));
        }
    }
}
