//! The paths of a member's data in the machine's file system: `member/snap/db` and `member/wal`, as in a real data
//! directory. The world writes the disk of a stopped member there, and starts members from directories that `etcdutl
//! snapshot restore` created.

/// The notice for a snapshot or database from outside.
pub const FOREIGN_DATABASE: &str = "This file is from a real etcd, and Kubarium reads only its own snapshots and databases, \
    so the error does not mean that the file is damaged; check it with the real etcdutl.";
/// The notice for a database whose later pages are missing or overwritten.
pub const DAMAGED_PAGES: &str = "Kubarium cannot read a database that has lost any of its pages. The real etcd crashes in \
    various ways, or goes on if it does not use those pages, so only the hash of a snapshot proves that it is whole.";
/// The error of a member whose database was restored by an old etcdctl.
pub const UNKNOWN_MEMBER: &str = "failed to update; member unknown";
/// The content of a running member's files until a command looks at them.
pub const IN_USE: &[u8] = b"in use by a running etcd\n";
/// The only file of the write-ahead log.
pub const WAL_FILE: &str = "0000000000000000-0000000000000000.wal";

/// `DIR/member/snap/db`, the path of the database.
pub fn database(dir: &str) -> String {
    format!("{dir}/member/snap/db")
}

/// `DIR/member/snap`
pub fn snap_dir(dir: &str) -> String {
    format!("{dir}/member/snap")
}

/// `DIR/member/wal`, the default directory of the write-ahead log.
pub fn wal_dir(dir: &str) -> String {
    format!("{dir}/member/wal")
}
