//! The images of a control plane (`cmd/kubeadm/app/images`).

use kube_client::cli::Cli;
use program::versions::PAUSE;
use protocol::release::KubernetesRelease;

use crate::upgrade::numbers;

/// The default registry.
pub const REPOSITORY: &str = "registry.k8s.io";

/// The last minor release of Kubernetes for which newer releases of kubeadm install etcd 3.5.
const LAST_WITH_ETCD_3_5: u32 = 33;

/// The tag of the etcd image that this kubeadm chooses for a version of Kubernetes
/// (`cmd/kubeadm/app/constants`, `SupportedEtcdVersion`).
pub fn etcd_tag(cli: &Cli, kubernetes: &str) -> &'static str {
    let own = numbers(&crate::release(cli)).1;
    let minor = if numbers(kubernetes).1 <= LAST_WITH_ETCD_3_5 { own.min(LAST_WITH_ETCD_3_5) } else { own };
    cli.revision.etcd_tag(KubernetesRelease::nearest(minor).etcd_tag)
}

/// All images for a `version` of Kubernetes, in the order of kubeadm.
pub fn images(repository: &str, version: &str, cli: &Cli) -> Vec<String> {
    let components = ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy"];
    let own = components.map(|name| format!("{repository}/{name}:{version}"));
    // Only the default registry has a directory for CoreDNS.
    let coredns = if repository == REPOSITORY { "coredns/coredns" } else { "coredns" };
    let others = [
        format!("{repository}/{coredns}:{}", cli.revision.coredns_tag()),
        format!("{repository}/pause:{PAUSE}"),
        format!("{repository}/etcd:{}", etcd_tag(cli, version)),
    ];
    own.into_iter().chain(others).collect()
}

/// The version for a flag such as `1.36.2`, `v1.36.2` or `stable-1`. The last one stands for `own`, the version of
/// kubeadm.
///
/// # Errors
/// The version is invalid.
pub fn version(asked: &str, own: &str) -> Result<String, String> {
    let bare = asked.trim_start_matches('v');
    let is_number = bare.split('.').count() == 3 && bare.split('.').all(|part| part.parse::<u32>().is_ok());
    match asked {
        "" => Ok(own.to_owned()),
        _ if is_number => Ok(format!("v{bare}")),
        _ if asked.starts_with("stable") || asked.starts_with("latest") => Ok(own.to_owned()),
        _ => Err(format!(
            "version {} doesn't match patterns for neither semantic version nor labels (stable, latest, ...)",
            go_compat::quote(asked)
        )),
    }
}
