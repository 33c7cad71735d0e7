//! The flags of the control plane components, as far as an invalid one prevents the start
//! (`cmd/kube-apiserver/app/options`, `cmd/kube-controller-manager/app/options`, `cmd/kube-scheduler/app/options`).

use crate::flag_table;
use sim::Micros;

/// How long the API server tries to connect to etcd before it exits, and its last message
/// (`storage/storagebackend/factory`).
pub const ETCD_PATIENCE: Micros = Micros::secs(20);
pub const NO_ETCD: &str = "Error creating leases: error creating storage factory: context deadline exceeded";

/// A component of the cluster.
pub(super) struct Program {
    pub(super) name: &'static str,
    /// The default of `--secure-port`.
    pub(super) port: Option<u16>,
}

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
    Program { name: "etcd", port: None },
    Program { name: "kubelet", port: None },
    Program { name: "kube-apiserver", port: Some(6_443) },
    Program { name: "kube-controller-manager", port: Some(10_257) },
    Program { name: "kube-scheduler", port: Some(10_259) },
    Program { name: "kube-proxy", port: None },
];

/// Finds a program by name.
pub(super) fn program(name: &str) -> Option<&'static Program> {
    PROGRAMS.iter().find(|program| program.name == name)
}

/// The names of all flags of a component; `None` for another program.
pub fn names(name: &str) -> Option<impl Iterator<Item = &'static str> + use<>> {
    let name = program(name)?.name;
    let of_etcd = ETCD.split_ascii_whitespace().filter(move |_| name == "etcd");
    Some(flag_table::flags(name).map(|flag| flag.name).chain(of_etcd.map(|flag| flag.trim_end_matches('!'))))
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
            let known = flag_table::find(self.name, name);
            let takes_value = match is_etcd {
                true => self
                    .takes_value(name.trim_start_matches("experimental-"))
                    .ok_or_else(|| format!("flag provided but not defined: -{name}"))?,
                false => known.ok_or_else(|| format!("unknown flag: --{name}"))?.needs_value(),
            };
            let value = match value {
                Some(value) => value,
                None if !takes_value => "true",
                None => words.next().ok_or_else(|| format!("flag needs an argument: --{name}"))?,
            };
            known.map_or_else(|| check_value(name, takes_value, value), |flag| flag.check(value)).map_err(|why| {
                match is_etcd {
                    true => format!("invalid value {value:?} for flag -{name}: parse error"),
                    false => format!("invalid argument {value:?} for \"--{name}\" flag: {why}"),
                }
            })?;
        }
        Ok(())
    }

    /// Whether a flag needs a value; `None` for an unknown flag.
    fn takes_value(&self, name: &str) -> Option<bool> {
        let mut all = ETCD.split_whitespace();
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
