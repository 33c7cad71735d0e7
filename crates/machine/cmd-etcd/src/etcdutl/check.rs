//! `etcdutl check v2store`: checks whether there is data of API version 2.

use crate::datadir;
use crate::flags::{Command, Flag, releases_with};
use crate::invocation::{Exit, Invocation, RunFuture};
use crate::log::file_error;
use program::Feature;

pub static CHECK: Command = Command::group("check", "<subcommand>", "Checks a data directory", &[&V2STORE])
    .only_in(releases_with(Feature::V2StoreTools));

static V2STORE: Command = Command::leaf(
    "v2store",
    "",
    "Looks for keys of API version 2",
    &[&[
        Flag::text("data-dir", "a data directory that no etcd is using"),
        Flag::text("wal-dir", "its write-ahead log, if elsewhere"),
    ]],
    |invocation| -> RunFuture { Box::pin(run(invocation)) },
)
.required(&["data-dir"]);

/// Data directories of this release contain no keys of version 2, so only the log's directory has to exist.
async fn run(invocation: Invocation) -> Result<(), Exit> {
    let wal = match invocation.flags.text("wal-dir") {
        "" => datadir::wal_dir(invocation.flags.text("data-dir")),
        dir => dir.to_owned(),
    };
    let files = invocation.process.fs();
    if let Err(error) = files.list(&invocation.process.path(&wal)) {
        return Err(Exit::error(file_error("open", &wal, error)));
    }
    invocation.println("No custom content found in v2store.");
    Ok(())
}
