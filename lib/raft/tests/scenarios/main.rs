//! Scenarios as text files: commands and their expected output.
//!
//! Scenarios recorded from etcd's raft library are read from a folder beside the project's checkout, or from the path
//! in `KUBARIUM_RAFT_TESTDATA`. Without that folder, their tests are reported as ignored. The project's own are in
//! `testdata`. If `KUBARIUM_REWRITE` is set, their expected output is replaced with the actual output.

mod conf_change;
mod datadriven;
mod interaction;
mod quorum;

use std::path::{Path, PathBuf};

use datadriven::{Case, rewrite_folder, run_folder};
use libtest_mimic::{Arguments, Trial};

fn main() {
    let trials = vec![
        recorded("quorum", || quorum::handle),
        recorded("confchange", conf_change::handler),
        recorded("interaction", interaction::handler),
        Trial::test("own::interaction", || {
            let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("testdata/interaction");
            if std::env::var_os("KUBARIUM_REWRITE").is_some() {
                rewrite_folder(&folder, interaction::handler);
            }
            Ok(run_folder(&folder, interaction::handler)?)
        }),
    ];
    libtest_mimic::run(&Arguments::from_args(), trials).exit()
}

/// A test of the recorded scenarios of a kind, each file with a new handler.
fn recorded<H: FnMut(&Case) -> String + 'static>(kind: &str, handler: fn() -> H) -> Trial {
    let root = std::env::var_os("KUBARIUM_RAFT_TESTDATA")
        .map_or_else(|| Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../shared/raft-testdata"), PathBuf::from);
    let folder = root.join(kind);
    let is_missing = !folder.is_dir();
    Trial::test(format!("recorded::{kind}"), move || Ok(run_folder(&folder, handler)?)).with_ignored_flag(is_missing)
}
