//! Opens and expires the watches of clients, and sends their bookmarks.

use json::Value;
use sim::Micros;

use crate::audit::Stage;
use crate::cache::with_resource_version;
use crate::outages::Outage;
use crate::server::http;
use crate::server::reply::fail_watch;
use crate::server::state::{Out, Server};
use crate::task::Caller;
use crate::view::View;
use crate::watchers::Watcher;
use crate::{conversion, read};
use kube_api::{EventKind, Reason, Request, Resource, Status};
use kube_runtime::Msg;

impl Server {
    pub(super) fn open_watch(&mut self, number: u64, request: &Request, resource: &Resource, out: &mut Out) {
        let opened = read::open(&self.cache, request, resource);
        let Some(task) = self.remove_task(number) else { return };
        let result = opened.as_ref().map(|_| Value::Null.into()).map_err(Clone::clone);
        let stage = if result.is_ok() { Stage::ResponseStarted } else { Stage::ResponseComplete };
        self.audit(number, &task, stage, Some(&result), out);
        self.request_log.finish(&task, result.as_ref().err());
        let (caller, cause) = (task.caller, task.cause);
        match opened {
            Err(status) if task.is_resumed => fail_watch(caller, &status, out),
            Err(status) => self.reply(caller, request, Err(status), &[], out),
            Ok(mut opened) => {
                if let Some(Outage::Stalled { revision, .. }) = self.outages.at(&opened.prefix) {
                    opened.events.retain(|(_, object)| object.revision() <= revision);
                }

                let (view, mut since) = (View::of(&self.cache, request, resource), self.cache.revision());
                match caller {
                    Caller::Component { node, id } => {
                        for (kind, object) in opened.events {
                            out.send(node, Msg::Event { id, kind, object });
                        }
                    }
                    Caller::Http { node, id } => {
                        let unix = self.clock.seconds(self.now);
                        let line =
                            |(kind, object): &(_, _)| view.line(*kind, task.conversions.of(object).clone(), unix);
                        let is_wanted =
                            |(kind, _): &&(_, _)| *kind != EventKind::Bookmark || request.options.allow_bookmarks;
                        let lines: String = opened.events.iter().filter(is_wanted).map(line).collect();
                        // A watch from a future version is silent until then.
                        since = since.max(request.options.resource_version.parse().unwrap_or(0));
                        match task.is_resumed {
                            true => http::send_lines(node, id, lines, out),
                            false => self.http_watch((node, id), request, &lines, out),
                        }
                    }
                    Caller::Inside | Caller::Part { .. } => {}
                }
                let until = match request.options.timeout_seconds {
                    seconds if seconds > 0 => Some(self.now + Micros::secs(seconds.unsigned_abs())),
                    _ => None,
                };
                if let (Some(until), Some(address)) = (until, caller.address()) {
                    self.watch_ends.insert((until, address));
                }
                let (prefix, selector) = (opened.prefix, opened.selector);
                let bookmark = read::bookmark(&self.cache, resource);
                let converted =
                    conversion::definition(&self.cache, resource).map(|_| (task.request, resource.api_version()));
                let agent = request.agent.clone();
                let watcher =
                    Watcher { caller, agent, prefix, selector, since, cause, view, bookmark, until, converted };
                // Components of the simulation do not need bookmarks.
                if let Caller::Http { node, id } = caller
                    && request.options.allow_bookmarks
                {
                    self.bookmarks.insert((watcher.next_bookmark(self.now), (node, id)));
                }
                self.watchers.insert(watcher);
            }
        }
    }

    /// Lists all objects again, because the cache has missed changes or has other encryption keys. So must all watchers.
    pub(super) fn relist(&mut self, out: &mut Out) {
        self.ready = false;
        for watcher in self.watchers.take_all() {
            let why = format!("too old resource version: {} ({})", watcher.since, self.cache.revision());
            out.with_cause(watcher.cause, |out| fail_watch(watcher.caller, &Status::new(Reason::Expired, why), out));
        }
        self.backend.list(out);
    }

    /// Sends the bookmarks that are due.
    pub(super) fn send_bookmarks(&mut self, out: &mut Out) {
        while let Some((at, address)) = self.bookmarks.first().copied()
            && at <= self.now
        {
            self.bookmarks.remove(&(at, address));
            let Some(watcher) = self.watchers.get(address) else { continue };
            let bookmark = with_resource_version(watcher.bookmark.clone(), self.cache.revision());
            if watcher.since <= self.cache.revision() && self.outages.at(&watcher.prefix).is_none() {
                let line = watcher.view.line(EventKind::Bookmark, bookmark, self.clock.seconds(self.now));
                out.with_cause(watcher.cause, |out| http::send_lines(address.0, address.1, line, out));
            }
            self.bookmarks.insert((watcher.next_bookmark(self.now), address));
        }
    }
}
