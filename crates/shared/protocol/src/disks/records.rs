//! The records in tables: files, and versions of keys.

use super::Record;
use fnv1a::Fnv64;
use serde::{Deserialize, Serialize};
use std::rc::Rc;

/// An upper bound for the encoded numbers of a record, in bytes.
const NUMBERS_SIZE: usize = 64;
/// `PATH_MAX` of Linux.
const PATH_MAX: usize = 4_096;
/// No disk holds a larger file, in bytes.
const SPARSE_MAX: u64 = 1 << 40;
/// Folders whose files change by themselves, and the parts of etcd's data directories.
const TRANSIENT_FOLDERS: [&str; 3] = ["/proc/", "/run/", "/var/log/"];
const ETCD_FOLDERS: [&str; 2] = ["/member/snap/", "/member/wal/"];
/// Where kubectl keeps what it has discovered, with the microsecond of its request.
const KUBECTL_CACHE: &str = "/.kube/cache/";

/// A file, a folder or a link.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileRecord {
    /// Absolute, without links, `.` or `..`.
    pub path: String,
    /// Permission bits, such as `0o755`.
    pub mode: u32,
    /// The IDs of user and group.
    pub owner: (u32, u32),
    /// The world time of the last change, in microseconds.
    pub modified: i64,
    pub body: FileBody,
}

/// What is at a path.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FileBody {
    /// Nothing, although a new machine has something there.
    Removed,
    Folder,
    File {
        /// The size of a large file whose content is followed by zeros; 0 for all others.
        sparse_size: u64,
        #[serde(with = "content")]
        content: Rc<Vec<u8>>,
    },
    /// A symbolic link with its target.
    Link(String),
    Socket,
}

impl FileRecord {
    /// The content, if it is a regular file.
    pub fn content(&self) -> Option<&[u8]> {
        match &self.body {
            FileBody::File { content, .. } => Some(content),
            _ => None,
        }
    }

    pub(super) fn is_valid(&self) -> bool {
        let Some(relative) = self.path.strip_prefix('/') else { return false };
        if relative.is_empty() {
            return self.body == FileBody::Folder;
        }

        let is_huge = matches!(self.body, FileBody::File { sparse_size, .. } if sparse_size > SPARSE_MAX);
        !is_huge && self.path.len() <= 2 * PATH_MAX && relative.split('/').all(|name| !matches!(name, "" | "." | ".."))
    }

    /// Whether it is a log below `/var`. Its service goes on writing after the disks are taken, so no replay matches it.
    fn is_log_of_service(&self) -> bool {
        self.path.starts_with("/var/") && self.path.rsplit_once('.').is_some_and(|(_, ending)| ending == "log")
    }

    fn payload(&self) -> &[u8] {
        match &self.body {
            FileBody::File { content, .. } => content,
            FileBody::Link(target) => target.as_bytes(),
            FileBody::Removed | FileBody::Folder | FileBody::Socket => &[],
        }
    }
}

impl Record for FileRecord {
    fn identity(&self) -> u64 {
        Fnv64::EMPTY.bytes(self.path.as_bytes()).0
    }

    fn size(&self) -> usize {
        NUMBERS_SIZE + self.path.len() + self.payload().len()
    }

    fn work(&self) -> u64 {
        let is_transient = TRANSIENT_FOLDERS.iter().any(|folder| self.path.starts_with(folder))
            || ETCD_FOLDERS.iter().any(|folder| self.path.contains(folder))
            || self.path.contains(KUBECTL_CACHE)
            || self.is_log_of_service();
        if is_transient {
            return 0;
        }

        let access = [self.mode, self.owner.0, self.owner.1].map(u32::to_le_bytes);
        Fnv64(self.identity()).bytes(self.payload()).bytes(access.as_flattened()).0
    }
}

/// A version of a key in etcd, with the fields of `mvccpb.KeyValue`. `B` is a type that is encoded as bytes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyRecord<B> {
    pub key: B,
    pub create_revision: i64,
    pub mod_revision: i64,
    /// The position among the changes of the same revision.
    pub sub_revision: u32,
    /// 0 for a deletion.
    pub version: i64,
    pub lease: i64,
    pub value: B,
}

impl<B: AsRef<[u8]> + Clone + PartialEq + Serialize> Record for KeyRecord<B> {
    fn identity(&self) -> u64 {
        Fnv64::EMPTY.bytes(&self.mod_revision.to_le_bytes()).bytes(self.key.as_ref()).0
    }

    fn size(&self) -> usize {
        NUMBERS_SIZE + self.key.as_ref().len() + self.value.as_ref().len()
    }
}

/// Encodes shared content in one piece.
mod content {
    use serde::{Deserialize, Deserializer, Serializer};
    use std::rc::Rc;

    pub fn serialize<S: Serializer>(content: &[u8], serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_bytes(content)
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Rc<Vec<u8>>, D::Error> {
        <&[u8]>::deserialize(deserializer).map(|content| Rc::new(content.to_vec()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Whether another line in the file at this path changes the work.
    fn counts_as_work(path: &str) -> bool {
        let work = |text: &str| {
            let body = FileBody::File { sparse_size: 0, content: Rc::new(text.into()) };
            FileRecord { path: path.to_owned(), mode: 0o644, owner: (0, 0), modified: 0, body }.work()
        };
        work("one\n") != work("one\ntwo\n")
    }

    #[test]
    fn the_log_of_a_service_is_no_work_but_a_log_that_you_have_saved_is() {
        assert!(!counts_as_work("/var/lib/diner/door.log"));
        assert!(counts_as_work("/var/lib/diner/menu.txt"));
        assert!(counts_as_work("/opt/answers/pod.log"));
    }
}
