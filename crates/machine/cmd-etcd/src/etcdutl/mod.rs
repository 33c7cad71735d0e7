//! etcdutl: tools for the files of a stopped member. Each subcommand has its own file.

mod backup;
mod bolt_log;
mod check;
mod defrag;
mod hashkv;
mod lock;
mod migrate;
mod snapshot_file;
mod snapshot_restore;
mod snapshot_status;
mod version;

use crate::completion::COMPLETION;
use crate::flags::{Command, Flag, HELP, Kind, Tool, UsageStyle, releases_with};
use crate::invocation::{Exit, Invocation, RunFuture};
use program::{Feature, Release};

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
.persistent(&[
    Flag::text("write-out", "output format: fields, json, protobuf, simple or table").default("simple").short('w'),
    Flag::new("timeout", Kind::Duration, "10s", "how long to wait for the lock of a database; 0 is no limit")
        .only_in(releases_with(Feature::LockTimeout)),
]);

static SNAPSHOT: Command = Command::group(
    "snapshot",
    "<subcommand>",
    "Works with snapshot files",
    &[&SAVE, &snapshot_restore::RESTORE, &snapshot_restore::RESTORE_WITH_DIRECTORY, &snapshot_status::STATUS],
);

/// Only etcdctl can save a snapshot, because that requires a running member.
static SAVE: Command =
    Command::leaf("save", "<filename>", "Stores a snapshot of a member in a file", &[], |_| -> RunFuture {
        Box::pin(async { Err(Exit::bad_args("In order to download snapshot use: `etcdctl snapshot save ...`")) })
    })
    .deprecated("Use `etcdctl snapshot save` to download snapshot")
    .only_in(releases_with(Feature::V2StoreTools));

/// Returns the only argument, or the error if there is not exactly one.
fn one_file(invocation: &Invocation, command: &str) -> Result<String, Exit> {
    match invocation.args() {
        [file] => Ok(file.clone()),
        _ => Err(Exit::bad_args(format!("{command} requires exactly one argument"))),
    }
}
