//! The reports and hints of an incident, and the check that finds out which faults still need hints.

use super::{Fault, Incident, PartCheck};
use crate::lab::{AS_ADMINISTRATOR, Move};
use crate::{HintLadder, goals, html};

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

    /// A ladder for each fault, in the order of [`Self::deepest_first`]. Each ends with the commands of the repair.
    pub fn hint_ladders(&self) -> Vec<HintLadder> {
        let count = self.faults.len();
        let ladder = |(number, fault): (usize, &Fault)| {
            let question = self.part_check(fault).map(|check| &check.question);
            let commands = html::solution(&[Move::Commands(fault.solution.clone())]);
            HintLadder {
                title: if count > 1 { format!("For fault {number} of {count}") } else { String::new() },
                items: vec![number],
                why: None,
                hints: question
                    .into_iter()
                    .chain(&fault.hints)
                    .chain([&commands])
                    .map(|hint| self.fill(hint))
                    .collect(),
                ends_with_commands: true,
            }
        };
        (1..).zip(self.deepest_first()).map(ladder).collect()
    }

    /// The symptoms that the learner is told about, as HTML. Faults with the same symptom share a report.
    pub fn reports(&self) -> String {
        let mut reports: Vec<String> = Vec::new();
        for report in self.faults.iter().map(|fault| self.fill(&fault.symptom)) {
            reports.extend((!reports.contains(&report)).then_some(report));
        }
        reports.concat()
    }
}
