//! Symbolic links.

use super::access::{DAC_OVERRIDE, SEARCH};
use super::{Body, FsError, Vfs, path};
use crate::os::meter;

pub(super) const MAX_LINKS: usize = 16;

impl Vfs {
    /// Creates a symbolic link at `name` that points to `target`.
    ///
    /// # Errors
    /// `name` exists.
    pub fn symlink(&mut self, target: &str, name: &str) -> Result<(), FsError> {
        self.check_call("symlink", name)?;
        if let Some(beyond) = self.beyond(name) {
            return beyond.change(|files, path| files.symlink(target, path));
        }
        let place = self.locate(name, false)?;
        if self.node(&place).is_some() {
            return Err(FsError::Exists);
        }
        let place = self.place(&place, target.len() as u64)?;
        self.put(&place, 0o777, Body::Link(target.to_owned()));
        Ok(())
    }

    /// The target of a symbolic link.
    pub fn read_link(&self, name: &str) -> Option<String> {
        if let Some(beyond) = self.beyond(name) {
            return beyond.look(|files, path| files.read_link(path));
        }
        match &self.node(&self.locate(name, false).ok()?)?.body {
            Body::Link(target) => Some(target.clone()),
            _ => None,
        }
    }

    /// The real path, with all symbolic links resolved.
    ///
    /// # Errors
    /// It does not exist.
    pub fn canonical(&self, name: &str) -> Result<String, FsError> {
        if self.beyond(name).is_some() {
            return self.metadata(name).map(|_| name.to_owned());
        }
        let name = self.locate(name, true)?;
        if self.node(&name).is_some() { Ok(name) } else { Err(FsError::NotFound) }
    }

    /// The file system and the id of a file, like its device and inode. Follows symbolic links.
    pub(super) fn identity(&self, name: &str) -> Option<(*const Self, u64)> {
        match self.beyond(name) {
            Some(beyond) => beyond.look(|files, path| files.identity(path)),
            None => Some((self, self.metadata(name).ok()?.id)),
        }
    }

    /// Resolves symbolic links in all components, but in the last one only if `follow` is set. The last component need
    /// not exist.
    pub(super) fn locate(&self, name: &str, follow: bool) -> Result<String, FsError> {
        if meter::is_exceeded() {
            return Err(FsError::Interrupted);
        }
        let mut name = name.to_owned();
        for _ in 0..MAX_LINKS {
            match self.first_link(&name, follow)? {
                None => return Ok(name),
                Some(next) => name = next,
            }
        }
        Err(FsError::Loop)
    }

    pub(super) fn first_link(&self, name: &str, follow: bool) -> Result<Option<String>, FsError> {
        // Callers make paths absolute, so a relative one names no file.
        if !name.starts_with('/') {
            return Err(FsError::NotFound);
        }
        // Nodes are stored under their real paths. So if the parent is among them, there is no link above it.
        let is_dir = |end: usize| self.node(&name[..end]).is_some_and(|node| matches!(node.body, Body::Dir));
        let mut at = name.rfind('/').filter(|end| *end > 1 && self.user.can(DAC_OVERRIDE) && is_dir(*end)).unwrap_or(0);
        while let Some(offset) =
            name[at + 1..].find('/').map(|o| at + 1 + o).or((at + 1 < name.len()).then_some(name.len()))
        {
            let last = offset == name.len();
            let part = &name[..offset];
            let node = self.node(part);
            match node.map(|node| &node.body) {
                Some(Body::Link(target)) if !last || follow => {
                    return Ok(Some(path::resolve(path::parent(part), &format!("{target}{}", &name[offset..]))));
                }
                Some(Body::Dir) if last || node.is_some_and(|node| self.allows(node, SEARCH)) => {}
                Some(Body::Dir) => return Err(FsError::Denied),
                Some(_) if !last => return Err(FsError::NotADirectory),
                None if !last => return Err(FsError::NotFound),
                _ => {}
            }
            at = offset;
            if last {
                break;
            }
        }
        Ok(None)
    }
}
