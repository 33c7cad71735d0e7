//! Arranges the cards. A namespace has a row for each application: where requests come from, its Services, its workloads
//! with their pods, and what these use. Applications that call each other form a chain instead, with a column for each tier.

use super::card::{self, Look, stop};
use super::{command, place, rollout};
use crate::base::paint::{Node, el};
use protocol::Subject;
use protocol::objects::{App, Card, Health, ObjectsView, Space, Workload};

/// The key of a space among its siblings.
fn key(space: &Space) -> u64 {
    space.name.bytes().fold(1, |key: u64, byte| key.wrapping_mul(131).wrapping_add(byte.into()))
}

/// The card with this id.
pub(super) fn find(view: &ObjectsView, id: u64) -> Option<&Card> {
    view.spaces.iter().flat_map(Space::cards).find(|card| card.id == id)
}

/// The chain that an application is part of.
pub(super) fn chain_of(app: &App) -> Option<u64> {
    app.tier.map(|tier| tier.chain)
}

pub(super) fn note(words: &str) -> Node {
    el("p", "object-note").text(words)
}

/// The contents of the view.
pub(super) fn draw(view: Option<&ObjectsView>, opened: Option<&Subject>, has_only_etcd: bool) -> Vec<Node> {
    let view = match view {
        _ if has_only_etcd => {
            return vec![note(
                "This cluster has no Kubernetes, so it has no objects. Start a new cluster with Kubernetes to see them.",
            )];
        }
        Some(view) if view.spaces.is_empty() => {
            return vec![note(
                "There are no objects yet. They appear here as soon as an API server stores them in etcd.",
            )];
        }
        Some(view) => view,
        None => return Vec::new(),
    };
    let sheet = Sheet { opened };
    let stale = view.is_stale.then(|| note("etcd is not running. These are the objects that it had last."));
    let mut all: Vec<Node> = stale.into_iter().chain(view.spaces.iter().map(|space| sheet.space(space))).collect();
    all.extend((view.more > 0).then(|| note(&format!("There is no room for {} more namespaces.", view.more))));
    if view.spaces.iter().any(|space| space.cards().next().is_some()) {
        let icon = card::icon("M8 2v8M4.5 7 8 10.5 11.5 7M2.5 13.5h11");
        all.push(
            stop("object-save", "save")
                .with("title", "Save as image")
                .kid(icon)
                .kid(el("span", "").text("Save as image")),
        );
    }
    all
}

struct Sheet<'a> {
    opened: Option<&'a Subject>,
}

impl Sheet<'_> {
    fn cards(&self, class: &str, cards: &[Card], look: Look) -> Node {
        el("div", class).kids(cards.iter().map(|card| card::draw(card, look, self.opened)).collect())
    }

    fn space(&self, space: &Space) -> Node {
        let (kind, name) =
            if space.name.is_empty() { ("Cluster-wide, in no namespace", "") } else { ("Namespace", &*space.name) };
        let head = stop("object-space-head", &format!("space {}", space.name))
            .with("aria-expanded", if space.is_open { "true" } else { "false" })
            .kid(el("span", "object-kind").text(kind))
            .kid(el("span", "object-name").text(name))
            .kid(el("span", "object-facts").text(&space.summary));
        let mut class = String::from("object-space");
        let rows = || space.apps.iter().filter(|app| app.tier.is_none());
        let has_front = rows().any(|app| !app.entries.is_empty() || !app.services.is_empty());
        let has_uses = rows().flat_map(|app| &app.workloads).any(|workload| !workload.uses.is_empty());
        for (is_so, word) in [
            (space.is_open, " is-open"),
            (has_front, " has-front"),
            (has_uses, " has-uses"),
            (space.cards().next().is_none(), " is-empty"),
        ] {
            class.push_str(if is_so { word } else { "" });
        }
        let mut kids = vec![head];
        for apps in space.apps.chunk_by(|one, next| chain_of(one).is_some() && chain_of(one) == chain_of(next)) {
            kids.push(match chain_of(&apps[0]) {
                Some(chain) => self.chain(apps).key(chain),
                None => self.app("object-app", &apps[0]),
            });
        }
        if !space.shelf.is_empty() {
            let chain = |chain: &Vec<Card>| {
                let tiers = chain.chunks(1).map(|card| self.cards("object-tier", card, Look::Box)).collect();
                el("div", if chain.len() > 1 { "object-chain" } else { "" })
                    .kids(tiers)
                    .key(chain.first().map_or(0, |card| card.id))
            };
            kids.push(el("div", "object-shelf").key(1).kids(space.shelf.iter().map(chain).collect()));
        }
        if space.more > 0 {
            kids.push(note(&format!("There is no room for {} more. Use kubectl get to list them.", space.more)));
        } else if space.is_open && kids.len() == 1 {
            kids.push(note("Nothing runs in this namespace. What you create appears here, for example:"));
            kids.push(command(&format!("kubectl create deployment hello --image=nginx{}", place(&space.name))));
        }
        el("div", &class).key(key(space)).kids(kids)
    }

    fn chain(&self, apps: &[App]) -> Node {
        let tier =
            |apps: &[App]| el("div", "object-tier").kids(apps.iter().map(|app| self.app("object-part", app)).collect());
        let tiers: Vec<Node> = apps.chunk_by(|one, next| one.tier == next.tier).map(tier).collect();
        el("div", if tiers.len() > 2 { "object-chain is-long" } else { "object-chain" }).kids(tiers)
    }

    fn app(&self, class: &str, app: &App) -> Node {
        let mut services = Vec::new();
        for service in &app.services {
            services.push(card::draw(service, Look::Box, self.opened));
            if service.meter.as_ref().is_some_and(|meter| meter.failed > 0 && !meter.seconds.is_empty()) {
                let label = format!("Why? Requests to {} have failed", service.subject.name);
                let why = stop("button small object-why", &format!("why {}", service.id)).with("aria-label", &label);
                services.push(why.key(!service.id).text("Why?"));
            }
        }
        el("div", class)
            .key(app.id)
            .kid(self.cards("object-column object-entries", &app.entries, Look::Box))
            .kid(el("div", "object-column object-services").kids(services))
            .kid(el("div", "object-workloads").kids(app.workloads.iter().map(|one| self.workload(one)).collect()))
    }

    /// A workload contains what it owns, and its policies form a fence around the pods.
    fn workload(&self, workload: &Workload) -> Node {
        let mut inner = Vec::new();
        for group in &workload.groups {
            let head = group.card.as_ref().map(|card| card::draw(card, Look::Group, self.opened));
            let pods = group.pods.iter().map(|pod| card::draw(pod, Look::Row, self.opened));
            let class = match &group.card {
                Some(card) if card.health != Health::Idle || !group.pods.is_empty() => "object-pods is-grouped",
                Some(_) => "object-pods is-over",
                None => "object-pods",
            };
            let key = group.card.as_ref().map_or(1, |card| card.id);
            inner.push(el("div", class).key(key).kids(head.into_iter().chain(pods).collect()));
        }
        inner.extend(workload.policies.iter().map(|policy| card::draw(policy, Look::Head, self.opened)));
        let inner = el("div", if workload.policies.is_empty() { "object-inner" } else { "object-inner object-fence" })
            .kids(inner);
        let frame = match &workload.card {
            Some(card) if card.health == Health::Missing => {
                el("div", "object-column").kid(card::draw(card, Look::Box, self.opened))
            }
            Some(card) => {
                el("div", if card.health == Health::Bad { "object-frame is-troubled" } else { "object-frame" })
                    .kid(card::draw(card, Look::Head, self.opened))
                    .kid(inner)
                    .kids_after(rollout::draw(&workload.rollout))
            }
            None => el("div", "object-bare").kid(inner),
        };
        el("div", "object-workload").key(workload.id).kid(frame).kid(self.cards(
            "object-column object-uses",
            &workload.uses,
            Look::Box,
        ))
    }
}
