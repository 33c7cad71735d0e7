//! What the task bar says in a lab.

use super::{Event, Feedback, Lab};
use crate::exercise::{Status, help_buttons};
use crate::task_bar::{Bar, Button, TaskState};

/// A longer item of the goal stays in the text, in characters.
const TASK_MAX: usize = 100;

impl Lab {
    /// `items` are those of the goal. `leads_on` is false in somebody else's page, which a key must not leave.
    pub fn bar(&self, items: &[String], leads_on: bool) -> Bar<Event> {
        let mut bar = Bar::open(self.task(items), self.position());
        if self.status != Status::Ready {
            return self.status.explain(bar, "lab", Event::Open);
        }

        bar.help = help_buttons(self.hint_offer(), Event::Hint, Event::Why);
        if self.to_undo().is_some() {
            bar.help.insert(0, Button::new("Undo", Event::Undo));
        }
        bar.next = Some(Button::new("Check", Event::Check));

        match self.feedback() {
            Feedback::Nothing => {}
            Feedback::Checking => {
                bar.state = TaskState::Waiting;
                bar.reply = "Checking…".to_owned();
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
                let label = if self.attempt.has_shown_explanation { "Next" } else { "See why it works" };
                bar.state = TaskState::Done;
                bar.reply = format!("Solved. {text}");
                bar.help.clear();
                bar.next = leads_on.then(|| Button::new(label, Event::Next));
            }
        }
        bar
    }

    /// The first item that is missing.
    fn task(&self, items: &[String]) -> String {
        if self.is_solved() {
            return "You have reached the goal".to_owned();
        }

        let missing = self.hints.marks().iter().position(|is_reached| !is_reached).unwrap_or(0);
        match items.get(missing) {
            Some(item) if item.chars().count() <= TASK_MAX => format!("Goal: {}", item.trim_end_matches([';', ','])),
            _ if items.len() > 1 => format!("Reach item {} of the goal", missing + 1),
            _ => "Reach the goal in the text".to_owned(),
        }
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
