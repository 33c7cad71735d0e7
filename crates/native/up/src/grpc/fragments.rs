//! Splits large responses for the watchers that allow it (etcd: `v3rpc/watch.go`, `sendFragments`).

use super::REQUEST_MAX;
use etcd::rpc::{Request, Response, WatchRequest, WatchResponse};
use protowire::ToWire;
use std::collections::{BTreeSet, VecDeque};

/// The watchers of one stream.
#[derive(Default)]
pub struct Fragments {
    /// The option of each watcher that has no id yet. The member creates them in order.
    asked: VecDeque<bool>,
    allowed: BTreeSet<i64>,
}

impl Fragments {
    pub fn see(&mut self, request: &Request) {
        if let Request::Watch(WatchRequest::Create(create)) = request {
            self.asked.push_back(create.fragment);
        }
    }

    pub fn split(&mut self, response: Response) -> Vec<Response> {
        let Response::Watch(mut watch) = response else { return vec![response] };
        if watch.created && self.asked.pop_front() == Some(true) {
            self.allowed.insert(watch.watch_id);
        }
        if watch.canceled {
            self.allowed.remove(&watch.watch_id);
        }
        let (mut parts, mut size) = (Vec::new(), 0);
        if self.allowed.contains(&watch.watch_id) {
            for event in std::mem::take(&mut watch.events) {
                let own = event.encode().len();
                if size > 0 && size + own >= REQUEST_MAX {
                    let events = std::mem::take(&mut watch.events);
                    parts.push(WatchResponse { events, fragment: true, ..watch.clone() }.into());
                    size = 0;
                }
                size += own;
                watch.events.push(event);
            }
        }
        parts.push(watch.into());
        parts
    }
}

#[test]
fn only_a_watcher_that_asks_gets_fragments() {
    use etcd::rpc::{Event, KeyValue, WatchCreateRequest};
    let event = Event { kv: KeyValue { value: vec![0; 1_000_000].into(), ..KeyValue::default() }, ..Event::default() };
    let mut fragments = Fragments::default();
    for (watch_id, fragment, expected) in [(0, true, vec![(2, true), (1, false)]), (1, false, vec![(3, false)])] {
        let of = |(events, fragment)| WatchResponse {
            watch_id,
            events: vec![event.clone(); events],
            fragment,
            ..WatchResponse::default()
        };
        fragments.see(&WatchRequest::Create(WatchCreateRequest { fragment, ..WatchCreateRequest::default() }).into());
        fragments.split(WatchResponse { created: true, ..of((0, false)) }.into());
        assert!(
            fragments.split(of((3, false)).into()).into_iter().eq(expected.into_iter().map(of).map(Response::from))
        );
    }
}
