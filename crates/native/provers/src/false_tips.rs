//! With `KUBARIUM_PROVE_TIPS=1`, the provers also check that no successful command of a solution or a note gets a tip.

use machine_api::tips::LineState;
use protocol::help::Tip;
use world::{Tact, World};

/// The lines with which the content makes a mistake on purpose.
const ON_PURPOSE: &str = include_str!("mistakes-on-purpose.txt");

/// Collects the tips of successful lines, each soon after it has ended.
pub struct FalseTips {
    tact: Tact,
    examined: Vec<u64>,
    problems: Vec<String>,
}

impl FalseTips {
    pub fn is_turned_on() -> bool {
        std::env::var_os("KUBARIUM_PROVE_TIPS").is_some()
    }

    /// Like [`FalseTips::new`]; `None` unless the check is turned on.
    pub fn watch(world: &World, tact: Tact) -> Option<Self> {
        Self::is_turned_on().then(|| Self::new(world, tact))
    }

    /// Begins after the lines that a world has run so far.
    pub fn new(world: &World, tact: Tact) -> Self {
        let examined = world.typed_lines(0).iter().map(|line| line.id).collect();
        Self { tact, examined, problems: Vec::new() }
    }

    pub fn examine(&mut self, world: &World) {
        for line in world.typed_lines(0) {
            if line.state != LineState::Ended(0) || self.examined.contains(&line.id) {
                continue;
            }

            self.examined.push(line.id);
            if !ON_PURPOSE.lines().any(|intended| intended == line.text) {
                // A note shows failing objects on purpose, but a solution has no fault of its own.
                let is_false = |tip: &Tip| self.tact == Tact::Exercise || tip.explanation.is_none();
                let tips = world.tips(line.id, self.tact).into_iter().flatten().filter(is_false);
                self.problems.extend(tips.map(|tip| format!("{} succeeds, but gets a tip: {}", line.text, tip.text)));
            }
        }
    }

    /// # Errors
    /// Lists the tips since the last call.
    pub fn check(&mut self) -> Result<(), String> {
        let problems = std::mem::take(&mut self.problems);
        if problems.is_empty() { Ok(()) } else { Err(problems.join("\n")) }
    }
}
