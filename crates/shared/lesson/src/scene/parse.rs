//! Parses the fences `scene` and `experiment`.

use calendar::micros::SECOND;
use protocol::objects::TRAFFIC_RATE;
use protocol::{EtcdRelease, LabSetup, Nodes, Preparation};

use super::SETUP_ERRORS;
use super::{Act, Chart, Choice, Control, ControlKind, Goal, Position, Scene, SceneBlock, Side, Traffic, VALUE, Watch};
use crate::block::Block;
use crate::error::ParseError;
use crate::lab::{self, Move};
use crate::markdown::only_paragraph;
use crate::spotlight::{Spotlight, View, focus};
use crate::step::parse::{Markdown, Section, sections};
use crate::{functions, slugify};

/// The scenes that the fence `experiment` can name.
const EXPERIMENTS: [(&str, &str); 3] = [
    ("rollout", include_str!("experiments/rollout.txt")),
    ("raft", include_str!("experiments/raft.txt")),
    ("autoscaler", include_str!("experiments/autoscaler.txt")),
];

const SECTIONS: &str = "world, view, show, refuse, settings, scale, setup, compare, traffic, button, switch, off, \
                        slider, chart, watch, goal, solution, also right, wrong, result, speed or within";
const MAY_FAIL: &str = " (may fail)";
const WITHIN: u64 = 20 * SECOND;
/// The time that kube-proxy gets after a setup.
const SETTLING: &str = "sleep 2";

const ID_MAX: usize = 30;
const CONTROLS_MAX: usize = 12;
const POSITIONS_MAX: usize = 101;
const WORKERS_MAX: u16 = 4;
const RATE_MAX: u64 = 100;
const WITHIN_MAX: u64 = 3_600;

/// A scene whose sections are being read.
struct Draft {
    block: SceneBlock,
    world: LabSetup,
    /// The labels of both sides, and what only the second one's setup runs.
    comparison: Option<([String; 2], String)>,
    setup: Vec<String>,
    /// The lines of the solution and of the other ways, which can name later controls.
    solution: Option<(u32, String)>,
    also_right: Vec<(u32, String)>,
    wrong: Vec<(u32, String)>,
}

/// Parses the text of a `scene` fence, which begins at `line`.
pub(crate) fn scene(id: &str, text: &str, line: u32, markdown: &mut Markdown<'_>) -> Result<SceneBlock, ParseError> {
    if slugify(id) != id || id.is_empty() || id.len() > ID_MAX {
        return Err(ParseError::new(line, format!("begin with `scene an-id`, in at most {ID_MAX} characters")));
    }

    let scene = Scene { id: id.to_owned(), speed: 1_000, within: WITHIN, ..Scene::default() };
    let length = text.lines().count() as u32;
    let (caption, task, result, focus) = Default::default();
    let mut draft = Draft {
        block: SceneBlock { line, length, caption, task, result, focus, scene },
        world: world("kubernetes").map_err(|what| ParseError::new(line, what))?,
        comparison: None,
        setup: Vec::new(),
        solution: None,
        also_right: Vec::new(),
        wrong: Vec::new(),
    };

    for section in sections(text, line - 1) {
        draft.add(&section, markdown)?;
    }
    draft.finish()
}

/// Parses the text of an `experiment` fence: a line with its name, then the caption.
pub(crate) fn experiment(text: &str, line: u32, markdown: &mut Markdown<'_>) -> Result<SceneBlock, ParseError> {
    let (name, caption) = text.trim_end().split_once('\n').unwrap_or_default();
    let Some((name, sections)) = EXPERIMENTS.into_iter().find(|(known, _)| *known == name.trim()) else {
        let what = "an `experiment` is `rollout`, `raft` or `autoscaler`, with a caption below";
        return Err(ParseError::new(line, what));
    };
    scene(name, &format!("{caption}\n{sections}"), line + 1, markdown)
}

/// Names the clusters of a note's scenes, so that the console shows where one has come from.
pub(crate) fn place_in_note(slug: &str, body: &mut [Block]) -> Result<(), ParseError> {
    let mut ids = Vec::new();
    for block in body {
        let Block::Scene(block) = block else { continue };
        let Scene { id, sides, .. } = &mut block.scene;
        if ids.contains(id) {
            return Err(ParseError::new(block.line, "another scene has the same ID"));
        }
        ids.push(id.clone());

        let slug: String = slug.chars().take(ID_MAX).collect();
        sides.iter_mut().for_each(|side| side.world.name = format!("{}{slug}#scene-{id}", LabSetup::NOTE_PREFIX));
    }
    Ok(())
}

impl Draft {
    fn add(&mut self, section: &Section<'_>, markdown: &mut Markdown<'_>) -> Result<(), ParseError> {
        let (name, rest) = section.name.split_once(' ').unwrap_or((section.name, ""));
        let (rest, text) = (rest.trim(), section.text.trim());
        let (line, first_line) = (section.line, section.line + 1);

        match name {
            "" if text.is_empty() => return Err(ParseError::new(first_line, "a scene begins with its caption")),
            "" => self.block.caption = only_paragraph(markdown(text, first_line)?, first_line)?,
            "result" => self.block.result.extend(markdown(text, first_line)?),
            "goal" if !rest.is_empty() => self.block.task = only_paragraph(markdown(rest, line)?, line)?,
            _ => {}
        }
        self.add_setting(name, rest, text, first_line).map_err(|what| ParseError::new(line, what))
    }

    fn add_setting(&mut self, name: &str, rest: &str, text: &str, first_line: u32) -> Result<(), String> {
        let scene = &mut self.block.scene;
        let is_builtin_chart = name == "chart" && matches!(rest, "requests" | "pods");
        let is_one_line = matches!(
            name,
            "world" | "view" | "show" | "refuse" | "settings" | "scale" | "traffic" | "speed" | "within"
        ) || is_builtin_chart;
        let needs_rest = is_one_line || matches!(name, "compare" | "button" | "switch" | "slider" | "chart" | "goal");

        if needs_rest && rest.is_empty() {
            return Err(format!("the line `--- {name}` needs more words: see \"Scenes\" in the guide to writing"));
        }
        if is_one_line && !text.is_empty() {
            return Err(format!("write all of `--- {name}` in one line"));
        }

        match name {
            "" | "result" => {}
            "world" => self.world = world(rest)?,
            "view" => scene.spotlight.view = Some(focus::view(rest, first_line).map_err(|error| error.what)?),
            "show" => self.show(rest),
            "refuse" | "settings" | "scale" => scene.emphasis.add(name, rest, scene.spotlight.view.as_ref())?,
            "traffic" => scene.traffic = Some(traffic(rest)?),
            "speed" => scene.speed = speed(rest)?,
            "within" => scene.within = number(rest, 1, WITHIN_MAX, "seconds")? * SECOND,
            "chart" if is_builtin_chart => {
                scene.charts.push(if rest == "pods" { Chart::Pods } else { Chart::Requests })
            }

            "setup" | "compare" | "button" | "switch" | "off" | "slider" | "chart" | "watch" | "goal" | "solution"
            | "wrong" | "also"
                if text.is_empty() =>
            {
                return Err(format!("the section `{name}` needs lines below it"));
            }
            "setup" => self.setup.push(text.to_owned()),
            "compare" => {
                let (left, right) = rest.split_once('|').ok_or("write `--- compare Left label | Right label`")?;
                self.comparison = Some(([left, right].map(|label| label.trim().to_owned()), text.to_owned()));
            }
            "button" | "switch" | "slider" => scene.controls.push(control(name, rest, text)?),
            "off" => {
                let switch = scene.controls.last_mut().filter(|control| control.kind == ControlKind::Switch);
                switch.ok_or("`--- off` follows a `--- switch`")?.positions[0].acts = acts(text)?;
            }
            "chart" => scene.charts.push(chart(rest, text)?),
            "watch" => scene.watch = Some(Watch { label: rest.to_owned(), script: text.to_owned() }),
            "goal" => scene.goal = Some(Goal { check: functions::before(text), ..Goal::default() }),
            "solution" => self.solution = Some((first_line, text.to_owned())),
            "also" if rest == "right" => self.also_right.push((first_line, text.to_owned())),
            "wrong" => self.wrong.push((first_line, text.to_owned())),
            _ => return Err(format!("a scene has no section `{name}`; use {SECTIONS}")),
        }
        Ok(())
    }

    fn show(&mut self, words: &str) {
        let scene = &mut self.block.scene;
        for word in words.split([',', ' ']).filter(|word| !word.is_empty()) {
            match word {
                "raft" => scene.spotlight.view = Some(View::Raft),
                "keys" => scene.spotlight.view = Some(View::Keys),
                "labels" => scene.shows_labels = true,
                _ => self.block.focus.push(word.to_owned()),
            }
        }
    }

    fn finish(mut self) -> Result<SceneBlock, ParseError> {
        let line = self.block.line;
        self.add_sides();

        let scene = &mut self.block.scene;
        let usual = if scene.has_kubernetes() { View::Diagram } else { View::Raft };
        let view = scene.spotlight.view.take().or(Some(usual));
        scene.spotlight = Spotlight { view, ..Spotlight::about(focus::targets(&self.block.focus)) };
        is_complete(scene).map_err(|what| ParseError::new(line, what))?;

        let Some(goal) = scene.goal.take() else {
            let has_ways = self.solution.is_some() || !self.also_right.is_empty() || !self.wrong.is_empty();
            let is_stray = has_ways || !self.block.result.is_empty();
            let what = "`solution`, `also right`, `wrong` and `result` belong to a `--- goal`";
            return if is_stray { Err(ParseError::new(line, what)) } else { Ok(self.block) };
        };

        let solution = self.solution.ok_or_else(|| ParseError::new(line, "a goal needs a `--- solution`"))?;
        let solution = choices(scene, &solution)?;
        let wrong = self.wrong.iter().map(|way| choices(scene, way)).collect::<Result<_, _>>()?;
        let also_right = self.also_right.iter().map(|way| choices(scene, way)).collect::<Result<_, _>>()?;
        scene.goal = Some(Goal { solution, also_right, wrong, ..goal });
        Ok(self.block)
    }

    fn add_sides(&mut self) {
        let side = |label: &str, more: &str| {
            let mut world = LabSetup { name: format!("{}#scene", LabSetup::NOTE_PREFIX), ..self.world.clone() };
            let setup = self.setup.join("\n");
            let script = format!("set -e\n{{\n{setup}\n{more}\n{SETTLING}\n}} 2> {SETUP_ERRORS}\nrm {SETUP_ERRORS}");
            world.steps.push(Preparation::Script(script));
            Side { label: label.to_owned(), world }
        };

        self.block.scene.sides = match &self.comparison {
            Some(([left, right], more)) => vec![side(left, ""), side(right, more)],
            None => vec![side("", "")],
        };
    }
}

fn is_complete(scene: &Scene) -> Result<(), String> {
    scene.sides.iter().try_for_each(|side| side.world.check())?;

    if !(1..=CONTROLS_MAX).contains(&scene.controls.len()) {
        return Err(format!("a scene has 1 to {CONTROLS_MAX} buttons, switches and sliders"));
    }
    for (index, control) in scene.controls.iter().enumerate() {
        if control.positions[0].acts.is_empty() {
            return Err(format!("the switch `{}` needs a section `--- off` after its commands", control.label));
        }
        if scene.controls[..index].iter().any(|other| other.label == control.label) {
            return Err(format!("two controls have the label `{}`", control.label));
        }
    }

    match scene.spotlight.view {
        Some(View::Objects | View::Files | View::Inside(_) | View::None) => {
            return Err("a scene cannot have this view".into());
        }
        Some(View::Mechanism(_)) if !scene.has_kubernetes() => return Err("this view needs Kubernetes".into()),
        _ => {}
    }

    let is_diagram = scene.spotlight.view == Some(View::Diagram);
    if is_diagram && scene.spotlight.is_whole_cluster() {
        return Err("say what the scene shows, as in `--- show Service/shop Deployment/shop`".into());
    }
    Ok(())
}

/// `kubernetes 3`, `ha`, `etcd 5 heartbeat-interval=200`
fn world(words: &str) -> Result<LabSetup, String> {
    let (flags, words): (Vec<&str>, Vec<&str>) = words.split_whitespace().partition(|word| word.contains('='));
    let flags = flags.iter().filter_map(|flag| flag.split_once('='));
    let flags: Vec<_> = flags.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();

    let (members, kubernetes) = match (&words[..], flags.is_empty()) {
        (["etcd"], _) => (3, None),
        (["etcd", members], _) => (number(members, 1, 5, "members")? as u8, None),
        (["kubernetes"], true) => (1, Some(Nodes::FEW)),
        (["kubernetes", workers], true) => {
            (1, Some(Nodes::new(1, number(workers, 1, WORKERS_MAX.into(), "workers")? as u16)))
        }
        (["ha"], true) => (1, Some(Nodes::HIGHLY_AVAILABLE)),
        _ => return Err("the world is `kubernetes [WORKERS]`, `ha`, or `etcd [MEMBERS] [flag=value…]`".into()),
    };

    let ready = kubernetes.map(lab::kubernetes_ready);
    let steps = ready.into_iter().chain([Preparation::Etcd(EtcdRelease::CURRENT)]).collect();
    Ok(LabSetup { members, kubernetes, flags, steps, ..LabSetup::default() })
}

fn number(text: &str, least: u64, most: u64, unit: &str) -> Result<u64, String> {
    let number = text.parse().ok().filter(|number| (least..=most).contains(number));
    number.ok_or_else(|| format!("expected {least} to {most} {unit}, not `{text}`"))
}

/// `2` or `1/5`, in thousandths.
fn speed(text: &str) -> Result<u32, String> {
    Ok(match text.strip_prefix("1/") {
        Some(divisor) => 1_000 / number(divisor, 2, 100, "times as slow")? as u32,
        None => 1_000 * number(text, 1, 30, "times as fast")? as u32,
    })
}

/// `shop`, `team/shop 8`
fn traffic(words: &str) -> Result<Traffic, String> {
    let (service, rate) = match words.split_once(' ') {
        Some((service, rate)) => (service, number(rate.trim(), 0, RATE_MAX, "requests a second")?),
        None => (words, TRAFFIC_RATE),
    };
    let (namespace, service) = service.split_once('/').unwrap_or(("default", service));
    Ok(Traffic { namespace: namespace.to_owned(), service: service.to_owned(), rate })
}

/// `CPU use in %, limit 50`
fn chart(heading: &str, script: &str) -> Result<Chart, String> {
    let (label, limit) = match heading.rsplit_once(", limit ") {
        Some((label, limit)) => (label, Some(number(limit, 0, u32::MAX.into(), "as the limit")? as u32)),
        None => (heading, None),
    };
    Ok(Chart::Number { label: label.to_owned(), script: script.to_owned(), limit })
}

/// `Release`, `Probe = on`, `Period in seconds: 1..10 = 2 (may fail)`
fn control(kind: &str, heading: &str, text: &str) -> Result<Control, String> {
    let may_fail = heading.ends_with(MAY_FAIL);
    let heading = heading.trim_end_matches(MAY_FAIL);
    let (words, start) = heading.rsplit_once(" = ").map_or((heading, None), |(words, start)| (words, Some(start)));
    let position = |value: &str, acts| Position { value: value.to_owned(), acts };

    let (kind, label, positions) = match kind {
        "button" => (ControlKind::Button, heading, vec![position("", acts(text)?)]),
        "switch" => (ControlKind::Switch, words, vec![position("off", Vec::new()), position("on", acts(text)?)]),
        _ => {
            let example = "write `--- slider Replicas: 1..5 = 2`, or list the values, as in `64Mi 128Mi = 64Mi`";
            let (label, values) = words.rsplit_once(": ").filter(|_| start.is_some()).ok_or(example)?;
            if !text.contains(VALUE) {
                return Err(format!("the commands of a slider need `{VALUE}`"));
            }

            let at = |value: String| Ok(position(&value, acts(&text.replace(VALUE, &value))?));
            (ControlKind::Slider, label, slider_values(values)?.into_iter().map(at).collect::<Result<_, String>>()?)
        }
    };

    let start = match start.filter(|_| kind != ControlKind::Button) {
        Some(start) => positions.iter().position(|it| it.value == start).ok_or(format!("it has no value `{start}`"))?,
        None => 0,
    };
    Ok(Control { label: label.to_owned(), kind, positions, start, may_fail })
}

fn slider_values(words: &str) -> Result<Vec<String>, String> {
    let mut values = Vec::new();
    for word in words.split_whitespace() {
        let range =
            word.split_once("..").and_then(|(first, last)| Some(first.parse::<u32>().ok()?..=last.parse().ok()?));
        match range {
            Some(range) => values.extend(range.take(POSITIONS_MAX + 1).map(|value| value.to_string())),
            None => values.push(word.to_owned()),
        }

        if values.len() > POSITIONS_MAX {
            break;
        }
    }

    let fits = (2..=POSITIONS_MAX).contains(&values.len());
    if fits { Ok(values) } else { Err(format!("a slider has 2 to {POSITIONS_MAX} values")) }
}

/// A line that begins with `@` is done to the cluster from outside. The lines between them are scripts.
fn acts(text: &str) -> Result<Vec<Act>, String> {
    let mut acts = Vec::new();
    for line in text.lines() {
        match (line.strip_prefix('@'), acts.last_mut()) {
            (Some(words), _) => acts.push(outside_act(words.trim())?),
            (None, Some(Act::Run(script))) => script.extend(["\n", line]),
            (None, _) if line.trim().is_empty() => {}
            (None, _) => acts.push(Act::Run(line.to_owned())),
        }
    }
    Ok(acts)
}

fn outside_act(line: &str) -> Result<Act, String> {
    if let Some(Move::Press { component, fault }) = lab::press(line) {
        return Ok(Act::Press { component, fault });
    }

    match line.split_whitespace().collect::<Vec<_>>()[..] {
        [verb @ ("Cut" | "Repair"), one, other] => {
            Ok(Act::Link { one: one.to_owned(), other: other.to_owned(), is_cut: verb == "Cut" })
        }
        ["Traffic", service, rate] => traffic(&format!("{service} {rate}")).map(Act::Traffic),
        _ => Err(format!(
            "there is no `@{line}`; use Kill, Stop, Restart, Pause, Resume, Cut off or Reconnect with a component, \
             Cut or Repair with two members, or Traffic with a Service and a rate"
        )),
    }
}

/// Reads one choice from each line.
fn choices(scene: &Scene, (first_line, text): &(u32, String)) -> Result<Vec<Choice>, ParseError> {
    let choice = |(line, words): (u32, &str)| {
        scene.choices().find(|choice| scene.words(*choice) == words.trim()).ok_or_else(|| {
            let what = "write the label of a button, or `Label: value` for a switch or a slider";
            ParseError::new(line, format!("no control fits `{words}`: {what}"))
        })
    };
    (*first_line..).zip(text.lines()).filter(|(_, words)| !words.trim().is_empty()).map(choice).collect()
}
