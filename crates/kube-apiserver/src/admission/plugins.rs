//! The enabled admission plugins (`--enable-admission-plugins`, `--disable-admission-plugins`), and those plugins that
//! are disabled by default (`pkg/kubeapiserver/options/plugins.go`).

use json::Value;

use super::{forbidden, security};
use crate::write::Context;
use container_api::ADMISSION_PLUGINS;
use kube_api::Status;
use kube_runtime::Invocation;
use sorted::SortedSet;

/// The plugin that kubeadm enables.
const OF_KUBEADM: &str = "NodeRestriction";
const NODE_SELECTOR: &str = "scheduler.alpha.kubernetes.io/node-selector";

/// The plugins of an API server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Plugins {
    /// The names of the enabled plugins, in order. Every request looks up some of them.
    enabled: SortedSet<&'static str>,
    /// The backend of `ImagePolicyWebhook`, and whether images are allowed when it does not respond.
    images: Option<(String, bool)>,
    pub(super) security: security::Settings,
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
        Self { enabled: usual.chain(others).collect(), images: None, security: security::Settings::default() }
    }

    /// Reads the flags.
    ///
    /// # Errors
    /// A plugin is unknown, in the words of the real API server.
    pub(in super::super) fn read(invocation: &Invocation) -> Result<Self, String> {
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
    pub(in super::super) fn configure(&mut self, invocation: &Invocation) -> Result<(), String> {
        let read = |path: &str| -> Result<Value, String> {
            let text = String::from_utf8_lossy(invocation.read(path)?).into_owned();
            Ok(yaml::documents(&text)?.into_iter().next().unwrap_or_default())
        };
        let path = invocation.flag("admission-control-config-file");
        let failed = |why: String| format!("failed to read plugin config: {why}");
        let config = path.map_or(Ok(Value::Null), read).map_err(failed)?;
        let settings = |name: &str| {
            let mut own = config["plugins"].as_array().into_iter().flatten();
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
            let own = security::Settings::read(&settings("PodSecurity")?);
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
        let server = backend["clusters"][0]["cluster"]["server"].as_str().unwrap_or_default();
        self.images = Some((server.to_owned(), policy["defaultAllow"] == true));
        Ok(())
    }

    /// Whether a plugin is enabled.
    pub(in super::super) fn is_enabled(&self, name: &str) -> bool {
        self.enabled.contains(name)
    }
}

/// Applies those plugins to a new pod that are disabled by default.
pub(super) fn admit_pod(context: &Context, pod: &mut Value) -> Result<(), Status> {
    let plugins = &context.config.plugins;
    let name = pod["metadata"]["name"].as_str().unwrap_or_default().to_owned();
    if plugins.is_enabled("AlwaysPullImages") {
        for list in ["initContainers", "containers"] {
            let containers = pod["spec"].get_mut(list).and_then(Value::as_array_mut);
            containers.into_iter().flatten().for_each(|container| container["imagePullPolicy"] = "Always".into());
        }
    }
    if plugins.is_enabled("PodNodeSelector") {
        let namespace = pod["metadata"]["namespace"].as_str().unwrap_or_default();
        let namespace = context.cache.get(&format!("/registry/namespaces/{namespace}"));
        let wanted = namespace.and_then(|namespace| namespace.annotation(NODE_SELECTOR)).unwrap_or_default();
        for (label, value) in wanted.split(',').filter_map(|pair| pair.split_once('=')) {
            let (label, value) = (label.trim(), value.trim());
            let own = &pod["spec"]["nodeSelector"][label];
            if !own.is_null() && own != value {
                return Err(forbidden(
                    "pods",
                    &name,
                    "pod node label selector conflicts with its namespace node label selector",
                ));
            }
            pod["spec"]["nodeSelector"][label] = value.into();
        }
    }
    let is_mirror = !pod["metadata"]["annotations"]["kubernetes.io/config.mirror"].is_null();
    if let Some((server, false)) = plugins.images.as_ref().filter(|_| !is_mirror) {
        let host = server.split_once("://").map_or(server.as_str(), |(_, rest)| rest);
        let host = host.split(['/', ':']).next().unwrap_or_default();
        let why = match host.parse::<std::net::IpAddr>() {
            Ok(_) => format!("dial tcp {host}: connect: connection refused"),
            Err(_) => format!("dial tcp: lookup {host}: no such host"),
        };
        return Err(forbidden("pods", &name, &format!("Post \"{server}?timeout=30s\": {why}")));
    }
    Ok(())
}

/// Rejects the external IPs of a Service if `DenyServiceExternalIPs` is enabled.
pub(super) fn admit_service(context: &Context, value: &Value) -> Result<(), Status> {
    let has = !value["spec"]["externalIPs"].as_array().is_none_or(Vec::is_empty);
    if !has || !context.config.plugins.is_enabled("DenyServiceExternalIPs") {
        return Ok(());
    }
    let name = value["metadata"]["name"].as_str().unwrap_or_default();
    Err(forbidden("services", name, "Use of external IPs is denied by admission control."))
}
