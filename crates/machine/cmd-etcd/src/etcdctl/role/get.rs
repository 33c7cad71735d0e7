//! `etcdctl role get`.

use etcd::rpc::AuthRoleGetRequest;

use crate::client::Context;
use crate::flags::Command;
use crate::invocation::{Exit, Invocation};
use crate::print::RoleShown;

use super::super::global::{connect, show};

pub static GET: Command =
    Command::leaf("get", "<role name>", "Shows the permissions of a role", &[], |invocation| Box::pin(run(invocation)));

async fn run(mut invocation: Invocation) -> Result<(), Exit> {
    let [name] = invocation.args() else {
        return Err(Exit::bad_args("role get command requires role name as its argument"));
    };
    let name = name.clone();
    let connected = connect(&mut invocation).await?;
    let request = AuthRoleGetRequest { role: name.clone() };
    let response = connected.client.role_get(&Context::background(), request).await?;
    show(&invocation, connected.format, &RoleShown { name, response })
}
