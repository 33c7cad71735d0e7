//! Manifests that are commonly installed by `kubectl apply -f URL`. Each one is a shortened adaptation of the manifest
//! that its project publishes (see `NOTICE`).

/// A network plugin that does not enforce NetworkPolicies.
pub const FLANNEL: &str = include_str!("manifests/flannel.yaml");

/// A published manifest.
struct Manifest {
    /// A part of its path that distinguishes it from others with the same name.
    project: &'static str,
    name: &'static str,
    /// Its parts in order.
    text: &'static [&'static str],
    /// The default release for URLs without one.
    latest: &'static str,
}

const fn manifest(
    project: &'static str,
    name: &'static str,
    text: &'static [&'static str],
    latest: &'static str,
) -> Manifest {
    Manifest { project, name, text, latest }
}

static MANIFESTS: [Manifest; 21] = [
    manifest("argo-cd", "install.yaml", &[ARGO_CD_KINDS, ARGO_CD], "v3.2.0"),
    manifest("", "calico.yaml", &[CALICO], CALICO_RELEASE),
    manifest("", "operator-crds.yaml", &[CALICO], CALICO_RELEASE),
    manifest("", "tigera-operator.yaml", &[include_str!("manifests/tigera-operator.yaml")], CALICO_RELEASE),
    manifest("", "custom-resources.yaml", &[include_str!("manifests/custom-resources.yaml")], CALICO_RELEASE),
    manifest("", "cert-manager.yaml", &[CERT_MANAGER_KINDS, CERT_MANAGER], CERT_MANAGER_RELEASE),
    manifest("", "cert-manager.crds.yaml", &[CERT_MANAGER_KINDS], CERT_MANAGER_RELEASE),
    manifest("", "components.yaml", &[METRICS_SERVER], "v0.8.0"),
    manifest("", "high-availability.yaml", &[METRICS_SERVER], "v0.8.0"),
    manifest("nginx-gateway-fabric", "deploy.yaml", &[NGINX_GATEWAY], GATEWAY_RELEASE),
    manifest("", "deploy.yaml", &[INGRESS_NGINX, INGRESS_ADMISSION], "v1.14.0"),
    manifest("", "deploy-ingress-nginx.yaml", &[INGRESS_NGINX, INGRESS_ADMISSION], "v1.14.0"),
    manifest("", "crds.yaml", &[NGINX_GATEWAY_KINDS], GATEWAY_RELEASE),
    manifest("envoyproxy", "install.yaml", &[GATEWAY_API, "---\n", ENVOY_GATEWAY], "v1.6.0"),
    manifest("", "kube-flannel.yml", &[FLANNEL], "v0.28.1"),
    manifest("", "local-path-storage.yaml", &[include_str!("manifests/local-path.yaml")], "v0.0.32"),
    manifest("", "metallb-native.yaml", &[METALLB], "v0.15.2"),
    manifest("", "standard-install.yaml", &[GATEWAY_API], "v1.4.0"),
    manifest(
        "",
        "experimental-install.yaml",
        &[GATEWAY_API, include_str!("manifests/gateway-api-routes.yaml")],
        "v1.4.0",
    ),
    manifest("", "weave-daemonset-k8s.yaml", &[WEAVE], "v2.8.1"),
    manifest("", "weave-daemonset-k8s-1.11.yaml", &[WEAVE], "v2.8.1"),
];
const CALICO: &str = include_str!("manifests/calico.yaml");
const CALICO_RELEASE: &str = "v3.31.2";
const CERT_MANAGER_RELEASE: &str = "v1.19.1";
const WEAVE: &str = include_str!("manifests/weave.yaml");
/// The release of NGINX Gateway Fabric for URLs without one.
const GATEWAY_RELEASE: &str = "v2.2.1";
pub(super) const ARGO_CD: &str = include_str!("manifests/argo-cd.yaml");
pub(super) const ARGO_CD_KINDS: &str = include_str!("manifests/argo-cd-kinds.yaml");
pub(super) const CERT_MANAGER: &str = include_str!("manifests/cert-manager.yaml");
pub(super) const CERT_MANAGER_KINDS: &str = include_str!("manifests/cert-manager-kinds.yaml");
pub(super) const ENVOY_GATEWAY: &str = include_str!("manifests/envoy-gateway.yaml");
pub(super) const GATEWAY_API: &str = include_str!("manifests/gateway-api.yaml");
pub(super) const NGINX_GATEWAY: &str = include_str!("manifests/nginx-gateway.yaml");
pub(super) const NGINX_GATEWAY_KINDS: &str = include_str!("manifests/nginx-gateway-kinds.yaml");
pub(super) const METALLB: &str = include_str!("manifests/metallb.yaml");
pub(super) const METRICS_SERVER: &str = include_str!("manifests/metrics-server.yaml");
pub(super) const INGRESS_ADMISSION: &str = include_str!("manifests/ingress-nginx-admission.yaml");
pub(super) const INGRESS_NGINX: &str = include_str!("manifests/ingress-nginx.yaml");

/// The manifest for a path, with the release from the path.
pub(super) fn find(path: &str) -> Option<String> {
    let name = shell::path::file_name(path);
    let Manifest { text, latest, .. } =
        MANIFESTS.iter().find(|known| known.name == name && path.contains(known.project))?;
    // The operator creates its own kinds. This manifest contains the others.
    let kinds = |text: String| {
        let all = text.split("---\n").filter(|one| one.contains("kind: CustomResourceDefinition"));
        all.collect::<Vec<_>>().join("---\n")
    };
    let text = if name == "operator-crds.yaml" { kinds(text.concat()) } else { text.concat() };
    let version = path.split('/').find_map(version_in).unwrap_or(latest);
    let is_recent = !["v0.", "v1.0.", "v1.1.", "v1.2.", "v1.3."].iter().any(|old| version.starts_with(old));
    let has_policy = name.ends_with("-install.yaml") && is_recent;
    let text = if has_policy { text + include_str!("manifests/gateway-api-tls.yaml") } else { text };
    // On bare metal, nothing provides load balancers.
    let service = if path.contains("/baremetal/") || path.contains("/nodeport/") { "NodePort" } else { "LoadBalancer" };
    let text = text.replace("VERSION", version).replace("NUMBER", version.trim_start_matches('v'));
    let is_for_kind = path.contains("/provider/kind/") || name == "deploy-ingress-nginx.yaml";
    let text = if is_for_kind { on_host_ports(&text) } else { text };
    Some(text.replace("type: SERVICE", &format!("type: {service}")))
}

/// ingress-nginx for kind answers on the ports of the control plane node, which has the address of `minikube ip`.
fn on_host_ports(text: &str) -> String {
    let role = "node-role.kubernetes.io/control-plane";
    let place = format!("nodeSelector: {{{role}: \"\"}}\n      tolerations: [{{key: {role}, effect: NoSchedule}}]");
    text.replace("nodeSelector: {kubernetes.io/os: linux}", &place)
        .replace("containerPort: 80,", "containerPort: 80, hostPort: 80,")
        .replace("containerPort: 443,", "containerPort: 443, hostPort: 443,")
        .replace("  minReadySeconds: 0\n", "  strategy: {rollingUpdate: {maxUnavailable: 1}}\n  minReadySeconds: 0\n")
}

/// Extracts the version: `v1.12.1` from `controller-v1.12.1`.
fn version_in(part: &str) -> Option<&str> {
    let from = part.find('v').filter(|at| part[at + 1..].starts_with(|c: char| c.is_ascii_digit()));
    from.or_else(|| part.find("-v").map(|at| at + 1)).map(|at| &part[at..]).filter(|text| text.contains('.'))
}

/// All manifests.
#[cfg(test)]
pub(super) fn all() -> impl Iterator<Item = String> {
    MANIFESTS.iter().filter_map(|known| find(&format!("/{}/{}", known.project, known.name)))
}
