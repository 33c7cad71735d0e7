//! Files that the page or the program sends to the learner's machine, and the lists of its folders.

use machine_api::HOME;
use program::downloads::Downloads;
use protocol::Input;
use protocol::files::{BYTES_MAX, FILES_MAX, FileEntry, FileNews, FileOrigin, Parcel, UnpackedFile};
use shell::{Files, FsError, Kind, Lazy, TagUse, path};

/// The most bytes of all fetched files together.
const DOWNLOADS_MAX: usize = 256 << 20;
const DAMAGED: &str = "the data is damaged, or larger than 64 MiB";

/// Carries out an input with files, or says why it changes nothing.
pub type Receive = fn(&Input, &Files, &Downloads) -> Result<(), String>;

/// The inputs with files that wait for the code that expands them, and the results of the others.
#[derive(Default)]
pub(crate) struct Inbox {
    waiting: Vec<Input>,
    refusals: Vec<Option<String>>,
    /// The number of parcels that it has carried out or refused.
    parcels: usize,
    /// Where files have come from. The index of each is its [tag](shell::Vfs::tag).
    origins: Vec<FileOrigin>,
}

impl Inbox {
    pub fn add(&mut self, input: &Input) {
        self.waiting.push(input.clone());
    }

    /// Carries out the waiting inputs; `false` while the code is loading.
    pub fn empty(&mut self, code: Lazy<Receive>, files: &Files, downloads: &Downloads) -> bool {
        if self.waiting.is_empty() {
            return true;
        }
        let Some(receive) = code.get() else { return false };
        for input in std::mem::take(&mut self.waiting) {
            let refusal = receive(&input, files, downloads).err();
            if let Input::Files(parcel) = input {
                if refusal.is_none() {
                    self.tag(files, Some(self.parcels), parcel.files.into_iter().map(|file| file.path).collect());
                }
                self.parcels += 1;
            }
            self.refusals.push(refusal);
        }
        true
    }

    /// Remembers that the files at these paths have come from a parcel, or with `None`, from the disks.
    pub fn tag(&mut self, files: &Files, parcel: Option<usize>, paths: Vec<String>) {
        for path in paths {
            files.with(|vfs| vfs.tag(&path::resolve(HOME, &path), self.origins.len()));
            self.origins.push(FileOrigin { parcel, path, ..FileOrigin::default() });
        }
    }

    /// See [`machine_api::Machine::used_files`].
    pub fn used(&self, files: &Files) -> Vec<FileOrigin> {
        let tags = files.with(|vfs| vfs.used_tags());
        let mut used = Vec::new();
        for (tag, TagUse { is_used, is_named, needed_by }) in tags {
            // A fork has the tags of its original, but not their origins.
            if let Some(origin) = self.origins.get(tag) {
                used.push(FileOrigin { is_used, is_named, needed_by, ..origin.clone() });
            }
        }
        used
    }

    pub fn take_news(&mut self, downloads: &Downloads) -> Vec<FileNews> {
        let stored = self.refusals.drain(..).map(|refusal| FileNews::Stored { refusal });
        stored.chain(downloads.take_wanted().into_iter().map(FileNews::Wanted)).collect()
    }
}

/// See [`Receive`].
///
/// # Errors
/// The cause, as the end of a sentence.
pub fn receive(input: &Input, files: &Files, downloads: &Downloads) -> Result<(), String> {
    match input {
        Input::Files(parcel) => {
            let before = files.snapshot();
            write(parcel, files).inspect_err(|_| files.restore(before))
        }
        Input::Fetched { address, gzip } => {
            let content = shell::gunzip(&gzip.0).ok_or(DAMAGED)?;
            if downloads.size() + content.len() > DOWNLOADS_MAX {
                return Err(format!("the downloads of a cluster are limited to {} MiB", DOWNLOADS_MAX >> 20));
            }
            downloads.store(address, content.into());
            Ok(())
        }
        _ => Ok(()),
    }
}

fn write(parcel: &Parcel, files: &Files) -> Result<(), String> {
    if parcel.files.len() > FILES_MAX {
        return Err(format!("there are more than {FILES_MAX} files"));
    }
    let all = shell::gunzip(&parcel.gzip.0).filter(|all| all.len() <= BYTES_MAX).ok_or(DAMAGED)?;
    for UnpackedFile { file, content, mode } in parcel.unpack(&all).ok_or(DAMAGED)? {
        let path = path::resolve(HOME, &file.path);
        let written: Result<(), FsError> = match file.is_executable {
            true => files.write_executable(&path, content),
            false => files.mkdir_all(path::parent(&path)).and_then(|()| files.write(&path, content)),
        };
        written.map_err(|error| format!("{path}: {error}"))?;

        if let Some(mode) = mode {
            files.with(|vfs| vfs.chmod(&path, mode.into())).map_err(|error| format!("{path}: {error}"))?;
        }
    }
    Ok(())
}

/// The files and folders in a folder. Devices and broken links are left out.
pub(crate) fn list(files: &Files, folder: &str) -> Vec<FileEntry> {
    let entry = |(name, own): (String, shell::Metadata)| {
        let is_link = own.kind == Kind::Link;
        let about = if is_link { files.metadata(&path::join(folder, &name)).ok()? } else { own };
        let (is_folder, mode) = (about.kind == Kind::Dir, (about.mode & 0o7777) as u16);
        let shell::Metadata { size, modified, writer, .. } = about;
        let entry = FileEntry { name, is_folder, is_link, mode, size, modified, writer };
        (!matches!(about.kind, Kind::Device | Kind::Socket)).then_some(entry)
    };
    files.list(folder).unwrap_or_default().into_iter().filter_map(entry).collect()
}
