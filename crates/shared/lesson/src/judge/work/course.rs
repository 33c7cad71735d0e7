//! Recognizes the beginning of a solution. On its way, a command may be meant to fail, and an object may have values
//! that a later command replaces.

use super::{Compared, Work};
use crate::judge::call::{self, Call, is_variable};
use crate::judge::fit::Fit;
use crate::judge::{Try, programs, purpose};

impl Work<'_> {
    /// Whether the learner has made the first calls of the solution in their order, and has changed nothing else.
    pub fn is_on_course(&self) -> bool {
        let mut reached = 0;
        let mut is_latest_right = false;

        for one in self.deeds.iter().filter(|one| self.is_try(one)) {
            // A look can be left out.
            let looks = self.solution[reached..].iter().take_while(|model| model.is_look()).count();
            let mut due = self.indexes().skip(reached).take(looks + 1);
            if let Some(index) = due.find(|index| self.is_call(one, *index)) {
                reached = index + 1;
            }

            is_latest_right = (0..reached).any(|index| self.is_call(one, index));
            if !is_latest_right && !one.deed.line.effects.is_empty() {
                return false;
            }
        }
        is_latest_right && reached < self.solution.len() && self.known_mistake().is_none()
    }

    /// Whether a deed only differs in its spelling from the call of the solution with this index.
    fn is_call(&self, one: &Compared<'_>, index: usize) -> bool {
        let wanted = parts_of(&self.solution[index]);
        if wanted.iter().any(|part| is_variable(part)) {
            return one.counts && one.fits[index] == Fit::Same;
        }

        // An error is only ever wanted for what it shows.
        let may_be_intended = one.counts || self.task.reads_output();
        may_be_intended && one.fits[index].difference().is_none() && parts_of(&one.deed.call) == wanted
    }

    /// Whether a deed is about the subject of another call of the solution, so that it says nothing about this one.
    pub(super) fn is_for_other_call(&self, one: &Compared<'_>, model: &Call) -> bool {
        let own = &one.deed.call;
        let is_meant =
            |call: &Call| call.title() == own.title() && call.kind == own.kind && call.subject == own.subject;
        !own.subject.is_empty() && !is_meant(model) && self.solution.iter().any(is_meant) && !own.is_look()
    }

    /// Whether the latest line is a change of the solution, whose output only comes from a later program such as `grep`.
    pub(super) fn is_before_filter(&self, last: &Compared<'_>) -> bool {
        let last_call = self.task.scripts().flat_map(call::of_script).last();
        let is_latest = last.entry + 1 == self.entries.len() && !last.deed.is_filtered;
        is_latest && last.is_planned() && last_call.as_ref().is_some_and(programs::is_filter)
    }

    /// The reply to a request of the solution while others are open.
    pub(super) fn part(&self, last: &Compared<'_>, has_output: bool) -> Try {
        let is_open = |index: &usize| !self.may_be_made(*index) && !self.is_call(last, *index);
        let next = self.indexes().find(is_open).map(|index| &self.solution[index]);
        // A check says what is missing, and the way to its goal is for the learner to find.
        let next = next.filter(|model| !has_output && (model.is_look() || self.task.check.is_none()));

        let is_output_due = !has_output && last.fits.last() == Some(&Fit::Same) && !self.is_on_course();
        let rest = next.and_then(purpose::of_model).map(|purpose| format!("You still need a command that {purpose}."));
        let rest = rest.or_else(|| self.mismatch(last).filter(|_| is_output_due)).unwrap_or_default();
        Try::Part(format!("That is a part of it. {rest}").trim_end().to_owned())
    }
}

/// All that a call says, in a form that can be compared.
fn parts_of(call: &Call) -> Vec<String> {
    let mut parts: Vec<String> = call.options.iter().map(|(name, value)| format!("--{name}={value}")).collect();
    parts.sort();

    parts.extend([call.title(), call.kind.clone(), call.subject.clone()]);
    parts.extend(call.operands.iter().chain(&call.inner).cloned());
    parts.iter().map(|part| part.replace('~', "/root")).collect()
}
