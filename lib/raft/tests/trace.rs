//! The log lines, events and status of a member.

use raft::{ConfState, Config, Event, LogLevel, MemStorage, Message, MessageKind, RawNode, Role};

/// A voter in the group `voters`.
fn member(config: Config, voters: &[u64]) -> RawNode<MemStorage> {
    let storage = MemStorage::with_conf_state(ConfState::new(voters.to_vec(), Vec::new()));
    RawNode::new(Config { id: 1, pre_vote: false, ..config }, storage).expect("a member")
}

fn do_everything(node: &mut RawNode<MemStorage>) {
    while node.has_ready() {
        let ready = node.ready().expect("work to do");
        node.storage_mut().append(&ready.entries).expect("the next entries");
        node.advance().expect("no harm");
    }
}

#[test]
fn an_election_shows_as_events_in_order() {
    let mut node = member(Config { record_events: true, ..Config::default() }, &[1]);
    node.campaign().expect("a campaign");
    do_everything(&mut node);
    node.propose("a").expect("accepted");
    do_everything(&mut node);
    node.propose("b").expect("accepted");
    do_everything(&mut node);
    let events: Vec<_> = node.drain_events().collect();
    assert_eq!(
        events,
        [
            Event::ConfChanged { joint: false },
            Event::Became { role: Role::Follower, term: 0 },
            Event::Became { role: Role::Candidate, term: 1 },
            Event::VoteReceived { from: 1, term: 1, pre: false, granted: true },
            Event::Became { role: Role::Leader, term: 1 },
            Event::Leader { lead: 1, term: 1 },
            // The entry that begins every term, followed by the two proposed ones.
            Event::Committed { index: 3 },
        ]
    );
    assert_eq!(node.drain_events().count(), 0);
}

#[test]
fn a_vote_shows_as_an_event_with_its_verdict() {
    let mut node = member(Config { record_events: true, ..Config::default() }, &[1, 2, 3]);
    for from in [2, 3] {
        node.step(Message { from, term: 1, ..Message::new(MessageKind::Vote, 1) }).expect("handled");
    }
    let votes: Vec<_> = node.drain_events().filter(|event| matches!(event, Event::Voted { .. })).collect();
    let vote = |candidate, granted| Event::Voted { candidate, term: 1, pre: false, granted };
    assert_eq!(votes, [vote(2, true), vote(3, false)]);
}

#[test]
fn nothing_is_kept_unless_it_is_wanted() {
    let mut node = member(Config::default(), &[1]);
    node.campaign().expect("a campaign");
    do_everything(&mut node);
    assert_eq!((node.drain_log().count(), node.drain_events().count(), node.lost_lines()), (0, 0, 0));
}

#[test]
fn the_oldest_lines_go_when_nobody_takes_them() {
    let config = Config { log_level: Some(LogLevel::Info), trace_capacity: 2, ..Config::default() };
    let mut node = member(config, &[1, 2]);
    node.campaign().expect("a campaign");
    let lines: Vec<_> = node.drain_log().map(|line| line.text).collect();
    assert_eq!(lines, ["1 became candidate at term 1", "1 [logterm: 0, index: 0] sent MsgVote request to 2 at term 1"]);
    assert_eq!(node.lost_lines(), 4);
}

#[test]
fn members_that_share_a_seed_still_draw_different_timeouts() {
    let timeouts = |seed| -> Vec<u32> {
        let timeout = |id| {
            let storage = MemStorage::with_conf_state(ConfState::new(vec![1, 2, 3], Vec::new()));
            let node = RawNode::new(Config { id, seed, ..Config::default() }, storage).expect("a member");
            node.basic_status().election_timeout
        };
        (1..=5).map(timeout).collect()
    };
    for seed in 0..20 {
        let drawn = timeouts(seed);
        assert!(drawn.iter().all(|ticks| (10..20).contains(ticks)), "{drawn:?}");
        assert!(drawn.iter().any(|ticks| *ticks != drawn[0]), "{drawn:?}");
        assert_eq!(drawn, timeouts(seed));
    }
}

/// A leader of three members. The second one has the leader's whole log.
fn leader(config: Config) -> RawNode<MemStorage> {
    let mut node = member(config, &[1, 2, 3]);
    node.campaign().expect("a campaign");
    do_everything(&mut node);
    node.step(Message { from: 2, term: 1, ..Message::new(MessageKind::VoteResp, 1) }).expect("handled");
    do_everything(&mut node);
    node.step(Message { from: 2, term: 1, index: 1, ..Message::new(MessageKind::AppResp, 1) }).expect("handled");
    do_everything(&mut node);
    assert_eq!(node.basic_status().soft_state.role, Role::Leader);
    node
}

#[test]
fn a_leader_says_whom_it_does_not_know() {
    let mut node = leader(Config { log_level: Some(LogLevel::Debug), ..Config::default() });
    node.drain_log().for_each(drop);
    node.report_unreachable(9).expect("no harm");
    node.transfer_leader(9).expect("no harm");
    let lines: Vec<_> = node.drain_log().map(|line| line.text).collect();
    assert_eq!(lines, ["1 no progress available for 9"; 2]);
}

#[test]
fn an_empty_probe_holds_up_no_entries() {
    let mut node = leader(Config::default());
    node.report_unreachable(2).expect("no harm");
    // The follower is reachable again. It has every entry, so it gets an empty append.
    node.step(Message { from: 2, term: 1, ..Message::new(MessageKind::HeartbeatResp, 1) }).expect("handled");
    let sent = |node: &mut RawNode<MemStorage>| {
        let ready = node.ready().expect("work to do");
        node.storage_mut().append(&ready.entries).expect("the next entries");
        node.advance().expect("no harm");
        let appends = ready.messages.into_iter().filter(|m| (m.kind, m.to) == (MessageKind::App, 2));
        appends.map(|m| m.entries.len()).collect::<Vec<_>>()
    };
    assert_eq!(sent(&mut node), [0]);
    node.propose("a").expect("accepted");
    assert_eq!(sent(&mut node), [1]);
}
