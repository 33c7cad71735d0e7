//! A connection after its upgrade, with numbered streams: the channels of a WebSocket
//! (`k8s.io/apimachinery/pkg/util/httpstream/wsstream`), or the streams of SPDY, which can be inside a WebSocket.

use super::CLOSE;
use super::spdy::{self, Frame, Framer};
use crate::http::{Body, PATIENCE, Socket, asks_for, close, is_websocket, listed, upgrade, whole};
use crate::listen::Failure;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use futures_util::{SinkExt, StreamExt};
use hyper::body::Incoming;
use hyper::upgrade::Upgraded;
use hyper::{Request, Response};
use hyper_util::rt::TokioIo;
use kube_api::{Reason, Status};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio_tungstenite::tungstenite::Message;

const SPDY: &str = "SPDY/3.1";
const SPDY_PROTOCOL: &str = "X-Stream-Protocol-Version";

/// What a client and this server have agreed on.
#[derive(Clone, Copy)]
pub struct Protocol {
    /// Empty for a WebSocket without a subprotocol.
    name: &'static str,
    is_websocket: bool,
}

impl Protocol {
    /// The client's first choice among these subprotocols of WebSocket or of SPDY.
    pub fn negotiate(
        request: &Request<Incoming>,
        of_websocket: &[&'static str],
        of_spdy: &[&'static str],
    ) -> Result<Self, Status> {
        let is_websocket = is_websocket(request);
        if !is_websocket && !asks_for(request, SPDY) {
            return Err(Status::new(Reason::BadRequest, "Upgrade request required"));
        }
        let (header, known) =
            if is_websocket { ("sec-websocket-protocol", of_websocket) } else { (SPDY_PROTOCOL, of_spdy) };
        let offers = listed(request, header);
        let name = offers.iter().find_map(|offer| known.iter().find(|name| *name == offer)).copied();
        let name = name.or((is_websocket && offers.is_empty()).then_some("")).ok_or_else(|| {
            let why = format!("client supports [{}], server accepts [{}]", offers.join(" "), known.join(" "));
            Status::new(Reason::Forbidden, format!("unable to upgrade: unable to negotiate protocol: {why}"))
        })?;
        Ok(Self { name, is_websocket })
    }

    /// 4 for `v4.channel.k8s.io`.
    pub fn version(self) -> u8 {
        if let [b'v', digit, ..] = self.name.as_bytes() { digit - b'0' } else { 1 }
    }

    pub fn is_spdy(self) -> bool {
        !self.is_websocket || self.name.starts_with(SPDY)
    }

    fn is_base64(self) -> bool {
        self.name.contains("base64")
    }

    /// Accepts the upgrade, and passes the connection to `talk` in a task of its own.
    pub fn accept<F: Future<Output: Send> + Send>(
        self,
        request: Request<Incoming>,
        talk: impl FnOnce(Link) -> F + Send + 'static,
    ) -> Result<Response<Body>, Failure> {
        let talk = move |transport| talk(Link { protocol: self, transport, framer: Framer::default() });
        if self.is_websocket {
            return upgrade(request, Some(self.name), |socket| talk(Transport::Socket(Box::new(socket))));
        }
        tokio::spawn(async move {
            if let Ok(upgraded) = hyper::upgrade::on(request).await {
                talk(Transport::Plain(TokioIo::new(upgraded))).await;
            }
        });
        let response = Response::builder().status(101).header("connection", "Upgrade").header("upgrade", SPDY);
        Ok(response.header(SPDY_PROTOCOL, self.name).body(whole(""))?)
    }
}

enum Transport {
    Socket(Box<Socket>),
    Plain(TokioIo<Upgraded>),
}

pub struct Link {
    pub protocol: Protocol,
    transport: Transport,
    framer: Framer,
}

impl Link {
    /// The next frame, which has to be [acknowledged](Link::acknowledge); `None` once the client is gone. Dropping the
    /// future loses nothing.
    pub async fn next(&mut self) -> Option<Frame> {
        if self.protocol.is_spdy() {
            loop {
                if let Some(frame) = self.framer.read().ok()? {
                    return Some(frame);
                }
                let bytes = self.read().await?;
                self.framer.receive(&bytes);
            }
        }
        let (channel, data, is_last) = match &self.read().await?[..] {
            [] => return Some(Frame::Other),
            [CLOSE, channel] => (*channel, Vec::new(), true),
            [digit, data @ ..] if self.protocol.is_base64() => {
                (digit.wrapping_sub(b'0'), STANDARD.decode(data).ok()?, false)
            }
            [channel, data @ ..] => (*channel, data.to_vec(), false),
        };
        Some(Frame::Data { stream: channel.into(), data, is_last })
    }

    /// Accepts a new stream, or answers a ping.
    pub async fn acknowledge(&mut self, frame: &Frame) -> Result<(), Failure> {
        let reply = match frame {
            Frame::Open { stream, .. } => self.framer.reply(*stream),
            Frame::Ping(ping) => ping.clone(),
            _ => return Ok(()),
        };
        self.write(reply).await
    }

    /// Sends data on a stream. On a WebSocket, no data is still a message.
    pub async fn send(&mut self, stream: u32, data: &[u8]) -> Result<(), Failure> {
        for part in data.chunks(spdy::DATA_MAX).chain(data.is_empty().then_some(data)) {
            let bytes = match self.protocol {
                protocol if protocol.is_spdy() => spdy::data(stream, part, false),
                protocol if protocol.is_base64() => [&[b'0' + stream as u8], STANDARD.encode(part).as_bytes()].concat(),
                _ => [&[stream as u8], part].concat(),
            };
            self.write(bytes).await?;
        }
        Ok(())
    }

    /// Ends a stream of SPDY. Channels end only with their WebSocket.
    pub async fn finish(&mut self, stream: u32) -> Result<(), Failure> {
        if self.protocol.is_spdy() { self.write(spdy::data(stream, &[], true)).await } else { Ok(()) }
    }

    /// Ends the connection once the client has read everything.
    pub async fn close(mut self) -> Result<(), Failure> {
        match self.transport {
            Transport::Socket(socket) => close(*socket).await,
            Transport::Plain(_) => {
                Ok(tokio::time::timeout(PATIENCE, async { while self.read().await.is_some() {} }).await?)
            }
        }
    }

    async fn read(&mut self) -> Option<Vec<u8>> {
        match &mut self.transport {
            Transport::Socket(socket) => {
                let message = socket.next().await?.ok()?;
                Some(if message.is_binary() || message.is_text() { message.into_data().into() } else { Vec::new() })
            }
            Transport::Plain(stream) => {
                let mut bytes = Vec::with_capacity(spdy::DATA_MAX);
                (stream.read_buf(&mut bytes).await.ok()? > 0).then_some(bytes)
            }
        }
    }

    async fn write(&mut self, bytes: Vec<u8>) -> Result<(), Failure> {
        match &mut self.transport {
            Transport::Socket(socket) if self.protocol.is_base64() => {
                socket.send(Message::text(String::from_utf8(bytes)?)).await?
            }
            Transport::Socket(socket) => socket.send(Message::binary(bytes)).await?,
            Transport::Plain(stream) => {
                stream.write_all(&bytes).await?;
                stream.flush().await?;
            }
        }
        Ok(())
    }
}
