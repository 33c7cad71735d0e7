//! Builds the wasm modules: Cargo compiles them, those with parts are split, and wasm-bindgen creates their scripts.
//!
//! Each module has its own folder below `target/modules`, which is only updated when the linker's output has changed.
//! So a build without changes in Rust takes seconds.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, anyhow};
use wasm_bindgen_cli_support::Bindgen;

use crate::split::{self, Sharing};
use crate::{glue, postbuild, setup, sh, site, stages, worker};

pub const TARGET: &str = "wasm32-unknown-unknown";
/// The profile in Cargo.toml for the local site: quick to compile.
pub const QUICK: &str = "serve";
/// The profile of the cluster's modules: optimized for speed.
pub const FAST: &str = "cluster";
/// The folder of a module's finished files.
const FILES: &str = "files";

/// A module of the site.
struct Module {
    /// The name of its program and its files.
    name: &'static str,
    package: &'static str,
    /// The profile in Cargo.toml for the shipped site.
    profile: &'static str,
    /// Whether it has parts, and where the code goes that they share.
    parts: Option<Sharing>,
}

/// The site's parts, in the order in which first visits need them.
const SITE_PARTS: &[&str] =
    &["messages", "picture", "timeline", "library", "learning", "stories", "drills", "insides", "views"];

const MODULES: [Module; 4] = [
    Module { name: site::MODULE, package: site::MODULE, profile: "wasm", parts: Some(Sharing::Bundled(SITE_PARTS)) },
    // Code that the first commands do not use stays out of the interpreter's part, which every command needs.
    Module {
        name: worker::MACHINE,
        package: "kubarium-wasm-machine",
        profile: "wasm",
        parts: Some(Sharing::Hosted(&[
            ("extras", &["kubeadm", "web"]),
            ("kubectl", &["extras", "kubeadm", "web"]),
            ("utilities", &["editors", "linux", "containers", "kubeadm", "web"]),
            (
                "interpreter",
                &[
                    "utilities",
                    "editors",
                    "etcd",
                    "linux",
                    "containers",
                    "kubectl",
                    "extras",
                    "kubeadm",
                    "web",
                    "tips",
                    "gloss",
                ],
            ),
        ])),
    },
    Module { name: worker::ETCD, package: "kubarium-wasm-cluster", profile: FAST, parts: None },
    Module { name: worker::KUBERNETES, package: "kubarium-wasm-cluster", profile: FAST, parts: None },
];

/// Builds all modules, with the quick profile or as shipped, and returns the folders with their files.
pub fn build(quick: bool) -> Result<Vec<PathBuf>> {
    compile(quick)?;

    // Two at a time, because each step uses one processor.
    let mut folders = Vec::new();
    for pair in MODULES.chunks(2) {
        std::thread::scope(|scope| {
            let started: Vec<_> = pair.iter().map(|module| scope.spawn(|| module.finish(quick))).collect();
            for module in started {
                folders.push(module.join().unwrap_or_else(|_| Err(anyhow!("preparing a module has crashed")))?);
            }
            anyhow::Ok(())
        })?;
    }
    if quick {
        return Ok(folders);
    }

    let site = folders.remove(0);
    postbuild::compress(&site)?;
    Ok(vec![site, divide(&MODULES[1..], folders)?])
}

/// Divides the worker's modules, which are in these folders, and returns the folder with all their files.
fn divide(modules: &[Module], folders: Vec<PathBuf>) -> Result<PathBuf> {
    let fingerprints = modules.iter().map(|module| fingerprint(&module.linked(module.profile)));
    let made_from = fingerprints.collect::<Result<String>>()?;

    // Cutting a module into parts moves its data.
    let describe = |(module, folder): (&Module, PathBuf)| {
        let linked = module.parts.is_none().then(|| module.linked(module.profile));
        stages::Module { name: module.name, folder, linked }
    };
    let modules: Vec<stages::Module> = modules.iter().zip(folders).map(describe).collect();

    cached(&sh::target_dir().join("modules/stages"), &made_from, |scratch, files| {
        println!("build: trying the first visits, and dividing the worker's code by them");
        stages::divide(&modules, scratch, files)?;
        postbuild::compress(files)
    })
}

/// Returns the folder with the finished files below `folder`. Unless they are made from the same inputs, `make` first
/// gets both folders, empty.
fn cached(folder: &Path, made_from: &str, make: impl FnOnce(&Path, &Path) -> Result<()>) -> Result<PathBuf> {
    let files = folder.join(FILES);
    // Written last, so that an interrupted step is repeated.
    let stamp = folder.join("made-from");
    if std::fs::read_to_string(&stamp).is_ok_and(|earlier| earlier == made_from) {
        return Ok(files);
    }

    if folder.exists() {
        sh::files().remove_path(folder)?;
    }
    sh::files().create_dir(&files)?;

    make(folder, &files)?;
    postbuild::write(&stamp, made_from)?;
    Ok(files)
}

/// Calls Cargo once for all modules with the same profile, so that it compiles shared crates once and links in
/// parallel.
fn compile(quick: bool) -> Result<()> {
    let profiles: &[&str] = if quick { &[QUICK] } else { &[FAST, "wasm"] };
    for (at, profile) in profiles.iter().enumerate() {
        let modules: Vec<&Module> = MODULES.iter().filter(|module| quick || module.profile == *profile).collect();
        let names: Vec<&str> = modules.iter().map(|module| module.name).collect();
        println!("build: compiling {} (profile {profile}, {} of {})", names.join(", "), at + 1, profiles.len());
        let mut cargo = sh::cargo().args(["build", "--locked", "--profile", profile, "--target", TARGET]);
        for module in modules {
            cargo = cargo.args(["-p", module.package, "--bin", module.name]);
        }
        setup::for_browser(cargo, profile)?.run()?;
    }
    Ok(())
}

impl Module {
    /// Creates the files of the module, if the linker's output has changed, and returns their folder.
    fn finish(&self, quick: bool) -> Result<PathBuf> {
        let profile = if quick { QUICK } else { self.profile };
        let linked = self.linked(profile);
        let folder = sh::target_dir().join("modules").join(profile).join(self.name);

        cached(&folder, &fingerprint(&linked)?, |scratch, files| {
            println!("build: preparing {} for the browser", self.name);
            self.make(&linked, scratch, files, quick)
        })
    }

    /// The linker's output.
    fn linked(&self, profile: &str) -> PathBuf {
        sh::target_dir().join(TARGET).join(profile).join(format!("{}.wasm", self.name))
    }

    fn make(&self, linked: &Path, folder: &Path, files: &Path, quick: bool) -> Result<()> {
        let main = folder.join("main.wasm");
        if let Some(sharing) = self.parts {
            // Merging shared code reduces the download, but needs the tools of a release build.
            split::cut(self.name, linked, &main, files, if quick { Sharing::Apart } else { sharing })?;
        } else {
            without_relocations(linked, &main)?;
        }
        let runs = match self.parts {
            Some(_) => For::BrowserWithParts,
            None if !quick => For::BrowserWithNames,
            None => For::Browser,
        };
        bindgen(self.name, &main, files, runs)?;
        if quick { Ok(()) } else { glue::shrink(files, self.name, runs) }
    }
}

/// Writes the module `linked` to `main` without the relocations, which only the linker and the splitting need: they are
/// half of its size.
fn without_relocations(linked: &Path, main: &Path) -> Result<()> {
    let input = sh::files().read_binary_file(linked)?;
    let mut module = wasm_encoder::Module::new();
    for payload in wasmparser::Parser::new(0).parse_all(&input) {
        let payload = payload.with_context(|| linked.display().to_string())?;
        let is_for_linker = matches!(
            &payload,
            wasmparser::Payload::CustomSection(custom)
                if custom.name() == "linking" || custom.name().starts_with("reloc.")
        );
        if let Some((id, range)) = payload.as_section().filter(|_| !is_for_linker) {
            module.section(&wasm_encoder::RawSection { id, data: &input[range.start as usize..range.end as usize] });
        }
    }
    Ok(sh::files().write_file(main, module.finish())?)
}

/// The environment of a module.
#[derive(Clone, Copy)]
pub enum For {
    /// A page or a worker.
    Browser,
    /// A page or a worker, for a module with parts, which import the linker's exports, such as the function table.
    BrowserWithParts,
    /// A worker, for a module whose data will be divided, which needs the names in the linker's output.
    BrowserWithNames,
}

/// Writes the final wasm file and the script of the program `linked` to the folder `out`. Both have the program's name.
pub fn bindgen(name: &str, linked: &Path, out: &Path, runs: For) -> Result<()> {
    let mut bindgen = Bindgen::new();
    bindgen.input_path(linked).out_name(name).typescript(false);
    bindgen.keep_lld_exports(matches!(runs, For::BrowserWithParts));
    bindgen.demangle(!matches!(runs, For::BrowserWithNames));
    let done = bindgen.web(true).and_then(|bindgen| bindgen.generate(out));
    done.map_err(|error| anyhow!("{}: wasm-bindgen: {error:#}", linked.display()))
}

/// A fingerprint of a module's inputs: the linker's output, and this program with its scripts.
fn fingerprint(linked: &Path) -> Result<String> {
    let own = std::env::current_exe().context("this program's own file")?;
    let scripts = ["xtask/glue.mjs", "xtask/compress.mjs", "xtask/trial.mjs", "js/fetch-parts.js"]
        .map(|name| sh::root().join(name));
    let mut text = String::new();
    for file in [linked.to_path_buf(), own].iter().chain(&scripts) {
        let data = std::fs::metadata(file).with_context(|| file.display().to_string())?;
        let changed = data.modified().with_context(|| file.display().to_string())?;
        text.push_str(&format!("{} {} {changed:?}\n", file.display(), data.len()));
    }
    Ok(text)
}
