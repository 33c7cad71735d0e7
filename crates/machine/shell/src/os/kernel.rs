//! The state that all processes of an [`Os`](super::Os) share: clock, timers, files, programs and the process table.
//!
//! The kernel only holds a future until the executor takes it. Therefore a process can hold the kernel without a
//! reference cycle.

use super::future::LocalBoxFuture;
use super::meter::Spent;
use super::process::{ExitStatus, Proc, Signal};
use super::usage::Usage;
use super::{Costs, Program};
use crate::code::Code;
use crate::effects::{self, ChangedProcess};
use crate::interp::script::Script;
use crate::vfs::{Files, User, Vfs};
use sorted::SortedMap;
use std::cell::{Cell, RefCell};
use std::future::Future;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, Waker};

/// The maximum number of processes. Beyond it, `fork` fails.
pub(crate) const MAX_PROCESSES: usize = 256;

/// Keeps files up to date that show other data. It gets the working directory and the words of commands that are about to
/// run, and returns the update if they may use those files.
pub type Mirror = Rc<dyn Fn(&str, &[&str]) -> Option<LocalBoxFuture<'static, ()>>>;

pub(crate) struct Kernel {
    pub now: Cell<u64>,
    timers: RefCell<SortedMap<(u64, u64), Waker>>,
    sequence: Cell<u64>,
    pub spawned: RefCell<Vec<(u64, LocalBoxFuture<'static, ()>)>>,
    pub killed: RefCell<Vec<u64>>,
    /// Checks for the code that programs are waiting for. Each returns whether its code has been loaded.
    pub loading: RefCell<Vec<Box<dyn Fn() -> bool>>>,
    pub processes: RefCell<SortedMap<u32, Rc<Proc>>>,
    /// In a copy of a machine, the original's processes with their scripts, which continue here.
    pub past: RefCell<SortedMap<u32, Option<Script>>>,
    pub next_pid: Cell<u32>,
    pub files: Rc<RefCell<Vfs>>,
    pub programs: RefCell<SortedMap<String, Rc<dyn Program>>>,
    /// Where the code of the language and of the less common tools is.
    pub code: Code,
    pub costs: Cell<Costs>,
    pub commands: Cell<u64>,
    random: Cell<u64>,
    /// The wall clock at virtual time zero, in seconds since 1970.
    pub epoch: Cell<i64>,
    /// The same time before anyone has set the clock.
    pub first_epoch: Cell<i64>,
    /// The seed of `/dev/urandom` and `$RANDOM`.
    pub seed: u64,
    /// The user of its first processes; `None` is root.
    pub user: RefCell<Option<Rc<User>>>,
    pub mirrors: RefCell<Vec<Mirror>>,
    /// The processes that run outside this kernel.
    pub outside: RefCell<Option<Rc<dyn super::Outside>>>,
    /// Whether its tools are those of BusyBox.
    pub is_busybox: Cell<bool>,
    /// The address of its network interface. A container only has its own in `/etc/hosts`.
    pub address: RefCell<Option<String>>,
    pub usage: Usage,
    pub spent: Cell<Spent>,
    pub notices: RefCell<crate::Notices>,
    /// Programs that give a notice when they start, and its text.
    pub caveat: Cell<Option<(&'static [&'static str], &'static str)>>,
}

impl Kernel {
    pub fn new(files: Vfs, seed: u64, code: Code) -> Self {
        Self {
            now: Cell::new(0),
            timers: RefCell::default(),
            sequence: Cell::new(0),
            spawned: RefCell::default(),
            killed: RefCell::default(),
            loading: RefCell::default(),
            processes: RefCell::default(),
            past: RefCell::default(),
            next_pid: Cell::new(100),
            files: Rc::new(RefCell::new(files)),
            programs: RefCell::default(),
            code,
            costs: Cell::new(Costs::default()),
            commands: Cell::new(0),
            random: Cell::new(seed ^ 0x9e37_79b9_7f4a_7c15),
            epoch: Cell::new(1_795_305_600),
            first_epoch: Cell::new(1_795_305_600),
            seed,
            user: RefCell::default(),
            mirrors: RefCell::default(),
            outside: RefCell::default(),
            is_busybox: Cell::new(false),
            address: RefCell::default(),
            usage: Usage::default(),
            spent: Cell::default(),
            notices: RefCell::default(),
            caveat: Cell::new(None),
        }
    }

    /// Sends a signal to a process outside this kernel. Returns whether it exists.
    pub async fn signal_outside(&self, pid: u32, signal: Option<Signal>) -> bool {
        let outside = self.outside.borrow().clone();
        let Some(outside) = outside else { return false };
        let exists = outside.processes().await.iter().any(|(known, _)| *known == pid);
        if let Some(signal) = signal.filter(|_| exists) {
            let is_taken = outside.signal(pid, signal).await;
            if signal == Signal::Stop && !is_taken {
                self.notices.borrow().give(self.commands.get(), super::pausing::NOT_PAUSED.to_owned());
            }
        }
        exists
    }

    /// A copy with the same files, programs and clock, but without processes.
    pub fn fork_idle(&self) -> Self {
        let fork = Self::new(self.files.borrow().clone(), self.seed, self.code);
        fork.now.set(self.now.get());
        fork.next_pid.set(self.next_pid.get());
        fork.programs.replace(self.programs.borrow().clone());
        fork.costs.set(self.costs.get());
        fork.commands.set(self.commands.get());
        fork.random.set(self.random.get());
        fork.epoch.set(self.epoch.get());
        fork.first_epoch.set(self.first_epoch.get());
        fork.is_busybox.set(self.is_busybox.get());
        fork.address.replace(self.address.borrow().clone());
        fork.user.replace(self.user.borrow().clone());
        if let Some(limits) = self.usage.limits() {
            fork.usage.set_limits(limits);
            fork.usage.set_used(self.usage.used(self.now.get()).cpu);
        }
        fork
    }

    pub fn reseed(&self, seed: u64) {
        self.random.set(seed ^ 0x9e37_79b9_7f4a_7c15);
    }

    /// Whether a program's code is being fetched.
    pub fn is_fetching(&self) -> bool {
        let mut loading = self.loading.borrow_mut();
        loading.retain(|is_loaded| !is_loaded());
        !loading.is_empty()
    }

    /// The machine's files with the permissions of a process.
    pub fn files_of(&self, process: &Proc) -> Files {
        Files::new(self.files.clone(), process.user.borrow().clone()).metered()
    }

    pub fn hostname(&self) -> String {
        let name = self.files.borrow().read("/etc/hostname").unwrap_or_default();
        let name = String::from_utf8_lossy(&name).trim().to_owned();
        if name.is_empty() { "localhost".to_owned() } else { name }
    }

    pub fn sequence(&self) -> u64 {
        let next = self.sequence.get() + 1;
        self.sequence.set(next);
        next
    }

    pub fn next_pid(&self) -> u32 {
        let pid = self.next_pid.get();
        self.next_pid.set(pid.wrapping_add(1).max(1));
        pid
    }

    pub fn random(&self) -> u64 {
        // splitmix64: small, and random enough for `/dev/urandom` in a lesson.
        let state = self.random.get().wrapping_add(0x9e37_79b9_7f4a_7c15);
        self.random.set(state);
        let mut z = state;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        z ^ (z >> 31)
    }

    /// Advances the clock, which never goes back, and wakes the expired timers.
    pub fn advance(&self, now: u64) {
        let now = self.now.get().max(now);
        self.now.set(now);
        self.files.borrow_mut().set_clock(now);
        if self.next_timer().is_none_or(|next| next > now) {
            return;
        }
        let due = {
            let mut timers = self.timers.borrow_mut();
            let later = timers.split_off(&(now.saturating_add(1), 0));
            std::mem::replace(&mut *timers, later)
        };
        for waker in due.into_values() {
            waker.wake();
        }
    }

    pub fn next_timer(&self) -> Option<u64> {
        self.timers.borrow().keys().next().map(|(at, _)| *at)
    }

    pub fn signal_group(&self, group: u32, signal: Signal) -> usize {
        let members: Vec<_> = self.processes.borrow().values().filter(|p| p.group.get() == group).cloned().collect();
        for process in &members {
            self.signal(process, signal);
        }
        members.len()
    }

    /// A process and its descendants, parents first. `disowned` includes the disowned ones.
    pub(super) fn tree(&self, root: &Rc<Proc>, disowned: bool) -> Vec<Rc<Proc>> {
        let all: Vec<_> = self.processes.borrow().values().cloned().collect();
        let mut tree = vec![root.clone()];
        for process in all.into_iter().filter(|process| disowned || !process.disowned.get()) {
            if tree.iter().any(|p| p.pid == process.parent) {
                tree.push(process);
            }
        }
        tree
    }

    /// Signals a process and its descendants, children first.
    pub fn signal_tree(&self, root: &Rc<Proc>, signal: Signal) {
        if matches!(signal, Signal::Stop | Signal::Cont) {
            return self.pause_or_resume(&self.tree(root, true), signal);
        }
        for process in self.tree(root, true).iter().rev() {
            self.signal(process, signal);
        }
    }

    /// Handles the end of a shell's terminal: the shell ends, and its jobs get SIGHUP unless they were disowned.
    pub fn hang_up(&self, shell: &Rc<Proc>) {
        for process in self.tree(shell, false).iter().skip(1).rev() {
            self.signal(process, Signal::Hup);
        }
        self.signal(shell, Signal::Kill);
    }

    /// Whether a descendant in the process' own group is still running in the foreground.
    pub fn has_foreground_children(&self, pid: u32) -> bool {
        let processes = self.processes.borrow();
        let Some(group) = processes.get(&pid).map(|own| own.group.get()) else { return false };
        // Children have higher process ids than their parents, so one pass finds all descendants.
        let mut family = vec![pid];
        for process in processes.values().filter(|p| p.group.get() == group && !p.is_background.get()) {
            if family.contains(&process.parent) {
                family.push(process.pid);
            }
        }
        family.len() > 1
    }

    /// Like [`Self::signal`], for a signal that a command asks for.
    pub fn kill(&self, process: &Rc<Proc>, signal: Signal) {
        effects::note(ChangedProcess);
        self.signal(process, signal);
    }

    /// Delivers a signal: to the process' handler if it catches the signal, otherwise the process ends.
    pub fn signal(&self, process: &Rc<Proc>, signal: Signal) {
        if matches!(signal, Signal::Stop | Signal::Cont) {
            return self.pause_or_resume(std::slice::from_ref(process), signal);
        }
        if process.status.get().is_some() || process.ignores(signal) {
            return;
        }
        if process.catches(signal) {
            process.is_signalled.set(true);
            process.notify(signal);
            return;
        }
        if process.is_init.get() && signal != Signal::Kill {
            return;
        }
        self.killed.borrow_mut().push(process.task);
        self.finish(process, ExitStatus::killed(signal));
    }

    pub fn finish(&self, process: &Rc<Proc>, status: ExitStatus) {
        if process.status.get().is_none() {
            process.finish(status);
            self.processes.borrow_mut().remove(&process.pid);
        }
    }

    pub fn sleep(self: &Rc<Self>, micros: u64) -> Sleep {
        Sleep { kernel: self.clone(), key: (self.now.get().saturating_add(micros), self.sequence()), armed: false }
    }
}

/// Completes when the clock reaches a time. Dropping it removes the timer.
pub(crate) struct Sleep {
    kernel: Rc<Kernel>,
    key: (u64, u64),
    armed: bool,
}

impl Future for Sleep {
    type Output = ();

    fn poll(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<()> {
        if self.armed && self.kernel.now.get() >= self.key.0 {
            self.kernel.timers.borrow_mut().remove(&self.key);
            return Poll::Ready(());
        }
        if self.kernel.now.get() >= self.key.0 {
            // A sleep of zero still lets the other tasks run once.
            cx.waker().wake_by_ref();
        } else {
            self.kernel.timers.borrow_mut().insert(self.key, cx.waker().clone());
        }
        self.armed = true;
        Poll::Pending
    }
}

impl Drop for Sleep {
    fn drop(&mut self) {
        if self.armed {
            self.kernel.timers.borrow_mut().remove(&self.key);
        }
    }
}
