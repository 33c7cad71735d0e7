//! `etcdctl member promote`.

use etcd::rpc::MemberPromoteRequest;

use crate::flags::{Command, releases_with};
use crate::invocation::{Exit, Invocation};
use crate::print::Done;
use program::Feature;

use super::super::global::{command_context, connect, show};
use super::one_member_id;

pub static PROMOTE: Command =
    Command::leaf("promote", "<memberID>", "Gives a learner a vote", &[], |invocation| Box::pin(run(invocation)))
        .long("A learner follows without a vote until it is promoted.")
        .only_in(releases_with(Feature::Learners));

async fn run(mut invocation: Invocation) -> Result<(), Exit> {
    let id = one_member_id(&invocation)?;
    let context = command_context(&invocation);
    let connected = connect(&mut invocation).await?;
    let response = connected.client.member_promote(&context, MemberPromoteRequest { id }).await?;
    let sentence = format!("Member {id:16x} promoted in cluster {:16x}", response.header.cluster_id);
    show(&invocation, connected.format, &Done { sentence, response, fields: None })
}
