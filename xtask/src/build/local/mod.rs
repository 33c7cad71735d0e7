//! The site on your own machine, which follows the sources while you change them.
//!
//! Its build has two halves. Laying out the pages takes a second, and compiling the modules up to minutes. So each has
//! a thread, and the pages are laid out with the modules that are finished, at first with none.

pub mod live_reload;
pub mod trunk;
mod watch;

use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Instant;

use anyhow::{Context, Result, bail, ensure};
use lexopt::{Parser, prelude::*};

use crate::build::progress::{self, Progress};
use crate::build::site::Build;
use crate::build::{cache, modules, own_notes};
use crate::{setup, sh};
use watch::Changes;

/// The site that `cargo xtask serve` shows.
pub struct LocalSite {
    base: String,
    /// The path of this program, which Cargo replaces when the code that renders the text changes.
    xtask: PathBuf,
    /// Whoever holds it may write to the site's folder.
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    /// The fingerprint of the compiled code that the pages were laid out with; `None` until the modules are there.
    code: Option<String>,
    progress: Option<Progress>,
    code_problem: Option<String>,
    text_problem: Option<String>,
}

/// The folder of the local site.
pub fn folder() -> PathBuf {
    sh::target_dir().join("site")
}

/// Builds the local site once, without following the sources.
///
/// # Errors
/// If the code or the text has mistakes.
pub fn build() -> Result<()> {
    setup::for_build()?;
    modules::build_quickly(&|_| {})?;
    lay_out(Vec::new())
}

impl LocalSite {
    /// Lays out the text, and starts the threads that compile the modules and follow the sources.
    ///
    /// # Errors
    /// If the text has mistakes, or the sources cannot be watched.
    pub fn start(base: &str) -> Result<()> {
        let code_changes = Changes::of(&watch::CODE)?;
        let page_changes = Changes::of(&watch::PAGES)?;
        Build { out: folder(), base: base.to_owned(), dev: true }.swap_in(&[], None)?;

        let xtask = std::env::current_exe().context("the path of this program")?;
        if cfg!(windows)
            && let Err(error) = make_replaceable(&xtask)
        {
            eprintln!("After a change to a crate that xtask uses, start it again: {error}");
        }

        let site = Arc::new(Self { base: base.to_owned(), xtask, state: Mutex::default() });
        site.report(Progress::Starting);

        let compiler = Arc::clone(&site);
        std::thread::spawn(move || {
            loop {
                compiler.compile();
                code_changes.wait();
            }
        });
        std::thread::spawn(move || {
            loop {
                page_changes.wait();
                site.lay_out(&mut site.state());
            }
        });
        Ok(())
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn report(&self, progress: Progress) {
        let mut state = self.state();
        state.progress = Some(progress);
        state.announce();
    }

    /// Compiles what has changed, and puts it into the site.
    fn compile(&self) {
        let started = Instant::now();
        let compiled = self.compile_code();

        let mut state = self.state();
        state.progress = None;
        state.code_problem = compiled.as_ref().err().map(|error| format!("{error:#}"));
        match compiled {
            Ok(code) if state.code.as_ref() != Some(&code) => {
                state.code = Some(code);
                self.lay_out(&mut state);
                println!("The code is compiled, after {}.", sh::human(started.elapsed()));
            }
            Ok(_) => state.announce(),
            Err(error) => {
                eprintln!("The site keeps its last code until you fix this: {}", first_line(&format!("{error:#}")));
                state.announce();
            }
        }
    }

    /// Returns a fingerprint of the result.
    fn compile_code(&self) -> Result<String> {
        if self.state().code.is_none() {
            setup::for_build()?;
        }

        let report = |progress| self.report(progress);
        progress::follow(sh::cargo().args(["build", "--locked", "--package", "xtask"]), report)?;
        modules::build_quickly(&report)?;

        let linked = modules::MODULES.iter().map(|module| module.linked(modules::QUICK));
        cache::fingerprint(&linked.chain([self.xtask.clone()]).collect::<Vec<_>>())
    }

    /// Writes the pages again, in a new process, which has the latest code. After a mistake, they stay as they are.
    fn lay_out(&self, state: &mut State) {
        let text_only = state.code.is_none().then_some("--text-only");
        let command = sh::command(&self.xtask).args(["lay-out", "--base", &self.base]).args(text_only);
        let laid_out = command.ignore_status().output().map_err(anyhow::Error::from).and_then(|output| {
            print!("{}", String::from_utf8_lossy(&output.stdout));
            ensure!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
            Ok(())
        });

        state.text_problem = laid_out.err().map(|error| format!("{error:#}"));
        println!("{}", state.text_problem.as_deref().unwrap_or("The pages are up to date."));
        state.announce();
    }
}

impl State {
    fn announce(&self) {
        let problem = self.code_problem.as_deref().or(self.text_problem.as_deref());
        if let Err(error) = live_reload::announce(&folder(), self.progress.as_ref(), problem) {
            eprintln!("error: {error:#}");
        }
    }
}

/// Windows lets nobody replace a running program, but it can be renamed.
fn make_replaceable(program: &Path) -> std::io::Result<()> {
    let running = program.with_added_extension("running");
    std::fs::rename(program, &running)?;
    std::fs::copy(&running, program).map(drop)
}

fn first_line(text: &str) -> &str {
    text.lines().next().unwrap_or_default()
}

/// `cargo xtask lay-out`: writes the pages of the local site, with the modules that are already built.
pub fn lay_out(words: Vec<String>) -> Result<()> {
    let mut base = None;
    let mut out = folder();
    let mut notes = None;
    let mut modules = modules::folders(true);

    let mut parser = Parser::from_args(words);
    while let Some(argument) = parser.next()? {
        match argument {
            Long("base") => base = Some(parser.value()?.string()?),
            Long("out") => out = sh::root().join(parser.value()?),
            Long("notes") => notes = Some(own_notes::read_folder(Path::new(&parser.value()?))?),
            Long("text-only") => modules.clear(),
            _ => bail!(argument.unexpected()),
        }
    }

    Build { out, base: Build::base(base)?, dev: true }.swap_in(&modules, notes.as_ref())
}
