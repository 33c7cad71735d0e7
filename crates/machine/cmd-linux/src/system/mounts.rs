//! The mounted file systems, for `mount` and `df`.

use shell::Process;

/// Those of a machine. Only a container has the file `/proc/mounts`.
const OF_MACHINE: &str = "/dev/vda1 / ext4 rw,relatime\nproc /proc proc rw,relatime\nsysfs /sys sysfs rw,relatime\n\
    udev /dev devtmpfs rw,relatime\ntmpfs /run tmpfs rw,relatime\ncgroup2 /sys/fs/cgroup cgroup2 rw,relatime\n";

pub(super) struct Mount {
    pub(super) source: String,
    pub(super) target: String,
    pub(super) kind: String,
    pub(super) options: String,
    /// Whether the simulation counts its space.
    pub(super) has_size: bool,
}

pub(super) fn all(process: &Process) -> Vec<Mount> {
    let listed = super::text(process, "/proc/mounts");
    let is_machine = listed.is_empty();
    let table = if is_machine { OF_MACHINE } else { &listed };

    let mount = |line: &str| {
        let mut words = line.split(' ').map(str::to_owned);
        let (source, target, kind, options) = (words.next()?, words.next()?, words.next()?, words.next()?);
        let has_size = if is_machine { target == "/" } else { kind != "proc" };
        Some(Mount { source, target, kind, options, has_size })
    };
    table.lines().filter_map(mount).collect()
}
