//! The step `clients`: runs the scripts in `tests/clients`, which use the real programs on `kubarium up`.

use crate::build::postbuild;
use crate::check::steps::{Outcome, Tally};
use crate::check::test;
use crate::setup::installer::{CONDA, PIP};
use crate::sh;
use anyhow::Result;
use std::path::PathBuf;

/// The packages of conda-forge with the clients. `kubernetes-server` has a program that is built on client-go.
const PACKAGES: [&str; 4] =
    ["kubernetes-client=1.34.3", "kubernetes-server=1.34.3", "kubernetes-helm=4.2.0", "etcd=3.4.16"];
/// Clients that negotiate other versions, read OpenAPI v2, and speak SPDY.
const OLDER_PACKAGES: [&str; 2] = ["kubernetes-client=1.29.4", "kubernetes-helm=3.14.4"];

/// The scripts, each with the options for its cluster, and whether it gets the older clients.
const SCRIPTS: [(&str, &str, bool); 10] = [
    ("kubectl", "--kubernetes", false),
    ("kubectl", "--kubernetes", true),
    ("helm", "--kubernetes", false),
    ("helm", "--kubernetes", true),
    ("api", "--kubernetes", false),
    ("identity", "--kubernetes", false),
    ("streams", "--kubernetes", false),
    ("operator", "--kubernetes", false),
    ("client-go", "--kubernetes", false),
    ("etcdctl", "--members=3", false),
];

/// Installs the current clients and servers, and returns their prefix.
pub fn install() -> Result<PathBuf> {
    CONDA.install("clients", &PACKAGES)
}

pub fn step() -> Result<Outcome> {
    if let Some(skipped) = CONDA.missing().or_else(|| PIP.missing()) {
        return Ok(skipped);
    }
    let scripts = sh::root().join("tests/clients");
    let (current, older) = (install()?, CONDA.install("clients-older", &OLDER_PACKAGES)?);
    let requirements = postbuild::read(&scripts.join("requirements.txt"))?;
    let python = PIP.install("clients-python", &requirements.lines().collect::<Vec<_>>())?;
    let (program, usual) = (test::program("kubarium")?, std::env::var_os("PATH").unwrap_or_default());
    let mut tally = Tally::default();
    for (name, cluster, is_older) in SCRIPTS {
        let folders = [if is_older { &older } else { &current }.join("bin"), program.with_file_name("")];
        let path = std::env::join_paths(folders.into_iter().chain(std::env::split_paths(&usual)));
        let up = sh::command(&program).args(["up", cluster, "--", "bash"]).arg(scripts.join(format!("{name}.sh")));
        match up.env("PATH", path?).env("PYTHONPATH", &python).run() {
            Ok(()) => tally.passed += 1,
            Err(_) => {
                tally.failures.push(format!("{name}.sh{}", if is_older { " with the older clients" } else { "" }))
            }
        }
    }
    Ok(Outcome::Done(tally))
}
