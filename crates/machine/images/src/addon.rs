//! The framework for add-ons: controllers that run in a pod and use the API server with the pod's ServiceAccount.
//!
//! An add-on names the kinds that it watches, and reconciles all their objects after each change. Like client-go, the
//! framework logs each request that fails, and tries again after a growing delay.

use crate::behaviour::TERMINATION;
use crate::net::PodNet;
use calendar::micros::SECOND;
use calendar::rfc3339;
use container_api::{error_line, watch_failure};
use json::{Value, json};
use kube_api::Object;
use net::HttpRequest;
use program::transport::{CallError, Endpoint, LocalBoxFuture, Tls};
use shell::{Process, race};
use sorted::SortedMap;
use std::cell::{Cell, RefCell};
use std::future::{pending, poll_fn};
use std::task::{Context, Poll};

const ACCOUNT: &str = "/var/run/secrets/kubernetes.io/serviceaccount";
/// The timeout of a watch in seconds.
const WATCH: u64 = 120;
/// How long changes are collected before the objects are read again, in microseconds.
const PAUSE: u64 = 100_000;
/// The first and the longest delay after a failure, in microseconds (client-go: `tools/cache/reflector.go`).
const FIRST_DELAY: u64 = 800_000;
const LONGEST_DELAY: u64 = 30 * SECOND;
/// The number of events whose repetitions are counted.
const EVENTS: usize = 4_096;

/// A kind of objects, in all namespaces or in one.
#[derive(Clone, Copy)]
pub(crate) struct Kind<'a> {
    api_version: &'static str,
    plural: &'static str,
    name: &'static str,
    namespace: &'a str,
}

impl Kind<'static> {
    pub(crate) const ENDPOINT_SLICES: Self = Self::new("discovery.k8s.io/v1", "endpointslices", "EndpointSlice");
    pub(crate) const SECRETS: Self = Self::new("v1", "secrets", "Secret");
    pub(crate) const SERVICES: Self = Self::new("v1", "services", "Service");
    const EVENTS: Self = Self::new("v1", "events", "Event");

    pub(crate) const fn new(api_version: &'static str, plural: &'static str, name: &'static str) -> Self {
        Self { api_version, plural, name, namespace: "" }
    }
}

impl Kind<'_> {
    /// Only the objects in a namespace; all objects if it is empty.
    pub(crate) const fn within(self, namespace: &str) -> Kind<'_> {
        Kind { api_version: self.api_version, plural: self.plural, name: self.name, namespace }
    }

    pub(crate) fn path(self) -> String {
        let root = if self.api_version.contains('/') { "apis" } else { "api" };
        let namespace =
            if self.namespace.is_empty() { String::new() } else { format!("namespaces/{}/", self.namespace) };
        format!("/{root}/{}/{namespace}{}", self.api_version, self.plural)
    }

    pub(crate) fn path_of(self, object: &Object) -> String {
        format!("{}/{}", self.within(object.namespace()).path(), object.name())
    }
}

/// A failed request.
struct Failure {
    /// The reason in the API server's Status; empty without a response.
    reason: String,
    message: String,
}

/// An add-on's client for the API server.
pub(crate) struct Api<'a> {
    pub(crate) process: &'a Process,
    pub(crate) net: PodNet,
    /// Whether a request of the current reconciliation has failed.
    has_failed: Cell<bool>,
    /// The name and count of each recorded event, by the object's uid and the message.
    events: RefCell<SortedMap<(String, String), (String, u64)>>,
}

impl<'a> Api<'a> {
    pub(crate) fn new(process: &'a Process, net: PodNet) -> Self {
        Self { process, net, has_failed: Cell::new(false), events: RefCell::default() }
    }

    /// The namespace of the pod; empty if it has no token.
    pub(crate) fn namespace(&self) -> String {
        self.account_file("namespace")
    }

    fn account_file(&self, name: &str) -> String {
        let content = self.process.fs().read(&format!("{ACCOUNT}/{name}")).unwrap_or_default();
        String::from_utf8_lossy(&content).trim().to_owned()
    }

    /// The current time as objects contain it.
    pub(crate) fn now(&self) -> String {
        rfc3339::seconds(self.process.unix_time())
    }

    /// Sends a request, and returns the body of the response.
    fn call(
        &self,
        method: &str,
        target: &str,
        body: Option<&Value>,
    ) -> LocalBoxFuture<'static, Result<Vec<u8>, Failure>> {
        let kind = if method == "PATCH" { "application/merge-patch+json" } else { "application/json" };
        let bearer = format!("Bearer {}", self.account_file("token"));
        let request = HttpRequest {
            method: method.to_owned(),
            target: target.to_owned(),
            headers: vec![("authorization".to_owned(), bearer), ("content-type".to_owned(), kind.to_owned())],
            body: body.map(Value::to_string).unwrap_or_default().as_str().into(),
            ..HttpRequest::default()
        };
        let host = self.process.var("KUBERNETES_SERVICE_HOST").unwrap_or("10.96.0.1").to_owned();
        // Go's `url.Error` capitalizes the method.
        let (first, rest) = method.split_at(1);
        let operation = format!("{first}{} \"https://{host}:443{target}\"", rest.to_lowercase());
        let to = Endpoint { host: host.clone(), port: 443, tls: Some(Tls { skip_verify: true, ..Tls::default() }) };
        let net = self.net.clone();
        Box::pin(async move {
            let why = match net.http(to, request).await {
                Ok(response) if response.status < 300 => return Ok(response.body.to_vec()),
                Ok(response) => {
                    let status = Object::from(json::from_slice(&response.body).unwrap_or_default());
                    let message = match status.text("/message") {
                        "" => String::from_utf8_lossy(&response.body).trim().to_owned(),
                        message => message.to_owned(),
                    };
                    return Err(Failure { reason: status.text("/reason").to_owned(), message });
                }
                Err(CallError::Refused) => format!("dial tcp {host}:443: connect: connection refused"),
                Err(CallError::NoSuchHost(_)) => format!("dial tcp: lookup {host}: no such host"),
                Err(_) => "unexpected EOF".to_owned(),
            };
            Err(Failure { reason: String::new(), message: format!("{operation}: {why}") })
        })
    }

    fn log(&self, line: impl FnOnce(&str) -> String) {
        self.process.eprint(line(&rfc3339::micros(self.process.wall_clock())) + "\n");
    }

    /// Reads an object. A failure is logged.
    pub(crate) async fn get(&self, target: &str) -> Option<Value> {
        let body = self.call("GET", target, None).await.inspect_err(|failure| self.fail(&failure.message)).ok()?;
        json::from_slice(&body).ok()
    }

    /// Writes to the API server, and returns whether that has changed anything. A failure is logged, and the add-on
    /// reconciles again. It is no failure if an object to create exists, or if an object to delete is gone.
    pub(crate) async fn send(&self, method: &str, target: &str, body: &Value) -> bool {
        let Err(Failure { reason, message }) = self.call(method, target, Some(body)).await else { return true };
        if !matches!((method, reason.as_str()), ("POST", "AlreadyExists") | ("DELETE", "NotFound")) {
            self.fail(&message);
        }
        false
    }

    /// Logs an error, and makes the add-on reconcile again.
    pub(crate) fn fail(&self, why: &str) {
        self.log(|time| error_line(time, "controller.go:474", &format!("\"Reconciler error\" err={why:?}")));
        self.has_failed.set(true);
    }

    /// Whether a request of the current reconciliation has failed.
    pub(crate) fn has_failed(&self) -> bool {
        self.has_failed.get()
    }

    /// Replaces the status of an object, unless the object has changed in the meantime. Returns whether it did.
    pub(crate) async fn update_status(&self, kind: Kind<'_>, object: &Object) -> bool {
        self.send("PUT", &format!("{}/status", kind.path_of(object)), object).await
    }

    /// Records an event about an object, or counts it again (client-go: `tools/record`). `kind` is `Normal` or `Warning`.
    pub(crate) async fn record(&self, object: &Object, component: &str, (kind, reason): (&str, &str), message: &str) {
        let namespace = if object.namespace().is_empty() { "default" } else { object.namespace() };
        let (all, now) = (Kind::EVENTS.within(namespace).path(), self.now());
        let key = (object.uid().to_owned(), message.to_owned());
        let known = self.events.borrow_mut().remove(&key);
        if let Some((name, count)) = known {
            let patch = json!({ "count": count + 1, "lastTimestamp": now });
            // The event may have expired.
            if self.call("PATCH", &format!("{all}/{name}"), Some(&patch)).await.is_ok() {
                self.events.borrow_mut().insert(key, (name, count + 1));
                return;
            }
        }
        let name = format!("{}.{:x}", object.name(), self.process.wall_clock().saturating_mul(1_000));
        let about = json!({ "kind": object.kind(), "apiVersion": object["apiVersion"], "namespace": object.namespace(),
            "name": object.name(), "uid": object.uid(), "resourceVersion": object.resource_version() });
        let event = json!({ "kind": "Event", "apiVersion": "v1", "metadata": { "name": name }, "involvedObject": about,
            "type": kind, "reason": reason, "message": message, "source": { "component": component },
            "reportingComponent": component, "firstTimestamp": now, "lastTimestamp": now, "count": 1 });
        match self.call("POST", &all, Some(&event)).await {
            Ok(_) => {
                let mut events = self.events.borrow_mut();
                if events.len() >= EVENTS {
                    *events = SortedMap::new();
                }
                events.insert(key, (name, 1));
            }
            Err(Failure { message, .. }) => {
                let text = format!("\"Server rejected event (will not retry!)\" err={message:?}");
                self.log(|time| error_line(time, "event.go:359", &text));
            }
        }
    }

    /// Lists the objects of a kind, and starts to watch them. Logs a failure.
    async fn list(&self, kind: Kind<'_>) -> Option<(Vec<Object>, Watch)> {
        let body = self.call("GET", &kind.path(), None).await;
        let body = body.inspect_err(|failure| self.log_watch_failure(kind, true, failure)).ok()?;
        let mut list: Value = json::from_slice(&body).unwrap_or_default();
        let version = list["metadata"]["resourceVersion"].text();
        let target = format!("{}?watch=true&resourceVersion={version}&timeoutSeconds={WATCH}", kind.path());
        let watch = self.call("GET", &target, None);
        let object = |mut item: Value| {
            // The items of built-in kinds do not have these fields.
            item["apiVersion"] = kind.api_version.into();
            item["kind"] = kind.name.into();
            Object::from(item)
        };
        Some((std::mem::take(&mut list["items"]).into_items().into_iter().map(object).collect(), watch))
    }

    fn log_watch_failure(&self, kind: Kind<'_>, is_list: bool, failure: &Failure) {
        self.log(|time| watch_failure(time, (kind.api_version, kind.name), is_list, &failure.message));
    }

    /// Runs the add-on until a signal ends it, and returns its exit code. `reconcile` gets the objects of each kind, as
    /// soon as all kinds are listed and after each change.
    pub(crate) async fn run<const N: usize>(
        &self,
        kinds: [Kind<'_>; N],
        reconcile: impl AsyncFnMut(&[Vec<Object>; N]),
    ) -> i32 {
        race(self.process.catch(TERMINATION), self.control(kinds, reconcile)).await;
        0
    }

    async fn control<const N: usize>(&self, kinds: [Kind<'_>; N], mut reconcile: impl AsyncFnMut(&[Vec<Object>; N])) {
        let mut objects = [const { Vec::new() }; N];
        let mut informers = kinds.map(|kind| Informer { kind, watch: None });
        let (mut reading, mut writing) = (Backoff::default(), Backoff::default());
        loop {
            if self.refresh(&mut informers, &mut objects).await {
                self.has_failed.set(false);
                reconcile(&objects).await;
                let retry = writing.after(self.has_failed());
                if self.wait(&mut informers, retry).await {
                    reading = Backoff::default();
                    continue;
                }
            }
            // The other kinds may change during the delay, so all are listed again.
            informers.iter_mut().for_each(|informer| informer.watch = None);
            self.process.sleep(reading.next()).await;
        }
    }

    /// Lists the kinds whose watches have ended. Returns whether all objects are current.
    async fn refresh(&self, informers: &mut [Informer<'_>], objects: &mut [Vec<Object>]) -> bool {
        for (informer, objects) in informers.iter_mut().zip(objects) {
            if informer.watch.is_none()
                && let Some((found, watch)) = self.list(informer.kind).await
            {
                (*objects, informer.watch) = (found, Some(watch));
            }
        }
        informers.iter().all(|informer| informer.watch.is_some())
    }

    /// Waits until a watch ends, but at most for `limit` microseconds. Returns `false` if a watch has failed.
    async fn wait(&self, informers: &mut [Informer<'_>], limit: Option<u64>) -> bool {
        let mut is_healthy = true;
        let mut poll = |context: &mut Context| {
            for informer in &mut *informers {
                let Some(Poll::Ready(result)) = informer.watch.as_mut().map(|watch| watch.as_mut().poll(context))
                else {
                    continue;
                };
                informer.watch = None;
                if let Err(failure) = result {
                    self.log_watch_failure(informer.kind, false, &failure);
                    is_healthy = false;
                }
            }
            if informers.iter().all(|informer| informer.watch.is_some()) { Poll::Pending } else { Poll::Ready(()) }
        };
        let timeout = async {
            match limit {
                Some(micros) => self.process.sleep(micros).await,
                None => pending().await,
            }
        };
        race(poll_fn(&mut poll), timeout).await;
        self.process.sleep(PAUSE).await;
        // More watches may have ended during the pause.
        let _ = poll_fn(|context| Poll::Ready(poll(context))).await;
        is_healthy
    }
}

/// A watch, which ends with its first event or its timeout.
type Watch = LocalBoxFuture<'static, Result<Vec<u8>, Failure>>;

struct Informer<'a> {
    kind: Kind<'a>,
    /// `None` if the objects have to be listed.
    watch: Option<Watch>,
}

/// The delay in microseconds after the last failure in a row; 0 after a success.
#[derive(Default)]
struct Backoff(u64);

impl Backoff {
    fn next(&mut self) -> u64 {
        self.0 = (self.0 * 2).clamp(FIRST_DELAY, LONGEST_DELAY);
        self.0
    }

    /// The delay after an attempt; `None` after a success.
    fn after(&mut self, has_failed: bool) -> Option<u64> {
        if !has_failed {
            self.0 = 0;
        }
        has_failed.then(|| self.next())
    }
}
