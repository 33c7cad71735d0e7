//! Replays the recorded cases in the repository. Each case is a test.

#![forbid(unsafe_code)]

use std::fs;
use std::path::Path;

use libtest_mimic::{Arguments, Trial};

fn main() {
    let mut trials = Vec::new();
    for folder in ["etcdctl", "etcdctl-help", "kubectl"] {
        let files = fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("recordings").join(folder));
        for file in files.expect("the recorded cases are part of the project") {
            let path = file.expect("the folder is readable").path();
            if path.extension().is_some_and(|extension| extension == "json") {
                let name = format!("{folder}::{}", path.file_stem().unwrap_or_default().display());
                trials.push(Trial::test(name, move || Ok(provers::conformance::check_recorded_case(&path)?)));
            }
        }
    }
    trials.sort_by(|one, other| one.name().cmp(other.name()));
    libtest_mimic::run(&Arguments::from_args(), trials).exit()
}
