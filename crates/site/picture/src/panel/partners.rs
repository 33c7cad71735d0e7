//! Whom a component talks to, and about what.

use crate::component::Family;
use protocol::{Nodes, Part, Program};

/// The components that `name` calls, each with the purpose.
pub fn called(name: &Part, nodes: Option<Nodes>, members: &[String]) -> Vec<(Part, &'static str)> {
    let node = name.node().unwrap_or_default();
    let layout = nodes.unwrap_or_default();
    let local = layout.part(Program::ApiServer, node);
    let api = if layout.is_highly_available() && !Nodes::is_control_plane(node) { Part::Balancer } else { local };
    let to_members = |why| {
        members
            .iter()
            .filter(|member| name.member() != Some(member))
            .map(|member| (Part::Member(member.clone()), why))
            .collect()
    };
    match Family::of(name) {
        _ if matches!(name, Part::Service { .. }) => Vec::new(),
        Family::Learner if nodes.is_none() => to_members("read and write keys with etcdctl"),
        Family::Learner => vec![(api, "send the requests of kubectl")],
        Family::ApiServer => {
            let own = members.iter().find(|member| *member == node).or(members.first());
            let store = own.map(|member| (Part::Member(member.clone()), "store objects and watch them"));
            let kubelet = (
                Program::Kubelet.on(&layout.name(layout.count() - 1)),
                "get logs and run commands, as it does with every kubelet",
            );
            store.into_iter().chain([kubelet]).collect()
        }
        Family::Scheduler => vec![(api, "watch pods without a node, and bind each to one")],
        Family::ControllerManager => vec![(api, "watch objects, and create or delete others")],
        Family::Kubelet => vec![
            (api, "watch the pods of its node, and report their status"),
            (Program::Runtime.on(node), "start and stop containers"),
        ],
        Family::KubeProxy => vec![(api, "watch Services and their endpoints")],
        Family::Balancer => (0..u32::from(layout.control_planes))
            .map(|index| (layout.part(Program::ApiServer, &layout.name(index)), "forward connections"))
            .collect(),
        Family::Etcd => to_members("replicate the log and elect a leader"),
        Family::Runtime | Family::Node => Vec::new(),
    }
}

/// Who calls a component.
pub fn callers(name: &Part, has_kubernetes: bool) -> Option<&'static str> {
    Some(match Family::of(name) {
        Family::ApiServer => "kubectl, the scheduler, the controller manager, and every kubelet and kube-proxy",
        Family::Balancer => "kubectl, and the kubelets and kube-proxies of the workers",
        Family::Etcd if has_kubernetes => "the API server, and no other component",
        Family::Etcd => "clients such as etcdctl",
        Family::Runtime => "the kubelet of its node",
        Family::Kubelet => "the API server, for logs and exec",
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn workers_reach_several_api_servers_through_the_load_balancer() {
        let first =
            |name: &str, nodes| called(&name.into(), Some(nodes), &["controlplane".into()]).remove(0).0.to_string();
        assert_eq!(first("kubelet worker1", Nodes::FEW), "kube-apiserver");
        assert_eq!(first("kubelet worker1", Nodes::HIGHLY_AVAILABLE), "load balancer");
        assert_eq!(first("kube-scheduler controlplane2", Nodes::HIGHLY_AVAILABLE), "kube-apiserver controlplane2");
        assert_eq!(first("kube-apiserver", Nodes::FEW), "controlplane");
    }
}
