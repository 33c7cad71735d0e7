//! A drill with its values: the trials that it needs, and how their outcomes are judged.

use super::{Drill, Drills, Mistake, State};
use crate::exam::{Values, placeholders};
use crate::lab::AS_ADMINISTRATOR;
use protocol::trial::{ERRORS, End, Line, OUTPUT, Outcome, Trial};
use protocol::{Stream, Verdict};

/// A drill whose stage is prepared.
#[derive(Clone, Debug)]
pub struct Question {
    pub drill: Drill,
    /// The state in which every answer begins.
    pub before: State,
    values: Values,
    common: String,
    /// The outcomes of the model answer and then of the typical mistakes, as far as they were tried.
    examples: Vec<Outcome>,
}

/// The verdict on an answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Judgment {
    /// What is wrong, with code between backticks; `None` for a right answer.
    pub miss: Option<String>,
    pub after: State,
}

impl Question {
    /// Draws the values of a drill, and prepares its stage. Here and below, `run` runs a trial in the world of its deck.
    ///
    /// # Errors
    /// If `run` or the setup fails.
    pub async fn pose(
        drills: &Drills,
        drill: &Drill,
        seed: u64,
        run: &mut impl AsyncFnMut(Trial) -> Result<Outcome, String>,
    ) -> Result<Self, String> {
        let mut values = Values::draw(&drill.placeholders, seed)?;
        let common = values.fill(&format!("{AS_ADMINISTRATOR}OUTPUT={OUTPUT} ERRORS={ERRORS}\n{}", drills.common));
        // The remaining placeholders are variables of the setup, such as the ID of a lease.
        let lines = drill.right.iter().chain(drill.wrong.iter().map(|mistake| &mistake.line));
        let open: String = [&drill.task, &drill.check].into_iter().chain(lines).map(|text| values.fill(text)).collect();
        let names: Vec<&str> = placeholders(&open).collect();
        let echoes = names.iter().fold(String::new(), |echoes, name| echoes + "echo \"${" + name + ":?}\"\n");
        // `set -e` would have no effect on the left of `||`.
        let setup = format!(
            "prepare\n(\nset -e\n{{ :\n{}}} >&2\n{echoes}) 2>/tmp/.setup\n\
             test $? = 0 || {{ tail -n 3 /tmp/.setup; exit 1; }}",
            drill.setup
        );
        let scripts = [&setup, &drill.view].map(|script| format!("{common}\n{}", values.fill(script)));
        let outcome = run(Trial { line: None, scripts: scripts.into() }).await?;
        let [setup, view] = verdicts(&outcome)?;
        if !setup.reached {
            return Err(format!("its setup fails: {}", setup.says));
        }
        names.iter().zip(setup.says.lines()).for_each(|(name, value)| values.add(name, value));
        Ok(Self { drill: drill.clone(), before: State::read(&view.says), values, common, examples: Vec::new() })
    }

    /// Replaces the placeholders in a text of the drill.
    pub fn fill(&self, text: &str) -> String {
        self.values.fill(text)
    }

    /// The trial of an answer.
    pub fn trial(&self, line: &str) -> Trial {
        let Drill { view, check, meanwhile, seconds, .. } = &self.drill;
        let script =
            |own: &String| if own.is_empty() { ":".into() } else { format!("{}\n{}\n:", self.common, self.fill(own)) };
        let line = Line { text: line.to_owned(), meanwhile: script(meanwhile), seconds: *seconds };
        Trial { line: Some(line), scripts: vec![script(view), script(check)] }
    }

    /// Tries the model answer and the typical mistakes, with which [`Question::judge`] compares. Returns their outcomes.
    ///
    /// # Errors
    /// If `run` fails.
    pub async fn rehearse(
        &mut self,
        run: &mut impl AsyncFnMut(Trial) -> Result<Outcome, String>,
    ) -> Result<&[Outcome], String> {
        let lines = self.drill.right.iter().take(1).chain(self.drill.wrong.iter().map(|mistake| &mistake.line));
        for line in lines.skip(self.examples.len()) {
            let outcome = run(self.trial(&self.fill(line))).await?;
            self.examples.push(outcome);
        }
        Ok(&self.examples)
    }

    /// An answer is right if it leaves the same state as the model answer, and passes the check.
    ///
    /// # Errors
    /// If the question was not rehearsed, or the outcome is not that of [`Question::trial`].
    pub fn judge(&self, line: &str, outcome: &Outcome) -> Result<Judgment, String> {
        let (model, mistakes) = self.examples.split_first().ok_or("the model answer was not tried")?;
        let ([view, check], [desired, _]) = (verdicts(outcome)?, verdicts(model)?);
        let after = State::read(&view.says);
        let is_unchanged = after.deviation(&self.before).is_none();
        let deviation = after.deviation(&State::read(&desired.says));
        let miss = match outcome.end {
            Some(End::Incomplete) => Some("The line is incomplete. Check its quotes and brackets.".to_owned()),
            Some(End::FullScreen) => Some(
                "That opens a full-screen program. A drill needs a command that does it all in one line.".to_owned(),
            ),
            Some(End::Exited(1..)) if is_unchanged && outcome.end != model.end => {
                Some("The command failed.".to_owned())
            }
            Some(End::Running) if is_unchanged && deviation.is_some() => {
                Some("The command keeps waiting. If it waits for input, put that into the line.".to_owned())
            }
            _ if is_unchanged && deviation.is_some() => deviation.map(|what| format!("Nothing changed here. {what}")),
            _ => deviation.or_else(|| (!check.reached).then(|| check.says.clone())),
        };
        let is_alike = |(other, mistake): &(&Outcome, &Mistake)| {
            // A change speaks for itself. Without one, a typo can have the same output as a missing option.
            let is_same_command =
                || is_same_output(other, outcome) && options(line) == options(&self.fill(&mistake.line));
            other.end == outcome.end && other.verdicts == outcome.verdicts && (!is_unchanged || is_same_command())
        };
        let typical = mistakes.iter().zip(&self.drill.wrong).find(is_alike);
        Ok(Judgment { miss: miss.map(|miss| typical.map_or(miss, |(_, mistake)| self.fill(&mistake.because))), after })
    }
}

fn verdicts(outcome: &Outcome) -> Result<&[Verdict; 2], String> {
    outcome.verdicts.as_slice().try_into().map_err(|_| "its scripts did not run".to_owned())
}

/// The number of options in a line.
fn options(line: &str) -> usize {
    line.matches(" -").count()
}

fn is_same_output(one: &Outcome, other: &Outcome) -> bool {
    let text = |outcome: &Outcome| -> String {
        outcome.console.iter().filter(|chunk| chunk.stream != Stream::Notice).map(|chunk| &*chunk.text).collect()
    };
    text(one) == text(other)
}
