//! The cluster on which the cases of `kubectl` were recorded.

use crate::kubernetes;
use calendar::micros::SECOND;
use world::{Operation, World};

/// Moves the CoreDNS pod of a worker to a node without one. A kubelet reports within ten seconds that its node is
/// schedulable again.
const DRAIN_WORKER1: &str =
    "kubectl drain worker1 --ignore-daemonsets && sleep 20 && kubectl uncordon worker1 && sleep 20";
const DRAIN_WORKER2: &str =
    "kubectl drain worker2 --ignore-daemonsets && sleep 20 && kubectl uncordon worker2 && sleep 20";

/// The manifests of the recorded control plane had no probes, so the API server kept running without etcd.
const NO_PROBE: &str = "sed -i '/livenessProbe:/,/timeoutSeconds:/d' /etc/kubernetes/manifests/kube-apiserver.yaml && \
                        sleep 60";

/// The recorded cluster lacked this binding of kubeadm. Only the cases that list bindings delete it, because
/// `kubectl logs` needs it.
const NO_KUBELET_BINDING: &str = "kubectl delete clusterrolebinding kubeadm:apiserver-kubelet-client";

/// What had been done to the recorded cluster. worker1 had been drained, so the CoreDNS pods were on worker2 and the
/// control plane. The cluster had been set up without the objects that `kubeadm` adds for other nodes to join, and its
/// configuration had been applied with `kubectl`.
const HISTORY: &[&str] = &[
    DRAIN_WORKER1,
    "kubectl delete clusterrole,clusterrolebinding system:coredns kubeadm:get-nodes",
    "kubectl delete clusterrolebinding kubeadm:kubelet-bootstrap kubeadm:node-autoapprove-bootstrap \
     kubeadm:node-autoapprove-certificate-rotation",
    "kubectl delete role,rolebinding -n kube-system kube-proxy kubeadm:kubelet-config kubeadm:nodes-kubeadm-config",
    "kubectl delete role,rolebinding -n kube-public kubeadm:bootstrap-signer-clusterinfo",
    "kubectl delete configmap -n kube-public cluster-info",
    "kubectl delete configmap -n kube-system kubelet-config",
    r#"kubectl patch configmap kube-proxy -n kube-system --type=json -p '[{"op":"remove","path":"/data/kubeconfig.conf"}]'"#,
    "kubectl get configmap kubeadm-config -n kube-system -o jsonpath='{.data.ClusterConfiguration}' > /tmp/configuration",
    "kubectl create configmap kubeadm-config -n kube-system --from-file=ClusterConfiguration=/tmp/configuration \
     --dry-run=client -o yaml | kubectl apply -f -",
    "rm /tmp/configuration",
];

/// What had also been done before single cases.
const HISTORY_OF_CASES: &[(&str, &[&str])] = &[
    ("clusterrole", &[NO_KUBELET_BINDING]),
    ("cordoned-daemonset", &[DRAIN_WORKER2]),
    ("describe-node", &[DRAIN_WORKER2]),
    ("drain", &[DRAIN_WORKER2]),
    ("etcd-down", &[NO_PROBE]),
    ("events-basic", &[DRAIN_WORKER2, DRAIN_WORKER1, DRAIN_WORKER2]),
    ("system-sa-and-roles", &[NO_KUBELET_BINDING]),
];

/// The recorded cluster at rest. It was older than the retention period of events.
pub fn cluster() -> World {
    let mut world = kubernetes::world(1);
    world.wait_until_quiet(3 * SECOND, 120 * SECOND);
    // The scheduler had been started three times, which its lease shows.
    for _ in 0..2 {
        let scheduler = || "kube-scheduler".to_owned();
        world.operate(&Operation::Stop(scheduler()));
        pass(&mut world, 2 * SECOND);
        world.operate(&Operation::Start(scheduler()));
        pass(&mut world, 20 * SECOND);
    }
    for line in HISTORY {
        type_and_wait(&mut world, line, 90 * SECOND);
    }
    world.wait_until_quiet(3 * SECOND, 120 * SECOND);
    type_and_wait(&mut world, "kubectl delete events --all --all-namespaces", 10 * SECOND);
    world
}

/// Continues the history of the cluster up to a case. Each began with an empty namespace `default`.
pub fn prepare(world: &mut World, case: &str) {
    let Some((_, history)) = HISTORY_OF_CASES.iter().find(|(name, _)| *name == case) else { return };
    for line in *history {
        type_and_wait(world, line, 90 * SECOND);
    }
    world.wait_until_quiet(3 * SECOND, 120 * SECOND);
    type_and_wait(world, "kubectl delete events --all", 10 * SECOND);
}

fn pass(world: &mut World, micros: u64) {
    let until = world.now() + micros;
    world.run_until(until);
}

fn type_and_wait(world: &mut World, line: &str, limit: u64) {
    let session = world.log_in();
    let job = world.exec(line, session);
    let limit = world.now() + limit;
    world.run_while(limit, &mut || job.code().is_none());
}
