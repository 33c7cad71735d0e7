//! What the steps of a note earn in the record of learning, and how the last one is done again.

use super::tries::{Help, Tries};
use super::typed::{is_line_of, is_same_command};
use super::{Effect, Plan, Steps, Turn};
use crate::cluster::Cluster;
use crate::provenance::Section;
use crate::store::Browser;
use crate::store::kinds::learning::{Level, Miss, Place, Record};
use lesson::drill::TOOLS;
use lesson::search::is_slip;
use lesson::step::Task;
use protocol::help::Tip;
use protocol::record::Author;
use protocol::{Input, Logged, Session};

/// News for the record of learning.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Learned {
    /// The step with this ID is done, and is not the last one.
    Step(String, Level),
    /// It has to come back in Today.
    Missed(String),
    /// The last step is done. Without more help than it gives by itself, it makes up for all steps that came back.
    Finished {
        step: String,
        level: Level,
        is_unaided: bool,
    },
    Prediction {
        step: String,
        is_right: bool,
    },
    Place(Place),
}

impl Learned {
    /// Writes it for the note with this slug. `today` is the local day since 1970.
    pub(in crate::reading) fn write(self, record: &mut Record, note: &str, today: u32) {
        // Repeating a step, as Today has you do, does not move the place at which you continue.
        if let Self::Step(step, _) | Self::Finished { step, .. } = &self
            && record.levels.of_step(note, step).is_none()
        {
            record.work_on(&format!("notes/{note}"));
        }

        let levels = &mut record.levels;
        match self {
            Self::Step(step, level) => levels.reach_step(note, &step, level),
            Self::Missed(step) => _ = levels.review(Miss::Step { note: note.to_owned(), step }, false, today),
            Self::Prediction { step, is_right } => {
                levels.review(Miss::Prediction { note: note.to_owned(), step }, is_right, today);
            }
            Self::Place(place) => levels.set_place(note, place),
            Self::Finished { step, level, is_unaided } => {
                levels.reach_last_step(note, &step, level);
                let is_made_up = |miss: &&Miss| is_unaided && matches!(miss, Miss::Step { note: of, .. } if of == note);
                for miss in levels.due(today).filter(is_made_up).cloned().collect::<Vec<_>>() {
                    levels.review(miss, true, today);
                }
            }
        }
    }
}

/// The copy of the record that the steps show, so that they need not read it for each frame.
pub(super) struct Standing {
    /// For each step, that of the latest try on this page, or else the best so far.
    pub levels: Vec<Option<Level>>,
    /// The index of the step where the reader is, whatever has become of their cluster.
    pub place: Option<usize>,
    /// Whether a cluster has been at that step since the page was opened.
    is_place_confirmed: bool,
}

impl Standing {
    /// Without the slug of a note, the record has nothing about the steps.
    pub fn read(record: &Record, note: Option<&str>, tasks: &[Task]) -> Self {
        let index_of = |place: &Place| match tasks.iter().position(|task| task.id == place.step) {
            _ if place.number > place.total => Some(tasks.len()),
            index => index,
        };

        Self {
            levels: tasks.iter().map(|task| record.levels.of_step(note?, &task.id)).collect(),
            place: note.and_then(|note| record.levels.place(note)).and_then(index_of),
            is_place_confirmed: false,
        }
    }

    /// The index of the step where the reader is. An earlier release has only stored which steps are done.
    pub fn last_place(&self) -> Option<usize> {
        self.place.or_else(|| Some(self.levels.iter().rposition(Option::is_some)? + 1))
    }
}

/// The level of a step that the reader does without asking for help. Copying what it shows is not doing it alone.
fn best_level(task: &Task) -> Level {
    if task.is_asked { Level::Alone } else { Level::Helped }
}

/// Whether a command only differs from a typed line in the spelling of words, or in a forgotten program.
fn is_respelling(typed: &str, command: &str) -> bool {
    let is_program = |word: &&str| *word == "k" || TOOLS.iter().any(|tool| is_slip(word, tool));
    let [typed, command] = [typed, command]
        .map(|line| Vec::from_iter(line.split([' ', '=']).filter(|word| !word.is_empty()).skip_while(is_program)));

    // With its space, a command of three letters is long enough for a slip.
    let is_alike = |(one, other): (&&str, &&str)| one == other || is_slip(&format!("{one} "), &format!("{other} "));
    typed.len() == command.len() && typed.iter().zip(&command).all(is_alike)
}

impl Steps {
    fn learn(&self, learned: Learned, effects: &mut Vec<Effect>) {
        effects.extend(self.text.note().map(|note| Effect::Learn { note: note.to_owned(), learned }));
    }

    pub(super) fn add_help(&mut self, index: usize, help: Help) {
        if let Some(task) = self.tasks.get(index) {
            self.tries.add_help(task, help);
            self.had_advice |= help == Help::Advice && index == self.current;
        }
    }

    /// The miss is recorded at once, because the reader may never finish the step. Comparing afterward is free.
    pub(super) fn look_up(&mut self, session: &Session, index: usize, effects: &mut Vec<Effect>) {
        self.add_help(index, Help::Advice);
        if let Some(task) = self.tasks.get(index).filter(|_| !self.is_done(session, index)) {
            self.learn(Learned::Missed(task.id.clone()), effects);
        }
    }

    /// A tip that has a line of the solution is help at once. Any other command is if it then solves the step.
    /// Neither is if it only corrects a typo.
    pub(super) fn notice_tips(&mut self, tips: &[Tip]) {
        let Some(task) = self.tasks.get(self.current) else { return };
        for tip in tips {
            for command in tip.command.as_deref().into_iter().chain(tip.text.split('`').skip(1).step_by(2)) {
                let mut typed = self.transcript.entries.iter().flat_map(|entry| entry.script.lines());
                if typed.any(|line| is_respelling(line, command)) {
                    continue;
                }

                if is_line_of(task, command) {
                    self.tries.add_help(task, Help::Advice);
                } else if !self.turn.suggestions.iter().any(|earlier| earlier == command) {
                    self.turn.suggestions.push(command.to_owned());
                }
            }
        }
    }

    /// Ticks the current step in the cluster, and records how the reader has done it.
    pub(super) fn credit(&mut self, session: &Session, effects: &mut Vec<Effect>) {
        let index = self.current;
        effects.push(Effect::FinishStep(self.tasks[index].id.clone()));

        let is_suggested = |script: &str| self.turn.suggestions.iter().any(|tip| is_same_command(tip, script));
        let has_followed_tip = self.transcript.entries.last().is_some_and(|entry| is_suggested(&entry.script));
        if has_followed_tip || self.turn.attempt.is_helped {
            self.add_help(index, Help::Advice);
        }

        if self.has_help_worked_late(session) {
            self.add_help(index, Help::Delegated);
        }

        // A goal that is reached when its step begins is the reader's earlier work.
        let is_typed = |logged: &Logged| {
            matches!(logged.input, Input::Submit { .. }) && session.author_of(logged) == Author::Learner
        };
        self.turn.has_work |= !self.tasks[index].solution.is_empty() && session.log.iter().any(is_typed);
        self.record(index, effects);
    }

    fn record(&mut self, index: usize, effects: &mut Vec<Effect>) {
        let task = &self.tasks[index];
        let help = self.tries.help(task);
        let level = match help {
            Some(Help::Passed | Help::Delegated) => Level::Seen,
            _ if !self.turn.has_work => Level::Seen,
            Some(Help::Advice) => Level::Helped,
            None => best_level(task),
        };

        let is_last = index + 1 == self.tasks.len();
        let is_unaided = level == best_level(task);
        // To let the page type what a step shows anyway says nothing about what the reader knows.
        let has_given_up = help == Some(Help::Delegated) && task.is_asked;
        if has_given_up || is_last && help.is_some() && !is_unaided {
            self.learn(Learned::Missed(task.id.clone()), effects);
        }

        let step = task.id.clone();
        let done = if is_last { Learned::Finished { step, level, is_unaided } } else { Learned::Step(step, level) };
        self.learn(done, effects);

        // If the reader goes back in time and types it, they have at least seen it done.
        self.tries.set_help(task, help.and(Some(Help::Advice)));
        let shown = &mut self.standing.levels[index];
        *shown = if help == Some(Help::Passed) { (*shown).max(Some(level)) } else { Some(level) };
    }

    pub(super) fn credit_prediction(&self, index: usize, is_right: bool, effects: &mut Vec<Effect>) {
        if let Some(task) = self.tasks.get(index) {
            self.learn(Learned::Prediction { step: task.id.clone(), is_right }, effects);
        }
    }

    /// Stores the tries and the reader's place if they have changed, once the cluster of the note is ready.
    pub(super) fn store_standing(&mut self, cluster: &Cluster<impl Browser>, effects: &mut Vec<Effect>) {
        let session = cluster.session();
        if self.text.note().is_none() || !self.is_in_own_world(session) {
            return;
        }

        if Tries::read(session).unwrap_or_default() != self.tries {
            effects.push(Effect::StoreTries(self.tries.clone()));
        }

        // A finished note or chapter needs no Next to be behind the reader.
        let is_at_end = self.awaits_next(session) && self.current + 1 == self.scope.end;
        let place = self.current + usize::from(is_at_end);

        // A new cluster says nothing about where the reader was, but an attempt that they have returned to does.
        let shows_place =
            place > 0 || self.awaits_next(session) || self.standing.is_place_confirmed && cluster.is_touched();
        // A look at another chapter leaves the place where it is.
        let is_at_work = self.scope.len() == self.tasks.len()
            || self.cue.is_some()
            || self.standing.place.is_some_and(|stored| self.scope.contains(&stored) && stored < place);
        if shows_place && is_at_work && !self.is_catching_up() {
            self.store_place(place, effects);
        }
    }

    fn store_place(&mut self, index: usize, effects: &mut Vec<Effect>) {
        let Some(task) = self.tasks.get(index).or(self.tasks.last()) else { return };
        self.standing.is_place_confirmed = true;
        if self.standing.place.replace(index) != Some(index) {
            let place = Place { step: task.id.clone(), number: index + 1, total: self.tasks.len() };
            self.learn(Learned::Place(place), effects);
        }
    }

    /// Takes a new cluster to a step, from which on the reader has a new try.
    pub(super) fn go_back(&mut self, session: &Session, target: usize, effects: &mut Vec<Effect>) {
        if self.current + 1 >= self.tasks.len() {
            self.tries.next_draw();
        }
        self.forget_help(target);
        self.store_place(target, effects);
        self.restart(session, Plan::going_to(target), effects);
    }

    /// Begins the last step with other values: in this cluster, unless their objects may already exist there.
    pub(super) fn begin_again(&mut self, session: &Session, effects: &mut Vec<Effect>) {
        let Some(last) = self.tasks.len().checked_sub(1) else { return };

        if self.current < last {
            self.tries.next_draw();
            self.plan = Some(Plan { may_restart: true, ..Plan::going_to(last) });
        } else if self.tries.has_unused_draw(&self.tasks[last]) {
            self.tries.draw_again(session, &self.tasks[last]);
            self.plan = None;
            self.current = last;
            self.began_at = self.transcript.now;
            self.turn = Turn::default();
            self.transcript.entries.clear();
        } else {
            return self.go_back(session, last, effects);
        }
        self.forget_help(last);
        self.shows_earlier_try = true;
    }

    fn forget_help(&mut self, first: usize) {
        for task in self.tasks.iter().skip(first) {
            self.tries.set_help(task, None);
        }
        self.new_tries += 1;
        self.fill_values();
    }

    /// Gives the last step the values of its draw.
    pub(super) fn fill_values(&mut self) {
        if let Some((last, template)) = self.tasks.last_mut().zip(self.last_template.as_ref()) {
            *last = template.drawn(self.tries.draw());
        }
    }
}
