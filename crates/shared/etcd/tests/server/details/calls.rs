//! Calls that have to wait: for a leader, for the start of the member, or in vain.

use etcd::apply::{Command, Op};
use etcd::auth::AuthInfo;
use etcd::rpc::*;
use etcd::server::{Config, Msg};
use net::HttpRequest;
use sim::{Actor, Cause, Fault, Input, Kind, Micros, NodeId, Out};

use super::{IDS, configured, pause, put, slow_disk};
use crate::common::{CLIENT, Cluster, cluster, kill, start};

const TIMED_OUT: &str = "etcdserver: request timed out";
const CONNECTION_LOST: &str = "etcdserver: request timed out, possibly due to connection lost";
const OTHER_CLIENT: NodeId = NodeId(1_001);

fn get(key: &str) -> RangeRequest {
    RangeRequest { key: key.into(), ..Default::default() }
}

fn time_to_live() -> LeaseTimeToLiveRequest {
    LeaseTimeToLiveRequest { id: 7, keys: false }
}

fn watch(key: &str) -> WatchRequest {
    WatchRequest::Create(WatchCreateRequest { key: key.into(), ..Default::default() })
}

/// A cluster in which only etcd-2 runs, and has noticed that.
fn without_leader() -> Cluster {
    let mut cluster = cluster(3, 1);
    cluster.fault(kill(0));
    cluster.fault(kill(1));
    cluster.run(Micros::secs(3));
    cluster
}

/// A cluster in which only etcd-2 runs, and has not been able to publish itself since its restart.
fn not_yet_serving() -> Cluster {
    let mut cluster = cluster(3, 1);
    (0..3).for_each(|node| cluster.fault(kill(node)));
    cluster.fault(start(2));
    cluster
}

/// Sends a write, a read and a call that only the leader can answer to etcd-2.
fn send_one_of_each(cluster: &mut Cluster, key: &str) -> [u64; 3] {
    [cluster.send(2, put(key, "1")), cluster.send(2, get(key)), cluster.send(2, time_to_live())]
}

fn answered(cluster: &mut Cluster, calls: [u64; 3]) -> [bool; 3] {
    calls.map(|id| cluster.take_reply(id).is_some())
}

fn disconnect(cluster: &mut Cluster, node: u32, peer: NodeId) {
    cluster.run(Micros::millis(10));
    let now = cluster.now();
    cluster.server_mut(node).handle(now, Input::Disconnected { peer }, &mut Out::new(0));
}

fn metric(cluster: &mut Cluster, node: u32, name: &str) -> String {
    let request =
        HttpRequest { method: "GET".into(), target: "/metrics".into(), at_metrics_port: true, ..Default::default() };
    let id = cluster.send(node, request);
    cluster.run(Micros::millis(5));
    let page = cluster.take_pages(id).pop().expect("there are metrics");
    page.body.to_lossy().lines().find_map(|line| line.strip_prefix(name)).expect("the metric exists").trim().to_owned()
}

#[test]
fn a_client_cancels_only_the_call_that_it_names() {
    for mut cluster in [without_leader(), not_yet_serving()] {
        cluster.sim.add_outside(OTHER_CLIENT);
        let (canceled, kept) = (send_one_of_each(&mut cluster, "a"), send_one_of_each(&mut cluster, "b"));
        cluster.run(Micros::millis(10));
        for (client, calls) in [(CLIENT, canceled), (OTHER_CLIENT, kept)] {
            for id in calls {
                cluster.sim.inject(client, NodeId(2), Msg::Net(net::Message::Cancel { id }), Cause::default());
            }
        }
        cluster.fault(start(1));
        cluster.run(Micros::secs(5));
        assert_eq!((answered(&mut cluster, canceled), answered(&mut cluster, kept)), ([false; 3], [true; 3]));
        assert_eq!((cluster.get(2, "a"), cluster.get(2, "b")), (Ok(None), Ok(Some("1".into()))));
    }
}

#[test]
fn the_waiting_calls_of_a_client_are_dropped_when_it_disconnects() {
    for waiting in [without_leader(), not_yet_serving()] {
        for (gone, is_answered) in [(CLIENT, false), (OTHER_CLIENT, true)] {
            let mut cluster = waiting.clone();
            let calls = send_one_of_each(&mut cluster, "a");
            disconnect(&mut cluster, 2, gone);
            cluster.fault(start(1));
            cluster.run(Micros::secs(5));
            assert_eq!(answered(&mut cluster, calls), [is_answered; 3]);
        }
    }
}

#[test]
fn the_watches_of_a_client_end_when_it_disconnects() {
    let mut cluster = configured(1, |config| Config { enable_v2: true, ..config });
    let http = |method: &str, target: &str, body: &str| HttpRequest {
        method: method.into(),
        target: target.into(),
        body: body.into(),
        ..Default::default()
    };
    cluster.run(Micros::secs(1));
    cluster.send(0, watch("a"));
    cluster.send(0, http("GET", "/v2/keys/a?wait=true", ""));
    let in_json = cluster.send(0, http("POST", "/v3/watch", r#"{"create_request":{"key":"YQ=="}}"#));
    let names = ["etcd_debugging_mvcc_watcher_total", "etcd_debugging_store_watchers"];
    disconnect(&mut cluster, 0, OTHER_CLIENT);
    assert_eq!(names.map(|name| metric(&mut cluster, 0, name)), ["2", "1"]);
    cluster.take_pages(in_json);
    cluster.put(0, "a", "1").expect("the member runs");
    cluster.run(Micros::millis(10));
    assert_eq!(cluster.take_pages(in_json).len(), 1);
    disconnect(&mut cluster, 0, CLIENT);
    assert_eq!(names.map(|name| metric(&mut cluster, 0, name)), ["0", "0"]);
}

#[test]
fn a_member_holds_calls_back_until_it_has_published_itself() {
    let mut cluster = not_yet_serving();
    let (status, stream) = (cluster.send(2, StatusRequest {}), cluster.send(2, watch("a")));
    cluster.stream_send(2, stream, watch("b"));
    assert_eq!(metric(&mut cluster, 2, "etcd_server_has_leader"), "0", "the port for metrics answers at once");
    cluster.run(Micros::secs(1));
    assert!(cluster.take_reply(status).is_none() && !cluster.server(2).is_published());
    cluster.fault(start(1));
    cluster.run(Micros::secs(4));
    assert!(matches!(cluster.take_reply(status), Some(Ok(_))));
    assert_eq!(cluster.take_stream(stream).len(), 2, "both watchers are created");
}

#[test]
fn only_calls_that_accept_stale_data_are_answered_without_a_leader() {
    let mut cluster = without_leader();
    for stale in [true, false] {
        let success = vec![RequestOp::Range(RangeRequest { serializable: stale, ..get("a") })];
        let txn = cluster.send(2, TxnRequest { success, ..Default::default() });
        let list = cluster.send(2, MemberListRequest { linearizable: !stale });
        cluster.run(Micros::millis(100));
        assert_eq!([txn, list].map(|id| cluster.take_reply(id).is_some()), [stale; 2]);
    }
    assert_eq!(cluster.status(2).errors, ["etcdserver: no leader"]);
}

#[test]
fn without_a_leader_each_kind_of_call_fails_after_seven_seconds() {
    let mut cluster = without_leader();
    let calls = send_one_of_each(&mut cluster, "a");
    cluster.run(Micros::millis(6_900));
    assert_eq!(answered(&mut cluster, calls), [false; 3]);
    cluster.run(Micros::millis(300));
    let errors = calls.map(|id| cluster.take_reply(id).and_then(Result::err).unwrap_or_default());
    assert_eq!(errors, ["context deadline exceeded", TIMED_OUT, "etcdserver: no leader"]);
    let retries = cluster.said(2, "waiting for ReadIndex response took too long").len();
    assert!((12..=14).contains(&retries), "{retries} retries, twice a second");
    assert_eq!(cluster.said(2, "timed out waiting for read index response").len(), 1);
}

#[test]
fn the_proposal_after_five_thousand_waiting_ones_is_refused() {
    let mut cluster = without_leader();
    let calls: Vec<u64> = (0..5_001).map(|_| cluster.send(2, put("a", "1"))).collect();
    cluster.run(Micros::millis(100));
    assert_eq!(cluster.take_reply(calls[4_999]), None);
    assert_eq!(cluster.take_reply(calls[5_000]), Some(Err("etcdserver: too many requests".into())));
    assert_eq!(metric(&mut cluster, 2, "etcd_server_proposals_pending"), "5000");
}

#[test]
fn a_request_may_be_exactly_as_large_as_the_limit() {
    // The ids of this member's requests begin with these two bytes.
    let command = Command { id: 0x6a6c << 48, auth: AuthInfo::default(), op: Op::Put(put("a", &"x".repeat(200))) };
    assert_eq!(command.size(), command.encode().len() as u64);
    let mut cluster = configured(1, |config| Config { max_request_bytes: command.size(), ..config });
    cluster.put(0, "a", &"x".repeat(200)).expect("it fits");
    assert_eq!(cluster.put(0, "a", &"x".repeat(201)), Err("etcdserver: request is too large".into()));
}

#[test]
fn a_timeout_names_the_connection_if_the_quorum_or_the_leader_is_out_of_reach() {
    let whole = cluster(5, 1);
    let cases: [(u32, &[u32], &str); 4] =
        [(0, &[3, 4], TIMED_OUT), (0, &[2, 3, 4], CONNECTION_LOST), (1, &[4], TIMED_OUT), (1, &[0], CONNECTION_LOST)];
    for (asked, killed, error) in cases {
        // A member that waits for its disk keeps the leader that it knows.
        let mut cluster = whole.clone();
        cluster.fault(slow_disk(asked, Micros::secs(30)));
        let id = cluster.send(asked, put("a", "1"));
        cluster.run(Micros::millis(50));
        killed.iter().for_each(|node| cluster.fault(kill(*node)));
        assert_eq!(cluster.wait(id, Micros::secs(8)), Err(error.into()), "etcd-{asked} without {killed:?}");
    }
}

#[test]
fn forwarded_calls_are_repeated_after_the_leader_dies() {
    let mut cluster = cluster(3, 1);
    cluster.call(0, LeaseGrantRequest { id: 7, ttl: 100 }).expect("the cluster is whole");
    cluster.fault(pause(0));
    let calls = [1, 2].map(|node| {
        let renewal = cluster.send(node, LeaseKeepAliveRequest { id: 7 });
        (renewal, cluster.send(node, time_to_live()), cluster.send(node, MemberPromoteRequest { id: 5 }))
    });
    cluster.run(Micros::millis(50));
    cluster.fault(kill(0));
    cluster.run(Micros::secs(5));
    for (renewal, left, promotion) in calls {
        assert!(matches!(&cluster.take_stream(renewal)[..], [Ok(Response::LeaseKeepAlive(lease))] if lease.ttl == 100));
        assert!(
            matches!(cluster.take_reply(left), Some(Ok(Response::LeaseTimeToLive(lease))) if lease.granted_ttl == 100)
        );
        assert_eq!(cluster.take_reply(promotion), Some(Err("etcdserver: member not found".into())));
    }
}

#[test]
fn only_an_active_leader_answers_forwarded_calls_about_leases() {
    let mut cluster = cluster(3, 1);
    cluster.fault(slow_disk(0, Micros::secs(30)));
    cluster.send(0, put("a", "1"));
    cluster.run(Micros::millis(400));
    for (node, request) in [(0, Request::from(LeaseKeepAliveRequest { id: 7 })), (1, time_to_live().into())] {
        cluster.sim.inject(CLIENT, NodeId(node), Msg::Forward { id: 9, request }, Cause::default());
        cluster.run(Micros::millis(10));
        let Some(Input::Message { msg: Msg::Forwarded { result, .. }, .. }) = cluster.mail.pop() else {
            panic!("no answer")
        };
        assert_eq!(result, Err(errors::not_leader()));
    }
}

#[test]
fn a_write_waits_for_the_next_leader_if_the_leader_steps_down_during_a_disk_write() {
    let mut cluster = cluster(3, 1);
    let leader = NodeId(0);
    let followers = [NodeId(1), NodeId(2)];

    cluster.fault(slow_disk(0, Micros::secs(3)));
    followers.into_iter().for_each(|from| cluster.fault(Fault::Cut { from, to: leader }));
    cluster.send(0, put("a", "1"));
    cluster.run(Micros::millis(100));
    cluster.fault(Fault::SlowDisk { node: leader, sync: None });

    let waiting = cluster.send(0, put("b", "2"));
    cluster.run(Micros::millis(3_500));
    assert_eq!(cluster.take_reply(waiting), None);

    followers.into_iter().for_each(|from| cluster.fault(Fault::Heal { from, to: leader }));
    cluster.wait(waiting, Micros::secs(3)).expect("the member has a leader again");
    assert_eq!(cluster.get(1, "b"), Ok(Some("2".into())));
}

#[test]
fn a_transfer_to_a_member_that_does_not_answer_times_out() {
    let mut cluster = cluster(3, 1);
    cluster.fault(pause(1));
    let id = cluster.send(0, MoveLeaderRequest { target_id: IDS[1] });
    assert_eq!(cluster.put(0, "a", "1"), Err("raft proposal dropped".into()));
    cluster.run(Micros::millis(6_900));
    assert_eq!(cluster.take_reply(id), None);
    let error = "etcdserver: request timed out, leader transfer took too long";
    assert_eq!(cluster.wait(id, Micros::millis(300)), Err(error.into()));
}

#[test]
fn a_leader_that_is_asked_to_stop_waits_up_to_seven_seconds_for_a_successor() {
    let mut whole = cluster(3, 1);
    let mut alone = whole.clone();
    whole.fault(Fault::Terminate { node: NodeId(0) });
    whole.run(Micros::millis(300));
    let finished = whole.said(0, "leadership transfer finished");
    assert!(
        matches!(&finished[..], [line] if line.contains(r#""new-leader-member-id":"91bc3c398fb3c146""#)),
        "{finished:?}"
    );

    [pause(1), pause(2), Fault::Terminate { node: NodeId(0) }].into_iter().for_each(|fault| alone.fault(fault));
    alone.run(Micros::millis(6_900));
    assert!(alone.server(0).view().running);
    alone.run(Micros::millis(300));
    assert!(!alone.server(0).view().running);
    let outcomes = ["finished", "failed"].map(|word| alone.said(0, &format!("leadership transfer {word}")).len());
    assert_eq!(outcomes, [0, 1]);
}

#[test]
fn each_answer_belongs_to_the_trace_of_its_own_call() {
    let mut cluster = cluster(3, 1);
    let mark = cluster.mark();
    let calls = [put("a", "1").into(), put("b", "1").into(), put("c", "1").into(), Request::from(get("a"))];
    let calls = calls.map(|request| cluster.send(0, request));
    cluster.run(Micros::millis(50));
    let mut roots = Vec::new();
    for record in cluster.sim.records_since(mark) {
        if let Kind::Sent { msg, .. } = &record.kind
            && let Msg::Net(net::Message::Reply { id, .. }) = **msg
        {
            roots.push((id, record.cause.root));
        }
    }
    roots.sort_unstable();
    assert_eq!(roots, calls.map(|id| (id, id)));
}

#[test]
fn a_snapshot_arrives_in_parts_that_count_down() {
    let mut cluster = cluster(1, 1);
    cluster.put(0, "a", &"x".repeat(600_000)).expect("the member runs");
    let id = cluster.send(0, SnapshotRequest {});
    cluster.run(Micros::millis(100));
    let part = |item| {
        if let Ok(Response::Snapshot(part)) = item {
            Some((part.blob.len() as u64, part.remaining_bytes))
        } else {
            None
        }
    };
    let parts: Vec<_> = cluster.take_stream(id).into_iter().filter_map(part).collect();
    let (full, last) = (256 * 1024, parts[2].0);
    assert_eq!(parts, [(full, full + last), (full, last), (last, 0), (32, 0)]);
}

#[test]
fn a_read_that_was_sent_to_a_dead_leader_fails_when_there_is_a_new_one() {
    let mut cluster = cluster(3, 1);
    cluster.fault(kill(0));
    assert_eq!(cluster.get(1, "a"), Err("etcdserver: leader changed".into()));
    assert_eq!(cluster.server(1).view().term, 3);
    assert_eq!(metric(&mut cluster, 1, "etcd_server_leader_changes_seen_total"), "2");
}

#[test]
fn a_read_waits_until_its_member_has_applied_the_confirmed_entries() {
    let mut cluster = cluster(3, 1);
    cluster.fault(slow_disk(2, Micros::millis(100)));
    cluster.send(0, put("a", "1"));
    cluster.run(Micros::millis(10));
    cluster.put(0, "a", "2").expect("two of three are a majority");
    assert_eq!(cluster.get(2, "a"), Ok(Some("2".into())));
}

#[test]
fn a_health_check_fails_if_the_leader_does_not_answer_in_time() {
    let cases = [
        ("3.4.23", 1_200, r#"{"health":"false"}"#),
        ("3.5.30", 7_200, r#"{"health":"false","reason":"RANGE ERROR:etcdserver: request timed out"}"#),
    ];
    for (version, millis, body) in cases {
        let mut cluster = configured(3, |config| Config { version: version.into(), ..config });
        [0, 1].into_iter().for_each(|node| cluster.fault(pause(node)));
        let id = cluster.send(2, HttpRequest { method: "GET".into(), target: "/health".into(), ..Default::default() });
        disconnect(&mut cluster, 2, OTHER_CLIENT);
        cluster.run(Micros::millis(millis - 300));
        assert_eq!(cluster.take_reply(id), None);
        cluster.run(Micros::millis(300));
        let page = cluster.take_pages(id).pop().expect("there is an answer");
        assert_eq!((page.status, page.body.to_lossy().trim_end()), (503, body));
    }
}

#[test]
fn a_header_has_the_revision_except_for_members_and_compacted_watches() {
    let mut cluster = cluster(1, 1);
    cluster.put(0, "a", "1").expect("the member runs");
    cluster.call(0, CompactionRequest { revision: 2, physical: false }).expect("the revision exists");
    let header = |revision| ResponseHeader {
        cluster_id: 0x1c45_a069_f3a1_d796,
        member_id: 0xb71f_7532_0dc0_6a6c,
        revision,
        raft_term: 2,
    };
    assert_eq!(cluster.status(0).header, header(2));
    assert_eq!(cluster.call(0, MemberListRequest::default()).map(|list| *list.header()), Ok(header(0)));
    let from_the_start = WatchCreateRequest { key: "a".into(), start_revision: 1, ..Default::default() };
    let stream = cluster.send(0, WatchRequest::Create(from_the_start));
    cluster.run(Micros::millis(200));
    let headers: Vec<_> = cluster.take_stream(stream).into_iter().flatten().map(|item| *item.header()).collect();
    assert_eq!(headers, [header(2), header(0)]);
}
