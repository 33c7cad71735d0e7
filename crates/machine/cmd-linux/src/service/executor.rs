//! Runs a service: starts its program, writes the journal, and restarts it according to the unit.

use calendar::Moment;
use calendar::micros::SECOND;
use shell::{Either, Process, Reader, pipe, race};

use machine_api::Unit;
use machine_api::by_hand::{OwnUnit, Phase};
use program::Services;

use super::unit::{State, hostname, journal, load, loaded};

pub const PATH: &str = "/lib/systemd/systemd-executor";

/// The defaults of `RestartSec` and `StartLimitIntervalSec` in microseconds, and of `StartLimitBurst`.
const RESTART_PAUSE: u64 = 100_000;
const START_INTERVAL: u64 = 10 * SECOND;
const START_BURST: usize = 5;
/// The number of lines of a unit that "Why?" gets.
const REPORTED: usize = 12;
/// Settings that would change how a service runs.
const IGNORED: [&str; 6] =
    ["ExecStartPost", "ExecStop", "ExecStopPost", "ExecReload", "RemainAfterExit", "WatchdogSec"];
/// The size in bytes at which the first half of a journal is removed.
const JOURNAL_MAX: usize = 1 << 20;
const LINE_MAX: usize = 64 << 10;

/// Formats a time as `Jan 01 00:00:12`.
pub fn short_time(micros: i64) -> String {
    let moment = Moment::of(micros.div_euclid(1_000_000));
    format!("{} {:02} {}", moment.month_name(), moment.day, moment.time())
}

/// Adds a line to the journal of a unit.
pub fn write(process: &Process, unit: &str, who: &str, line: &str) {
    let files = process.fs();
    let path = journal(unit);
    let _ = files.mkdir_all("/var/log/journal");
    let line = format!("{} {} {who}: {line}\n", short_time(process.wall_clock()), hostname(process));
    let size = files.metadata(&path).map_or(0, |meta| usize::try_from(meta.size).unwrap_or(usize::MAX));
    if size > JOURNAL_MAX
        && let Ok(content) = files.read(&path)
    {
        let half = content[content.len() / 2..].to_vec();
        let _ = files.write(&path, half);
    }
    // If the disk is full, the line is lost.
    let _ = files.append(&path, line.as_bytes());
}

/// A time span of a unit in microseconds.
fn span(unit: &Unit, setting: &str) -> Option<u64> {
    let text = unit.setting(setting)?;
    match text.strip_suffix("ms") {
        Some(millis) => Some(u64::from(millis.parse::<u32>().ok()?) * 1_000),
        None => Some(u64::from(u32::try_from(super::journalctl::span_of(text)?).ok()?) * 1_000_000),
    }
}

/// Runs a unit until it is not restarted any more.
pub async fn run(mut process: Process, node: Services) -> i32 {
    let name = process.args.get(1).cloned().unwrap_or_default();
    let (mut starts, mut restarts) = (Vec::new(), 0_u64);
    loop {
        let Some(unit) = load(&process, &name) else {
            State::default().write(&process, &name);
            return 1;
        };
        process.cwd = unit.directory.clone().filter(|path| path.starts_with('/')).unwrap_or_else(|| "/".into());
        starts.push(process.now());
        let mut run = Run { process: &process, unit: &unit, log: Vec::new(), has_forked: false };
        let code = run.once(&node).await;
        let stopping = State::read(&process, &name).stopping;
        let failed = code != 0 && !stopping;
        let is_wanted = match unit.restart.as_str() {
            "always" => !stopping,
            "on-failure" | "on-abnormal" => failed,
            _ => false,
        };
        // A shorter pause would keep the world from advancing.
        let pause = span(&unit, "Service.RestartSec").unwrap_or(0).max(RESTART_PAUSE);
        let interval = span(&unit, "Unit.StartLimitIntervalSec").or(span(&unit, "Service.StartLimitInterval"));
        starts.retain(|at| at + interval.unwrap_or(START_INTERVAL) > process.now() + pause);
        let burst = unit.setting("Unit.StartLimitBurst").and_then(|burst| burst.parse().ok()).unwrap_or(START_BURST);
        let waits = is_wanted && starts.len() < burst;
        if is_wanted && !waits {
            run.say("Start request repeated too quickly.");
        }
        run.say(if failed { "Failed with result 'exit-code'." } else { "Deactivated successfully." });
        let active = if waits {
            "activating"
        } else if failed {
            "failed"
        } else {
            "inactive"
        };
        State { code, waits, has_forked: run.has_forked, ..run.state(active) }.write(&process, &name);
        // `systemctl` cancels a restart with a signal, as soon as it sees this state.
        let cancelled = process.catch(&[shell::Signal::Term]);
        run.report(&node, if failed { Phase::Failed { code, restarts: waits } } else { Phase::Stopped }).await;
        if !waits {
            return code;
        }
        if let Either::Second(_) = race(process.sleep(pause), cancelled).await {
            run.report(&node, Phase::Stopped).await;
            run.state("inactive").write(&process, &name);
            return code;
        }
        restarts += 1;
        run.say(&format!("Scheduled restart job, restart counter is at {restarts}."));
    }
}

/// Marks the unit of a program as started, if it waits for that (`sd_notify`).
pub fn notify_ready(process: &Process) {
    let name = loaded(process).into_iter().find(|name| State::read(process, name).pid == process.pid());
    name.and_then(|name| load(process, &name)).iter().for_each(|unit| activate(process, unit));
}

fn activate(process: &Process, unit: &Unit) {
    let state = State::read(process, &unit.name);
    if state.active == "activating" {
        State { active: "active".into(), ..state }.write(process, &unit.name);
        write(process, &unit.name, "systemd[1]", &format!("Started {}.", unit.description));
    }
}

/// One start of a unit.
struct Run<'a> {
    process: &'a Process,
    unit: &'a Unit,
    /// The first and the last lines of its programs, or why they could not start.
    log: Vec<String>,
    has_forked: bool,
}

impl Run<'_> {
    fn say(&self, words: &str) {
        write(self.process, &self.unit.name, "systemd[1]", &format!("{}: {words}", self.unit.name));
    }

    fn print(&mut self, who: &str, line: String) {
        write(self.process, &self.unit.name, who, &line);
        self.log.push(line);
        // The first line stays, because a long usage text can follow an error.
        if self.log.len() > REPORTED {
            self.log.remove(1);
        }
    }

    fn state(&self, active: &str) -> State {
        State { active: active.into(), since: self.process.now(), executor: self.process.pid(), ..State::default() }
    }

    async fn report(&self, node: &Services, phase: Phase) {
        let Unit { name, path, command, environment, .. } = self.unit;
        let program = command.first().map_or("", |path| shell::path::file_name(path)).to_owned();
        let variables = environment.iter().map(|(name, value)| format!("{name}={value}"));
        let (settings, log) = (command.iter().cloned().chain(variables).collect(), self.log.clone());
        node.report(OwnUnit { name: name.clone(), path: path.clone(), program, settings, phase, log }).await;
    }

    /// Runs the commands of the unit, and returns the exit code.
    async fn once(&mut self, node: &Services) -> i32 {
        let Self { process, unit, .. } = *self;
        self.state("activating").write(process, &unit.name);
        write(process, &unit.name, "systemd[1]", &format!("Starting {}...", unit.description));
        for name in IGNORED.iter().filter(|name| unit.setting(&format!("Service.{name}")).is_some()) {
            process.notice(format!(
                "Kubarium does not simulate the setting {name} of a unit: the service runs as without it."
            ));
        }
        if let Some((code, why)) = unit.obstacle(&|path| process.fs().exists(path)) {
            self.print("systemd[1]", why);
            return code;
        }
        self.report(node, Phase::Started).await;
        for line in unit.values("Service.ExecStartPre") {
            let code = self.execute(unit.command_of(line), false).await;
            if code != 0 && !line.starts_with('-') || State::read(process, &unit.name).stopping {
                self.say(&format!("Control process exited, code=exited, status={code}"));
                return code;
            }
        }
        self.has_forked = true;
        let code =
            self.execute(unit.command.clone(), !unit.notify && unit.setting("Service.Type") != Some("oneshot")).await;
        self.say(&format!("Main process exited, code=exited, status={code}"));
        // A service that ends after SIGTERM was successful.
        if code == 143 { 0 } else { code }
    }

    /// Runs a command with its output in the journal. If it `activates`, the unit is started as soon as the command is.
    async fn execute(&mut self, command: Vec<String>, activates: bool) -> i32 {
        let Self { process, unit, .. } = *self;
        let user = if unit.user.is_empty() {
            None
        } else {
            shell::Account::find(&process.fs(), &unit.user).map(|account| account.user)
        };
        if user.is_none() && !unit.user.is_empty() {
            self.print("systemd[1]", format!("{}: Failed to determine user credentials: No such process", unit.name));
            return 217;
        }
        let mut env = process.env.clone();
        env.extend(unit.environment.iter().cloned());
        let ((reader, writer), program) = (pipe(), command.first().cloned().unwrap_or_default());
        let child = match process.spawn_daemon(command, env, writer.clone(), writer) {
            Ok(child) => child,
            Err(error) => {
                self.print("systemd[1]", format!("{}: Failed to locate executable {program}: {error}", unit.name));
                return 203;
            }
        };
        user.into_iter().for_each(|user| child.run_as(user));
        State { pid: child.pid(), ..State::read(process, &unit.name) }.write(process, &unit.name);
        if activates {
            activate(process, unit);
        }
        let who = format!("{}[{}]", shell::path::file_name(&program), child.pid());
        while let Some(line) = next_line(&reader).await {
            let is_ready = line.contains("successfully notified init daemon");
            self.print(&who, line);
            if is_ready {
                activate(process, unit);
            }
        }
        child.wait().await.code
    }
}

async fn next_line(reader: &Reader) -> Option<String> {
    let line = reader.read_line(LINE_MAX).await.ok().flatten()?;
    Some(String::from_utf8_lossy(&line).trim_end().to_owned())
}
