//! `systemctl`: starts, stops and shows services.

use calendar::micros::SECOND;
use calendar::rfc3339;
use machine_api::Unit;
use machine_api::node::UnitVerb;
use shell::{Process, Signal};

use super::executor::{self, PATH};
use super::journalctl;
use super::unit::{State, full_name, installed, load, loaded, on_disk, reload, unload, wanted};
use program::Services;
use shell::options::{Options, Spec};

pub const OPTIONS: Spec =
    Spec::new("--now, -a --all, -q --quiet, -n --lines N, --state STATE, --failed, -p --property NAMES, --value")
        .inert(
            "-t --type TYPE, -l --full, --no-pager, --system, -f --force, --no-ask-password, --no-block, \
             --plain",
        )
        .unsupported(
            "-o --output FORMAT, --no-legend, --user, --runtime, -s --signal NAME, --version, -H --host HOST, \
             --reverse",
        );

const COMMANDS: &str = "cat daemon-reexec daemon-reload disable edit enable halt is-active is-enabled is-failed kill list-unit-files \
    list-units mask poweroff reboot reload reload-or-restart reset-failed restart show start status stop try-restart unmask";

/// The polling interval and the timeout of a change, in microseconds (systemd: `DefaultTimeoutStopSec`).
const POLL: u64 = 50_000;
const PATIENCE: u64 = 90 * SECOND;
/// The number of journal lines in `status`.
const TAIL: usize = 10;

/// The exit codes of systemd, which follow the LSB.
const NOT_RUNNING: i32 = 3;
const NO_SUCH_UNIT: i32 = 4;
const NOT_LOADED: i32 = 5;

/// The parsed command line.
struct Line {
    words: Vec<String>,
    now: bool,
    all: bool,
    quiet: bool,
    lines: Option<usize>,
    state: String,
    properties: Vec<String>,
    value_only: bool,
}

impl Line {
    fn of(options: Options) -> Self {
        let state = if options.has("--failed") { Some("failed") } else { options.value("--state") };
        Self {
            now: options.has("--now"),
            all: options.has("--all"),
            quiet: options.has("--quiet"),
            lines: options.value("--lines").and_then(|lines| lines.parse().ok()),
            state: state.unwrap_or_default().to_owned(),
            properties: options.values("--property").flat_map(|list| list.split(',')).map(str::to_owned).collect(),
            value_only: options.has("--value"),
            words: options.operands,
        }
    }
}

pub async fn run(process: Process, node: Services) -> i32 {
    let line = match super::options(&process, &OPTIONS) {
        Ok(options) => Line::of(options),
        Err(why) => {
            process.eprint(why);
            return 1;
        }
    };
    let (command, names) =
        line.words.split_first().map_or(("list-units", &[][..]), |(first, rest)| (first.as_str(), rest));
    if crate::lacking::refuse(&process, "systemctl", command) {
        return 1;
    }
    if !COMMANDS.split(' ').any(|name| name == command) {
        shell::options::record_unknown(&process, "command", command, &mut COMMANDS.split(' '));
    }
    if let Some(code) = crate::privileges::systemctl(&process, command, names.first().map(|name| full_name(name))) {
        return code;
    }
    match command {
        "daemon-reload" | "daemon-reexec" => {
            daemon_reload(&process);
            return 0;
        }
        "reset-failed" => return 0,
        "enable" | "disable" if !names.is_empty() => daemon_reload(&process),
        "list-units" => return list(&process, &node, &line, false).await,
        "list-unit-files" => return list(&process, &node, &line, true).await,
        "reboot" => return reboot(&process, &node).await,
        "poweroff" | "halt" if node.power_off().is_some() => return 0,
        "poweroff" | "halt" => return refuse_power(&process, command),
        "status" if names.is_empty() => return list(&process, &node, &line, false).await,
        _ if names.is_empty() => {
            process.eprint("Too few arguments.\n");
            return 1;
        }
        _ => {}
    }
    let names: Vec<String> = names.iter().map(|name| full_name(name)).collect();
    for name in &names {
        let is_unused = |unit: Unit| {
            node.service(name).is_none()
                && State::read(&process, name).active == "inactive"
                && !process.fs().exists(&wanted(&unit))
        };
        if load(&process, name).is_some_and(is_unused) {
            unload(&process, name);
        }
    }

    // systemd runs the jobs of one command at the same time, so their units do not take turns.
    if command == "restart" && names.len() > 1 {
        let units = names.iter().filter(|name| node.service(name).is_none()).filter_map(|name| load(&process, name));
        for unit in units.filter(|unit| unit.bad_setting().is_none()) {
            stop(&process, &unit).await;
        }
    }

    let mut code = 0;
    for name in names {
        let Some(unit) = load(&process, &name) else {
            let done = matches!(command, "start" | "restart").then(|| crate::system::kernel::run_unit(&process, &name));
            code = match done.flatten() {
                Some(code) => code,
                None => missing(&process, command, &name, line.quiet).await,
            };
            continue;
        };
        warn_if_changed(&process, command, &unit);
        let Some(result) = carry_out(&process, &node, &line, command, &unit).await else {
            process.eprint(format!("Unknown command verb '{command}'.\n"));
            return 1;
        };
        code = code.max(result);
    }
    code
}

/// Runs a command for a unit; `None` if the command is unknown.
async fn carry_out(process: &Process, node: &Services, line: &Line, command: &str, unit: &Unit) -> Option<i32> {
    let is_up = |state: &State| i32::from(!state.is_up());
    Some(match command {
        "start" | "stop" | "restart" | "reload" | "reload-or-restart" | "try-restart" => {
            let verb = match command {
                "start" => UnitVerb::Start,
                "stop" => UnitVerb::Stop,
                _ => UnitVerb::Restart,
            };
            let is_down = command == "try-restart" && is_up(&state_of(process, unit, node).await) != 0;
            if is_down { 0 } else { change(process, node, verb, unit).await }
        }
        "status" => status(process, unit, node, line).await,
        "enable" => {
            enable(process, unit);
            reload(process, &unit.name);
            if line.now { change(process, node, UnitVerb::Start, unit).await } else { 0 }
        }
        "disable" => {
            let link = wanted(unit);
            if process.fs().remove_file(&link).is_ok() {
                process.eprint(format!("Removed '{link}'.\n"));
            }
            if line.now { change(process, node, UnitVerb::Stop, unit).await } else { 0 }
        }
        "is-active" | "is-failed" => {
            let state = state_of(process, unit, node).await;
            if !line.quiet {
                process.print(format!("{}\n", state.active)).await;
            }
            match command {
                "is-active" if state.active == "active" => 0,
                "is-active" => NOT_RUNNING,
                _ => i32::from(state.active != "failed"),
            }
        }
        "is-enabled" => {
            let enabled = process.fs().exists(&wanted(unit));
            process.print(if enabled { "enabled\n" } else { "disabled\n" }).await;
            i32::from(!enabled)
        }
        "cat" => {
            for (number, path) in std::iter::once(&unit.path).chain(&unit.drop_ins).enumerate() {
                let text = process.fs().read(path).unwrap_or_default();
                let text = String::from_utf8_lossy(&text);
                let blank = if number > 0 { "\n" } else { "" };
                process.print(format!("{blank}# {path}\n{}\n", text.trim_end())).await;
            }
            0
        }
        "show" => {
            show(process, unit, node, line).await;
            0
        }
        _ => return None,
    })
}

async fn change(process: &Process, node: &Services, verb: UnitVerb, unit: &Unit) -> i32 {
    if verb != UnitVerb::Stop {
        let name = &unit.name;
        unit.warnings.iter().for_each(|line| executor::write(process, name, "systemd[1]", line));
        if let Some(why) = unit.bad_setting() {
            executor::write(process, name, "systemd[1]", &format!("{name}: {why}"));
            let verb = if verb == UnitVerb::Start { "start" } else { "restart" };
            process.eprint(format!("Failed to {verb} {name}: Unit {name} has a bad unit file setting.\n"));
            process.eprint(format!("See system logs and 'systemctl status {name}' for details.\n"));
            return 1;
        }
    }

    if let Some(service) = node.service(&unit.name) {
        let was_up = State::of_service(node, service).await.is_up();
        let log = |text: String| executor::write(process, &unit.name, "systemd[1]", &text);
        if was_up && verb != UnitVerb::Start {
            log(format!("Stopping {}...", unit.description));
            log(format!("Stopped {}.", unit.description));
        }
        if verb == UnitVerb::Restart || verb == UnitVerb::Start && !was_up {
            log(format!("Started {}.", unit.description));
        }
        node.control(service, verb).await;
        // Returns after the change has taken effect.
        process.sleep(POLL).await;
        return 0;
    }
    let mut dependents = Vec::new();
    if verb != UnitVerb::Start {
        dependents = own_units(process, node);
        dependents.retain(|other| {
            dependencies(other, "Unit.Requires").any(|name| name == unit.name)
                && State::read(process, &other.name).is_up()
        });
        for unit in dependents.iter().chain([unit]) {
            stop(process, unit).await;
        }
    }
    if verb == UnitVerb::Stop {
        return 0;
    }
    for (setting, is_required) in [("Unit.Requires", true), ("Unit.Wants", false)] {
        for name in dependencies(unit, setting).filter(|name| node.service(name).is_none()) {
            let failure = match load(process, name) {
                Some(other) if start(process, &other).await == 0 => continue,
                Some(_) => format!("A dependency job for {} failed. See 'journalctl -xe' for details.\n", unit.name),
                None => format!("Failed to start {}: Unit {name} not found.\n", unit.name),
            };
            if is_required {
                process.eprint(failure);
                return 1;
            }
        }
    }
    let code = start(process, unit).await;
    for dependent in &dependents {
        start(process, dependent).await;
    }
    code
}

/// The services that a setting such as `Requires` names.
fn dependencies<'a>(unit: &'a Unit, setting: &str) -> impl Iterator<Item = &'a str> {
    unit.values(setting).into_iter().flat_map(str::split_whitespace).filter(|name| name.ends_with(".service"))
}

/// The loaded units that run in the shell.
fn own_units(process: &Process, node: &Services) -> Vec<Unit> {
    loaded(process).iter().filter(|name| node.service(name).is_none()).filter_map(|name| load(process, name)).collect()
}

async fn missing(process: &Process, command: &str, name: &str, is_quiet: bool) -> i32 {
    shell::options::record_unknown(process, "unit", name.trim_end_matches(".service"), &mut std::iter::empty());
    let usual = ["apparmor.service", "cron.service", "rsyslog.service", "ssh.service", "sshd.service"];
    if name.starts_with("systemd-") || name.ends_with(".socket") || usual.contains(&name) {
        process.notice(format!(
            "Kubarium has no unit {name}, even if a real node has one; systemctl list-unit-files lists the units."
        ));
    }
    if matches!(command, "is-active" | "is-failed") {
        process.print(if is_quiet { "" } else { "inactive\n" }).await;
        return NO_SUCH_UNIT;
    }
    if matches!(command, "status" | "cat" | "is-enabled") {
        process.eprint(match command {
            "cat" => format!("No files found for {name}.\n"),
            "is-enabled" => format!("Failed to get unit file state for {name}: No such file or directory\n"),
            _ => format!("Unit {name} could not be found.\n"),
        });
        return if command == "cat" || command == "is-enabled" { 1 } else { NO_SUCH_UNIT };
    }
    if matches!(command, "enable" | "disable") {
        process.eprint(format!("Failed to {command} unit: Unit file {name} does not exist.\n"));
        return 1;
    }
    process.eprint(format!("Failed to {command} {name}: Unit {name} not found.\n"));
    NOT_LOADED
}

/// Reads the files of all loaded units again.
fn daemon_reload(process: &Process) {
    loaded(process).iter().for_each(|name| reload(process, name));
}

/// Warns if systemd has another version of a unit than the disk (systemctl-util.c, `warn_unit_file_changed`).
fn warn_if_changed(process: &Process, command: &str, unit: &Unit) {
    let name = &unit.name;
    process.eprint(match command {
_ if on_disk(process, name).as_ref() == Some(unit) => return,
"show" | "is-active" | "is-failed" | "is-enabled" => return,
"cat" => format!("# Warning: {name} changed on disk, the version systemd has loaded is outdated.\n# Run 'systemctl daemon-reload' to reload units.\n"),
_ => format!("Warning: The unit file, source configuration file or drop-ins of {name} changed on disk. Run 'systemctl daemon-reload' to reload units.\n"),
});
}

fn enable(process: &Process, unit: &Unit) {
    let link = wanted(unit);
    if process.fs().exists(&link) {
        return;
    }
    let files = process.fs();
    if files.mkdir_all(shell::path::parent(&link)).and_then(|()| files.write(&link, unit.path.clone())).is_ok() {
        process.eprint(format!("Created symlink '{link}' → '{}'.\n", unit.path));
    }
}

async fn start(process: &Process, unit: &Unit) -> i32 {
    if State::read(process, &unit.name).waits {
        stop(process, unit).await;
    }
    if State::read(process, &unit.name).is_up() {
        return 0;
    }
    if !loaded(process).contains(&unit.name) {
        reload(process, &unit.name);
    }

    State { active: "activating".into(), since: process.now(), ..State::default() }.write(process, &unit.name);
    let argv = vec![PATH.to_owned(), unit.name.clone()];
    // A service does not inherit the environment of the shell that starts it.
    let env = [("PATH".to_owned(), machine_api::by_hand::SERVICE_PATH.to_owned())].into();
    shell::effects::note(shell::effects::ChangedProcess);
    let Ok(executor) = process.spawn_daemon(argv, env, shell::Writer::null(), shell::Writer::null()) else { return 1 };
    executor.leave_command();
    let began = process.now();
    let is_starting = |state: State| state.active == "activating" && !state.waits;
    while is_starting(State::read(process, &unit.name)) && process.now() - began < PATIENCE {
        process.sleep(POLL).await;
    }
    // A simple service has started once its process exists, even if that ends at once.
    let state = State::read(process, &unit.name);
    let is_simple = matches!(unit.setting("Service.Type"), None | Some("simple" | "idle"));
    if matches!(state.active.as_str(), "active" | "inactive") || is_simple && state.has_forked {
        return 0;
    }
    let name = &unit.name;
    process.eprint(format!("Job for {name} failed because the control process exited with error code.\nSee \"systemctl status {name}\" and \"journalctl -xeu {name}\" for details.\n"));
    1
}

async fn stop(process: &Process, unit: &Unit) -> i32 {
    let state = State::read(process, &unit.name);
    if !state.is_up() {
        return 0;
    }
    State { stopping: true, ..state.clone() }.write(process, &unit.name);
    executor::write(process, &unit.name, "systemd[1]", &format!("Stopping {}...", unit.description));
    process.kill(if state.waits { state.executor } else { state.pid }, Signal::Term);
    let began = process.now();
    while State::read(process, &unit.name).is_up() {
        if process.now() - began > PATIENCE {
            let pid = State::read(process, &unit.name).pid;
            // In a fork of the world, no program runs that could report its end.
            if !process.kill(pid, Signal::Kill) {
                State::default().write(process, &unit.name);
            }
        }
        process.sleep(POLL).await;
    }
    executor::write(process, &unit.name, "systemd[1]", &format!("Stopped {}.", unit.description));
    0
}

fn refuse_power(process: &Process, command: &str) -> i32 {
    process.eprint(format!("Failed to {command}: in Kubarium, only the nodes of a cluster have a power switch\n"));
    1
}

/// Reboots the machine, which ends all login sessions on it.
async fn reboot(process: &Process, node: &Services) -> i32 {
    crate::system::swap::boot(process);
    // The kernel forgets the rules and routes that you have added.
    let _ = process.fs().remove_file(machine_api::firewall::PATH);
    let _ = process.fs().remove_file(machine_api::by_hand::ADDED_NETWORK);
    daemon_reload(process);
    if node.reboot().await.is_none() {
        return refuse_power(process, "reboot");
    }

    let units = own_units(process, node);
    for unit in &units {
        stop(process, unit).await;
    }
    for unit in units.iter().filter(|unit| process.fs().exists(&wanted(unit))) {
        change(process, node, UnitVerb::Start, unit).await;
    }
    0
}

async fn state_of(process: &Process, unit: &Unit, node: &Services) -> State {
    match node.service(&unit.name) {
        Some(service) => State::of_service(node, service).await,
        None => State::read(process, &unit.name),
    }
}

/// `list-units` and `list-unit-files`.
async fn list(process: &Process, node: &Services, line: &Line, files: bool) -> i32 {
    let names = installed(&process.fs());
    let patterns = line.words.get(1..).unwrap_or_default();
    let fits = |name: &String| {
        patterns.is_empty()
            || patterns.iter().any(|one| name.starts_with(one.trim_end_matches(".service").trim_end_matches('*')))
    };
    let mut rows = Vec::new();
    for unit in names.iter().filter(|name| fits(name)).filter_map(|name| load(process, name)) {
        let enabled = if process.fs().exists(&wanted(&unit)) { "enabled" } else { "disabled" };
        if files {
            rows.push(format!("{:<40} {enabled:<15} enabled\n", unit.name));
            continue;
        }
        let state = state_of(process, &unit, node).await;
        let sub = match state.active.as_str() {
            "active" => "running",
            "activating" => "auto-restart",
            "failed" => "failed",
            _ => "dead",
        };
        let is_shown = match line.state.as_str() {
            "" => line.all || sub != "dead",
            wanted => wanted.split(',').any(|one| one == state.active || one == sub),
        };
        let Unit { name, description, .. } = &unit;
        rows.extend(is_shown.then(|| format!("  {name:<28} loaded {:<10} {sub:<12} {description}\n", state.active)));
    }
    let head = match files {
        true => format!("{:<40} {:<15} PRESET\n", "UNIT FILE", "STATE"),
        false => format!("  {:<28} LOAD   {:<10} {:<12} DESCRIPTION\n", "UNIT", "ACTIVE", "SUB"),
    };
    let what = if files { "unit files" } else { "loaded units" };
    process.print(format!("{head}{}\n{} {what} listed.\n", rows.concat(), rows.len())).await;
    0
}

async fn show(process: &Process, unit: &Unit, node: &Services, line: &Line) {
    let state = state_of(process, unit, node).await;
    let sub = if state.active == "active" { "running" } else { "dead" };
    let fields = [
        ("Id", unit.name.clone()),
        ("Description", unit.description.clone()),
        ("LoadState", "loaded".into()),
        ("ActiveState", state.active.clone()),
        ("SubState", sub.into()),
        ("FragmentPath", unit.path.clone()),
        ("DropInPaths", unit.drop_ins.join(" ")),
        ("NeedDaemonReload", if on_disk(process, &unit.name).as_ref() == Some(unit) { "no" } else { "yes" }.into()),
        ("MainPID", state.pid.to_string()),
        ("ExecMainStatus", state.code.to_string()),
        ("Restart", unit.restart.clone()),
        ("ExecStart", unit.command.join(" ")),
    ];
    let is_shown = |name: &str| line.properties.is_empty() || line.properties.iter().any(|one| one == name);
    let shown = fields.iter().filter(|(name, _)| is_shown(name));
    let text = |(name, value): &(&str, String)| {
        if line.value_only { format!("{value}\n") } else { format!("{name}={value}\n") }
    };
    process.print(shown.map(text).collect::<String>()).await;
}

async fn status(process: &Process, unit: &Unit, node: &Services, line: &Line) -> i32 {
    let state = state_of(process, unit, node).await;
    let enabled = if process.fs().exists(&wanted(unit)) { "enabled" } else { "disabled" };
    let dot = match state.active.as_str() {
        "active" | "activating" => "●",
        "failed" => "×",
        _ => "○",
    };
    let ago = process.now().saturating_sub(state.since) / 1_000_000;
    let since = process.wall_clock().saturating_sub_unsigned(process.now()).saturating_add_unsigned(state.since);
    let since = rfc3339::seconds(since.div_euclid(1_000_000)).replace('T', " ").replace('Z', " UTC");
    // A shell reports a signal as 128 plus its number.
    let (result, how) = match state.code {
        0 => ("success", "code=exited, status=0/SUCCESS".to_owned()),
        1 => ("exit-code", "code=exited, status=1/FAILURE".to_owned()),
        200 => ("exit-code", "code=exited, status=200/CHDIR".to_owned()),
        217 => ("exit-code", "code=exited, status=217/USER".to_owned()),
        203 => ("exit-code", "code=exited, status=203/EXEC".to_owned()),
        137 => ("signal", "code=killed, status=9/KILL".to_owned()),
        code => ("exit-code", format!("code=exited, status={code}")),
    };
    let active = match state.active.as_str() {
        "active" => format!("active (running) since {since}; {ago}s ago"),
        // systemd waits before it restarts a service.
        "activating" if state.waits => {
            format!("activating (auto-restart) (Result: {result}) since {since}; {ago}s ago")
        }
        "activating" => format!("activating (start) since {since}; {ago}s ago"),
        "failed" => format!("failed (Result: exit-code) since {since}; {ago}s ago"),
        _ if state.since == 0 => "inactive (dead)".to_owned(),
        _ => format!("inactive (dead) since {since}; {ago}s ago"),
    };
    let described = if unit.description == unit.name { String::new() } else { format!(" - {}", unit.description) };
    let loaded = match unit.bad_setting() {
        Some(_) => format!("bad-setting (Reason: Unit {} has a bad unit file setting.)", unit.name),
        None => format!("loaded ({}; {enabled}; preset: enabled)", unit.path),
    };
    let mut text = format!("{dot} {}{described}\n     Loaded: {loaded}\n", unit.name);
    for (number, path) in unit.drop_ins.iter().enumerate() {
        let folder = shell::path::parent(path);
        let is_new = number == 0 || shell::path::parent(&unit.drop_ins[number - 1]) != folder;
        let head = if number == 0 { "    Drop-In: " } else { "             " };
        if is_new {
            text.push_str(&format!("{head}{folder}\n"));
        }
        text.push_str(&format!("             └─{}\n", shell::path::file_name(path)));
    }
    text.push_str(&format!("     Active: {active}\n"));
    let program = unit.command.first().map_or("", |path| shell::path::file_name(path));
    match state.active.as_str() {
        _ if state.pid > 0 => text.push_str(&format!("   Main PID: {} ({program})\n", state.pid)),
        "failed" => text.push_str(&format!("    Process: ExecStart={} ({how})\n", unit.command.join(" "))),
        "activating" if state.waits => {
            text.push_str(&format!("    Process: ExecStart={} ({how})\n", unit.command.join(" ")));
        }
        _ => {}
    }
    let journal = journalctl::of_unit(process, node, &unit.name).await;
    let lines: Vec<&str> = journal.lines().collect();
    text.push('\n');
    for line in &lines[lines.len().saturating_sub(line.lines.unwrap_or(TAIL))..] {
        text.push_str(line);
        text.push('\n');
    }
    process.print(text).await;
    if state.active == "active" { 0 } else { NOT_RUNNING }
}
