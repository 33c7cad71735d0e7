//! The times at which leases expire, are reported, and get checkpoints.

use calendar::micros::SECOND;
use etcd::lease::{Lessor, MAX_TTL, Renewal, min_ttl};
use etcd::rpc::*;
use sim::Micros;

use super::IDS;
use crate::common::cluster;

/// A lessor that became the primary at time 0, with leases numbered from 1.
fn primary(with_checkpoints: bool, ttls: impl IntoIterator<Item = i64>) -> Lessor {
    let mut lessor = Lessor::new(1);
    if with_checkpoints {
        lessor.enable_checkpoints();
    }
    for (id, ttl) in (1..).zip(ttls) {
        lessor.grant(0, id, ttl).expect("the id is new");
    }
    lessor.promote(0, 0);
    lessor
}

fn due(lessor: &mut Lessor, seconds: u64) -> Vec<(i64, i64)> {
    lessor.due_checkpoints(seconds * SECOND).iter().map(|lease| (lease.id, lease.remaining_ttl)).collect()
}

#[test]
fn a_lease_lives_between_one_and_a_half_elections_and_the_maximum() {
    assert_eq!(
        [(100_000, SECOND), (100_000, 5 * SECOND), (SECOND, 10 * SECOND)]
            .map(|(beat, election)| min_ttl(beat, election)),
        [2, 8, 15]
    );
    let mut lessor = Lessor::new(2);
    assert!(lessor.is_empty() && !lessor.is_primary());
    assert_eq!(lessor.grant(0, 1, MAX_TTL + 1), Err(errors::lease_ttl_too_large()));
    assert_eq!((lessor.grant(0, 1, MAX_TTL), lessor.grant(0, 2, 1)), (Ok(MAX_TTL), Ok(2)));
    lessor.promote(0, 0);
    assert_eq!((lessor.is_empty(), lessor.len(), lessor.is_primary()), (false, 2, true));
}

#[test]
fn an_expired_lease_is_reported_every_three_seconds() {
    let mut lessor = primary(false, [10]);
    let times = [10 * SECOND - 1, 10 * SECOND, 13 * SECOND - 1, 13 * SECOND];
    assert_eq!(times.map(|now| lessor.expired(now).len()), [0, 1, 0, 1]);
}

#[test]
fn at_most_500_leases_are_reported_at_a_time() {
    let mut lessor = primary(false, [10; 501]);
    assert_eq!([(); 3].map(|()| lessor.expired(10 * SECOND).len()), [500, 1, 0]);
}

#[test]
fn a_new_primary_spreads_only_leases_that_expire_within_the_same_second() {
    let delayed = |groups: &[(i64, usize)]| {
        let ttls: Vec<i64> = groups.iter().flat_map(|(ttl, count)| vec![*ttl; *count]).collect();
        let lessor = primary(false, ttls.clone());
        (1..).zip(ttls).filter(|(id, ttl)| lessor.expiry(*id) != Some(ttl.unsigned_abs() * SECOND)).count()
    };
    assert_eq!(delayed(&[(10, 999)]), 0);
    assert_eq!(delayed(&[(10, 1_000)]), 250);
    assert_eq!(delayed(&[(10, 500), (11, 500)]), 1, "the delayed lease ends the window");
    assert_eq!(delayed(&[(10, 500), (12, 500)]), 0);
    assert_eq!(delayed(&[(5, 1), (10, 500), (11, 500), (20, 500)]), 1);
    assert_eq!(delayed(&[(10, 800), (20, 200)]), 50);
}

#[test]
fn only_leases_of_more_than_five_minutes_get_checkpoints() {
    let mut lessor = primary(true, [300, 301, 1_000]);
    assert_eq!(due(&mut lessor.clone(), 299), []);
    assert_eq!(due(&mut lessor.clone(), 300), [(2, 1), (3, 700)]);
    assert_eq!(due(&mut lessor.clone(), 301), [(3, 699)], "an expired lease needs none");
    lessor.renew(300 * SECOND, 3);
    assert_eq!(due(&mut lessor, 300), [(2, 1)], "nor does one with its full time");
    assert_eq!(due(&mut primary(false, [1_000]), 300), []);
    assert_eq!(due(&mut primary(true, [1_000; 1_001]), 310).len(), 1_000, "the most in one proposal");
}

#[test]
fn a_new_term_starts_the_schedule_of_checkpoints_again() {
    let mut lessor = primary(true, [1_000]);
    lessor.demote();
    lessor.promote(100 * SECOND, 0);
    assert_eq!((due(&mut lessor, 300), due(&mut lessor, 400)), (vec![], vec![(1, 700)]));
}

#[test]
fn a_checkpoint_shortens_a_lease_until_it_is_renewed() {
    for enabled in [true, false] {
        let mut lessor = primary(enabled, [1_000]);
        lessor.checkpoint(0, LeaseCheckpoint { id: 1, remaining_ttl: 700 });
        lessor.promote(0, 0);
        assert_eq!(lessor.expiry(1), Some(700 * SECOND));
        assert_eq!(lessor.renew(0, 1), Renewal::Renewed { ttl: 1_000, clear_checkpoint: enabled });
        assert_eq!(lessor.renew(0, 1), Renewal::Renewed { ttl: 1_000, clear_checkpoint: false });
    }
}

#[test]
fn generated_lease_ids_consist_of_member_start_time_and_counter() {
    let mut cluster = cluster(3, 1);
    let start = cluster.server(0).config().epoch * 1_000;
    for node in 0..3 {
        let [first, second] = [(); 2].map(|()| match cluster.call(node, LeaseGrantRequest { id: 0, ttl: 60 }) {
            Ok(Response::LeaseGrant(lease)) => lease.id.cast_unsigned(),
            other => panic!("a grant is answered by {other:?}"),
        });
        assert_eq!((first >> 48, first >> 8 & 0xff_ffff_ffff), (IDS[node as usize] & 0x7fff, start & 0xff_ffff_ffff));
        assert_eq!(second, first + 2, "the proposal takes an id, too");
    }
}

#[test]
fn the_leader_looks_for_expired_leases_twice_a_second() {
    let mut cluster = cluster(1, 1);
    for id in 1..=10 {
        cluster.call(0, LeaseGrantRequest { id, ttl: 2 }).expect("the member runs");
        cluster.run(Micros::millis(100));
    }
    let mut counts = Vec::new();
    for _ in 0..30 {
        cluster.run(Micros::millis(100));
        counts.push(cluster.server(0).view().leases);
    }
    counts.dedup();
    assert!(matches!(counts[..], [10, _, 0] | [10, _, _, 0]), "{counts:?}");
}
