//! Reads and writes a member's data directory, for the programs that work on one.

use std::rc::Rc;

use calendar::micros::SECOND;
use etcd::apply::{Damage, Snapshot};
use etcd::server::DataDir;
pub use machine_api::{IN_USE, WAL_FILE, database, snap_dir, wal_dir};
use shell::{Files, FsError, Process};

use crate::invocation::{Exit, code};

/// Why a data directory could not be read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ReadError {
    File(FsError),
    Damaged,
}

/// The shortest equivalent path (Go: `filepath.Clean`).
pub fn clean(path: &str) -> String {
    let root = if path.starts_with('/') { "/" } else { "" };
    let mut parts: Vec<&str> = Vec::new();
    for part in path.split('/') {
        match part {
            "" | "." => {}
            ".." if parts.last().is_some_and(|last| *last != "..") => {
                parts.pop();
            }
            ".." if !root.is_empty() => {}
            part => parts.push(part),
        }
    }
    match (root, parts.is_empty()) {
        ("", true) => ".".to_owned(),
        _ => format!("{root}{}", parts.join("/")),
    }
}

/// Writes a member's data. Paths are absolute.
///
/// # Errors
/// If the file system is full.
pub fn write(files: &Files, dir: &str, wal: &str, data: &DataDir) -> Result<(), FsError> {
    files.mkdir_all(&snap_dir(dir))?;
    files.mkdir_all(wal)?;
    files.write(&database(dir), data.snapshot().map(|s| s.to_file()).unwrap_or_default())?;
    for (name, content) in data.snapshot_files() {
        files.write(&format!("{}/{name}", snap_dir(dir)), content)?;
    }
    let log = format!("{wal}/{WAL_FILE}");
    files.write(&log, data.to_bytes())?;
    [database(dir), log].iter().for_each(|path| protect(files, path));
    Ok(())
}

/// Restricts access to a member's file and its directories to their owner (etcd: client/pkg/fileutil,
/// `PrivateFileMode`, `PrivateDirMode`).
pub fn protect(files: &Files, path: &str) {
    let Some((dir, inner)) = path.split_once("/member/") else { return };
    let folder = inner.split('/').next().unwrap_or_default();
    let member = format!("{dir}/member");

    // The world writes as root, so the files get the user that has created the member's directory.
    let Ok((user, group)) = files.metadata(&member).map(|about| about.owner) else { return };
    let owns_dir = files.metadata(dir).is_ok_and(|about| about.owner.0 == user);
    files.with(|vfs| {
        if owns_dir {
            let _ = vfs.chmod(dir, 0o700);
        }
        let file_mode = if path.ends_with(".snap") { 0o644 } else { 0o600 };
        for (own, mode) in [(&*member, 0o700), (&format!("{member}/{folder}"), 0o700), (path, file_mode)] {
            let _ = vfs.chmod(own, mode).and_then(|()| vfs.chown(own, Some(user), Some(group)));
        }
    });
}

/// Reads a database after waiting until no running member holds its lock. After a second, prints `words` to standard
/// error.
///
/// # Errors
/// If there is no database.
pub async fn read_unlocked(process: &Process, path: &str, mut words: &str) -> Result<Rc<Vec<u8>>, FsError> {
    let (files, path) = (process.fs(), process.path(path));
    loop {
        match files.read(&path) {
            Ok(content) if content.as_slice() == IN_USE || files.with(|vfs| vfs.is_locked(&path)) => {
                process.sleep(LOCK_WAIT).await
            }
            read => return read,
        }
        process.eprint(std::mem::take(&mut words));
    }
}

/// Refuses a file of the real etcd, with a notice.
///
/// # Errors
/// If it is one.
pub fn check_origin(process: &Process, file: &[u8]) -> Result<(), &'static str> {
    if !Snapshot::is_foreign(file) {
        return Ok(());
    }
    process.notice(machine_api::FOREIGN_DATABASE);
    Err("this is a database of the real etcd, which Kubarium cannot read")
}

/// Ends a program that has read a damaged database, as bbolt does: with an error if it cannot open the file, and else
/// with a panic (bbolt: db.go, `freepages`).
pub fn unreadable(process: &Process, damage: Damage) -> Exit {
    if damage != Damage::Pages {
        return Exit::error(damage);
    }
    process.notice(machine_api::DAMAGED_PAGES);
    let stack = "goroutine 1 [running]:\ngo.etcd.io/bbolt.(*DB).freepages.func2()\n\tgo.etcd.io/bbolt/db.go:1056";
    process.eprint(format!("panic: {damage}\n\n{stack}\n"));
    Exit::silent(code::PANIC)
}

/// The interval between two checks of a locked database, in microseconds.
const LOCK_WAIT: u64 = SECOND;

/// Reads a member's data from `dir`.
///
/// # Errors
/// If there is no data, or it is damaged.
pub fn read(files: &Files, dir: &str) -> Result<DataDir, ReadError> {
    let bytes = files.read(&format!("{}/{WAL_FILE}", wal_dir(dir))).map_err(ReadError::File)?;
    DataDir::from_bytes(&bytes).map_err(|_| ReadError::Damaged)
}
