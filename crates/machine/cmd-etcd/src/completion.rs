//! `etcdctl completion` and `etcdutl completion`: scripts with which shells complete the names of subcommands. The
//! console has its own completion, so sourcing a script there has no effect.

use crate::flags::{Command, releases_with, version};
use program::Feature;

use crate::invocation::{Exit, Invocation, RunFuture};

pub static COMPLETION: Command = Command::leaf(
    "completion",
    "[bash|zsh|fish|powershell]",
    "Writes a script by which a shell completes command lines",
    &[],
    |invocation| -> RunFuture { Box::pin(run(invocation)) },
)
.only_in(releases_with(Feature::Completion));

/// The scripts by shell. `%name%` is the program, `%words%` its subcommands.
const SCRIPTS: [(&str, &str); 4] = [
    (
        "bash",
        r#"# bash completion for %name%
__start_%name%()
{
    COMPREPLY=($(compgen -W "%words%" -- "${COMP_WORDS[COMP_CWORD]}"))
}

if [[ $(type -t compopt) = "builtin" ]]; then
    complete -o default -F __start_%name% %name%
fi"#,
    ),
    (
        "zsh",
        r#"#compdef %name%
_%name%()
{
    compadd -- %words%
}
compdef _%name% %name%"#,
    ),
    (
        "fish",
        r#"# fish completion for %name%
complete -c %name% -f -a '%words%'"#,
    ),
    (
        "powershell",
        r#"# powershell completion for %name%
Register-ArgumentCompleter -CommandName '%name%' -ScriptBlock {
    param($word)
    '%words%' -split ' ' | Where-Object { $_ -like "$word*" }
}"#,
    ),
];

async fn run(invocation: Invocation) -> Result<(), Exit> {
    let [shell] = invocation.args() else {
        return Err(Exit::error(format!("accepts 1 arg(s), received {}", invocation.args().len())));
    };
    let Some(root) = invocation.chain.first().copied() else { return Ok(()) };
    let Some((_, script)) = SCRIPTS.iter().find(|(known, _)| known == shell) else {
        let why = format!("invalid argument {} for \"{} completion\"", go_compat::quote(shell), root.name);
        return Err(Exit::error(why));
    };
    let below = root.children_in(version(&invocation.release)).filter(|command| command.deprecated.is_empty());
    let words: Vec<&str> = below.map(|command| command.name).collect();
    invocation.println(script.replace("%name%", root.name).replace("%words%", &words.join(" ")));
    Ok(())
}
