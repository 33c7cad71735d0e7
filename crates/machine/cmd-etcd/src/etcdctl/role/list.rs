//! `etcdctl role list`.

use etcd::rpc::AuthRoleListRequest;

use crate::client::Context;
use crate::flags::Command;
use crate::invocation::{Exit, Invocation};

use super::super::global::{connect, show};

pub static LIST: Command = Command::leaf("list", "", "Lists the roles", &[], |invocation| Box::pin(run(invocation)));

async fn run(mut invocation: Invocation) -> Result<(), Exit> {
    if !invocation.args().is_empty() {
        return Err(Exit::bad_args("role list command requires no arguments"));
    }
    let connected = connect(&mut invocation).await?;
    let response = connected.client.role_list(&Context::background(), AuthRoleListRequest {}).await?;
    show(&invocation, connected.format, &response)
}
