//! The marks for the flags and the configuration files of the components. The flags without a mark are not simulated;
//! `kube_runtime::flags` lists them.

use json::Value;

use crate::marks::{Marks, fixed, gap, marks};

/// Flags that tune buffers, caches and concurrency, in any component.
const TUNING: &str = "log-flush-frequency contention-profiling kube-api-burst kube-api-qps kube-api-content-type \
    http2-max-streams-per-connection permit-address-sharing permit-port-sharing default-watch-cache-size watch-cache-sizes \
    delete-collection-workers audit-log-maxage audit-log-maxbackup audit-log-maxsize audit-log-compress min-resync-period \
    cluster-name pod-infra-container-image rotate-certificates";
/// What happens with a key or a certificate that is not the one of kubeadm.
const FILES: &str = "the component signs with the key that kubeadm creates";

const USUAL: &str = "containerd works as with its default";
/// The most notices for containerd's configuration, of which people paste long ones.
const MOST: usize = 3;

const GATES: &str = "the names are checked, but no feature changes";

/// The flags, by program.
pub static FLAGS: &[Marks] = &[
    marks(
        "kube-apiserver",
        "admission-control-config-file anonymous-auth audit-log-path audit-policy-file authorization-mode bind-address \
         client-ca-file disable-admission-plugins enable-admission-plugins encryption-provider-config etcd-cafile \
         etcd-certfile etcd-keyfile etcd-servers kubelet-client-certificate kubelet-client-key proxy-client-cert-file \
         proxy-client-key-file requestheader-allowed-names requestheader-client-ca-file requestheader-extra-headers-prefix \
         requestheader-group-headers requestheader-username-headers secure-port service-account-extend-token-expiration \
         service-account-key-file service-account-max-token-expiration service-account-signing-key-file \
         service-cluster-ip-range service-node-port-range tls-cert-file tls-private-key-file token-auth-file \
         authentication-config encryption-provider-config-automatic-reload event-ttl kubernetes-service-node-port \
         runtime-config tls-min-version",
    )
    .inert(TUNING)
    .gaps(&[
        fixed("allow-privileged enable-bootstrap-token-auth", "true"),
        fixed("advertise-address", "172.18.0.*"),
        fixed("kubelet-preferred-address-types", "InternalIP*"),
        fixed("service-account-issuer", "https://kubernetes.default.svc*"),
        gap("feature-gates", "the names are checked and appear in /metrics, but no feature changes"),
        gap("oidc-issuer-url oidc-client-id", "no identity provider can be reached; use certificates or ServiceAccounts"),
        gap("profiling", "there is no /debug/pprof").unless("false"),
    ]),
    marks(
        "kube-controller-manager",
        "allocate-node-cidrs authentication-kubeconfig authorization-kubeconfig bind-address client-ca-file cluster-cidr \
         controllers kubeconfig large-cluster-size-threshold leader-elect node-cidr-mask-size node-cidr-mask-size-ipv4 node-eviction-rate \
         node-monitor-grace-period node-monitor-period requestheader-client-ca-file root-ca-file secondary-node-eviction-rate \
         secure-port service-cluster-ip-range tls-cert-file tls-private-key-file unhealthy-zone-threshold",
    )
    .inert(TUNING)
    .gaps(&[
        fixed("use-service-account-credentials", "true"),
        gap("cluster-signing-cert-file cluster-signing-key-file", FILES).unless("/etc/kubernetes/pki/ca.*"),
        gap("service-account-private-key-file", FILES).unless("/etc/kubernetes/pki/sa.key"),
        gap("profiling", "there is no /debug/pprof").unless("false"),
    ]),
    marks(
        "kube-scheduler",
        "authentication-kubeconfig authorization-kubeconfig bind-address client-ca-file config kubeconfig leader-elect \
         requestheader-client-ca-file secure-port tls-cert-file tls-private-key-file",
    )
    .inert(TUNING)
    .gaps(&[gap("profiling", "there is no /debug/pprof").unless("false")]),
    marks(
        "kubelet",
        "allowed-unsafe-sysctls anonymous-auth authentication-token-webhook authorization-mode bootstrap-kubeconfig \
         client-ca-file cluster-dns cluster-domain config config-dir container-runtime-endpoint eviction-hard \
         eviction-pressure-transition-period fail-swap-on kube-reserved kubeconfig manifest-url max-pods read-only-port \
         resolv-conf rotate-server-certificates seccomp-default system-reserved",
    )
    .inert(TUNING)
    .gaps(&[
        gap("feature-gates", GATES),
        gap("node-labels register-with-taints", "the node registers without them; use kubectl label or kubectl taint"),
    ]),
    marks(
        "etcd",
        "advertise-client-urls cert-file data-dir enable-v2 force-new-cluster initial-cluster initial-cluster-state key-file \
         listen-metrics-urls max-request-bytes max-txn-ops peer-cert-file peer-key-file peer-trusted-ca-file pre-vote \
         quota-backend-bytes snapshot-count strict-reconfig-check trusted-ca-file",
    )
    .inert("initial-cluster-token watch-progress-notify-interval")
    .gaps(&[
        fixed("client-cert-auth peer-client-cert-auth", "true"),
        fixed("feature-gates", "InitialCorruptCheck=true"),
        fixed("initial-advertise-peer-urls listen-peer-urls", "https://172.18.0.*"),
        fixed("listen-client-urls", "https://127.0.0.1:2379,https://172.18.0.*"),
        fixed("name", "controlplane*"),
    ]),
];

/// The settings in configuration files, by the kind of the file.
pub static SETTINGS: &[Marks] = &[
    marks(
        "KubeletConfiguration",
        "allowedUnsafeSysctls authentication authorization clusterDNS clusterDomain containerRuntimeEndpoint evictionHard \
         evictionPressureTransitionPeriod failSwapOn kubeReserved maxPods readOnlyPort resolvConf seccompDefault \
         serverTLSBootstrap staticPodPath staticPodURL systemReserved",
    )
    .inert("logging rotateCertificates")
    .gaps(&[
        fixed("cgroupDriver", "systemd"),
        gap("featureGates", GATES),
        gap("memorySwap", "no container uses swap"),
        gap("evictionSoft evictionSoftGracePeriod", "pods are only evicted at the limits in evictionHard"),
        fixed("healthzBindAddress", "127.0.0.1"),
        fixed("healthzPort", "10248"),
    ]),
    marks("KubeProxyConfiguration", "clientConnection clusterCIDR").inert("logging").gaps(&[
        gap("mode", "kube-proxy reports this mode, but writes the rules of iptables").only("ipvs nftables"),
        fixed("bindAddress", "0.0.0.0"),
    ]),
    marks(
        "ClusterConfiguration",
        "apiServer caCertificateValidityPeriod certificateValidityPeriod controlPlaneEndpoint controllerManager etcd \
         kubernetesVersion networking scheduler",
    )
    .gaps(&[
        fixed("clusterName", "kubernetes"),
        fixed("certificatesDir", "/etc/kubernetes/pki"),
        fixed("imageRepository", "registry.k8s.io"),
        fixed("encryptionAlgorithm", "RSA-2048"),
    ]),
    marks("containerd", "disabled_plugins runtime_type version").inert("SystemdCgroup").gaps(&[
        gap("root", USUAL).unless("/var/lib/containerd"),
        gap("state", USUAL).unless("/run/containerd"),
        gap("address", USUAL).unless("/run/containerd/containerd.sock"),
        gap("snapshotter", USUAL).unless("overlayfs"),
        gap("sandbox sandbox_image", USUAL).unless("registry.k8s.io/pause:*"),
        gap("default_runtime_name", USUAL).unless("runc"),
        gap("bin_dir bin_dirs", USUAL).unless("/opt/cni/bin"),
        gap("conf_dir", USUAL).unless("/etc/cni/net.d"),
        gap("config_path endpoint", "images come from their own registries, and never from a mirror"),
    ]),
    marks("Corefile", "forward health hosts kubernetes log loop ready reload rewrite")
        .inert("cache errors loadbalance"),
];

/// The notices for the command line of a component, which starts with its program. A flag that the real program does not
/// have needs none, because the program ends.
pub fn of_command_line(words: &[&str]) -> Vec<String> {
    let Some((program, words)) = words.split_first() else { return Vec::new() };
    let program = program.rsplit('/').next().unwrap_or(program);
    let Some(marks) = FLAGS.iter().find(|marks| marks.subject == program) else { return Vec::new() };
    let exists = |name: &str| kube_runtime::flags::names(program).is_none_or(|mut all| all.any(|known| known == name));
    let notice = |(at, word): (usize, &&str)| {
        let flag = word.strip_prefix("--")?;
        let next = words.get(at + 1).copied().filter(|next| !next.starts_with('-'));
        let (name, value) = flag.split_once('=').unwrap_or((flag, next.unwrap_or("true")));
        marks.notice(name, &value.into(), &|| format!("the flag --{name} of {program}")).filter(|_| exists(name))
    };
    words.iter().enumerate().filter_map(notice).collect()
}

/// The notices for a configuration file in YAML.
pub fn of_settings(text: &str) -> Vec<String> {
    let mut found = Vec::new();
    for file in yaml::documents(text).unwrap_or_default() {
        let Some(marks) = SETTINGS.iter().find(|marks| file["kind"] == marks.subject) else { continue };
        for (name, value) in file.as_object().into_iter().flatten() {
            if !crate::fields::is_common(name) {
                found.extend(marks.notice(name, value, &|| format!("the setting {name} of {}", marks.subject)));
            }
        }
    }
    found
}

/// The notices for the configuration of containerd. A key has the same mark in every table.
pub fn of_containerd(config: &Value) -> Vec<String> {
    let Some(marks) = SETTINGS.iter().find(|marks| marks.subject == "containerd") else { return Vec::new() };
    let of_key = |(name, value): (&json::Key, &Value)| match value.is_object() {
        true => of_containerd(value),
        false => marks.notice(name, value, &|| format!("the setting {name} of containerd")).into_iter().collect(),
    };
    config.as_object().into_iter().flatten().flat_map(of_key).take(MOST).collect()
}

/// The notice for a file that is an EncryptionConfiguration with a KMS provider.
pub fn of_encryption(text: &str) -> Option<String> {
    let file = text.contains("EncryptionConfiguration").then(|| yaml::documents(text).ok())??.into_iter().next()?;
    let mut providers = file["resources"].as_array()?.iter().filter_map(|one| one["providers"].as_array()).flatten();
    let text = "Kubarium does not simulate KMS providers: the API server does not start with this EncryptionConfiguration; use \
        aescbc, aesgcm or secretbox.";
    providers.any(|provider| provider.get("kms").is_some()).then(|| text.to_owned())
}

/// The notices for a ConfigMap in `kube-system`, where kubeadm keeps the settings of components.
pub(crate) fn of_config_map(object: &Value) -> Vec<String> {
    let text = |key: &str| object["data"][key].as_str().unwrap_or_default();
    let mut found = [of_settings(text("config.conf")), of_settings(text("ClusterConfiguration"))].concat();
    let Some(marks) = SETTINGS.iter().find(|marks| marks.subject == "Corefile") else { return found };
    // A plugin is the first word of a line directly inside a server block.
    let mut depth = 0;
    for line in text("Corefile").lines().filter_map(|line| line.split('#').next()) {
        if let Some(name) = line.split_whitespace().next().filter(|name| depth == 1 && *name != "}") {
            found.extend(marks.notice(name, &true.into(), &|| format!("the plugin {name} of CoreDNS")));
        }
        depth += line.matches('{').count().cast_signed() - line.matches('}').count().cast_signed();
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    #[test]
    fn a_flag_without_a_mark_gives_a_notice_if_it_exists() {
        let count = |line: &str| of_command_line(&line.split(' ').collect::<Vec<_>>()).len();
        assert_eq!(count("/usr/bin/kubelet --config /a --cpu-manager-policy static"), 1);
        assert_eq!(count("kubelet --no-such-flag=1"), 0);
        assert_eq!(["true", "false"].map(|value| count(&format!("kube-apiserver --allow-privileged={value}"))), [0, 1]);
    }

    #[test]
    fn every_marked_flag_exists() {
        for marks in FLAGS {
            let Some(known) = kube_runtime::flags::names(marks.subject) else { continue };
            let known: Vec<_> = known.collect();
            let lists = marks.gaps.iter().map(|gap| gap.names).chain([marks.simulated]);
            lists.flat_map(str::split_whitespace).for_each(|name| assert!(known.contains(&name), "{name}"));
        }
    }

    #[test]
    fn a_setting_with_its_zero_value_gives_no_notice() {
        let count = |value: &str| of_settings(&format!("kind: KubeletConfiguration\nsyncFrequency: {value}")).len();
        assert_eq!(["0s", "5s"].map(count), [0, 1]);
    }

    #[test]
    fn only_the_plugins_of_a_corefile_are_checked() {
        let file = ".:53 {\n  health {\n    lameduck 5s\n  }\n  # autopath\n  dnssec\n}\n";
        let found = of_config_map(&json!({ "data": { "Corefile": file } }));
        assert!(matches!(&found[..], [one] if one.contains("the plugin dnssec")), "{found:?}");
    }
}
