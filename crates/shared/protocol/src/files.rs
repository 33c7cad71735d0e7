//! Files on their way to and from the learner's machine. What goes in is an input; looking at files changes nothing.

use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::sync::Arc;

/// The most files in a [`Parcel`].
pub const FILES_MAX: usize = 10_000;
/// The most bytes of the files in a [`Parcel`] together, and of a fetched file.
pub const BYTES_MAX: usize = 64 << 20;
/// The most documents in a [`FileQuery::Apply`].
pub const DOCUMENTS_MAX: usize = 50;
/// The folder in the home directory for your files from an earlier cluster.
pub const EARLIER: &str = "earlier/";

/// Bytes that are encoded in one piece, and shared by their copies.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Bytes(pub Arc<[u8]>);

impl Serialize for Bytes {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_bytes(&self.0)
    }
}

impl<'de> Deserialize<'de> for Bytes {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        <&[u8]>::deserialize(deserializer).map(|bytes| Self(bytes.into()))
    }
}

/// Files for the learner's machine. Either all of them are written, or none.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Parcel {
    pub files: Vec<ParcelFile>,
    /// Their contents in the same order, as one gzip file. After them, it may have the permission bits of each file, in
    /// two bytes with the lower one first. Release 0.9 and earlier ignore those.
    pub gzip: Bytes,
}

/// A file in a [`Parcel`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ParcelFile {
    /// Absolute if the editor has saved the file. The path of any other is relative to the home directory.
    pub path: String,
    pub size: u32,
    pub is_executable: bool,
}

impl ParcelFile {
    /// Whether the editor has saved it, and it was not dropped or copied.
    pub fn is_from_editor(&self) -> bool {
        self.path.starts_with('/')
    }
}

/// A file of a [`Parcel`], with its content.
#[derive(Clone, Copy, Debug)]
pub struct UnpackedFile<'a> {
    pub file: &'a ParcelFile,
    pub content: &'a [u8],
    /// Its permission bits, if the parcel has any.
    pub mode: Option<u16>,
}

impl Parcel {
    /// Divides the decompressed [`Self::gzip`] among the files; `None` if it is too short.
    pub fn unpack<'a>(&'a self, mut plain: &'a [u8]) -> Option<Vec<UnpackedFile<'a>>> {
        let mut unpacked = Vec::new();
        for file in &self.files {
            unpacked.push(UnpackedFile { file, content: plain.split_off(..file.size as usize)?, mode: None });
        }
        for (file, mode) in unpacked.iter_mut().zip(plain.as_chunks().0) {
            file.mode = Some(u16::from_le_bytes(*mode));
        }
        Some(unpacked)
    }
}

/// The place in a session's log from which a file has come, and what commands have done with that file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileOrigin {
    /// Which [`crate::Input::Files`] has it, counted from 0; `None` for the disks with which the log begins.
    pub parcel: Option<usize>,
    /// Its path in that input.
    pub path: String,
    /// Whether a command has used the file, and not only searched it.
    pub is_used: bool,
    /// Whether a line that has read the file has also named it, and not only its folder or a pattern.
    pub is_named: bool,
    /// The first line whose result depends on the file, although that line does not name it.
    pub needed_by: Option<String>,
}

/// A question about files. The last three are answered by programs in a fork of the world.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FileQuery {
    /// The entries of these folders.
    List(Vec<String>),
    /// The content of a file.
    Read(String),
    /// The files in the home directory whose [writer](FileEntry::writer) is among the sorted `submissions`, or that are at
    /// or below one of the `paths`, which are like those of a [`ParcelFile`]. Elsewhere, a path has to be that of a file.
    Own { submissions: Vec<usize>, paths: Vec<String> },
    /// The parcel that puts the files of another world into [`EARLIER`], except those that this world already has.
    /// A copy whose name it needs gets a number.
    Earlier(OwnFiles),
    /// The files from the log that a command has used, wherever they were by then. A search through a folder uses none.
    Used,
    /// The namespace of the current context in `~/.kube/config`, as [`FileAnswer::Content`]; nothing if it names none.
    Namespace,
    /// A folder as a `.tar.gz`.
    Archive(String),
    /// What `kubectl apply` writes to standard error for each of these documents, one after another.
    Apply(Vec<String>),
    /// The API server's OpenAPI document for an `apiVersion`, or their list for an empty one.
    Schema(String),
}

/// The answer to a [`FileQuery`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FileAnswer {
    /// There is no such file, or the question could not be answered.
    Nothing,
    Folders(Vec<Vec<FileEntry>>),
    Content(Bytes),
    Messages(Vec<String>),
    Own(OwnFiles),
    Used(Vec<FileOrigin>),
    Earlier {
        parcel: Parcel,
        left_out: Vec<String>,
    },
}

/// Your files on their way from one world to another. The paths are relative to the home directory, unless
/// they are outside it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OwnFiles {
    pub files: Vec<OwnFile>,
    /// Those for which there is no room.
    pub left_out: Vec<String>,
}

/// One of the [`OwnFiles`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OwnFile {
    pub path: String,
    /// Its permission bits.
    pub mode: u16,
    pub content: Bytes,
}

/// An entry of a folder. A symbolic link has the properties of its target.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileEntry {
    pub name: String,
    pub is_folder: bool,
    pub is_link: bool,
    /// Its permission bits.
    pub mode: u16,
    pub size: u64,
    /// The world time of the last change.
    pub modified: i64,
    /// The [submission](crate::record::LineRecord::submission) of the last line that has changed or moved it.
    pub writer: Option<usize>,
}

/// Whether the owner may run a file with these permission bits.
pub fn is_executable(mode: u16) -> bool {
    mode & 0o100 != 0
}

/// What the world reports about files.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FileNews {
    /// The answer to [`crate::ToWorld::Files`] with the same `id`.
    Answer {
        id: u64,
        answer: FileAnswer,
    },
    /// The result of the oldest [`crate::Input::Files`] or [`crate::Input::Fetched`] that has none yet: why it was
    /// refused, if it was.
    Stored {
        refusal: Option<String>,
    },
    Wanted(Wanted),
}

/// An address on the Internet that a command has asked for. A replay reports none.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Wanted {
    /// See [`crate::CommandView::id`].
    pub command: u64,
    /// The URL without `https://`.
    pub address: String,
    /// The URL from which the file can be fetched, if its host is one of those that are allowed.
    pub source: Option<String>,
    /// Whether the command has got a built-in adaptation instead of an error.
    pub is_built_in: bool,
}
