//! The files of the operating system that every machine has, and those with which the kernel of a node shows its
//! processes.

use crate::hosting::Hosting;
use machine_api::node::{Process, Task};
use program::Services;
use protocol::{Quirk, Revision};
use shell::{Files, LocalBoxFuture, Os, Outside, Signal, Vfs};
use std::rc::Rc;

/// The size of a node's disk in bytes, which its kubelet reports as `ephemeral-storage`.
const NODE_DISK: u64 = 102_626_232 << 10;
const PROCESSORS: u32 = 4;
const CONNECTIONS: &str = "/proc/sys/net/netfilter/nf_conntrack_count";

/// Paths, modes and contents.
const FILES: [(&str, u32, &str); 8] = [
    (
        "/etc/passwd",
        0o644,
        "root:x:0:0:root:/root:/bin/bash\ndaemon:x:1:1:daemon:/usr/sbin:/usr/sbin/nologin\n\
         nobody:x:65534:65534:nobody:/nonexistent:/usr/sbin/nologin\n",
    ),
    ("/etc/group", 0o644, "root:x:0:\ndaemon:x:1:\nadm:x:4:\nsudo:x:27:\nusers:x:100:\nnogroup:x:65534:\n"),
    ("/etc/shadow", 0o640, "root:*:20454:0:99999:7:::\ndaemon:*:20454:0:99999:7:::\nnobody:*:20454:0:99999:7:::\n"),
    ("/etc/sudoers", 0o440, "root\tALL=(ALL:ALL) ALL\n%sudo\tALL=(ALL:ALL) ALL\n@includedir /etc/sudoers.d\n"),
    ("/etc/sudoers.d/README", 0o440, "# sudo reads the files in this directory.\n"),
    ("/proc/loadavg", 0o444, "0.00 0.00 0.00 1/180 1\n"),
    ("/proc/swaps", 0o444, "Filename\t\t\t\tType\t\tSize\t\tUsed\t\tPriority\n"),
    (
        "/proc/meminfo",
        0o444,
        "MemTotal:        8388608 kB\nMemFree:         6291456 kB\nMemAvailable:    7340032 kB\n\
         Buffers:               0 kB\nCached:          1048576 kB\nSwapTotal:             0 kB\n\
         SwapFree:              0 kB\nHugePages_Total:       0\nHugePages_Free:        0\nHugepagesize:       2048 kB\n",
    ),
];

/// Writes the files of a new machine.
pub(crate) fn lay_out(files: &Files, is_node: bool, revision: Revision) {
    let processor = |number: u32| {
        format!(
            "processor\t: {number}\nvendor_id\t: GenuineIntel\nmodel name\t: Virtual CPU\ncpu MHz\t\t: 2400.000\n\
             core id\t\t: {number}\ncpu cores\t: {PROCESSORS}\nflags\t\t: fpu sse sse2 lm aes avx avx2 hypervisor\n\n"
        )
    };
    let processors: String = (0..PROCESSORS).map(processor).collect();
    // A new file system has enough space for all of this.
    files.with(|files| {
        for directory in
            ["/usr/lib", "/usr/sbin", "/usr/local/sbin", "/usr/local/share/ca-certificates", "/etc/modprobe.d"]
        {
            let _ = files.mkdir_all(directory);
        }
        if !revision.keeps(Quirk::FewerFolders) {
            for directory in ["/etc/default", "/usr/lib/systemd/system", "/var/backups"] {
                let _ = files.mkdir_all(directory);
            }
        }
        let _ = files.symlink("usr/lib", "/lib").and_then(|()| files.symlink("usr/sbin", "/sbin"));
        for (path, mode, content) in FILES.into_iter().chain([("/proc/cpuinfo", 0o444, processors.as_str())]) {
            let _ = files.refresh(path, content.to_owned()).and_then(|()| files.chmod(path, mode));
        }
        if is_node {
            put_on_node_disk(files);
        }
    });
}

/// Gives a file system the size of a node's disk.
pub(crate) fn put_on_node_disk(files: &mut Vfs) {
    files.set_disk(NODE_DISK, NODE_DISK / 10);
}

/// Whether a volume is on a node's disk, and not in its memory.
pub(crate) fn is_on_node_disk(files: &Files) -> bool {
    files.with(|files| files.disk().0 == NODE_DISK)
}

/// Lets `pgrep` and `kill` reach the processes outside a machine's shell.
pub(crate) fn reach_processes(os: &Os, hosting: &Hosting) {
    os.set_outside(Rc::new(Processes(hosting.services())));
}

/// Shows the processes and connections of a node's services in `/proc`.
pub(crate) fn follow(os: &Os, hosting: &Hosting) {
    let (files, services) = (os.files(), hosting.services());
    let mirror = |refresh: fn(Files, Services) -> LocalBoxFuture<'static, ()>| {
        let (files, services) = (files.clone(), services.clone());
        Rc::new(move || refresh(files.clone(), services.clone()))
    };
    os.set_mirror("/proc", mirror(|files, services| Box::pin(write_processes(files, services))));
    // `sysctl` names the file with dots.
    os.set_mirror("nf_conntrack", mirror(|files, services| Box::pin(count_connections(files, services))));
}

async fn count_connections(files: Files, services: Services) {
    let count = services.connections().await.len();
    let _ = files.with(|files| files.refresh(CONNECTIONS, format!("{count}\n")));
}

/// Writes a directory in `/proc` for each process outside the shell.
async fn write_processes(files: Files, services: Services) {
    let (Some(processes), tasks) = (services.processes().await, services.tasks().await.unwrap_or_default()) else {
        return;
    };
    for (name, _) in files.list("/proc").unwrap_or_default().iter().filter(|(name, _)| name.parse::<u32>().is_ok()) {
        let _ = files.remove_all(&format!("/proc/{name}"));
    }
    let ended = |words: &[String]| words.iter().map(|word| format!("{word}\0")).collect::<String>();
    for Process { pid, command_line, .. } in processes {
        let task: Option<&Task> = tasks.iter().find(|task| task.pid == pid);
        let name = shell::path::file_name(command_line.split(' ').next().unwrap_or_default());
        let ((uid, gid), capabilities) = task.map_or(((0, 0), (1 << 41) - 1), |task| (task.user, task.capabilities));
        let status = format!(
            "Name:\t{name}\nState:\tS (sleeping)\nPid:\t{pid}\nUid:\t{uid}\t{uid}\t{uid}\t{uid}\n\
             Gid:\t{gid}\t{gid}\t{gid}\t{gid}\nCapEff:\t{capabilities:016x}\n"
        );
        let line = task.map_or_else(|| command_line.replace(' ', "\0") + "\0", |task| ended(&task.args));
        let environment = task.map_or_else(String::new, |task| ended(&task.env));
        let all = [("cmdline", line), ("comm", format!("{name}\n")), ("environ", environment), ("status", status)];
        for (file, content) in all {
            let path = format!("/proc/{pid}/{file}");
            let mode = if file == "environ" { 0o400 } else { 0o444 };
            let _ = files.with(|files| files.refresh(&path, content).and_then(|()| files.chmod(&path, mode)));
        }
    }
}

/// The services and containers of a node.
struct Processes(Services);

impl Outside for Processes {
    fn processes(&self) -> LocalBoxFuture<'static, Vec<(u32, String)>> {
        let services = self.0.clone();
        Box::pin(async move {
            let all = services.processes().await.unwrap_or_default().into_iter();
            all.map(|Process { pid, command_line, .. }| (pid, command_line)).collect()
        })
    }

    fn signal(&self, pid: u32, signal: Signal) -> LocalBoxFuture<'static, bool> {
        use machine_api::node::Signal as Sent;

        let services = self.0.clone();
        Box::pin(async move {
            let sent = match signal {
                Signal::Term | Signal::Int => Sent::Terminate,
                Signal::Kill | Signal::Hup | Signal::Quit => Sent::Kill,
                Signal::Stop => Sent::Pause,
                Signal::Cont => Sent::Resume,
                // Programs in Go ignore these.
                Signal::Usr1 | Signal::Usr2 | Signal::Pipe => return true,
            };
            services.signal(pid, sent).await.is_some()
        })
    }
}
