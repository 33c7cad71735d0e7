//! `etcdctl snapshot status`, which is part of etcdutl in newer releases.

use crate::etcdutl;
use crate::flags::Command;
use crate::invocation::{Exit, Invocation};

pub static STATUS: Command =
    Command::leaf("status", "<filename>", "[deprecated] Tells what a snapshot file holds", &[], |invocation| {
        Box::pin(run(invocation))
    })
    .long("In the simple format: hash, revision, total keys, total size.\n\nMoved to etcdutl snapshot status.")
    .until(3, 5);

async fn run(invocation: Invocation) -> Result<(), Exit> {
    if !invocation.release.is_3_4() {
        invocation.eprint("Deprecated: Use `etcdutl snapshot status` instead.\n\n");
    }
    etcdutl::show_status(&invocation).await
}
