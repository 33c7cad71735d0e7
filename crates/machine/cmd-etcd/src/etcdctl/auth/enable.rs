//! `etcdctl auth enable`.

use etcd::rpc::{AuthEnableRequest, AuthRoleAddRequest, AuthUserGrantRoleRequest, errors};

use crate::client::{Client, ClientError, Context};
use crate::flags::Command;
use crate::invocation::{Exit, Invocation};

use super::super::global::{command_context, connect};

pub static ENABLE: Command =
    Command::leaf("enable", "", "Switches authentication on", &[], |invocation| Box::pin(run(invocation)));

async fn run(mut invocation: Invocation) -> Result<(), Exit> {
    if !invocation.args().is_empty() {
        return Err(Exit::bad_args("auth enable command does not accept any arguments"));
    }
    let context = command_context(&invocation);
    let connected = connect(&mut invocation).await?;
    loop {
        match connected.client.auth_enable(&context, AuthEnableRequest {}).await {
            Ok(_) => break,
            Err(error) if error.is(&errors::root_role_not_exist()) => make_root(&connected.client, &context).await?,
            Err(error) => return Err(error.into()),
        }
    }
    invocation.println("Authentication Enabled");
    Ok(())
}

/// Grants the role `root` to the user `root`, which is required to enable authentication.
async fn make_root(client: &Client, context: &Context) -> Result<(), ClientError> {
    let root = || "root".to_owned();
    client.role_add(context, AuthRoleAddRequest { name: root() }).await?;
    client.user_grant_role(context, AuthUserGrantRoleRequest { user: root(), role: root() }).await?;
    Ok(())
}
