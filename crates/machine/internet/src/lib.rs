//! External web servers. They serve shortened adaptations of the examples, manifests and charts that people install
//! and download; the project's `NOTICE` credits the originals. All other names cannot be resolved, as on a machine
//! without a network.

#![forbid(unsafe_code)]

mod charts;
mod examples;
mod manifests;
mod releases;
mod tools;

use net::HttpResponse;
use sha2::{Digest, Sha256};

use program::web::{ASSETS, HOSTS};

pub use manifests::FLANNEL;

/// The key for the signatures of Kubernetes' packages. Signatures are not checked here.
const KEY: &[u8] =
    b"-----BEGIN PGP PUBLIC KEY BLOCK-----\n\nbUt1YmVybmV0ZXMgcGFja2FnZXM=\n-----END PGP PUBLIC KEY BLOCK-----\n";

/// The page that an init container downloads in the documentation's task.
const FIRST_SITE: &str = "<html><head></head><body><header>\n<title>info.cern.ch</title>\n</header>\n\n\
     <h1>The first website</h1>\n<p>A page of this name was the first of the web.</p>\n</body></html>\n";

fn page(status: u16, kind: &str, body: impl AsRef<[u8]>) -> HttpResponse {
    let length = body.as_ref().len();
    HttpResponse::new(status, kind, body).with("Content-Length", length)
}

fn redirect(to: String) -> HttpResponse {
    page(302, "text/html; charset=utf-8", "").with("Location", to)
}

/// The response of a host to a path; `None` if the name cannot be resolved.
pub fn answer(host: &str, path: &str) -> Option<HttpResponse> {
    if !HOSTS.contains(&host) {
        return None;
    }
    let text = |text: String| page(200, "text/plain; charset=utf-8", text);
    let found = match host {
        "k8s.io" | "www.k8s.io" => Some(redirect(format!("https://kubernetes.io{path}"))),
        "kubernetes.io" => path.strip_prefix("/examples/").and_then(examples::find).map(text),
        "info.cern.ch" if path == "/" => Some(page(200, "text/html", FIRST_SITE)),
        "pkgs.k8s.io" if path.ends_with("/Release.key") => Some(page(200, "application/pgp-keys", KEY)),
        "dl.k8s.io" => kubernetes(path),
        "storage.googleapis.com" if path.starts_with("/kubernetes-release/") => {
            path.strip_prefix("/kubernetes-release").and_then(kubernetes)
        }
        "download.docker.com" if path.ends_with("/gpg") => Some(page(200, "application/pgp-keys", KEY)),
        "get.helm.sh" | "storage.googleapis.com" => releases::find(&format!("{host}{path}")),
        "kind.sigs.k8s.io" if path.starts_with("/dl/") => releases::find(&format!("{host}{path}")),
        // The files of a release are on another host.
        "github.com" if release(path).is_some() => Some(redirect(format!("https://{ASSETS}{path}"))),
        ASSETS => release(path),
        "raw.githubusercontent.com" if path.starts_with("/kubernetes/website/") => {
            path.split_once("/examples/").and_then(|(_, name)| examples::find(name)).map(text)
        }
        "raw.githubusercontent.com" if path.starts_with("/helm/helm/") && path.contains("/scripts/get-helm-") => {
            Some(text(releases::get_helm()))
        }
        "raw.githubusercontent.com"
            if path.starts_with("/kubernetes-sigs/kustomize/") && path.ends_with("/hack/install_kustomize.sh") =>
        {
            Some(text(tools::INSTALL_KUSTOMIZE.to_owned()))
        }
        _ => manifests::find(path)
            .map(text)
            .or_else(|| charts::answer(host, path).map(|(kind, body)| page(200, kind, body))),
    };
    Some(found.unwrap_or_else(|| page(404, "text/plain; charset=utf-8", "404: Not Found")))
}

/// A file of a GitHub release.
fn release(path: &str) -> Option<HttpResponse> {
    releases::find(&format!("github.com{path}")).or_else(|| {
        let text = path.contains("/releases/").then(|| manifests::find(path))??;
        Some(page(200, "application/octet-stream", text))
    })
}

/// `/release/v1.36.2/bin/linux/amd64/kubectl`, its checksum, and the names of the latest releases.
fn kubernetes(path: &str) -> Option<HttpResponse> {
    let path = path.strip_prefix("/release/").or_else(|| path.strip_prefix('/'))?;
    if path.starts_with("stable") && path.ends_with(".txt") {
        return Some(page(200, "text/plain", program::versions::KUBECTL));
    }
    let (version, name) = path.strip_prefix('v')?.split_once("/bin/linux/amd64/")?;
    let (program, is_sum) = name.strip_suffix(".sha256").map_or((name, false), |program| (program, true));
    let known = [
        "kube-apiserver",
        "kube-controller-manager",
        "kube-proxy",
        "kube-scheduler",
        "kubeadm",
        "kubectl",
        "kubectl-convert",
        "kubelet",
    ];
    known.contains(&program).then(|| {
        let image = ::program::installed::program(program, &format!("v{version}"));
        if !is_sum {
            return page(200, "application/octet-stream", image);
        }
        let sum = base16ct::lower::encode_string(&Sha256::digest(&image));
        page(200, "text/plain", sum)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The body of a URL, after redirects.
    fn get(url: &str) -> Option<String> {
        let (host, path) = url.strip_prefix("https://")?.split_once('/')?;
        let found = answer(host, &format!("/{path}"))?;
        match found.header("Location") {
            Some(next) => get(next),
            None => {
                let content = shell::gunzip(&found.body).unwrap_or_else(|| found.body.to_vec());
                (found.status == 200).then(|| String::from_utf8_lossy(&content).into_owned())
            }
        }
    }

    #[test]
    fn known_urls_return_manifests_and_archives() {
        for (url, expected) in [
            ("https://k8s.io/examples/application/deployment.yaml", "name: nginx-deployment"),
            (
                "https://raw.githubusercontent.com/kubernetes/website/main/content/en/examples/pods/simple-pod.yaml",
                "kind: Pod",
            ),
            (
                "https://github.com/kubernetes-sigs/metrics-server/releases/latest/download/components.yaml",
                "kind: APIService",
            ),
            (
                "https://github.com/kubernetes-sigs/metrics-server/releases/download/v0.7.2/components.yaml",
                "metrics-server:v0.7.2",
            ),
            (
                "https://github.com/flannel-io/flannel/releases/latest/download/kube-flannel.yml",
                "name: kube-flannel-ds",
            ),
            (
                "https://raw.githubusercontent.com/flannel-io/flannel/master/Documentation/kube-flannel.yml",
                "kube-flannel",
            ),
            (
                "https://raw.githubusercontent.com/projectcalico/calico/v3.32.1/manifests/calico.yaml",
                "calico/node:v3.32.1",
            ),
            (
                "https://raw.githubusercontent.com/kubernetes/ingress-nginx/controller-v1.12.1/deploy/static/provider/baremetal/deploy.yaml",
                "type: NodePort",
            ),
            (
                "https://raw.githubusercontent.com/kubernetes/ingress-nginx/main/deploy/static/provider/cloud/deploy.yaml",
                "type: LoadBalancer",
            ),
            (
                "https://raw.githubusercontent.com/rancher/local-path-provisioner/v0.0.32/deploy/local-path-storage.yaml",
                "rancher.io/local-path",
            ),
            (
                "https://raw.githubusercontent.com/metallb/metallb/v0.14.9/config/manifests/metallb-native.yaml",
                "metallb/speaker:v0.14.9",
            ),
            (
                "https://github.com/kubernetes-sigs/gateway-api/releases/download/v1.4.0/standard-install.yaml",
                "kind: HTTPRoute",
            ),
            (
                "https://raw.githubusercontent.com/nginx/nginx-gateway-fabric/v2.1.0/deploy/nodeport/deploy.yaml",
                "type: NodePort",
            ),
            (
                "https://raw.githubusercontent.com/nginx/nginx-gateway-fabric/v2.1.0/deploy/crds.yaml",
                "kind: NginxProxy",
            ),
            (
                "https://raw.githubusercontent.com/projectcalico/calico/v3.30.3/manifests/tigera-operator.yaml",
                "name: tigera-operator",
            ),
            (
                "https://github.com/weaveworks/weave/releases/download/v2.8.1/weave-daemonset-k8s.yaml",
                "name: weave-net",
            ),
            (
                "https://github.com/cert-manager/cert-manager/releases/download/v1.18.2/cert-manager.yaml",
                "cert-manager-webhook:v1.18.2",
            ),
            ("https://raw.githubusercontent.com/argoproj/argo-cd/stable/manifests/install.yaml", "argoproj/argocd:v"),
            (
                "https://github.com/envoyproxy/gateway/releases/download/v1.4.0/install.yaml",
                "envoyproxy/gateway:v1.4.0",
            ),
            ("https://raw.githubusercontent.com/helm/helm/main/scripts/get-helm-3", "linux-amd64/helm"),
            ("https://get.helm.sh/helm-v3.18.6-linux-amd64.tar.gz", "linux-amd64/helm"),
            (
                "https://github.com/containernetworking/plugins/releases/download/v1.7.1/cni-plugins-linux-amd64-v1.7.1.tgz",
                "host-local",
            ),
            ("https://github.com/kubernetes-sigs/metrics-server/archive/HEAD.tar.gz", "base/kustomization.yaml"),
            ("https://dl.k8s.io/release/stable.txt", "v1."),
            ("https://storage.googleapis.com/kubernetes-release/release/v1.13.0/bin/linux/amd64/kubelet", "v1.13.0"),
        ] {
            let text = get(url).unwrap_or_default();
            assert!(text.contains(expected), "{url}: {text:.100}");
        }
    }

    #[test]
    fn every_manifest_contains_valid_objects() {
        for text in examples::all().chain(manifests::all()) {
            let documents = yaml::documents(&text).unwrap_or_default();
            assert!(!documents.is_empty(), "{text:.200}");
            for object in documents {
                assert!(object["kind"].is_string() && object["metadata"]["name"].is_string(), "{object}");
            }
        }
    }

    #[test]
    fn unknown_urls_are_not_found() {
        assert!(answer("example.com", "/x.yaml").is_none());
        let missing = answer("kubernetes.io", "/examples/nothing.yaml").map(|page| page.status);
        assert_eq!(missing, Some(404));
        assert_eq!(
            get("https://github.com/etcd-io/etcd/releases/download/v3.6.5/etcd-v3.6.4-linux-amd64.tar.gz"),
            None
        );
    }
}
