//! The hints of an incident, and the check that finds out which faults still need them.

use super::{Fault, Incident, PartCheck};
use crate::lab::{AS_ADMINISTRATOR, Move};
use crate::{goals, html};

impl Incident {
    /// The faults in the order of their repair. The deepest comes first, because it may hide the others.
    pub fn deepest_first(&self) -> impl Iterator<Item = &Fault> {
        self.faults.iter().rev()
    }

    pub(crate) fn part_check(&self, fault: &Fault) -> Option<&PartCheck> {
        self.system.part_checks.iter().find(|check| check.part == fault.part)
    }

    /// A check whose items are the faults in the order of [`Self::deepest_first`]; [`goals::marks`] reads its verdict.
    /// A fault whose part has no check never counts as repaired.
    pub fn fault_check(&self) -> String {
        let item = |(number, fault): (usize, &Fault)| {
            let script = self.part_check(fault).map_or("false", |check| &check.script);
            let reason = format!("The part {} does not work.", fault.part);
            format!("# goal {number}\n(\n{script}\n) > /dev/null || {{ echo '{reason}'; exit 1; }}\n")
        };

        let (check, _) = goals::script(&(1..).zip(self.deepest_first()).map(item).collect::<String>());
        self.fill(&format!("{AS_ADMINISTRATOR}{}\n{check}", self.system.functions))
    }

    /// The hints for a fault that come before its commands, as HTML with placeholders.
    pub fn hints(&self, fault: &Fault) -> Vec<String> {
        let question = self.part_check(fault).map(|check| &check.question);
        question.into_iter().chain(&fault.hints).cloned().collect()
    }

    /// The section with a group of hints for each fault, as on the page of a lab.
    pub fn hint_section(&self) -> String {
        let count = self.faults.len();
        let group = |(number, fault): (usize, &Fault)| {
            let title = if count > 1 { format!("For fault {number} of {count}") } else { String::new() };
            let list = html::hint_list(&title, &self.hints(fault), &[Move::Commands(fault.solution.clone())]);
            format!("<div class=\"hint-group\">{list}</div>")
        };
        self.fill(&html::hint_section(&(1..).zip(self.deepest_first()).map(group).collect::<String>()))
    }
}
