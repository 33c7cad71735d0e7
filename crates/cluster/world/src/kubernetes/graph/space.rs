//! Puts the view together, one namespace after the other.

use super::super::objects::own_address;
use super::super::routing::{Addresses, Rules};
use super::Graph;
use super::cards::{self, count};
use super::stock::{Stock, Stored};
use kube_runtime::decisions::is_system_namespace as is_system;
use protocol::decisions::ObjectName;
use protocol::objects::{Card, Health, Link, LinkState, ObjectsQuery, Space};
use std::collections::BTreeSet;
use std::net::Ipv4Addr;

/// The most namespaces in the view, and how many of them are open at first.
const SPACES_MAX: usize = 60;
const OPEN_MAX: usize = 6;
/// About the most cards of a namespace, and of the view. More would take the page too long to draw.
const CARDS_MAX: (usize, usize) = (160, 240);
/// The most objects on a shelf.
const SHELF_MAX: usize = 24;
/// The built-in kinds that can be on a shelf. Those that refer to others come first, and take them along.
const SHELVED: &str = "HorizontalPodAutoscaler PodDisruptionBudget NetworkPolicy PersistentVolumeClaim PersistentVolume \
    StorageClass ConfigMap Secret ServiceAccount RoleBinding ClusterRoleBinding Role ClusterRole ResourceQuota \
    LimitRange IngressClass PriorityClass";

/// Builds the cards of a namespace.
pub(super) struct Builder<'a> {
    pub stock: &'a Stock,
    pub query: &'a ObjectsQuery,
    pub namespace: &'a str,
    pub rules: &'a Rules,
    pub addresses: &'a Addresses,
    pub graph: &'a mut Graph,
    /// The objects that have a card, by the ids of their own.
    pub shown: &'a mut BTreeSet<u64>,
}

/// The view of all objects.
pub(super) fn graph(stock: &Stock, query: &ObjectsQuery, rules: &Rules, unstored: &[(Ipv4Addr, ObjectName)]) -> Graph {
    let address =
        |pod: &Stored| Some((own_address(&pod.object)?, ObjectName::new(&pod.subject.namespace, &pod.subject.name)));
    let pods = unstored.iter().cloned().chain(stock.all("Pod").iter().filter_map(address)).collect();
    let addresses = &Addresses { pods, is_partial: false };

    let mut names: Vec<&str> = stock.of("Namespace", "").iter().map(|one| one.subject.name.as_str()).collect();
    // The cluster-scoped objects come after the learner's namespaces, which show those that they use.
    names.extend((!names.is_empty()).then_some(""));
    names.sort_by_key(|name| (is_system(name), name.is_empty(), *name != "default"));
    let (mut graph, mut shown, mut left) = (Graph::default(), BTreeSet::new(), CARDS_MAX.1);
    graph.view.more = names.len().saturating_sub(SPACES_MAX) as u32;
    for (at, namespace) in names.into_iter().take(SPACES_MAX).enumerate() {
        let chosen = query.open.iter().find(|(name, _)| name == namespace).map(|(_, is_open)| *is_open);
        let is_open = chosen.unwrap_or(!is_system(namespace) && at < OPEN_MAX && left > 0);
        let mut space =
            Space { name: namespace.into(), is_open, summary: summary(stock, namespace), ..Space::default() };
        if is_open {
            let mut builder =
                Builder { stock, query, namespace, rules, addresses, graph: &mut graph, shown: &mut shown };
            builder.fill(&mut space, if chosen.is_some() { CARDS_MAX.0 } else { left.min(CARDS_MAX.0) });
            left = left.saturating_sub(space.cards().count());
        }
        if !(namespace.is_empty() && is_open && space.shelf.is_empty()) {
            graph.view.spaces.push(space);
        }
    }
    let drawn: BTreeSet<u64> = graph.view.spaces.iter().flat_map(Space::cards).map(|card| card.id).collect();
    graph.view.links.retain(|link| drawn.contains(&link.from) && drawn.contains(&link.to));
    graph.view.name_server = super::name_server::of(stock);
    graph
}

/// Whether every cluster or namespace has this object.
pub(super) fn is_standard(stored: &Stored) -> bool {
    let (name, object) = (stored.subject.name.as_str(), &stored.object);
    match stored.subject.kind.as_str() {
        "Service" | "EndpointSlice" | "Endpoints" => name == "kubernetes" && stored.subject.namespace == "default",
        "ConfigMap" => name == "kube-root-ca.crt",
        "ServiceAccount" => name == "default",
        "PriorityClass" => name.starts_with("system-"),
        "ClusterRole" | "ClusterRoleBinding" => {
            let is_own = name.starts_with("system:") || name.starts_with("kubeadm:");
            is_own || object.label("kubernetes.io/bootstrapping").is_some()
        }
        _ => false,
    }
}

pub(super) fn summary(stock: &Stock, namespace: &str) -> String {
    let pods = stock.of("Pod", namespace);
    let failing = pods.iter().filter(|pod| cards::of(pod).health == Health::Bad).count();
    let services = stock.of("Service", namespace).into_iter().filter(|service| !is_standard(service)).count();
    let parts = [
        (pods.len(), count(pods.len(), "pod")),
        (failing, format!("{failing} failing")),
        (services, count(services, "Service")),
    ];
    let parts = parts.into_iter().filter(|(number, _)| *number > 0);
    parts.map(|(_, words)| words).collect::<Vec<_>>().join(" · ")
}

impl<'a> Builder<'a> {
    /// The objects of a kind in the namespace, oldest first.
    pub fn all(&self, kind: &str) -> Vec<&'a Stored> {
        self.stock.of(kind, self.namespace)
    }

    /// An object's own card.
    pub fn card(&mut self, stored: &Stored) -> Card {
        let card = cards::of(stored);
        self.shown.insert(card.id);
        card
    }

    pub fn link(&mut self, from: u64, to: u64, state: LinkState) {
        self.graph.view.links.push(Link { from, to, state });
    }

    fn fill(&mut self, space: &mut Space, mut left: usize) {
        for app in self.apps() {
            if left == 0 {
                space.more += 1;
                continue;
            }
            left = left.saturating_sub(app.cards().len());
            space.apps.push(app);
        }
        let custom = self.stock.folders().iter().filter(|folder| folder.is_custom).map(|folder| folder.kind.as_str());
        let mut shelf = Vec::new();
        for kind in SHELVED.split(' ').chain(custom).chain(["CustomResourceDefinition"]) {
            for stored in self.all(kind) {
                let is_bound = kind == "ServiceAccount" && !self.bindings(&stored.subject.name).is_empty();
                if self.shown.contains(&cards::id(&stored.subject)) || is_standard(stored) && !is_bound {
                    continue;
                }
                if shelf.len() == SHELF_MAX {
                    space.more += 1;
                    continue;
                }
                let mut chain = vec![self.card(stored)];
                self.follow(stored, &mut chain);
                self.explain_unused(stored, &mut chain);
                shelf.push((stored.created, chain));
            }
        }
        shelf.sort_by_key(|(created, _)| *created);
        space.shelf = shelf.into_iter().map(|(_, chain)| chain).collect();
    }
}
