//! What a cluster exchanges with the real machine: `--copy`, `--copy-out` and `--online`.

use lexopt::{Parser, ValueExt};
use machine::{Code, Online};
use machine_api::{HOME, Machine, Maker};
use protocol::Input;
use protocol::files::{BYTES_MAX, Bytes, FILES_MAX, Parcel, ParcelFile};
use std::io::Read;
use std::path::{Component, Path, PathBuf};

/// The options of the command line.
#[derive(Clone, Default)]
pub struct Exchange {
    copies: Vec<PathBuf>,
    /// Paths on the learner's machine, each with its folder on this one.
    results: Vec<(String, PathBuf)>,
    online: Option<Online>,
}

impl Exchange {
    /// Parses an option, with its value, if it is one of the three. Returns whether it is.
    ///
    /// # Errors
    /// If its value is invalid.
    pub fn take(&mut self, name: &str, parser: &mut Parser) -> Result<bool, String> {
        match name {
            "copy" => self.copies.push(parser.value().map_err(|_| "--copy takes a file or a folder")?.into()),
            "copy-out" => {
                let value = parser.value().ok().and_then(|value| value.string().ok()).unwrap_or_default();
                let parts = value.split_once('=').filter(|(path, folder)| !path.is_empty() && !folder.is_empty());
                let (path, folder) = parts.ok_or("--copy-out takes PATH=DIR, such as result.yaml=.")?;
                self.results.push((shell::path::resolve(HOME, path.trim_start_matches("~/")), folder.into()));
            }
            "online" => {
                let replaces = match parser.optional_value() {
                    None => false,
                    Some(value) if value == "always" => true,
                    Some(value) => return Err(format!("--online takes no value or `always`, not {value:?}")),
                };
                self.online = Some(Online { get: crate::online::get, replaces });
            }
            _ => return Ok(false),
        }
        Ok(true)
    }

    /// Creates the machines of the cluster.
    pub fn machines(&self) -> Maker {
        machine::maker_with(Code { online: self.online, ..Code::LINKED })
    }

    /// Reads the files for the home directory; `None` if there are none.
    ///
    /// # Errors
    /// If one cannot be read, or they exceed the limits.
    pub fn input(&self) -> Result<Option<Input>, String> {
        let mut packed = Packed::default();
        for path in &self.copies {
            // `.` and `..` have no name of their own.
            let real = std::fs::canonicalize(path).map_err(|error| trouble("--copy", path, error))?;
            let name = path.file_name().or(real.file_name()).unwrap_or_default();
            packed.add_all(real.clone(), name.to_string_lossy().into_owned())?;
        }
        let Packed { files, content } = packed;
        Ok((!files.is_empty()).then(|| Input::Files(Parcel { files, gzip: Bytes(shell::gzip(&content).into()) })))
    }

    /// Copies the results to their folders, without symbolic links. A missing one does not prevent the others.
    ///
    /// # Errors
    /// The first path that does not exist or cannot be written.
    pub fn copy_out(&self, machine: &dyn Machine) -> Result<(), String> {
        let results: Vec<_> = self.results.iter().map(|(path, folder)| copy_out(machine, path, folder)).collect();
        results.into_iter().collect()
    }
}

fn trouble(option: &str, path: &Path, why: impl std::fmt::Display) -> String {
    format!("{option}: {}: {why}", path.display())
}

#[derive(Default)]
struct Packed {
    files: Vec<ParcelFile>,
    content: Vec<u8>,
}

impl Packed {
    /// Adds a file, or a folder without `.git` and without symbolic links, which could lead out of it.
    fn add_all(&mut self, root: PathBuf, name: String) -> Result<(), String> {
        let mut waiting = vec![(root, name)];
        while let Some((path, name)) = waiting.pop() {
            let failed = |error| trouble("--copy", &path, error);
            let about = std::fs::symlink_metadata(&path).map_err(failed)?;
            if about.is_file() {
                self.add(&path, name, is_executable(&about))?;
            } else if about.is_dir() {
                let names = std::fs::read_dir(&path).map_err(failed)?.map(|entry| Ok(entry?.file_name()));
                let mut names = names.collect::<Result<Vec<_>, _>>().map_err(failed)?;
                names.sort();
                let inner = names.iter().rev().filter(|inner| *inner != ".git");
                waiting.extend(inner.map(|inner| (path.join(inner), format!("{name}/{}", inner.display()))));
            } else {
                crate::output::complain(&trouble("kubarium", &path, "left out, because it is not a regular file\n"));
            }
        }
        Ok(())
    }

    fn add(&mut self, path: &Path, name: String, is_executable: bool) -> Result<(), String> {
        let room = (BYTES_MAX - self.content.len()) as u64;
        let read = std::fs::File::open(path).and_then(|file| file.take(room + 1).read_to_end(&mut self.content));
        let size = read.map_err(|error| trouble("--copy", path, error))?;
        if self.content.len() > BYTES_MAX {
            return Err(format!("--copy: the files are larger than {} MiB together", BYTES_MAX >> 20));
        }
        if self.files.len() == FILES_MAX {
            return Err(format!("--copy: there are more than {FILES_MAX} files"));
        }
        self.files.push(ParcelFile { path: format!("{HOME}/{name}"), size: size as u32, is_executable });
        Ok(())
    }
}

fn copy_out(machine: &dyn Machine, path: &str, folder: &Path) -> Result<(), String> {
    let (parent, name) = (shell::path::parent(path), shell::path::file_name(path));
    let found = machine.list(parent).into_iter().find(|entry| entry.name == name);
    let entry = found.ok_or_else(|| format!("--copy-out: the cluster's machine has no {path}"))?;
    let mut waiting = vec![(path.to_owned(), entry, folder.to_owned())];
    while let Some((path, entry, folder)) = waiting.pop() {
        // On Windows, a name can contain a separator or a drive.
        if !Path::new(&entry.name).components().eq([Component::Normal(entry.name.as_ref())]) {
            return Err(format!("--copy-out: {path} has a name that this system does not allow"));
        }
        let to = folder.join(&entry.name);
        let failed = |error| trouble("--copy-out", &to, error);
        std::fs::create_dir_all(if entry.is_folder { &to } else { &folder }).map_err(failed)?;
        if entry.is_folder {
            let inner = machine.list(&path).into_iter().filter(|inner| !inner.is_link);
            waiting.extend(inner.map(|inner| (shell::path::join(&path, &inner.name), inner, to.clone())));
        } else {
            let content = machine.read(&path).ok_or_else(|| format!("--copy-out: {path} cannot be read"))?;
            std::fs::write(&to, content).map_err(failed)?;
            if protocol::files::is_executable(entry.mode) {
                make_executable(&to).map_err(failed)?;
            }
        }
    }
    Ok(())
}

#[cfg(unix)]
fn is_executable(about: &std::fs::Metadata) -> bool {
    std::os::unix::fs::PermissionsExt::mode(&about.permissions()) & 0o100 != 0
}

#[cfg(unix)]
fn make_executable(path: &Path) -> std::io::Result<()> {
    use std::os::unix::fs::PermissionsExt;
    let mode = std::fs::metadata(path)?.permissions().mode();
    // The bits for reading already follow the umask.
    std::fs::set_permissions(path, PermissionsExt::from_mode(mode | (mode & 0o444) >> 2))
}

#[cfg(not(unix))]
fn make_executable(_: &Path) -> std::io::Result<()> {
    Ok(())
}

#[cfg(not(unix))]
fn is_executable(_: &std::fs::Metadata) -> bool {
    false
}
