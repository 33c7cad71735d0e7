//! The program behind `cargo xtask mutants`. It runs in the project's root.

#![forbid(unsafe_code)]

use std::path::PathBuf;
use std::process::ExitCode;

use lexopt::prelude::*;
use mutants::changes::Changes;
use mutants::copy::Workspace;
use mutants::listing::{Listing, Mutant};
use mutants::trial::{self, Verdict};
use mutants::{Result, compile, parts, report};

const USAGE: &str =
    "usage: cargo xtask mutants [--sample N] [--seed N] [--since COMMIT] [--skip TEST] [--package NAME] [PATH...]";

struct Options {
    out: PathBuf,
    sample: usize,
    seed: u64,
    since: Option<String>,
    /// Tests whose names contain one of these texts do not run.
    skip: Vec<String>,
    /// The package whose tests run; by default, all.
    package: Option<String>,
    /// Files and folders from the project's root; none stands for the usual ones.
    paths: Vec<String>,
}

fn main() -> ExitCode {
    match options().map_err(|error| format!("{error}\n{USAGE}").into()).and_then(|options| run(&options)) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error}");
            ExitCode::FAILURE
        }
    }
}

fn options() -> std::result::Result<Options, lexopt::Error> {
    let mut options = Options {
        out: "target/mutants".into(),
        sample: 200,
        seed: 1,
        since: None,
        skip: Vec::new(),
        package: None,
        paths: Vec::new(),
    };
    let mut parser = lexopt::Parser::from_env();
    while let Some(word) = parser.next()? {
        match word {
            Long("out") => options.out = parser.value()?.into(),
            Long("sample") => options.sample = parser.value()?.parse()?,
            Long("seed") => options.seed = parser.value()?.parse()?,
            Long("since") => options.since = Some(parser.value()?.string()?),
            Long("skip") => options.skip.push(parser.value()?.string()?),
            Long("package") => options.package = Some(parser.value()?.string()?),
            Value(path) => options.paths.push(path.string()?),
            other => return Err(other.unexpected()),
        }
    }
    if options.paths.is_empty() {
        options.paths = parts::USUAL.map(str::to_owned).to_vec();
    }
    Ok(options)
}

fn run(options: &Options) -> Result<()> {
    let root = std::env::current_dir()?;
    let changes = options.since.as_deref().map(|commit| Changes::since(&root, commit)).transpose()?;
    if changes.as_ref().is_some_and(|changes| changes.files().all(|file| parts::of(file).is_none())) {
        println!("no line has changed in the parts that have mutants");
        return Ok(());
    }
    let workspace = Workspace::new(root.clone(), root.join(&options.out))?;
    println!("listing the mutants");
    let all = Listing::new(&workspace, &options.paths)?;
    let is_chosen =
        |(file, mutant): &(&str, &Mutant)| changes.as_ref().is_none_or(|changes| changes.touch(file, &mutant.lines));
    let listed = all.viable().filter(is_chosen).count();
    if listed == 0 {
        if changes.is_none() {
            return Err("these paths have no mutants; choose files or folders in crates/, lib/ or src/".into());
        }
        println!("the changed lines have no mutants");
        return Ok(());
    }
    // Spare ones take the place of those that do not compile.
    let mut listing = all.draw(options.sample.saturating_mul(2), options.seed, is_chosen);
    println!("compiling the sample in one copy of the project (about ten minutes on two cores)");
    let programs = compile::tests(&workspace, &mut listing, options.package.as_deref())?;
    println!("running the tests without a mutant");
    let tests = trial::baseline(&programs, &options.skip, &workspace.out)?;

    let mut chosen: Vec<(&str, &Mutant)> = listing.viable().collect();
    println!("running {} of {listed} mutants, with seed {}", options.sample.min(chosen.len()), options.seed);
    chosen.sort_by_key(|(_, mutant)| mutant.number);
    let verdicts = trial::in_parallel(chosen.into_iter().take(options.sample), |(file, mutant)| {
        let verdict = trial::judge(mutant, &tests)?;
        match &verdict {
            Verdict::Caught(test) => println!("caught     {} ({test})", mutant.name),
            Verdict::Missed => println!("MISSED     {}", mutant.name),
            Verdict::Unreached => println!("UNREACHED  {}", mutant.name),
        }
        Ok((file, verdict))
    })?;
    print!("\n{}", report::table(&verdicts));
    if !report::meets_goal(&verdicts) {
        return Err(format!("the tests catch less than {} % of these mutants; add tests", report::GOAL).into());
    }
    Ok(())
}
