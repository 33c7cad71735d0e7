//! `cargo xtask archive`: packs the program and the site into one archive, which can be unpacked anywhere.

use std::io::Write;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail};
use flate2::{Compression, GzBuilder};
use lexopt::{Parser, prelude::*};
use tar::{EXECUTABLE, Entry, PLAIN};

use crate::build::site::{self, Build};
use crate::release::third_party;
use crate::{setup, sh};

pub fn main(words: Vec<String>) -> Result<()> {
    let mut out = None;
    let mut target = host()?;

    let mut parser = Parser::from_args(words);
    while let Some(argument) = parser.next()? {
        match argument {
            Long("out") => out = Some(std::path::absolute(parser.value()?)?),
            Long("target") => target = parser.value()?.string()?,
            _ => bail!(argument.unexpected()),
        }
    }

    let folder = sh::target_dir().join("package");
    let name = name(&target);
    let out = out.unwrap_or_else(|| folder.join(format!("{name}.tar.gz")));
    setup::for_release()?;
    let site = folder.join("site");
    Build { out: site.clone(), base: "/".to_string(), dev: false }.run()?;
    let program = program("release", &target)?;
    write(&out, &name, &program, &site)?;
    println!("{} is ready. To install it, unpack it and put its folder `bin` on your PATH.", out.display());
    Ok(())
}

/// The compiler's name for the host system.
pub fn host() -> Result<String> {
    let compiler = sh::command("rustc").arg("-vV").read()?;
    let host = compiler.lines().find_map(|line| line.strip_prefix("host: "));
    Ok(host.context("`rustc -vV` names no host")?.to_string())
}

/// `kubarium-VERSION-TARGET`: the name of the archive and of the folder in it.
pub fn name(target: &str) -> String {
    format!("kubarium-{}-{target}", env!("CARGO_PKG_VERSION"))
}

/// Builds the program with one of Cargo's profiles.
pub fn program(profile: &str, target: &str) -> Result<PathBuf> {
    let mut build = vec!["build", "--locked", "--package", "kubarium-cli", "--bin", "kubarium", "--profile", profile];
    // If the host is named explicitly, Cargo uses a separate folder and compiles everything again.
    if target != host()? {
        build.extend(["--target", target]);
    }
    sh::cargo().args(&build).run()?;
    // The path depends on the profile, on CARGO_TARGET_DIR and on the system. A second call of Cargo prints it.
    let told = sh::cargo().args(&build).args(["--message-format", "json"]).read()?;
    let mut messages = told.lines().filter_map(|line| serde_json::from_str::<serde_json::Value>(line).ok());
    let program = messages.find_map(|message| message["executable"].as_str().map(PathBuf::from));
    program.context("cargo built no program")
}

/// Writes the archive: the program in `bin`, the site in `share`, where `kubarium serve` expects it, and the license
/// with its notices. The same files give the same bytes.
pub fn write(out: &Path, name: &str, program: &Path, site: &Path) -> Result<()> {
    let mut files = files_of(site)?;
    let list = static_server::list(files.iter().map(|(file, content)| (file.as_str(), content.len())));
    files.push((static_server::LIST.to_string(), list.into_bytes()));
    let binary = program.file_name().unwrap_or_default().to_string_lossy();
    let mut entries = vec![Entry::new(format!("{name}/bin/{binary}"), EXECUTABLE, read(program)?)];
    let entry = |(file, content)| Entry::new(format!("{name}/share/kubarium/site/{file}"), PLAIN, content);
    entries.extend(files.into_iter().map(entry));
    pack(out, name, entries)
}

/// Writes an archive with only the site, for a static host.
pub fn write_site(out: &Path, name: &str, site: &Path) -> Result<()> {
    let entry = |(file, content)| Entry::new(format!("{name}/{file}"), PLAIN, content);
    pack(out, name, files_of(site)?.into_iter().map(entry).collect())
}

/// Reads a file. The error names it.
pub fn read(path: &Path) -> Result<Vec<u8>> {
    Ok(sh::files().read_binary_file(path)?)
}

/// The paths and contents of a site's files.
fn files_of(site: &Path) -> Result<Vec<(String, Vec<u8>)>> {
    let mut files = Vec::new();
    for file in site::files(site)?.into_iter().filter(|file| file != Path::new(static_server::LIST)) {
        files.push((site::address(&file), read(&site.join(&file))?));
    }
    Ok(files)
}

/// Compresses the entries, and adds the license to the top folder `name`.
fn pack(out: &Path, name: &str, mut entries: Vec<Entry>) -> Result<()> {
    for file in ["LICENSE", "NOTICE"] {
        entries.push(Entry::new(format!("{name}/{file}"), PLAIN, read(&sh::root().join(file))?));
    }
    entries.push(Entry::new(format!("{name}/{}", third_party::FILE), PLAIN, third_party::licenses()?.into_bytes()));
    let place = || out.display().to_string();
    if let Some(folder) = out.parent() {
        sh::files().create_dir(folder)?;
    }
    let file = std::fs::File::create(out).with_context(place)?;
    let mut packed = GzBuilder::new().write(file, Compression::default());
    packed.write_all(&tar::pack(&entries)).and_then(|()| packed.finish()?.sync_all()).with_context(place)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn archives_are_reproducible() {
        let folder = std::env::temp_dir().join(format!("kubarium archive {}", std::process::id()));
        let site = folder.join("site");
        std::fs::create_dir_all(site.join("notes")).unwrap();
        let (program, out) = (folder.join("kubarium"), folder.join("out/a.tar.gz"));
        for (path, text) in
            [(&program, "program"), (&site.join("index.html"), "<p>"), (&site.join("notes/a.html"), "a")]
        {
            std::fs::write(path, text).unwrap();
        }
        let packed = || {
            write(&out, "kubarium-1", &program, &site).unwrap();
            std::fs::read(&out).unwrap()
        };
        let (first, second) = (packed(), packed());
        let mut archive = Vec::new();
        std::io::copy(&mut flate2::read::GzDecoder::new(first.as_slice()), &mut archive).unwrap();
        std::fs::remove_dir_all(&folder).unwrap();
        assert!(first == second);
        let entries = tar::unpack(&archive).unwrap();
        let told: Vec<_> = entries.iter().map(|entry| (entry.name.as_str(), entry.mode == 0o755)).collect();
        let site = |file: &str| format!("kubarium-1/share/kubarium/site/{file}");
        let (index, note, list) = (site("index.html"), site("notes/a.html"), site("_files"));
        assert_eq!(told[..4], [("kubarium-1/bin/kubarium", true), (&index, false), (&note, false), (&list, false)]);
        assert_eq!(
            told[4..],
            [("kubarium-1/LICENSE", false), ("kubarium-1/NOTICE", false), ("kubarium-1/THIRD-PARTY-LICENSES", false)]
        );
        assert_eq!(entries[3].content, b"3 index.html\n1 notes/a.html\n");
    }
}
