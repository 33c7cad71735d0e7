//! The client of a webhook for admission or conversion: checks its certificate, and reads its response
//! (`staging/src/k8s.io/apiserver/pkg/util/webhook`).

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use certificate::{Certificate, Usage};
use container_api::CERTIFICATE;
use json::Value;

use crate::cache::Cache;
use kube_api::{Reason, Status};

/// Where a webhook is, and how long it may take.
pub(super) struct WebhookClient<'a> {
    /// The `clientConfig` of its configuration.
    pub(super) config: &'a Value,
    /// In seconds.
    pub(super) timeout: u64,
}

impl WebhookClient<'_> {
    /// The Service of the webhook: namespace, name, path and port.
    pub(super) fn service(&self) -> Option<(&str, &str, &str, u64)> {
        let service = &self.config["service"];
        let text = |field: &str| service[field].as_str();
        let path = text("path").unwrap_or_default().trim_start_matches('/');
        Some((text("namespace")?, text("name")?, path, service["port"].as_u64().unwrap_or(443)))
    }

    pub(super) fn url(&self) -> String {
        let place = match self.service() {
            Some((namespace, name, path, port)) => format!("https://{name}.{namespace}.svc:{port}/{path}"),
            None => self.config["url"].text().to_owned(),
        };
        format!("{place}?timeout={}s", self.timeout)
    }

    /// The error of Go's HTTP client for a request without a response.
    pub(super) fn failure(&self, why: &str) -> String {
        format!("Post {:?}: {why}", self.url())
    }

    /// Checks the certificate of the webhook against the configuration's authority, and the name in it.
    fn check_certificate(&self, head: &str) -> Result<(), String> {
        let line = head.split("\r\n").find_map(|line| line.strip_prefix(CERTIFICATE)?.strip_prefix(": "));
        let line = line.ok_or("http: server gave HTTP response to HTTPS client")?;
        let shown = Certificate::read(line.as_bytes()).ok_or("remote error: tls: internal error")?;
        let wrong = |why: String| format!("tls: failed to verify certificate: {why}");
        let bundle = STANDARD.decode(self.config["caBundle"].text());
        shown.check_issuer(&Certificate::read_all(&bundle.unwrap_or_default()), Usage::Server).map_err(wrong)?;
        let name = self.service().map(|(namespace, name, ..)| format!("{name}.{namespace}.svc")).unwrap_or_default();
        shown.check_host(&name).map_err(wrong)
    }

    /// The field `response` of the review that the webhook has sent for a task. `text` is the whole HTTP response: empty
    /// if the connection failed, `None` after a timeout. A webhook on loopback gives the reason for a failure instead.
    ///
    /// # Errors
    /// Why there is none, in the words of the real API server.
    pub(super) fn response(&self, cache: &Cache, task: u64, text: Option<&str>) -> Result<Value, String> {
        let text = text.ok_or_else(|| self.failure("context deadline exceeded"))?;
        let (head, body) = text.split_once("\r\n\r\n").unwrap_or_default();
        let Some(code) = head.split(' ').nth(1) else {
            let Some((namespace, name, _, port)) = self.service() else { return Err(self.failure(text)) };
            let service = cache.get(&format!("/registry/services/specs/{namespace}/{name}"));
            let address = service.map(|service| format!("{}:{port}", service.text("/spec/clusterIP")));
            return Err(self.failure(&refused(&address.unwrap_or_default())));
        };
        // On loopback, there was a real handshake.
        if self.service().is_some() {
            self.check_certificate(head).map_err(|why| self.failure(&why))?;
        }
        if code != "200" {
            return Err("the server could not find the requested resource".into());
        }
        let response = json::from_str(body).map_err(|error| error.to_string())?["response"].take();
        let uid = uid(task);
        match response["uid"] == uid {
            true => Ok(response),
            false if response.is_null() => Err("webhook response was absent".into()),
            false => Err(format!("expected response.uid={uid:?}, got {}", response["uid"])),
        }
    }
}

pub(super) fn refused(address: &str) -> String {
    format!("dial tcp {address}: connect: connection refused")
}

/// The uid of the reviews for a task.
pub(super) fn uid(task: u64) -> String {
    format!("{task:08x}-0000-4000-8000-{task:012x}")
}

/// An admission webhook and its configuration.
pub(super) struct Webhook {
    pub(super) id: String,
    pub(super) hook: Value,
}

impl Webhook {
    pub(super) fn name(&self) -> &str {
        self.hook["name"].text()
    }

    /// Applies the failure policy of a webhook that could not be called.
    pub(super) fn tolerate(&self, why: &str) -> Result<(), Status> {
        if self.hook["failurePolicy"] == "Ignore" {
            return Ok(());
        }
        let why = format!("failed calling webhook {:?}: failed to call webhook: {why}", self.name());
        Err(Status::new(Reason::InternalError, format!("Internal error occurred: {why}")))
    }

    pub(super) fn client(&self) -> WebhookClient<'_> {
        WebhookClient {
            config: &self.hook["clientConfig"],
            timeout: self.hook["timeoutSeconds"].as_u64().unwrap_or(10),
        }
    }
}
