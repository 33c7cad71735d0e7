//! `exec`, `attach` and `cp` (`k8s.io/kubelet/pkg/cri/streaming/remotecommand`).

use super::link::{Link, Protocol};
use super::spdy::{self, Frame};
use super::terminal::{Terminal, Typed};
use super::{CLOSE, COMPLETION, ERRORS, INPUT, INPUT_MAX, OUTPUT, RESIZE, STATUS, send};
use crate::api::{refuse, target::Target};
use crate::backlog::Limit;
use crate::cluster::{Call, Peer};
use crate::http::{Body, PATIENCE, next_part, open, respond};
use crate::listen::Failure;
use hyper::body::Incoming;
use hyper::{Request, Response};
use json::{Value, json};
use kube_api::{Reason, Status};
use net::HttpRequest;
use std::collections::BTreeMap;
use tokio::time::timeout;

const OF_WEBSOCKET: [&str; 5] =
    ["v5.channel.k8s.io", "v4.channel.k8s.io", "v4.base64.channel.k8s.io", "channel.k8s.io", "base64.channel.k8s.io"];
const OF_SPDY: [&str; 4] = ["v4.channel.k8s.io", "v3.channel.k8s.io", "v2.channel.k8s.io", "channel.k8s.io"];
/// The names of the channels, in the query and in SPDY.
const NAMES: [(u8, &str); 5] =
    [(INPUT, "stdin"), (OUTPUT, "stdout"), (ERRORS, "stderr"), (STATUS, "error"), (RESIZE, "resize")];

pub async fn serve(
    peer: Peer,
    target: &Target,
    outgoing: HttpRequest,
    request: Request<Incoming>,
) -> Result<Response<Body>, Failure> {
    // The program starts with the call, so everything that can refuse it comes first.
    let protocol = match check(target).and(Protocol::negotiate(&request, &OF_WEBSOCKET, &OF_SPDY)) {
        Ok(protocol) => protocol,
        Err(status) => return refuse(&status),
    };
    let (head, call) = open(&peer, Limit::Transfer, outgoing).await?;
    if head.status != 101 {
        return respond(head);
    }
    let terminal = target.query.flag("tty").then(Terminal::default);
    let is_wanted = |(channel, name): &(u8, &str)| match *channel {
        STATUS => true,
        RESIZE => terminal.is_some() && (!protocol.is_spdy() || protocol.version() >= 3),
        ERRORS if terminal.is_some() => false,
        _ => target.query.flag(name),
    };
    let streams = NAMES.into_iter().filter(is_wanted).map(|(channel, _)| (channel, channel.into())).collect();
    let is_attached = !target.query.has("command");
    protocol.accept(request, move |link| Relay { link, call, streams, terminal, is_attached, received: 0 }.run())
}

/// The world tells the three subresources apart by their parameters, but RBAC by their names.
fn check(target: &Target) -> Result<(), Status> {
    let query = &target.query;
    let why = match (matches!(target.resource(), Some((_, _, "exec"))), query.has("command")) {
        _ if !["stdin", "stdout", "stderr"].iter().any(|name| query.flag(name)) => {
            "you must specify at least 1 of stdin, stdout, stderr"
        }
        _ if query.has("ports") => "only portforward takes ports",
        (true, false) => "you must specify a command",
        (false, true) => "attach takes no command",
        _ => return Ok(()),
    };
    Err(Status::new(Reason::BadRequest, why))
}

struct Relay {
    link: Link,
    call: Call,
    /// The stream of each channel that the client has asked for.
    streams: BTreeMap<u8, u32>,
    terminal: Option<Terminal>,
    is_attached: bool,
    /// The bytes of input so far.
    received: usize,
}

impl Relay {
    async fn run(mut self) -> Result<(), Failure> {
        timeout(PATIENCE, self.begin()).await??;
        let failure = |why: Failure| Some(json!({ "metadata": {}, "status": "Failure", "message": why.to_string() }));
        let Some(status) = self.relay().await.unwrap_or_else(failure) else {
            drop(self.link);
            // Before v5, a client can end the input only by closing the connection. The program still handles it.
            if !self.is_attached && self.terminal.is_none() && self.received > 0 {
                send(&self.call, CLOSE, &[INPUT]).await;
                timeout(PATIENCE, async { while let Ok(Some(_)) = self.call.next().await {} }).await?;
            }
            return Ok(());
        };
        match status["message"].as_str() {
            _ if self.link.protocol.version() >= 4 => self.show(STATUS, status.to_text().as_bytes()).await?,
            message => self.show(STATUS, message.unwrap_or_default().as_bytes()).await?,
        }
        drop(self.call);
        for stream in self.streams.into_values() {
            self.link.finish(stream).await?;
        }
        self.link.close().await
    }

    /// Waits for the streams of SPDY, or tells the client of a WebSocket that the connection is established.
    async fn begin(&mut self) -> Result<(), Failure> {
        let mut missing: Vec<u8> = self.streams.keys().copied().collect();
        if !self.link.protocol.is_spdy() {
            let lowest = missing.into_iter().find(|channel| *channel != INPUT).unwrap_or(STATUS);
            return self.link.send(lowest.into(), &[]).await;
        }
        while !missing.is_empty() {
            let frame = self.link.next().await.ok_or("the client is gone")?;
            self.link.acknowledge(&frame).await?;
            if let Frame::Open { stream, headers } = frame
                && let Some((channel, _)) =
                    NAMES.iter().find(|(_, name)| spdy::header(&headers, "streamtype") == Some(name))
            {
                self.streams.insert(*channel, stream);
                missing.retain(|other| other != channel);
            }
        }
        Ok(())
    }

    /// Returns the program's result, or `None` if the client is gone before.
    async fn relay(&mut self) -> Result<Option<Value>, Failure> {
        loop {
            let typed = tokio::select! {
                part = next_part(&mut self.call) => {
                    let part = part?.ok_or("the connection to the container is lost")?;
                    match (part.body.split_first(), &mut self.terminal) {
                        // The API server reports a lost kubelet as a response of its own.
                        _ if part.status != 0 => return Ok(json::from_slice(&part.body).ok()),
                        (Some((&STATUS, status)), _) => return Ok(json::from_slice(status).ok()),
                        (Some((&COMPLETION, found)), Some(terminal)) => terminal.complete(container_api::decode(found).flatten()),
                        (Some((_, output)), Some(terminal)) => terminal.show(output),
                        (Some((&channel, data)), None) => self.show(channel, data).await.map(|()| Typed::default())?,
                        (None, _) => continue,
                    }
                }
                frame = self.link.next() => {
                    let Some(frame) = frame else { return Ok(None) };
                    self.link.acknowledge(&frame).await?;
                    self.receive(frame)?
                }
            };
            self.show(OUTPUT, &typed.shown).await?;
            for input in typed.input.iter().filter(|input| !input.is_empty()) {
                send(&self.call, INPUT, input).await;
            }
            if typed.has_ended {
                send(&self.call, CLOSE, &[INPUT]).await;
            }
        }
    }

    fn receive(&mut self, frame: Frame) -> Result<Typed, Failure> {
        let Frame::Data { stream, data, is_last } = frame else { return Ok(Typed::default()) };
        self.received += data.len();
        if self.received > INPUT_MAX {
            return Err(format!("Kubarium passes at most {} MiB to a program in a container", INPUT_MAX >> 20).into());
        }
        let channel = self.streams.iter().find(|(_, known)| **known == stream).map(|(channel, _)| *channel);
        let mut typed = match (channel, &mut self.terminal) {
            (Some(INPUT), Some(terminal)) => terminal.press(&data),
            (Some(RESIZE), Some(terminal)) => terminal.resize(&data),
            (Some(INPUT), None) => Typed { input: vec![data], ..Typed::default() },
            _ => Typed::default(),
        };
        typed.has_ended |= is_last && channel == Some(INPUT);
        Ok(typed)
    }

    /// Sends data on a channel, if the client has asked for that one.
    async fn show(&mut self, channel: u8, data: &[u8]) -> Result<(), Failure> {
        match self.streams.get(&channel).filter(|_| !data.is_empty()) {
            Some(stream) => self.link.send(*stream, data).await,
            None => Ok(()),
        }
    }
}
