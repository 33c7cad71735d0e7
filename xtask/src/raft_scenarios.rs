//! `cargo xtask raft-scenarios DIR`: runs the scenarios of etcd's Raft library against `lib/raft`.

use crate::sh;

pub fn main(words: Vec<String>) -> Result<(), String> {
    let [folder] = &words[..] else {
        return Err(
            "usage: cargo xtask raft-scenarios DIR, with a clone of https://github.com/etcd-io/raft".to_string()
        );
    };
    // The path is relative to the caller's current directory, and the test runs in another one.
    let folder = std::fs::canonicalize(folder).map_err(|error| format!("{folder}: {error}"))?;
    let test = ["test", "--quiet", "--locked", "--package", "kubarium-raft", "--test", "scenarios", "--", "etcd::"];
    sh::run(sh::cargo().args(test).env("KUBARIUM_RAFT_TESTDATA", folder))
}
