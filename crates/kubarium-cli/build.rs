//! Finds the commit for `kubarium --version`.

#![forbid(unsafe_code)]

use std::process::Command;

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    // Otherwise, each commit would compile the program and its tests again.
    let is_release = std::env::var("PROFILE").is_ok_and(|profile| profile == "release");
    let origin = if is_release { commit() } else { Some("development build".to_owned()) };
    println!("cargo::rustc-env=KUBARIUM_COMMIT={}", origin.as_deref().unwrap_or("unknown commit"));
}

fn commit() -> Option<String> {
    println!("cargo::rerun-if-changed={}", rev_parse(["--git-path", "logs/HEAD"])?);
    rev_parse(["--short=8", "HEAD"])
}

fn rev_parse(words: [&str; 2]) -> Option<String> {
    let output = Command::new("git").arg("rev-parse").args(words).output().ok()?;
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_owned())
}
