//! `etcdctl alarm list`.

use etcd::rpc::AlarmRequest;

use crate::flags::Command;
use crate::invocation::{Exit, Invocation};

use super::super::global::{command_context, connect, show};

pub static LIST: Command =
    Command::leaf("list", "", "Lists the alarms that are raised", &[], |invocation| Box::pin(run(invocation)));

async fn run(mut invocation: Invocation) -> Result<(), Exit> {
    if !invocation.args().is_empty() {
        return Err(Exit::bad_args("alarm list command accepts no arguments"));
    }
    let context = command_context(&invocation);
    let connected = connect(&mut invocation).await?;
    let response = connected.client.alarm(&context, AlarmRequest::default()).await?;
    show(&invocation, connected.format, &response)
}
