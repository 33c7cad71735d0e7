//! Command lines in the style of cobra and pflag: a tree of commands, flags in any position, the error messages, and
//! two layouts of help texts (etcdctl's own, and cobra's for etcdutl).

mod command;
mod complete;
mod env;
mod set;
mod spec;
#[cfg(test)]
mod tests;
mod usage;
mod usage_cobra;

pub use command::{Resolution, Tool, UsageError, UsageStyle, children};
pub use complete::complete;
pub use env::apply_environment;
pub use set::FlagSet;
pub use spec::{CommandSpec, FlagSpec, Kind};
