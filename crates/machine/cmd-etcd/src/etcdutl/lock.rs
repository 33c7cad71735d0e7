//! Waits for the lock of a database, in releases whose etcdutl has `--timeout` (etcd: etcdutl/etcdutl/common.go).

use program::Feature;
use shell::{Either, race};

use crate::datadir;
use crate::invocation::{Exit, Invocation, code};
use crate::log::{self, file_error};
use crate::print::json_quote;

/// Returns when no member uses the database at `path`. Older releases return at once, and wait when they read it.
///
/// # Errors
/// The file is missing, or the timeout has passed. Upstream panics after a timeout.
pub async fn wait_until_free(invocation: &Invocation, path: &str) -> Result<(), Exit> {
    if !invocation.release.has(Feature::LockTimeout) {
        return Ok(());
    }

    let process = &invocation.process;
    let timeout = async {
        match u64::try_from(invocation.flags.duration("timeout")) {
            Ok(nanos @ 1..) => process.sleep(nanos.div_ceil(1000)).await,
            _ => std::future::pending().await,
        }
    };
    match race(datadir::read_unlocked(process, path, ""), timeout).await {
        Either::First(read) => read.map(drop).map_err(|error| Exit::error(file_error("stat", path, error))),
        Either::Second(()) => {
            let fields = [("path", json_quote(path)), ("error", json_quote("timeout"))];
            log::console(process, "panic", "backend/backend.go:215", "failed to open database", &fields);
            invocation.eprintln("panic: failed to open database");
            Err(Exit::silent(code::BAD_CONNECTION))
        }
    }
}
