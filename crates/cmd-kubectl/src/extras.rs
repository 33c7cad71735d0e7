//! Large parts of kubectl that most commands do not need, so that a browser can download them separately.

use json::Value;
use shell::{Lazy, Process};

use crate::cmdline::Run;
use crate::failure::Failure;
use crate::kustomize::{self, Leave};

/// The entry points. Other code of kubectl calls them through [`Cli::extras`](crate::cli::Cli::extras) only.
pub struct Extras {
    pub(crate) describe: Run,
    pub(crate) kustomize: fn(&Process, &str, Leave) -> Result<Vec<Value>, Failure>,
}

/// The only value of its type.
pub static EXTRAS: Extras = Extras {
    describe: |cli| Box::pin(async move { crate::commands::describe(&cli).await }),
    kustomize: kustomize::build,
};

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
