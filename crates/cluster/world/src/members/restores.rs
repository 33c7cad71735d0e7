//! Follows a restored snapshot to the member that should serve it, and on to the components of Kubernetes, for Why?,
//! checks and the picture.

use crate::World;
use crate::cluster::Member;
use etcd::server::DataDir;
use etcd::store::Store;
use kube_runtime::{Invocation, etcd_ports};
use machine_api::{WAL_FILE, wal_dir};
use protocol::restore::{DataVolume, Reload, RestoreBreak, RestoreChain, RestoredDirectory, StaleComponent};
use protocol::{Part, Program};
use sim::NodeId;

/// kubeadm stores this before the cluster is of any use, so an etcd without it has lost the cluster.
const KUBEADM_KEY: &[u8] = b"/registry/configmaps/kube-system/kubeadm-config";
/// The most data directories that are examined.
const DIRECTORIES_MAX: usize = 32;
/// The variable from which a check learns where a restore has stopped.
const BROKEN_LINK: &str = "BROKEN_LINK";

/// A start of a member from a restore, without its data, or with its data back.
#[derive(Clone, Debug)]
pub(crate) struct DataChange {
    /// The world time in microseconds.
    at: u64,
    /// A cache from before this world time has other objects than the member. A restore of the very keys that the
    /// member had outdates no cache.
    outdates_before: u64,
    data_dir: String,
    data: Data,
}

/// What a member has found in its data directory.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Data {
    Empty,
    /// A restored snapshot with this revision.
    Restored(i64),
    /// A cluster of kubeadm again, after a start without one.
    Returned,
}

impl DataChange {
    fn restored_revision(&self) -> Option<i64> {
        if let Data::Restored(revision) = self.data { Some(revision) } else { None }
    }
}

/// A restored directory from which no member has started.
struct Unused {
    /// As the machine names it, with the node before it.
    directory: String,
    revision: i64,
    modified: i64,
}

impl World {
    /// Notes the disk from which a member is about to start.
    pub(crate) fn note_disk_of(&mut self, member: &Member, disk: &DataDir) {
        let before = self.cluster.server(member.node).and_then(|server| server.data_dir());
        let has_lost_data = disk.is_empty() && before.is_some_and(|before| !before.is_empty());
        let has_kubernetes = |disk: &DataDir| disk.snapshot().is_some_and(|state| has_kubernetes(state.store()));
        let was_empty = self.members.data_changes.get(&member.node).is_some_and(|change| change.data == Data::Empty);

        let data = match disk.restored_revision() {
            Some(revision) => Some(Data::Restored(revision)),
            None if has_lost_data => Some(Data::Empty),
            None if was_empty && has_kubernetes(disk) && !before.is_some_and(has_kubernetes) => Some(Data::Returned),
            None => None,
        };
        if let Some(data) = data {
            let outdates_before = if before.is_some_and(|before| has_same_keys(before, disk)) {
                self.members.data_changes.get(&member.node).map_or(0, |earlier| earlier.outdates_before)
            } else {
                self.now()
            };
            let change = DataChange { at: self.now(), outdates_before, data_dir: member.data_dir.clone(), data };
            self.members.data_changes.insert(member.node, change);
        } else if self.members.data_changes.get(&member.node).is_some_and(|change| change.data_dir != member.data_dir) {
            self.members.data_changes.remove(&member.node);
        }
    }

    /// When members have started from a restore, without their data, or with their data back.
    pub fn data_change_times(&self) -> impl Iterator<Item = u64> {
        self.members.data_changes.values().map(|change| change.at)
    }

    /// The chain of each running member that has started from a restore or without its data, or should use a restore.
    /// It reads the names of all files.
    #[inline(never)] // It stays out of the first download.
    pub fn restore_chains(&self) -> Vec<RestoreChain> {
        let mut unused = self.unused_restores();
        unused.sort_by_key(|restore| std::cmp::Reverse(restore.modified));

        let running = self.cluster.members().iter().filter(|member| self.cluster.is_running(member.node));
        running.filter_map(|member| self.restore_chain(member, &unused)).collect()
    }

    /// The line that sets `BROKEN_LINK` for a check. It is empty unless the script names that variable, because finding
    /// the chains is expensive.
    pub fn broken_link_for(&self, script: &str) -> String {
        if !script.contains(BROKEN_LINK) {
            return String::new();
        }
        let sentence = self.restore_chains().iter().find_map(why::broken_link).unwrap_or_default();
        format!("{BROKEN_LINK}='{}'\n", sentence.replace('\'', r"'\''"))
    }

    fn restore_chain(&self, member: &Member, unused: &[Unused]) -> Option<RestoreChain> {
        let invocation = self.members.etcd_pods.get(&member.node);
        let change = self.members.data_changes.get(&member.node);
        let node = self.cluster.setup().nodes.name(self.cluster.machine_of(member));

        // Members on one machine each get a directory, which etcd names after the member.
        let own_directory = format!("/{}.etcd", member.name);
        let candidates = unused.iter().filter(|restore| self.is_meant_for(member, &node, restore));
        let waiting = candidates.min_by_key(|restore| !restore.directory.ends_with(&own_directory));
        let restored = match waiting {
            Some(restore) => Some((&restore.directory, restore.revision)),
            None => change.and_then(|change| Some((&change.data_dir, change.restored_revision()?))),
        };
        let restored = restored.map(|(path, revision)| RestoredDirectory { path: local(path).to_owned(), revision });

        let has_started_empty = invocation.is_some()
            && change.is_some_and(|change| change.data == Data::Empty)
            && self.lacks_kubernetes(member);
        let reload = self.reload_from(member);
        if restored.is_none() && !has_started_empty && !matches!(reload, Reload::Missed(_)) {
            return None;
        }

        let data_dir = match invocation {
            Some(invocation) => etcd_ports::settings(invocation).ok()?.data_dir,
            None => local(&member.data_dir).to_owned(),
        };
        let mut chain = RestoreChain {
            member: member.name.clone(),
            node,
            volume: invocation.and_then(|invocation| data_volume(invocation, &data_dir, restored.as_ref())),
            restored,
            is_pod: invocation.is_some(),
            data_dir,
            has_started_empty,
            breaks: Vec::new(),
            reload,
        };
        if waiting.is_some() || has_started_empty {
            chain.breaks = breaks(&chain, local(&member.data_dir), invocation.map(AsRef::as_ref));
        }
        Some(chain)
    }

    /// Whether Kubernetes has read the data with which a member in a pod has last started. A component that has only
    /// continued its watches since then still has the objects of the earlier data.
    #[inline(never)] // It stays out of the first download.
    pub fn reload_from(&self, member: &Member) -> Reload {
        let change = self.members.data_changes.get(&member.node).filter(|change| change.data != Data::Empty);
        let Some(change) = change.filter(|_| self.members.etcd_pods.contains_key(&member.node)) else {
            return Reload::Done;
        };

        let nodes = self.cluster.setup().nodes;
        let node = nodes.name(self.cluster.machine_of(member));
        let api_server = self.cluster.node(&nodes.process(Program::ApiServer.name(), &node));
        let Some(api_server) = api_server.filter(|process| self.cluster.is_running(*process)) else {
            return Reload::NoApiServer;
        };
        if self.has_listed_before(api_server, change.outdates_before) {
            return Reload::Missed(vec![StaleComponent { program: Program::ApiServer, node }]);
        }

        // The other components can read from any API server, as soon as the first members have this data.
        let alike = self.members.data_changes.values().filter(|other| other.data == change.data);
        let first_start = alike.map(|other| other.outdates_before).fold(change.outdates_before, u64::min);
        let mut stale = Vec::new();
        for component in self.cluster.components() {
            if self.has_listed_before(component.node, first_start)
                && let Part::Process(program, host) = Part::from(component.name.as_str())
                && program != Program::ApiServer
            {
                stale.push(StaleComponent { program, node: host.unwrap_or_else(|| nodes.name(0)) });
            }
        }
        if stale.is_empty() { Reload::Done } else { Reload::Missed(stale) }
    }

    /// Whether a process runs with a cache that it has filled before a world time.
    fn has_listed_before(&self, process: NodeId, time: u64) -> bool {
        let listed_at = self.cluster.sim.actor(process).and_then(|actor| actor.component()?.listed_at());
        self.cluster.is_running(process) && listed_at.is_some_and(|listed_at| listed_at.0 < time)
    }

    /// Whether a restore is on a member's node, and is neither another member's nor an attempt before one that worked.
    fn is_meant_for(&self, member: &Member, node: &str, restore: &Unused) -> bool {
        let is_on_node = |directory: &str| directory == self.on_node(node, local(directory));
        let mut changes = self.members.data_changes.values();
        let is_outdated = changes.any(|change| {
            change.restored_revision().is_some()
                && is_on_node(&change.data_dir)
                && change.at.cast_signed() >= restore.modified
        });

        match self.cluster.members().iter().find(|owner| owner.data_dir == restore.directory) {
            Some(owner) => owner.node == member.node,
            None => is_on_node(&restore.directory) && !is_outdated,
        }
    }

    fn lacks_kubernetes(&self, member: &Member) -> bool {
        let Some(server) = self.cluster.server(member.node) else { return false };
        let is_alone = server.view().members.len() == 1;

        is_alone && server.inside().is_some_and(|inside| !has_kubernetes(inside.store))
    }

    fn unused_restores(&self) -> Vec<Unused> {
        let log = format!("{}/{WAL_FILE}", wal_dir(""));
        let in_use = self.files_in_use();
        let paths = self.machine.paths();
        let logs = paths.iter().filter(|path| path.ends_with(&log) && !in_use.contains(path));

        let read = |path: &String| {
            let directory = path.strip_suffix(&log)?.to_owned();
            let revision = DataDir::from_bytes(&self.machine.read(path)?).ok()?.restored_revision()?;
            let modified = self.machine.list(&wal_dir(&directory)).first()?.modified;
            Some(Unused { directory, revision, modified })
        };
        logs.take(DIRECTORIES_MAX).filter_map(read).collect()
    }
}

/// Whether two disks have the same keys, with the same history.
fn has_same_keys(one: &DataDir, other: &DataDir) -> bool {
    let hash = |disk: &DataDir| disk.snapshot()?.store().hash_kv(0).ok();
    hash(one).is_some_and(|found| Some(found) == hash(other))
}

fn has_kubernetes(store: &Store) -> bool {
    !store.history(KUBEADM_KEY, 1).0.is_empty()
}

/// A path without the node before it.
pub(crate) fn local(path: &str) -> &str {
    path.find(":/").filter(|_| !path.starts_with('/')).map_or(path, |colon| &path[colon + 1..])
}

/// The volume that has the restored directory, or else `--data-dir`, or else anything but certificates.
fn data_volume(invocation: &Invocation, data_dir: &str, restored: Option<&RestoredDirectory>) -> Option<DataVolume> {
    let with_restore = restored.and_then(|restored| invocation.in_container(&restored.path));
    let mount = with_restore.and_then(|path| invocation.mount_of(&path)).or_else(|| invocation.mount_of(data_dir));
    let any = || invocation.mounts.iter().find(|(_, host_path)| !host_path.starts_with("/etc/"));

    let (mount_path, host_path) = mount.or_else(any)?.clone();
    Some(DataVolume { host_path, mount_path })
}

/// Why a member does not serve restored data. `in_use` is its data directory on the node.
fn breaks(chain: &RestoreChain, in_use: &str, pod: Option<&Invocation>) -> Vec<RestoreBreak> {
    let is_outside = pod.is_some_and(|pod| pod.mount_of(&chain.data_dir).is_none());
    let outside = is_outside.then_some(RestoreBreak::OutsideVolumes);
    let Some(restored) = &chain.restored else {
        return vec![outside.unwrap_or_else(|| RestoreBreak::EmptyDirectory(in_use.to_owned()))];
    };
    if restored.path == in_use {
        return vec![RestoreBreak::NotRestarted];
    }

    match pod.map_or(Some(restored.path.clone()), |pod| pod.in_container(&restored.path)) {
        Some(path) => vec![outside.unwrap_or(RestoreBreak::OtherDirectory(path))],
        None => [RestoreBreak::NotInVolume].into_iter().chain(outside).collect(),
    }
}
