//! Removes files from the log of a session. Every input keeps its place, because sections refer to inputs by their index.

use super::{Brought, LacksFiles, LoggedFile};
use crate::files::absolute;
use crate::files::dropped::Dropped;
use crate::provenance::Section;
use protocol::disks::{Archive, DisksError, FileRecord};
use protocol::files::{Bytes, Parcel};
use protocol::{Input, Session};
use std::collections::{BTreeMap, BTreeSet};

/// A session that only has the chosen ones of its [files](super::logged_files), in the versions that matter. The others
/// lose their contents and their names. `is_chosen` gets an index into `files`.
pub fn only_with(mut session: Session, files: &[LoggedFile], is_chosen: impl Fn(usize) -> bool) -> Session {
    let mut paths_by_input: BTreeMap<usize, BTreeSet<&str>> = BTreeMap::new();
    for (index, file) in files.iter().enumerate() {
        let kept: BTreeSet<usize> = match is_chosen(index) {
            true => file.shared_versions().map(|version| version.input).collect(),
            false => BTreeSet::new(),
        };
        for version in &file.versions {
            // The session may have been cut since its files were listed.
            if version.input < session.log.len() && !kept.contains(&version.input) {
                paths_by_input.entry(version.input).or_default().insert(&file.path);
            }
        }
    }

    // The digest of a short file, such as one with a password, lets others confirm a guess.
    Dropped::remove(&mut session);

    for (index, paths) in &paths_by_input {
        let reduced = match &session.log[*index].input {
            Input::Files(parcel) => parcel_without(parcel, paths).map(Input::Files),
            Input::Disks(archive) => disks_without(archive, paths).ok().map(Input::Disks),
            _ => None,
        };
        if matches!(reduced, Some(Input::Disks(_))) {
            Brought::forget(&mut session, paths);
        }

        // An empty parcel changes nothing.
        let nothing = || Input::Files(Parcel { files: Vec::new(), gzip: Bytes(gzip::gzip(&[]).into()) });
        session.replace_input(*index, reduced.unwrap_or_else(nothing));
        LacksFiles.write(&mut session);
    }
    session
}

/// `None` if the parcel is damaged, so that the world has refused all of it.
fn parcel_without(parcel: &Parcel, paths: &BTreeSet<&str>) -> Option<Parcel> {
    let plain = gzip::gunzip(&parcel.gzip.0)?;
    let mut kept = parcel.unpack(&plain)?;
    kept.retain(|unpacked| !paths.contains(absolute(&unpacked.file.path).as_str()));

    let mut plain: Vec<u8> = kept.iter().flat_map(|unpacked| unpacked.content).copied().collect();
    plain.extend(kept.iter().filter_map(|unpacked| unpacked.mode).flat_map(u16::to_le_bytes));
    let files = kept.iter().map(|unpacked| unpacked.file.clone()).collect();
    Some(Parcel { files, gzip: Bytes(gzip::gzip(&plain).into()) })
}

fn disks_without(archive: &Bytes, paths: &BTreeSet<&str>) -> Result<Bytes, DisksError> {
    let archive = Archive::read(&archive.0)?;
    let mut records = archive.console_files()?;
    records.retain(|record| !paths.contains(record.path.as_str()));
    remove_emptied_folders(&mut records, paths);

    Ok(Bytes(archive.with_console_files(&records)?.to_bytes().into()))
}

/// The name of a folder can tell as much as that of a file.
fn remove_emptied_folders(records: &mut Vec<FileRecord>, removed_files: &BTreeSet<&str>) {
    let mut emptied: BTreeSet<&str> = removed_files.iter().flat_map(|path| folders_above(path)).collect();

    let others: Vec<&FileRecord> = records.iter().filter(|record| !emptied.contains(record.path.as_str())).collect();
    for folder in others.iter().flat_map(|record| folders_above(&record.path)) {
        emptied.remove(folder);
    }
    records.retain(|record| !emptied.contains(record.path.as_str()));
}

fn folders_above(path: &str) -> impl Iterator<Item = &str> {
    path.match_indices('/').map(|(end, _)| &path[..end])
}
