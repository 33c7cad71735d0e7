//! `cargo xtask explore`: uses the site in Chromium as a person can, and checks a few rules after each action.

use crate::build::local;
use crate::check::test;
use crate::{setup, sh};
use anyhow::{Result, bail};
use lexopt::{Parser, prelude::*};

const FOLDER: &str = "test-results/explore";
/// Playwright empties its folder, and the other one has the file to replay.
const REPLAY_FOLDER: &str = "test-results/replay";

pub fn main(words: Vec<String>) -> Result<()> {
    let mut built = None;
    let mut folder = FOLDER;
    let mut playwright = sh::command_in(test::BROWSER_TESTS, sh::node_tool("npx")).args([
        "--no-install",
        "playwright",
        "test",
        "--project=explore",
        "--reporter=list",
    ]);

    let mut parser = Parser::from_args(words);
    while let Some(argument) = parser.next()? {
        match argument {
            Long("seed") => playwright = playwright.env("KUBARIUM_SEED", parser.value()?.parse::<u32>()?.to_string()),
            Long("actions") => {
                playwright = playwright.env("KUBARIUM_ACTIONS", parser.value()?.parse::<u32>()?.to_string());
            }
            Long("dir") => built = Some(sh::root().join(parser.value()?)),
            Long("replay") => {
                playwright =
                    playwright.env("KUBARIUM_REPLAY", std::path::absolute(parser.value()?)?).arg("--grep=replay");
                folder = REPLAY_FOLDER;
            }
            Value(pattern) => playwright = playwright.arg("--grep").arg(pattern),
            _ => bail!(argument.unexpected()),
        }
    }

    setup::for_browsers()?;
    if built.is_none() {
        local::build()?;
    }
    let url = test::served(&built.unwrap_or_else(local::folder), "/")?;

    println!("The contact sheets, and the screenshots of failures, go to {folder}.");
    let playwright = playwright.arg("--output").arg(sh::root().join(folder));
    Ok(playwright.env("KUBARIUM_URL", url).env("CHROMIUM", test::chromium()?).run()?)
}
