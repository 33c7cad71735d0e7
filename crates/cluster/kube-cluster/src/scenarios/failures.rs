//! Several nodes that fail at once.

use super::large::{FIRST, nodes};
use kube_api::Object;
use kube_apiserver::testing::World;
use sim::{Fault, Micros, NodeId};
use std::ops::Range;

fn crash(world: &mut World, numbers: Range<u32>) {
    for number in numbers {
        world.fault(Fault::Crash { node: NodeId(FIRST + number), lose_unsynced: false });
    }
}

/// Whether a node has the taint that evicts its pods.
fn evicts(node: &Object) -> bool {
    node.list("/spec/taints").iter().any(|taint| taint["effect"] == "NoExecute")
}

/// After how many seconds each of the failed nodes evicts its pods, within two minutes.
fn evictions(world: &mut World, failed: Range<u32>) -> Vec<u64> {
    let mut seen = Vec::new();
    for seconds in 0..120 {
        let count =
            failed.clone().filter(|number| evicts(&world.get("nodes", "", &format!("n{number}")).expect("it exists")));
        let count = count.count();
        seen.resize(count, seconds);
        world.run(Micros::secs(1));
    }
    seen
}

#[test]
fn pods_are_evicted_from_one_failed_node_at_a_time() {
    let mut world = nodes(9);
    crash(&mut world, 1..5);
    let seen = evictions(&mut world, 1..5);
    let pauses: Vec<u64> = seen.windows(2).map(|pair| pair[1] - pair[0]).collect();
    assert!(pauses.len() == 3 && pauses.iter().all(|pause| (9..=11).contains(pause)), "{seen:?}");
}

#[test]
fn no_pods_are_evicted_when_most_nodes_of_a_small_zone_fail() {
    let mut world = nodes(5);
    crash(&mut world, 1..4);
    assert_eq!(evictions(&mut world, 1..4), Vec::<u64>::new());
}

#[test]
fn no_pods_are_evicted_while_no_node_responds() {
    let mut world = nodes(3);
    crash(&mut world, 0..3);
    assert_eq!(evictions(&mut world, 0..3), Vec::<u64>::new());
    world.fault(Fault::Restart { node: NodeId(FIRST), wipe: false });
    assert_eq!(evictions(&mut world, 0..3).len(), 2);
}
