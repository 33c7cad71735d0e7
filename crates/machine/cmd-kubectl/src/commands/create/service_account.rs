//! `kubectl create serviceaccount`.

use std::rc::Rc;

use json::Value;

use crate::cli::Cli;
use crate::cmdline::{Command, RunFuture};
use crate::generate::{DRY_RUN, MAKE, Made, PRINT, known, one_name};

pub static SERVICE_ACCOUNT: Command = Command::leaf(
    "serviceaccount",
    "NAME [--dry-run=server|client|none]",
    "Create a ServiceAccount",
    &[&DRY_RUN, &PRINT, &MAKE],
    run,
)
.aliases(&["sa"])
.examples(&[("A ServiceAccount for pods", "kubectl create serviceaccount robot")]);

fn run(cli: Rc<Cli>) -> RunFuture {
    Box::pin(async move {
        let name = one_name(&cli)?;
        let resource = known("", "v1", "serviceaccounts", "ServiceAccount", true);
        Made::new(&cli, resource, &name, Value::Null)?.create(&cli, "failed to create serviceaccount: ").await
    })
}
