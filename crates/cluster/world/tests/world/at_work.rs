//! Worlds whose cluster already runs a workload when the learner starts.

use crate::stored::Page;
use calendar::micros::SECOND;
use driver::{Driver, KubernetesSupport};
use protocol::{FromWorld, Nodes, Session, Setup};
use sim::Drift;

fn fresh(nodes: Nodes) -> Session {
    Session::fresh(5, Setup::AtWork(nodes))
}

fn check_at_rest(nodes: Nodes, expected: &[&str]) {
    let mut page = Page::open(fresh(nodes));
    assert_eq!(page.lines_of(0, "kubectl get nodes --no-headers | awk '{print $1, $2}'"), expected);
    let pods = page.lines_of(0, "kubectl get pods --no-headers | awk '{print $1, $2, $3, $4}' | sed 's/-[^ ]*//'");
    assert_eq!(pods, ["web 1/1 Running 0"; 3]);
    let workers = page.lines_of(0, "kubectl get pods -o wide --no-headers | awk '{print $7}' | sort -u");
    assert!(workers.len() >= 2, "the pods are spread: {workers:?}");
    assert_eq!(page.lines_of(0, "kubectl get deployment web --no-headers | awk '{print $2, $3, $4}'"), ["3/3 3 3"]);
    let revision = "kubectl get configmaps,deployments,replicasets,pods -A -o yaml | grep resourceVersion | sort -u";
    let before = page.lines_of(0, revision);
    page.wait(20 * SECOND);
    assert_eq!(page.lines_of(0, revision), before, "nothing goes on in a cluster at rest");
}

#[test]
fn a_prepared_cluster_is_idle_with_three_running_pods() {
    check_at_rest(Nodes::FEW, &["controlplane Ready", "worker1 Ready", "worker2 Ready"]);
}

#[test]
fn a_prepared_cluster_can_have_three_control_plane_nodes() {
    let names = ["controlplane Ready", "controlplane2 Ready", "controlplane3 Ready", "worker1 Ready", "worker2 Ready"];
    check_at_rest(Nodes::HIGHLY_AVAILABLE, &names);
}

/// The hash of the trace when the learner starts, after a preparation that is interrupted after every `looks` budget
/// checks.
fn hash_at_first(looks: u32) -> (u64, u64) {
    let mut out = Vec::new();
    let mut driver = Driver::open(fresh(Nodes::FEW), &machine::maker(), Some(KubernetesSupport::kubeadm()), &mut out);
    while !out.contains(&FromWorld::Ready) {
        out.clear();
        let mut left = looks;
        let mut in_time = || {
            left = left.saturating_sub(1);
            left > 0
        };
        driver.pump(0, &mut in_time, &mut out);
    }
    (driver.world().now(), driver.world().trace_hash())
}

#[test]
fn interruptions_do_not_change_a_preparation() {
    assert_eq!(hash_at_first(3), hash_at_first(u32::MAX));
}

#[test]
fn a_session_in_a_prepared_cluster_can_be_replayed() {
    let mut page = Page::open(fresh(Nodes::FEW));
    let pods = page.run("kubectl get pods -o name");
    page.run(&format!("kubectl delete {}", pods[0]));
    page.run("kubectl rollout status deployment web");
    page.run(&format!("kubectl label {} picked=yes", pods[1]));
    let session = page.session.clone();
    let mut here = Page::open(session.clone());
    assert_eq!((&here.session, &here.differ), (&session, &Vec::new()), "nothing is told otherwise");
    let mut there = Page::open_drifting(session, Drift { chance: 0x5eed, pace: 2 });
    assert_eq!(there.differ, [], "every command ends as it did");
    let picked = "kubectl get pods -l picked=yes -o name";
    assert_eq!(here.lines_of(0, picked), [pods[1].clone()]);
    assert_eq!(there.lines_of(0, picked), [pods[1].clone()]);
}
