//! `up`: serves a cluster to real clients. `fault`, `skip` and `save` give orders to such a cluster.

use crate::{help, options, serve};
use lexopt::{Arg, Parser};
use protocol::Setup;
use provers::output;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use up::Order;

const SPEED_MAX: u32 = 1000;
/// The longest time to skip, in microseconds: a year.
const SKIP_MAX: u64 = 365 * 24 * 3600 * 1_000_000;

/// `up [CLUSTER] [OPTION…] [-- COMMAND…]`
pub fn run(words: &[String]) -> Result<ExitCode, String> {
    let mut parts = words.splitn(2, |word| word == "--");
    let (words, command) = (parts.next().unwrap_or_default(), parts.next());
    if command.is_some_and(<[String]>::is_empty) {
        return Err("up: there is no command after --".into());
    }
    let (mut world, mut parser) = (options::World::default(), Parser::from_args(words));
    let (mut kubeconfig, mut site, mut saved) = (None, None, None);
    let (mut port, mut speed, mut webhook_ports) = (0, 1, Vec::new());
    let unknown = |error: lexopt::Error| format!("up: {error}; `kubarium up --help` lists the options");
    while let Some(arg) = parser.next().map_err(unknown)? {
        let name = match arg {
            Arg::Long("help") | Arg::Short('h') => return output::print(help::UP).map(|_| ExitCode::SUCCESS),
            Arg::Long(name) => name.to_owned(),
            arg => return Err(unknown(arg.unexpected())),
        };
        let path = |parser: &mut Parser| parser.value().map(PathBuf::from).map(Some).map_err(unknown);
        match name.as_str() {
            "kubeconfig" => kubeconfig = path(&mut parser)?,
            "site" => site = path(&mut parser)?,
            "save" => saved = path(&mut parser)?,
            "port" => port = options::port(&name, &mut parser)?,
            "webhook-port" => webhook_ports.push(options::port(&name, &mut parser)?),
            "speed" => speed = options::number(&name, &mut parser)?.try_into().unwrap_or(0),
            "copy" | "copy-out" | "online" | "memory" => {
                return Err(format!("up: --{name} is for the simulated console"));
            }
            _ if world.take(&name, &mut parser)? => {}
            _ => return Err(unknown(Arg::Long(&name).unexpected())),
        }
    }
    world.prefer_kubernetes();
    let session = world.session()?;
    if !(1..=SPEED_MAX).contains(&speed) {
        return Err(format!("--speed takes a number from 1 to {SPEED_MAX}"));
    } else if matches!(session.setup, Setup::Bare | Setup::BareNodes(_)) {
        return Err("up: nothing runs on bare machines yet, so there is nothing to serve".into());
    } else if !session.has_kubernetes() && kubeconfig.is_some() {
        return Err("up: this cluster has only etcd, so there is no kubeconfig".into());
    }
    if let Some(file) = &saved {
        // Otherwise, the run would be lost at its end.
        save(file, "")?;
    }
    let site = site.or_else(serve::beside);
    let records_all = saved.is_some();
    let mut running =
        up::start(up::Options { session, records_all, kubeconfig, port, speed: speed * 1000, site, webhook_ports })?;
    if command.is_none() {
        eprintln!("The cluster is ready, and runs until Ctrl-C. Your tools need these variables:");
        let export = |(name, value): &(&str, String)| format!("export {name}='{}'\n", value.replace('\'', r"'\''"));
        output::print(&running.variables.iter().map(export).collect::<String>())?;
        running.window.iter().for_each(|address| eprintln!("You can watch it at {address}"));
    }
    let code = running.serve(command.unwrap_or_default())?;
    if let Some(file) = saved {
        save(&file, &running.give(Order::Save)?)?;
        eprint!("{}", running.give(Order::DescribeCut)?);
    }
    Ok(code.into())
}

/// `fault FAULT PROCESS`, `skip DURATION` and `save FILE`
pub fn order(command: &str, words: &[String]) -> Result<(), String> {
    let order = match (command, words) {
        (_, [word]) if word == "--help" || word == "-h" => return output::print(help::UP).map(drop),
        ("fault", [name, process @ ..]) if !process.is_empty() => {
            let known = up::FAULTS.iter().find(|(known, _)| known == name);
            let names = || up::FAULTS.map(|(name, _)| name).join(", ");
            let (_, fault) = known.ok_or_else(|| format!("there is no fault {name:?}; there are {}", names()))?;
            Order::Fault { process: process.join(" "), fault: *fault }
        }
        ("skip", [duration]) => {
            let time = calendar::duration::parse(duration).ok().and_then(|nanos| u64::try_from(nanos / 1000).ok());
            let time = time.filter(|time| *time <= SKIP_MAX);
            Order::Skip(
                time.ok_or_else(|| format!("skip takes a duration up to a year, such as 90s or 5m, not {duration:?}"))?,
            )
        }
        ("save", [_]) => Order::Save,
        _ => return Err("usage: kubarium fault FAULT PROCESS | skip DURATION | save FILE".into()),
    };
    let address = std::env::var(up::VARIABLE);
    let address =
        address.map_err(|_| format!("{command} needs the variable {} that `kubarium up` prints", up::VARIABLE))?;
    let answer = up::give(&address, &order)?;
    match (order, words) {
        (Order::Save, [file]) => {
            save(file.as_ref(), &answer)?;
            up::give(&address, &Order::DescribeCut).map(|cut| eprint!("{cut}"))
        }
        _ => output::print(&answer).map(drop),
    }
}

/// A session contains everything that clients have sent, Secrets included, so only its owner can read the file.
fn save(file: &Path, session: &str) -> Result<(), String> {
    let mut options = std::fs::OpenOptions::new();
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    let opened = options.write(true).create(true).truncate(!session.is_empty()).open(file);
    let written = opened.and_then(|mut opened| {
        #[cfg(unix)]
        if opened.metadata()?.is_file() {
            opened.set_permissions(std::os::unix::fs::PermissionsExt::from_mode(0o600))?;
        }
        std::io::Write::write_all(&mut opened, session.as_bytes())
    });
    written.map_err(|error| format!("{} cannot be written: {error}", file.display()))
}
