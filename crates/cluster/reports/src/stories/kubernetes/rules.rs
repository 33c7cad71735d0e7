//! The step of kube-proxy, which follows the Services and their endpoints, and writes nothing to etcd.

use super::writes::EtcdWrite;
use super::{event_of, words};
use crate::stories::Step;
use crate::words::number;
use kube_api::Object;
use protocol::naming::Naming;
use protocol::{Part, Subject};
use sorted::SortedSet;
use world::cluster::Cluster;
use world::cluster::registry::object;

/// The step in which the nodes get new rules; `None` if none has.
pub(super) fn step(cluster: &Cluster, writes: &[&EtcdWrite], naming: Naming) -> Option<Step> {
    let routed: Vec<&EtcdWrite> =
        writes.iter().copied().filter(|write| write.rule_updates().next().is_some()).collect();
    let last = routed.last()?;
    let proxies: SortedSet<_> = routed.iter().flat_map(|write| write.rule_updates()).map(|it| it.proxy).collect();
    let parts: Vec<Part> = proxies.iter().map(|proxy| cluster.name_of(*proxy).into()).collect();

    let place = match &parts[..] {
        [only] => only.node()?.to_owned(),
        // The diagram folds the control plane's own kube-proxy away, so a number would not match it.
        all if all.len() == cluster.setup().nodes.count() as usize => "every node".to_owned(),
        all => format!("{} nodes", number(all.len())),
    };
    let mut step = Step { subjects: services(&routed), ..Step::default() };
    step.caption = format!("kube-proxy on {place} {}", deed(&routed, &step.subjects, naming));
    step.event = Some(event_of(last.recorded, parts.last()?.clone(), None));

    proxies.iter().for_each(|proxy| step.add_component(cluster.name_of(*proxy)));
    for update in last.rule_updates() {
        step.until = step.until.max(update.at);
        cluster.sim.trace().get(update.event).into_iter().for_each(|event| step.add_message(cluster, event));
    }
    Some(step)
}

/// The Services that some writes are about.
fn services(writes: &[&EtcdWrite]) -> Vec<Subject> {
    let mut services = Vec::new();
    for write in writes {
        let Some(object) = write.object.clone().or_else(|| object(write.recorded.before.as_ref()?)) else { continue };
        let name = object.label("kubernetes.io/service-name").unwrap_or(object.name());
        let service = Subject { kind: "Service".into(), namespace: object.namespace().into(), name: name.into() };
        if !services.contains(&service) {
            services.push(service);
        }
    }
    services
}

/// What has become of the rules, by the ready addresses in the EndpointSlices.
fn deed(writes: &[&EtcdWrite], services: &[Subject], naming: Naming) -> String {
    let ready = |slice: Option<&Object>| slice.into_iter().flat_map(words::ready_addresses).collect::<Vec<_>>();
    let (mut added, mut removed) = (Vec::new(), Vec::new());
    for write in writes {
        let before = ready(write.recorded.before.as_ref().and_then(|value| object(value)).as_ref());
        let after = ready(write.object.as_ref());
        added.extend(after.iter().filter(|address| !before.contains(address)).cloned());
        removed.extend(before.into_iter().filter(|address| !after.contains(address)));
    }
    // A pod can be in several Services.
    for addresses in [&mut added, &mut removed] {
        addresses.sort_unstable();
        addresses.dedup();
    }

    let rules = |addresses: &[String], one: &str| match addresses {
        [address] => format!("{one} for {address}"),
        all => format!("rules for {} pods", number(all.len())),
    };
    match (&added[..], &removed[..], services) {
        ([_, ..], [], _) => format!("adds {}", rules(&added, "a rule")),
        ([], [_, ..], _) => format!("removes {}", rules(&removed, "the rule")),
        (.., [service]) => format!("updates the rules for the Service {}", naming.subject(service)),
        _ => format!("updates the rules for {} Services", number(services.len())),
    }
}
