//! `cargo xtask release`: builds what a tag publishes. Each file is installed outside of the checkout and tried.

pub mod archive;
pub mod install;
pub mod package;
pub mod screenshot;
pub mod third_party;

use std::path::{Path, PathBuf};

use anyhow::{Result, bail, ensure};
use lexopt::{Parser, prelude::*};
use sha2::{Digest, Sha256};

use crate::build::{postbuild, site};
use crate::check::steps::Outcome;
use crate::check::test;
use crate::{setup, sh};

const VERSION: &str = env!("CARGO_PKG_VERSION");

pub fn main(words: Vec<String>) -> Result<()> {
    let mut is_quick = false;
    let mut is_only_program = false;

    let mut parser = Parser::from_args(words);
    while let Some(argument) = parser.next()? {
        match argument {
            Long("dev") => is_quick = true,
            Long("only-program") => is_only_program = true,
            Long("tag") => check_tag(&parser.value()?.string()?)?,
            _ => bail!(argument.unexpected()),
        }
    }

    let out = sh::target_dir().join("publish");
    if out.exists() {
        sh::files().remove_path(&out)?;
    }
    setup::for_release()?;
    test::build()?;
    let mut files = vec![program(&out, is_quick)?];
    if !is_only_program {
        setup::for_browsers()?;
        files.extend([static_site(&out)?, npm_package(&out)?]);
    }
    for file in files {
        postbuild::write(&file.with_added_extension("sha256"), &checksum(&file, &archive::read(&file)?))?;
        println!("{} is ready", file.display());
    }
    Ok(())
}

fn check_tag(tag: &str) -> Result<()> {
    ensure!(tag.strip_prefix('v') == Some(VERSION), "the tag is {tag}, but Cargo.toml has the version {VERSION}");
    Ok(())
}

/// The archive for this system. A quick one has the program of the tests.
fn program(out: &Path, is_quick: bool) -> Result<PathBuf> {
    let host = archive::host()?;
    let name = archive::name(&host);
    let file = out.join(format!("{name}.tar.gz"));
    let program = if is_quick { test::program("kubarium") } else { archive::program("release", &host) }?;
    archive::write(&file, &name, &program, &site::dist_dir())?;
    install::check(|folder| install::try_archive(&file, &name, folder))?;
    Ok(file)
}

/// The site for the root of a host. Its console has to answer in Chromium.
fn static_site(out: &Path) -> Result<PathBuf> {
    let name = archive::name("site");
    let file = out.join(format!("{name}.tar.gz"));
    archive::write_site(&file, &name, &site::dist_dir())?;
    install::check(|folder| {
        install::unpack(&file, folder)?;
        let visit = test::browser_script("first-visits.mjs")?;
        Ok(visit.arg("kubectl").env("KUBARIUM_URL", test::served(&folder.join(&name), "/")?).run()?)
    })?;
    Ok(file)
}

fn npm_package(out: &Path) -> Result<PathBuf> {
    let project = package::Project::with(&test::elsewhere_dir())?;
    match test::try_package(&project)? {
        Outcome::Done(tally) if tally.failures.is_empty() => {}
        Outcome::Done(tally) => bail!(tally.failures.join("\n")),
        Outcome::Skipped(reason) => bail!(reason),
    }
    let file = out.join(format!("kubarium-{VERSION}.tgz"));
    package::copy(&project.file, &file)?;
    Ok(file)
}

/// A line for `sha256sum --check`, in the folder of the file.
fn checksum(file: &Path, content: &[u8]) -> String {
    let digest: String = Sha256::digest(content).iter().map(|byte| format!("{byte:02x}")).collect();
    format!("{digest}  {}\n", file.file_name().unwrap_or(file.as_os_str()).display())
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_checksum_is_what_sha256sum_prints() {
        let expected = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad  a.tgz\n";
        assert_eq!(super::checksum("out/a.tgz".as_ref(), b"abc"), expected);
    }
}
