//! Chooses the pods for the drawing of who can reach whom.

use super::{Reader, Stored, one_of_each, selects};
use crate::stored::objects::{own_address, workload};
use kube_runtime::network_policy::isolates;
use protocol::mechanisms::Facts;

const CALLERS_MAX: usize = 5;

/// The first object is the server, and the others call it. Without others, all ordinary workloads do.
pub(super) fn of(reader: &Reader) -> Option<Facts> {
    let (first, others) = reader.query.objects.split_at_checked(1)?;
    let is_up = |pod: &&Stored| own_address(&pod.object).is_some() && !pod.object.is_terminating();
    let server = reader.pods_of(first).into_iter().chain(guarded(reader)).find(is_up)?;

    let is_other = |pod: &&Stored| {
        pod.subject.namespace != server.subject.namespace || workload(&pod.object) != workload(&server.object)
    };
    let mut callers = one_of_each(reader.pods_of(others).into_iter().filter(is_up).filter(is_other).collect());
    callers.sort_by_key(|pod| pod.subject.namespace != server.subject.namespace);
    let callers: Vec<_> = callers.iter().take(CALLERS_MAX).map(|pod| &pod.object).collect();

    let service = reader.named("Service").into_iter().find(|service| selects(service, server));
    let port = service.and_then(|service| why::reach::target_port(&service.object, &server.object));
    let mut pods = reader.stock.all("Pod").iter().filter(is_up).map(|pod| &pod.object);
    let dns = pods.find(|pod| pod.label("k8s-app") == Some("kube-dns"));

    Some(Facts::Reach(why::reach::of(reader.world, &callers, &server.object, port, dns)))
}

/// The pods whose incoming connections a named NetworkPolicy limits.
fn guarded<'a>(reader: &Reader<'a>) -> Vec<&'a Stored> {
    let mut guarded = Vec::new();
    for policy in reader.named("NetworkPolicy") {
        let pods = reader.stock.of("Pod", &policy.subject.namespace);
        guarded.extend(pods.into_iter().filter(|pod| isolates(&policy.object, &pod.object, "Ingress")));
    }
    guarded
}
