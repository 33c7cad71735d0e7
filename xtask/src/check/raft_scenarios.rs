//! `cargo xtask raft-scenarios DIR`: runs the scenarios of etcd's Raft library against `lib/raft`.

use crate::sh;
use anyhow::{Context, Result, bail};

pub fn main(words: Vec<String>) -> Result<()> {
    let [folder] = &words[..] else {
        bail!("usage: cargo xtask raft-scenarios DIR, with a clone of https://github.com/etcd-io/raft");
    };
    // The path is relative to the caller's current directory, and the test runs in another one.
    let folder = std::fs::canonicalize(folder).with_context(|| folder.to_owned())?;
    let test = ["test", "--quiet", "--locked", "--package", "kubarium-raft", "--test", "scenarios", "--", "etcd::"];
    Ok(sh::cargo().args(test).env("KUBARIUM_RAFT_TESTDATA", folder).run()?)
}
