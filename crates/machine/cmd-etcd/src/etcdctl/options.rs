//! `etcdctl options`: lists the global flags, which the help omits.

use program::Feature;

use crate::flags::{Command, global_options, releases_with};
use crate::invocation::{Exit, Invocation, RunFuture};

pub static OPTIONS: Command =
    Command::leaf("options", "", "Lists the flags that all commands have", &[], |invocation| -> RunFuture {
        Box::pin(run(invocation))
    })
    .only_in(releases_with(Feature::OptionsCommand));

async fn run(invocation: Invocation) -> Result<(), Exit> {
    let flags = global_options(&super::ROOT, &invocation.release);
    invocation.println(format_args!("The following options can be passed to any command:\n\n{flags}"));
    Ok(())
}
