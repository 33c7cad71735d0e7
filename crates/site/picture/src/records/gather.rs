//! Which records the list has, in which order, and how much each matters.

use super::memory::Tints;
use super::record::{Rank, Record};
use crate::diagram::Sight;
use crate::objects::look::qualified;
use crate::pods::is_system_namespace;
use protocol::facts::Facts;
use protocol::naming::Naming;
use protocol::objects::{App, Card, CardRole, Health, Workload};
use protocol::{Part, PodState};

/// Which records a picture is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope {
    Yours,
    /// The objects that an author has named. Their pods have tiles, even without a node.
    Named,
}

struct Gatherer<'a> {
    sight: &'a Sight<'a>,
    scope: Scope,
    tints: &'a Tints,
    /// The Service that is in front of the nodes while none is selected.
    lead: Option<Part>,
    records: Vec<Record>,
}

/// The records in the order of reading: an application after the other, each with its workloads first, and then your keys.
pub fn gather(sight: &Sight, scope: Scope, tints: &Tints) -> Vec<Record> {
    // A press on a row must not change the rows.
    let lead = crate::front::lead_with(sight, None).map(protocol::ServiceView::part);
    let mut gatherer = Gatherer { sight, scope, tints, lead, records: Vec::new() };

    for app in sight.objects.spaces.iter().flat_map(|space| &space.apps) {
        gatherer.app(app);
    }

    // Most objects outside namespaces are the permissions of add-ons.
    let matters = |card: &Card| match card.subject.kind.as_str() {
        "PersistentVolume" => true,
        "Node" => false,
        _ => sight.names(&Part::of(&card.subject)),
    };
    for space in &sight.objects.spaces {
        for chain in space.shelf.iter().filter(|chain| !space.name.is_empty() || chain.iter().any(matters)) {
            gatherer.chain(chain);
        }
    }

    gatherer.own_keys();
    if scope == Scope::Yours {
        gatherer.strays();
    }
    gatherer.records
}

fn is_object(card: &&Card) -> bool {
    card.role == CardRole::Object
}

impl Gatherer<'_> {
    /// Whether a step or a caption is about a part. A lesson's cast says what is drawn, and not what matters now.
    fn is_subject(&self, part: &Part) -> bool {
        if self.sight.cast().is_some() { self.sight.spotlight.contains(part) } else { self.sight.names(part) }
    }

    /// Adds a record, unless it is there already or has no place in this picture.
    fn add(&mut self, mut record: Record) {
        let (sight, part) = (self.sight, record.head.part().cloned());
        if let Some(subject) = part.as_ref().and_then(Part::subject).filter(|_| sight.naming == Naming::WithNamespace) {
            record.head.name = qualified(&subject.namespace, &subject.name, sight.naming);
        }

        let rows = || record.inner.iter().map(|(_, row)| row).chain([&record.head]);
        let is_named = rows().filter_map(|row| row.part()).any(|part| sight.names(part));

        let is_system = part.as_ref().and_then(Part::subject).is_some_and(|it| is_system_namespace(&it.namespace));
        // In an exercise, finding the setting or the key that matters is the task.
        let is_clue = !sight.tells_causes && (record.rank == Rank::Minor || part.is_none()) && sight.cast().is_none();
        let is_aside = self.scope == Scope::Named || is_system || is_clue;
        if (is_aside && !is_named) || self.records.iter().any(|other| other.head.control == record.head.control) {
            return;
        }

        // Nor does the choice of rows point at a fault there.
        if sight.tells_causes && rows().any(|row| row.health != Health::Plain) {
            record.rank = Rank::Troubled;
        }
        for (rank, row) in &mut record.inner {
            if row.part().is_some_and(|part| self.is_subject(part)) {
                (*rank, record.rank) = (Rank::Named, Rank::Named);
            } else if *rank == Rank::Changing {
                *rank = record.rank;
            }
        }
        if part.as_ref().is_some_and(|part| self.is_subject(part)) {
            // That Service is also drawn in front of the nodes.
            record.rank = record.rank.min(if part == self.lead { Rank::Troubled } else { Rank::Named });
        }
        self.records.push(record);
    }

    fn app(&mut self, app: &App) {
        for workload in &app.workloads {
            self.workload(workload);
        }
        for card in app.services.iter().filter(is_object).filter(|card| card.subject.kind == "Service") {
            let mut record = Record::of_service(card, self.sight);
            if record.head.part() == self.lead.as_ref() {
                record.rank = Rank::Implied;
            }
            self.add(record);
        }
        for card in app.entries.iter().filter(is_object) {
            self.add(Record::of(card, if card.subject.kind == "Secret" { Rank::Minor } else { Rank::Supporting }));
        }
        for workload in &app.workloads {
            for policy in &workload.policies {
                let blocks = self.sight.tells_causes && self.sight.is_blocked(workload);
                self.add(Record::of(policy, if blocks { Rank::Troubled } else { Rank::Supporting }));
            }
            self.chain(&workload.uses);
        }
    }

    fn workload(&mut self, workload: &Workload) {
        if let Some(card) = workload.card.as_ref().filter(is_object) {
            let tint = self.tints.of(&card.subject.namespace, &card.subject.name);
            let mut record = Record::of_owner(card, workload, tint, self.sight);
            if self.scope == Scope::Yours {
                record.add_waiting(workload, self.sight);
            }
            // Its row has the marks of the pods that a caption is about.
            let mut pods = workload.groups.iter().flat_map(|group| &group.pods).filter(is_object);
            if pods.any(|pod| self.is_subject(&Part::of(&pod.subject))) {
                record.rank = record.rank.min(Rank::Latest);
            }
            self.add(record);
        } else if self.scope == Scope::Yours {
            for pod in workload.groups.iter().flat_map(|group| &group.pods).filter(is_object) {
                self.add(Record::of_pod(pod, self.sight));
            }
        }
    }

    /// Adds objects that others use.
    fn chain(&mut self, cards: &[Card]) {
        for card in cards {
            let is_over = card.reading.zip(card.mark).is_some_and(|(reading, target)| reading > target);
            let record = match card.subject.kind.as_str() {
                _ if matches!(card.facts, Facts::Autoscaler(_)) && is_over => Record::of(card, Rank::Changing),
                "PersistentVolumeClaim" | "PersistentVolume" | "NetworkPolicy" | "HorizontalPodAutoscaler" => {
                    Record::of(card, Rank::Supporting)
                }
                _ => Record::of(card, Rank::Minor),
            };
            self.add(record);
        }
    }

    fn own_keys(&mut self) {
        // A followed `etcdctl` has the present keys, but the members of its step.
        let stored = self.sight.scene.members.iter().map(|member| member.revision).max();
        for key in &self.sight.objects.own_keys {
            if !self.sight.is_step || Some(key.revision) <= stored {
                self.add(Record::of_key(key));
            }
        }
    }

    /// Adds the pods that find no node and that no row counts yet, such as those of CoreDNS.
    fn strays(&mut self) {
        let sight = self.sight;
        for pod in sight.scene.known.pods.iter().filter(|pod| pod.node.is_empty()) {
            let is_stuck = pod.state == PodState::Unschedulable || !sight.has_scheduler();
            let is_listed = sight.objects.spaces.iter().any(|space| space.name == pod.namespace && space.is_open);
            if is_stuck && (!is_listed || is_system_namespace(&pod.namespace)) {
                let mut record = Record::of_stray(pod, sight);
                record.rank = if sight.tells_causes { Rank::Troubled } else { Rank::Main };
                if self.records.iter().all(|other| other.head.control != record.head.control) {
                    self.records.push(record);
                }
            }
        }
    }
}
