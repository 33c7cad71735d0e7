//! The process table, for programs such as `ps`.

use super::process::Process;

/// A running process.
pub struct Listed {
    pub pid: u32,
    pub parent: u32,
    pub uid: u32,
    pub command_line: String,
    /// How long it has been running, in microseconds.
    pub age: u64,
}

impl Process {
    /// All processes of this machine.
    pub fn everyone(&self) -> Vec<Listed> {
        let processes = self.kernel.processes.borrow();
        let listed = processes.values().map(|record| Listed {
            pid: record.pid,
            parent: record.parent,
            uid: record.user.borrow().as_ref().map_or(0, |user| user.uid),
            command_line: record.line.borrow().clone(),
            age: self.now().saturating_sub(record.started) + record.elapsed.get(),
        });
        listed.collect()
    }
}
