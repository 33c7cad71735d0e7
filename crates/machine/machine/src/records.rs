//! Converts between a file system and the records of stored disks.
//!
//! Records are laid over the files of a new machine or of a base image. Unchanged programs have none, so a stored
//! machine gets the tools of the release that starts it.

use protocol::disks::{FileBody, FileRecord};
use shell::{Entry, EntryBody, Files, Vfs};

/// The folders in which unchanged files are not stored. Settings and certificates always are, since they belong together.
const SYSTEM_FOLDERS: [&str; 3] = ["/opt/cni/", "/proc/", "/usr/"];
/// The folders that only describe running processes, besides `/proc/PID`.
const PROCESS_FOLDERS: [&str; 3] = [machine_api::by_hand::OPEN_FILES, "/var/log/containers", "/var/log/pods"];

/// The records that make `files` out of `initial`, sorted by path.
pub(crate) fn capture(files: &Files, initial: Option<&Vfs>) -> Vec<FileRecord> {
    let initial: Vec<Entry> = initial.into_iter().flat_map(Vfs::entries).collect();
    let current: Vec<Entry> = files.with(|files| files.entries().collect());

    let is_unchanged_system_file = |entry: &Entry| {
        let is_same = |old: &Entry| old.mode == entry.mode && old.owner == entry.owner && old.body == entry.body;
        SYSTEM_FOLDERS.iter().any(|folder| entry.path.starts_with(folder))
            && find(&initial, &entry.path).is_some_and(is_same)
    };
    let kept = current.iter().filter(|entry| !describes_process(&entry.path) && !is_unchanged_system_file(entry));
    let removed = initial.iter().filter(|entry| find(&current, &entry.path).is_none());

    let mut records: Vec<FileRecord> = kept.map(to_record).collect();
    for entry in removed {
        let position = records.partition_point(|record| record.path < entry.path);
        records.insert(position, FileRecord { body: FileBody::Removed, modified: 0, ..to_record(entry) });
    }
    records
}

/// Makes `files` what the sorted records make out of `initial`.
pub(crate) fn restore(files: &Files, initial: Option<&Vfs>, records: Vec<FileRecord>) {
    let mut initial = initial.into_iter().flat_map(Vfs::entries).peekable();
    let mut entries = Vec::new();

    for record in records {
        entries.extend(std::iter::from_fn(|| initial.next_if(|entry| entry.path < record.path)));
        initial.next_if(|entry| entry.path == record.path);
        entries.extend(to_entry(record));
    }
    entries.extend(initial);

    files.with(|files| files.replace_entries(entries));
}

fn find<'a>(sorted: &'a [Entry], path: &str) -> Option<&'a Entry> {
    sorted.get(sorted.binary_search_by(|entry| entry.path.as_str().cmp(path)).ok()?)
}

fn describes_process(path: &str) -> bool {
    let is_inside = |folder: &&str| path.strip_prefix(folder).is_some_and(|rest| rest.starts_with('/'));
    let has_pid =
        path.strip_prefix("/proc/").is_some_and(|rest| rest.starts_with(|first: char| first.is_ascii_digit()));
    has_pid || PROCESS_FOLDERS.iter().any(is_inside)
}

fn to_record(entry: &Entry) -> FileRecord {
    let Entry { path, mode, owner, modified, body } = entry.clone();
    let body = match body {
        EntryBody::Dir => FileBody::Folder,
        EntryBody::File { content, sparse_size } => FileBody::File { content, sparse_size },
        EntryBody::Link(target) => FileBody::Link(target),
        EntryBody::Socket => FileBody::Socket,
    };
    FileRecord { path, mode, owner, modified, body }
}

fn to_entry(FileRecord { path, mode, owner, modified, body }: FileRecord) -> Option<Entry> {
    let body = match body {
        FileBody::Removed => return None,
        FileBody::Folder => EntryBody::Dir,
        FileBody::File { content, sparse_size } => EntryBody::File { content, sparse_size },
        FileBody::Link(target) => EntryBody::Link(target),
        FileBody::Socket => EntryBody::Socket,
    };
    Some(Entry { path, mode, owner, modified, body })
}
