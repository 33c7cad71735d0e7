//! Passes each message and each timer to the part of the server that handles it.

use net::Message;
use sim::{Cause, Input, NodeId, Time};

use crate::server::reply::end_watch;
use crate::server::state::{Out, Server};
use crate::task::Caller;
use kube_api::{Reason, Status};
use kube_runtime::Msg;

impl Server {
    pub(crate) fn next_wakeup(&self) -> Option<Time> {
        let deadline = self.deadlines.first().map(|(at, _)| *at);
        let watch_end = self.watch_ends.first().map(|(at, _)| *at);
        let bookmark = self.bookmarks.first().map(|(at, _)| *at);
        let webhook = self.forwarded.values().filter_map(|response| response.until).min();
        let list = self.outages.next_list();
        [deadline, list, watch_end, bookmark, webhook, self.backend.retry_at, self.identity.next, self.compaction.next]
            .into_iter()
            .flatten()
            .chain(self.backlog.as_ref().and_then(|backlog| Some(backlog.front()?.until)))
            .min()
    }

    pub(crate) fn start(&mut self, now: Time, out: &mut Out) {
        (self.now, self.backend.now, self.started) = (now, now, now);
        self.backend.list(out);
    }

    pub(crate) fn handle_input(&mut self, now: Time, input: Input<Msg>, out: &mut Out) {
        (self.now, self.backend.now) = (now, now);
        match input {
            Input::Message { from, msg: Msg::Call { id, request } } => match self.authenticate_component(request) {
                Ok(request) => {
                    self.register_component(from, &request);
                    self.start_task(Caller::Component { node: from, id }, request, out);
                }
                Err(status) => out.send(from, Msg::Answer { id, result: Err(status) }),
            },
            Input::Message { from, msg: Msg::Net(Message::Call { id, request: net::Request::Http(request), .. }) } => {
                self.accept(from, id, request, out);
            }
            Input::Message { from, msg: Msg::Cancel { id } | Msg::Net(Message::Cancel { id }) } => {
                self.cancel(from, id, out);
            }
            Input::Message { from, msg: Msg::Net(Message::Dial { id }) } => {
                out.send(from, Message::Accepted { id }.into());
            }
            Input::Message { from: machine_api::LEARNER, msg: Msg::Net(Message::Reply { id, result }) } => {
                self.handle_loopback_response(id, result, out);
            }
            Input::Disconnected { peer } if !self.backend.is_member(peer) => self.forget_client(peer, out),
            Input::Refused { peer, msg: Msg::Call { .. } | Msg::Host(_) } => self.fail_kubelet_requests(peer, out),
            Input::Message { from, msg: Msg::Host(msg) } => self.handle_host_message(from, msg.message(), out),
            Input::Message {
                from,
                msg: Msg::Net(Message::StreamSend { id, request: net::Request::Http(request) }),
            } => self.forward_input(from, id, &request, out),
            Input::Message { from, msg: msg @ (Msg::Answer { .. } | Msg::Event { .. } | Msg::End { .. }) } => {
                self.handle_kubelet_response(from, msg, out);
            }
            Input::Wakeup => self.handle_wakeup(out),
            input => {
                for event in self.backend.handle_input(input) {
                    self.handle_etcd_event(event, out);
                }
            }
        }
        self.request_revision(out);
    }

    pub(super) fn cancel(&mut self, node: NodeId, id: u64, out: &mut Out) {
        if let Some(backlog) = &mut self.backlog {
            backlog.retain(|early| (early.node, early.id) != (node, id));
        }
        self.watchers.remove(node, id);
        if let Some(number) = self.by_caller.get(&(node, id)).copied() {
            self.cancel_kubelet_request(number, out);
            if let Some(task) = self.remove_task(number) {
                self.request_log.abandon(&task);
            }
        }
    }

    fn forget_client(&mut self, node: NodeId, out: &mut Out) {
        self.unregister_component(node);
        self.fail_kubelet_requests(node, out);
        self.watchers.forget(node);
        let range = (node, 0)..=(node, u64::MAX);
        let numbers: Vec<_> = self.by_caller.range(range).map(|(_, number)| *number).collect();
        for number in numbers {
            self.cancel_kubelet_request(number, out);
            self.remove_task(number);
        }
    }

    fn handle_wakeup(&mut self, out: &mut Out) {
        if self.identity.next.is_some_and(|at| at <= self.now) {
            self.send_heartbeat(out);
        }
        if self.compaction.next.is_some_and(|at| at <= self.now) {
            self.propose_compaction(out);
        }
        if self.backend.retry_at.is_some_and(|at| at <= self.now) {
            self.backend.retry_at = None;
            if !self.ready {
                self.backend.list(out);
            } else if !self.backend.is_watching() {
                self.backend.watch(self.cache.revision(), out);
                // etcd may have been restored meanwhile. A real server never goes back, so it keeps its permissions when
                // an empty etcd is followed by a restored one. After going back, only another reload gives that result.
                let expected = if self.has_gone_back { i64::MAX } else { self.cache.revision() };
                self.backend.probe(Vec::new(), expected, out);
            }
        }
        self.expire_backlog(out);
        self.advance_outages(out);
        self.send_bookmarks(out);
        while let Some((at, (node, id))) = self.watch_ends.first().copied()
            && at <= self.now
        {
            self.watch_ends.remove(&(at, (node, id)));
            if let Some(watcher) = self.watchers.remove(node, id) {
                out.with_cause(watcher.cause, |out| end_watch(watcher.caller, out));
            }
        }
        self.time_out_webhooks(out);
        while let Some((at, number)) = self.deadlines.first().copied()
            && at <= self.now
        {
            self.deadlines.remove(&(at, number));
            let Some(cause) = self.tasks.get(&number).map(|task| task.cause) else { continue };
            let why = "the server was unable to return a response in the time allotted, but may still be processing the request";
            let status = self.dial_timeout(number).unwrap_or_else(|| Status::new(Reason::Timeout, why));
            out.with_cause(cause, |out| self.finish(number, Err(status), out));
        }
    }

    /// Requests the current revision from etcd, once for all waiting tasks. Later tasks wait for the next request.
    fn request_revision(&mut self, out: &mut Out) {
        if !self.ready || self.need_revision.is_empty() || self.backend.is_probing() || self.backend.retry_at.is_some()
        {
            return;
        }
        let tasks = std::mem::take(&mut self.need_revision);
        let cause = tasks.iter().find_map(|number| self.tasks.get(number)).map_or(Cause::default(), |task| task.cause);
        out.with_cause(cause, |out| self.backend.probe(tasks, self.cache.revision(), out));
    }
}
