//! Files that show other data, and are only written when a command may look at them.

use super::future::LocalBoxFuture;
use super::process::Process;
use super::{Os, Program, kernel};
use std::cell::Cell;
use std::rc::Rc;

impl Os {
    /// Mirrors other data in a directory. `refresh` updates the files before a command runs that names the directory or
    /// runs in it.
    pub fn set_mirror(&self, folder: &'static str, refresh: Rc<dyn Fn() -> LocalBoxFuture<'static, ()>>) {
        self.add_mirror(Rc::new(move |cwd, words| {
            (cwd.starts_with(folder) || words.iter().any(|word| word.contains(folder))).then(&*refresh)
        }));
    }

    /// Mirrors other data in files that have no fixed place.
    pub fn add_mirror(&self, mirror: kernel::Mirror) {
        self.0.kernel.mirrors.borrow_mut().push(mirror);
    }

    /// Brings mirrored files up to date for a command that no shell of this machine runs.
    pub fn catch_up(&self, cwd: &str, words: &[&str]) -> Option<LocalBoxFuture<'static, ()>> {
        self.0.kernel.mirrors.borrow().iter().find_map(|mirror| mirror(cwd, words))
    }

    /// The program, which first waits for the files that its command line may use.
    pub(super) fn after_catching_up(&self, program: Rc<dyn Program>, cwd: &str, args: &[String]) -> Rc<dyn Program> {
        match self.catch_up(cwd, &args.iter().map(String::as_str).collect::<Vec<_>>()) {
            Some(update) => Rc::new(After(Cell::new(Some(update)), program)),
            None => program,
        }
    }
}

struct After(Cell<Option<LocalBoxFuture<'static, ()>>>, Rc<dyn Program>);

impl Program for After {
    fn run(&self, process: Process) -> LocalBoxFuture<'static, i32> {
        let (update, program) = (self.0.take(), self.1.clone());
        Box::pin(async move {
            if let Some(update) = update {
                update.await;
            }
            program.run(process).await
        })
    }
}
