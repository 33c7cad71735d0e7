//! The lines between the objects of a picture: the ways of requests, and references.

use super::{Reader, Stored, find, index_of, is_workload, owners, pod_at, pod_spec, slices_of};
use crate::objects::{cards, routes, uses};
use crate::stored::services::endpoints;
use json::Value;
use kube_api::selector;
use protocol::mechanisms::{Ensemble, Item, Tie};
use protocol::objects::{Health, LinkState};

/// The most objects that are drawn because they are missing.
const MISSING_MAX: usize = 4;

struct Linker<'a> {
    reader: &'a Reader<'a>,
    shown: &'a [&'a Stored],
    tells_causes: bool,
    ensemble: &'a mut Ensemble,
}

/// `shown` has the object of each item. If it `tells_causes`, an object that is needed but missing becomes an item too.
pub(super) fn add(reader: &Reader, shown: &[&Stored], tells_causes: bool, ensemble: &mut Ensemble) {
    let mut linker = Linker { reader, shown, tells_causes, ensemble };
    for (index, stored) in shown.iter().enumerate() {
        linker.add_own(index, stored);

        let creator = owners(reader, stored).next().filter(|it| !is_workload(it) && it.subject.kind != "Service");
        linker.tie(creator.and_then(|it| index_of(&linker.ensemble.items, it)), Some(index), LinkState::Refers);
    }
}

impl Linker<'_> {
    fn tie(&mut self, from: Option<usize>, to: Option<usize>, state: LinkState) {
        let Some((from, to)) = from.zip(to) else { return };
        let is_broken = [from, to].iter().any(|end| self.ensemble.items[*end].health == Health::Missing);
        let tie = Tie { from, to, state: if is_broken { LinkState::Broken } else { state } };

        if !self.ensemble.ties.contains(&tie) {
            self.ensemble.ties.push(tie);
        }
    }

    fn find(&self, kind: &str, namespace: &str, name: &str) -> Option<usize> {
        find(&self.ensemble.items, kind, namespace, name)
    }

    /// The item of an object that has to exist.
    fn require(&mut self, kind: &str, namespace: &str, name: &str) -> Option<usize> {
        let is_missing = !name.is_empty() && self.reader.stock.get(kind, namespace, name).is_none();
        let has_room = self.ensemble.items.len() < self.shown.len() + MISSING_MAX;

        if self.tells_causes && is_missing && has_room && self.find(kind, namespace, name).is_none() {
            let card = cards::missing(kind, namespace, name);
            let within = self.find("Namespace", "", namespace);
            self.ensemble.items.push(Item {
                within,
                state: Some(card.trouble),
                ..Item::new(card.subject, card.health)
            });
        }
        self.find(kind, namespace, name)
    }

    fn refer(&mut self, from: usize, kind: &str, namespace: &str, name: &str) {
        let to = self.require(kind, namespace, name);
        self.tie(Some(from), to, LinkState::Refers);
    }

    fn add_own(&mut self, index: usize, stored: &Stored) {
        let (object, namespace) = (&stored.object, stored.subject.namespace.as_str());
        let class = object.text("/spec/storageClassName");

        match stored.subject.kind.as_str() {
            "Service" => {
                for slice in slices_of(self.reader, stored) {
                    match index_of(&self.ensemble.items, slice) {
                        None => self.add_endpoints(index, slice),
                        shown => self.tie(Some(index), shown, LinkState::Carries),
                    }
                }
            }
            "EndpointSlice" => self.add_endpoints(index, stored),
            "Ingress" | "HTTPRoute" | "GRPCRoute" => self.add_route(index, stored),
            "Gateway" => self.refer(index, "GatewayClass", "", object.text("/spec/gatewayClassName")),
            "NetworkPolicy" => self.add_selected(index, namespace, &object["spec"]["podSelector"]),
            "PodDisruptionBudget" => self.add_selected(index, namespace, &object["spec"]["selector"]),
            "HorizontalPodAutoscaler" => {
                let target = &object["spec"]["scaleTargetRef"];
                self.refer(index, target["kind"].text(), namespace, target["name"].text());
            }
            "PersistentVolumeClaim" => match object.text("/spec/volumeName") {
                "" => self.refer(index, "StorageClass", "", class),
                volume => self.refer(index, "PersistentVolume", "", volume),
            },
            "PersistentVolume" => self.tie(Some(index), self.find("StorageClass", "", class), LinkState::Refers),
            "RoleBinding" | "ClusterRoleBinding" => {
                let kind = object.text("/roleRef/kind");
                self.refer(index, kind, if kind == "Role" { namespace } else { "" }, object.text("/roleRef/name"));
                for it in cards::subjects(stored) {
                    self.tie(Some(index), self.find(&it.kind, &it.namespace, &it.name), LinkState::Refers);
                }
            }
            kind if kind == "Pod" || is_workload(stored) => self.add_uses(index, stored),
            kind => {
                let folder = self.reader.stock.folder(kind);
                let definition = folder.and_then(|it| self.find("CustomResourceDefinition", "", &it.resource));
                self.tie(definition, Some(index), LinkState::Refers);
            }
        }
    }

    fn add_endpoints(&mut self, from: usize, slice: &Stored) {
        for endpoint in endpoints(&slice.object) {
            let by_address = || index_of(&self.ensemble.items, pod_at(self.reader, endpoint.address.parse().ok()?)?);
            let pod = match &endpoint.pod {
                Some(name) => self.find("Pod", &slice.subject.namespace, name),
                None => by_address(),
            };
            self.tie(Some(from), pod, if endpoint.is_ready { LinkState::Carries } else { LinkState::Waits });
        }
    }

    fn add_route(&mut self, index: usize, route: &Stored) {
        let is_accepted = self.ensemble.items[index].health != Health::Bad;
        let state = if is_accepted { LinkState::Carries } else { LinkState::Waits };

        for target in routes::targets(route) {
            let service = self.require("Service", target.namespace, target.name);
            self.tie(Some(index), service, state);
        }
        for (kind, namespace, name) in routes::parents(route) {
            if kind == "Gateway" {
                let gateway = self.require(kind, namespace, name);
                self.tie(gateway, Some(index), state);
            } else {
                self.refer(index, kind, namespace, name);
            }
        }
        self.refer(index, "IngressClass", "", route.object.text("/spec/ingressClassName"));
    }

    fn add_selected(&mut self, from: usize, namespace: &str, chosen: &Value) {
        for (index, pod) in self.shown.iter().enumerate() {
            let is_candidate = pod.subject.kind == "Pod" && pod.subject.namespace == namespace;
            if is_candidate && selector::selects(chosen, pod.object.map("/metadata/labels")) {
                self.tie(Some(from), Some(index), LinkState::Refers);
            }
        }
    }

    /// What an owner's template names gets one line from that owner, instead of one from each pod.
    fn add_uses(&mut self, index: usize, stored: &Stored) {
        let frame = self.ensemble.items[index].within.map(|frame| self.shown[frame]);
        let inherited = frame.map(|frame| uses::references(pod_spec(frame))).unwrap_or_default();
        let namespace = &stored.subject.namespace;

        for reference in uses::references(pod_spec(stored)).into_iter().filter(|it| !inherited.contains(it)) {
            if reference.is_optional {
                self.tie(Some(index), self.find(reference.kind, namespace, reference.name), LinkState::Refers);
            } else {
                self.refer(index, reference.kind, namespace, reference.name);
            }
        }
    }
}
