//! The step `clients`: runs the scripts in `tests/clients`, which use the real programs on `kubarium up`.

use crate::schedule::{Outcome, Tally};
use crate::{sh, test};
use std::path::{Path, PathBuf};
use std::process::Command;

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

pub fn step() -> Result<Outcome, String> {
    let works = |program, words: &[&str]| sh::output(sh::command(program).args(words)).is_ok();
    if !(cfg!(target_os = "linux")
        && works("micromamba", &["--version"])
        && works("python3", &["-m", "pip", "--version"]))
    {
        return Ok(Outcome::Skipped(
            "it needs Linux, and pip and micromamba, which install the clients (https://mamba.readthedocs.io)".into(),
        ));
    }
    let scripts = sh::root().join("tests/clients");
    let conda =
        ["micromamba", "create", "--yes", "--quiet", "--override-channels", "--channel", "conda-forge", "--prefix"];
    let (current, older) = (install("clients", &conda, &PACKAGES)?, install("clients-older", &conda, &OLDER_PACKAGES)?);
    let requirements = scripts.join("requirements.txt");
    let requirements = std::fs::read_to_string(&requirements).map_err(|error| about(&requirements, &error))?;
    let pip = ["python3", "-m", "pip", "install", "--quiet", "--upgrade", "--target"];
    let python = install("clients-python", &pip, &requirements.lines().collect::<Vec<_>>())?;
    let (program, usual) = (test::program("kubarium")?, std::env::var_os("PATH").unwrap_or_default());
    let mut tally = Tally::default();
    for (name, cluster, is_older) in SCRIPTS {
        let folders = [if is_older { &older } else { &current }.join("bin"), program.with_file_name("")];
        let path = std::env::join_paths(folders.into_iter().chain(std::env::split_paths(&usual)));
        let mut up = Command::new(&program);
        up.args(["up", cluster, "--", "bash"]).arg(scripts.join(format!("{name}.sh")));
        match sh::run(up.env("PATH", path.map_err(|error| error.to_string())?).env("PYTHONPATH", &python)) {
            Ok(()) => tally.passed += 1,
            Err(_) => {
                tally.failures.push(format!("{name}.sh{}", if is_older { " with the older clients" } else { "" }))
            }
        }
    }
    Ok(Outcome::Done(tally))
}

/// Installs packages into a folder below `target`, unless it has them. The installer's last word is its option for that.
fn install(folder: &str, installer: &[&str], packages: &[&str]) -> Result<PathBuf, String> {
    let prefix = sh::target_dir().join(folder);
    let installed = prefix.join("kubarium-packages");
    if std::fs::read_to_string(&installed).ok() != Some(packages.join(" ")) {
        sh::run(sh::command(installer[0]).args(&installer[1..]).arg(&prefix).args(packages))?;
        std::fs::write(&installed, packages.join(" ")).map_err(|error| about(&installed, &error))?;
    }
    Ok(prefix)
}

fn about(path: &Path, error: &std::io::Error) -> String {
    format!("{}: {error}", path.display())
}
