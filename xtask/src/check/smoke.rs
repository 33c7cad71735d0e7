//! `cargo xtask smoke`: tries a folder that `dist` has built, under the path at which it will be published.

use crate::build::site::{self, Build};
use crate::check::test;
use crate::{setup, sh};
use anyhow::{Result, bail};
use lexopt::{Parser, prelude::*};

pub fn main(words: Vec<String>) -> Result<()> {
    let mut base = None;
    let mut dir = site::dist_dir();

    let mut parser = Parser::from_args(words);
    while let Some(argument) = parser.next()? {
        match argument {
            Long("base") => base = Some(parser.value()?.string()?),
            Long("dir") => dir = sh::root().join(parser.value()?),
            _ => bail!(argument.unexpected()),
        }
    }

    setup::for_browsers()?;
    let url = test::served(&dir, &Build::base(base)?)?;

    let words = ["--no-install", "playwright", "test", "--project=site", "published.spec.ts"];
    let playwright = sh::command_in(test::BROWSER_TESTS, sh::node_tool("npx")).args(words);
    Ok(playwright.env("KUBARIUM_URL", url).env("CHROMIUM", test::chromium()?).run()?)
}
