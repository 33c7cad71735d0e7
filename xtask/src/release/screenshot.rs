//! `cargo xtask screenshot`: records the README's animation, and the picture for previews of links, from the built site.

use crate::build::site::{self, Build};
use crate::check::test;
use crate::{setup, sh};
use anyhow::Result;

pub fn main() -> Result<()> {
    setup::for_browsers()?;
    let out = site::dist_dir();
    if out.join("index.html").is_file() {
        println!("Using the site in {}. If it is out of date, run `cargo xtask dist` first.", out.display());
    } else {
        setup::for_release()?;
        Build { out, base: "/".to_string(), dev: false }.run()?;
    }
    let files = ["docs/screenshot.png", "docs/front-page.png"];
    test::browser_script("screenshot.mjs")?.args(files.map(|file| sh::root().join(file))).run()?;
    println!("{} are ready", files.join(" and "));
    Ok(())
}
