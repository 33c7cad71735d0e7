//! File permissions: owners, groups and permission bits.

use super::{Body, FsError, Node, Vfs, path};
use std::rc::Rc;

/// The numbers of the capabilities that override file permissions (`capabilities(7)`).
const CHOWN: u8 = 0;
pub(super) const DAC_OVERRIDE: u8 = 1;
const FOWNER: u8 = 3;

/// Access that a process needs to a file or directory.
pub(super) const READ: u32 = 4;
pub(super) const WRITE: u32 = 2;
pub(super) const SEARCH: u32 = 1;
/// The set-group-ID bit: new files in the directory get its group.
pub(super) const SET_GROUP: u32 = 0o2000;
/// The sticky bit: only owners can remove files from the directory.
const STICKY: u32 = 0o1000;

/// A check by the kernel in addition to file permissions, such as a security module or a system call filter. It gets the
/// system call, with `read` for opening a file to read it, and the path.
#[derive(Clone)]
pub struct Guard(Rc<Check>);

type Check = dyn Fn(&str, &str) -> Result<(), FsError>;

impl Guard {
    pub fn new(check: impl Fn(&str, &str) -> Result<(), FsError> + 'static) -> Self {
        Self(Rc::new(check))
    }
}

impl PartialEq for Guard {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl Eq for Guard {}

impl std::fmt::Debug for Guard {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Guard")
    }
}

/// The identity of a process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct User {
    pub uid: u32,
    pub gid: u32,
    /// Supplementary groups.
    pub groups: Vec<u32>,
    /// A bit mask (`capabilities(7)`). The capabilities of users other than root are not effective.
    pub capabilities: u64,
    /// The permission bits that its new files do not get.
    pub umask: u32,
    /// Forbids some of its file operations.
    pub guard: Option<Guard>,
}

impl Default for User {
    fn default() -> Self {
        Self { uid: 0, gid: 0, groups: Vec::new(), capabilities: u64::MAX, umask: 0o022, guard: None }
    }
}

impl User {
    /// Whether the capability with this number is effective.
    pub fn can(&self, capability: u8) -> bool {
        self.uid == 0 && self.capabilities >> capability & 1 == 1
    }

    fn is_in(&self, gid: u32) -> bool {
        self.gid == gid || self.groups.contains(&gid)
    }
}

impl Vfs {
    /// Sets the user of the following operations, and returns the previous one.
    pub(super) fn enter(&mut self, user: Rc<User>) -> Rc<User> {
        std::mem::replace(&mut self.user, user)
    }

    /// Asks the guard of the current user about a system call.
    pub(super) fn check_call(&self, call: &str, name: &str) -> Result<(), FsError> {
        self.user.guard.as_ref().map_or(Ok(()), |guard| guard.0(call, name))
    }

    pub(super) fn allows(&self, node: &Node, wanted: u32) -> bool {
        let user = &*self.user;
        let shift = match () {
            () if user.can(DAC_OVERRIDE) => return true,
            () if node.owner.0 == user.uid => 6,
            () if user.is_in(node.owner.1) => 3,
            () => 0,
        };
        node.mode >> shift & wanted == wanted
    }

    /// Whether the current user can read (4), write (2) or execute (1) a file (`access(2)`). Even root cannot execute a
    /// file without an execute bit.
    pub fn permits(&self, name: &str, wanted: u32) -> bool {
        if let Some(beyond) = self.beyond(name) {
            let can_be = wanted & WRITE == 0 || beyond.change(|_, _| Ok(())).is_ok();
            return can_be && beyond.look(|files, path| files.permits(path, wanted));
        }
        let node = self.locate(name, true).ok().and_then(|name| self.node(&name));
        node.is_some_and(|node| {
            let is_program = matches!(node.body, Body::Dir) || node.mode & 0o111 != 0;
            (wanted & SEARCH == 0 || is_program)
                && (wanted & WRITE == 0 || self.check_writable().is_ok())
                && self.allows(node, wanted)
        })
    }

    fn owns(&self, node: &Node) -> bool {
        self.user.can(FOWNER) || node.owner.0 == self.user.uid
    }

    /// Whether the current user can remove the entry `name` from its directory.
    pub(super) fn check_removable(&self, name: &str) -> Result<(), FsError> {
        let (Some(node), Some(parent)) = (self.node(name), self.node(path::parent(name))) else { return Ok(()) };
        match parent.mode & STICKY != 0 && !self.owns(node) && !self.owns(parent) {
            true => Err(FsError::NotPermitted),
            false if self.allows(parent, WRITE | SEARCH) => Ok(()),
            false => Err(FsError::Denied),
        }
    }

    /// The owner and permission bits of a new file for which `mode` is requested.
    pub(super) fn belongings(&self, name: &str, mode: u32, body: &Body) -> ((u32, u32), u32) {
        let parent = self.node(path::parent(name)).filter(|parent| parent.mode & SET_GROUP != 0);
        let group = parent.map_or(self.user.gid, |parent| parent.owner.1);
        let mode = match body {
            Body::Dir if parent.is_some() => mode & !self.user.umask | SET_GROUP,
            Body::Dir | Body::File(_) => mode & !self.user.umask,
            Body::Link(_) | Body::Device(_) => mode,
        };
        ((self.user.uid, group), mode)
    }

    /// Sets permission bits.
    ///
    /// # Errors
    /// It does not exist, or belongs to another user.
    pub fn chmod(&mut self, name: &str, mode: u32) -> Result<(), FsError> {
        self.check_call("chmod", name)?;
        if let Some(beyond) = self.beyond(name) {
            return beyond.change(|files, path| files.chmod(path, mode));
        }
        let name = self.own(name, true)?;
        self.node_mut(&name).ok_or(FsError::NotFound)?.mode = mode & 0o7777;
        Ok(())
    }

    /// Sets the owner and the group, if they are given.
    ///
    /// # Errors
    /// It does not exist, or the current user has no permission for this.
    pub fn chown(&mut self, name: &str, uid: Option<u32>, gid: Option<u32>) -> Result<(), FsError> {
        self.check_call("chown", name)?;
        if let Some(beyond) = self.beyond(name) {
            return beyond.change(|files, path| files.chown(path, uid, gid));
        }
        let name = self.own(name, false)?;
        let old = self.node(&name).ok_or(FsError::NotFound)?.owner;
        let new = (uid.unwrap_or(old.0), gid.unwrap_or(old.1));
        // Owners can choose one of their own groups.
        if new != old && !self.user.can(CHOWN) && (new.0 != old.0 || !self.user.is_in(new.1)) {
            return Err(FsError::NotPermitted);
        }
        self.node_mut(&name).ok_or(FsError::NotFound)?.owner = new;
        Ok(())
    }

    /// The real path of a file that belongs to the current user.
    fn own(&self, name: &str, follow: bool) -> Result<String, FsError> {
        self.check_writable()?;
        let name = self.locate(name, follow)?;
        let node = self.node(&name).ok_or(FsError::NotFound)?;
        if self.owns(node) { Ok(name) } else { Err(FsError::NotPermitted) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::vfs::Files;

    /// Files with a directory of user 7 and group 9 at `/home/seven`, and a handle for the given user and group.
    fn files(uid: u32, gid: u32) -> (Files, Files) {
        let root = Files::of(Vfs::new(1 << 20));
        let made = root.with(|vfs| {
            vfs.mkdir("/home/seven")?;
            vfs.chown("/home/seven", Some(7), Some(9))?;
            vfs.chmod("/home/seven", 0o2750)
        });
        assert_eq!(made, Ok(()));
        let user = User { uid, gid, ..User::default() };
        let own = root.as_user(user);
        (root, own)
    }

    #[test]
    fn who_owns_a_directory_writes_there_and_nowhere_else() {
        let (_, seven) = files(7, 7);
        assert_eq!(seven.write("/home/seven/note", "x"), Ok(()));
        assert_eq!(seven.metadata("/home/seven/note").map(|meta| (meta.owner, meta.mode)), Ok(((7, 9), 0o644)));
        assert_eq!(seven.write("/etc/note", "x"), Err(FsError::Denied));
        assert_eq!(seven.list("/root"), Err(FsError::Denied));
        assert_eq!(seven.with(|vfs| vfs.chmod("/etc", 0o777)), Err(FsError::NotPermitted));
        assert_eq!(seven.with(|vfs| vfs.chown("/home/seven/note", Some(8), None)), Err(FsError::NotPermitted));
    }

    #[test]
    fn a_group_reads_and_others_do_not_even_see() {
        let (root, nine) = files(8, 9);
        assert_eq!(root.write("/home/seven/note", "x"), Ok(()));
        assert_eq!(nine.read("/home/seven/note").map(|text| text.len()), Ok(1));
        assert_eq!(nine.remove_file("/home/seven/note"), Err(FsError::Denied));
        let (_, other) = files(8, 8);
        assert_eq!(other.metadata("/home/seven/note"), Err(FsError::Denied));
    }

    #[test]
    fn a_guard_forbids_calls_that_permissions_allow() {
        let (root, _) = files(0, 0);
        let check = |call: &str, path: &str| match (call, path) {
            ("mkdir", _) => Err(FsError::NotPermitted),
            ("write", "/etc/note") => Err(FsError::Denied),
            _ => Ok(()),
        };
        let guarded = root.as_user(User { guard: Some(Guard::new(check)), ..User::default() });
        assert_eq!(guarded.mkdir_all("/tmp/folder"), Err(FsError::NotPermitted));
        assert_eq!(guarded.write("/etc/note", "x"), Err(FsError::Denied));
        assert_eq!([guarded.write("/tmp/note", "x"), root.write("/etc/note", "x")], [Ok(()), Ok(())]);
    }

    #[test]
    fn in_a_sticky_directory_everybody_removes_only_their_own() {
        let (root, seven) = files(7, 7);
        assert_eq!((root.write("/tmp/theirs", "x"), seven.write("/tmp/mine", "x")), (Ok(()), Ok(())));
        assert_eq!(seven.remove_file("/tmp/theirs"), Err(FsError::NotPermitted));
        assert_eq!(seven.remove_file("/tmp/mine"), Ok(()));
    }
}
