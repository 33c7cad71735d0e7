//! Draws the tasks of an exam.

use super::{DOMAINS, Domain, Pool, Task, mix};

/// A task in an exam.
pub struct Drawn<'a> {
    pub task: &'a Task,
    /// The domain for which it was drawn.
    pub domain: &'static Domain,
    /// The seed of its values.
    pub seed: u64,
}

/// Draws `count` tasks of an exam, such as `CKA`, from each domain in proportion to its weight. `seen` has the names and
/// seeds of the tasks in earlier exams, oldest first. A task only comes again when its domain has no task that you have
/// not seen for longer, and then has other values.
pub fn draw<'a>(
    pool: &'a Pool,
    exam: &str,
    is_hard: bool,
    count: usize,
    seed: u64,
    seen: &[(&str, u64)],
) -> Vec<Drawn<'a>> {
    let last_seen = |task: &Task| seen.iter().rposition(|(slug, _)| *slug == task.slug);
    let mut drawn: Vec<Drawn<'a>> = Vec::new();
    for _ in 0..count {
        let best = |domain: &'static Domain| {
            let is_free =
                |task: &&Task| task.is_hard == is_hard && drawn.iter().all(|other| other.task.slug != task.slug);
            let free = pool.tasks.iter().filter(|task| task.domains.iter().any(|id| id == domain.id)).filter(is_free);
            Some((domain, free.min_by_key(|task| (last_seen(task), mix(seed, &task.slug)))?))
        };
        let lack = |domain: &Domain| {
            let has = drawn.iter().filter(|other| other.domain.id == domain.id).count();
            i64::from(domain.weight) * count as i64 - 100 * has as i64
        };
        let candidates = DOMAINS.iter().filter(|domain| domain.exam == exam).filter_map(best);
        let Some((domain, task)) = candidates.max_by_key(|(domain, _)| (lack(domain), mix(seed, domain.id))) else {
            break;
        };
        let fresh = task.fresh_seed(mix(!seed, &task.slug), last_seen(task).map(|at| seen[at].1));
        // The order of the tasks does not show their domains.
        let at = (mix(seed, &format!("place of {}", task.slug)) % (drawn.len() as u64 + 1)) as usize;
        drawn.insert(at, Drawn { task, domain, seed: fresh });
    }
    drawn
}
