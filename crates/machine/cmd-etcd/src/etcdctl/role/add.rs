//! `etcdctl role add`.

use etcd::rpc::AuthRoleAddRequest;

use crate::client::Context;
use crate::flags::Command;
use crate::invocation::{Exit, Invocation};
use crate::print::Done;

use super::super::global::{connect, show};

pub static ADD: Command =
    Command::leaf("add", "<role name>", "Adds a role", &[], |invocation| Box::pin(run(invocation)));

async fn run(mut invocation: Invocation) -> Result<(), Exit> {
    let [name] = invocation.args() else {
        return Err(Exit::bad_args("role add command requires role name as its argument"));
    };
    let name = name.clone();
    let request = AuthRoleAddRequest { name: name.clone() };
    let connected = connect(&mut invocation).await?;
    let response = connected.client.role_add(&Context::background(), request).await?;
    let fields = Some(response.header);
    let sentence = format!("Role {name} created");
    show(&invocation, connected.format, &Done { sentence, response, fields })
}
