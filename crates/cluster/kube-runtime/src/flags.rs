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

/// All directives of CoreDNS (`core/dnsserver/zdirectives.go`).
pub const DIRECTIVES: &str = "acl any auto autopath azure bind bufsize cache cancel chaos clouddns debug dns64 dnssec dnstap erratic errors \
    etcd file forward geoip grpc grpc_server header health hosts https https3 import k8s_external kubernetes loadbalance local log loop \
    metadata minimal multisocket nomad nsid on pprof prometheus quic ready reload rewrite root route53 secondary sign template \
    timeouts tls trace transfer tsig view whoami";

static PROGRAMS: [Program; 5] = [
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
    Some(flag_table::flags(program(name)?.name).map(|flag| flag.name))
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
        let mut words = arguments.iter().skip(1);
        while let Some(word) = words.next() {
            let flag = match word.strip_prefix("--") {
                Some(flag) => flag,
                None if word == "-v" => "v",
                None if word.is_empty() || word.starts_with('-') => match word.chars().nth(1) {
                    Some(letter) if !"hv".contains(letter) => {
                        return Err(format!("unknown shorthand flag: '{letter}' in {word}"));
                    }
                    _ => continue,
                },
                None if self.name == "kubelet" => return Err(format!("unknown command {word}")),
                None => return Err(format!("{:?} does not take any arguments, got [{word:?}]", self.name)),
            };
            let (name, value) = flag.split_once('=').map_or((flag, None), |(name, value)| (name, Some(value)));
            let known = flag_table::find(self.name, name).ok_or_else(|| format!("unknown flag: --{name}"))?;
            let value = match value {
                Some(value) => value,
                None if !known.needs_value() => "true",
                None => words.next().ok_or_else(|| format!("flag needs an argument: --{name}"))?,
            };
            known
                .check(value)
                .map_err(|why| format!("invalid argument {value:?} for \"--{}\" flag: {why}", known.name))?;
        }
        Ok(())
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
        check("kube-scheduler --leader_elect --bind_address 127.0.0.1", Ok(()));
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
    }
}
