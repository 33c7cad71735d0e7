//! The configuration of Pod Security Admission, and the policy that results for a namespace.

use json::Value;

use kube_api::kinds::{POD_SECURITY_LABELS as LABELS, POD_SECURITY_LEVELS as LEVELS};

const MODES: [&str; 3] = ["enforce", "audit", "warn"];

/// The settings of the whole cluster: a PodSecurityConfiguration in the file of `--admission-control-config-file`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Settings {
    /// The values for namespaces without a label, by the label's name without its prefix.
    pub(super) defaults: Vec<(String, String)>,
    /// The exempt ones.
    pub(super) namespaces: Vec<String>,
    pub(super) users: Vec<String>,
    pub(super) runtime_classes: Vec<String>,
}

impl Settings {
    /// Reads the configuration (`admission/api/validation`).
    pub(super) fn read(config: &Value) -> Result<Self, String> {
        let mut defaults = Vec::new();
        for (name, value) in config["defaults"].as_object().into_iter().flatten() {
            let Some(value) = value.as_str().filter(|value| !value.is_empty()) else { continue };
            if MODES.contains(&name.as_str()) && !LEVELS.contains(&value) {
                return Err(format!("defaults.{name}: Invalid value: {value:?}: must be one of {}", LEVELS.join(", ")));
            }
            defaults.push((name.to_string(), value.to_owned()));
        }
        let [namespaces, users, runtime_classes] = ["namespaces", "usernames", "runtimeClasses"].map(|list| {
            let all = config["exemptions"][list].items().iter();
            all.filter_map(Value::as_str).map(str::to_owned).collect::<Vec<_>>()
        });
        Ok(Self { defaults, namespaces, users, runtime_classes })
    }

    /// The policy of a namespace with these labels (`PolicyToEvaluate`).
    pub(super) fn policy(&self, labels: &Value, mode: &str) -> Policy {
        let text = |name: &str| {
            let usual = self.defaults.iter().find(|(known, _)| known == name).map(|(_, value)| value.as_str());
            labels.get(format!("{LABELS}{name}")).and_then(Value::as_str).or(usual)
        };
        // An invalid level counts as the strictest one.
        let level = |level: &str| LEVELS.iter().position(|known| *known == level).unwrap_or(2);
        Policy {
            level: text(mode).map_or(0, level),
            version: text(&format!("{mode}-version")).unwrap_or("latest").to_owned(),
        }
    }

    /// The policy for warnings. Without its own label, it is at least as strict as the label `enforce`.
    pub(super) fn warnings(&self, labels: &Value) -> Policy {
        let has = |mode: &str| labels.get(format!("{LABELS}{mode}")).is_some();
        let (warn, enforce) = (self.policy(labels, "warn"), self.policy(labels, "enforce"));
        if !has("warn") && has("enforce") && enforce.level > warn.level { enforce } else { warn }
    }
}

/// A level and a version, such as `restricted:latest`.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Policy {
    pub(super) level: usize,
    pub(super) version: String,
}

impl Policy {
    pub(super) fn name(&self) -> String {
        format!("{}:{}", LEVELS[self.level], self.version)
    }
}
