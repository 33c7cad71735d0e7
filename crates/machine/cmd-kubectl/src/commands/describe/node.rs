//! Describes nodes, with their pods.

use json::Value;

use super::writer::{Writer, joined, keys, plain, string, time};
use super::{Context, listed, marks};
use crate::age;
use crate::failure::Failure;
use crate::generate::known;
use crate::quantity::Amount;

const ROLE: &str = "node-role.kubernetes.io/";
const OLD_ROLE: &str = "kubernetes.io/role";
/// The most pools of devices that are listed.
const POOLS_MAX: usize = 10;

pub async fn node(context: &Context<'_>, w: &mut Writer, object: &Value) -> Result<(), Failure> {
    let (metadata, spec, status) = (&object["metadata"], &object["spec"], &object["status"]);
    let name = string(&metadata["name"]);
    w.field(0, "Name", &name);
    let labels = keys(&metadata["labels"]);
    let roles = labels.iter().filter_map(|key| key.strip_prefix(ROLE)).chain(metadata["labels"][OLD_ROLE].as_str());
    let mut roles: Vec<&str> = roles.filter(|role| !role.is_empty()).collect();
    roles.sort_unstable();
    roles.dedup();
    w.field(0, "Roles", if roles.is_empty() { "<none>".to_owned() } else { roles.join(",") });
    marks(w, object);
    w.field(0, "CreationTimestamp", time(&metadata["creationTimestamp"]));
    let mut taints: Vec<&Value> = spec["taints"].items().iter().collect();
    taints.sort_by_key(|taint| format!("{},{}", string(&taint["effect"]), string(&taint["key"])));
    w.list("Taints", &taints.into_iter().map(taint).collect::<Vec<_>>());
    w.field(0, "Unschedulable", spec["unschedulable"] == true);
    lease(context, w, &name).await;
    let columns = ["type", "status", "lastHeartbeatTime", "lastTransitionTime", "reason", "message"];
    w.conditions(&status["conditions"], &columns, " ");
    w.line(0, "Addresses:");
    for address in status["addresses"].items() {
        w.field(1, &string(&address["type"]), string(&address["address"]));
    }
    for (title, field) in [("Capacity", "capacity"), ("Allocatable", "allocatable")] {
        let names = keys(&status[field]);
        if !names.is_empty() {
            w.line(0, format_args!("{title}:"));
            names.iter().for_each(|name| w.field(1, name, plain(&status[field][name])));
        }
    }
    device_pools(context, w, &name).await;
    let info = &status["nodeInfo"];
    w.line(0, "System Info:");
    for (title, field) in [
        ("Machine ID", "machineID"),
        ("System UUID", "systemUUID"),
        ("Boot ID", "bootID"),
        ("Kernel Version", "kernelVersion"),
        ("OS Image", "osImage"),
        ("Operating System", "operatingSystem"),
        ("Architecture", "architecture"),
        ("Container Runtime Version", "containerRuntimeVersion"),
        ("Kubelet Version", "kubeletVersion"),
    ] {
        w.field(1, title, string(&info[field]));
    }
    w.some(0, "PodCIDR", &string(&spec["podCIDR"]));
    w.some(0, "PodCIDRs", &joined(&spec["podCIDRs"], ","));
    w.some(0, "ProviderID", &string(&spec["providerID"]));
    let fields = format!("spec.nodeName={name},status.phase!=Failed,status.phase!=Succeeded");
    match listed(context, known("", "v1", "pods", "Pod", true), "", "", &fields).await {
        Ok(pods) => resources(w, object, &pods, context.now),
        Err(Failure::Status(_)) => w.field(0, "Pods", "not authorized"),
        Err(failure) => return Err(failure),
    }
    Ok(())
}

/// `key=value:Effect`
pub fn taint(taint: &Value) -> String {
    let (key, value, effect) = (string(&taint["key"]), string(&taint["value"]), string(&taint["effect"]));
    match value.is_empty() {
        true => format!("{key}:{effect}"),
        false => format!("{key}={value}:{effect}"),
    }
}

/// The ResourceSlices of a node, by driver and pool. A user who cannot list them sees none.
async fn device_pools(context: &Context<'_>, w: &mut Writer, node: &str) {
    let resource = known("resource.k8s.io", "v1", "resourceslices", "ResourceSlice", false);
    let slices = listed(context, resource, "", "", &format!("spec.nodeName={node}")).await.unwrap_or_default();
    let pool_of =
        |slice: &Value| format!("{}\t{}", slice["spec"]["driver"].text(), slice["spec"]["pool"]["name"].text());

    let mut pools: Vec<String> = slices.iter().map(pool_of).collect();
    pools.sort_unstable();
    pools.dedup();
    if pools.is_empty() {
        return;
    }

    w.line(0, "Node-Local ResourceSlices:");
    w.line(1, "Driver\tPool\tSlices\tDevices");
    w.line(1, "------\t----\t------\t-------");
    for pool in pools.iter().take(POOLS_MAX) {
        let own = || slices.iter().filter(|slice| pool_of(slice) == *pool);
        let devices: usize = own().map(|slice| slice["spec"]["devices"].items().len()).sum();
        w.line(1, format_args!("{pool}\t{}\t{devices}", own().count()));
    }
    if pools.len() > POOLS_MAX {
        w.line(1, format_args!("...and {} more pools", pools.len() - POOLS_MAX));
    }
}

async fn lease(context: &Context<'_>, w: &mut Writer, name: &str) {
    let resource = known("coordination.k8s.io", "v1", "leases", "Lease", true);
    let lease = match context.client.get(&resource.at("kube-node-lease", name)).await {
        Ok(lease) => lease,
        Err(failure) => return w.field(0, "Lease", format_args!("Failed to get lease: {}", failure.text())),
    };
    let or_unset = |text: String| if text.is_empty() { "<unset>".to_owned() } else { text };
    w.line(0, "Lease:");
    w.field(1, "HolderIdentity", or_unset(string(&lease["spec"]["holderIdentity"])));
    w.field(1, "AcquireTime", or_unset(time(&lease["spec"]["acquireTime"])));
    w.field(1, "RenewTime", or_unset(time(&lease["spec"]["renewTime"])));
}

/// The `requests` or `limits` of a pod: the sum of its containers, or the largest init container.
fn of_pod(pod: &Value, field: &str, name: &str) -> Amount {
    let spec = &pod["spec"];
    let amount = |container: &Value| Amount::of(&plain(&container["resources"][field][name]));
    let mut sum = spec["containers"].items().iter().map(amount).fold(Amount::default(), Amount::plus);
    let mut sidecars = Amount::default();
    let mut most = Amount::default();
    for container in spec["initContainers"].items() {
        if container["restartPolicy"] == "Always" {
            sidecars = sidecars.plus(amount(container));
            sum = sum.plus(amount(container));
        } else {
            let needed = sidecars.plus(amount(container));
            most = if needed.milli() > most.milli() { needed } else { most };
        }
    }
    let sum = if most.milli() > sum.milli() { most } else { sum };
    // Pod-level resources take precedence.
    let sum = spec["resources"][field].get(name).map_or(sum, |whole| Amount::of(&plain(whole)));
    sum.plus(Amount::of(&plain(&spec["overhead"][name])))
}

fn resources(w: &mut Writer, node: &Value, pods: &[Value], now: i64) {
    let allocatable = node["status"].get("allocatable").unwrap_or(&node["status"]["capacity"]);
    let room = |name: &str| Amount::of(&plain(&allocatable[name])).milli();
    let part = |amount: Amount, name: &str| {
        let percent = if room(name) == 0 { 0 } else { amount.milli() * 100 / room(name) };
        format!("{amount} ({percent}%)")
    };
    w.field(0, "Non-terminated Pods", format_args!("({} in total)", pods.len()));
    w.line(1, "Namespace\tName\t\tCPU Requests\tCPU Limits\tMemory Requests\tMemory Limits\tAge");
    w.line(1, "---------\t----\t\t------------\t----------\t---------------\t-------------\t---");
    for pod in pods {
        let metadata = &pod["metadata"];
        let (namespace, name) = (string(&metadata["namespace"]), string(&metadata["name"]));
        let cell = |field: &str, resource: &str| part(of_pod(pod, field, resource), resource);
        let (cpu, most_cpu) = (cell("requests", "cpu"), cell("limits", "cpu"));
        let (memory, most_memory) = (cell("requests", "memory"), cell("limits", "memory"));
        let age = age::since(metadata["creationTimestamp"].as_str(), now);
        w.line(1, format_args!("{namespace}\t{name}\t\t{cpu}\t{most_cpu}\t{memory}\t{most_memory}\t{age}"));
    }
    w.line(0, "Allocated resources:\n  (Total limits may be over 100 percent, i.e., overcommitted.)");
    w.line(1, "Resource\tRequests\tLimits");
    w.line(1, "--------\t--------\t------");

    let names = keys(allocatable);
    let standard = ["cpu", "memory", "ephemeral-storage"];
    let others = names.iter().map(String::as_str).filter(|name| !standard.contains(name) && *name != "pods");
    let (huge_pages, extended): (Vec<&str>, Vec<&str>) = others.partition(|name| name.starts_with("hugepages-"));
    let sum = |field, name| pods.iter().map(|pod| of_pod(pod, field, name)).fold(Amount::default(), Amount::plus);
    for name in standard.into_iter().chain(huge_pages) {
        w.line(1, format_args!("{name}\t{}\t{}", part(sum("requests", name), name), part(sum("limits", name), name)));
    }
    for name in extended {
        w.line(1, format_args!("{name}\t{}\t{}", sum("requests", name), sum("limits", name)));
    }
}
