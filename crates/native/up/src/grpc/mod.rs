//! etcd's gRPC API: passes the calls of real clients to a simulated member.

mod concurrency;
mod fields;
mod fragments;
mod gateway;
mod requests;

use crate::backlog::Limit;
use crate::cluster::{Call, Peer};
use crate::listen::Failure;
use bytes::{Buf, BufMut, Bytes};
use etcd::rpc::{Code, Response, SnapshotResponse, Status, errors};
use etcd::server::WITHOUT_LEADER;
use fields::Fields;
use fragments::Fragments;
use futures_util::stream::{self, BoxStream, StreamExt, TryStreamExt};
use hyper::body::Incoming;
use protowire::ToWire;
use sha2::{Digest, Sha256};
use std::sync::Arc;
use tokio::sync::mpsc;
use tonic::Streaming;
use tonic::codec::{Codec, DecodeBuf, Decoder, EncodeBuf, Encoder};
use tonic::server::{Grpc, StreamingService};

/// The largest request: `--max-request-bytes` and what gRPC may add (etcd: `server/etcdserver/api/v3rpc/grpc.go`).
const REQUEST_MAX: usize = 2 << 20;
/// The statuses of `grpc.health.v1`.
const SERVING: u64 = 1;
const SERVICE_UNKNOWN: u64 = 3;
const SECTOR: usize = 512;
const SNAPSHOT_PART: usize = 32 << 10;

/// The names of the members with their real addresses.
pub type Urls = Arc<[(String, String)]>;

/// The member behind a connection.
#[derive(Clone)]
pub struct Member {
    pub peer: Peer,
    pub urls: Urls,
}

impl Member {
    /// The addresses of a member. It advertises those in the world, at which this computer may have another etcd.
    fn urls_of(&self, name: &str) -> Vec<String> {
        self.urls.iter().filter(|(known, _)| known == name).map(|(_, url)| url.clone()).collect()
    }
}

/// A call of a client. Every method is served as a stream in both directions, which is the same on the wire.
struct Exchange {
    member: Member,
    /// The service and the method: `etcdserverpb.KV/Range`.
    method: String,
    token: Option<String>,
    /// The metadata `hasleader`.
    needs_leader: bool,
    responses: mpsc::Sender<Result<Vec<u8>, Status>>,
}

pub async fn serve(
    member: Member,
    request: hyper::Request<Incoming>,
) -> Result<hyper::Response<tonic::body::Body>, Failure> {
    if !request.headers().get("content-type").is_some_and(|kind| kind.as_bytes().starts_with(b"application/grpc")) {
        return Ok(gateway::serve(member, request).await?.map(tonic::body::Body::new));
    }
    let method = Method { member, path: request.uri().path().trim_start_matches('/').to_owned() };
    Ok(Grpc::new(Undecoded).max_decoding_message_size(REQUEST_MAX).streaming(method, request).await)
}

struct Method {
    member: Member,
    path: String,
}

impl StreamingService<Bytes> for Method {
    type Response = Vec<u8>;
    type ResponseStream = BoxStream<'static, Result<Vec<u8>, tonic::Status>>;
    type Future = std::future::Ready<Result<tonic::Response<Self::ResponseStream>, tonic::Status>>;

    fn call(&mut self, request: tonic::Request<Streaming<Bytes>>) -> Self::Future {
        let text = |name: &str| request.metadata().get(name).and_then(|value| value.to_str().ok()).map(str::to_owned);
        let token = text("token").or_else(|| text("authorization"));
        let needs_leader = text("hasleader").is_some_and(|value| value == "true");
        let (responses, mut waiting) = mpsc::channel(16);
        let exchange =
            Exchange { member: self.member.clone(), method: self.path.clone(), token, needs_leader, responses };
        tokio::spawn(async move { exchange.run(exchange.relay(request.into_inner())).await });
        let responses = stream::poll_fn(move |context| waiting.poll_recv(context))
            .map_err(|Status { code, message }| tonic::Status::new(i32::from(code.number()).into(), message));
        std::future::ready(Ok(tonic::Response::new(responses.boxed())))
    }
}

impl Exchange {
    /// Does the work until the client is gone, and sends its error (etcd: `v3rpc/interceptor.go`).
    async fn run(&self, work: impl Future<Output = Result<(), Status>>) {
        let work = async {
            if self.needs_leader && !self.member.peer.has_leader().await {
                Err(errors::no_leader())
            } else {
                work.await
            }
        };
        let result = tokio::select! {
            result = work => result,
            () = self.responses.closed() => return,
        };
        if let Err(status) = result {
            let _ = self.responses.send(Err(status)).await;
        }
    }

    async fn relay(&self, mut requests: Streaming<Bytes>) -> Result<(), Status> {
        let Some(first) = requests.message().await.map_err(unreadable)? else { return Ok(()) };
        if let Some(method @ ("Check" | "Watch")) = self.method.strip_prefix("grpc.health.v1.Health/") {
            return self.report_health(&Fields::of(&first)?.text(1), method == "Watch").await;
        }
        let Some(method) = requests::method_of(&self.method) else {
            return concurrency::serve(self, &Fields::of(&first)?).await;
        };
        let (first, mut fragments) = (requests::decode(method, &first)?, Fragments::default());
        fragments.see(&first);
        let token = match method {
            "Snapshot" => {
                return self
                    .relay_snapshot(self.member.peer.call_within(Limit::Transfer, self.token.clone(), first))
                    .await;
            }
            "Watch" | "LeaseKeepAlive" => token_of_stream(self.token.as_deref(), self.needs_leader),
            _ => self.token.clone(),
        };
        let (mut call, mut is_open, mut unanswered) = (self.member.peer.call(token, first), true, 1_u64);
        // After the client has ended its half, a watch goes on, but renewals end with their last response.
        while is_open || unanswered > 0 || method != "LeaseKeepAlive" {
            tokio::select! {
                response = call.next_of_etcd() => {
                    let Some(response) = response? else { break };
                    unanswered = unanswered.saturating_sub(1);
                    for part in fragments.split(self.with_real_urls(response)) {
                        // Only this response has no header (etcd: `v3rpc/maintenance.go`).
                        self.send(if method == "Defragment" { Vec::new() } else { part.encode() }).await;
                    }
                }
                request = requests.message(), if is_open => match request.map_err(unreadable)? {
                    Some(request) => {
                        let request = requests::decode(method, &request)?;
                        fragments.see(&request);
                        unanswered += 1;
                        call.send(request).await;
                    }
                    None => is_open = false,
                },
            }
        }
        Ok(())
    }

    /// A member reports for all its services together, and serves as long as it runs (etcd: `v3rpc/health.go`).
    async fn report_health(&self, service: &str, is_watch: bool) -> Result<(), Status> {
        // A paused member does not answer.
        self.member
            .peer
            .call(None, net::HttpRequest { method: "GET".into(), target: "/version".into(), ..Default::default() })
            .next()
            .await?;
        if !service.is_empty() && !is_watch {
            return Err(Status::new(Code::NotFound, "unknown service"));
        }
        self.send(
            protowire::Encoder::new().uint(1, if service.is_empty() { SERVING } else { SERVICE_UNKNOWN }).finish(),
        )
        .await;
        if is_watch { std::future::pending().await } else { Ok(()) }
    }

    /// Real clients expect whole sectors before the checksum (etcd: `client/v3/snapshot`, `hasChecksum`).
    async fn relay_snapshot(&self, mut call: Call) -> Result<(), Status> {
        let mut file = Vec::new();
        while let Some(Response::Snapshot(part)) = call.next_of_etcd().await? {
            file.extend_from_slice(&part.blob);
        }
        file.truncate(file.len().saturating_sub(Sha256::output_size()));
        file.resize(file.len().next_multiple_of(SECTOR), 0);
        file.extend(Sha256::digest(&file));
        let mut remaining_bytes = file.len() as u64;
        for blob in file.chunks(SNAPSHOT_PART) {
            remaining_bytes -= blob.len() as u64;
            let part = SnapshotResponse { remaining_bytes, blob: blob.into(), ..SnapshotResponse::default() };
            self.send(Response::from(part).encode()).await;
        }
        Ok(())
    }

    async fn send(&self, response: Vec<u8>) {
        // If the client is gone, the exchange ends anyway.
        let _ = self.responses.send(Ok(response)).await;
    }

    fn with_real_urls(&self, mut response: Response) -> Response {
        let members = match &mut response {
            Response::MemberList(response) => &mut response.members,
            Response::MemberAdd(response) => &mut response.members,
            Response::MemberRemove(response) => &mut response.members,
            Response::MemberUpdate(response) => &mut response.members,
            Response::MemberPromote(response) => &mut response.members,
            _ => return response,
        };
        for member in members {
            member.client_urls = self.member.urls_of(&member.name);
        }
        response
    }
}

/// The token for a watch or for renewals, which also tells the member whether they need a leader.
fn token_of_stream(token: Option<&str>, needs_leader: bool) -> Option<String> {
    if needs_leader { token.map(str::to_owned) } else { Some([WITHOUT_LEADER, token.unwrap_or_default()].concat()) }
}

fn unreadable(status: tonic::Status) -> Status {
    // gRPC for Go has another code for a message that is too large.
    let code = if status.code() == tonic::Code::OutOfRange { Code::ResourceExhausted } else { Code::Canceled };
    Status::new(code, status.message())
}

/// Leaves messages as bytes, since etcd's types have their own encoding.
struct Undecoded;

impl Codec for Undecoded {
    type Encode = Vec<u8>;
    type Decode = Bytes;
    type Encoder = Self;
    type Decoder = Self;

    fn encoder(&mut self) -> Self {
        Self
    }

    fn decoder(&mut self) -> Self {
        Self
    }
}

impl Encoder for Undecoded {
    type Item = Vec<u8>;
    type Error = tonic::Status;

    fn encode(&mut self, message: Vec<u8>, buffer: &mut EncodeBuf<'_>) -> Result<(), tonic::Status> {
        buffer.put_slice(&message);
        Ok(())
    }
}

impl Decoder for Undecoded {
    type Item = Bytes;
    type Error = tonic::Status;

    fn decode(&mut self, buffer: &mut DecodeBuf<'_>) -> Result<Option<Bytes>, tonic::Status> {
        Ok(Some(buffer.copy_to_bytes(buffer.remaining())))
    }
}
