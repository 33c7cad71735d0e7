//! The files that a kubelet reads when it starts: its command line, its configuration, and the kubeconfig with the API
//! server's address. If they are invalid, the kubelet exits with the message of the real one
//! (`cmd/kubelet/app/server.go`).

use super::eviction::Thresholds;
use super::visitors::Access;
use crate::containerd;
use json::Value;
use kube_runtime::files;
use kube_runtime::flags::kubelet_flags;
use kube_runtime::invocation::value_of;
use sorted::SortedMap;

/// The default paths of its files.
pub(super) const CONFIG: &str = "/var/lib/kubelet/config.yaml";
const IDENTITY: &str = "/etc/kubernetes/kubelet.conf";
pub(super) const BOOTSTRAP: &str = "/etc/kubernetes/bootstrap-kubelet.conf";
/// Its command line; each word is followed by a zero byte.
const COMMAND_LINE: &str = "/proc/self/cmdline";
const AUTHORITY: &str = "/etc/kubernetes/pki/ca.crt";
/// The path of the program.
const PROGRAM: &str = "/usr/bin/kubelet";

/// The files of the node that affect its start, by path. Files that only need to exist are empty.
#[derive(Clone, Debug, Default)]
pub(super) struct Disk(SortedMap<String, Vec<u8>>);

/// The exit code and the message of a failed start.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Failure {
    pub(super) code: i32,
    pub(super) words: String,
}

/// The settings in a kubelet's configuration that affect pods.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Settings {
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

impl Default for Settings {
    fn default() -> Self {
        let (dns, domain) = (vec!["10.96.0.10".into()], "cluster.local".into());
        let authority = files::authority(files::AUTHORITY).into_bytes();
        let (thresholds, sysctls) = (Thresholds::default(), Vec::new());
        Self {
            dns,
            domain,
            max_pods: 110,
            authority,
            signs_serving: false,
            thresholds,
            sysctls,
            seccomp_default: false,
            pod_url: String::new(),
            read_only_port: None,
            access: Access::default(),
            resolver: "nameserver 172.18.0.1\n".to_owned(),
        }
    }
}

pub(super) fn failed(why: &str) -> Failure {
    Failure { code: 1, words: format!("\"command failed\" err={why:?}") }
}

impl Disk {
    pub(super) fn new(files: &[(String, Vec<u8>)]) -> Self {
        Self(files.iter().cloned().collect())
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn has(&self, path: &str) -> bool {
        self.0.contains_key(path)
    }

    /// Whether a directory contains a file with this ending.
    pub(super) fn holds(&self, folder: &str, ending: &str) -> bool {
        self.0.keys().any(|path| path.starts_with(folder) && path.ends_with(ending))
    }

    pub(super) fn file(&self, path: &str) -> Option<&[u8]> {
        self.0.get(path).map(Vec::as_slice)
    }

    /// The files in a directory, by path.
    pub(super) fn inside<'a>(&'a self, folder: &'a str) -> impl Iterator<Item = (&'a str, &'a [u8])> {
        let is_inside =
            |path: &str| path.strip_prefix(folder.trim_end_matches('/')).is_some_and(|rest| rest.starts_with('/'));
        self.0
            .iter()
            .filter(move |(path, _)| is_inside(path))
            .map(|(path, content)| (path.as_str(), content.as_slice()))
    }

    /// The configuration of containerd. It does not start with an invalid one.
    pub(super) fn runtime(&self) -> containerd::Settings {
        containerd::Settings::of(self.file(containerd::CONFIG)).unwrap_or_default()
    }

    /// Adds the file or directory at `path`, mounted at `inside`, to a container's files.
    pub(super) fn beneath(&self, path: &str, inside: &str, into: &mut SortedMap<String, Vec<u8>>) {
        let of_path = |(known, content): (&String, &Vec<u8>)| {
            let rest = known.strip_prefix(path).filter(|rest| rest.is_empty() || rest.starts_with('/'))?;
            Some((format!("{inside}{rest}"), content.clone()))
        };
        into.extend(self.0.iter().filter_map(of_path));
    }

    pub(super) fn command_line(&self) -> Vec<&str> {
        let line = self.0.get(COMMAND_LINE).and_then(|line| str::from_utf8(line).ok());
        line.into_iter().flat_map(|line| line.split_terminator('\0')).collect()
    }

    /// The version of the program. It is in the executable if a package has replaced it.
    pub(super) fn version(&self) -> Option<String> {
        let program = String::from_utf8_lossy(self.0.get(PROGRAM)?).into_owned();
        let version = program.lines().last().filter(|line| line.starts_with('v'));
        version.map(str::to_owned)
    }

    /// The configuration with its drop-ins and flags, if the file exists.
    pub(super) fn configuration(&self) -> Option<Value> {
        let path = self.flag("config", CONFIG);
        self.document(path).ok().filter(|_| self.has(path)).map(|config| self.with_options(config))
    }

    /// Whether its kubeconfig can be used, which refers to a client certificate in another file.
    fn has_identity(&self) -> bool {
        let path = self.flag("kubeconfig", IDENTITY);
        let config = self.document(path).unwrap_or_default();
        let certificate = config["users"][0]["user"]["client-certificate"].as_str();
        self.has(path) && certificate.is_none_or(|certificate| self.has(certificate))
    }

    /// The value of a flag. The last occurrence wins.
    fn flag<'a>(&'a self, name: &str, usual: &'a str) -> &'a str {
        value_of(&self.command_line(), name).unwrap_or(usual)
    }

    pub(super) fn document(&self, path: &str) -> Result<Value, String> {
        let text = String::from_utf8_lossy(self.0.get(path).map_or(&[][..], Vec::as_slice)).into_owned();
        let documents = yaml::documents(&text)?;
        Ok(documents.into_iter().next().unwrap_or_default())
    }

    /// Checks all required files in the order of the real kubelet.
    pub(super) fn check(&self) -> Result<(), Failure> {
        let words = self.command_line();
        if let Some(program) = words.first().filter(|program| !self.has(program)) {
            let words = format!(
                "kubelet.service: Unable to locate executable '{program}': No such file or directory\n\
                 kubelet.service: Failed at step EXEC spawning {program}: No such file or directory"
            );
            return Err(Failure { code: 203, words });
        }
        kubelet_flags(&words).map_err(|why| failed(&format!("failed to parse kubelet flag: {why}")))?;
        self.check_configuration(self.flag("config", CONFIG))?;
        let identity = self.flag("kubeconfig", IDENTITY);
        let bootstrap = self.flag("bootstrap-kubeconfig", BOOTSTRAP);
        if !self.has_identity() && !self.has(bootstrap) {
            let why = format!("unable to load bootstrap kubeconfig: stat {bootstrap}: no such file or directory");
            return Err(failed(&format!("failed to run Kubelet: {why}")));
        }
        if self.has(identity)
            && let Err(why) = self.document(identity)
        {
            let why = format!("invalid kubeconfig: error loading config file \"{identity}\": {why}");
            return Err(failed(&format!("failed to run Kubelet: {why}")));
        }
        Ok(())
    }

    fn check_configuration(&self, path: &str) -> Result<(), Failure> {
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
        let config = self.with_options(config);
        self.check_options(&config)?;
        let authority = &config["authentication"]["x509"]["clientCAFile"];
        if let Some(authority) = authority.as_str().filter(|path| !path.is_empty() && !self.has(path)) {
            let why = format!("open {authority}: no such file or directory");
            return Err(failed(&format!(
                "failed to construct kubelet dependencies: unable to load client CA file {authority}: {why}"
            )));
        }
        let socket = config["containerRuntimeEndpoint"].as_str().unwrap_or_default();

        if !socket.is_empty() && !socket.ends_with("/run/containerd/containerd.sock") {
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
    pub(super) fn settings(&self) -> Settings {
        let usual = Settings::default();
        let Some(config) = self.configuration() else { return usual };
        let servers = config["clusterDNS"].as_array().into_iter().flatten();
        let servers: Vec<String> = servers.filter_map(|server| server.as_str().map(str::to_owned)).collect();
        let resolver =
            self.file(config["resolvConf"].as_str().unwrap_or("/etc/resolv.conf")).map(String::from_utf8_lossy);
        let lines = resolver.iter().flat_map(|text| text.lines());
        let resolver: String = lines
            .filter(|line| line.starts_with("nameserver") || line.starts_with("search"))
            .flat_map(|line| [line, "\n"])
            .collect();
        let configured = config["allowedUnsafeSysctls"].as_array().into_iter().flatten();
        Settings {
            dns: if servers.is_empty() { usual.dns } else { servers },
            domain: config["clusterDomain"].as_str().map_or(usual.domain, str::to_owned),
            max_pods: config["maxPods"].as_u64().unwrap_or(usual.max_pods),
            authority: self.file(AUTHORITY).filter(|file| !file.is_empty()).map_or(usual.authority, <[u8]>::to_vec),
            thresholds: Thresholds::of(&config),
            signs_serving: config["serverTLSBootstrap"] == true,
            sysctls: configured.filter_map(|name| name.as_str().map(str::to_owned)).collect(),
            seccomp_default: config["seccompDefault"] == true,
            pod_url: config["staticPodURL"].as_str().unwrap_or_default().to_owned(),
            read_only_port: config["readOnlyPort"]
                .as_u64()
                .and_then(|port| u16::try_from(port).ok())
                .filter(|port| *port > 0),
            access: Access::of(&config),
            resolver: if resolver.is_empty() { usual.resolver } else { resolver },
        }
    }

    /// The bootstrap token, if it has no certificate yet.
    pub(super) fn token(&self) -> Option<String> {
        if self.has_identity() {
            return None;
        }
        let config = self.document(self.flag("bootstrap-kubeconfig", BOOTSTRAP)).ok()?;
        config["users"][0]["user"]["token"].as_str().map(str::to_owned)
    }

    /// The host and port of the API server in its kubeconfig.
    pub(super) fn endpoint(&self) -> Option<(String, u16)> {
        let identity = self.flag("kubeconfig", IDENTITY);
        let path = if self.has(identity) { identity } else { self.flag("bootstrap-kubeconfig", BOOTSTRAP) };
        let config = self.document(path).ok()?;
        let server = config["clusters"][0]["cluster"]["server"].as_str()?;
        let place = server.split_once("://").map_or(server, |(_, place)| place).trim_end_matches('/');
        let (host, port) = place.rsplit_once(':').unwrap_or((place, "443"));
        Some((host.to_owned(), port.parse().unwrap_or(0)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const GOOD: &str = "apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\n\
        authentication:\n  x509:\n    clientCAFile: /etc/kubernetes/pki/ca.crt\n";
    const SERVER: &str = "clusters:\n- cluster:\n    server: https://controlplane:6443\n";

    fn check(line: &str, config: &str, expected: Option<&str>) {
        let file = |path: &str, content: &str| (path.to_owned(), content.as_bytes().to_vec());
        let disk = Disk::new(&[
            file(COMMAND_LINE, &line.replace(' ', "\0")),
            file(CONFIG, config),
            file(IDENTITY, SERVER),
            file("/etc/kubernetes/pki/ca.crt", ""),
            file(PROGRAM, "program kubelet\nv1.36.3\n"),
        ]);
        let words = disk.check().err().map(|failure| failure.words).unwrap_or_default();
        assert!(words.contains(expected.unwrap_or_default()) && words.is_empty() == expected.is_none(), "{words}");
        assert_eq!(disk.endpoint(), Some(("controlplane".to_owned(), 6443)));
        assert_eq!(disk.version().as_deref(), Some("v1.36.3"));
    }

    #[test]
    fn kubelet_reports_why_it_cannot_start() {
        check("/usr/bin/kubelet --config=/var/lib/kubelet/config.yaml --v=2", GOOD, None);
        check("", GOOD, None);
        check("/usr/local/bin/kubelet", GOOD, Some("Failed at step EXEC spawning /usr/local/bin/kubelet"));
        check(
            "/usr/bin/kubelet --kube-config=x",
            GOOD,
            Some("failed to parse kubelet flag: unknown flag: --kube-config"),
        );
        check("/usr/bin/kubelet --config /tmp/none", GOOD, Some("open /tmp/none: no such file or directory"));
        let wrong = GOOD.replace("ca.crt", "client.crt");
        check("", &wrong, Some("unable to load client CA file /etc/kubernetes/pki/client.crt: open /etc"));
        check("", &GOOD.replace("KubeletC", "C"), Some("no kind \\\"Configuration\\\" is registered for version"));
        check("", &GOOD.replace("authentication:", "authentication"), Some("failed to decode: "));
    }
}
