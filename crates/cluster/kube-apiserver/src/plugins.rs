//! The enabled admission plugins and their settings (`pkg/kubeapiserver/options/plugins.go`).

use container_api::ADMISSION_PLUGINS;
use json::Value;
use sorted::SortedSet;

use crate::pod_security;
use kube_runtime::Invocation;

/// The plugin that kubeadm enables.
const OF_KUBEADM: &str = "NodeRestriction";

/// The plugins of an API server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Plugins {
    /// The names of the enabled plugins, in order. Every request looks up some of them.
    enabled: SortedSet<&'static str>,
    /// The backend of `ImagePolicyWebhook`, and whether images are allowed when it does not respond.
    pub(super) images: Option<(String, bool)>,
    pub(super) security: pod_security::Settings,
}

impl Default for Plugins {
    fn default() -> Self {
        Self::new(&[OF_KUBEADM.into()], &[])
    }
}

impl Plugins {
    /// The plugins that are enabled by default and with the flags.
    fn new(enabled: &[String], disabled: &[String]) -> Self {
        let is_in = |list: &[String], name: &str| list.iter().any(|known| known == name);
        let [usual, others] = ADMISSION_PLUGINS.map(str::split_whitespace);
        let usual = usual.filter(|name| !is_in(disabled, name) || is_in(enabled, name));
        let others = others.filter(|name| is_in(enabled, name));
        Self { enabled: usual.chain(others).collect(), images: None, security: pod_security::Settings::default() }
    }

    /// Reads the flags.
    ///
    /// # Errors
    /// A plugin is unknown, in the words of the real API server.
    pub(crate) fn read(invocation: &Invocation) -> Result<Self, String> {
        if invocation.arguments.is_empty() {
            return Ok(Self::default());
        }
        let mut wrong = Vec::new();
        let mut read = |flag: &str| {
            let given = invocation.flag(flag).unwrap_or_default().split(',').map(str::trim);
            let names: Vec<String> = given.filter(|name| !name.is_empty()).map(str::to_owned).collect();
            let is_known = |name: &&String| {
                ADMISSION_PLUGINS.iter().flat_map(|list| list.split_whitespace()).any(|plugin| plugin == *name)
            };
            let unknown = names.iter().filter(|name| !is_known(name));
            wrong.extend(unknown.map(|name| format!("{flag} plugin {name:?} is unknown")));
            names
        };
        let (enabled, disabled) = (read("enable-admission-plugins"), read("disable-admission-plugins"));
        let both: Vec<&str> = enabled.iter().filter(|name| disabled.contains(name)).map(String::as_str).collect();
        if !both.is_empty() {
            wrong.push(format!(
                "[{}] in enable-admission-plugins and disable-admission-plugins overlapped",
                both.join(" ")
            ));
        }
        if wrong.is_empty() { Ok(Self::new(&enabled, &disabled)) } else { Err(wrong.join(", ")) }
    }

    /// Reads the file of `--admission-control-config-file`, if an enabled plugin needs it.
    ///
    /// # Errors
    /// The problem in the file, in the words of the real API server.
    pub(crate) fn configure(&mut self, invocation: &Invocation) -> Result<(), String> {
        let read = |path: &str| -> Result<Value, String> {
            let text = String::from_utf8_lossy(invocation.read(path)?).into_owned();
            Ok(yaml::documents(&text)?.into_iter().next().unwrap_or_default())
        };
        let path = invocation.flag("admission-control-config-file");
        let failed = |why: String| format!("failed to read plugin config: {why}");
        let config = path.map_or(Ok(Value::Null), read).map_err(failed)?;
        let settings = |name: &str| {
            let mut own = config["plugins"].items().iter();
            let own = own.find(|plugin| plugin["name"] == name).cloned().unwrap_or_default();
            let Some(file) = own["path"].as_str() else { return Ok(own["configuration"].clone()) };
            // A path is relative to the file that contains it.
            let folder = path.and_then(|path| path.rsplit_once('/')).map_or("", |(folder, _)| folder);
            let place = if file.starts_with('/') { file.to_owned() } else { format!("{folder}/{file}") };
            read(&place).map_err(|why| failed(format!("unable to read admission control config file: {why}")))
        };
        let not_started = |name: &str, why: String| {
            format!("failed to initialize admission: couldn't init admission plugin \"{name}\": {why}")
        };
        if self.is_enabled("PodSecurity") {
            let own = pod_security::Settings::read(&settings("PodSecurity")?);
            self.security = own.map_err(|why| not_started("PodSecurity", why))?;
        }
        if !self.is_enabled("ImagePolicyWebhook") {
            return Ok(());
        }
        let initialize = |why: String| not_started("ImagePolicyWebhook", why);
        let settings = settings("ImagePolicyWebhook")?;
        let policy = &settings["imagePolicy"];
        let Some(kubeconfig) = policy["kubeConfigFile"].as_str() else {
            return Err(initialize("no config specified".into()));
        };
        let backend = read(kubeconfig).map_err(initialize)?;
        let server = backend["clusters"][0]["cluster"]["server"].text();
        self.images = Some((server.to_owned(), policy["defaultAllow"] == true));
        Ok(())
    }

    /// Whether a plugin is enabled.
    pub(crate) fn is_enabled(&self, name: &str) -> bool {
        self.enabled.contains(name)
    }
}
