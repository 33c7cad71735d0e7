//! The step `clients`: runs the scripts in `tests/clients`, which use the real programs on `kubarium up`.

use crate::schedule::{Outcome, Tally};
use crate::{sh, test};
use std::process::Command;

/// The packages of conda-forge with the clients. `kubernetes-server` has a program that is built on client-go.
const PACKAGES: [&str; 4] =
    ["kubernetes-client=1.34.3", "kubernetes-server=1.34.3", "kubernetes-helm=4.2.0", "etcd=3.4.16"];

/// The scripts, each with the options for its cluster.
const SCRIPTS: [(&str, &str); 4] =
    [("kubectl", "--kubernetes"), ("helm", "--kubernetes"), ("client-go", "--kubernetes"), ("etcdctl", "--members=3")];

pub fn step() -> Result<Outcome, String> {
    let prefix = sh::target_dir().join("clients");
    let installed = prefix.join("kubarium-packages");
    if std::fs::read_to_string(&installed).ok() != Some(PACKAGES.join(" ")) {
        if !cfg!(target_os = "linux") || sh::output(sh::command("micromamba").arg("--version")).is_err() {
            return Ok(Outcome::Skipped(
                "it needs Linux and micromamba, which installs the clients (https://mamba.readthedocs.io)".into(),
            ));
        }
        let create = ["create", "--yes", "--quiet", "--override-channels", "--channel", "conda-forge", "--prefix"];
        sh::run(sh::command("micromamba").args(create).arg(&prefix).args(PACKAGES))?;
        std::fs::write(&installed, PACKAGES.join(" ")).map_err(|error| format!("{}: {error}", installed.display()))?;
    }
    let program = test::program("kubarium")?;
    let usual = std::env::var_os("PATH").unwrap_or_default();
    let folders = [prefix.join("bin"), program.with_file_name("")].into_iter().chain(std::env::split_paths(&usual));
    let path = std::env::join_paths(folders).map_err(|error| error.to_string())?;
    let mut tally = Tally::default();
    for (name, cluster) in SCRIPTS {
        let mut up = Command::new(&program);
        up.args(["up", cluster, "--", "bash"]).arg(sh::root().join(format!("tests/clients/{name}.sh")));
        match sh::run(up.env("PATH", &path).env("KUBECACHEDIR", prefix.join("cache"))) {
            Ok(()) => tally.passed += 1,
            Err(_) => tally.failures.push(format!("{name}.sh")),
        }
    }
    Ok(Outcome::Done(tally))
}
