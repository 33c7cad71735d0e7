//! What you and the setup of a lab have done to the world. The trace forgets a command within minutes, and etcd compacts
//! old versions, but a cause can be much older than its symptom. Nothing in the world depends on the journal.

use crate::CutLink;
use crate::changes::{Change, Changes, Topic};
use crate::incident::Staging;
use etcd::Bytes;
use etcd::rpc::Response;
use etcd::store::{KeyRange, RangeOptions, Store};
use machine_api::{MANIFESTS, firewall};
use protocol::{CommandState, CommandView, Fault, Nodes};
use sorted::{SortedMap, SortedSet};
use std::collections::VecDeque;

/// The most deeds, and the most bytes in them.
const DEEDS_MAX: usize = 500;
const BYTES_MAX: usize = 2 << 20;
/// The most writes that wait for their response. A client that has gone leaves its call behind.
const WRITES_MAX: usize = 64;
/// The most uses of `exec` and `attach` that are remembered.
const SESSIONS_MAX: usize = 32;
/// The most versions that an object gets while a request for it is on its way.
const VERSIONS_MAX: usize = 16;
/// The most objects that are noted for one deletion of a range.
const DELETED_MAX: i64 = 64;
/// The beginnings of the paths that matter to a node's components, besides the manifests.
const SETTINGS: [&str; 14] = [
    "/etc/cni/net.d/",
    "/etc/containerd/config.toml",
    "/etc/default/kubelet",
    "/etc/kubernetes/",
    "/etc/systemd/system/kubelet.service",
    "/lib/systemd/system/kubelet.service",
    "/var/lib/kubelet/config.yaml",
    "/var/lib/kubelet/kubeadm-flags.env",
    "/var/lib/kubelet/pki/",
    "/opt/cni/bin/",
    "/etc/hosts",
    "/proc/swaps",
    "/usr/bin/kubelet",
    firewall::PATH,
];

/// The latest changes from outside of the cluster, the oldest first.
#[derive(Clone, Debug, Default)]
pub struct Journal {
    deeds: VecDeque<Deed>,
    bytes: usize,
    writes: Vec<Write>,
    /// The commands that have run a program in a pod or attached to one, each with the key of that pod.
    sessions: Vec<(u64, String)>,
    /// The latest connection through `kubectl port-forward`.
    pub(crate) forward: Option<crate::forwards::Forward>,
    /// The settings of the nodes that have reported any, by node and whether they are its manifests.
    files: SortedMap<(String, bool), SortedMap<String, Bytes>>,
    /// Changes of etcd and of units. They have their own limit, because clients write all the time.
    pub changes: Changes,
    /// What the setup has staged, if this is an incident.
    pub(crate) incident: Option<Staging>,
    /// The failed runs of `etcd`, the oldest first.
    pub(crate) exits: Vec<crate::exits::Cause>,
    setup_ended_at: u64,
}

/// One change.
#[derive(Clone, Debug)]
pub(crate) struct Deed {
    pub at: u64,
    pub by: By,
    pub what: What,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum By {
    Setup,
    Button,
    Command(u64),
    /// A program on a node. The world does not learn which one.
    Program,
}

#[derive(Clone, Debug)]
pub(crate) enum What {
    /// An object by its key in etcd. A missing version means that it did not exist.
    Object {
        key: String,
        before: Option<Bytes>,
        after: Option<Bytes>,
    },
    File {
        node: String,
        path: String,
        before: Option<Bytes>,
        after: Option<Bytes>,
    },
    Fault {
        process: String,
        fault: Fault,
    },
    Cut(CutLink),
    /// The data directory of a member was removed.
    Wipe {
        member: String,
    },
    /// One of the [`Changes`].
    Change {
        /// The id of the etcd cluster; `None` for a unit.
        cluster: Option<u64>,
        topic: Topic,
        change: Change,
    },
}

/// A request to the API server that waits for its response.
#[derive(Clone, Debug)]
struct Write {
    call: u64,
    command: u64,
    target: String,
    /// etcd's revision when it was sent.
    revision: i64,
}

impl Deed {
    /// The learner's command that did it, if that is known.
    pub fn command<'a>(&self, commands: &'a [CommandView]) -> Option<&'a CommandView> {
        match self.by {
            By::Setup | By::Button => None,
            By::Command(id) => commands.iter().find(|command| command.id == id),
            By::Program => commands.iter().filter(|command| self.is_during(command)).max_by_key(|command| command.id),
        }
    }

    /// Whether a command was running at the time.
    pub fn is_during(&self, command: &CommandView) -> bool {
        command.started_at <= self.at && !matches!(command.state, CommandState::Ended { at, .. } if at < self.at)
    }
}

impl What {
    fn before(&self) -> Option<&Bytes> {
        match self {
            Self::Object { before, .. } | Self::File { before, .. } => before.as_ref(),
            Self::Fault { .. } | Self::Cut(_) | Self::Wipe { .. } | Self::Change { .. } => None,
        }
    }

    /// Whether both change the same object or file.
    fn has_same_target(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Object { key, .. }, Self::Object { key: other, .. }) => key == other,
            (Self::File { node, path, .. }, Self::File { node: other_node, path: other_path, .. }) => {
                node == other_node && path == other_path
            }
            _ => false,
        }
    }

    fn size(&self) -> usize {
        match self {
            Self::Object { before, after, .. } | Self::File { before, after, .. } => {
                before.iter().chain(after).map(|version| version.len()).sum()
            }
            Self::Fault { .. } | Self::Cut(_) | Self::Wipe { .. } | Self::Change { .. } => 0,
        }
    }
}

impl Journal {
    /// The deeds with their positions, the latest first.
    pub(crate) fn latest(&self) -> impl Iterator<Item = (usize, &Deed)> {
        self.deeds.iter().enumerate().rev()
    }

    pub(crate) fn deed(&self, position: usize) -> Option<&Deed> {
        self.deeds.get(position)
    }

    /// An object or a file before the deed at a position. What comes back after its removal, such as a manifest that is
    /// moved away and back, counts as edited.
    pub(crate) fn version_before(&self, position: usize) -> Option<&Bytes> {
        let own = &self.deeds.get(position)?.what;
        own.before().or_else(|| {
            let removal = self.deeds.range(..position).rposition(|deed| deed.what.has_same_target(own))?;
            self.deeds[removal].what.before().filter(|_| !self.is_lost(removal))
        })
    }

    /// Whether the deed at a position has removed a file, and no later file of that name has any of its lines.
    pub(crate) fn is_lost(&self, position: usize) -> bool {
        let Some(own @ What::File { before: Some(old), after: None, .. }) = self.deed(position).map(|it| &it.what)
        else {
            return false;
        };

        let old = old.to_lossy();
        let old_lines: SortedSet<&str> = old.lines().filter(|line| !line.trim().is_empty()).collect();
        let has_old_line = |new: &Bytes| new.to_lossy().lines().any(|line| old_lines.contains(line));
        let brings_back = |deed: &Deed| match &deed.what {
            What::File { after: Some(new), .. } if deed.what.has_same_target(own) => {
                old_lines.is_empty() || has_old_line(new)
            }
            _ => false,
        };
        !self.deeds.range(position..).any(brings_back)
    }

    /// The content of a file that a node has reported; `None` if it does not exist or is not known.
    pub(crate) fn file(&self, node: &str, path: &str) -> Option<&Bytes> {
        self.files.get(&(node.to_owned(), path.starts_with(MANIFESTS)))?.get(path)
    }

    /// Whether a node has reported its manifests, and this one is not among them.
    pub(crate) fn lacks_manifest(&self, node: &str, path: &str) -> bool {
        self.files.get(&(node.to_owned(), true)).is_some_and(|files| !files.contains_key(path))
    }

    fn add(&mut self, at: u64, by: By, what: What) {
        self.bytes += what.size();
        self.deeds.push_back(Deed { at, by, what });
        while self.deeds.len() > DEEDS_MAX || self.bytes > BYTES_MAX {
            let Some(oldest) = self.deeds.pop_front() else { break };
            self.bytes -= oldest.what.size();
        }
    }

    /// Attributes everything so far to the preparation of the world.
    pub fn end_setup(&mut self, at: u64) {
        self.setup_ended_at = at;
        self.incident.iter_mut().for_each(|staging| staging.ended = Some(at));
        self.deeds.iter_mut().chain(&mut self.changes.deeds).for_each(|deed| deed.by = By::Setup);
    }

    /// Whether the preparation of the world had ended at a time.
    pub(crate) fn is_after_setup(&self, at: u64) -> bool {
        at >= self.setup_ended_at && !self.is_staging()
    }

    /// Whether the setup of an incident is under way.
    pub fn is_staging(&self) -> bool {
        self.incident.as_ref().is_some_and(|staging| staging.ended.is_none())
    }

    /// Notes a fault that a button has imposed on a process, or has lifted.
    pub fn press(&mut self, at: u64, process: &str, fault: Fault) {
        if fault == Fault::Restart {
            self.forget_exits(process);
        }
        self.add(at, By::Button, What::Fault { process: process.to_owned(), fault });
    }

    /// Notes that a button has cut a link.
    pub fn cut(&mut self, at: u64, link: CutLink) {
        self.add(at, By::Button, What::Cut(link));
    }

    /// Notes that a program has stopped or started a service.
    pub fn control(&mut self, at: u64, process: &str, fault: Fault) {
        self.add(at, By::Program, What::Fault { process: process.to_owned(), fault });
    }

    /// The processes whose buttons you have pressed.
    pub(crate) fn pressed_processes(&self) -> SortedSet<&str> {
        let pressed = self.deeds.iter().filter(|deed| deed.by == By::Button).filter_map(|deed| match &deed.what {
            What::Fault { process, .. } => Some(process.as_str()),
            _ => None,
        });
        pressed.collect()
    }

    /// When a process was last killed or stopped from outside.
    pub(crate) fn ended_at(&self, name: &str) -> Option<u64> {
        let is_it = |deed: &&Deed| matches!(&deed.what, What::Fault { process, fault: Fault::Kill | Fault::Stop } if process == name);
        self.deeds.iter().rfind(is_it).map(|deed| deed.at)
    }

    /// A process that was stopped at a time, and has been started again since.
    pub(crate) fn repaired_since(&self, at: u64) -> Option<&str> {
        let mut stopped = SortedSet::new();
        for deed in &self.deeds {
            let What::Fault { process, fault } = &deed.what else { continue };
            match fault {
                Fault::Stop if deed.at <= at => _ = stopped.insert(process),
                Fault::Restart if deed.at <= at => _ = stopped.remove(&process),
                Fault::Restart if stopped.contains(&process) => return Some(process),
                _ => {}
            }
        }
        None
    }

    /// Notes the loss of a member's disk.
    pub fn wipe(&mut self, at: u64, member: &str) {
        self.add(at, By::Setup, What::Wipe { member: member.to_owned() });
    }

    /// Notes a request of a command to the API server, if it runs a program in a pod or attaches to one.
    pub fn session(&mut self, command: u64, target: &str) {
        let path = target.split('?').next().unwrap_or(target);
        if path.ends_with("/exec") || path.ends_with("/attach") {
            self.sessions.extend(key_of(target, "").map(|key| (command, key)));
            self.sessions.drain(..self.sessions.len().saturating_sub(SESSIONS_MAX));
        }
    }

    /// Notes a request to the API server, if it forwards a connection to a pod.
    pub fn forward(&mut self, at: u64, target: &str) {
        let Some((path, port)) = target.split_once("/portforward?ports=") else { return };
        if let (Some(pod), Ok(port)) = (key_of(path, ""), port.parse()) {
            self.forward = Some(crate::forwards::Forward { at, pod, port });
        }
    }

    /// The keys of the objects in which a command may have run programs: the pods that it has entered, and what it has
    /// created. Without a command, they are the pods that any has entered.
    pub(crate) fn places_of(&self, command: Option<u64>) -> Vec<&str> {
        let entered = self.sessions.iter().filter(|(id, _)| command.is_none_or(|command| command == *id));
        let created = self.deeds.iter().filter_map(|deed| match &deed.what {
            What::Object { key, before: None, .. } if Some(deed.by) == command.map(By::Command) => Some(key.as_str()),
            _ => None,
        });
        entered.map(|(_, key)| key.as_str()).chain(created).collect()
    }

    /// Notes a request of a command that may change an object. `revision` is etcd's current one.
    pub fn request(&mut self, call: u64, command: u64, target: &str, revision: i64) {
        self.writes.push(Write { call, command, target: target.to_owned(), revision });
        if self.writes.len() > WRITES_MAX {
            self.writes.remove(0);
        }
    }

    /// Notes what such a request has changed, given the body of a successful response.
    pub fn response<'a>(&mut self, at: u64, call: u64, body: &[u8], store: impl FnOnce() -> Option<&'a Store>) {
        let Some(index) = self.writes.iter().position(|write| write.call == call) else { return };
        let write = self.writes.remove(index);
        let answer = kube_api::Object::from(json::from_slice(body).unwrap_or_default());
        let (Some(key), Some(store)) = (key_of(&write.target, answer.name()), store()) else { return };
        let (versions, _) = store.history(key.as_bytes(), VERSIONS_MAX);
        let new = versions.iter().take_while(|version| version.kv.mod_revision > write.revision).count();
        // The response to an eviction or a deletion does not have the revision of its write.
        let exact = versions[..new].iter().position(|version| version.kv.mod_revision == answer.revision());
        let Some(own) = exact.or(new.checked_sub(1)) else { return };
        let value = |index: usize| versions.get(index).filter(|it| !it.tombstone);
        let [after, before] = [own, own + 1].map(|index| value(index).map(|version| version.kv.value.clone()));
        self.add(at, By::Command(write.command), What::Object { key, before, after });
    }

    /// Notes what a call to etcd has changed. `registry` gives the store of a Kubernetes cluster: a change of an object
    /// in there counts like one through the API server.
    pub fn etcd_response<'a>(
        &mut self,
        at: u64,
        call: u64,
        response: &Response,
        registry: &dyn Fn() -> Option<&'a Store>,
    ) {
        let Some((by, changes)) = self.changes.response(at, call, response) else { return };
        let Some(store) = registry() else { return };
        let revision = response.header().revision;
        let read = |range: &KeyRange, revision| {
            let options = RangeOptions { revision, limit: DELETED_MAX, ..RangeOptions::default() };
            store.range(range, options).unwrap_or_default().kvs
        };

        for change in changes {
            let touched = match &change {
                Change::Put(key) => read(&KeyRange::single(key), revision),
                Change::Delete { key, end } => read(&KeyRange::new(key, end), revision - 1),
                _ => continue,
            };
            for kv in touched.iter().filter(|kv| kv.key.starts_with(b"/registry/")) {
                let value = |revision| Some(read(&KeyRange::single(&kv.key), revision).pop()?.value);
                let (before, after) = (value(revision - 1), value(revision));
                // The call may have gone to another etcd.
                if before != after {
                    self.add(at, by, What::Object { key: kv.key.to_lossy(), before, after });
                }
            }
        }
    }

    /// Notes the changes in a node's manifests, by their names. Without a time, they are the effect of a button that is
    /// already noted. `nodes` is the layout of a cluster that began with its manifests.
    pub fn manifests(
        &mut self,
        at: Option<u64>,
        nodes: Option<Nodes>,
        revision: protocol::Revision,
        node: &str,
        files: &[(String, Vec<u8>)],
    ) {
        let entry = |name: &str, content: &[u8]| (format!("{MANIFESTS}/{name}"), Bytes::from(content.to_vec()));
        let place = nodes.and_then(|nodes| Some((nodes, nodes.index(node)?)));
        let place = place.filter(|(nodes, index)| *index < u32::from(nodes.control_planes));
        let initial = || {
            let all =
                place.into_iter().flat_map(|(nodes, index)| kube_runtime::files::manifests(nodes, index, revision));
            all.map(|(name, text)| entry(name, text.as_bytes())).collect()
        };
        let before = self.files.remove(&(node.to_owned(), true)).unwrap_or_else(initial);
        let now = files.iter().filter(|(name, _)| !name.starts_with('.'));
        let now = now.map(|(name, content)| entry(name, content)).collect();
        if let Some(at) = at {
            self.compare(at, node, &before, &now);
        }
        self.files.insert((node.to_owned(), true), now);
    }

    /// Notes the changes in the other files that a node's components read. `initial` lists the files of a new node.
    pub fn disk(
        &mut self,
        at: u64,
        node: &str,
        files: &[(String, Vec<u8>)],
        initial: &dyn Fn() -> Vec<(String, String)>,
    ) {
        let matters = |path: &str| SETTINGS.iter().any(|start| path.starts_with(start)) && !path.starts_with(MANIFESTS);
        let now = files.iter().filter(|(path, _)| matters(path) && !path.ends_with('/'));
        let now: SortedMap<_, _> = now.map(|(path, content)| (path.clone(), Bytes::from(content.clone()))).collect();
        let before = match self.files.remove(&(node.to_owned(), false)) {
            Some(before) => before,
            None => {
                let mut known = initial();
                known.retain(|(path, _)| matters(path));
                let has_packages = known.iter().any(|(path, _)| path == "/etc/default/kubelet");
                let plugins =
                    container_api::NETWORK_PLUGINS.map(|name| format!("{}/{name}", container_api::PLUGIN_FOLDER));
                known.extend(
                    plugins
                        .into_iter()
                        .filter(|path| has_packages && !now.contains_key(path))
                        .map(|path| (path, String::new())),
                );
                // The machine creates its programs and a few other files itself, so their first content is not known here.
                let is_own = |path: &str| {
                    ["/etc/kubernetes/", "/opt/", "/proc/", "/usr/", "/var/lib/kubelet/pki/"]
                        .iter()
                        .any(|own| path.starts_with(own))
                };
                let own = now.iter().filter(|(path, _)| is_own(path)).map(|(path, text)| (path.clone(), text.clone()));
                own.chain(known.into_iter().map(|(path, text)| (path, Bytes::from(text)))).collect()
            }
        };
        self.compare(at, node, &before, &now);
        self.files.insert((node.to_owned(), false), now);
    }

    fn compare(&mut self, at: u64, node: &str, before: &SortedMap<String, Bytes>, now: &SortedMap<String, Bytes>) {
        for path in before.keys().chain(now.keys().filter(|path| !before.contains_key(*path))) {
            let (before, after) = (before.get(path).cloned(), now.get(path).cloned());
            // An add-on has installed such a file, not you.
            let is_installed = before.is_none() && kube_runtime::network_plugins::NetworkPlugin::installs(path);
            if before != after && !is_installed {
                self.add(at, By::Program, What::File { node: node.to_owned(), path: path.clone(), before, after });
            }
        }
    }
}

/// The key in etcd that a request's path refers to. A request that creates an object has no name in its path.
fn key_of(target: &str, created: &str) -> Option<String> {
    let path: Vec<&str> = target.split('?').next()?.split('/').collect();
    let (group, rest) = match path.as_slice() {
        ["", "api", _, rest @ ..] => ("", rest),
        ["", "apis", group, _, rest @ ..] => (*group, rest),
        _ => return None,
    };
    let (namespace, rest) = match rest {
        ["namespaces", _] | ["namespaces", _, "status" | "finalize"] => ("", rest),
        ["namespaces", namespace, rest @ ..] => (*namespace, rest),
        _ => ("", rest),
    };
    let (plural, name) = (*rest.first()?, rest.get(1).copied().unwrap_or(created));
    let built_in = kube_api::built_in().into_iter().find(|resource| resource.is(group, plural));
    let prefix = built_in.map_or_else(|| format!("/registry/{group}/{plural}"), |resource| resource.prefix);
    Some(if namespace.is_empty() { format!("{prefix}/{name}") } else { format!("{prefix}/{namespace}/{name}") })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_request_names_the_key_of_its_object() {
        for (target, key) in [
            ("/api/v1/namespaces/shop/pods?fieldManager=kubectl-run", Some("/registry/pods/shop/new")),
            ("/apis/apps/v1/namespaces/shop/deployments/web/scale", Some("/registry/deployments/shop/web")),
            ("/api/v1/namespaces/shop/finalize", Some("/registry/namespaces/shop")),
            ("/api/v1/nodes/worker1", Some("/registry/minions/worker1")),
            ("/apis/example.com/v1/namespaces/shop/cakes/plum", Some("/registry/example.com/cakes/shop/plum")),
            ("/v3/kv/put", None),
        ] {
            assert_eq!(key_of(target, "new").as_deref(), key, "{target}");
        }
    }

    #[test]
    fn the_oldest_deeds_are_dropped_at_either_limit() {
        let mut journal = Journal::default();
        (0..2 * DEEDS_MAX as u64).for_each(|at| journal.press(at, "etcd-0", Fault::Kill));
        assert_eq!(journal.latest().last().map(|(_, deed)| deed.at), Some(DEEDS_MAX as u64));
        for size in 1..10 {
            let file = ("/etc/default/kubelet".to_owned(), vec![b'x'; size * 100_000]);
            journal.disk(0, "worker1", &[file], &Vec::new);
        }
        assert!(journal.bytes <= BYTES_MAX && journal.deeds.len() == 1);
    }
}
