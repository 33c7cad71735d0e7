//! Carries the requests of the judge's [`Review`] to the worker, and keeps its findings for the flow of a step or a lab.

use super::{Cluster, Effect};
use crate::store::Browser;
use lesson::judge::{Answer, Findings, Model, Next, Origin, Review};
use protocol::comparison::{Failure, Request, Response};
use protocol::objects::Packed;
use protocol::{ToWorld, Verdict};

/// The review in the running world.
#[derive(Default)]
pub(super) struct Reviews {
    review: Option<Box<Review>>,
    /// The id of the latest request.
    asked: u64,
    /// `None` while a review is under way.
    findings: Option<Findings>,
    lab_check: Option<LabCheck>,
}

/// The check of a lab, until its verdict counts. A goal that is reached gets a review, and then the check runs again. So
/// the review knows every line that has led to the goal, even if they were pasted together.
enum LabCheck {
    BeforeReview { script: String, model: Box<Model> },
    AwaitsReview { script: String },
}

/// Something that you have removed in a lab, although its solution leaves it alone.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Removal {
    /// With code between backticks.
    pub sentence: String,
    /// What Undo takes back.
    pub cause: Option<super::Deed>,
    /// Whether it keeps the lab open. Otherwise, you have only tidied up.
    pub is_harm: bool,
}

impl<B: Browser> Cluster<'_, B> {
    /// Reviews an answer, in place of any earlier one.
    pub(crate) fn review(&mut self, model: Model, answer: Answer) {
        let reviews = &mut self.run.reviews;
        reviews.findings = None;
        reviews.review.take_if(|review| *review.model() != model);

        let next = reviews.review.get_or_insert_with(|| Box::new(Review::new(model))).start(answer);
        self.follow_review(next);
    }

    /// Those of the latest review, once it has ended.
    pub(crate) fn findings(&self) -> Option<&Findings> {
        self.run.reviews.findings.as_ref()
    }

    /// Like [`Self::check`]. When a verdict says that the goal is reached, [`Self::lab_removal`] is up to date.
    pub fn check_lab(&mut self, script: String, model: Model) {
        self.run.reviews.lab_check = Some(LabCheck::BeforeReview { script: script.clone(), model: Box::new(model) });
        self.check(script);
    }

    /// Takes the verdict of the latest check. Returns whether it counts, or else begins the review of a lab.
    pub(super) fn receive_verdict(&mut self, verdict: &Verdict) -> bool {
        let Some(LabCheck::BeforeReview { script, model }) = self.run.reviews.lab_check.take() else { return true };
        if !verdict.reached {
            return true;
        }

        self.run.reviews.lab_check = Some(LabCheck::AwaitsReview { script });
        let lines = self.changes().into_iter().map(|(_, line)| (line.clone(), Origin::Answer)).collect();
        self.review(*model, Answer { lines, has_reached_goal: true });
        false
    }

    pub fn lab_removal(&self) -> Option<Removal> {
        let Findings { loss, tidying, .. } = self.findings()?;
        let (sentence, culprit) = match (loss, tidying) {
            (Some(loss), _) => (&loss.sentence, loss.culprit),
            (None, Some(tidying)) => (&tidying.sentence, tidying.culprit),
            (None, None) => return None,
        };
        Some(Removal { sentence: sentence.clone(), cause: self.deed_of(culprit), is_harm: loss.is_some() })
    }

    /// The next step is compared with the world as it is before the next input.
    pub(super) fn begin_comparison(&mut self) {
        let asked = self.run.reviews.asked + 1;
        self.run.reviews = Reviews { asked, ..Reviews::default() };
        self.send(ToWorld::Compare { id: asked, request: Packed::of(&Request::Begin) });
    }

    pub(super) fn receive_comparison(&mut self, id: u64, response: &Packed<Response>) {
        let Reviews { review, asked, .. } = &mut self.run.reviews;
        if let Some(review) = review.as_mut().filter(|_| id == *asked) {
            let next = review.take(response.open().unwrap_or(Response::Failed(Failure::Unreadable)));
            self.follow_review(next);
        }
    }

    fn follow_review(&mut self, next: Next) {
        self.run.reviews.asked += 1;
        match next {
            Next::Ask(request) => {
                self.send(ToWorld::Compare { id: self.run.reviews.asked, request: Packed::of(&request) });
            }
            Next::Done(findings) => {
                if let Some(failure) = findings.failure.clone() {
                    self.emit(Effect::ReportReview(failure));
                }
                self.run.reviews.findings = Some(findings);
                let awaited = self.run.reviews.lab_check.take_if(|it| matches!(it, LabCheck::AwaitsReview { .. }));
                if let Some(LabCheck::AwaitsReview { script }) = awaited {
                    self.check(script);
                }
            }
        }
    }
}
