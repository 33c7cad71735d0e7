//! `port-forward` (`k8s.io/client-go/tools/portforward`). Each connection is a pair of streams, for data and for errors.
//! A simulated server answers whole requests, so a connection carries one request and its response.

use super::spdy::{self, Frame, Framer};
use super::{Body, Socket, next_part, open, refuse, respond, subprotocol, upgrade};
use crate::cluster::Peer;
use crate::listen::Failure;
use futures_util::{SinkExt, StreamExt};
use hyper::body::Incoming;
use hyper::{Request, Response};
use net::HttpRequest;
use std::collections::BTreeMap;
use tokio::task::JoinSet;
use tokio_tungstenite::tungstenite::Message;

const PROTOCOL: &str = "SPDY/3.1+portforward.k8s.io";
/// The most connections that wait for the rest of their request.
const OPEN_MAX: usize = 1000;

/// A connection that has not sent its request yet.
struct Connection {
    port: u16,
    errors: u32,
    received: Vec<u8>,
}

pub async fn serve(peer: Peer, outgoing: HttpRequest, request: Request<Incoming>) -> Result<Response<Body>, Failure> {
    let outgoing = HttpRequest { target: request.uri().path().to_owned(), ..outgoing };
    // Nothing listens on this port, but the request finds out whether the pod exists and the user may use it.
    let (head, call) = open(&peer, to_port(&outgoing, 1, b"\r\n")).await?;
    match subprotocol(&request, &[PROTOCOL]) {
        _ if head.status != 101 => respond(head, Some(call)),
        Some(protocol) => upgrade(request, Some(protocol), move |socket| tunnel(socket, peer, outgoing)),
        None => refuse(
            400,
            "BadRequest",
            "Kubarium forwards ports only as kubectl 1.31 and newer do: with SPDY over WebSocket",
        ),
    }
}

fn to_port(pod: &HttpRequest, port: u16, bytes: &[u8]) -> HttpRequest {
    HttpRequest { target: format!("{}?ports={port}", pod.target), body: bytes.into(), ..pod.clone() }
}

async fn tunnel(mut socket: Socket, peer: Peer, pod: HttpRequest) -> Result<(), Failure> {
    let (mut framer, mut answers) = (Framer::default(), JoinSet::<Vec<u8>>::new());
    // The streams for errors by the id of their connection, and the connections by their stream for data.
    let (mut errors, mut connections) = (BTreeMap::new(), BTreeMap::new());
    while errors.len() + connections.len() < OPEN_MAX {
        tokio::select! {
            Some(frames) = answers.join_next() => socket.send(Message::binary(frames?)).await?,
            message = socket.next() => match message.transpose()? {
                Some(Message::Binary(bytes)) => framer.receive(&bytes),
                Some(Message::Close(_)) | None => break,
                Some(_) => {}
            },
        }
        while let Some(frame) = framer.read()? {
            let reply = match frame {
                Frame::Open { stream, headers } => {
                    let header =
                        |name: &str| headers.iter().find(|(known, _)| known == name).map(|(_, value)| value.clone());
                    if header("streamtype").as_deref() == Some("error") {
                        errors.insert(header("requestid"), stream);
                    } else {
                        let errors =
                            errors.remove(&header("requestid")).ok_or("a connection has no stream for errors")?;
                        let port = header("port").ok_or("a stream has no port")?.parse()?;
                        connections.insert(stream, Connection { port, errors, received: Vec::new() });
                    }
                    framer.reply(stream)
                }
                Frame::Data { stream, data, is_last } => {
                    let Some(mut connection) = connections.remove(&stream) else { continue };
                    connection.received.extend(data);
                    if is_last || is_complete(&connection.received) {
                        answers.spawn(answer(peer.clone(), pod.clone(), stream, connection));
                    } else {
                        connections.insert(stream, connection);
                    }
                    continue;
                }
                Frame::Reset { stream } => {
                    connections.remove(&stream);
                    continue;
                }
                Frame::Ping(ping) => ping,
                Frame::Other => continue,
            };
            socket.send(Message::binary(reply)).await?;
        }
    }
    Ok(())
}

/// Whether a client waits for a response: after a whole HTTP request, or a line of another protocol.
fn is_complete(received: &[u8]) -> bool {
    let text = String::from_utf8_lossy(received);
    let Some((first, _)) = text.split_once('\n') else { return received.len() > super::BODY_MAX };
    let has_body = |(head, body): (&str, &str)| {
        let headers = head.lines().filter_map(|line| line.split_once(':'));
        let length = headers
            .filter(|(name, _)| name.eq_ignore_ascii_case("content-length"))
            .find_map(|(_, value)| value.trim().parse().ok());
        body.len() >= length.unwrap_or(0)
    };
    !first.contains(" HTTP/1.") || received.len() > super::BODY_MAX || text.split_once("\r\n\r\n").is_some_and(has_body)
}

/// The frames with the response of the pod, which also end the connection.
async fn answer(peer: Peer, pod: HttpRequest, stream: u32, connection: Connection) -> Vec<u8> {
    let Connection { port, errors, received } = connection;
    let response = if received.is_empty() { Ok(Vec::new()) } else { ask(&peer, to_port(&pod, port, &received)).await };
    let (response, error) = match response {
        Ok(response) => (response, String::new()),
        Err(why) => (Vec::new(), format!("error forwarding port {port} to pod: {why}")),
    };
    [spdy::data(stream, &response, true), spdy::data(errors, error.as_bytes(), true)].concat()
}

async fn ask(peer: &Peer, request: HttpRequest) -> Result<Vec<u8>, Failure> {
    let (head, mut call) = open(peer, request).await?;
    if head.status != 101 {
        return Err(head.body.to_lossy().into());
    }
    let mut response = Vec::new();
    while let Some(part) = next_part(&mut call).await? {
        match part.body.split_first() {
            Some((1, data)) => response.extend(data),
            Some((3, status)) => {
                let status = json::from_slice(status).unwrap_or_default();
                if let Some(why) = status["details"]["causes"][0]["message"].as_str() {
                    return Err(why.into());
                }
            }
            _ => {}
        }
    }
    // Otherwise, the client may send its next request on this connection while it closes.
    if let Some(at) = response.iter().position(|byte| *byte == b'\n').filter(|_| response.starts_with(b"HTTP/1.")) {
        response.splice(at + 1..at + 1, *b"Connection: close\r\n");
    }
    Ok(response)
}

#[test]
fn a_request_is_complete_with_its_body() {
    let post = "POST / HTTP/1.1\r\ncontent-length: 2\r\n\r\na";
    for (received, expected) in
        [("GET / HTTP/1.1\r\n", false), (post, false), (&format!("{post}b"), true), ("PING\r\n", true)]
    {
        assert_eq!(is_complete(received.as_bytes()), expected, "{received}");
    }
}
