//! `port-forward` (`k8s.io/kubelet/pkg/cri/streaming/portforward`). Each connection is a pair of streams, for data and for
//! errors. With SPDY, the client opens pairs as it needs them; a WebSocket has one for each port in its query.

use super::link::{Link, Protocol};
use super::spdy::{self, Frame};
use super::{INPUT_MAX, port};
use crate::api::{refuse, target::Target};
use crate::backlog::Limit;
use crate::cluster::Peer;
use crate::http::{Body, open, respond};
use crate::listen::Failure;
use hyper::body::Incoming;
use hyper::{Request, Response};
use kube_api::{Reason, Status};
use net::HttpRequest;
use std::collections::BTreeMap;
use tokio::io::{AsyncReadExt, AsyncWriteExt, DuplexStream, WriteHalf};
use tokio::sync::mpsc;
use tokio::task::JoinHandle;

const OF_WEBSOCKET: [&str; 3] = ["SPDY/3.1+portforward.k8s.io", "v4.channel.k8s.io", "v4.base64.channel.k8s.io"];
const OF_SPDY: [&str; 1] = ["portforward.k8s.io"];
/// The most connections at a time.
const OPEN_MAX: usize = 1000;
/// The most ports of a WebSocket. In base64, a channel is a character from `0` on.
const PORTS_MAX: usize = 32;

pub async fn serve(
    peer: Peer,
    target: &Target,
    outgoing: HttpRequest,
    request: Request<Incoming>,
) -> Result<Response<Body>, Failure> {
    let negotiated = Protocol::negotiate(&request, &OF_WEBSOCKET, &OF_SPDY)
        .and_then(|protocol| Ok((protocol, if protocol.is_spdy() { Vec::new() } else { ports(target)? })));
    let (protocol, ports) = match negotiated {
        Ok(negotiated) => negotiated,
        Err(status) => return refuse(&status),
    };
    let pod = HttpRequest { target: request.uri().path().to_owned(), ..outgoing };
    // Nothing listens on this port, but the request finds out whether the pod exists and the user may use it.
    let (head, _) = open(&peer, Limit::Stream, to_port(&pod, 1)).await?;
    if head.status != 101 {
        return respond(head);
    }
    let ((outputs, waiting), (errors, connections)) = (mpsc::channel(16), Default::default());
    protocol.accept(request, move |link| Tunnel { link, peer, pod, outputs, errors, connections }.run(ports, waiting))
}

fn ports(target: &Target) -> Result<Vec<u16>, Status> {
    let all = target.query.all("ports").flat_map(|list| list.split(','));
    let all: Option<Vec<u16>> = all.map(|port| port.parse().ok().filter(|port| *port > 0)).collect();
    let why = format!("query parameter \"ports\" is required, with 1 to {PORTS_MAX} ports");
    all.filter(|all| (1..=PORTS_MAX).contains(&all.len())).ok_or(Status::new(Reason::BadRequest, why))
}

fn to_port(pod: &HttpRequest, port: u16) -> HttpRequest {
    HttpRequest { target: format!("{}?ports={port}", pod.target), ..pod.clone() }
}

/// What comes from a port.
enum Output {
    Data(Vec<u8>),
    /// With the error, if there is one.
    End(Option<String>),
}

struct Connection {
    errors: u32,
    input: WriteHalf<DuplexStream>,
    task: JoinHandle<()>,
}

impl Drop for Connection {
    fn drop(&mut self) {
        self.task.abort();
    }
}

struct Tunnel {
    link: Link,
    peer: Peer,
    pod: HttpRequest,
    outputs: mpsc::Sender<(u32, Output)>,
    /// The streams for errors that wait for their stream for data, by the id of their connection.
    errors: BTreeMap<Option<String>, u32>,
    /// By their stream for data.
    connections: BTreeMap<u32, Connection>,
}

impl Tunnel {
    async fn run(mut self, ports: Vec<u16>, mut waiting: mpsc::Receiver<(u32, Output)>) -> Result<(), Failure> {
        for (stream, port) in (0..).step_by(2).zip(ports) {
            self.link.send(stream, &port.to_le_bytes()).await?;
            self.link.send(stream + 1, &port.to_le_bytes()).await?;
            self.connect(port, stream, stream + 1);
        }
        let mut closed = std::pin::pin!(self.peer.closed());
        let least = usize::from(!self.link.protocol.is_spdy());
        while (least..OPEN_MAX).contains(&(self.errors.len() + self.connections.len())) {
            tokio::select! {
                () = &mut closed => return Ok(()),
                Some((stream, output)) = waiting.recv() => self.send(stream, output).await?,
                frame = self.link.next() => match frame {
                    Some(frame) => self.receive(frame).await?,
                    None => return Ok(()),
                },
            }
        }
        self.link.close().await
    }

    async fn send(&mut self, stream: u32, output: Output) -> Result<(), Failure> {
        let Some(errors) = self.connections.get(&stream).map(|connection| connection.errors) else { return Ok(()) };
        match output {
            Output::Data(data) => return self.link.send(stream, &data).await,
            Output::End(Some(why)) => self.link.send(errors, why.as_bytes()).await?,
            Output::End(None) => {}
        }
        self.connections.remove(&stream);
        self.link.finish(stream).await?;
        self.link.finish(errors).await
    }

    async fn receive(&mut self, frame: Frame) -> Result<(), Failure> {
        self.link.acknowledge(&frame).await?;
        match frame {
            Frame::Open { stream, headers } => {
                let id = spdy::header(&headers, "requestid").map(str::to_owned);
                if spdy::header(&headers, "streamtype") == Some("error") {
                    self.errors.insert(id, stream);
                } else {
                    let errors = self.errors.remove(&id).ok_or("a connection has no stream for errors")?;
                    self.connect(
                        spdy::header(&headers, "port").ok_or("a stream has no port")?.parse()?,
                        stream,
                        errors,
                    );
                }
            }
            Frame::Data { stream, data, is_last } => {
                // If the server has closed the connection, its end is on the way.
                if let Some(Connection { input, .. }) = self.connections.get_mut(&stream)
                    && input.write_all(&data).await.is_ok()
                    && is_last
                {
                    input.shutdown().await?;
                }
            }
            Frame::Reset { stream } => self.send(stream, Output::End(None)).await?,
            Frame::Ping(_) | Frame::Other => {}
        }
        Ok(())
    }

    fn connect(&mut self, port: u16, stream: u32, errors: u32) {
        let (near, far) = tokio::io::duplex(INPUT_MAX);
        let ((mut output, input), outputs) = (tokio::io::split(near), self.outputs.clone());
        let served = port::serve(self.peer.clone(), to_port(&self.pod, port), far);
        let task = tokio::spawn(async move {
            let copied = async {
                let mut data = vec![0; spdy::DATA_MAX];
                while let Ok(length @ 1..) = output.read(&mut data).await
                    && outputs.send((stream, Output::Data(data[..length].to_vec()))).await.is_ok()
                {}
            };
            let (result, ()) = tokio::join!(served, copied);
            let error = result.err().map(|why| format!("error forwarding port {port} to pod: {why}"));
            // Without the tunnel, nobody waits for it.
            let _ = outputs.send((stream, Output::End(error))).await;
        });
        self.connections.insert(stream, Connection { errors, input, task });
    }
}
