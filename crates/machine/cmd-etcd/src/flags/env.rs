//! Flags from environment variables, such as `ETCDCTL_COMMAND_TIMEOUT` for `--command-timeout` (etcd:
//! pkg/flags/flag.go, `SetPflagsFromEnv`).

use sorted::{SortedMap, SortedSet};

use super::Flags;

/// Problems with environment variables.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EnvReport {
    /// Variables with our prefix that match no flag, as `NAME=value`. The tool only prints a warning.
    pub unrecognized: Vec<String>,
    /// A variable whose flag is also set. The tool exits with an error.
    pub conflict: Option<String>,
}

/// Sets inherited flags that are not on the command line from their variables. `known` are variables without a flag.
/// Invalid values are ignored, as upstream does.
pub fn apply_environment(
    flags: &mut Flags,
    prefix: &str,
    known: &[&str],
    env: &SortedMap<String, String>,
) -> EnvReport {
    let mut used = SortedSet::new();
    let mut shadowed = SortedSet::new();
    for name in flags.inherited().into_iter().map(|flag| flag.name) {
        let key = variable(prefix, name);
        if flags.changed(name) {
            shadowed.insert(key);
        } else if let Some(value) = env.get(&key).filter(|v| !v.is_empty()) {
            let _ = flags.set(name, value);
            used.insert(key);
        }
    }
    for name in known {
        let key = variable(prefix, name);
        if env.get(&key).is_some_and(|v| !v.is_empty()) {
            used.insert(key);
        }
    }
    let ours = format!("{prefix}_");
    let mut report = EnvReport::default();
    for (key, value) in env {
        if used.contains(key) {
            continue;
        }
        if shadowed.contains(key) {
            report.conflict = Some(key.clone());
            return report;
        }
        if key.starts_with(&ours) {
            report.unrecognized.push(format!("{key}={value}"));
        }
    }
    report
}

/// The variable of a flag: `ETCDCTL_COMMAND_TIMEOUT` for `command-timeout`.
pub fn variable(prefix: &str, flag: &str) -> String {
    format!("{prefix}_{}", flag.to_uppercase().replace('-', "_"))
}
