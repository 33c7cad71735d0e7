//! Real clients: their messages are inputs, and a session with them replays exactly.

use crate::stored::Page;
use etcd::rpc::{PutRequest, Request};
use machine_api::{Arrival, Message, Outside};
use net::HttpRequest;
use protocol::{Input, Session, Setup};
use sim::NodeId;
use world::Outbound;

/// 2030-01-01
const EPOCH: u64 = 1_893_456_000;
const SECOND: u64 = 1_000_000;

fn call(to: NodeId, request: impl Into<Request>) -> Vec<u8> {
    let message = Message::Call { id: Outside::FIRST_ID, token: None, request: request.into() };
    protocol::encode(&Outside::Client { to, message }).unwrap()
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
    // The last variant moves if any is added before it.
    let get = HttpRequest { method: "GET".into(), target: "/".into(), ..HttpRequest::default() };
    assert_eq!(call(NodeId(2), get), [&head[..], b"\x29\x03GET\x01/\0\0\0\0"].concat());
}
