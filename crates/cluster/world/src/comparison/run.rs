//! Types commands, presses buttons and runs checks in a fork, within limits of time and work.

use crate::bench::{PRESS_PAUSE, STRIDE, TERMINAL, TYPE_LIMIT, until_prompt};
use crate::{Operation, World, check::Check};
use calendar::micros::SECOND;
use machine_api::disks::RestoreStep;
use protocol::objects::Packed;
use protocol::record::LineRecord;
use protocol::{Fault, Input, Verdict, press_targets};
use std::collections::VecDeque;

/// The budget checks of a whole run. This ends a solution that loops without letting time pass.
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

    /// Continues as long as `in_time` returns true. Once it has ended, it returns whether all work has succeeded.
    pub fn advance(&mut self, in_time: &mut dyn FnMut() -> bool) -> Option<bool> {
        loop {
            let mut turns = self.turns;
            let has_succeeded = self.finish_waiting(&mut || {
                turns = turns.saturating_sub(1);
                turns > 0 && in_time()
            });
            self.turns = turns;

            let is_stopped_by_budget = matches!(self.wait, Wait::Time(_) | Wait::Lasting { .. } | Wait::Prompt { .. });
            self.is_fetching = has_succeeded.is_none() && (!is_stopped_by_budget || self.world.is_fetching());
            if turns == 0 || !has_succeeded? {
                return Some(false);
            }

            let Some(work) = self.works.pop_front() else { return Some(true) };
            self.wait = self.start(work);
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
                self.lines = world.machine.line_records(&[]);
                *world = world.fork();
                Wait::Nothing
            }
            Work::Check(check) => Wait::Verdict(Box::new(Check::in_fork(world.fork(), &check))),
        }
    }

    /// Whether the current work has succeeded; `None` if it has not ended.
    fn finish_waiting(&mut self, in_time: &mut dyn FnMut() -> bool) -> Option<bool> {
        match &mut self.wait {
            Wait::Nothing => {}
            Wait::Units => {
                let start = Packed::of(&RestoreStep::Start { has_kubelet: false });
                self.world.machine.restore_disks(start).then_some(())?;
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
                let Ok(outcome) = until_prompt(&mut self.world, next, *limit, in_time)? else { return Some(false) };
                let printed = outcome.console.into_iter().filter(|chunk| chunk.stream.is_output());
                self.output.extend(printed.map(|chunk| chunk.text));
            }
            Wait::Goal { check, again } => {
                if !check.advance()?.reached {
                    let Some([pause, reach]) = again.take() else { return Some(false) };
                    self.works.push_front(reach);
                    self.works.push_front(pause);
                }
            }
            Wait::Verdict(check) => self.verdict = Some(check.advance()?),
        }
        self.wait = Wait::Nothing;
        Some(true)
    }
}
