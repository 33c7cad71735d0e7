//! Ingresses and the routes of Gateways, with the Services that they lead to.

use super::apps::Members;
use super::cards::{self, copy_id, flag, plain};
use super::space::Builder;
use super::stock::Stored;
use json::Value;
use protocol::objects::{App, Card, Health, LinkState};

/// The most Services, Gateways and certificates of a route that are shown.
const REFERENCES_MAX: usize = 8;

/// A Service behind a route, by their cards.
pub(super) struct Backend {
    pub route: u64,
    pub service: u64,
    /// The host names for which the route leads there; empty for all.
    pub hosts: Vec<String>,
}

/// A backend as a route names it.
pub(super) struct Target<'a> {
    pub namespace: &'a str,
    pub name: &'a str,
    /// A number or a name.
    port: &'a Value,
    hosts: Vec<String>,
}

pub(super) fn targets(route: &Stored) -> Vec<Target<'_>> {
    let (spec, namespace) = (&route.object["spec"], route.subject.namespace.as_str());
    let mut all = Vec::new();
    if route.subject.kind == "Ingress" {
        let paths = spec["rules"].items().iter().flat_map(|rule| {
            rule["http"]["paths"].items().iter().map(|path| (&path["backend"]["service"], rule["host"].as_str()))
        });
        for (service, host) in paths.chain([(&spec["defaultBackend"]["service"], None)]) {
            let port = service["port"].get("number").unwrap_or(&service["port"]["name"]);
            let hosts = host.into_iter().map(String::from).collect();
            all.push(Target { namespace, name: service.at("/name").text(), port, hosts });
        }
    } else {
        let backends = spec["rules"].items().iter().flat_map(|rule| rule["backendRefs"].items());
        for backend in backends.filter(|backend| matches!(backend.at("/kind").text(), "" | "Service")) {
            let namespace = backend["namespace"].as_str().unwrap_or(namespace);
            let hosts = spec["hostnames"].items().iter().map(plain).collect();
            all.push(Target { namespace, name: backend.at("/name").text(), port: &backend["port"], hosts });
        }
    }
    all.retain(|target| !target.name.is_empty());
    all
}

/// Whether a route for some hosts, or for all, applies to a request with this `Host` header.
pub(crate) fn serves(hosts: &[String], authority: &str) -> bool {
    let host = authority.split(':').next().unwrap_or_default();
    let fits = |name: &String| name.strip_prefix('*').map_or(name == host, |domain| host.ends_with(domain));
    hosts.is_empty() || hosts.iter().any(fits)
}

impl Builder<'_> {
    /// Adds the routes of the namespace to the Services.
    pub fn routes(&mut self, members: &mut Members) {
        for route in ["Ingress", "HTTPRoute", "GRPCRoute"].map(|kind| self.all(kind)).concat() {
            let mut card = self.card(route);
            if route.subject.kind == "Ingress" {
                self.check_class(&mut card, route);
            }
            let state = if card.trouble.is_empty() { LinkState::Carries } else { LinkState::Waits };
            let (mut app, mut leads_to, mut linked) = (App { id: card.id, ..App::default() }, Vec::new(), Vec::new());
            for Target { namespace, name, port, hosts } in targets(route) {
                let own = cards::id_of("Service", namespace, name);
                let member = members.find(own);
                let service = if member.is_some() { own } else { copy_id(own, card.id) };
                self.graph.backends.push(Backend { route: card.id, service, hosts });
                if linked.contains(&own) || linked.len() == REFERENCES_MAX {
                    continue;
                }
                linked.push(own);
                let ports = self.stock.get("Service", namespace, name).map(|one| one.object.list("/spec/ports"));
                let has_it = |known: &Value| known["port"] == *port || known["name"] == *port;
                let lacks_port = ports.is_some_and(|ports| !ports.is_empty() && !ports.iter().any(has_it));
                if lacks_port {
                    flag(&mut card, Health::Bad, &format!("The Service {name} has no port {}", plain(port)));
                }
                match member {
                    Some(_) => self.link(card.id, own, if lacks_port { LinkState::Broken } else { state }),
                    None => self.refer(card.id, ("Service", namespace, name), None, &mut app.services),
                }
                leads_to.extend(member);
            }
            let id = card.id;
            app.entries.push(card);
            for (kind, namespace, name) in parents(route).into_iter().take(REFERENCES_MAX) {
                self.refer(id, (kind, namespace, name), None, &mut app.entries);
            }
            members.add(route.created, app, &leads_to);
        }
    }

    fn check_class(&self, card: &mut Card, ingress: &Stored) {
        let classes = self.stock.all("IngressClass");
        let is_default =
            |class: &Stored| class.object.annotation("ingressclass.kubernetes.io/is-default-class").is_some();
        let is_served = !ingress.object.list("/status/loadBalancer/ingress").is_empty();
        match ingress.object.text("/spec/ingressClassName") {
            _ if is_served => {}
            "" if ingress.object.annotation("kubernetes.io/ingress.class").is_some() => {}
            "" if classes.iter().any(is_default) => {}
            "" => flag(card, Health::Busy, "It names no IngressClass, and none is the default"),
            name if classes.iter().any(|class| class.subject.name == name) => {}
            name => flag(card, Health::Bad, &format!("The IngressClass {name} does not exist")),
        }
    }
}

/// The Gateways of a route, and the Secrets with the certificates of an Ingress.
pub(super) fn parents(route: &Stored) -> Vec<(&'static str, &str, &str)> {
    let (spec, namespace) = (&route.object["spec"], route.subject.namespace.as_str());
    let gateways = spec["parentRefs"].items().iter().filter(|one| matches!(one.at("/kind").text(), "" | "Gateway"));
    let gateways =
        gateways.map(|one| ("Gateway", one["namespace"].as_str().unwrap_or(namespace), one.at("/name").text()));
    let secrets = spec["tls"].items().iter().filter_map(|tls| Some(("Secret", namespace, tls["secretName"].as_str()?)));
    let mut all: Vec<_> = gateways.chain(secrets).collect();
    all.sort_unstable();
    all.dedup();
    all
}
