//! Mounts of other file systems, such as the volumes of a container.

use super::{FsError, Kind, Metadata, User, Vfs, path};
use std::cell::RefCell;
use std::rc::Rc;

/// A file system that is mounted in several others.
type Shared = Rc<RefCell<Vfs>>;

/// A directory of another file system that is mounted in this one.
#[derive(Clone)]
pub(super) struct Mount {
    at: String,
    files: Shared,
    root: String,
    read_only: bool,
}

/// The target of a path in another file system.
pub(super) struct Beyond {
    pub files: Shared,
    pub path: String,
    read_only: bool,
    user: Rc<User>,
}

impl Beyond {
    /// Reads from the target, as the current user.
    pub fn look<T>(&self, work: impl FnOnce(&mut Vfs, &str) -> T) -> T {
        let mut files = self.files.borrow_mut();
        let before = files.enter(self.user.clone());
        let done = work(&mut files, &self.path);
        files.enter(before);
        done
    }

    /// Changes the target, as the current user.
    pub fn change<T>(&self, work: impl FnOnce(&mut Vfs, &str) -> Result<T, FsError>) -> Result<T, FsError> {
        if self.read_only { Err(FsError::ReadOnly) } else { self.look(work) }
    }
}

impl Vfs {
    /// Mounts the file or directory `root` of another file system, replacing what is at this path. Like a bind mount,
    /// it follows a link at `root` once, so the mount point is never a link itself.
    ///
    /// # Errors
    /// If `root` does not exist, or there is no space for the mount point.
    pub fn mount(&mut self, at: &str, files: &Rc<RefCell<Vfs>>, root: &str, read_only: bool) -> Result<(), FsError> {
        let root = files.borrow().canonical(root)?;
        let is_dir = files.borrow().metadata(&root)?.kind == Kind::Dir;
        self.mkdir_all(if is_dir { at } else { path::parent(at) })?;
        if !is_dir && self.metadata(at).is_err() {
            self.write(at, "")?;
        }
        // If the path leads through another mount, the new mount is visible there.
        let at = self.canonical(at).unwrap_or_else(|_| at.to_owned());
        self.mounts.push(Mount { at, files: files.clone(), root, read_only });
        Ok(())
    }

    /// Replaces the mounted file systems, for a copy with copied volumes.
    pub(super) fn remount(&mut self, other: &mut dyn FnMut(&Shared) -> Shared) {
        self.mounts.iter_mut().for_each(|mount| mount.files = other(&mount.files));
    }

    /// Makes this file system read-only. Mounted ones are not affected.
    pub fn set_read_only(&mut self) {
        self.read_only = true;
    }

    /// The mounts in order: path, root, and whether each is read-only.
    pub fn mounts(&self) -> impl Iterator<Item = (&str, &str, bool)> {
        self.mounts.iter().map(|mount| (mount.at.as_str(), mount.root.as_str(), mount.read_only))
    }

    /// The metadata of a mount's root directory or file.
    pub(super) fn mounted(&self, at: &str) -> Option<Metadata> {
        let mount = self.mounts.iter().rev().find(|mount| mount.at == at)?;
        mount.files.try_borrow().ok()?.metadata(&mount.root).ok()
    }

    /// The target of a path, if it is in another file system.
    pub(super) fn beyond(&self, name: &str) -> Option<Beyond> {
        if self.mounts.is_empty() {
            return None;
        }
        let mut name = name.to_owned();
        for _ in 0..super::links::MAX_LINKS {
            let rest = |mount: &Mount| {
                let rest = name.strip_prefix(mount.at.as_str())?;
                (rest.is_empty() || rest.starts_with('/')).then(|| rest.to_owned())
            };
            let found = self.mounts.iter().rev().filter_map(|mount| Some((mount, rest(mount)?)));
            if let Some((mount, rest)) = found.max_by_key(|(mount, _)| mount.at.len()) {
                let path = format!("{}{rest}", mount.root.trim_end_matches('/'));
                let path = if path.is_empty() { "/".to_owned() } else { path };
                // The guard knows the path in this file system.
                let user = match &self.user.guard {
                    Some(_) => Rc::new(User { guard: None, ..(*self.user).clone() }),
                    None => self.user.clone(),
                };
                let files = mount.files.clone();
                return Some(Beyond { files, path, read_only: mount.read_only, user });
            }
            name = self.first_link(&name, true).ok()??;
        }
        None
    }
}
