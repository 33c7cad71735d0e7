//! Runs that are not spelled out in their line, because a function, a script or `xargs` has called them.

use crate::finding::is_among;
use crate::search::Search;
use crate::source::{Args, Source, find_word, quote};
use shell::TokenKind;
use shell::record::{Line, Run};
use std::ops::Range;

/// The arguments that a typed command has passed on to a run, as a function does with `"$@"`.
pub struct Passed {
    /// The words of the typed command. They end with the passed ones.
    pub typed: Args,
    /// Where those are among the words of the run.
    range: Range<usize>,
}

impl Passed {
    /// `None` if the run has none of the last arguments of its outermost caller.
    pub fn find(run: &Run) -> Option<Self> {
        let (outer, words) = (run.caller.as_ref()?.outermost().words(), run.words());
        (1..outer.len()).find_map(|first| {
            let passed = &outer[first..];
            let start = words.windows(passed.len()).rposition(|window| window == passed)?;
            // After `xargs`, you have typed the program too.
            let typed = if start == 0 { passed } else { outer };
            Some(Self { typed: Args(typed.to_vec()), range: start..start + passed.len() })
        })
    }

    /// The typed command that should run `new` in place of `old`; `None` if they differ in what the caller adds.
    pub fn retype(&self, old: &Args, new: &Args) -> Option<Args> {
        let mut passed = new.0.clone();
        for added in &old.0[..self.range.start] {
            passed.remove(passed.iter().position(|word| word == added)?);
        }
        for added in &old.0[self.range.end..] {
            passed.remove(passed.iter().rposition(|word| word == added)?);
        }

        let own = &self.typed.0[..self.typed.0.len() - self.range.len()];
        Some(Args([own, &passed[..]].concat()))
    }
}

/// Whether a run has these words. A caller puts its own flags first, so the order of the arguments does not count.
pub fn has_words(run: &Run, args: &Args) -> bool {
    let (mut found, mut wanted) = (run.words().to_vec(), args.0.clone());
    found.sort_unstable();
    wanted.sort_unstable();
    run.words().first() == args.0.first() && found == wanted
}

/// The beginning of a line that gives a command the directory of a run, and the variables for `etcdctl` that it has had.
pub fn surroundings(search: &Search<'_>, line: &Line, run: &Run) -> String {
    let mut text = String::new();
    if run.cwd != line.cwd && !is_remote(run) {
        text = format!("cd {} && ", quote(&run.cwd));
    }

    let Some(tool) = run.fact::<cmd_etcd::facts::Declaration>() else { return text };
    let exported = search.evidence.session.env();
    let mut assignments = Vec::new();
    for (name, value) in &tool.variables {
        if name.starts_with("ETCDCTL_") && exported.get(name.as_str()) != Some(value) {
            assignments.push(format!("{name}={}", quote(value)));
        }
    }
    // `env` also keeps an alias from adding flags that conflict with them.
    if assignments.is_empty() { text } else { format!("{text}env {} ", assignments.join(" ")) }
}

/// Whether it runs on another machine than its line.
pub fn is_remote(run: &Run) -> bool {
    run.hostname() != run.outermost().hostname()
}

/// Whether it or one of its callers is written in a file that came with an exercise, and so may be the fault to find.
pub fn is_of_exercise(search: &Search<'_>, run: &Run) -> bool {
    let chain = || std::iter::successors(Some(run), |run| run.caller.as_deref());
    // A script can leave the directory from which you have named it.
    let is_prepared = |file: &str| chain().any(|it| search.is_part_of_exercise(&shell::path::resolve(&it.cwd, file)));
    chain().any(|it| !it.file.is_empty() && is_prepared(&it.file))
}

/// Where a run is written in its line, if it is.
pub fn written_in(line: &Line, args: &Args) -> Option<Source> {
    let runs = line.runs();
    let programs: Vec<&str> = runs.iter().map(|run| run.args[0].as_str()).collect();
    Source::find(&line.text, args, &programs)
}

/// The pipeline with a run, as it is written in its script or its function; `None` unless it means the same as a line of
/// its own.
pub fn as_written(search: &Search<'_>, line: &Line, run: &Run) -> Option<String> {
    let outer = run.caller.as_ref()?.outermost();
    if !surroundings(search, line, run).is_empty() {
        return None;
    }

    let body = match run.file.as_str() {
        "" => search.trial(&format!("declare -f {}", quote(&outer.words()[0])))?.job.stdout().to_vec(),
        file => run.files()?.read(&shell::path::resolve(&outer.cwd, file)).ok()?.to_vec(),
    };
    let body = String::from_utf8(body).ok().filter(|body| body.len() <= shell::record::TEXT_MAX)?;

    let args = Args(run.words().to_vec());
    let has_run = |text: &&str| {
        let source = Source::find(text, &args, &[]);
        source.is_some_and(|source| source.words.first().is_some_and(|word| word.value.as_ref() == args.0.first()))
    };
    let text = crate::finding::only(pipelines(&body).into_iter().filter(has_run))?;

    // Arguments, and the variables that the caller sets, only exist inside it.
    let is_outer_variable = |after: &str| {
        let name = after.trim_start_matches('{').split(|c: char| !c.is_ascii_alphanumeric() && c != '_').next();
        name.filter(|name| shell::is_name(name)).is_some_and(|name| {
            let others = body.replace(&format!("${name}"), "").replace(&format!("${{{name}"), "");
            run.file.is_empty() && find_word(&others, name).is_none()
        })
    };
    (!text.contains("<<") && text.split('$').skip(1).all(is_outer_variable)).then(|| text.to_owned())
}

/// The pipelines of a script, without the keywords before them.
fn pipelines(script: &str) -> Vec<&str> {
    let mut all = Vec::new();
    let mut current: Option<Range<usize>> = None;
    for token in shell::tokens(script) {
        let is_end = match token.kind {
            TokenKind::Operator(operator) => operator != "|" && !operator.contains(['<', '>']),
            TokenKind::Newline => true,
            _ => current.is_none() && is_among(&script[token.span.clone()], "{ ! if then elif else while until do"),
        };
        if is_end {
            all.extend(current.take());
        } else {
            current.get_or_insert(token.span.clone()).end = token.span.end;
        }
    }

    all.into_iter().chain(current).map(|span| &script[span]).collect()
}
