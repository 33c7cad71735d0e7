//! Divides the worker's modules by when a visitor needs their code. Trials of the first visits (`visits.rs`) show in
//! which stage each function is first called, and each stage of a module becomes a file.
//!
//! If a module calls a function whose file has not arrived, the call waits for it (`js/stages.js`). No source code is
//! involved, so any function can be in any file.

mod counting;
mod division;
mod files;
mod layout;
mod recording;
mod stills;
#[cfg(test)]
mod tests;
mod trial;
mod visits;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, anyhow};
use division::{Calls, Division, SMALL_FILE};
use visits::Cluster;

use xtask::build::postbuild::{plain_files, read, write};
use xtask::build::worker;
use xtask::sh;

type Error = wasm_encoder::reencode::Error;

/// When code is fetched. `js/stages.js` has the same numbers and names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Stage {
    /// A new world, and its first answer.
    First = 0,
    /// The first chapter of the essay, whose cluster is switched off.
    Essay = 1,
    /// The buttons of the front page and of `/etcd`, and the commands that people try next.
    Common = 2,
    /// The beginning of a note, a lab or a drill.
    Lessons = 3,
    Rest = 4,
}

impl Stage {
    fn name(self) -> &'static str {
        match self {
            Self::First => "first",
            Self::Essay => "essay",
            Self::Common => "common",
            Self::Lessons => "lessons",
            Self::Rest => "rest",
        }
    }
}

/// One of the worker's modules, as wasm-opt has left it.
pub struct Module {
    pub name: &'static str,
    /// The folder with its scripts, itself and its parts.
    pub folder: PathBuf,
}

/// What the trials have found out about a file.
struct Usage {
    /// The stage in which it is loaded.
    first: Stage,
    calls: Calls,
}

/// Writes the scripts and the divided files of all modules to `out`. The trials run in the folder `scratch`.
pub fn divide(modules: &[Module], scratch: &Path, out: &Path) -> Result<()> {
    prepare(modules, scratch)?;

    let usages = run_trials(scratch, out)?;
    modules.iter().try_for_each(|module| module.divide(&usages, out))
}

/// Writes the picture of each scene of the notes to `out`. They run in the folder `scratch`.
pub fn draw_stills(modules: &[Module], scratch: &Path, out: &Path) -> Result<()> {
    prepare(modules, scratch)?;

    let content = read_content()?;
    let scenes: Vec<_> = content.notes.iter().flat_map(|(_, note)| note.scenes()).map(|block| &block.scene).collect();
    stills::draw_all(&scenes, scratch, out)
}

fn prepare(modules: &[Module], scratch: &Path) -> Result<()> {
    write(&scratch.join("package.json"), "{ \"type\": \"module\" }\n")?;
    modules.iter().try_for_each(|module| copy_with_counters(&module.folder, scratch))
}

fn read_content() -> Result<lesson::folder::Content> {
    let content = lesson::folder::read(&sh::root().join("content"));
    content.map_err(|problems| anyhow!(problems.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n")))
}

fn copy_with_counters(folder: &Path, scratch: &Path) -> Result<()> {
    for file in plain_files(folder)? {
        let mut content = read_bytes(&folder.join(&file))?;
        if is_wasm(&file) {
            content = counting::with_counters(&content).with_context(|| file.display().to_string())?;
        }
        write_bytes(&scratch.join(file), &content)?;
    }
    Ok(())
}

/// Runs the visits of both clusters side by side. They share the machine's files. The recorded stories go to `out`.
fn run_trials(scratch: &Path, out: &Path) -> Result<BTreeMap<String, Usage>> {
    let content = read_content()?;

    let visit = |cluster: Cluster, module: &str| {
        let mut worker = trial::Worker::spawn(scratch, module)?;
        let mut found = Vec::new();
        for stage in [Stage::First, Stage::Essay, Stage::Common, Stage::Lessons] {
            let visited = cluster.visit(stage, &mut worker, &content);
            visited.with_context(|| format!("the trial of {module}, in the stage {}", stage.name()))?;
            if (cluster, stage) == (Cluster::Kubernetes, Stage::Common) {
                recording::record_all(&mut worker, out)?;
            }
            found.push((stage, worker.called()?));
        }
        anyhow::Ok(found)
    };
    let (etcd, kubernetes) = std::thread::scope(|scope| {
        let etcd = scope.spawn(|| visit(Cluster::Etcd, worker::ETCD));
        let kubernetes = visit(Cluster::Kubernetes, worker::KUBERNETES);
        (etcd.join(), kubernetes)
    });

    let mut found = etcd.map_err(|_| anyhow!("a trial has crashed"))??;
    found.extend(kubernetes?);
    found.sort_by_key(|(stage, _)| *stage);

    let mut usages = BTreeMap::new();
    for (stage, called) in found {
        for (file, functions) in called {
            let usage = usages.entry(file).or_insert(Usage { first: stage, calls: Calls::new() });
            functions.into_iter().for_each(|function| _ = usage.calls.entry(function).or_insert(stage));
        }
    }
    Ok(usages)
}

impl Module {
    fn divide(&self, usages: &BTreeMap<String, Usage>, out: &Path) -> Result<()> {
        let [script, main_file] = worker::pair(self.name);
        let unused = Usage { first: Stage::Rest, calls: Calls::new() };

        let mut plans = BTreeMap::new();
        for file in plain_files(&self.folder)? {
            let name = file.to_string_lossy().into_owned();
            let content = read_bytes(&self.folder.join(&file))?;
            if !is_wasm(&file) {
                write_bytes(&out.join(file), &content)?;
                continue;
            }

            let usage = usages.get(&name).unwrap_or(&unused);
            let files = cut(&content, usage, SMALL_FILE).map_err(|error| anyhow!("{name}: {error:?}"))?;

            for (stage, content) in &files {
                let name = if *stage == usage.first { name.clone() } else { file_name(&name, *stage) };
                write_bytes(&out.join(name), content)?;
            }
            plans.insert(name, files.into_keys().map(|stage| stage as u8).collect());
        }

        let extended = with_stages(&read(&out.join(&script))?, &main_file, &plans);
        write(&out.join(&script), &extended.with_context(|| format!("{script} has no object with imports"))?)
    }
}

/// The file of each stage. A module with too little later code stays as it is.
fn cut(module: &[u8], usage: &Usage, least: usize) -> Result<BTreeMap<Stage, Vec<u8>>, Error> {
    let division = Division::new(layout::layout(module)?, usage.first, &usage.calls, least)?;
    if division.files.len() == 1 {
        return Ok(BTreeMap::from([(usage.first, module.to_vec())]));
    }

    files::write(module, &division)
}

/// `kubarium-machine_rest.wasm` for `kubarium-machine_bg.wasm`. `js/stages.js` has the same rule.
fn file_name(module_file: &str, stage: Stage) -> String {
    let stem = module_file.trim_end_matches(".wasm").trim_end_matches("_bg");
    format!("{stem}_{}.wasm", stage.name())
}

/// The script of a module, with the import that fetches a stage, and with the stages of each file as its export `plans`.
fn with_stages(script: &str, main_file: &str, plans: &BTreeMap<String, Vec<u8>>) -> Option<String> {
    // wasm-bindgen calls the object with its own imports `import0`.
    let last_use = script.rfind("import0")?;
    let line = script[..last_use].rfind('\n')? + 1;
    let (before, after) = script.split_at(line);

    let import = format!("{}: globalThis.stages.importsFor('{main_file}'),", files::FETCH_MODULE);
    Some(format!("{before}{import}\n{after}export const plans = {};\n", serde_json::json!(plans)))
}

fn is_wasm(file: &Path) -> bool {
    file.extension().is_some_and(|extension| extension == "wasm")
}

fn read_bytes(path: &Path) -> Result<Vec<u8>> {
    Ok(sh::files().read_binary_file(path)?)
}

fn write_bytes(path: &Path, content: &[u8]) -> Result<()> {
    Ok(sh::files().write_file(path, content)?)
}
