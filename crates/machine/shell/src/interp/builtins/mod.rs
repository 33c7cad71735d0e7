//! The builtins that change the shell itself. Those that only read and print are in [`tools`](crate::tools).

mod complete;
mod control;
pub(super) mod declare;
mod directory;
mod eval;
mod help;
mod history;
mod jobs;
pub(super) mod layout;
mod printf;
mod read;
mod set;
mod usage;

use super::Ran;
use super::io::Io;
use super::shell::Shell;
use crate::os::future::LocalBoxFuture;
use crate::tools::Body;

type ShellBody = for<'a> fn(&'a Shell, Vec<String>, &'a Io) -> LocalBoxFuture<'a, Ran>;

#[derive(Clone, Copy)]
pub enum Builtin {
    /// Accesses the shell's state.
    Shell(ShellBody),
    /// A tool that bash runs without a separate process.
    Tool(Body),
}

const BUILTINS: &[(&str, ShellBody)] = &[
    (".", eval::source),
    ("alias", declare::alias),
    ("bg", jobs::bg),
    ("break", control::break_),
    ("builtin", eval::builtin),
    ("caller", control::caller),
    ("cd", directory::cd),
    ("command", eval::command),
    ("compgen", complete::compgen),
    ("complete", complete::complete),
    ("compopt", control::nothing),
    ("continue", control::continue_),
    ("declare", declare::declare),
    ("dirs", directory::dirs),
    ("disown", jobs::disown),
    ("enable", control::nothing),
    ("eval", eval::eval),
    ("exec", eval::exec),
    ("exit", control::exit),
    ("export", declare::export),
    ("fg", jobs::fg),
    ("getopts", read::getopts),
    ("hash", eval::hash),
    ("help", help::help),
    ("history", history::history),
    ("jobs", jobs::jobs),
    ("kill", jobs::kill),
    ("let", control::let_),
    ("local", declare::local),
    ("logout", control::exit),
    ("mapfile", read::mapfile),
    ("popd", directory::popd),
    ("printf", printf::printf),
    ("pushd", directory::pushd),
    ("pwd", directory::pwd),
    ("read", read::read),
    ("readarray", read::mapfile),
    ("readonly", declare::readonly),
    ("return", control::return_),
    ("set", set::set),
    ("shift", control::shift),
    ("shopt", set::shopt),
    ("source", eval::source),
    ("times", control::times),
    ("trap", control::trap),
    ("type", eval::type_),
    ("typeset", declare::declare),
    ("ulimit", control::ulimit),
    ("umask", control::umask),
    ("unalias", declare::unalias),
    ("unset", declare::unset),
    ("wait", jobs::wait),
    ("which", eval::which),
];

pub fn find(name: &str) -> Option<Builtin> {
    if let Ok(at) = BUILTINS.binary_search_by(|(own, _)| own.cmp(&name)) {
        return Some(Builtin::Shell(BUILTINS[at].1));
    }
    crate::tools::builtin(name).map(Builtin::Tool)
}

/// Runs a builtin, unless it has an invalid option.
pub fn run<'a>(body: ShellBody, shell: &'a Shell, args: Vec<String>, io: &'a Io) -> LocalBoxFuture<'a, Ran> {
    match usage::check(shell, &args, io) {
        Some(code) => Box::pin(std::future::ready(Ok(code))),
        None => body(shell, args, io),
    }
}

/// The names of all builtins, for completion and `type`.
pub fn names() -> impl Iterator<Item = &'static str> {
    BUILTINS.iter().map(|(name, _)| *name)
}

/// Whether the arguments of this command are expanded like assignments.
pub fn declares(name: &str) -> bool {
    matches!(name, "declare" | "typeset" | "local" | "export" | "readonly" | "alias")
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_table_is_sorted_for_its_search() {
        assert!(super::BUILTINS.is_sorted_by(|a, b| a.0 < b.0));
    }
}
