//! The files that a kubelet reads when it starts: its unit with the command line, and its
//! configuration. If they are invalid, the kubelet exits with the message of the real one
//! (`cmd/kubelet/app/server.go`).

use super::eviction::Thresholds;
use crate::containerd;
use certificate::Certificate;
use json::{Value, json};
use kube_runtime::connection::{Access, Machine};
use kube_runtime::invocation::NO_CERTIFICATES;
use kube_runtime::invocation::after_flag;
use kube_runtime::{Invocation, flags};
use machine_api::Unit;
use machine_api::node::Service;
use net::Bytes;
use protocol::{Quirk, Revision};
use sorted::SortedMap;

/// The CA that pods get. A real kubelet takes it from the ConfigMap `kube-root-ca.crt`.
const AUTHORITY: &str = "/etc/kubernetes/pki/ca.crt";

/// The files of the node that affect its start, by path. Files that only need to exist are empty.
#[derive(Clone, Debug, Default)]
pub(super) struct Disk {
    /// The files with the command line from the unit.
    pub(super) process: Invocation,
    /// Why systemd cannot start the unit.
    pub(super) obstacle: Option<Failure>,
    /// Whether containerd is known not to run.
    pub(super) lacks_runtime: bool,
    /// The configuration of the pod network, if there is a valid one.
    pub(super) network: Option<Value>,
}

impl machine_api::Disk for Disk {
    fn read(&self, path: &str) -> Option<String> {
        self.process.files.get(path).map(Bytes::to_lossy)
    }

    fn list(&self, directory: &str) -> Vec<String> {
        self.inside(directory).filter_map(|(path, _)| path.rsplit('/').next()).map(str::to_owned).collect()
    }
}

/// The exit code and the message of a failed start.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Failure {
    pub(super) code: i32,
    pub(super) words: String,
}

/// The settings in a kubelet's configuration that affect pods.
#[derive(Clone, Debug, Default)]
pub(super) struct Settings {
    /// The whole configuration, with drop-ins and flags.
    pub(super) all: Value,
    /// `staticPodPath`, without a slash at its end.
    pub(super) manifest_folder: Option<String>,
    /// `clusterDNS`
    pub(super) dns: Vec<String>,
    /// `clusterDomain`
    pub(super) domain: String,
    /// `maxPods`
    pub(super) max_pods: u64,
    /// The cluster's CA certificate, which every pod gets.
    pub(super) authority: Vec<u8>,
    /// `evictionHard`
    pub(super) thresholds: Thresholds,
    /// `serverTLSBootstrap`
    pub(super) signs_serving: bool,
    /// The certificate in `tlsCertFile`.
    pub(super) certificate: Option<Certificate>,
    /// `allowedUnsafeSysctls`
    pub(super) sysctls: Vec<String>,
    /// `seccompDefault`
    pub(super) seccomp_default: bool,
    /// `staticPodURL`
    pub(super) pod_url: String,
    /// `readOnlyPort`
    pub(super) read_only_port: Option<u16>,
    /// `authentication` and `authorization`
    pub(super) access: Access,
    /// The name servers for pods that do not use the cluster's (`resolvConf`).
    pub(super) resolver: String,
}

pub(super) fn failed(why: &str) -> Failure {
    Failure { code: 1, words: format!("\"command failed\" err={why:?}") }
}

impl Disk {
    /// The files of the machine with this address.
    pub(super) fn new(files: SortedMap<String, Bytes>, address: &str) -> Self {
        let machine =
            Machine { address: address.to_owned(), hosts: files.get("/etc/hosts").cloned().unwrap_or_default() };
        let mut disk = Self { process: Invocation { files, machine, ..Invocation::default() }, ..Self::default() };
        let unit = Unit::in_effect(&disk, Service::Kubelet.unit()).unwrap_or_default();
        let refusal = unit.bad_setting().map(|why| (1, format!("kubelet.service: {why}")));
        let missing = unit.command.first().filter(|program| !disk.has(program)).map(|program| {
            let why = "No such file or directory";
            let locate = format!("kubelet.service: Unable to locate executable '{program}': {why}");
            (203, format!("{locate}\nkubelet.service: Failed at step EXEC spawning {program}: {why}"))
        });
        let obstacle = refusal.or_else(|| unit.obstacle(&|path| disk.has(path))).or(missing);
        disk.obstacle = obstacle.map(|(code, words)| Failure { code, words });
        (disk.network, disk.process.arguments) = (super::cni::load(&disk), unit.command);
        disk
    }

    /// Replaces a file of the pod network, or removes it without `content`.
    pub(super) fn replace(&mut self, path: &str, content: Option<&[u8]>) {
        match content {
            Some(content) => self.process.files.insert(path.to_owned(), content.into()),
            None => self.process.files.remove(path),
        };
        self.network = super::cni::load(self);
    }

    pub(super) fn has(&self, path: &str) -> bool {
        self.process.files.contains_key(path)
    }

    pub(super) fn file(&self, path: &str) -> Option<&[u8]> {
        self.process.files.get(path).map(Bytes::as_slice)
    }

    /// The files in a directory, by path.
    pub(super) fn inside<'a>(&'a self, folder: &'a str) -> impl Iterator<Item = (&'a str, &'a [u8])> {
        let is_inside =
            |path: &str| path.strip_prefix(folder.trim_end_matches('/')).is_some_and(|rest| rest.starts_with('/'));
        self.process
            .files
            .iter()
            .filter(move |(path, _)| is_inside(path))
            .map(|(path, content)| (path.as_str(), content.as_slice()))
    }

    /// The configuration of containerd. It does not start with an invalid one.
    pub(super) fn runtime(&self) -> containerd::Settings {
        containerd::Settings::of(self.file(containerd::CONFIG)).unwrap_or_default()
    }

    pub(super) fn command_line(&self) -> Vec<&str> {
        self.process.arguments.iter().map(String::as_str).collect()
    }

    /// The version of the program. It is in the executable if a package has replaced it.
    pub(super) fn version(&self) -> Option<String> {
        let program = String::from_utf8_lossy(self.file(self.process.arguments.first()?)?).into_owned();
        let version = program.lines().last().filter(|line| line.starts_with('v'));
        version.map(str::to_owned)
    }

    pub(super) fn document(&self, path: &str) -> Result<Value, String> {
        let text = String::from_utf8_lossy(self.file(path).unwrap_or_default()).into_owned();
        let documents = yaml::documents(&text)?;
        Ok(documents.into_iter().next().unwrap_or_default())
    }

    /// The command line without `--pod-infra-container-image`, if this kubelet accepts it. The flag has no effect, and
    /// Kubernetes 1.35 removed it (pull request 133779).
    fn checked_arguments(&self, revision: Revision) -> Vec<String> {
        let minor = self.version().and_then(|version| version.split('.').nth(1)?.parse::<u32>().ok());
        let has_flag = minor.is_some_and(|minor| minor < 35) || revision.keeps(Quirk::LenientKubelet);

        let mut checked = Vec::new();
        let mut words = self.process.arguments.iter();
        while let Some(word) = words.next() {
            match after_flag(word, "pod-infra-container-image").filter(|_| has_flag) {
                Some("") => _ = words.next(),
                Some(value) if value.starts_with('=') => {}
                _ => checked.push(word.clone()),
            }
        }
        checked
    }

    /// Reads the command line and the configuration, in the order of the real kubelet.
    pub(super) fn start(&self, revision: Revision) -> Result<Settings, Failure> {
        self.obstacle.clone().map_or(Ok(()), Err)?;
        flags::check("kubelet", &self.checked_arguments(revision))
            .map_err(|why| failed(&format!("failed to parse kubelet flag: {why}")))?;
        let config = self.with_options(match self.process.given("config") {
            Some(path) => self.configuration(path)?,
            // The flags have older defaults than the file (`applyLegacyDefaults`).
            None => json!({ "authentication": { "anonymous": { "enabled": true }, "webhook": { "enabled": false } },
                "authorization": { "mode": "AlwaysAllow" }, "readOnlyPort": 10_255 }),
        });
        self.check_options(&config, revision)?;
        let access = self.access(&config)?;
        self.check_runtime(&config)?;
        let certificate = self.serving_certificate(&config)?;
        Ok(self.settings(config, access, certificate))
    }

    /// The certificate in `tlsCertFile`, which needs the key in `tlsPrivateKeyFile`.
    fn serving_certificate(&self, config: &Value) -> Result<Option<Certificate>, Failure> {
        let paths = ["tlsCertFile", "tlsPrivateKeyFile"].map(|setting| config[setting].text());
        if paths == ["", ""] {
            return Ok(None);
        }

        let load = || certificate::tls::key_pair(self.process.read(paths[0])?, self.process.read(paths[1])?);
        load()
            .map(Some)
            .map_err(|why| Failure { code: 1, words: format!("\"Failed to listen and serve\" err={why:?}") })
    }

    fn configuration(&self, path: &str) -> Result<Value, Failure> {
        let wrong = |why: &str| {
            failed(&format!(
                "failed to load kubelet config file, path: {path}, error: failed to load Kubelet config file {path}, error {why}"
            ))
        };
        if !self.has(path) {
            let why = format!("open {path}: no such file or directory");
            return Err(wrong(&format!("failed to read kubelet config file \"{path}\", error: {why}")));
        }
        let config = self.document(path).map_err(|why| wrong(&format!("failed to decode: {why}")))?;
        let (version, kind) = (config["apiVersion"].as_str(), config["kind"].as_str());
        if (version, kind) != (Some("kubelet.config.k8s.io/v1beta1"), Some("KubeletConfiguration")) {
            let (version, kind) = (version.unwrap_or_default(), kind.unwrap_or_default());
            let why = match kind {
                "" => "Object 'Kind' is missing".to_owned(),
                _ => format!("no kind \"{kind}\" is registered for version \"{version}\""),
            };
            return Err(wrong(&format!("failed to decode: {why}")));
        }
        super::options::check_types(&config).map_err(|why| wrong(&format!("failed to decode: {why}")))?;
        Ok(config)
    }

    fn access(&self, config: &Value) -> Result<Access, Failure> {
        let authentication = &config["authentication"];
        let mut authorities = Vec::new();
        if let Some(path) = authentication["x509"]["clientCAFile"].as_str().filter(|path| !path.is_empty()) {
            let wrong = |why: &str| {
                failed(&format!(
                    "failed to construct kubelet dependencies: unable to load client CA file {path}: {why}"
                ))
            };
            authorities = Certificate::read_all(self.process.read(path).map_err(|why| wrong(&why))?);
            if authorities.is_empty() {
                return Err(wrong(&format!("error creating pool from {path}: {NO_CERTIFICATES}")));
            }
        }
        Ok(Access {
            authorities,
            allows_anonymous: authentication["anonymous"]["enabled"] == true,
            ignores_tokens: authentication["webhook"]["enabled"] == false,
            allows_everything: config["authorization"]["mode"] == "AlwaysAllow",
            certificate: None,
        })
    }

    fn check_runtime(&self, config: &Value) -> Result<(), Failure> {
        let socket = config["containerRuntimeEndpoint"].as_str().filter(|socket| !socket.is_empty());
        let socket = socket.unwrap_or("unix:///run/containerd/containerd.sock");
        if self.lacks_runtime || !socket.ends_with(super::RUNTIME_SOCKET) {
            let path = socket.trim_start_matches("unix://");
            let why = format!("dial unix {path}: connect: no such file or directory");
            return Err(failed(&format!(
                "failed to run Kubelet: validate service connection: validate CRI v1 runtime API for endpoint \"{socket}\": \
                 rpc error: code = Unavailable desc = connection error: desc = \"transport: Error while dialing: {why}\""
            )));
        }
        Ok(())
    }

    /// The settings from its configuration.
    fn settings(&self, config: Value, access: Access, certificate: Option<Certificate>) -> Settings {
        let servers = config["clusterDNS"].items().iter();
        let servers: Vec<String> = servers.filter_map(|server| server.as_str().map(str::to_owned)).collect();
        let resolver =
            self.file(config["resolvConf"].as_str().unwrap_or("/etc/resolv.conf")).map(String::from_utf8_lossy);
        let lines = resolver.iter().flat_map(|text| text.lines());
        let resolver: String = lines
            .filter(|line| line.starts_with("nameserver") || line.starts_with("search"))
            .flat_map(|line| [line, "\n"])
            .collect();
        let configured = config["allowedUnsafeSysctls"].items().iter();
        Settings {
            dns: servers,
            domain: config["clusterDomain"].text().to_owned(),
            max_pods: config["maxPods"].as_u64().filter(|most| *most > 0).unwrap_or(110),
            authority: self
                .file(AUTHORITY)
                .or_else(|| self.file(config["authentication"]["x509"]["clientCAFile"].as_str()?))
                .unwrap_or_default()
                .to_vec(),
            manifest_folder: config["staticPodPath"]
                .as_str()
                .filter(|path| !path.is_empty())
                .map(|path| path.trim_end_matches('/').to_owned()),
            thresholds: Thresholds::of(&config),
            signs_serving: config["serverTLSBootstrap"] == true,
            sysctls: configured.filter_map(|name| name.as_str().map(str::to_owned)).collect(),
            seccomp_default: config["seccompDefault"] == true,
            pod_url: config["staticPodURL"].text().to_owned(),
            read_only_port: config["readOnlyPort"]
                .as_u64()
                .and_then(|port| u16::try_from(port).ok())
                .filter(|port| *port > 0),
            access,
            certificate,
            resolver,
            all: config,
        }
    }

    /// Why no sandbox can get its name servers, if the file in `resolvConf` is missing.
    pub(super) fn resolver_error(&self, settings: &Settings) -> Option<String> {
        let path =
            Some(settings.all["resolvConf"].as_str().unwrap_or("/etc/resolv.conf")).filter(|path| !path.is_empty())?;
        self.process.read(path).err()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const GOOD: &str = "apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\n\
        authentication:\n  x509:\n    clientCAFile: /etc/kubernetes/pki/ca.crt\n";
    const USUAL: &str = "/usr/bin/kubelet --config=/var/lib/kubelet/config.yaml";

    fn check(line: &str, config: &str, expected: Option<&str>) {
        let file = |path: &str, content: &str| (path.to_owned(), content.into());
        let files = [
            file("/lib/systemd/system/kubelet.service", &format!("[Service]\nExecStart={line}")),
            file("/var/lib/kubelet/config.yaml", config),
            file(AUTHORITY, &kube_runtime::files::authority("own")),
            file("/usr/bin/kubelet", ""),
        ];
        let words =
            Disk::new(files.into(), "").start(Revision::CURRENT).err().map(|failure| failure.words).unwrap_or_default();
        assert!(words.contains(expected.unwrap_or_default()) && words.is_empty() == expected.is_none(), "{words}");
    }

    #[test]
    fn kubelet_reports_why_it_cannot_start() {
        check("/usr/bin/kubelet --config=/var/lib/kubelet/config.yaml --v=2", GOOD, None);
        check(USUAL, GOOD, None);
        check("/usr/local/bin/kubelet", GOOD, Some("Failed at step EXEC spawning /usr/local/bin/kubelet"));
        check(
            "/usr/bin/kubelet --kube-config=x",
            GOOD,
            Some("failed to parse kubelet flag: unknown flag: --kube-config"),
        );
        check("/usr/bin/kubelet --config /tmp/none", GOOD, Some("open /tmp/none: no such file or directory"));
        let wrong = GOOD.replace("ca.crt", "client.crt");
        check(USUAL, &wrong, Some("unable to load client CA file /etc/kubernetes/pki/client.crt: open /etc"));
        check(USUAL, &GOOD.replace("KubeletC", "C"), Some("no kind \\\"Configuration\\\" is registered for version"));
        check(USUAL, &GOOD.replace("authentication:", "authentication"), Some("failed to decode: "));
    }
}
