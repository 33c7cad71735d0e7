//! Calls a webhook for admission or conversion: finds its server, checks its certificate, and reads its response
//! (`staging/src/k8s.io/apiserver/pkg/util/webhook`).

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use certificate::{Certificate, Usage};
use container_api::{CERTIFICATE, SECURED};
use json::Value;
use machine_api::{LEARNER, Outside};
use net::{HttpRequest, Message, Response, Status};
use sim::Micros;

use crate::cache::Cache;
use crate::forward::{ForwardedRequest, ForwardedResponse, find_backend};
use crate::server::{Out, Server};

/// Where a webhook is, and how long it may take.
pub(super) struct WebhookClient<'a> {
    /// The `clientConfig` of its configuration.
    pub(super) config: &'a Value,
    /// In seconds.
    pub(super) timeout: u64,
}

impl WebhookClient<'_> {
    /// The Service of the webhook: namespace, name, path and port.
    fn service(&self) -> Option<(&str, &str, &str, u64)> {
        let service = &self.config["service"];
        let text = |field: &str| service[field].as_str();
        let path = text("path").unwrap_or_default().trim_start_matches('/');
        Some((text("namespace")?, text("name")?, path, service["port"].as_u64().unwrap_or(443)))
    }

    fn url(&self) -> String {
        let place = match self.service() {
            Some((namespace, name, path, port)) => format!("https://{name}.{namespace}.svc:{port}/{path}"),
            None => self.config["url"].as_str().unwrap_or_default().to_owned(),
        };
        format!("{place}?timeout={}s", self.timeout)
    }

    /// The error of Go's HTTP client for a request without a response.
    fn failure(&self, why: &str) -> String {
        format!("Post {:?}: {why}", self.url())
    }

    /// Checks the certificate of the webhook against the configuration's authority, and the name in it.
    fn check_certificate(&self, head: &str) -> Result<(), String> {
        let line = head.split("\r\n").find_map(|line| line.strip_prefix(CERTIFICATE)?.strip_prefix(": "));
        let line = line.ok_or("http: server gave HTTP response to HTTPS client")?;
        let shown = Certificate::read(line.as_bytes()).ok_or("remote error: tls: internal error")?;
        let wrong = |why: String| format!("tls: failed to verify certificate: {why}");
        let bundle = STANDARD.decode(self.config["caBundle"].as_str().unwrap_or_default());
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

fn refused(address: &str) -> String {
    format!("dial tcp {address}: connect: connection refused")
}

/// The uid of the reviews for a task.
pub(super) fn uid(task: u64) -> String {
    format!("{task:08x}-0000-4000-8000-{task:012x}")
}

impl Server {
    /// Sends a review for a task. [`Server::handle_webhook_response`] gets the result.
    ///
    /// # Errors
    /// If no server exists for the webhook.
    pub(super) fn call_webhook(
        &mut self,
        number: u64,
        client: &WebhookClient,
        review: &Value,
        out: &mut Out,
    ) -> Result<(), String> {
        let until = Some(self.now + Micros::secs(client.timeout));
        let pending = ForwardedResponse { until, ..ForwardedResponse::default() };
        let Some((namespace, name, path, port)) = client.service() else {
            let url = client.url();
            let host = url.split_once("://").map_or("", |(_, rest)| rest);
            let mut parts = host.split(['/', '?']).next().unwrap_or_default().split(':');
            let (host, port) = (parts.next().unwrap_or_default(), parts.next().unwrap_or("443"));
            if matches!(host, "127.0.0.1" | "localhost") {
                let authority = client.config["caBundle"].as_str().unwrap_or_default();
                let request = HttpRequest {
                    method: "POST".into(),
                    target: url.clone(),
                    headers: vec![(Outside::CA_BUNDLE.into(), authority.into())],
                    body: review.to_text().as_str().into(),
                    ..HttpRequest::default()
                };
                self.forwarded.insert(number, pending);
                out.send(LEARNER, Message::Call { id: number, token: None, request: request.into() }.into());
                return Ok(());
            }
            return Err(client.failure(&match host.parse::<std::net::IpAddr>() {
                Ok(_) => refused(&format!("{host}:{port}")),
                Err(_) => format!("dial tcp: lookup {host}: no such host"),
            }));
        };
        let Some(backend) = find_backend(&self.cache, namespace, name, &port.to_string()) else {
            return Err(client.failure(
                &match self.cache.get(&format!("/registry/services/specs/{namespace}/{name}")) {
                    Some(_) => format!("no endpoints available for service {name:?}"),
                    None => format!("service {name:?} not found"),
                },
            ));
        };
        let headers = format!("Content-Type: application/json\r\n{SECURED}: {name}.{namespace}.svc\r\n");
        let path = format!("/{path}?timeout={}s", client.timeout);
        let outgoing = ForwardedRequest { method: "POST", path: &path, headers: &headers, body: &review.to_text() };
        self.forward(number, &backend, &outgoing, pending, out);
        Ok(())
    }

    /// Continues the task that has called a webhook on loopback, unless it has timed out.
    pub(super) fn handle_loopback_response(&mut self, number: u64, result: Result<Response, Status>, out: &mut Out) {
        let text = match result {
            Ok(Response::Http(response)) => format!("HTTP/1.1 {}\r\n\r\n{}", response.status, response.body.to_lossy()),
            Ok(_) => return,
            Err(status) => status.message,
        };
        if self.forwarded.remove(&number).is_some() {
            self.handle_webhook_response(number, Some(&text), out);
        }
    }

    /// Continues the task that has called a webhook. See [`WebhookClient::response`] for `text`.
    pub(super) fn handle_webhook_response(&mut self, number: u64, text: Option<&str>, out: &mut Out) {
        match self.tasks.get_mut(&number).and_then(|task| task.conversions.call.take()) {
            Some(call) => self.handle_conversion_response(number, *call, text, out),
            None => self.handle_admission_response(number, text, out),
        }
    }

    /// Continues the requests whose webhooks have timed out.
    pub(super) fn time_out_webhooks(&mut self, out: &mut Out) {
        let is_late = |forwarded: &ForwardedResponse| forwarded.until.is_some_and(|until| until <= self.now);
        let late: Vec<u64> =
            self.forwarded.iter().filter(|(_, response)| is_late(response)).map(|(number, _)| *number).collect();
        for number in late {
            self.cancel_kubelet_request(number, out);
            self.handle_webhook_response(number, None, out);
        }
    }
}
