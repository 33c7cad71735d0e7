//! The flags of the control plane components, as far as an invalid one prevents the start
//! (`cmd/kube-apiserver/app/options`, `cmd/kube-controller-manager/app/options`, `cmd/kube-scheduler/app/options`).

use crate::Log;
use sim::{Micros, Time};

/// How long the API server tries to connect to etcd before it exits, and its last message
/// (`storage/storagebackend/factory`).
pub const ETCD_PATIENCE: Micros = Micros::secs(20);
pub const NO_ETCD: &str = "Error creating leases: error creating storage factory: context deadline exceeded";
/// Whether an etcd member can run at a URL of `--etcd-servers`: on this node or another one.
fn is_etcd(url: &str) -> bool {
    let host = url.strip_prefix("https://").and_then(|rest| rest.trim_end_matches('/').strip_suffix(":2379"));
    host.is_some_and(|host| matches!(host, "127.0.0.1" | "localhost") || host.starts_with("172.18.0."))
}

/// A program with the names of its flags. Flags without a value end in `!`.
pub(super) struct Program {
    pub(super) name: &'static str,
    flags: &'static [&'static str],
    /// Required flags.
    needs: &'static [&'static str],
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

static OF_KUBELET: Program = Program { name: "kubelet", flags: &[KUBELET], needs: &[] };

const PROXY: &str = "cleanup! cluster-cidr config config-sync-period conntrack-max-per-core conntrack-min \
    conntrack-tcp-be-liberal! conntrack-tcp-timeout-close-wait conntrack-tcp-timeout-established conntrack-udp-timeout \
    conntrack-udp-timeout-stream detect-local-mode healthz-bind-address hostname-override init-only! \
    iptables-localhost-nodeports! iptables-masquerade-bit iptables-min-sync-period iptables-sync-period ipvs-exclude-cidrs \
    ipvs-min-sync-period ipvs-scheduler ipvs-strict-arp! ipvs-sync-period ipvs-tcp-timeout ipvs-tcpfin-timeout \
    ipvs-udp-timeout masquerade-all! metrics-bind-address nodeport-addresses oom-score-adj pod-bridge-interface \
    pod-interface-name-prefix proxy-mode write-config-to";

static PROGRAMS: [Program; 4] = [
    Program { name: "kube-apiserver", flags: &[COMMON, API_SERVER], needs: &["etcd-servers"] },
    Program { name: "kube-controller-manager", flags: &[COMMON, MANAGER], needs: &[] },
    Program { name: "kube-scheduler", flags: &[COMMON, SCHEDULER], needs: &[] },
    Program { name: "kube-proxy", flags: &[COMMON, PROXY], needs: &[] },
];

/// Finds a program by name.
pub(super) fn program(name: &str) -> Option<&'static Program> {
    PROGRAMS.iter().find(|program| program.name == name)
}

/// The names of all flags of a component; `None` for another program.
pub fn names(name: &str) -> Option<impl Iterator<Item = &'static str> + use<>> {
    let known = program(name).or((name == OF_KUBELET.name).then_some(&OF_KUBELET))?;
    Some(known.flags.iter().flat_map(|list| list.split_ascii_whitespace()).map(|flag| flag.trim_end_matches('!')))
}

/// Checks the command line of a kubelet.
///
/// # Errors
/// The problem, in the words of the real kubelet.
pub fn kubelet_flags(words: &[&str]) -> Result<(), String> {
    let words: Vec<String> = words.iter().map(|word| (*word).to_owned()).collect();
    OF_KUBELET.check(&words).map_err(|failure| failure.first.trim_start_matches("Error: ").to_owned())
}

/// The reason why a program does not start.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Failure {
    /// How long it tries before it exits.
    pub(super) after: Micros,
    /// The first message, and the one with which it exits.
    first: String,
    last: String,
}

impl Failure {
    fn immediate(why: String) -> Self {
        Self { after: Micros::ZERO, first: why, last: String::new() }
    }

    /// The error of a program that fails before it runs.
    pub(super) fn command(why: &str) -> Self {
        Self::immediate(format!("\"command failed\" err={why:?}"))
    }

    pub(super) fn log_start(&self, now: Time, log: &mut Log) {
        if self.after.0 > 0 {
            log.warn(now, "logging.go:55", &self.first);
        } else if self.first.starts_with("Error: ") {
            log.raw(self.first.clone());
        } else {
            log.error(now, "run.go:72", &self.first);
        }
    }

    pub(super) fn log_exit(&self, now: Time, log: &mut Log) {
        log.fatal(now, "instance.go:226", &self.last);
    }
}

impl Program {
    /// Checks a command line, which begins with the program's name. An empty one stands for kubeadm's.
    ///
    /// # Errors
    /// The program would not start.
    pub(super) fn check(&self, arguments: &[String]) -> Result<(), Failure> {
        let Some((_, arguments)) = arguments.split_first() else { return Ok(()) };
        let mut given = Vec::new();
        let mut words = arguments.iter();
        while let Some(word) = words.next() {
            let Some(flag) = word.strip_prefix("--") else { continue };
            let (name, value) = flag.split_once('=').map_or((flag, None), |(name, value)| (name, Some(value)));
            let Some(takes_value) = self.takes_value(name) else {
                return Err(Failure::immediate(format!("Error: unknown flag: --{name}")));
            };
            let value = match value {
                Some(value) => value,
                None if !takes_value => "true",
                None => match words.next() {
                    Some(value) => value,
                    None => return Err(Failure::immediate(format!("Error: flag needs an argument: --{name}"))),
                },
            };
            if !takes_value && !["true", "false", "1", "0", "t", "f"].contains(&value.to_lowercase().as_str()) {
                let why = format!("strconv.ParseBool: parsing \"{value}\": invalid syntax");
                return Err(Failure::immediate(format!(
                    "Error: invalid argument \"{value}\" for \"--{name}\" flag: {why}"
                )));
            }
            given.push((name, value));
        }
        if let Some(missing) = self.needs.iter().find(|need| !given.iter().any(|(name, _)| name == *need)) {
            return Err(Failure::immediate(format!("\"command failed\" err=\"--{missing} must be specified\"")));
        }
        given.iter().try_for_each(|(name, value)| check_value(name, value))
    }

    /// Whether a flag needs a value; `None` for an unknown flag.
    fn takes_value(&self, name: &str) -> Option<bool> {
        let mut all = self.flags.iter().flat_map(|list| list.split_whitespace());
        let found = all.find(|flag| flag.trim_end_matches('!') == name)?;
        Some(!found.ends_with('!'))
    }
}

/// Checks the value of a flag.
fn check_value(name: &str, value: &str) -> Result<(), Failure> {
    if name == "etcd-servers" {
        let Some(wrong) = value.split(',').find(|url| !is_etcd(url)) else {
            return Ok(());
        };
        let address = wrong.split_once("://").map_or(wrong, |(_, address)| address);
        let dial = format!("dial tcp {address}: connect: connection refused");
        return Err(Failure {
            after: ETCD_PATIENCE,
            first: format!(
                "[core] grpc: addrConn.createTransport failed to connect to {{Addr: \"{address}\", ServerName: \
                 \"{address}\"}}. Err: connection error: desc = \"transport: Error while dialing: {dial}\""
            ),
            last: NO_ETCD.into(),
        });
    }
    let why = match name {
        "secure-port" if value.parse::<u16>().is_err() => {
            format!("strconv.ParseInt: parsing \"{value}\": invalid syntax")
        }
        "node-eviction-rate" | "secondary-node-eviction-rate" | "unhealthy-zone-threshold"
            if value.parse::<f32>().is_err() =>
        {
            format!("strconv.ParseFloat: parsing \"{value}\": invalid syntax")
        }
        "node-monitor-grace-period" | "node-monitor-period" => match calendar::duration::parse(value) {
            Ok(_) => return Ok(()),
            Err(why) => why,
        },
        _ => return Ok(()),
    };
    Err(Failure::immediate(format!("Error: invalid argument \"{value}\" for \"--{name}\" flag: {why}")))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(line: &str, expected: Result<(), (u64, &str)>) {
        let arguments: Vec<String> = line.split_whitespace().map(str::to_owned).collect();
        let program = program(&arguments[0]).expect("it is known");
        let found = program.check(&arguments);
        let found = found.as_ref().copied().map_err(|failure| (failure.after.as_secs(), failure.first.as_str()));
        assert_eq!(found, expected, "{line}");
    }

    #[test]
    fn invalid_flags_are_reported_with_the_real_messages() {
        check("kube-scheduler --leader-elect --bind-address=127.0.0.1", Ok(()));
        check("kube-scheduler --kubeconfig /etc/kubernetes/scheduler.conf", Ok(()));
        check("kube-scheduler --leader-elekt=true", Err((0, "Error: unknown flag: --leader-elekt")));
        check("kube-scheduler --kubeconfig", Err((0, "Error: flag needs an argument: --kubeconfig")));
        let parse = "strconv.ParseBool: parsing \"ja\": invalid syntax";
        let bad = format!("Error: invalid argument \"ja\" for \"--leader-elect\" flag: {parse}");
        check("kube-scheduler --leader-elect=ja", Err((0, &bad)));
        let unit = "time: missing unit in duration \"20\"";
        let bad = format!("Error: invalid argument \"20\" for \"--node-monitor-grace-period\" flag: {unit}");
        check("kube-controller-manager --node-monitor-grace-period=20", Err((0, &bad)));
        check("kube-controller-manager --node-monitor-grace-period=20s --node-eviction-rate=0.5", Ok(()));
        check("kube-apiserver --etcd-servers=https://127.0.0.1:2379", Ok(()));
        check("kube-apiserver --v=2", Err((0, "\"command failed\" err=\"--etcd-servers must be specified\"")));
        let refused = "[core] grpc: addrConn.createTransport failed to connect to {Addr: \"127.0.0.1:2378\", ServerName: \
            \"127.0.0.1:2378\"}. Err: connection error: desc = \"transport: Error while dialing: dial tcp 127.0.0.1:2378: \
            connect: connection refused\"";
        check("kube-apiserver --etcd-servers=https://127.0.0.1:2378", Err((20, refused)));
    }
}
