//! `cargo xtask screenshot`: takes the README's screenshot from the built site.

use crate::args::Args;
use crate::site::{self, Build};
use crate::{setup, sh, test};

pub fn main(words: Vec<String>) -> Result<(), String> {
    Args::new(words).finish()?;
    setup::for_browsers()?;
    let out = site::dist_dir();
    if out.join("index.html").is_file() {
        println!("Using the site in {}. If it is out of date, run `cargo xtask dist` first.", out.display());
    } else {
        setup::for_release()?;
        Build { out, base: "/".to_string(), dev: false }.run()?;
    }
    let file = sh::root().join("docs/screenshot.png");
    sh::run(test::browser_script("screenshot.mjs")?.arg(&file))?;
    println!("{} is ready", file.display());
    Ok(())
}
