//! etcd's HTTP API. The member serves it, except for locks and elections, which only this crate has.

use super::fields::Fields;
use super::{Exchange, Member, concurrency, token_of_stream};
use crate::backlog::Limit;
use crate::http::{Body, body_of, head_of, listed, open, respond, respond_in_parts, rest_of};
use crate::listen::Failure;
use Field::{Bytes, Id, Message, Number};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use etcd::rpc::{Code, Status, errors};
use etcd::server::gateway_failure;
use futures_util::{StreamExt, stream};
use hyper::body::Incoming;
use hyper::{Request, Response};
use json::{Value, json};
use net::{HttpRequest, HttpResponse};
use protowire::Encoder;

/// The fields of a message, which are numbered from 1.
type Layout = &'static [(&'static str, Field)];

enum Field {
    Bytes,
    Number,
    /// A number without a sign.
    Id,
    Message(Layout),
}

const HEADER: (&str, Field) =
    ("header", Message(&[("cluster_id", Id), ("member_id", Id), ("revision", Number), ("raft_term", Id)]));
const LEADER: (&str, Field) = ("leader", Message(&[NAME, KEY, ("rev", Number), LEASE]));
const KV: (&str, Field) =
    ("kv", Message(&[KEY, ("create_revision", Number), ("mod_revision", Number), ("version", Number), VALUE, LEASE]));
const NAME: (&str, Field) = ("name", Bytes);
const KEY: (&str, Field) = ("key", Bytes);
const VALUE: (&str, Field) = ("value", Bytes);
const LEASE: (&str, Field) = ("lease", Number);

/// The methods with their requests and responses (v3lock.proto, v3election.proto).
const METHODS: [(&str, Layout, Layout); 7] = [
    ("v3lockpb.Lock/Lock", &[NAME, LEASE], &[HEADER, KEY]),
    ("v3lockpb.Lock/Unlock", &[KEY], &[HEADER]),
    ("v3electionpb.Election/Campaign", &[NAME, LEASE, VALUE], &[HEADER, LEADER]),
    ("v3electionpb.Election/Proclaim", &[LEADER, VALUE], &[HEADER]),
    ("v3electionpb.Election/Resign", &[LEADER], &[HEADER]),
    ("v3electionpb.Election/Leader", &[NAME], &[HEADER, KV]),
    ("v3electionpb.Election/Observe", &[NAME], &[HEADER, KV]),
];

pub async fn serve(member: Member, request: Request<Incoming>) -> Result<Response<Body>, Failure> {
    let mut outgoing = head_of(&request, |name| matches!(name, "accept" | "authorization" | "content-type"));
    let path = ["/v3/", "/v3beta/"]
        .iter()
        .find_map(|root| request.uri().path().strip_prefix(root))
        .unwrap_or_default()
        .to_owned();
    let needs_leader = listed(&request, "grpc-metadata-hasleader") == ["true"];
    match body_of(request).await {
        Ok(body) => outgoing.body = body,
        Err(status) => return respond(HttpResponse::error(status.reason.code(), &status.message)),
    }
    if needs_leader && !member.peer.has_leader().await {
        return respond(gateway_failure(&errors::no_leader(), false));
    }
    let method = METHODS.iter().find(|(name, ..)| name.to_lowercase().ends_with(&format!(".{path}")));
    if let Some(method) = method.filter(|_| outgoing.method == "POST") {
        return serve_own(member, *method, &outgoing).await;
    }
    if matches!(path.as_str(), "watch" | "lease/keepalive") {
        let token = token_of_stream(outgoing.header("authorization"), needs_leader);
        outgoing.headers = token.map(|token| ("authorization".to_owned(), token)).into_iter().collect();
    }
    let (mut head, call) = open(&member.peer, Limit::Stream, outgoing).await?;
    if path.starts_with("cluster/member/")
        && let Ok(mut answer) = json::from_slice(&head.body)
        && let Some(members) = answer.get_mut("members").and_then(Value::as_array_mut)
    {
        for one in members.iter_mut().filter(|one| one["clientURLs"].is_array()) {
            one["clientURLs"] = json!(member.urls_of(one["name"].text()));
        }
        head.body = answer.to_text().into();
    }
    respond_in_parts(head, rest_of(call))
}

async fn serve_own(
    member: Member,
    (method, asked, answered): (&str, Layout, Layout),
    request: &HttpRequest,
) -> Result<Response<Body>, Failure> {
    let Some(message) = json::from_slice(&request.body).ok().and_then(|body| encode(asked, &body)) else {
        return respond(gateway_failure(&Status::new(Code::InvalidArgument, "the body is not a valid request"), false));
    };
    let ((responses, mut waiting), token) =
        (tokio::sync::mpsc::channel(1), request.header("authorization").map(str::to_owned));
    let exchange = Exchange { member, method: method.to_owned(), token, needs_leader: false, responses };
    tokio::spawn(
        async move { exchange.run(async { concurrency::serve(&exchange, &Fields::of(&message)?).await }).await },
    );
    let mut answers = stream::poll_fn(move |context| waiting.poll_recv(context))
        .map(move |answer| decode(answered, &Fields::of(&answer?)?));
    if method.ends_with("/Observe") {
        let lines = answers.map(|answer| Ok(format!("{{\"result\":{}}}\n", answer?).into()));
        return respond_in_parts(HttpResponse { more: true, ..HttpResponse::json(200, "") }, lines);
    }
    respond(match answers.next().await.ok_or("the member has not answered")? {
        Ok(answer) => HttpResponse::json(200, answer.to_text()),
        Err(status) => gateway_failure(&status, false),
    })
}

fn encode(layout: Layout, object: &Value) -> Option<Vec<u8>> {
    let mut encoder = Encoder::new();
    for (number, (name, field)) in (1..).zip(layout) {
        let Some(value) = object.get(*name).filter(|value| !value.is_null()) else { continue };
        encoder = match field {
            Bytes => encoder.bytes(number, &STANDARD.decode(value.as_str()?).ok()?),
            Number | Id => encoder.int(number, value.as_i64().or_else(|| value.as_str()?.parse().ok())?),
            Message(inner) => encoder.bytes(number, &encode(inner, value)?),
        };
    }
    Some(encoder.finish())
}

fn decode(layout: Layout, fields: &Fields) -> Result<Value, Status> {
    let mut object = json!({});
    for (number, (name, field)) in (1..).zip(layout).filter(|(number, _)| fields.has(*number)) {
        object[*name] = match field {
            Bytes => STANDARD.encode(fields.bytes(number)).into(),
            Number => fields.int(number).to_string().into(),
            Id => fields.uint(number).to_string().into(),
            Message(inner) => decode(inner, &fields.message(number)?)?,
        };
    }
    Ok(object)
}
