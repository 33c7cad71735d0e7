//! Installs the program outside the checkout and uses it like a user: from the repository with `cargo install`, and
//! from an archive.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::{Shutdown, TcpStream};
use std::path::Path;
use std::process::{Command, Stdio};

use crate::build::site;
use crate::check::test;
use crate::release::archive;
use crate::sh;
use anyhow::{Result, anyhow, ensure};

/// Lines for the console, and a text that must be in the output.
const ETCD: (&str, &str) = ("etcdctl put greeting hello && etcdctl get greeting --print-value-only", "hello");
const KUBERNETES: (&str, &str) = ("kubectl get nodes", "controlplane");
/// Settings for a build that is compiled once and runs briefly: they minimize the compile time.
const QUICK_BUILD: [(&str, &str); 5] = [
    ("CARGO_PROFILE_DEV_OPT_LEVEL", "0"),
    ("CARGO_PROFILE_DEV_DEBUG", "0"),
    ("CARGO_PROFILE_DEV_DEBUG_ASSERTIONS", "false"),
    ("CARGO_PROFILE_DEV_PANIC", "abort"),
    ("CARGO_INCREMENTAL", "0"),
];

/// Tests a way to install, in a folder of its own.
pub fn check(way: impl FnOnce(&Path) -> Result<()>) -> Result<()> {
    // Users may have a space in their paths.
    let folder = std::env::temp_dir().join(format!("kubarium install {}", std::process::id()));
    sh::files().create_dir(&folder)?;
    let done = way(&folder.join("installed"));
    sh::files().remove_path(&folder)?;
    done
}

/// Unpacks an archive and starts its program. The program comes from the test build: an optimized one takes minutes to
/// build, and is packed in the same way. The site must be built.
pub fn from_archive(folder: &Path) -> Result<()> {
    let host = archive::host()?;
    let name = archive::name(&host);
    let file = folder.join("kubarium.tar.gz");
    let program = test::program("kubarium")?;
    archive::write(&file, &name, &program, &site::dist_dir())?;
    try_archive(&file, &name, folder)
}

/// Unpacks an archive into a folder, which need not exist.
pub fn unpack(file: &Path, folder: &Path) -> Result<()> {
    sh::files().create_dir(folder)?;
    Ok(sh::command("tar").arg("-xzf").arg(file).arg("-C").arg(folder).run()?)
}

/// Unpacks the archive with the top folder `name`, runs scripts with its program, and lets it serve the site.
pub fn try_archive(file: &Path, name: &str, folder: &Path) -> Result<()> {
    unpack(file, folder)?;
    let program = folder.join(name).join("bin/kubarium");
    works(&program)?;
    let page = served(&program)?;
    if page.contains("<title>Kubarium") {
        println!("ok      the archive's program runs scripts and serves the site");
        Ok(())
    } else {
        Err(anyhow!("`kubarium serve` answered with {:?}", page.lines().next().unwrap_or_default()))
    }
}

/// Runs `cargo install --git` on the last commit, but with a quick build, since an optimized one takes minutes longer.
pub fn from_repository(folder: &Path) -> Result<()> {
    let url = format!("file://{}", sh::root().display().to_string().replace(' ', "%20"));
    // Only git itself can read a shallow checkout.
    let is_shallow = sh::command("git").args(["rev-parse", "--is-shallow-repository"]).read()?;

    sh::command_in(folder.parent().unwrap_or(folder), sh::cargo_program())
        .args(["install", "--locked", "--debug", "--git", &url, "kubarium-cli", "--root"])
        .arg(folder)
        .envs(QUICK_BUILD)
        .env("CARGO_NET_GIT_FETCH_WITH_CLI", is_shallow)
        .run()?;

    let program = folder.join("bin/kubarium");
    works(&program)?;
    match served(&program) {
        Err(error) if error.to_string().contains("archive") => {
            println!("ok      the installed program runs scripts, and says where the site is to be had");
            Ok(())
        }
        Err(error) => Err(error.context("without a site, `kubarium serve` does not name the archive")),
        Ok(_) => Err(anyhow!("`kubarium serve` serves a site that was not installed")),
    }
}

/// Runs a script in an etcd cluster, and in a Kubernetes cluster.
fn works(program: &Path) -> Result<()> {
    for (options, (script, expected)) in [(&["run", "-"][..], ETCD), (&["run", "--kubernetes", "-"], KUBERNETES)] {
        let command = sh::command_in(std::env::temp_dir(), program).args(options).stdin(format!("{script}\n"));
        let text = command.read()?;
        ensure!(text.contains(expected), "`{command}` printed {text:?}");
    }
    Ok(())
}

/// The front page as served by the program, or the error message.
fn served(program: &Path) -> Result<String> {
    let mut command = Command::new(program);
    command.args(["serve", "--port", "0"]).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn()?;
    let mut told = String::new();
    if let Some(stdout) = child.stdout.take() {
        BufReader::new(stdout).read_line(&mut told)?;
    }
    let page = told.split("http://").nth(1).and_then(|rest| rest.split('/').next()).map(fetch);
    if page.is_some() {
        child.kill()?;
    }
    let output = child.wait_with_output()?;
    page.unwrap_or_else(|| Err(anyhow!("{}", String::from_utf8_lossy(&output.stderr))))
}

fn fetch(address: &str) -> Result<String> {
    let mut stream = TcpStream::connect(address)?;
    write!(stream, "GET / HTTP/1.1\r\nHost: {address}\r\n\r\n")?;
    stream.shutdown(Shutdown::Write)?;
    let mut answer = Vec::new();
    stream.read_to_end(&mut answer)?;
    Ok(String::from_utf8_lossy(&answer).into_owned())
}
