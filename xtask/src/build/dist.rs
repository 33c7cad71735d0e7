//! `cargo xtask dist`: builds the folder for a static host, under any path.

use crate::build::site::{self, Build};
use crate::build::{output, own_notes};
use crate::check::size;
use crate::{setup, sh};
use anyhow::{Result, bail};
use lexopt::{Parser, prelude::*};
use std::path::PathBuf;

pub fn main(words: Vec<String>) -> Result<()> {
    let mut base = None;
    let mut notes = None;
    let mut out = site::dist_dir();

    let mut parser = Parser::from_args(words);
    while let Some(argument) = parser.next()? {
        match argument {
            Long("base") => base = Some(parser.value()?.string()?),
            Long("out") => out = sh::root().join(parser.value()?),
            Long("notes") => notes = Some(PathBuf::from(parser.value()?)),
            _ => bail!(argument.unexpected()),
        }
    }

    let base = match base {
        Some(base) if base == site::ANYWHERE => base,
        base => Build::base(base)?,
    };
    output::check(&out)?;
    // A mistake in the folder should be reported before a build that takes minutes.
    let notes = notes.as_deref().map(own_notes::read_folder).transpose()?;
    setup::for_release()?;
    let build = Build { out, base, dev: false };
    build.run_with(notes.as_ref())?;
    // With notes, the output ends with the list of published files, which the sizes would push off the screen.
    if notes.is_none() {
        // Only the check enforces the budgets, so that they cannot keep a site from being published.
        for excess in size::measure(&build.out)? {
            println!("note: {excess}");
        }
    }
    let place = if build.base == site::ANYWHERE { "any path" } else { &build.base };
    println!("{} is ready for a static host, to be served under {place}", build.out.display());
    Ok(())
}
