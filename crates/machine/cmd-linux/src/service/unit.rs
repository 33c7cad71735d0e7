//! The units of this machine and their states.

use machine_api::node::{ActiveState, Service, Status};
use machine_api::{Disk, LOADED_UNITS, Unit};
use program::Services;
use shell::{Files, Process};

/// The full names of the services that have a unit file, sorted.
pub fn installed(files: &Files) -> Vec<String> {
    let entries = DIRECTORIES.iter().flat_map(|directory| files.list(directory).unwrap_or_default());
    let mut names: Vec<String> = entries.map(|(name, _)| name).filter(|name| name.ends_with(".service")).collect();
    names.sort();
    names.dedup();
    names
}

/// The full name of a unit: `etcd.service` for `etcd`.
pub fn full_name(name: &str) -> String {
    // systemctl escapes slashes (`unit_name_mangle`).
    let name = name.replace('/', "-");
    if name.contains('.') { name } else { format!("{name}.service") }
}

struct OfMachine(Files);

impl Disk for OfMachine {
    fn read(&self, path: &str) -> Option<String> {
        Some(String::from_utf8_lossy(&self.0.read(path).ok()?).into_owned())
    }

    fn list(&self, directory: &str) -> Vec<String> {
        self.0.list(directory).unwrap_or_default().into_iter().map(|(name, _)| name).collect()
    }
}

/// A unit as systemd has loaded it, or else as it is on the disk; `None` if there is none.
pub fn load(process: &Process, name: &str) -> Option<Unit> {
    Unit::in_effect(&OfMachine(process.fs()), &full_name(name))
}

/// A unit as it is on the disk.
pub fn on_disk(process: &Process, name: &str) -> Option<Unit> {
    Unit::load(&OfMachine(process.fs()), name)
}

/// The names of the units that systemd keeps in memory.
pub fn loaded(process: &Process) -> Vec<String> {
    OfMachine(process.fs()).list(LOADED_UNITS)
}

/// Reads the files of a unit into systemd's memory. Later changes in them do not count until this happens again.
pub fn reload(process: &Process, name: &str) {
    unload(process, name);
    let (Some(unit), disk) = (on_disk(process, name), OfMachine(process.fs().as_root())) else { return };
    for path in unit.drop_ins.iter().chain([&unit.path]) {
        let text = disk.read(path).unwrap_or_default();
        // If the disk is full, the files themselves count.
        let _ = disk.0.with(|files| files.refresh(&format!("{LOADED_UNITS}/{name}{path}"), text));
    }
}

/// Forgets a unit, as systemd does with one that is neither enabled, running nor failed (`unit_may_gc`).
pub fn unload(process: &Process, name: &str) {
    let _ = process.fs().as_root().remove_all(&format!("{LOADED_UNITS}/{name}"));
}

/// The link that enables a unit.
pub fn wanted(unit: &Unit) -> String {
    format!("/etc/systemd/system/multi-user.target.wants/{}", unit.name)
}

/// The directories of unit files. Those of the administrator take precedence.
pub const DIRECTORIES: [&str; 2] = ["/etc/systemd/system", "/lib/systemd/system"];

/// The host name of this machine.
pub fn hostname(process: &Process) -> String {
    let name = process.fs().read("/etc/hostname").unwrap_or_default();
    String::from_utf8_lossy(&name).trim().to_owned()
}

/// The state of a started unit.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct State {
    /// `activating`, `active`, `inactive` or `failed`.
    pub active: String,
    pub pid: u32,
    /// In microseconds since the start of the machine.
    pub since: u64,
    pub code: i32,
    /// Whether the unit is being stopped by a command, so that it is not restarted.
    pub stopping: bool,
    /// Whether systemd waits before it restarts the program.
    pub waits: bool,
    /// The process that supervises the program.
    pub executor: u32,
    /// Whether the last start got as far as `ExecStart`.
    pub has_forked: bool,
}

fn state_path(name: &str) -> String {
    format!("{}/{name}", machine_api::UNIT_STATES)
}

impl State {
    /// The state of a service that runs in the simulation.
    pub async fn of_service(node: &Services, service: Service) -> State {
        let never_started = Status { state: ActiveState::Inactive, since: 0, code: 0, last_pid: 0 };
        let Status { state, since, code, .. } = node.status(service).await.unwrap_or(never_started);
        let (active, pid) = match state {
            ActiveState::Active { pid } => ("active", pid),
            ActiveState::Activating | ActiveState::Booting => ("activating", 0),
            ActiveState::Inactive => ("inactive", 0),
        };
        State {
            active: active.to_owned(),
            pid,
            since,
            code,
            waits: state == ActiveState::Activating,
            ..State::default()
        }
    }

    pub fn read(process: &Process, name: &str) -> State {
        let content = process.fs().read(&state_path(name)).unwrap_or_default();
        Self::parse(&String::from_utf8_lossy(&content))
    }

    /// Parses the output of [`State::write`].
    fn parse(text: &str) -> State {
        let mut fields = text.split(' ');
        let mut next = || fields.next().unwrap_or_default();
        State {
            active: Some(next()).filter(|active| !active.is_empty()).unwrap_or("inactive").to_owned(),
            pid: next().parse().unwrap_or(0),
            since: next().parse().unwrap_or(0),
            code: next().parse().unwrap_or(0),
            stopping: next() == "stopping",
            waits: next() == "true",
            executor: next().parse().unwrap_or(0),
            has_forked: next() == "true",
        }
    }

    pub fn write(&self, process: &Process, name: &str) {
        let State { active, pid, since, code, waits, executor, has_forked, .. } = self;
        let stopping = if self.stopping { "stopping" } else { "-" };
        let text = format!("{active} {pid} {since} {code} {stopping} {waits} {executor} {has_forked}");
        // If the disk is full, the state is lost.
        let _ = process.fs().mkdir_all(machine_api::UNIT_STATES);
        let _ = process.fs().write(&state_path(name), text);
    }

    pub fn is_up(&self) -> bool {
        matches!(self.active.as_str(), "active" | "activating")
    }
}

/// The journal file of a unit.
pub fn journal(name: &str) -> String {
    format!("/var/log/journal/{name}.log")
}

/// On a machine whose processes are gone, forgets which units were running, and returns their names.
pub fn take_running_units(files: &shell::Files) -> Vec<String> {
    let was_running = |name: &String| {
        let state = State::parse(&program::resolver::text(files, &state_path(name)));
        state.is_up() && files.remove_file(&state_path(name)).is_ok()
    };
    files
        .list(machine_api::UNIT_STATES)
        .unwrap_or_default()
        .into_iter()
        .map(|(name, _)| name)
        .filter(was_running)
        .collect()
}
