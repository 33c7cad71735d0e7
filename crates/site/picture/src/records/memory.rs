//! What a diagram remembers of its records: the tint of each owner, and which record has changed last.

use super::gather::{Scope, gather};
use super::record::{Rank, Record};
use crate::diagram::Sight;
use crate::objects::look::qualified;
use crate::pods::is_system_namespace;
use crate::seating::{Guest, Seating, Weight};
use fnv1a::Fnv64;
use protocol::naming::Naming;
use protocol::objects::Health;

/// The CSS classes of the tints. No more can be told apart with color blindness, so further owners have none.
const TINTS: [&str; 3] = ["tint-a", "tint-b", "tint-c"];

/// The fill that an owner shares with its pods.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Tint(&'static str);

impl Tint {
    pub fn class(self) -> &'static str {
        self.0
    }
}

/// The owners that have a tint, by namespace and name.
#[derive(Debug, Default)]
pub struct Tints(Vec<(String, String, Tint)>);

impl Tints {
    /// `workload` is as in [`protocol::PodView::workload`].
    pub fn of(&self, namespace: &str, workload: &str) -> Option<Tint> {
        self.0.iter().find(|(space, name, _)| space == namespace && name == workload).map(|(.., tint)| *tint)
    }
}

#[derive(Debug, Default)]
pub struct Memory {
    /// An owner keeps its tint as a pod keeps its seat.
    pub tints: Seating,
    /// Hashes of each record's name and of its intent; `None` before the first records have arrived.
    seen: Option<Vec<(u64, u64)>>,
    latest: Option<(u64, u64)>,
    /// The hash of the name of the owner that has changed last.
    latest_owner: Option<u64>,
}

fn hashes(record: &Record) -> (u64, u64) {
    // A record has not changed when its name gains a namespace.
    let subject = record.head.part().and_then(protocol::Part::subject);
    let name = subject.map_or_else(|| record.head.name.clone(), |it| qualified(&it.namespace, &it.name, Naming::Plain));
    let name = Fnv64::of(format!("{} {name}", record.head.kind).as_bytes());
    (name, Fnv64::of(record.intent.as_bytes()))
}

impl Memory {
    /// The records of a moment, and the tints of their pods.
    pub fn read(&mut self, sight: &Sight, scope: Scope) -> (Vec<Record>, Tints) {
        let tints = self.tint(sight);
        let mut records = gather(sight, scope, &tints);
        // A step says itself what it is about. In an exercise, the last change may be the fault that you are to find.
        let is_exercise = !sight.tells_causes && sight.cast().is_none();
        if sight.objects.spaces.is_empty() || sight.is_step || is_exercise {
            return (records, tints);
        }

        let now: Vec<(u64, u64)> = records.iter().map(hashes).collect();
        if let Some(changed) = self.seen.as_ref().and_then(|seen| now.iter().find(|it| !seen.contains(it))) {
            self.latest = Some(*changed);
        }
        if let Some(index) = now.iter().position(|it| Some(*it) == self.latest) {
            records[index].rank = records[index].rank.min(Rank::Latest);
            records[index].head.change = Some(now[index].0 ^ now[index].1);
        }
        let is_new = |index: &usize| self.seen.as_ref().is_some_and(|seen| !seen.contains(&now[*index]));
        if let Some(owner) = (0..records.len()).filter(|index| !records[*index].inner.is_empty()).find(is_new) {
            self.latest_owner = Some(now[owner].0);
        }
        if let Some(index) = now.iter().position(|(name, _)| Some(*name) == self.latest_owner) {
            records[index].inner.iter_mut().for_each(|(rank, _)| *rank = Rank::Supporting.min(*rank));
        }
        self.seen = Some(now);
        (records, tints)
    }

    fn tint(&mut self, sight: &Sight) -> Tints {
        let spaces = sight.objects.spaces.iter().filter(|space| !is_system_namespace(&space.name));
        let workloads = spaces.flat_map(|space| &space.apps).flat_map(|app| &app.workloads);
        let owners: Vec<_> = workloads.filter_map(|workload| Some((workload.card.as_ref()?, workload))).collect();

        let mut guests = Vec::new();
        for (card, _) in &owners {
            let weight = if card.health == Health::Idle { Weight::Spare } else { Weight::Usual };
            guests.push(Guest::new(&format!("{}/{}", card.subject.namespace, card.subject.name), weight));
        }

        let mut tints = Tints::default();
        for (class, seated) in TINTS.into_iter().zip(self.tints.seat(&guests, TINTS.len(), &[])) {
            let Some((owner, workload)) = seated.map(|index| owners[index]) else { continue };
            // The pods of a CronJob only know their Job.
            for card in workload.groups.iter().filter_map(|group| group.card.as_ref()).chain([owner]) {
                tints.0.push((card.subject.namespace.clone(), card.subject.name.clone(), Tint(class)));
            }
        }
        tints
    }
}
