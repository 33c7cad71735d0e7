//! Marks ServiceCIDRs as ready, and delays their deletion while Services use their addresses
//! (`pkg/controller/servicecidrs`).

use crate::controller::{Controller, Enqueued, Plan, View};
use crate::pods;
use json::json;
use kube_api::Object;
use kube_runtime::client::{Change, key, kinds};
use kube_types::Typed;
use sim::Micros;
use std::net::Ipv4Addr;

pub(super) static CONTROLLER: Controller =
    Controller { account: "service-cidrs-controller", kind: "ServiceCIDR", workers: 5, seeds: &[], enqueue, sync };

const FINALIZER: &str = "networking.k8s.io/service-cidr-finalizer";

fn enqueue(view: &View, change: &Change, enqueued: &mut Enqueued) {
    let kind = view.client.kind(change.kind);
    if *kind == kinds::SERVICE_CIDRS {
        enqueued.extend(change.new.as_ref().map(|range| (key(range), Micros::ZERO)));
    } else if *kind == kinds::SERVICES && change.new.is_none() {
        let leaving = view.client.cache(&kinds::SERVICE_CIDRS).all().filter(|range| range.is_terminating());
        enqueued.extend(leaving.map(|range| (key(range), Micros::ZERO)));
    }
}

/// Whether a range contains an address.
fn contains(range: &Object, address: Ipv4Addr) -> bool {
    range.as_service_cidr().spec().cidrs().iter().filter_map(cidr::parse_v4).any(|cidr| cidr.contains(&address))
}

/// Whether a Service uses an address that is in no other range.
fn is_used(view: &View, range: &Object) -> bool {
    let others = || view.client.cache(&kinds::SERVICE_CIDRS).all().filter(|other| other.name() != range.name());
    let addresses = view
        .client
        .cache(&kinds::SERVICES)
        .all()
        .filter_map(|service| service.as_service().spec().cluster_ip().parse().ok());
    let mut own = addresses.filter(|address| contains(range, *address));
    own.any(|address| !others().any(|other| !other.is_terminating() && contains(other, address)))
}

fn sync(view: &mut View, place: &str) -> Plan {
    let mut plan = Plan::default();
    let Some(range) = view.client.cache(&kinds::SERVICE_CIDRS).by_key(place) else { return plan };
    let mut finalizers = range.object_meta().finalizers().to_vec();
    let has = finalizers.iter().any(|finalizer| finalizer == FINALIZER);
    let (status, reason, message) = match range.is_terminating() {
        false if !has => {
            finalizers.push(FINALIZER.into());
            plan.then(
                kinds::SERVICE_CIDRS.update(range.edit(|range| range["metadata"]["finalizers"] = finalizers.into())),
            );
            return plan;
        }
        false => ("True", "", "Kubernetes Service CIDR is ready"),
        true if has && !is_used(view, range) => {
            finalizers.retain(|finalizer| finalizer != FINALIZER);
            plan.then(
                kinds::SERVICE_CIDRS.update(range.edit(|range| range["metadata"]["finalizers"] = finalizers.into())),
            );
            return plan;
        }
        true => {
            let why = "There are still IPAddresses referencing the ServiceCIDR, please remove them or create a new ServiceCIDR";
            ("False", "OrphanIPAddress", why)
        }
    };
    if pods::condition(range, "Ready").is_none_or(|ready| ready.status() != status) {
        let ready = json!({ "type": "Ready", "status": status, "lastTransitionTime": view.stamp(), "reason": reason,
            "message": message });
        plan.then(
            kinds::SERVICE_CIDRS.update_status(range.edit(|range| range["status"]["conditions"] = json!([ready]))),
        );
    }
    plan
}
