//! The diagram of a cluster that the reader starts one component at a time.

use super::Known;
use protocol::{Nodes, Part, Program};

/// The parts that exist so far, or `None` once the cluster is complete.
///
/// A component exists from its first start, so one that you stop stays in the picture. A worker and its container
/// runtime appear with their kubelet.
pub fn existing_parts(cluster: &Known, nodes: Nodes, is_etcd_running: bool) -> Option<Vec<Part>> {
    let first_node = nodes.name(0);
    let mut parts = vec![Part::Learner, Part::Node(first_node.clone())];
    let mut has_etcd = is_etcd_running;

    for component in &cluster.components {
        match &component.part {
            // Its DaemonSet only runs when all other components do.
            Part::Process(Program::KubeProxy, _) => return None,
            Part::Process(Program::Runtime, _) => continue,
            Part::Process(Program::Kubelet, Some(node)) => {
                parts.push(Part::Node(node.clone()));
                parts.push(Program::Runtime.on(node));
            }
            Part::Process(Program::ApiServer, _) => has_etcd = true,
            _ => {}
        }
        parts.push(component.part.clone());
    }

    if has_etcd {
        parts.push(Part::Member(first_node));
    }
    Some(parts)
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocol::{ComponentView, KubernetesNews, Power};

    fn after_starting(parts: &[Part]) -> Option<Vec<Part>> {
        let view =
            |part: &Part| ComponentView { part: part.clone(), power: Power::Running, cut_off: false, election: None };
        let mut cluster = Known::default();
        cluster.take(KubernetesNews { components: parts.iter().map(view).collect(), ..KubernetesNews::default() });
        existing_parts(&cluster, Nodes::new(1, 2), false)
    }

    #[test]
    fn a_worker_appears_with_its_kubelet() {
        let shows_worker = |program: Program| {
            after_starting(&[program.on("worker1")]).is_some_and(|parts| parts.contains(&Part::Node("worker1".into())))
        };
        assert!(!shows_worker(Program::Runtime));
        assert!(shows_worker(Program::Kubelet));
    }

    #[test]
    fn a_stopped_etcd_stays_once_the_api_server_has_run() {
        let etcd = Part::Member("controlplane".into());
        assert!(after_starting(&[]).is_some_and(|parts| !parts.contains(&etcd)));
        assert!(after_starting(&[Program::ApiServer.all()]).is_some_and(|parts| parts.contains(&etcd)));
    }

    #[test]
    fn kube_proxy_completes_the_cluster() {
        assert_eq!(after_starting(&[Program::KubeProxy.on("worker1")]), None);
    }
}
