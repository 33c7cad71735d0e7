//! The lines that the library bbolt logs whenever etcdutl opens a database (bbolt: db.go, `Open`).

use program::Feature;

use crate::invocation::Invocation;
use crate::log;

/// The size of the first mapping of a database, in bytes (etcd: server/storage/backend, `InitialMmapSize`).
const MEMORY_MAP_SIZE: u64 = 10 << 30;

/// The options show the address of a logger on Go's heap.
const LOGGER_ADDRESS: u64 = 0xc0_0012_4108;

/// Logs that the database at `path` is opened, in the releases that log it.
pub fn opened(invocation: &Invocation, path: &str) {
    if !invocation.release.has(Feature::BoltLog) {
        return;
    }

    let opening = format!(
        "Opening db file ({path}) with mode -rw------- and with options: {{Timeout: 0s, NoGrowSync: false, \
         NoFreelistSync: true, PreLoadFreelist: false, FreelistType: , ReadOnly: false, MmapFlags: 8000, \
         InitialMmapSize: {MEMORY_MAP_SIZE}, PageSize: 0, NoSync: false, OpenFile: 0x0, Mlock: false, Logger: \
         {LOGGER_ADDRESS:#x}}}"
    );
    log::console(&invocation.process, "info", "bbolt\tbackend/backend.go:203", &opening, &[]);

    let opened = format!("Opening bbolt db ({path}) successfully");
    log::console(&invocation.process, "info", "bbolt\tbbolt/db.go:322", &opened, &[]);
}
