//! What the task bar says about a question.

use super::{Answer, Asking, Phase};
use crate::task_bar::{Bar, Button, TaskState};
use lesson::question::Kind;

/// Where a question is asked, which decides its buttons.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Setting {
    Note,
    /// At `/questions`.
    OwnPage,
    /// In a round of Today, which has its own way on.
    Round,
    /// The same without help.
    Trial,
}

/// What a button of a question's bar asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    Start,
    SkipAhead,
    Hint,
    Clear,
    Check,
    /// Asks the question with another case.
    Again,
    Next,
}

impl Asking {
    /// `status` says what you have just done, or how the question has gone.
    pub fn bar(&self, title: &str, position: &str, status: String, setting: Setting) -> Bar<Action> {
        let mut bar = Bar { reply: status, ..Bar::open(title, position) };
        let leads_on = matches!(setting, Setting::Note | Setting::OwnPage);

        match &self.phase {
            Phase::Judged(verdict) => {
                bar.state = if verdict.mistakes.is_empty() { TaskState::Done } else { TaskState::Wrong };
                if leads_on {
                    bar.help.push(Button::new("Try another", Action::Again));
                    bar.next = Some(Button::new("Next", Action::Next));
                }
                return bar;
            }
            Phase::Failed(_) => {
                bar.state = TaskState::Wrong;
                bar.next = Some(Button::new("Try again", Action::Start));
            }
            _ if !self.takes_answer() => bar.state = TaskState::Waiting,
            _ => {
                bar.help = self.help(setting);
                // A trial judges all answers at its end.
                if setting != Setting::Trial {
                    let check = Button::new("Check my answer", Action::Check);
                    bar.next = Some(check.refused_if(self.is_check_early, "Complete your answer first."));
                }
            }
        }

        if self.is_check_early {
            bar.reply.insert_str(0, "Your answer is not complete yet. ");
        }
        if setting == Setting::Note {
            bar.help.push(Button::new("Skip", Action::Next));
        }
        bar
    }

    fn help(&self, setting: Setting) -> Vec<Button<Action>> {
        if self.draw.kind != Kind::Find {
            let is_empty = self.answer == Answer::empty(&self.draw, self.seed);
            return vec![Button::new("Clear", Action::Clear).refused_if(is_empty, "There is nothing to clear.")];
        }

        let mut help = Vec::new();
        if self.is_busy() {
            help.push(Button::new("Fast-forward", Action::SkipAhead));
        }
        if setting != Setting::Trial && !self.has_used_hint {
            help.push(Button::new("Hint", Action::Hint));
        }
        help
    }
}
