//! Real clients: their messages are inputs, and a session with them replays exactly.

use crate::stored::Page;
use calendar::micros::SECOND;
use etcd::rpc::PutRequest;
use machine_api::{Arrival, Message, Outside};
use net::{Code, HttpRequest, HttpResponse, Request, Status};
use protocol::{Input, Session, Setup};
use sim::NodeId;
use world::Outbound;

/// 2030-01-01
const EPOCH: u64 = 1_893_456_000;

fn call(to: NodeId, request: impl Into<Request>) -> Vec<u8> {
    let message = Message::Call { id: Outside::FIRST_ID, token: None, request: request.into() };
    Outside::Client { to, message }.encode().unwrap()
}

fn put() -> PutRequest {
    PutRequest { key: "k".into(), value: "v".into(), ..PutRequest::default() }
}

#[test]
fn a_call_from_outside_is_answered_there_and_replayed() {
    let mut page = Page::open(Session::fresh(1, Setup::default()).serving_from(EPOCH));
    page.wait(3 * SECOND);
    page.driver.take_outbound();
    for input in [call(NodeId(0), put()), call(NodeId(77), put()), vec![0xff; 9]] {
        page.give(Input::Outside(input));
    }
    page.wait(SECOND);
    let outbound = page.driver.take_outbound();
    assert!(matches!(outbound[..], [Outbound::Arrival(Arrival::Answer { result: Ok(_), .. })]), "{outbound:?}");

    let mut again = Page::open(page.session.clone());
    assert_eq!(again.driver.world().trace_hash(), page.driver.world().trace_hash());
    assert_eq!(again.run("etcdctl get k; date +%Y"), ["k", "v", "2030"]);
}

#[test]
fn stored_messages_keep_their_encoding() {
    let head = [&[0, 2, 0][..], &[0x80; 8], &[0x40, 0]].concat();
    assert_eq!(call(NodeId(2), put()), [&head[..], b"\x01\x01k\x01v\0\0\0\0"].concat());
    let get = HttpRequest { method: "GET".into(), target: "/".into(), ..HttpRequest::default() };
    assert_eq!(call(NodeId(2), get), [&head[..], b"\x29\x03GET\x01/\0\0\0\0"].concat());
}

#[test]
fn every_kind_of_stored_message_is_read() {
    let to = NodeId(2);
    let client = |message| Outside::Client { to, message };
    let webhook = |result| Outside::Webhook { to, id: 7, result };
    let frame = HttpRequest { body: "x".into(), ..HttpRequest::default() };
    let stored: [(&[u8], Outside); 7] = [
        (
            b"\0\x02\0\x07\x01\x01t\x01\x01k\x01v\0\0\0\0",
            client(Message::Call { id: 7, token: Some("t".into()), request: put().into() }),
        ),
        (b"\0\x02\x01\x07\x29\0\0\0\x01x\0\0", client(Message::More { id: 7, request: frame.into() })),
        (b"\0\x02\x02\x07", client(Message::Cancel { id: 7 })),
        (b"\0\x02\x03\x07", client(Message::Dial { id: 7 })),
        (b"\0\x02\x04\x01a\x01e", client(Message::Reject { address: "a".into(), error: "e".into() })),
        (b"\x01\x02\x07\0\x29\xc8\x01\0\0\0", webhook(Ok(HttpResponse { status: 200, ..HttpResponse::default() }))),
        (b"\x01\x02\x07\x01\x0e\x03EOF", webhook(Err(Status::new(Code::Unavailable, "EOF")))),
    ];
    for (bytes, message) in stored {
        assert_eq!(message.encode().as_deref(), Some(bytes));
        assert_eq!(Outside::decode(bytes), Some(message));
        assert_eq!(Outside::decode(&bytes[..bytes.len() - 1]), None);
    }
}
