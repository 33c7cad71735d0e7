//! Chooses the drills that practice the commands of a page.

use super::{Command, Page};
use lesson::drill::{Drill, Drills};
use std::collections::BTreeSet;

/// The IDs of the drills that ask for nothing but one of the page's commands, in its present form.
pub fn drills_for<'a>(page: &Page, drills: &'a Drills) -> Vec<&'a str> {
    let lines: BTreeSet<String> = page.commands.iter().filter_map(present_form).collect();
    let lines: Vec<(BTreeSet<&str>, &String)> = lines.iter().map(|line| (line.split(' ').collect(), line)).collect();

    let current = drills.all().filter(|(deck, _)| deck.old_release().is_none()).map(|(_, drill)| drill);
    let is_covered = |drill: &&Drill| {
        let names = program_and_subcommands(drill);
        let has_names = |words: &BTreeSet<&str>| !names.is_empty() && names.iter().all(|name| words.contains(name));
        lines.iter().any(|(words, line)| has_names(words) && drill.untaught_words(line).is_empty())
    };
    current.filter(is_covered).map(|drill| drill.id.as_str()).collect()
}

fn present_form(command: &Command) -> Option<String> {
    let text = command.outdated.as_ref().map_or(Some(&command.text), |outdated| outdated.today.as_ref())?;
    let words = text.split_whitespace().map(|word| if word == "k" { "kubectl" } else { word.trim_start_matches("./") });
    Some(words.collect::<Vec<_>>().join(" "))
}

fn program_and_subcommands(drill: &Drill) -> Vec<&str> {
    drill.ties.terms.iter().filter(|term| !term.contains(" -")).flat_map(|term| term.split(' ')).collect()
}
