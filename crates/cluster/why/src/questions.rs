//! Selects the rules for a question about a Kubernetes cluster, and adds what has failed for you.

use crate::case::{Answer, Case};
use crate::inquest::Asker;
use crate::verdict::{Fault, Verdict};
use crate::ways::Failure;
use crate::{clients, forwards, last_command, loopback, nodes, others, overview, requests, sent, units, ways, wording};
use machine_api::tips::TypedLine;
use machine_api::why::Question;
use net::Url;
use protocol::Why;

/// What the rules answer to a question.
pub struct Answers {
    pub all: Vec<Answer>,
    /// An answer that finds no fault. It is withheld as long as a request of yours still fails.
    all_clear: Option<Answer>,
    is_overview: bool,
}

impl Answers {
    pub fn to(case: &mut Case, question: &Question, asker: Asker) -> Result<Self, String> {
        let mut all = match question {
            Question::Cluster => overview::cluster(case),
            Question::Object(subject) if subject.kind == "unit" => vec![units::subject(case, subject)?],
            Question::Object(subject) => vec![others::subject(case, subject)?],
            Question::Request { url, namespace, from } => vec![requests::url(case, url, namespace, from.as_ref())?],
        };
        let is_overview = *question == Question::Cluster;
        let is_fine = all.iter().all(|answer| answer.verdict.is_fine());
        let is_console = matches!(asker, Asker::Console(_));
        let last = if let Asker::Console(last) = asker { last } else { None };
        let has_own_failures = is_overview && is_console;
        let cordons = if has_own_failures && is_fine { nodes::cordons(case) } else { Vec::new() };

        // The answer about your request comes first, so it must not refer to the others.
        let case = &mut Case::new(case.scene);
        let failure = (is_fine || has_own_failures).then(|| ways::latest(case, &|it| concerns(case, it, question)));
        let (mut line, failure) = failure.flatten().unzip();

        let mut all_clear = all.pop_if(|_| is_fine && failure.is_some());
        if let Some(failure) = failure {
            let mut answer = sent::answer(case, failure);
            if let Question::Object(subject) = question {
                answer.subject = subject.clone();
            }
            all.insert(0, answer);
        }

        let is_explained = case.scene.last_failure().is_some_and(|failed| Some(failed.line.id) == line);
        let is_asked_for = has_own_failures || is_console && is_fine && is_about_failure(case, question);
        if is_asked_for
            && !is_explained
            && let Some(explained) = last_command::put_first(case, &mut all, last, of_line)
        {
            line = Some(explained);
            all_clear = None;
        }
        if let Some(last) = last.filter(|last| is_overview || line == Some(last.line.id)) {
            last.lead_with_tip(&mut all, line);
        }

        all.extend(cordons);
        all.truncate(if is_console { usize::MAX } else { 1 });
        Ok(Self { all, all_clear, is_overview })
    }

    /// Puts them into words. `outdated` is the position of an answer about a request that works by now.
    pub fn worded(&self, outdated: Option<usize>) -> Vec<Why> {
        let current = self.all.iter().enumerate().filter(|(position, _)| Some(*position) != outdated);
        let current = current.map(|(_, answer)| answer).chain(self.all_clear.iter().filter(|_| outdated.is_some()));

        // An experiment may have found what the rules have missed.
        let has_culprit = outdated.is_none()
            && self.all.iter().any(|answer| !answer.verdict.is_fine() && answer.blamed().next().is_some());
        let current = current.filter(|answer| !(has_culprit && matches!(answer.verdict, Verdict::ClusterFine)));

        let word = |answer: &Answer| match answer.verdict {
            Verdict::RequestFailed(_) => wording::answer(answer),
            _ if self.is_overview => wording::answer_with_namespace(answer),
            _ => wording::answer(answer),
        };
        let mut all: Vec<Why> = current.map(word).collect();

        // The overview finds the fault behind your request a second time.
        if self.all.iter().any(|answer| matches!(answer.verdict, Verdict::RequestFailed(_))) {
            wording::drop_repetitions(&mut all);
        }
        all
    }
}

fn of_line(case: &mut Case, line: &TypedLine) -> Fault {
    case.suspect(&mut |case| clients::setback(case, line))
        .or_else(|| forwards::closed(case, line))
        .or_else(|| loopback::of_line(case, line))
}

/// Whether a question is about what your last failed line has waited for, or got no connection to.
fn is_about_failure(case: &Case, question: &Question) -> bool {
    if let Question::Object(subject) = question
        && last_command::has_waited_for(case, &subject.name)
    {
        return true;
    }

    let Some(label) = last_command::host_label(case) else { return false };
    match question {
        Question::Cluster => false,
        Question::Object(subject) => subject.name == label,
        Question::Request { url, from, .. } => {
            from.is_none() && Url::parse(url, "http").is_some_and(|url| url.host.split('.').next() == Some(&label))
        }
    }
}

/// Whether a failed request is part of the answer to a question.
fn concerns(case: &Case, failure: &Failure, question: &Question) -> bool {
    match question {
        Question::Cluster => true,
        Question::Object(subject) => sent::concerns(case, failure, subject),
        Question::Request { url, namespace, from } => {
            Url::parse(url, "http").is_some_and(|url| sent::is_for(case, failure, &url, namespace))
                && from.as_ref().is_none_or(|client| sent::concerns(case, failure, client))
        }
    }
}
