//! Lists what a world has, and finds the differences between two such lists.

use crate::{World, effects::comes_back};
use etcd::Bytes;
use etcd::server::Server;
use etcd::store::{KeyRange, RangeOptions};
use fnv1a::Fnv64;
use json::Value;
use kube_api::Object;
use machine_api::node::{ActiveState, Request, Response, Service};
use machine_api::{UNIT_STATES, WAL_FILE};
use protocol::comparison::{Difference, Fate, Sort, Thing};
use std::collections::{BTreeMap, BTreeSet};

/// Where settings and data are.
const KEPT_FOLDERS: [&str; 7] = ["/etc", "/home", "/mnt", "/opt", "/root", "/srv", "/var/lib"];
/// What programs keep for themselves: caches, the links of `systemctl enable`, and the files of pods.
const BOOKKEEPING: [&str; 5] = ["/.cache", "/cache", "/var/lib/apt", ".wants", "/var/lib/kubelet/pods"];
/// The fields that tools and servers fill in, at any depth of an object.
const FILLED_FIELDS: [&str; 3] = ["annotations", "creationTimestamp", "nodeName"];
/// The most differences between two worlds.
const DIFFERENCES_MAX: usize = 10_000;
/// The most bytes of a file whose lines are compared, and of one that is read at all.
const TEXT_MAX: usize = 64 << 10;
const READ_MAX: u64 = 8 << 20;
/// A longer value is only compared by its hash.
const VALUE_MAX: usize = 120;

/// The things of a world.
pub(super) struct Inventory {
    things: BTreeMap<Thing, Content>,
    /// Without a running member, nobody knows what etcd has.
    has_store: bool,
}

/// Enough of a thing to see that it is unchanged. Most are, so only the others are read and parsed.
#[derive(PartialEq)]
enum Content {
    /// The values of a key or an object, in each cluster that has it.
    Stored(Vec<Bytes>),
    File {
        path: String,
        size: u64,
        modified: i64,
    },
    Known(Described),
}

/// A thing as it is compared.
#[derive(Clone, Default, PartialEq)]
struct Described {
    kind: String,
    /// What tells it from a new thing of the same name.
    identity: String,
    facts: BTreeSet<String>,
    /// Whether it is an object that cannot be read, as after its encryption.
    is_opaque: bool,
    /// Whether the cluster or a tool would bring it back.
    is_derived: bool,
}

/// The names of the nodes, beginning with that of the console; none in a world without Kubernetes.
pub(super) fn nodes(world: &World) -> Vec<String> {
    let setup = world.cluster.setup();
    let count = if setup.kubernetes { setup.nodes.count() } else { 0 };
    (0..count).map(|index| setup.nodes.name(index)).collect()
}

impl Inventory {
    /// That of a fork. Looking at the files of a node creates its machine, which the learner's world must not notice.
    pub fn of(fork: &mut World) -> Self {
        let mut inventory = Self { things: BTreeMap::new(), has_store: false };
        for member in most_advanced_members(fork) {
            inventory.add_etcd(member, fork.cluster.setup().kubernetes);
        }
        for container in &fork.podman_containers {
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
        inventory
    }

    fn add(&mut self, sort: Sort, name: &str, machine: &str, described: Described) {
        let thing = Thing { sort, name: name.to_owned(), machine: machine.to_owned() };
        self.things.insert(thing, Content::Known(described));
    }

    fn add_service(&mut self, unit: &str, machine: &str) {
        self.add(Sort::Service, unit.trim_end_matches(".service"), machine, Described::default());
    }

    fn add_etcd(&mut self, member: &Server, has_kubernetes: bool) {
        let Some(inside) = member.inside() else { return };
        self.has_store = true;

        let everything = KeyRange::new(&Bytes::from(vec![0]), &Bytes::from(vec![0]));
        for pair in inside.store.range(&everything, RangeOptions::default()).unwrap_or_default().kvs {
            let name = String::from_utf8_lossy(&pair.key).into_owned();
            let sort = if has_kubernetes && name.starts_with("/registry/") { Sort::Object } else { Sort::Key };
            let content = self.things.entry(Thing { sort, name, machine: String::new() });
            if let Content::Stored(values) = content.or_insert(Content::Stored(Vec::new())) {
                values.push(pair.value);
            }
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
            for entry in fork.machine.list(&format!("{prefix}{folder}")).into_iter().filter(|entry| !entry.is_link) {
                let name = format!("{folder}/{}", entry.name);
                if entry.is_folder {
                    folders.extend((!BOOKKEEPING.iter().any(|end| name.ends_with(end))).then_some(name));
                } else if let Some(sort) = sort_of_file(&name).filter(|_| entry.size > 0) {
                    let content =
                        Content::File { path: format!("{prefix}{name}"), size: entry.size, modified: entry.modified };
                    self.things.insert(Thing { sort, name, machine: machine.to_owned() }, content);
                }
            }
        }

        for unit in fork.machine.list(&format!("{prefix}{UNIT_STATES}")) {
            // The state is `active` or `activating`.
            let state = fork.machine.read(&format!("{prefix}{UNIT_STATES}/{}", unit.name));
            if state.is_some_and(|state| state.starts_with(b"activ")) {
                self.add_service(&unit.name, machine);
            }
        }
    }

    /// How this inventory of `world` differs from an earlier one; `None` if there are too many differences.
    pub fn since(&self, world: &World, earlier: &Self, earlier_world: &World) -> Option<Vec<Difference>> {
        let added = self.things.keys().filter(|thing| !earlier.things.contains_key(thing));
        let mut differences = Vec::new();

        for thing in earlier.things.keys().chain(added) {
            let (old, new) = (earlier.things.get(thing), self.things.get(thing));
            let is_in_etcd = !matches!(thing.sort, Sort::Container | Sort::File | Sort::DataFile | Sort::Service);
            if old != new && (!is_in_etcd || self.has_store) {
                let old = old.and_then(|content| content.describe(thing, earlier_world));
                let new = new.and_then(|content| content.describe(thing, world));
                differences.extend(difference(thing, old, new));
            }
            if differences.len() > DIFFERENCES_MAX {
                return None;
            }
        }
        Some(differences)
    }
}

/// For each cluster of etcd, the running member with the highest revision.
fn most_advanced_members(world: &World) -> Vec<&Server> {
    let mut best: BTreeMap<u64, (i64, &Server)> = BTreeMap::new();
    for server in world.cluster.all_members().filter_map(|member| world.cluster.server(member.node)) {
        let Some((cluster, inside)) = server.cluster_id().zip(server.inside()) else { continue };
        let revision = inside.store.revision();
        if best.get(&cluster).is_none_or(|(highest, _)| revision > *highest) {
            best.insert(cluster, (revision, server));
        }
    }
    best.into_values().map(|(_, server)| server).collect()
}

/// `None` for the other files of a data directory, which come and go.
fn sort_of_file(path: &str) -> Option<Sort> {
    if path.ends_with(&machine_api::database("")) || path.ends_with(WAL_FILE) {
        return Some(Sort::DataFile);
    }
    (!path.contains("/member/snap/") && !path.contains("/member/wal/")).then_some(Sort::File)
}

/// `None` if nothing that counts has changed.
fn difference(thing: &Thing, old: Option<Described>, new: Option<Described>) -> Option<Difference> {
    let fate = match (&old, &new) {
        (None, None) => return None,
        (_, Some(new)) if new.is_derived => return None,
        (Some(old), None) if old.is_derived => return None,
        (Some(_), None) => Fate::Removed,
        (Some(old), Some(new)) if old.is_opaque || new.is_opaque => return None,
        (Some(old), Some(new)) if !old.is_derived && old.identity != new.identity => Fate::Replaced,
        (Some(old), Some(_)) if !old.is_derived => Fate::Changed,
        (_, Some(_)) => Fate::Added,
    };

    let (old, new) = (old.filter(|_| fate != Fate::Added).unwrap_or_default(), new.unwrap_or_default());
    let lost: Vec<String> = old.facts.difference(&new.facts).cloned().collect();
    let gained: Vec<String> = new.facts.difference(&old.facts).cloned().collect();
    if fate == Fate::Changed && lost.is_empty() && gained.is_empty() && thing.sort != Sort::DataFile {
        return None;
    }

    let kept = old.facts.len() - lost.len();
    let kind = if old.kind.is_empty() { new.kind } else { old.kind };
    Some(Difference { thing: thing.clone(), kind, fate, lost, gained, kept })
}

impl Content {
    /// `None` for an object that is terminating.
    fn describe(&self, thing: &Thing, world: &World) -> Option<Described> {
        let facts = match self {
            Self::Known(described) => return Some(described.clone()),
            Self::Stored(values) if thing.sort == Sort::Object => return describe_object(values.first()?),
            Self::Stored(values) => values.iter().map(|value| short(value)).collect(),
            Self::File { .. } if thing.sort == Sort::DataFile => BTreeSet::new(),
            Self::File { size, modified, .. } if *size > READ_MAX => [format!("{size} bytes at {modified}")].into(),
            Self::File { path, .. } => facts_of_file(&world.machine.read(path)?),
        };
        Some(Described { facts, ..Described::default() })
    }
}

/// The lines of a text without their indentation, or else the whole content.
fn facts_of_file(content: &[u8]) -> BTreeSet<String> {
    match str::from_utf8(content) {
        Ok(text) if text.len() <= TEXT_MAX && !text.contains('\0') => {
            text.lines().map(str::trim).filter(|line| !line.is_empty()).map(|line| short(line.as_bytes())).collect()
        }
        _ => [short(content)].into(),
    }
}

fn describe_object(value: &[u8]) -> Option<Described> {
    let Some(stored) = kube_api::stored::read(value).filter(|stored| stored["metadata"].is_object()) else {
        return Some(Described { is_opaque: true, ..Described::default() });
    };

    let mut facts = BTreeSet::new();
    add_facts("metadata.labels", &stored["metadata"]["labels"], &mut facts);
    for (field, value) in stored.as_object()?.iter() {
        if !["apiVersion", "kind", "metadata", "status"].contains(&field.as_str()) {
            add_facts(field, value, &mut facts);
        }
    }

    let object = Object::from(stored);
    if object.kind() == "Node" {
        // A node that is cordoned or tainted has lost something, although it has more fields.
        facts.retain(|fact| !fact.starts_with("spec.taints"));
        facts.insert(format!("spec.unschedulable={}", object.flag("/spec/unschedulable")));
        let taints = object.list("/spec/taints").iter().map(|taint| taint["key"].text());
        let own: Vec<&str> = taints.filter(|key| !key.starts_with("node.kubernetes.io/")).collect();
        facts.insert(format!("spec.taints={}", own.join(",")));
    }

    let is_derived = comes_back(&object) || object.text("/type") == "helm.sh/release.v1";
    let (kind, identity) = (object.kind().to_owned(), object.uid().to_owned());
    (!object.is_terminating()).then_some(Described { kind, identity, facts, is_opaque: false, is_derived })
}

/// Adds a fact for each value in a field. The items of a list have no position, because that shifts.
fn add_facts(path: &str, value: &Value, facts: &mut BTreeSet<String>) {
    match value {
        Value::Null => {}
        Value::Object(fields) => {
            for (field, value) in fields.iter().filter(|(field, _)| !FILLED_FIELDS.contains(&field.as_str())) {
                add_facts(&format!("{path}.{field}"), value, facts);
            }
        }
        Value::Array(items) => {
            // The volume with a pod's token has a generated name.
            for item in items.iter().filter(|item| !item["name"].text().starts_with("kube-api-access-")) {
                add_facts(path, item, facts);
            }
        }
        Value::String(_) => _ = facts.insert(format!("{path}={}", short(value.text().as_bytes()))),
        Value::Bool(_) | Value::Number(_) => _ = facts.insert(format!("{path}={value}")),
    }
}

fn short(value: &[u8]) -> String {
    match str::from_utf8(value) {
        Ok(text) if text.len() <= VALUE_MAX => text.to_owned(),
        _ => format!("#{:x}", Fnv64::of(value)),
    }
}
