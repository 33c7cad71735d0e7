//! The known images whose servers only rest on their ports, or do much less than the real ones.

use crate::image::{find, is_in};

/// The names of such images, and what their servers do instead: the second half of a sentence.
pub const SHALLOW_SERVERS: [(&str, &str); 3] = [
    ("memcached mongo rabbitmq", "it only accepts connections; for a server that stores data, use redis or postgres"),
    ("tomcat", "it serves a fixed page and runs no Java"),
    ("kube-state-metrics", "it answers every request with ok and exports no metrics; use kubectl get"),
];

/// Where the server of an image runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Runner {
    Pod,
    Podman,
}

/// The notice for an image whose server does not do its work there.
pub fn shallow_notice(reference: &str, runner: Runner) -> Option<String> {
    let image = find(reference);
    let needs_node = image.built_in.is_some() || image.name == "kube-apiserver";

    let instead = match SHALLOW_SERVERS.iter().find(|(names, _)| is_in(names, image.name)) {
        Some((_, instead)) => instead,
        None if needs_node && runner == Runner::Podman => "it only waits here; let a kubelet run it",
        None => return None,
    };
    Some(format!("Kubarium does not simulate the server of the image {}: {instead}.", image.name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_server_gives_a_notice_only_where_it_does_not_work() {
        let notices = |image| [Runner::Pod, Runner::Podman].map(|at| shallow_notice(image, at).is_some());

        assert_eq!(notices("mongo:8"), [true, true]);
        assert_eq!(notices("registry.k8s.io/kube-apiserver:v1.36.2"), [false, true]);
        assert_eq!(notices("coredns/coredns"), [false, true]);
        assert_eq!(notices("quay.io/coreos/etcd:v3.6.0"), [false, false]);
    }
}
