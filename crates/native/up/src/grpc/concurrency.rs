//! The services Lock and Election. As in etcd, they are clients of their member (`client/v3/concurrency`): each
//! candidate has a key below the name, and the oldest key wins.

use super::Exchange;
use super::fields::Fields;
use etcd::Bytes;
use etcd::rpc::*;
use protowire::{Encoder, ToWire};

/// The time to live of the lease for a candidate that names none, in seconds.
const TTL: i64 = 60;

/// A key in the queue of a lock or an election.
struct Candidate {
    key: Bytes,
    revision: i64,
    lease: i64,
}

/// Removes the key of a client that stops waiting.
struct Waiting<'a>(Option<(&'a Exchange, Bytes)>);

impl Drop for Waiting<'_> {
    fn drop(&mut self) {
        if let Some((exchange, key)) = self.0.take() {
            let mut call = exchange.member.peer.call(exchange.token.clone(), delete(key));
            tokio::spawn(async move { call.next().await });
        }
    }
}

pub async fn serve(exchange: &Exchange, f: &Fields<'_>) -> Result<(), Status> {
    let with = |header: &ResponseHeader| Encoder::new().message(1, header);
    let response = match exchange.method.as_str() {
        "v3lockpb.Lock/Lock" => {
            let (header, winner) = campaign(exchange, f, Bytes::default()).await?;
            with(&header).bytes(2, &winner.key)
        }
        "v3lockpb.Lock/Unlock" => with(ask(exchange, delete(f.bytes(1))).await?.header()),
        "v3electionpb.Election/Campaign" => {
            let (header, Candidate { key, revision, lease }) = campaign(exchange, f, f.bytes(3)).await?;
            let leader = Encoder::new().bytes(1, &f.bytes(1)).bytes(2, &key).int(3, revision).int(4, lease);
            with(&header).bytes(2, &leader.finish())
        }
        "v3electionpb.Election/Proclaim" => {
            let leader = leader_key(f)?;
            let put =
                PutRequest { key: leader.key.clone(), value: f.bytes(2), lease: leader.lease, ..PutRequest::default() };
            match ask(exchange, if_created_at(&leader.key, leader.revision, RequestOp::Put(put))).await? {
                Response::Txn(txn) if txn.succeeded => with(&txn.header),
                _ => return Err(Status::new(Code::Unknown, "election: not leader")),
            }
        }
        "v3electionpb.Election/Resign" => {
            let Candidate { key, revision, .. } = leader_key(f)?;
            with(
                ask(exchange, if_created_at(&key, revision, RequestOp::DeleteRange(delete(key.clone()))))
                    .await?
                    .header(),
            )
        }
        "v3electionpb.Election/Leader" => {
            let found = first(exchange, &f.bytes(1), SortOrder::Ascend, 0).await?;
            with(&found.header).message(2, found.kvs.first().ok_or(Status::new(Code::Unknown, "election: no leader"))?)
        }
        "v3electionpb.Election/Observe" => return observe(exchange, &f.bytes(1)).await,
        other => return Err(Status::new(Code::Unimplemented, format!("unknown method {other}"))),
    };
    exchange.send(response.finish()).await;
    Ok(())
}

async fn ask(exchange: &Exchange, request: impl Into<net::Request>) -> Result<Response, Status> {
    exchange.member.peer.call(exchange.token.clone(), request).next_of_etcd().await?.ok_or_else(unexpected)
}

fn unexpected() -> Status {
    Status::new(Code::Internal, "the member has given an unexpected response")
}

fn delete(key: Bytes) -> DeleteRangeRequest {
    DeleteRangeRequest { key, ..DeleteRangeRequest::default() }
}

fn if_created_at(key: &Bytes, revision: i64, operation: RequestOp) -> TxnRequest {
    let compare = Compare { key: key.clone(), target: CompareTarget::Create(revision), ..Compare::default() };
    TxnRequest { compare: vec![compare], success: vec![operation], failure: Vec::new() }
}

fn leader_key(f: &Fields) -> Result<Candidate, Status> {
    if !f.has(1) {
        return Err(Status::new(Code::Unknown, "\"leader\" field must be provided"));
    }
    let leader = f.message(1)?;
    Ok(Candidate { key: leader.bytes(2), revision: leader.int(3), lease: leader.int(4) })
}

/// The range of the keys below a name.
fn below(name: &[u8]) -> (Bytes, Bytes) {
    ([name, b"/"].concat().into(), [name, b"0"].concat().into())
}

/// The oldest or the newest key below a name that was created up to a revision; 0 sets no limit.
async fn first(exchange: &Exchange, name: &[u8], sort_order: SortOrder, until: i64) -> Result<RangeResponse, Status> {
    let ((key, range_end), sort_target) = (below(name), SortTarget::Create);
    let range = RangeRequest {
        key,
        range_end,
        limit: 1,
        sort_order,
        sort_target,
        max_create_revision: until,
        ..RangeRequest::default()
    };
    if let Response::Range(found) = ask(exchange, range).await? { Ok(found) } else { Err(unexpected()) }
}

/// Waits until a key below a name changes after a revision.
async fn changed(exchange: &Exchange, name: &[u8], after: i64) -> Result<(), Status> {
    let (key, range_end) = below(name);
    let watch = WatchCreateRequest { key, range_end, start_revision: after + 1, ..WatchCreateRequest::default() };
    let mut call = exchange.member.peer.call(exchange.token.clone(), WatchRequest::Create(watch));
    while let Some(Response::Watch(response)) = call.next_of_etcd().await? {
        if response.canceled || !response.events.is_empty() {
            return Ok(());
        }
    }
    Err(unexpected())
}

/// Joins the queue of the name in field 1 with the lease in field 2, and waits for its head.
async fn campaign(exchange: &Exchange, f: &Fields<'_>, value: Bytes) -> Result<(ResponseHeader, Candidate), Status> {
    let (name, mut lease) = (f.bytes(1), f.int(2));
    if lease == 0 {
        let Response::LeaseGrant(granted) = ask(exchange, LeaseGrantRequest { ttl: TTL, id: 0 }).await? else {
            return Err(unexpected());
        };
        lease = granted.id;
    }
    let key: Bytes = [name.as_slice(), format!("/{lease:x}").as_bytes()].concat().into();
    let mut waiting = Waiting(Some((exchange, key.clone())));
    ask(exchange, PutRequest { key: key.clone(), value, lease, ..PutRequest::default() }).await?;
    loop {
        let Response::Range(own) = ask(exchange, RangeRequest { key: key.clone(), ..RangeRequest::default() }).await?
        else {
            return Err(unexpected());
        };
        let revision = own.kvs.first().ok_or(Status::new(Code::Unknown, "mutex: session is expired"))?.create_revision;
        let earlier = first(exchange, &name, SortOrder::Descend, revision - 1).await?;
        if earlier.kvs.is_empty() {
            waiting.0 = None;
            return Ok((earlier.header, Candidate { key, revision, lease }));
        }
        changed(exchange, &name, earlier.header.revision).await?;
    }
}

/// Sends the leader's key whenever it changes.
async fn observe(exchange: &Exchange, name: &[u8]) -> Result<(), Status> {
    let mut sent = None;
    loop {
        let RangeResponse { header, mut kvs, .. } = first(exchange, name, SortOrder::Ascend, 0).await?;
        if let Some(leader) = kvs.pop().filter(|leader| sent.as_ref() != Some(leader)) {
            exchange.send(Encoder::new().message(1, &header).bytes(2, &leader.encode()).finish()).await;
            sent = Some(leader);
        }
        changed(exchange, name, header.revision).await?;
    }
}
