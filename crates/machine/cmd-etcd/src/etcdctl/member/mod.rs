//! `etcdctl member`: manages the members of a cluster.

mod add;
mod list;
mod promote;
mod remove;
mod update;

use crate::flags::Command;

use crate::invocation::{Exit, Invocation};

pub static MEMBER: Command = Command::group(
    "member",
    "<subcommand>",
    "Works with the members of the cluster",
    &[&add::ADD, &remove::REMOVE, &update::UPDATE, &list::LIST, &promote::PROMOTE],
);

/// Parses the only argument, a member id in hexadecimal.
fn one_member_id(invocation: &Invocation) -> Result<u64, Exit> {
    let [id] = invocation.args() else { return Err(Exit::bad_args("member ID is not provided")) };
    go_compat::parse_uint(id, 16).map_err(|e| Exit::bad_args(format!("bad member ID arg ({e}), expecting ID in Hex")))
}

/// The URLs of `--peer-urls`.
fn peer_urls(invocation: &Invocation) -> Result<Vec<String>, Exit> {
    match invocation.flags.text("peer-urls") {
        "" => Err(Exit::bad_args("member peer urls not provided")),
        urls => Ok(urls.split(',').map(str::to_owned).collect()),
    }
}
