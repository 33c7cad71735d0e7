//! etcd's gRPC API: passes the calls of real clients to a simulated member.

mod concurrency;
mod fields;
mod requests;

use crate::cluster::{Call, Peer};
use crate::listen::Failure;
use bytes::{Buf, BufMut, Bytes};
use cmd_etcd::ToWire;
use etcd::rpc::{Code, Response, SnapshotResponse, Status};
use fields::Fields;
use futures_util::stream::{self, BoxStream, StreamExt};
use hyper::body::Incoming;
use sha2::{Digest, Sha256};
use std::sync::Arc;
use tokio::sync::mpsc;
use tonic::Streaming;
use tonic::codec::{Codec, DecodeBuf, Decoder, EncodeBuf, Encoder};
use tonic::server::{Grpc, StreamingService};

/// The largest request: `--max-request-bytes` and what gRPC may add (etcd: `server/etcdserver/api/v3rpc/grpc.go`).
const REQUEST_MAX: usize = 2 << 20;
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

/// A call of a client. Every method is served as a stream in both directions, which is the same on the wire.
struct Exchange {
    member: Member,
    /// The service and the method: `etcdserverpb.KV/Range`.
    method: String,
    token: Option<String>,
    responses: mpsc::Sender<Result<Vec<u8>, tonic::Status>>,
}

pub async fn serve(
    member: Member,
    request: hyper::Request<Incoming>,
) -> Result<hyper::Response<tonic::body::Body>, Failure> {
    if !request.headers().get("content-type").is_some_and(|kind| kind.as_bytes().starts_with(b"application/grpc")) {
        let why = "Kubarium serves only gRPC on this port. Use its console for etcd's HTTP API.\n";
        return Ok(hyper::Response::builder().status(501).body(tonic::body::Body::new(why.to_owned()))?);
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
        let (responses, mut waiting) = mpsc::channel(16);
        let exchange = Exchange { member: self.member.clone(), method: self.path.clone(), token, responses };
        tokio::spawn(exchange.run(request.into_inner()));
        std::future::ready(Ok(tonic::Response::new(stream::poll_fn(move |context| waiting.poll_recv(context)).boxed())))
    }
}

impl Exchange {
    async fn run(self, requests: Streaming<Bytes>) {
        let result = tokio::select! {
            result = self.relay(requests) => result,
            () = self.responses.closed() => return,
        };
        if let Err(Status { code, message }) = result {
            let _ = self.responses.send(Err(tonic::Status::new(i32::from(code.number()).into(), message))).await;
        }
    }

    async fn relay(&self, mut requests: Streaming<Bytes>) -> Result<(), Status> {
        let Some(first) = requests.message().await.map_err(unreadable)? else { return Ok(()) };
        let Some(method) = self.method.strip_prefix("etcdserverpb.").and_then(|method| Some(method.split_once('/')?.1))
        else {
            return concurrency::serve(self, &Fields::of(&first)?).await;
        };
        let mut call = self.member.peer.call(self.token.clone(), requests::decode(method, &first)?);
        if method == "Snapshot" {
            return self.relay_snapshot(call).await;
        }
        let mut is_open = true;
        loop {
            tokio::select! {
                response = call.next_of_etcd() => match response? {
                    Some(response) => self.send(self.with_real_urls(response).encode()).await,
                    None => return Ok(()),
                },
                request = requests.message(), if is_open => match request.map_err(unreadable)? {
                    Some(request) => call.send(requests::decode(method, &request)?).await,
                    None => is_open = false,
                },
            }
        }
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

    /// Members advertise addresses in the world, at which this computer may have another etcd.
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
            let own = self.member.urls.iter().filter(|(name, _)| *name == member.name);
            member.client_urls = own.map(|(_, url)| url.clone()).collect();
        }
        response
    }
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
