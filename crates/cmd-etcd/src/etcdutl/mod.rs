//! etcdutl: tools for the files of a stopped member. Each subcommand has its own file.

mod backup;
mod check;
mod defrag;
mod hashkv;
mod migrate;
mod snapshot_file;
mod snapshot_restore;
mod snapshot_status;
mod version;

use crate::completion::COMPLETION;
use crate::flags::{Command, Flag, HELP, Tool, UsageStyle};
use crate::invocation::{Exit, Invocation, RunFuture};
use program::Release;

pub use backup::backup;
pub use defrag::defragment;
pub use snapshot_file::{seal, storage_version};
pub use snapshot_restore::{flags as restore_flags, restore};
pub use snapshot_status::show_status;

/// The program of a release.
pub fn etcdutl(release: Release) -> Tool {
    Tool { root: &ROOT, style: UsageStyle::Cobra, release }
}

static ROOT: Command = Command::group(
    "etcdutl",
    "",
    "Works on the files of an etcd member that is not running.",
    &[
        &backup::BACKUP,
        &defrag::DEFRAG,
        &SNAPSHOT,
        &hashkv::HASHKV,
        &migrate::MIGRATE,
        &COMPLETION,
        &version::VERSION_COMMAND,
        &check::CHECK,
        &HELP,
    ],
)
.persistent(&[Flag::text("write-out", "output format: fields, json, protobuf, simple or table")
    .default("simple")
    .short('w')]);

static SNAPSHOT: Command = Command::group(
    "snapshot",
    "<subcommand>",
    "Works with snapshot files",
    &[&SAVE, &snapshot_restore::RESTORE, &snapshot_status::STATUS],
);

/// Only etcdctl can save a snapshot, because that requires a running member.
static SAVE: Command =
    Command::leaf("save", "<filename>", "Stores a snapshot of a member in a file", &[], |_| -> RunFuture {
        Box::pin(async { Err(Exit::bad_args("In order to download snapshot use: `etcdctl snapshot save ...`")) })
    })
    .deprecated("Use `etcdctl snapshot save` to download snapshot")
    .until(3, 5);

/// Returns the only argument, or the error if there is not exactly one.
fn one_file(invocation: &Invocation, command: &str) -> Result<String, Exit> {
    match invocation.args() {
        [file] => Ok(file.clone()),
        _ => Err(Exit::bad_args(format!("{command} requires exactly one argument"))),
    }
}
