//! Builds the wasm modules: Cargo compiles them, and wasm-bindgen creates their scripts. For a release, `xtask/ship`
//! also cuts and optimizes them.
//!
//! Each module has a cache below `target/modules`, so a build only prepares those that the linker has written again.

use std::env::consts::EXE_SUFFIX;
use std::path::{Path, PathBuf};

use anyhow::{Result, anyhow, ensure};
use xshell::Cmd;

use crate::build::progress::{self, Progress};
use crate::build::{cache, site, worker};
use crate::{setup, sh};

pub const TARGET: &str = "wasm32-unknown-unknown";
/// The profile in Cargo.toml for the local site: quick to compile.
pub const QUICK: &str = "serve";
/// The profile of the cluster's modules: optimized for speed.
pub const FAST: &str = "cluster";
/// The profile of the other modules: optimized for size.
const SMALL: &str = "wasm";

/// The variable with which the local site's modules keep the names of their functions.
const KEEP_NAMES: &str = "KUBARIUM_NAMES";

const BINDGEN: &str = "xtask-bindgen";
/// What takes the place of the script that loads a module's parts, if the module is not cut.
const UNCUT_SCRIPT: &str = "js/uncut-parts.js";

/// A module of the site.
pub struct Module {
    /// The name of its program and its files.
    pub name: &'static str,
    package: &'static str,
    /// The profile in Cargo.toml for the shipped site.
    pub profile: &'static str,
    /// Whether its source marks parts with `#[wasm_split]`.
    pub has_parts: bool,
}

/// The site's own module, and then the worker's.
pub const MODULES: [Module; 4] = [
    Module { name: site::MODULE, package: site::MODULE, profile: SMALL, has_parts: true },
    Module { name: worker::MACHINE, package: "kubarium-wasm-machine", profile: SMALL, has_parts: true },
    Module { name: worker::ETCD, package: "kubarium-wasm-cluster", profile: FAST, has_parts: false },
    Module { name: worker::KUBERNETES, package: "kubarium-wasm-cluster", profile: FAST, has_parts: false },
];

/// The folders with the finished files of the local site's modules, or of the shipped ones.
pub fn folders(is_quick: bool) -> Vec<PathBuf> {
    let caches = match is_quick {
        true => MODULES.iter().map(|module| module.folder(QUICK)).collect(),
        false => vec![MODULES[0].folder(SMALL), worker::divided_folder()],
    };
    caches.iter().map(|cache| cache::files(cache)).collect()
}

/// Builds the modules of the local site, and reports how far it has come.
///
/// # Errors
/// With the compiler's messages.
pub fn build_quickly(report: &(dyn Fn(Progress) + Sync)) -> Result<()> {
    beside_bindgen(|| progress::follow(cargo_build(QUICK), report))?;

    for_each(|module| {
        let inputs = [module.linked(QUICK), bindgen_program(), sh::root().join(UNCUT_SCRIPT)];
        cache::update(&module.folder(QUICK), &inputs, |_, files| {
            report(Progress::Binding);
            module.bind_uncut(files)
        })
    })
}

/// Builds the modules as they are shipped.
///
/// # Errors
/// If a tool fails.
pub fn build_for_release() -> Result<()> {
    // Each profile ends with links that keep one core busy for minutes.
    beside_bindgen(|| side_by_side(&[FAST, SMALL], |profile| Ok(cargo_build(profile).run()?)))?;

    Ok(sh::cargo().args(["run", "--locked", "--package", "xtask-ship"]).run()?)
}

/// Does something for all modules side by side.
///
/// # Errors
/// The first one.
pub fn for_each(work: impl Fn(&Module) -> Result<()> + Sync) -> Result<()> {
    side_by_side(&MODULES, work)
}

fn side_by_side<T: Sync>(items: &[T], work: impl Fn(&T) -> Result<()> + Sync) -> Result<()> {
    std::thread::scope(|scope| {
        let threads: Vec<_> = items.iter().map(|item| scope.spawn(|| work(item))).collect();
        threads.into_iter().try_for_each(|thread| thread.join().map_err(|_| anyhow!("preparing a module crashed"))?)
    })
}

/// One call of Cargo for all modules with this profile, so that it compiles shared crates once and links in parallel.
fn cargo_build(profile: &str) -> Cmd<'static> {
    let mut cargo = sh::cargo().args(["build", "--locked", "--profile", profile, "--target", TARGET]);
    for module in MODULES.iter().filter(|module| profile == QUICK || module.profile == profile) {
        cargo = cargo.args(["--package", module.package, "--bin", module.name]);
        if std::env::var_os(KEEP_NAMES).is_some() {
            cargo = cargo.arg(format!("--config=profile.{QUICK}.package.{}.strip=false", module.package));
        }
    }
    if profile == QUICK {
        cargo = cargo.args(["--features", "uncut"]);
    }
    setup::for_browser(cargo, profile)
}

/// Compiles wasm-bindgen with the processor time that `compile` leaves over.
pub fn beside_bindgen(compile: impl FnOnce() -> Result<()>) -> Result<()> {
    std::thread::scope(|scope| {
        let bindgen = scope.spawn(|| {
            let cargo = if cfg!(unix) { sh::command("nice").arg(sh::cargo_program()) } else { sh::cargo() };
            cargo.args(["build", "--locked", "--quiet", "--package", BINDGEN]).run()
        });

        compile()?;
        Ok(bindgen.join().map_err(|_| anyhow!("compiling wasm-bindgen crashed"))??)
    })
}

impl Module {
    /// The linker's output.
    pub fn linked(&self, profile: &str) -> PathBuf {
        sh::target_dir().join(TARGET).join(profile).join(format!("{}.wasm", self.name))
    }

    /// The module's cache.
    pub fn folder(&self, profile: &str) -> PathBuf {
        sh::target_dir().join("modules").join(profile).join(self.name)
    }

    /// Writes the module with all its parts in it, because cutting it takes seconds and gains nothing on this machine.
    fn bind_uncut(&self, files: &Path) -> Result<()> {
        if self.has_parts {
            sh::copy_content(&sh::root().join(UNCUT_SCRIPT), &files.join(parts_script(self.name)))?;
        }
        bindgen(self.name, &self.linked(QUICK), files, For::Browser)
    }
}

/// The name of the script that loads a module's parts. It is beside the module's own script.
pub fn parts_script(module: &str) -> String {
    format!("{module}_parts.js")
}

/// The environment of a module.
#[derive(Clone, Copy)]
pub enum For {
    /// A page or a worker.
    Browser,
    /// A page or a worker, for a module with parts, which import the linker's exports, such as the function table.
    BrowserWithParts,
}

fn bindgen_program() -> PathBuf {
    sh::target_dir().join("debug").join(format!("{BINDGEN}{EXE_SUFFIX}"))
}

/// Writes the final wasm file and the script of the program `linked` to the folder `out`. Both have the program's name.
///
/// # Errors
/// If wasm-bindgen fails, or [`beside_bindgen`] has not compiled it.
pub fn bindgen(name: &str, linked: &Path, out: &Path, runs: For) -> Result<()> {
    let option = match runs {
        For::Browser => None,
        For::BrowserWithParts => Some("--keep-lld-exports"),
    };
    // It warns about each module without names, so its messages only show if it fails.
    let output = sh::command(bindgen_program()).args(option).arg(name).args([linked, out]).ignore_status().output()?;
    ensure!(output.status.success(), "wasm-bindgen has failed: {}", String::from_utf8_lossy(&output.stderr));
    Ok(())
}
