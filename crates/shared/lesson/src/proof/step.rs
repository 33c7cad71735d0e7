//! The proof of a step of a note.

use super::{Action, Check, Claim, Expected, Failure, Prover, Report};
use crate::step::{Task, check_interval};

impl<B: AsyncFnMut(Action) -> Report> Prover<B> {
    /// Proves that a step is not done yet, and that its solution does it in time. Continues in the open world, and
    /// returns what the step has printed.
    ///
    /// # Errors
    /// If either does not hold.
    pub async fn prove_step(&mut self, task: &Task) -> Result<String, Failure> {
        let check = task.check.clone().map(Check::Goal);
        if let Some(check) = check.as_ref().filter(|_| !task.reads_output() && !task.solution.is_empty()) {
            let claim = Claim::new("The step is open at first", "check", vec![], check, Expected::Missed(vec![]));
            let denied = |failure: Failure| format!("{} {}", claim.denial(), failure.reason);
            self.prove(&claim).await.map_err(denied)?;
        }

        // What earlier steps have printed late does not count.
        self.output_of(Action::Type(String::new())).await?;
        let mut output = String::new();
        for action in &task.solution {
            output += &self.output_of(action.into()).await?;
        }

        if check.is_none() && task.expected.is_empty() {
            let code = self.output_of(Action::Type("echo $?".to_owned())).await?;
            if !code.lines().any(|line| line == "0") {
                return Err(Failure { reason: "The commands fail.".to_owned(), output });
            }
        }

        let mut waited = 0;
        loop {
            let miss = match (task.mismatch(&output), &check) {
                (None, Some(check)) => {
                    self.judge(check, 0).await?.map(|miss| format!("The check still says: {}", miss.reason))
                }
                (mismatch, _) => mismatch,
            };
            let Some(reason) = miss else { return Ok(output) };
            if waited >= task.timeout {
                return Err(Failure { reason, output });
            }

            let pause = check_interval(waited);
            self.0(Action::Pass(pause)).await?;
            output += &self.output_of(Action::Type(String::new())).await?;
            waited += pause;
        }
    }

    async fn output_of(&mut self, action: Action) -> Result<String, Failure> {
        let console = self.0(action).await?.console;
        Ok(console.into_iter().filter(|chunk| chunk.stream.is_output()).map(|chunk| chunk.text).collect())
    }
}
