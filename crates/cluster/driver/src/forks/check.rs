//! Checks whether a lab's goal is reached. A check runs in a fork of the world, so it changes nothing.

use calendar::micros::SECOND;
use machine_api::Job;
use protocol::Verdict;
use world::World;

/// The world time a check may take, in microseconds. A client that reaches no server gives up after five seconds, and a
/// check makes several requests.
const LIMIT: u64 = 60 * SECOND;
/// The number of budget checks before a check is aborted. This ends a check that loops without letting time pass.
pub(crate) const TURNS: u32 = 1_000;
/// The most characters of a check's output that are shown.
const SAYS_MAX: usize = 1_000;

/// A running check.
pub(crate) struct Check {
    pub fork: World,
    pub job: Box<dyn Job>,
    /// The world time at which it is aborted.
    limit: u64,
    turns: u32,
    /// The most characters of its output that the verdict contains.
    pub says_max: usize,
}

/// Runs a check in a fork of this world. Exit code 0 means that the goal is reached; standard output tells the
/// learner what is missing.
pub fn check(world: &World, script: &str) -> Verdict {
    let mut check = Check::start(world, script);
    check.advance().unwrap_or_else(|| check.verdict())
}

impl Check {
    /// Starts a check of the current world.
    pub fn start(world: &World, script: &str) -> Self {
        // A script cannot find out what has happened before it began.
        let failed = world.failed_visits();
        let failed = failed.or_else(|| Some(world.cluster().cash_register()?.sales().lost));
        let mut lines: String = failed.map(|failed| format!("FAILED_REQUESTS={failed}\n")).unwrap_or_default();
        let reckless = world.postmortem().and_then(|it| it.side_effects.into_iter().find(|effect| effect.is_reckless));
        lines.extend(reckless.map(|effect| format!("RECKLESS='{}'\n", effect.finding.text.replace('\'', "’"))));
        lines.push_str(&world.broken_link_for(script));
        Self::in_fork(world.fork(), &(lines + script))
    }

    /// Starts a script in a fork.
    pub fn in_fork(mut fork: World, script: &str) -> Self {
        let job = fork.begin(script);
        Self { limit: fork.now() + LIMIT, fork, job, turns: TURNS, says_max: SAYS_MAX }
    }

    /// Runs the check to its end; `None` while it waits for the code of a program.
    pub fn advance(&mut self) -> Option<Verdict> {
        let Self { fork, job, limit, turns, .. } = self;
        let mut in_time = || {
            *turns = turns.saturating_sub(1);
            *turns > 0
        };
        while job.code().is_none() && fork.now() < *limit {
            let next = fork.next_event().unwrap_or(*limit).clamp(fork.now(), *limit);
            if !fork.advance(next, &mut in_time) {
                if fork.is_fetching() {
                    return None;
                }
                break;
            }
        }
        Some(self.verdict())
    }

    /// How much of its budget it has used.
    pub fn turns_taken(&self) -> u32 {
        TURNS - self.turns
    }

    fn verdict(&self) -> Verdict {
        let says = String::from_utf8_lossy(&self.job.stdout()).trim().chars().take(self.says_max).collect();
        match self.job.code() {
            Some(code) => Verdict { reached: code == 0, says },
            None => Verdict {
                reached: false,
                says: "The check did not finish, because the cluster does not respond.".into(),
            },
        }
    }
}
