//! What the task bar says in a round of drills.

use super::{Comeback, Command, Feedback, Purpose, Round, Turn};
use crate::task_bar::{Bar, Button, TaskState};
use crate::words::NOT_STORED;

/// What a button of the bar asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    /// Explain the line at the prompt, or else the latest answer.
    Explain,
    Command(Command),
}

impl Round {
    /// It is empty between two rounds.
    pub fn bar(&self) -> Bar<Action> {
        let Some(turn) = self.current() else { return Bar::open("", "") };
        let button = |label, command| Button::new(label, Action::Command(command));

        let task = turn.question.as_ref().map_or_else(|| "Preparing the cluster…".to_owned(), |it| it.task());
        let mut bar = Bar::open(task, format!("Drill {} of {}", self.position() + 1, self.turns().len()));
        (bar.state, bar.reply) = reply(turn);
        if self.has_typed_ahead() {
            bar.state = TaskState::Waiting;
        }
        if turn.question.is_none() {
            return bar;
        }

        if turn.solution().is_some() {
            bar.next = Some(button("Next", Command::Next));
        } else {
            let help = if turn.is_revealed {
                button("Skip", Command::Next)
            } else {
                button("Show an answer", Command::Reveal)
            };
            bar.help.push(help);
        }

        if turn.purpose == Purpose::Example {
            bar.help.push(button("Skip all examples", Command::SkipExamples));
        } else if !turn.answers.is_empty() {
            bar.help.push(Button::new("Explain", Action::Explain));
        }
        bar
    }
}

impl Turn {
    /// The model answer with its label, if the bar shows it.
    pub fn model_line(&self) -> Option<(&'static str, String)> {
        if let Some(Feedback::Right { shorter: Some(line), .. }) = self.feedback() {
            return Some(("In fewer words:", line));
        }

        let model = self.question.as_ref().filter(|_| self.is_revealed)?.model();
        match self.purpose {
            Purpose::Example => Some(("Here is how:", model)),
            _ if self.solution().is_some() => None,
            _ => Some(("Type it once, so that your fingers learn it too:", model)),
        }
    }
}

fn reply(turn: &Turn) -> (TaskState, String) {
    use TaskState::{Done, Open, Waiting, Wrong};

    match turn.feedback() {
        None if turn.question.is_none() || turn.pending.is_some() => (Waiting, String::new()),
        None if turn.purpose == Purpose::Example => (Open, "This turn is not graded.".to_owned()),
        None => (Open, String::new()),
        Some(Feedback::Right { is_after_miss, comeback, .. }) => {
            let verdict = if is_after_miss { "Right, this time." } else { "Right." };
            (Done, format!("{verdict} {}", describe(comeback)))
        }
        Some(Feedback::Looked(goal)) => (Open, format!("Not done yet, but looking is free. {goal}")),
        Some(Feedback::ReadHelp) => (Open, "You looked it up. Now type the command.".to_owned()),
        Some(Feedback::Slipped(reason)) => (Open, format!("That try does not count. {reason}")),
        Some(Feedback::Wrong(reason)) => (Wrong, format!("Not yet. {reason}")),
    }
}

fn describe(comeback: Comeback) -> String {
    match comeback {
        Comeback::ThisRound => "It comes again in this round, without the answer.".to_owned(),
        Comeback::InDays(0 | 1) => "This drill comes back tomorrow.".to_owned(),
        Comeback::InDays(days) => format!("This drill comes back in {days} days."),
        Comeback::NotStored => NOT_STORED.to_owned(),
        Comeback::Never => String::new(),
    }
}
