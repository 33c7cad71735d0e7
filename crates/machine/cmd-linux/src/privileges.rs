//! How tools refuse an ordinary user, where no file permission does it for them. Each function returns the exit code of
//! a refusal, or `None` if the command may go on.

use shell::Process;

fn refuse(process: &Process, code: i32, message: &str) -> Option<i32> {
    (process.user().uid != 0).then(|| process.eprint(format!("{message}\n"))).map(|()| code)
}

/// As on a machine without polkit (systemd: `src/systemctl`).
pub fn systemctl(process: &Process, command: &str, unit: Option<String>) -> Option<i32> {
    match (command, unit) {
        ("start" | "stop" | "restart" | "reload" | "reload-or-restart" | "try-restart", Some(unit)) => {
            let advice = format!("See system logs and 'systemctl status {unit}' for details.");
            refuse(process, 4, &format!("Failed to {command} {unit}: Access denied\n{advice}"))
        }
        ("enable" | "disable" | "mask" | "unmask", Some(_)) => {
            refuse(process, 1, &format!("Failed to {command} unit: Access denied"))
        }
        ("kill", Some(unit)) => refuse(process, 1, &format!("Failed to kill unit {unit}: Access denied")),
        ("daemon-reload" | "daemon-reexec", _) => refuse(process, 1, "Reload daemon failed: Access denied"),
        ("reboot", _) => refuse(process, 1, "Call to Reboot failed: Access denied"),
        ("poweroff", _) => refuse(process, 1, "Call to PowerOff failed: Access denied"),
        ("halt", _) => refuse(process, 1, "Call to Halt failed: Access denied"),
        _ => None,
    }
}

/// apt cannot take its locks (`apt-pkg/deb/debsystem.cc`), and `apt-mark` cannot run dpkg.
pub fn apt(process: &Process, command: &str) -> Option<i32> {
    let message = match command {
        "update" => {
            "E: Could not open lock file /var/lib/apt/lists/lock - open (13: Permission denied)\n\
             E: Unable to lock directory /var/lib/apt/lists/"
        }
        "install" | "reinstall" | "upgrade" | "full-upgrade" | "dist-upgrade" | "remove" | "purge" | "autoremove" => {
            "E: Could not open lock file /var/lib/dpkg/lock-frontend - open (13: Permission denied)\n\
             E: Unable to acquire the dpkg frontend lock (/var/lib/dpkg/lock-frontend), are you root?"
        }
        "hold" | "unhold" => "E: Executing dpkg failed. Are you root?",
        _ => return None,
    };
    refuse(process, 100, message)
}

pub fn iptables(process: &Process) -> Option<i32> {
    let tool = format!("{} v{} (nf_tables)", shell::options::name(process), program::versions::IPTABLES);
    refuse(process, 4, &format!("{tool}: Could not fetch rule set generation id: Permission denied (you must be root)"))
}
