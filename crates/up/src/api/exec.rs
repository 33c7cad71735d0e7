//! `exec`, `attach` and `cp` over WebSocket (`k8s.io/apimachinery/pkg/util/remotecommand`). The first byte of a message
//! is its channel.

use super::terminal::{Terminal, Typed};
use super::{Body, Socket, next_part, open, refuse, respond, subprotocol, upgrade};
use crate::cluster::{Call, Peer};
use crate::listen::Failure;
use futures_util::{SinkExt, StreamExt};
use hyper::body::Incoming;
use hyper::{Request, Response};
use net::HttpRequest;
use tokio_tungstenite::tungstenite::Message;

const PROTOCOLS: [&str; 2] = ["v5.channel.k8s.io", "v4.channel.k8s.io"];
const INPUT: u8 = 0;
const OUTPUT: u8 = 1;
const ERRORS: u8 = 2;
const STATUS: u8 = 3;
const RESIZE: u8 = 4;
const CLOSE: u8 = 255;

pub async fn serve(peer: Peer, outgoing: HttpRequest, request: Request<Incoming>) -> Result<Response<Body>, Failure> {
    let query = request.uri().query().unwrap_or_default();
    let has_terminal = query.split('&').any(|pair| pair.eq_ignore_ascii_case("tty=true") || pair == "tty=1");
    let protocol = subprotocol(&request, &PROTOCOLS);
    // A client that is refused tries SPDY next, and prints only the second refusal. So the server's reason comes first.
    let (head, call) = open(&peer, outgoing).await?;
    match protocol {
        _ if head.status != 101 => respond(head, Some(call)),
        Some(_) => upgrade(request, protocol, move |socket| relay(socket, call, has_terminal.then(Terminal::default))),
        None => {
            refuse(400, "BadRequest", "Kubarium serves exec and attach over WebSocket only; use kubectl 1.30 or newer")
        }
    }
}

async fn relay(mut socket: Socket, mut call: Call, mut terminal: Option<Terminal>) -> Result<(), Failure> {
    let mut text = Text::default();
    loop {
        let mut typed = Typed::default();
        tokio::select! {
            part = next_part(&mut call) => match (part?.as_ref().and_then(|part| part.body.split_first()), &mut terminal) {
                (Some((&(OUTPUT | ERRORS), output)), Some(terminal)) => typed = terminal.show(output),
                (Some((&channel, data)), _) => send(&mut socket, channel, data).await?,
                (None, _) => break,
            },
            message = socket.next() => {
                let data = match message.transpose()? {
                    Some(Message::Binary(data)) => data,
                    Some(Message::Text(data)) => data.into(),
                    Some(Message::Close(_)) | None => return Ok(()),
                    Some(_) => continue,
                };
                match (data.split_first(), &mut terminal) {
                    (Some((&INPUT, keys)), Some(terminal)) => typed = terminal.press(keys),
                    (Some((&RESIZE, size)), Some(terminal)) => typed = terminal.resize(size),
                    (Some((&INPUT, input)), None) => {
                        let Some(input) = text.complete(input) else {
                            return end(socket, "Kubarium passes only text in UTF-8 to a program in a container").await;
                        };
                        // Programs wait for whole lines.
                        typed.input = input.split_inclusive(|byte| *byte == b'\n').map(<[u8]>::to_vec).collect();
                    }
                    (Some((&CLOSE, [INPUT])), _) => typed.has_ended = true,
                    _ => {}
                }
            }
        }
        if !typed.shown.is_empty() {
            send(&mut socket, OUTPUT, &typed.shown).await?;
        }
        let frames = typed.input.iter().map(|input| [&[INPUT], input.as_slice()].concat());
        for frame in frames.chain(typed.has_ended.then(|| vec![CLOSE, INPUT])).collect::<Vec<_>>() {
            call.send(HttpRequest { body: frame.into(), ..HttpRequest::default() }).await;
        }
        if typed.is_interrupted {
            return end(
                socket,
                "In Kubarium, Ctrl-C ends the connection to the container, not only the running command",
            )
            .await;
        }
    }
    close(socket).await
}

async fn send(socket: &mut Socket, channel: u8, data: &[u8]) -> Result<(), Failure> {
    Ok(socket.send(Message::binary([&[channel], data].concat())).await?)
}

/// Ends the stream with an error that the client prints.
async fn end(mut socket: Socket, message: &str) -> Result<(), Failure> {
    let status = json::json!({ "metadata": {}, "status": "Failure", "message": message });
    send(&mut socket, STATUS, status.to_text().as_bytes()).await?;
    close(socket).await
}

/// Clients take any other closing code for a broken connection.
async fn close(mut socket: Socket) -> Result<(), Failure> {
    use tokio_tungstenite::tungstenite::protocol::{CloseFrame, frame::coding::CloseCode};
    socket.close(Some(CloseFrame { code: CloseCode::Normal, reason: "".into() })).await?;
    // Unread input would reset the connection before the client has read the result.
    let drain = async { while let Some(Ok(_)) = socket.next().await {} };
    Ok(tokio::time::timeout(std::time::Duration::from_secs(5), drain).await?)
}

/// Joins characters that are split between messages.
#[derive(Default)]
struct Text(Vec<u8>);

impl Text {
    /// The whole characters so far; `None` if the input is not UTF-8.
    fn complete(&mut self, input: &[u8]) -> Option<Vec<u8>> {
        self.0.extend(input);
        let valid = match str::from_utf8(&self.0) {
            Ok(all) => all.len(),
            Err(error) => error.error_len().is_none().then(|| error.valid_up_to())?,
        };
        Some(self.0.drain(..valid).collect())
    }
}

#[test]
fn a_split_character_is_joined_and_other_bytes_are_refused() {
    let mut text = Text::default();
    assert_eq!(text.complete(b"a\xc3"), Some(b"a".to_vec()));
    assert_eq!(text.complete(b"\xa4"), Some("ä".into()));
    assert_eq!(text.complete(b"\xff"), None);
}
