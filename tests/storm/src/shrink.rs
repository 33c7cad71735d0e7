//! Shortens a storm while it still causes the same violation.

use crate::plan::Plan;
use crate::run::{Options, run};

/// The most storms to try.
const MOST_RUNS: usize = 150;

/// Reduces a plan to as few troubles and clients as are needed for a violation of `kind`. `None` if the plan itself
/// does not cause one.
pub fn shrink(plan: &Plan, options: &Options, kind: &str) -> Option<Plan> {
    let breaks = |plan: &Plan| run(plan, options).violation.is_some_and(|violation| violation.kind() == kind);
    if !breaks(plan) {
        return None;
    }
    let mut plan = plan.clone();
    let mut runs = 0;
    // Starts with large pieces, then repeats from the beginning, because something that was needed before may not be
    // needed any more.
    let mut piece = plan.troubles.len().max(1);
    loop {
        let mut shorter = false;
        let mut at = 0;
        while at < plan.troubles.len() && runs < MOST_RUNS {
            let mut tried = plan.clone();
            tried.troubles.drain(at..(at + piece).min(plan.troubles.len()));
            runs += 1;
            if breaks(&tried) {
                (plan, shorter) = (tried, true);
            } else {
                at += piece;
            }
        }
        let mut at = 0;
        while piece == 1 && at < plan.roles.len() && runs < MOST_RUNS {
            let mut tried = plan.clone();
            tried.roles.remove(at);
            runs += 1;
            if breaks(&tried) {
                (plan, shorter) = (tried, true);
            } else {
                at += 1;
            }
        }
        if piece == 1 && !shorter || runs >= MOST_RUNS {
            return Some(plan);
        }
        piece = (piece / 2).max(1);
    }
}
