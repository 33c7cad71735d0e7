//! Proves the tasks of the mock exam. As on the site, a cluster is scored after it has settled.

use super::{SECOND, open, solve, transcript};
use lesson::Move;
use lesson::exam::{Pool, SETTLE, Task};

/// How long a task must stay without points if you do nothing.
const WAIT: u64 = 300 * SECOND;

/// Proves a task and its other solutions, each with other values. Returns why the wrong ones are rejected.
pub(super) fn prove(pool: &Pool, task: &Task, seed: u64) -> Result<String, String> {
    let world =
        |seed| open(seed, &pool.world(task, seed, task.slug.clone())).map_err(|what| format!("seed {seed}: {what}"));
    let mut waiting = world(seed)?;
    for pause in [SETTLE, WAIT] {
        waiting.run_until(waiting.now() + pause);
        let misses = task.misses(&waiting.check(&pool.check(task, seed)).says);
        if let Some(at) = misses.iter().position(|miss| miss.as_deref().is_none_or(str::is_empty)) {
            return Err(format!("seed {seed}: without any work, goal {} is reached or has no reason", at + 1));
        }
    }
    let others = task.attempts.iter().map(|attempt| (attempt.is_right, &attempt.about[..], &attempt.commands));
    let mut reasons = Vec::new();
    for (more, (is_right, about, commands)) in (0..).zip([(true, "Its own.", &task.solution)].into_iter().chain(others))
    {
        let seed = seed.wrapping_add(more);
        let mut solving = world(seed)?;
        solve(&mut solving, &[Move::Commands(task.values(seed).fill(commands))])?;
        solving.run_until(solving.now() + SETTLE);
        let miss = task.misses(&solving.check(&pool.check(task, seed)).says).into_iter().flatten().next();
        invariants::check(&mut solving).map_err(|what| format!("seed {seed} ({about}): {what}"))?;
        let problem = match (is_right, miss) {
            (true, None) => continue,
            (false, Some(reason)) => {
                reasons.push(reason);
                continue;
            }
            (true, Some(reason)) => format!("a right solution is rejected ({about}): {reason}"),
            (false, None) => format!("a wrong solution is accepted ({about})"),
        };
        return Err(format!("seed {seed}: {problem}\n{}", transcript(&mut solving)));
    }
    Ok(format!("rejects: {}", reasons.join(" | ")))
}
