//! One run of a program, as a rule sees it.

use crate::callers::{self, Passed};
use crate::finding::{Finding, is_among};
use crate::search::Search;
use crate::source::{Args, Source, replaced};
use json::Value;
use shell::record::{Line, Run, Stage};
use std::rc::Rc;

/// Programs and subcommands that remove, overwrite or interrupt what they are aimed at.
const DESTRUCTIVE: &str = "apply compact compaction cordon cp del delete delete-cluster delete-context delete-user \
                           deny disable drain kill mv passwd patch remove replace reset restart restore revoke \
                           revoke-permission revoke-role rm rmdir rmi rmp rollback scale sed set stop stopp taint un \
                           undo uninstall update upgrade";

pub struct Case<'a> {
    pub search: &'a Search<'a>,
    pub line: &'a Line,
    pub run: Rc<Run>,
    /// Without `sudo` or `timeout` before the program; never empty.
    pub args: Args,
    /// The line to correct. For a command that is only written in a script or a function, it is that command alone.
    pub text: String,
    /// The command in that text, or its caller if that has passed it arguments.
    pub source: Source,
    passed: Option<Passed>,
}

impl<'a> Case<'a> {
    /// `None` for a run that is not yours.
    pub fn new(search: &'a Search<'a>, line: &'a Line, run: Rc<Run>) -> Option<Self> {
        let args = Args(run.words().to_vec());
        let case = |text: String, source, passed| Self {
            search,
            line,
            run: run.clone(),
            args: args.clone(),
            text,
            source,
            passed,
        };
        if callers::is_of_exercise(search, &run) {
            return None;
        }
        if run.is_helper {
            return Some(case(line.text.clone(), callers::written_in(line, &args)?, None));
        }

        let is_remote = callers::is_remote(&run);
        if let Some(passed) = Passed::find(&run).filter(|_| !is_remote)
            && let Some(source) = callers::written_in(line, &passed.typed)
        {
            return Some(case(line.text.clone(), source, Some(passed)));
        }

        // `xargs` and `find` replace `{}`, so the line only has the pattern of their command.
        let is_pattern = |source: &Source| run.caller.is_some() && line.text[source.span.clone()].contains("{}");
        if run.file.is_empty()
            && let Some(source) = callers::written_in(line, &args).filter(|source| !is_pattern(source))
        {
            return Some(case(line.text.clone(), source, None));
        }

        // No line of this shell could repeat the command of another machine alone.
        let rebuilt = || (!is_remote).then(|| callers::surroundings(search, line, &run) + &args.line());
        let text = callers::as_written(search, line, &run).or_else(rebuilt)?;
        let source = Source::find(&text, &args, &["cd", "env"])?;
        Some(case(text, source, None))
    }

    /// The command after `--`, which this program has started.
    pub fn after_separator(&self) -> Option<Self> {
        let separator = self.args.0.iter().position(|arg| arg == "--")?;
        let args = self.args.splice(0..separator + 1, &[]);
        args.0.first()?;

        // A function can have added the separator.
        let text = if self.passed.is_some() { self.alone(&self.args) } else { self.text.clone() };
        let source = Source::find(&text, &args, &[self.program()])?;
        Some(Self { search: self.search, line: self.line, run: self.run.clone(), args, text, source, passed: None })
    }

    pub fn program(&self) -> &str {
        shell::path::file_name(&self.args.0[0])
    }

    /// Its part of the line.
    pub fn typed(&self) -> &str {
        &self.text[self.source.span.clone()]
    }

    /// Whether it has ended with an error of its own, not by a signal or by `timeout`.
    pub fn has_failed(&self) -> bool {
        self.run.code().is_some_and(|code| !matches!(code, 0 | 124 | 129..=159))
    }

    pub fn has_succeeded(&self) -> bool {
        self.run.code() == Some(0)
    }

    /// Whether it is still running, or was until you or `timeout` interrupted it.
    pub fn is_stuck(&self) -> bool {
        matches!(self.run.code(), Some(124 | 130)) || self.run.code().is_none() && self.line.stage() != Stage::Ended(0)
    }

    pub fn waits_for_input(&self) -> bool {
        self.run.code().is_none() && self.line.waits_for_input()
    }

    /// Whether its line has only one command, which ends with this run. Otherwise, the state that a fork shows may come
    /// from a later one.
    pub fn is_alone(&self) -> bool {
        let runs = self.line.runs();
        runs.last().is_some_and(|last| Rc::ptr_eq(last, &self.run))
            && runs.iter().all(|run| std::ptr::eq(run.outermost(), self.run.outermost()))
            && !callers::is_remote(&self.run)
    }

    /// Whether [`Case::text`] is what you have typed.
    pub fn is_in_line(&self) -> bool {
        self.text == self.line.text
    }

    /// A line with only this command, in the surroundings of the run.
    pub fn alone(&self, args: &Args) -> String {
        callers::surroundings(self.search, self.line, &self.run) + &args.line()
    }

    /// The line with other arguments. It leaves out those that an alias or a caller adds again.
    pub fn rewrite(&self, args: &Args) -> String {
        self.rewrite_after("", args)
    }

    /// Like [`Case::rewrite`], with an assignment or `sudo` before the command. The prefix ends with a space.
    pub fn rewrite_after(&self, prefix: &str, args: &Args) -> String {
        let start = self.source.span.start;
        let with_prefix = |line: &str| replaced(line, start..start, prefix);
        let Some(passed) = &self.passed else {
            if *args == self.args {
                return with_prefix(&self.text);
            }

            let (mut old, mut new) = (self.args.clone(), args.clone());
            for flag in self.flags_of_alias() {
                old = old.replace(flag, &[]);
                new = new.replace(flag, &[]);
            }
            return with_prefix(&self.source.rewrite(&self.text, &old, &new));
        };

        // Only a trial shows whether the caller passes on the new arguments too.
        let arrives = |line: &String| {
            self.search.trial(line).is_none_or(|trial| trial.runs().iter().any(|run| callers::has_words(run, args)))
        };
        // What the caller sets itself would override an assignment before it.
        let surroundings = callers::surroundings(self.search, self.line, &self.run);
        let typed = passed.retype(&self.args, args).filter(|_| prefix.is_empty() || surroundings.is_empty());
        let line = typed.map(|typed| with_prefix(&self.source.rewrite(&self.text, &passed.typed, &typed)));
        line.filter(arrives).unwrap_or_else(|| surroundings + prefix + &args.line())
    }

    /// The flags that you have not typed, because an alias with the name of the program has added them.
    pub fn flags_of_alias(&self) -> Vec<&str> {
        let alias = self.search.evidence.session.alias(&self.args.0[0]).unwrap_or_default();
        let words: Vec<&str> = alias.split_whitespace().collect();
        let Some((_, flags)) = words.split_first() else { return Vec::new() };

        let is_expanded =
            self.args.words().starts_with(&words) && self.args.0.len() >= self.source.words.len() + flags.len();
        if is_expanded && flags.iter().all(|flag| flag.starts_with('-')) { flags.to_vec() } else { Vec::new() }
    }

    /// See [`Search::offer`]. The result is never `None`.
    pub fn offer(&self, finding: Finding, args: Args) -> Option<Finding> {
        Some(self.search.offer(finding, self.rewrite(&args)))
    }

    /// See [`Search::confirm`].
    pub fn confirm(&self, finding: Finding, args: Args) -> Option<Finding> {
        self.search.confirm(finding, self.rewrite(&args))
    }

    /// Like [`Case::confirm`], for a correction that must also print something.
    pub fn confirm_output(&self, finding: Finding, args: Args) -> Option<Finding> {
        let has_output = !self.search.trial(&self.rewrite(&args))?.job.stdout().trim_ascii().is_empty();
        self.confirm(finding, args).filter(|_| has_output).map(|finding| self.without_harm(finding))
    }

    /// Like [`Case::offer`], for a correction with another target. A line that can destroy something gets none.
    pub fn offer_target(&self, finding: Finding, args: Args) -> Option<Finding> {
        if self.is_destructive() { Some(finding) } else { self.offer(finding, args) }
    }

    /// Like [`Case::confirm`], with the same exception.
    pub fn confirm_target(&self, finding: Finding, args: Args) -> Option<Finding> {
        self.confirm(finding, args).map(|finding| self.without_harm(finding))
    }

    fn without_harm(&self, finding: Finding) -> Finding {
        Finding { command: finding.command.filter(|_| !self.is_destructive()), ..finding }
    }

    /// The whole line counts, because a harmless command can feed `xargs kubectl delete`.
    fn is_destructive(&self) -> bool {
        let typed = self.line.text.split(|c: char| c.is_whitespace() || "|;&()`'\"".contains(c));
        let runs = self.line.runs();
        let called = runs.iter().flat_map(|run| run.words()).map(String::as_str);
        // etcdctl accepts the beginning of a subcommand.
        let path = crate::declared::command_path(self);
        typed.chain(called).chain(path).chain([self.program()]).any(|word| is_among(word, DESTRUCTIVE))
    }

    /// The data that a command prints in a fork, as JSON.
    pub fn query(&self, args: &Args) -> Option<Value> {
        json::from_slice(&self.search.reading_trial(&args.line())?.job.stdout()).ok()
    }

    pub fn path(&self, name: &str) -> String {
        shell::path::resolve(&self.run.cwd, name)
    }

    pub fn exists(&self, name: &str) -> bool {
        !name.is_empty() && self.run.files().is_some_and(|files| files.exists(&self.path(name)))
    }

    pub fn is_directory(&self, name: &str) -> bool {
        !name.is_empty() && self.run.files().is_some_and(|files| files.is_dir(&self.path(name)))
    }

    /// The names in a directory; none if it does not exist.
    pub fn list(&self, directory: &str) -> Vec<String> {
        let entries = self.run.files().and_then(|files| files.list(&self.path(directory)).ok());
        entries.into_iter().flatten().map(|(name, _)| name).collect()
    }

    /// Whether a file came with an exercise, so that its name or its content may be the fault to find.
    pub fn is_part_of_exercise(&self, name: &str) -> bool {
        self.search.is_part_of_exercise(&self.path(name))
    }

    /// Whether a tip may point at an object. In an exercise, you have to have created it yourself.
    pub fn may_mention(&self, object: &Value) -> bool {
        let metadata = &object["metadata"];
        let created = calendar::rfc3339::parse(metadata["creationTimestamp"].text()).unwrap_or(0);
        let is_later = self.search.evidence.prepared.is_some_and(|prepared| created.unsigned_abs() > prepared.at);
        self.search.is_open() || is_later && metadata["ownerReferences"].is_null()
    }

    /// Your recorded lines before this one, the oldest first. Those of an exercise's setup are left out.
    pub fn earlier_lines(&self) -> Vec<Rc<Line>> {
        let setup = self.search.evidence.prepared.filter(|_| !self.search.is_open());
        let mut lines = self.line.earlier();
        lines.retain(|line| setup.is_none_or(|setup| line.id > setup.last_line));
        lines
    }

    /// Whether a tip may name a state that a line with this text brings about. In an exercise, you have to have typed one.
    pub fn may_mention_effect_of(&self, text: &str) -> bool {
        self.search.is_open()
            || self.line.text.contains(text)
            || self.earlier_lines().iter().any(|line| line.text.contains(text))
    }

    /// Whether it runs in the shell of a container.
    pub fn is_in_container(&self) -> bool {
        self.search.evidence.reach == crate::Reach::Cluster
    }
}
