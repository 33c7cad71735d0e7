//! The program `etcd` in a container. Its member runs in the world like any other. This module gives it the container's
//! files and network instead of those of a node.

mod member;
mod peers;
mod ports;

use crate::hosting::Hosting;
use crate::net::Net;
use container_api::{Mount, Spec, Volume, is_loopback};
use images::net::PodNet;
use machine_api::by_hand::{Exit, Start};
use machine_api::node::{Request, Response};
use machine_api::{CONTAINER_PREFIX, InContainer};
use program::host::{Host, Launch, Listen, Member};
use protocol::Nodes;
use shell::{LocalBoxFuture, Os, Process, path};
use std::cell::Cell;
use std::rc::Rc;

/// Begins the name of a volume in the paths of the world.
const VOLUME_PREFIX: &str = "@volume ";

/// The name of the volume that a machine in a path of the world stands for, if it is one.
pub(super) fn volume_name(machine: &str) -> Option<&str> {
    machine.strip_prefix(VOLUME_PREFIX)
}

/// What a container provides to `etcd`.
#[derive(Clone)]
pub(super) struct ContainerHost(Rc<Place>);

struct Place {
    /// What the world calls the container, as a host and as a machine.
    name: String,
    ip: String,
    container: InContainer,
    mounts: Vec<Mount>,
    pod_net: PodNet,
    net: Net,
    /// The services of its node.
    hosting: Hosting,
    /// How many programs have a member.
    members: Cell<usize>,
    /// Whether this is a copy in a fork, whose member still runs and waits for its program to start again.
    has_orphan: Cell<bool>,
}

impl ContainerHost {
    /// The host of a new container, or that of the copy of `original` in a fork.
    pub fn new(spec: &Spec, nodes: Nodes, pod_net: &PodNet, net: &Net, original: Option<&Self>) -> Self {
        let hosting = match nodes.index(&spec.node) {
            Some(index @ 1..) => net.hosting().at(&spec.node, &Nodes::address(index)),
            _ => net.hosting(),
        };
        let name = match original {
            Some(original) => original.0.name.clone(),
            None => format!("{CONTAINER_PREFIX}{}", hosting.count_container()),
        };
        let container = InContainer {
            node: spec.node.clone(),
            hostname: spec.hostname.clone(),
            has_own_network: !spec.on_host_network,
            routes: Vec::new(),
        };

        // Only volumes that programs can write matter.
        let is_writable = |mount: &&Mount| !matches!(mount.volume, Volume::Files(_) | Volume::Image(_));
        Self(Rc::new(Place {
            name,
            ip: spec.ip.clone(),
            container,
            mounts: spec.mounts.iter().filter(is_writable).cloned().collect(),
            pod_net: pod_net.clone(),
            net: net.clone(),
            hosting,
            members: Cell::new(0),
            has_orphan: Cell::new(original.is_some_and(|it| it.0.members.get() > 0 || it.0.has_orphan.get())),
        }))
    }

    /// What the world calls the container.
    pub fn name(&self) -> &str {
        &self.0.name
    }

    /// Mirrors the data of running members in the container's files. Its node does that for its own directories.
    pub fn follow_data_dirs(&self, os: &Os) {
        let place = self.0.clone();
        let inside = move |dir: &str| place.path_inside(dir).filter(|_| dir.starts_with(CONTAINER_PREFIX));
        crate::data_dirs::follow_with(os, &self.0.hosting, self.0.net.notices(), Box::new(inside));
    }
}

impl Place {
    /// The path under which the world finds a path of the container.
    fn path_in_world(&self, inside: &str) -> String {
        let mounts = self.mounts.iter().filter_map(|mount| Some((mount, beneath(inside, &mount.path)?)));
        let Some((mount, rest)) = mounts.min_by_key(|(_, rest)| rest.len()) else {
            return format!("{}:{inside}", self.name);
        };

        let root = path::resolve(mount.volume.on_node().unwrap_or("/"), &mount.sub_path);
        let outside = path::resolve(&root, rest.trim_start_matches('/'));
        match &mount.volume {
            // An anonymous volume of Podman has no name.
            Volume::Named(name) if name.ends_with('/') => format!("{}:{inside}", self.name),
            Volume::Named(name) | Volume::Memory(name, _) => {
                // The world appends the names of files to it.
                format!("{VOLUME_PREFIX}{name}:{}", outside.trim_end_matches('/'))
            }
            _ => self.hosting.path_in_world(outside),
        }
    }

    /// The reverse of [`Place::path_in_world`]; `None` if the container does not see the path.
    fn path_inside(&self, in_world: &str) -> Option<String> {
        let mut roots = self.mounts.iter().map(|mount| mount.path.as_str()).chain(["/"]);
        roots.find_map(|root| {
            let rest = beneath(in_world, &self.path_in_world(root))?;
            Some(path::resolve(root, rest.trim_start_matches('/')))
        })
    }

    /// What the world calls an address on which a member listens.
    fn host_in_world(&self, host: &str) -> String {
        if self.container.has_own_network { self.name.clone() } else { self.hosting.in_world(host) }
    }

    /// Converts a launch for the world.
    fn order(&self, launch: Launch) -> machine_api::Launch {
        let data_dir = self.path_in_world(&launch.data_dir);
        let wal_dir = self.path_in_world(&launch.wal_dir);
        let mut order = self.hosting.order(launch);

        if self.container.has_own_network {
            order.config.hosts.clear();
            order.local_ports.clear();
            for (host, _) in [&mut order.clients, &mut order.peers, &mut order.metrics].into_iter().flatten() {
                host.clone_from(&self.name);
            }
        }
        machine_api::Launch { data_dir, wal_dir, container: Some(self.container.clone()), ..order }
    }
}

/// The rest of a path that is a directory or in it.
fn beneath<'a>(path: &'a str, directory: &str) -> Option<&'a str> {
    path.strip_prefix(directory.trim_end_matches('/')).filter(|rest| rest.is_empty() || rest.starts_with('/'))
}

fn is_wildcard(host: &str) -> bool {
    matches!(host, "0.0.0.0" | "::")
}

fn bind_error(at: &Listen, why: &str) -> String {
    format!("listen tcp {}:{}: bind: {why}", at.host, at.port)
}

impl Host for ContainerHost {
    fn can_listen(&self, at: &Listen) -> Result<(), String> {
        let place = &self.0;
        if place.has_orphan.get() {
            Ok(())
        } else if !place.container.has_own_network {
            place.hosting.can_listen(at)
        } else if !(is_wildcard(&at.host) || is_loopback(&at.host) || at.host == place.ip) {
            Err(bind_error(at, "cannot assign requested address"))
        } else if place.pod_net.is_bound(at.port) {
            Err(bind_error(at, "address already in use"))
        } else {
            Ok(())
        }
    }

    fn holds(&self, data_dir: &str) -> bool {
        !self.0.has_orphan.get() && self.0.hosting.data_dirs().contains(&self.0.path_in_world(data_dir))
    }

    fn launch(&self, process: &Process, launch: Launch) -> Box<dyn Member> {
        Box::new(member::Supervised::new(&self.0, process, launch))
    }

    // A container has no access to the services of its node, and its kubelet reports how it ends.

    fn ask(&self, _request: Request) -> LocalBoxFuture<'static, Option<Response>> {
        Box::pin(std::future::ready(None))
    }

    fn start(&self, process: &Process, start: Start) -> Box<dyn Member> {
        self.0.hosting.start(process, start)
    }

    fn report_exit(&self, _exit: Exit) {}

    fn is_plain(&self) -> bool {
        false
    }

    fn is_container(&self) -> bool {
        true
    }
}
