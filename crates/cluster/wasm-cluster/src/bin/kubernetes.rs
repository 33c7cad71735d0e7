//! The worker's first module, for worlds with Kubernetes.

#![forbid(unsafe_code)]

fn main() {
    wasm_cluster::start(Some(driver::KubernetesSupport::kubeadm()));
}
