//! Creates the objects that every namespace has: the ServiceAccount `default`, and the ConfigMap with the cluster's CA
//! certificate (`pkg/controller/serviceaccount/serviceaccounts_controller.go`,
//! `pkg/controller/certificates/rootcacertpublisher`).

use crate::controller::{Controller, Enqueued, Plan, View};
use json::json;
use kube_runtime::client::{Change, Key, Kind, kinds};
use kube_types::Typed;
use sim::Micros;

pub(super) static ACCOUNTS: Controller = Controller {
    account: "service-account-controller",
    kind: "Namespace",
    workers: 1,
    seeds: &[],
    enqueue: |view, change, enqueued| enqueue(view, change, &kinds::SERVICE_ACCOUNTS, "default", enqueued),
    sync: accounts,
};

pub(super) static ROOT_CA: Controller = Controller {
    account: "root-ca-cert-publisher",
    kind: "Namespace",
    workers: 1,
    seeds: &[],
    enqueue: |view, change, enqueued| enqueue(view, change, &kinds::CONFIG_MAPS, BUNDLE, enqueued),
    sync: root_ca,
};

const BUNDLE: &str = "kube-root-ca.crt";
const DESCRIPTION: &str = "Contains a CA bundle that can be used to verify the kube-apiserver when using internal endpoints such as the internal service IP or kubernetes.default.svc. No other usage is guaranteed across distributions of Kubernetes clusters.";

/// Enqueues new namespaces, and those in which one of the controller's objects was deleted or changed.
fn enqueue(view: &View, change: &Change, kind: &Kind, name: &str, enqueued: &mut Enqueued) {
    let changed = view.client.kind(change.kind);
    if *changed == kinds::NAMESPACES {
        enqueued.extend(change.new.as_ref().map(|namespace| (Key::from(namespace.name()), Micros::ZERO)));
    } else if changed == kind
        && change.old.is_some()
        && let Some(object) = change.object().filter(|object| object.name() == name)
    {
        enqueued.push((object.namespace().into(), Micros::ZERO));
    }
}

fn is_active(view: &View, namespace: &str) -> bool {
    let namespace = view.client.cache(&kinds::NAMESPACES).get("", namespace);
    namespace.is_some_and(|namespace| {
        namespace.as_namespace().status().phase() != "Terminating" && !namespace.is_terminating()
    })
}

fn accounts(view: &mut View, namespace: &str) -> Plan {
    let mut plan = Plan::default();
    if !is_active(view, namespace) {
        return plan;
    }
    let exists = view.client.cache(&kinds::SERVICE_ACCOUNTS).get(namespace, "default").is_some();
    plan.compared(1, exists.into());
    if !exists {
        plan.then(kinds::SERVICE_ACCOUNTS.create(json!({ "kind": "ServiceAccount", "apiVersion": "v1",
            "metadata": { "name": "default", "namespace": namespace } })));
    }
    plan
}

fn root_ca(view: &mut View, namespace: &str) -> Plan {
    let mut plan = Plan::default();
    if !is_active(view, namespace) {
        return plan;
    }
    let data = json!({ "ca.crt": view.trust.root_ca });
    match view.client.cache(&kinds::CONFIG_MAPS).get(namespace, BUNDLE) {
        None => plan.then(kinds::CONFIG_MAPS.create(json!({ "kind": "ConfigMap", "apiVersion": "v1",
            "metadata": { "name": BUNDLE, "namespace": namespace,
                "annotations": { "kubernetes.io/description": DESCRIPTION } },
            "data": data }))),
        Some(stored) if *stored.as_config_map().data().json() != data => {
            plan.then(kinds::CONFIG_MAPS.update(stored.edit(|map| map["data"] = data)));
        }
        Some(_) => {}
    }
    plan
}
