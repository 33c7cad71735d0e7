//! Puts the view together, one namespace after the other.

use super::cards::{self, count};
use super::stock::{Stock, Stored};
use super::{Graph, workloads};
use crate::stored::objects::own_address;
use crate::stored::routing::{Addresses, Rules};
use kube_runtime::decisions::is_system_namespace as is_system;
use protocol::Subject;
use protocol::decisions::ObjectName;
use protocol::objects::{Card, CardRole, Health, Link, LinkState, ObjectsQuery, Space};
use std::collections::BTreeSet;
use std::net::Ipv4Addr;

/// The most namespaces in the view, and how many of them are open at first.
const SPACES_MAX: usize = 60;
const OPEN_MAX: usize = 6;
/// About the most cards of a namespace, and of the view. More would take the page too long to draw.
const CARDS_MAX: (usize, usize) = (160, 240);
/// The most objects on a shelf.
const SHELF_MAX: usize = 24;
/// The most applications and objects that get cards beyond these limits, because they are broken.
const BROKEN_MAX: usize = 40;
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
    /// For how many more broken things there is room.
    broken_left: &'a mut usize,
}

/// How much of a namespace gets cards, apart from what is broken.
#[derive(Clone, Copy, Default)]
struct Room {
    cards: usize,
    shelf: usize,
}

/// The view of all objects. If it `finds_broken`, it has those in any namespace, however many others there are.
pub(super) fn graph(
    stock: &Stock,
    query: &ObjectsQuery,
    rules: &Rules,
    unstored: &[(Ipv4Addr, ObjectName)],
    finds_broken: bool,
) -> Graph {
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
    let mut broken_left = if finds_broken { BROKEN_MAX } else { 0 };
    for (at, namespace) in names.into_iter().enumerate() {
        let chosen = query.open.iter().find(|(name, _)| name == namespace).map(|(_, is_open)| *is_open);
        let is_wanted = chosen.unwrap_or(!is_system(namespace) && at < OPEN_MAX && left > 0);
        let mut space = Space { name: namespace.into(), is_open: is_wanted, ..Space::default() };

        if is_wanted || broken_left > 0 && !is_system(namespace) {
            let cards = if chosen.is_some() { CARDS_MAX.0 } else { left.min(CARDS_MAX.0) };
            let room = if is_wanted { Room { cards, shelf: SHELF_MAX } } else { Room::default() };
            let (graph, shown, broken_left) = (&mut graph, &mut shown, &mut broken_left);
            Builder { stock, query, namespace, rules, addresses, graph, shown, broken_left }.fill(&mut space, room);
            let filled = space.cards().count();
            space.is_open |= filled > 0;
            left = left.saturating_sub(filled);
        }

        let is_empty = namespace.is_empty() && space.is_open && space.shelf.is_empty();
        if (at < SPACES_MAX || space.is_open) && !is_empty {
            graph.view.spaces.push(Space { summary: summary(stock, namespace), ..space });
        }
    }
    graph.view.unlisted = count_unlisted(stock, &graph.view.spaces);
    let drawn: BTreeSet<u64> = graph.view.spaces.iter().flat_map(Space::cards).map(|card| card.id).collect();
    graph.view.links.retain(|link| drawn.contains(&link.from) && drawn.contains(&link.to));
    graph.view.name_server = super::name_server::of(stock);
    graph
}

/// See [`protocol::objects::ObjectsView::unlisted`].
fn count_unlisted(stock: &Stock, spaces: &[Space]) -> u32 {
    let with_card = spaces.iter().flat_map(Space::cards).filter(|card| card.role == CardRole::Object);
    let listed: BTreeSet<u64> = with_card.map(|card| cards::id(&card.subject)).collect();

    let stored = stock.folders().iter().flat_map(|folder| stock.all(&folder.kind));
    stored.filter(|stored| is_yours(stored) && !listed.contains(&cards::id(&stored.subject))).count() as u32
}

/// Whether an object is a thing of your own, and neither the cluster's nor a part of another one.
fn is_yours(stored: &Stored) -> bool {
    let Subject { kind, namespace, .. } = &stored.subject;
    // Most other objects outside namespaces are the permissions of add-ons.
    let is_in_your_place = if namespace.is_empty() { kind == "PersistentVolume" } else { !is_system(namespace) };
    is_in_your_place && kind != "EndpointSlice" && !is_standard(stored) && !workloads::is_part_of_owner(stored)
}

fn is_broken(card: &Card) -> bool {
    matches!(card.health, Health::Bad | Health::Missing)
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
            // The last two belong to the add-ons, whose namespaces count as the cluster's own.
            let owners = ["system:", "kubeadm:", "local-path-provisioner-", "metallb-system:"];
            let is_own = owners.iter().any(|owner| name.starts_with(owner));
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

    /// Whether something for which there is no other room gets its cards.
    fn admits_broken<'c>(&mut self, cards: impl IntoIterator<Item = &'c Card>) -> bool {
        let is_admitted = *self.broken_left > 0 && cards.into_iter().any(is_broken);
        *self.broken_left -= usize::from(is_admitted);
        is_admitted
    }

    fn fill(&mut self, space: &mut Space, mut room: Room) {
        for app in self.apps() {
            if room.cards == 0 && !self.admits_broken(app.cards()) {
                space.more += 1;
                continue;
            }
            room.cards = room.cards.saturating_sub(app.cards().len());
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
                let has_room = shelf.len() < room.shelf;
                if !has_room && *self.broken_left == 0 {
                    space.more += 1;
                    continue;
                }
                let mut chain = vec![self.card(stored)];
                self.follow(stored, &mut chain);
                self.explain_unused(stored, &mut chain);
                if has_room || self.admits_broken(&chain) {
                    shelf.push((stored.created, chain));
                } else {
                    space.more += 1;
                }
            }
        }
        shelf.sort_by_key(|(created, _)| *created);
        space.shelf = shelf.into_iter().map(|(_, chain)| chain).collect();
    }
}
