//! Finds your files in the home directory of one world, and packs them for `~/earlier` in another.

use crate::World;
use machine_api::HOME;
use protocol::files::{Bytes, EARLIER, FileAnswer, FileEntry, OwnFile, OwnFiles, Parcel, ParcelFile, is_executable};
use std::collections::BTreeSet;

/// The most files that come along, and their most bytes together. They become an input, which every copy stores.
const FILES_MAX: usize = 1_000;
const BYTES_MAX: u64 = 4 << 20;

/// Answers [`protocol::files::FileQuery::Own`].
#[inline(never)] // It stays out of the first download.
pub(crate) fn find(world: &World, submissions: &[usize], paths: &[String]) -> FileAnswer {
    let mut found = Vec::new();
    let mut folders = vec![String::new()];
    let roots: BTreeSet<String> = paths.iter().map(|path| absolute(path)).collect();

    while let Some(folder) = folders.pop() {
        for entry in world.machine().list(&absolute(&folder)) {
            if entry.is_link {
                continue;
            }

            let path = format!("{folder}{}", entry.name);
            let is_written = entry.writer.is_some_and(|writer| submissions.binary_search(&writer).is_ok());
            if entry.is_folder {
                folders.push(path + "/");
            } else if is_written || is_within_any(&absolute(&path), &roots) {
                found.push((path, entry));
            }
        }
    }

    for path in paths.iter().filter(|path| path.starts_with('/') && !is_within(path, HOME)) {
        let Some((folder, name)) = path.rsplit_once('/') else { continue };
        let folder = if folder.is_empty() { "/" } else { folder };
        let entry = world.machine().list(folder).into_iter().find(|entry| entry.name == name);
        if let Some(entry) = entry.filter(|entry| !entry.is_folder && !entry.is_link)
            && found.iter().all(|(known, _)| known != path)
        {
            found.push((path.clone(), entry));
        }
    }
    FileAnswer::Own(read(world, found))
}

/// Reads the smallest files first, so that a download does not displace what you have typed.
fn read(world: &World, mut found: Vec<(String, FileEntry)>) -> OwnFiles {
    found.sort_by_key(|(_, entry)| entry.size);

    let mut own = OwnFiles::default();
    let mut room = BYTES_MAX;
    for (path, FileEntry { size, mode, .. }) in found {
        let has_room = size <= room && own.files.len() < FILES_MAX;
        if has_room && let Some(content) = world.machine().read(&absolute(&path)) {
            room -= size;
            own.files.push(OwnFile { path, mode, content: Bytes(content.into()) });
        } else {
            own.left_out.push(path);
        }
    }
    own
}

/// Answers [`protocol::files::FileQuery::Earlier`].
#[inline(never)]
pub(crate) fn pack(world: &World, own: &OwnFiles) -> FileAnswer {
    let mut files: Vec<ParcelFile> = Vec::new();
    let mut contents = Vec::new();
    let mut modes = Vec::new();
    let mut left_out = own.left_out.clone();
    let mut taken: Vec<&str> = Vec::new();

    // A newer file replaces one that is already in the folder.
    let (older, newer): (Vec<_>, Vec<_>) = own.files.iter().partition(|file| file.path.starts_with(EARLIER));
    for file in newer.into_iter().chain(older) {
        let Bytes(content) = &file.content;
        let has_it_at = |path: &str| world.machine().read(&absolute(path)).is_some_and(|it| it[..] == content[..]);
        let name = file.path.strip_prefix(EARLIER).unwrap_or(&file.path).trim_start_matches('/');
        if has_it_at(&file.path) || taken.iter().any(|other| is_within(name, other) || is_within(other, name)) {
            continue;
        }
        taken.push(name);

        let path = format!("{EARLIER}{name}");
        if is_blocked(world, &path) {
            left_out.push(file.path.clone());
        } else if !has_it_at(&path) {
            files.push(ParcelFile { path, size: content.len() as u32, is_executable: is_executable(file.mode) });
            contents.extend_from_slice(content);
            modes.extend(file.mode.to_le_bytes());
        }
    }

    contents.append(&mut modes);
    FileAnswer::Earlier { parcel: Parcel { files, gzip: Bytes(stored_gzip(&contents).into()) }, left_out }
}

/// Whether a link, a file or a folder is in the way of a file. The machine would refuse the whole parcel for it.
fn is_blocked(world: &World, path: &str) -> bool {
    let whole = absolute(path);
    let mut place = HOME.to_owned();

    for name in path.split('/') {
        let Some(entry) = world.machine().list(&place).into_iter().find(|entry| entry.name == name) else { break };
        place = format!("{place}/{name}");
        let needs_folder = place != whole;
        if entry.is_link || entry.is_folder != needs_folder {
            return true;
        }
    }
    false
}

fn absolute(path: &str) -> String {
    if path.starts_with('/') {
        return path.to_owned();
    }
    format!("{HOME}/{path}").trim_end_matches('/').to_owned()
}

fn is_within(path: &str, root: &str) -> bool {
    path.strip_prefix(root).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

fn is_within_any(path: &str, roots: &BTreeSet<String>) -> bool {
    roots.contains(path) || path.match_indices('/').any(|(end, _)| roots.contains(&path[..end]))
}

/// A gzip file (RFC 1952) whose blocks are not compressed, so that the world needs no compressor.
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
