//! What the page asks the cluster of an incident: whether the goal is reached, and the causes that its setup has kept.

use crate::base::reactive::{Effect, Memo, RwSignal};
use crate::link::world_link::{Phase, WorldLink};
use leptos::prelude::{GetValue, StoredValue};
use lesson::incident::{CAUSES, Incident};
use protocol::Verdict;

/// The lines of the causes in one answer. The output of a check has at most 1,000 characters.
const PIECE: usize = 3;
/// The most lines that are read. You can change the file.
const LINES_MAX: usize = 150;

/// The world answers only the latest check, so there is one question at a time.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Question {
    Goal,
    Causes,
}

/// A handle that can be copied.
#[derive(Clone, Copy)]
pub struct Watch {
    pub world: WorldLink,
    /// Whether the cluster is that of the incident, and whether it also answers.
    pub is_active: Memo<bool>,
    pub is_ready: Memo<bool>,
    /// The last result of the check.
    pub verdict: RwSignal<Option<Verdict>>,
    /// What `why` has answered before the repair, and whether that is complete.
    pub causes: RwSignal<(Vec<String>, bool)>,
    asked: RwSignal<Option<Question>>,
    script: StoredValue<String>,
}

impl Watch {
    /// Checks the goal as soon as the cluster runs, which gives the symptom.
    pub fn start(world: WorldLink, incident: &Incident) -> Self {
        let name = incident.ticket.address();
        let is_active = Memo::new(move |_| world.lab.with(|lab| lab.as_ref() == Some(&name)));
        let watch = Self {
            world,
            is_active,
            is_ready: Memo::new(move |_| is_active.get() && world.phase.get() == Phase::Ready),
            verdict: RwSignal::default(),
            causes: RwSignal::default(),
            asked: RwSignal::default(),
            script: StoredValue::new(incident.check()),
        };
        // An earlier verdict would be taken for the answer.
        world.last_verdict.set(None);
        Effect::new(move |_| world.last_verdict.get().into_iter().for_each(|answer| watch.take(answer)));
        Effect::new(move |_| {
            if watch.is_ready.get() {
                watch.check();
            } else {
                watch.asked.set(None);
                watch.verdict.set(None);
            }
        });
        watch
    }

    pub fn check(self) {
        self.asked.set(Some(Question::Goal));
        self.world.check(self.script.get_value(), false);
    }

    /// Reactive.
    pub fn is_checking(self) -> bool {
        self.asked.get() == Some(Question::Goal)
    }

    /// Reactive.
    pub fn is_repaired(self) -> bool {
        self.verdict.with(|verdict| verdict.as_ref().is_some_and(|verdict| verdict.reached))
    }

    /// Asks for the next lines of the causes, unless the cluster is busy with another question. Reactive.
    pub fn read_causes(self) {
        let (read, is_complete) = self.causes.with(|(lines, is_complete)| (lines.len(), *is_complete));
        if self.is_ready.get() && self.asked.get().is_none() && !is_complete {
            self.asked.set(Some(Question::Causes));
            // The bar protects the indentation, and the exit code keeps this from counting as a reached goal.
            let script = format!("sed -n '{},{}s/^/|/p' {CAUSES}; exit 1", read + 1, read + PIECE);
            self.world.check(script, false);
        }
    }

    fn take(self, answer: Verdict) {
        match self.asked.get_untracked() {
            None => return,
            Some(Question::Goal) => self.verdict.set(Some(answer)),
            Some(Question::Causes) => self.causes.update(|(lines, is_complete)| {
                let read = lines.len();
                lines.extend(answer.says.lines().filter_map(|line| line.strip_prefix('|')).map(str::to_owned));
                *is_complete = lines.len() == read || lines.len() >= LINES_MAX;
            }),
        }
        self.asked.set(None);
    }
}
