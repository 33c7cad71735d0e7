//! The step `real-etcd`: sends the same requests to an installed etcd and to the simulated one, and compares.

use crate::schedule::Outcome;
use crate::{sh, test};

pub fn step() -> Result<Outcome, String> {
    if sh::output(sh::command("etcd").arg("--version")).is_err() {
        return Ok(Outcome::Skipped("etcd is not installed (`apt-get install etcd-server etcd-client`)".to_string()));
    }
    test::one(sh::run(sh::cargo().arg("test").args(test::WORKSPACE).args(["--test", "real_etcd"])))
}
