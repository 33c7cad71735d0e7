//! Your answer, and what a press on the picture does to it. A part is named by its index in [`Draw::parts`].

use super::Asking;
use lesson::exam::mix;
use lesson::question::{Draw, Kind};
use std::collections::{BTreeMap, BTreeSet};

/// How many parts fit into a zone of the diagram that you build. No zone of a real cluster has as many.
pub const ZONE_CAPACITY: usize = 6;

/// How much of a stored answer is read. Each item takes a press or two.
const DRAFT_ITEMS_MAX: usize = 1_000;

/// Where a part of Kubernetes runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Zone {
    ControlPlane,
    EveryNode,
}

/// A part that opens a connection, and the part that answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Call {
    pub from: usize,
    pub to: usize,
}

impl Call {
    pub fn reversed(self) -> Self {
        Self { from: self.to, to: self.from }
    }
}

/// What you have done last to a [`Diagram`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    Placed(usize, Zone),
    /// You have chosen a zone that is full.
    Refused(Zone),
    Connected(Call),
    Disconnected(Call),
}

/// The diagram that you build.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Diagram {
    /// All parts, in an order that gives nothing away.
    pub shuffled: Vec<usize>,
    pub zones: BTreeMap<usize, Zone>,
    /// Each time that you have put a part somewhere, oldest first. The picture finds the spot of each part from this.
    pub moves: Vec<(usize, Zone)>,
    pub calls: BTreeSet<Call>,
    /// The part that the next press places or connects.
    pub selected: Option<usize>,
    pub latest: Option<Change>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    Build(Diagram),
    /// The parts in your order.
    Trace(Vec<usize>),
    Find(Option<usize>),
}

impl Diagram {
    /// The parts that have no place yet.
    pub fn unplaced(&self) -> impl Iterator<Item = usize> {
        self.shuffled.iter().copied().filter(|part| !self.zones.contains_key(part))
    }

    pub fn is_placed(&self) -> bool {
        self.unplaced().next().is_none()
    }

    fn press(&mut self, part: usize) {
        self.latest = None;
        if !self.is_placed() {
            self.selected = Some(part);
            return;
        }

        match self.selected.take() {
            None => self.selected = Some(part),
            Some(from) if from == part => {}
            Some(from) => self.toggle(Call { from, to: part }),
        }
    }

    fn toggle(&mut self, call: Call) {
        if self.calls.insert(call) {
            self.latest = Some(Change::Connected(call));
        } else {
            self.calls.remove(&call);
            self.latest = Some(Change::Disconnected(call));
        }
    }

    /// Moves the selected part, and selects the next one without a place.
    pub(super) fn place(&mut self, zone: Zone) {
        let Some(part) = self.selected else { return };
        if self.zones.iter().filter(|(other, own)| **other != part && **own == zone).count() >= ZONE_CAPACITY {
            self.latest = Some(Change::Refused(zone));
            return;
        }

        self.zones.insert(part, zone);
        self.moves.push((part, zone));
        self.latest = Some(Change::Placed(part, zone));

        let next = self.unplaced().next();
        self.selected = next;
    }
}

impl Answer {
    pub(super) fn empty(draw: &Draw, seed: u64) -> Self {
        match draw.kind {
            Kind::Trace => Self::Trace(Vec::new()),
            Kind::Find => Self::Find(None),
            Kind::Build => {
                let mut shuffled: Vec<usize> = (0..draw.parts.len()).collect();
                shuffled.sort_by_key(|part| mix(seed, &draw.parts[*part].to_string()));
                Self::Build(Diagram { selected: shuffled.first().copied(), shuffled, ..Diagram::default() })
            }
        }
    }

    /// A second press takes a part out of the answer again.
    pub(super) fn press(&mut self, part: usize) {
        match self {
            Self::Build(diagram) => diagram.press(part),
            Self::Trace(order) if order.contains(&part) => order.retain(|other| *other != part),
            Self::Trace(order) => order.push(part),
            Self::Find(chosen) => *chosen = (*chosen != Some(part)).then_some(part),
        }
    }

    /// The order in which a keyboard reaches the parts.
    pub fn reading_order(&self, parts: usize) -> Vec<usize> {
        if let Self::Build(diagram) = self { diagram.shuffled.clone() } else { (0..parts).collect() }
    }

    /// Whether there is enough of it to judge.
    pub fn is_complete(&self) -> bool {
        match self {
            Self::Build(diagram) => diagram.is_placed() && !diagram.calls.is_empty(),
            Self::Trace(order) => !order.is_empty(),
            Self::Find(chosen) => chosen.is_some(),
        }
    }
}

impl Asking {
    /// Your answer as one line, which is empty if you have done nothing. It is stored, so it has the names of the parts,
    /// whose order a later release may change.
    pub fn draft(&self) -> String {
        let name = |part: usize| &self.draw.parts[part];
        let mut items = Vec::new();

        match &self.answer {
            Answer::Trace(order) => items.extend(order.iter().map(|part| format!("part={}", name(*part)))),
            Answer::Find(chosen) => items.extend(chosen.map(|part| format!("part={}", name(part)))),
            Answer::Build(diagram) => {
                for (part, zone) in &diagram.moves {
                    let zone = if *zone == Zone::ControlPlane { "control-plane" } else { "every-node" };
                    items.push(format!("{zone}={}", name(*part)));
                }
                for call in &diagram.calls {
                    items.push(format!("call={}>{}", name(call.from), name(call.to)));
                }
            }
        }
        items.join(";")
    }

    /// Continues with a [draft](Self::draft), which may come from a file. What does not fit the question is left out.
    pub fn restore(&mut self, draft: &str) {
        let names: Vec<String> = self.draw.parts.iter().map(ToString::to_string).collect();
        let part = |name: &str| names.iter().position(|known| known == name);
        let call = |ends: &str| {
            let (from, to) = ends.split_once('>')?;
            Some(Call { from: part(from)?, to: part(to)? }).filter(|call| call.from != call.to)
        };

        for (key, value) in draft.split(';').filter_map(|item| item.split_once('=')).take(DRAFT_ITEMS_MAX) {
            match (&mut self.answer, key, part(value)) {
                (Answer::Build(diagram), "control-plane" | "every-node", Some(part)) => {
                    diagram.selected = Some(part);
                    diagram.place(if key == "control-plane" { Zone::ControlPlane } else { Zone::EveryNode });
                    diagram.latest = None;
                }
                (Answer::Build(diagram), "call", _) if diagram.is_placed() => diagram.calls.extend(call(value)),
                (answer @ (Answer::Trace(_) | Answer::Find(_)), "part", Some(part)) => answer.press(part),
                _ => {}
            }
        }
    }
}
