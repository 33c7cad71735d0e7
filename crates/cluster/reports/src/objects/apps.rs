//! Services with the pods that they select, and the applications that these connections form.

use super::cards::{self, copy_id, flag};
use super::facts::ITEMS_MAX;
use super::space::{Builder, is_standard};
use super::stock::Stored;
use super::workloads::Made;
use crate::stored::{routing, services};
use json::Value;
use kube_api::selector;
use protocol::Routing;
use protocol::decisions::ObjectName;
use protocol::facts::{Endpoint, Facts};
use protocol::objects::{App, Card, CardRole, Health, LinkState, PodGroup, Workload};
use std::collections::{BTreeMap, BTreeSet};
use world::traffic;

/// The most workloads, Services and routes of one application; further ones form another.
const MEMBERS_MAX: usize = 16;
const DEAD_ADDRESSES_MAX: usize = 4;

/// Workloads, Services and routes. Each begins as an application of its own, and connected ones are joined.
#[derive(Default)]
pub(super) struct Members {
    /// Each with the revision of its creation, and the index of the member that leads its application.
    all: Vec<(i64, usize, App)>,
}

impl Members {
    /// Adds a member, and joins it with the earlier ones that it leads to.
    pub fn add(&mut self, created: i64, app: App, leads_to: &[usize]) {
        let own = self.all.len();
        self.all.push((created, own, app));
        for other in leads_to {
            let (kept, gone) = (self.all[*other].1, self.all[own].1);
            if self.all.iter().filter(|(_, leader, _)| [kept, gone].contains(leader)).count() <= MEMBERS_MAX {
                self.all.iter_mut().filter(|(_, leader, _)| *leader == gone).for_each(|member| member.1 = kept);
            }
        }
    }

    /// The index of the member with this id.
    pub fn find(&self, id: u64) -> Option<usize> {
        self.all.iter().position(|(_, _, app)| app.id == id)
    }

    /// The card of the member with this id, if that is a Service.
    pub fn service(&mut self, id: u64) -> Option<&mut Card> {
        self.all.iter_mut().flat_map(|(_, _, app)| &mut app.services).find(|card| card.id == id)
    }

    fn into_apps(mut self) -> Vec<App> {
        self.all.sort_by_key(|(created, ..)| *created);
        let mut apps: Vec<(usize, App)> = Vec::new();
        for (_, leader, member) in self.all {
            match apps.iter_mut().find(|(known, _)| *known == leader) {
                Some((_, app)) => {
                    app.entries.extend(member.entries);
                    app.services.extend(member.services);
                    app.workloads.extend(member.workloads);
                }
                None => apps.push((leader, member)),
            }
        }
        apps.into_iter().map(|(_, app)| app).collect()
    }
}

/// The card with which the learner sends traffic to a Service.
pub(super) fn sender(service: &Card) -> Card {
    let card = cards::blank(service.subject.clone(), Health::Plain);
    Card { id: copy_id(card.id, 0), role: CardRole::Sender(None), ..card }
}

/// The id of the card for an address to which the rules for a Service lead in vain.
pub(super) fn dead_address_id(service: u64, address: &str) -> u64 {
    copy_id(service, cards::id_of("", "", address))
}

/// The line from a Service to a pod, from weakest to strongest. A card for many pods has the strongest of their lines.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Reach {
    #[default]
    Selected,
    Listed,
    Routed,
}

impl<'a> Builder<'a> {
    /// The applications of the namespace, oldest first.
    pub fn apps(&mut self) -> Vec<App> {
        let (made, mut members) = (self.workloads(), Members::default());
        for Made { workload, created, .. } in &made {
            members.add(*created, App { id: workload.id, workloads: vec![workload.clone()], ..App::default() }, &[]);
        }
        for service in self.all("Service").into_iter().filter(|service| !is_standard(service)) {
            let (app, leads_to) = self.service(service, &made);
            members.add(service.created, app, &leads_to);
        }
        self.routes(&mut members);
        made.iter().for_each(|made| self.calls(made, &mut members));
        members.into_apps()
    }

    /// A Service, and the indexes of the workloads that it leads to.
    fn service(&mut self, service: &Stored, made: &[Made]) -> (App, Vec<usize>) {
        let (mut card, chosen) = (self.card(service), &service.object["spec"]["selector"]);
        let mut app = App { id: card.id, ..App::default() };
        let mut slices = self.all("EndpointSlice");
        slices.retain(|slice| slice.object.label("kubernetes.io/service-name") == Some(&service.subject.name));
        let endpoints: Vec<Endpoint> = slices.iter().flat_map(|slice| services::endpoints(&slice.object)).collect();
        let name = ObjectName::new(self.namespace, &service.subject.name);
        let has_rules = services::cluster_ip(&service.object).is_some();
        let routing = has_rules.then(|| self.rules.routing(&name, &endpoints, self.addresses)).flatten();

        let listed: BTreeMap<&str, bool> =
            endpoints.iter().filter_map(|endpoint| Some((endpoint.pod.as_deref()?, endpoint.is_ready))).collect();
        let routed = routing.iter().flat_map(Routing::pods).filter(|pod| pod.namespace == self.namespace);
        let routed: BTreeSet<&str> = routed.map(|pod| pod.name.as_str()).collect();
        let has_selector = chosen.as_object().is_some_and(|pairs| !pairs.is_empty());
        let fits = |labels: Option<&json::Map>| has_selector && selector::matches(chosen, labels);
        // The rules decide, even if kube-proxy has not caught up with the EndpointSlices, or those with the labels.
        let reach = |pod: &Stored| match listed.get(pod.subject.name.as_str()) {
            _ if routed.contains(pod.subject.name.as_str()) => Some(Reach::Routed),
            Some(true) if routing.is_none() => Some(Reach::Routed),
            Some(true) => Some(Reach::Listed),
            Some(false) => Some(Reach::Selected),
            None => fits(pod.object.map("/metadata/labels")).then_some(Reach::Selected),
        };

        let (mut leads_to, mut lines, mut served) = (Vec::new(), BTreeMap::new(), None);
        for (at, made) in made.iter().enumerate() {
            let mut is_target = made.pods.is_empty() && made.matches(fits);
            if is_target {
                lines.insert(made.workload.id, Reach::Selected);
            }
            for pod in &made.pods {
                let Some((place, reach)) = self.graph.places.get(&cards::id(&pod.subject)).zip(reach(pod)) else {
                    continue;
                };
                let line = lines.entry(place.card).or_default();
                *line = reach.max(*line);
                is_target = true;
                served = served.or((reach > Reach::Selected).then_some(*pod));
            }
            leads_to.extend(is_target.then_some(at));
        }
        for (to, reach) in lines {
            let state = match reach {
                Reach::Selected => LinkState::Waits,
                Reach::Listed => LinkState::Unruled,
                Reach::Routed => LinkState::Carries,
            };
            self.link(card.id, to, state);
        }

        let ready = endpoints.iter().filter(|endpoint| endpoint.is_ready).count();
        if service.object.text("/spec/type") != "ExternalName" {
            card.lines.push(cards::count(ready, "ready endpoint"));
            card.health = if ready > 0 { Health::Good } else { Health::Bad };
        }
        if has_selector && leads_to.is_empty() {
            let (id, title) = (copy_id(card.id, 1), selector::show_labels(chosen));
            let mut nothing = cards::blank(card.subject.clone(), Health::Missing);
            (nothing.id, nothing.title, nothing.trouble) = (id, title, "No pod has these labels".into());
            nothing.role = CardRole::Fold;
            self.link(card.id, id, LinkState::Broken);
            app.workloads.push(Workload { id, card: Some(nothing), ..Workload::default() });
        } else if let Some(pod) = served {
            check_ports(&mut card, service, pod);
        }
        if let Some(routing) = &routing {
            app.workloads.extend(self.dead_addresses(&card, routing));
            check_rules(&mut card, routing, ready);
        }
        if let Facts::Service(facts) = &mut card.facts {
            facts.endpoint_count = endpoints.len() as u32;
            facts.ready_count = ready as u32;
            facts.endpoints = endpoints.into_iter().take(ITEMS_MAX).collect();
            facts.routing = routing;
        }

        if traffic::address(&service.object).is_some() {
            app.entries.push(sender(&card));
            self.link(copy_id(card.id, 0), card.id, LinkState::Waits);
        }
        app.services.push(card);
        (app, leads_to)
    }

    /// A card for each of the first addresses to which the rules lead in vain, in the place of a workload's pods.
    fn dead_addresses(&mut self, service: &Card, routing: &Routing) -> Option<Workload> {
        let dead_end = |address: &str| Card {
            id: dead_address_id(service.id, address),
            role: CardRole::DeadAddress,
            title: address.to_owned(),
            trouble: "No pod has this address any more".into(),
            ..cards::blank(service.subject.clone(), Health::Missing)
        };
        let pods: Vec<Card> = routing.dead_addresses().take(DEAD_ADDRESSES_MAX).map(dead_end).collect();
        pods.iter().for_each(|card| self.link(service.id, card.id, LinkState::Broken));

        let id = dead_address_id(service.id, "");
        (!pods.is_empty()).then(|| Workload { id, groups: vec![PodGroup { card: None, pods }], ..Workload::default() })
    }
}

/// Flags a Service whose rules are not what its ready endpoints suggest.
fn check_rules(card: &mut Card, routing: &Routing, ready: usize) {
    if let Some(trouble) = routing::trouble(routing, ready > 0) {
        flag(card, Health::Bad, &crate::words::sentence(&trouble));
    } else if routing.dead_addresses().next().is_some() {
        flag(card, Health::Busy, &format!("The rules on {} are out of date", routing.node));
    }
}

/// Flags a target port that a pod does not declare. A name must be declared, but a process can listen on any number.
fn check_ports(card: &mut Card, service: &Stored, pod: &Stored) {
    let containers = ["/spec/containers", "/spec/initContainers"].into_iter().flat_map(|list| pod.object.list(list));
    let declared: Vec<&Value> = containers.filter_map(|one| one["ports"].as_array()).flatten().collect();
    for target in service.object.list("/spec/ports").iter().map(|port| &port["targetPort"]) {
        match (target.as_str(), declared.first()) {
            _ if declared.iter().any(|port| port["name"] == *target || port["containerPort"] == *target) => {}
            (Some(name), _) => return flag(card, Health::Bad, &format!("The pods have no port named {name}")),
            (None, Some(port)) => {
                flag(card, Health::Busy, &format!("The pods declare port {}, not {target}", port["containerPort"]));
            }
            (None, None) => {}
        }
    }
}
