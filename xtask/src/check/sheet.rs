//! `cargo xtask sheet`: plays lessons in Chromium, and lays out a screenshot of each finished step.

use crate::build::local;
use crate::check::test;
use crate::{setup, sh};
use anyhow::{Result, bail};
use lexopt::{Parser, prelude::*};

const FOLDER: &str = "test-results/sheet";

pub fn main(words: Vec<String>) -> Result<()> {
    let mut names = Vec::new();
    let mut playwright = sh::command_in(test::BROWSER_TESTS, sh::node_tool("npx"))
        .args(["--no-install", "playwright", "test", "--project=gate", "--reporter=list", "sheet.spec.ts", "--output"])
        .arg(sh::root().join(FOLDER));

    let mut parser = Parser::from_args(words);
    while let Some(argument) = parser.next()? {
        match argument {
            Long("on") => playwright = playwright.env("KUBARIUM_SCREENS", parser.value()?),
            Long("dark") => playwright = playwright.env("KUBARIUM_DARK", "1"),
            Value(name) => names.push(name.string()?),
            _ => bail!(argument.unexpected()),
        }
    }
    if names.is_empty() {
        bail!("name what to play, such as notes/pods, tracks/essentials or labs");
    }

    setup::for_browsers()?;
    local::build()?;
    let url = test::served(&local::folder(), "/")?;

    println!("The sheets and the single screenshots go to {FOLDER}.");
    let playwright = playwright.env("KUBARIUM_SHEET", names.join(","));
    Ok(playwright.env("KUBARIUM_URL", url).env("CHROMIUM", test::chromium()?).run()?)
}
