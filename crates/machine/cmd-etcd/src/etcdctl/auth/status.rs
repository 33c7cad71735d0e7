//! `etcdctl auth status`.

use etcd::rpc::AuthStatusRequest;

use crate::flags::{Command, releases_with};
use crate::invocation::{Exit, Invocation};
use program::Feature;

use super::super::global::{command_context, connect, show};

pub static STATUS: Command =
    Command::leaf("status", "", "Tells whether authentication is on", &[], |invocation| Box::pin(run(invocation)))
        .only_in(releases_with(Feature::AuthStatus));

async fn run(mut invocation: Invocation) -> Result<(), Exit> {
    if !invocation.args().is_empty() {
        return Err(Exit::bad_args("auth status command does not accept any arguments"));
    }
    let context = command_context(&invocation);
    let connected = connect(&mut invocation).await?;
    let response = connected.client.auth_status(&context, AuthStatusRequest {}).await?;
    show(&invocation, connected.format, &response)
}
