//! The options of Podman's commands.

use shell::Process;
use shell::options::{self, Options, Spec, Style};

use super::Failure;

pub(crate) const COMMANDS: [(&[&str], Spec); 19] = [
    (
        &["build", "buildx"],
        Spec::new("-t --tag NAME, -f --file FILE, --build-arg PAIR, --target STAGE, --label PAIR, --no-cache")
            .inert(
                "--platform NAME, --pull, --format FORMAT, --layers, --rm, --force-rm, --load, --progress TYPE, \
                 --network NAME",
            )
            .unsupported("-q --quiet, --squash, --secret SECRET, --push, --iidfile FILE"),
    ),
    (
        &["images"],
        Spec::new("-a --all, -q --quiet, --format TEMPLATE")
            .unsupported("-f --filter FILTER, --sort KEY, --no-trunc, --digests, -n --noheading"),
    ),
    (&["history"], Spec::new("--no-trunc").inert("-H --human").unsupported("--format TEMPLATE, -q --quiet")),
    (&["rmi"], Spec::new("-f --force, -a --all").unsupported("-i --ignore")),
    (
        &["commit"],
        Spec::new("")
            .inert("-m --message TEXT, -a --author NAME, -f --format FORMAT, -q --quiet, -p --pause")
            .unsupported("-c --change INSTRUCTION"),
    ),
    (&["inspect"], Spec::new("-f --format TEMPLATE").inert("-t --type TYPE").unsupported("-s --size, -l --latest")),
    (
        &["save", "export"],
        Spec::new("-o --output FILE, --format FORMAT")
            .inert("-q --quiet")
            .unsupported("-m --multi-image-archive, --compress"),
    ),
    (&["load"], Spec::new("-i --input FILE").inert("-q --quiet")),
    (
        &["pull", "push"],
        Spec::new("")
            .inert("--platform NAME, --arch NAME, --tls-verify, --format FORMAT")
            .unsupported("--creds PAIR, --authfile FILE, -q --quiet, -a --all-tags"),
    ),
    (
        &["login"],
        Spec::new("-u --username USER, -p --password TEXT, --password-stdin")
            .inert("--tls-verify")
            .unsupported("--authfile FILE"),
    ),
    (
        &["run", "create"],
        Spec::new(
            "--name NAME, -d --detach, -t --tty, -i --interactive, --network --net NAME, --rm, --env-file FILE, \
             -e --env PAIR, --entrypoint COMMAND, -v --volume MOUNT, -m --memory SIZE, --cpus N, -u --user USER, \
             -w --workdir PATH, -h --hostname NAME, --read-only, --init, -p --publish PORTS, -P --publish-all",
        )
        .inert(
            "-a --attach STREAM, --platform NAME, --pull POLICY, --cgroupns MODE, --cpu-shares N, \
             --log-opt PAIR, --expose PORT",
        )
        .unsupported(
            "--add-host PAIR, --annotation PAIR, --cap-add NAME, --cap-drop NAME, --device PATH, --dns ADDRESS, \
             --health-cmd COMMAND, --ip ADDRESS, -l --label PAIR, --memory-swap SIZE, --mount MOUNT, --pid MODE, \
             --restart POLICY, --security-opt PAIR, --shm-size SIZE, --stop-signal NAME, --stop-timeout SECONDS, \
             --tmpfs PATH, --ulimit PAIR, --privileged, --replace, --pod NAME, -q --quiet, --log-driver NAME",
        )
        .until_operand(),
    ),
    (
        &["exec"],
        Spec::new("-e --env PAIR, -i --interactive, -t --tty, -d --detach")
            .inert("--detach-keys KEYS")
            .unsupported("-u --user USER, -w --workdir PATH, --privileged")
            .until_operand(),
    ),
    (&["logs"], Spec::new("-n --tail N, -f --follow").unsupported("--since TIME, --until TIME, -t --timestamps")),
    (
        &["ps"],
        Spec::new("-a --all, -l --latest, --no-trunc, -q --quiet, --format TEMPLATE")
            .unsupported("-f --filter FILTER, -n --last N, --sort KEY, -s --size, --noheading, -p --pod"),
    ),
    (&["logout"], Spec::new("").unsupported("-a --all, --authfile FILE, --compat-auth-file FILE")),
    (&["version"], Spec::new("").unsupported("-f --format TEMPLATE")),
    (
        &["volume"],
        Spec::new("--name NAME")
            .unsupported("-a --all, -d --driver NAME, -f --force, -l --label PAIR, -o --opt PAIR, -q --quiet"),
    ),
    (&["start"], Spec::new("-a --attach, --all, -i --interactive")),
    (
        &["stop", "restart", "kill", "rm", "wait"],
        Spec::new("-a --all, -f --force, -t --time SECONDS, -s --signal NAME")
            .inert("-v --volumes")
            .unsupported("-i --ignore, -l --latest"),
    ),
];

/// Parses the words after a command.
pub(super) fn parse(process: &Process, command: &str, words: &[String]) -> Result<Options, Failure> {
    let spec = COMMANDS.iter().find(|(names, _)| names.contains(&command)).map_or(Spec::new(""), |(_, spec)| *spec);
    options::parse(process, &spec.style(Style::Pflag), words)
        .map_err(|why| Failure(125, format!("{why}\nSee 'podman {command} --help'")))
}
