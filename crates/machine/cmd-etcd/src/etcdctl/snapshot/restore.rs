//! `etcdctl snapshot restore`, which is part of etcdutl in newer releases.

use crate::etcdutl;
use crate::flags::{Command, Flag, releases_with};
use crate::invocation::{Exit, Invocation};
use program::Feature;

pub static RESTORE: Command = Command::leaf(
    "restore",
    "<filename> [options]",
    "Makes the data directory of a new member from a snapshot file",
    &[&FLAGS],
    |invocation| Box::pin(run(invocation)),
)
.long("Moved to etcdutl snapshot restore.")
.only_in(releases_with(Feature::OfflineEtcdctl));

static FLAGS: [Flag; 10] = etcdutl::restore_flags("0");

async fn run(invocation: Invocation) -> Result<(), Exit> {
    if invocation.release.has(Feature::Etcdutl) {
        invocation.eprint("Deprecated: Use `etcdutl snapshot restore` instead.\n\n");
    }
    etcdutl::restore(&invocation)
}
