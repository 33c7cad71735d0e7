//! The insides of the components agree with the stored objects, `crictl` and `iptables-save`.

use crate::stored::{Object, all};
use calendar::micros::SECOND;
use protocol::decisions::{ApiOutcome, Component, Decisions, ObjectName, Placement, PodStep, Target};
use protocol::{Nodes, Program};
use std::collections::BTreeSet;
use world::{SessionId, World};

const TOOL_TIMEOUT: u64 = 5 * SECOND;

type Lines = BTreeSet<String>;

/// Checks what holds at any time: a write that an inside shows is not newer than the stored object.
pub fn agree_with_store(world: &World) -> Result<(), String> {
    let mut writes = Vec::new();
    if let Some(Decisions::Etcd(store)) = reports::inside(world, &Target::new(Component::Etcd)).decisions {
        for write in store.table.chain.into_iter().chain(store.table.others) {
            let key = &write.difference.key;
            let stored = world.stored(key).into_iter().find(|stored| *stored.key == *key.as_bytes());
            if stored.is_some_and(|stored| stored.mod_revision < write.revision) {
                return Err(format!("the inside of etcd is ahead of the store: {write:?}"));
            }
            writes.push(write);
        }
    }

    let Decisions::ApiServer(log) = inside(world, Program::ApiServer, None)? else { return Err(wrong_kind()) };
    for request in log.requests {
        // A revision can have several keys, such as a Service and its address.
        let folder = format!("/registry/{}/", request.resource);
        let mut of_kind = writes.iter().filter(|write| write.difference.key.starts_with(&folder));
        let write = of_kind.find(|write| request.outcome == ApiOutcome::Stored { revision: write.revision });
        if write.is_some_and(|write| !write.difference.key.ends_with(&request.object.name)) {
            return Err(format!("the API server shows {request:?}, but etcd has {write:?}"));
        }
    }
    Ok(())
}

/// Compares the runtimes and the rules with the tools on each node, also during faults.
pub fn agree_with_tools(world: &mut World, session: SessionId) -> Result<(), String> {
    compare_nodes(world, session).map(drop)
}

/// Checks a cluster that has come to rest, in which each component has to see what is stored.
pub fn agree_at_rest(world: &mut World, session: SessionId) -> Result<(), String> {
    let pods = all(world, "pods");
    for node in nodes() {
        let Decisions::Kubelet(workers) = inside(world, Program::Kubelet, Some(&node))? else {
            return Err(wrong_kind());
        };
        let shown = workers.pods.iter().filter(|pod| pod.step == PodStep::Ready).map(|pod| place(&pod.pod));
        let ready = pods.iter().filter(|pod| pod.text("/spec/nodeName") == node && pod.condition("Ready") == "True");
        compare(&format!("ready pods on {node}"), &shown.collect(), &ready.map(|pod| pod.place()).collect())?;
    }

    let Decisions::Scheduler(scheduling) = inside(world, Program::Scheduler, None)? else { return Err(wrong_kind()) };
    for pod in &pods {
        let cycle = scheduling.cycles.iter().rfind(|cycle| place(&cycle.pod) == pod.place());
        if let Some(cycle) = cycle.filter(|cycle| cycle.outcome == Placement::Bound)
            && cycle.feasible[0].node.name != pod.text("/spec/nodeName")
        {
            return Err(format!("{} is not where the scheduler shows it: {cycle:?}", pod.place()));
        }
    }

    compare_controllers(world)?;
    compare_names(world)?;
    match compare_nodes(world, session)? {
        0 => Err("no tool has answered on any node".into()),
        _ => Ok(()),
    }
}

fn compare_controllers(world: &World) -> Result<(), String> {
    let Decisions::Controllers(manager) = inside(world, Program::ControllerManager, None)? else {
        return Err(wrong_kind());
    };

    for kind in ["deployment", "replicaset", "statefulset"] {
        let controller = manager.loops.iter().find(|it| it.name == format!("{kind}-controller"));
        let Some(pass) = &controller.ok_or(format!("no loop for {kind}s is shown"))?.pass else { continue };
        let object = all(world, &format!("{kind}s")).into_iter().find(|object| object.place() == place(&pass.object));

        if let Some((object, seen)) = object.zip(pass.latest)
            && [seen.desired as i64, seen.current as i64]
                != ["/spec/replicas", "/status/replicas"].map(|field| object.number(field))
        {
            return Err(format!("the {kind} controller shows {pass:?}, but the object is {}", object.value));
        }
    }
    Ok(())
}

fn compare_names(world: &World) -> Result<(), String> {
    let Some(Decisions::Dns(names)) = reports::inside(world, &Target::new(Component::Dns)).decisions else {
        return Err(wrong_kind());
    };
    let shown = names.records.iter().map(|(service, address)| format!("{} {address}", place(service)));

    let record = |service: &Object| match service.text("/spec/clusterIP") {
        "" | "None" => None,
        address => Some(format!("{} {address}", service.place())),
    };
    let stored = all(world, "services/specs").iter().filter_map(|service| record(service)).collect();
    compare("names of Services", &shown.collect(), &stored)
}

/// Returns the number of comparisons. There is none if a tool fails, or the node changes while the tool runs.
fn compare_nodes(world: &mut World, session: SessionId) -> Result<usize, String> {
    let tools = [
        (Program::Runtime, "crictl ps -q"),
        (Program::KubeProxy, "iptables-save | awk '/KUBE-SEP.*DNAT/ {print $NF}'"),
    ];
    let mut comparisons = 0;

    for node in nodes() {
        for (program, tool) in tools {
            let shown = node_lines(world, program, &node)?;
            let login = if node == Nodes::FIRST { String::new() } else { format!("ssh {node} ") };
            let job = world.exec(&format!("(set -o pipefail; {login}sudo {tool})"), session);
            world.run_while(world.now() + TOOL_TIMEOUT, &mut || job.code().is_none());

            if job.code() == Some(0) && shown == node_lines(world, program, &node)? {
                let printed = String::from_utf8_lossy(&job.stdout()).lines().map(str::to_owned).collect();
                compare(&format!("`{tool}` on {node}"), &shown, &printed)?;
                comparisons += 1;
            }
        }
    }
    Ok(comparisons)
}

/// The ids of the running containers, or the destinations of the rules.
fn node_lines(world: &World, program: Program, node: &str) -> Result<Lines, String> {
    match inside(world, program, Some(node))? {
        Decisions::Runtime(runtime) => {
            let containers = runtime.sandboxes.into_iter().flat_map(|sandbox| sandbox.containers);
            Ok(containers.filter(|container| container.exit_code.is_none()).map(|container| container.id).collect())
        }
        Decisions::Proxy(rules) => {
            let backends = rules.ports.into_iter().flat_map(|port| port.backends);
            Ok(backends.map(|backend| format!("{}:{}", backend.address, backend.port)).collect())
        }
        _ => Err(wrong_kind()),
    }
}

fn inside(world: &World, program: Program, node: Option<&str>) -> Result<Decisions, String> {
    let target = Target { instance: node.map(str::to_owned), ..Target::new(Component::Program(program)) };
    reports::inside(world, &target).decisions.ok_or_else(|| format!("the inside {} is empty", target.address()))
}

fn compare(subject: &str, shown: &Lines, actual: &Lines) -> Result<(), String> {
    if shown == actual { Ok(()) } else { Err(format!("{subject}: the inside shows {shown:?} instead of {actual:?}")) }
}

fn wrong_kind() -> String {
    "an inside shows another component".into()
}

fn nodes() -> impl Iterator<Item = String> {
    (0..Nodes::FEW.count()).map(|index| Nodes::FEW.name(index))
}

fn place(object: &ObjectName) -> String {
    format!("{}/{}", object.namespace, object.name)
}
