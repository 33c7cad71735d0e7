//! What the task bar says in a lab.

use super::{Event, Feedback, Lab};
use crate::exercise::{Status, help_button};
use crate::task_bar::{Bar, Button, TaskState, checking};

impl Lab {
    /// `leads_on` is false in somebody else's page, which a key must not leave. `is_loading` is whether the cluster waits
    /// for code.
    pub fn bar(&self, leads_on: bool, is_loading: bool) -> Bar<Event> {
        let mut bar = Bar::open("Goal", self.position());
        if self.status != Status::Ready {
            return self.status.explain(bar, "lab", Event::Open);
        }

        bar.help.push(help_button(self.hint_offer(), Event::Hint, Event::Why));
        if self.to_undo().is_some() {
            bar.help.push(Button::new("Undo", Event::Undo));
        }
        bar.next = Some(Button::new("Check", Event::Check));

        match self.feedback() {
            Feedback::Nothing => {}
            Feedback::Checking => {
                bar.state = TaskState::Waiting;
                bar.reply = checking(is_loading).to_owned();
            }
            Feedback::NotYet(reason) => {
                if self.attempt.rejected_at.is_some() {
                    bar.state = TaskState::Wrong;
                }
                bar.reply = format!("Not yet. {reason}");
            }
            Feedback::DeadEnd { reason, way_back } => {
                let advice = match &way_back {
                    Some(way_back) => format!("Undo goes back to before `{}`.", way_back.label.replace('`', "'")),
                    None => "Start over to try again.".to_owned(),
                };
                bar.state = TaskState::Wrong;
                bar.reply = format!("You cannot reach the goal from here. {reason} {advice}");
            }
            Feedback::Solved(text) => {
                bar.state = TaskState::Done;
                bar.reply = format!("Solved. {text}");
                bar.help.retain(|button| button.action == Event::Undo);
                bar.next = leads_on.then(|| Button::new("Next", Event::Next));
            }
        }

        // The help comes with the verdict, which takes a while on a slow machine.
        if self.attempt.awaits_hint || self.attempt.awaits_why {
            bar.state = TaskState::Waiting;
        }
        bar
    }

    fn position(&self) -> String {
        let marks = self.hints.marks();
        if self.status != Status::Ready || marks.len() < 2 {
            return String::new();
        }

        let reached = marks.iter().filter(|is_reached| **is_reached).count();
        format!("{reached} of {} reached", marks.len())
    }
}
