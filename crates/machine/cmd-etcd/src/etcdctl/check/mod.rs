//! `etcdctl check`: measures the performance of a cluster.

mod datascale;
mod load;
mod perf;

use crate::flags::Command;

pub static CHECK: Command =
    Command::group("check", "<subcommand>", "Measures the cluster", &[&perf::PERF, &datascale::DATASCALE]);
