//! `cargo xtask dist`: builds the folder for a static host, under any path.

use std::path::PathBuf;

use crate::args::Args;
use crate::site::{self, Build};
use crate::{output, setup, sh, size};

pub fn main(words: Vec<String>) -> Result<(), String> {
    let mut args = Args::new(words);
    let base = match args.value("--base")? {
        Some(base) if base == site::ANYWHERE => base,
        base => Build::base(base)?,
    };
    let out = args.value("--out")?.map_or_else(site::dist_dir, |out| sh::root().join(PathBuf::from(out)));
    args.finish()?;
    output::check(&out)?;
    setup::for_release()?;
    let build = Build { out, base, dev: false };
    build.run()?;
    // A site with more notes than ours may be larger, so only the check enforces the budgets.
    for excess in size::measure(&build.out)? {
        println!("note: {excess}");
    }
    let place = if build.base == site::ANYWHERE { "any path" } else { &build.base };
    println!("{} is ready for a static host, to be served under {place}", build.out.display());
    Ok(())
}
