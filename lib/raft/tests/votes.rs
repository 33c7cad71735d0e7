//! The conditions for granting a vote.

use raft::{ConfState, Config, Entry, EntryId, Event, MemStorage, Message, MessageKind, RawNode};

/// A voter whose log ends with entry 3 of term 2.
fn voter() -> RawNode<MemStorage> {
    let mut storage = MemStorage::with_conf_state(ConfState::new(vec![1, 2], Vec::new()));
    let entries = [(1, 1), (1, 2), (2, 3)].map(|(term, index)| Entry { term, index, ..Entry::default() });
    storage.append(&entries).expect("the next entries");
    RawNode::new(Config { id: 1, record_events: true, ..Config::default() }, storage).expect("a member")
}

#[test]
fn a_vote_goes_to_a_log_of_a_later_term_or_of_the_same_term_and_no_shorter() {
    let candidates =
        [(1, 3, false), (1, 9, false), (2, 2, false), (2, 3, true), (2, 4, true), (3, 1, true), (3, 3, true)];
    for (term, index, granted) in candidates {
        let mut voter = voter();
        let ask = Message { from: 2, term: 4, log_term: term, index, ..Message::new(MessageKind::Vote, 1) };
        voter.step(ask).expect("handled");
        let votes: Vec<_> = voter.drain_events().filter(|event| matches!(event, Event::Voted { .. })).collect();
        let vote = Event::Voted { candidate: 2, term: 4, pre: false, granted };
        assert_eq!(votes, [vote], "a log that ends with {:?}", EntryId { term, index });
    }
}
