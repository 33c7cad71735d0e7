//! The connection of a controller in a container to the API server, with the service account of its pod.

use crate::net::PodNet;
use json::Value;
use net::{HttpRequest, HttpResponse};
use program::transport::{CallError, Endpoint, LocalBoxFuture, Tls};
use shell::Process;
use std::future::poll_fn;
use std::task::Poll;

const TOKEN: &str = "/var/run/secrets/kubernetes.io/serviceaccount/token";
/// The timeout of a watch in seconds.
const WATCH: u64 = 120;
/// The delays before reading the objects after a change, and before a retry after an error, in microseconds.
const PAUSE: u64 = 100_000;
const AGAIN: u64 = 1_000_000;

type Watch = LocalBoxFuture<'static, ()>;

pub(crate) struct Api<'a> {
    pub process: &'a Process,
    pub net: PodNet,
}

impl Api<'_> {
    fn call(
        &self,
        method: &str,
        target: &str,
        body: Option<&Value>,
    ) -> impl Future<Output = Result<HttpResponse, CallError>> + use<> {
        let token = self.process.fs().read(TOKEN).unwrap_or_default();
        let token = String::from_utf8_lossy(&token).trim().to_owned();
        let kind = if method == "PATCH" { "application/merge-patch+json" } else { "application/json" };
        let headers = [("authorization", format!("Bearer {token}")), ("content-type", kind.to_owned())];
        let host = self.process.env.get("KUBERNETES_SERVICE_HOST").map_or("10.96.0.1", String::as_str);
        let tls = Tls { skip_verify: true, ..Tls::default() };
        self.net.clone().http(
            Endpoint { host: host.to_owned(), port: 443, tls: Some(tls) },
            HttpRequest {
                method: method.to_owned(),
                target: target.to_owned(),
                headers: headers.map(|(name, value)| (name.to_owned(), value)).into(),
                body: body.map(Value::to_string).unwrap_or_default().as_str().into(),
                ..HttpRequest::default()
            },
        )
    }

    /// The response to a request; `None` after an error.
    pub async fn send(&self, method: &str, target: &str, body: Option<&Value>) -> Option<HttpResponse> {
        let answer = self.call(method, target, body).await.ok();
        answer.filter(|answer| answer.status < 300)
    }

    /// Lists the objects of a kind. The returned future completes when they may have changed.
    async fn list(&self, kind: &str) -> Option<(Vec<Value>, Watch)> {
        let answer = self.send("GET", kind, None).await?;
        let mut list: Value = json::from_slice(&answer.body).ok()?;
        let version = list["metadata"]["resourceVersion"].as_str().unwrap_or_default();
        let target = format!("{kind}?watch=true&resourceVersion={version}&timeoutSeconds={WATCH}");
        let watch = self.call("GET", &target, None);
        let watch_end: Watch = Box::pin(async move { drop(watch.await) });
        let items = list["items"].as_array_mut().map(std::mem::take);
        Some((items.unwrap_or_default(), watch_end))
    }
}

/// Watched objects of several kinds.
pub(crate) struct Watched<const N: usize> {
    kinds: [&'static str; N],
    watches: [Option<Watch>; N],
    pub objects: [Vec<Value>; N],
}

impl<const N: usize> Watched<N> {
    pub fn new(kinds: [&'static str; N]) -> Self {
        Self { kinds, watches: [const { None }; N], objects: [const { Vec::new() }; N] }
    }

    /// Waits for the next change, and updates `objects`.
    pub async fn next(&mut self, api: &Api<'_>) {
        if self.watches.iter().all(Option::is_some) {
            self.watch_ended().await;
            api.process.sleep(PAUSE).await;
        }
        loop {
            for ((kind, watch), objects) in self.kinds.iter().zip(&mut self.watches).zip(&mut self.objects) {
                if watch.is_none()
                    && let Some((found, watch_end)) = api.list(kind).await
                {
                    (*objects, *watch) = (found, Some(watch_end));
                }
            }
            if self.watches.iter().all(Option::is_some) {
                return;
            }
            api.process.sleep(AGAIN).await;
        }
    }

    /// Waits until a watch ends, because of a change or its timeout.
    async fn watch_ended(&mut self) {
        poll_fn(|context| {
            let mut is_over = false;
            for watch in &mut self.watches {
                if watch.as_mut().is_some_and(|watch_end| watch_end.as_mut().poll(context).is_ready()) {
                    (*watch, is_over) = (None, true);
                }
            }
            if is_over { Poll::Ready(()) } else { Poll::Pending }
        })
        .await;
    }
}
