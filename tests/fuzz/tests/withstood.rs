//! Runs some inputs for every target by the seed of the commit; `cargo xtask fuzz` runs many more.

use fuzz::{Finding, TARGETS, hunt};

#[track_caller]
fn check(name: &str) {
    let target = TARGETS.iter().find(|target| target.name == name).expect("a target");
    let before = sample::seed() * target.quick;
    if let Some(Finding { seed, input, what }) = hunt(target, before + 1..=before + target.quick) {
        panic!("{what}\n{:?}\nagain: cargo xtask fuzz --from {seed} --runs 1 {name}", String::from_utf8_lossy(&input));
    }
}

#[test]
fn foreign_bytes_are_read_or_refused() {
    ["session", "message", "snapshot", "data-dir", "yaml", "images", "shell", "pages"].into_iter().for_each(check);
}

#[test]
fn any_notes_open_as_text() {
    check("own-notes");
}

#[test]
fn every_script_ends() {
    check("script");
}

#[test]
fn every_session_comes_to_its_end() {
    check("replay");
}

#[test]
fn every_line_of_the_console_ends() {
    check("console");
    check("kubectl");
}

#[test]
fn a_cluster_lives_on_with_any_manifest() {
    check("manifest");
}

#[test]
fn input_that_grows_by_itself_ends() {
    ["feedback", "cycles", "doubling"].into_iter().for_each(check);
}
