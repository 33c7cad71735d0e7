//! `etcdctl defrag`.

use etcd::rpc::DefragmentRequest;

use crate::flags::{Command, Flag, releases_with};
use program::Feature;

use crate::etcdutl;
use crate::invocation::{Exit, Invocation, RunFuture, code};

use super::endpoint::endpoints_of_cluster;
use super::global::{command_context, connect};

pub static DEFRAG: Command = Command::leaf(
    "defrag",
    "",
    "Gives freed space of the members' databases back",
    &[&[Flag::text("data-dir", "a data directory that no etcd is using, instead of running members")
        .only_in(releases_with(Feature::OfflineEtcdctl))]],
    |invocation| -> RunFuture { Box::pin(run(invocation)) },
)
.persistent(&[
    Flag::switch("cluster", "every endpoint in the member list").only_in(releases_with(Feature::DefragCluster))
]);

async fn run(mut invocation: Invocation) -> Result<(), Exit> {
    if !invocation.flags.text("data-dir").is_empty() {
        return run_on_files(invocation).await;
    }
    let connected = connect(&mut invocation).await?;
    let mut failed = false;
    for endpoint in endpoints_of_cluster(&invocation).await? {
        let context = command_context(&invocation);
        let began = invocation.process.now();
        let result = match connected.client.dial(&endpoint).await {
            Ok(member) => member.defragment(&context, DefragmentRequest {}).await,
            Err(error) => Err(error),
        };
        let nanos = i64::try_from(invocation.process.now() - began).unwrap_or(0).saturating_mul(1000);
        let took = match invocation.release.has(Feature::DefragDuration) {
            true => format!(". took {}", go_compat::format_duration(nanos)),
            false => String::new(),
        };
        match result {
            Ok(_) => invocation.println(format_args!("Finished defragmenting etcd member[{endpoint}]{took}")),
            Err(error) => {
                let stop = if took.is_empty() { "" } else { "." };
                let message = format!("Failed to defragment etcd member[{endpoint}]{took}{stop} ({error})");
                invocation.eprintln(message);
                failed = true;
            }
        }
    }
    if failed { Err(Exit::silent(code::ERROR)) } else { Ok(()) }
}

/// Defragments the directory of `--data-dir`.
async fn run_on_files(invocation: Invocation) -> Result<(), Exit> {
    let data_dir = invocation.flags.text("data-dir").to_owned();
    let advice = "Use `etcdutl defrag` instead. The --data-dir is going to be decomissioned in v3.6.\n\n";
    if invocation.release.has(Feature::Etcdutl) {
        invocation.eprint(advice);
    }
    etcdutl::defragment(&invocation, &data_dir).await
}
