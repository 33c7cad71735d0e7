//! Answers such as people give to the steps of a note, each with its verdict. A browser test gives them to the page.

use super::attacks::{arguments, hurried, other_value, script_of};
use super::forks::{Moment, before_each};
use lesson::Note;
use lesson::judge::Reply;
use lesson::proof::Answered;
use lesson::step::Task;
use serde::Serialize;

/// The answers to one step.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct StepSamples {
    id: String,
    /// The ID of its chapter, if the note has chapters.
    chapter: Option<String>,
    wrong: Vec<Sample>,
    also_right: Vec<Sample>,
    /// A typing error that the solution puts right.
    slip: Option<Sample>,
    /// The solution with other quotes, after the slip; `None` unless the step only has commands.
    requoted: Option<Sample>,
}

/// An answer, and what the program makes of it.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Sample {
    commands: String,
    is_accepted: bool,
    /// Whether the last reply marks it as wrong. Any other refusal leaves the step open.
    is_wrong: bool,
    /// Whether the verdict only comes once the cluster has had time.
    takes_time: bool,
    remark: String,
}

impl Sample {
    fn new(commands: &str, answered: &Answered) -> Self {
        let is_accepted = answered.refusal.is_none();
        Self {
            commands: commands.to_owned(),
            is_accepted,
            is_wrong: !is_accepted && matches!(answered.replies.last(), Some(Reply::Wrong(_))),
            takes_time: answered.waited > 0,
            remark: answered.remark.clone(),
        }
    }
}

/// The answers to the steps whose IDs are wanted.
///
/// # Errors
/// If a step does not hold, or one of its declared answers does not end.
pub fn of_note(note: &Note, is_wanted: impl Fn(&str) -> bool) -> Result<Vec<StepSamples>, String> {
    let mut all = Vec::new();
    before_each(note, |task| is_wanted(&task.id), |index, moment| all.push(of_step(note, index, moment)))?;
    all.into_iter().collect()
}

fn of_step(note: &Note, index: usize, moment: &Moment) -> Result<StepSamples, String> {
    let task = note.steps()[index].task.drawn(0);
    let chapter = note.chapters.iter().find(|chapter| chapter.steps.contains(&index));
    let mut samples = StepSamples {
        id: task.id.clone(),
        chapter: chapter.map(|chapter| chapter.id.clone()),
        wrong: Vec::new(),
        also_right: Vec::new(),
        slip: None,
        requoted: None,
    };
    if task.solution.is_empty() || task.scripts().count() < task.solution.len() {
        return Ok(samples);
    }

    for commands in &task.wrong {
        samples.wrong.push(Sample::new(commands, &super::answer(note, index, commands)?));
    }
    for commands in &task.also_right {
        samples.also_right.push(Sample::new(commands, &super::answer(note, index, commands)?));
    }

    // A fork is quicker than a new cluster, but only counts where the solution passes in it.
    let in_fork = hurried(task.clone(), moment);
    let play = |commands: &str| match &in_fork {
        Some(task) => moment.answer(task, commands),
        None => super::answer(note, index, commands),
    };

    let requoted = requote(&task);
    if let Some(slip) = slip_of(&task).filter(|_| in_fork.is_some())
        && let Ok(refused) = play(&slip)
        && let Ok(corrected) = play(&format!("{slip}\n{requoted}"))
        && refused.refusal.is_some()
        && corrected.refusal.is_none()
    {
        samples.slip = Some(Sample::new(&slip, &refused));
        samples.requoted = Some(Sample::new(&requoted, &corrected));
    } else {
        samples.requoted = Some(Sample::new(&requoted, &play(&requoted)?));
    }
    Ok(samples)
}

/// The first line of a solution, with another value in its last argument.
fn slip_of(task: &Task) -> Option<String> {
    change_last_value(script_of(task).lines().next()?, other_value)
}

/// A solution with the last argument of each command in double quotes. It stays as it is from a here-document on.
fn requote(task: &Task) -> String {
    let mut lines = Vec::new();
    let mut is_in_document = false;
    for line in script_of(task).lines() {
        is_in_document |= line.contains("<<");
        let changed = if is_in_document { None } else { change_last_value(line, |value| format!("\"{value}\"")) };
        lines.push(changed.unwrap_or_else(|| line.to_owned()));
    }
    lines.join("\n")
}

/// A line whose last plain argument, or the part after its equals sign, is changed; `None` if it has no such argument.
fn change_last_value(line: &str, change: impl Fn(&str) -> String) -> Option<String> {
    let is_plain =
        |word: &str| !word.is_empty() && word.chars().all(|it| it.is_alphanumeric() || "-./:=_".contains(it));
    let (mut words, range) = arguments(line).or_else(|| {
        let words: Vec<&str> = line.split(' ').collect();
        let range = 1..words.len();
        words.iter().all(|word| is_plain(word)).then_some((words, range))
    })?;

    let is_value = |word: &str| is_plain(word) && (!word.starts_with('-') || word.contains('='));
    let position = range.rev().find(|position| is_value(words[*position]))?;
    let value = words[position].rsplit('=').next()?;

    let changed = format!("{}{}", words[position].strip_suffix(value)?, change(value));
    words[position] = &changed;
    Some(words.join(" "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_solution_gets_other_quotes_and_a_slip() {
        let script =
            "etcdctl put oven 10.0.0.5\nkubectl scale deploy web --replicas=3 -w\ncp a ~\ncat <<EOF\nimage: a\nEOF";
        let task = Task { solution: vec![lesson::Move::Commands(script.to_owned())], ..Task::default() };

        let requoted = "etcdctl put oven \"10.0.0.5\"\nkubectl scale deploy web --replicas=\"3\" -w\ncp a ~\ncat <<EOF\nimage: a\nEOF";
        assert_eq!(requote(&task), requoted);
        assert_eq!(slip_of(&task).as_deref(), Some("etcdctl put oven 10.0.0.6"));
    }
}
