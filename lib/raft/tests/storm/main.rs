//! Storm tests: members crash, messages are lost, duplicated or delayed, and memberships change, while the invariants
//! must hold.

mod cluster;
mod member;

use cluster::{Cluster, Weather};

/// Runs one storm for each seed. Each weather has its own `offset`, so that the storms differ in more than that.
fn check(weather: Weather, offset: u64) {
    let mut progress = 0;
    for seed in sample::seeds(15).map(|seed| seed + offset) {
        let mut cluster = Cluster::new(seed, weather);
        let outcome = cluster.storm(1500).and_then(|()| cluster.calm());
        if let Err(what) = outcome {
            panic!("seed {seed}: {what}");
        }
        progress += cluster.applied();
    }
    assert!(progress > 100, "hardly anything was ever applied: {progress}");
}

const STORM: Weather = Weather { first_members: 3, asynchronous: false, membership: false, pre_vote: true };

#[test]
fn nothing_acknowledged_is_lost_when_members_crash_and_messages_go_astray() {
    check(STORM, 1);
    check(Weather { first_members: 5, ..STORM }, 1_000_001);
}

#[test]
fn nothing_acknowledged_is_lost_without_pre_vote() {
    check(Weather { pre_vote: false, ..STORM }, 2_000_001);
    check(Weather { first_members: 5, pre_vote: false, ..STORM }, 3_000_001);
}

#[test]
fn nothing_acknowledged_is_lost_while_the_membership_changes() {
    check(Weather { membership: true, ..STORM }, 4_000_001);
}

#[test]
fn a_removed_member_with_the_longest_log_can_block_elections() {
    let mut cluster = Cluster::new(152_950_081, Weather { membership: true, ..STORM });
    cluster.storm(1500).and_then(|()| cluster.calm()).expect("no harm");

    assert!(cluster.waits_for_former_voter());
}

#[test]
fn nothing_acknowledged_is_lost_when_writes_lag_behind() {
    check(Weather { asynchronous: true, membership: true, ..STORM }, 5_000_001);
}

#[test]
fn the_same_seed_gives_the_same_course_of_events() {
    let run = || {
        let mut cluster = Cluster::new(7, Weather { asynchronous: true, membership: true, ..STORM });
        cluster.storm(800).expect("no harm");
        cluster.course()
    };
    assert_eq!(run(), run());
}
