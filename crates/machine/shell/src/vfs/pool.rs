//! The memory for the files of many file systems together, such as those of all containers.

use super::Vfs;
use std::cell::Cell;
use std::rc::Rc;

/// The bytes of each file system that do not count, so that a container can start even if others have taken everything.
const FREE: u64 = 1 << 20;

/// A budget that file systems share. Clones are the same pool.
#[derive(Clone)]
pub struct Pool(Rc<Budget>);

struct Budget {
    size: u64,
    used: Cell<u64>,
    has_refused: Cell<bool>,
}

impl Pool {
    /// Creates a pool with this size in bytes.
    pub fn new(size: u64) -> Self {
        Self(Rc::new(Budget { size, used: Cell::new(0), has_refused: Cell::new(false) }))
    }

    /// Whether a write has failed since the last call that would have succeeded on a real disk.
    pub fn take_refusal(&self) -> bool {
        self.0.has_refused.take()
    }
}

/// A file system's part of a pool.
#[derive(Default)]
pub(super) struct Share {
    pool: Option<Pool>,
    held: u64,
}

/// A copy of a file system is in no pool, so a fork cannot change what its original may write.
impl Clone for Share {
    fn clone(&self) -> Self {
        Self::default()
    }
}

impl Drop for Share {
    fn drop(&mut self) {
        self.hold(0);
    }
}

impl Share {
    pub fn is_pooled(&self) -> bool {
        self.pool.is_some()
    }

    /// Records the size of the file system.
    pub fn hold(&mut self, used: u64) {
        let Some(Pool(budget)) = &self.pool else { return };
        let held = used.saturating_sub(FREE);
        budget.used.set(budget.used.get() - std::mem::replace(&mut self.held, held) + held);
    }
}

const MACHINE_FULL: &str = "Kubarium stores at most 256 MiB of files on the console's machine, and 64 MiB on another node: \
    further writes fail with \"No space left on device\"; remove files, or create a large one with fallocate.";

impl Vfs {
    /// Counts this file system in a pool.
    pub fn join(&mut self, pool: &Pool) {
        self.share = Share { pool: Some(pool.clone()), held: 0 };
        self.share.hold(self.used);
    }

    /// Whether the files can take this number of bytes.
    pub(super) fn has_room(&self, used: u64) -> bool {
        let Some(Pool(budget)) = &self.share.pool else {
            if used > self.limit && self.disk.is_some() {
                crate::os::meter::refuse(MACHINE_FULL);
            }
            return used <= self.limit;
        };
        let more = used.saturating_sub(FREE).saturating_sub(self.share.held);
        let is_exhausted = more > 0 && budget.used.get().saturating_add(more) > budget.size;
        // Without a larger disk, the limit is the real size, as for a volume in memory.
        let is_artificial = if used > self.limit { self.disk.is_some() } else { is_exhausted };
        budget.has_refused.set(budget.has_refused.get() || is_artificial);
        used <= self.limit && !is_exhausted
    }
}

#[cfg(test)]
mod tests {
    use super::{FREE, Pool, Vfs};
    use crate::FsError;

    #[test]
    fn file_systems_share_a_pool_and_return_what_they_free() {
        let pool = Pool::new(3 * FREE);
        let [mut one, mut other] = [(); 2].map(|()| Vfs::empty(64 * FREE));
        one.join(&pool);
        other.join(&pool);
        let large = vec![0; 3 << 20];
        assert_eq!((one.write("/a", large.clone()), pool.take_refusal()), (Ok(()), false));
        assert_eq!((other.write("/a", large.clone()), pool.take_refusal()), (Err(FsError::NoSpace), true));
        assert_eq!(other.write("/small", "a"), Ok(()));
        drop(one.clone());
        assert_eq!(other.write("/a", large.clone()), Err(FsError::NoSpace), "a copy has nothing to return");
        one.remove_file("/a").unwrap();
        assert_eq!(other.write("/a", large.clone()), Ok(()));
        drop(other);
        assert_eq!(one.write("/a", large), Ok(()));
    }
}
