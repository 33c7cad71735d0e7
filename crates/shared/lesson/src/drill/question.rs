//! A drill with its values, and the trials that it needs before it can judge an answer.

use super::{Drill, Drills, Mistake};
use crate::exam::{Values, placeholders};
use crate::judge::{KnownMistake, Rehearsed, Ruling, State, gives_away, state_after, verdicts};
use crate::lab::AS_ADMINISTRATOR;
use protocol::help::Tip;
use protocol::objects::Packed;
use protocol::store::StillStore;
use protocol::trial::{ERRORS, Line, OUTPUT, Outcome, Trial};

/// The answer that does nothing.
pub(crate) const IDLE: &str = "true";

/// A drill whose values are drawn, and whose setup has yet to run.
#[derive(Clone, Debug)]
pub struct Staging {
    drill: Drill,
    values: Values,
    common: String,
    /// The placeholders that are variables of the setup, such as the ID of a lease.
    variables: Vec<String>,
}

impl Staging {
    /// Draws the values of a drill.
    ///
    /// # Errors
    /// If their declaration is invalid.
    pub fn new(drills: &Drills, drill: &Drill, seed: u64) -> Result<Self, String> {
        let values = Values::draw(&drill.placeholders, seed)?;
        let common = values.fill(&format!("{AS_ADMINISTRATOR}OUTPUT={OUTPUT} ERRORS={ERRORS}\n{}", drills.common));

        let lines = drill.right.iter().chain(drill.wrong.iter().map(|mistake| &mistake.line));
        let open: String = [&drill.task, &drill.check].into_iter().chain(lines).map(|text| values.fill(text)).collect();
        let variables = placeholders(&open).map(str::to_owned).collect();

        Ok(Self { drill: drill.clone(), values, common, variables })
    }

    /// The trial that prepares the stage, in the world of the drill's deck.
    pub fn trial(&self) -> Trial {
        let echoes = self.variables.iter().fold(String::new(), |echoes, name| echoes + "echo \"${" + name + ":?}\"\n");
        // `set -e` would have no effect on the left of `||`.
        let setup = format!(
            "prepare\n(\nset -e\n{{ :\n{}}} >&2\n{echoes}) 2>/tmp/.setup\n\
             test $? = 0 || {{ tail -n 3 /tmp/.setup; exit 1; }}",
            self.drill.setup
        );

        let scripts = [&setup, &self.drill.view].map(|script| with_functions(&self.common, &self.values.fill(script)));
        Trial { line: None, scripts: scripts.into() }
    }

    /// Takes the outcome of [`Staging::trial`].
    ///
    /// # Errors
    /// If the setup has failed.
    pub fn finish(self, outcome: &Outcome) -> Result<Question, String> {
        let Self { drill, mut values, common, variables } = self;
        let [setup, view] = verdicts(outcome)?;
        if !setup.reached {
            return Err(format!("its setup fails: {}", setup.says));
        }

        variables.iter().zip(setup.says.lines()).for_each(|(name, value)| values.add(name, value));
        let (before, store) = (State::read(&view.says), outcome.store.clone());
        Ok(Question { drill, before, store, values, common, rehearsals: Vec::new() })
    }
}

/// A drill whose stage is prepared.
#[derive(Clone, Debug)]
pub struct Question {
    pub drill: Drill,
    /// The state in which every answer begins.
    pub before: State,
    /// etcd's store at that time.
    pub store: Packed<StillStore>,
    values: Values,
    common: String,
    /// As far as they were tried: the outcomes of the model answer, of the typical mistakes, and of [`IDLE`] if the
    /// state changes by itself.
    rehearsals: Vec<Outcome>,
}

impl Question {
    /// Takes the steps of [`Staging`]. Here and below, `run` runs a trial in the world of the drill's deck.
    ///
    /// # Errors
    /// If `run` or the setup fails.
    pub async fn pose(
        drills: &Drills,
        drill: &Drill,
        seed: u64,
        run: &mut impl AsyncFnMut(Trial) -> Result<Outcome, String>,
    ) -> Result<Self, String> {
        let staging = Staging::new(drills, drill, seed)?;
        let outcome = run(staging.trial()).await?;
        staging.finish(&outcome)
    }

    /// Replaces the placeholders in a text of the drill.
    pub fn fill(&self, text: &str) -> String {
        self.values.fill(text)
    }

    /// The task with its values.
    pub fn task(&self) -> String {
        self.fill(&self.drill.task)
    }

    /// The model answer with its values.
    pub fn model(&self) -> String {
        self.drill.right.iter().take(1).map(|line| self.fill(line)).collect()
    }

    /// The trial of an answer.
    pub fn trial(&self, line: &str) -> Trial {
        let Drill { view, check, meanwhile, seconds, .. } = &self.drill;
        let script = |own: &String| {
            if own.is_empty() { ":".into() } else { with_functions(&self.common, &self.fill(own)) + "\n:" }
        };
        let line = Line { text: line.to_owned(), meanwhile: script(meanwhile), seconds: *seconds };
        Trial { line: Some(line), scripts: vec![script(view), script(check)] }
    }

    /// The next trial whose outcome [`Question::judge`] compares with; `None` once it has them all.
    pub fn next_rehearsal(&self) -> Option<Trial> {
        let model = self.drill.right.iter().take(1).map(String::as_str);
        let mistakes = self.drill.wrong.iter().map(|mistake| mistake.line.as_str());
        let idle = (!self.drill.meanwhile.is_empty()).then_some(IDLE);

        let line = model.chain(mistakes).chain(idle).nth(self.rehearsals.len())?;
        Some(self.trial(&self.fill(line)))
    }

    /// Takes the outcome of [`Question::next_rehearsal`].
    pub fn add_rehearsal(&mut self, outcome: Outcome) {
        self.rehearsals.push(outcome);
    }

    /// Runs all rehearsals. Returns their outcomes, beginning with the model answer and the typical mistakes.
    ///
    /// # Errors
    /// If `run` fails.
    pub async fn rehearse(
        &mut self,
        run: &mut impl AsyncFnMut(Trial) -> Result<Outcome, String>,
    ) -> Result<&[Outcome], String> {
        while let Some(trial) = self.next_rehearsal() {
            self.add_rehearsal(run(trial).await?);
        }
        Ok(&self.rehearsals)
    }

    /// Hands an answer to the [judge](crate::judge).
    ///
    /// # Errors
    /// If the question was not rehearsed, or the outcome is not that of [`Question::trial`].
    pub fn judge(&self, line: &str, outcome: &Outcome) -> Result<Ruling, String> {
        let (model, others) = self.rehearsals.split_first().ok_or("the model answer was not tried")?;
        let known = |(mistake, outcome): (&Mistake, _)| KnownMistake {
            line: self.fill(&mistake.line),
            reply: self.fill(&mistake.because),
            outcome,
        };

        let rehearsed = Rehearsed {
            wording: self.task(),
            right: self.drill.right.iter().map(|line| self.fill(line)).collect(),
            pattern: self.drill.right.first().ok_or("it has no answer")?,
            values: &self.values,
            model,
            mistakes: self.drill.wrong.iter().zip(others).map(known).collect(),
            idle: self.idle_state()?,
            is_disturbed: !self.drill.meanwhile.is_empty(),
        };
        rehearsed.judge(line, outcome)
    }

    fn idle_state(&self) -> Result<State, String> {
        self.rehearsals.get(1 + self.drill.wrong.len()).map_or_else(|| Ok(self.before.clone()), state_after)
    }

    /// Whether a line has left the same state as doing nothing.
    pub(crate) fn is_unchanged(&self, outcome: &Outcome) -> Result<bool, String> {
        Ok(state_after(outcome)?.deviation(&self.idle_state()?).is_none())
    }

    /// Whether a tip on a line tells the learner a part of the answer.
    pub fn is_given_away(&self, line: &str, tip: &Tip) -> bool {
        let hint = format!("{} `{}`", tip.text, tip.command.as_deref().unwrap_or_default());
        self.drill.right.first().is_some_and(|model| gives_away(&hint, line, &self.task(), model))
    }
}

/// A script after the functions of its deck, and the [general ones](crate::functions) that it names.
fn with_functions(common: &str, script: &str) -> String {
    format!("{common}\n{}", crate::functions::before(script))
}
