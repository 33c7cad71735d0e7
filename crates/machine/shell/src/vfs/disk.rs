//! A disk that is larger than the memory for its files. Large files of zeros only have a size, so you can fill the disk
//! of a node or create a swap file.

use std::rc::Rc;

use super::{Body, FsError, Node, Vfs};
use crate::limits::Limit;

impl Node {
    /// The node, if all of its content is stored.
    pub(super) fn stored(&self) -> Result<&Self, FsError> {
        if self.reserved > 0 {
            Limit::Zeros.report();
            return Err(FsError::TooLarge);
        }
        Ok(self)
    }
}

impl Vfs {
    /// Sets the size of the disk, and the space that the operating system takes, in bytes.
    pub fn set_disk(&mut self, size: u64, system: u64) {
        self.disk = Some((size, system));
    }

    /// The size of the disk and its used space in bytes. It also counts as full when the memory for files runs out,
    /// because writes fail then.
    pub fn disk(&self) -> (u64, u64) {
        let Some((size, system)) = self.disk else { return (self.limit, self.used) };
        let share = self.used * 100 / self.limit.max(1);
        let least = if share >= 90 && !self.share.is_pooled() { size / 100 * share } else { 0 };
        (size, (system + self.occupied()).max(least).min(size))
    }

    /// The same for the disk or the volume that contains a path.
    pub fn disk_of(&self, name: &str) -> (u64, u64) {
        self.beyond(name).map_or_else(|| self.disk(), |beyond| beyond.look(|files, path| files.disk_of(path)))
    }

    /// The bytes of all files, including those that only have a size.
    pub fn occupied(&self) -> u64 {
        self.used + if self.has_large { self.nodes.values().map(|node| node.reserved).sum() } else { 0 }
    }

    /// Whether a file of zeros with this size only gets a size, and no content. A node keeps most of its memory for
    /// its own files, while a container stores whatever fits.
    pub(crate) fn is_large(&self, name: &str, size: u64) -> bool {
        if let Some(beyond) = self.beyond(name) {
            return beyond.look(|files, path| files.is_large(path, size));
        }
        self.disk.is_some() && if self.share.is_pooled() { size >= self.limit } else { size > self.limit / 4 }
    }

    /// Extends a file with zeros to at least this size. You cannot read a large one.
    ///
    /// # Errors
    /// Like [`Vfs::write`].
    pub fn allocate(&mut self, name: &str, size: u64) -> Result<(), FsError> {
        if let Some(beyond) = self.beyond(name) {
            return beyond.change(|files, path| files.allocate(path, size));
        }
        let (name, id) = self.open_for_write(name, false)?;
        let old = self.metadata(&name)?.size;
        if size <= old {
            return Ok(());
        }
        if !self.is_large(&name, size) {
            return self.write_at(&name, id, size, &[]);
        }
        let (whole, used) = self.disk();
        if size - old > whole - used {
            return Err(FsError::NoSpace);
        }
        self.node_mut(&name).ok_or(FsError::NotFound)?.reserved = size;
        self.has_large = true;
        Ok(())
    }

    /// The stored beginning of a file, which is all of it unless the file is large.
    ///
    /// # Errors
    /// Like [`Vfs::read`].
    pub fn head(&self, name: &str) -> Result<Rc<Vec<u8>>, FsError> {
        match self.locate(name, true).and_then(|name| self.readable(&name)) {
            Ok(Node { reserved: 1.., body: Body::File(data), .. }) => Ok(data.clone()),
            _ => self.read(name),
        }
    }

    /// Overwrites the beginning of a file.
    ///
    /// # Errors
    /// Like [`Vfs::write`].
    pub fn write_head(&mut self, name: &str, data: &[u8]) -> Result<(), FsError> {
        let (name, id) = self.open_for_write(name, false)?;
        self.write_at(&name, id, 0, data)
    }
}
