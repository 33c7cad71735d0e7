//! The marks for annotations, and for the custom kinds of products whose controllers are not simulated.

use json::Value;

use crate::marks::{Gap, Marks, gap, marks, not_simulated};

/// The annotations that something acts on, by their prefix. Other annotations are notes, as on a real cluster.
pub static ANNOTATIONS: &[Marks] = &[
    marks(
        "nginx.ingress.kubernetes.io",
        "affinity allowlist-source-range app-root canary canary-by-cookie canary-by-header canary-by-header-pattern \
         canary-by-header-value canary-weight canary-weight-total cors-allow-credentials cors-allow-headers \
         cors-allow-methods cors-allow-origin cors-max-age denylist-source-range enable-cors force-ssl-redirect \
         limit-burst-multiplier limit-rpm limit-rps \
         permanent-redirect permanent-redirect-code proxy-body-size proxy-connect-timeout proxy-read-timeout \
         rewrite-target session-cookie-max-age session-cookie-name session-cookie-path ssl-redirect temporal-redirect \
         temporal-redirect-code upstream-hash-by upstream-vhost use-regex whitelist-source-range x-forwarded-prefix",
    )
    .gaps(&[gap(
        "backend-protocol",
        "The controller supports only the values `HTTP` and `HTTPS`. If you set another protocol, the \
             controller uses HTTP.",
    )
    .unless("HTTP HTTPS")]),
    marks("metallb.io", "address-pool loadBalancerIPs ip-allocated-from-pool"),
    marks("metallb.universe.tf", "address-pool loadBalancerIPs"),
    marks("cert-manager.io", ""),
    marks("service.kubernetes.io", ""),
    marks("sidecar.istio.io", ""),
    marks("stand-in.kubarium", "ports startup-seconds memory exit-code run-seconds responses needs"),
];

const NO_CONTROLLER: &str = "The API server stores your objects, but no controller acts on them.";

/// The kinds of the Gateway API that its controllers do not read.
const GATEWAY_KINDS: [&str; 4] = ["BackendTLSPolicy", "TCPRoute", "TLSRoute", "UDPRoute"];

/// The API groups of products that do not run here, although you can install their definitions.
pub static GROUPS: &[Gap] = &[
    gap(
        "cert-manager.io acme.cert-manager.io",
        "No certificates are issued. Create a certificate with `openssl` instead, and store it in a Secret.",
    ),
    gap(
        "crd.projectcalico.org projectcalico.org cilium.io",
        "Your objects have no effect on network traffic. To restrict traffic, use a NetworkPolicy instead.",
    ),
    gap(
        "argoproj.io autoscaling.k8s.io monitoring.coreos.com snapshot.storage.k8s.io keda.sh kyverno.io \
         networking.istio.io security.istio.io templates.gatekeeper.sh constraints.gatekeeper.sh",
        NO_CONTROLLER,
    ),
];

pub(crate) fn of_metadata(metadata: &Value) -> impl Iterator<Item = String> {
    metadata["annotations"].as_object().into_iter().flatten().filter_map(|(key, value)| {
        let (prefix, name) = key.split_once('/')?;
        let marks = ANNOTATIONS.iter().find(|marks| marks.subject == prefix)?;
        marks.notice(name, value, &|| format!("the annotation {key}"))
    })
}

/// The notice for an annotation of a stand-in that is on a workload, and not on its pods.
pub(crate) fn of_workload(object: &Value) -> Option<String> {
    let mut keys = object["metadata"]["annotations"].as_object()?.keys();
    let key = keys.find(|key| key.starts_with(container_api::STAND_IN) && object["spec"]["template"].is_object())?;
    Some(format!(
        "A stand-in only reads annotations on its pod. Move the annotation {key} to \
             spec.template.metadata.annotations."
    ))
}

pub(crate) fn of_custom_kind(group: &str, kind: &str) -> Option<String> {
    let what = format!("the kind {kind} of {group}");
    let is_only_stored = group == "gateway.networking.k8s.io" && GATEWAY_KINDS.contains(&kind);
    if is_only_stored {
        return Some(not_simulated(&what, NO_CONTROLLER));
    }
    let gap = GROUPS.iter().find(|gap| gap.names.split(' ').any(|name| name == group))?;
    Some(not_simulated(&what, gap.instead))
}
