//! The options of `crictl` and its commands.

use shell::Process;
use shell::options::{self, Error, Options, Spec, Style};

pub const GLOBAL: Spec = Spec::new("-v --version")
    .inert("-r --runtime-endpoint URL, -i --image-endpoint URL, -t --timeout TIME, -h --help")
    .unsupported("-c --config FILE, -D --debug")
    .style(Style::OneDash)
    .until_operand();

/// The options of each command.
pub const COMMANDS: [(&[&str], Spec); 10] = [
    (
        &["ps", "pods"],
        Spec::new(
            "-a --all, -s --state STATE, -p --pod ID, --name TEXT, --namespace TEXT, --label PAIR, -l --latest, \
             -q --quiet, -o --output FORMAT, --id ID",
        )
        .unsupported("--image IMAGE, -n --last N, --no-trunc, -v --verbose, -r --resolve-image-path"),
    ),
    (
        &["images", "image", "img"],
        Spec::new("-q --quiet, -o --output FORMAT")
            .unsupported("--digests, --no-trunc, -v --verbose, -f --filter FILTER, --pinned"),
    ),
    (
        &["logs"],
        Spec::new("--tail N, -f --follow").unsupported(
            "-p --previous, -t --timestamps, --since TIME, --limit-bytes N, -r --reopen, -s --stream NAME",
        ),
    ),
    (
        &["inspect", "inspectp", "inspecti", "info"],
        Spec::new("-o --output FORMAT, --template TEXT, -q --quiet").unsupported("-a --all, -l --latest, --name TEXT"),
    ),
    (
        &["pull"],
        Spec::new("")
            .inert("--creds PAIR, --auth TEXT, --pull-timeout TIME")
            .unsupported("-u --username USER, --pod-config FILE, -a --annotation PAIR"),
    ),
    (&["rmi"], Spec::new("-a --all, -q --prune")),
    (
        &["stop", "rm", "stopp", "rmp"],
        Spec::new("-f --force").inert("-k --keep-logs").unsupported("-t --timeout SECONDS, -a --all"),
    ),
    (
        &["stats"],
        Spec::new("--id ID, --name TEXT, -s --seconds N")
            .unsupported("-a --all, -p --pod ID, --label PAIR, -o --output FORMAT, -w --watch"),
    ),
    (
        &["exec"],
        Spec::new("-i --interactive, -t --tty").inert("-s --sync").unsupported("--timeout SECONDS").until_operand(),
    ),
    (&["config"], Spec::new("--set PAIR").inert("--get").unsupported("--list")),
];

/// Parses the command line. The first operand is the command.
pub fn parse(process: &Process) -> Result<Options, Error> {
    let global = options::parse(process, &GLOBAL, &process.args[1..])?;
    let Some((command, rest)) = global.operands.split_first() else { return Ok(global) };
    let spec = COMMANDS.iter().find(|(names, _)| names.contains(&command.as_str()));
    if spec.is_none() {
        options::record_unknown(
            process,
            "command",
            command,
            &mut COMMANDS.iter().flat_map(|(names, _)| *names).copied(),
        );
    }
    let spec = spec.map_or(Spec::new("").inert("-o --output FORMAT, -q --quiet"), |(_, spec)| *spec);
    let mut line = options::parse(process, &spec.style(Style::OneDash), rest)?;
    line.operands.insert(0, command.clone());
    Ok(line)
}
