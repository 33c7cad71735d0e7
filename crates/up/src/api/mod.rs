//! The Kubernetes API: passes the requests of real clients to the simulated API server.

mod exec;
mod forward;
mod spdy;
mod terminal;
mod webhook;

pub use webhook::call_webhooks;

use crate::cluster::{Call, Peer};
use crate::listen::Failure;
use bytes::Bytes;
use futures_util::{StreamExt, stream};
use http_body_util::combinators::UnsyncBoxBody;
use http_body_util::{BodyExt, Full, LengthLimitError, Limited, StreamBody};
use hyper::body::{Frame, Incoming};
use hyper::header::{
    CONNECTION, CONTENT_TYPE, SEC_WEBSOCKET_ACCEPT, SEC_WEBSOCKET_KEY, SEC_WEBSOCKET_PROTOCOL, UPGRADE,
};
use hyper::upgrade::Upgraded;
use hyper::{Request, Response};
use hyper_util::rt::TokioIo;
use net::{HttpRequest, HttpResponse};
use std::time::Duration;
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::handshake::derive_accept_key;
use tokio_tungstenite::tungstenite::protocol::Role;

/// The largest body, and how long it may take (`k8s.io/apiserver/pkg/server/config.go`).
const BODY_MAX: usize = 3 << 20;
const PATIENCE: Duration = Duration::from_secs(60);
/// The headers that reach the world. It trusts others, such as the one that stands for a client certificate.
const HEADERS: [&str; 5] = ["accept", "authorization", "content-type", "user-agent", "impersonate-"];
/// The certificate of kubeadm's `admin.conf`, which the certificate of this run stands for.
const ADMIN: (&str, &str) = ("x-client-certificate", "CN=kubernetes-admin,O=kubeadm:cluster-admins,issuer=kubernetes");
const PROTOBUF: &str = "application/vnd.kubernetes.protobuf";

pub type Body = UnsyncBoxBody<Bytes, Failure>;
pub type Socket = WebSocketStream<TokioIo<Upgraded>>;

/// Answers a request. An error closes the connection.
pub async fn serve(peer: Peer, request: Request<Incoming>) -> Result<Response<Body>, Failure> {
    let mut outgoing = head_of(&request);
    if request.headers().contains_key(UPGRADE) {
        return match request.uri().path().ends_with("/portforward") {
            true => forward::serve(peer, outgoing, request).await,
            false => exec::serve(peer, outgoing, request).await,
        };
    }
    let body = match tokio::time::timeout(PATIENCE, Limited::new(request.into_body(), BODY_MAX).collect()).await {
        Ok(Ok(body)) => body.to_bytes(),
        Ok(Err(error)) if error.is::<LengthLimitError>() => {
            return refuse(413, "RequestEntityTooLarge", &format!("Request entity too large: limit is {BODY_MAX}"));
        }
        Ok(Err(error)) => return Err(error),
        Err(_) => return refuse(504, "Timeout", "Timeout: request did not complete within the allotted timeout"),
    };
    outgoing.body = body.as_ref().into();
    let media_type =
        outgoing.headers.iter_mut().find(|(name, value)| name == "content-type" && value.starts_with(PROTOBUF));
    if let Some((_, media_type)) = media_type {
        "application/json".clone_into(media_type);
        match kube_wire::protobuf_to_json(&body) {
            Ok(json) => outgoing.body = json.into(),
            Err(_) if body.is_empty() => {}
            Err(why) => return refuse(400, "BadRequest", &why),
        }
    }
    let (mut head, call) = open(&peer, outgoing.clone()).await?;
    if (200..300).contains(&head.status) {
        head = completed(&peer, outgoing, head).await?;
    }
    respond(head, Some(call))
}

/// The request for the world, without its body. A token takes the place of the administrator.
fn head_of(request: &Request<Incoming>) -> HttpRequest {
    let passes =
        |name: &str| HEADERS.iter().any(|known| name == *known || known.ends_with('-') && name.starts_with(known));
    let mut headers: Vec<(String, String)> = (request.headers().iter())
        .filter(|(name, _)| passes(name.as_str()))
        .map(|(name, value)| (name.to_string(), String::from_utf8_lossy(value.as_bytes()).into_owned()))
        .collect();
    if !request.headers().contains_key("authorization") {
        headers.push((ADMIN.0.into(), ADMIN.1.into()));
    }
    let target = request.uri().path_and_query().map_or("/", |target| target.as_str()).to_owned();
    HttpRequest { method: request.method().to_string(), target, headers, ..HttpRequest::default() }
}

/// Sends a request, and waits for the head of the response.
async fn open(peer: &Peer, request: HttpRequest) -> Result<(HttpResponse, Call), Failure> {
    let mut call = peer.call(None, request);
    let head = next_part(&mut call).await?.ok_or("the server has closed the connection")?;
    Ok((head, call))
}

async fn next_part(call: &mut Call) -> Result<Option<HttpResponse>, Failure> {
    Ok(call.next().await?.and_then(|part| if let net::Response::Http(part) = part { Some(part) } else { None }))
}

/// Adds what only real clients need to a successful response: the paths of OpenAPI, and notices as warnings.
async fn completed(peer: &Peer, request: HttpRequest, mut response: HttpResponse) -> Result<HttpResponse, Failure> {
    let path = request.target.split('?').next().unwrap_or_default();
    if path == "/openapi/v2" && request.header("accept").is_some_and(|accepted| accepted.contains("protobuf")) {
        // kubectl falls back to this for lists and for kinds without PATCH. With an empty document, it leaves the
        // validation to the server.
        response = HttpResponse::new(200, "application/com.github.proto-openapi.spec.v2.v1.0+protobuf", "");
    } else if let Some(group) = path.strip_prefix("/openapi/v3").filter(|rest| rest.starts_with("/api")) {
        let headers = request.headers.iter().filter(|(name, _)| name != "accept").cloned().collect();
        let (resources, _) = open(peer, HttpRequest { target: group.into(), headers, ..request.clone() }).await?;
        let document = response.body.clone();
        // It takes long enough to stall other clients.
        let complete = tokio::task::spawn_blocking(move || kube_wire::complete_openapi(&document, &resources.body));
        response.body = complete.await??.into();
    } else if matches!(request.method.as_str(), "POST" | "PUT" | "PATCH")
        && let Ok(object) = json::from_slice(&response.body)
    {
        for notice in ledger::of_object(&object) {
            let text = notice.replace(char::is_control, " ").replace('\\', "\\\\").replace('"', "\\\"");
            response = response.with("Warning", format!("299 - \"{text}\""));
        }
    }
    Ok(response)
}

/// The response with this head, and with the further parts of a call as they arrive.
fn respond(head: HttpResponse, call: Option<Call>) -> Result<Response<Body>, Failure> {
    let mut response = Response::builder().status(head.status);
    let is_ours =
        |name: &str| ["content-length", "transfer-encoding", "connection"].contains(&name.to_lowercase().as_str());
    for (name, value) in head.headers.iter().filter(|(name, _)| !is_ours(name)) {
        response = response.header(name, value.as_bytes());
    }
    let first = Bytes::copy_from_slice(&head.body);
    let Some(call) = call.filter(|_| head.more) else { return Ok(response.body(whole(first))?) };
    let rest = stream::try_unfold(call, |mut call| async move {
        let part = next_part(&mut call).await?;
        Ok::<_, Failure>(part.map(|part| (Frame::data(Bytes::copy_from_slice(&part.body)), call)))
    });
    Ok(response.body(StreamBody::new(stream::iter([Ok(Frame::data(first))]).chain(rest)).boxed_unsync())?)
}

/// A body that is known at once.
pub fn whole(bytes: impl Into<Bytes>) -> Body {
    Full::new(bytes.into()).map_err(|never| match never {}).boxed_unsync()
}

/// Refuses a request with a `Status`.
fn refuse(code: u16, reason: &str, message: &str) -> Result<Response<Body>, Failure> {
    let status = json::json!({
        "kind": "Status", "apiVersion": "v1", "metadata": {}, "status": "Failure", "message": message, "reason": reason,
        "code": u64::from(code),
    });
    Ok(Response::builder().status(code).header(CONTENT_TYPE, "application/json").body(whole(status.to_text()))?)
}

/// The first of these subprotocols of WebSocket that a request offers.
fn subprotocol(request: &Request<Incoming>, known: &[&'static str]) -> Option<&'static str> {
    let offers = request.headers().get_all(SEC_WEBSOCKET_PROTOCOL).iter().filter_map(|value| value.to_str().ok());
    let offered: Vec<&str> = offers.flat_map(|list| list.split(',')).map(str::trim).collect();
    known.iter().copied().find(|name| offered.contains(name))
}

/// Accepts a WebSocket, and passes it to `talk` in a task of its own.
pub fn upgrade<F: Future<Output: Send> + Send>(
    request: Request<Incoming>,
    subprotocol: Option<&str>,
    talk: impl FnOnce(Socket) -> F + Send + 'static,
) -> Result<Response<Body>, Failure> {
    let key = request.headers().get(SEC_WEBSOCKET_KEY).ok_or("the request is not for a WebSocket")?;
    let mut response = Response::builder().status(101).header(CONNECTION, "Upgrade").header(UPGRADE, "websocket");
    response = response.header(SEC_WEBSOCKET_ACCEPT, derive_accept_key(key.as_bytes()));
    if let Some(subprotocol) = subprotocol {
        response = response.header(SEC_WEBSOCKET_PROTOCOL, subprotocol);
    }
    tokio::spawn(async move {
        if let Ok(upgraded) = hyper::upgrade::on(request).await {
            talk(Socket::from_raw_socket(TokioIo::new(upgraded), Role::Server, None).await).await;
        }
    });
    Ok(response.body(whole(Bytes::new()))?)
}
