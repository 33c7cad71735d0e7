//! How much a check covers. The steps get it as environment variables, because they run in processes of their own.

use std::sync::OnceLock;

use crate::args::Args;
use crate::sh;

const SEED: &str = "KUBARIUM_SEED";
const ALL: &str = "KUBARIUM_ALL";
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
    pub fn choose(args: &mut Args) -> Result<(), String> {
        let seed = match args.value("--seed")?.or_else(|| std::env::var(SEED).ok()) {
            Some(text) => text.parse().map_err(|_| format!("a seed is a number up to {}, not {text:?}", u32::MAX))?,
            // An archive of the sources has no commit.
            None => seed_of_commit().unwrap_or(1),
        };
        let mut is_set = |option, variable| args.switch(option) || std::env::var_os(variable).is_some();
        let scope = Scope { seed, is_all: is_set("--all", ALL), is_strict: is_set("--strict", STRICT) };
        CHOSEN.set(scope).map_err(|_| "a process runs only one check".to_string())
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

fn seed_of_commit() -> Option<u32> {
    let commit = sh::output(sh::command("git").args(["rev-parse", "HEAD"])).ok()?;
    u32::from_str_radix(commit.get(..5)?, 16).ok()
}
