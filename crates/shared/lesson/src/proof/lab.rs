//! The claims of a lab.

use calendar::micros::SECOND;

use super::{Action, Check, Claim};
use crate::Lab;
use crate::judge::{LAB_TIMEOUT, Model};
use protocol::comparison::Request;

/// The seeds of the worlds for a lab's own solution. A lab must not depend on which member wins an election.
pub const SEEDS: [u64; 2] = [1, 20_260_101];
/// How long a learner reads before the first command.
const READING: u64 = 10 * SECOND;

impl Lab {
    /// That the lab is unsolved at first and after waiting, and that its solution solves it. This is claimed twice: with
    /// the first values, and in another world with the values of the seed.
    pub fn claims(&self, seed: u64) -> Vec<Claim> {
        let mut again = self.drawn(Some(seed)).claims_in(SEEDS[1]);
        again.iter_mut().for_each(|claim| claim.words.push_str(", with another seed"));
        [self.drawn(None).claims_in(SEEDS[0]), again].concat()
    }

    /// The same in one world, for a lab whose values are drawn.
    pub fn claims_in(&self, seed: u64) -> Vec<Claim> {
        let check = Check::Goal(self.check.clone());
        let mut claims = Claim::unsolved(seed, self.lab_setup.clone(), &check, &[]);
        let actions = self.opening(seed).chain(self.solution.iter().map(Action::from));
        claims.push(Claim::solved(actions.collect(), &check, &[0, LAB_TIMEOUT]));
        claims
    }

    /// A claim for each of its other solutions.
    pub fn other_claims(&self, seed: u64) -> Vec<Claim> {
        let lab = self.drawn(Some(seed));
        let model = Box::new(lab.model());
        let claim = |at: usize| {
            let typed = [Action::Compare(Request::Begin), Action::Type(lab.attempts[at].commands.clone())];
            let actions = lab.opening(seed).chain(typed).collect();
            let claim = Claim::judged(&lab.attempts, at, actions, &Check::Goal(lab.check.clone()));
            Claim { model: Some(model.clone()), ..claim }
        };
        (0..lab.attempts.len()).map(claim).collect()
    }

    /// The right answers to a lab whose values are drawn.
    pub fn model(&self) -> Model {
        Model::of_lab(self.check.clone(), self.solution.clone(), self.also_right())
    }

    /// The actions that open its world, and let the time pass in which a learner reads.
    pub fn opening(&self, seed: u64) -> impl Iterator<Item = Action> {
        [Action::Open { seed, setup: self.lab_setup.clone() }, Action::Pass(READING)].into_iter()
    }
}
