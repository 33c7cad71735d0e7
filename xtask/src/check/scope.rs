//! How much a check covers. The test programs get it as environment variables.

use std::sync::OnceLock;

use anyhow::{Context, Result, bail, ensure};
use lexopt::{Parser, prelude::*};
use sample::{ALL, SEED};

const STRICT: &str = "KUBARIUM_STRICT";

static CHOSEN: OnceLock<Scope> = OnceLock::new();

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Scope {
    /// Selects the samples, and the values of drills and storms.
    pub seed: u32,
    /// Whether the steps prove everything, instead of samples.
    pub is_all: bool,
    /// Whether a step fails if a program that it needs is missing.
    pub is_strict: bool,
}

impl Scope {
    /// Takes `--seed N`, `--all` and `--strict` from the arguments or the environment, for the rest of this process.
    /// Returns the other arguments.
    pub fn choose(words: Vec<String>) -> Result<Vec<String>> {
        let mut seed = std::env::var_os(SEED);
        let mut is_all = std::env::var_os(ALL).is_some();
        let mut is_strict = std::env::var_os(STRICT).is_some();
        let mut others = Vec::new();

        let mut parser = Parser::from_args(words);
        while let Some(argument) = parser.next()? {
            match argument {
                Long("seed") => seed = Some(parser.value()?),
                Long("all") => is_all = true,
                Long("strict") => is_strict = true,
                Value(step) => others.push(step.string()?),
                _ => bail!(argument.unexpected()),
            }
        }

        let seed = match seed {
            Some(text) => text.parse().with_context(|| format!("a seed is a number up to {}", u32::MAX))?,
            None => sample::FIXED_SEED,
        };
        ensure!(CHOSEN.set(Scope { seed, is_all, is_strict }).is_ok(), "a process runs only one check");
        Ok(others)
    }

    /// The scope of the running check.
    pub fn get() -> Scope {
        CHOSEN.get().copied().unwrap_or_default()
    }

    /// The variables that pass the scope of the running check to another process.
    pub fn variables() -> Vec<(&'static str, String)> {
        let Some(scope) = CHOSEN.get() else { return Vec::new() };
        let switches = [(ALL, scope.is_all), (STRICT, scope.is_strict)].into_iter().filter(|(_, is_set)| *is_set);
        switches.map(|(name, _)| (name, "1".to_string())).chain([(SEED, scope.seed.to_string())]).collect()
    }

    /// The command that runs these steps with the same samples.
    pub fn command(self, steps: &[&str]) -> String {
        format!("cargo xtask test --seed {}{} {}", self.seed, if self.is_all { " --all" } else { "" }, steps.join(" "))
    }
}
