//! Requests that switch to WebSocket or SPDY: `exec`, `attach`, `port-forward`, and watches and logs over WebSocket.

mod editor;
mod exec;
mod forward;
mod link;
mod port;
mod spdy;
mod terminal;

pub use exec::serve as exec;
pub use forward::serve as forward;

use crate::cluster::Call;
use crate::http::{Body, Socket, close, listed, upgrade};
use crate::listen::Failure;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use futures_util::{SinkExt, Stream, StreamExt, stream};
use hyper::body::Incoming;
use hyper::{Request, Response};
use net::{Bytes, HttpRequest};
use tokio_tungstenite::tungstenite::Message;

/// The channels of `k8s.io/apimachinery/pkg/util/remotecommand`, which the world uses too, and the world's own for
/// completions.
const INPUT: u8 = 0;
const OUTPUT: u8 = 1;
const ERRORS: u8 = 2;
const STATUS: u8 = 3;
const RESIZE: u8 = 4;
const COMPLETION: u8 = 5;
const CLOSE: u8 = 255;
/// The most bytes for the input of one program, or for one request to a port. A container holds no more.
const INPUT_MAX: usize = 64 << 20;

/// Sends data on a channel of a call.
async fn send(call: &Call, channel: u8, data: &[u8]) {
    call.send(HttpRequest { body: [&[channel], data].concat().into(), ..HttpRequest::default() }).await;
}

/// Sends a watch over WebSocket with one event in each message, or a log (`wsstream.Reader`).
pub fn follow(
    request: Request<Incoming>,
    is_watch: bool,
    first: Bytes,
    rest: impl Stream<Item = Result<Bytes, Failure>> + Send + 'static,
) -> Result<Response<Body>, Failure> {
    let offers = listed(&request, "sec-websocket-protocol");
    let protocol =
        offers.into_iter().find(|offer| !offer.starts_with(super::identity::BEARER_PROTOCOL)).map(str::to_owned);
    let messages: fn(Bytes) -> Vec<Message> = match protocol.as_deref() {
        _ if is_watch => |part| part.to_lossy().split_inclusive('\n').map(Message::text).collect(),
        Some("base64.binary.k8s.io") => |part| vec![Message::text(STANDARD.encode(part))],
        _ => |part| vec![Message::binary(part.to_vec())],
    };
    let mut parts = stream::iter([Ok(first)]).chain(rest).boxed();
    upgrade(request, protocol.as_deref(), move |mut socket: Socket| async move {
        loop {
            tokio::select! {
                part = parts.next() => {
                    let Some(part) = part.transpose()? else { return close(socket).await };
                    for message in messages(part) {
                        socket.send(message).await?;
                    }
                }
                message = socket.next() => if message.transpose()?.is_none() { return Ok(()) },
            }
        }
    })
}
