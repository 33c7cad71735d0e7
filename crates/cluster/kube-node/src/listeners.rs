//! The addresses at which a program of the control plane serves its health endpoints, from its command line
//! (`staging/src/k8s.io/apiserver/pkg/server/options/serving.go`; etcd: `server/embed/config.go`).

use kube_runtime::connection::Port;
use kube_runtime::etcd_ports::Ports;
use kube_runtime::invocation::value_of;

/// A socket of a program.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Listener {
    pub(crate) is_tls: bool,
    /// Whether it is one of etcd's `--listen-metrics-urls`, which only serve health and metrics.
    pub(crate) is_for_metrics: bool,
}

/// The socket on which the program with this command line listens at an address and port; `None` if a connection would
/// be refused.
pub(crate) fn listener(words: &[&str], host: &str, port: u16) -> Option<Listener> {
    let program = words.first()?.rsplit('/').next()?;
    let own = value_of(words, "secure-port").map_or(Ok(kube_runtime::flags::secure_port(program)?), str::parse);
    let address = value_of(words, "bind-address").unwrap_or("0.0.0.0");
    (own == Ok(port) && accepts(address, host)).then_some(Listener { is_tls: true, is_for_metrics: false })
}

/// A port of etcd, which can also come from a variable or a file.
#[derive(Clone, Debug)]
pub(crate) struct Socket {
    address: String,
    port: u16,
    listener: Listener,
}

/// The ports at which etcd answers probes.
pub(crate) fn etcd_sockets(ports: Ports) -> Vec<Socket> {
    let socket = |port: Port, is_for_metrics| {
        let listener = Listener { is_tls: port.tls.is_some(), is_for_metrics };
        Socket { address: port.address, port: port.number, listener }
    };
    let metrics = ports.metrics.into_iter().map(|port| socket(port, true));
    metrics.chain(ports.clients.into_iter().map(|port| socket(port, false))).collect()
}

/// The socket that accepts connections to an address and port.
pub(crate) fn find(sockets: &[Socket], host: &str, port: u16) -> Option<Listener> {
    sockets.iter().find(|socket| socket.port == port && accepts(&socket.address, host)).map(|socket| socket.listener)
}

/// Whether a socket that is bound to an address accepts connections to a host.
fn accepts(address: &str, host: &str) -> bool {
    let plain = |host: &str| if host == "localhost" { "127.0.0.1".to_owned() } else { host.to_owned() };
    matches!(address, "0.0.0.0" | "::" | "[::]") || plain(address) == plain(host)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(line: &str, host: &str, port: u16, expected: Option<(bool, bool)>) {
        let words: Vec<&str> = line.split_whitespace().collect();
        let found = listener(&words, host, port).map(|found| (found.is_tls, found.is_for_metrics));
        assert_eq!(found, expected, "{line} at {host}:{port}");
    }

    #[test]
    fn programs_listen_on_the_addresses_in_their_flags() {
        check("kube-apiserver", "172.18.0.10", 6443, Some((true, false)));
        check("kube-apiserver --secure-port=6444", "172.18.0.10", 6443, None);
        check("/usr/local/bin/kube-scheduler --bind-address=127.0.0.1", "localhost", 10_259, Some((true, false)));
        check("kube-scheduler --bind-address=127.0.0.1", "172.18.0.10", 10_259, None);
        check("kube-controller-manager --bind-address 0.0.0.0", "127.0.0.1", 10_257, Some((true, false)));
        check("nginx", "127.0.0.1", 80, None);
    }
}
