//! `cargo xtask`: setup, serving, testing and building, with one file per subcommand.
//!
//! A newcomer needs three commands: `serve`, `check` and `test`. Each one does the setup that it requires.

#![forbid(unsafe_code)]

use anyhow::{Result, anyhow, bail};
use same_features as _; // Only for the features of its dependencies.
use std::process::ExitCode;

pub mod build;
mod check;
mod codegen;
mod release;
mod rewrite;
mod setup;
pub mod sh;

const USAGE: &str = "\
usage: cargo xtask COMMAND

  serve [FOLDER] [--port N] [--host ADDRESS] [--release] [--base /x/]
                                         serve the site on http://127.0.0.1:8080, and rebuild it when you save a file;
                                         with a FOLDER of Markdown, open on those notes, and follow their changes;
                                         with --release, build it once as it is shipped, which takes much longer
  serve --dir DIR [--base /x/]           serve a folder that `dist` has built
  check                                  the quick check: format, Clippy, tidy and the native tests; needs only Rust
  test [--all] [STEP...]                 the whole check, with the site in a browser; `test help` lists its steps
  dist [--notes FOLDER] [--base /x/] [--out DIR]
                                         build the folder to put on any static host; under any path with --base ./;
                                         DIR must be new, empty, or hold only an earlier build; with --notes, the site
                                         opens on the Markdown in FOLDER
  smoke [--base /x/] [--dir DIR]         open that folder in Chromium, and run a command in each kind of cluster
  sheet [--on laptop,phone,projector] [--dark] NAME...
                                         play notes/pods, tracks/etcd, labs or the like, and lay out a screenshot of each
                                         finished step; fails if a picture has cut or overlapping text
  explore [--seed N] [--actions N] [--dir DIR] [PATTERN | --replay FILE]
                                         press every kind of control, then act at random, and check the page after
                                         each action; a pattern such as sweep, phone or etcd selects some of the runs
  archive [--out FILE] [--target TRIPLE] build an archive with the program and the site: unpack, start bin/kubarium
  package [--dev] [--out DIR]            build the npm package; with --dev quickly, for trying it
  release [--dev] [--only-program]       build and try what a tag publishes, in target/publish;
                                         with --tag vVERSION, fail unless Cargo.toml has that version
  licenses                               print the licenses of the shipped crates, as releases contain them
  screenshot                             record the pictures in docs/ from dist/, which is built if it is missing
  size [--dir DIR]                       compare the built site with the budgets for downloads
  tidy                                   check the rules of the project: layers, file sizes, wording, licenses
  rewrite                                write the files again that are generated from the code and the content
  codegen --all DIR                      run every generator for the simulated release, from openapi.json, go and bin in DIR
  codegen --release 1.36 --openapi PATH [--only PLURAL]
                                         write the tables of the Kubernetes API from the OpenAPI document of a release;
                                         with --only, add one resource of a later release
  codegen --go DIR                       then write the table of pointers and type names from the Go types in DIR
  codegen --flags DIR                    list the flags of the components and of kubeadm from the real programs in DIR
  setup                                  only install the tools: wasm target, node packages, Chromium
  trunk                                  the build behind `trunk serve`, which calls it (Trunk.toml)
  lay-out [--notes FOLDER] [--base /x/] [--out DIR] [--text-only]
                                         write the pages of the local site again; `serve` calls it
  bench [NAME]                           run the benchmarks of the program
  bench etcd [--keys N] [--puts N]       the cluster natively and in Chromium, beside a real etcd where there is one
  bench page [idle|etcd|front|pods]      the share of a core that the site in dist/ uses in Chromium
  bench tips                             the processor time of a tip there
  bench views [--grep VIEW]              the cost of each view, at its usual size and at ten times that
  bench waits [--grep WAIT]              the time to open each chapter and some exercises, to go back, and to reload
  bench stutter | lighthouse [RUNS]      its longest tasks under load; Lighthouse's performance score
  bench kubernetes [--nodes N] [--pods N] [--only TEXT] [--profile NAME]
                                         three nodes, an hour of them, 1,000 pods on 100 nodes, and as many as asked
  labs [NAME...]                         prove labs and all tasks: unsolved at first, solved by their solutions
  conformance DIR [--answers OUT]        replay a folder of recorded cases
  replay --throwaway | --kubeconfig FILE | --endpoints URL [--programs DIR] [--jobs N] [--at-least PERCENT] [NAME...]
                                         score the transcripts on real servers; CHANGES AND DELETES data in yours
  replay --compare etcdctl|kubectl|registry|drills|describe|flags [--seeds N] [--from SEED] [--programs DIR] [NAME...]
                                         give the same commands to the simulation and to the real programs
  raft-scenarios DIR                     run the scenarios in a clone of etcd's Raft library against lib/raft
  fuzz [--runs N] [--from SEED] [TARGET...]
                                         give damaged inputs to all code that reads external data
  mutants [--sample N] [--seed N] [--since COMMIT] [--skip TEST] [--package NAME] [PATH...]
                                         make small mistakes in the code, and count how many the tests notice
  chaos [--seeds N] [--from SEED]        give Kubernetes random work and faults, and check that it recovers
  storm --seeds N [--from SEED]          cause random faults in etcd, and check the answers that its clients get";

fn without_arguments(words: Vec<String>, command: fn() -> Result<()>) -> Result<()> {
    match words.first() {
        Some(word) => bail!("unexpected argument {word:?}; `cargo xtask help` lists what there is"),
        None => command(),
    }
}

/// Runs the command in this program's arguments.
pub fn main() -> ExitCode {
    let mut words = std::env::args().skip(1);
    let command = words.next().unwrap_or_default();
    let rest: Vec<String> = words.collect();
    let result = match command.as_str() {
        "serve" => build::serve::main(rest),
        "check" => check::test::quick(rest),
        "test" => check::test::main(rest),
        "dist" => build::dist::main(rest),
        "smoke" => check::smoke::main(rest),
        "sheet" => check::sheet::main(rest),
        "explore" => check::explore::main(rest),
        "archive" => release::archive::main(rest),
        "package" => release::package::main(rest),
        "release" => release::main(rest),
        "screenshot" => without_arguments(rest, release::screenshot::main),
        "size" => check::size::main(rest),
        "tidy" => without_arguments(rest, check::tidy::main),
        "rewrite" => without_arguments(rest, rewrite::main),
        "codegen" => codegen::main(rest),
        "trunk" => without_arguments(rest, build::local::trunk::main),
        "lay-out" => build::local::lay_out(rest),
        "licenses" => without_arguments(rest, release::third_party::main),
        "setup" => without_arguments(rest, setup::main),
        "bench" => check::bench::main(rest),
        "labs" => check::labs::main(rest),
        "conformance" => check::conformance::main(rest),
        "replay" => check::replay::main(rest),
        "raft-scenarios" => check::raft_scenarios::main(rest),
        "chaos" => check::chaos::main(rest),
        "fuzz" => check::fuzz::main(rest),
        "mutants" => check::mutants::main(rest),
        "storm" => check::storm::main(rest),
        "" | "help" | "-h" | "--help" => {
            println!("{USAGE}");
            Ok(())
        }
        unknown => Err(anyhow!("there is no command {unknown:?}\n\n{USAGE}")),
    };
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error:#}");
            ExitCode::FAILURE
        }
    }
}
