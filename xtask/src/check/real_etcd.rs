//! The step `real-etcd`: sends the same requests to an installed etcd and to the simulated one, and compares.

use crate::check::schedule::Outcome;
use crate::check::test;
use crate::sh;
use anyhow::Result;

pub fn step() -> Result<Outcome> {
    if sh::command("etcd").arg("--version").read().is_err() {
        return Ok(Outcome::Skipped("etcd is not installed (`apt-get install etcd-server etcd-client`)".to_string()));
    }

    test::cargo_test(&["--test", "real_etcd"])
}
