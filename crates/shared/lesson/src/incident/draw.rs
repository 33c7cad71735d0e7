//! Draws the incident of a ticket, and makes its world.

use protocol::{LabSetup, Nodes, Preparation};

use super::{Application, Distraction, Fault, Stock, System, Ticket};
use crate::exam::Values;
use crate::lab::{AS_ADMINISTRATOR, first_steps};

/// The number of wrong causes that are offered for each right one.
const DECOYS: usize = 3;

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
    /// The faults of a ticket; `None` if there are too few.
    pub fn faults_of(&self, ticket: &Ticket) -> Option<Vec<&Fault>> {
        let mut left: Vec<_> =
            self.faults.iter().filter(|one| one.shape == ticket.shape && one.is_in(ticket.area)).collect();
        let next = |_| {
            let fault = ticket.take(&mut left, |one: &Fault| &one.slug)?;
            left.retain(|other| other.part != fault.part);
            Some(fault)
        };
        (0..=ticket.level()).map(next).collect()
    }

    /// The incident of a ticket; `None` if there are too few files.
    pub fn draw(&self, ticket: Ticket) -> Option<Incident> {
        let system = self.systems.iter().find(|one| one.shape == ticket.shape)?.clone();
        let application = ticket.take(&mut self.applications.iter().collect(), |one| &one.slug)?.clone();
        let values = Values::draw(&format!("{},{}", application.values, system.values), ticket.random("")).ok()?;
        let faults = self.faults_of(&ticket)?;
        // A beginner could not tell that a distraction is harmless.
        let is_basic = ticket.area == Some("basics");
        let mut harmless = self.distractions.iter().filter(|one| one.shape == ticket.shape && !is_basic).collect();
        let distractions =
            faults.iter().filter_map(|_| ticket.take(&mut harmless, |one: &Distraction| &one.slug).cloned()).collect();
        // A cause that damages the same part has similar symptoms.
        let mut offered = faults.clone();
        for fault in &faults {
            let is_alike =
                |one: &&Fault| (&one.shape, &one.part) == (&fault.shape, &fault.part) && one.slug != fault.slug;
            let mut alike = self.faults.iter().filter(is_alike).collect();
            offered.extend((0..DECOYS).filter_map(|_| ticket.take(&mut alike, |one: &Fault| &one.slug)));
        }
        // The right ones have the lowest numbers by their slugs, so the order comes from the titles.
        let choices = std::iter::from_fn(|| ticket.take(&mut offered, |one| &one.title))
            .map(|one| (values.fill(&one.title), faults.iter().any(|fault| fault.slug == one.slug)))
            .collect();
        let faults = system.parts.iter().filter_map(|part| faults.iter().find(|one| one.part == *part).copied());
        let faults = faults.cloned().collect();
        Some(Incident { ticket, system, application, faults, distractions, choices, values })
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
        let kubernetes = (self.system.members == 0).then_some(Nodes::FEW);
        // The setup starts the members again, in a way that lets you change their settings.
        let mut steps = first_steps(kubernetes, self.system.members);
        // All scripts run in one shell, so the functions are defined once.
        let functions = self.system.functions_for(&self.faults);
        steps.extend([Preparation::Script(self.fill(&functions)), script(&self.system.setup)]);
        steps.extend(self.distractions.iter().map(|one| script(&one.setup)));
        for fault in &self.faults {
            // The world keeps the answer: see `protocol::Cause`.
            steps.extend([
                script(&fault.script()),
                Preparation::Servers(format!("sleep {}", fault.wait)),
                script(&(self.question(fault) + " || true")),
            ]);
        }
        LabSetup {
            name: self.ticket.address(),
            members: self.system.members.max(1),
            kubernetes,
            steps,
            ..LabSetup::default()
        }
    }

    /// The script that tests the goal; [`crate::goals::read`] reads its output.
    pub fn check(&self) -> String {
        self.fill(&format!("{AS_ADMINISTRATOR}{}\n{}", self.system.functions, self.system.check))
    }
}
