//! What is always true of a component.

use crate::component::Family;
use protocol::Program;
use protocol::decisions::Component;

pub struct Profile {
    pub short_name: &'static str,
    pub name: &'static str,
    /// Continues the name to a sentence.
    pub job: &'static str,
    /// What happens while it is down.
    pub outage: &'static str,
    pub family: Family,
}

pub fn profile(component: Component) -> Profile {
    let (name, family) = match component {
        Component::Etcd => ("etcd", Family::Etcd),
        Component::Dns => ("CoreDNS", Family::Balancer),
        Component::Program(program) => (program.name(), Family::of(&program.all())),
    };

    let [short_name, job, outage] = match component {
        Component::Etcd => [
            "etcd",
            "stores values under keys",
            "Without a majority of members, etcd takes no writes and answers no consistent reads. The data stays on disk.",
        ],
        Component::Dns => {
            ["CoreDNS", "turns the name of a Service into its address", "Pods can only reach Services by address."]
        }
        Component::Program(Program::ApiServer) => [
            "API server",
            "checks every request",
            "Without an API server, kubectl fails and no component hears of changes. Pods keep running.",
        ],
        Component::Program(Program::ControllerManager) => [
            "controllers",
            "compares, then acts",
            "Without a controller manager, nobody replaces a lost pod or acts on a Deployment.",
        ],
        Component::Program(Program::Scheduler) => [
            "scheduler",
            "picks a node for each new pod",
            "Without a scheduler, new pods stay Pending. The others keep running.",
        ],
        Component::Program(Program::Kubelet) => [
            "kubelet",
            "runs the pods of its node",
            "Its containers keep running, but its heartbeats end, so the node becomes NotReady.",
        ],
        Component::Program(Program::Runtime) => [
            "runtime",
            "turns images into containers",
            "Its containers keep running, but the kubelet cannot start or stop any.",
        ],
        Component::Program(Program::KubeProxy) => [
            "kube-proxy",
            "writes the rules that lead to pods",
            "Its rules stay in the kernel and still work, but nobody updates them.",
        ],
    };

    Profile { short_name, name, job, outage, family }
}
