//! The marks for the flags and the configuration files of the components. The flags without a mark are not simulated;
//! `kube_runtime::flags` lists them.

use crate::nodes::{compare, flat, is_covered, of_kubeconfig, removal};
use crate::spelling::{is_unknown, misspelt};
use json::Value;

use crate::marks::{Gap, Mark, Marks, When, fixed, gap, marks};

/// Flags that tune logging, buffers, caches and concurrency, or that the real component ignores, in any component.
const TUNING: &str = "v vmodule help version log-flush-frequency log-json-* log-text-* contention-profiling kube-api-* \
    concurrent-* mirroring-concurrent-* http2-max-streams-per-connection permit-* default-watch-cache-size watch-cache-sizes \
    delete-collection-workers audit-log-maxage audit-log-maxbackup audit-log-compress audit-log-batch-* audit-webhook-batch-* \
    apiserver-count kubelet-port kubelet-read-only-port etcd-count-metric-poll-period etcd-db-metric-poll-interval \
    lease-reuse-duration-seconds min-resync-period cluster-name allow-untagged-cloud node-sync-period configure-cloud-routes \
    runtime-request-timeout event-burst event-qps registry-burst registry-qps max-open-files \
    housekeeping-interval global-housekeeping-interval storage-driver-* config-sync-period";
/// What happens with the files for a connection that has no handshake here.
const FILES: &str =
    "The component checks that it can read the file, but does not use the file to sign or verify anything.";

/// Flags with a gap for some values that have the real default when you remove them.
const HAVE_DEFAULTS: [&str; 4] =
    ["advertise-address", "feature-gates", "requestheader-client-ca-file", "service-account-private-key-file"];

/// The most notices for containerd's configuration, of which people paste long ones.
const MOST: usize = 3;

/// The settings inside `authentication` and `authorization` of a kubelet.
const ACCESS: &str =
    "anonymous cacheAuthorizedTTL cacheTTL cacheUnauthorizedTTL clientCAFile enabled mode webhook x509";
const ROTATION: &str =
    "The kubelet never renews its certificate, whichever value you set. The certificate is valid for one year.";
const MODE: &str = "If you choose `ipvs` or `nftables`, kube-proxy reports that mode, but still writes iptables rules.";
const PROFILING: &str = "The component never serves profiling data at `/debug/pprof`, even with the value `true`.";
const NO_GATES: &str = "You cannot turn features on or off.";
const GATES: &str = "You cannot turn features on or off. The kubelet only checks that the feature names are valid.";

/// The flags, by program.
pub static FLAGS: &[Marks] = &[
    marks(
        "kube-apiserver",
        "admission-control-config-file anonymous-auth audit-log-path audit-policy-file authorization-mode bind-address \
         client-ca-file disable-admission-plugins enable-admission-plugins encryption-provider-config etcd-cafile \
         etcd-certfile etcd-keyfile etcd-servers kubelet-client-certificate kubelet-client-key enable-bootstrap-token-auth \
         kubelet-preferred-address-types requestheader-allowed-names requestheader-client-ca-file requestheader-extra-headers-prefix \
         requestheader-group-headers requestheader-username-headers secure-port service-account-extend-token-expiration \
         service-account-key-file service-account-max-token-expiration service-account-signing-key-file \
         service-cluster-ip-range service-node-port-range tls-cert-file tls-private-key-file token-auth-file \
         authentication-config encryption-provider-config-automatic-reload event-ttl kubernetes-service-node-port \
         runtime-config tls-min-version allow-privileged api-audiences kubelet-certificate-authority service-account-issuer \
         default-not-ready-toleration-seconds default-unreachable-toleration-seconds",
    )
    .inert(TUNING)
    .gaps(&[
        gap(
            "audit-log-maxsize",
            "The API server never starts a new audit log file, however large the current file gets.",
        )
        .only("1 2 3 4 5 6 7 8 9"),
        gap(
            "advertise-address",
            "The API server always advertises the address of its machine, whichever address you set.",
        )
        .unless("172.18.0.10 172.18.0.11 172.18.0.12 172.18.0.13 172.18.0.14"),
        gap("proxy-client-cert-file proxy-client-key-file", FILES).unless("/etc/kubernetes/pki/front-proxy-client.*"),
        gap(
            "authorization-config",
            "The API server ignores the authorizers that your file lists, and uses Node and RBAC.",
        ),
        gap(
            "feature-gates",
            "You cannot turn features on or off. The API server only checks that the feature names are valid, and \
             lists them at `/metrics`.",
        ),
        gap(
            "oidc-issuer-url oidc-client-id",
            "The API server cannot reach an external identity provider. Authenticate with a certificate or a \
             ServiceAccount instead.",
        ),
        gap("profiling", PROFILING).unless("false"),
    ]),
    marks(
        "kube-controller-manager",
        "allocate-node-cidrs authentication-kubeconfig authorization-kubeconfig bind-address client-ca-file cluster-cidr \
         controllers kubeconfig large-cluster-size-threshold leader-elect node-cidr-mask-size node-cidr-mask-size-ipv4 node-eviction-rate \
         node-monitor-grace-period node-monitor-period root-ca-file secondary-node-eviction-rate \
         cluster-signing-cert-file cluster-signing-key-file secure-port tls-cert-file tls-private-key-file unhealthy-zone-threshold \
         use-service-account-credentials horizontal-pod-autoscaler-downscale-stabilization \
         horizontal-pod-autoscaler-sync-period",
    )
    .inert(TUNING)
    .gaps(&[
        gap("requestheader-client-ca-file", FILES).unless("/etc/kubernetes/pki/front-proxy-ca.crt"),
        gap(
            "service-cluster-ip-range",
            "The controller manager does not reserve this range for Services. If the range overlaps with the pod \
             network, a pod can get an address that is meant for a Service.",
        )
        .only("10.244.* 10.0.0.0/8"),
        gap("service-account-private-key-file", FILES).unless("/etc/kubernetes/pki/sa.key"),
        gap("profiling", PROFILING).unless("false"),
    ]),
    marks(
        "kube-scheduler",
        "authentication-kubeconfig authorization-kubeconfig bind-address client-ca-file config kubeconfig leader-elect \
         secure-port tls-cert-file tls-private-key-file",
    )
    .inert(TUNING)
    .gaps(&[
        gap("requestheader-client-ca-file", FILES).unless("/etc/kubernetes/pki/front-proxy-ca.crt"),
        gap("profiling", PROFILING).unless("false"),
    ]),
    marks(
        "kubelet",
        "allowed-unsafe-sysctls anonymous-auth authentication-token-webhook authorization-mode bootstrap-kubeconfig \
         client-ca-file cluster-dns cluster-domain config config-dir container-runtime-endpoint eviction-hard \
         eviction-pressure-transition-period fail-swap-on kube-reserved kubeconfig manifest-url max-pods read-only-port \
         resolv-conf rotate-server-certificates seccomp-default system-reserved hostname-override tls-cert-file \
         tls-private-key-file",
    )
    .inert(TUNING)
    .gaps(&[
        gap("feature-gates", GATES),
        gap("rotate-certificates", ROTATION).only("false"),
        gap(
            "node-labels register-with-taints",
            "The node joins the cluster without your labels and taints. Add them afterward with `kubectl label` or \
             `kubectl taint`.",
        ),
        gap("node-ip", "Each machine has one address, and its node always uses that address.").unless("172.18.0.1*"),
        fixed!("cgroup-driver", "systemd"),
    ]),
    marks("kube-proxy", "cluster-cidr config hostname-override kubeconfig")
        .inert(TUNING)
        .gaps(&[gap("feature-gates", NO_GATES), gap("proxy-mode", MODE).only("ipvs nftables")]),
    marks(
        "etcd",
        "advertise-client-urls auto-compaction-mode auto-compaction-retention cert-file client-cert-auth \
         config-file data-dir election-timeout enable-v2 experimental-initial-corrupt-check force-new-cluster \
         heartbeat-interval initial-advertise-peer-urls initial-cluster initial-cluster-state initial-cluster-token \
         key-file listen-client-urls listen-metrics-urls listen-peer-urls max-request-bytes max-txn-ops name \
         peer-cert-file peer-client-cert-auth peer-key-file peer-trusted-ca-file pre-vote \
         quota-backend-bytes snapshot-count strict-reconfig-check trusted-ca-file version wal-dir \
         watch-progress-notify-interval",
    )
    .gaps(&[
        gap("log-level log-outputs", "The static pod of a control plane ignores your value. These flags work if you start etcd yourself."),
        gap("auto-tls peer-auto-tls", "The static pod of a control plane generates no certificate. These flags work if you start etcd yourself."),
        gap("feature-gates", "The only feature that you can turn on or off is `InitialCorruptCheck`.")
            .unless("InitialCorruptCheck=true InitialCorruptCheck=false"),
        gap(
            "corrupt-check-time",
            "At the interval that you set, the leader checks that all members have the same data. This check might \
             not work if etcd runs as a static pod.",
        ),
    ]),
];

/// The settings in configuration files, by the kind of the file.
pub static SETTINGS: &[Marks] = &[
    marks(
        "KubeletConfiguration",
        "allowedUnsafeSysctls authentication authorization clusterDNS clusterDomain containerRuntimeEndpoint evictionHard \
         evictionPressureTransitionPeriod failSwapOn kubeReserved maxPods readOnlyPort resolvConf seccompDefault \
         serverTLSBootstrap staticPodPath staticPodURL systemReserved tlsCertFile tlsPrivateKeyFile",
    )
    .inert("logging eventBurst eventRecordQPS kubeAPIBurst kubeAPIQPS maxOpenFiles registryBurst registryPullQPS runtimeRequestTimeout")
    .gaps(&[
        gap("rotateCertificates", ROTATION).only("false"),
        fixed!("cgroupDriver", "systemd"),
        gap("featureGates", GATES),
        gap("memorySwap", "Containers never use swap space, even if you choose `LimitedSwap`.")
            .only(r#"{"swapBehavior":"LimitedSwap"}"#),
        fixed!("address", "0.0.0.0"),
        fixed!("port", "10250").unless("10250 0"),
        fixed!(
            "cgroupsPerQOS cpuCFSQuota enableControllerAttachDetach enableDebuggingHandlers enableServer makeIPTablesUtilChains \
             registerNode serializeImagePulls",
            "true"
        ),
        gap(
            "evictionSoft evictionSoftGracePeriod",
            "The kubelet ignores soft eviction thresholds, and uses only the thresholds in `evictionHard`.",
        ),
        fixed!("healthzBindAddress", "127.0.0.1"),
        fixed!("healthzPort", "10248"),
    ]),
    marks("KubeProxyConfiguration", "clientConnection clusterCIDR").inert("logging").gaps(&[
        gap("mode", MODE).only("ipvs nftables"),
        fixed!("bindAddress", "0.0.0.0"),
    ]),
    marks(
        "ClusterConfiguration",
        "apiServer caCertificateValidityPeriod certificateValidityPeriod controlPlaneEndpoint controllerManager etcd \
         imageRepository kubernetesVersion networking scheduler",
    )
    .gaps(&[
        fixed!("clusterName", "kubernetes"),
        fixed!("certificatesDir", "/etc/kubernetes/pki"),
        fixed!("encryptionAlgorithm", "RSA-2048"),
    ]),
    marks("containerd", "disabled_plugins runtime_type").inert("SystemdCgroup").gaps(&[
        gap("version", "Even if you set the version to 1, containerd reads the file in the format of versions 2 and 3.")
            .only("1"),
        fixed!("root", "/var/lib/containerd"),
        fixed!("state", "/run/containerd"),
        fixed!("address", "/run/containerd/containerd.sock"),
        fixed!("snapshotter", "overlayfs"),
        gap(
            "sandbox sandbox_image",
            "The simulation ignores your value, and always uses the image `registry.k8s.io/pause`.",
        )
        .unless("registry.k8s.io/pause:*"),
        fixed!("default_runtime_name", "runc"),
        fixed!("bin_dir bin_dirs", "/opt/cni/bin"),
        fixed!("conf_dir", "/etc/cni/net.d"),
        gap(
            "config_path endpoint",
            "containerd always pulls an image from the registry in the image's name, never from a mirror.",
        ),
    ]),
    marks("Corefile", "fallthrough forward health hosts kubernetes log loop namespaces pods ready reload rewrite").inert("cache errors loadbalance max_concurrent"),
    marks("kubelet.service", "Service.Environment Service.EnvironmentFile Service.ExecStart Service.WorkingDirectory Unit.Description").inert("Unit.After Unit.Documentation Unit.Wants"),
    marks("containerd.service", "Unit.Description").inert("Unit.After Unit.Documentation"),
    marks("CNI", "cniVersion ipam name plugins ranges subnet type"),
    marks("kubeconfig", "apiVersion certificate-authority certificate-authority-data client-certificate client-certificate-data client-key \
         client-key-data cluster clusters context contexts current-context insecure-skip-tls-verify kind name server \
         tls-server-name token tokenFile user users").inert("namespace preferences"),
];

/// The notices for the command line of a component, which starts with its program. A flag that the real program does not
/// have needs none, because the program ends.
pub fn of_command_line(words: &[&str]) -> Vec<String> {
    let Some((program, words)) = words.split_first() else { return Vec::new() };
    let program = program.rsplit('/').next().unwrap_or(program);
    let Some(marks) = FLAGS.iter().find(|marks| marks.subject == program) else { return Vec::new() };
    let exists = |name: &str| has_flag(program, name);
    // The simulation has kubeadm's value built in for a flag that it does not read.
    let manifests = kube_api::kubeadm::MANIFESTS.iter().filter(|(file, _)| file.strip_suffix(".yaml") == Some(program));
    let usual = manifests
        .flat_map(|(_, text)| text.lines())
        .filter_map(|line| line.trim().strip_prefix("- --")?.split('=').next());
    let is_built_in = |name: &str| {
        !is_covered(marks, name)
            && !matches!(marks.of(name), Mark::Gap(Gap { when: When::Only(_), .. }))
            && !HAVE_DEFAULTS.contains(&name)
    };
    let is_given = |name: &str| words.iter().any(|word| kube_runtime::invocation::after_flag(word, name).is_some());
    let starts = words.iter().filter_map(|word| word.strip_prefix("--")?.split('=').next()).all(exists);
    let gone = usual.filter(|name| starts && is_built_in(name) && !is_given(name));
    let gone = gone.map(|name| removal(&format!("the flag --{name} of {program}")));
    of_flags(program, words).into_iter().chain(gone.take(MOST)).collect()
}

/// The names of all flags of a component; `None` for another program.
pub fn flag_names(program: &str) -> Option<Vec<&'static str>> {
    match program {
        "etcd" => Some(etcd_api::flags::Flag::all().map(|flag| flag.name).collect()),
        _ => kube_runtime::flags::names(program).map(Iterator::collect),
    }
}

/// The name under which a flag is marked. Some flags of etcd have a second name.
fn marked_name<'a>(program: &str, name: &'a str) -> &'a str {
    match program {
        "etcd" => etcd_api::flags::Flag::find(name).map_or(name, |flag| flag.name),
        _ => name.trim_start_matches("experimental-"),
    }
}

fn has_flag(program: &str, name: &str) -> bool {
    kube_runtime::flag_table::find(program, name).is_some()
        || flag_names(program).is_none_or(|all| all.contains(&marked_name(program, name)))
}

/// The notices for the flags that a program is given.
pub(crate) fn of_flags(program: &str, words: &[&str]) -> Vec<String> {
    let Some(marks) = FLAGS.iter().find(|marks| marks.subject == program) else { return Vec::new() };
    let notice = |(at, word): (usize, &&str)| {
        let flag = word.strip_prefix("--")?;
        let next = words.get(at + 1).copied().filter(|next| !next.starts_with('-'));
        let (name, value) = flag.split_once('=').unwrap_or((flag, next.unwrap_or("true")));
        if let Some(flag) = kube_runtime::flag_table::find(program, name) {
            return marks.flag_notice(flag, value);
        }
        marks
            .notice(marked_name(program, name), &value.into(), &|| format!("the flag --{name} of {program}"))
            .filter(|_| has_flag(program, name))
    };
    words.iter().enumerate().filter_map(notice).collect()
}

/// The notices for a configuration file in YAML.
pub fn of_settings(text: &str) -> Vec<String> {
    let mut found = Vec::new();
    for file in yaml::documents(text).unwrap_or_default() {
        let Some(marks) = SETTINGS.iter().find(|marks| file["kind"] == marks.subject) else { continue };
        for (name, value) in file.as_object().into_iter().flatten() {
            if crate::fields::is_common(name) {
                continue;
            }
            found.extend(match is_unknown(marks, name) {
                true => Some(misspelt(marks.subject, name, marks.simulated)),
                false => marks.notice(name, value, &|| format!("the setting {name} of {}", marks.subject)),
            });
        }
        if ["kubeReserved", "systemReserved"].iter().any(|list| !file[*list]["memory"].is_null()) {
            let text = "A real kubelet always subtracts its eviction threshold from the node's allocatable memory. \
                Kubarium's kubelet only does so once you reserve memory. So the new amount is right, but the \
                previous amount was 100Mi too high.";
            found.push(text.to_owned());
        }
        if file["resolvConf"].text().starts_with("/run/systemd/resolve/") {
            let text = "Kubarium's machines run Debian without systemd-resolved, so no pod starts with a resolvConf in \
                /run/systemd/resolve; use /etc/resolv.conf.";
            found.push(text.to_owned());
        }
        if marks.subject == "KubeProxyConfiguration" && file["clientConnection"]["kubeconfig"].is_null() {
            found.push(removal("the setting clientConnection.kubeconfig of KubeProxyConfiguration"));
        }
        for (name, value) in [flat(&file["authentication"]), flat(&file["authorization"])].concat() {
            found.extend(ACCESS.split(' ').all(|known| known != name).then(|| misspelt(marks.subject, &name, ACCESS)));
            if name.ends_with("TTL") && value != "\"0s\"" {
                found.push(format!(
                    "Kubarium does not simulate the setting {name} of the kubelet: it caches no decision."
                ));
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
    let file = text.contains("EncryptionConfig").then(|| yaml::documents(text).ok())??.into_iter().next()?;
    let mut providers = file["resources"].as_array()?.iter().filter_map(|one| one["providers"].as_array()).flatten();
    let text = "Kubarium does not simulate KMS providers: the API server does not start with this EncryptionConfiguration; use \
        aescbc, aesgcm or secretbox.";
    providers.any(|provider| provider.get("kms").is_some()).then(|| text.to_owned())
}

/// The notices for a ConfigMap in `kube-system`, where kubeadm keeps the settings of components.
pub(crate) fn of_config_map(object: &Value) -> Vec<String> {
    let text = |key: &str| object["data"][key].text();
    let mut found = [
        of_kubeconfig(text("kubeconfig.conf")),
        of_settings(text("config.conf")),
        of_settings(text("ClusterConfiguration")),
    ]
    .concat();
    let Some(marks) = SETTINGS.iter().find(|marks| marks.subject == "Corefile") else { return found };
    // A plugin is the first word of a line directly inside a server block.
    let (mut depth, mut plugin, mut properties, mut probed) = (0, "", Vec::new(), 0);
    for line in text("Corefile").lines().filter_map(|line| line.split('#').next()) {
        let mut words = line.split_whitespace();
        match words.next().filter(|name| *name != "}") {
            Some(name) if depth == 1 => {
                plugin = name;
                probed += usize::from(matches!(
                    (name, words.next()),
                    ("health", None | Some("{" | ":8080")) | ("ready", None | Some("{" | ":8181"))
                ));
                found.extend(match is_unknown(marks, name) {
                    true => Some(misspelt(marks.subject, name, marks.simulated)),
                    false => marks.notice(name, &true.into(), &|| format!("the plugin {name} of CoreDNS")),
                });
            }
            Some(name) if depth == 2 && matches!(plugin, "forward" | "health" | "kubernetes" | "log" | "ready") => {
                properties.push((name.to_owned(), words.collect()))
            }
            _ => {}
        }
        depth += line.matches('{').count().cast_signed() - line.matches('}').count().cast_signed();
    }
    if probed < 2 && object["metadata"]["name"] == "coredns" {
        let text = "Kubarium's CoreDNS has no probes, so its pods stay ready; those of kubeadm need the plugin health on port \
            8080 and the plugin ready on port 8181.";
        found.push(text.to_owned());
    }
    let targets =
        text("Corefile").lines().filter_map(|line| line.trim().strip_prefix("forward ")?.split_whitespace().nth(1));
    for file in targets.filter(|to| to.starts_with('/') && *to != "/etc/resolv.conf") {
        found.push(format!("Kubarium does not check that {file} exists: without it, a real CoreDNS does not start."));
    }
    // These two of kubeadm have no effect that you could see here, so you can also leave them out.
    let usual = [("lameduck", "5s"), ("ttl", "30")].map(|(name, value)| (name.to_owned(), value.to_owned()));
    properties.extend(usual.clone());
    found.extend(compare(marks.subject, &usual, &properties));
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
        assert_eq!(count("kubelet --v=2 --register-node --sync-frequency 60s"), 0);
        assert_eq!(count("kubelet --register-node=false"), 1);
        assert_eq!(["false", "true"].map(|value| count(&format!("kube-scheduler --profiling={value}"))), [0, 1]);
    }

    #[test]
    fn every_marked_flag_exists() {
        for marks in FLAGS {
            let Some(known) = flag_names(marks.subject) else { continue };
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
