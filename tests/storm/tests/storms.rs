//! Runs a few storms in every test run; `cargo xtask storm` runs thousands.

use sim::Micros;
use storm::plan::{Part, Plan, Planned, Role, Trouble, Who};
use storm::run::{Options, run};

#[test]
fn no_storm_breaks_a_promise() {
    let options = Options::default();
    let (mut answered, mut unknown) = (0, 0);
    for seed in sample::seeds(30) {
        let course = run(&Plan::new(seed), &options);
        if let Some(violation) = &course.violation {
            panic!("seed {seed}: {violation}\nTo see it told: cargo xtask storm --seeds 1 --from {seed}");
        }
        answered += course.counts().0;
        unknown += course.counts().1;
    }
    // A cluster that never answers violates no guarantee, and one without disruptions proves nothing.
    assert!(answered > 2_000 && unknown > 5, "{answered} calls answered, {unknown} without an answer");
}

/// Of two voters, one is removed and the other loses power before it has stored the commit index. It then waits for the
/// removed one, as in etcd. Only a learner knows better.
#[test]
fn a_voter_that_has_forgotten_a_removal_is_no_violation_even_if_a_learner_knows_of_it() {
    assert_eq!(violation(2_100_177_527), None);
}

/// Two calls without a response may have written different keys before a range is deleted. Only the silence of a
/// watcher shows which one did.
#[test]
fn the_keys_of_a_deleted_range_are_inferred_from_what_watchers_did_not_see() {
    assert_eq!(violation(2_100_298_257), None);
}

/// A single member crashes while it adds a second one, commits the addition after its restart, and loses its quorum.
#[test]
fn an_added_member_is_started_although_there_is_no_leader() {
    assert_eq!(violation(2_100_313_428), None);
}

/// A lease expires after the last linearizable read, and a delayed local read sees that revision.
#[test]
fn a_local_read_may_be_the_only_sign_of_the_last_revision() {
    assert_eq!(violation(2_200_243_288), None);
}

/// A leader is cut off. Its successor revokes a lease and crashes, and the old leader still renews the lease. As in
/// etcd, renewals do not go through the log.
#[test]
fn a_former_leader_may_renew_a_lease_while_its_successor_is_down() {
    assert_eq!(violation(2_200_335_788), None);
}

fn violation(seed: u64) -> Option<String> {
    run(&Plan::new(seed), &Options::default()).violation.map(|violation| violation.to_string())
}

#[test]
fn the_same_seed_gives_the_same_storm() {
    let hash = || run(&Plan::new(7), &Options::default()).hash;
    assert_eq!(hash(), hash());
}

#[test]
fn a_storm_takes_the_same_course_without_the_hash() {
    let course = |hash| {
        let course = run(&Plan::new(7), &Options { hash, ..Options::default() });
        (course.events, course.revision, format!("{:?}", course.history.calls))
    };
    assert_eq!(course(false), course(true));
}

/// The learner is paused before it can publish its name, and the voter that is added next has none yet either. Without
/// the voter, the cluster has no quorum.
#[test]
fn a_member_joins_while_another_has_no_name_yet() {
    let at = |after, lasts, trouble| Planned { after: Micros::millis(after), lasts: Micros::millis(lasts), trouble };
    let troubles = vec![
        at(1_000, 0, Trouble::Add { learner: true }),
        at(1_002, 5_000, Trouble::Pause(Who::Follower(0))),
        at(2_000, 0, Trouble::Add { learner: false }),
    ];
    let roles = vec![Role { client: 1, part: Part::Keys, seed: 1 }];
    let course = run(&Plan { seed: 1, members: 1, roles, troubles }, &Options::default());
    assert!(
        course.violation.is_none(),
        "{}",
        course.violation.map(|violation| violation.to_string()).unwrap_or_default()
    );
    assert_eq!(course.sim.nodes().count(), 3);
}
