//! The operations of the file tree. Paths are absolute and resolved (see [`path::resolve`](super::path::resolve)).

use super::access::{READ, SEARCH, WRITE};
use super::{Body, Device, FsError, Kind, Metadata, Node, Vfs, path};
use crate::effects::{current_writer, note_file};
use sorted::SortedMap;
use std::rc::Rc;

/// The size of a file in addition to its content, so that creating empty files reaches the limit, too.
const NODE_COST: u64 = 256;
pub(super) const MAX_NAME: usize = 255;
/// `PATH_MAX` of Linux. It also bounds the recursion of tools that walk a tree.
const MAX_PATH: usize = 4_096;
/// The most files and directories that programs can create. Each insertion moves the entries that follow it.
const NODES_MAX: usize = 120_000;
const TOO_MANY_NODES: &str = "Kubarium stores at most 120,000 files and folders on a machine or in a volume: further ones \
    fail with \"No space left on device\"; remove some.";

impl Vfs {
    /// Creates the file of a Unix socket in an existing directory. Nothing can connect to it.
    pub fn add_socket(&mut self, name: &str) {
        self.put(name, 0o660, Body::Device(Device::Socket));
    }

    /// Creates an empty file system with this maximum size in bytes.
    pub fn empty(limit: u64) -> Self {
        let nodes = Rc::default();
        let (mounts, read_only, user) = (Vec::new(), false, Rc::default());
        let (used, disk, has_large, share, clock, locks, changes) = Default::default();
        let mut vfs = Self {
            nodes,
            next_id: 1,
            used,
            limit,
            disk,
            has_large,
            share,
            clock,
            mounts,
            read_only,
            locks,
            user,
            changes,
            steps: 0.into(),
            used_tags: Default::default(),
        };
        vfs.put("/", 0o755, Body::Dir);
        vfs
    }

    /// Creates a file system with this maximum size in bytes, and the usual directories and devices.
    pub fn new(limit: u64) -> Self {
        let mut vfs = Self::empty(limit);
        for dir in ["/dev", "/etc", "/home", "/opt", "/proc", "/usr", "/usr/bin", "/usr/local"] {
            vfs.put(dir, 0o755, Body::Dir);
        }
        vfs.put("/root", 0o700, Body::Dir);
        vfs.put("/bin", 0o777, Body::Link("usr/bin".to_owned()));
        for dir in ["/tmp", "/usr/local/bin", "/var", "/var/lib", "/var/log", "/var/tmp"] {
            vfs.put(dir, 0o755, Body::Dir);
        }
        for dir in ["/tmp", "/var/tmp"] {
            if let Some(node) = vfs.node_mut(dir) {
                node.mode = 0o1777;
            }
        }
        let devices = [
            ("/dev/null", Device::Null),
            ("/dev/zero", Device::Zero),
            ("/dev/full", Device::Full),
            ("/dev/random", Device::Random),
            ("/dev/urandom", Device::Random),
            ("/dev/stdin", Device::Stdin),
            ("/dev/stdout", Device::Stdout),
            ("/dev/stderr", Device::Stderr),
            ("/dev/tty", Device::Tty),
        ];
        for (name, device) in devices {
            vfs.put(name, 0o666, Body::Device(device));
        }
        vfs
    }

    /// The used size, in bytes.
    pub fn used(&self) -> u64 {
        self.used
    }

    /// The maximum size, in bytes.
    pub fn limit(&self) -> u64 {
        self.limit
    }

    /// A number that changes with every change in this file system.
    pub fn changes(&self) -> u64 {
        self.changes
    }

    pub(crate) fn set_clock(&mut self, now: u64) {
        self.clock = now;
    }

    pub(super) fn put(&mut self, name: &str, mode: u32, body: Body) -> u64 {
        let id = self.next_id;
        self.next_id += 1;
        self.changes += 1;
        self.used += NODE_COST + size_of(&body);
        let (owner, mode) = self.belongings(name, mode, &body);
        let length = body.length();
        let writer = current_writer();
        let node = Node { id, owner, mode, modified: self.clock as i64, body, reserved: 0, writer, tag: None };
        let old = Rc::make_mut(&mut self.nodes).insert(name.to_owned(), Rc::new(node));
        note_file(name, old.as_ref().map(|old| old.body.length()), Some(length));
        if let Some(old) = old {
            self.used -= NODE_COST + size_of(&old.body);
        }
        self.share.hold(self.used);
        id
    }

    pub(super) fn take(&mut self, name: &str) {
        self.changes += 1;
        if let Some(old) = Rc::make_mut(&mut self.nodes).remove(name) {
            note_file(name, Some(old.body.length()), None);
            self.used -= NODE_COST + size_of(&old.body);
            self.share.hold(self.used);
        }
    }

    pub(super) fn node(&self, name: &str) -> Option<&Node> {
        // Comparing long paths takes longer.
        self.steps.set(self.steps.get().saturating_add(1 + name.len() / 128));
        self.nodes.get(name).map(|node| &**node)
    }

    pub(super) fn node_mut(&mut self, name: &str) -> Option<&mut Node> {
        self.changes += 1;
        let node = Rc::make_mut(Rc::make_mut(&mut self.nodes).get_mut(name)?);
        note_file(name, Some(node.body.length()), Some(node.body.length()));
        node.writer = current_writer().or(node.writer);
        Some(node)
    }

    pub(super) fn check_writable(&self) -> Result<(), FsError> {
        if self.read_only { Err(FsError::ReadOnly) } else { Ok(()) }
    }

    /// Checks that a file can be created: its directory exists, and there is enough space.
    pub(super) fn place(&self, name: &str, bytes: u64) -> Result<String, FsError> {
        self.check_writable()?;
        let name = self.locate(name, true)?;
        if path::file_name(&name).len() > MAX_NAME || name.len() >= MAX_PATH {
            return Err(FsError::NameTooLong);
        }
        let (old, parent) = (self.node(&name), self.node(path::parent(&name)).ok_or(FsError::NotFound)?);
        if !matches!(parent.body, Body::Dir) {
            return Err(FsError::NotADirectory);
        }
        if old.is_none() && !self.allows(parent, WRITE | SEARCH) {
            return Err(FsError::Denied);
        }
        if old.is_none() && self.nodes.len() >= NODES_MAX && crate::os::meter::refuse(TOO_MANY_NODES) {
            return Err(FsError::NoSpace);
        }
        let old = old.map_or(0, |node| NODE_COST + size_of(&node.body));
        if self.has_room(self.used - old + NODE_COST + bytes) { Ok(name) } else { Err(FsError::NoSpace) }
    }

    /// The shared content of a file.
    ///
    /// # Errors
    /// If it does not exist or is a directory.
    pub fn read(&self, name: &str) -> Result<Rc<Vec<u8>>, FsError> {
        self.check_call("read", name)?;
        if let Some(beyond) = self.beyond(name) {
            return beyond.look(|files, path| files.read(path));
        }
        match &self.open(&self.locate(name, true)?)?.body {
            Body::File(data) => Ok(data.clone()),
            Body::Dir => Err(FsError::IsADirectory),
            _ => Ok(Rc::default()),
        }
    }

    /// Creates a file or replaces its content.
    ///
    /// # Errors
    /// If the directory does not exist, the path is a directory, or the file system is full.
    pub fn write(&mut self, name: &str, data: impl Into<Vec<u8>>) -> Result<(), FsError> {
        let data = data.into();
        let (name, id) = self.open_for_write(name, true)?;
        self.write_at(&name, id, 0, &data)
    }

    /// Writes a file of the kernel, even if it is read-only for others.
    ///
    /// # Errors
    /// Like [`Vfs::write`].
    pub fn refresh(&mut self, name: &str, text: String) -> Result<(), FsError> {
        let read_only = std::mem::take(&mut self.read_only);
        let done = self.mkdir_all(path::parent(name)).and_then(|()| self.write(name, text));
        self.read_only = read_only;
        done
    }

    /// Opens a file for writing, and creates it if necessary. Returns its canonical path and id.
    pub(crate) fn open_for_write(&mut self, name: &str, truncate: bool) -> Result<(String, u64), FsError> {
        self.check_call("write", name)?;
        if let Some(beyond) = self.beyond(name) {
            return Ok((name.to_owned(), beyond.change(|files, path| files.open_for_write(path, truncate))?.1));
        }
        let place = self.place(name, 0)?;
        let clock = self.clock;
        match self.node(&place) {
            None => {
                let id = self.put(&place, 0o666, Body::File(Rc::default()));
                Ok((place, id))
            }
            Some(node) => {
                let (id, size) = (node.id, size_of(&node.body));
                match &node.body {
                    Body::Dir => return Err(FsError::IsADirectory),
                    _ if !self.allows(node, WRITE) => return Err(FsError::Denied),
                    Body::File(_) if truncate => {
                        if let Some(node) = self.node_mut(&place) {
                            (node.body, node.reserved, node.tag) = (Body::File(Rc::default()), 0, None);
                            node.modified = clock as i64;
                            note_file(&place, Some(size), Some(0));
                            self.used -= size;
                            self.share.hold(self.used);
                        }
                    }
                    _ => {}
                }
                Ok((place, id))
            }
        }
    }

    /// Opens a file for reading. Returns its canonical path and id.
    pub(crate) fn open_for_read(&self, name: &str) -> Result<(String, u64), FsError> {
        self.check_call("read", name)?;
        if let Some(beyond) = self.beyond(name) {
            return Ok((name.to_owned(), beyond.look(|files, path| files.open_for_read(path))?.1));
        }
        let name = self.locate(name, true)?;
        let id = self.open(&name)?.id;
        Ok((name, id))
    }

    /// The node at a canonical path, if the user can read it.
    pub(super) fn readable(&self, name: &str) -> Result<&Node, FsError> {
        let node = self.node(name).ok_or(FsError::NotFound)?;
        if self.allows(node, READ) { Ok(node) } else { Err(FsError::Denied) }
    }

    pub(crate) fn device(&self, name: &str) -> Option<Device> {
        if let Some(beyond) = self.beyond(name) {
            return beyond.look(|files, path| files.device(path));
        }
        match self.node(&self.locate(name, true).ok()?)?.body {
            Body::Device(device) => Some(device),
            _ => None,
        }
    }

    /// The content of an open file, unless it was replaced.
    pub(crate) fn content_of(&self, name: &str, id: u64) -> Option<Rc<Vec<u8>>> {
        if let Some(beyond) = self.beyond(name) {
            return beyond.look(|files, path| files.content_of(&files.locate(path, true).ok()?, id));
        }
        match self.node(name) {
            Some(Node { id: now, body: Body::File(data), .. }) if *now == id => Some(data.clone()),
            _ => None,
        }
    }

    /// Appends to a file, and creates it if necessary.
    ///
    /// # Errors
    /// Like [`Vfs::write`].
    pub fn append(&mut self, name: &str, data: &[u8]) -> Result<(), FsError> {
        let (name, id) = self.open_for_write(name, false)?;
        self.append_to(&name, id, data)
    }

    pub(crate) fn append_to(&mut self, name: &str, id: u64, data: &[u8]) -> Result<(), FsError> {
        let size = self.content_of(name, id).map_or(0, |data| data.len() as u64);
        self.write_at(name, id, size, data)
    }

    /// Writes to an open file, and fills gaps with zero bytes. As on a real machine, writing to a deleted file
    /// succeeds, but has no effect.
    pub(crate) fn write_at(&mut self, name: &str, id: u64, at: u64, data: &[u8]) -> Result<(), FsError> {
        if let Some(beyond) = self.beyond(name) {
            return beyond.change(|files, path| {
                let path = files.locate(path, true)?;
                files.write_at(&path, id, at, data)
            });
        }
        let Some(size) = self.content_of(name, id).map(|data| data.len() as u64) else { return Ok(()) };
        let end = at.saturating_add(data.len() as u64);
        let growth = end.saturating_sub(size);
        if !self.has_room(self.used.saturating_add(growth)) {
            return Err(FsError::NoSpace);
        }
        let clock = self.clock;
        let Some(node) = self.node_mut(name) else { return Ok(()) };
        node.modified = clock as i64;
        if let Body::File(content) = &mut node.body {
            let content = Rc::make_mut(content);
            let (at, end) = (at as usize, end as usize);
            if content.len() < end {
                content.resize(end, 0);
            }
            content[at..end].copy_from_slice(data);
        }
        note_file(name, Some(size), Some(size + growth));
        self.used += growth;
        self.share.hold(self.used);
        Ok(())
    }

    /// Creates a directory.
    ///
    /// # Errors
    /// If the path exists, or its parent does not.
    pub fn mkdir(&mut self, name: &str) -> Result<(), FsError> {
        self.check_call("mkdir", name)?;
        if let Some(beyond) = self.beyond(name) {
            return beyond.change(|files, path| files.mkdir(path));
        }
        let name = self.place(name, 0)?;
        if self.node(&name).is_some() {
            return Err(FsError::Exists);
        }
        self.put(&name, 0o777, Body::Dir);
        Ok(())
    }

    /// Creates a directory and its missing parents.
    ///
    /// # Errors
    /// If one of them is a file.
    pub fn mkdir_all(&mut self, name: &str) -> Result<(), FsError> {
        // Usually the parent exists, so the directories above it need no check.
        let has_parent = |end: &usize| self.metadata(&name[..*end]).is_ok_and(|meta| meta.kind == Kind::Dir);
        let (done, rest) = name.split_at(name.rfind('/').filter(has_parent).unwrap_or(0));
        let mut done = done.trim_end_matches('/').to_owned();
        for part in rest.split('/').filter(|part| !part.is_empty()) {
            done.extend(["/", part]);
            match self.metadata(&done) {
                Ok(meta) if meta.kind == Kind::Dir => {}
                Ok(_) => return Err(FsError::Exists),
                Err(FsError::NotFound) => self.mkdir(&done)?,
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }

    /// Removes a file or link, but not a directory.
    ///
    /// # Errors
    /// If it does not exist or is a directory.
    pub fn remove_file(&mut self, name: &str) -> Result<(), FsError> {
        self.check_call("unlink", name)?;
        if let Some(beyond) = self.beyond(name) {
            return beyond.change(|files, path| files.remove_file(path));
        }
        self.check_writable()?;
        let name = self.locate(name, false)?;
        match self.node(&name).map(|node| &node.body) {
            None => Err(FsError::NotFound),
            Some(Body::Dir) => Err(FsError::IsADirectory),
            Some(Body::Device(_)) => Err(FsError::Denied),
            Some(_) => {
                self.check_removable(&name)?;
                self.take(&name);
                Ok(())
            }
        }
    }

    /// Removes an empty directory.
    ///
    /// # Errors
    /// If it does not exist, is not a directory or is not empty.
    pub fn remove_dir(&mut self, name: &str) -> Result<(), FsError> {
        self.check_call("unlink", name)?;
        if let Some(beyond) = self.beyond(name) {
            return beyond.change(|files, path| files.remove_dir(path));
        }
        self.check_writable()?;
        let name = self.locate(name, false)?;
        match self.node(&name).map(|node| &node.body) {
            None => Err(FsError::NotFound),
            Some(Body::Dir) if name == "/" => Err(FsError::Denied),
            Some(Body::Dir) if self.children(&name).next().is_some() => Err(FsError::NotEmpty),
            Some(Body::Dir) => {
                self.check_removable(&name)?;
                self.take(&name);
                Ok(())
            }
            Some(_) => Err(FsError::NotADirectory),
        }
    }

    /// Removes a path with everything below it.
    ///
    /// # Errors
    /// If it does not exist, or is the root or a device.
    pub fn remove_all(&mut self, name: &str) -> Result<(), FsError> {
        self.check_call("unlink", name)?;
        if let Some(beyond) = self.beyond(name) {
            return beyond.change(|files, path| files.remove_all(path));
        }
        self.check_writable()?;
        let name = self.locate(name, false)?;
        let node = self.node(&name).ok_or(FsError::NotFound)?;
        if name == "/" || name == "/dev" || describe(node).kind == Kind::Device {
            return Err(FsError::Denied);
        }
        self.check_removable(&name)?;
        let below = self.below(&name);
        below.iter().try_for_each(|below| self.check_removable(below))?;
        // From the end, so that the remaining ones do not move each time.
        below.iter().rev().for_each(|below| self.take(below));
        self.take(&name);
        Ok(())
    }

    /// Moves a file or directory, and replaces an existing file.
    ///
    /// # Errors
    /// If the source does not exist, or the target is a directory that is not empty or is inside the source.
    pub fn rename(&mut self, from: &str, to: &str) -> Result<(), FsError> {
        self.check_call("rename", from)?;
        self.check_call("rename", to)?;
        match (self.beyond(from), self.beyond(to)) {
            (None, None) => {}
            (Some(from), Some(to)) if Rc::ptr_eq(&from.files, &to.files) => {
                return from.change(|files, path| files.rename(path, &to.path));
            }
            // A directory would have to be copied, for which `mv` prints the usual error.
            _ => {
                let data = self.read(from)?;
                self.write(to, data.to_vec())?;
                return self.remove_file(from);
            }
        }
        let from = self.locate(from, false)?;
        let to = self.place(to, 0)?;
        let node = self.nodes.get(&from).cloned().ok_or(FsError::NotFound)?;
        if from == to {
            return Ok(());
        }
        self.check_removable(&from)?;
        self.check_removable(&to)?;
        let is_dir = matches!(node.body, Body::Dir);
        if is_dir && to.starts_with(&format!("{from}/")) || from == "/" {
            return Err(FsError::Invalid);
        }
        match self.node(&to).map(|node| &node.body) {
            Some(Body::Dir) if !is_dir => return Err(FsError::IsADirectory),
            Some(Body::Dir) => self.remove_dir(&to)?,
            Some(_) if is_dir => return Err(FsError::NotADirectory),
            Some(_) => self.take(&to),
            None => {}
        }
        self.changes += 1;
        let mut moved = self.below(&from);
        moved.insert(0, from.clone());
        self.steps.set(self.steps.get().saturating_add(moved.len()));
        let nodes: &mut SortedMap<String, Rc<Node>> = Rc::make_mut(&mut self.nodes);
        let taken: Vec<_> = moved.iter().rev().filter_map(|old| nodes.remove_entry(old)).collect();
        for (old, mut node) in taken.into_iter().rev() {
            let new = format!("{to}{}", &old[from.len()..]);
            note_file(&old, Some(node.body.length()), None);
            note_file(&new, None, Some(node.body.length()));
            Rc::make_mut(&mut node).writer = current_writer().or(node.writer);
            nodes.insert(new, node);
        }
        Ok(())
    }

    /// Everything below a directory, without the directory itself.
    fn below(&self, name: &str) -> Vec<String> {
        let prefix = path::join(name, "");
        self.nodes
            .range(prefix.clone()..)
            .map(|(key, _)| key)
            .take_while(|key| key.starts_with(&prefix))
            .filter(|key| *key != "/")
            .cloned()
            .collect()
    }

    fn children<'a>(&'a self, name: &str) -> impl Iterator<Item = (&'a str, &'a Node)> + use<'a> {
        let prefix = path::join(name, "");
        let mut next = prefix.clone();
        let nodes = &*self.nodes;
        std::iter::from_fn(move || {
            loop {
                let (key, node) = nodes.range(next.clone()..).next()?;
                let rest = key.strip_prefix(&prefix)?;
                let first = rest.split('/').next().unwrap_or(rest);
                // Skips the subtree of this entry: '0' follows '/'.
                next = if rest.len() == first.len() { format!("{key}\0") } else { format!("{prefix}{first}0") };
                if !rest.is_empty() && rest.len() == first.len() {
                    return Some((rest, &**node));
                }
            }
        })
    }

    /// The entries of a directory by name.
    ///
    /// # Errors
    /// If it does not exist or is not a directory.
    pub fn list(&self, name: &str) -> Result<Vec<(String, Metadata)>, FsError> {
        if let Some(beyond) = self.beyond(name) {
            return beyond.look(|files, path| files.list(path));
        }
        let name = self.locate(name, true)?;
        match self.readable(&name)?.body {
            Body::Dir => {
                let shown = |(child, node)| {
                    let mounted = self.mounted(&path::join(&name, child));
                    (child.to_owned(), mounted.unwrap_or_else(|| describe(node)))
                };
                Ok(self.children(&name).map(shown).collect())
            }
            _ => Err(FsError::NotADirectory),
        }
    }

    /// The metadata of a file. Follows symbolic links.
    ///
    /// # Errors
    /// If it does not exist.
    pub fn metadata(&self, name: &str) -> Result<Metadata, FsError> {
        if let Some(beyond) = self.beyond(name) {
            return beyond.look(|files, path| files.metadata(path));
        }
        self.node(&self.locate(name, true)?).map(describe).ok_or(FsError::NotFound)
    }

    /// The metadata of a path. Does not follow a symbolic link.
    ///
    /// # Errors
    /// If it does not exist.
    pub fn link_metadata(&self, name: &str) -> Result<Metadata, FsError> {
        if let Some(beyond) = self.beyond(name) {
            return beyond.look(|files, path| files.link_metadata(path));
        }
        self.node(&self.locate(name, false)?).map(describe).ok_or(FsError::NotFound)
    }

    /// Sets the modification time, in microseconds of virtual time.
    ///
    /// # Errors
    /// If it does not exist.
    pub fn set_modified(&mut self, name: &str, at: i64) -> Result<(), FsError> {
        if let Some(beyond) = self.beyond(name) {
            return beyond.change(|files, path| files.set_modified(path, at));
        }
        let name = self.locate(name, true)?;
        self.node_mut(&name).ok_or(FsError::NotFound)?.modified = at;
        Ok(())
    }
}

fn size_of(body: &Body) -> u64 {
    match body {
        Body::File(data) => data.len() as u64,
        Body::Link(target) => target.len() as u64,
        Body::Dir | Body::Device(_) => 0,
    }
}

fn describe(node: &Node) -> Metadata {
    let (kind, size) = match &node.body {
        Body::Dir => (Kind::Dir, 4096),
        Body::File(data) => (Kind::File, node.reserved.max(data.len() as u64)),
        Body::Link(target) => (Kind::Link, target.len() as u64),
        Body::Device(Device::Socket) => (Kind::Socket, 0),
        Body::Device(_) => (Kind::Device, 0),
    };
    Metadata {
        kind,
        size,
        mode: node.mode,
        owner: node.owner,
        modified: node.modified,
        id: node.id,
        writer: node.writer,
    }
}
