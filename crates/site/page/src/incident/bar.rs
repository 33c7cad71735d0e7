//! What the task bar says in an incident.

use super::{Case, Event, Stage};
use crate::exercise::{Status, help_button};
use crate::task_bar::{Bar, Button, TaskState};
use lesson::goals;

impl Case {
    /// First you repair the cluster, and then you name the causes.
    pub fn bar(&self) -> Bar<Event> {
        let count = self.incident.faults.len();
        let (repair, name) = match count {
            1 => ("Find the fault, and repair it".to_owned(), "What was the cause?".to_owned()),
            _ => (format!("Find the {count} faults, and repair them"), format!("What were the {count} causes?")),
        };
        let mut bar = Bar::open(repair, "Step 1 of 2");
        if self.status != Status::Ready {
            return self.status.explain(bar, "incident", Event::Start);
        }

        let check = Button::new("Check", Event::Check);
        let next = Button::new("Next", Event::Next);
        (bar.state, bar.reply) = self.repair_reply();

        match self.stage() {
            Stage::Repairing => {
                bar.help.push(help_button(self.hint_offer(), Event::Hint, Event::Why));
                if self.attempt.latest_change.is_some() {
                    bar.help.push(Button::new("Undo", Event::Undo));
                }
                bar.next = Some(check);
            }
            Stage::GivenUp => {
                bar.task = "Read the solution, and try its repair".to_owned();
                bar.position.clear();
                bar.help.push(check);
                bar.next = Some(next);
            }
            Stage::Naming => {
                bar = Bar { reply: bar.reply, ..Bar::open(name, "Step 2 of 2") };
                if self.attempt.has_wrong_count {
                    bar.state = TaskState::Wrong;
                    bar.reply = format!("Select exactly {count}.");
                }
                bar.next = Some(Button::new("Name the cause", Event::NameCauses));
            }
            Stage::Named { right, wrong } => {
                bar = Bar::open(name, "Step 2 of 2");
                (bar.state, bar.reply) = if wrong.is_empty() {
                    (TaskState::Done, "Resolved.".to_owned())
                } else {
                    (TaskState::Wrong, format!("You named {right} of {count} correctly."))
                };
                bar.next = Some(next);
            }
        }
        bar
    }

    /// The symptom is no mistake of yours, but a check that you have asked for can fail.
    fn repair_reply(&self) -> (TaskState, String) {
        let Some(verdict) = self.verdict().filter(|_| !self.is_checking()) else {
            return (TaskState::Waiting, "Checking…".to_owned());
        };

        let says = goals::read(&verdict.says).0.to_owned();
        if verdict.reached {
            (TaskState::Done, says)
        } else if self.attempt.checked_at.is_some() {
            (TaskState::Wrong, format!("Not yet. {says}"))
        } else {
            (TaskState::Open, says)
        }
    }
}
