//! Lists what a world has, and finds the differences between two such lists.

use super::description::{Content, Described, difference, short};
use etcd::Bytes;
use etcd::server::Server;
use etcd::store::{KeyRange, RangeOptions};
use machine_api::node::{ActiveState, Request, Response, Service};
use machine_api::{UNIT_STATES, WAL_FILE};
use protocol::comparison::{Difference, Failure, Sort, Thing};
use std::collections::BTreeMap;
use world::World;

/// Where settings and data are.
const KEPT_FOLDERS: [&str; 7] = ["/etc", "/home", "/mnt", "/opt", "/root", "/srv", "/var/lib"];
/// What programs keep for themselves: caches, the links of `systemctl enable`, and the files of pods.
const BOOKKEEPING: [&str; 5] = ["/.cache", "/cache", "/var/lib/apt", ".wants", "/var/lib/kubelet/pods"];
/// The most differences between two worlds.
const DIFFERENCES_MAX: usize = 10_000;

/// The things of a world.
pub(super) struct Inventory {
    /// Files, services and containers.
    on_machines: Things,
    /// One for each cluster of etcd with a running member. Nobody knows what any other cluster has.
    stores: Vec<Store>,
}

#[derive(Default)]
struct Things(BTreeMap<Thing, Content>);

/// What one cluster of etcd has.
struct Store {
    cluster_id: u64,
    /// Where its running members serve clients. A restore in place gives a cluster another ID, but keeps these.
    addresses: Vec<String>,
    things: Things,
}

/// The names of the nodes, beginning with that of the console; none in a world without Kubernetes.
pub(super) fn nodes(world: &World) -> Vec<String> {
    let setup = world.cluster().setup();
    let count = if setup.kubernetes { setup.nodes.count() } else { 0 };
    (0..count).map(|index| setup.nodes.name(index)).collect()
}

impl Inventory {
    /// That of a fork. Looking at the files of a node creates its machine, which the learner's world must not notice.
    pub fn of(fork: &mut World) -> Self {
        let mut inventory = Things::default();
        for container in fork.podman_containers() {
            inventory.add(Sort::Container, &container.name, "", Described::default());
        }

        let nodes = nodes(fork);
        if nodes.is_empty() {
            inventory.add_machine(fork, "", "");
        }
        for node in nodes {
            inventory.add_machine(fork, &node, &fork.on_node(&node, ""));
            for service in Service::ALL {
                let status = fork.answer(&node, Request::Status(service));
                if matches!(status, Some(Response::Status(status)) if status.state != ActiveState::Inactive) {
                    inventory.add_service(service.unit(), &node);
                }
            }
        }
        Self { on_machines: inventory, stores: stores(fork) }
    }

    /// How this inventory of `world` differs from an earlier one. Each cluster of etcd is compared with itself, so a
    /// copy of a key in a second cluster does not hide its loss.
    pub fn since(&self, world: &World, earlier: &Self, earlier_world: &World) -> Result<Vec<Difference>, Failure> {
        let mut differences = Vec::new();
        self.on_machines.compare(world, &earlier.on_machines, earlier_world, &mut differences)?;

        let mut predecessors: Vec<&Store> = earlier.stores.iter().collect();
        for store in &self.stores {
            let first = differences.len();
            let Some(position) = predecessors.iter().position(|old| self.successor_of(old) == Some(store.cluster_id))
            else {
                store.things.compare(world, &Things::default(), earlier_world, &mut differences)?;
                continue;
            };

            let old = predecessors.remove(position);
            store.things.compare(world, &old.things, earlier_world, &mut differences)?;
            for difference in &mut differences[first..] {
                difference.thing.machine.clone_from(&old.addresses[0]);
            }
        }
        Ok(differences)
    }

    /// The ID of the cluster that an earlier one has become: itself, or else the one that has taken its place.
    fn successor_of(&self, old: &Store) -> Option<u64> {
        let itself = self.stores.iter().find(|store| store.cluster_id == old.cluster_id);
        let in_its_place =
            || self.stores.iter().find(|store| store.addresses.iter().any(|it| old.addresses.contains(it)));
        itself.or_else(in_its_place).map(|store| store.cluster_id)
    }
}

impl Things {
    fn add(&mut self, sort: Sort, name: &str, machine: &str, described: Described) {
        let thing = Thing { sort, name: name.to_owned(), machine: machine.to_owned() };
        self.0.insert(thing, Content::Known(described));
    }

    fn add_service(&mut self, unit: &str, machine: &str) {
        self.add(Sort::Service, unit.trim_end_matches(".service"), machine, Described::default());
    }

    fn add_etcd(&mut self, member: &Server, has_kubernetes: bool) {
        let Some(inside) = member.inside() else { return };

        let everything = KeyRange::new(&Bytes::from(vec![0]), &Bytes::from(vec![0]));
        for pair in inside.store.range(&everything, RangeOptions::default()).unwrap_or_default().kvs {
            let name = String::from_utf8_lossy(&pair.key).into_owned();
            let sort = if has_kubernetes && name.starts_with("/registry/") { Sort::Object } else { Sort::Key };
            self.0.insert(Thing { sort, name, machine: String::new() }, Content::Stored(pair.value));
        }

        let with_facts = |facts: Vec<String>| Described { facts: facts.into_iter().collect(), ..Described::default() };
        for user in inside.auth.user_names() {
            let roles = inside.auth.user_roles(&user).unwrap_or_default();
            self.add(Sort::User, &user, "", with_facts(roles.iter().map(|role| format!("role={role}")).collect()));
        }
        for role in inside.auth.role_names() {
            let permissions = inside.auth.role_permissions(&role).unwrap_or_default();
            let facts = permissions.iter().map(|permission| {
                let (key, end) = (short(&permission.key), short(&permission.range_end));
                format!("permission={} {key} {end}", permission.perm_type as u8)
            });
            self.add(Sort::Role, &role, "", with_facts(facts.collect()));
        }

        self.add(Sort::History, "", "", with_facts(vec![inside.store.compact_revision().to_string()]));
        for listed in member.view().members {
            // A member gets its name when it first starts.
            let name = if listed.name.is_empty() { listed.peer_urls.join(",") } else { listed.name };
            self.add(Sort::Member, &name, "", Described { identity: listed.id.to_string(), ..Described::default() });
        }
    }

    /// Adds the files and the running units of a machine, whose paths begin with `prefix`.
    fn add_machine(&mut self, fork: &World, machine: &str, prefix: &str) {
        let mut folders = Vec::from(KEPT_FOLDERS.map(str::to_owned));
        while let Some(folder) = folders.pop() {
            for entry in fork.machine().list(&format!("{prefix}{folder}")).into_iter().filter(|entry| !entry.is_link) {
                let name = format!("{folder}/{}", entry.name);
                if entry.is_folder {
                    folders.extend((!BOOKKEEPING.iter().any(|end| name.ends_with(end))).then_some(name));
                } else if let Some(sort) = sort_of_file(&name).filter(|_| entry.size > 0) {
                    let content =
                        Content::File { path: format!("{prefix}{name}"), size: entry.size, modified: entry.modified };
                    self.0.insert(Thing { sort, name, machine: machine.to_owned() }, content);
                }
            }
        }

        for unit in fork.machine().list(&format!("{prefix}{UNIT_STATES}")) {
            // The state is `active` or `activating`.
            let state = fork.machine().read(&format!("{prefix}{UNIT_STATES}/{}", unit.name));
            if state.is_some_and(|state| state.starts_with(b"activ")) {
                self.add_service(&unit.name, machine);
            }
        }
    }

    /// Adds how these things of `world` differ from earlier ones.
    fn compare(
        &self,
        world: &World,
        earlier: &Self,
        earlier_world: &World,
        differences: &mut Vec<Difference>,
    ) -> Result<(), Failure> {
        let added = self.0.keys().filter(|thing| !earlier.0.contains_key(thing));

        for thing in earlier.0.keys().chain(added) {
            let (old, new) = (earlier.0.get(thing), self.0.get(thing));
            if old != new {
                let old = old.and_then(|content| content.describe(thing, earlier_world));
                let new = new.and_then(|content| content.describe(thing, world));
                differences.extend(difference(thing, old, new));
            }
            if differences.len() > DIFFERENCES_MAX {
                return Err(Failure::TooManyChanges);
            }
        }
        Ok(())
    }
}

/// What each cluster of etcd has, according to its running member with the highest revision.
fn stores(world: &World) -> Vec<Store> {
    let mut clusters: BTreeMap<u64, Vec<(String, &Server)>> = BTreeMap::new();
    for member in world.cluster().all_members() {
        let Some(server) = world.cluster().server(member.node).filter(|server| server.inside().is_some()) else {
            continue;
        };
        if let Some(cluster_id) = server.cluster_id() {
            clusters.entry(cluster_id).or_default().push((format!("{}:{}", member.host, member.client_port), server));
        }
    }

    let mut stores = Vec::new();
    for (cluster_id, members) in clusters {
        let servers = members.iter().map(|(_, server)| *server);
        let mut things = Things::default();
        if let Some(server) = servers.max_by_key(|server| server.inside().map(|inside| inside.store.revision())) {
            things.add_etcd(server, world.cluster().setup().kubernetes);
        }
        stores.push(Store { cluster_id, addresses: members.into_iter().map(|(address, _)| address).collect(), things });
    }
    stores
}

/// `None` for the other files of a data directory, which come and go.
fn sort_of_file(path: &str) -> Option<Sort> {
    if path.ends_with(&machine_api::database("")) || path.ends_with(WAL_FILE) {
        return Some(Sort::DataFile);
    }
    (!path.contains("/member/snap/") && !path.contains("/member/wal/")).then_some(Sort::File)
}
