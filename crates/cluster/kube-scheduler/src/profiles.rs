//! The configuration of kube-scheduler: profiles with their plugins, and leader election
//! (`pkg/scheduler/apis/config/v1`).

use json::Value;
use kube_api::Words;
use kube_runtime::Invocation;

const API: &str = "kubescheduler.config.k8s.io/v1";
const FIELDS: &str = "apiVersion kind parallelism leaderElection clientConnection healthzBindAddress metricsBindAddress \
    enableProfiling enableContentionProfiling percentageOfNodesToScore podInitialBackoffSeconds podMaxBackoffSeconds \
    profiles extenders delayCacheUntilActive";

/// The scoring strategy of `NodeResourcesFit`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Strategy {
    /// Whether it is `MostAllocated`, which prefers fuller nodes.
    pub(super) packs: bool,
    /// The resources with their weights.
    pub(super) resources: Vec<(String, i64)>,
}

/// A profile, which applies to the pods that name it.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Profile {
    name: String,
    plugins: Value,
    pub(super) strategy: Strategy,
}

/// The configuration of a scheduler.
#[derive(Clone, Debug)]
pub(super) struct Profiles {
    all: Vec<Profile>,
    /// Whether it uses leader election, and the name of the lease.
    pub(super) elects: bool,
    pub(super) lease: Words,
    /// The path of its kubeconfig. With `--config`, the flag `--kubeconfig` is ignored.
    pub(super) kubeconfig: Option<String>,
}

impl Default for Profile {
    fn default() -> Self {
        Self::read(&Value::Null)
    }
}

impl Default for Profiles {
    fn default() -> Self {
        Self { all: vec![Profile::default()], elects: true, lease: "kube-scheduler".into(), kubeconfig: None }
    }
}

impl Profile {
    fn read(value: &Value) -> Self {
        let settings = value["pluginConfig"].items().iter();
        let fit = settings
            .filter(|setting| setting["name"] == "NodeResourcesFit")
            .map(|setting| &setting["args"]["scoringStrategy"])
            .next();
        let resource = |plugin_config: &Value| {
            Some((plugin_config["name"].as_str()?.to_owned(), plugin_config["weight"].as_i64().unwrap_or(1).max(1)))
        };
        let resources: Vec<_> =
            fit.and_then(|fit| fit["resources"].as_array()).into_iter().flatten().filter_map(resource).collect();
        let resources = match resources.is_empty() {
            true => ["cpu", "memory"].map(|name| (name.to_owned(), 1)).into(),
            false => resources,
        };
        Self {
            name: value["schedulerName"].as_str().unwrap_or("default-scheduler").to_owned(),
            plugins: value["plugins"].clone(),
            strategy: Strategy { packs: fit.is_some_and(|fit| fit["type"] == "MostAllocated"), resources },
        }
    }

    /// The settings of a plugin at an extension point: its weight if it is enabled, and whether it is disabled.
    fn configured(&self, point: &str, plugin: &str) -> (Option<i64>, bool) {
        let find = |list: &str, names: &[&str]| {
            let mut all = self.plugins[point][list].items().iter();
            all.rfind(|plugin_config| plugin_config["name"].as_str().is_some_and(|name| names.contains(&name))).cloned()
        };
        let enabled = find("enabled", &[plugin]).map(|plugin_config| plugin_config["weight"].as_i64().unwrap_or(0));
        (enabled, find("disabled", &[plugin, "*"]).is_some())
    }

    /// The weight of a scoring plugin, by default `usual`; `None` if it is disabled.
    pub(super) fn weight(&self, plugin: &str, usual: i64) -> Option<i64> {
        for point in ["score", "multiPoint"] {
            match self.configured(point, plugin) {
                (Some(weight), _) => return Some(if weight > 0 { weight } else { usual }),
                (None, true) => return None,
                _ => {}
            }
        }
        Some(usual)
    }

    /// Whether a filter plugin is enabled.
    pub(super) fn filters(&self, plugin: &str) -> bool {
        let configured = ["filter", "multiPoint"].map(|point| self.configured(point, plugin));
        let decides = configured.iter().find(|(enabled, disabled)| enabled.is_some() || *disabled);
        decides.is_none_or(|(enabled, _)| enabled.is_some())
    }
}

impl Profiles {
    /// The profile with this name.
    pub(super) fn find(&self, name: &str) -> Option<&Profile> {
        self.all.iter().find(|profile| profile.name == name)
    }

    /// Reads the flags and the file of `--config`.
    ///
    /// # Errors
    /// The problem, in the words of the real scheduler.
    pub(super) fn read(invocation: &Invocation) -> Result<Self, String> {
        let elects = invocation.switch("leader-elect") != Some(false);
        let Some(path) = invocation.flag("config") else {
            return Ok(Self {
                elects,
                kubeconfig: invocation.flag("kubeconfig").map(str::to_owned),
                ..Self::default()
            });
        };
        let text = String::from_utf8_lossy(invocation.read(path)?).into_owned();
        let config = yaml::documents(&text)?.into_iter().next().unwrap_or_default();
        match (config["apiVersion"].as_str(), config["kind"].as_str()) {
            (Some(API), Some("KubeSchedulerConfiguration")) => {}
            (_, None) => return Err(format!("Object 'Kind' is missing in '{}'", text.trim_end())),
            (version, Some(kind)) => {
                let version = version.unwrap_or_default();
                return Err(format!(
                    "no kind {kind:?} is registered for version {version:?} in scheme \"pkg/scheduler/apis/config/scheme/scheme.go:29\""
                ));
            }
        }
        let mut fields = config.as_object().into_iter().flatten().map(|(name, _)| name);
        if let Some(unknown) = fields.find(|name| !FIELDS.split_whitespace().any(|known| known == *name)) {
            return Err(format!("strict decoding error: unknown field {unknown:?}"));
        }
        let identity = config["clientConnection"]["kubeconfig"].as_str().filter(|path| !path.is_empty());
        let election = &config["leaderElection"];
        let all: Vec<Profile> = config["profiles"].items().iter().map(Profile::read).collect();
        for (index, profile) in all.iter().enumerate() {
            if all[..index].iter().any(|other| other.name == profile.name) {
                return Err(format!("profiles[{index}].schedulerName: Duplicate value: {:?}", profile.name));
            }
        }
        Ok(Self {
            all: if all.is_empty() { vec![Profile::default()] } else { all },
            kubeconfig: identity.map(str::to_owned),
            elects: election["leaderElect"].as_bool().unwrap_or(elects),
            lease: election["resourceName"].as_str().unwrap_or("kube-scheduler").to_owned().into(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(config: &str) -> Result<Profiles, String> {
        let arguments = ["kube-scheduler", "--config=/conf"].map(str::to_owned).into();
        let files = [("/conf".to_owned(), config.into())].into();
        Profiles::read(&Invocation { arguments, files, ..Invocation::default() })
    }

    #[test]
    fn scheduler_profile_disables_plugins_and_sets_their_weight() {
        let text = "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\nprofiles:\n\
            - schedulerName: plain\n  plugins:\n    score:\n      disabled: [{ name: '*' }]\n\
            \x20     enabled: [{ name: NodeAffinity, weight: 7 }]\n    filter:\n      disabled: [{ name: TaintToleration }]\n";
        let profiles = read(text).expect("it is good");
        let profile = profiles.find("plain").expect("it is there");
        assert_eq!((profile.weight("NodeAffinity", 2), profile.weight("InterPodAffinity", 2)), (Some(7), None));
        assert!(!profile.filters("TaintToleration") && profile.filters("NodeName"));
        assert!(profiles.find("default-scheduler").is_none(), "its own profile is gone with the list");
        let wrong = read(&text.replace("profiles", "profilez")).expect_err("there is no such field");
        assert_eq!(wrong, "strict decoding error: unknown field \"profilez\"");
    }
}
