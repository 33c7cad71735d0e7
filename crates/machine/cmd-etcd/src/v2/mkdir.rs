//! `etcdctl mkdir`, and common functions for `setdir` and `updatedir`.

use super::keys::{self, Write, carry_out, connect_for_key};
use super::spec::{Command, FlagSpec};
use super::{Context, Ended};

pub static MKDIR: Command =
    Command::leaf("mkdir", "makes a directory that must not be there yet", "<key>", |context| {
        Box::pin(write_directory(context, Some(false)))
    })
    .flags(&[TTL]);

/// The time to live of the directory.
pub const TTL: FlagSpec = FlagSpec::int(&["ttl"], "seconds the directory lives");

/// Writes a directory. `prev_exist` is whether it must exist already; `None` accepts both.
pub async fn write_directory(context: Context, prev_exist: Option<bool>) -> Ended {
    let (mut client, key) = connect_for_key(&context).await?;
    let write = Write { dir: true, prev_exist, ttl: context.flags.int("ttl"), ..Write::default() };
    let response = carry_out(&context, &mut client, &keys::set(key, "", &write)).await?;
    if context.output() != "simple" {
        response.print(&context);
    }
    Ok(())
}
