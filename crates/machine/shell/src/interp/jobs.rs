//! Background jobs.

use crate::grammar::ast::Item;
use crate::os::process::{Child, ExitStatus, Signal};
use std::cell::RefCell;
use std::rc::Rc;

/// The jobs of a session, which are shared by the shells that run its commands. A cloned session belongs to another
/// shell, so it starts without jobs.
#[derive(Default)]
pub struct SharedJobs(Rc<RefCell<Jobs>>);

impl SharedJobs {
    pub fn handle(&self) -> Rc<RefCell<Jobs>> {
        self.0.clone()
    }
}

impl Clone for SharedJobs {
    fn clone(&self) -> Self {
        Self::default()
    }
}

/// The jobs of one shell.
#[derive(Clone, Default)]
pub struct Jobs {
    pub list: Vec<Job>,
}

#[derive(Clone)]
pub struct Job {
    pub number: u32,
    pub child: Child,
    /// The command.
    pub item: Rc<Item>,
    /// Whether `wait` has reported its end. A script can still ask for the status.
    pub was_awaited: bool,
}

impl Jobs {
    /// Adds a job and returns its number.
    pub fn add(&mut self, child: Child, item: Rc<Item>) -> u32 {
        // Removes finished jobs, which would accumulate in a long script.
        if self.list.len() > 200 {
            self.list.retain(|job| job.child.status().is_none());
        }
        let listed = self.list.iter().filter(|job| !job.was_awaited);
        let number = listed.map(|job| job.number).max().unwrap_or(0) + 1;
        self.remove(number);
        self.list.push(Job { number, child, item, was_awaited: false });
        number
    }

    pub fn all(&self) -> Vec<Job> {
        self.list.clone()
    }

    pub fn remove(&mut self, number: u32) {
        self.list.retain(|job| job.number != number);
    }

    /// Removes a finished job from the list that `jobs` prints.
    pub fn settle(&mut self, number: u32) {
        self.list.iter_mut().filter(|job| job.number == number).for_each(|job| job.was_awaited = true);
    }

    /// Finds a job by `%1`, `%%`, `%+`, `%-`, `%text`, or by its process id.
    pub fn find(&self, spec: &str) -> Option<Job> {
        let job = match spec.strip_prefix('%') {
            Some("" | "%" | "+") => self.list.last(),
            Some("-") => self.list.iter().rev().nth(1).or(self.list.last()),
            Some(rest) => match rest.parse::<u32>() {
                Ok(number) => self.list.iter().find(|job| job.number == number),
                Err(_) => self.list.iter().find(|job| job.item.text.starts_with(rest)),
            },
            None => {
                let pid = spec.parse::<u32>().ok()?;
                self.list.iter().find(|job| job.child.pid() == pid)
            }
        };
        job.cloned()
    }

    /// The line that `jobs` prints for a job.
    pub fn line(&self, job: &Job, with_pid: bool) -> String {
        let mark = match self.list.iter().rev().position(|other| other.number == job.number) {
            Some(0) => '+',
            Some(1) => '-',
            _ => ' ',
        };
        let is_paused = job.child.is_paused();
        let state = match job.child.status() {
            None if is_paused => "Stopped".to_owned(),
            None => "Running".to_owned(),
            Some(status) => describe(status),
        };
        let pid = if with_pid { format!("{} ", job.child.pid()) } else { String::new() };
        let tail = if job.child.status().is_none() && !is_paused { " &" } else { "" };
        format!("[{}]{mark}  {pid}{state:<24}{}{tail}\n", job.number, job.item.text)
    }

    /// Removes the finished jobs and returns the lines that report them.
    pub fn report_finished(&mut self) -> String {
        let mut text = String::new();
        for job in self.all() {
            if job.child.status().is_some() {
                text.push_str(&self.line(&job, false));
            }
        }
        self.list.retain(|job| job.child.status().is_none());
        text
    }
}

fn describe(status: ExitStatus) -> String {
    match status {
        ExitStatus { signal: Some(Signal::Hup), .. } => "Hangup".to_owned(),
        ExitStatus { signal: Some(Signal::Int), .. } => "Interrupt".to_owned(),
        ExitStatus { signal: Some(Signal::Kill), .. } => "Killed".to_owned(),
        ExitStatus { signal: Some(Signal::Term), .. } => "Terminated".to_owned(),
        ExitStatus { signal: Some(signal), .. } => format!("Signal {}", signal.number()),
        ExitStatus { code: 0, .. } => "Done".to_owned(),
        ExitStatus { code, .. } => format!("Exit {code}"),
    }
}
