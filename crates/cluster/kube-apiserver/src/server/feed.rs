//! Handles responses and events from etcd: updates the cache, notifies watchers, and continues waiting tasks.

use std::sync::Arc;

use etcd::rpc::Response;

use crate::backend::{EtcdEvent, Purpose, REFUSED};
use crate::cache::with_resource_version;
use crate::change::ChangeResponse;
use crate::scale::scale_of;
use crate::server::http;
use crate::server::reply::fail_watch;
use crate::server::state::{Out, Server};
use crate::task::{Caller, Task};
use crate::watchers::Watcher;
use crate::{aggregation, custom};
use kube_api::{Reason, Status, served};
use kube_runtime::Msg;

/// The maximum number of retries after conflicting writes, before the client gets a conflict.
const MAX_LOST_RACES: u32 = 100;

impl Server {
    pub(super) fn handle_etcd_event(&mut self, event: EtcdEvent, out: &mut Out) {
        match event {
            EtcdEvent::Reply(Purpose::List, _, Ok(Response::Range(range))) => {
                self.cache.replace(&range.kvs, range.header.revision);
                self.listed_at = self.now;
                self.backend.watch(range.header.revision, out);
                (self.ready, self.lacks_etcd) = (true, false);
                self.update_resources();
                self.find_outages(self.identity.next.is_none());
                self.set_up(out);
                self.accept_names(out);
                self.clean_up_definitions(true, out);
                if self.identity.next.is_none() {
                    self.start_heartbeats(out);
                    self.start_compactions();
                }
                self.resume_tasks(out);
                self.begin_serving(out);
            }
            EtcdEvent::Reply(Purpose::List, _, result) => {
                // The heartbeats begin with the first connection.
                let is_first = self.identity.next.is_none();
                self.lacks_etcd = is_first && result.is_err_and(|status| status.message == REFUSED);
                self.backend.switch_member(self.now);
            }
            EtcdEvent::Reply(Purpose::Probe(tasks, cached), _, Ok(response)) if response.header().revision < cached => {
                self.need_revision.extend(tasks);
                self.follow_restore(out);
            }
            EtcdEvent::Reply(Purpose::Probe(tasks, _), _, Ok(response)) => {
                let revision = response.header().revision;
                self.wait_for_revision(revision, tasks, out);
            }
            EtcdEvent::Reply(Purpose::Probe(tasks, _), ..) if tasks.is_empty() => {}
            EtcdEvent::Reply(Purpose::Probe(tasks, _), ..) => {
                self.need_revision.extend(tasks);
                self.backend.switch_member(self.now);
            }
            EtcdEvent::Reply(Purpose::Txn(number), cause, result) => {
                out.with_cause(cause, |out| self.handle_txn_response(number, result, out));
            }
            EtcdEvent::Reply(Purpose::Heartbeat, _, Ok(Response::LeaseGrant(lease))) => {
                self.write_heartbeats(lease.id, out)
            }
            EtcdEvent::Reply(Purpose::EventsLease, _, Ok(Response::LeaseGrant(lease))) => {
                self.set_events_lease(lease.id);
            }
            EtcdEvent::Reply(Purpose::Compaction, _, Ok(Response::Txn(txn))) => self.compact(&txn, out),
            EtcdEvent::Reply(
                Purpose::Heartbeat | Purpose::EventsLease | Purpose::Compaction | Purpose::Nothing,
                ..,
            ) => {}
            EtcdEvent::Watch(watch) => self.handle_changes(&watch, out),
            EtcdEvent::WatchEnded => self.backend.switch_member(self.now),
        }
    }

    fn handle_txn_response(&mut self, number: u64, result: Result<Response, etcd::rpc::Status>, out: &mut Out) {
        let Some(pending) = self.tasks.get_mut(&number).and_then(|task| task.pending.take()) else { return };
        let txn = match result {
            Ok(Response::Txn(txn)) => txn,
            Ok(_) => return,
            Err(status) => {
                self.cache.remove_pending(&pending.key, number);
                // The request did not reach etcd, so it can be retried until the client's deadline.
                if status.message == REFUSED {
                    self.need_revision.push(number);
                    return self.backend.switch_member(self.now);
                }
                return self.finish(number, Err(Status::new(Reason::Unknown, status.message)), out);
            }
        };
        let revision = txn.header.revision;
        if txn.succeeded {
            let object = match pending.response {
                ChangeResponse::Other(object) => object,
                ChangeResponse::Stored => self.cache.written_object(&pending.key, number, revision),
                ChangeResponse::InVersion(object, scale) => {
                    let object = with_resource_version(object, revision);
                    scale.map_or_else(|| object.clone(), |paths| scale_of(&object, &paths))
                }
                ChangeResponse::Scale(paths) => {
                    scale_of(&self.cache.written_object(&pending.key, number, revision), &paths)
                }
            };
            if let Some(task) = self.tasks.get_mut(&number) {
                task.progress.revision = Some(revision);
            }
            if let Some(task) = self.tasks.get(&number) {
                // A command that deletes a collection has asked for each of its parts.
                let whole = if let Caller::Part { of } = task.caller { self.tasks.get(&of) } else { None };
                let asked = whole.filter(|whole| whole.is_from_command()).unwrap_or(task);
                self.request_log.record_write(revision, pending.key, asked);
            }
            return self.finish(number, Ok(object), out);
        }
        self.cache.remove_pending(&pending.key, number);
        let Some(task) = self.tasks.get_mut(&number) else { return };
        task.conflicts += 1;
        task.fresh = true;
        if task.conflicts > MAX_LOST_RACES {
            let name = task.request.name.to_string();
            return self.finish(number, Err(Status::conflict("", &name)), out);
        }
        self.wait_for_revision(revision, vec![number], out);
    }

    /// Continues tasks when the cache has reached `revision`.
    fn wait_for_revision(&mut self, revision: i64, tasks: Vec<u64>, out: &mut Out) {
        for number in &tasks {
            if let Some(task) = self.tasks.get_mut(number) {
                task.fresh = true;
            }
        }
        if self.cache.revision() >= revision {
            return tasks.into_iter().for_each(|number| self.process(number, out));
        }
        self.waiting_for_revision.entry(revision).or_default().extend(tasks);
        // The watch does not send changes outside of the registry, so it has to be asked for its progress.
        self.backend.request_progress(out);
    }

    fn resume_tasks(&mut self, out: &mut Out) {
        while self
            .waiting_for_revision
            .first_key_value()
            .is_some_and(|(revision, _)| *revision <= self.cache.revision())
        {
            let (_, tasks) = self.waiting_for_revision.pop_first().unwrap_or_default();
            tasks.into_iter().for_each(|number| self.process(number, out));
        }
    }

    fn handle_changes(&mut self, watch: &etcd::rpc::WatchResponse, out: &mut Out) {
        if watch.canceled {
            return self.relist(out);
        }
        let (mut affects_api_services, mut affects_definitions, mut has_deletions) = (false, false, false);
        let mut to_resume = Vec::new();
        for event in &watch.events {
            let Some(change) = self.cache.apply(event) else {
                self.stall_if_unreadable(&event.kv.key.to_lossy(), event.kv.mod_revision);
                continue;
            };
            affects_api_services |= Self::affects_api_services(&change.key);
            has_deletions |= change.after.is_none();
            affects_definitions |= change.key.starts_with(custom::DEFINITIONS);
            if change.key.starts_with(custom::DEFINITIONS) || change.key.starts_with(aggregation::API_SERVICES) {
                self.update_resources();
            }
            if self.outages.at(&change.key).is_some() {
                continue;
            }

            let mut interrupted = Vec::new();
            let mut notified = Vec::new();
            for watcher in self.watchers.affected_by(&change) {
                if let Some((kind, object)) = watcher.event_for(&change) {
                    notified.extend(watcher.caller.address().map(|_| watcher.agent.clone()));
                    let unix = self.clock.seconds(self.now);
                    match watcher.caller {
                        Caller::Component { node, id } => out.send(node, Msg::Event { id, kind, object }),
                        Caller::Http { node, id } if watcher.needs_webhook(&object) => interrupted.push((node, id)),
                        Caller::Http { node, id } => {
                            http::send_lines(node, id, watcher.view.line(kind, object, unix), out);
                        }
                        Caller::Inside | Caller::Part { .. } => {}
                    }
                }
            }
            self.request_log.record_watchers(change.revision, notified);
            let removed = interrupted.into_iter().filter_map(|(node, id)| self.watchers.remove(node, id));
            to_resume.extend(removed.map(|watcher| Watcher { since: change.revision - 1, ..watcher }));
        }
        self.advance_outages(out);
        to_resume.into_iter().for_each(|watcher| self.resume_watch(watcher, out));
        if !watch.fragment && !watch.created {
            self.cache.advance(watch.header.revision);
        }
        if affects_api_services {
            self.check_api_services(out);
        }
        if affects_definitions {
            self.accept_names(out);
        }
        if affects_definitions || has_deletions {
            self.clean_up_definitions(affects_definitions, out);
        }
        self.resume_tasks(out);
    }

    /// Opens a watch again after the last change that it has sent, so that a webhook converts the following ones.
    fn resume_watch(&mut self, watcher: Watcher, out: &mut Out) {
        let Some((request, _)) = watcher.converted else { return };
        let mut request = Arc::unwrap_or_clone(request);
        let left = watcher.until.map(|until| until.since(self.now).0.div_ceil(1_000_000).max(1));
        request.options.timeout_seconds = left.map_or(0, u64::cast_signed);
        request.options.resource_version = watcher.since.to_string().into();
        request.options.send_initial_events = false;
        let task = Task::new(watcher.caller, request.into(), watcher.cause, self.now);
        self.add_task(Task { is_resumed: true, ..task }, out);
    }

    /// Reloads the cache because etcd is at an earlier revision. A real server reads etcd itself for a request without a
    /// resource version, so it answers with the restored objects, too.
    fn follow_restore(&mut self, out: &mut Out) {
        if !self.ready {
            return;
        }
        self.has_gone_back = true;
        self.backend.stop_watching(out);
        self.cache.compacted = 0;
        while let Some((_, tasks)) = self.waiting_for_revision.pop_first() {
            self.need_revision.extend(tasks);
        }
        for watcher in self.watchers.take_all() {
            let status = Status::new(Reason::Expired, format!("too old resource version: {}", watcher.since));
            match watcher.caller {
                // After a plain end, it would resume at a revision that no longer exists.
                Caller::Component { node, id } => out.send(node, Msg::Answer { id, result: Err(status) }),
                caller => fail_watch(caller, &status, out),
            }
        }
        self.relist(out);
    }

    /// Updates the list of resources after a change of definitions or APIServices.
    fn update_resources(&mut self) {
        let mut resources = served(&self.config.version);
        resources.extend(custom::resources(&self.cache));
        resources.extend(aggregation::resources(&self.cache));
        self.resources = Arc::new(resources);
        self.restored = Default::default();
    }
}
