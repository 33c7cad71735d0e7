//! `etcdctl snapshot restore`, which is part of etcdutl in newer releases.

use crate::etcdutl;
use crate::flags::{Command, Flag};
use crate::invocation::{Exit, Invocation};

pub static RESTORE: Command = Command::leaf(
    "restore",
    "<filename> [options]",
    "Makes the data directory of a new member from a snapshot file",
    &[&FLAGS],
    |invocation| Box::pin(run(invocation)),
)
.long("Moved to etcdutl snapshot restore.")
.until(3, 5);

static FLAGS: [Flag; 10] = etcdutl::restore_flags("0");

async fn run(invocation: Invocation) -> Result<(), Exit> {
    if !invocation.release.is_3_4() {
        invocation.eprint("Deprecated: Use `etcdutl snapshot restore` instead.\n\n");
    }
    etcdutl::restore(&invocation)
}
