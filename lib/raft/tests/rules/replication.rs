//! How a leader sends entries, commit indexes and snapshots, and how a follower answers.

use raft::MessageKind::*;
use raft::{Bytes, Config, Error, Message, SnapshotStatus};

use crate::*;

/// The appends to a member: the index before the entries, their number, and the commit index.
fn appends(messages: Vec<Message>, to: u64) -> Vec<(u64, usize, u64)> {
    let appends = messages.iter().filter(|message| message.kind == App && message.to == to);
    appends.map(|message| (message.index, message.entries.len(), message.commit)).collect()
}

fn progress(node: &Node, member: u64) -> String {
    node.status().progress.get(&member).expect("it is a member").to_string()
}

fn propose(node: &mut Node, data: &str) -> Vec<Message> {
    node.propose(data).expect("the leader accepts it");
    drive(node)
}

fn reject(node: &mut Node, member: u64, index: u64, reject_hint: u64) -> Vec<Message> {
    deliver(node, Message { index, reject: true, reject_hint, ..from(member, AppResp, 2) })
}

/// A leader that has compacted its log up to index 4 and has sent member 3 a snapshot.
fn sending_snapshot() -> Node {
    let mut node = new_leader(config());
    propose(&mut node, "a");
    propose(&mut node, "b");
    acknowledge(&mut node, 2, 4);
    node.storage_mut().create_snapshot(4, None, Bytes::EMPTY).expect("the entry exists");
    node.storage_mut().compact(4).expect("the entry exists");
    let sent = deliver(&mut node, from(3, HeartbeatResp, 2));
    assert_eq!(
        (sent[0].kind, progress(&node, 3).as_str()),
        (Snap, "StateSnapshot match=0 next=5 paused pendingSnap=4")
    );
    node
}

#[test]
fn the_window_limits_the_messages_in_flight() {
    let mut node = leader(Config { max_inflight_msgs: 2, ..config() });
    assert_eq!(
        ["a", "b", "c"].map(|data| appends(propose(&mut node, data), 2)),
        [vec![(2, 1, 2)], vec![(3, 1, 2)], vec![]]
    );
    assert_eq!(progress(&node, 2), "StateReplicate match=2 next=5 paused inflight=2[full]");
    assert_eq!(appends(deliver(&mut node, from(2, HeartbeatResp, 2)), 2), [(4, 0, 2)], "a full window is only probed");
    assert_eq!(appends(acknowledge(&mut node, 2, 3), 2), [(4, 1, 3)]);
    assert_eq!(progress(&node, 2), "StateReplicate match=3 next=6 paused inflight=2[full]");
}

#[test]
fn the_window_limits_the_bytes_in_flight() {
    let mut node = leader(Config { max_size_per_msg: 7, max_inflight_bytes: 7, ..config() });
    let window = |node: &Node| node.status().progress.get(&2).map(|of| (of.inflights.bytes(), of.inflights.is_full()));
    propose(&mut node, "abc");
    assert_eq!(window(&node), Some((3, false)));
    propose(&mut node, "defg");
    assert_eq!(window(&node), Some((7, true)));
    acknowledge(&mut node, 2, 3);
    assert_eq!(window(&node), Some((4, false)));
}

#[test]
fn a_follower_is_sent_the_commit_index_once_and_only_if_it_can_use_it() {
    let mut node = new_leader(config());
    assert_eq!(appends(acknowledge(&mut node, 2, 2), 3), [], "the probe is still in flight");
    assert_eq!(appends(acknowledge(&mut node, 3, 2), 3), [(2, 0, 2)]);
    assert_eq!(appends(propose(&mut node, "a"), 3), [(2, 1, 2)]);
    assert_eq!(appends(acknowledge(&mut node, 2, 3), 3), [(3, 0, 3)]);
    propose(&mut node, "b");
    assert_eq!(acknowledge(&mut node, 3, 3), [], "it has been told");

    let mut node = leader(Config { max_inflight_msgs: 1, ..config() });
    propose(&mut node, "a");
    acknowledge(&mut node, 2, 3);
    assert_eq!(appends(acknowledge(&mut node, 3, 3), 3), [(3, 0, 3)], "its window was full");
}

#[test]
fn a_heartbeat_commits_no_more_than_the_follower_has() {
    let mut node = leader(config());
    propose(&mut node, "a");
    acknowledge(&mut node, 2, 3);
    assert_eq!(tick(&mut node, 1).iter().map(|beat| (beat.to, beat.commit)).collect::<Vec<_>>(), [(2, 3), (3, 2)]);
    assert_eq!(deliver(&mut node, from(2, HeartbeatResp, 2)), []);
    assert_eq!(appends(deliver(&mut node, from(3, HeartbeatResp, 2)), 3), [(3, 0, 3)]);
}

#[test]
fn an_unreachable_follower_is_probed_until_it_confirms_its_last_entry() {
    let mut node = leader(config());
    node.report_unreachable(2).expect("the member works");
    assert_eq!(progress(&node, 2), "StateProbe match=2 next=3");
    assert_eq!(appends(deliver(&mut node, from(2, HeartbeatResp, 2)), 2), [(2, 0, 2)]);
    acknowledge(&mut node, 2, 1);
    assert_eq!(progress(&node, 2), "StateProbe match=2 next=3", "an older answer proves nothing");
    assert_eq!(acknowledge(&mut node, 2, 2), []);
    assert_eq!(progress(&node, 2), "StateReplicate match=2 next=3");
}

#[test]
fn a_rejection_makes_the_leader_probe_again_but_never_below_the_match() {
    let mut node = leader(config());
    propose(&mut node, "a");
    propose(&mut node, "b");
    assert_eq!(reject(&mut node, 2, 2, 1), [], "the follower has acknowledged this index since");
    assert_eq!(appends(reject(&mut node, 2, 3, 2), 2), [(2, 2, 2)]);
    assert_eq!(progress(&node, 2), "StateProbe match=2 next=3 paused");
    assert_eq!(appends(reject(&mut node, 2, 2, 0), 2), [(2, 2, 2)]);
}

#[test]
fn a_follower_hints_at_its_last_entry_that_can_match() {
    let mut node = follower(config());
    deliver(&mut node, append(3, (1, 1), [entries(1, 2..=2), entries(3, 3..=4)].concat(), 2));
    let answer = deliver(&mut node, append(4, (2, 4), vec![], 2)).remove(0);
    assert_eq!((answer.reject, answer.index, answer.reject_hint, answer.log_term), (true, 4, 2, 1));
    let answer = deliver(&mut node, append(4, (0, 0), entries(1, 1..=1), 0)).remove(0);
    assert_eq!((answer.reject, answer.index), (false, 2), "an outdated append is answered with the commit index");
}

#[test]
fn the_result_of_a_snapshot_decides_where_probing_continues() {
    for (status, next) in [(SnapshotStatus::Finish, 5), (SnapshotStatus::Failure, 1)] {
        let mut node = sending_snapshot();
        node.report_snapshot(3, status).expect("the member works");
        assert_eq!(progress(&node, 3), format!("StateProbe match=0 next={next} paused"));
        node.report_snapshot(2, status).expect("the member works");
        assert_eq!(progress(&node, 2), "StateReplicate match=4 next=5", "it was sent no snapshot");
    }
}

#[test]
fn replication_continues_after_a_snapshot_once_the_logs_connect() {
    let mut node = sending_snapshot();
    acknowledge(&mut node, 3, 3);
    assert_eq!(progress(&node, 3), "StateSnapshot match=3 next=5 paused pendingSnap=4");
    acknowledge(&mut node, 3, 4);
    assert_eq!(progress(&node, 3), "StateReplicate match=4 next=5");
}

#[test]
fn uncommitted_proposals_are_limited_except_for_the_first_and_empty_ones() {
    let accepted = |proposals: &[&str]| {
        let mut node = leader(Config { max_uncommitted_entries_size: 4, ..config() });
        proposals.iter().map(|data| node.propose(*data).is_ok()).collect::<Vec<_>>()
    };
    assert_eq!(accepted(&["ab", "cd", "e"]), [true, true, false]);
    assert_eq!(accepted(&["abcde", "", "f"]), [true, true, false]);
    assert_eq!(leader(config()).propose_entries(Vec::new()), Err(Error::ProposalDropped));
}

#[test]
fn an_old_confirmation_does_not_release_a_later_read() {
    let mut node = leader(config());
    let confirm = |node: &mut Node, context: &Bytes| {
        node.step(Message { context: context.clone(), ..from(2, HeartbeatResp, 2) }).expect("it is a member");
        let reads = if node.has_ready() { node.ready().expect("the member works").read_states } else { Vec::new() };
        node.advance().expect("the member works");
        reads.into_iter().map(|read| (read.index, read.context)).collect::<Vec<_>>()
    };
    let mut earlier = Bytes::EMPTY;
    for read in ["a", "b"] {
        node.read_index(read).expect("the member works");
        let context = drive(&mut node).remove(0).context;
        assert_eq!(confirm(&mut node, &earlier), []);
        assert_eq!(confirm(&mut node, &context), [(2, read.into())]);
        earlier = context;
    }
}

#[test]
fn reads_wait_for_the_first_commit_of_a_new_leader_up_to_a_limit() {
    let mut node = new_leader(config());
    (0..4_097).for_each(|_| node.read_index("a").expect("the member works"));
    assert_eq!(drive(&mut node), []);
    let sent = acknowledge(&mut node, 2, 2);
    assert_eq!(sent.iter().filter(|message| message.kind == Heartbeat && message.to == 2).count(), 4_096);
}
