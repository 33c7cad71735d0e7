//! `etcdctl user delete`.

use etcd::rpc::AuthUserDeleteRequest;

use crate::client::Context;
use crate::flags::Command;
use crate::invocation::{Exit, Invocation};
use crate::print::Done;

use super::super::global::{connect, show};

pub static DELETE: Command =
    Command::leaf("delete", "<user name>", "Deletes a user", &[], |invocation| Box::pin(run(invocation)));

async fn run(mut invocation: Invocation) -> Result<(), Exit> {
    let [name] = invocation.args() else {
        return Err(Exit::bad_args("user delete command requires user name as its argument"));
    };
    let name = name.clone();
    let request = AuthUserDeleteRequest { name: name.clone() };
    let connected = connect(&mut invocation).await?;
    let response = connected.client.user_delete(&Context::background(), request).await?;
    let fields = Some(response.header);
    let sentence = format!("User {name} deleted");
    show(&invocation, connected.format, &Done { sentence, response, fields })
}
