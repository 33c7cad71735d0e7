//! `cargo xtask codegen`: extracts `crates/kube-api/src/facts.txt` from the OpenAPI document of a Kubernetes release.

mod document;
mod flags;
mod go;

use std::path::Path;

use serde_json::Value;

use crate::args::Args;
use crate::sh;
use document::Tables;

const FACTS: &str = "crates/kube-api/src/facts.txt";
const GO: &str = "crates/kube-api/src/schema/go.txt";

pub fn main(words: Vec<String>) -> Result<(), String> {
    let mut args = Args::new(words);
    if let Some(directory) = args.value("--go")? {
        args.finish()?;
        let mut sources = go::Sources::default();
        read_go(Path::new(&directory), &mut sources).map_err(|error| format!("{directory}: {error}"))?;
        std::fs::write(sh::root().join(GO), sources.table(&read()?)).map_err(|error| format!("{GO}: {error}"))?;
        println!("codegen: wrote {GO}");
        return Ok(());
    }
    if let Some(directory) = args.value("--flags")? {
        args.finish()?;
        let programs = Path::new(&directory);
        let tables = [
            (flags::COMPONENT_TABLE, flags::component_table(programs)?),
            (flags::KUBEADM_TABLE, flags::kubeadm_table(programs)?),
        ];
        for (path, table) in tables {
            std::fs::write(sh::root().join(path), table).map_err(|error| format!("{path}: {error}"))?;
            println!("codegen: wrote {path}");
        }
        return Ok(());
    }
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

/// Reads the types of the stable API versions in and below a directory.
fn read_go(directory: &Path, sources: &mut go::Sources) -> std::io::Result<()> {
    let name = |path: &Path| path.file_name().unwrap_or_default().to_string_lossy().into_owned();
    let is_stable = name(directory).strip_prefix('v').is_some_and(|number| number.parse::<u8>().is_ok());
    for entry in std::fs::read_dir(directory)? {
        let path = entry?.path();
        let file = name(&path);
        if path.is_dir() {
            read_go(&path, sources)?;
        } else if is_stable && file.starts_with("types") && file.ends_with(".go") && !file.ends_with("_test.go") {
            sources.add(&directory.to_string_lossy(), &std::fs::read_to_string(&path)?);
        }
    }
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
