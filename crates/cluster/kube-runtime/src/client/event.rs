//! Events about objects. Repeated events are counted and similar ones combined
//! (`client-go/tools/record/events_cache.go`). They are sent one at a time.

use super::kinds;
use crate::Clock;
use calendar::micros::SECOND;
use json::{Map, Value, json};
use kube_api::{Object, Patch, Request, Status, Words};
use sim::{Cause, Digest, Micros, Time};
use sorted::SortedMap;
use std::collections::VecDeque;

/// An event about an object.
#[derive(Clone, Debug, PartialEq)]
pub struct EventSpec {
    /// A reference with `kind`, `namespace`, `name`, `uid`, `apiVersion`, `resourceVersion`, and `fieldPath` for a part
    /// of the object.
    pub object: Value,
    /// Whether the type is `Warning` instead of `Normal`.
    pub is_warning: bool,
    pub reason: Words,
    pub message: String,
    /// The reporting component, if it differs from the program name: `deployment-controller`.
    pub component: Words,
    /// The action of an event in the new format (`Binding`); empty for the old format.
    pub action: Words,
}

impl EventSpec {
    /// Creates an event of the type `Normal`.
    pub fn normal(object: &Object, component: &'static str, reason: &'static str, message: impl Into<String>) -> Self {
        Self {
            object: reference(object),
            is_warning: false,
            reason: reason.into(),
            message: message.into(),
            component: component.into(),
            action: Words::default(),
        }
    }

    /// Creates an event of the type `Warning`.
    pub fn warning(object: &Object, component: &'static str, reason: &'static str, message: impl Into<String>) -> Self {
        Self { is_warning: true, ..Self::normal(object, component, reason, message) }
    }

    /// Refers to a part of the object: `spec.containers{web}`.
    #[must_use]
    pub fn at(mut self, field_path: String) -> Self {
        self.object["fieldPath"] = field_path.into();
        self
    }

    fn type_name(&self) -> &'static str {
        if self.is_warning { "Warning" } else { "Normal" }
    }

    /// The key for similar events: a hash of all fields except the message.
    fn aggregate_key(&self) -> u64 {
        // The resource version of the object does not matter.
        let [kind, namespace, name, uid, part] =
            ["kind", "namespace", "name", "uid", "fieldPath"].map(|field| self.about(field));
        hash(0, &[&self.component, kind, namespace, name, uid, part, self.type_name(), &self.reason])
    }

    /// A field of the reference to the object.
    fn about(&self, field: &str) -> &str {
        self.object[field].text()
    }

    /// The namespace and the name of the event, if it was first recorded at this Unix time in nanoseconds.
    fn place(&self, nanos: u64) -> (&str, String) {
        (self.object["namespace"].as_str().unwrap_or("default"), format!("{}.{nanos:x}", self.about("name")))
    }
}

/// Extends a key by texts. The recorder keeps hashes, because the texts would take more memory than a pod's status.
fn hash(key: u64, texts: &[&str]) -> u64 {
    let mut digest = Digest::new();
    digest.u64(key);
    texts.iter().for_each(|text| digest.str(text));
    digest.finish()
}

/// Removes the older half of a full cache.
fn evict<V>(cache: &mut SortedMap<u64, V>, time: impl Fn(&V) -> u64) {
    if cache.len() >= CACHED {
        let mut times: Vec<u64> = cache.values().map(&time).collect();
        times.sort_unstable();
        cache.retain(|_, value| time(value) > times[CACHED / 2]);
    }
}

fn reference(object: &Object) -> Value {
    let metadata = &object["metadata"];
    let fields = [
        ("namespace", &metadata["namespace"]),
        ("name", &metadata["name"]),
        ("uid", &metadata["uid"]),
        ("apiVersion", &object["apiVersion"]),
        ("resourceVersion", &metadata["resourceVersion"]),
    ];
    let known = fields.into_iter().filter(|(_, value)| value.as_str().is_some_and(|text| !text.is_empty()));
    // One more field can follow, see `EventSpec::at`.
    let mut reference = Map::with_capacity(7);
    reference.insert("kind", object.kind().into());
    reference.extend(known.map(|(field, value)| (field, value.clone())));
    reference.into()
}

/// Similar events are combined from this number on, if each comes within ten minutes of the previous one.
const SIMILAR: u32 = 10;
const SIMILAR_FOR: Micros = Micros::secs(600);
/// The maximum number of events about one object in a burst. After that, one event is allowed every five minutes.
const BURST: u64 = 25;
const REFILL: u64 = 300 * SECOND;
/// The maximum number of entries in each cache (`maxLruCacheEntries`).
const CACHED: usize = 4_096;
/// The maximum number of waiting events. Further ones are dropped.
const WAITING: usize = 1_000;
/// The pause in microseconds before a failed event is sent again, and the maximum number of attempts.
const RETRY: u64 = 10 * SECOND;
const TRIES: u32 = 12;
/// Events in the new format are counted as a series if they recur within this time.
const SERIES: Micros = Micros::secs(360);

#[derive(Clone, Debug)]
struct Counted {
    /// See [`EventSpec::place`].
    nanos: u64,
    count: i64,
    last: Time,
}

#[derive(Clone, Debug)]
struct Waiting {
    event: EventSpec,
    at: Time,
    cause: Cause,
    identity: u64,
    nanos: u64,
}

/// Deduplicates events and sends them.
#[derive(Clone, Debug)]
pub(super) struct Recorder {
    agent: Words,
    host: Words,
    clock: Clock,
    /// By all fields.
    recorded: SortedMap<u64, Counted>,
    /// For similar events: the number of different messages, and the time of the last one.
    similar: SortedMap<u64, (u32, Time)>,
    /// By object: when the full burst is available again.
    spam: SortedMap<u64, u64>,
    /// When expired entries were last removed from these two.
    swept: Time,
    waiting: VecDeque<Waiting>,
    /// Whether a request is pending.
    is_sending: bool,
    failures: u32,
    paused_until: Option<Time>,
    now: Time,
    number: u64,
}

impl Recorder {
    pub(super) fn new(agent: Words, host: Words, clock: Clock) -> Self {
        Self {
            agent,
            host,
            clock,
            recorded: SortedMap::new(),
            similar: SortedMap::new(),
            spam: SortedMap::new(),
            swept: Time::ZERO,
            waiting: VecDeque::new(),
            is_sending: false,
            failures: 0,
            paused_until: None,
            now: Time::ZERO,
            number: 0,
        }
    }

    pub(super) fn record(&mut self, now: Time, mut event: EventSpec, cause: Cause) {
        self.now = now;
        evict(&mut self.recorded, |known| known.last.0);
        evict(&mut self.similar, |(_, last)| last.0);
        evict(&mut self.spam, |full_at| *full_at);
        if self.waiting.len() >= WAITING || (event.action.is_empty() && self.is_spam(now, &event)) {
            return;
        }
        let sort = event.aggregate_key();
        let mut identity = hash(sort, &[&event.message]);
        let is_known =
            self.recorded.contains_key(&identity) || self.waiting.iter().any(|waiting| waiting.identity == identity);
        if !is_known && event.action.is_empty() {
            let (count, since) = self.similar.entry(sort).or_insert((0, now));
            if *since + SIMILAR_FOR < now {
                (*count, *since) = (0, now);
            }
            // Each event extends the ten minutes.
            (*count, *since) = (*count + 1, now);
            if *count >= SIMILAR {
                event.message = format!("(combined from similar events): {}", event.message);
                identity = sort;
            }
        }
        self.number += 1;
        let nanos = self.clock.epoch * 1_000_000_000 + now.0 * 1_000 + self.number % 1_000;
        self.waiting.push_back(Waiting { event, at: now, cause, identity, nanos });
    }

    fn is_spam(&mut self, now: Time, event: &EventSpec) -> bool {
        // Each type has its own allowance, so warnings cannot crowd out normal events (`getSpamKey`).
        let key = hash(event.is_warning.into(), &[&event.component, event.about("uid")]);
        let full_at = self.spam.entry(key).or_insert(0);
        let next = (*full_at).max(now.0) + REFILL;
        let is_spam = next > now.0 + BURST * REFILL;
        if !is_spam {
            *full_at = next;
        }
        is_spam
    }

    /// The next event to send, unless a request is pending.
    pub(super) fn next(&mut self, now: Time) -> Option<(Request, Cause)> {
        self.now = now;
        if self.is_sending || self.paused_until.is_some() {
            return None;
        }
        let waiting = self.waiting.front()?;
        let count_again = |known: &Counted, patch| {
            let (namespace, name) = waiting.event.place(known.nanos);
            kinds::EVENTS.patch(Patch::Strategic, namespace, &name, patch)
        };
        let request = match self.recorded.get(&waiting.identity) {
            Some(known) if waiting.event.action.is_empty() => {
                let patch = json!({ "message": waiting.event.message, "lastTimestamp": self.clock.stamp(waiting.at),
                        "count": known.count + 1 });
                count_again(known, patch)
            }
            Some(known) if known.last + SERIES > waiting.at => {
                let series = json!({ "count": known.count + 1, "lastObservedTime": self.clock.micros(waiting.at) });
                let patch = json!({ "series": series });
                count_again(known, patch)
            }
            _ => kinds::EVENTS.create(self.body(waiting)),
        };
        self.is_sending = true;
        Some((request, waiting.cause))
    }

    fn body(&self, waiting: &Waiting) -> Value {
        let Waiting { event, at, nanos, .. } = waiting;
        let (namespace, name) = event.place(*nanos);
        let component = if event.component.is_empty() { &self.agent } else { &event.component };
        let is_new_kind = !event.action.is_empty();
        let (source, instance) = match (is_new_kind, self.agent == "kubelet") {
            (true, _) => (json!({}), format!("{component}-{}", self.host).into()),
            (_, true) => (json!({ "component": component, "host": self.host }), json!(self.host)),
            _ => (json!({ "component": component }), json!("")),
        };
        let stamp = if is_new_kind { Value::Null } else { self.clock.stamp(*at).into() };
        let fields = [
            Some(("kind", "Event".into())),
            Some(("apiVersion", "v1".into())),
            Some(("metadata", json!({ "name": name, "namespace": namespace }))),
            Some(("involvedObject", event.object.clone())),
            Some(("reason", json!(event.reason))),
            Some(("message", json!(event.message))),
            Some(("source", source)),
            Some(("firstTimestamp", stamp.clone())),
            Some(("lastTimestamp", stamp)),
            (!is_new_kind).then(|| ("count", 1.into())),
            Some(("type", event.type_name().into())),
            Some(("eventTime", if is_new_kind { self.clock.micros(*at).into() } else { Value::Null })),
            is_new_kind.then(|| ("action", json!(event.action))),
            Some(("reportingComponent", json!(component))),
            Some(("reportingInstance", instance)),
        ];
        Map::of_present(fields).into()
    }

    /// Handles the response to the pending request.
    pub(super) fn sent(&mut self, chance: u64, result: &Result<Object, Status>) {
        self.is_sending = false;
        let Some(sent) = self.waiting.front() else { return };
        match result {
            Ok(_) => {
                let first = Counted { nanos: sent.nanos, count: 0, last: sent.at };
                let known = self.recorded.entry(sent.identity).or_insert(first);
                if sent.event.action.is_empty() || known.last + SERIES > sent.at {
                    known.count += 1;
                } else {
                    (known.nanos, known.count) = (sent.nanos, 1);
                }
                known.last = sent.at;
            }
            // The event has been deleted in the meantime, so it is created again.
            Err(status) if status.reason.code() == 404 && self.recorded.remove(&sent.identity).is_some() => return,
            Err(status) if status.reason.code() == 503 && self.failures < TRIES => {
                self.failures += 1;
                let pause = if self.failures == 1 { chance % RETRY } else { RETRY };
                self.paused_until = Some(self.now + Micros(pause));
                return;
            }
            Err(_) => {}
        }
        self.failures = 0;
        self.waiting.pop_front();
    }

    pub(super) fn next_wakeup(&self) -> Option<Time> {
        self.paused_until
    }

    pub(super) fn tick(&mut self, now: Time) {
        self.now = now;
        // Entries that have expired have no effect.
        if self.swept + SIMILAR_FOR < now {
            self.swept = now;
            self.similar.retain(|_, (_, last)| *last + SIMILAR_FOR >= now);
            self.spam.retain(|_, full_at| *full_at > now.0);
            self.similar.shrink_to_fit();
            self.spam.shrink_to_fit();
            self.waiting.shrink_to_fit();
        }
        if self.paused_until.is_some_and(|until| until <= now) {
            self.paused_until = None;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn recorded(messages: &[&str]) -> Vec<String> {
        let mut recorder = Recorder::new("kubelet".into(), "worker1".into(), Clock::default());
        let pod: Object =
            json!({ "kind": "Pod", "metadata": { "name": "web", "namespace": "dev", "uid": "u" } }).into();
        let mut sent = Vec::new();
        for message in messages {
            recorder.record(Time(1), EventSpec::normal(&pod, "", "Pulled", *message), Cause::default());
            if let Some((request, _)) = recorder.next(Time(1)) {
                let body = request.body.clone().unwrap_or_else(|| Value::Null.into());
                sent.push(format!("{} {} x{}", request.verb.name(), body.text("/message"), body["count"]));
                recorder.sent(0, &Ok(body));
            }
        }
        sent
    }

    #[test]
    fn repeated_event_increases_the_count_of_the_first() {
        assert_eq!(recorded(&["a", "b", "a", "a"]), ["create a x1", "create b x1", "patch a x2", "patch a x3"]);
    }

    #[test]
    fn similar_events_are_combined_from_the_tenth_on() {
        let messages: Vec<String> = (0..13).map(|number| number.to_string()).collect();
        let sent = recorded(&messages.iter().map(String::as_str).collect::<Vec<_>>());
        let combined = "(combined from similar events):";
        let last =
            [format!("create {combined} 9 x1"), format!("patch {combined} 10 x2"), format!("patch {combined} 11 x3")];
        assert_eq!(sent[9..12], last);
    }

    #[test]
    fn recorder_forgets_the_oldest_events_of_many_objects() {
        let mut recorder = Recorder::new("kubelet".into(), "worker1".into(), Clock::default());
        let mut verb = |now: usize, uid: usize| {
            let pod: Object = json!({ "kind": "Pod", "metadata": { "name": "web", "uid": uid.to_string() } }).into();
            recorder.record(Time(now as u64), EventSpec::normal(&pod, "", "Pulled", ""), Cause::default());
            let (request, _) = recorder.next(Time(now as u64)).unwrap();
            recorder.sent(0, &Ok(pod));
            request.verb.name()
        };
        (0..=CACHED).for_each(|number| assert_eq!(verb(number, number), "create"));
        assert_eq!([verb(CACHED, 0), verb(CACHED, CACHED - 1)], ["create", "patch"]);
    }

    #[test]
    fn recorder_forgets_limits_and_similar_events_once_they_have_expired() {
        let mut recorder = Recorder::new("kubelet".into(), "worker1".into(), Clock::default());
        for (seconds, uid) in [(0, "old"), (500, "new")] {
            let pod: Object = json!({ "kind": "Pod", "metadata": { "name": "web", "uid": uid } }).into();
            recorder.record(
                Time::ZERO + Micros::secs(seconds),
                EventSpec::normal(&pod, "", "Pulled", ""),
                Cause::default(),
            );
        }
        recorder.tick(Time::ZERO + Micros::secs(700));
        assert_eq!((recorder.similar.len(), recorder.spam.len()), (1, 1));
    }

    #[test]
    fn events_about_one_object_are_limited() {
        assert_eq!(recorded(&["a"; 40]).len(), 25);
    }
}
