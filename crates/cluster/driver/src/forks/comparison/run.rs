//! Types commands, presses buttons and runs checks in a fork, within limits of time and work.

use crate::forks::bench::{PRESS_PAUSE, STRIDE, TERMINAL, TYPE_LIMIT, until_prompt};
use crate::forks::check::Check;
use calendar::micros::SECOND;
use machine_api::disks::RestoreStep;
use protocol::comparison::Failure;
use protocol::objects::Packed;
use protocol::record::LineRecord;
use protocol::{Fault, Input, Verdict, press_targets};
use std::collections::VecDeque;
use world::{Operation, World};

/// The budget of a whole run, in turns. Each piece of work takes one, and so does each look at the budget, also within a
/// check. Waiting for code takes none, so a slow line changes no result.
const TURNS: u32 = 20_000;
/// How long a goal has to last, and the budget checks after which a very busy cluster has had enough time.
const LASTING: u64 = 10 * SECOND;
const LASTING_TURNS: u32 = 64;

/// One thing to do in a fork.
pub(super) enum Work {
    /// Stops these members, and starts all units that were running when the world was forked.
    RestartUnits(Vec<String>),
    Type(String),
    Press {
        target: String,
        fault: Fault,
    },
    Pass(u64),
    /// Lets the time pass for which a goal has to last.
    Last,
    /// Waits until a check passes. Each check forks the world, so the pauses between them double.
    Reach {
        check: String,
        waited: u64,
        timeout: u64,
    },
    /// Takes the records of the lines, and ends their programs.
    LeaveShell,
    /// Runs a check once, for [`Run::verdict`].
    Check(String),
}

/// What the current work waits for.
enum Wait {
    Nothing,
    Units,
    Time(u64),
    Lasting {
        until: u64,
        turns: u32,
    },
    /// With the times of the next and of the last look at it.
    Prompt {
        next: u64,
        limit: u64,
    },
    /// With the work that follows if the check fails.
    Goal {
        check: Box<Check>,
        again: Option<[Work; 2]>,
    },
    Verdict(Box<Check>),
}

/// A fork, and the work that is left in it.
pub(super) struct Run {
    pub world: World,
    works: VecDeque<Work>,
    wait: Wait,
    turns: u32,
    /// Whether it has last stopped because the code of a program is loading.
    pub is_fetching: bool,
    pub output: String,
    pub lines: Vec<LineRecord>,
    pub verdict: Option<Verdict>,
}

impl Run {
    pub fn new(world: World, works: impl IntoIterator<Item = Work>) -> Box<Self> {
        Box::new(Self {
            world,
            works: works.into_iter().collect(),
            wait: Wait::Nothing,
            turns: TURNS,
            is_fetching: false,
            output: String::new(),
            lines: Vec::new(),
            verdict: None,
        })
    }

    /// Continues as long as `in_time` returns true; `None` until all work is done, or one piece has failed.
    pub fn advance(&mut self, in_time: &mut dyn FnMut() -> bool) -> Option<Result<(), Failure>> {
        loop {
            let mut turns = self.turns;
            let outcome = self.finish_waiting(&mut || {
                turns = turns.saturating_sub(1);
                turns > 0 && in_time()
            });
            self.turns = turns.saturating_sub(self.turns_of_check(outcome.is_some()));

            let is_stopped_by_budget = matches!(self.wait, Wait::Time(_) | Wait::Lasting { .. } | Wait::Prompt { .. });
            self.is_fetching = outcome.is_none() && (!is_stopped_by_budget || self.world.is_fetching());
            if self.turns == 0 {
                return Some(Err(Failure::OutOfWork));
            }
            if let Err(failure) = outcome? {
                return Some(Err(failure));
            }

            self.wait = Wait::Nothing;
            let Some(work) = self.works.pop_front() else { return Some(Ok(())) };
            self.turns -= 1;
            self.wait = self.start(work);
        }
    }

    /// The turns that the current check has taken, once it has ended.
    fn turns_of_check(&self, has_ended: bool) -> u32 {
        match &self.wait {
            Wait::Goal { check, .. } | Wait::Verdict(check) if has_ended => check.turns_taken(),
            _ => 0,
        }
    }

    fn start(&mut self, work: Work) -> Wait {
        let world = &mut self.world;
        let now = world.now();
        match work {
            Work::RestartUnits(members) => {
                for member in members {
                    world.operate(&Operation::Stop(member));
                }
                Wait::Units
            }
            Work::Type(text) => {
                world.apply(&Input::Submit { terminal: TERMINAL, text });
                Wait::Prompt { next: now + STRIDE, limit: now + TYPE_LIMIT }
            }
            Work::Press { target, fault } => {
                for component in press_targets(&target, fault, &world.members()) {
                    world.apply(&Input::Fault { component, fault });
                }
                Wait::Time(now + PRESS_PAUSE)
            }
            Work::Pass(time) => Wait::Time(now + time),
            Work::Last => Wait::Lasting { until: now + LASTING, turns: LASTING_TURNS },
            Work::Reach { check, waited, timeout } => {
                let pause = waited.max(2 * SECOND).min(timeout.saturating_sub(waited));
                let running = Box::new(Check::in_fork(world.fork(), &check));
                let again = [Work::Pass(pause), Work::Reach { check, waited: waited + pause, timeout }];
                Wait::Goal { check: running, again: (pause > 0).then_some(again) }
            }
            Work::LeaveShell => {
                self.lines = world.machine().line_records(&[]);
                *world = world.fork();
                Wait::Nothing
            }
            Work::Check(check) => Wait::Verdict(Box::new(Check::in_fork(world.fork(), &check))),
        }
    }

    /// How the current work has ended; `None` if it has not.
    fn finish_waiting(&mut self, in_time: &mut dyn FnMut() -> bool) -> Option<Result<(), Failure>> {
        match &mut self.wait {
            Wait::Nothing => {}
            Wait::Units => {
                let start = Packed::of(&RestoreStep::Start { has_kubelet: false });
                self.world.machine_mut().restore_disks(start).then_some(())?;
            }
            Wait::Time(time) => self.world.advance(*time, in_time).then_some(())?,
            Wait::Lasting { until, turns } => {
                let has_arrived = self.world.advance(*until, &mut || {
                    *turns = turns.saturating_sub(1);
                    *turns > 0 && in_time()
                });
                (has_arrived || *turns == 0).then_some(())?;
            }
            Wait::Prompt { next, limit } => {
                let outcome = match until_prompt(&mut self.world, next, *limit, in_time)? {
                    Ok(outcome) => outcome,
                    Err(failure) => return Some(Err(Failure::Unfinished(failure.reason))),
                };
                let printed = outcome.console.into_iter().filter(|chunk| chunk.stream.is_output());
                self.output.extend(printed.map(|chunk| chunk.text));
            }
            Wait::Goal { check, again } => {
                let Verdict { reached, says } = check.advance()?;
                if !reached {
                    let Some([pause, reach]) = again.take() else { return Some(Err(Failure::MissedGoal(says))) };
                    self.works.push_front(reach);
                    self.works.push_front(pause);
                }
            }
            Wait::Verdict(check) => self.verdict = Some(check.advance()?),
        }
        Some(Ok(()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use world::WorldSetup;

    #[test]
    fn each_kind_of_wait_uses_up_the_budget() {
        let works = [
            Work::Type("while :; do :; done".to_owned()),
            Work::Pass(3_600 * SECOND),
            Work::Reach { check: "false".to_owned(), waited: 0, timeout: 3_600 * SECOND },
        ];
        for (position, work) in works.into_iter().enumerate() {
            let session = protocol::Session::fresh(1, protocol::Setup::default());
            let mut run = Run::new(World::new(1, &WorldSetup::of_session(&session), &machine::maker()), [work]);
            run.turns = 10;
            assert_eq!(run.advance(&mut || true), Some(Err(Failure::OutOfWork)), "{position}");
        }
    }
}
