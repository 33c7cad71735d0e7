//! Applies the rules in their order, and runs their trials.

use crate::case::Case;
use crate::finding::{Finding, is_among};
use crate::source::find_word;
use crate::{Evidence, Reach, Trial, Verdict, declared, etcd, files, linux, programs, syntax, variables};
use machine_api::tips::{Cause, FailedConnection, Tact, Topic};
use protocol::help::{Place, Tip};
use shell::TokenKind;
use shell::record::{Line, Run, Stage};
use std::cell::{Cell, RefCell};
use std::rc::Rc;

/// The most forks for a line.
const TRIALS_MAX: usize = 6;
/// The most questions to "Why?" for a line.
const CAUSES_MAX: usize = 12;
/// How many further mistakes a correction may turn out to have.
const DEPTH_MAX: u32 = 2;
/// A longer text repeats something that nobody has typed by hand, in bytes.
const TEXT_MAX: usize = 700;

/// The rules for a run. The first finding counts, so a cause comes before its consequences.
const RULES: &[fn(&Case<'_>) -> Option<Finding>] = &[
    syntax::in_caller,
    |case| Some(variables::spaced_assignment(case)?.see("the-shell")),
    syntax::broken_continuation,
    programs::not_started,
    files::failed_redirection,
    |case| Some(variables::unset(case)?.see("the-shell")),
    |case| Some(variables::single_quoted(case)?.see("the-shell")),
    |case| Some(variables::not_exported(case)?.see("the-shell")),
    syntax::missing_pipe,
    etcd::other_api::explain,
    etcd::courses::needless_api,
    crate::privileges::explain,
    crate::traps::consequences::explain,
    declared::explain,
    declared::in_container,
    etcd::server::ignored_flags,
    linux::explain,
    crate::runtimes::explain,
    crate::services::explain,
    |case| Some(crate::text_tools::explain(case)?.or_see("text-tools")),
    files::operands,
    crate::traps::explain,
];

/// One pass of the rules over the evidence.
pub struct Search<'a> {
    pub evidence: &'a Evidence<'a>,
    /// The first trial or cause that a rule has missed. It voids the result of this pass.
    wanted: RefCell<Option<Verdict>>,
    depth: Cell<u32>,
}

impl<'a> Search<'a> {
    pub fn new(evidence: &'a Evidence<'a>) -> Self {
        Self { evidence, wanted: RefCell::default(), depth: Cell::new(0) }
    }

    pub fn verdict(&self) -> Verdict {
        let line = self.evidence.line;
        let mut findings = match self.explain(line) {
            Some(finding) => vec![finding],
            None => crate::listings::explain(&self.cases(line)),
        };

        findings.retain(|finding| finding.text.len() <= TEXT_MAX);
        self.wanted.take().unwrap_or_else(|| Verdict::Tips(findings.into_iter().map(Tip::from).collect()))
    }

    /// Whether a tip may say whatever is wrong with the cluster or its machines.
    pub fn is_open(&self) -> bool {
        self.evidence.inquiry.tact == Tact::Open
    }

    /// See [`Case::is_part_of_exercise`]. The path is absolute.
    pub fn is_part_of_exercise(&self, path: &str) -> bool {
        let mut prepared = self.evidence.prepared.iter().flat_map(|prepared| &prepared.files);
        !self.is_open() && prepared.any(|files| files.metadata(path).is_ok())
    }

    /// The commands of a line that may need a tip.
    fn cases<'b>(&'b self, line: &'b Line) -> Vec<Case<'b>> {
        if matches!(line.stage(), Stage::Ended(0) | Stage::Running) && expects_failures(line) {
            return Vec::new();
        }

        // A test in a script only matters if the script has failed, and no other command says why.
        let mut runs = line.runs();
        runs.retain(|run| !is_failed_test(run) || !matches!(run.outermost().code(), None | Some(0)));
        // An error comes before a remark on a command that has worked.
        runs.sort_by_key(|run| (is_failed_test(run), run.code() == Some(0)));
        runs.into_iter().filter_map(|run| Case::new(self, line, run)).collect()
    }

    fn explain(&self, line: &Line) -> Option<Finding> {
        if let Some(finding) = crate::questions::explain(self, line).or_else(|| syntax::explain(self, line)) {
            return Some(finding);
        }

        self.cases(line).iter().find_map(|case| {
            let finding = RULES.iter().find_map(|rule| rule(case))?;
            if !case.is_in_line() {
                let place = finding.place.clone().filter(|place| !matches!(place, Place::Word { .. }));
                return Some(Finding { place, ..finding });
            }

            let start = case.source.span.start;
            let span = finding.word.as_ref().and_then(|word| find_word(case.typed(), word));
            Some(match span {
                Some(span) => finding.at_span(start + span.start..start + span.end),
                None => finding,
            })
        })
    }

    /// The result of a line in a fork; `None` if it cannot be tried, or has yet to be.
    pub fn trial(&self, text: &str) -> Option<&'a Trial> {
        (self.evidence.reach == Reach::Shell).then(|| self.reading_trial(text))?
    }

    /// Like [`Search::trial`], for a line that only reads the cluster, and so need not run in the same shell.
    pub fn reading_trial(&self, text: &str) -> Option<&'a Trial> {
        let Evidence { trials, reach, .. } = self.evidence;
        let found = trials.iter().find(|trial| trial.text == text);
        if found.is_none() && *reach != Reach::Nothing && trials.len() < TRIALS_MAX {
            self.wanted.borrow_mut().get_or_insert_with(|| Verdict::Try(text.to_owned()));
        }
        found
    }

    /// What "Why?" says; `None` if there is no fault that a tip may reveal, or it has yet to be asked.
    pub fn ask(&self, topic: &Topic) -> Option<&'a Cause> {
        // The world only knows what has really happened, and not the result of a trial.
        if self.depth.get() > 0 || self.evidence.reach == Reach::Nothing {
            return None;
        }

        let causes = &self.evidence.inquiry.causes;
        let found = causes.iter().find(|(asked, _)| asked == topic);
        if found.is_none() && causes.len() < CAUSES_MAX {
            self.wanted.borrow_mut().get_or_insert_with(|| Verdict::Ask(topic.clone()));
        }
        found?.1.as_ref()
    }

    /// For a cause that is only likely: the finding with its correction if that works, and otherwise nothing.
    pub fn confirm(&self, finding: Finding, text: String) -> Option<Finding> {
        (text != self.evidence.line.text && self.trial(&text)?.works())
            .then_some(Finding { command: Some(text), ..finding })
    }

    /// For a cause that is certain: adds the correction if it works, if necessary after correcting another mistake.
    pub fn offer(&self, finding: Finding, text: String) -> Finding {
        let Some(trial) =
            Some(&text).filter(|text| **text != self.evidence.line.text).and_then(|text| self.trial(text))
        else {
            return finding;
        };
        let Some(line) = trial.line() else { return finding };

        let depth = self.depth.replace(self.depth.get() + 1);
        let next = if depth < DEPTH_MAX { self.explain(&line) } else { None };
        self.depth.set(depth);

        match next {
            Some(Finding { text, command: command @ Some(_), .. }) if text.contains(&finding.text) => {
                Finding { text, command, ..finding }
            }
            Some(Finding { text, command: command @ Some(_), .. }) => {
                Finding { text: format!("{} {text}", finding.text), command, ..finding }
            }
            _ => Finding { command: trial.works().then_some(text), ..finding },
        }
    }
}

/// Whether a line tests or hides the results of its commands.
fn expects_failures(line: &Line) -> bool {
    let text = &line.text;
    // `while read` only tests for the end of its input.
    let reads = line.runs().iter().any(|run| run.words()[0] == "read");
    let keywords = if reads { "if until !" } else { "if until while !" };

    text.contains("/dev/null")
        || text.contains("$?")
        || text.contains("2>&1 | grep")
        || shell::tokens(text).iter().any(|token| match &token.kind {
            TokenKind::Operator(operator) => *operator == "||",
            _ => is_among(&text[token.span.clone()], keywords),
        })
}

/// Whether a command of a script or a function has not succeeded, which that has reckoned with.
fn is_failed_test(run: &Run) -> bool {
    run.caller.is_some() && run.may_fail() && run.code() != Some(0)
}

impl Trial {
    fn line(&self) -> Option<Rc<Line>> {
        self.recorder.lines().into_iter().next()
    }

    pub(crate) fn runs(&self) -> Vec<Rc<Run>> {
        self.line().map_or_else(Vec::new, |line| line.runs())
    }

    /// The run of the tool that it has tried. A function with the tool's name can run others around it.
    pub(crate) fn tool(&self) -> Option<Rc<Run>> {
        self.runs().into_iter().rfind(|run| run.has_facts())
    }

    /// Whether all its programs have succeeded, or are doing something that takes long.
    pub(crate) fn works(&self) -> bool {
        const SIGPIPE: i32 = 141;
        let lasting = "watch lock elect keep-alive make-mirror perf -w --watch -f --follow port-forward proxy drain \
                       delete rollout wait --wait --rm";
        let is_lasting = |run: &Rc<Run>| {
            run.code().is_none()
                && run.fact::<FailedConnection>().is_none()
                && run.args.iter().any(|arg| is_among(arg, lasting))
        };

        let mut runs = self.runs();
        runs.retain(|run| run.code().is_none() || run.has_facts() || !is_failed_test(run));
        runs.iter().all(|run| matches!(run.code(), None | Some(0 | SIGPIPE)) && !declared::lacks_subcommand(run))
            && self.job.code().map_or_else(|| runs.iter().any(is_lasting), |code| code == 0)
    }
}
