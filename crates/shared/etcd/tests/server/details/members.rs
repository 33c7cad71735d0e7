//! The limits of membership changes, learners, and members that fail to join.

use etcd::rpc::*;
use etcd::server::{Config, Server, member_id};
use sim::{Fault, Micros, NodeId};

use super::{IDS, pause};
use crate::common::{Cluster, cluster, kill, start};

const NEW_URL: &str = "http://127.0.0.1:42380";
const UNHEALTHY: &str = "etcdserver: unhealthy cluster";

/// A cluster whose members have been connected for long enough to allow changes.
fn healthy(members: u32) -> Cluster {
    let mut cluster = cluster(members, 1);
    cluster.run(Micros::secs(5));
    cluster
}

fn add(cluster: &mut Cluster, urls: &[&str], is_learner: bool) -> Result<u64, String> {
    let peer_urls = urls.iter().map(|url| url.to_string()).collect();
    match cluster.call(0, MemberAddRequest { peer_urls, is_learner })? {
        Response::MemberAdd(added) => Ok(added.member.id),
        other => panic!("an addition is answered by {other:?}"),
    }
}

/// Starts node 1 as a member that joins the single member at node 0.
fn join(cluster: &mut Cluster, url: &str) {
    cluster.reconfigure(0, |mut config| {
        config.addresses.insert(url.to_owned(), NodeId(1));
        config
    });
    let mut config = cluster.server(0).config().clone();
    config.initial_cluster.push(("new".into(), url.into()));
    let config = Config { name: "new".into(), advertise_peer_urls: vec![url.into()], join_existing: true, ..config };
    cluster.sim.add_node(NodeId(1), Server::new(config));
    cluster.fault(start(1));
    cluster.run(Micros::secs(1));
}

fn wiped(node: u32) -> Fault {
    Fault::Restart { node: NodeId(node), wipe: true }
}

#[test]
fn peer_urls_need_a_scheme_a_host_and_a_port() {
    let cluster = healthy(1);
    let is_valid = |urls: &[&str]| add(&mut cluster.clone(), urls, true) != Err(errors::member_bad_urls().message);
    for url in ["https://127.0.0.1:65535", "unix://localhost:1", "unixs://localhost:1"] {
        assert!(is_valid(&[url]), "{url}");
    }
    for url in ["127.0.0.1:1", "http://127.0.0.1", "http://127.0.0.1:x", "http://127.0.0.1/path:1"] {
        assert!(!is_valid(&[NEW_URL, url]), "{url}");
    }
    assert!(!is_valid(&[]));
}

#[test]
fn the_id_of_an_added_member_contains_the_time_in_seconds() {
    let mut cluster = healthy(1);
    let seconds = cluster.server(0).config().epoch + 6;
    assert_eq!(add(&mut cluster, &[NEW_URL], true), Ok(member_id(&[NEW_URL.into()], "", Some(seconds))));
}

#[test]
fn a_member_cannot_take_the_url_of_another() {
    let mut cluster = cluster(3, 1);
    let update = |port| MemberUpdateRequest { id: IDS[2], peer_urls: vec![format!("http://127.0.0.1:{port}")] };
    assert_eq!(cluster.call(0, update(22380)), Err("etcdserver: Peer URLs already exists".into()));
    assert!(matches!(cluster.call(0, update(32380)), Ok(Response::MemberUpdate(after)) if after.members.len() == 3));
}

#[test]
fn a_removal_must_leave_a_healthy_majority() {
    // The size of the cluster, how many of its last members are down, the one to remove, and whether that is allowed.
    let cases =
        [(3, 1, 1, false), (3, 1, 0, false), (3, 1, 2, true), (4, 1, 1, true), (5, 1, 1, true), (5, 2, 1, false)];
    for (members, down, removed, allowed) in cases {
        let mut cluster = healthy(members);
        let id = cluster.server(removed).member_id().expect("it runs");
        (members - down..members).for_each(|node| cluster.fault(kill(node)));
        cluster.run(Micros::millis(300));
        let error = cluster.call(0, MemberRemoveRequest { id }).err();
        assert_eq!(error.as_deref(), (!allowed).then_some(UNHEALTHY), "etcd-{removed} of {members}, {down} down");
    }
}

#[test]
fn an_unstarted_voter_keeps_out_more_voters_but_no_learner() {
    let mut cluster = healthy(1);
    add(&mut cluster, &[NEW_URL], false).expect("a single member can always grow");
    let too_few = errors::member_not_enough_started().message;
    assert_eq!(add(&mut cluster, &["http://127.0.0.1:52380"], false), Err(too_few));
    assert_eq!(add(&mut cluster, &["http://127.0.0.1:52380"], true), Err(UNHEALTHY.into()));
}

#[test]
fn a_removed_member_stops_after_a_second_even_if_nobody_tells_it() {
    let mut cluster = healthy(3);
    cluster.call(0, MemberRemoveRequest { id: IDS[0] }).expect("the cluster is healthy");
    [1, 2].into_iter().for_each(|node| cluster.fault(kill(node)));
    cluster.run(Micros::millis(900));
    assert_eq!(cluster.server(0).failure(), None);
    cluster.run(Micros::millis(300));
    assert_eq!(cluster.server(0).failure(), Some("the member has been permanently removed from the cluster"));
}

#[test]
fn a_learner_reports_its_status_and_refuses_streams() {
    let mut cluster = healthy(1);
    let id = add(&mut cluster, &[NEW_URL], true).expect("there is no learner yet");
    join(&mut cluster, NEW_URL);
    assert!(cluster.status(1).is_learner && !cluster.status(0).is_learner);
    let view = cluster.server(1).view();
    assert_eq!((view.role.as_str(), &view.entries[4].words), ("learner", &format!("added learner {id:x}")));
    let stream = cluster.send(1, LeaseKeepAliveRequest { id: 7 });
    cluster.run(Micros::millis(10));
    assert_eq!(cluster.take_stream(stream), [Err("etcdserver: rpc not supported for learner".into())]);
}

#[test]
fn a_learner_needs_nine_tenths_of_the_log_for_its_promotion() {
    let grow_log = |cluster: &mut Cluster, index| {
        while cluster.server(0).view().last_index < index {
            cluster.put(0, "a", "1").expect("the leader needs no learner");
        }
        cluster.run(Micros::millis(200));
    };
    let mut cluster = healthy(1);
    let id = add(&mut cluster, &[NEW_URL], true).expect("there is no learner yet");
    join(&mut cluster, NEW_URL);
    grow_log(&mut cluster, 18);
    cluster.fault(kill(1));
    grow_log(&mut cluster, 20);
    let promoted = cluster.clone().call(0, MemberPromoteRequest { id });
    assert!(matches!(promoted, Ok(Response::MemberPromote(after)) if after.members.len() == 2));
    grow_log(&mut cluster, 21);
    assert_eq!(cluster.call(0, MemberPromoteRequest { id }), Err(errors::learner_not_ready().message));
}

#[test]
fn a_member_with_another_url_than_the_added_one_cannot_join() {
    let mut cluster = healthy(1);
    let id = add(&mut cluster, &[NEW_URL], true).expect("there is no learner yet");
    join(&mut cluster, "http://127.0.0.1:52380");
    let failure = cluster.server(1).failure().expect("it has failed");
    assert!(failure.starts_with("error validating peerURLs {ClusterID:1c45a069f3a1d796 Members:[&{ID:"), "{failure}");
    assert!(failure.contains(&format!("no match found for existing member ({id:x}, [{NEW_URL}])")), "{failure}");
}

#[test]
fn a_joining_member_gives_up_when_nobody_answers() {
    let mut joining = cluster(3, 1);
    joining.fault(kill(2));
    joining.reconfigure(2, |config| Config { join_existing: true, ..config });
    let has_failed_after = |faults: &[Fault], millis| {
        let mut cluster = joining.clone();
        faults.iter().for_each(|fault| cluster.fault(fault.clone()));
        cluster.run(Micros::millis(millis));
        cluster.server(2).failure().is_some_and(|why| why.starts_with("cannot fetch cluster info from peer urls"))
    };
    assert!(has_failed_after(&[kill(0), kill(1), wiped(2)], 100));
    assert!(!has_failed_after(&[kill(0), pause(1), wiped(2)], 4_900));
    assert!(has_failed_after(&[kill(0), pause(1), wiped(2)], 5_100));
    assert!(!has_failed_after(&[kill(0), pause(1), wiped(2), Fault::Terminate { node: NodeId(2) }], 5_100));
    assert!(!has_failed_after(&[kill(0), kill(1), start(2)], 100), "a member with data does not ask");
}

#[test]
fn a_wiped_member_is_refused_unless_all_start_again() {
    let mut cluster = cluster(3, 1);
    cluster.fault(kill(2));
    cluster.fault(wiped(2));
    cluster.run(Micros::millis(100));
    assert_eq!(cluster.server(2).failure(), Some("member fd422379fda50e48 has already been bootstrapped"));
    (0..2).for_each(|node| cluster.fault(kill(node)));
    (0..3).for_each(|node| cluster.fault(wiped(node)));
    cluster.run(Micros::millis(800));
    assert_eq!([0, 1, 2].map(|node| cluster.server(node).view().leader), [IDS[0]; 3]);
}
