//! Draws an incident from a level and a seed.

use std::fmt;

use protocol::{LabSetup, Nodes, Preparation};

use super::{Application, Distraction, Fault, PARTS, Stock, System};
use crate::exam::{Values, mix};
use crate::lab::{AS_ADMINISTRATOR, kubernetes_ready};

/// The names of the levels, for one, two and three faults.
pub const LEVELS: [&str; 3] = ["easy", "medium", "hard"];

/// The file in which the setup keeps what `why` answers after each fault. A repaired cluster could no longer say it.
pub const CAUSES: &str = "/var/lib/incident/causes";

/// Later answers of `why` are about consequences, or about other faults. During the setup, it cannot name who acted.
const FIRST_ANSWER: &str = "sed -e '/^$/,$d' -e 's/a script or an earlier command/someone/'";

/// The number of wrong causes that are offered for each right one.
const DECOYS: usize = 3;

/// What a link says about an incident, as in `easy-4711`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Ticket {
    /// The position in [`LEVELS`].
    level: usize,
    pub seed: u32,
}

impl Ticket {
    /// The levels repeat after the last one.
    pub fn new(level: usize, seed: u32) -> Self {
        Self { level: level % LEVELS.len(), seed }
    }

    /// The incident of a date. Its seed reads as the date.
    pub fn of_day(year: u32, month: u32, day: u32) -> Self {
        Self::new(1, year.wrapping_mul(10_000).wrapping_add(month * 100 + day))
    }

    /// Reads the text of a link.
    pub fn parse(text: &str) -> Option<Self> {
        let (level, seed) = text.split_once('-')?;
        Some(Self::new(LEVELS.iter().position(|name| *name == level)?, seed.parse().ok()?))
    }

    /// The position in [`LEVELS`].
    pub fn level(self) -> usize {
        self.level
    }

    /// The name of its sessions, which is also its address.
    pub fn address(self) -> String {
        format!("incidents#{self}")
    }

    fn random(self, name: &str) -> u64 {
        mix(u64::from(self.seed) << 2 | self.level as u64, name)
    }

    /// Takes the item with the lowest random number. A new file therefore only changes the incidents that draw it.
    fn take<'a, T>(self, items: &mut Vec<&'a T>, name: fn(&T) -> &str) -> Option<&'a T> {
        let first = (0..items.len()).min_by_key(|at| self.random(name(items[*at])))?;
        Some(items.remove(first))
    }
}

impl fmt::Display for Ticket {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}", LEVELS[self.level], self.seed)
    }
}

/// An application with its faults. Pass its texts through [`Incident::fill`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Incident {
    pub ticket: Ticket,
    pub system: System,
    pub application: Application,
    /// In the order in which they happen. Repair them in the opposite order.
    pub faults: Vec<Fault>,
    pub distractions: Vec<Distraction>,
    /// The causes to choose from, each with whether it is one of the faults.
    pub choices: Vec<(String, bool)>,
    values: Values,
}

impl Stock {
    /// The incident of a ticket; `None` if there are too few files.
    pub fn draw(&self, ticket: Ticket) -> Option<Incident> {
        let application = ticket.take(&mut self.applications.iter().collect(), |one| &one.slug)?.clone();
        let values = Values::draw(&format!("{},{}", application.values, self.system.values), ticket.random("")).ok()?;
        let (mut left, mut faults) = (self.faults.iter().collect(), Vec::new());
        let (mut harmless, mut distractions) = (self.distractions.iter().collect(), Vec::new());
        for _ in 0..=ticket.level {
            let fault = ticket.take(&mut left, |one: &Fault| &one.slug)?;
            left.retain(|other| other.part != fault.part);
            faults.push(fault);
            distractions.extend(ticket.take(&mut harmless, |one: &Distraction| &one.slug).cloned());
        }
        // A cause that damages the same part has similar symptoms.
        let mut offered = faults.clone();
        for fault in &faults {
            let mut alike = self.faults.iter().filter(|one| one.part == fault.part && one.slug != fault.slug).collect();
            offered.extend((0..DECOYS).filter_map(|_| ticket.take(&mut alike, |one: &Fault| &one.slug)));
        }
        // The right ones have the lowest numbers by their slugs, so the order comes from the titles.
        let choices = std::iter::from_fn(|| ticket.take(&mut offered, |one| &one.title))
            .map(|one| (values.fill(&one.title), faults.iter().any(|fault| fault.slug == one.slug)))
            .collect();
        let faults = PARTS.iter().filter_map(|part| faults.iter().find(|one| one.part == *part).copied());
        let faults = faults.cloned().collect();
        Some(Incident { ticket, system: self.system.clone(), application, faults, distractions, choices, values })
    }
}

impl Incident {
    /// Replaces the placeholders in a text.
    pub fn fill(&self, text: &str) -> String {
        self.values.fill(text)
    }

    /// The command that shows the chain of causes of a fault.
    pub fn question(&self, fault: &Fault) -> String {
        self.fill(format!("why {}", fault.ask).trim_end())
    }

    /// The world in which you begin.
    pub fn world(&self) -> LabSetup {
        let script = |text: &str| Preparation::Script(self.fill(&format!("(\nset -e\n{text}\n)")));
        // All scripts run in one shell, so the functions are defined once.
        let functions = Preparation::Script(self.fill(&self.system.functions));
        let mut steps = vec![kubernetes_ready(Nodes::FEW), functions, script(&self.system.setup)];
        steps.extend(self.distractions.iter().map(|one| script(&one.setup)));
        for fault in &self.faults {
            let keep = format!("mkdir -p $(dirname {CAUSES})\n{} | {FIRST_ANSWER} >> {CAUSES}", self.question(fault));
            steps.extend([script(&fault.setup), Preparation::Servers(format!("sleep {}", fault.wait)), script(&keep)]);
        }
        LabSetup { name: self.ticket.address(), members: 1, kubernetes: Some(Nodes::FEW), steps, ..LabSetup::default() }
    }

    /// The script that tests the goal; [`crate::goals::read`] reads its output.
    pub fn check(&self) -> String {
        self.fill(&format!("{AS_ADMINISTRATOR}{}\n{}", self.system.functions, self.system.check))
    }
}
