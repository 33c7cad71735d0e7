//! What the task bar says in a mock exam, a trial and a retry. Only a retry has a verdict before the end.

use super::{Assignment, Desk, Event, Practice, Stage};
use crate::store::kinds::exams::{Exam, Sheet};
use crate::task_bar::{Bar, Button, TaskState};
use lesson::trial::question_of;

impl Desk {
    /// `None` unless you are at a task.
    pub fn bar(&self) -> Option<Bar<Event>> {
        match self.stage() {
            _ if self.waits_for_exam => None,
            Stage::Task { .. } if self.is_finishing => Some(self.finishing_bar(self.running()?)),
            Stage::Task { .. } => Some(self.task_bar(self.running()?)),
            Stage::Retry(assignment) => self.retry_bar(assignment),
            Stage::Rules | Stage::Scoring | Stage::Results => None,
        }
    }

    /// Whether the bar asks you to confirm the end.
    pub fn is_finishing(&self) -> bool {
        self.is_finishing
    }

    fn task_bar(&self, exam: &Exam) -> Bar<Event> {
        let at = exam.at;
        let sheet = &exam.sheets[at];
        let is_trial = self.series.is_trial();
        let is_question = question_of(&sheet.task).is_some();

        // The title of an exam's task can give its fault away.
        let task = if is_trial { sheet.domain.as_str() } else { "Your task" };
        let position =
            if exam.is_timed_restore() { String::new() } else { format!("Task {} of {}", at + 1, exam.sheets.len()) };
        let mut bar = Bar::open(task, position);
        bar.reply = match (is_trial, is_question) {
            (_, true) if self.is_left_out(sheet, at) => "Your answer is judged when you finish.",
            (_, true) => "Your answer is stored, and judged when you finish.",
            (true, false) => "Your cluster is checked when you finish.",
            _ if exam.is_timed_restore() => "Finish stops the clock, and checks your cluster.",
            (false, false) => "Your cluster is checked when the exam ends.",
        }
        .to_owned();
        if !is_trial && exam.is_waiting() {
            bar.state = TaskState::Waiting;
            bar.reply = "The clock starts when the console is ready.".to_owned();
        }

        if let Some(previous) = at.checked_sub(1) {
            bar.help.push(Button::new("Previous", Event::TurnTo(previous)));
        }

        let finish = Button::new("Finish", Event::Finish);
        if at + 1 == exam.sheets.len() {
            bar.next = Some(finish);
        } else {
            bar.next = Some(Button::new("Next task", Event::TurnTo(at + 1)));
            // An exam has this button beside its clock.
            if is_trial {
                bar.help.push(finish);
            }
        }
        bar
    }

    fn finishing_bar(&self, exam: &Exam) -> Bar<Event> {
        let left_out = exam.sheets.iter().enumerate().filter(|(at, sheet)| self.is_left_out(sheet, *at));
        let numbers: Vec<String> = left_out.map(|(at, _)| (at + 1).to_string()).collect();

        let (question, consent, reply) = if self.series.is_trial() {
            let reply = match &numbers[..] {
                [] => "After this, you cannot change your work.".to_owned(),
                [only] => format!("You have left out task {only}."),
                [others @ .., last] => format!("You have left out tasks {} and {last}.", others.join(", ")),
            };
            ("Finish the trial?", "Yes, finish the trial", reply)
        } else if exam.is_timed_restore() {
            ("Stop the clock?", "Yes, check my cluster", "After this, you cannot change your work.".to_owned())
        } else {
            let flagged = exam.sheets.iter().filter(|sheet| sheet.is_flagged).count();
            let reply = format!("You have flagged {flagged} of the tasks, and left {} unopened.", numbers.len());
            ("End the exam?", "Yes, end the exam", reply)
        };

        // One press too many on Next task or Finish must not end it, so the last button does not.
        Bar {
            reply,
            help: vec![Button::new(consent, Event::End)],
            next: Some(Button::new("Keep working", Event::KeepWorking)),
            ..Bar::open(question, "")
        }
    }

    fn is_left_out(&self, sheet: &Sheet, at: usize) -> bool {
        match question_of(&sheet.task) {
            // Earlier releases have judged an answer at once.
            Some(_) => sheet.misses.is_none() && self.draft(at).is_empty(),
            None => !sheet.is_begun,
        }
    }

    fn retry_bar(&self, assignment: Assignment) -> Option<Bar<Event>> {
        self.pool()?.task(&assignment.task)?;
        let mut bar = Bar::open("Another try", "");

        (bar.state, bar.reply) = match self.practice(&assignment.session) {
            Practice::Unchecked => (TaskState::Open, String::new()),
            Practice::Checking => (TaskState::Waiting, "The cluster runs on for a minute of its time.".to_owned()),
            Practice::Checked(misses) => match misses.iter().flatten().next() {
                Some(reason) => (TaskState::Wrong, format!("Not yet. {reason}")),
                None => (TaskState::Done, "Solved.".to_owned()),
            },
        };

        let back = Button::new("Back to your result", Event::Leave);
        if bar.state == TaskState::Done {
            bar.next = Some(back);
        } else {
            bar.help.push(back);
            bar.next = Some(Button::new("Check", Event::Practice(assignment)));
        }
        Some(bar)
    }
}
