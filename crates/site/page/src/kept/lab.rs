//! A lab's session keeps its goal and its check, beside its world and its values.

use crate::route::FOREIGN;
use lesson::{Move, data::LabData, exam::Values, judge::Model};
use protocol::{LabSetup, Preparation, Session};

/// What a lab asks for, with its values filled in.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Goal {
    /// As plain text.
    pub items: Vec<String>,
    pub check: String,
}

impl Goal {
    fn published(lab: &LabData, values: &Values) -> Self {
        Self { items: lab.items.iter().map(|item| values.fill(item)).collect(), check: values.fill(&lab.check) }
    }

    /// The goal with which a session began; `None` if it is from a link or an earlier release.
    pub fn kept_in(setup: &LabSetup) -> Option<Self> {
        setup.steps.iter().find_map(|step| match step {
            Preparation::Goal { items, check } if !items.is_empty() && !check.is_empty() => {
                Some(Self { items: items.clone(), check: check.clone() })
            }
            _ => None,
        })
    }

    /// Adds the goal to the world of a new session, unless that is at its limits.
    pub fn keep_in(self, setup: &mut LabSetup) {
        setup.steps.push(Preparation::Goal { items: self.items, check: self.check });
        if setup.check().is_err() {
            setup.steps.pop();
        }
    }
}

/// The world for a new session of a lab, with the values of a seed or else the first ones.
pub fn new_world(lab: &LabData, seed: Option<u64>) -> LabSetup {
    let values = Values::of_lab(&lab.placeholders, seed);
    let mut world = values.fill_setup(lab.setup.clone());

    // An author wants an edited check to apply at once.
    if world.name != FOREIGN {
        Goal::published(lab, &values).keep_in(&mut world);
    }
    world
}

/// A seed for a new session of a lab. If the open session is an attempt at the same lab, it gives other values.
pub fn next_seed(lab: &LabData, open: &Session, random: u64) -> u64 {
    match open.lab.as_ref().filter(|world| world.name == lab.setup.name) {
        Some(world) => Values::of_session(&lab.placeholders, world).seed_unlike(&lab.placeholders, random),
        None => random,
    }
}

/// How a session differs from the lab that the site has now.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outdated {
    /// The lab has another world or other items.
    Goal,
    /// The session reads objects from etcd as JSON, not as Protobuf.
    Encoding,
}

/// A lab as it applies to the open session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Version {
    pub values: Values,
    /// The items to show, and the check to run.
    pub goal: Goal,
    pub outdated: Option<Outdated>,
}

impl Version {
    /// If the open session belongs to something else, this is the published lab with its first values.
    pub fn new(lab: &LabData, open: &Session) -> Self {
        let Some(world) = open.lab.as_ref().filter(|world| world.name == lab.setup.name) else {
            let values = Values::of_lab(&lab.placeholders, None);
            return Self { goal: Goal::published(lab, &values), values, outdated: None };
        };

        let values = Values::of_session(&lab.placeholders, world);
        let mut goal = Goal::published(lab, &values);
        if let Some(kept) = Goal::kept_in(world) {
            goal.check = kept.check;
        }

        match outdated_goal(world, &values.fill_setup(lab.setup.clone()), &goal.items) {
            _ if open.reads_objects_as_json() => Self { values, goal, outdated: Some(Outdated::Encoding) },
            Some(kept) => Self { values, goal: kept, outdated: Some(Outdated::Goal) },
            None => Self { values, goal, outdated: None },
        }
    }
}

/// The solutions of a lab with the values and the check of a version.
pub fn model(lab: &LabData, version: &Version) -> Model {
    let mut solution = lab.solution.clone();
    for Move::Commands(text) | Move::Press { component: text, .. } in &mut solution {
        *text = version.values.fill(text);
    }
    let also_right = lab.also_right.iter().map(|commands| version.values.fill(commands)).collect();
    Model::of_lab(version.goal.check.clone(), solution, also_right)
}

/// The goal of a session whose lab now has another world or other items. A new check alone changes nothing that you read.
pub fn outdated_goal(session: &LabSetup, current: &LabSetup, current_items: &[String]) -> Option<Goal> {
    let world = |setup: &LabSetup| {
        let mut world = setup.clone();
        world.steps.retain(|step| !matches!(step, Preparation::Values(_) | Preparation::Goal { .. }));
        // With nodes, a session that names no release has the same etcd.
        world.steps.retain(|step| setup.kubernetes.is_none() || !matches!(step, Preparation::Etcd(_)));
        world
    };
    Goal::kept_in(session).filter(|goal| goal.items != current_items || world(session) != world(current))
}
