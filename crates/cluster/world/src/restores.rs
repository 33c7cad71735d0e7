//! Follows a restored snapshot to the member that should serve it, for Why? and for the picture.

use crate::{World, cluster::Member};
use etcd::server::DataDir;
use kube_runtime::{Invocation, etcd_ports};
use machine_api::{WAL_FILE, wal_dir};
use protocol::objects::Packed;
use protocol::restore::{DataVolume, RestoreBreak, RestoreChain, RestoredDirectory};
use protocol::{CommandState, CommandView, FromWorld, Inside};

/// kubeadm stores this before the cluster is of any use, so an etcd without it has lost the cluster.
const KUBEADM_KEY: &[u8] = b"/registry/configmaps/kube-system/kubeadm-config";
/// The most data directories that are examined.
const DIRECTORIES_MAX: usize = 32;

/// A start of a member with other data than it had before.
#[derive(Clone, Debug)]
pub(crate) struct DataChange {
    /// The world time in microseconds.
    at: u64,
    data_dir: String,
    /// The revision of the restored data; `None` if the directory was empty.
    revision: Option<i64>,
}

/// A restored directory from which no member has started.
struct Unused {
    /// As the machine names it, with the node before it.
    directory: String,
    revision: i64,
    modified: i64,
}

/// Tells the page when the chains change. Finding them is expensive, so it only looks after a command or a start.
#[derive(Default)]
pub(crate) struct RestoreReporter {
    /// The latest command that had ended, unless the page looks further back, and the directory of each running member,
    /// with whether it serves yet.
    examined: (Option<u64>, Vec<(String, bool)>),
    shown: Vec<RestoreChain>,
}

impl RestoreReporter {
    /// `past` is the world time at which the page looks back.
    pub fn changes(&mut self, world: &World, past: Option<u64>) -> Option<FromWorld> {
        let end_of = |command: CommandView| match command.state {
            CommandState::Ended { at, .. } => Some((at, command.id)),
            _ => None,
        };
        let latest = world.commands().into_iter().filter_map(end_of).max()?;

        // A moment has no files, so the chains only hold since the last command and the last start.
        let valid_from = world.data_changes.values().map(|change| change.at).fold(latest.0, u64::max);
        let is_valid = past.is_none_or(|at| at >= valid_from);

        let running = world.cluster.members().iter().filter(|member| world.cluster.is_running(member.node));
        let describe = |member: &Member| {
            let is_published = world.cluster.server(member.node).is_some_and(|server| server.is_published());
            (member.data_dir.clone(), is_published)
        };
        let now = (is_valid.then_some(latest.1), running.map(describe).collect());
        if std::mem::replace(&mut self.examined, now) == self.examined {
            return None;
        }

        let chains = if is_valid { world.restore_chains() } else { Vec::new() };
        self.shown = Some(chains).filter(|chains| *chains != self.shown)?;
        Some(FromWorld::Inside(Inside::Restores(Packed::of(&self.shown))))
    }
}

impl World {
    /// Notes the disk from which a member is about to start.
    pub(crate) fn note_disk_of(&mut self, member: &Member, disk: &DataDir) {
        let before = self.cluster.server(member.node).and_then(|server| server.data_dir());
        let has_lost_data = disk.is_empty() && before.is_some_and(|before| !before.is_empty());
        let revision = disk.restored_revision();

        if revision.is_some() || has_lost_data {
            let change = DataChange { at: self.now(), data_dir: member.data_dir.clone(), revision };
            self.data_changes.insert(member.node, change);
        } else if self.data_changes.get(&member.node).is_some_and(|change| change.data_dir != member.data_dir) {
            self.data_changes.remove(&member.node);
        }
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

    fn restore_chain(&self, member: &Member, unused: &[Unused]) -> Option<RestoreChain> {
        let invocation = self.etcd_pods.get(&member.node);
        let change = self.data_changes.get(&member.node);
        let node = self.cluster.setup().nodes.name(self.cluster.machine_of(member));

        // Members on one machine each get a directory, which etcd names after the member.
        let own_directory = format!("/{}.etcd", member.name);
        let candidates = unused.iter().filter(|restore| self.is_meant_for(member, &node, restore));
        let waiting = candidates.min_by_key(|restore| !restore.directory.ends_with(&own_directory));
        let restored = match waiting {
            Some(restore) => Some((&restore.directory, restore.revision)),
            None => change.and_then(|change| Some((&change.data_dir, change.revision?))),
        };
        let restored = restored.map(|(path, revision)| RestoredDirectory { path: local(path).to_owned(), revision });

        let has_started_empty = invocation.is_some()
            && change.is_some_and(|change| change.revision.is_none())
            && self.lacks_kubernetes(member);
        if restored.is_none() && !has_started_empty {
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
        };
        if waiting.is_some() || has_started_empty {
            chain.breaks = breaks(&chain, local(&member.data_dir), invocation.map(AsRef::as_ref));
        }
        Some(chain)
    }

    /// Whether a restore is on a member's node, and is neither another member's nor an attempt before one that worked.
    fn is_meant_for(&self, member: &Member, node: &str, restore: &Unused) -> bool {
        let is_on_node = |directory: &str| directory == self.on_node(node, local(directory));
        let mut changes = self.data_changes.values();
        let is_outdated = changes.any(|change| {
            change.revision.is_some() && is_on_node(&change.data_dir) && change.at.cast_signed() >= restore.modified
        });

        match self.cluster.members().iter().find(|owner| owner.data_dir == restore.directory) {
            Some(owner) => owner.node == member.node,
            None => is_on_node(&restore.directory) && !is_outdated,
        }
    }

    fn lacks_kubernetes(&self, member: &Member) -> bool {
        let Some(server) = self.cluster.server(member.node) else { return false };
        let is_alone = server.view().members.len() == 1;

        is_alone && server.inside().is_some_and(|inside| inside.store.history(KUBEADM_KEY, 1).0.is_empty())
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
