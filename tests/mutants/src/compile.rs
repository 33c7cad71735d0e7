//! Compiles the tests of the copy. Mutants that cause a compile error are removed until the rest compiles.

use std::collections::BTreeSet;
use std::path::PathBuf;

use serde_json::Value;

use crate::copy::Workspace;
use crate::listing::Listing;
use crate::{Result, process};

/// Packages whose tests do not run the mutated code, or only run in a browser.
const EXCLUDED: [&str; 5] =
    ["xtask*", "kubarium-wasm-cluster", "kubarium-wasm-machine", "kubarium-bench", "kubarium-mutants"];

/// A compiled test program.
pub struct Program {
    /// The package's folder and the target's name, such as `shell/scenarios`.
    pub name: String,
    /// The executable.
    pub path: PathBuf,
    /// The folder in which Cargo would run it.
    pub folder: PathBuf,
}

/// Compiles the tests of one package or of all, and marks the mutants in `listing` that do not compile.
///
/// # Errors
/// If the project has a compile error of its own.
pub fn tests(workspace: &Workspace, listing: &mut Listing, package: Option<&str>) -> Result<Vec<Program>> {
    loop {
        let rewritten = workspace.update(listing)?;
        let mut cargo = process::cargo();
        cargo.args(["build", "--locked", "--keep-going", "--message-format=json", "--tests"]);
        match package {
            Some(package) => cargo.args(["--package", package]),
            None => cargo.arg("--workspace").args(EXCLUDED.map(|package| format!("--exclude={package}"))),
        };
        cargo.current_dir(workspace.copy());
        cargo.env("CARGO_TARGET_DIR", workspace.out.join("build"));
        let output = cargo.env("RUSTFLAGS", "--cap-lints=allow").output()?;
        let stdout = String::from_utf8_lossy(&output.stdout);
        let messages: Vec<Value> = stdout.lines().filter_map(|line| serde_json::from_str(line).ok()).collect();
        if output.status.success() {
            return Ok(messages.iter().filter_map(program).collect());
        }
        let errors = || messages.iter().map(|message| &message["message"]).filter(|it| it["level"] == "error");
        let blame = |error| {
            let (file, places) = places(error)?;
            Some(rewritten.get(file)?.blame(&places))
        };
        let blamed: BTreeSet<usize> = errors().filter_map(blame).flatten().collect();
        if blamed.is_empty() {
            let words: String = errors().filter_map(|error| error["rendered"].as_str()).collect();
            return Err(
                format!("the copy does not compile:\n{words}{}", String::from_utf8_lossy(&output.stderr)).into()
            );
        }
        println!("removing {} mutants that do not compile", blamed.len());
        for mutant in listing.sources.values_mut().flat_map(|source| &mut source.mutants) {
            mutant.is_viable &= !blamed.contains(&mutant.number);
        }
    }
}

fn program(message: &Value) -> Option<Program> {
    let path = message["executable"].as_str().filter(|_| message["profile"]["test"] == true)?.into();
    let folder = PathBuf::from(message["manifest_path"].as_str()?).parent()?.to_owned();
    let name = format!("{}/{}", folder.file_name()?.display(), message["target"]["name"].as_str()?);
    Some(Program { name, path, folder })
}

/// The file of a compile error, and the bytes in it that the error points to, with the primary ones first.
fn places(error: &Value) -> Option<(&str, Vec<usize>)> {
    let mut spans: Vec<&Value> = error["spans"].as_array()?.iter().collect();
    spans.sort_by_key(|span| span["is_primary"] != true);
    for span in &mut spans {
        // An error in a macro counts for the place that uses the macro.
        while span["expansion"].is_object() {
            *span = &span["expansion"]["span"];
        }
    }
    let file = spans.first()?["file_name"].as_str()?;
    let in_file = spans.iter().filter(|span| span["file_name"] == file);
    Some((file, in_file.filter_map(|span| usize::try_from(span["byte_start"].as_u64()?).ok()).collect()))
}
