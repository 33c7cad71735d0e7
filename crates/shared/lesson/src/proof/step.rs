//! The proof of a step of a note, and the verdict on any other answer to it.

use super::{Action, Check, Claim, Expected, Failure, Prover, Report};
use crate::Move;
use crate::judge::{Entry, Judgment, Loss, Model, Reply, Review, is_wanted_source};
use crate::step::{Task, check_interval};
use calendar::micros::SECOND;
use protocol::comparison::Request;
use protocol::record::LineRecord;
use protocol::sales::Sales;

/// After this time, the customers who have come during an answer are served or gone.
const SALES_DECIDED: u64 = 6 * SECOND;

/// What has become of an answer to a step.
#[derive(Clone, Debug, Default)]
pub struct Answered {
    /// Why the step is not done, for its author; `None` if it is.
    pub refusal: Option<String>,
    /// What a learner reads until the step is done or its time is over, in order.
    pub replies: Vec<Reply>,
    /// What the finished card says besides its result; it may be empty.
    pub remark: String,
    /// Whether the remark names something that the answer has tidied up.
    pub has_tidied: bool,
    pub output: String,
    /// How long the verdict has taken after the answer had ended, in microseconds of world time.
    pub waited: u64,
    /// What the answer has run and changed.
    pub lines: Vec<LineRecord>,
    is_solution: bool,
    /// Whether the step only takes the output because the answer has asked for another format.
    has_other_format: bool,
    /// Those of the cash register, and the world time from which on an outage is the answer's.
    sales: Sales,
    since: u64,
}

impl Answered {
    /// Whether a learner hears of a fault in the answer: it is refused, or the card names what it has removed.
    pub fn is_caught(&self) -> bool {
        self.refusal.is_some() || self.has_tidied
    }
}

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

        let Answered { refusal, output, has_other_format, .. } = self.play(task, &task.solution, None).await?;
        // The page shows what the step expects, so the solution has to print exactly that.
        match refusal.or_else(|| task.mismatch(&output).filter(|_| has_other_format)) {
            Some(reason) => Err(Failure { reason, output }),
            None => Ok(output),
        }
    }

    /// Types an answer in place of the commands of a step's solution, and judges it as the page does. Continues in the
    /// open world, in which the `earlier` steps are done.
    ///
    /// # Errors
    /// If the answer is incomplete or does not end.
    pub async fn answer_step(&mut self, task: &Task, earlier: &[Task], answer: &str) -> Result<Answered, Failure> {
        self.0(Action::Compare(Request::Begin)).await?;
        let mut review = Review::new(Model::of_step(task, earlier));
        self.play(task, &task.moves_with(answer), Some(&mut review)).await
    }

    async fn play(&mut self, task: &Task, moves: &[Move], review: Option<&mut Review>) -> Result<Answered, Failure> {
        // What earlier steps have printed late does not count.
        let mut before = Answered::default();
        self.add_outcome(Action::Type(String::new()), &mut before).await?;
        let since = before.sales.outages.last().map_or(0, |outage| outage.began_at + 1);

        let mut answered = Answered { is_solution: moves == task.solution, since, ..Answered::default() };
        for action in moves {
            self.add_outcome(action.into(), &mut answered).await?;
        }

        if task.forbids_outage {
            self.0(Action::Pass(SALES_DECIDED)).await?;
            self.add_outcome(Action::Type(String::new()), &mut answered).await?;
        }

        if task.check.is_none() && task.expected.is_empty() {
            let mut code = Answered::default();
            self.add_outcome(Action::Type("echo $?".to_owned()), &mut code).await?;
            if !code.output.lines().any(|line| line == "0") {
                return Ok(Answered { refusal: Some("The commands fail.".to_owned()), ..answered });
            }
        }

        let mut review = review.filter(|_| !answered.is_solution);
        loop {
            let is_late = answered.waited >= task.timeout;
            let is_final = self.assess(task, &mut answered, review.as_deref_mut(), is_late).await?;
            if is_final || is_late {
                return Ok(answered);
            }

            let pause = check_interval(answered.waited);
            self.0(Action::Pass(pause)).await?;
            self.add_outcome(Action::Type(String::new()), &mut answered).await?;
            answered.waited += pause;
        }
    }

    /// Sets the refusal for the present, and adds its reply. Returns whether time can no longer change it.
    async fn assess(
        &mut self,
        task: &Task,
        answered: &mut Answered,
        review: Option<&mut Review>,
        is_late: bool,
    ) -> Result<bool, Failure> {
        let counts = answered.is_solution || is_wanted_source(task, &answered.lines);
        let mismatch = task.mismatch(if counts { &answered.output } else { "" });
        let entries = [Entry { lines: &answered.lines, output: Some(&answered.output) }];
        let has_output = mismatch.is_none();
        let lost_sales = Loss::of_sales(task, &answered.sales, answered.since);

        let mut judgment = Judgment::of(task, &entries, has_output, lost_sales.clone());
        answered.has_other_format = judgment.has_other_format;
        let mismatch = mismatch.filter(|_| !judgment.has_other_format);

        let check = task.check.clone().map(Check::Goal);
        let may_be_done = mismatch.is_none() && !judgment.is_refused;
        let mut miss = match &check {
            Some(check) if may_be_done || judgment.awaits_check() => self.judge(check, 0).await?,
            _ => None,
        };

        if let Some(review) = review {
            let findings = self.review(review, &answered.lines, may_be_done && miss.is_none()).await?;
            judgment = Judgment::of(task, &entries, has_output, Loss::gravest([findings.loss, lost_sales]));
            miss = miss.or(check.zip(findings.relapse).and_then(|(check, verdict)| check.read(&verdict)));
            answered.remark = findings.remark;
            answered.has_tidied = findings.tidying.is_some();
        }

        let (missing, is_dead_end) =
            miss.as_ref().map_or((String::new(), false), |it| (it.reason.clone(), it.is_dead_end));
        answered.refusal = if judgment.is_refused && (mismatch.is_none() || judgment.loss.is_some()) {
            let reason = format!("The answer contradicts the task: {}", judgment.reply("", is_late).text());
            Some(reason.trim_end_matches([':', ' ']).to_owned())
        } else {
            mismatch.or(miss.map(|_| format!("The check still says: {missing}")))
        };

        let reply = judgment.reply(&missing, is_late || is_dead_end);
        if answered.refusal.is_some() && answered.replies.last() != Some(&reply) {
            answered.replies.push(reply);
        }
        Ok(answered.refusal.is_none() || judgment.is_refused)
    }

    async fn add_outcome(&mut self, action: Action, answered: &mut Answered) -> Result<(), Failure> {
        let outcome = self.0(action).await?;
        answered.output.extend(outcome.console.into_iter().filter(|it| it.stream.is_output()).map(|chunk| chunk.text));

        if let Some(sales) = outcome.sales.open() {
            answered.sales = sales;
        }
        for line in outcome.lines.open().unwrap_or_default() {
            crate::judge::add_line(&mut answered.lines, line);
        }
        Ok(())
    }
}
