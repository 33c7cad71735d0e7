//! One run of a program, as a rule sees it.

use crate::finding::{Finding, is_among};
use crate::search::Search;
use crate::source::{Args, Source};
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
    pub source: Source,
}

impl<'a> Case<'a> {
    /// `None` for a run that you have not typed.
    pub fn new(search: &'a Search<'a>, line: &'a Line, run: Rc<Run>) -> Option<Self> {
        let mut args = Args(run.args.clone());
        loop {
            args = match args.words()[..] {
                ["sudo" | "env" | "nohup", next, ..] if !next.starts_with('-') => args.splice(0..1, &[]),
                ["timeout", time, _, ..] if !time.starts_with('-') => args.splice(0..2, &[]),
                [assignment, _, ..] if assignment.contains('=') && args.0.len() < run.args.len() => {
                    args.splice(0..1, &[])
                }
                _ => break,
            };
        }

        let runs = line.runs();
        let programs: Vec<&str> = runs.iter().map(|run| run.args[0].as_str()).collect();
        let source = Source::find(&line.text, &args, &programs)?;
        Some(Self { search, line, run, args, source })
    }

    /// The command after `--`, which this program has started.
    pub fn after_separator(&self) -> Option<Self> {
        let separator = self.args.0.iter().position(|arg| arg == "--")?;
        let args = self.args.splice(0..separator + 1, &[]);
        args.0.first()?;

        let source = Source::find(&self.line.text, &args, &[self.program()])?;
        Some(Self { search: self.search, line: self.line, run: self.run.clone(), args, source })
    }

    pub fn program(&self) -> &str {
        shell::path::file_name(&self.args.0[0])
    }

    /// Its part of the line.
    pub fn typed(&self) -> &str {
        &self.line.text[self.source.span.clone()]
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

    /// Whether it is the only command of its line. Otherwise, the state that a fork shows may come from a later one.
    pub fn is_alone(&self) -> bool {
        self.line.runs().len() == 1
    }

    /// The line with other arguments. It leaves out those that an alias adds again.
    pub fn rewrite(&self, args: &Args) -> String {
        let (mut old, mut new) = (self.args.clone(), args.clone());
        for flag in self.flags_of_alias() {
            old = old.replace(flag, &[]);
            new = new.replace(flag, &[]);
        }
        self.source.rewrite(&self.line.text, &old, &new)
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
        // etcdctl accepts the beginning of a subcommand.
        let path = crate::declared::command_path(self);
        typed.chain(self.args.words()).chain(path).chain([self.program()]).any(|word| is_among(word, DESTRUCTIVE))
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
        let path = self.path(name);
        let mut prepared = self.search.evidence.prepared.iter().flat_map(|prepared| &prepared.files);
        !self.search.is_open() && prepared.any(|files| files.metadata(&path).is_ok())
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
