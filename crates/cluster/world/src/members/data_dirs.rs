//! The disks of etcd members as files. A running member keeps its data in memory. The files are written when it stops or
//! a command may look at them, and read when it starts.

use crate::World;
use crate::cluster::Member;
use etcd::{apply::Damage, apply::Snapshot, server::DataDir, server::RestoreError};
use etcd_api::Feature;
use machine_api::{DAMAGED_PAGES, FOREIGN_DATABASE, IN_USE, UNKNOWN_MEMBER, WAL_FILE, database, snap_dir};
use sim::{Digest, NodeId};

/// The files that members have open: the member, the path, and the digest of what the file last showed.
pub(crate) type OpenFiles = Vec<(NodeId, String, Digest)>;

/// How often the world looks for the files of stopped members, in microseconds.
const REVIEW_INTERVAL: u64 = 250_000;

const TOO_LARGE: &str = "Kubarium does not update the files of a running etcd whose database is larger than 32 MiB or does \
    not fit on the disk; use etcdctl endpoint status for its size, and etcdctl snapshot save for a copy.";
const STALE_CACHES: &str = "Kubarium's API server notices that etcd went back in time and reloads everything, while a real \
    one keeps serving outdated watches and can serve outdated lists; restart the control plane and the kubelets after a \
    restore, or restore with --bump-revision and --mark-compacted.";

impl World {
    /// Writes a stopped member's disk to its files, and closes them.
    pub(crate) fn save_disk(&mut self, name: &str) {
        self.remove_unwritten_log(name);
        let Some(member) = self.cluster.find(name).cloned() else { return };
        if let Some(disk) = self.cluster.server(member.node).and_then(|server| server.data_dir().cloned()) {
            self.write_disk(&member, &disk);
        }
    }

    /// Removes the log of a server that has stopped before it became a member. etcd only creates its log after the
    /// other members have accepted it (etcd: server/etcdserver/bootstrap.go, `bootstrapStorage`), and a log that exists
    /// makes the next start ignore `--initial-cluster`.
    pub(crate) fn remove_unwritten_log(&mut self, name: &str) {
        let Some(member) = self.cluster.find(name).cloned() else { return };
        let disk = self.cluster.server(member.node).and_then(|server| server.data_dir());
        if !disk.is_some_and(DataDir::is_empty) {
            return;
        }

        let path = wal_file(&member);
        if self.machine.read(&path).is_some_and(|content| self.is_open(&member, &path, &content)) {
            self.members.open_files.retain(|(_, known, _)| *known != path);
            let is_own_folder = member.wal_dir == machine_api::wal_dir(&member.data_dir);
            self.machine.remove(if is_own_folder { &member.wal_dir } else { &path });
        }
    }

    /// Notes which of the stopped members have lost their files. Their servers only find that out when they start.
    pub(crate) fn review_data_dirs(&mut self, next_time: u64) {
        if next_time / REVIEW_INTERVAL <= self.now() / REVIEW_INTERVAL {
            return;
        }

        let mut changed = Vec::new();
        for member in self.cluster.members() {
            let disk = self.cluster.server(member.node).and_then(|server| server.data_dir());
            let lacks_files =
                disk.is_some_and(|disk| !disk.is_empty()) && self.machine.list(&member.wal_dir).is_empty();
            if lacks_files != member.lacks_files {
                changed.push(Member { lacks_files, ..member.clone() });
            }
        }

        for member in changed {
            self.cluster.put(member);
        }
    }

    /// Brings the files of the running member with this data directory up to date.
    pub(crate) fn show_disk(&mut self, dir: &str) {
        let is_it = |member: &&Member| member.data_dir == dir && self.cluster.is_running(member.node);
        let Some(member) = self.cluster.all_members().find(is_it).cloned() else { return };
        let Some(disk) = self.cluster.server(member.node).map(|server| server.copy_data_dir()) else { return };
        let is_large = disk.snapshot().is_some_and(|state| state.store().db_size() > Snapshot::FILE_MAX);
        if is_large || !self.write_disk(&member, &disk) {
            self.machine.notice(TOO_LARGE.to_owned());
        }
    }

    /// Writes the files that a member has open; `false` if they do not fit. A file that was removed or changed meanwhile
    /// stays as it is.
    fn write_disk(&mut self, member: &Member, disk: &DataDir) -> bool {
        let (db, mut fits) = (database(&member.data_dir), true);
        for path in [wal_file(member), db.clone()] {
            if !self.machine.read(&path).is_some_and(|content| self.is_open(member, &path, &content)) {
                continue;
            }
            let content = if path == db {
                self.write_snapshots(&snap_dir(&member.data_dir), disk);
                disk.snapshot().map(|state| state.to_file()).unwrap_or_default()
            } else {
                disk.to_bytes()
            };
            self.members.open_files.retain(|(_, known, _)| *known != path);
            if !self.machine.write(&path, &content) {
                // The member then starts from its own copy.
                self.machine.write(&path, IN_USE);
                fits = false;
            } else if self.cluster.is_running(member.node) {
                self.members.open_files.push((member.node, path, digest(&content)));
            }
        }
        fits
    }

    fn write_snapshots(&mut self, folder: &str, disk: &DataDir) {
        let (present, wanted) = (self.machine.list(folder), disk.snapshot_files());
        for old in
            present.iter().filter(|old| old.name.ends_with(".snap") && wanted.iter().all(|(name, _)| *name != old.name))
        {
            self.machine.remove(&format!("{folder}/{}", old.name));
        }
        for (name, content) in wanted.iter().filter(|(name, _)| present.iter().all(|old| old.name != *name)) {
            self.machine.write(&format!("{folder}/{name}"), content);
        }
    }

    /// The files that show the data of a member, and that nobody has changed.
    pub(crate) fn files_in_use(&self) -> Vec<String> {
        let is_unchanged =
            |path: &str, shown: &Digest| self.machine.read(path).is_some_and(|now| digest(&now) == *shown);
        self.members
            .open_files
            .iter()
            .filter(|(_, path, shown)| is_unchanged(path, shown))
            .map(|(_, path, _)| path.clone())
            .collect()
    }

    /// Whether a file with this content only stands for the data that a member has in memory.
    fn is_open(&self, member: &Member, path: &str, content: &[u8]) -> bool {
        content == IN_USE || self.members.open_files.contains(&(member.node, path.to_owned(), digest(content)))
    }

    /// Loads the disk of a member that is about to start from its data directory.
    ///
    /// # Errors
    /// etcd's error message if the files are unreadable.
    pub(crate) fn load_disk(&mut self, name: &str) -> Result<(), String> {
        let Some(member) = self.cluster.find(name).cloned() else { return Ok(()) };
        let (db, wal) = (database(&member.data_dir), wal_file(&member));
        let content =
            self.machine.read(&db).filter(|content| !content.is_empty() && !self.is_open(&member, &db, content));
        if content.as_deref().is_some_and(Snapshot::is_foreign) {
            self.machine.notice(FOREIGN_DATABASE.to_owned());
        }
        let stored = content.map(|content| Snapshot::from_file(&content)).transpose();
        if matches!(stored, Err(Damage::Pages)) {
            self.machine.notice(DAMAGED_PAGES.to_owned());
        }
        let stored = stored.map_err(|damage| format!("failed to open database: {damage}"))?;
        let disk = match self.machine.read(&wal) {
            Some(content) if self.is_open(&member, &wal, &content) => None,
            Some(content) => {
                let mut disk = DataDir::from_bytes(&content).map_err(|error| error.to_string())?;
                if self.machine.read(&db).is_none() && !disk.snapshot_files().is_empty() {
                    return Err(RestoreError::OutdatedDatabase.to_string());
                }
                let known = disk.snapshot().map(|snapshot| snapshot.encode());
                if let Some(stored) = stored.filter(|stored| known != Some(stored.encode())) {
                    disk.replace_database(stored).map_err(|error| error.to_string())?;
                }
                self.check_members(&member, &mut disk)?;
                self.review_restore(&member, &disk);
                Some(disk)
            }
            None => Some(DataDir::default()),
        };
        if let Some(disk) = &disk {
            self.note_disk_of(&member, disk);
        }
        if let (Some(disk), Some(server)) = (disk, self.cluster.server_mut(member.node)) {
            server.set_data_dir(disk);
        }
        self.open_data_dir(&member);
        Ok(())
    }

    /// Refuses a restore that has left the old members in the database, if the member reads them from there and is not
    /// among them (etcd: membership/cluster.go, `UpdateAttributes`). A snapshot here does not list its members, so any
    /// member that this world has had counts as one of them.
    fn check_members(&self, member: &Member, disk: &mut DataDir) -> Result<(), String> {
        let servers = || self.cluster.all_members().filter_map(|other| self.cluster.server(other.node));
        let reads_database =
            self.cluster.server(member.node).is_some_and(|server| server.config().has(Feature::MembersFromDatabase));
        let is_known = |(id, _)| servers().any(|server| server.view().id == id);

        if disk.has_old_members && reads_database && !disk.ids().is_some_and(is_known) {
            return Err(UNKNOWN_MEMBER.to_owned());
        }
        disk.has_old_members = false;
        Ok(())
    }

    /// Gives a notice if a member returns to an earlier revision under a running API server.
    fn review_restore(&mut self, member: &Member, disk: &DataDir) {
        let revision = |disk: &DataDir| disk.snapshot().map(|state| state.store().revision());
        let before = self.cluster.server(member.node).and_then(|server| revision(server.data_dir()?));
        let nodes = self.cluster.setup().nodes;
        let api_server =
            nodes.index(&member.name).and_then(|_| self.cluster.node(&nodes.process("kube-apiserver", &member.name)));
        if revision(disk) < before && api_server.is_some_and(|node| self.cluster.is_running(node)) {
            self.machine.notice(STALE_CACHES.to_owned());
        }
    }

    /// Creates the data directories of members that have just started.
    pub(crate) fn create_data_dirs(&mut self) {
        if self.cluster.is_bare() {
            return;
        }
        for member in self.cluster.members().to_vec() {
            self.open_data_dir(&member);
        }
    }

    fn open_data_dir(&mut self, member: &Member) {
        self.members.open_files.retain(|(node, ..)| *node != member.node);
        for path in [wal_file(member), database(&member.data_dir)] {
            // If there is no room for the marker, the next start finds no data, as on a full disk.
            self.machine.write(&path, IN_USE);
        }
    }
}

fn wal_file(member: &Member) -> String {
    format!("{}/{WAL_FILE}", member.wal_dir)
}

fn digest(content: &[u8]) -> Digest {
    let mut digest = Digest::new();
    digest.bytes(content);
    digest
}
