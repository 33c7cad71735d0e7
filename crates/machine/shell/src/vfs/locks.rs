//! Advisory locks of processes that run outside of the shell. A lock follows its file when it is moved.

use super::Vfs;

impl Vfs {
    /// Locks a file, if it exists.
    pub fn lock(&mut self, name: &str) {
        if let Ok(file) = self.metadata(name) {
            self.locks.push((name.to_owned(), file.id));
        }
    }

    /// Releases the lock that was taken under this name.
    pub fn unlock(&mut self, name: &str) {
        self.locks.retain(|(known, _)| known != name);
    }

    /// Whether a file is locked.
    pub fn is_locked(&self, name: &str) -> bool {
        if let Some(beyond) = self.beyond(name) {
            return beyond.look(|files, path| files.is_locked(path));
        }
        self.metadata(name).is_ok_and(|file| self.locks.iter().any(|(_, id)| *id == file.id))
    }
}
