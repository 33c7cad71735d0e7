//! The Kubernetes API: passes the requests of real clients to the simulated API server.

mod identity;
mod openapi;
mod streams;
mod target;
mod translation;
mod webhook;

pub use webhook::call_webhooks;

use crate::backlog::Limit;
use crate::cluster::Peer;
use crate::credentials::Credentials;
use crate::http::{Body, body_of, head_of, is_websocket, listed, open, respond, respond_in_parts, rest_of};
use crate::listen::Failure;
use futures_util::TryStreamExt;
use hyper::body::Incoming;
use hyper::{Request, Response};
use kube_api::{Reason, Status};
use net::{HttpRequest, HttpResponse};
use std::sync::Arc;
use target::Target;
use translation::{Carrier, Translator};

const PROTOBUF: &str = "application/vnd.kubernetes.protobuf";

/// What all connections to the API share.
pub struct Api {
    translator: Translator,
    documents: openapi::Documents,
}

/// Whether a header reaches the world. It trusts others, such as the one that stands for a client certificate.
fn passes(header: &str) -> bool {
    matches!(header, "accept" | "content-type" | "user-agent") || header.starts_with("impersonate-")
}

impl Api {
    pub fn new(credentials: Arc<Credentials>) -> Result<Self, String> {
        Ok(Self {
            documents: openapi::Documents::new(credentials.secret()?),
            translator: Translator::new(credentials)?,
        })
    }

    /// Answers a request. An error closes the connection.
    pub async fn serve(self: Arc<Self>, peer: Peer, request: Request<Incoming>) -> Result<Response<Body>, Failure> {
        let mut outgoing = head_of(&request, passes);
        let target = Target::of(&outgoing.target);
        match identity::authenticate(&self.translator.seal, &peer.cluster, &request).await {
            Ok(Some(header)) => outgoing.headers.push(header),
            Ok(None) if target.is_public() && request.method().is_safe() => {
                outgoing.headers = vec![identity::of_health_check()];
                return respond(open(&peer, Limit::Stream, outgoing).await?.0);
            }
            Ok(None) => return refuse(&identity::unauthorized()),
            Err(status) => return refuse(&status),
        }
        match target.resource() {
            Some(("", "pods", "exec" | "attach")) => streams::exec(peer, &target, outgoing, request).await,
            Some(("", "pods", "portforward")) => streams::forward(peer, &target, outgoing, request).await,
            _ if target.is_openapi() => {
                respond(unless_known(self.documents.serve(&peer, &target, outgoing).await?, &request))
            }
            _ => self.relay(&peer, &target, outgoing, request).await,
        }
    }

    async fn relay(
        self: Arc<Self>,
        peer: &Peer,
        target: &Target,
        mut outgoing: HttpRequest,
        request: Request<Incoming>,
    ) -> Result<Response<Body>, Failure> {
        let carrier = Carrier::of(target, &outgoing.method);
        let is_write = matches!(outgoing.method.as_str(), "POST" | "PUT" | "PATCH");
        let read = if request.method().is_safe() {
            Some(request)
        } else {
            match body_of(request).await.and_then(|body| without_protobuf(&mut outgoing, body)) {
                Ok(body) => outgoing.body = self.translator.inward(carrier, body),
                Err(status) => return refuse(&status),
            }
            None
        };
        let is_watch = target.is_watch();
        let (mut head, call) = open(peer, if is_watch { Limit::Watch } else { Limit::Stream }, outgoing).await?;
        head.body = self.translator.outward(carrier, head.body);
        let rest = rest_of(call).map_ok(move |part| self.translator.outward(carrier, part));
        let is_stream = is_watch || matches!(target.resource(), Some((_, _, "log")));
        match read {
            Some(request) if is_stream && head.status == 200 && is_websocket(&request) => {
                streams::follow(request, is_watch, head.body, rest)
            }
            Some(request)
                if head.header("content-type").is_some_and(|kind| kind.ends_with("APIGroupDiscoveryList")) =>
            {
                let hash = openapi::hash(&[&head.body]);
                respond(unless_known(openapi::tagged(head, &hash).with("Cache-Control", "public"), &request))
            }
            _ if is_stream || matches!(target.resource(), Some((_, _, "proxy"))) => respond_in_parts(head, rest),
            _ => respond_in_parts(completed(head, target, is_write), rest),
        }
    }
}

/// Converts a body in Protobuf to JSON, and corrects the media type of its request.
fn without_protobuf(request: &mut HttpRequest, body: net::Bytes) -> Result<net::Bytes, Status> {
    let header = request.headers.iter_mut().find(|(name, value)| name == "content-type" && value.starts_with(PROTOBUF));
    let Some((_, media_type)) = header.filter(|_| !body.is_empty()) else { return Ok(body) };
    "application/json".clone_into(media_type);
    kube_wire::protobuf_to_json(&body).map(Into::into).map_err(|why| Status::new(Reason::BadRequest, why))
}

/// Adds what only real clients need: notices as warnings, `Retry-After`, and the layout that `pretty` asks for.
fn completed(mut response: HttpResponse, target: &Target, is_write: bool) -> HttpResponse {
    let (pretty, has_failed) = (target.query.get("pretty"), response.status >= 300);
    let is_read = is_write || has_failed || !pretty.is_empty();
    let Some(Ok(object)) = is_read.then(|| json::from_slice(&response.body)) else { return response };
    if let Some(seconds) = object["details"]["retryAfterSeconds"].as_u64().filter(|_| has_failed) {
        response = response.with("Retry-After", seconds);
    }
    for notice in (is_write && !has_failed).then(|| ledger::of_object(&object)).into_iter().flatten() {
        let text = notice.replace(char::is_control, " ").replace('\\', "\\\\").replace('"', "\\\"");
        response = response.with("Warning", format!("299 - \"{text}\""));
    }
    match pretty {
        "" => {}
        "1" | "t" | "T" | "true" | "TRUE" | "True" => response.body = object.to_pretty_text().into(),
        _ => response.body = format!("{object}\n").into(),
    }
    response
}

/// Leaves out a body that the client has in its cache.
fn unless_known(response: HttpResponse, request: &Request<Incoming>) -> HttpResponse {
    match response.header("etag") {
        Some(tag) if listed(request, "if-none-match").contains(&tag) => {
            HttpResponse { status: 304, body: net::Bytes::default(), ..response }
        }
        _ => response,
    }
}

fn refuse(status: &Status) -> Result<Response<Body>, Failure> {
    respond(HttpResponse::json(status.reason.code(), status.to_value().to_text()))
}
