//! The plan of a storm: its clients and troubles, generated from the seed before it begins. Troubles are independent of
//! each other, so that a run can be repeated without some of them.

use core::fmt;

use sim::{Micros, Random};

/// The duration of the faults. A cluster also needs a second before them to elect its first leader, and some time after
/// them to recover.
pub const STORM: Micros = Micros::secs(12);

/// The target of a trouble, resolved when it begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Who {
    /// The leader.
    Leader,
    /// A follower, by its position, modulo their number.
    Follower(u32),
    /// Any machine, dead or alive, modulo their number.
    Node(u32),
}

/// A trouble: a fault, or an action of the administrator.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trouble {
    /// A process is killed, and restarted at the end.
    Crash {
        /// The target.
        who: Who,
        /// Whether writes that are not durable are lost.
        lose_unsynced: bool,
    },
    /// A machine loses power.
    PowerOff(Who),
    /// Every machine loses power.
    Blackout,
    /// A process receives SIGTERM.
    Terminate(Who),
    /// A process is paused.
    Pause(Who),
    /// A clock is stopped.
    StopClock(Who),
    /// A machine is isolated from all others, including clients.
    Isolate(Who),
    /// A machine is isolated from the other members, but not from clients. Optionally with a second member on its side.
    Split(Who, Option<Who>),
    /// A member does not receive messages from the others, but they receive its messages.
    Deafen(Who),
    /// The other members do not receive a member's messages, but it receives theirs.
    Mute(Who),
    /// The first member's messages do not reach the second one.
    CutOneWay(Who, Who),
    /// This many messages per million to a machine, or to all, are lost.
    Loss(Option<Who>, u32),
    /// This many messages per million to a machine, or to all, are duplicated.
    Duplicate(Option<Who>, u32),
    /// This many messages per million to a machine, or to all, are reordered.
    Reorder(Option<Who>, u32),
    /// Messages from a machine are delayed by up to this duration.
    Delay(Who, Micros),
    /// A disk takes this long for a write.
    SlowDisk(Who, Micros),
    /// The leadership is transferred.
    MoveLeader,
    /// The history is compacted up to this many revisions before the latest one.
    Compact(u32),
    /// A member is added, as a learner or a voter.
    Add {
        /// Whether it is added as a learner.
        learner: bool,
    },
    /// The learner is promoted.
    Promote,
    /// A member is removed.
    Remove(Who),
}

impl fmt::Display for Who {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Who::Leader => f.write_str("the leader"),
            Who::Follower(number) => write!(f, "follower {number}"),
            Who::Node(number) => write!(f, "node {number}"),
        }
    }
}

/// A trouble with its time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Planned {
    /// When it begins, counted from the cluster's first second.
    pub after: Micros,
    /// How long it lasts. One-time actions happen at the beginning.
    pub lasts: Micros,
    /// What it is.
    pub trouble: Trouble,
}

/// The behavior of a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// Reads, writes, deletes, and compares and swaps.
    Keys,
    /// Holds leases.
    Leases,
    /// Watches keys.
    Watches,
}

/// A client, with the seed of its behavior.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Role {
    /// The id of the client.
    pub client: u32,
    /// Its behavior.
    pub part: Part,
    /// The seed of its random numbers.
    pub seed: u64,
}

/// The plan of a storm.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Plan {
    /// The seed of the plan, which is also that of the network.
    pub seed: u64,
    /// The number of initial members.
    pub members: u32,
    /// The clients.
    pub roles: Vec<Role>,
    /// The troubles, sorted by time.
    pub troubles: Vec<Planned>,
}

/// Machines for members that are added later.
pub const SPARES: u32 = 2;

/// The probability of each kind of trouble, if the storm has that kind at all.
const KINDS: usize = 19;

impl Plan {
    /// Generates the storm of a seed. A storm only has some kinds of troubles, because a fault that is always mixed
    /// with all others is never tested on its own (A. Groce et al., "Swarm testing", 2012).
    pub fn new(seed: u64) -> Plan {
        let mut random = Random::new(seed ^ 0x0005_7012_u64.rotate_left(32));
        let members = [3, 3, 3, 3, 5, 5, 1][random.below(7) as usize];
        let roles = [Part::Keys, Part::Keys, Part::Keys, Part::Leases, Part::Watches, Part::Watches, Part::Watches];
        let role = |(client, part)| Role { client, part, seed: random.bits() };
        let roles = (1..).zip(roles).map(role).collect();
        let mut kinds: Vec<usize> = (0..KINDS).filter(|_| random.below(2) == 0).collect();
        if kinds.is_empty() {
            kinds.push(0);
        }
        let count = 3 + random.below(12);
        let troubles = (0..count).map(|_| {
            let kind = kinds[random.below(kinds.len() as u64) as usize];
            let after = Micros(random.below(STORM.0));
            let longest = [300_000, 1_500_000, 5_000_000][random.below(3) as usize];
            let lasts = Micros(50_000 + random.below(longest));
            Planned { after, lasts, trouble: trouble(kind, &mut random) }
        });
        let mut troubles: Vec<Planned> = troubles.collect();
        troubles.sort_by_key(|planned| planned.after);
        Plan { seed, members, roles, troubles }
    }

    /// Whether no clock is stopped, so that the expiry of leases can be checked.
    pub fn clocks_run(&self) -> bool {
        !self.troubles.iter().any(|planned| matches!(planned.trouble, Trouble::StopClock(_)))
    }

    /// Whether writes that are not durable can be lost.
    pub(crate) fn cuts_power(&self) -> bool {
        self.troubles.iter().any(|planned| {
            matches!(
                planned.trouble,
                Trouble::Crash { lose_unsynced: true, .. } | Trouble::PowerOff(_) | Trouble::Blackout
            )
        })
    }
}

fn who(random: &mut Random) -> Who {
    let number = random.below(8) as u32;
    match random.below(5) {
        0 | 1 => Who::Leader,
        2 => Who::Follower(number),
        _ => Who::Node(number),
    }
}

fn perhaps(random: &mut Random) -> Option<Who> {
    if random.below(3) == 0 { None } else { Some(who(random)) }
}

fn trouble(kind: usize, random: &mut Random) -> Trouble {
    let share = 10_000 + random.below(400_000) as u32;
    match kind {
        0 | 1 => Trouble::Crash { who: who(random), lose_unsynced: kind == 0 },
        2 if random.below(3) == 0 => Trouble::Blackout,
        2 => Trouble::PowerOff(who(random)),
        3 => Trouble::Terminate(who(random)),
        4 => Trouble::Pause(who(random)),
        5 if random.below(3) == 0 => Trouble::StopClock(who(random)),
        5 => Trouble::Pause(who(random)),
        6 => Trouble::Isolate(who(random)),
        7 | 8 => Trouble::Split(who(random), (random.below(3) == 0).then(|| who(random))),
        9 => Trouble::Deafen(who(random)),
        10 => Trouble::Mute(who(random)),
        11 => Trouble::CutOneWay(who(random), who(random)),
        12 => Trouble::Loss(perhaps(random), share),
        13 => Trouble::Duplicate(perhaps(random), share),
        14 => Trouble::Reorder(perhaps(random), share),
        15 => Trouble::Delay(who(random), Micros(random.below(400_000))),
        16 => Trouble::SlowDisk(who(random), Micros(random.below(300_000))),
        17 => match random.below(5) {
            0 | 1 => Trouble::Add { learner: true },
            2 => Trouble::Add { learner: false },
            3 => Trouble::Promote,
            _ => Trouble::Remove(who(random)),
        },
        _ if random.below(2) == 0 => Trouble::MoveLeader,
        _ => Trouble::Compact(random.below(20) as u32),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A kind that no seed generates would never be tested.
    #[test]
    fn a_hundred_seeds_have_every_kind_of_trouble() {
        let name = |planned: &Planned| format!("{:?}", planned.trouble).split(['(', ' ']).next().map(str::to_owned);
        let mut names: Vec<_> = (0..100).flat_map(|seed| Plan::new(seed).troubles).filter_map(|p| name(&p)).collect();
        names.sort_unstable();
        names.dedup();
        assert_eq!(names.len(), 21, "{names:?}");
    }
}
