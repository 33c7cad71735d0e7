//! The handle through which running programs use the file system. It borrows the files only during a call, so you can
//! keep it across `await`.

use super::{FsError, Kind, Metadata, User, Vfs};
use crate::effects;
use crate::os::meter::{self, Work};
use std::cell::RefCell;
use std::rc::Rc;

/// A shared handle to a machine's files with the permissions of a user. Paths are absolute, see
/// [`Process::path`](crate::Process::path).
#[derive(Clone)]
pub struct Files {
    vfs: Rc<RefCell<Vfs>>,
    user: Option<Rc<User>>,
    /// Whether its use counts as work of the running process. What the machine itself does with files is free.
    is_metered: bool,
    /// Whether its changes are effects of that process's line.
    has_effects: bool,
}

impl Files {
    /// `None` is root.
    pub(crate) fn new(vfs: Rc<RefCell<Vfs>>, user: Option<Rc<User>>) -> Self {
        Self { vfs, user, is_metered: false, has_effects: false }
    }

    /// The same files for a process, which pays for their use.
    pub(crate) fn metered(self) -> Self {
        Self { is_metered: true, has_effects: true, ..self }
    }

    /// A view of these files for the shell's bookkeeping, which costs the process no time.
    pub(crate) fn unmetered(&self) -> Self {
        Self { is_metered: false, ..self.clone() }
    }

    /// The same files of another machine, for a process that changes them for its line.
    #[must_use]
    pub fn with_effects(self) -> Self {
        Self { has_effects: true, ..self }
    }

    /// The same files for a cache, which a program also fills when it only looks at something.
    #[must_use]
    pub fn without_effects(self) -> Self {
        Self { has_effects: false, ..self }
    }

    fn count(&self, work: Work, amount: usize) {
        if self.is_metered {
            meter::count(work, amount);
        }
    }

    /// The same files with root's permissions, for programs with the set-user-ID bit such as `sudo`.
    #[must_use]
    pub fn as_root(&self) -> Self {
        Self { user: None, ..self.clone() }
    }

    /// The same files with the permissions of a user.
    #[must_use]
    pub fn as_user(&self, user: User) -> Self {
        Self { user: Some(Rc::new(user)), ..self.clone() }
    }

    /// A handle to separate files, such as those of a volume.
    pub fn of(vfs: Vfs) -> Self {
        Self::new(Rc::new(RefCell::new(vfs)), None)
    }

    /// See [`Vfs::mount`].
    ///
    /// # Errors
    /// Those of [`Vfs::mount`].
    pub fn mount(&self, at: &str, files: &Files, root: &str, read_only: bool) -> Result<(), FsError> {
        self.vfs.borrow_mut().mount(at, &files.vfs, root, read_only)
    }

    /// Replaces the mounted volumes with copies. `copies` contains the pairs of originals and copies so far, so each
    /// volume is copied once.
    pub fn remount(&self, copies: &mut Vec<(Files, Files)>) {
        self.vfs.borrow_mut().remount(&mut |mounted| {
            if let Some((_, copy)) = copies.iter().find(|(original, _)| Rc::ptr_eq(&original.vfs, mounted)) {
                return copy.vfs.clone();
            }
            let copy = Self::of(mounted.borrow().clone());
            copies.push((Self::new(mounted.clone(), None), copy.clone()));
            copy.vfs
        });
    }

    /// The copy of these files, if there is one.
    pub fn copy_among(&self, copies: &[(Files, Files)]) -> Option<Files> {
        copies.iter().find(|(original, _)| Rc::ptr_eq(&original.vfs, &self.vfs)).map(|(_, copy)| copy.clone())
    }

    /// An independent copy of all files.
    pub fn snapshot(&self) -> Vfs {
        self.vfs.borrow().clone()
    }

    /// Replaces all files with an earlier copy.
    pub fn restore(&self, vfs: Vfs) {
        *self.vfs.borrow_mut() = vfs;
    }

    /// Gives access to all other operations of the file system.
    pub fn with<T>(&self, work: impl FnOnce(&mut Vfs) -> T) -> T {
        self.count(Work::Call, 1);
        let mut vfs = self.vfs.borrow_mut();
        vfs.steps.set(0);
        let before = self.user.clone().map(|user| vfs.enter(user));
        let outer_access = effects::set_own_access(self.has_effects);
        let done = work(&mut vfs);
        effects::set_own_access(outer_access);
        if let Some(before) = before {
            vfs.enter(before);
        }
        self.count(Work::Step, vfs.steps.get());
        done
    }

    /// # Errors
    /// As [`Vfs::read`].
    pub fn read(&self, path: &str) -> Result<Rc<Vec<u8>>, FsError> {
        self.with(|vfs| vfs.read(path)).inspect(|data| self.count(Work::Transfer, data.len()))
    }

    /// # Errors
    /// As [`Vfs::write`].
    pub fn write(&self, path: &str, data: impl Into<Vec<u8>>) -> Result<(), FsError> {
        let data: Vec<u8> = data.into();
        self.count(Work::Transfer, data.len());
        self.with(|vfs| vfs.write(path, data))
    }

    /// Writes a file and makes it executable, with the directories above it.
    ///
    /// # Errors
    /// As [`Vfs::write`].
    pub fn write_executable(&self, path: &str, data: &[u8]) -> Result<(), FsError> {
        self.with(|vfs| {
            vfs.mkdir_all(super::path::parent(path))?;
            vfs.write(path, data)?;
            vfs.chmod(path, 0o755)
        })
    }

    /// # Errors
    /// As [`Vfs::append`].
    pub fn append(&self, path: &str, data: &[u8]) -> Result<(), FsError> {
        self.with(|vfs| vfs.append(path, data))
    }

    /// # Errors
    /// As [`Vfs::remove_file`].
    pub fn remove_file(&self, path: &str) -> Result<(), FsError> {
        self.with(|vfs| vfs.remove_file(path))
    }

    /// # Errors
    /// As [`Vfs::remove_all`].
    pub fn remove_all(&self, path: &str) -> Result<(), FsError> {
        self.with(|vfs| vfs.remove_all(path))
    }

    /// # Errors
    /// As [`Vfs::rename`].
    pub fn rename(&self, from: &str, to: &str) -> Result<(), FsError> {
        self.with(|vfs| vfs.rename(from, to))
    }

    /// # Errors
    /// As [`Vfs::mkdir_all`].
    pub fn mkdir_all(&self, path: &str) -> Result<(), FsError> {
        self.with(|vfs| vfs.mkdir_all(path))
    }

    /// # Errors
    /// As [`Vfs::list`].
    pub fn list(&self, path: &str) -> Result<Vec<(String, Metadata)>, FsError> {
        self.with(|vfs| vfs.list(path)).inspect(|entries| self.count(Work::Call, entries.len()))
    }

    /// # Errors
    /// As [`Vfs::metadata`].
    pub fn metadata(&self, path: &str) -> Result<Metadata, FsError> {
        self.with(|vfs| vfs.metadata(path))
    }

    /// For tools that follow links: the directory among the `depth` ones above `name` that is the same as `name`. The name
    /// is relative to `cwd`.
    pub(crate) fn loop_start<'a>(&self, cwd: &str, name: &'a str, depth: usize) -> Option<&'a str> {
        let identity = |name: &str| self.with(|vfs| vfs.identity(&super::path::resolve(cwd, name)));
        let own = identity(name)?;
        let above = name.rmatch_indices('/').map(|(at, _)| &name[..at.max(1)]);
        above.take(depth).find(|outer| identity(outer) == Some(own))
    }

    pub fn exists(&self, path: &str) -> bool {
        self.with(|vfs| vfs.metadata(path).is_ok())
    }

    pub fn is_dir(&self, path: &str) -> bool {
        self.with(|vfs| vfs.metadata(path).is_ok_and(|meta| meta.kind == Kind::Dir))
    }
}
