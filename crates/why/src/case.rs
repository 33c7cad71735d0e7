//! An answer in the making.

use crate::Scene;
use kube_api::{Object, Resource};
use protocol::{Step, Subject, Why};
use sorted::SortedMap;
use std::cell::{OnceCell, RefCell};
use std::rc::Rc;

/// The most steps of an answer.
const STEPS_MAX: usize = 24;
/// The most causes that are examined for a question, including those that turn out to be fine.
const VISITS_MAX: usize = 2_000;

/// The question that a rule has answered, if it has found a fault.
pub type Fault = Option<String>;

/// The steps so far, and what has been read for them.
pub struct Case<'a> {
    pub scene: &'a dyn Scene,
    steps: Vec<Step>,
    /// The causes that the steps explain or are about to explain. Causes can form a cycle.
    seen: Vec<String>,
    visits: usize,
    pub(crate) resources: OnceCell<Vec<Resource>>,
    /// Objects by the prefix of their keys.
    pub(crate) lists: RefCell<SortedMap<String, Rc<[Object]>>>,
}

impl<'a> Case<'a> {
    pub fn new(scene: &'a dyn Scene) -> Self {
        Self {
            scene,
            steps: Vec::new(),
            seen: Vec::new(),
            visits: 0,
            resources: OnceCell::new(),
            lists: RefCell::default(),
        }
    }

    /// Adds a sentence that no command shows.
    pub fn say(&mut self, text: &str) {
        self.add(text, None, None);
    }

    /// Adds a sentence with the command that shows the same.
    pub fn show(&mut self, text: &str, command: &str) {
        self.add(text, Some(command), None);
    }

    /// Adds a step. Its text gets a capital letter if it begins with an article, because names keep their spelling.
    pub fn add(&mut self, text: &str, command: Option<&str>, input: Option<u64>) {
        let text = text.strip_prefix("the ").map_or_else(|| text.to_owned(), |rest| format!("The {rest}"));
        if self.steps.iter().all(|step| step.text != text) {
            self.steps.push(Step { text, command: command.map(str::to_owned), input });
        }
    }

    /// Ends a chain whose next cause no rule finds.
    pub fn give_up(&mut self) {
        self.say("Kubarium does not know the cause of this.");
    }

    /// Whether a cause is still to be explained. From now on, it is not.
    pub fn enter(&mut self, cause: String) -> bool {
        self.visits += 1;
        let is_new = self.visits < VISITS_MAX && !self.seen.contains(&cause);
        self.seen.extend(is_new.then_some(cause));
        is_new
    }

    /// Follows a suspicion, and takes its steps back unless it finds a fault.
    pub fn suspect(&mut self, rule: &mut dyn FnMut(&mut Self) -> Fault) -> Fault {
        let (steps, seen) = (self.steps.len(), self.seen.len());
        let fault = rule(self);
        if fault.is_none() {
            self.steps.truncate(steps);
            self.seen.truncate(seen);
        }
        fault
    }

    /// The number of steps so far.
    pub fn length(&self) -> usize {
        self.steps.len()
    }

    /// Moves this many steps from the beginning to the end.
    pub fn put_last(&mut self, steps: usize) {
        self.steps.rotate_left(steps);
    }

    /// Whether an answer has any step yet.
    pub fn has_steps(&self) -> bool {
        !self.steps.is_empty()
    }

    /// Takes the steps as an answer. Later answers do not repeat its causes.
    pub fn close(&mut self, subject: Subject, question: String) -> Why {
        let mut steps = std::mem::take(&mut self.steps);
        steps.truncate(STEPS_MAX);
        Why { subject, question, steps }
    }
}
