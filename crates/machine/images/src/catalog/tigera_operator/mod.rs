//! The operator of Calico: installs it according to the Installation, and reports the progress in TigeraStatus objects
//! (`github.com/tigera/operator`, pkg/controller).

use super::metallb::range;
use super::plain::BEHAVIOUR as PLAIN;
use crate::addon::{Api, Kind};
use crate::behaviour::Behaviour;
use crate::net::PodNet;
use json::{Value, json};
use kube_api::Object;
use shell::Process;

pub(super) const BEHAVIOUR: Behaviour =
    Behaviour { programs: &[("operator", |process, net| Box::pin(run(process, net)))], ..PLAIN };

const GROUP: &str = "operator.tigera.io/v1";
const STATUSES: Kind = Kind::new(GROUP, "tigerastatuses", "TigeraStatus");
/// The watched kinds: the requested configuration, the running workloads, the reported statuses, and kubeadm's settings.
const WATCHED: [Kind; 8] = [
    Kind::new(GROUP, "installations", "Installation"),
    Kind::new(GROUP, "apiservers", "APIServer"),
    Kind::new(GROUP, "goldmanes", "Goldmane"),
    Kind::new(GROUP, "whiskers", "Whisker"),
    Kind::new("apps/v1", "daemonsets", "DaemonSet").within("calico-system"),
    Kind::new("apps/v1", "deployments", "Deployment").within("calico-system"),
    STATUSES,
    Kind::new("v1", "configmaps", "ConfigMap").within("kube-system"),
];
/// The objects for an Installation, with the placeholders `VERSION` and `CIDR`.
const OBJECTS: &str = include_str!("calico.json");
/// The default IP pool.
const POOL: &str = "192.168.0.0/16";
/// The default release of Calico, if the operator's environment contains none.
const RELEASE: &str = "v3.31.2";

/// The path for creating an object.
fn place(object: &Value) -> String {
    let (version, kind) = (object["apiVersion"].text(), object["kind"].text());
    let base = if version.contains('/') { "apis" } else { "api" };
    let namespace = object["metadata"]["namespace"].as_str();
    let namespace = namespace.map_or(String::new(), |namespace| format!("namespaces/{namespace}/"));
    format!("/{base}/{version}/{namespace}{}s", kind.to_lowercase())
}

async fn run(process: Process, net: PodNet) -> i32 {
    let api = Api::new(&process, net);
    let mut is_incomplete = false;
    api.run(WATCHED, async |[installations, apiservers, goldmanes, whiskers, daemons, deployments, statuses, maps]| {
        let Some(installation) = named(installations, "default") else { return };
        let pool = match pool_of(installation, named(maps, "kubeadm-config")) {
            Ok(pool) => pool,
            Err(why) => {
                let why = format!("Could not resolve CalicoNetwork IPPool and kubeadm configuration: {why}");
                api.fail(&why);
                return report(&api, statuses, "ippools", ("Degraded", "ResourceReadError", &why)).await;
            }
        };
        let node = named(daemons, "calico-node");
        if node.is_none() || is_incomplete {
            install(&api, &pool).await;
            is_incomplete = api.has_failed();
        }
        let count = |object: Option<&Value>, field: &str| object.and_then(|object| object["status"][field].as_u64());
        let is_ready = count(node, "desiredNumberScheduled")
            .is_some_and(|wanted| wanted > 0 && count(node, "numberReady") == Some(wanted));
        report_availability(&api, statuses, "calico", is_ready).await;
        report_availability(&api, statuses, "ippools", true).await;
        // Each of the other parts has an object that requests it, and a single workload.
        let parts = [("apiserver", apiservers), ("goldmane", goldmanes), ("whisker", whiskers)];
        for (name, _) in parts.into_iter().filter(|(_, objects)| !objects.is_empty()) {
            let program = if name == "apiserver" { "calico-apiserver" } else { name };
            let deployment = named(deployments, program);
            if deployment.is_none() {
                let deployment = deployment_of(program, &format!("quay.io/calico/{name}:{}", release(&api)));
                api.send("POST", &place(&deployment), &deployment).await;
            }
            report_availability(&api, statuses, name, count(deployment, "readyReplicas").is_some()).await;
        }
    })
    .await
}

fn named<'a>(objects: &'a [Object], name: &str) -> Option<&'a Value> {
    objects.iter().find(|object| object.name() == name).map(|object| &**object)
}

fn release<'a>(api: &'a Api<'_>) -> &'a str {
    api.process.var("CALICO_VERSION").unwrap_or(RELEASE)
}

fn deployment_of(name: &str, image: &str) -> Value {
    let labels = json!({ "k8s-app": name });
    json!({ "apiVersion": "apps/v1", "kind": "Deployment", "metadata": { "name": name, "namespace": "calico-system" },
        "spec": { "replicas": 1, "selector": { "matchLabels": labels }, "template": { "metadata": { "labels": labels },
            "spec": { "containers": [{ "name": name, "image": image }] } } } })
}

/// The first pool of an Installation. With kubeadm, its pools must be in the range of the pods, which is also the default
/// (`mergePlatformPodCIDRs`).
fn pool_of(installation: &Value, kubeadm: Option<&Value>) -> Result<Value, String> {
    let pools = installation["spec"]["calicoNetwork"]["ipPools"].clone().into_items();
    let settings = kubeadm.and_then(|map| map["data"]["ClusterConfiguration"].as_str());
    let subnet = settings.and_then(|text| text.lines().find_map(|line| line.trim().strip_prefix("podSubnet: ")));
    if let Some((subnet, (first, last))) = subnet.and_then(|subnet| Some((subnet, range(subnet)?))) {
        let is_outside = |cidr: &&str| range(cidr).is_none_or(|(from, to)| from < first || to > last);
        if let Some(cidr) = pools.iter().filter_map(|pool| pool["cidr"].as_str()).find(is_outside) {
            return Err(format!(
                "IPPool {cidr} is not within the platform's configured pod network CIDR(s) [{subnet}]"
            ));
        }
    }
    Ok(pools.first().cloned().unwrap_or_else(|| json!({ "cidr": subnet.unwrap_or(POOL) })))
}

async fn install(api: &Api<'_>, pool: &Value) {
    let cidr = pool["cidr"].as_str().unwrap_or(POOL);
    let objects = OBJECTS.replace("VERSION", release(api)).replace("CIDR", cidr);
    let objects = json::from_str(&objects).unwrap_or_default().into_items();
    // Existing objects are not changed.
    for object in &objects {
        api.send("POST", &place(object), object).await;
    }
    let pool = json!({ "apiVersion": "crd.projectcalico.org/v1", "kind": "IPPool",
        "metadata": { "name": pool["name"].as_str().unwrap_or("default-ipv4-ippool") },
        "spec": { "cidr": cidr, "blockSize": pool["blockSize"].as_u64().unwrap_or(26), "natOutgoing": true,
            "nodeSelector": "all()", "vxlanMode": "CrossSubnet", "ipipMode": "Never" } });
    api.send("POST", &place(&pool), &pool).await;
}

/// Reports whether a part of Calico is available.
async fn report_availability(api: &Api<'_>, statuses: &[Object], name: &str, is_available: bool) {
    let state = match is_available {
        true => ("Available", "AllObjectsAvailable", "All objects available"),
        false => ("Progressing", "ResourceNotReady", "Waiting for pods to become ready"),
    };
    report(api, statuses, name, state).await;
}

/// Reports the one condition of a part that is true, with its reason and its message.
async fn report(api: &Api<'_>, statuses: &[Object], name: &str, (state, reason, message): (&str, &str, &str)) {
    let known = named(statuses, name);
    let value = |is_true: bool| if is_true { "True" } else { "False" };
    let has = |status: &Value, kind: &str, wanted: &str| {
        let all = status["status"]["conditions"].as_array();
        all.is_some_and(|all| all.iter().any(|condition| condition["type"] == kind && condition["status"] == wanted))
    };
    if known.is_some_and(|known| has(known, state, "True")) {
        return;
    }
    let now = api.now();
    let condition = |kind: &str| json!({ "type": kind, "status": value(kind == state), "lastTransitionTime": now, "reason": reason, "message": message });
    let metadata = json!({ "name": name });
    let mut status =
        json!({ "apiVersion": "operator.tigera.io/v1", "kind": "TigeraStatus", "metadata": metadata, "spec": {} });
    let all = STATUSES.path();
    if known.is_none() {
        api.send("POST", &all, &status).await;
    }
    let conditions = ["Available", "Progressing", "Degraded"].map(condition);
    status["status"] = json!({ "conditions": conditions });
    api.send("PATCH", &format!("{all}/{name}/status"), &status).await;
}
