//! `etcdctl member list`.

use etcd::rpc::MemberListRequest;

use crate::flags::{Command, Flag, releases_with};
use crate::invocation::{Exit, Invocation, RunFuture};
use program::Feature;

use super::super::get::is_serializable;
use super::super::global::{command_context, connect, show};

pub static LIST: Command =
    Command::leaf("list", "", "Lists the members", &[&[CONSISTENCY]], |invocation| -> RunFuture {
        Box::pin(run(invocation))
    })
    .long(
        "In the simple format each member is a line of values separated by commas:\n\
     ID, Status, Name, Peer Addrs, Client Addrs, Is Learner.",
    );

const CONSISTENCY: Flag =
    Flag::text("consistency", "l asks the cluster (linearizable), s only the member (serializable)")
        .default("l")
        .only_in(releases_with(Feature::MemberListConsistency));

async fn run(mut invocation: Invocation) -> Result<(), Exit> {
    let linearizable = !invocation.release.has(Feature::MemberListConsistency) || !is_serializable(&invocation.flags)?;
    let context = command_context(&invocation);
    let connected = connect(&mut invocation).await?;
    let response = connected.client.member_list(&context, MemberListRequest { linearizable }).await?;
    show(&invocation, connected.format, &response)
}
