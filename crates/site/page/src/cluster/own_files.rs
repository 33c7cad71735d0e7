//! Finds the files that a reader has made beside the steps of a note, so that a new cluster can have them too.
//!
//! What the steps make stays behind, because it would be in their way when they run again. So does everything hidden or
//! outside the home directory, which may be the reason why the reader needs a new cluster.

use super::handover::is_automatic;
use super::keeper::Keeper;
use crate::store::Snapshot;
use protocol::disks::{FileBody, FileRecord};
use protocol::files::{Bytes, FILES_MAX, Parcel, ParcelFile};
use protocol::{Input, Preparation, Session};

const HOME: &str = "/root/";
/// What every data directory of etcd has.
const ETCD_FOLDER: &str = "/member/wal/";

/// The reader's files in a cluster.
#[derive(Default)]
pub struct OwnFiles {
    /// The inputs that write them.
    pub inputs: Vec<Input>,
    /// The files and folders directly in the home directory, sorted.
    pub names: Vec<String>,
}

/// The commands of a note's setup and steps.
struct Scripts<'a>(Vec<&'a str>);

impl Scripts<'_> {
    fn mention(&self, name: &str) -> bool {
        let is_separator = |letter: char| !letter.is_alphanumeric() && !"._-".contains(letter);
        self.0.iter().any(|script| script.split(is_separator).any(|word| word == name))
    }

    fn include(&self, input: &Input) -> bool {
        let Input::Submit { text, .. } = input else { return false };
        let first_line = text.trim().lines().next();
        self.0.iter().flat_map(|script| script.lines()).any(|line| Some(line.trim()) == first_line)
    }

    /// The file or folder in the home directory with which a path begins, if it is not hidden and not the note's.
    fn free_name<'path>(&self, path: &'path str) -> Option<&'path str> {
        let relative = if path.starts_with('/') { path.strip_prefix(HOME)? } else { path };
        relative.split('/').next().filter(|name| !name.starts_with('.') && !self.mention(name))
    }
}

impl OwnFiles {
    /// `steps` are the commands of the note's steps.
    pub(super) fn find(keeper: &Keeper, steps: &[String]) -> Self {
        let course = keeper.record_to_store().course();
        let session = course.session();
        let setup = session.lab.iter().flat_map(|lab| &lab.steps).filter_map(|step| match step {
            Preparation::Script(script) => Some(script),
            _ => None,
        });
        let scripts = Scripts(setup.chain(steps).map(String::as_str).collect());

        let mut found = Self::default();
        let disks = keeper.disks.as_deref().filter(|disks| disks.header.fits(&course));
        if let Some(disks) = disks {
            found.add_from_disks(disks, session, &scripts);
        }

        // The disks are taken a moment after each input, so they may lack what the editor has just saved.
        let captured = disks.and_then(|disks| course.inputs_at(disks.header.digest)).unwrap_or(0);
        for logged in &session.log[captured..] {
            if let Input::Files(parcel) = &logged.input {
                found.add(parcel.clone(), &scripts);
            }
        }

        found.names.sort_unstable();
        found.names.dedup();
        found
    }

    fn add_from_disks(&mut self, disks: &Snapshot, session: &Session, scripts: &Scripts) {
        let mut files = disks.files_of_console().unwrap_or_default();
        let data_folders: Vec<String> =
            files.iter().filter_map(|file| Some(format!("{}/", file.path.split_once(ETCD_FOLDER)?.0))).collect();
        files.retain(|file| {
            matches!(file.body, FileBody::File { sparse_size: 0, .. })
                && scripts.free_name(&file.path).is_some()
                && !data_folders.iter().any(|folder| file.path.starts_with(folder))
                && is_by_reader(file, session, scripts)
        });

        for some in files.chunks(FILES_MAX) {
            self.add(parcel(some), scripts);
        }
    }

    /// Takes a parcel if all its files are the reader's.
    fn add(&mut self, parcel: Parcel, scripts: &Scripts) {
        let names = parcel.files.iter().map(|file| scripts.free_name(&file.path).map(str::to_owned));
        if let Some(names) = names.collect::<Option<Vec<_>>>() {
            self.names.extend(names);
            self.inputs.push(Input::Files(parcel));
        }
    }
}

/// Whether the latest input before a file's last change was the reader's own.
fn is_by_reader(file: &FileRecord, session: &Session, scripts: &Scripts) -> bool {
    let Ok(modified) = u64::try_from(file.modified) else { return false };
    let earlier = &session.log[..session.log.partition_point(|logged| logged.at <= modified)];

    match earlier.iter().rfind(|logged| !is_automatic(&logged.input)) {
        Some(logged) => !scripts.include(&logged.input),
        // A log that begins with disks has lost its earlier inputs, but the setup was over before the first tick.
        None => session.finished_steps().any(|(at, _)| at <= modified),
    }
}

fn parcel(records: &[FileRecord]) -> Parcel {
    let mut files = Vec::new();
    let mut contents = Vec::new();

    for (record, content) in records.iter().filter_map(|record| Some((record, record.content()?))) {
        let is_executable = record.mode & 0o100 != 0;
        files.push(ParcelFile { path: record.path.clone(), size: content.len() as u32, is_executable });
        contents.extend_from_slice(content);
    }
    Parcel { files, gzip: Bytes(stored_gzip(&contents).into()) }
}

/// A gzip file (RFC 1952) whose blocks are not compressed, so that the site needs no compressor.
fn stored_gzip(plain: &[u8]) -> Vec<u8> {
    const HEADER: [u8; 10] = [0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 3];
    const CRC_POLYNOMIAL: u32 = 0xedb8_8320;

    let mut gzip = HEADER.to_vec();
    let blocks = plain.chunks(u16::MAX.into()).map(|block| (false, block));
    for (is_last, block) in blocks.chain([(true, &[][..])]) {
        let length = block.len() as u16;
        gzip.push(is_last.into());
        gzip.extend([length.to_le_bytes(), (!length).to_le_bytes()].as_flattened());
        gzip.extend(block);
    }

    let shift = |crc: u32, _| (crc >> 1) ^ (CRC_POLYNOMIAL * (crc & 1));
    let crc = !plain.iter().fold(u32::MAX, |crc, byte| (0..8).fold(crc ^ u32::from(*byte), shift));
    gzip.extend([crc.to_le_bytes(), (plain.len() as u32).to_le_bytes()].as_flattened());
    gzip
}
