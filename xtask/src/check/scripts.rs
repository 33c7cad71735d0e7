//! The step `scripts`: checks the types of every JavaScript and TypeScript file in the repository, and lints them.
//! It also compares scripts and stylesheets with the browsers in `.browserslistrc`, and checks their format.
//!
//! `.prettierignore`, and `tsconfig.json` and `oxlint.json` in `tests/browser`, list the exceptions by name, so a new file
//! is always checked.

use crate::check::steps::{Outcome, Tally};
use crate::{setup, sh};
use anyhow::Result;

/// Each tool with its arguments.
const TOOLS: [(&str, &[&str]); 5] = [
    ("tsc", &["--noEmit", "--project", "tests/browser"]),
    ("tsc", &["--noEmit", "--project", "js/service-worker"]),
    ("oxlint", &["--deny-warnings", "--config", "tests/browser/oxlint.json"]),
    ("stylelint", &["--config", "tests/browser/stylelint.config.mjs", "style/*.css"]),
    ("prettier", &["--check", "**/*.{css,js,mjs,ts}"]),
];

pub fn step() -> Result<Outcome> {
    setup::for_scripts()?;
    let mut tally = Tally::default();
    for (tool, words) in TOOLS {
        // With its full path, because another version may come first in PATH.
        let pinned = sh::root().join("tests/browser/node_modules/.bin").join(tool);
        match sh::command(pinned).args(words).run() {
            Ok(()) => tally.passed += 1,
            Err(error) => tally.failures.push(error.to_string()),
        }
    }
    Ok(Outcome::Done(tally))
}
