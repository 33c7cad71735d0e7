//! Allocates cluster IPs and node ports of Services (`pkg/registry/core/service/storage/alloc.go`).

use std::net::Ipv4Addr;

use etcd::rpc::{DeleteRangeRequest, PutRequest, RequestOp};
use json::{Value, json};

use crate::context::Context;
use crate::meta;
use kube_api::validate::{self, Faults};
use kube_api::{Object, Reason, Status};

/// The beginning of each range is reserved for requests with a specific port or address.
const KEPT_PORTS: u64 = 86;
const KEPT_ADDRESSES: u64 = 256;
const NO_ADDRESS: &str = "Internal error occurred: failed to allocate a serviceIP: range is full";
const NO_PORT: &str = "failed to allocate a nodePort: range is full";

/// The address and the size of a range. The simulation has no IPv6, so such a range counts as `0.0.0.0/32`.
fn range(text: &str) -> (u32, u32) {
    cidr::parse_v4(text).map_or((0, 1), |range| (range.addr().into(), cidr::size(range).unwrap_or(u32::MAX)))
}

/// The IP ranges for Services: the server's own, and those of ServiceCIDRs.
fn ranges(context: &Context) -> Vec<String> {
    let own = &context.config.service_cidr;
    let more = context.cache.range("/registry/servicecidrs/", "").filter(|(_, range)| !range.is_terminating());
    let more = more.flat_map(|(_, range)| range.list("/spec/cidrs")).filter_map(Value::as_str);
    let more = more.filter(|cidr| *cidr != own && !cidr.contains(':'));
    std::iter::once(own.as_str()).chain(more).map(str::to_owned).collect()
}

/// The first cluster IP for a Service.
pub(crate) fn first_address(cidr: &str) -> String {
    Ipv4Addr::from(range(cidr).0 + 1).to_string()
}

fn address_key(address: &str) -> String {
    format!("/registry/ipaddresses/{address}")
}

/// The allocations to store. Their keys must not exist yet, so that no address is allocated twice.
#[derive(Default)]
pub(crate) struct Allocation {
    pub(crate) other_ops: Vec<RequestOp>,
    pub(crate) other_revisions: Vec<(String, i64)>,
}

/// Allocates the addresses and ports that the type of a Service requires.
///
/// # Errors
/// No cluster IP is left.
pub(crate) fn allocate(
    context: &mut Context,
    service: &mut Value,
    old: Option<&Object>,
    faults: &mut Faults,
) -> Result<Allocation, Status> {
    let mut allocated = Allocation::default();
    validate::service_addresses(service, faults);
    if faults.is_empty() && service["spec"]["type"] != "ExternalName" {
        let requested = service["spec"]["clusterIP"].text();
        // A Service keeps its address; the validation refuses another one.
        if requested != "None" && old.is_none_or(|old| old.text("/spec/clusterIP").is_empty()) {
            let full = || Status::new(Reason::InternalError, NO_ADDRESS);
            let address =
                if requested.is_empty() { free_address(context).ok_or_else(full)? } else { requested.to_owned() };
            cluster_ip(context, service, &address, faults, &mut allocated);
        }
    }
    if faults.is_empty() && matches!(service["spec"]["type"].as_str(), Some("NodePort" | "LoadBalancer")) {
        if let Some(old) = old {
            keep_ports(service, old);
        }
        node_ports(context, service, faults);
    }
    Ok(allocated)
}

fn cluster_ip(
    context: &mut Context,
    service: &mut Value,
    address: &str,
    faults: &mut Faults,
    allocated: &mut Allocation,
) {
    let number = address.parse::<Ipv4Addr>().map(u32::from).ok();
    let Some(number) = number else {
        return faults.invalid(
            "spec.clusterIPs[0]",
            json!(address),
            "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)",
        );
    };
    let is_in = |cidr: &String| {
        let (first, size) = range(cidr);
        number > first && number - first < size
    };
    if !ranges(context).iter().any(is_in) {
        let why = format!("failed to allocate IP {address}: the provided network does not match the current range");
        return faults.invalid("spec.clusterIPs", json!([address]), &why);
    }
    let key = address_key(address);
    if context.cache.get(&key).is_some() {
        let why = format!("failed to allocate IP {address}: provided IP is already allocated");
        return faults.invalid("spec.clusterIPs", json!([address]), &why);
    }
    service["spec"]["clusterIP"] = address.into();
    service["spec"]["clusterIPs"] = json!([address]);
    let parent = json!({
        "resource": "services", "namespace": service["metadata"]["namespace"], "name": service["metadata"]["name"],
    });
    let object = json!({
        "kind": "IPAddress", "apiVersion": "networking.k8s.io/v1",
        "metadata": {
            "name": address, "uid": meta::uid(context.random),
            "creationTimestamp": context.clock.stamp(context.now),
            "labels": {
                "ipaddress.kubernetes.io/ip-family": "IPv4", "ipaddress.kubernetes.io/managed-by": "ipallocator.k8s.io",
            },
        },
        "spec": { "parentRef": parent },
    });
    let put = PutRequest {
        key: key.as_str().into(),
        value: kube_api::stored::write(&key, &object).into(),
        ..PutRequest::default()
    };
    allocated.other_ops.push(RequestOp::Put(put));
    allocated.other_revisions.push((key, 0));
}

fn free_address(context: &mut Context) -> Option<String> {
    ranges(context).iter().find_map(|cidr| free_address_of(context, cidr))
}

fn free_address_of(context: &mut Context, cidr: &str) -> Option<String> {
    let (first, size) = range(cidr);
    let kept = if u64::from(size) > 4 * KEPT_ADDRESSES { KEPT_ADDRESSES } else { 1 };
    let span = u64::from(size).saturating_sub(kept + 1).max(1);
    let start = (context.random)() % span;
    let candidates = (0..span).map(|step| kept + (start + step) % span);
    let address = |offset: u64| Ipv4Addr::from(first.saturating_add(u32::try_from(offset).unwrap_or(0))).to_string();
    candidates.map(address).find(|address| context.cache.get(&address_key(address)).is_none())
}

/// Whether ports of a Service get a node port if they have none.
fn allocates_ports(service: &Value) -> bool {
    service["spec"]["allocateLoadBalancerNodePorts"] != false
}

/// Keeps the allocated ports that an update omits (`patchAllocatedValues`).
fn keep_ports(service: &mut Value, old: &Object) {
    let allocates = allocates_ports(service);
    let ports = service["spec"]["ports"].items().iter();
    let mut used: Vec<i64> = ports.filter_map(|port| port["nodePort"].as_i64()).collect();
    for port in service["spec"]["ports"].as_array_mut().into_iter().flatten().filter(|_| allocates) {
        let before = old.list("/spec/ports").iter().find(|before| before["name"] == port["name"]);
        let kept = before.and_then(|before| before["nodePort"].as_i64()).filter(|kept| !used.contains(kept));
        if let Some(kept) = kept.filter(|_| port["nodePort"].as_i64().unwrap_or(0) == 0) {
            port["nodePort"] = kept.into();
            used.push(kept);
        }
    }
    let spec = &service["spec"];
    let is_checked = spec["type"] == "LoadBalancer" && spec["externalTrafficPolicy"] == "Local";
    let kept = old.number("/spec/healthCheckNodePort").filter(|_| is_checked && spec["healthCheckNodePort"].is_null());
    if let Some(kept) = kept {
        service["spec"]["healthCheckNodePort"] = kept.into();
    }
}

fn node_ports(context: &mut Context, service: &mut Value, faults: &mut Faults) {
    let own = (service["metadata"]["namespace"].clone(), service["metadata"]["name"].clone());
    let (first, last) = context.config.node_ports;
    let mut used: Vec<i64> = Vec::new();
    for (_, other) in context.cache.range("/registry/services/specs/", "") {
        if own.0 == other.namespace() && own.1 == other.name() {
            continue;
        }
        used.extend(other.list("/spec/ports").iter().filter_map(|port| port["nodePort"].as_i64()));
        used.extend(other.number("/spec/healthCheckNodePort"));
    }
    let allocates = allocates_ports(service);
    let given = service["spec"]["ports"].as_array().cloned().unwrap_or_default();
    for (at, port) in service["spec"]["ports"].as_array_mut().into_iter().flatten().enumerate() {
        let field = format!("spec.ports[{at}].nodePort");
        let is_twin = |other: &Value| other["nodePort"] == port["nodePort"] && other["protocol"] != port["protocol"];
        match port["nodePort"].as_i64().filter(|number| *number != 0) {
            // TCP and UDP can share a node port.
            Some(_) if given[..at].iter().any(is_twin) => {}
            Some(number) if !(first..=last).contains(&number) => {
                let why =
                    format!("provided port is not in the valid range. The range of valid ports is {first}-{last}");
                faults.invalid(&field, number.into(), &why);
            }
            Some(number) if used.contains(&number) => {
                faults.invalid(&field, number.into(), "provided port is already allocated");
            }
            Some(number) => used.push(number),
            None if !allocates => {}
            None => match free_port(context, &mut used) {
                Some(free) => port["nodePort"] = free.into(),
                None => faults.invalid(&field, Value::Null, NO_PORT),
            },
        }
    }
    // A load balancer asks this port whether the node has pods of the Service.
    if service["spec"]["type"] == "LoadBalancer"
        && service["spec"]["externalTrafficPolicy"] == "Local"
        && service["spec"]["healthCheckNodePort"].is_null()
    {
        match free_port(context, &mut used) {
            Some(free) => service["spec"]["healthCheckNodePort"] = free.into(),
            None => faults.invalid("spec.healthCheckNodePort", Value::Null, NO_PORT),
        }
    }
}

/// A node port that no Service uses; `None` if there is none.
fn free_port(context: &mut Context, used: &mut Vec<i64>) -> Option<i64> {
    let (first, last) = context.config.node_ports;
    let count = u64::try_from(last - first + 1).unwrap_or(1);
    let kept = if count > 2 * KEPT_PORTS { KEPT_PORTS } else { 0 };
    let span = count - kept;
    let start = (context.random)() % span;
    let port_at = |step: u64| first + i64::try_from(kept + (start + step) % span).unwrap_or(0);
    let free = (0..span).map(port_at).find(|number| !used.contains(number));
    used.extend(free);
    free
}

/// The allocations to delete with a Service.
pub(crate) fn release(service: &Object) -> Vec<RequestOp> {
    let address = service.text("/spec/clusterIP");
    if address.is_empty() || address == "None" {
        return Vec::new();
    }
    let key = address_key(address);
    vec![RequestOp::DeleteRange(DeleteRangeRequest { key: key.as_str().into(), ..DeleteRangeRequest::default() })]
}
