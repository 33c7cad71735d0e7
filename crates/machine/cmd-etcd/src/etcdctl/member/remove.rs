//! `etcdctl member remove`.

use etcd::rpc::MemberRemoveRequest;

use crate::flags::Command;
use crate::invocation::{Exit, Invocation};
use crate::print::Done;

use super::super::global::{command_context, connect, show};
use super::one_member_id;

pub static REMOVE: Command =
    Command::leaf("remove", "<memberID>", "Removes a member", &[], |invocation| Box::pin(run(invocation)));

async fn run(mut invocation: Invocation) -> Result<(), Exit> {
    let id = one_member_id(&invocation)?;
    let context = command_context(&invocation);
    let connected = connect(&mut invocation).await?;
    let response = connected.client.member_remove(&context, MemberRemoveRequest { id }).await?;
    let sentence = format!("Member {id:16x} removed from cluster {:16x}", response.header.cluster_id);
    show(&invocation, connected.format, &Done { sentence, response, fields: None })
}
