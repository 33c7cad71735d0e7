//! The disks of a session at one moment of its log.

use crate::cluster::is_automatic;
use crate::files::dropped::Dropped;
use crate::provenance::{BootReason, Caveat, Provenance, Section};
use crate::session::{self, Course, encode};
use crate::sharing::Brought;
use protocol::disks::{Archive, Blobs, Capture, Disks, FileBody, FileRecord, Hash, Owner, Work, hash};
use protocol::{Digest, Session, files::Bytes};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Everything but the blobs. Stored, also in backups: new fields go at the end, where older readers ignore them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Header {
    /// The build whose world had these disks.
    pub build: String,
    /// Identifies the inputs until then.
    pub digest: Digest,
    /// The world time in microseconds.
    now: u64,
    pub work: Work,
    /// The blob with [`Snapshot::head`].
    head: Hash,
    /// The stored form of [`Disks`], which has a version of its own.
    manifest: Bytes,
}

impl Header {
    /// The fields, followed by their hash.
    pub fn to_bytes(&self) -> Vec<u8> {
        let mut bytes = encode(self);
        bytes.extend(hash(&bytes));
        bytes
    }

    /// `None` if the bytes are damaged.
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let (fields, _) = bytes.split_last_chunk().filter(|(fields, expected)| hash(fields) == **expected)?;
        protocol::decode(fields).ok()
    }

    /// The hashes of all blobs; `None` if this build cannot read the manifest.
    pub fn hashes(&self) -> Option<BTreeSet<Hash>> {
        let mut hashes = Disks::read(&self.manifest.0).ok()?.hashes();
        hashes.insert(self.head);
        Some(hashes)
    }

    /// Whether a session passes through the moment of the disks.
    pub fn fits(&self, course: &Course) -> bool {
        let session = course.session();
        let next_input_at = |inputs: usize| session.log.get(inputs).map_or(session.now, |next| next.at);
        course.inputs_at(self.digest).is_some_and(|inputs| self.now <= next_input_at(inputs))
    }

    /// Whether the learner has given no input since, and no command has ended.
    pub fn is_complete(&self, course: &Course) -> bool {
        let session = course.session();
        let Some(inputs) = course.inputs_at(self.digest) else { return false };

        session.log[inputs..].iter().all(|later| is_automatic(&later.input))
            && session.ended.iter().all(|ended| ended.at <= self.now)
    }
}

/// A header with exactly its blobs. Snapshots share the blobs that they have in common.
#[derive(Clone, Debug)]
pub struct Snapshot {
    pub header: Header,
    pub(super) blobs: Blobs,
}

impl Snapshot {
    fn new(header: Header, find: impl Fn(&Hash) -> Option<Bytes>) -> Option<Self> {
        let mut blobs = Blobs::new();
        for hash in header.hashes()? {
            blobs.insert(hash, find(&hash)?);
        }
        Some(Self { header, blobs })
    }

    /// Completes a worker's encoded capture with the blobs of its previous one.
    pub(crate) fn from_capture(
        capture: &Bytes,
        digest: Digest,
        previous: Option<&Self>,
        session: &Session,
        build: String,
    ) -> Option<Self> {
        let Capture { disks, mut blobs } = protocol::decode(&capture.0).ok()?;
        let head = encode(&session::head(session));
        let manifest = Bytes(disks.to_bytes().into());
        let header = Header { build, digest, now: disks.now, work: disks.work, head: hash(&head), manifest };
        blobs.insert(header.head, Bytes(head.into()));

        Self::new(header, |hash| blobs.get(hash).or_else(|| previous?.blobs.get(hash)).cloned())
    }

    /// Reads an untrusted header and the blobs after it; `None` if one is damaged or missing.
    pub(super) fn from_values(values: Vec<Vec<u8>>) -> Option<Self> {
        let mut values = values.into_iter();
        let header = Header::from_bytes(&values.next()?)?;
        let blobs: Blobs = values.map(|blob| (hash(&blob), Bytes(blob.into()))).collect();

        Self::new(header, |hash| blobs.get(hash).cloned())
    }

    /// The session without its inputs, in case its log is damaged.
    pub(super) fn head(&self) -> Option<Session> {
        Session::read(&self.blobs.get(&self.header.head)?.0).ok()
    }

    fn archive(&self) -> Option<Archive> {
        Archive::new(Disks::read(&self.header.manifest.0).ok()?, self.blobs.values().cloned()).ok()
    }

    /// See [`Archive::work`]; `None` if the disks are invalid.
    pub(crate) fn work(&self) -> Option<Work> {
        self.archive()?.work().ok()
    }

    /// The [state](protocol::disks::Member::state) of each member of etcd; none if the disks are invalid.
    pub(crate) fn member_states(&self) -> Vec<Bytes> {
        let Ok(disks) = Disks::read(&self.header.manifest.0) else { return Vec::new() };
        let states = disks.members.iter().filter_map(|member| member.state.join(&self.blobs).ok());
        states.map(|state| Bytes(state.into())).collect()
    }

    /// The successor of a session, whose log begins with these disks; `None` if they are invalid.
    pub(crate) fn boot(&self, old: &Session, reason: BootReason, is_complete: bool, build: String) -> Option<Session> {
        let archive = self.archive()?;
        let mut session = Session::from_disks(old, &archive);
        Brought::carry_over(old, &archive, &mut session);
        Dropped::carry_over(old, &mut session);
        Provenance::current(build).write(&mut session);
        Caveat::FromDisks { reason, is_complete }.write(&mut session);
        Some(session)
    }

    /// The files for an archive, with a folder for each machine and volume; `None` if the disks are invalid.
    pub fn tar_entries(&self) -> Option<Vec<tar::Entry>> {
        let archive = self.archive()?;
        let mut entries = Vec::new();

        for system in &archive.disks.file_systems {
            if let Some(folder) = folder_name(&system.owner) {
                entries.extend(archive.files(system).ok()?.into_iter().filter_map(|file| tar_entry(&folder, file)));
            }
        }
        Some(entries)
    }
}

fn folder_name(owner: &Owner) -> Option<String> {
    let (kind, name) = match owner {
        Owner::Machine { name, .. } => ("machines", name.as_str()),
        Owner::Base => ("machines", "base"),
        Owner::Volume(name) => ("volumes", name.as_str()),
        Owner::PodmanVolume(name) => ("podman-volumes", name.as_str()),
        Owner::Image { .. } => return None,
    };

    // A name in an imported backup must not lead out of the folder.
    Some(format!("{kind}/{}", name.replace("..", "__")))
}

/// Links are left out: their targets would mean files of the real computer.
fn tar_entry(folder: &str, file: FileRecord) -> Option<tar::Entry> {
    let FileBody::File { content, .. } = file.body else { return None };
    Some(tar::Entry::new(format!("{folder}{}", file.path), file.mode & 0o777, content.to_vec()))
}
