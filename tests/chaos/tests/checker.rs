//! Tests the checker with objects that are written to the store directly.

use calendar::micros::SECOND;
use chaos::always::Checker;
use invariants::Objects;
use protocol::Nodes;
use world::{World, WorldSetup};

/// Writes the objects to their keys, checks the store after each, and returns the first violation.
fn complaint(writes: &[(&str, &str)]) -> Option<String> {
    let mut world = World::new(1, &WorldSetup::of_members(1), &machine::maker());
    assert!(world.wait_until_settled(30 * SECOND));
    let session = world.log_in();
    let mut checker = Checker::default();
    writes.iter().find_map(|(key, object)| {
        let job = world.exec(&format!("etcdctl put /registry/{key} '{object}'"), session);
        let limit = world.now() + 10 * SECOND;
        world.run_while(limit, &mut || job.code().is_none());
        assert_eq!(job.code(), Some(0), "{key}");
        checker.look(&world).err()
    })
}

fn pod(uid: &str, node: &str, phase: &str, address: &str) -> String {
    format!(
        r#"{{"metadata":{{"namespace":"default","name":"{uid}","uid":"{uid}"}},"spec":{{"nodeName":"{node}"}},"status":{{"phase":"{phase}","podIP":"{address}"}}}}"#
    )
}

#[test]
fn a_pod_stays_on_its_node_and_does_not_come_back() {
    let (pending, running) = (pod("a", "", "Pending", ""), pod("a", "worker1", "Running", "10.0.0.1"));
    let (moved, over) = (pod("a", "worker2", "Running", "10.0.0.1"), pod("a", "worker1", "Failed", "10.0.0.1"));
    let key = "pods/default/a";
    assert_eq!(complaint(&[(key, &pending), (key, &running), (key, &over)]), None);
    let words = complaint(&[(key, &running), (key, &moved)]);
    assert_eq!(words.as_deref(), Some("pod default/a went from worker1 to \"worker2\""));
    let words = complaint(&[(key, &running), (key, &over), (key, &running)]);
    assert_eq!(words.as_deref(), Some("pod default/a had ended and is Running again"));
}

#[test]
fn two_living_pods_do_not_share_an_address() {
    let one = pod("a", "worker1", "Running", "10.0.0.1");
    let (other, over) = (pod("b", "worker2", "Running", "10.0.0.1"), pod("b", "worker2", "Succeeded", "10.0.0.1"));
    assert_eq!(complaint(&[("pods/default/a", &one), ("pods/default/b", &over)]), None);
    // The first pod has not changed since the last check, and still counts.
    let words = complaint(&[("pods/default/a", &one), ("services/specs/default/s", "{}"), ("pods/default/b", &other)]);
    assert_eq!(words.as_deref(), Some("two pods have the address 10.0.0.1: default/a and default/b"));
}

#[test]
fn a_generation_only_grows() {
    let of = |generation: i64, observed: i64| {
        format!(
            r#"{{"metadata":{{"namespace":"default","name":"d","uid":"d","generation":{generation}}},"status":{{"observedGeneration":{observed}}}}}"#
        )
    };
    let key = "deployments/default/d";
    assert_eq!(complaint(&[(key, &of(1, 0)), (key, &of(2, 2))]), None);
    let words = complaint(&[(key, &of(2, 1)), (key, &of(1, 1))]);
    assert_eq!(words.as_deref(), Some("default/d has gone from generation 2 back to 1"));
    let words = complaint(&[(key, &of(2, 3))]);
    assert_eq!(words.as_deref(), Some("default/d observes generation 3, but has 2"));
}

#[test]
fn the_machines_only_agree_with_the_current_objects() {
    let mut world = World::at_work(1, Nodes::FEW, &machine::maker(), world::Kubernetes::kubeadm()).expect("it starts");
    for (change, complaint) in [
        ("kubectl run extra --image=nginx", "default/extra, which is none of its pods"),
        ("kubectl expose pod extra --port=80", "the rules on"),
        ("kubectl delete service extra", "to {} instead of"),
        ("kubectl delete pod extra", "does not run it"),
    ] {
        let outdated = Objects::of(&world);
        let _job = world.begin(change);
        world.run_until(world.now() + 10 * SECOND);

        assert_eq!(Objects::of(&world).check_machines(&world), Ok(()), "{change}");
        let found = outdated.check_machines(&world);
        assert!(found.as_ref().is_err_and(|found| found.contains(complaint)), "{change}: {found:?}");
    }
}
