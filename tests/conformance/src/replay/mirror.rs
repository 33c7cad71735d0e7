//! Gives the simulated shell and the real programs the same files.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::rc::Rc;

use shell::{Files, Kind, path};

use super::Result;

/// The folders that have the same path and content in the shell and in the sandbox.
const FOLDERS: [&str; 2] = [world::HOME, "/tmp"];

#[derive(PartialEq)]
enum Entry {
    Folder,
    File { content: Rc<Vec<u8>>, mode: u32 },
}

/// Entries by their paths, so a folder comes before its content.
type Tree = BTreeMap<String, Entry>;

/// The files of a shell.
pub struct Mirror {
    files: Files,
    /// What both sides had after the last synchronization.
    common: RefCell<Tree>,
}

impl Mirror {
    pub fn new(files: Files) -> Self {
        Self { files, common: RefCell::default() }
    }

    /// Copies the changes of each side to the other. If both have changed a file, the shell wins.
    pub fn synchronize(&self) -> Result<()> {
        let (mut simulated, mut real) = (Tree::new(), Tree::new());
        FOLDERS.iter().try_for_each(|folder| self.read_simulated(folder, &mut simulated))?;
        for (path, entry) in changes(&self.common.borrow(), &simulated) {
            match entry {
                // It can be gone with its folder.
                None => drop(fs::remove_file(path).or_else(|_| fs::remove_dir_all(path))),
                Some(Entry::Folder) => fs::create_dir_all(path)?,
                Some(Entry::File { content, mode }) => {
                    fs::write(path, &**content)?;
                    // The shell's user is root, who can read and write any file.
                    fs::set_permissions(path, PermissionsExt::from_mode(mode | 0o600))?;
                }
            }
        }
        FOLDERS.iter().try_for_each(|folder| read_real(folder, &mut real))?;
        for (path, entry) in changes(&simulated, &real) {
            match entry {
                None => drop(self.files.remove_all(path)),
                Some(Entry::Folder) => self.files.mkdir_all(path)?,
                Some(Entry::File { content, mode }) => {
                    self.files.write(path, content.to_vec())?;
                    self.files.with(|files| files.chmod(path, *mode))?;
                }
            }
        }
        self.common.replace(real);
        Ok(())
    }

    fn read_simulated(&self, folder: &str, tree: &mut Tree) -> Result<()> {
        for (name, metadata) in self.files.list(folder)? {
            let path = path::join(folder, &name);
            if metadata.kind == Kind::Dir {
                self.read_simulated(&path, tree)?;
                tree.insert(path, Entry::Folder);
            } else if let Ok(content) = self.files.read(&path) {
                tree.insert(path, Entry::File { content, mode: metadata.mode });
            }
        }
        Ok(())
    }
}

fn read_real(folder: &str, tree: &mut Tree) -> Result<()> {
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        let path = path::join(folder, &entry.file_name().to_string_lossy());
        if entry.file_type()?.is_dir() {
            read_real(&path, tree)?;
            tree.insert(path, Entry::Folder);
        } else if let (Ok(content), Ok(metadata)) = (fs::read(&path), entry.metadata()) {
            tree.insert(path, Entry::File { content: content.into(), mode: metadata.permissions().mode() & 0o7777 });
        }
    }
    Ok(())
}

/// The paths to remove, and then the entries to write.
fn changes<'a>(old: &'a Tree, new: &'a Tree) -> impl Iterator<Item = (&'a String, Option<&'a Entry>)> {
    let kind = |tree: &Tree, path: &str| tree.get(path).map(std::mem::discriminant);
    let removed = old.keys().filter(move |path| kind(old, path) != kind(new, path)).map(|path| (path, None));
    removed.chain(new.iter().map(|(path, entry)| (path, Some(entry))).filter(|(path, entry)| old.get(*path) != *entry))
}
