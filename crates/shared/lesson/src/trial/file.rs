//! Parses the files in `content/trials`.

use super::{FOLDER, QUESTION, Trial, Variant, question_of, tasks};
use crate::error::ParseError;
use crate::exam::{self, Pool, Task, World};
use crate::front;
use crate::incident::Stock;
use crate::note::normalize;
use crate::question::Questions;
use crate::track::{Page, Track};

/// The folder of the tasks that only trials have.
pub(crate) const OWN_TASKS: &str = "trials/tasks";

/// What the file of a trial can name.
pub(crate) struct Sources<'a> {
    pub exam: &'a Pool,
    pub incidents: &'a Stock,
    pub questions: &'a Questions,
    pub own_tasks: &'a [(String, Task)],
    pub tracks: &'a [(String, Track)],
}

/// The path of a track's trial under `content/`.
pub(crate) fn path(track: &str) -> String {
    format!("{FOLDER}{track}.md")
}

/// Parses a file in [`OWN_TASKS`].
pub(crate) fn own_task(path: &str, text: &str) -> Result<Task, ParseError> {
    let text = normalize(text)?;
    let (front, body, first_line) = front::split(&text, &["title", "weight", "values", "world"])?;
    let world = match front.get("world") {
        None => World::Kubernetes,
        Some("etcd") => World::Etcd,
        Some(_) => return Err(ParseError::new(front.line("world"), "`world` is `etcd` or left out")),
    };
    exam::with_body(Task { world, ..Task::default() }, path, &front, body, first_line)
}

/// Parses the trial of a track.
pub(crate) fn trial(track: &Track, sources: &Sources<'_>, text: &str) -> Result<Trial, ParseError> {
    let text = normalize(text)?;
    let (front, body, first_line) = front::split(&text, &["summary", "hosts"])?;
    let has_hosts = match front.get("hosts") {
        None => false,
        Some("yes") => true,
        Some(_) => return Err(ParseError::new(front.line("hosts"), "`hosts` is `yes` or left out")),
    };

    let mut trial = Trial {
        track: track.slug.clone(),
        track_title: track.title.clone(),
        summary: front.require("summary")?,
        notes: notes_of(track, sources.tracks),
        variants: Vec::new(),
        pool: Pool { common: sources.exam.common.clone(), tasks: Vec::new() },
    };

    let mut skills: Vec<(u32, &str)> = Vec::new();
    for (number, line) in (first_line..).zip(body.lines().map(str::trim)).filter(|(_, line)| !line.is_empty()) {
        let refuse = |what: String| ParseError::new(number, what);
        match (line.strip_prefix("## "), line.strip_prefix("- "), skills.last()) {
            (Some(skill), ..) if skills.iter().any(|(_, known)| *known == skill) => {
                return Err(refuse("the trial already has this heading".into()));
            }
            (Some(skill), ..) => skills.push((number, skill)),
            (_, Some(item), Some((_, skill))) => add(&mut trial, skill, item, sources, has_hosts).map_err(refuse)?,
            _ => return Err(refuse("a trial has only `##` headings, each with a list of tasks".into())),
        }
    }

    if let Some((number, _)) = skills.iter().find(|(_, skill)| trial.variants.iter().all(|one| one.skill != *skill)) {
        return Err(ParseError::new(*number, "this heading has no task"));
    }
    if trial.pool.tasks.is_empty() {
        return Err(ParseError::new(first_line, "a trial needs a task that is not a question"));
    }
    Ok(trial)
}

/// The notes and chapters of a track, and then those of the tracks that it builds on.
fn notes_of(track: &Track, tracks: &[(String, Track)]) -> Vec<String> {
    let earlier = tracks.iter().map(|(_, other)| other).filter(|other| track.after.contains(&other.slug));
    let mut notes = Vec::new();
    for page in track.pages().chain(earlier.flat_map(Track::pages)) {
        let name = match page {
            Page::Note(slug) => slug.clone(),
            Page::Chapter { note, id } => format!("{note}#{id}"),
            _ => continue,
        };
        if !notes.contains(&name) {
            notes.push(name);
        }
    }
    notes
}

/// Adds an item such as `fault:kubelet-stopped kubelet, taking-it-apart`.
fn add(trial: &mut Trial, skill: &str, item: &str, sources: &Sources<'_>, has_hosts: bool) -> Result<(), String> {
    let (source, notes) = item.split_once(' ').ok_or("after the task, list the notes that it covers")?;
    let notes = front::list(notes);
    if let Some(note) = notes.iter().find(|note| !trial.notes.contains(note)) {
        return Err(format!("the track has no note `{note}`"));
    }

    let task = match question_of(source) {
        Some(name) if sources.questions.get(name).is_none() => return Err(format!("there is no `{source}`")),
        Some(_) => None,
        None => Some(task(source, sources, has_hosts)?),
    };
    let name = task.as_ref().map_or(source, |task| &task.slug).to_owned();
    if trial.variants.iter().any(|other| other.task == name) {
        return Err(format!("the trial already has a task with the name `{name}`"));
    }

    trial.variants.push(Variant { skill: skill.to_owned(), task: name, notes });
    trial.pool.tasks.extend(task);
    Ok(())
}

fn task(source: &str, sources: &Sources<'_>, has_hosts: bool) -> Result<Task, String> {
    let missing = || format!("there is no `{source}`");
    match source.split_once(':') {
        Some(("task", name)) => {
            sources.own_tasks.iter().map(|(_, task)| task).find(|task| task.slug == name).cloned().ok_or_else(missing)
        }
        Some(("exam", name)) => {
            let task = sources.exam.task(name).ok_or_else(missing)?;
            if has_hosts { Ok(task.clone()) } else { tasks::without_host(task) }
        }
        Some(("fault", name)) => {
            let fault = sources.incidents.faults.iter().find(|fault| fault.slug == name).ok_or_else(missing)?;
            tasks::of_fault(sources.incidents, fault)
        }
        _ => Err(format!("a task is `task:NAME`, `exam:NAME`, `fault:NAME` or `{QUESTION}NAME`")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::question::parse_question;
    use crate::track::parse_track;

    fn parse(body: &str) -> Result<Trial, ParseError> {
        let track = parse_track("tracks/1-t.md", "---\ntitle: T\nsummary: S.\n---\n## One\n- note:pods\n")?;
        let own_tasks = [(String::new(), Task { slug: "one".into(), ..Task::default() })];
        let on_worker = Task { slug: "far".into(), host: Some("worker1".into()), ..Task::default() };
        let exam = Pool { common: String::new(), tasks: vec![on_worker] };

        let question = include_str!("../../../../../content/questions/10-build-core.md");
        let questions = Questions::new(vec![parse_question("questions/1-any.md", question)?]).unwrap();

        let sources = Sources {
            exam: &exam,
            incidents: &Stock::default(),
            questions: &questions,
            own_tasks: &own_tasks,
            tracks: &[],
        };
        trial(&track, &sources, &format!("---\nsummary: S.\n---\n{body}"))
    }

    #[test]
    fn mistakes_are_reported_with_their_line() {
        assert!(parse("## A\n- task:one pods\n- question:any pods\n").is_ok());

        for (body, line, expected) in [
            ("- task:one pods\n", 4, "only `##` headings"),
            ("## A\n- task:one\n", 5, "list the notes"),
            ("## A\n- task:one jobs\n", 5, "no note `jobs`"),
            ("## A\n- fault:one pods\n", 5, "there is no `fault:one`"),
            ("## A\n- question:one pods\n", 5, "there is no `question:one`"),
            ("## A\n- lab:one pods\n", 5, "a task is"),
            ("## A\n- exam:far pods\n", 5, "`hosts: yes`"),
            ("## A\n- task:one pods\n## B\n- task:one pods\n", 7, "already has a task"),
            ("## A\n- task:one pods\n## A\n", 6, "already has this heading"),
            ("## A\n## B\n- task:one pods\n", 4, "has no task"),
            ("## A\n- question:any pods\n", 4, "not a question"),
        ] {
            let error = parse(body).expect_err(body);
            assert!(error.line == line && error.what.contains(expected), "{body}: {error:?}");
        }
    }
}
