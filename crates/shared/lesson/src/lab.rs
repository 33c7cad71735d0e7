//! A lab: a goal to reach in the cluster.

use protocol::{EtcdRelease, Fault, LabSetup, Nodes, Preparation};
use serde::{Deserialize, Serialize};

use crate::attempt::{self, Attempt};
use crate::block::{Block, Reference};
use crate::error::ParseError;
use crate::hints::{self, HintGroup};
use crate::note::{normalize, number_and_name};
use crate::spotlight::{Framing, Spotlight, focus, framing, objects};
use crate::text::plain_text;
use crate::{exam, front, goals, markdown, sections};

const KEYS: [&str; 20] = [
    "title", "summary", "order", "section", "focus", "since", "world", "machines", "after", "members", "tls", "mirror",
    "flags", "etcd", "data", "exam", "minutes", "level", "note", "values",
];

/// The first step of a lab with Kubernetes: waits until the control plane responds, its nodes are ready, its own pods
/// are running, and the default namespace accepts pods.
const KUBERNETES_READY: &str = "\
until kubectl wait --for=condition=Ready nodes {nodes} --timeout=60s; do sleep 1; done
until kubectl get serviceaccount default; do sleep 1; done
kubectl -n kube-system rollout status deployment coredns --timeout=60s
kubectl -n kube-system rollout status daemonset kube-proxy --timeout=60s";

/// The `world` of a note whose reader starts the components. Exercises cannot have it, because they wait for their cluster.
const SWITCHED_OFF: &str = "switched-off";

/// A check does not use the kubeconfig, which the learner may have changed.
pub(crate) const AS_ADMINISTRATOR: &str = "export KUBECONFIG=/etc/kubernetes/admin.conf\n";

/// The buttons that a solution can press, by their labels on the diagram.
const BUTTONS: [(&str, Fault); 9] = [
    ("Kill", Fault::Kill),
    ("Stop", Fault::Stop),
    ("Restart", Fault::Restart),
    ("Pause", Fault::Pause),
    ("Resume", Fault::Resume),
    ("Cut off", Fault::CutOff),
    ("Reconnect", Fault::Reconnect),
    ("Slow disk", Fault::SlowDisk),
    ("Normal disk", Fault::NormalDisk),
];

/// A goal with its check and its solution.
///
/// The file has the sections `## Situation`, `## Goal`, `## Hints` (lists), `## Check` (a `sh` fence), `## Solution`
/// (`sh` and `press` fences), and optionally `## Setup` (`sh` and `servers` fences), `## Explanation`,
/// `## Also right` and `## Wrong`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lab {
    pub slug: String,
    pub title: String,
    pub summary: String,
    pub section: String,
    pub order: u32,
    /// The words of its `focus`.
    pub focus: Vec<String>,
    /// The picture that its header names.
    pub framing: Framing,
    /// The exam domains that it covers ([`crate::exam::DOMAINS`]).
    pub exam: Vec<String>,
    /// How many minutes it takes someone who knows the subject; 0 if the file does not say.
    pub minutes: u32,
    /// One of [`crate::exam::LEVELS`], or empty.
    pub level: String,
    /// The note about its subject.
    pub note: Option<String>,
    /// The declarations of the placeholders in its texts and scripts: see [`Lab::drawn`].
    pub placeholders: String,
    pub situation: Vec<Block>,
    pub goal: Vec<Block>,
    /// The hints, in the order of the work.
    pub hints: Vec<HintGroup>,
    /// The recorded keys to load into the store first: the name of a file in `labs/data`, without its extension.
    pub data: Option<String>,
    /// The lab whose solution this one continues.
    pub after: Option<String>,
    /// The initial world.
    pub lab_setup: LabSetup,
    /// The check, which runs in a fork of the world. Exit code 0 means that the goal is reached.
    pub check: String,
    pub solution: Vec<Move>,
    /// The cause of the problem, and why the solution works.
    pub explanation: Vec<Block>,
    pub references: Vec<Reference>,
    pub warnings: Vec<ParseError>,
    /// Other solutions, right and wrong. Learners do not see them.
    pub attempts: Vec<Attempt>,
}

/// One step of a solution.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Move {
    /// Commands for the console.
    Commands(String),
    /// A button on the diagram.
    Press { component: String, fault: Fault },
}

impl Move {
    /// The text of a button press in a lab's file: `Restart etcd-0`.
    pub fn press_words(component: &str, fault: Fault) -> String {
        let button = BUTTONS.iter().find(|(_, known)| *known == fault).map_or("", |(button, _)| button);
        format!("{button} {component}")
    }
}

impl Lab {
    /// Its picture. Without `show`, that highlights the objects that its situation and its goal name: unlike its
    /// solution, these do not give a hidden fault away. Its placeholders are not filled in.
    pub fn spotlight(&self) -> Spotlight {
        let mut targets = Vec::new();
        if self.framing.show.is_empty() {
            targets.extend(objects::of_text(&self.situation));
            targets.extend(objects::of_text(&self.goal));
        }

        targets.extend(focus::targets(&self.focus));
        self.framing.highlighting(targets)
    }

    /// The commands of each solution under `## Also right`.
    pub fn also_right(&self) -> Vec<String> {
        self.attempts.iter().filter(|attempt| attempt.is_right).map(|attempt| attempt.commands.clone()).collect()
    }

    /// The number of items in the goal; 1 for a goal without a list.
    pub fn items(&self) -> usize {
        let items = |block: &Block| if let Block::List { items, .. } = block { items.len() } else { 0 };
        self.goal.iter().map(items).sum::<usize>().max(1)
    }

    /// Begins the preparation with the setup and the solution of an earlier lab.
    ///
    /// # Errors
    /// That lab has another world, or its solution presses a button.
    pub fn continue_from(&mut self, earlier: &Self) -> Result<(), String> {
        let world = |lab: &Self| LabSetup { name: String::new(), steps: Vec::new(), ..lab.lab_setup.clone() };
        if world(self) != world(earlier) {
            return Err("`after` names a lab with another world".into());
        }
        if !earlier.placeholders.is_empty() {
            self.placeholders = format!("{},{}", self.placeholders, earlier.placeholders);
        }
        let mut steps = earlier.lab_setup.steps.clone();
        if self.lab_setup.etcd_release().is_some() {
            steps.retain(|step| !matches!(step, Preparation::Etcd(_)));
        }
        for step in &earlier.solution {
            let Move::Commands(text) = step else {
                return Err("`after` names a lab whose solution presses a button".into());
            };
            steps.push(Preparation::Script(text.clone()));
        }
        self.lab_setup.steps.splice(..0, steps);
        self.lab_setup.check()
    }

    /// Adds recorded keys to the beginning of the preparation. Each line consists of a key, a space and a value.
    pub fn load(&mut self, recorded: &str) {
        let script = format!(
            "while read -r key value; do etcdctl put \"$key\" \"$value\"; done <<'END_OF_DATA'\n{}\nEND_OF_DATA",
            recorded.trim_end()
        );
        self.lab_setup.steps.insert(0, Preparation::Script(script));
    }
}

/// Parses a lab; `path` is its path under `content/`.
///
/// # Errors
/// The first mistake, with its line.
pub fn parse_lab(path: &str, text: &str) -> Result<Lab, ParseError> {
    let text = normalize(text)?;
    let (front, body, first_line) = front::split(&text, &[&KEYS[..], &framing::KEYS].concat())?;
    let (number, slug) = number_and_name(path);
    let parsed = markdown::parse(body, first_line)?;
    let mut lab = Lab {
        slug: slug.to_string(),
        title: front.require("title")?,
        summary: front.require("summary")?,
        section: front.get("section").unwrap_or("Labs").to_string(),
        order: front.number("order", number)?,
        focus: front.list("focus"),
        framing: Framing::read(&front)?,
        exam: front.list("exam"),
        minutes: front.number("minutes", 0)?,
        level: front.get("level").unwrap_or_default().to_string(),
        note: front.get("note").map(str::to_string),
        placeholders: front.get("values").unwrap_or_default().to_string(),
        situation: Vec::new(),
        goal: Vec::new(),
        hints: Vec::new(),
        data: front.get("data").map(str::to_string),
        after: front.get("after").map(str::to_string),
        lab_setup: lab_setup(slug, &front)?,
        check: String::new(),
        solution: Vec::new(),
        explanation: Vec::new(),
        references: parsed.references,
        warnings: parsed.warnings,
        attempts: Vec::new(),
    };
    let unknown = |key: &str, value: &str| ParseError::new(front.line(key), format!("`{key}` cannot be `{value}`"));
    if let Some(id) = lab.exam.iter().find(|id| !exam::DOMAINS.iter().any(|domain| domain.id == id.as_str())) {
        return Err(unknown("exam", id));
    }
    if !lab.level.is_empty() && !exam::LEVELS.contains(&lab.level.as_str()) {
        return Err(unknown("level", &lab.level));
    }
    if !lab.placeholders.is_empty() {
        exam::Values::check(&lab.placeholders, body).map_err(|what| ParseError::new(front.line("values"), what))?;
    }
    let (before, parts) = sections::split(parsed.blocks);
    if !before.is_empty() {
        return Err(ParseError::new(first_line, "a lab begins with `## Situation`"));
    }
    // These two sections refer to the goal, which may come after them.
    let mut hint_blocks = Vec::new();
    let mut solution = (Vec::new(), first_line);
    for (part, first_line) in parts.into_iter().zip(parsed.section_lines) {
        match part.title.as_str() {
            "Situation" => lab.situation = part.body,
            "Goal" => lab.goal = part.body,
            "Hints" => hint_blocks = part.body,
            "Setup" => {
                let steps = preparation(&part.body).map_err(|what| ParseError::new(first_line, what))?;
                lab.lab_setup.steps.extend(steps);
            }
            "Check" => {
                let (check, judged) = goals::script(&script(&part.body));
                let items = lab.items();
                let not_judged = (1..=items).find(|item| !judged.contains(item));
                if let Some(item) = judged.iter().find(|item| **item > items).copied().or(not_judged)
                    && !judged.is_empty()
                {
                    let what =
                        format!("the goal has {items} items, and the check has to judge each: see `# goal {item}`");
                    return Err(ParseError::new(first_line, what));
                }
                let as_administrator =
                    lab.lab_setup.kubernetes.filter(|nodes| !nodes.is_plain()).map_or("", |_| AS_ADMINISTRATOR);
                lab.check = format!("{as_administrator}{check}");
            }
            "Explanation" => lab.explanation = part.body,
            "Solution" => solution = (part.body, first_line),
            title @ ("Also right" | "Wrong") => {
                let attempts = attempt::of_section(title, &part.body);
                lab.attempts.extend(attempts.map_err(|what| ParseError::new(first_line, what))?);
            }
            other => {
                let what = format!(
                    "unknown section `{other}`; a lab has Situation, Goal, Hints, Setup, Check, Solution, Explanation, Also right and Wrong"
                );
                return Err(ParseError::new(first_line, what));
            }
        }
    }

    let item_count = lab.items();
    let (solution_blocks, solution_line) = solution;
    lab.hints = hints::parse_groups(hint_blocks, item_count);
    lab.solution = hints::divide_solution(&Vec::from_iter(fences(&solution_blocks)), &mut lab.hints, item_count)
        .map_err(|what| ParseError::new(solution_line, what))?;

    let missing = [
        ("Situation", lab.situation.is_empty()),
        ("Goal", lab.goal.is_empty()),
        ("Check", lab.check.is_empty()),
        ("Solution", lab.solution.is_empty()),
    ];
    if lab.hints.is_empty() || lab.hints.iter().flat_map(|group| &group.hints).any(|hint| plain_text(hint).is_empty()) {
        return Err(ParseError::new(first_line, "a lab has hints, and each says something"));
    }
    match missing.iter().find(|(_, empty)| *empty) {
        Some((name, _)) => Err(ParseError::new(first_line, format!("the section `## {name}` is missing or empty"))),
        None => Ok(lab),
    }
}

/// The world described in the header; three members without TLS by default.
pub(crate) fn lab_setup(name: &str, front: &front::Front) -> Result<LabSetup, ParseError> {
    let refused = |key: &str, what: String| ParseError::new(front.line(key), what);
    let yes = |key: &str| match front.get(key) {
        None | Some("no") => Ok(false),
        Some("yes") => Ok(true),
        Some(other) => Err(refused(key, format!("`{key}` is `yes` or `no`, not `{other}`"))),
    };
    let mut flags = Vec::new();
    for flag in front.list("flags") {
        let Some((name, value)) = flag.split_once('=') else {
            return Err(refused("flags", format!("write a flag as `name=value`, not `{flag}`")));
        };
        flags.push((name.trim().to_string(), value.trim().to_string()));
    }
    let machines =
        front.get("machines").map(Nodes::plain).transpose().map_err(|why| refused("machines", why.into()))?;
    let kubernetes = match front.get("world") {
        None => machines,
        Some(_) if machines.is_some() => return Err(refused("world", "a lab has `world` or `machines`".into())),
        Some("kubernetes") => Some(Nodes::FEW),
        Some(SWITCHED_OFF) if name.starts_with(LabSetup::NOTE_PREFIX) => Some(Nodes::FEW),
        Some("ha") => Some(Nodes::HIGHLY_AVAILABLE),
        Some(other) => {
            let what = format!("`world` is `kubernetes`, `ha` or left out, not `{other}`");
            return Err(refused("world", what));
        }
    };
    let of_etcd = ["members", "tls", "mirror", "flags"].into_iter().find(|key| front.get(key).is_some());
    if let Some(key) = of_etcd.filter(|_| kubernetes.is_some()) {
        return Err(refused(key, format!("`{key}` is for worlds of etcd alone")));
    }

    let release = front.get("etcd").map(|name| EtcdRelease::requested(name, kubernetes.is_some()));
    let release = release.transpose().map_err(|what| refused("etcd", what))?;
    let ready = match front.get("world") {
        Some(SWITCHED_OFF) => Some(Preparation::SwitchedOff),
        _ => kubernetes.filter(|nodes| !nodes.is_plain()).map(kubernetes_ready),
    };

    let lab_setup = LabSetup {
        name: name.to_string(),
        members: if kubernetes.is_some() { 1 } else { u8::try_from(front.number("members", 3)?).unwrap_or(u8::MAX) },
        tls: yes("tls")?,
        mirror: yes("mirror")?,
        kubernetes,
        flags,
        steps: ready.into_iter().chain(release.map(Preparation::Etcd)).collect(),
    };
    lab_setup.check().map_err(|what| refused("members", what))?;
    Ok(lab_setup)
}

/// The first step of a world with these nodes.
pub(crate) fn kubernetes_ready(nodes: Nodes) -> Preparation {
    let names: Vec<String> = (0..nodes.count()).map(|node| nodes.name(node)).collect();
    Preparation::Script(KUBERNETES_READY.replace("{nodes}", &names.join(" ")))
}

/// The steps with which the world of a task or an incident begins: it is ready, has the current etcd, and this many
/// members are stopped.
pub(crate) fn first_steps(kubernetes: Option<Nodes>, stopped_members: u8) -> Vec<Preparation> {
    let mut steps: Vec<_> = kubernetes.map(kubernetes_ready).into_iter().collect();
    steps.push(Preparation::Etcd(EtcdRelease::CURRENT));
    steps.extend((0..stopped_members).map(|member| Preparation::Servers(format!("stop etcd-{member}"))));
    steps
}

/// The fences of a section, with their kinds and texts.
fn fences(blocks: &[Block]) -> impl Iterator<Item = (&str, &str)> {
    blocks.iter().filter_map(|block| match block {
        Block::Code { language, text } => Some((language.as_str(), text.as_str())),
        Block::Run(run) => Some(("sh", run.script.as_str())),
        _ => None,
    })
}

/// The code of a section, joined from all its fences.
pub(crate) fn script(blocks: &[Block]) -> String {
    fences(blocks).map(|(_, text)| text).collect::<Vec<_>>().join("\n")
}

fn lines(text: &str) -> impl Iterator<Item = &str> {
    text.lines().map(str::trim).filter(|line| !line.is_empty())
}

pub(crate) fn server_instructions(text: &str) -> impl Iterator<Item = Preparation> {
    lines(text).map(|line| Preparation::Servers(line.to_string()))
}

pub(crate) fn preparation(blocks: &[Block]) -> Result<Vec<Preparation>, String> {
    let mut steps = Vec::new();
    for (kind, text) in fences(blocks) {
        match kind {
            "sh" => steps.push(Preparation::Script(crate::functions::before(text))),
            "servers" => steps.extend(server_instructions(text)),
            other => return Err(format!("Setup has `sh` and `servers` fences, not `{other}`")),
        }
    }
    Ok(steps)
}

pub(crate) fn moves<'a>(fences: impl Iterator<Item = (&'a str, &'a str)>) -> Result<Vec<Move>, String> {
    let mut moves = Vec::new();
    for (kind, text) in fences {
        match kind {
            "sh" => moves.push(Move::Commands(text.to_string())),
            "press" => {
                for line in lines(text) {
                    moves.push(press(line).ok_or_else(|| format!("`{line}` is no button and component"))?);
                }
            }
            other => return Err(format!("Solution has `sh` and `press` fences, not `{other}`")),
        }
    }
    Ok(moves)
}

pub(crate) fn press(line: &str) -> Option<Move> {
    let (component, fault) =
        BUTTONS.iter().find_map(|(button, fault)| Some((line.strip_prefix(button)?.strip_prefix(' ')?, fault)))?;
    Some(Move::Press { component: component.to_string(), fault: *fault })
}
