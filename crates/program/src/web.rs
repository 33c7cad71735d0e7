//! How programs reach the web servers outside of the cluster, which the crate `internet` implements.

use net::HttpResponse;
use shell::{Lazy, Process};

use crate::transport::Transport;

/// The response of a host to a path; `None` if the name cannot be resolved.
pub type Serve = fn(&str, &str) -> Option<HttpResponse>;

/// The web servers.
pub type Web = Lazy<Serve>;

/// The host to which GitHub redirects downloads of releases.
pub const ASSETS: &str = "release-assets.githubusercontent.com";

/// The names that can be resolved.
pub const HOSTS: [&str; 27] = [
    "argoproj.github.io",
    "charts.bitnami.com",
    "charts.jetstack.io",
    "dl.k8s.io",
    "docker.io",
    "docs.projectcalico.org",
    "download.docker.com",
    "get.helm.sh",
    "ghcr.io",
    "github.com",
    "info.cern.ch",
    "k8s.io",
    "kind.sigs.k8s.io",
    "kubernetes-sigs.github.io",
    "kubernetes.github.io",
    "kubernetes.io",
    "metallb.github.io",
    "pkgs.k8s.io",
    "projectcalico.docs.tigera.io",
    "prometheus-community.github.io",
    "quay.io",
    "raw.githubusercontent.com",
    "registry-1.docker.io",
    ASSETS,
    "stefanprodan.github.io",
    "storage.googleapis.com",
    "www.k8s.io",
];

/// The hint after a manifest could not be downloaded.
pub const HINT: &str = "This cluster has no Internet connection. These files are available without one: the examples \
     of the documentation (https://k8s.io/examples/...), and the manifests of metrics-server, flannel, calico \
     with or without its operator, weave, ingress-nginx, local-path-provisioner, MetalLB, cert-manager, Argo CD, the Gateway API, \
     NGINX Gateway Fabric and Envoy Gateway at their usual addresses.";

/// The hint after a repository could not be reached.
pub const CHARTS: &str = "This machine has no Internet connection. The repositories of podinfo, bitnami, \
     prometheus-community, metrics-server, ingress-nginx, metallb, jetstack and argo are available without one, at their usual addresses.";

/// The repositories that `git clone` finds.
pub const REPOSITORIES: [&str; 2] =
    ["github.com/kubernetes-sigs/metrics-server", "github.com/kodekloudhub/kubernetes-metrics-server"];

/// Requests a page from one of these servers; `None` if it is another host.
pub async fn ask(process: &Process, transport: &dyn Transport, host: &str, path: &str) -> Option<HttpResponse> {
    ignore_proxy(process);
    let web = transport.web().filter(|_| HOSTS.contains(&host))?;
    let serve = process.load(web).await;
    let response = serve(host, path);
    if response.as_ref().is_none_or(|response| response.status == 404) {
        unreachable(process, &format!("{host}{path}"));
    }
    response
}

/// Gives a notice if the environment names a proxy.
pub fn ignore_proxy(process: &Process) {
    let names = ["HTTPS_PROXY", "https_proxy", "HTTP_PROXY", "http_proxy", "ALL_PROXY", "all_proxy"];
    if let Some(name) = names.into_iter().find(|name| process.var(name).is_some_and(|value| !value.is_empty())) {
        process.notice(format!("Kubarium does not simulate the variable {name}: programs connect without a proxy."));
    }
}

/// Gives a notice if a name that cannot be resolved may exist on the Internet.
pub fn unresolved(process: &Process, host: &str) {
    if is_public(host) {
        unreachable(process, host);
    }
}

/// Whether a name may exist on the Internet.
pub(crate) fn is_public(host: &str) -> bool {
    const PUBLIC: [&str; 14] =
        ["com", "org", "net", "io", "dev", "sh", "co", "ai", "app", "cloud", "ch", "de", "edu", "me"];
    // The names under `example` are reserved for exercises (RFC 2606).
    host.rsplit_once('.').is_some_and(|(name, top)| PUBLIC.contains(&top) && !name.ends_with(".example"))
}

fn unreachable(process: &Process, address: &str) {
    process.notice(format!(
        "Kubarium has no Internet connection and no copy of {address}; the note \"What is simulated\" lists what you can download."
    ));
}
