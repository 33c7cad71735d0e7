//! The notes a member writes to the trace.

use std::fmt;

use sim::{Digest, Payload};

/// A change in a member that is relevant for learners.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Note {
    /// The member changed its role.
    Became {
        /// The role.
        role: raft::Role,
        /// The term of the role.
        term: u64,
    },
    /// The member follows another leader; 0 for none.
    Leader {
        /// The leader.
        lead: u64,
        /// The term.
        term: u64,
    },
    /// The member answered a vote request.
    Voted {
        /// The candidate.
        candidate: u64,
        /// The requested term.
        term: u64,
        /// Whether it was a pre-vote.
        pre: bool,
        /// Whether the vote was granted.
        granted: bool,
    },
    /// The member appended entries to its log.
    Appended {
        /// The index of the first entry.
        first: u64,
        /// The index of the last entry.
        last: u64,
        /// The number of voting members, of which a majority has to store the entries.
        voters: usize,
    },
    /// The member advanced its commit index.
    Committed {
        /// The index.
        index: u64,
    },
    /// The member applied entries to its store.
    Applied {
        /// The index of the last entry.
        index: u64,
        /// The resulting revision.
        revision: i64,
        /// The revision before them, which is the same if they changed no key.
        before: i64,
    },
    /// A linearizable read was confirmed at this index.
    ReadConfirmed {
        /// The index.
        index: u64,
    },
    /// A lease expired, and the leader proposes to revoke it.
    LeaseExpired {
        /// The lease.
        lease: i64,
    },
    /// A snapshot replaced the member's log.
    SnapshotInstalled {
        /// The snapshot's index.
        index: u64,
    },
    /// The member sends its state to another one that lags too far behind.
    SnapshotSent {
        /// The receiver.
        to: u64,
        /// The snapshot's index.
        index: u64,
    },
    /// The membership changed.
    Members {
        /// A description of the change.
        change: String,
    },
    /// The member's process started.
    Started {
        /// Whether it continues from its own disk instead of starting as a new member.
        restarted: bool,
    },
    /// The member has to stop.
    Failed {
        /// The reason.
        reason: String,
    },
}

impl Payload for Note {
    fn digest(&self, digest: &mut Digest) {
        let words: [u64; 5] = match self {
            Note::Became { role, term } => [1, *role as u64, *term, 0, 0],
            Note::Leader { lead, term } => [2, *lead, *term, 0, 0],
            Note::Voted { candidate, term, pre, granted } => {
                [3, *candidate, *term, u64::from(*pre), u64::from(*granted)]
            }
            Note::Appended { first, last, .. } => [4, *first, *last, 0, 0],
            Note::Committed { index } => [5, *index, 0, 0, 0],
            Note::Applied { index, revision, .. } => [6, *index, revision.cast_unsigned(), 0, 0],
            Note::ReadConfirmed { index } => [7, *index, 0, 0, 0],
            Note::LeaseExpired { lease } => [8, lease.cast_unsigned(), 0, 0, 0],
            Note::SnapshotInstalled { index } => [9, *index, 0, 0, 0],
            Note::SnapshotSent { to, index } => [10, *to, *index, 0, 0],
            Note::Members { change } => {
                digest.str(change);
                [11, 0, 0, 0, 0]
            }
            Note::Started { restarted } => [12, u64::from(*restarted), 0, 0, 0],
            Note::Failed { reason } => {
                digest.str(reason);
                [13, 0, 0, 0, 0]
            }
        };
        words.iter().for_each(|word| digest.u64(*word));
    }
}

fn role(role: raft::Role) -> &'static str {
    match role {
        raft::Role::Follower => "follower",
        raft::Role::Candidate => "candidate",
        raft::Role::Leader => "leader",
        raft::Role::PreCandidate => "pre-candidate",
    }
}

impl fmt::Display for Note {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Note::Became { role: new, term } => write!(f, "became {} at term {term}", role(*new)),
            Note::Leader { lead: 0, term } => write!(f, "knows no leader at term {term}"),
            Note::Leader { lead, term } => write!(f, "follows {lead:x} at term {term}"),
            Note::Voted { candidate, term, pre, granted } => write!(
                f,
                "{} {} to {candidate:x} for term {term}",
                if *granted { "gave" } else { "refused" },
                if *pre { "a pre-vote" } else { "its vote" },
            ),
            Note::Appended { first, last, .. } if first == last => write!(f, "appended entry {first}"),
            Note::Appended { first, last, .. } => write!(f, "appended entries {first} to {last}"),
            Note::Committed { index } => write!(f, "committed up to {index}"),
            Note::Applied { index, revision, .. } => write!(f, "applied up to {index}: revision {revision}"),
            Note::ReadConfirmed { index } => write!(f, "read index {index} confirmed"),
            Note::LeaseExpired { lease } => write!(f, "lease {lease:x} expired"),
            Note::SnapshotInstalled { index } => write!(f, "installed a snapshot at {index}"),
            Note::SnapshotSent { to, index } => write!(f, "sends {to:x} a snapshot at {index}"),
            Note::Members { change } => f.write_str(change),
            Note::Started { restarted: true } => f.write_str("restarted from its disk"),
            Note::Started { restarted: false } => f.write_str("started as a new member"),
            Note::Failed { reason } => write!(f, "stopped: {reason}"),
        }
    }
}
