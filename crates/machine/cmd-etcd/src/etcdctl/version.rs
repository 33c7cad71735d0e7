//! `etcdctl version`.

use crate::flags::Command;
use crate::invocation::{Exit, Invocation, RunFuture};

pub static VERSION_COMMAND: Command =
    Command::leaf("version", "", "Tells the version of etcdctl", &[], |invocation| -> RunFuture {
        Box::pin(run(invocation))
    });

async fn run(invocation: Invocation) -> Result<(), Exit> {
    let release = &invocation.release;
    invocation.println(format_args!("etcdctl version: {}", release.version()));
    invocation.println(format_args!("API version: {}", release.api_version()));
    Ok(())
}
