//! Workloads with their pods, and the NetworkPolicies around them.

use super::Place;
use super::cards::{self, copy_id, count};
use super::space::Builder;
use super::stock::Stored;
use json::Map;
use kube_api::selector;
use protocol::facts::{Facts, OwnerFacts};
use protocol::objects::{Card, CardRole, Health, PodGroup, Workload};
use std::collections::BTreeMap;

/// The kinds that own pods, each with the kind between it and them. Owners come before what they own.
const OWNERS: [(&str, &str); 7] = [
    ("Deployment", "ReplicaSet"),
    ("CronJob", "Job"),
    ("StatefulSet", ""),
    ("DaemonSet", ""),
    ("ReplicaSet", ""),
    ("Job", ""),
    ("ReplicationController", ""),
];
/// The most pods of a group that all have a card. Of more, only the oldest and some failing ones have.
const PODS_MAX: usize = 8;
const FOLDED: (usize, usize) = (3, 2);
/// The most failing pods without an owner that keep a card in a fold. Unlike siblings, each has a fault of its own.
const BARE_FAILING_MAX: usize = 24;
/// With more pods and more workloads than this in a namespace, every group of several pods is folded.
const CROWD: (usize, usize) = (80, 12);
/// The most ReplicaSets or Jobs without pods that are shown, and the most with pods.
const GROUPS_MAX: (usize, usize) = (2, 6);
/// The most NetworkPolicies of a workload.
const POLICIES_MAX: usize = 6;

/// A workload with the objects that it was made from.
pub(super) struct Made<'a> {
    pub workload: Workload,
    pub owner: Option<&'a Stored>,
    pub pods: Vec<&'a Stored>,
    pub created: i64,
}

impl Made<'_> {
    /// The path of the owner's template for pods.
    pub fn template(&self) -> &'static str {
        let is_cron = self.owner.is_some_and(|owner| owner.subject.kind == "CronJob");
        if is_cron { "/spec/jobTemplate/spec/template" } else { "/spec/template" }
    }

    /// Whether the labels of one of its pods match, or those of its template while it has no pod.
    pub fn matches(&self, fits: impl Fn(Option<&Map>) -> bool) -> bool {
        match self.owner.filter(|_| self.pods.is_empty()) {
            Some(owner) => fits(owner.object.map(&format!("{}/metadata/labels", self.template()))),
            None => self.pods.iter().any(|pod| fits(pod.object.map("/metadata/labels"))),
        }
    }
}

/// Whether an object is drawn inside the workload that controls it, as a pod or a Deployment's ReplicaSet is.
pub(super) fn is_part_of_owner(stored: &Stored) -> bool {
    let Some(controller) = stored.object.controller() else { return false };
    let (kind, controller) = (stored.subject.kind.as_str(), controller.at("/kind").text());
    OWNERS.iter().any(|(owner, inner)| *owner == controller && (kind == "Pod" || kind == *inner))
}

/// Objects by the UID of their controller.
fn by_owner<'a>(all: impl IntoIterator<Item = &'a Stored>) -> BTreeMap<&'a str, Vec<&'a Stored>> {
    let mut owned: BTreeMap<&str, Vec<&Stored>> = BTreeMap::new();
    for stored in all {
        owned.entry(stored.object.controller().map_or("", |owner| owner.at("/uid").text())).or_default().push(stored);
    }
    owned
}

impl<'a> Builder<'a> {
    /// The workloads of the namespace, oldest first.
    pub fn workloads(&mut self) -> Vec<Made<'a>> {
        let all_pods = self.all("Pod");
        let mut pods = by_owner(all_pods.iter().copied());
        let is_crowded = all_pods.len() > CROWD.0 && pods.len() > CROWD.1;
        let mut between = by_owner([self.all("ReplicaSet"), self.all("Job")].concat());
        let mut all = Vec::new();
        for (kind, inner) in OWNERS {
            for owner in self.all(kind) {
                if self.shown.contains(&cards::id(&owner.subject)) {
                    continue;
                }
                let mut take = |of: &'a Stored| pods.remove(of.object.uid()).unwrap_or_default();
                let groups = match inner {
                    "" => vec![(None, take(owner))],
                    _ => between
                        .remove(owner.object.uid())
                        .into_iter()
                        .flatten()
                        .map(|one| (Some(one), take(one)))
                        .collect(),
                };
                all.push(self.workload(Some(owner), groups, is_crowded));
            }
        }
        let mut bare: Vec<&Stored> = pods.into_values().flatten().collect();
        bare.sort_by_key(|pod| pod.created);
        let size = if bare.len() > CROWD.1 { bare.len() } else { 1 };
        all.extend(bare.chunks(size).map(|pods| self.workload(None, vec![(None, pods.to_vec())], false)));
        all.sort_by_key(|made| made.created);
        all
    }

    fn workload(
        &mut self,
        owner: Option<&'a Stored>,
        mut groups: Vec<(Option<&'a Stored>, Vec<&'a Stored>)>,
        is_crowded: bool,
    ) -> Made<'a> {
        let pods: Vec<&Stored> = groups.iter().flat_map(|(_, pods)| pods).copied().collect();
        let first = owner.or(pods.first().copied());
        let id = first.map_or(0, |first| cards::id(&first.subject));
        let mut workload =
            Workload { id, card: owner.map(|owner| cards::of_owner(owner, &pods)), ..Workload::default() };
        self.shown.extend(owner.map(|owner| cards::id(&owner.subject)));
        self.shown.extend(groups.iter().filter_map(|(one, _)| Some(cards::id(&(*one)?.subject))));
        if let Some((card, owner)) = workload.card.as_mut().zip(owner) {
            describe_owner(card, owner, &groups);
        }
        // The latest ones stay.
        let mut left = GROUPS_MAX;
        groups.sort_by_key(|(one, _)| one.map(|one| (-revision(one), -one.created)));
        groups.retain(|(_, pods)| {
            let left = if pods.is_empty() { &mut left.0 } else { &mut left.1 };
            left.checked_sub(1).map(|less| *left = less).is_some()
        });
        groups.sort_by_key(|(one, _)| one.map(|one| one.created));
        for (between, pods) in groups {
            let parent = between.or(owner);
            let card = between.zip(owner).map(|(between, owner)| group_card(between, owner, &pods));
            let cards = self.pods(parent, &pods, is_crowded);
            for pod in &pods {
                let own = cards::id(&pod.subject);
                let card = cards.iter().find(|card| card.id == own).or(cards.last()).map_or(own, |card| card.id);
                let place = Place { card, owner: owner.unwrap_or(pod).subject.clone(), workload: id };
                self.graph.places.insert(own, place);
            }
            workload.groups.push(PodGroup { card, pods: cards });
        }
        let mut made = Made { workload, owner, pods, created: first.map_or(0, |first| first.created) };
        made.workload.policies = self.policies(&made);
        made.workload.uses = self.uses(&made);
        made
    }

    /// The cards of a group's pods. The last one may stand for many.
    fn pods(&self, parent: Option<&Stored>, pods: &[&Stored], is_crowded: bool) -> Vec<Card> {
        let (most, oldest) = if is_crowded { (1, 0) } else { (PODS_MAX, FOLDED.0) };
        let (mut shown, mut folded) = (Vec::new(), Vec::<(Health, u32)>::new());
        let mut failing = if parent.is_some() { FOLDED.1 } else { BARE_FAILING_MAX };
        for (at, pod) in pods.iter().enumerate() {
            let mut card = cards::of_pod(pod, self.stock);
            let is_selected = self.query.selected.as_ref() == Some(&pod.subject);
            let mut stands_out = pods.len() <= most || at < oldest || is_selected;
            if !stands_out && card.health == Health::Bad && failing > 0 {
                (stands_out, failing) = (true, failing - 1);
            }
            if stands_out {
                // A generated name begins with that of the owner, which is right above.
                let rest = parent.and_then(|parent| card.title.strip_prefix(&parent.subject.name));
                if let Some(rest) = rest.filter(|rest| rest.len() > 5) {
                    card.title = format!("…{rest}");
                }
                shown.push(card);
            } else if let Some((_, number)) = folded.iter_mut().find(|(health, _)| *health == card.health) {
                *number += 1;
            } else {
                folded.push((card.health, 1));
            }
        }
        if let Some(subject) = parent.or(pods.first().copied()).filter(|_| !folded.is_empty()) {
            let title = count(pods.len() - shown.len(), if shown.is_empty() { "pod" } else { "more pod" });
            shown.push(fold_card(subject, title, folded));
        }
        shown
    }

    fn policies(&mut self, made: &Made) -> Vec<Card> {
        let mut all = Vec::new();
        for policy in self.all("NetworkPolicy") {
            let chosen = &policy.object["spec"]["podSelector"];
            let fits = |labels: Option<&Map>| chosen.is_null() || selector::selects(chosen, labels);
            if all.len() < POLICIES_MAX && made.matches(fits) {
                let mut card = self.card(policy);
                card.id = copy_id(card.id, made.workload.id);
                let selected = || made.pods.iter().filter(|pod| fits(pod.object.map("/metadata/labels")));
                if selected().count() < made.pods.len() {
                    card.lines.push(format!("selects {} of these pods", selected().count()));
                }
                if let Facts::Policy(facts) = &mut card.facts {
                    facts.pods = selected().map(|pod| pod.subject.name.clone()).collect();
                }
                all.push(card);
            }
        }
        all
    }
}

/// The revision of a Deployment's ReplicaSet; 0 for other objects.
fn revision(stored: &Stored) -> i64 {
    revision_of(&stored.object)
}

pub(super) fn revision_of(object: &kube_api::Object) -> i64 {
    object.annotation("deployment.kubernetes.io/revision").and_then(|text| text.parse().ok()).unwrap_or(0)
}

/// Adds the state of a rollout to the card of a Deployment, and the images to that of a workload without groups.
fn describe_owner(card: &mut Card, owner: &Stored, groups: &[(Option<&Stored>, Vec<&Stored>)]) {
    if owner.subject.kind != "Deployment" {
        return card.lines.extend(Some(cards::images(&owner.object)).filter(|images| !images.is_empty()));
    }
    let newest = groups.iter().filter_map(|(one, pods)| Some((revision((*one)?), pods))).max_by_key(|(at, _)| *at);
    let Some((newest, pods)) = newest else { return };
    let has_old = groups.iter().any(|(one, pods)| one.map(revision) != Some(newest) && !pods.is_empty());
    if owner.object.flag("/spec/paused") {
        card.lines.push("paused".into());
    } else if has_old && card.health != Health::Bad {
        if pods.iter().any(|pod| cards::of(pod).health == Health::Bad) {
            cards::flag(card, Health::Bad, &format!("The rollout is stuck: pods of revision {newest} are failing"));
        } else {
            card.health = Health::Busy;
            card.lines.push("rolling out".into());
        }
    }
}

/// The card of a Deployment's ReplicaSet or of a CronJob's Job.
fn group_card(stored: &Stored, owner: &Stored, pods: &[&Stored]) -> Card {
    let mut card = cards::of_owner(stored, pods);
    if let Facts::Owner(OwnerFacts { ready, wanted, .. }) = card.facts {
        card.title = format!("revision {}", revision(stored));
        card.lines = vec![format!("{ready}/{wanted}"), cards::images(&stored.object)];
        // The Deployment repeats it.
        card.trouble.clear();
    } else if let Some(rest) = card.title.strip_prefix(&owner.subject.name) {
        card.title = format!("…{rest}");
    }
    card
}

fn fold_card(parent: &Stored, title: String, mut bar: Vec<(Health, u32)>) -> Card {
    bar.sort_by_key(|(health, _)| *health as u8);
    let words = |(health, number): &(Health, u32)| match health {
        Health::Good => format!("{number} ready"),
        Health::Bad => format!("{number} failing"),
        Health::Idle => format!("{number} ending or done"),
        _ => format!("{number} not ready"),
    };
    let worst = [Health::Bad, Health::Busy, Health::Good].into_iter().find(|one| bar.iter().any(|(of, _)| of == one));
    let card = cards::blank(parent.subject.clone(), worst.unwrap_or(Health::Idle));
    Card { id: copy_id(card.id, 0), role: CardRole::Fold, title, lines: bar.iter().map(words).collect(), bar, ..card }
}
