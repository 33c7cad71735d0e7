//! The step `real-etcd`: sends the same requests to an installed etcd and to the simulated one, and compares.

use crate::schedule::Outcome;
use crate::{sh, test};
use anyhow::{Context, Result};
use serde_json::Value;

const TARGET: &str = "real_etcd";

pub fn step() -> Result<Outcome> {
    if sh::command("etcd").arg("--version").read().is_err() {
        return Ok(Outcome::Skipped("etcd is not installed (`apt-get install etcd-server etcd-client`)".to_string()));
    }

    // With a single target, Cargo would compile the workspace again.
    let targets = ["--all-targets", "--no-run", "--message-format=json-render-diagnostics"];
    let built = sh::cargo().arg("test").args(test::WORKSPACE).args(targets).read()?;

    let messages = built.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok());
    let mut own = messages.filter(|message| message["target"]["name"] == TARGET);
    let program = own.find_map(|message| message["executable"].as_str().map(str::to_owned));
    test::one(sh::command_in("crates/kubarium-cli", program.context("cargo built no test")?).run())
}
