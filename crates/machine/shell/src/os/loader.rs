//! Finds the program for a command name: the `PATH`, executable files and scripts.

use super::future::LocalBoxFuture;
use super::kernel::Kernel;
use super::process::{Process, SpawnError};
use super::{Os, Program};
use crate::code::run_basic_tool;
use crate::vfs::{Files, FsError, Kind, path};
use sorted::SortedMap;
use std::rc::Rc;

/// The search path when `PATH` is not set.
pub(crate) const DEFAULT_PATH: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/// The header of an executable on this machine, followed by the program's name.
const MAGIC: &[u8] = b"\x7fELF\x02\x01\x01\0\0\0\0\0\0\0\0\0kubarium program ";

/// How many interpreters of a script can be scripts themselves, as in Linux.
const MOST_INTERPRETERS: u32 = 4;

/// The length from which a variable of the environment is refused, and the most for all together, as in Linux.
const VARIABLE_MAX: usize = 128 << 10;
const ENVIRONMENT_MAX: usize = 2 << 20;

pub(crate) fn image(name: &str) -> Vec<u8> {
    let mut image = MAGIC.to_vec();
    image.extend_from_slice(name.as_bytes());
    image.push(b'\n');
    image
}

/// Installs the text tools.
pub(crate) fn prepare(os: &Os) {
    for (name, tool) in crate::tools::all() {
        // If the file system is full, the tool is simply not found later.
        let _ = os.install(name, tool);
    }
}

/// The path of the executable for a command name.
pub(crate) fn which(files: &Files, name: &str, search: &str, cwd: &str) -> Result<String, SpawnError> {
    let can_run = |path: &str| files.with(|vfs| vfs.permits(path, 1));
    if name.contains('/') {
        let full = path::resolve(cwd, name);
        return match files.metadata(&full) {
            Err(FsError::Denied) => Err(SpawnError::Denied),
            Err(_) => Err(SpawnError::NoSuchFile),
            Ok(meta) if meta.kind == Kind::Dir => Err(SpawnError::IsADirectory),
            Ok(_) if can_run(&full) => Ok(full),
            Ok(_) => Err(SpawnError::Denied),
        };
    }
    let mut denied = false;
    for dir in search.split(':') {
        let full = path::resolve(cwd, &path::join(if dir.is_empty() { "." } else { dir }, name));
        if let Ok(meta) = files.metadata(&full)
            && meta.kind == Kind::File
            && !name.is_empty()
        {
            if can_run(&full) {
                return Ok(full);
            }
            denied = true;
        }
    }
    Err(if denied { SpawnError::Denied } else { SpawnError::NotFound })
}

/// Finds the program for a command.
pub(crate) fn find(
    kernel: &Kernel,
    files: &Files,
    argv: &[String],
    env: &SortedMap<String, String>,
    cwd: &str,
) -> Result<Rc<dyn Program>, SpawnError> {
    let name = argv.first().map(String::as_str).unwrap_or_default();
    let search = env.get("PATH").map_or(DEFAULT_PATH, String::as_str);
    let file = which(files, name, search, cwd)?;
    let lengths = || env.iter().map(|(name, value)| name.len() + 1 + value.len());
    if lengths().any(|length| length >= VARIABLE_MAX) || lengths().sum::<usize>() > ENVIRONMENT_MAX {
        return Err(SpawnError::TooLong);
    }
    load(kernel, &file, MOST_INTERPRETERS)
}

/// Gives a notice if a program may be missing only because Kubarium does not have it. If Kubarium has it, a real machine or
/// image lacks it too.
pub(crate) fn explain(kernel: &Kernel, command: u64, name: &str, error: &SpawnError) {
    let is_installed = || name.rsplit_once('/').is_some_and(|(folder, _)| folder.ends_with("bin"));
    let is_missing = match error {
        SpawnError::NotFound | SpawnError::ExecFormat => true,
        SpawnError::NoSuchFile => is_installed(),
        _ => false,
    };
    let name = path::file_name(name);
    let programs = kernel.programs.borrow();
    let names: Vec<&str> = programs.keys().map(String::as_str).collect();
    let is_mistake = *error == SpawnError::NotFound && crate::spelling::is_mistaken_program(name, &names);
    if is_missing && name.starts_with(char::is_alphabetic) && !programs.contains_key(name) && !is_mistake {
        let advice = match name {
            "docker" | "podman" => {
                "it is only on the node controlplane of a Kubernetes cluster. To start etcd without a container, run \
                 `etcd` with the same flags and free ports; if it is missing, download its release with `curl`."
            }
            _ => "the note \"What is simulated\" lists the programs.",
        };
        let text = format!("Kubarium has no program {name} here, even if a real machine or image has one; {advice}");
        kernel.notices.borrow().give(command, text);
    }
}

/// Loads a program or script. The interpreter of a script can be a script, too, up to this number of `levels`.
fn load(kernel: &Kernel, file: &str, levels: u32) -> Result<Rc<dyn Program>, SpawnError> {
    let data = kernel.files.borrow().read(file).map_err(|_| SpawnError::NoSuchFile)?;
    if let Some(rest) = data.strip_prefix(MAGIC) {
        let name = String::from_utf8_lossy(rest.split(|b| *b == b'\n').next().unwrap_or(rest));
        return kernel.programs.borrow().get(&*name).cloned().ok_or(SpawnError::ExecFormat);
    }
    if data.iter().take(128).any(|b| *b == 0) {
        return Err(SpawnError::ExecFormat);
    }
    // The carriage return of a line from Windows is part of the last word.
    const BLANKS: [char; 2] = [' ', '\t'];
    let first = data.strip_prefix(b"#!").unwrap_or_default().split(|b| *b == b'\n').next().unwrap_or_default();
    let first = String::from_utf8_lossy(first).into_owned();
    let interpreter: Vec<String> =
        first.trim_matches(BLANKS).splitn(2, BLANKS).map(|word| word.trim_matches(BLANKS).to_owned()).collect();
    let interpreter: Vec<String> = interpreter.into_iter().filter(|word| !word.is_empty()).collect();
    if interpreter.first().is_some_and(|path| kernel.files.borrow().metadata(path).is_err()) {
        return Err(SpawnError::NoInterpreter);
    }
    let script = Script { file: file.to_owned(), interpreter };
    if !script.is_shell()
        && let Some(path) = script.interpreter.first()
    {
        let levels = levels.checked_sub(1).ok_or(SpawnError::TooManyInterpreters)?;
        load(kernel, path, levels)?;
    }
    Ok(Rc::new(script))
}

/// A script, with the words after `#!` if it has any.
struct Script {
    file: String,
    interpreter: Vec<String>,
}

impl Script {
    /// Whether it is a shell script, as most are.
    fn is_shell(&self) -> bool {
        let shells = ["sh", "bash", "dash", "ash"];
        let mut words = self.interpreter.iter().flat_map(|word| word.split(' ')).map(path::file_name);
        match words.next() {
            Some("env") => words.find(|word| !word.starts_with('-')).is_some_and(|word| shells.contains(&word)),
            Some(first) => shells.contains(&first),
            None => true,
        }
    }
}

impl Program for Script {
    fn run(&self, mut process: Process) -> LocalBoxFuture<'static, i32> {
        // `$0` is the path as typed, or the file that was found in the `PATH`.
        let name = if process.args[0].contains('/') { process.args[0].clone() } else { self.file.clone() };
        if !self.is_shell() {
            let args = self.interpreter.iter().cloned().chain([name]).chain(process.args.drain(..).skip(1));
            process.args = args.collect();
            let found = find(&process.kernel, &process.fs(), &process.args, &process.env, &process.cwd);
            return match found {
                Ok(program) => program.run(process),
                Err(error) => Box::pin(std::future::ready(error.code())),
            };
        }
        process.args.insert(1, name);
        // The options of `#!/bin/bash -e`. `env` has options of its own.
        if let [shell, options] = self.interpreter.as_slice()
            && path::file_name(shell) != "env"
            && options.len() > 1
            && options.starts_with('-')
            && !options.contains(' ')
        {
            process.args.insert(1, options.clone());
        }
        "bash".clone_into(&mut process.args[0]);
        run_basic_tool("bash", process)
    }
}
