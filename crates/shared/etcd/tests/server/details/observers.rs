//! What panels and the trace show of a member.

use etcd::rpc::*;
use etcd::server::{AutoCompaction, Config};
use sim::{Micros, Time};

use super::{IDS, configured, put};
use crate::common::{CLIENT, cluster, kill, start};

#[test]
fn the_view_describes_the_entries_of_the_log() {
    let mut cluster = cluster(1, 1);
    let delete = |end: &str| DeleteRangeRequest { key: "a".into(), range_end: end.into(), prev_kv: false };
    let requests: [Request; 5] = [
        put(&"k".repeat(77), "1").into(),
        delete("").into(),
        delete("c").into(),
        AlarmRequest::default().into(),
        put("a", "1").into(),
    ];
    for request in requests {
        cluster.call(0, request).expect("the member runs");
    }
    let view = cluster.server(0).view();
    let mut words: Vec<_> = view.entries.iter().map(|entry| entry.words.as_str()).collect();
    // The publication and the version are proposed at about the same time.
    words[2..4].sort_unstable();
    let cut = format!("put {}…", "k".repeat(76));
    let beginning = ["added member b71f75320dc06a6c", "new leader", "cluster version 3.5.0", "default has started"];
    assert_eq!(
        words,
        [&beginning[..], &[&cut, "delete a", "delete from a to c", "check for alarms", "put a"]].concat()
    );
    assert_eq!((view.name.as_str(), view.keys, view.leases, view.watchers), ("default", 2, 0, 0));
}

#[test]
fn the_view_has_words_for_the_open_ends_of_a_range() {
    let mut cluster = cluster(1, 1);
    for (key, expected) in [("a", "delete from a onward"), ("\0", "delete all keys")] {
        let request = DeleteRangeRequest { key: key.into(), range_end: "\0".into(), prev_kv: false };
        cluster.call(0, Request::from(request)).expect("the member runs");

        let view = cluster.server(0).view();
        assert_eq!(view.entries.last().map(|entry| entry.words.as_str()), Some(expected));
    }
}

#[test]
fn a_local_cluster_has_the_names_and_ports_of_a_procfile() {
    let cluster = cluster(3, 1);
    let members = cluster.server(0).view().members;
    let members: Vec<_> =
        members.iter().map(|member| format!("{} {}", member.name, member.client_urls.concat())).collect();
    assert_eq!(
        members,
        ["etcd-1 http://127.0.0.1:22379", "etcd-0 http://127.0.0.1:2379", "etcd-2 http://127.0.0.1:32379"]
    );
    assert_eq!([0, 1].map(|node| cluster.server(node).member_id()), [Some(IDS[0]), Some(IDS[1])]);
    assert_eq!([0, 1].map(|node| cluster.server(node).believes_to_lead()), [true, false]);
    assert_eq!(cluster.server(1).view().role, "follower");
}

#[test]
fn the_trace_notes_each_step_of_an_election_and_a_restart() {
    let mut cluster = cluster(3, 1);
    let mark = cluster.mark();
    cluster.call(0, MoveLeaderRequest { target_id: IDS[1] }).expect("the cluster is whole");
    cluster.fault(kill(2));
    cluster.fault(start(2));
    let notes = cluster.notes(mark, 2);
    for expected in [
        "became follower at term 3",
        "gave its vote to 91bc3c398fb3c146 for term 3",
        "follows 91bc3c398fb3c146 at term 3",
        "appended entry 9",
        "committed up to 9",
        "applied up to 9: revision 1",
        "restarted from its disk",
    ] {
        assert!(notes.iter().any(|note| note == expected), "{expected:?} is not in {notes:?}");
    }
}

#[test]
fn the_log_keeps_its_last_200_lines_and_can_be_read_from_a_cursor() {
    let mut server = etcd::server::Server::new(Config::default());
    (0..205).for_each(|number| server.refuse_start(Time(1_500_000), &number.to_string()));
    let from = |cursor| {
        let (lines, next) = server.log_since(cursor);
        (lines.first().map(|line| line.text.clone()), lines.len(), next)
    };
    assert_eq!([0, 203, 205].map(from), [(Some("5".into()), 200, 205), (Some("203".into()), 2, 205), (None, 0, 205)]);
    let line = concat!(
        r#"{"level":"fatal","ts":"1970-01-01T00:01:01.5Z","caller":"etcdmain/etcd.go:204","#,
        r#""msg":"discovery failed","error":"5"}"#
    );
    assert_eq!(server.view().log[0].json(60), line);
}

#[test]
fn a_member_can_run_without_a_log() {
    assert_eq!(configured(1, |config| Config { keep_log: false, ..config }).server(0).view().log.len(), 0);
}

#[test]
fn open_watches_are_listed_with_the_number_of_their_events() {
    let mut cluster = cluster(1, 1);
    cluster.put(0, "a", "1").expect("the member runs");
    cluster
        .send(0, WatchRequest::Create(WatchCreateRequest { key: "a".into(), start_revision: 1, ..Default::default() }));
    cluster.run(Micros::millis(200));
    cluster.put(0, "a", "2").expect("the member runs");
    let watches: Vec<_> = cluster.server(0).watches().map(|watch| (watch.client, watch.events)).collect();
    assert_eq!(watches, [(CLIENT, 2)]);
}

#[test]
fn compaction_by_revisions_is_skipped_while_there_is_nothing_new_to_drop() {
    let mut cluster = configured(1, |config| Config {
        auto_compaction: AutoCompaction::Revisions(2),
        ..config.with_timing(2_000, 10_000)
    });
    for (writes, compactions) in [(1, 0), (1, 1), (0, 1), (1, 2)] {
        for _ in 0..writes {
            cluster.put(0, "a", "1").expect("the member runs");
        }
        cluster.run(Micros::secs(305));
        assert_eq!(cluster.said(0, "starting auto revision compaction").len(), compactions);
    }
}

#[test]
fn a_downgrade_is_shown_in_the_status_until_it_is_canceled() {
    let mut cluster = configured(1, |config| Config { version: "3.6.11".into(), ..config });
    let steps = [(DowngradeAction::Validate, ""), (DowngradeAction::Enable, "3.5.0"), (DowngradeAction::Cancel, "")];
    for ((action, target), (before, index)) in steps.into_iter().zip([("3.6", 4), ("3.6", 5), ("3.5", 6)]) {
        let answer = cluster.call(0, DowngradeRequest { action, version: "3.5".into() });
        assert!(matches!(&answer, Ok(Response::Downgrade(answer)) if answer.version == before), "{answer:?}");
        let status = cluster.status(0);
        assert_eq!((status.downgrade_target.as_str(), status.raft_index), (target, index));
    }
    cluster
        .call(0, DowngradeRequest { action: DowngradeAction::Cancel, version: String::new() })
        .expect("it does nothing");
    assert_eq!(cluster.status(0).raft_index, 6);
}

#[test]
fn compaction_by_age_drops_the_history_before_the_period() {
    let mut cluster =
        configured(1, |config| Config { auto_compaction: AutoCompaction::Periodic(Micros::secs(10)), ..config });
    cluster.run(Micros::millis(500));
    while cluster.said(0, "completed auto periodic compaction").len() < 2 {
        cluster.put(0, "a", "1").expect("the member runs");
        cluster.run(Micros::secs(1));
    }
    let view = cluster.server(0).view();
    assert_eq!(view.revision - view.compact_revision, 11, "a write for each second of the period and the current one");
}

#[test]
fn an_automatic_compaction_completes_even_if_a_client_was_faster() {
    let mut cluster =
        configured(1, |config| Config { auto_compaction: AutoCompaction::Periodic(Micros::secs(2)), ..config });
    cluster.put(0, "a", "1").expect("the member runs");
    cluster.call(0, CompactionRequest { revision: 2, physical: false }).expect("the revision exists");
    cluster.run(Micros::secs(2));
    assert_eq!(["completed auto", "failed auto"].map(|words| cluster.said(0, words).len()), [1, 0]);
    cluster.fault(super::slow_disk(0, Micros::secs(60)));
    cluster.run(Micros::secs(10));
    assert_eq!(cluster.said(0, "failed auto").len(), 1, "it fails if it times out");
}
