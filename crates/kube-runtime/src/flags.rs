//! The flags of the control plane components, as far as an invalid one prevents the start
//! (`cmd/kube-apiserver/app/options`, `cmd/kube-controller-manager/app/options`, `cmd/kube-scheduler/app/options`).

use sim::Micros;

/// How long the API server tries to connect to etcd before it exits, and its last message
/// (`storage/storagebackend/factory`).
pub const ETCD_PATIENCE: Micros = Micros::secs(20);
pub const NO_ETCD: &str = "Error creating leases: error creating storage factory: context deadline exceeded";

/// A program with the names of its flags. Flags without a value end in `!`.
pub(super) struct Program {
    pub(super) name: &'static str,
    flags: &'static [&'static str],
    /// The default of `--secure-port`.
    pub(super) port: Option<u16>,
}

const COMMON: &str = "authentication-kubeconfig authentication-skip-lookup! authentication-token-webhook-cache-ttl \
    authentication-tolerate-lookup-failure! authorization-always-allow-paths authorization-kubeconfig \
    authorization-webhook-cache-authorized-ttl authorization-webhook-cache-unauthorized-ttl bind-address cert-dir \
    client-ca-file contention-profiling! disabled-metrics feature-gates help! http2-max-streams-per-connection \
    kube-api-burst kube-api-content-type kube-api-qps kubeconfig leader-elect! leader-elect-lease-duration \
    leader-elect-renew-deadline leader-elect-resource-lock leader-elect-resource-name leader-elect-resource-namespace \
    leader-elect-retry-period log-flush-frequency log-json-info-buffer-size log-json-split-stream! logging-format master \
    permit-address-sharing! permit-port-sharing! profiling! requestheader-allowed-names requestheader-client-ca-file \
    requestheader-extra-headers-prefix requestheader-group-headers requestheader-uid-headers \
    requestheader-username-headers secure-port show-hidden-metrics-for-version tls-cert-file tls-cipher-suites \
    tls-curve-preferences tls-min-version tls-private-key-file tls-sni-cert-key v version! vmodule emulated-version";

const API_SERVER: &str = "admission-control-config-file advertise-address aggregator-reject-forwarding-redirects! \
    allow-privileged! anonymous-auth! api-audiences audit-log-batch-buffer-size audit-log-batch-max-size \
    audit-log-batch-max-wait audit-log-compress! audit-log-format audit-log-maxage audit-log-maxbackup audit-log-maxsize \
    audit-log-mode audit-log-path audit-policy-file audit-webhook-config-file authentication-config \
    authentication-token-webhook-config-file authorization-config authorization-mode authorization-policy-file \
    authorization-webhook-config-file cors-allowed-origins default-not-ready-toleration-seconds \
    default-unreachable-toleration-seconds default-watch-cache-size delete-collection-workers disable-admission-plugins \
    egress-selector-config-file enable-admission-plugins enable-aggregator-routing! enable-bootstrap-token-auth! \
    enable-garbage-collector! enable-logs-handler! enable-priority-and-fairness! encryption-provider-config \
    encryption-provider-config-automatic-reload! endpoint-reconciler-type etcd-cafile etcd-certfile \
    etcd-compaction-interval etcd-count-metric-poll-period etcd-db-metric-poll-interval etcd-healthcheck-timeout \
    etcd-keyfile etcd-prefix etcd-readycheck-timeout etcd-servers etcd-servers-overrides event-ttl external-hostname \
    goaway-chance kubelet-certificate-authority kubelet-client-certificate kubelet-client-key kubelet-port \
    kubelet-preferred-address-types kubelet-timeout kubernetes-service-node-port lease-reuse-duration-seconds \
    livez-grace-period max-connection-bytes-per-sec max-mutating-requests-inflight max-requests-inflight \
    min-request-timeout oidc-ca-file oidc-client-id oidc-groups-claim oidc-groups-prefix oidc-issuer-url \
    oidc-required-claim oidc-signing-algs oidc-username-claim oidc-username-prefix peer-advertise-ip peer-advertise-port \
    peer-ca-file proxy-client-cert-file proxy-client-key-file request-timeout runtime-config \
    service-account-extend-token-expiration! service-account-issuer service-account-jwks-uri service-account-key-file \
    service-account-lookup! service-account-max-token-expiration service-account-signing-key-file \
    service-cluster-ip-range service-node-port-range shutdown-delay-duration shutdown-send-retry-after! \
    shutdown-watch-termination-grace-period storage-backend storage-media-type strict-transport-security-directives \
    token-auth-file tracing-config-file watch-cache! watch-cache-sizes";

const MANAGER: &str = "allocate-node-cidrs! allow-untagged-cloud! attach-detach-reconcile-sync-period cidr-allocator-type \
    cloud-config cloud-provider cluster-cidr cluster-name cluster-signing-cert-file cluster-signing-duration \
    cluster-signing-key-file concurrent-cron-job-syncs concurrent-daemonset-syncs concurrent-deployment-syncs \
    concurrent-endpoint-syncs concurrent-gc-syncs concurrent-horizontal-pod-autoscaler-syncs concurrent-job-syncs \
    concurrent-namespace-syncs concurrent-rc-syncs concurrent-replicaset-syncs concurrent-resource-quota-syncs \
    concurrent-service-endpoint-syncs concurrent-service-syncs concurrent-serviceaccount-token-syncs \
    concurrent-statefulset-syncs concurrent-ttl-after-finished-syncs configure-cloud-routes! \
    controller-start-interval controllers enable-dynamic-provisioning! enable-garbage-collector! \
    enable-leader-migration! endpointslice-updates-batch-period external-cloud-volume-plugin flex-volume-plugin-dir \
    horizontal-pod-autoscaler-sync-period horizontal-pod-autoscaler-tolerance large-cluster-size-threshold \
    legacy-service-account-token-clean-up-period max-endpoints-per-slice min-resync-period mirroring-concurrent-syncs \
    namespace-sync-period node-cidr-mask-size node-cidr-mask-size-ipv4 node-cidr-mask-size-ipv6 node-eviction-rate \
    node-monitor-grace-period node-monitor-period node-startup-grace-period node-sync-period \
    pvclaimbinder-sync-period resource-quota-sync-period root-ca-file route-reconciliation-period \
    secondary-node-eviction-rate service-account-private-key-file service-cluster-ip-range terminated-pod-gc-threshold \
    unhealthy-zone-threshold use-service-account-credentials!";

const SCHEDULER: &str = "config lock-object-name pod-max-in-unschedulable-pods-duration write-config-to";

const KUBELET: &str = "address allowed-unsafe-sysctls anonymous-auth! application-metrics-count-limit \
    authentication-token-webhook! authentication-token-webhook-cache-ttl authorization-mode \
    authorization-webhook-cache-authorized-ttl authorization-webhook-cache-unauthorized-ttl bootstrap-kubeconfig cert-dir \
    cgroup-driver cgroup-root cgroups-per-qos! client-ca-file cloud-config cloud-provider cluster-dns cluster-domain config \
    config-dir container-log-max-files container-log-max-size container-runtime-endpoint contention-profiling! \
    cpu-cfs-quota! cpu-cfs-quota-period cpu-manager-policy cpu-manager-policy-options cpu-manager-reconcile-period \
    enable-controller-attach-detach! enable-debugging-handlers! enable-server! enforce-node-allocatable event-burst event-qps \
    eviction-hard eviction-max-pod-grace-period eviction-minimum-reclaim eviction-pressure-transition-period eviction-soft \
    eviction-soft-grace-period exit-on-lock-contention! fail-swap-on! feature-gates file-check-frequency hairpin-mode \
    healthz-bind-address healthz-port help! hostname-override http-check-frequency image-credential-provider-bin-dir \
    image-credential-provider-config image-gc-high-threshold image-gc-low-threshold image-service-endpoint \
    kernel-memcg-notification! kube-api-burst kube-api-content-type kube-api-qps kube-reserved kube-reserved-cgroup kubeconfig \
    kubelet-cgroups local-storage-capacity-isolation! lock-file log-flush-frequency log-json-info-buffer-size \
    log-json-split-stream! log-text-info-buffer-size log-text-split-stream! logging-format make-iptables-util-chains! \
    manifest-url manifest-url-header max-open-files max-pods maximum-dead-containers maximum-dead-containers-per-container \
    memory-manager-policy minimum-container-ttl-duration minimum-image-ttl-duration node-ip node-labels \
    node-status-max-images node-status-update-frequency oom-score-adj pod-cidr pod-infra-container-image pod-manifest-path \
    pod-max-pids pods-per-core port protect-kernel-defaults! provider-id qos-reserved read-only-port register-node! \
    register-schedulable! register-with-taints registry-burst registry-qps reserved-cpus reserved-memory resolv-conf root-dir \
    rotate-certificates! rotate-server-certificates! runonce! runtime-cgroups runtime-request-timeout seccomp-default! \
    serialize-image-pulls! streaming-connection-idle-timeout sync-frequency system-cgroups system-reserved \
    system-reserved-cgroup tls-cert-file tls-cipher-suites tls-min-version tls-private-key-file topology-manager-policy \
    topology-manager-policy-options topology-manager-scope v version! vmodule volume-plugin-dir volume-stats-agg-period";

const PROXY: &str = "cleanup! cluster-cidr config config-sync-period conntrack-max-per-core conntrack-min \
    conntrack-tcp-be-liberal! conntrack-tcp-timeout-close-wait conntrack-tcp-timeout-established conntrack-udp-timeout \
    conntrack-udp-timeout-stream detect-local-mode healthz-bind-address hostname-override init-only! \
    iptables-localhost-nodeports! iptables-masquerade-bit iptables-min-sync-period iptables-sync-period ipvs-exclude-cidrs \
    ipvs-min-sync-period ipvs-scheduler ipvs-strict-arp! ipvs-sync-period ipvs-tcp-timeout ipvs-tcpfin-timeout \
    ipvs-udp-timeout masquerade-all! metrics-bind-address nodeport-addresses oom-score-adj pod-bridge-interface \
    pod-interface-name-prefix proxy-mode write-config-to";

/// Without the prefix `experimental-`, which many of them also have.
const ETCD: &str = "advertise-client-urls auth-token auth-token-ttl auto-compaction-mode auto-compaction-retention auto-tls! \
    backend-batch-interval backend-batch-limit backend-bbolt-freelist-type bcrypt-cost \
    bootstrap-defrag-threshold-megabytes cert-file cipher-suites client-cert-allowed-hostname \
    client-cert-auth! client-cert-file client-crl-file client-key-file compact-hash-check-enabled! \
    compact-hash-check-time compaction-batch-limit compaction-sleep-interval config-file corrupt-check-time \
    cors data-dir discovery discovery-endpoints discovery-fallback discovery-proxy discovery-srv \
    discovery-srv-name discovery-token distributed-tracing-address downgrade-check-time election-timeout \
    enable-distributed-tracing! enable-grpc-gateway! enable-lease-checkpoint! \
    enable-lease-checkpoint-persist! enable-log-rotation! enable-pprof! enable-v2! feature-gates \
    force-new-cluster! grpc-keepalive-interval grpc-keepalive-min-time grpc-keepalive-timeout \
    heartbeat-interval host-whitelist initial-advertise-peer-urls initial-cluster initial-cluster-state \
    initial-cluster-token initial-corrupt-check! initial-election-tick-advance! key-file \
    listen-client-http-urls listen-client-urls listen-metrics-urls listen-peer-urls log-format log-level \
    log-outputs log-rotation-config-json logger max-concurrent-streams max-learners max-request-bytes \
    max-snapshots max-txn-ops max-wals memory-mlock! metrics name peer-auto-tls! peer-cert-allowed-cn \
    peer-cert-allowed-hostname peer-cert-file peer-client-cert-auth! peer-client-cert-file \
    peer-client-key-file peer-crl-file peer-key-file peer-skip-client-san-verification! peer-trusted-ca-file \
    pre-vote! proxy quota-backend-bytes raft-read-timeout raft-write-timeout self-signed-cert-validity \
    snapshot-catchup-entries snapshot-count socket-reuse-address! socket-reuse-port! \
    stop-grpc-service-on-defrag! strict-reconfig-check! tls-max-version tls-min-version trusted-ca-file \
    txn-mode-write-with-shared-buffer! unsafe-no-fsync! v2-deprecation version! wal-dir \
    warning-apply-duration warning-unary-request-duration watch-progress-notify-interval";

/// All directives of CoreDNS (`core/dnsserver/zdirectives.go`).
pub const DIRECTIVES: &str = "acl any auto autopath azure bind bufsize cache cancel chaos clouddns debug dns64 dnssec dnstap erratic errors \
    etcd file forward geoip grpc grpc_server header health hosts https https3 import k8s_external kubernetes loadbalance local log loop \
    metadata minimal multisocket nomad nsid on pprof prometheus quic ready reload rewrite root route53 secondary sign template \
    timeouts tls trace transfer tsig view whoami";

static PROGRAMS: [Program; 6] = [
    Program { name: "etcd", flags: &[ETCD], port: None },
    Program { name: "kubelet", flags: &[KUBELET], port: None },
    Program { name: "kube-apiserver", flags: &[COMMON, API_SERVER], port: Some(6_443) },
    Program { name: "kube-controller-manager", flags: &[COMMON, MANAGER], port: Some(10_257) },
    Program { name: "kube-scheduler", flags: &[COMMON, SCHEDULER], port: Some(10_259) },
    Program { name: "kube-proxy", flags: &[COMMON, PROXY], port: None },
];

/// Finds a program by name.
pub(super) fn program(name: &str) -> Option<&'static Program> {
    PROGRAMS.iter().find(|program| program.name == name)
}

/// The names of all flags of a component; `None` for another program.
pub fn names(name: &str) -> Option<impl Iterator<Item = &'static str> + use<>> {
    let known = program(name)?;
    Some(known.flags.iter().flat_map(|list| list.split_ascii_whitespace()).map(|flag| flag.trim_end_matches('!')))
}

/// The default of a program's `--secure-port`, if it has one.
pub fn secure_port(name: &str) -> Option<u16> {
    program(name)?.port
}

/// Checks the command line of a component.
///
/// # Errors
/// The problem, in the words of the real program.
pub fn check(name: &str, arguments: &[String]) -> Result<(), String> {
    program(name).map_or(Ok(()), |program| program.check(arguments))
}

impl Program {
    /// Checks a command line, which begins with the program's name.
    ///
    /// # Errors
    /// The program would not start.
    pub(super) fn check(&self, arguments: &[String]) -> Result<(), String> {
        let is_etcd = self.name == "etcd";
        let mut words = arguments.iter().skip(1);
        while let Some(word) = words.next() {
            let flag = match word.strip_prefix("--") {
                Some(flag) => flag,
                None if word == "-v" => "v",
                None if word.is_empty() || word.starts_with('-') => match word.chars().nth(1) {
                    Some(letter) if !is_etcd && !"hv".contains(letter) => {
                        return Err(format!("unknown shorthand flag: '{letter}' in {word}"));
                    }
                    _ => continue,
                },
                None if is_etcd => return Err(format!("{word:?} is not a valid flag")),
                None if self.name == "kubelet" => return Err(format!("unknown command {word}")),
                None => return Err(format!("{:?} does not take any arguments, got [{word:?}]", self.name)),
            };
            let (name, value) = flag.split_once('=').map_or((flag, None), |(name, value)| (name, Some(value)));
            let takes_value = match is_etcd {
                true => self
                    .takes_value(name.trim_start_matches("experimental-"))
                    .ok_or_else(|| format!("flag provided but not defined: -{name}"))?,
                false => self.takes_value(name).ok_or_else(|| format!("unknown flag: --{name}"))?,
            };
            let value = match value {
                Some(value) => value,
                None if !takes_value => "true",
                None => words.next().ok_or_else(|| format!("flag needs an argument: --{name}"))?,
            };
            check_value(name, takes_value, value).map_err(|why| match is_etcd {
                true => format!("invalid value {value:?} for flag -{name}: parse error"),
                false => format!("invalid argument {value:?} for \"--{name}\" flag: {why}"),
            })?;
        }
        Ok(())
    }

    /// Whether a flag needs a value; `None` for an unknown flag.
    fn takes_value(&self, name: &str) -> Option<bool> {
        let mut all = self.flags.iter().flat_map(|list| list.split_whitespace());
        let found = all.find(|flag| flag.trim_end_matches('!') == name)?;
        Some(!found.ends_with('!'))
    }
}

/// Checks the value of a flag.
fn check_value(name: &str, takes_value: bool, value: &str) -> Result<(), String> {
    let parsed = |is_valid: bool, kind: &str| {
        if is_valid { Ok(()) } else { Err(format!("strconv.Parse{kind}: parsing {value:?}: invalid syntax")) }
    };
    match name {
        _ if !takes_value => {
            parsed(["true", "false", "1", "0", "t", "f"].contains(&value.to_lowercase().as_str()), "Bool")
        }
        "secure-port" | "read-only-port" => parsed(value.parse::<u16>().is_ok(), "Int"),
        "max-pods"
        | "large-cluster-size-threshold"
        | "node-cidr-mask-size"
        | "node-cidr-mask-size-ipv4"
        | "snapshot-count"
        | "quota-backend-bytes"
        | "max-request-bytes"
        | "max-txn-ops" => parsed(value.parse::<i64>().is_ok(), "Int"),
        "node-eviction-rate" | "secondary-node-eviction-rate" | "unhealthy-zone-threshold" => {
            parsed(value.parse::<f32>().is_ok(), "Float")
        }
        "corrupt-check-time"
        | "eviction-pressure-transition-period"
        | "node-monitor-grace-period"
        | "node-monitor-period"
        | "watch-progress-notify-interval" => calendar::duration::parse(value).map(|_| ()),
        "bind-address" | "advertise-address" if !value.is_empty() && value.parse::<std::net::IpAddr>().is_err() => {
            Err(format!("failed to parse IP: {value:?}"))
        }
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(line: &str, expected: Result<(), &str>) {
        let arguments: Vec<String> = line.split_whitespace().map(str::to_owned).collect();
        let program = program(&arguments[0]).expect("it is known");
        let found = program.check(&arguments);
        let found = found.as_ref().copied().map_err(String::as_str);
        assert_eq!(found, expected, "{line}");
    }

    #[test]
    fn invalid_flags_are_reported_with_the_real_messages() {
        check("kube-scheduler --leader-elect --bind-address=127.0.0.1", Ok(()));
        check("kube-scheduler --kubeconfig /etc/kubernetes/scheduler.conf", Ok(()));
        check("kube-scheduler --leader-elekt=true", Err("unknown flag: --leader-elekt"));
        check("kube-scheduler -v=2 -leader-elect", Err("unknown shorthand flag: 'l' in -leader-elect"));
        check("kube-scheduler --kubeconfig", Err("flag needs an argument: --kubeconfig"));
        let parse = "strconv.ParseBool: parsing \"ja\": invalid syntax";
        let bad = format!("invalid argument \"ja\" for \"--leader-elect\" flag: {parse}");
        check("kube-scheduler --leader-elect=ja", Err(&bad));
        let unit = "time: missing unit in duration \"20\"";
        let bad = format!("invalid argument \"20\" for \"--node-monitor-grace-period\" flag: {unit}");
        check("kube-controller-manager --node-monitor-grace-period=20", Err(&bad));
        check("kube-controller-manager --node-monitor-grace-period=20s --node-eviction-rate=0.5", Ok(()));
        check("kube-apiserver --etcd-servers=https://127.0.0.1:2379", Ok(()));
        check("etcd --force-new-cluster --datadir=/a", Err("flag provided but not defined: -datadir"));
    }
}
