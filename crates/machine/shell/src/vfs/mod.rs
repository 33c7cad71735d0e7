//! The virtual file system: a value that is cheap to clone. Clones share files until one of them writes
//! (copy-on-write).

mod access;
mod disk;
mod entries;
mod error;
mod files;
mod links;
mod locks;
pub(crate) mod mode;
mod mount;
pub mod path;
mod piped;
mod pool;
mod tags;
mod tree;

pub use access::{Guard, User};
pub use entries::{Entry, EntryBody};
pub use error::FsError;
pub use files::Files;
pub(crate) use piped::PipelineStage;
pub use pool::Pool;
pub use tags::TagUse;

use sorted::SortedMap;
use std::cell::{Cell, RefCell};
use std::rc::Rc;

/// All files of a machine. A [`Clone`] is an independent copy (copy-on-write); [`Files`] is the shared handle for
/// running programs.
#[derive(Clone)]
pub struct Vfs {
    nodes: Rc<SortedMap<String, Rc<Node>>>,
    next_id: u64,
    used: u64,
    limit: u64,
    /// The size of the disk and the space of its operating system, if the disk is larger than `limit`.
    disk: Option<(u64, u64)>,
    /// Whether a file has ever had a size without content.
    has_large: bool,
    share: pool::Share,
    clock: u64,
    mounts: Vec<mount::Mount>,
    read_only: bool,
    /// The locked files, each with its path at that time and its id.
    locks: Vec<(String, u64)>,
    /// The user of the current operation.
    user: Rc<User>,
    /// The number of changes so far.
    changes: u64,
    /// The steps that lookups have taken since [`Files`] last counted them.
    steps: Cell<usize>,
    /// See [`Vfs::used_tags`].
    used_tags: RefCell<SortedMap<usize, TagUse>>,
}

#[derive(Clone)]
struct Node {
    id: u64,
    /// The ids of user and group.
    owner: (u32, u32),
    mode: u32,
    /// In virtual microseconds.
    modified: i64,
    body: Body,
    /// The size of a large file of which only the beginning is stored; 0 for all others.
    reserved: u64,
    /// See [`Metadata::writer`].
    writer: Option<usize>,
    /// See [`Vfs::tag`].
    tag: Option<usize>,
}

#[derive(Clone)]
enum Body {
    Dir,
    File(Rc<Vec<u8>>),
    Link(String),
    Device(Device),
}

impl Body {
    /// The bytes of a regular file; 0 for anything else.
    fn length(&self) -> u64 {
        if let Self::File(data) = self { data.len() as u64 } else { 0 }
    }
}

/// The devices under `/dev`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Device {
    Null,
    Zero,
    Full,
    Random,
    Stdin,
    Stdout,
    Stderr,
    Tty,
    Socket,
}

/// The type of a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    File,
    Dir,
    Link,
    Device,
    Socket,
}

/// A file's properties.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Metadata {
    pub kind: Kind,
    /// The size of the content in bytes.
    pub size: u64,
    /// Permission bits, such as `0o755`.
    pub mode: u32,
    /// The ids of its user and group.
    pub owner: (u32, u32),
    /// The time of the last change in virtual microseconds; negative before the machine's start.
    pub modified: i64,
    /// The file's id, unique during the lifetime of the file system.
    pub id: u64,
    /// The submission of the last line that has changed or moved it. No program reads this.
    pub writer: Option<usize>,
}
