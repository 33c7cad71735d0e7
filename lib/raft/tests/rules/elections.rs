//! Timers, votes, and messages from other terms.

use raft::MessageKind::*;
use raft::{ConfState, Config, Error, Event, LogLevel, MemStorage, Message, RawNode, ReadOnlyOption, Role};

use crate::*;

/// The kind, term and rejection of each message.
fn verdicts(messages: Vec<Message>) -> Vec<(MessageKind, u64, bool)> {
    messages.iter().map(|message| (message.kind, message.term, message.reject)).collect()
}

/// A request of a candidate whose log is as long as the voter's.
fn request(candidate: u64, kind: MessageKind, term: u64) -> Message {
    Message { log_term: 1, index: 1, ..from(candidate, kind, term) }
}

/// Recorded sessions depend on these numbers. They are the first of SplitMix64 for seed 0.
#[test]
fn election_timeouts_are_drawn_from_the_seed() {
    let mut node = follower(Config { seed: 0x9e37_79b9_7f4a_7c15, election_tick: 1_000, ..config() });
    for number in [0xe220_a839_7b1d_cdaf_u64, 0x6e78_9e6a_a1b9_65f4, 0x06c4_5d18_8009_454f] {
        assert_eq!(u64::from(node.basic_status().election_timeout), 1_000 + number % 1_000);
        node.campaign().expect("it is a voter");
    }
}

#[test]
fn a_voter_campaigns_when_its_timeout_has_passed_and_a_learner_never() {
    let mut node = follower(config());
    node.set_randomized_election_timeout(25);
    assert_eq!(tick(&mut node, 24), []);
    assert_eq!(verdicts(tick(&mut node, 1)), [(Vote, 2, false); 2]);
    let storage = MemStorage::with_conf_state(ConfState::new(vec![2], vec![1]));
    assert_eq!(tick(&mut RawNode::new(config(), storage).expect("a valid configuration"), 50), []);
}

#[test]
fn a_member_votes_for_one_candidate_per_term_and_repeats_that_vote() {
    let mut node = follower(config());
    for (candidate, kind, term, reject) in
        [(2, Vote, 2, false), (3, Vote, 2, true), (2, Vote, 2, false), (3, PreVote, 2, true), (3, PreVote, 3, false)]
    {
        let answer = if kind == Vote { VoteResp } else { PreVoteResp };
        assert_eq!(verdicts(deliver(&mut node, request(candidate, kind, term))), [(answer, term, reject)]);
    }
    assert_eq!(node.basic_status().hard_state.term, 2, "a pre-vote does not change the term");
}

#[test]
fn a_member_that_knows_the_leader_of_a_term_votes_for_nobody_in_it() {
    let mut node = follower(config());
    deliver(&mut node, from(2, Heartbeat, 2));
    assert_eq!(verdicts(deliver(&mut node, request(3, Vote, 2))), [(VoteResp, 2, true)]);
}

#[test]
fn requests_for_votes_are_ignored_for_one_election_timeout_after_a_heartbeat() {
    let mut node = follower(Config { check_quorum: true, ..config() });
    deliver(&mut node, from(2, Heartbeat, 1));
    node.set_randomized_election_timeout(19);
    tick(&mut node, 9);
    assert_eq!(deliver(&mut node, request(3, Vote, 2)), []);
    tick(&mut node, 1);
    assert_eq!(verdicts(deliver(&mut node, request(3, Vote, 2))), [(VoteResp, 2, false)]);
}

#[test]
fn a_follower_forgets_its_leader_unless_reads_rely_on_the_lease() {
    for (read_only_option, lead) in [(ReadOnlyOption::Safe, 0), (ReadOnlyOption::LeaseBased, 2)] {
        let mut node = follower(Config { check_quorum: true, read_only_option, ..config() });
        deliver(&mut node, from(2, Heartbeat, 1));
        node.forget_leader().expect("the member works");
        assert_eq!(node.basic_status().soft_state.lead, lead);
    }
}

#[test]
fn an_outdated_leader_is_answered_only_with_pre_vote_or_check_quorum() {
    for (pre_vote, check_quorum) in [(false, false), (true, false), (false, true)] {
        let mut node = follower(Config { pre_vote, check_quorum, ..config() });
        deliver(&mut node, from(2, Heartbeat, 3));
        let expected = Vec::from_iter((pre_vote || check_quorum).then_some((AppResp, 3, false)));
        assert_eq!(verdicts(deliver(&mut node, from(3, Heartbeat, 2))), expected);
        assert_eq!(verdicts(deliver(&mut node, request(3, PreVote, 2))), [(PreVoteResp, 3, true)]);
    }
}

#[test]
fn a_candidate_counts_only_answers_to_its_current_question() {
    let mut node = follower(Config { pre_vote: true, record_events: true, ..config() });
    node.campaign().expect("it is a voter");
    drive(&mut node);
    deliver(&mut node, from(2, VoteResp, 1));
    assert_eq!(role(&node), Role::PreCandidate);
    deliver(&mut node, from(2, PreVoteResp, 2));
    deliver(&mut node, from(3, PreVoteResp, 2));
    assert_eq!((role(&node), node.status().votes.len()), (Role::Candidate, 1));
    assert!(
        node.drain_events().any(|event| event == Event::VoteReceived { from: 2, term: 1, pre: true, granted: true })
    );
}

#[test]
fn a_rejected_pre_vote_reveals_the_later_term() {
    let mut node = follower(Config { pre_vote: true, ..config() });
    node.campaign().expect("it is a voter");
    deliver(&mut node, Message { reject: true, ..from(2, PreVoteResp, 5) });
    assert_eq!((role(&node), node.basic_status().hard_state.term), (Role::Follower, 5));
}

#[test]
fn a_candidate_drops_proposals_and_follows_the_winner_of_its_term() {
    let mut node = follower(config());
    node.campaign().expect("it is a voter");
    assert_eq!(node.propose("a"), Err(Error::ProposalDropped));
    drive(&mut node);
    node.set_log_level(Some(LogLevel::Debug));
    deliver(&mut node, from(2, TimeoutNow, 2));
    assert_eq!(
        log_lines(&mut node).pop().as_deref(),
        Some("DEBUG 1 [term 2 state StateCandidate] ignored MsgTimeoutNow from 2")
    );
    deliver(&mut node, from(2, Heartbeat, 2));
    assert_eq!((role(&node), node.basic_status().soft_state.lead), (Role::Follower, 2));
}

#[test]
fn a_leader_sends_heartbeats_at_their_interval() {
    let mut node = leader(Config { heartbeat_tick: 3, ..config() });
    assert_eq!([(); 6].map(|()| tick(&mut node, 1).len()), [0, 0, 2, 0, 0, 2]);
    assert_eq!(node.basic_status().election_timeout, 10);
}

#[test]
fn a_leader_steps_down_after_an_election_timeout_without_a_quorum() {
    let mut node = leader(Config { check_quorum: true, ..config() });
    tick(&mut node, 10);
    deliver(&mut node, from(2, HeartbeatResp, 2));
    tick(&mut node, 19);
    assert_eq!(role(&node), Role::Leader);
    assert_eq!((tick(&mut node, 1), role(&node)), (vec![], Role::Follower));
}

#[test]
fn a_transfer_is_given_up_after_an_election_timeout() {
    let mut node = leader(config());
    node.transfer_leader(2).expect("the member works");
    tick(&mut node, 9);
    assert_eq!(node.basic_status().lead_transferee, 2);
    tick(&mut node, 1);
    assert_eq!(node.basic_status().lead_transferee, 0);
}

#[test]
fn local_messages_and_answers_of_strangers_are_refused() {
    let mut node = follower(config());
    assert_eq!(node.step(from(2, Hup, 0)), Err(Error::StepLocalMessage));
    assert_eq!(node.step(from(9, AppResp, 1)), Err(Error::StepPeerNotFound));
}

#[test]
fn a_follower_forwards_requests_to_its_leader() {
    let mut node = follower(config());
    deliver(&mut node, from(2, Heartbeat, 1));
    for (kind, term) in [(Prop, 0), (TransferLeader, 1)] {
        let sent = deliver(&mut node, Message { entries: entries(0, 0..=0), ..from(3, kind, 1) });
        assert_eq!((sent[0].to, sent[0].from, sent[0].term), (2, 3, term));
    }
}
