//! SIGSTOP and SIGCONT. They reach a program that runs a component of the cluster, such as `etcd`, and pause or resume that
//! component. Other programs cannot be paused.

use super::kernel::Kernel;
use super::process::{Proc, Process, Signal};
use std::cell::{Cell, RefCell};
use std::rc::Rc;

/// The notice for SIGSTOP to any other program.
pub(super) const NOT_PAUSED: &str = "Kubarium's SIGSTOP only pauses etcd and the components of Kubernetes, so this program keeps \
    running; a real one would stand still until SIGCONT.";

/// A function that gets the SIGSTOP and SIGCONT of a process.
type Switch = Box<dyn Fn(Signal)>;

/// Whether a process can be paused, and whether it is.
#[derive(Default)]
pub(crate) struct Pausing {
    switch: RefCell<Option<Switch>>,
    is_paused: Cell<bool>,
}

impl Process {
    /// Passes the process's SIGSTOP and SIGCONT to a function, which pauses or resumes its component.
    pub fn pause_with(&self, switch: impl Fn(Signal) + 'static) {
        self.record.pausing.switch.replace(Some(Box::new(switch)));
    }
}

impl Kernel {
    /// Delivers SIGSTOP or SIGCONT to the processes of one command, such as a program and the subshell around it.
    pub(super) fn pause_or_resume(&self, processes: &[Rc<Proc>], signal: Signal) {
        let mut has_switched = false;
        for process in processes {
            if let Some(switch) = &*process.pausing.switch.borrow() {
                switch(signal);
                process.pausing.is_paused.set(signal == Signal::Stop);
                has_switched = true;
            }
            if signal == Signal::Cont && process.catches(signal) {
                process.notify(signal);
            }
        }
        if let Some(first) = processes.first().filter(|_| signal == Signal::Stop && !has_switched) {
            self.notices.borrow().give(first.command.get(), NOT_PAUSED.to_owned());
        }
    }

    /// Whether SIGSTOP has paused a process or one of its descendants.
    pub fn is_paused(&self, root: &Rc<Proc>) -> bool {
        self.tree(root, true).iter().any(|process| process.pausing.is_paused.get())
    }
}
