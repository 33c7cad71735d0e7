//! What you have run before a command.

use super::change::{self, Change};
use crate::case::Case;
use crate::finding::is_among;
use shell::record::{Line, Run};
use std::rc::Rc;

/// How many lines can lie between a change and a listing that looks for its effect.
pub const LOOK_LINES: usize = 5;

/// A command before the current one.
pub struct Earlier {
    /// The whole line that it is in.
    pub text: String,
    pub is_on_previous_line: bool,
    pub run: Rc<Run>,
    /// The number of commands since, not counting those that only wait.
    pub distance: usize,
}

impl Earlier {
    /// Its words, without `sudo`.
    pub fn words(&self) -> Vec<&str> {
        self.run.words().iter().map(String::as_str).collect()
    }

    /// Whether it has all of these words.
    pub fn has(&self, words: &[&str]) -> bool {
        words.iter().all(|word| self.run.args.iter().any(|arg| arg == word))
    }

    /// The absolute paths of the files that it may have changed.
    pub fn written_files(&self) -> Vec<String> {
        written_files(&self.text, &self.run)
    }
}

/// The commands that have succeeded before this one, the latest first.
pub fn runs(case: &Case<'_>) -> Vec<Earlier> {
    let earlier = case.earlier_lines();
    let lines = earlier.iter().map(|line| &**line).chain([case.line]);

    let all = lines.flat_map(|line| line.runs().into_iter().map(move |run| (line, run)));
    let mut before: Vec<_> = all.take_while(|(_, run)| !Rc::ptr_eq(run, &case.run)).collect();
    // A function or a script only counts through the commands that it has called.
    let is_program = |line: &Line, run: &Rc<Run>| line.programs().iter().any(|other| Rc::ptr_eq(other, run));
    before.retain(|(line, run)| run.code() == Some(0) && !only_waits(run) && is_program(line, run));

    let numbered = before.into_iter().rev().enumerate();
    numbered
        .map(|(distance, (line, run))| Earlier {
            text: line.text.clone(),
            is_on_previous_line: line.id + 1 >= case.line.id,
            run,
            distance,
        })
        .collect()
}

fn only_waits(run: &Run) -> bool {
    let has = |word: &str| run.args.iter().any(|arg| arg == word);
    is_among(&run.args[0], "sleep clear : true") || has("kubectl") && (has("wait") || has("rollout") && has("status"))
}

/// What kubectl has changed before this command, the latest first.
pub fn changes(case: &Case<'_>) -> Vec<Change> {
    let mut changes = Vec::new();
    for earlier in runs(case) {
        for mut change in change::of_run(case, &earlier.run) {
            change.distance = earlier.distance;
            change.is_on_previous_line = earlier.is_on_previous_line;
            changes.push(change);
        }
    }
    changes
}

/// The absolute paths of the files that a command may have changed.
pub fn written_files(line: &str, run: &Run) -> Vec<String> {
    let words: Vec<&str> = run.words().iter().map(String::as_str).collect();
    let mut names: Vec<&str> = match words[..] {
        ["vi" | "vim" | "nano" | "tee" | "cp" | "mv" | "install", .., last] => vec![last],
        ["sed" | "yq", .., last] if words.iter().any(|word| word.starts_with("-i")) => vec![last],
        _ => Vec::new(),
    };

    let tokens = shell::tokens(line);
    for pair in tokens.windows(2) {
        if matches!(pair[0].kind, shell::TokenKind::Operator(">" | ">>")) {
            names.push(&line[pair[1].span.clone()]);
        }
    }
    let mut paths: Vec<String> = names.into_iter().map(|name| shell::path::resolve(&run.cwd, name)).collect();

    if let (["cp" | "mv", .., source, _], Some(target)) = (&words[..], paths.first_mut())
        && run.files().is_some_and(|files| files.is_dir(target))
    {
        *target = shell::path::join(target, shell::path::file_name(source));
    }
    paths
}

/// The content of a file on the machine of a run.
pub fn read(run: &Run, path: &str) -> Option<String> {
    let content = run.files()?.read(&shell::path::resolve(&run.cwd, path)).ok()?;
    (content.len() <= shell::record::TEXT_MAX).then(|| String::from_utf8_lossy(&content).into_owned())
}
