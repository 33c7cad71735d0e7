//! `cargo xtask codegen`: extracts `crates/kube-api/src/facts.txt` from the OpenAPI document of a Kubernetes release.

mod document;

use serde_json::Value;

use crate::args::Args;
use crate::sh;
use document::Tables;

const FACTS: &str = "crates/kube-api/src/facts.txt";

pub fn main(words: Vec<String>) -> Result<(), String> {
    let mut args = Args::new(words);
    let only = args.value("--only")?;
    let release = args.value("--release")?.ok_or("codegen needs --release, such as --release 1.36")?;
    let document = args.value("--openapi")?.ok_or("codegen needs --openapi PATH, the document of that release")?;
    args.finish()?;
    let text = std::fs::read_to_string(&document).map_err(|error| format!("{document}: {error}"))?;
    let document: Value = serde_json::from_str(&text).map_err(|error| format!("{document}: {error}"))?;
    let before = Tables::read(&read()?);
    let tables = match only {
        Some(plural) => before.with(&document, &release, &plural)?,
        None => Tables::of(&document, &release, &before)?,
    };
    std::fs::write(sh::root().join(FACTS), tables.text()).map_err(|error| format!("{FACTS}: {error}"))?;
    println!("codegen: wrote {FACTS}");
    Ok(())
}

fn read() -> Result<String, String> {
    std::fs::read_to_string(sh::root().join(FACTS)).map_err(|error| format!("{FACTS}: {error}"))
}

/// The rule of `cargo xtask tidy` that the file is unchanged output of this program, including header, order and
/// checksum.
pub fn fresh() -> Result<Vec<String>, String> {
    let text = read()?;
    let is_fresh = Tables::read(&text).text() == text;
    Ok(if is_fresh {
        Vec::new()
    } else {
        vec![format!("{FACTS}: edited by hand or out of date; run `cargo xtask codegen`")]
    })
}
