//! The flow of rounds. Each turn opens its world, prepares its stage, rehearses, and then judges the learner's lines.

use super::bookmark::{Bookmark, KeptTurn};
use super::completion::{Candidates, Completion};
use super::{Answer, Comeback, Grade, Mode, Purpose, Turn, plan};
use crate::console::{chips::Chip, line::Line};
use crate::store::Records;
use crate::store::kinds::drills::{Recall, Record};
use crate::track::{Lead, etcd_way};
use lesson::drill::{Drills, Question, Staging};
use lesson::judge::AnswerKind;
use protocol::trial::{Outcome, Trial};
use protocol::{LabSetup, help};
use std::{collections::VecDeque, sync::Arc};

/// What a step may read besides its event.
#[derive(Clone, Copy)]
pub struct Context<'a> {
    pub store: &'a dyn Records,
    /// The days since 1970 in the learner's time zone.
    pub today: u32,
    /// A new random number for each step.
    pub seed: u64,
    pub wants_tips: bool,
}

/// What the learner asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Command {
    /// Tries a line. An empty one goes on after a right answer, and `?` reveals the answer.
    Submit(String),
    Reveal,
    /// Explains a line word by word; if it is empty, the latest answer.
    Explain(String),
    Next,
    /// Drops the remaining examples, also in the following rounds.
    SkipExamples,
    /// Starts the first round, or another after the end.
    Start,
    /// Goes on at a [`Round::bookmark`]. With any other text, or on another day, it is [`Self::Start`].
    Resume(String),
    RepeatMissed,
}

/// What happens to a round.
#[derive(Debug)]
pub enum Event {
    Command(Command),
    /// The learner wants the latest answer at the prompt again.
    Recall,
    /// The learner wants the word before the cursor completed.
    Complete(Line),
    /// The line has changed on a screen that shows [`Round::chips`].
    Edited(Line),
    /// The answer to [`Effect::Complete`], with the line that is at the prompt now.
    Completed {
        candidates: Candidates,
        typed: Line,
    },
    /// The answer to [`Effect::Open`].
    Opened,
    /// The answer to [`Effect::Try`].
    Tried(Outcome),
    /// The answer to [`Effect::Ask`]. Nothing waits for it.
    Help(help::Answer),
}

/// What the page has to do.
#[derive(Debug, PartialEq, Eq)]
pub enum Effect {
    /// A turn begins: the following effects are for a world with this setup, whose clock stands still.
    Open(LabSetup),
    Try(Trial),
    Ask(help::Request),
    /// Ask the world's shell for candidates, on the stage of the current drill.
    Complete {
        id: u64,
        line: Line,
    },
    /// Replace the line at the prompt, and run nothing.
    ShowLine(Line),
    /// The round is over. It is solved if each question has got a right answer.
    Finish {
        is_solved: bool,
    },
    /// The round cannot go on: a drill's scripts fail, or the world answers unasked. The reason ends a sentence.
    Stop(String),
}

/// What the current turn waits for.
enum Phase {
    Opening,
    Staging(Box<Staging>),
    Rehearsing,
    Answering,
    Judging,
    /// No round has begun, or the latest is over.
    Finished,
}

/// One round after another, from the same choice of drills.
pub struct Round {
    drills: Arc<Drills>,
    names: String,
    mode: Mode,
    turns: Vec<Turn>,
    position: usize,
    phase: Phase,
    /// What the learner has asked of this turn while its world was busy.
    typed_ahead: VecDeque<Command>,
    /// The id of the latest request for an explanation.
    explanation_id: u64,
    completion: Completion,
    effects: Vec<Effect>,
}

impl Round {
    /// Waits for [`Command::Start`]. `names` is a list of tools, decks and ids, with commas.
    pub fn new(drills: Arc<Drills>, names: String, mode: Mode) -> Self {
        Self {
            drills,
            names,
            mode,
            turns: Vec::new(),
            position: 0,
            phase: Phase::Finished,
            typed_ahead: VecDeque::new(),
            explanation_id: 0,
            completion: Completion::default(),
            effects: Vec::new(),
        }
    }

    /// All drills, also those that the round does not ask.
    pub fn drills(&self) -> &Arc<Drills> {
        &self.drills
    }

    /// The words to choose from, if the latest completion has several.
    pub fn completions(&self) -> &[String] {
        &self.completion.choices
    }

    /// The words to tap. They know the task's text, and nothing of its answers.
    pub fn chips(&self) -> Vec<Chip> {
        let Some(turn) = self.current() else { return Vec::new() };
        self.completion.chips(&turn.deck.tool, &self.task().unwrap_or_default())
    }

    /// All turns of the round, also the future ones.
    pub fn turns(&self) -> &[Turn] {
        &self.turns
    }

    /// The number of turns that are over.
    pub fn position(&self) -> usize {
        self.position
    }

    /// `None` when the round is over.
    pub fn current(&self) -> Option<&Turn> {
        self.turns.get(self.position)
    }

    /// Whether something that the learner has asked for waits for the world.
    pub fn has_typed_ahead(&self) -> bool {
        !self.typed_ahead.is_empty()
    }

    /// The turns that are graded.
    pub fn questions(&self) -> impl Iterator<Item = &Turn> {
        self.turns.iter().filter(|turn| turn.purpose != Purpose::Example)
    }

    /// Where the round leads if it is neither in a track nor in Today: one on `etcdctl` leads to the card of that tool.
    pub fn way_back(&self) -> Option<Lead> {
        self.turns.iter().all(|turn| turn.deck.tool == etcd_way::TOOL).then(etcd_way::back_to_card)
    }

    /// Whether the browser has refused the latest grade. Each write includes the earlier ones.
    pub fn is_unsaved(&self) -> bool {
        self.turns.iter().rev().find_map(|turn| turn.grade).is_some_and(|grade| grade.comeback == Comeback::NotStored)
    }

    /// Whether only the summary is left.
    pub fn is_complete(&self) -> bool {
        self.open_position() >= self.turns.len()
    }

    /// The position of the first turn that is neither over nor solved.
    fn open_position(&self) -> usize {
        self.position + usize::from(self.current().is_some_and(|turn| turn.solution().is_some()))
    }

    /// A text for [`Command::Resume`]; empty if the round has not begun. `today` is that of [`Context`].
    pub fn bookmark(&self, today: u32) -> String {
        let position = self.open_position();
        let has_begun = position > 0 || self.current().is_some_and(|turn| turn.grade.is_some());
        if !has_begun {
            return String::new();
        }

        let turns = self.turns.iter().map(KeptTurn::of).collect();
        Bookmark { day: today, mode: self.mode, position, turns }.to_text()
    }

    /// Takes one step. If it ends the round with [`Effect::Stop`], that is its only effect.
    pub fn handle(&mut self, event: Event, context: Context<'_>) -> Vec<Effect> {
        if let Err(reason) = self.react(event, context) {
            self.effects = vec![Effect::Stop(reason)];
        }
        std::mem::take(&mut self.effects)
    }

    fn react(&mut self, event: Event, context: Context<'_>) -> Result<(), String> {
        match event {
            Event::Command(command) => {
                self.completion.choices.clear();
                self.typed_ahead.push_back(command);
            }
            Event::Recall => {
                let latest = self.current().and_then(|turn| turn.answers.last()).map(|answer| answer.line.clone());
                self.effects.extend(latest.map(Line::at_end).map(Effect::ShowLine));
            }
            Event::Complete(line) => {
                if self.task().is_some() {
                    let id = self.completion.request(line.clone());
                    self.effects.push(Effect::Complete { id, line });
                }
            }
            Event::Edited(line) => {
                if let Some(id) = self.completion.request_chips(&line).filter(|_| self.task().is_some()) {
                    self.effects.push(Effect::Complete { id, line });
                }
            }
            Event::Completed { candidates, typed } => {
                let longer = self.task().and_then(|task| self.completion.finish(candidates, &typed, &task));
                self.effects.extend(longer.map(Effect::ShowLine));
            }
            Event::Help(answer) => self.take_help(answer),
            Event::Opened => self.advance(None, context)?,
            Event::Tried(outcome) => self.advance(Some(outcome), context)?,
        }

        while matches!(self.phase, Phase::Answering | Phase::Finished)
            && let Some(command) = self.typed_ahead.pop_front()
        {
            match self.phase {
                Phase::Finished => self.restart(&command, context),
                _ => self.obey(command, context)?,
            }
        }
        Ok(())
    }

    /// The text of the current turn, once its stage is prepared.
    pub fn task(&self) -> Option<String> {
        Some(self.current()?.question.as_ref()?.task())
    }

    fn turn(&mut self) -> &mut Turn {
        &mut self.turns[self.position]
    }

    fn question(&mut self) -> Result<&mut Question, String> {
        self.turn().question.as_mut().ok_or_else(|| "the drill is not prepared".to_owned())
    }

    fn resume(&mut self, bookmark: &str, today: u32) -> Option<()> {
        let Bookmark { day, mode, position, turns } = Bookmark::from_text(bookmark)?;
        if day != today || position > turns.len() {
            return None;
        }

        self.turns = turns.into_iter().map(|turn| turn.restore(&self.drills)).collect::<Option<_>>()?;
        self.mode = mode;
        self.begin_turn(position);
        Some(())
    }

    fn restart(&mut self, command: &Command, context: Context<'_>) {
        if let Command::Resume(bookmark) = command
            && self.resume(bookmark, context.today).is_some()
        {
            return;
        }

        let planned = match command {
            Command::Start | Command::Resume(_) => {
                let record = Record::with_notes(context.store, &self.drills.entries());
                plan(&self.drills, &self.names, self.mode, &record, context.today, context.seed)
            }
            Command::RepeatMissed => {
                let missed = self.turns.iter().filter(|turn| turn.is_missed());
                missed.map(|turn| ((&turn.deck, &turn.drill), Purpose::Question)).collect()
            }
            _ => Vec::new(),
        };

        if !planned.is_empty() {
            self.turns = planned.into_iter().map(Turn::new).collect();
            self.begin_turn(0);
        }
    }

    fn begin_turn(&mut self, position: usize) {
        self.position = position;
        self.typed_ahead.clear();

        if let Some(turn) = self.turns.get(position) {
            self.effects.push(Effect::Open(turn.deck.world.clone()));
            self.phase = Phase::Opening;
        } else {
            let is_solved = self.questions().all(|turn| turn.solution().is_some());
            self.effects.push(Effect::Finish { is_solved });
            self.phase = Phase::Finished;
        }
    }

    /// Takes the world's answer: the outcome of a trial, or none when it has opened.
    fn advance(&mut self, outcome: Option<Outcome>, context: Context<'_>) -> Result<(), String> {
        self.phase = match (std::mem::replace(&mut self.phase, Phase::Finished), outcome) {
            (Phase::Opening, None) => {
                let staging = Staging::new(&self.drills, &self.turns[self.position].drill, context.seed)?;
                self.effects.push(Effect::Try(staging.trial()));
                Phase::Staging(Box::new(staging))
            }
            (Phase::Staging(staging), Some(outcome)) => {
                let question = staging.finish(&outcome)?;
                if self.turn().is_revealed {
                    self.turn().model_request = Some(self.explain(question.model()));
                }
                self.turn().question = Some(question);

                // A double click on Next was not meant for a task that nobody had seen.
                self.typed_ahead.retain(|command| !matches!(command, Command::Next | Command::Reveal));
                self.rehearse()?
            }
            (Phase::Rehearsing, Some(outcome)) => {
                self.question()?.add_rehearsal(outcome);
                self.rehearse()?
            }
            (Phase::Judging, Some(outcome)) => {
                self.judge(outcome, context)?;
                Phase::Answering
            }
            _ => return Err("the cluster has answered without being asked".to_owned()),
        };
        Ok(())
    }

    /// The learner reads and types in the meantime, so that a verdict takes only one trial.
    fn rehearse(&mut self) -> Result<Phase, String> {
        let Some(trial) = self.question()?.next_rehearsal() else { return Ok(Phase::Answering) };
        self.effects.push(Effect::Try(trial));
        Ok(Phase::Rehearsing)
    }

    fn obey(&mut self, command: Command, context: Context<'_>) -> Result<(), String> {
        let is_solved = self.turn().solution().is_some();
        match command {
            Command::Submit(line) => match line.trim() {
                "" if is_solved => self.begin_turn(self.position + 1),
                "" => {}
                "?" => self.reveal(context)?,
                line => self.try_line(line)?,
            },
            Command::Reveal => self.reveal(context)?,
            Command::Explain(typed) => {
                let latest = self.turn().answers.last().map(|answer| answer.line.clone());
                let line = if typed.trim().is_empty() { latest } else { Some(typed) };
                self.turn().line_request = line.map(|line| self.explain(line));
                // The same words are then news again, which the page brings into view.
                self.turn().line_words.clear();
            }
            Command::Next if is_solved || self.turn().is_revealed => self.begin_turn(self.position + 1),
            Command::SkipExamples if self.turn().purpose == Purpose::Example => self.skip_examples(),
            _ => {}
        }
        Ok(())
    }

    fn try_line(&mut self, line: &str) -> Result<(), String> {
        let trial = self.question()?.trial(line);
        self.effects.push(Effect::Try(trial));
        self.turn().pending = Some(line.to_owned());
        self.turn().line_words.clear();
        self.phase = Phase::Judging;
        Ok(())
    }

    fn judge(&mut self, outcome: Outcome, context: Context<'_>) -> Result<(), String> {
        let line = self.turn().pending.take().ok_or("no line was tried")?;
        let judgment = self.question()?.judge(&line, &outcome)?;

        if let Some(recall) = self.turn().recall(judgment.kind) {
            self.grade(recall, context);
        }
        // A typical mistake has its own sentence.
        if context.wants_tips && !matches!(judgment.kind, AnswerKind::Right | AnswerKind::Typical) {
            self.effects.push(Effect::Ask(help::Request::TipsOfTrial));
        }

        self.turn().answers.push(Answer { line, outcome, judgment, tips: Vec::new() });
        Ok(())
    }

    fn reveal(&mut self, context: Context<'_>) -> Result<(), String> {
        self.grade(Recall::Missed, context);
        self.turn().is_revealed = true;

        let model = self.question()?.model();
        self.turn().model_request = Some(self.explain(model));
        Ok(())
    }

    /// Only the first grade of a question counts.
    fn grade(&mut self, recall: Recall, context: Context<'_>) {
        let turn = &mut self.turns[self.position];
        if turn.purpose == Purpose::Example || turn.grade.is_some() {
            return;
        }

        let mut record = Record::with_notes(context.store, &self.drills.entries());
        let days = record.answer(&turn.drill.id, recall, context.today);
        let comeback = match (self.mode, record.write(context.store)) {
            (Mode::Embedded, _) => Comeback::Never,
            (_, true) => Comeback::InDays(days),
            (_, false) => Comeback::NotStored,
        };
        turn.grade = Some(Grade { recall, comeback });
    }

    fn skip_examples(&mut self) {
        let next = self.position + 1;
        for mut turn in self.turns.split_off(next).into_iter().filter(|turn| turn.purpose != Purpose::Example) {
            if self.turns.iter().all(|earlier| earlier.drill.id != turn.drill.id) {
                turn.purpose = Purpose::Question;
            }
            self.turns.push(turn);
        }

        self.mode = Mode::Asking;
        self.begin_turn(next);
    }

    /// Asks what the words of a line do, and returns the id of the request.
    fn explain(&mut self, line: String) -> u64 {
        self.explanation_id += 1;
        self.effects.push(Effect::Ask(help::Request::Words { id: self.explanation_id, line }));
        self.explanation_id
    }

    fn take_help(&mut self, answer: help::Answer) {
        let Some(turn) = self.turns.get_mut(self.position) else { return };
        match answer {
            help::Answer::Words { id, words } if Some(id) == turn.model_request => turn.model_words = words,
            help::Answer::Words { id, words } if Some(id) == turn.line_request => turn.line_words = words,
            help::Answer::Words { .. } => {}
            help::Answer::Tips(found) => {
                if let Some(answer) = turn.answers.iter_mut().rfind(|answer| answer.line == found.line.trim()) {
                    answer.tips = found.tips;
                    // Looking is free, so it must not reveal the fault that the drill is about.
                    answer.tips.retain(|tip| tip.explanation.is_none() || answer.judgment.kind != AnswerKind::Look);
                }
            }
        }
    }
}
