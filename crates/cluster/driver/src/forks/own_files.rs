//! Finds your files in the home directory of one world, and packs them for `~/earlier` in another.

use machine_api::HOME;
use protocol::files::{Bytes, EARLIER, FileAnswer, FileEntry, OwnFile, OwnFiles, Parcel, ParcelFile, is_executable};
use std::collections::{BTreeMap, BTreeSet};
use world::World;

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
    let mut copies = Copies { world, added: BTreeMap::new() };
    let mut left_out = own.left_out.clone();

    // The oldest go in first, so that the newest ends up with the plain name. A numbered copy sorts after that name.
    let (mut older, newer): (Vec<_>, Vec<_>) = own.files.iter().partition(|file| file.path.starts_with(EARLIER));
    older.sort_by(|one, other| other.path.cmp(&one.path));
    for file in older.into_iter().chain(newer) {
        let is_unchanged = world.machine().read(&absolute(&file.path)).is_some_and(|it| it[..] == file.content.0[..]);
        if !is_unchanged && !copies.add(file) {
            left_out.push(file.path.clone());
        }
    }
    FileAnswer::Earlier { parcel: copies.into_parcel(), left_out }
}

/// The folder `~/earlier` of a world, with the files that a parcel will add to it.
struct Copies<'a> {
    world: &'a World,
    /// The files of the parcel, by their paths.
    added: BTreeMap<String, Version>,
}

/// The content of a file at one time, with its permission bits.
struct Version {
    content: Bytes,
    mode: u16,
}

/// What is at a path.
enum Place {
    Free,
    File(Version),
    /// A link or a folder, or a file in place of one of its folders. The machine would refuse the whole parcel.
    Blocked,
}

impl Copies<'_> {
    /// Adds a copy under the file's name, and gives a number to the copy that has that name. Returns whether there is room.
    fn add(&mut self, file: &OwnFile) -> bool {
        let name = file.path.strip_prefix(EARLIER).unwrap_or(&file.path).trim_start_matches('/');
        let path = format!("{EARLIER}{name}");

        let has_room = match self.place(&path) {
            Place::Free => true,
            Place::File(previous) if previous.content == file.content => return true,
            Place::File(previous) => self.add_numbered(&path, previous),
            Place::Blocked => false,
        };
        if has_room {
            self.added.insert(path, Version { content: file.content.clone(), mode: file.mode });
        }
        has_room
    }

    /// Adds a version as `PATH.1`, `PATH.2` and so on, unless one of those already has it. Returns whether there is room.
    fn add_numbered(&mut self, path: &str, version: Version) -> bool {
        for number in 1..=FILES_MAX {
            let numbered = format!("{path}.{number}");
            match self.place(&numbered) {
                Place::Free => {
                    self.added.insert(numbered, version);
                    return true;
                }
                Place::File(other) if other.content == version.content => return true,
                Place::File(_) | Place::Blocked => {}
            }
        }
        false
    }

    fn place(&self, path: &str) -> Place {
        if let Some(Version { content, mode }) = self.added.get(path) {
            return Place::File(Version { content: content.clone(), mode: *mode });
        }
        if self.added.keys().any(|other| is_within(path, other) || is_within(other, path)) {
            return Place::Blocked;
        }

        let whole = absolute(path);
        let mut reached = HOME.to_owned();
        for name in path.split('/') {
            let entries = self.world.machine().list(&reached);
            let Some(entry) = entries.into_iter().find(|entry| entry.name == name) else { break };
            reached = format!("{reached}/{name}");

            let needs_folder = reached != whole;
            if entry.is_link || entry.is_folder != needs_folder {
                return Place::Blocked;
            }
            if !needs_folder {
                let Some(content) = self.world.machine().read(&whole) else { return Place::Blocked };
                return Place::File(Version { content: Bytes(content.into()), mode: entry.mode });
            }
        }
        Place::Free
    }

    fn into_parcel(self) -> Parcel {
        let mut files = Vec::new();
        let mut contents = Vec::new();
        let mut modes = Vec::new();
        for (path, Version { content: Bytes(content), mode }) in self.added {
            files.push(ParcelFile { path, size: content.len() as u32, is_executable: is_executable(mode) });
            contents.extend_from_slice(&content);
            modes.extend(mode.to_le_bytes());
        }

        contents.append(&mut modes);
        Parcel { files, gzip: Bytes(stored_gzip(&contents).into()) }
    }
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
