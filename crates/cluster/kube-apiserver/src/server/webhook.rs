//! Finds the server of a webhook, and sends it a review.

use container_api::SECURED;
use json::Value;
use machine_api::{LEARNER, Outside};
use net::{HttpRequest, Message};
use sim::Micros;

use crate::aggregation::find_backend;
use crate::server::forward::ForwardedRequest;
use crate::server::state::{ForwardedResponse, Out, Server};
use crate::webhook::{WebhookClient, refused};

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
                let authority = client.config["caBundle"].text();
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
}
