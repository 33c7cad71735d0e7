//! Installs system packages. Nothing else in the project does, so you are always told first.

use std::io::{BufRead, IsTerminal, Write};

use anyhow::{Result, ensure};
use xshell::Cmd;

use crate::sh;

/// How an installation gets your consent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Consent {
    Ask,
    /// You run the build as root without a terminal, as in a container.
    Implied,
    /// It would have to call `sudo` without asking.
    Impossible,
}

impl Consent {
    fn needed(has_terminal: bool, is_root: bool) -> Self {
        match (has_terminal, is_root) {
            (true, _) => Self::Ask,
            (false, true) => Self::Implied,
            (false, false) => Self::Impossible,
        }
    }
}

/// Says what it is about to install and why, asks if there is a terminal, and installs the packages.
///
/// # Errors
/// If there is no apt-get, you decline, `sudo` would be needed without a terminal, or apt-get fails.
pub fn install(reason: &str, packages: &[&str]) -> Result<()> {
    let names = packages.join(" ");
    ensure!(sh::command("apt-get").arg("--version").read().is_ok(), "there is no apt-get to install {names} with");

    let input = std::io::stdin();
    let consent = Consent::needed(input.is_terminal(), is_root());
    ensure!(
        consent != Consent::Impossible,
        "{reason} Run this command in a terminal, or install the packages first: sudo apt-get install {names}"
    );

    println!("setup: {reason}\nsetup: This changes your system, as root: apt-get install {names}");
    if consent == Consent::Ask {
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

fn is_root() -> bool {
    sh::command("id").arg("-u").read().is_ok_and(|id| id.trim() == "0")
}

/// A command that runs as root, with sudo if necessary. Only use it after [`install`] has got your consent.
fn as_root(program: &str) -> Cmd<'static> {
    if is_root() { sh::command(program) } else { sh::command("sudo").arg(program) }
}

#[cfg(test)]
mod tests {
    use super::Consent;

    #[test]
    fn only_root_installs_without_a_terminal() {
        assert_eq!(Consent::needed(false, false), Consent::Impossible);
        assert_eq!(Consent::needed(false, true), Consent::Implied);
    }

    #[test]
    fn only_a_yes_agrees() {
        for (answer, expected) in [("y\n", true), (" Yes\r\n", true), ("\n", false), ("no\n", false), ("", false)] {
            assert_eq!(super::agrees(answer.as_bytes()).unwrap(), expected, "{answer:?}");
        }
    }
}
