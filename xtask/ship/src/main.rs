//! Turns the linked modules of a release into the files that visitors download: cuts them into parts, optimizes them,
//! and divides the worker's code by the first visits.
//!
//! `cargo xtask dist` runs this program. The local site needs none of it, so it is not part of xtask.

#![forbid(unsafe_code)]

mod gather;
mod split;
mod stages;

use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use xtask::build::modules::{self, For, MODULES, Module};
use xtask::build::{cache, optimize, postbuild, site, worker};
use xtask::sh;

use split::Sharing;

/// The site's parts, in the order in which first visits need them.
const SITE_PARTS: &[&str] = &[
    "messages",
    "picture",
    "timeline",
    "library",
    "stories",
    "learning",
    "etcd_panels",
    "drills",
    "labs",
    "insides",
    "views",
    "sharing",
];

/// Code that the first commands do not use stays out of the interpreter's part, which every command needs.
const MACHINE_PARTS: split::Hosts = &[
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
];

/// What decides the files of a module, besides the linker's output.
const TOOLS: [&str; 8] = [
    "Cargo.lock",
    "js/fetch-parts.js",
    "xtask/optimize.mjs",
    "xtask/compress.mjs",
    "xtask/src/build/optimize.rs",
    "xtask/ship/src/main.rs",
    "xtask/ship/src/split.rs",
    "xtask/ship/src/gather.rs",
];

fn main() -> Result<()> {
    modules::for_each(optimize)?;

    let [site, worker @ ..] = &MODULES;
    postbuild::compress(&cache::files(&site.folder(site.profile)))?;
    divide(worker)
}

fn inputs(module: &Module) -> Vec<PathBuf> {
    let tools = TOOLS.map(|tool| sh::root().join(tool));
    tools.into_iter().chain([module.linked(module.profile)]).collect()
}

/// Creates the files of a module, unless its inputs are unchanged.
fn optimize(module: &Module) -> Result<()> {
    cache::update(&module.folder(module.profile), &inputs(module), |scratch, files| {
        let linked = module.linked(module.profile);
        let main = scratch.join("main.wasm");

        let runs = if module.has_parts {
            println!("build: cutting {} into parts", module.name);
            let is_site = module.name == site::MODULE;
            let sharing = if is_site { Sharing::Bundled(SITE_PARTS) } else { Sharing::Hosted(MACHINE_PARTS) };
            split::cut(module.name, &linked, &main, files, sharing)?;
            For::BrowserWithParts
        } else {
            without_relocations(&linked, &main)?;
            For::Browser
        };

        println!("build: binding {}", module.name);
        modules::bindgen(module.name, &main, files, runs)?;
        optimize::shrink(files, module.name)
    })
}

/// Divides the worker's optimized modules, records the stories, and draws the scenes.
fn divide(modules: &[Module]) -> Result<()> {
    // The stories are told and drawn by code in this program.
    let program = std::env::current_exe().context("this program's own file")?;
    let mut made_from = vec![program, sh::root().join("xtask/trial.mjs")];
    made_from.extend(modules.iter().flat_map(inputs));

    let describe =
        |module: &Module| stages::Module { name: module.name, folder: cache::files(&module.folder(module.profile)) };
    let modules: Vec<_> = modules.iter().map(describe).collect();

    cache::update(&worker::divided_folder(), &made_from, |scratch, files| {
        println!("build: trying the first visits, and dividing the worker's code by them");
        stages::divide(&modules, scratch, files)?;
        println!("build: compressing the worker's code");
        postbuild::compress(files)
    })?;

    let notes = sh::root().join("content/notes");
    made_from.extend(site::files(&notes)?.iter().map(|file| notes.join(file)));
    cache::update(&xtask::build::stills::folder(), &made_from, |scratch, files| {
        println!("build: drawing the scenes");
        stages::draw_stills(&modules, scratch, files)
    })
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
