//! What is always true of a component. `content/components.md` says what it is, and why it exists.

use crate::component::Family;
use protocol::Program;
use protocol::decisions::Component;

pub struct Profile {
    pub short_name: &'static str,
    pub name: &'static str,
    /// The heading of its introduction.
    pub title: &'static str,
    /// Continues the name to a sentence.
    pub job: &'static str,
    /// Continues "Without it," to a sentence.
    pub outage: &'static str,
    pub family: Family,
}

pub fn profile(component: Component) -> Profile {
    let (name, family) = match component {
        Component::Etcd => ("etcd", Family::Etcd),
        Component::Dns => ("CoreDNS", Family::Balancer),
        Component::Program(program) => (program.name(), Family::of(&program.all())),
    };

    let [short_name, title, job, outage] = match component {
        Component::Etcd => [
            "etcd",
            "etcd",
            "stores whole values under keys",
            "nothing can be stored or reliably read. The data stays on disk.",
        ],
        Component::Dns => [
            "CoreDNS",
            "CoreDNS",
            "turns the name of a Service into its address",
            "pods can only reach Services by their addresses.",
        ],
        Component::Program(Program::ApiServer) => [
            "API server",
            "The API server",
            "checks every request",
            "pods keep running, but kubectl fails and no component hears of changes.",
        ],
        Component::Program(Program::ControllerManager) => [
            "controllers",
            "The controllers",
            "compares, then acts",
            "nothing replaces a lost pod or acts on a Deployment.",
        ],
        Component::Program(Program::Scheduler) => [
            "scheduler",
            "The scheduler",
            "picks a node for each new pod",
            "running pods carry on, but new pods stay Pending.",
        ],
        Component::Program(Program::Kubelet) => [
            "kubelet",
            "The kubelet",
            "runs the pods of its node",
            "containers keep running, but the node becomes NotReady.",
        ],
        Component::Program(Program::Runtime) => [
            "runtime",
            "The runtime",
            "turns images into containers",
            "containers keep running, but the kubelet cannot start or stop any.",
        ],
        Component::Program(Program::KubeProxy) => [
            "kube-proxy",
            "kube-proxy",
            "writes the rules that lead to pods",
            "the old rules still work, but new pods get no traffic.",
        ],
    };

    Profile { short_name, name, title, job, outage, family }
}
