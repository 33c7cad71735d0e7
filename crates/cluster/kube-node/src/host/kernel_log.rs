//! The kernel's log, which `dmesg` and `journalctl -k` show. It is in memory, so a reboot empties it.

use std::collections::VecDeque;

use machine_api::node::KernelLine;
use sim::Time;

use kube_runtime::host::Container;

/// The number of lines that are kept.
const KEPT: usize = 200;

#[derive(Clone, Debug, Default)]
pub(super) struct KernelLog(VecDeque<(Time, String)>);

impl KernelLog {
    /// Logs that a container has exceeded its memory limit (`mm/oom_kill.c`).
    pub(super) fn oom_kill(&mut self, now: Time, container: &Container) {
        let (spec, id) = (&container.spec, &container.id);
        let program = spec.args.first().and_then(|path| path.rsplit('/').next()).unwrap_or_default();
        // The kernel keeps the first 15 bytes of a program's name.
        let task = &program[..program.floor_char_boundary(15)];
        let (limit, pid) = (spec.memory.unwrap_or(0) >> 10, spec.host_pid());
        for line in [
            format!("{task} invoked oom-killer: gfp_mask=0xcc0(GFP_KERNEL), order=0"),
            format!("memory: usage {limit}kB, limit {limit}kB, failcnt 1"),
            format!("oom-kill:constraint=CONSTRAINT_MEMCG,cpuset=cri-containerd-{id}.scope,task={task},pid={pid}"),
            format!("Memory cgroup out of memory: Killed process {pid} ({task}) anon-rss:{limit}kB"),
        ] {
            if self.0.len() == KEPT {
                self.0.pop_front();
            }
            self.0.push_back((now, line));
        }
    }

    /// The lines, the oldest first.
    pub(super) fn lines(&self) -> Vec<KernelLine> {
        let first = KernelLine { at: 0, text: format!("Linux version {}", container_api::KERNEL) };
        let line = |(at, text): &(Time, String)| KernelLine { at: at.0, text: text.clone() };
        std::iter::once(first).chain(self.0.iter().map(line)).collect()
    }
}
