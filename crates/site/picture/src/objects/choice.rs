//! Which objects the diagram shows, in which order, and how much each matters.

use super::look::Style;
use super::summary::Summary;
use crate::diagram::Sight;
use crate::pods::is_system_namespace;
use protocol::facts::{Facts, NameServer};
use protocol::objects::{App, Card, CardRole, Health, Link, LinkState};
use protocol::{Part, ServiceView};

/// How much a card matters, from most to least.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Rank {
    /// It is in the spotlight.
    Named,
    /// The visitors, their Service, and where it sends them in vain.
    Visited,
    Troubled,
    Changing,
    /// It shapes pods or traffic.
    Main,
    /// Settings, permissions, and a name server at rest.
    Minor,
}

/// A card that the diagram shows if it has room.
#[derive(Clone, Debug, PartialEq)]
pub struct Candidate {
    pub summary: Summary,
    pub rank: Rank,
}

/// An arrow between two candidates, by their indexes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Tie {
    pub from: usize,
    pub to: usize,
    pub state: LinkState,
}

/// The cards in the order of reading: an application after the other, each from its entrance to its storage.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Choice {
    pub cards: Vec<Candidate>,
    pub ties: Vec<Tie>,
    /// The index of the one Service whose lines are drawn. Those of several would share their lanes.
    pub lead: Option<usize>,
}

/// The Service whose lines are drawn: one in the spotlight, the one with visitors, one in trouble, or the first.
pub fn lead<'a>(sight: &Sight<'a>) -> Option<&'a ServiceView> {
    let fails = |service: &ServiceView| {
        let card = sight.card(&service.part());
        card.and_then(|card| card.meter.as_ref()).is_some_and(|meter| !meter.failure.is_empty())
    };
    let services = sight.scene.known.services.iter().map(|service| &**service);
    services.min_by_key(|service| {
        let is_quiet = service.trouble.is_empty() && !fails(service);
        let is_add_on = service.namespace != "default";
        let id = sight.card(&service.part()).map(|card| card.id);
        let age = sight.cards().position(|card| Some(card.id) == id);
        // In a lesson, a Service that leads nowhere leaves the lines to one that has some.
        let has_no_lines = sight.cast().is_some() && service.receivers().is_empty();
        let is_aside = (!sight.names(&service.part()), has_no_lines, !sight.spotlight.contains(&service.part()));
        (is_aside, !sight.is_visited(service), is_quiet, is_add_on, age)
    })
}

struct Chooser<'a> {
    sight: &'a Sight<'a>,
    choice: Choice,
    /// For each id of a card in the view, the index of the candidate that stands for it.
    indexes: Vec<(u64, usize)>,
}

impl Choice {
    /// In a cluster that `is_growing`, as in the essay, a name server without pods is no fault.
    pub fn of(sight: &Sight, is_growing: bool) -> Self {
        let mut chooser = Chooser { sight, choice: Self::default(), indexes: Vec::new() };
        let lead = lead(sight).map(ServiceView::part);

        let spaces = || sight.objects.spaces.iter();
        let mut apps: Vec<&App> = spaces().flat_map(|space| &space.apps).collect();
        if sight.cast().is_none() {
            apps.sort_by_key(|app| !app.services.iter().any(|card| Some(Part::of(&card.subject)) == lead));
        }
        apps.into_iter().for_each(|app| chooser.app(app));
        sight.scene.known.services.iter().for_each(|service| chooser.service(None, service));

        // Most objects outside namespaces are the permissions of add-ons.
        let matters = |card: &Card| match card.subject.kind.as_str() {
            "PersistentVolume" => true,
            "Node" => false,
            _ => sight.names(&Part::of(&card.subject)),
        };
        for space in spaces() {
            let chains = space.shelf.iter().filter(|chain| !space.name.is_empty() || chain.iter().any(matters));
            chains.for_each(|chain| chooser.chain(chain));
        }

        let is_known = |server: &&NameServer| !is_growing || !server.pods.is_empty();
        if let Some(server) = sight.objects.name_server.as_ref().filter(is_known) {
            chooser
                .add(Summary::of_name_server(server), if server.lookups.is_empty() { Rank::Minor } else { Rank::Main });
        }

        sight.objects.links.iter().for_each(|link| chooser.tie(link));
        let lead = lead.and_then(|lead| chooser.index_of(&lead));
        Self { lead, ..chooser.choice }
    }

    /// Leaves out the cards that neither the spotlight nor the visitors ask for.
    pub fn only_subject(self) -> Self {
        let kept: Vec<usize> = (0..self.cards.len()).filter(|index| self.cards[*index].rank <= Rank::Visited).collect();
        let moved = |index: usize| kept.iter().position(|old| *old == index);
        let tie = |tie: &Tie| Some(Tie { from: moved(tie.from)?, to: moved(tie.to)?, ..*tie });

        Self {
            cards: kept.iter().map(|index| self.cards[*index].clone()).collect(),
            ties: self.ties.iter().filter_map(tie).collect(),
            lead: self.lead.and_then(moved),
        }
    }
}

impl Chooser<'_> {
    fn index_of(&self, part: &Part) -> Option<usize> {
        self.choice.cards.iter().position(|card| card.summary.parts().any(|known| known == part))
    }

    /// Adds a card unless its object has one, and returns its index. `usual` is its rank while nothing happens.
    fn add(&mut self, summary: Summary, usual: Rank) -> Option<usize> {
        let rank = match summary.health {
            _ if summary.parts().any(|part| self.sight.names(part)) => Rank::Named,
            _ if usual == Rank::Minor && summary.style != Some(Style::NAME_SERVER) && !self.sight.tells_causes => {
                return None;
            }
            Health::Bad | Health::Missing => usual.min(Rank::Troubled),
            Health::Busy => usual.min(Rank::Changing),
            _ => usual,
        };
        let subject = summary.part().and_then(Part::subject);
        if rank != Rank::Named && subject.is_some_and(|subject| is_system_namespace(&subject.namespace)) {
            return None;
        }

        let id = summary.id;
        let index = summary.part().and_then(|part| self.index_of(part)).unwrap_or_else(|| {
            self.choice.cards.push(Candidate { summary, rank });
            self.choice.cards.len() - 1
        });
        self.indexes.push((id, index));
        Some(index)
    }

    fn app(&mut self, app: &App) {
        let is_object = |card: &&Card| card.role == CardRole::Object;
        let mut entries: Vec<&Card> = app.entries.iter().filter(is_object).collect();
        entries.sort_by_key(|card| (matches!(card.facts, Facts::Routes(_)), card.subject.kind == "Gateway"));
        for card in entries {
            self.add(Summary::of(card), if card.subject.kind == "Secret" { Rank::Minor } else { Rank::Main });
        }

        for card in app.services.iter().filter(is_object) {
            let part = Part::of(&card.subject);
            match self.sight.scene.known.services.iter().find(|service| service.part() == part) {
                Some(view) => self.service(Some(card), view),
                None if card.health == Health::Missing => drop(self.add(Summary::of(card), Rank::Main)),
                None => {}
            }
        }

        for workload in &app.workloads {
            for policy in &workload.policies {
                let blocks = self.sight.is_blocked(workload);
                self.add(Summary::of(policy), if blocks { Rank::Troubled } else { Rank::Main });
            }
            let (scalers, others): (Vec<Card>, Vec<Card>) =
                workload.uses.iter().cloned().partition(|card| matches!(card.facts, Facts::Autoscaler(_)));
            self.chain(&scalers);
            if let Some(card) = workload.card.as_ref().filter(is_object) {
                self.add(Summary::of_owner(card, workload, self.sight), Rank::Main);
            }
            self.chain(&others);
        }
    }

    /// Adds a Service between its visitors and the dead addresses in its rules.
    fn service(&mut self, card: Option<&Card>, view: &ServiceView) {
        if let Some(index) = self.index_of(&view.part()) {
            return self.indexes.extend(card.map(|card| (card.id, index)));
        }
        let flow = self.sight.flow.filter(|_| self.sight.is_visited(view));
        let visitors = flow.and_then(|flow| self.add(Summary::of_visitors(flow), Rank::Visited));
        let is_cast = self.sight.cast().is_some_and(|cast| cast.contains(&view.part()));
        let rank = if flow.is_some() || is_cast { Rank::Visited } else { Rank::Main };
        let Some(service) = self.add(Summary::of_service(card, view, self.sight), rank) else { return };

        let all_fail = flow.is_some_and(|flow| flow.failed > 0 && flow.answered == 0);
        let state = if all_fail { LinkState::Broken } else { LinkState::Carries };
        self.choice.ties.extend(visitors.map(|from| Tie { from, to: service, state }));
        for address in view.routing.iter().flat_map(|routing| routing.dead_addresses()).take(3) {
            let dead = self.add(Summary::of_dead_address(address), rank);
            self.choice.ties.extend(dead.map(|to| Tie { from: service, to, state: LinkState::Broken }));
        }
    }

    /// Adds objects that others use. Each is followed by those that it refers to.
    fn chain(&mut self, cards: &[Card]) {
        for (at, card) in cards.iter().enumerate() {
            let volume = cards.get(at + 1).filter(|next| next.subject.kind == "PersistentVolume");
            match card.subject.kind.as_str() {
                "PersistentVolumeClaim" => self.add(Summary::of_claim(card, volume), Rank::Main),
                "PersistentVolume" | "NetworkPolicy" => self.add(Summary::of(card), Rank::Main),
                "HorizontalPodAutoscaler" => {
                    let is_over = card.reading.zip(card.mark).is_some_and(|(reading, target)| reading > target);
                    self.add(Summary::of(card), if is_over { Rank::Changing } else { Rank::Main })
                }
                _ => self.add(Summary::of(card), Rank::Minor),
            };
        }
    }

    fn tie(&mut self, link: &Link) {
        let index = |id: u64| self.indexes.iter().find(|(known, _)| *known == id).map(|(_, index)| *index);
        let (Some(mut from), Some(mut to)) = (index(link.from), index(link.to)) else { return };
        let kind = |index: usize| self.choice.cards[index].summary.kind.as_str();
        // A Service selects pods, not their owner. Requests pass a Gateway before its routes.
        if from == to || kind(from) == "Service" {
            return;
        }
        if kind(to) == "Gateway" {
            (from, to) = (to, from);
        }
        let state = if link.state == LinkState::Waits { LinkState::Refers } else { link.state };
        if !self.choice.ties.iter().any(|tie| (tie.from, tie.to) == (from, to)) {
            self.choice.ties.push(Tie { from, to, state });
        }
    }
}
