//! Real HTTP and WebSocket on one side, the world's requests and responses on the other.

use crate::backlog::Limit;
use crate::cluster::{Call, Peer};
use crate::listen::Failure;
use bytes::Bytes;
use futures_util::{Stream, StreamExt, TryStreamExt, stream};
use http_body_util::combinators::UnsyncBoxBody;
use http_body_util::{BodyExt, Full, LengthLimitError, Limited, StreamBody};
use hyper::body::{Frame, Incoming};
use hyper::header::{CONNECTION, SEC_WEBSOCKET_ACCEPT, SEC_WEBSOCKET_KEY, SEC_WEBSOCKET_PROTOCOL, UPGRADE};
use hyper::upgrade::Upgraded;
use hyper::{Request, Response};
use hyper_util::rt::TokioIo;
use kube_api::{Reason, Status};
use net::{HttpRequest, HttpResponse};
use std::time::Duration;
use tokio::io::AsyncWriteExt;
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::handshake::derive_accept_key;
use tokio_tungstenite::tungstenite::protocol::{CloseFrame, Role, frame::coding::CloseCode};

/// The largest body, and how long it may take (`k8s.io/apiserver/pkg/server/config.go`).
pub const BODY_MAX: usize = 3 << 20;
pub const PATIENCE: Duration = Duration::from_secs(60);

pub type Body = UnsyncBoxBody<Bytes, Failure>;
pub type Socket = WebSocketStream<TokioIo<Upgraded>>;

/// The request for the world with those of its headers that pass, but without its body.
pub fn head_of(request: &Request<Incoming>, passes: fn(&str) -> bool) -> HttpRequest {
    let headers = (request.headers().iter())
        .filter(|(name, _)| passes(name.as_str()))
        .map(|(name, value)| (name.to_string(), String::from_utf8_lossy(value.as_bytes()).into_owned()))
        .collect();
    let target = request.uri().path_and_query().map_or("/", |target| target.as_str()).to_owned();
    HttpRequest { method: request.method().to_string(), target, headers, ..HttpRequest::default() }
}

/// Reads the whole body of a request.
pub async fn body_of(request: Request<Incoming>) -> Result<net::Bytes, Status> {
    match tokio::time::timeout(PATIENCE, Limited::new(request.into_body(), BODY_MAX).collect()).await {
        Ok(Ok(body)) => Ok(body.to_bytes().as_ref().into()),
        Ok(Err(error)) if error.is::<LengthLimitError>() => {
            Err(Status::new(Reason::RequestEntityTooLarge, format!("Request entity too large: limit is {BODY_MAX}")))
        }
        Ok(Err(error)) => Err(Status::new(Reason::BadRequest, error.to_string())),
        Err(_) => Err(Status::new(Reason::Timeout, "Timeout: request did not complete within the allotted timeout")),
    }
}

/// Sends a request, and waits for the head of the response.
pub async fn open(peer: &Peer, limit: Limit, request: HttpRequest) -> Result<(HttpResponse, Call), Failure> {
    let mut call = peer.call_within(limit, None, request);
    let head = next_part(&mut call).await?.ok_or("the server has closed the connection")?;
    Ok((head, call))
}

pub async fn next_part(call: &mut Call) -> Result<Option<HttpResponse>, Failure> {
    Ok(call.next().await?.and_then(|part| if let net::Response::Http(part) = part { Some(part) } else { None }))
}

/// The further parts of a call's body as they arrive.
pub fn rest_of(call: Call) -> impl Stream<Item = Result<net::Bytes, Failure>> {
    stream::try_unfold(call, |mut call| async move { Ok(next_part(&mut call).await?.map(|part| (part.body, call))) })
}

/// A response that is known at once.
pub fn respond(response: HttpResponse) -> Result<Response<Body>, Failure> {
    respond_in_parts(response, stream::empty())
}

/// The response with this head, and with the rest of its body if the head announces more.
pub fn respond_in_parts(
    head: HttpResponse,
    rest: impl Stream<Item = Result<net::Bytes, Failure>> + Send + 'static,
) -> Result<Response<Body>, Failure> {
    let mut response = Response::builder().status(head.status);
    let is_ours =
        |name: &str| ["content-length", "transfer-encoding", "connection"].contains(&name.to_lowercase().as_str());
    for (name, value) in head.headers.iter().filter(|(name, _)| !is_ours(name)) {
        response = response.header(name, value.as_bytes());
    }
    if !head.more {
        return Ok(response.body(whole(Bytes::from_owner(head.body)))?);
    }
    let frames = stream::iter([Ok(head.body)]).chain(rest).map_ok(|part| Frame::data(Bytes::from_owner(part)));
    Ok(response.body(StreamBody::new(frames).boxed_unsync())?)
}

/// A body that is known at once.
pub fn whole(bytes: impl Into<Bytes>) -> Body {
    Full::new(bytes.into()).map_err(|never| match never {}).boxed_unsync()
}

/// The items of a header that is a list.
pub fn listed<'a>(request: &'a Request<Incoming>, name: &str) -> Vec<&'a str> {
    let lists = request.headers().get_all(name).into_iter().filter_map(|value| value.to_str().ok());
    lists.flat_map(|list| list.split(',')).map(str::trim).filter(|item| !item.is_empty()).collect()
}

/// Whether a request asks to switch to this protocol.
pub fn asks_for(request: &Request<Incoming>, protocol: &str) -> bool {
    let has = |header, wanted| listed(request, header).iter().any(|item| item.eq_ignore_ascii_case(wanted));
    request.version() == hyper::Version::HTTP_11 && has("connection", "upgrade") && has("upgrade", protocol)
}

/// Whether a request is a valid handshake of WebSocket.
pub fn is_websocket(request: &Request<Incoming>) -> bool {
    asks_for(request, "websocket") && request.headers().contains_key(SEC_WEBSOCKET_KEY)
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
    if let Some(subprotocol) = subprotocol.filter(|name| !name.is_empty()) {
        response = response.header(SEC_WEBSOCKET_PROTOCOL, subprotocol);
    }
    tokio::spawn(async move {
        if let Ok(upgraded) = hyper::upgrade::on(request).await {
            talk(Socket::from_raw_socket(TokioIo::new(upgraded), Role::Server, None).await).await;
        }
    });
    Ok(response.body(whole(Bytes::new()))?)
}

/// Closes a WebSocket in good order. Clients take any other closing code for a broken connection.
pub async fn close(mut socket: Socket) -> Result<(), Failure> {
    socket.close(Some(CloseFrame { code: CloseCode::Normal, reason: "".into() })).await?;
    // Unread input would reset the connection before the client has read the result.
    tokio::time::timeout(PATIENCE, async { while let Some(Ok(_)) = socket.next().await {} }).await?;
    Ok(socket.get_mut().shutdown().await?)
}
