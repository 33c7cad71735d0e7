//! The claims of an exam task. As on the site, a cluster is scored after it has settled.

use super::{Action, Check, Claim};
use crate::exam::{Pool, SETTLE, Task};

impl Pool {
    /// That a task earns no point without work, and that its solutions are judged correctly, each with other values.
    pub fn claims(&self, task: &Task, seed: u64) -> Vec<Claim> {
        let world = |seed| self.world(task, seed, task.slug.clone());
        let check = |seed| Check::Scored(self.check(task, seed), task.goals.len());
        let actions = |seed, commands: &str| {
            let typed = Action::Type(task.typed(commands, seed));
            vec![Action::Open { seed, setup: world(seed) }, typed, Action::Pass(SETTLE)]
        };
        let mut claims = Claim::unsolved(seed, world(seed), &check(seed), &Vec::from_iter(1..=task.goals.len()));
        claims[0].actions.push(Action::Pass(SETTLE));
        claims.push(Claim::solved(actions(seed, &task.solution), &check(seed), &[0]));
        for (at, attempt) in task.attempts.iter().enumerate() {
            let seed = seed.wrapping_add(at as u64 + 1);
            claims.push(Claim::judged(&task.attempts, at, actions(seed, &attempt.commands), &check(seed)));
        }
        claims
    }
}
