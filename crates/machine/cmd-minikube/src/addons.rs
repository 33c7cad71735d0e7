//! The add-ons that both tools install, from the built-in manifests of their projects.

use crate::cluster::{feed, get, kubectl};
use shell::Process;

/// An add-on that works here.
pub struct Addon {
    pub name: &'static str,
    pub maintainer: &'static str,
    /// The address of its manifest, or the manifest itself.
    source: &'static str,
    /// The arguments of `kubectl get` for an object that exists while it is enabled.
    object: &'static [&'static str],
}

pub const CLASS: Addon = Addon {
    name: "default-storageclass",
    maintainer: "Kubernetes",
    source: "apiVersion: storage.k8s.io/v1\nkind: StorageClass\nmetadata: {name: standard}\n\
             provisioner: rancher.io/local-path\nvolumeBindingMode: WaitForFirstConsumer\n",
    object: &["storageclass/standard"],
};

pub const PROVISIONER: Addon = Addon {
    name: "storage-provisioner",
    maintainer: "minikube",
    source: "https://raw.githubusercontent.com/rancher/local-path-provisioner/v0.0.32/deploy/local-path-storage.yaml",
    object: &["deployment/local-path-provisioner", "--namespace=local-path-storage"],
};

const INGRESS: Addon = Addon {
    name: "ingress",
    maintainer: "Kubernetes",
    source: "https://kind.sigs.k8s.io/examples/ingress/deploy-ingress-nginx.yaml",
    object: &["deployment/ingress-nginx-controller", "--namespace=ingress-nginx"],
};

const METALLB: Addon = Addon {
    name: "metallb",
    maintainer: "3rd party (MetalLB)",
    source: "https://raw.githubusercontent.com/metallb/metallb/v0.15.2/config/manifests/metallb-native.yaml",
    object: &["deployment/controller", "--namespace=metallb-system"],
};

const METRICS: Addon = Addon {
    name: "metrics-server",
    maintainer: "Kubernetes",
    source: "https://github.com/kubernetes-sigs/metrics-server/releases/latest/download/components.yaml",
    object: &["deployment/metrics-server", "--namespace=kube-system"],
};

pub const ALL: [&Addon; 5] = [&CLASS, &INGRESS, &METALLB, &METRICS, &PROVISIONER];

const DEFAULT_CLASS: &str = "storageclass.kubernetes.io/is-default-class";

impl Addon {
    pub async fn is_enabled(&self, process: &Process) -> bool {
        get(process, self.object).await.is_ok()
    }

    /// The manifest, with the changes that minikube's own has.
    async fn manifest(&self, process: &Process) -> Result<String, String> {
        if !self.source.starts_with("https://") {
            return Ok(self.source.to_owned());
        }
        let text = crate::cluster::output(process, &["curl", "-fsSL", self.source]).await?;
        let text = text.replace("- --cert-dir=/tmp\n", "- --cert-dir=/tmp\n        - --kubelet-insecure-tls\n");
        let documents = text.split("\n---\n").filter(|document| !document.contains("\nkind: StorageClass\n"));
        Ok(documents.collect::<Vec<_>>().join("\n---\n").replace("type: LoadBalancer", "type: NodePort"))
    }

    pub async fn enable(&self, process: &Process) -> Result<(), String> {
        if self.is_enabled(process).await {
            return Ok(());
        }
        feed(process, &["kubectl", "apply", "-f", "-"], self.manifest(process).await?.as_bytes()).await?;
        if self.name == CLASS.name {
            let classes = get(process, &["storageclasses"]).await?;
            if !classes["items"].items().iter().any(|class| class["metadata"]["annotations"][DEFAULT_CLASS] == "true") {
                kubectl(process, &["annotate", self.object[0], &format!("{DEFAULT_CLASS}=true")]).await?;
            }
        }
        if self.name == INGRESS.name {
            let default = "ingressclass.kubernetes.io/is-default-class=true";
            kubectl(process, &["annotate", "--overwrite", "ingressclass/nginx", default]).await?;
            kubectl(process, &[&["rollout", "status", "--timeout=6m"], self.object].concat()).await?;
        }
        Ok(())
    }

    pub async fn disable(&self, process: &Process) -> Result<(), String> {
        let words = ["kubectl", "delete", "--ignore-not-found", "--wait=false", "-f", "-"];
        feed(process, &words, self.manifest(process).await?.as_bytes()).await.map(drop)
    }
}
