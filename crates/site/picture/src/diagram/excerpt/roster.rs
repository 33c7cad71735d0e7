//! Which nodes and components the words of an author stand for.

use crate::diagram::Ground;
use crate::front::name_server_part;
use lesson::spotlight::{CONTAINERS, Target, is_meant, named};
use protocol::{Nodes, Part, Program};

/// With more nodes side by side, only the whole diagram has room for them.
const COLUMNS_MAX: usize = 4;

/// A node, with the components that are drawn on it.
pub struct Host {
    pub name: String,
    pub parts: Vec<Part>,
}

/// All that has a fixed place.
pub struct Roster {
    /// The upper row.
    pub control_plane: Vec<Host>,
    /// The lower row.
    pub nodes: Vec<Host>,
    /// Whether the upper row shows its nodes, and whether it shows their pods.
    pub is_framed: bool,
    pub has_own_pods: bool,
    pub has_learner: bool,
    pub has_balancer: bool,
    pub has_pods: bool,
    /// Whether pods without a node have a place from the start.
    pub has_queue: bool,
    /// Whether it names objects besides nodes and pods.
    pub has_objects: bool,
    /// Whether it has one etcd, and no other.
    pub has_store: bool,
    pub has_name_server: bool,
    pub has_service: bool,
}

impl Roster {
    pub fn new(ground: &Ground) -> Option<Self> {
        let cast = ground.cast.as_ref().filter(|cast| !cast.targets.is_empty())?;
        let (mut parts, mut kinds) = (Vec::new(), Vec::new());
        for target in &cast.targets {
            match target {
                Target::Part(part) => parts.push(part.clone()),
                Target::Objects(objects) => kinds.push(objects.kind.as_str()),
                Target::File(_) | Target::Keys(_) => {}
            }
        }

        let has_containers = parts.contains(&named(CONTAINERS));
        if has_containers {
            parts.push(Part::Node(Nodes::FIRST.into()));
        }
        let has_pods = has_containers || parts.contains(&Part::Pods(None)) || kinds.iter().any(|kind| *kind != "Node");
        let framed = framed_nodes(ground, &parts, has_pods, kinds.contains(&"Node"));

        let (mut control_plane, mut nodes) = (Vec::new(), Vec::new());
        for name in node_names(ground.nodes) {
            let is_framed = framed.contains(&name);
            let mut own = components_on(ground, &name);
            own.retain(|part| (is_framed || !is_agent(part)) && parts.iter().any(|said| is_meant(said, part)));

            let is_alone = is_framed && framed.len() == 1 && Nodes::is_control_plane(&name);
            if is_alone || !own.iter().all(is_agent) {
                control_plane.push(Host { name, parts: own });
            } else if is_framed {
                nodes.push(Host { name, parts: own });
            }
        }

        let has_own_pods = has_pods && control_plane.iter().any(|host| framed.contains(&host.name));
        let has_scheduler = parts.iter().any(|part| part.program() == Some(Program::Scheduler));
        let roster = Self {
            is_framed: control_plane.len() > 1 || control_plane.iter().any(|host| framed.contains(&host.name)),
            has_own_pods,
            has_learner: parts.contains(&Part::Learner),
            has_balancer: parts.contains(&Part::Balancer) && ground.nodes.is_highly_available(),
            has_pods,
            has_queue: has_pods && (has_scheduler || framed.is_empty()),
            has_store: matches!(&control_plane[..], [host] if host.parts.iter().filter_map(Part::member).count() == 1),
            has_name_server: parts.contains(&name_server_part()),
            has_objects: kinds.iter().any(|kind| !matches!(*kind, "Node" | "Pod")),
            has_service: kinds.contains(&"Service"),
            control_plane,
            nodes,
        };
        (roster.nodes.len() <= COLUMNS_MAX).then_some(roster)
    }
}

pub fn is_agent(part: &Part) -> bool {
    part.program().is_some_and(|program| Program::ON_EVERY_NODE.contains(&program))
}

/// Whether a component calls the API server.
pub fn is_caller(part: &Part) -> bool {
    part.program().is_some_and(|program| !matches!(program, Program::ApiServer | Program::Runtime))
}

fn node_names(nodes: Nodes) -> impl Iterator<Item = String> {
    (0..nodes.count()).map(move |index| nodes.name(index))
}

/// The nodes that are named, or whose agents are. Without any, pods and agents are those of the workers.
fn framed_nodes(ground: &Ground, parts: &[Part], has_pods: bool, has_all_workers: bool) -> Vec<String> {
    let on_nodes = parts.iter().filter(|part| is_agent(part) || matches!(part, Part::Node(_)));
    let named: Vec<&str> = on_nodes.filter_map(Part::node).collect();
    let has_workers = has_all_workers || named.is_empty() && (has_pods || parts.iter().any(is_agent));

    let is_worker =
        |name: &str| components_on(ground, name).iter().all(is_agent) && ground.has(&Part::Node(name.into()));
    node_names(ground.nodes).filter(|name| named.contains(&name.as_str()) || has_workers && is_worker(name)).collect()
}

/// From left to right, as in the whole diagram.
fn components_on(ground: &Ground, name: &str) -> Vec<Part> {
    let nodes = ground.nodes;
    let mut parts = Vec::new();
    if nodes.is_plain() {
        for (machine, part) in crate::machines::planned(nodes, &ground.started) {
            if nodes.name(machine) == name && !is_agent(&part) {
                parts.push(part);
            }
        }
        parts.sort_by_key(|part| part.member().is_some());
    } else if Nodes::is_control_plane(name) {
        let programs = [Program::ControllerManager, Program::Scheduler, Program::ApiServer];
        parts.extend(programs.map(|program| nodes.part(program, name)));
        parts.push(Part::Member(name.into()));
    }
    parts.extend([Program::KubeProxy, Program::Kubelet, Program::Runtime].map(|program| program.on(name)));
    parts
}
