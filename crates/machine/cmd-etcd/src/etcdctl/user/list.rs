//! `etcdctl user list`.

use etcd::rpc::AuthUserListRequest;

use crate::client::Context;
use crate::flags::Command;
use crate::invocation::{Exit, Invocation};

use super::super::global::{connect, show};

pub static LIST: Command = Command::leaf("list", "", "Lists the users", &[], |invocation| Box::pin(run(invocation)));

async fn run(mut invocation: Invocation) -> Result<(), Exit> {
    if !invocation.args().is_empty() {
        return Err(Exit::bad_args("user list command requires no arguments"));
    }
    let connected = connect(&mut invocation).await?;
    let response = connected.client.user_list(&Context::background(), AuthUserListRequest {}).await?;
    show(&invocation, connected.format, &response)
}
