//! The CPU and memory usage of a machine's programs, and the limits of its control group (`cgroups(7)`).

mod pace;

use calendar::micros::SECOND;

use super::kernel::{Kernel, Sleep};
use super::process::Signal;
use std::cell::Cell;
use std::rc::Rc;

/// The period of the CPU quota in microseconds (`cpu.max`).
const PERIOD: u64 = 100_000;
const COARSEST: u64 = 32;
/// The most bytes of variables in all subshells of a machine. Linux shares them with the parent, but here each subshell
/// has a copy.
const COPIES_MAX: usize = 128 << 20;

/// The limits for all programs of a machine together.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Limits {
    /// In thousandths of a CPU.
    pub cpu: Option<u64>,
    /// In bytes.
    pub memory: Option<u64>,
}

/// The resource usage.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Used {
    /// Microseconds of CPU time since the machine was created.
    pub cpu: u64,
    /// The current memory in bytes, without the base amount of each process.
    pub memory: u64,
    /// The number of periods in which the quota was used up.
    pub throttled: u64,
    /// How many further starts of programs each one currently stands for, because a flood of them is slowed down.
    pub repeats: u64,
}

#[derive(Default)]
pub(crate) struct Usage {
    /// `None` on a machine without a control group, which does not count its usage.
    limits: Cell<Option<Limits>>,
    used: Cell<Used>,
    /// The number of constantly busy CPUs, and the time up to which they were counted.
    busy: Cell<(u64, u64)>,
    /// The start of the current period, and the used part of its quota.
    period: Cell<(u64, u64)>,
    /// The start of the current interval, the CPU time used in it, and the factor for larger steps.
    second: Cell<(u64, u64, u64)>,
    pace: Cell<pace::Pace>,
    is_out_of_memory: Cell<bool>,
    /// The bytes of variables in subshells.
    copied: Rc<Cell<usize>>,
}

impl Usage {
    pub fn set_limits(&self, limits: Limits) {
        self.limits.set(Some(limits));
    }

    /// Sets the initial CPU time in microseconds.
    pub fn set_used(&self, cpu: u64) {
        self.used.set(Used { cpu, ..Used::default() });
    }

    pub fn limits(&self) -> Option<Limits> {
        self.limits.get()
    }

    /// Counts the variables of a new subshell; `None` if there is no memory for them.
    pub fn copy(&self, bytes: usize) -> Option<Copied> {
        self.copied.set(Some(self.copied.get() + bytes).filter(|all| *all <= COPIES_MAX)?);
        Some(Copied { all: self.copied.clone(), bytes })
    }

    pub fn is_out_of_memory(&self) -> bool {
        self.is_out_of_memory.get()
    }

    pub fn used(&self, now: u64) -> Used {
        self.used.set(self.peek(now));
        self.busy.set((self.busy.get().0, now));
        self.used.get()
    }

    /// Stores nothing, so that an observer does not change how the counts are rounded.
    pub fn peek(&self, now: u64) -> Used {
        let (processors, since) = self.busy.get();
        let mut used = self.used.get();
        let wanted = processors * 1_000;
        let share = self.limits.get().and_then(|limits| limits.cpu).map_or(wanted, |cpu| cpu.min(wanted));
        let passed = now.saturating_sub(since);
        used.cpu += passed * share / 1_000;
        if share < wanted {
            used.throttled += passed / PERIOD;
        }
        used
    }

    /// Counts CPU time, and returns how long the work takes with the quota.
    fn spend(&self, now: u64, micros: u64) -> u64 {
        let Some(limits) = self.limits.get() else { return micros };
        let quota = limits.cpu.map(|cpu| (cpu * PERIOD / 1_000).max(1));
        let micros = self.coarsened(now, quota.unwrap_or(PERIOD).min(PERIOD), micros);
        let mut used = self.used.get();
        used.cpu += micros * (1 + used.repeats);
        let mut takes = micros;
        if let Some(quota) = quota {
            let (began, spent) = self.period.get();
            let present = now / PERIOD * PERIOD;
            let (began, spent) = if present > began { (present, micros) } else { (began, spent + micros) };
            // Work beyond the quota is done in the next periods.
            used.throttled += spent / quota;
            let (began, spent) = (began + spent / quota * PERIOD, spent % quota);
            self.period.set((began, spent));
            if began > now {
                takes = takes.max(began + spent - now);
            }
        }
        self.used.set(used);
        takes
    }

    /// Enlarges the steps of programs that have been busy for some time, so that an endless loop costs little to
    /// simulate.
    fn coarsened(&self, now: u64, quota: u64, micros: u64) -> u64 {
        let (mut began, mut spent, mut step) = self.second.get();
        if now >= began + SECOND {
            let is_busy = spent * PERIOD >= quota * (SECOND / 10 * 9);
            step = if is_busy { (step.max(1) * 2).min(COARSEST) } else { 1 };
            (began, spent) = (now, 0);
        }
        let micros = micros * step.max(1);
        self.second.set((began, spent + micros, step));
        micros
    }
}

impl Kernel {
    /// Waits until a machine with a control group may start another program.
    pub async fn pace(self: &Rc<Self>) {
        let usage = &self.usage;
        if usage.limits().is_none() {
            return;
        }

        let mut pace = usage.pace.get();
        let (.., step) = usage.second.get();
        let delay = pace.start(self.now.get(), step > 1);
        usage.pace.set(pace);
        usage.used.set(Used { repeats: pace.repeats, ..usage.used.get() });

        if delay > 0 {
            self.notices.borrow().give(0, pace::NOTICE.to_owned());
            self.sleep(delay).await;
        }
    }

    /// Uses CPU time on behalf of a program.
    pub fn work(self: &Rc<Self>, micros: u64) -> Sleep {
        super::meter::deduct(micros);
        self.sleep(self.usage.spend(self.now.get(), micros))
    }

    /// Allocates memory for a program. If the limit is exceeded, all processes of the machine are killed
    /// (`memory.oom.group`).
    pub async fn allocate(self: &Rc<Self>, bytes: u64) -> Memory {
        let mut used = self.usage.used.get();
        used.memory = used.memory.saturating_add(bytes);
        self.usage.used.set(used);
        let memory = Memory { kernel: self.clone(), bytes };
        if self.usage.limits().and_then(|limits| limits.memory).is_some_and(|limit| used.memory > limit) {
            self.usage.is_out_of_memory.set(true);
            let all: Vec<_> = self.processes.borrow().values().cloned().collect();
            all.iter().for_each(|process| self.signal(process, Signal::Kill));
            std::future::pending::<()>().await;
        }
        memory
    }
}

/// Memory of a program. Dropping it frees the memory.
pub struct Memory {
    kernel: Rc<Kernel>,
    bytes: u64,
}

impl Drop for Memory {
    fn drop(&mut self) {
        let mut used = self.kernel.usage.used.get();
        used.memory = used.memory.saturating_sub(self.bytes);
        self.kernel.usage.used.set(used);
    }
}

/// The variables of a subshell, which count until this is dropped.
pub(crate) struct Copied {
    all: Rc<Cell<usize>>,
    bytes: usize,
}

impl Drop for Copied {
    fn drop(&mut self) {
        self.all.set(self.all.get() - self.bytes);
    }
}

/// CPUs that a program keeps busy, until this is dropped.
pub struct Busy {
    kernel: Rc<Kernel>,
    processors: u64,
}

impl Busy {
    pub(crate) fn new(kernel: Rc<Kernel>, processors: u64) -> Self {
        change(&kernel, |all| all + processors);
        Self { kernel, processors }
    }
}

impl Drop for Busy {
    fn drop(&mut self) {
        change(&self.kernel, |all| all.saturating_sub(self.processors));
    }
}

fn change(kernel: &Kernel, to: impl FnOnce(u64) -> u64) {
    let (usage, now) = (&kernel.usage, kernel.now.get());
    usage.used(now);
    usage.busy.set((to(usage.busy.get().0), now));
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Computes in steps of a millisecond for ten seconds. Returns the CPU time used and the number of steps.
    fn compute(cpu: Option<u64>) -> (u64, u64) {
        let usage = Usage::default();
        usage.set_limits(Limits { cpu, memory: None });
        let (mut now, mut steps) = (0, 0);
        while now < 10 * SECOND {
            now += usage.spend(now, 1_000);
            steps += 1;
        }
        (usage.used(now).cpu, steps)
    }

    #[test]
    fn a_quota_holds_back_who_computes_without_a_pause() {
        for (cpu, expected) in [(None, 10_000_000), (Some(500), 5_000_000), (Some(100), 1_000_000)] {
            let (used, steps) = compute(cpu);
            assert!(used.abs_diff(expected) < expected / 10, "{cpu:?}: {used}");
            assert!(steps < 3_000, "{cpu:?}: {steps} steps");
        }
    }

    #[test]
    fn who_rests_now_and_then_is_simulated_finely() {
        let usage = Usage::default();
        usage.set_limits(Limits::default());
        for second in 0..100 {
            assert_eq!(usage.spend(second * SECOND, 1_000), 1_000);
        }
    }
}
