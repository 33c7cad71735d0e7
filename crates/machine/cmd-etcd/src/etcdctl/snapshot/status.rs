//! `etcdctl snapshot status`, which is part of etcdutl in newer releases.

use crate::etcdutl;
use crate::flags::{Command, releases_with};
use crate::invocation::{Exit, Invocation};
use program::Feature;

pub static STATUS: Command =
    Command::leaf("status", "<filename>", "[deprecated] Tells what a snapshot file holds", &[], |invocation| {
        Box::pin(run(invocation))
    })
    .long("In the simple format: hash, revision, total keys, total size.\n\nMoved to etcdutl snapshot status.")
    .only_in(releases_with(Feature::OfflineEtcdctl));

async fn run(invocation: Invocation) -> Result<(), Exit> {
    if invocation.release.has(Feature::Etcdutl) {
        invocation.eprint("Deprecated: Use `etcdutl snapshot status` instead.\n\n");
    }
    etcdutl::show_status(&invocation).await
}
