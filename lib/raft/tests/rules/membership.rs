//! How a leader accepts and carries out membership changes.

use raft::{Changer, ConfChangeSingle, ConfChangeTransition, ConfChangeV2, Config, EntryKind, Error, Role, Tracker};

use crate::*;

fn change(words: &str) -> ConfChangeV2 {
    ConfChangeV2 { changes: ConfChangeSingle::parse_list(words).expect("valid changes"), ..ConfChangeV2::default() }
}

fn propose(node: &mut Node, change: ConfChangeV2) -> EntryKind {
    node.propose_conf_change(change).expect("the leader accepts it");
    drive(node);
    node.storage().log().last().expect("it was appended").kind
}

fn membership(node: &Node) -> String {
    node.status().membership.to_string()
}

#[test]
fn a_second_change_is_dropped_until_the_first_is_applied() {
    for (disable_conf_change_validation, second) in [(false, EntryKind::Normal), (true, EntryKind::ConfChangeV2)] {
        let mut node = leader(Config { disable_conf_change_validation, ..config() });
        assert_eq!(propose(&mut node, change("l4")), EntryKind::ConfChangeV2);
        assert_eq!(propose(&mut node, change("l5")), second);
    }
}

#[test]
fn a_joint_configuration_is_left_automatically_unless_it_is_explicit() {
    let mut node = leader(config());
    propose(&mut node, change("v4 l3"));
    acknowledge(&mut node, 2, 3);
    assert_eq!(membership(&node), "voters=(1 2 4)&&(1 2 3) learners_next=(3) autoleave");
    assert_eq!(node.basic_status().last_index, 4);
    acknowledge(&mut node, 2, 4);
    assert_eq!(membership(&node), "voters=(1 2 4) learners=(3)");

    let mut node = leader(config());
    propose(&mut node, ConfChangeV2 { transition: ConfChangeTransition::JointExplicit, ..change("r3") });
    acknowledge(&mut node, 2, 3);
    assert_eq!((membership(&node).as_str(), node.basic_status().last_index), ("voters=(1 2)&&(1 2 3)", 3));
}

#[test]
fn a_transfer_postpones_the_end_of_a_joint_configuration() {
    let mut node = leader(config());
    propose(&mut node, ConfChangeV2 { transition: ConfChangeTransition::JointImplicit, ..change("v4") });
    node.transfer_leader(3).expect("the member works");
    acknowledge(&mut node, 2, 3);
    let status = node.basic_status();
    assert_eq!((status.lead_transferee, status.applied, status.last_index), (3, 3, 3));
    tick(&mut node, 10);
    node.propose("a").expect("the transfer has been given up");
    drive(&mut node);
    acknowledge(&mut node, 2, 4);
    acknowledge(&mut node, 3, 4);
    assert_eq!(node.storage().log().last().map(|entry| (entry.index, entry.kind)), Some((5, EntryKind::ConfChangeV2)));
}

#[test]
fn a_follower_leaves_the_end_of_a_joint_configuration_to_the_leader() {
    let mut node = follower(config());
    let entry = Entry { term: 1, index: 2, kind: EntryKind::ConfChangeV2, data: change("v4 v5").encode() };
    let sent = deliver(&mut node, append(1, (1, 1), vec![entry], 2));
    assert_eq!(sent.iter().map(|message| message.kind).collect::<Vec<_>>(), [MessageKind::AppResp]);
}

#[test]
fn a_member_does_not_campaign_while_a_committed_change_is_not_applied() {
    let entry = Entry { term: 1, index: 4, kind: EntryKind::ConfChangeV2, data: change("v4").encode() };
    for (commit, expected) in [(3, Role::Candidate), (4, Role::Follower)] {
        // The limit makes it search the log entry by entry.
        let mut node = follower(Config { max_committed_size_per_ready: 1, ..config() });
        node.step(append(1, (1, 1), [entries(1, 2..=3), vec![entry.clone()]].concat(), commit))
            .expect("it is the leader");
        node.campaign().expect("the member works");
        assert_eq!(role(&node), expected);
    }
}

#[test]
fn removing_its_target_ends_a_transfer() {
    let mut node = leader(config());
    node.transfer_leader(3).expect("the member works");
    for (removal, transferee) in [("r2", 3), ("r3", 0)] {
        node.apply_conf_change(change(removal)).expect("a valid change");
        assert_eq!(node.basic_status().lead_transferee, transferee);
    }
}

#[test]
fn a_leader_without_a_vote_steps_down_only_if_it_is_configured_to() {
    for words in ["r1", "l1"] {
        let mut node = leader(Config { step_down_on_removal: true, ..config() });
        node.apply_conf_change(change(words)).expect("a valid change");
        assert_eq!(role(&node), Role::Follower, "{words}");
    }
    let mut node = leader(config());
    node.apply_conf_change(change("r1")).expect("a valid change");
    assert_eq!((role(&node), node.propose("a")), (Role::Leader, Err(Error::ProposalDropped)));
}

#[test]
fn an_inconsistent_membership_cannot_be_changed() {
    let refusal =
        |tracker: &Tracker| Changer::new(tracker, 1).change(&change("v1")).err().map(|error| error.to_string());
    let mut tracker = Tracker::new(1, 0);
    tracker.membership.auto_leave = true;
    assert_eq!(refusal(&tracker).as_deref(), Some("AutoLeave must be false when not joint"));
    tracker.membership.learners.insert(7);
    assert_eq!(refusal(&tracker).as_deref(), Some("no progress for 7"));
}
