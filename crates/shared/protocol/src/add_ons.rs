//! The scripts that give a cluster from kubeadm what other people's tutorials take for granted.
//!
//! A [session with add-ons](crate::Session::has_add_ons) runs them before its log, so a change needs a quirk.

/// Installs a provisioner with a default StorageClass.
pub const STORAGE: &str = "\
kubectl apply -f https://raw.githubusercontent.com/rancher/local-path-provisioner/v0.0.32/deploy/local-path-storage.yaml
kubectl annotate storageclass local-path storageclass.kubernetes.io/is-default-class=true
kubectl -n local-path-storage rollout status deployment local-path-provisioner";

pub const LOAD_BALANCER: &str = "\
kubectl apply -f https://raw.githubusercontent.com/metallb/metallb/v0.15.2/config/manifests/metallb-native.yaml
kubectl -n metallb-system rollout status deployment controller
kubectl -n metallb-system apply -f - <<END
{apiVersion: metallb.io/v1beta1, kind: IPAddressPool, metadata: {name: pool}, spec: {addresses: [172.18.0.200-172.18.0.249]}}
---
{apiVersion: metallb.io/v1beta1, kind: L2Advertisement, metadata: {name: pool}}
END";
