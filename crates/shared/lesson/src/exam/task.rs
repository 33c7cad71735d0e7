//! A task of the mock exam, and its file.

use std::fmt::Write as _;

use super::{DOMAINS, Values, placeholders};
use crate::attempt::{self, Attempt};
use crate::block::Block;
use crate::error::ParseError;
use crate::glossary::Glossary;
use crate::lab::script;
use crate::note::normalize;
use crate::{front, html, markdown, sections};

const KEYS: [&str; 7] = ["title", "exam", "weight", "note", "values", "host", "level"];
const HOSTS: [&str; 4] = ["controlplane", "worker1", "worker2", "{{node}}"];
/// The reasons of all goals have to fit into the output of one check.
const GOALS_MAX: usize = 5;
/// The last line of a check that has run to its end.
const CHECKED: &str = "Checked.";

/// The cluster in which a task begins.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum World {
    #[default]
    Kubernetes,
    /// Three members.
    Etcd,
    /// The same, but stopped, so that the setup can start them as units.
    StoppedEtcd,
}

impl World {
    const ALL: [Self; 3] = [Self::Kubernetes, Self::Etcd, Self::StoppedEtcd];

    /// Its name in files.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Kubernetes => "kubernetes",
            Self::Etcd => "etcd",
            Self::StoppedEtcd => "stopped-etcd",
        }
    }

    pub(crate) fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|world| world.name() == name)
    }
}

/// A task. Its texts and scripts contain placeholders: see [`Task::values`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Task {
    pub slug: String,
    /// It may name the cause, so only the result shows it.
    pub title: String,
    /// The ids of its domains, at most one for each exam.
    pub domains: Vec<String>,
    /// Its points.
    pub weight: u32,
    /// The note about its subject.
    pub note: String,
    /// The node to which the candidate connects. Without one, the console is root's on `controlplane`.
    pub host: Option<String>,
    /// Whether it belongs to the hard exams instead of the others.
    pub is_hard: bool,
    pub world: World,
    /// The declarations of its own placeholders.
    pub placeholders: String,
    /// What the candidate reads, as HTML.
    pub text: String,
    /// What is scored, in equal shares.
    pub goals: Vec<String>,
    pub setup: String,
    /// Prints a line with the number and the reason for each goal that is missed.
    pub check: String,
    pub solution: String,
    /// As HTML.
    pub explanation: String,
    /// Other solutions. They are not shipped.
    pub attempts: Vec<Attempt>,
}

impl Task {
    /// The values of its placeholders.
    pub fn values(&self, seed: u64) -> Values {
        // The parser has checked the declarations.
        Values::draw(&self.placeholders, seed).unwrap_or_default()
    }

    /// Its title, with the values of its placeholders.
    pub fn filled_title(&self, seed: u64) -> String {
        self.values(seed).fill(&self.title)
    }

    /// What the candidate reads, with its host, as HTML.
    pub fn wording(&self, seed: u64) -> String {
        let line = |host| format!("<p class=\"exam-host\">Solve this task on its host: <code>ssh {host}</code></p>");
        self.values(seed).fill(&(self.host.as_ref().map(line).unwrap_or_default() + &self.text))
    }

    /// The [wording](Self::wording) with each piece of code as a button of the class `copyable`.
    pub fn wording_with_buttons(&self, seed: u64) -> String {
        let start = "<button type=\"button\" class=\"copyable\" title=\"Copy\"><code>";
        self.wording(seed).replace("<code>", start).replace("</code>", "</code></button>")
    }

    /// The commands of the solution and its explanation, as HTML.
    pub fn explained_solution(&self, seed: u64) -> String {
        let commands = crate::html::solution(&[crate::Move::Commands(self.typed(&self.solution, seed))]);
        format!("{commands}<div class=\"prose\">{}</div>", self.values(seed).fill(&self.explanation))
    }

    /// A solution as you type it into a new terminal.
    pub fn typed(&self, commands: &str, seed: u64) -> String {
        let on_host = self.host.as_ref().map(|host| format!("ssh {host}\n{commands}\nexit"));
        self.values(seed).fill(on_host.as_deref().unwrap_or(commands))
    }

    /// The first seed from `first` on with which it reads otherwise than with the seed `before`.
    pub fn fresh_seed(&self, first: u64, before: Option<u64>) -> u64 {
        let text = |seed: u64| self.values(seed).fill(&self.text);
        let before = before.map(text);
        (0..64).map(|more| first.wrapping_add(more)).find(|seed| before != Some(text(*seed))).unwrap_or(first)
    }

    /// For each goal, the reason why it is missed according to the output of the check.
    pub fn misses(&self, says: &str) -> Vec<Option<String>> {
        misses(says, self.goals.len())
    }
}

/// See [`Task::misses`].
pub(crate) fn misses(says: &str, goals: usize) -> Vec<Option<String>> {
    let reason = |number: usize| {
        if !says.ends_with(CHECKED) {
            return Some(says.to_owned());
        }
        says.lines().find_map(|line| line.strip_prefix(&format!("{number} "))).map(str::to_owned)
    };
    (1..=goals).map(reason).collect()
}

/// Parses a task; `path` is its path under `content/`.
///
/// # Errors
/// The first mistake, with its line.
pub fn parse_task(path: &str, text: &str) -> Result<Task, ParseError> {
    let text = normalize(text)?;
    let (front, body, first_line) = front::split(&text, &KEYS)?;
    let task = Task {
        domains: front.list("exam"),
        note: front.require("note")?,
        host: front.get("host").map(str::to_owned),
        is_hard: front.get("level").is_some(),
        ..Task::default()
    };
    let of_key = |key: &str, what: &str| ParseError::new(front.line(key), what);
    if task.domains.is_empty() || task.domains.iter().any(|id| DOMAINS.iter().all(|domain| domain.id != id)) {
        return Err(of_key("exam", "`exam` lists domains, such as `cka-storage`"));
    }
    if front.get("level").is_some_and(|level| level != "hard") {
        return Err(of_key("level", "`level` is `hard` or left out"));
    }
    if front.get("host").is_some_and(|host| !HOSTS.contains(&host)) {
        return Err(of_key("host", &format!("`host` is one of {}", HOSTS.join(", "))));
    }
    with_body(task, path, &front, body, first_line)
}

/// Adds what the tasks of exams and of trials have in common: the keys `title`, `weight` and `values`, and the sections.
pub(crate) fn with_body(
    mut task: Task,
    path: &str,
    front: &front::Front,
    body: &str,
    first_line: u32,
) -> Result<Task, ParseError> {
    task.slug = path.rsplit('/').next().unwrap_or(path).trim_end_matches(".md").to_owned();
    task.title = front.require("title")?;
    task.weight = front.number("weight", 0)?;
    task.placeholders = front.get("values").unwrap_or_default().to_owned();

    let of_key = |key: &str, what: &str| ParseError::new(front.line(key), what);
    if !(1..=10).contains(&task.weight) {
        return Err(of_key("weight", "`weight` is a number from 1 to 10"));
    }
    Values::check(&task.placeholders, body).map_err(|what| of_key("values", &what))?;
    let of_body = |what: String| ParseError::new(first_line, what);
    let glossary = Glossary::default();
    let render = |blocks: &[Block]| html::blocks(&html::Context::new("", &glossary), blocks);
    for part in sections::split(markdown::parse(body, first_line)?.blocks).1 {
        match part.title.as_str() {
            "Task" => task.text = render(&part.body),
            "Setup" => task.setup = script(&part.body),
            "Check" => (task.check, task.goals) = check(&script(&part.body)),
            "Solution" => task.solution = script(&part.body),
            "Explanation" => task.explanation = render(&part.body),
            title @ ("Also right" | "Wrong") => {
                task.attempts.extend(attempt::of_section(title, &part.body).map_err(of_body)?);
            }
            other => return Err(of_body(format!("a task has no section `{other}`"))),
        }
    }
    let needs = [
        (placeholders(&task.text).next().is_some(), "a section `## Task` with a placeholder"),
        ((1..=GOALS_MAX).contains(&task.goals.len()), "a section `## Check` with one to five lines `# goal: …`"),
        (!task.solution.is_empty(), "a section `## Solution`"),
    ];
    match needs.iter().find(|(has, _)| !has) {
        Some((_, what)) => Err(of_body(format!("a task needs {what}"))),
        None => Ok(task),
    }
}

/// Converts a check to a script that runs the part for each goal in a subshell. Also returns the goals.
pub(crate) fn check(text: &str) -> (String, Vec<String>) {
    let text = format!("\n{text}");
    let mut parts = text.split("\n# goal: ");
    let (mut script, mut goals) = (format!("{}\n", parts.next().unwrap_or_default()), Vec::new());
    for (number, part) in (1..).zip(parts) {
        let (goal, part) = part.split_once('\n').unwrap_or((part, ""));
        goals.push(goal.to_owned());
        let reason = "$(echo \"$_said\" | tail -n 1 | cut -c 1-190)";
        let _ = writeln!(script, "_said=$(\n{part}\n:\n) || echo \"{number} {reason}\"");
    }
    (format!("{script}echo {CHECKED}"), goals)
}
