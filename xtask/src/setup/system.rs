//! Installs system packages. Nothing else in the project does, so you are always told first.

use std::io::{BufRead, IsTerminal, Write};

use anyhow::{Result, ensure};
use xshell::Cmd;

use crate::sh;

/// Says what it is about to install and why, asks if there is a terminal, and installs the packages.
///
/// # Errors
/// If there is no apt-get, you decline, or apt-get fails.
pub fn install(reason: &str, packages: &[&str]) -> Result<()> {
    let names = packages.join(" ");
    ensure!(sh::command("apt-get").arg("--version").read().is_ok(), "there is no apt-get to install {names} with");

    println!("setup: {reason}\nsetup: This changes your system, as root: apt-get install {names}");
    let input = std::io::stdin();
    if input.is_terminal() {
        ensure!(agrees(input.lock())?, "you chose not to install {names}");
    }

    apt().arg("update").run()?;
    Ok(apt().args(["install", "--yes", "--no-install-recommends"]).args(packages).run()?)
}

fn agrees(mut input: impl BufRead) -> Result<bool> {
    print!("Continue? [y/N] ");
    std::io::stdout().flush()?;

    let mut answer = String::new();
    input.read_line(&mut answer)?;
    Ok(matches!(answer.trim().to_lowercase().as_str(), "y" | "yes"))
}

/// It waits up to five minutes for another apt process, such as the system's automatic upgrades.
fn apt() -> Cmd<'static> {
    as_root("apt-get").args(["--quiet", "-o", "DPkg::Lock::Timeout=300"]).env("DEBIAN_FRONTEND", "noninteractive")
}

/// A command that runs as root, with sudo if necessary.
pub(super) fn as_root(program: &str) -> Cmd<'static> {
    if sh::command("id").arg("-u").read().is_ok_and(|id| id.trim() == "0") {
        return sh::command(program);
    }
    sh::command("sudo").arg(program)
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_a_yes_agrees() {
        for (answer, expected) in [("y\n", true), (" Yes\r\n", true), ("\n", false), ("no\n", false), ("", false)] {
            assert_eq!(super::agrees(answer.as_bytes()).unwrap(), expected, "{answer:?}");
        }
    }
}
