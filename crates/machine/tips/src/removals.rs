//! What you have removed yourself. Checking that it is gone is no mistake.

use crate::case::Case;
use crate::finding::is_among;
use crate::source::commands;
use shell::record::Line;
use std::rc::Rc;

/// Programs and subcommands after which something is gone from its place.
const REMOVING: &str = "del delete mv remove revoke rm rmdir uninstall";

impl Case<'_> {
    /// The words of your earlier commands that have removed something.
    pub fn removals(&self) -> Vec<Vec<String>> {
        let evidence = self.search.evidence;
        let earlier = evidence.lines.iter().filter(|line| line.id <= self.line.id).flat_map(|line| line.runs());
        let succeeded = earlier.take_while(|run| !Rc::ptr_eq(run, &self.run)).filter(|run| run.code() == Some(0));

        // The history reaches further back than the record, but knows neither results nor the values of variables.
        let is_recorded = |text: &str| evidence.lines.iter().any(|line: &Rc<Line>| line.text == text.trim_end());
        let older = evidence.session.history().filter(|(_, text)| !is_recorded(text));
        let typed = older.flat_map(|(_, text)| commands(text));

        let mut all: Vec<Vec<String>> = succeeded.map(|run| run.args.clone()).collect();
        all.extend(typed.map(|words| words.into_iter().filter_map(|word| word.value).collect()));
        all.retain(|words| words.iter().any(|word| is_among(word, REMOVING)));
        all
    }

    /// Whether one of them has this operand, alone or as `TYPE/NAME`.
    pub fn has_removed(&self, operand: &str) -> bool {
        self.removals().iter().flatten().any(|word| {
            word == operand || word.split_once('/').is_some_and(|(kind, name)| name == operand && shell::is_name(kind))
        })
    }
}
