//! What the work in a session has made, in a form that every later release can start from (`docs/internals/disks.md`).
//!
//! These types are a stored format. Add variants only at the end, and change no field without a new [`DISKS_VERSION`].

mod archive;
mod records;
mod table;

pub use archive::Archive;
pub use records::{FileBody, FileRecord, KeyRecord};
pub use table::{PageCache, Record, Table, TableWriter};

use crate::{ConsoleChunk, Fault, files::Bytes};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// The version of the format.
pub const DISKS_VERSION: u32 = 1;
/// The most bytes of all files and keys. Members of etcd that have the same keys count once.
pub const DISKS_MAX: usize = 48 << 20;

/// The SHA-256 of a blob.
pub type Hash = [u8; 32];
/// Blobs by their hashes.
pub type Blobs = BTreeMap<Hash, Bytes>;

/// The name of a blob with this content.
pub fn hash(content: &[u8]) -> Hash {
    Sha256::digest(content).into()
}

/// The manifest of a world's disks. Files and keys are in the blobs that its tables name.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Disks {
    /// The world time in microseconds.
    pub now: u64,
    /// The release of Kubernetes with which the world began, such as `v1.36.2`.
    pub kubernetes_release: Option<String>,
    /// The release of etcd with which it began, such as `3.5.30`.
    pub etcd_release: String,
    pub work: Work,
    pub file_systems: Vec<FileSystem>,
    pub members: Vec<Member>,
    /// The standing faults, each with the name of its process.
    pub faults: Vec<(String, Fault)>,
    /// The directions in which the network is cut, by the names of sender and receiver.
    pub cuts: Vec<(String, String)>,
    /// The latest text of the terminals.
    pub console: Vec<ConsoleChunk>,
}

/// Digests that are equal if two worlds hold the same work. They ignore times, logs, and what controllers derive.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Work {
    pub files: u64,
    /// The keys in etcd, which include the objects of Kubernetes.
    pub keys: u64,
}

/// The files of a machine, a volume or an image.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileSystem {
    pub owner: Owner,
    /// [`FileRecord`]s, sorted by path.
    pub files: Table,
}

/// What a file system belongs to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Owner {
    /// A machine, with the seconds by which `date --set` has moved its clock. The console's node is the first.
    Machine { name: String, clock_offset: i64 },
    /// The machine on which the terminals of an exam open.
    Base,
    /// A volume of pods: `persistent/NAME`, or an `emptyDir` under its pod's UID.
    Volume(String),
    /// A named volume of Podman.
    PodmanVolume(String),
    /// An image of Podman.
    Image(Box<ImageSettings>),
}

/// An image without its files. The last seven fields are the defaults of its containers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImageSettings {
    /// Its name in a registry; `None` for a local image.
    pub pushed_as: Option<String>,
    pub id: String,
    pub names: Vec<String>,
    /// The public image on which it is based.
    pub base: String,
    /// In seconds since 1970.
    pub created: i64,
    pub layers: Vec<ImageLayer>,
    pub entry: Vec<String>,
    pub command: Vec<String>,
    pub env: Vec<(String, String)>,
    pub cwd: String,
    pub user: String,
    pub ports: Vec<u16>,
    pub labels: Vec<(String, String)>,
}

/// A row of `podman history`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImageLayer {
    pub id: String,
    pub size: u64,
    pub by: String,
    pub created: i64,
}

/// How a member of etcd was running.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum MemberProcess {
    Stopped,
    /// A kubelet, a unit or a shell has started it, and has to do so again.
    Child,
    /// The world has started it.
    Standalone,
}

/// A member of etcd.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Member {
    /// Its name on the diagram.
    pub name: String,
    /// Its flags, directories and ports as JSON.
    pub settings: String,
    pub process: MemberProcess,
    /// The bytes of its file in `member/wal`, without keys and applied entries: members, leases, users and alarms.
    pub state: Table,
    /// [`KeyRecord`]s, sorted by revision.
    pub keys: Table,
}

/// A manifest, and those of its blobs that the receiver does not have yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Capture {
    pub disks: Disks,
    pub blobs: Blobs,
}

/// Why disks cannot be taken or read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DisksError {
    /// They exceed [`DISKS_MAX`].
    TooLarge,
    /// A later release has written them, in this version of the format.
    NewerVersion(u32),
    /// A blob is missing.
    Incomplete,
    /// A hash does not match, or the content is invalid.
    Damaged,
}

impl fmt::Display for DisksError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::TooLarge => write!(formatter, "its disks hold more than {} MiB", DISKS_MAX >> 20),
            Self::NewerVersion(version) => write!(formatter, "its disks have a newer format (version {version})"),
            Self::Incomplete => formatter.write_str("a part of its disks is missing"),
            Self::Damaged => formatter.write_str("its disks are damaged"),
        }
    }
}

impl std::error::Error for DisksError {}

impl Disks {
    /// The hashes of all its blobs.
    pub fn hashes(&self) -> BTreeSet<Hash> {
        let files = self.file_systems.iter().map(|system| &system.files);
        let members = self.members.iter().flat_map(|member| [&member.state, &member.keys]);
        files.chain(members).flat_map(|table| table.0.iter().copied()).collect()
    }

    /// The stored form: the version, the fields, and the hash of both.
    pub fn to_bytes(&self) -> Vec<u8> {
        let mut bytes = encode(&(DISKS_VERSION, self));
        bytes.extend(hash(&bytes));
        bytes
    }

    /// Reads the stored form from untrusted bytes.
    ///
    /// # Errors
    /// If they are damaged, or from a later release.
    pub fn read(bytes: &[u8]) -> Result<Self, DisksError> {
        let (content, expected) = bytes.split_last_chunk().ok_or(DisksError::Damaged)?;
        if hash(content) != *expected {
            return Err(DisksError::Damaged);
        }

        match postcard::take_from_bytes(content) {
            Ok((DISKS_VERSION, fields)) => postcard::from_bytes(fields).map_err(|_| DisksError::Damaged),
            Ok((version, _)) if version > DISKS_VERSION => Err(DisksError::NewerVersion(version)),
            _ => Err(DisksError::Damaged),
        }
    }
}

fn encode(value: &impl Serialize) -> Vec<u8> {
    // Encoding to memory cannot fail: every type here has a known length.
    postcard::to_vec(value).unwrap_or_default()
}
