//! The steps of the recorded cases that are known to differ.

use super::Report;

/// How a step differs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Known {
    /// It always fails.
    Fails,
    /// It may fail: it depends on a random number.
    MayFail,
    /// It shows a program that imitated a part of the cluster in the recording, so it does not count.
    StandIn,
}

/// A file that lists steps as `CASE STEP`.
pub struct List {
    file: &'static str,
    text: &'static str,
}

pub const ETCDCTL: List = List { file: "etcdctl.txt", text: include_str!("etcdctl.txt") };
pub const KUBECTL: List = List { file: "kubectl.txt", text: include_str!("kubectl.txt") };

impl List {
    fn steps(&self) -> impl Iterator<Item = (&'static str, Known)> {
        let lines = self.text.lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
        lines.map(|line| match line.split_at_checked(2) {
            Some(("? ", step)) => (step, Known::MayFail),
            Some(("- ", step)) => (step, Known::StandIn),
            _ => (line, Known::Fails),
        })
    }

    /// How a step is known to differ.
    pub fn find(&self, case: &str, step: usize) -> Option<Known> {
        let step = format!("{case} {step}");
        self.steps().find(|(known, _)| *known == step).map(|(_, how)| how)
    }

    /// Checks that exactly the listed steps of a case have failed.
    ///
    /// # Errors
    /// The differences in steps that are not listed, and the listed steps that pass.
    pub fn compare(&self, case: &str, report: &Report) -> Result<(), String> {
        let new = report.failed.iter().filter(|(step, _)| self.steps().all(|(known, _)| known != *step));
        let is_of_case = |step: &str| step.rsplit_once(' ').is_some_and(|(name, _)| name == case);
        let gone = self
            .steps()
            .filter(|(step, how)| *how != Known::MayFail && is_of_case(step) && !report.failed.contains_key(*step));
        let new = new.map(|(step, why)| format!("{step} differs: {why}"));
        let gone = gone.map(|(step, _)| format!("{step} passes now; remove it from {}", self.file));
        let mistakes: Vec<String> = new.chain(gone).collect();
        if mistakes.is_empty() { Ok(()) } else { Err(mistakes.join("\n")) }
    }
}
