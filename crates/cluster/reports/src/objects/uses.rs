//! The references of workloads: settings, storage and permissions, and the objects that scale or protect them.

use super::cards::{self, copy_id, flag};
use super::space::{Builder, is_standard};
use super::stock::Stored;
use super::workloads::Made;
use json::Value;
use kube_api::selector;
use protocol::objects::{Card, Health, LinkState};

/// About the most cards next to a workload. The other objects go on the shelf.
const USES_MAX: usize = 12;
/// The most bindings of a ServiceAccount that are shown with it.
const BINDINGS_MAX: usize = 3;

/// A reference in the specification of a pod.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct Reference<'a> {
    pub kind: &'static str,
    pub name: &'a str,
    /// The key that the object must have; empty for none.
    key: &'a str,
    pub is_optional: bool,
}

pub(super) fn references<'a>(spec: &'a Value) -> Vec<Reference<'a>> {
    let mut all = Vec::new();
    let mut add = |kind, source: &'a Value, field: &str| {
        let Some(name) = source[field].as_str() else { return };
        let plain = Reference { kind, name, key: source.at("/key").text(), is_optional: source["optional"] == true };
        all.push(plain);
        all.extend(source["items"].items().iter().map(|item| Reference { key: item.at("/key").text(), ..plain }));
    };
    for volume in spec["volumes"].items() {
        add("PersistentVolumeClaim", &volume["persistentVolumeClaim"], "claimName");
        add("ConfigMap", &volume["configMap"], "name");
        add("Secret", &volume["secret"], "secretName");
        for source in volume["projected"]["sources"].items() {
            add("ConfigMap", &source["configMap"], "name");
            add("Secret", &source["secret"], "name");
        }
    }
    for container in spec["initContainers"].items().iter().chain(spec["containers"].items()) {
        for source in container["envFrom"].items() {
            add("ConfigMap", &source["configMapRef"], "name");
            add("Secret", &source["secretRef"], "name");
        }
        for variable in container["env"].items() {
            add("ConfigMap", &variable["valueFrom"]["configMapKeyRef"], "name");
            add("Secret", &variable["valueFrom"]["secretKeyRef"], "name");
        }
    }
    spec["imagePullSecrets"].items().iter().for_each(|secret| add("Secret", secret, "name"));
    add("ServiceAccount", spec, "serviceAccountName");
    // The API server adds the authority's certificate to every pod.
    all.retain(|one| one.name != "kube-root-ca.crt");
    all
}

impl<'a> Builder<'a> {
    /// The cards next to a workload.
    pub fn uses(&mut self, made: &Made<'a>) -> Vec<Card> {
        let (id, mut all) = (made.workload.id, Vec::new());
        self.guardians(made, &mut all);
        // Each reference with the card that has it.
        let template = made.owner.and_then(|owner| owner.object.pointer(&format!("{}/spec", made.template())));
        let mut found: Vec<(u64, Reference)> = template.into_iter().flat_map(references).map(|one| (id, one)).collect();
        let has_card = |pod: &Stored| {
            made.workload.groups.iter().flat_map(|group| &group.pods).any(|card| card.subject == pod.subject)
        };
        for pod in made.pods.iter().filter(|pod| has_card(pod)) {
            let own = references(&pod.object["spec"]).into_iter();
            found.extend(own.map(|one| (if one.kind == "ServiceAccount" { id } else { cards::id(&pod.subject) }, one)));
        }
        for (at, (from, Reference { kind, name, .. })) in found.iter().enumerate() {
            let is_same = |(_, other): &&(u64, Reference)| other.kind == *kind && other.name == *name;
            if all.len() >= USES_MAX || found[..at].iter().any(|other| is_same(&other)) {
                continue;
            }
            let mut required = found.iter().filter(is_same).map(|(_, one)| one).filter(|one| !one.is_optional);
            let stored = self.stock.get(kind, self.namespace, name);
            let is_default = *kind == "ServiceAccount" && *name == "default" && self.bindings(name).is_empty();
            if is_default || stored.is_none() && required.clone().next().is_none() {
                continue;
            }
            let lacks = |stored: &Stored, key: &str| {
                let has = |field: &str| stored.object[field].get(key).is_some();
                !(key.is_empty() || stored.is_encrypted || has("data") || has("binaryData"))
            };
            let lacking = stored.and_then(|stored| required.find(|one| lacks(stored, one.key)));
            let trouble = lacking.map(|one| format!("has no key {}", one.key));
            self.refer(*from, (kind, self.namespace, name), trouble, &mut all);
        }
        all
    }

    /// The objects that refer to a workload: its own owner, autoscalers and disruption budgets.
    fn guardians(&mut self, made: &Made<'a>, all: &mut Vec<Card>) {
        let mut found = Vec::new();
        if let Some(owner) = made.owner {
            let is_target = |scaler: &&Stored| {
                let target = &scaler.object["spec"]["scaleTargetRef"];
                target.at("/kind").text() == owner.subject.kind && target.at("/name").text() == owner.subject.name
            };
            found.extend(self.all("HorizontalPodAutoscaler").into_iter().filter(is_target));
            let above = owner.object.controller();
            found.extend(
                above.and_then(|one| self.stock.get(one.at("/kind").text(), self.namespace, one.at("/name").text())),
            );
        }
        let covers =
            |budget: &&Stored| made.matches(|labels| selector::selects(&budget.object["spec"]["selector"], labels));
        found.extend(self.all("PodDisruptionBudget").into_iter().filter(covers));
        for stored in found.into_iter().take(USES_MAX) {
            let mut card = self.card(stored);
            card.id = copy_id(card.id, made.workload.id);
            self.link(card.id, made.workload.id, LinkState::Refers);
            all.push(card);
        }
    }

    /// Adds the card of an object that the card `from` refers to, and those that the object refers to.
    pub fn refer(&mut self, from: u64, to: (&str, &str, &str), trouble: Option<String>, chain: &mut Vec<Card>) {
        let (kind, namespace, name) = to;
        let stored = self.stock.get(kind, namespace, name);
        let mut card = stored.map_or_else(|| cards::missing(kind, namespace, name), |stored| self.card(stored));
        card.id = copy_id(card.id, from);
        if !["", self.namespace].contains(&namespace) {
            card.lines.insert(0, format!("in {namespace}"));
        }
        let is_broken = stored.is_none() || trouble.is_some();
        if let Some(trouble) = trouble {
            flag(&mut card, if stored.is_some() { Health::Bad } else { Health::Missing }, &trouble);
        }
        self.link(from, card.id, if is_broken { LinkState::Broken } else { LinkState::Refers });
        chain.push(card);
        if let Some(stored) = stored {
            self.follow(stored, chain);
        }
    }

    /// Adds what an object refers to. Its card is the last one of the chain.
    pub fn follow(&mut self, stored: &Stored, chain: &mut Vec<Card>) {
        let (Some(card), object) = (chain.last_mut(), &stored.object) else { return };
        let (from, class) = (card.id, object.text("/spec/storageClassName"));
        let has_class = self.stock.get("StorageClass", "", class).is_some();
        match stored.subject.kind.as_str() {
            "PersistentVolumeClaim" => match object.text("/spec/volumeName") {
                "" if class.is_empty() => flag(card, Health::Bad, "No volume is bound, and it names no StorageClass"),
                "" => self.refer(from, ("StorageClass", "", class), None, chain),
                volume => self.refer(from, ("PersistentVolume", "", volume), None, chain),
            },
            // The class of a volume that someone has created is only a name, which needs no object.
            "PersistentVolume" if has_class => self.refer(from, ("StorageClass", "", class), None, chain),
            "ServiceAccount" => {
                for binding in self.bindings(&stored.subject.name).into_iter().take(BINDINGS_MAX) {
                    let mut card = self.card(binding);
                    let others = cards::subjects(binding).into_iter().filter(|one| *one != stored.subject);
                    card.lines = cards::first(others.map(|one| format!("also {}", cards::grantee(binding, &one))));
                    card.id = copy_id(card.id, from);
                    self.link(card.id, from, LinkState::Refers);
                    chain.push(card);
                    self.follow(binding, chain);
                }
            }
            "RoleBinding" | "ClusterRoleBinding" => {
                let kind = object.text("/roleRef/kind");
                let namespace = if kind == "Role" { self.namespace } else { "" };
                self.refer(from, (kind, namespace, object.text("/roleRef/name")), None, chain);
                // Users and groups are not objects, and the roles of Kubernetes name accounts that are created on demand.
                let mut missing = cards::subjects(stored);
                missing.retain(|one| {
                    let is_own = one.kind == "ServiceAccount" && !stored.subject.name.starts_with("system:");
                    is_own && self.stock.get(&one.kind, &one.namespace, &one.name).is_none()
                });
                missing.sort_by_key(cards::id);
                missing.dedup();
                for one in missing.iter().take(BINDINGS_MAX) {
                    self.refer(from, (&one.kind, &one.namespace, &one.name), None, chain);
                }
            }
            _ => {}
        }
    }

    /// Says why an object that should belong to a workload is on the shelf.
    pub fn explain_unused(&mut self, stored: &Stored, chain: &mut Vec<Card>) {
        let (Some(card), spec) = (chain.first_mut(), &stored.object["spec"]) else { return };
        let pods = self.all("Pod");
        let selects_none =
            |chosen: &Value| !pods.iter().any(|pod| selector::selects(chosen, pod.object.map("/metadata/labels")));
        match stored.subject.kind.as_str() {
            "NetworkPolicy" if selects_none(&spec["podSelector"]) => flag(card, Health::Busy, "selects no pod"),
            "PodDisruptionBudget" if selects_none(&spec["selector"]) => flag(card, Health::Busy, "selects no pod"),
            "HorizontalPodAutoscaler" => {
                let (from, target) = (card.id, &spec["scaleTargetRef"]);
                self.refer(from, (target.at("/kind").text(), self.namespace, target.at("/name").text()), None, chain);
            }
            _ => {}
        }
    }

    /// The bindings that name a ServiceAccount of the namespace.
    pub fn bindings(&self, account: &str) -> Vec<&'a Stored> {
        let names_it = |binding: &&Stored| {
            // Comparing names first spares the copies for the many bindings of Kubernetes itself.
            binding.object.list("/subjects").iter().any(|subject| subject["name"] == account)
                && cards::subjects(binding).iter().any(|one| one.name == account && one.namespace == self.namespace)
        };
        let all = self.stock.all("RoleBinding").iter().chain(self.stock.all("ClusterRoleBinding"));
        let is_here = |binding: &&Stored| ["", self.namespace].contains(&binding.subject.namespace.as_str());
        let mut found: Vec<&Stored> = all.filter(is_here).filter(names_it).collect();
        found.sort_by_key(|binding| (is_standard(binding), binding.created));
        found
    }
}
