//! Scenarios as text files: commands and their expected output.
//!
//! The project's own scenarios are in `testdata`. If `KUBARIUM_REWRITE` is set, their expected output is replaced with
//! the actual output. `cargo xtask raft-scenarios DIR` runs those of etcd's Raft library, and passes their folder in
//! `KUBARIUM_RAFT_TESTDATA`.

mod conf_change;
mod datadriven;
mod interaction;
mod quorum;

use std::path::{Path, PathBuf};

use datadriven::{Case, rewrite_folder, run_folder};
use libtest_mimic::{Arguments, Trial};

fn main() {
    let mut trials = vec![Trial::test("own::interaction", || {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("testdata/interaction");
        if std::env::var_os("KUBARIUM_REWRITE").is_some() {
            rewrite_folder(&folder, interaction::handler);
        }
        Ok(run_folder(&folder, interaction::handler)?)
    })];
    if let Some(root) = std::env::var_os("KUBARIUM_RAFT_TESTDATA").map(PathBuf::from) {
        trials.extend([
            of_etcd(&root, "quorum", "quorum/testdata", || quorum::handle),
            of_etcd(&root, "confchange", "confchange/testdata", conf_change::handler),
            of_etcd(&root, "interaction", "testdata", interaction::handler),
        ]);
    }
    libtest_mimic::run(&Arguments::from_args(), trials).exit()
}

/// A test of etcd's scenarios of a kind, each file with a new handler. They are in the folder `in_clone` of a clone of
/// the library, or in a folder with the name of the kind.
fn of_etcd<H: FnMut(&Case) -> String + 'static>(root: &Path, kind: &str, in_clone: &str, handler: fn() -> H) -> Trial {
    let found = [in_clone, kind].map(|name| root.join(name)).into_iter().find(|folder| folder.is_dir());
    let folder = found.ok_or_else(|| format!("{} contains neither {in_clone} nor {kind}", root.display()));
    Trial::test(format!("etcd::{kind}"), move || Ok(run_folder(&folder?, handler)?))
}
