//! Scenes: figures that you control, each on a cluster of its own. `content/README.md` describes their Markdown.

mod emphasis;
pub(crate) mod html;
pub(crate) mod parse;

use protocol::{Fault, LabSetup};
use serde::{Deserialize, Serialize};

use crate::block::{Block, Inline};
use crate::spotlight::Spotlight;

pub use emphasis::{Emphasis, Refusal};
pub use html::{STILL, still_marker};

/// The file with the errors of a setup. It only remains if the setup has not come to its end.
pub const SETUP_ERRORS: &str = "/tmp/.scene-setup";
/// What a slider's commands have in the place of its value.
const VALUE: &str = "{{value}}";
const NAMES_MAX: usize = 5;

/// A scene with its texts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SceneBlock {
    /// The line at which it begins in the file, and how many it has.
    pub line: u32,
    pub length: u32,
    pub caption: Vec<Inline>,
    /// The words of its goal; empty without one.
    pub task: Vec<Inline>,
    /// What you read once the goal is reached.
    pub result: Vec<Block>,
    /// The words of its `show` that name parts and objects.
    pub focus: Vec<String>,
    pub scene: Scene,
}

/// What it takes to run a scene.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Scene {
    /// Unique on its page.
    pub id: String,
    /// One cluster, or two that stand side by side.
    pub sides: Vec<Side>,
    pub spotlight: Spotlight,
    pub emphasis: Emphasis,
    /// Whether pods show their address and their label.
    pub shows_labels: bool,
    /// The requests that visitors send from the start.
    pub traffic: Option<Traffic>,
    pub controls: Vec<Control>,
    pub charts: Vec<Chart>,
    pub watch: Option<Watch>,
    pub goal: Option<Goal>,
    /// The speed of the clock, in thousandths of real time.
    pub speed: u32,
    /// How long the effect of a control can take, in microseconds of world time.
    pub within: u64,
}

/// A cluster of a scene.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Side {
    /// Empty if there is only one.
    pub label: String,
    pub world: LabSetup,
}

/// Steady requests to a Service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Traffic {
    pub namespace: String,
    pub service: String,
    /// Requests a second; 0 ends them.
    pub rate: u64,
}

/// A button, a switch or a slider.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Control {
    pub label: String,
    pub kind: ControlKind,
    /// A button has one; a switch has `off` and `on`.
    pub positions: Vec<Position>,
    /// The index of the position that the setup has brought about.
    pub start: usize,
    /// Whether an error can be the point of its commands.
    pub may_fail: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ControlKind {
    Button,
    Switch,
    Slider,
}

/// A value of a control, and what choosing it does.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Position {
    pub value: String,
    pub acts: Vec<Act>,
}

/// Something that a control does.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Act {
    /// Commands for the console.
    Run(String),
    /// A button of the diagram: see [`crate::step::press_targets`].
    Press {
        component: String,
        fault: Fault,
    },
    /// Cuts the network between two members, or repairs it.
    Link {
        one: String,
        other: String,
        is_cut: bool,
    },
    Traffic(Traffic),
}

/// A figure over time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Chart {
    /// The visitors' requests, answered and failed.
    Requests,
    /// The pods in the picture, ready and not.
    Pods,
    /// The number that a script prints, with a line at a limit.
    Number { label: String, script: String, limit: Option<u32> },
}

/// A script whose current output is shown.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Watch {
    /// If it is empty, the script is shown instead.
    pub label: String,
    pub script: String,
}

/// What you are to bring about.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Goal {
    /// A script like the check of a lab.
    pub check: String,
    pub solution: Vec<Choice>,
    /// Other ways that may reach it, which the search of orders would otherwise report.
    pub also_right: Vec<Vec<Choice>>,
    /// Ways that must not reach it.
    pub wrong: Vec<Vec<Choice>>,
}

/// A use of a control: its index, and that of a position.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Choice {
    pub control: usize,
    pub position: usize,
}

impl Scene {
    /// A choice as a solution has it: `Release`, `Probe: on`.
    pub fn words(&self, Choice { control, position }: Choice) -> String {
        let control = &self.controls[control];
        match control.kind {
            ControlKind::Button => control.label.clone(),
            _ => format!("{}: {}", control.label, control.positions[position].value),
        }
    }

    /// Every use of every control.
    pub fn choices(&self) -> impl Iterator<Item = Choice> {
        let of_control = |(control, it): (usize, &Control)| {
            (0..it.positions.len()).map(move |position| Choice { control, position })
        };
        self.controls.iter().enumerate().flat_map(of_control)
    }

    /// The commands that a reader can get to see.
    pub fn scripts(&self) -> impl Iterator<Item = &str> {
        let last_positions = self.controls.iter().filter_map(|control| control.positions.last());
        let acts = last_positions.flat_map(|position| &position.acts);
        acts.filter_map(|act| if let Act::Run(script) = act { Some(script.as_str()) } else { None })
    }

    pub fn has_kubernetes(&self) -> bool {
        self.sides.iter().any(|side| side.world.kubernetes.is_some())
    }
}

impl Control {
    /// Whether it is a slider whose values are a few names. They get a button each, because a track would hide them.
    pub fn has_names(&self) -> bool {
        let is_name = |position: &Position| position.value.starts_with(char::is_alphabetic);
        self.kind == ControlKind::Slider && self.positions.len() <= NAMES_MAX && self.positions.iter().all(is_name)
    }
}

impl Act {
    /// What it does, as a command or in a few words.
    pub fn words(&self) -> String {
        match self {
            Self::Run(script) => script.clone(),
            Self::Press { component, fault } => crate::Move::press_words(component, *fault),
            Self::Link { one, other, is_cut: true } => format!("Cut the link between {one} and {other}"),
            Self::Link { one, other, is_cut: false } => format!("Repair the link between {one} and {other}"),
            Self::Traffic(Traffic { service, rate: 0, .. }) => format!("Send no more requests to {service}"),
            Self::Traffic(Traffic { service, rate, .. }) => format!("Requests to {service}: {rate} a second"),
        }
    }
}

/// The scenes among some blocks, in order.
pub fn all_in(blocks: &[Block]) -> impl Iterator<Item = &SceneBlock> {
    blocks.iter().filter_map(|block| if let Block::Scene(scene) = block { Some(&**scene) } else { None })
}
