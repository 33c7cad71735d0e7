//! The machines' share of a world's disks ([`protocol::disks`]). It travels packed, so that only code that loads later
//! decodes it.

use protocol::disks::{Blobs, DisksError, FileRecord, FileSystem, Hash, Owner};
use protocol::objects::Packed;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Asks for the file systems of all machines, volumes and images.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct CaptureRequest {
    /// The blobs that the receiver has.
    pub stored: BTreeSet<Hash>,
    /// The files that only show what a member of etcd has in memory. They are stored as [`crate::IN_USE`].
    pub in_use: Vec<String>,
    /// The most bytes of all files.
    pub size_max: usize,
}

/// The file systems, with the blobs that the receiver lacks.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct CapturedFiles {
    pub file_systems: Vec<FileSystem>,
    pub blobs: Blobs,
    /// See [`protocol::disks::Work`].
    pub work: u64,
}

/// The answer to a [`CaptureRequest`].
pub type CaptureResponse = Packed<Result<CapturedFiles, DisksError>>;

/// The steps with which new machines start from disks, in their order.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum RestoreStep {
    /// Loads the code for the other steps.
    Load { has_containers: bool },
    /// Replaces the files of a machine, or creates a volume or an image.
    Files(Owner, Vec<FileRecord>),
    /// Starts the units that were running, and the kubelet of [`crate::Setup::kubelet`].
    Start { has_kubelet: bool },
}
