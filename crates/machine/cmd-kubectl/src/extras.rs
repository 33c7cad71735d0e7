//! Large parts of kubectl that most commands do not need, so that a browser can download them separately.

use std::rc::Rc;

use json::Value;
use shell::{Lazy, Process};

use crate::cli::Cli;
use crate::cmdline::{Run, RunFuture};
use crate::commands;
use crate::failure::Failure;
use crate::kustomize::{self, Leave};

/// The entry points. Other code of kubectl calls them through `load` only.
pub struct Extras {
    pub(crate) copy: Run,
    pub(crate) debug: Run,
    pub(crate) describe: Run,
    pub(crate) drain: Run,
    pub(crate) explain: Run,
    pub(crate) forward: Run,
    pub(crate) history: Run,
    pub(crate) proxy: Run,
    pub(crate) reconcile: Run,
    pub(crate) undo: Run,
    pub(crate) kustomize: fn(&Process, &str, Leave) -> Result<Vec<Value>, Failure>,
}

/// The only value of its type.
pub static EXTRAS: Extras = Extras {
    copy: |cli| Box::pin(async move { commands::cp::copy(&cli).await }),
    debug: |cli| Box::pin(async move { commands::debug::debug(&cli).await }),
    describe: |cli| Box::pin(async move { commands::describe::describe(&cli).await }),
    drain: |cli| Box::pin(async move { commands::drain::drain(&cli).await }),
    explain: |cli| Box::pin(async move { commands::explain::explain(&cli).await }),
    forward: |cli| Box::pin(async move { commands::port_forward::forward(&cli).await }),
    history: |cli| Box::pin(async move { commands::rollout::history::history(&cli).await }),
    proxy: |cli| Box::pin(async move { commands::proxy::proxy(&cli).await }),
    reconcile: |cli| Box::pin(async move { commands::reconcile::reconcile(&cli).await }),
    undo: |cli| Box::pin(async move { commands::rollout::undo::undo(&cli).await }),
    kustomize: kustomize::build,
};

/// Lets the commands of this call load them.
pub(crate) fn provide(mut cli: Cli, extras: Lazy<&'static Extras>) -> Cli {
    cli.context = Box::new(extras);
    cli
}

/// Waits until they are loaded.
pub(crate) async fn load(cli: &Cli) -> Result<&'static Extras, Failure> {
    let extras = cli.context.downcast_ref::<Lazy<&'static Extras>>();
    Ok(cli.process.load(*extras.ok_or_else(|| Failure::plain("only kubectl can do this"))?).await)
}

/// Runs one of their commands, once they are loaded.
pub(crate) fn run(cli: Rc<Cli>, command: fn(&Extras) -> Run) -> RunFuture {
    Box::pin(async move { command(load(&cli).await?)(cli).await })
}

/// How a build of kubectl gets its [`EXTRAS`].
pub trait Loader {
    /// Returns them once they are loaded.
    const EXTRAS: Lazy<&'static Extras>;
}

/// They are part of the program.
pub(crate) struct Linked;

impl Loader for Linked {
    const EXTRAS: Lazy<&'static Extras> = Lazy::new(|| Some(&EXTRAS));
}
